//! Test messages: plain, unusual and damaged ones, and real ones if available.
//!
//! Invariant: the same seed produces the same messages, byte for byte. Their names say what is unusual about them.
//!
//! Must not know: how messages are sent, and what a cluster is.

mod corpus;
mod ledger;
mod random;
mod transform;
mod unusual;
mod unusual_mime;

pub use corpus::corpus;
pub use ledger::Ledger;
pub use transform::{Refusal, as_delivered, as_pop3_sends, as_smtp_carries, crlf, dot_stuffed, lf, smtp_refusal};

/// One message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// A unique name that says what is unusual about the message, or where it is from.
    pub name: String,
    /// The bytes given to a client. Lines end with CR LF, unless the line endings are the unusual part.
    pub bytes: Vec<u8>,
}

impl Message {
    fn new(name: impl Into<String>, bytes: impl Into<Vec<u8>>) -> Self {
        Self {
            name: name.into(),
            bytes: bytes.into(),
        }
    }
}

/// Returns the generated messages: each unusual case once, and `random` more that `seed` determines.
#[must_use]
pub fn generated(seed: u64, random: usize) -> Vec<Message> {
    let mut messages = unusual::messages();
    messages.extend(unusual_mime::messages());
    messages.extend(random::messages(seed, random));
    messages
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn seed_determines_the_messages() {
        let messages = generated(3, 100);
        assert_eq!(messages, generated(3, 100));
        assert_ne!(messages, generated(4, 100));
    }

    #[test]
    fn no_two_messages_are_alike() {
        let messages = generated(1, 200);
        assert!(messages.len() > 300, "{}", messages.len());
        let names: BTreeSet<_> = messages.iter().map(|message| &message.name).collect();
        let bytes: BTreeSet<_> = messages.iter().map(|message| &message.bytes).collect();
        assert_eq!((names.len(), bytes.len()), (messages.len(), messages.len()));
    }

    #[test]
    fn most_messages_are_valid_for_smtp_and_every_refusal_occurs() {
        let messages = generated(1, 200);
        let refusals: Vec<_> = messages
            .iter()
            .filter_map(|message| smtp_refusal(&message.bytes))
            .collect();
        assert!(refusals.len() * 5 < messages.len(), "{}", refusals.len());
        for refusal in [Refusal::Nul, Refusal::Loop] {
            assert!(refusals.contains(&refusal), "{refusal:?}");
        }
    }
}
