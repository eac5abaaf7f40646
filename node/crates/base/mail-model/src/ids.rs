//! Cluster identifiers: numbers that are never reused, and random 128-bit ids.
//!
//! Invariants: an id never changes its meaning. Ids of different things have different types. The text form of a random id is the
//! usual dashed form in lower case, and parses back to the same id.

use std::fmt;
use std::ops::Range;
use std::str::FromStr;

use minicbor::{Decode, Encode};

/// A string that is not a valid random id.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text:?} is not an id of 32 hexadecimal digits with dashes (8-4-4-4-12)")]
pub struct InvalidId {
    text: String,
}

macro_rules! number_id {
    ($(#[$doc:meta])* $name:ident($inner:ty)) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
        #[cbor(transparent)]
        pub struct $name(#[n(0)] pub $inner);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

macro_rules! random_id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
        #[cbor(transparent)]
        pub struct $name(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write_dashed(&self.0, f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), self)
            }
        }

        impl FromStr for $name {
            type Err = InvalidId;

            fn from_str(text: &str) -> Result<Self, InvalidId> {
                read_dashed(text).map(Self).ok_or_else(|| InvalidId { text: text.to_owned() })
            }
        }
    };
}

number_id! {
    /// One Raft group. Group 0 is the system group; ids are never reused.
    GroupId(u32)
}
number_id! {
    /// A group's copy on one shelf: the NodeId of Raft. Assigned by the system group and never reused.
    ReplicaId(u64)
}
number_id! {
    /// A position in a group's raft log.
    LogIndex(u64)
}
number_id! {
    /// A user or list with all its mailboxes, unique in the cluster.
    AccountId(u64)
}
number_id! {
    /// A mailbox, unique within its account.
    MailboxId(u64)
}

random_id! {
    /// A node: one process on one machine.
    NodeId
}
random_id! {
    /// A shelf: one directory on one disk, volume or network store.
    ShelfId
}
random_id! {
    /// A cluster.
    ClusterId
}

/// For code that numbers replicas without knowing what they are, as openraft's own tests do.
impl From<u64> for ReplicaId {
    fn from(number: u64) -> Self {
        Self(number)
    }
}

impl GroupId {
    /// The group that holds nodes, shelves, placement, accounts and policy.
    pub const SYSTEM: Self = Self(0);
}

/// The location of one piece of a body: the group and log entry that carried it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct BlobId {
    /// The group whose log carried the piece.
    #[n(0)]
    pub group: GroupId,
    /// The index of that entry.
    #[n(1)]
    pub index: LogIndex,
}

impl fmt::Display for BlobId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.group, self.index)
    }
}

/// The bytes of each group of digits in the text form. Dashes separate the groups.
const DIGIT_GROUPS: [Range<usize>; 5] = [0..4, 4..6, 6..8, 8..10, 10..16];

fn write_dashed(bytes: &[u8; 16], f: &mut fmt::Formatter<'_>) -> fmt::Result {
    f.write_str(&DIGIT_GROUPS.map(|group| hex::encode(&bytes[group])).join("-"))
}

fn read_dashed(text: &str) -> Option<[u8; 16]> {
    let mut bytes = [0; 16];
    let mut digits = text.splitn(DIGIT_GROUPS.len(), '-');
    for group in DIGIT_GROUPS {
        hex::decode_to_slice(digits.next()?, &mut bytes[group]).ok()?;
    }
    Some(bytes)
}
