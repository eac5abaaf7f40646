//! Decides when two messages are the same.
//!
//! Copies of one message differ in their headers, because each server and each copying tool adds fields of its own. So the
//! *identity* is the Message-ID with the text below the header. Drafts that share a Message-ID have different identities.

use blake3::Hasher;
use mail_message::FieldReader;
use minicbor::{Decode, Encode};

use crate::limits::IDENTITY_FIELDS_BYTES_MAX;

const MESSAGE_ID: &str = "Message-ID";

/// Without a Message-ID, the other fields tell apart messages with one text, such as the reports of a nightly job.
const IDENTITY_FIELDS: &[&str] = &[MESSAGE_ID, "Date", "From", "Subject"];

/// The first half of a BLAKE3 hash.
pub(crate) type ShortHash = [u8; 16];

/// What a message is compared by.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Digest {
    /// Equal for all copies of a message.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub(crate) identity: ShortHash,
    /// Equal for copies with the same bytes.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub(crate) hash: ShortHash,
}

impl Digest {
    /// Computes the digest of a whole message.
    #[must_use]
    pub fn of(message: &[u8]) -> Self {
        let mut identity = Hasher::new();
        hash_fields(&mut identity, message);
        hash_text(&mut identity, message);
        Self {
            identity: shorten(identity.finalize().as_bytes()),
            hash: shorten(blake3::hash(message).as_bytes()),
        }
    }
}

fn shorten(hash: &[u8; 32]) -> ShortHash {
    std::array::from_fn(|index| hash[index])
}

fn hash_fields(hasher: &mut Hasher, message: &[u8]) {
    let mut reader = FieldReader::new(IDENTITY_FIELDS, IDENTITY_FIELDS_BYTES_MAX);
    reader.push(message);
    let fields = reader.finish();
    for name in IDENTITY_FIELDS {
        let field = fields
            .iter()
            .find(|field| field.name.eq_ignore_ascii_case(name.as_bytes()));
        let mut value = field.map(|field| field.value.to_vec()).unwrap_or_default();
        value.retain(|byte| !byte.is_ascii_whitespace());
        hasher.update(&value).update(b"\n");
        if *name == MESSAGE_ID && !matches!(&value[..], b"" | b"<>") {
            break;
        }
    }
}

/// Ignores what mailbox formats change: line ends, `>` before `From `, and empty lines at the end.
fn hash_text(hasher: &mut Hasher, message: &[u8]) {
    let lines = message.trim_ascii_end().split(|byte| *byte == b'\n');
    let lines = lines.map(|line| line.strip_suffix(b"\r").unwrap_or(line));
    for line in lines.skip_while(|line| !line.is_empty()) {
        let unquoted = &line[line.iter().take_while(|byte| **byte == b'>').count()..];
        hasher.update(if unquoted.starts_with(b"From ") { unquoted } else { line });
        hasher.update(b"\n");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identity(message: &str) -> ShortHash {
        Digest::of(message.as_bytes()).identity
    }

    #[test]
    fn copies_from_other_stores_have_one_identity() {
        let original = "Message-ID: <1@a>\r\nSubject: hi\r\n\r\nFrom here\r\nto there\r\n";
        for copy in [
            "Received: by b\r\nmessage-id:\r\n <1@a>\r\nX-TUID: x\r\nSubject: [SPAM] hi\r\n\r\nFrom here\r\nto there\r\n",
            "Message-ID: <1@a>\n\n>From here\nto there\n\n",
            "Message-ID: <1@a>\r\n\r\n>>From here\r\nto there",
        ] {
            assert_eq!(identity(copy), identity(original), "{copy:?}");
            assert_ne!(Digest::of(copy.as_bytes()), Digest::of(original.as_bytes()));
        }
    }

    #[test]
    fn different_messages_have_different_identities() {
        let messages = [
            "Message-ID: <1@a>\r\n\r\ndraft",
            "Message-ID: <1@a>\r\n\r\ndraft 2",
            "Message-ID: <1@a>\r\n\r\n>draft",
            "Message-ID: <2@a>\r\n\r\ndraft",
            "Date: Mon, 1 Jun 2020 03:00 +0000\r\n\r\nbackup done",
            "Date: Tue, 2 Jun 2020 03:00 +0000\r\n\r\nbackup done",
            "Message-ID: <>\r\nSubject: a\r\n",
            "Message-ID: <>\r\nSubject: b\r\n",
        ];
        assert_eq!(
            std::collections::BTreeSet::from(messages.map(identity)).len(),
            messages.len()
        );
    }
}
