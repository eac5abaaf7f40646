//! The owner answers an invitation, for the whole meeting or for one instance.

use std::borrow::Cow;

use calendar::{Calendar, CalendarError, Time, set_parameter};

use crate::error::{Refusal, Result};
use crate::meeting::{Key, Meeting};
use crate::participant::{AGENT, Answer, SENT, STATUS};
use crate::scheduler::{Role, Scheduler, Write};

impl Scheduler {
    /// Answers for the instance with this `RECURRENCE-ID`, or for the meeting. An instance that has got another answer than its
    /// series keeps it, unless the meeting is declined. The same answer again sends nothing, unless it has a comment.
    ///
    /// # Errors
    /// If there is nothing to answer, or the result cannot be stored.
    pub fn answer(
        &mut self,
        copy: &Calendar,
        recurrence_id: Option<&Time>,
        answer: Answer,
        comment: &str,
    ) -> Result<Write, Refusal> {
        if self.role(copy) != Some(Role::Attendee) {
            return Err(Refusal::NotInvited);
        }
        let mut meeting = Meeting::read(copy, &mut self.times)?;
        let stamp = self.next_reply_stamp(&meeting);
        let keys = match recurrence_id {
            Some(id) => vec![Some(meeting.position_of(id, &mut self.times)?)],
            None => self.keys_of_series_answer(&meeting, answer),
        };
        let (mut is_open, mut is_changed) = (false, false);
        for key in keys {
            let item = meeting.instance(key, &mut self.times)?;
            let mut item = item.map(Cow::into_owned).ok_or(Refusal::UnknownInstance)?;
            let old = self.owner.answer(&item.component).ok_or(Refusal::NotInvited)?;
            is_open |= !item.is_cancelled;
            if !item.is_cancelled && (old != answer || !comment.is_empty()) {
                self.owner.give(&mut item.component, answer, stamp, comment);
                meeting.items.insert(key, item);
                is_changed = true;
            }
        }
        if !is_open {
            return Err(Refusal::Cancelled);
        }
        if !is_changed {
            return Ok(self.write(copy)?);
        }
        let mut calendar = meeting.to_calendar();
        // A client that has sent its own replies does not send this one.
        set_organizer_parameter(&mut calendar, AGENT, None);
        Ok(self.write_answers(Some(copy), calendar, false)?)
    }

    /// Makes the next answers later than those in `stored`. Call it if an update and its answer are stored together: the update
    /// removes the old answer, and a new one of the same second would seem to have been sent.
    ///
    /// # Errors
    /// If the times of the copy cannot be read.
    pub fn answers_after(&mut self, stored: &Calendar) -> Result<(), CalendarError> {
        let meeting = Meeting::read(stored, &mut self.times)?;
        self.now = self.next_reply_stamp(&meeting);
        Ok(())
    }

    fn keys_of_series_answer(&self, meeting: &Meeting, answer: Answer) -> Vec<Key> {
        let of_series = meeting.series().and_then(|series| self.owner.answer(&series.component));
        let follows = |old: Answer| {
            answer == Answer::Declined || old == Answer::NeedsAction || of_series.is_none_or(|series| series == old)
        };
        let items = meeting
            .items
            .iter()
            .filter(|(_, item)| self.owner.answer(&item.component).is_some_and(follows));
        items.map(|(key, _)| *key).collect()
    }

    /// Prepares an attendee's copy, which may have new answers.
    pub(crate) fn write_answers(
        &mut self,
        stored: Option<&Calendar>,
        mut copy: Calendar,
        is_silent: bool,
    ) -> Result<Write> {
        let announces = !is_silent && !self.messages(stored, Some(&copy), &[])?.is_empty();
        if announces {
            set_organizer_parameter(&mut copy, STATUS, Some(SENT));
        }
        let mut write = self.write(&copy)?;
        write.announces = announces;
        Ok(write)
    }
}

fn set_organizer_parameter(copy: &mut Calendar, name: &str, value: Option<&str>) {
    for item in copy.items_mut() {
        item.edit(|line| {
            if line.name == "ORGANIZER" {
                set_parameter(line, name, value);
            }
        });
    }
}
