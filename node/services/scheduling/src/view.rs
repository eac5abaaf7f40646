//! What a person sees of a stored event.
//!
//! Invariant: only the owner sees alarms. The store withholds the text of a private event, and only its times leave this file.

use calendar::Calendar;
use delivery::MailReader;
use futures::future::BoxFuture;
use mailstore::Account;
use mailstore::query::Item;
use mailstore::record::ItemRow;

use crate::context::Scheduling;

/// An event or a task as one person sees it.
#[derive(Clone, Debug)]
pub struct Event {
    /// Its row.
    pub row: ItemRow,
    /// Its content.
    pub calendar: Calendar,
}

/// Turns the items of one account into what the user of its handle sees.
#[derive(Clone, Debug)]
pub struct Viewer {
    /// The summary of private events. `None` for the owner.
    busy_title: Option<String>,
}

impl Scheduling {
    /// The viewer for the user of `account`.
    pub fn viewer<'a>(&'a self, account: &'a Account) -> BoxFuture<'a, Viewer> {
        Box::pin(async move {
            if !account.is_shared() {
                return Viewer { busy_title: None };
            }
            let reader = MailReader::Account(account.own_account().id());
            let busy_title = Some(self.delivery.mail_language(reader).await.text("common-calendar-busy"));
            Viewer { busy_title }
        })
    }
}

impl Viewer {
    /// The text to serve. The owner gets the stored bytes. `None` if the item was read without its data.
    #[must_use]
    pub fn text(&self, item: Item) -> Option<String> {
        if self.busy_title.is_none() {
            return item.data.map(|data| data.text);
        }
        self.event(item).map(|event| event.calendar.to_string())
    }

    /// Like [`Self::text`], parsed.
    #[must_use]
    pub fn event(&self, item: Item) -> Option<Event> {
        let calendar = match (item.data, &self.busy_title) {
            (Some(data), None) => Calendar::parse(&data.text).ok()?,
            (Some(data), Some(_)) => {
                let mut calendar = Calendar::parse(&data.text).ok()?;
                remove_alarms(&mut calendar);
                calendar
            }
            (None, title) => Calendar::parse(&item.private_text?).ok()?.for_reader(title.as_deref()?),
        };
        let row = item.row;
        Some(Event { row, calendar })
    }
}

/// Thunderbird notes in such properties when the owner has dismissed or postponed an alarm.
pub(crate) fn is_alarm_state(name: &str) -> bool {
    name == "X-MOZ-LASTACK" || name.starts_with("X-MOZ-SNOOZE")
}

pub(crate) fn remove_alarms(calendar: &mut Calendar) {
    for item in calendar.items_mut() {
        item.retain(|property| !is_alarm_state(&property.name));
        item.retain_components(|component| component.name() != "VALARM");
    }
}
