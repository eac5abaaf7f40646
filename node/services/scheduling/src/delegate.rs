//! Somebody stores a meeting in the calendar of another account, and is named as its organizer. See [`Scheduler::take_over`].
//!
//! Invariants
//! - A meeting whose invitations the delegate's own account has sent never gets another organizer.
//! - The delegate's change is refused if the attendees have to learn of it, and no account would tell them.

use calendar::Calendar;
use itip::{Role, Scheduler};
use mail_model::Address;

use crate::error::{Error, Result};
use crate::snapshot::Snapshot;

/// The user who writes.
pub(crate) struct Delegate {
    addresses: Vec<Address>,
    /// Whether the user's own account has a meeting with the same UID.
    has_original: bool,
}

impl Delegate {
    /// `snapshot` is that of the other account.
    pub(crate) async fn read(snapshot: &Snapshot<'_>, addresses: Vec<Address>, uid: &str) -> Result<Self> {
        let own = Snapshot::read(snapshot.service, snapshot.account.own_account()).await?;
        let item = own.item_with_uid(uid).await?;
        let has_original = match &item {
            Some(item) => own.is_meeting(item).await?,
            None => false,
        };
        Ok(Self {
            addresses,
            has_original,
        })
    }

    /// What to store in place of `sent`, if anything.
    pub(crate) fn hand_over(
        &self,
        scheduler: &mut Scheduler,
        stored: Option<&Calendar>,
        sent: &Calendar,
    ) -> Result<Option<Calendar>> {
        if self.has_original && scheduler.role(sent) == Some(Role::Attendee) {
            return Ok(None);
        }
        let meeting = scheduler.take_over(stored, sent, &self.addresses)?;
        // A client that moves the meeting would delete the original next, and so cancel it.
        if meeting.is_some() && self.has_original {
            let text = "your own calendar has this meeting, and it cannot move to another account; invite that account instead";
            return Err(Error::not_allowed("unique-scheduling-object-resource", text));
        }
        if let Some(stored) = stored.filter(|_| meeting.is_none() && !self.has_original)
            && scheduler.concerns_guests(stored, sent, &self.addresses)?
        {
            let text = "the attendees would not learn of this change: you organize this meeting, so move it to your own calendar first";
            return Err(Error::not_allowed("allowed-organizer-scheduling-object-change", text));
        }
        Ok(meeting)
    }
}
