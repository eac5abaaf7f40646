//! Test messages: plain, unusual and damaged ones.
//!
//! Invariant: the same seed produces the same messages, byte for byte. Their names say what is unusual about them.
//!
//! Must not know: how messages are sent, and what a cluster is.

mod ledger;
mod random;
mod transform;
mod unusual;
mod unusual_mime;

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
