//! The audit log. From [`mail_model::Level::AUDIT_LOG`] on.
//!
//! Invariants
//! - Entries have consecutive numbers. The hash of each covers its predecessor's, and all of itself except the arguments, for
//!   which it covers a salted hash. So an erasure can delete the arguments, and the chain stays valid.
//! - A later field of these types must be absent from the encoding of an older value, or its hash would change.

use mail_model::{AccountId, Domain};
use minicbor::bytes::ByteArray;
use minicbor::{Decode, Encode};

use crate::limits::{AUDIT_BYTES_DEFAULT, AUDIT_DAYS_DEFAULT};

/// The random id of a record, by which its outcome finds it, and by which a repeated proposal is recognized.
pub type AuditId = ByteArray<16>;
/// A BLAKE3 hash.
pub type AuditHash = ByteArray<32>;

/// What a record is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum AuditKind {
    /// A call that changes something.
    #[n(0)]
    Change,
    /// A call that reads private data.
    #[n(1)]
    Read,
    /// A call that was not allowed.
    #[n(2)]
    Refusal,
    /// A sign-in at the console.
    #[n(3)]
    SignIn,
    /// The directory was recovered or restored, so records may be missing.
    #[n(4)]
    Gap,
}

/// Who did what, and to whom.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AuditRecord {
    /// Its id.
    #[n(0)]
    pub id: AuditId,
    /// When the call was made, by the clock of its node.
    #[n(1)]
    pub time_ms: u64,
    /// The name of that node.
    #[n(2)]
    pub node: String,
    /// What the record is about.
    #[n(3)]
    pub kind: AuditKind,
    /// The name of the person, certificate or token.
    #[n(4)]
    pub actor: String,
    /// How the actor was authenticated.
    #[n(5)]
    pub via: String,
    /// The client's IP address.
    #[n(6)]
    pub client: Option<String>,
    /// The name of the call.
    #[n(7)]
    pub call: String,
    /// The accounts that the call is about.
    #[n(8)]
    pub accounts: Vec<AccountId>,
    /// The domains that it is about. If empty, it is about the whole cluster.
    #[n(9)]
    pub domains: Vec<Domain>,
    /// The outcome, if it is known in advance. Otherwise an [`AuditOutcome`] follows.
    #[n(10)]
    pub outcome: Option<String>,
}

/// How a recorded call has ended.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AuditOutcome {
    /// The id of the record.
    #[n(0)]
    pub id: AuditId,
    /// `done`, or the code of the failure.
    #[n(1)]
    pub code: String,
    /// The accounts that the call has created.
    #[n(2)]
    pub created: Vec<AccountId>,
}

/// The content of an entry.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum AuditBody {
    /// A record.
    #[n(0)]
    Record(#[n(0)] Box<AuditRecord>),
    /// The outcome of an earlier record.
    #[n(1)]
    Outcome(#[n(0)] AuditOutcome),
}

impl AuditBody {
    pub(crate) fn accounts(&self) -> &[AccountId] {
        match self {
            Self::Record(record) => &record.accounts,
            Self::Outcome(outcome) => &outcome.created,
        }
    }
}

/// The request of a call.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AuditArguments {
    /// Random, so that nobody can guess erased arguments from their hash.
    #[n(0)]
    pub salt: ByteArray<16>,
    /// The request as JSON, without secrets.
    #[n(1)]
    pub json: String,
}

impl AuditArguments {
    pub(crate) fn hash(&self) -> AuditHash {
        hash_of(&super::encode(self))
    }
}

/// One link of the chain.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AuditEntry {
    /// Its position, from 1.
    #[n(0)]
    pub number: u64,
    /// The log's time when it was applied.
    #[n(1)]
    pub logged_ms: u64,
    /// What it says.
    #[n(2)]
    pub body: AuditBody,
    /// The hash of the chain up to and including this entry.
    #[n(3)]
    pub hash: AuditHash,
    /// The hash of the arguments, if it had any.
    #[n(4)]
    pub arguments_hash: Option<AuditHash>,
    /// The arguments, until one of the accounts is erased.
    #[n(5)]
    pub arguments: Option<AuditArguments>,
}

impl AuditEntry {
    /// The hash that this entry must have after the entry with the hash `previous`.
    pub(crate) fn hash_after(&self, previous: AuditHash) -> AuditHash {
        let covered = (previous, self.number, self.logged_ms, &self.body, self.arguments_hash);
        hash_of(&super::encode(&covered))
    }

    /// Its size, with its keys and its rows in the indexes.
    pub(crate) fn stored_bytes(&self) -> u64 {
        (super::encode(self).len() + 32 + 18 * self.body.accounts().len()) as u64
    }
}

fn hash_of(bytes: &[u8]) -> AuditHash {
    ByteArray::from(*blake3::hash(bytes).as_bytes())
}

/// The numbers of a record and of its outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub(crate) struct AuditLink {
    #[n(0)]
    pub(crate) record: u64,
    #[n(1)]
    pub(crate) outcome: Option<u64>,
}

/// Both ends of the chain, and its retention.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AuditHead {
    /// The number of the last entry that was deleted; 0 if none was.
    #[n(0)]
    pub deleted: u64,
    /// The hash of that entry.
    #[n(1)]
    pub deleted_hash: AuditHash,
    /// The number of the newest entry; 0 before the first.
    #[n(2)]
    pub last: u64,
    /// The hash of that entry.
    #[n(3)]
    pub hash: AuditHash,
    /// The size of the retained entries.
    #[n(4)]
    pub bytes: u64,
    /// The size above which the oldest are deleted.
    #[n(5)]
    pub bytes_max: u64,
    /// The age at which an entry is deleted.
    #[n(6)]
    pub days: u32,
    /// When the oldest retained entry was applied.
    #[n(7)]
    pub oldest_ms: Option<u64>,
}

impl Default for AuditHead {
    fn default() -> Self {
        Self {
            deleted: 0,
            deleted_hash: [0; 32].into(),
            last: 0,
            hash: [0; 32].into(),
            bytes: 0,
            bytes_max: AUDIT_BYTES_DEFAULT,
            days: AUDIT_DAYS_DEFAULT,
            oldest_ms: None,
        }
    }
}

impl AuditHead {
    /// Whether the oldest entry is due for deletion.
    #[must_use]
    pub fn needs_trimming(&self, now_ms: u64) -> bool {
        let is_expired = |oldest_ms: u64| now_ms.saturating_sub(oldest_ms) >= u64::from(self.days) * 86_400_000;
        self.deleted < self.last && (self.bytes > self.bytes_max || self.oldest_ms.is_some_and(is_expired))
    }
}
