//! The messages of one POP3 session: sizes, unique ids, and which are marked as deleted (RFC 1939 4, 5).
//!
//! Invariants: messages keep their numbers for the whole session. The count and octets exclude marked messages. Ids have the form
//! of RFC 1939 7. The store guarantees that they are unique (DESIGN M9).

use crate::limits::UIDL_BYTES_MAX;

/// An id that UIDL cannot show.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a unique id has 1 to {UIDL_BYTES_MAX} octets of 0x21 to 0x7e")]
pub struct InvalidUidl;

/// Checks a unique id (RFC 1939 7, DESIGN M9).
///
/// # Errors
/// Fails if the id is empty, too long, or has octets outside 0x21 to 0x7e.
pub fn check_uidl(uidl: &str) -> Result<(), InvalidUidl> {
    let is_valid = (1..=UIDL_BYTES_MAX).contains(&uidl.len()) && uidl.bytes().all(|byte| byte.is_ascii_graphic());
    is_valid.then_some(()).ok_or(InvalidUidl)
}

/// What a client sees of a mailbox. Filled by the session, in the order of the message numbers.
#[derive(Clone, Debug, Default)]
pub struct Maildrop {
    messages: Vec<Message>,
    /// All ids, concatenated into one string, because a maildrop can have a hundred thousand messages.
    uidls: String,
    count: usize,
    octets: u64,
}

#[derive(Clone, Copy, Debug)]
struct Message {
    octets: u64,
    uidl_end: usize,
    is_deleted: bool,
}

/// Why a message number is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BadNumber {
    /// No message has this number.
    Absent,
    /// The message is marked as deleted.
    Deleted,
}

impl Maildrop {
    /// Creates an empty maildrop.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds the next message. `octets` is its size in CRLF form, as [`CrlfSize`](crate::CrlfSize) counts it.
    ///
    /// # Errors
    /// Fails if `uidl` is not a valid unique id.
    pub fn push(&mut self, octets: u64, uidl: &str) -> Result<(), InvalidUidl> {
        check_uidl(uidl)?;
        self.uidls.push_str(uidl);
        self.messages.push(Message {
            octets,
            uidl_end: self.uidls.len(),
            is_deleted: false,
        });
        self.count += 1;
        self.octets = self.octets.saturating_add(octets);
        Ok(())
    }

    /// The number of messages that are not marked as deleted.
    pub fn count(&self) -> usize {
        self.count
    }

    /// The total size of the messages that are not marked as deleted.
    pub fn octets(&self) -> u64 {
        self.octets
    }

    /// The number of messages, including those marked as deleted.
    pub(crate) fn len(&self) -> usize {
        self.messages.len()
    }

    /// The index of message number `number`, if the message exists and is not marked as deleted.
    pub fn find(&self, number: u64) -> Result<usize, BadNumber> {
        let index = number.checked_sub(1).and_then(|index| usize::try_from(index).ok());
        match index.and_then(|index| Some((index, self.messages.get(index)?))) {
            None => Err(BadNumber::Absent),
            Some((_, message)) if message.is_deleted => Err(BadNumber::Deleted),
            Some((index, _)) => Ok(index),
        }
    }

    /// Size of the message at `index`; `None` if it is marked as deleted or does not exist.
    pub fn octets_of(&self, index: usize) -> Option<u64> {
        self.undeleted_message(index).map(|message| message.octets)
    }

    /// Unique id of the message at `index`; `None` if it is marked as deleted or does not exist.
    pub fn uidl_of(&self, index: usize) -> Option<&str> {
        let end = self.undeleted_message(index)?.uidl_end;
        let start = index.checked_sub(1).map_or(0, |start| self.messages[start].uidl_end);
        self.uidls.get(start..end)
    }

    fn undeleted_message(&self, index: usize) -> Option<&Message> {
        self.messages.get(index).filter(|message| !message.is_deleted)
    }

    /// Marks a message as deleted.
    pub fn delete(&mut self, index: usize) {
        if let Some(message) = self.messages.get_mut(index).filter(|message| !message.is_deleted) {
            message.is_deleted = true;
            self.count -= 1;
            self.octets = self.octets.saturating_sub(message.octets);
        }
    }

    /// Clears all deletion marks.
    pub fn reset(&mut self) {
        for message in &mut self.messages {
            message.is_deleted = false;
        }
        self.count = self.messages.len();
        self.octets = self
            .messages
            .iter()
            .fold(0, |octets, message| octets.saturating_add(message.octets));
    }

    /// The indexes of the marked messages, ascending.
    pub fn deleted_indexes(&self) -> Vec<usize> {
        let is_deleted = |index: &usize| self.messages[*index].is_deleted;
        (0..self.messages.len()).filter(is_deleted).collect()
    }
}
