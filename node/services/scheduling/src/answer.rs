//! A user answers an invitation, or applies a mail that could not change the calendar by itself.

use std::cmp::Ordering;
use std::sync::Arc;

use calendar::{Calendar, CalendarError, Component, Expander, Kind, Time, address_of, repair, split};
use futures::future::BoxFuture;
use itip::{Author, Ignored, Incoming, Method, Scheduler, Trust, Write};
use mail_model::{Address, CollectionId, ItemId};
use mailstore::Account;
use mailstore::command::CollectionRejection;
use mailstore::query::ItemRef;

use crate::context::Scheduling;
use crate::error::Result;
use crate::facts::place_for_invitation;
use crate::snapshot::{Former, Prepared, Snapshot, Stored, with_attempts};
use crate::view::{Event, remove_alarms};
use crate::write::AS_IT_IS;

/// What a user can answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Participation {
    /// Yes.
    Accepted,
    /// Maybe.
    Tentative,
    /// No.
    Declined,
}

impl Participation {
    fn answer(self) -> itip::Answer {
        match self {
            Self::Accepted => itip::Answer::Accepted,
            Self::Tentative => itip::Answer::Tentative,
            Self::Declined => itip::Answer::Declined,
        }
    }
}

/// An answer to a stored invitation.
#[derive(Clone, Debug)]
pub struct Answer {
    /// What it says.
    pub participation: Participation,
    /// The original start of the one instance that it is for.
    pub instance: Option<Time>,
}

/// The calendar part of a mail.
#[derive(Clone, Debug)]
pub struct MailPart {
    /// Decoded, and with its `METHOD`.
    pub text: String,
    /// Which of its events is meant. `None` for the first.
    pub uid: Option<String>,
}

/// How a mail compares with the calendar.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// No calendar has its event.
    New,
    /// The calendar has what it says.
    Current,
    /// It would change the event.
    Newer,
    /// The calendar has a later version.
    Outdated,
}

/// What the calendar knows about the event of a mail.
#[derive(Clone, Debug)]
pub struct Examined {
    /// How they compare.
    pub standing: Standing,
    /// The event, as the user sees it.
    pub stored: Option<Event>,
    /// The `PARTSTAT` of the account in it, if it is invited.
    pub participation: Option<String>,
}

/// The event that a mail offers.
enum Offer {
    Message(Incoming),
    /// It has no method, is published, or is a request without an organizer.
    Plain(Calendar, String),
}

impl Offer {
    /// A part that is answered counts as an invitation, since some programs name the method only in the type of the part.
    fn read(part: MailPart, is_answered: bool) -> Result<Self> {
        let mut whole = Calendar::parse(&repair(&part.text))?;
        let uid = part.uid.or_else(|| whole.items().next()?.text("UID"));
        whole.retain_components(|component| Kind::of(component).is_none() || component.text("UID") == uid);
        // Booking systems send requests without an organizer, which nobody can answer.
        let is_booking = whole.has("METHOD", "REQUEST") && whole.items().all(|item| item.first("ORGANIZER").is_none());
        let may_be_plain = is_booking || whole.first("METHOD").is_none();
        let is_plain = whole.has("METHOD", "PUBLISH") || (may_be_plain && !is_answered);
        if !is_plain {
            return Ok(Self::Message(Incoming::parse(&whole.to_string(), Some("REQUEST"))?));
        }
        let file = split(&whole.to_string(), &mut Expander::new(jiff::tz::db()))?;
        let object = file.entries.into_iter().next().ok_or(CalendarError::Empty)?.object?;
        let mut calendar = Calendar::parse(&object.text)?;
        remove_alarms(&mut calendar);
        Ok(Self::Plain(calendar, object.summary.uid))
    }

    fn uid(&self) -> &str {
        match self {
            Self::Message(incoming) => incoming.uid(),
            Self::Plain(_, uid) => uid,
        }
    }

    fn method(&self) -> Option<Method> {
        match self {
            Self::Message(incoming) => incoming.method(),
            Self::Plain(..) => None,
        }
    }

    /// The original start of its instance, if it is about only one.
    fn instance(&self) -> Option<Time> {
        let calendar = match self {
            Self::Message(incoming) => incoming.calendar(),
            Self::Plain(calendar, _) => calendar,
        };
        recurrence_id(calendar.main().filter(|_| calendar.items().count() == 1)?)
    }

