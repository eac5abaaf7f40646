//! Decides whether a message may change a calendar (RFC 5546 6.1, RFC 6047 3, RFC 6638 4).
//!
//! | message | its confirmed author has to be |
//! |---|---|
//! | about a new meeting | known, and its organizer. Anybody can claim to act for another in `SENT-BY` |
//! | an update or cancellation | the stored organizer or its stored `SENT-BY` |
//! | a reply | the attendee who answers, or a member of an invited team |

mod reply;
mod update;

use calendar::{Calendar, Property, Time, raw_property};
use mail_model::Address;

use crate::error::Ignored;
use crate::incoming::Incoming;
use crate::meeting::Meeting;
use crate::outgoing::Method;
use crate::participant::{address, has_several_organizers, is_among, organizer_of, parameter};
use crate::scheduler::{Role, Scheduler, Write};
use crate::times::{copy_used_zones, time_of};

/// What speaks for a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Trust {
    /// Anybody could have written its `From`.
    Unconfirmed,
    /// The domain of `From` has confirmed it.
    Confirmed,
    /// It is confirmed, and its author has an account here or is in the owner's address book.
    Known,
    /// The owner has asked to apply it. It still has to be newer than the copy, and to name the same organizer.
    Approved,
}

/// Who has sent a message.
#[derive(Clone, Copy, Debug)]
pub struct Author<'a> {
    /// The address in `From`. For an account here, also its other addresses.
    pub addresses: &'a [Address],
    /// The addresses of the teams here of which the author is a member.
    pub teams: &'a [Address],
    /// How certain this is.
    pub trust: Trust,
}

impl Author<'_> {
    fn is(&self, line: &Property) -> bool {
        address(line).is_some_and(|address| is_among(&address, self.addresses))
    }

    fn acts_for(&self, organizer: &Property) -> bool {
        sent_by(organizer).is_some_and(|sender| is_among(&sender, self.addresses))
    }
}

fn sent_by(organizer: &Property) -> Option<Address> {
    address(&raw_property("ORGANIZER", parameter(organizer, "SENT-BY")?))
}

impl Scheduler {
    /// Applies a message to `stored`, which is the owner's event or task with its UID. The result sends nothing.
    ///
    /// # Errors
    /// The reason why the calendar stays as it is.
    pub fn receive(
        &mut self,
        incoming: &Incoming,
        stored: Option<&Calendar>,
        author: Author<'_>,
    ) -> Result<Write, Ignored> {
        let method = incoming.method.ok_or(Ignored::Unsupported)?;
        if author.trust == Trust::Unconfirmed {
            return Err(Ignored::Unconfirmed);
        }
        let mut message = incoming.calendar.clone();
        if let Some(stored) = stored {
            copy_used_zones(stored, &mut message);
        }
        for item in message.items_mut().filter(|item| time_of(item, "DTSTAMP").is_none()) {
            item.set(Time::utc(self.now).to_property("DTSTAMP"));
        }
        if method == Method::Reply {
            let stored = stored.ok_or(Ignored::UnknownMeeting)?;
            // Outlook leaves out the organizer.
            let is_for_owner = organizer_of(&message)
                .and_then(address)
                .is_none_or(|address| self.owner.has(&address));
            if !is_for_owner || self.role(stored) != Some(Role::Organizer) {
                return Err(Ignored::OtherOrganizer);
            }
            return self.apply_reply(&message, stored, author);
        }
        let organizer = organizer_of(&incoming.calendar).filter(|line| address(line).is_some());
        let organizer = organizer
            .filter(|_| !has_several_organizers(&message))
            .ok_or(Ignored::NoOrganizer)?;
        let organizer = self.check_organizer(organizer, stored, author)?;
        for item in message.items_mut() {
            item.set(organizer.clone());
        }
        let is_own_request = method == Method::Request && author.is(organizer);
        let stored = match stored {
            Some(copy) if is_own_request && self.overrules_sender(&message, copy, incoming.is_from_cyrus)? => None,
            other => other,
        };
        self.apply_update(
            &message,
            stored.unwrap_or(&Calendar::new()),
            method == Method::Cancel,
            incoming.is_from_cyrus,
        )
    }

    /// Returns the line to store. Whoever only acts for the organizer cannot change it.
    fn check_organizer<'c>(
        &self,
        organizer: &'c Property,
        stored: Option<&'c Calendar>,
        author: Author<'_>,
    ) -> Result<&'c Property, Ignored> {
        if self.owner.is(organizer) {
            return Err(Ignored::OwnMeeting);
        }
        let known = match stored {
            Some(stored) => {
                let same = organizer_of(stored).filter(|line| address(line) == address(organizer));
                Some(same.ok_or(Ignored::OtherOrganizer)?)
            }
            None if author.trust < Trust::Known => return Err(Ignored::Stranger),
            None => None,
        };
        if author.trust == Trust::Approved || author.is(organizer) {
            return Ok(organizer);
        }
        known
            .filter(|line| author.acts_for(line))
            .ok_or(Ignored::NotFromOrganizer)
    }

    /// Whether the organizer's own request replaces the whole copy. It does if the copy has a `SENT-BY` that the request does not
    /// confirm, and a version that the organizer cannot have sent: one from the future, or an earlier one with a higher `SEQUENCE`.
    fn overrules_sender(&mut self, request: &Calendar, copy: &Calendar, is_from_cyrus: bool) -> Result<bool, Ignored> {
        let sender = organizer_of(copy).and_then(sent_by);
        if sender.is_none() || sender == organizer_of(request).and_then(sent_by) {
            return Ok(false);
        }
        let (request, copy) = Meeting::read_both(request, copy, &mut self.times)?;
        let Some(new) = request.series().map(|series| series.version) else {
            return Ok(false);
        };
        let stamp = copy.version().stamp;
        if stamp > new.stamp {
            return Ok(stamp > self.now);
        }
        let highest = new.sequence + i64::from(is_from_cyrus);
        Ok(copy.series().is_some_and(|old| old.version.sequence > highest))
    }
}
