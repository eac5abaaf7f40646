//! What follows from a copy that its owner has deleted, as long as the caller still has its text.

use calendar::{Calendar, Component};

use crate::error::Ignored;
use crate::incoming::Incoming;
use crate::meeting::Meeting;
use crate::participant::{Answer, address, organizer_of, set_answer};
use crate::receive::{Author, Trust};
use crate::scheduler::{Role, Scheduler};

impl Scheduler {
    /// Whether a message about a meeting that is in no calendar must not add it, because the owner has deleted it and is not asked
    /// again. `deleted` is the last deleted event with its UID. Without that, only the answers in the message count.
    pub fn stays_deleted(&mut self, incoming: &Incoming, deleted: Option<&Calendar>) -> bool {
        let Some(deleted) = deleted.filter(|copy| self.role(copy) == Some(Role::Attendee)) else {
            return incoming.calendar.items().all(|item| self.has_declined(item));
        };
        let mut declined = deleted.clone();
        for item in declined.items_mut().filter(|item| !is_cancelled(item)) {
            self.owner.edit(item, |line| set_answer(line, Answer::Declined));
        }
        // Only its organizer's mail can add a meeting.
        let organizer = organizer_of(&incoming.calendar).and_then(address);
        let author = Author {
            addresses: organizer.as_slice(),
            teams: &[],
            trust: Trust::Approved,
        };
        match self.receive(incoming, Some(&declined), author) {
            Ok(write) => Calendar::parse(&write.text)
                .is_ok_and(|copy| copy.items().all(|item| is_cancelled(item) || self.has_declined(item))),
            Err(reason) => matches!(reason, Ignored::Outdated | Ignored::Repeated),
        }
    }

    /// Makes a meeting that [`Self::put`] creates newer than the cancellation of `deleted`, which had its UID until the instant
    /// `deleted_at`. Some clients move a meeting to another calendar by deleting it, and creating it again.
    pub fn follow_deletion(&mut self, deleted: &Calendar, deleted_at: i64) {
        if self.role(deleted) == Some(Role::Organizer)
            && let Ok(meeting) = Meeting::read(deleted, &mut self.times)
        {
            self.cancellation = Some(meeting.version().next(deleted_at));
        }
    }

    fn has_declined(&self, item: &Component) -> bool {
        self.owner.answer(item) == Some(Answer::Declined)
    }
}

fn is_cancelled(item: &Component) -> bool {
    item.has("STATUS", "CANCELLED")
}
