//! The owner has sent a meeting from an address that the account no longer has.
//!
//! Nothing can be sent about such a meeting. Attendees accept changes only from its organizer's address, and cannot tell a former
//! holder of that address from anybody else.

use calendar::{Calendar, Property};
use mail_model::Address;

use crate::participant::{STATUS, UNLISTED, address, asked, is_scheduled, organizer_of, parameter};
use crate::scheduler::Scheduler;

impl Scheduler {
    /// The address of the organizer, if this is the copy from which the server has sent the invitations, and the owner does not have
    /// that address. Only that copy has the status of their delivery. A client can write the same, so this proves no right to send.
    #[must_use]
    pub fn lost_address(&self, copy: &Calendar) -> Option<Address> {
        let organizer = address(organizer_of(copy).filter(|line| is_scheduled(line))?)?;
        if self.owner.addresses.is_empty() || self.owner.has(&organizer) {
            return None;
        }
        let lines = || copy.items().flat_map(|item| item.all("ATTENDEE"));
        let was_sent = |line: &Property| asked(line).is_some() && parameter(line, STATUS).is_some();
        let is_guest = |line: &Property| asked(line).is_some() || parameter(line, UNLISTED).is_some();
        let is_invitation = lines().any(|line| self.owner.is(line) && is_guest(line));
        (!is_invitation && lines().any(was_sent)).then_some(organizer)
    }

    /// Decides as if the owner still had the address. The messages then show who is not informed, and must not be sent.
    pub fn assume_address(&mut self, address: Address) {
        self.owner.addresses.push(address);
    }
}
