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
    check_round_trip::<Account>,
    check_round_trip::<AddressOwner>,
    check_round_trip::<Alias>,
    check_round_trip::<AuthorityKey>,
    check_round_trip::<Cluster>,
    check_round_trip::<DomainRecord>,
    check_round_trip::<Group>,
    check_round_trip::<Node>,
    check_round_trip::<Policy>,
    check_round_trip::<RemovedAccount>,
    check_round_trip::<Replica>,
    check_round_trip::<Shelf>,
    check_round_trip::<DirectoryCommand>,
    check_round_trip::<ChangeReply>,
    check_round_trip::<Request>,
    check_round_trip::<Reply>,
    check_round_trip::<Event>,
    check_round_trip::<record::Person>,
    check_round_trip::<record::Team>,
    check_round_trip::<record::Application>,
    check_round_trip::<record::SyncReport>,
    check_round_trip::<record::PosixSettings>,
    check_round_trip::<record::NumberHolder>,
    check_round_trip::<placement::SiteRoles>,
];

/// Decodes `bytes` as the record type that `kind` selects, modulo the number of types.
///
/// # Panics
/// When the invariant of this module does not hold.
pub fn record(kind: u8, bytes: &[u8]) {
    READERS[usize::from(kind) % READERS.len()](bytes);
}

fn check_round_trip<T: Encode<()> + for<'b> Decode<'b, ()>>(bytes: &[u8]) {
    if let Ok(value) = record::decode::<T>(bytes) {
        let encoded = record::encode(&value);
        let decoded: T = record::decode(&encoded).expect("what was written can be read");
        assert_eq!(record::encode(&decoded), encoded);
    }
}
