//! An account's send-as rights, and its attempts to send as an address without a right.
//!
//! Invariant: the row exists only while its account exists, and only if it holds a right or a record.

use std::fmt;

use mail_model::{Address, Domain};
use minicbor::{Decode, Encode};

use crate::limits::{FOREIGN_FROM_RENEWAL_INTERVAL_MS, FOREIGN_FROMS_MAX};

/// A send-as right. It is stored as text, so the address or domain need not exist in this cluster.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum SendAs {
    /// One address.
    #[n(0)]
    Address(#[n(0)] Address),
    /// Every address of a domain.
    #[n(1)]
    Domain(#[n(0)] Domain),
}

impl fmt::Display for SendAs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Address(address) => address.fmt(f),
            Self::Domain(domain) => write!(f, "@{domain}"),
        }
    }
}

/// A From field that the account had no right to use.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ForeignFrom {
    /// The address, or the text of the field if it contains no address.
    #[n(0)]
    pub from: String,
    /// The IP address of the client.
    #[n(1)]
    pub peer: String,
    /// The log timestamp of the record, in milliseconds since 1970.
    #[n(2)]
    pub recorded_ms: u64,
}

/// The send-as rights of one account, and the records of its foreign From fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SendAsState {
    /// The rights, in the order in which they were granted.
    #[n(0)]
    pub rights: Vec<SendAs>,
    /// The records, oldest first; one for each address.
    #[n(1)]
    pub foreign_froms: Vec<ForeignFrom>,
}

impl SendAsState {
    /// Whether a record of `from` would be stored. No record is replaced on its first day, so one account causes few writes.
    #[must_use]
    pub fn should_record(&self, from: &str, now_ms: u64) -> bool {
        self.index_to_replace(from).is_none_or(|index| {
            now_ms.saturating_sub(self.foreign_froms[index].recorded_ms) >= FOREIGN_FROM_RENEWAL_INTERVAL_MS
        })
    }

    /// The index of the record that a new record of `from` would replace.
    pub(crate) fn index_to_replace(&self, from: &str) -> Option<usize> {
        let existing_index = self.foreign_froms.iter().position(|record| record.from == from);
        existing_index.or((self.foreign_froms.len() >= FOREIGN_FROMS_MAX).then_some(0))
    }
}