    /// What to store in place of `stored`, or else `Current` or `Outdated`.
    fn merge(
        &self,
        scheduler: &mut Scheduler,
        stored: Option<&Calendar>,
    ) -> Result<std::result::Result<Write, Standing>> {
        let calendar = match self {
            Self::Plain(calendar, _) => calendar,
            Self::Message(incoming) => {
                let author = Author {
                    addresses: &[],
                    teams: &[],
                    trust: Trust::Approved,
                };
                return match scheduler.receive(incoming, stored, author) {
                    Ok(write) => Ok(Ok(write)),
                    Err(Ignored::Repeated) => Ok(Err(Standing::Current)),
                    Err(Ignored::OwnMeeting) if stored.is_some() => Ok(Err(Standing::Current)),
                    Err(Ignored::Outdated) => Ok(Err(Standing::Outdated)),
                    Err(reason) => Err(reason.into()),
                };
            }
        };
        let sequence = |calendar: &Calendar| calendar.main().map(Component::sequence);
        // Only the messages of its organizer change a meeting.
        let is_meeting = stored.is_some_and(|stored| scheduler.role(stored).is_some());
        Ok(
            match stored.map_or(Ordering::Greater, |stored| sequence(calendar).cmp(&sequence(stored))) {
                Ordering::Greater if !is_meeting => Ok(scheduler.put(None, calendar, AS_IT_IS)?),
                Ordering::Less => Err(Standing::Outdated),
                _ => Err(Standing::Current),
            },
        )
    }
}

fn recurrence_id(item: &Component) -> Option<Time> {
    Time::of(item.first("RECURRENCE-ID")?).ok()
}

/// The answer of the holder of `addresses`, for an instance or else for the series.
fn participation_in(calendar: &Calendar, instance: Option<Time>, addresses: &[Address]) -> Option<String> {
    let item = calendar.items().find(|item| recurrence_id(item) == instance);
    let is_own = |address: Address| {
        addresses.contains(&address)
            || address
                .split_detail()
                .is_some_and(|(base, _)| addresses.contains(&base))
    };
    let mut lines = item.or_else(|| calendar.main())?.all("ATTENDEE");
    let own = lines.find(|line| {
        address_of(line)
            .and_then(|text| Address::new(&text).ok())
            .is_some_and(is_own)
    })?;
    Some(itip::Answer::of(own).name().to_owned())
}

impl Scheduling {
    /// Stores an answer to an invitation, and has it sent to the organizer.
    ///
    /// # Errors
    /// If there is nothing to answer, it is not allowed, or the store fails.
    pub fn answer<'a>(&'a self, account: &'a Account, event: ItemId, answer: Answer) -> BoxFuture<'a, Result<Stored>> {
        Box::pin(async move { with_attempts(|| self.try_answer(account, event, answer.clone())).await })
    }

    async fn try_answer(&self, account: &Account, event: ItemId, answer: Answer) -> Result<Option<Stored>> {
        let snapshot = Snapshot::read(self, account).await?;
        let item = snapshot.item(ItemRef::Id(event)).await?;
        let former = Former::of(item.ok_or(CollectionRejection::NoSuchItem)?)?;
        let mut scheduler = snapshot.scheduler(former.row.place.collection);
        let decide = move || {
            let write = scheduler.answer(
                &former.parse()?,
                answer.instance.as_ref(),
                answer.participation.answer(),
                "",
            )?;
            Prepared::new(write, former.row.place.clone(), Some(&former))
        };
        let prepared = self.run_heavy(account, decide).await??;
        snapshot.commit(prepared, None).await
    }

