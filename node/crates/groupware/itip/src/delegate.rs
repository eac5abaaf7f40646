//! A delegate's client names the delegate as the organizer of a meeting in the owner's calendar.
//!
//! Thunderbird does so in every calendar, and leaves the invitations to the server. The server sends only those of the owner's
//! meetings (RFC 6638 3.1), so the meeting becomes the owner's.
//!
//! Invariant: the result has no `SENT-BY`, which would let the delegate change the attendees' copies after losing access.

use calendar::{Calendar, CalendarError, Property, raw_property};
use mail_model::Address;

use crate::participant::{
    Answer, address, attendee_line, has_several_organizers, is_among, is_scheduled, organizer_of, set_answer, uri,
};
use crate::scheduler::Scheduler;

impl Scheduler {
    /// Whether its organizer has one of these addresses, and expects the server to invite somebody other than the owner.
    #[must_use]
    pub fn is_meeting_of(&self, calendar: &Calendar, delegate: &[Address]) -> bool {
        let is_guest =
            |line: &Property| is_scheduled(line) && !self.owner.is(line) && !self.is_delegate(line, delegate);
        organizer_of(calendar).is_some_and(|line| is_scheduled(line) && self.is_delegate(line, delegate))
            && calendar.items().any(|item| item.all("ATTENDEE").any(is_guest))
    }

    /// Puts the owner in the place of the delegate, if `sent` makes an event a meeting of that delegate. `None` if it stays as
    /// it is: a stored meeting keeps its organizer, and one that is over invites nobody.
    ///
    /// # Errors
    /// If its times cannot be read.
    pub fn take_over(
        &mut self,
        stored: Option<&Calendar>,
        sent: &Calendar,
        delegate: &[Address],
    ) -> Result<Option<Calendar>, CalendarError> {
        let Some(main) = self.owner.addresses.first().cloned() else {
            return Ok(None);
        };
        let was_meeting = stored.is_some_and(|stored| self.is_meeting_of(stored, delegate));
        if was_meeting
            || !self.is_meeting_of(sent, delegate)
            || has_several_organizers(sent)
            || self.is_over([None, Some(sent)])?
        {
            return Ok(None);
        }
        let mut meeting = sent.clone();
        for item in meeting.items_mut() {
            item.set(raw_property("ORGANIZER", &uri(&main)));
            // Clients list the organizer as an attendee too. With that line, Thunderbird would not let the delegate edit the meeting.
            let was_listed = item.all("ATTENDEE").any(|line| self.is_delegate(line, delegate));
            item.retain(|line| line.name != "ATTENDEE" || !self.is_delegate(line, delegate));
            if was_listed && self.owner.line(item).is_none() {
                item.push(attendee_line(&main));
            }
            self.owner.edit(item, |line| set_answer(line, Answer::Accepted));
        }
        Ok(Some(meeting))
    }

    /// Whether the attendees would get a message about this change, if the meeting were in the delegate's own calendar.
    ///
    /// # Errors
    /// If its times cannot be read.
    pub fn concerns_guests(
        &mut self,
        stored: &Calendar,
        sent: &Calendar,
        delegate: &[Address],
    ) -> Result<bool, CalendarError> {
        let own = std::mem::replace(&mut self.owner.addresses, delegate.to_vec());
        let outgoing = self.messages(Some(stored), Some(sent), &[]);
        self.owner.addresses = own;
        Ok(!outgoing?.is_empty())
    }

    fn is_delegate(&self, line: &Property, delegate: &[Address]) -> bool {
        address(line).is_some_and(|address| is_among(&address, delegate) && !self.owner.has(&address))
    }
}
