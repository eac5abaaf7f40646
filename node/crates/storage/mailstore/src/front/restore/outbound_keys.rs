//! The keys for duplicate detection under which a former primary site has queued outbound mail in its lost entries.
//!
//! The promoted site may queue the same message under the same keys: when a held submission is released, or a client retries. A
//! merged row that keeps its keys therefore leaves only once.
//!
//! Invariant: a key that a lost entry has closed is not used, because it may stand for several messages with the same text.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::Mailbox;

use crate::codec;
use crate::command::{AnyCommand, EnqueueOutbound};
use crate::id::{DeliveryId, DeliveryKey};
use crate::query::OutboundEntry;

/// Collects the keys from all lost entries of one group. The default knows no key.
#[derive(Debug, Default)]
pub struct OutboundKeys {
    queued: BTreeMap<DeliveryId, EnqueueOutbound>,
    closed: BTreeSet<DeliveryKey>,
}

impl OutboundKeys {
    /// Adds the payload of a log entry.
    pub fn add_payload(&mut self, payload: &[u8]) {
        match codec::decode::<AnyCommand>("command", payload) {
            Ok(AnyCommand::EnqueueOutbound(command)) => {
                self.queued.insert(command.delivery, command);
            }
            Ok(AnyCommand::CloseDeliveries(command)) => {
                self.closed.extend(command.deliveries.iter().map(|closed| closed.key));
            }
            _ => {}
        }
    }

    /// The key of one recipient of a row, if it is known and still open.
    pub(super) fn open_key(&self, entry: &OutboundEntry, mailbox: &Mailbox) -> Option<DeliveryKey> {
        let command = self.queued.get(&entry.id.delivery)?;
        let (_, key) = command.recipients.iter().find(|(to, _)| to.mailbox == *mailbox)?;
        // A filter may have redirected the same delivery to the same address, with another envelope.
        (command.envelope == entry.message.envelope && !self.closed.contains(key)).then_some(*key)
    }
}
