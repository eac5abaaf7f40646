//! An attendee answers a mail about an instance that they have deleted.

use calendar::{Calendar, Time};

use crate::error::Ignored;
use crate::incoming::Incoming;
use crate::meeting::Meeting;
use crate::participant::{Answer, set_answer, set_answered};
use crate::receive::{Author, Trust};
use crate::scheduler::{Scheduler, Write};

impl Scheduler {
    /// Whether the owner has declined the instance with this `RECURRENCE-ID` by deleting it.
    pub fn has_deleted(&mut self, copy: &Calendar, recurrence_id: &Time) -> bool {
        let Ok(meeting) = Meeting::read(copy, &mut self.times) else {
            return false;
        };
        let position = meeting.position_of(recurrence_id, &mut self.times).ok();
        let deletion = position.and_then(|position| meeting.deletions().remove(&position));
        deletion.is_some_and(|deletion| deletion.answered.is_some())
    }

    /// Restores a deleted instance from a request about it, which the owner has approved. The copy has lost its details. The
    /// instance is declined whatever the request says, so that another answer is sent.
    ///
    /// # Errors
    /// If the instance is not deleted, or the request is older than it was, or cannot be applied.
    pub fn restore_deleted(
        &mut self,
        request: &Incoming,
        copy: &Calendar,
        recurrence_id: &Time,
    ) -> Result<Write, Ignored> {
        let mut meeting = Meeting::read(copy, &mut self.times)?;
        let position = meeting.position_of(recurrence_id, &mut self.times)?;
        let mut deletions = meeting.deletions();
        let deletion = deletions.remove(&position).ok_or(Ignored::UnknownInstance)?;
        if request.calendar.items().any(|item| item.sequence() < deletion.sequence) {
            return Err(Ignored::Outdated);
        }
        meeting.include(|other| other == position);
        meeting.mark_deletions(&deletions);
        let author = Author {
            addresses: &[],
            teams: &[],
            trust: Trust::Approved,
        };
        let write = self.receive(request, Some(&meeting.to_calendar()), author)?;
        let mut restored = Meeting::read(&Calendar::parse(&write.text)?, &mut self.times)?;
        if let Some(item) = restored.items.get_mut(&Some(position)) {
            self.owner.edit(&mut item.component, |line| {
                set_answer(line, Answer::Declined);
                set_answered(line, deletion.answered);
            });
        }
        Ok(self.write(&restored.to_calendar())?)
    }
}
