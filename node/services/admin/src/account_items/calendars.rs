//! The calendars of an account. The nodes fetch its subscriptions in its name, so those end when the person leaves.

use admin_api::CalendarRow;
use async_trait::async_trait;
use inspect::amounts::time;
use mailstore::command::CollectionOperation;
use mailstore::front::Freshness;

use super::kind::{Event, Item, ItemKind, Person, Step};
use crate::failure::ApiError;
use crate::{CallContext, calendars, rooms};

pub(super) struct Calendars;

#[async_trait]
impl ItemKind for Calendars {
    async fn list(&self, node: &CallContext, person: &Person) -> Result<Vec<Item>, ApiError> {
        let mail = person.mail(node);
        if !mail.calendars().is_supported() {
            return Ok(Vec::new());
        }
        let list = mail.calendars().list(Freshness::Latest).await?;
        let rows = calendars::rows(&list).into_iter().enumerate();
        // Every account has the first one.
        let used = rows.filter(|(index, row)| *index > 0 || row.events > 0);
        let mut items = Vec::from_iter(used.map(|(_, row)| item(&row)));
        let booking = list.scheduling.booking.map(rooms::rules);
        items.extend(booking.map(|rules| Item::new("booking rules", rules.describe())));
        Ok(items)
    }

    async fn plan<'a>(
        &self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> Result<Vec<Step<'a>>, ApiError> {
        let ends_subscriptions = match event {
            Event::Leave { .. } => true,
            Event::Secure { .. } => false,
            Event::Rename { .. } | Event::Remove | Event::Erase => return Ok(Vec::new()),
        };
        let (mail, mut steps) = (person.mail(node), Vec::new());
        if !mail.calendars().is_supported() {
            return Ok(steps);
        }
        let list = mail.calendars().list(Freshness::Latest).await?;
        for (stored, row) in list.collections.iter().zip(calendars::rows(&list)) {
            let Some(source) = row.source else { continue };
            let name = format!("the subscription {:?} to a calendar at {}", row.title, source.host);
            let (mail, deletion) = (
                person.mail(node),
                CollectionOperation::DeleteCollection(stored.id, true),
            );
            steps.push(if ends_subscriptions {
                Step::change(format!("end {name}"), async move {
                    mail.calendars().run(deletion).await?;
                    Ok(())
                })
            } else {
                Step::review(format!("{name} stays"))
            });
        }
        Ok(steps)
    }
}

fn item(row: &CalendarRow) -> Item {
    let mut parts = vec![format!("events: {}", row.events)];
    if let Some(source) = &row.source {
        parts.push(format!("a subscription to a calendar at {}", source.host));
        parts.extend(source.fetched_ms.map(|ms| format!("last fetched {} UTC", time(ms))));
        parts.extend(source.error.is_some().then(|| "the last fetch has failed".to_owned()));
    }
    Item::new(&row.title, parts.join("; "))
}
