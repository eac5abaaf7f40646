//! Decodes arbitrary bytes as records, commands, queries and replies of the directory, for the fuzz target `records`.
//!
//! Invariant: every value that decodes also survives a round trip unchanged. A violation panics.

use minicbor::{Decode, Encode};

use super::command::{ChangeReply, DirectoryCommand};
use super::query::{Reply, Request};
use super::record::{
    self, Account, AddressOwner, Alias, AuthorityKey, Cluster, DomainRecord, Event, Group, Node, Policy,
    RemovedAccount, Replica, Shelf,
};

const READERS: &[fn(&[u8])] = &[
    twice::<Account>,
    twice::<AddressOwner>,
    twice::<Alias>,
    twice::<AuthorityKey>,
    twice::<Cluster>,
    twice::<DomainRecord>,
    twice::<Group>,
    twice::<Node>,
    twice::<Policy>,
    twice::<RemovedAccount>,
    twice::<Replica>,
    twice::<Shelf>,
    twice::<DirectoryCommand>,
    twice::<ChangeReply>,
    twice::<Request>,
    twice::<Reply>,
    twice::<Event>,
];

/// Decodes `bytes` as the record type that `kind` selects, modulo the number of types.
///
/// # Panics
/// When the invariant of this module does not hold.
pub fn record(kind: u8, bytes: &[u8]) {
    READERS[usize::from(kind) % READERS.len()](bytes);
}

fn check_round_trip<T: Encode<()> + for<'b> Decode<'b, ()>>(bytes: &[u8]) {
    if let Ok(value) = record::open::<T>(bytes) {
        let once = record::seal(&value);
        let again: T = record::open(&once).expect("what was written can be read");
        assert_eq!(record::seal(&again), once);
    }
}
