//! The mail store's own ids: uploads, locks, and the seed from which the ids of new messages are derived.

use blake3::Hasher;
use mail_model::{AccountId, EmailId, GroupId, Level, ThreadId};
use minicbor::{Decode, Encode};

use crate::record::BodyFacts;
use crate::state::AccountTxn;

macro_rules! random_bytes {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
        #[cbor(transparent)]
        pub struct $name(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

        impl $name {
            /// Generates a new unique id.
            #[must_use]
            pub fn random() -> Self {
                Self(rand::random())
            }
        }
    };
}

random_bytes! {
    /// Identifies a body that is being uploaded to a group in pieces.
    UploadId
}
random_bytes! {
    /// Identifies the POP3 session that holds a maildrop lock.
    LockId
}
random_bytes! {
    /// Identifies a mail transaction in its trace header and its reply.
    DeliveryId
}
impl std::fmt::Display for DeliveryId {
    /// 32 hexadecimal digits, as in trace headers, replies and the delivery log.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:032x}", u128::from_be_bytes(self.0))
    }
}

/// Randomness that the proposing node sends with a command that creates messages, because `apply` must be deterministic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct IdSeed(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

random_bytes! {
    /// One entry of a restore.
    RestoreStep
}

/// Identifies the state of an account's mail. It is equal at two times if the mail did not change in between.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct Snapshot(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

impl IdSeed {
    /// A seed that begins with these bytes asks for ordered EMAILIDs. Levels below 22 take them for random ones.
    const ORDERED: &[u8] = b"ord1";

    /// Generates a new unique seed.
    #[must_use]
    pub fn random() -> Self {
        let mut seed: [u8; 16] = rand::random();
        seed[..Self::ORDERED.len()].copy_from_slice(Self::ORDERED);
        Self(seed)
    }

    /// The EMAILID of the message with this number in the command.
    ///
    /// Dates have whole seconds, and the id breaks their ties. An ordered id begins with the low bytes of the modseq and of the
    /// number, so it keeps the order of arrival wherever the message is moved or restored.
    pub(crate) fn email(&self, txn: &AccountTxn<'_, '_, '_>, number: u64) -> EmailId {
        let mut id = self.derive(b"email", txn.account, number);
        if txn.buffer.level() >= Level::ORDERED_EMAIL_IDS && self.0.starts_with(Self::ORDERED) {
            id[..4].copy_from_slice(&txn.modseq.0.to_be_bytes()[4..]);
            id[4..6].copy_from_slice(&number.to_be_bytes()[6..]);
        }
        EmailId(id)
    }

    /// The THREADID of a message that belongs to no known thread.
    pub(crate) fn thread(&self, account: AccountId, number: u64) -> ThreadId {
        ThreadId(self.derive(b"thread", account, number))
    }

    fn derive(&self, purpose: &[u8], account: AccountId, number: u64) -> [u8; 16] {
        let mut hasher = Hasher::new();
        hasher.update(&self.0).update(&account.0.to_be_bytes());
        hasher.update(&number.to_be_bytes()).update(purpose);
        let mut id = [0; 16];
        hasher.finalize_xof().fill(&mut id);
        id
    }
}

/// Links messages to threads: the first half of the BLAKE3 of a message id (RFC 5322, section 3.6.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct ThreadKey(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

impl ThreadKey {
    /// The key of a message id without its angle brackets.
    #[must_use]
    pub fn of_message_id(message_id: &[u8]) -> Self {
        let mut key = [0; 16];
        Hasher::new().update(message_id).finalize_xof().fill(&mut key);
        Self(key)
    }
}

/// A token that stands for a sender whose SRS address would be too long.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct SenderToken(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

impl SenderToken {
    /// Builds a token from a keyed hash of the sender, and the group that is to store the sender.
    #[must_use]
    pub fn new(hash: [u8; 12], group: GroupId) -> Self {
        let mut bytes = [0; 16];
        bytes[..12].copy_from_slice(&hash);
        bytes[12..].copy_from_slice(&group.0.to_be_bytes());
        Self(bytes)
    }

    /// The group to ask first. Another one has the sender after a failover, or if a release before 0.28.0 made the token.
    pub(crate) fn likely_group(self) -> GroupId {
        let [.., a, b, c, d] = self.0;
        GroupId(u32::from_be_bytes([a, b, c, d]))
    }
}

/// The key for duplicate detection: equal for two deliveries to a recipient if one is a retry of the other (DESIGN M14).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct DeliveryKey(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

/// Identifies what a filter remembers: a sender who got a certain reply, or a message that `duplicate` has seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct RememberedId(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

/// Derives an id from several values.
#[must_use]
pub fn derive_id(parts: &[&[u8]]) -> [u8; 16] {
    let (mut hasher, mut id) = (Hasher::new(), [0; 16]);
    for part in parts {
        hasher.update(&(part.len() as u64).to_be_bytes()).update(part);
    }
    hasher.finalize_xof().fill(&mut id);
    id
}

/// A hash of all bytes of a message. It is equal for copies, in every group.
#[must_use]
pub fn content_id(prefix: &[u8], body: &BodyFacts) -> [u8; 16] {
    derive_id(&[body.root.as_slice(), prefix])
}

/// Like [`derive_id`], for an id that is unique among a few objects.
pub(crate) fn derive_number(parts: &[&[u8]]) -> u64 {
    u128::from_be_bytes(derive_id(parts)) as u64
}