    /// Compares a mail with the calendars. It changes nothing.
    ///
    /// # Errors
    /// If the part cannot be read, is not about the stored event with its UID, or the store fails.
    pub fn examine<'a>(&'a self, account: &'a Account, part: MailPart) -> BoxFuture<'a, Result<Examined>> {
        Box::pin(async move {
            let offer = self.run_heavy(account, move || Offer::read(part, false)).await??;
            let snapshot = Snapshot::read(self, account).await?;
            let Some(item) = snapshot.item_with_uid(offer.uid()).await? else {
                return Ok(Examined {
                    standing: Standing::New,
                    stored: None,
                    participation: None,
                });
            };
            let (mut scheduler, addresses) = (snapshot.scheduler(item.row.place.collection), snapshot.addresses);
            let viewer = self.viewer(account).await;
            let compare = move || -> Result<Examined> {
                let stored = viewer.event(item.clone());
                let copy = Former::of(item)?.parse()?;
                let participation = if offer.instance().is_some_and(|id| scheduler.has_deleted(&copy, &id)) {
                    Some(itip::Answer::Declined.name().to_owned())
                } else {
                    participation_in(&copy, offer.instance(), &addresses)
                };
                Ok(Examined {
                    standing: offer
                        .merge(&mut scheduler, Some(&copy))?
                        .err()
                        .unwrap_or(Standing::Newer),
                    stored,
                    participation,
                })
            };
            self.run_heavy(account, compare).await?
        })
    }

    /// Applies a mail for which the user vouches, unless the calendar has what it says, and then answers it. A new event goes into
    /// `calendar`, or the default one. Returns the event, or `None` for the cancellation of one that no calendar has.
    ///
    /// # Errors
    /// If the part cannot be read or applied, it is not allowed, or the store fails.
    pub fn apply<'a>(
        &'a self,
        account: &'a Account,
        part: MailPart,
        participation: Option<Participation>,
        calendar: Option<CollectionId>,
    ) -> BoxFuture<'a, Result<Option<ItemId>>> {
        Box::pin(async move {
            let read = move || Offer::read(part, participation.is_some());
            let offer = Arc::new(self.run_heavy(account, read).await??);
            with_attempts(|| self.try_apply(account, offer.clone(), participation, calendar.unwrap_or_default())).await
        })
    }

    async fn try_apply(
        &self,
        account: &Account,
        offer: Arc<Offer>,
        participation: Option<Participation>,
        calendar: CollectionId,
    ) -> Result<Option<Option<ItemId>>> {
        let snapshot = Snapshot::read(self, account).await?;
        let former = snapshot.item_with_uid(offer.uid()).await?.map(Former::of).transpose()?;
        let (id, method) = (former.as_ref().map(|former| former.row.id), offer.method());
        if id.is_none() && method == Some(Method::Cancel) {
            return Ok(Some(None));
        }
        let place = former.as_ref().map(|former| former.row.place.clone());
        let place = place.unwrap_or_else(|| place_for_invitation(calendar, offer.uid()));
        let mut scheduler = snapshot.scheduler(place.collection);
        let decide = move || -> Result<Option<(Prepared, bool)>> {
            let stored = former.as_ref().map(Former::parse).transpose()?;
            let mut merged = offer.merge(&mut scheduler, stored.as_ref())?;
            if participation.is_some()
                && matches!(merged, Err(Standing::Current))
                && let (Offer::Message(request), Some(copy), Some(instance)) = (&*offer, &stored, offer.instance())
                && scheduler.has_deleted(copy, &instance)
            {
                if participation == Some(Participation::Declined) {
                    return Ok(None);
                }
                merged = Ok(scheduler.restore_deleted(request, copy, &instance)?);
            }
            let is_merged = merged.is_ok();
            let write = match (merged, participation) {
                (Ok(write), None) => write,
                (Err(_), None) => return Ok(None),
                // The user has not seen the version that would get the answer.
                (Err(Standing::Outdated), Some(_)) => return Err(Ignored::Outdated.into()),
                (merged, Some(participation)) => {
                    if let Some(stored) = &stored {
                        scheduler.answers_after(stored)?;
                    }
                    let copy = merged
                        .ok()
                        .map(|write| Calendar::parse(&write.text))
                        .transpose()?
                        .or(stored);
                    scheduler.answer(
                        &copy.unwrap_or_default(),
                        offer.instance().as_ref(),
                        participation.answer(),
                        "",
                    )?
                }
            };
            Ok(Some((Prepared::new(write, place, former.as_ref())?, is_merged)))
        };
        let Some((mut prepared, is_merged)) = self.run_heavy(account, decide).await?? else {
            return Ok(Some(id));
        };
        if is_merged {
            prepared = Box::pin(snapshot.admit(prepared, method)).await?;
        }
        prepared.put.needs_unique_uid = true;
        Ok(snapshot.commit(prepared, None).await?.map(|stored| Some(stored.id)))
    }
}
