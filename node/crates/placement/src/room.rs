//! How much room a shelf has, by what it is enough for (DESIGN D12). Its node measures and says it; what follows for leaders,
//! for new replicas and for commands that make a group grow is decided from that.

use minicbor::{Decode, Encode};

/// Ordered from most room to least. Each step keeps the restrictions of the steps before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum Room {
    /// Everything.
    #[default]
    #[n(0)]
    Enough,
    /// What is there, and no new replicas.
    #[n(1)]
    NoReplicas,
    /// It does not lead any more either, and replicas move away where that is as safe.
    #[n(2)]
    NoLeaders,
    /// Groups with most replicas on such shelves take nothing that makes them grow.
    #[n(3)]
    NoGrowth,
    /// Nothing: a disk that runs out in the middle of a write stops it in a worse place.
    #[n(4)]
    Nothing,
}
