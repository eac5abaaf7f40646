//! Free-space classes of a shelf (DESIGN D12). The shelf's node measures and reports the class. The class restricts leadership,
//! new replicas and commands that grow a group.

use minicbor::{Decode, Encode};

/// Ordered from most free space to least. Each class includes the restrictions of the earlier ones.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum FreeSpaceClass {
    /// No restrictions.
    #[default]
    #[n(0)]
    Enough,
    /// The shelf keeps its replicas but accepts no new ones.
    #[n(1)]
    NoReplicas,
    /// The shelf's replicas also stop leading, and move to equally safe shelves where possible.
    #[n(2)]
    NoLeaders,
    /// A group with a majority of replicas on such shelves rejects commands that grow it.
    #[n(3)]
    NoGrowth,
    /// No writes at all. Running out of space in the middle of a write would leave a worse state.
    #[n(4)]
    Nothing,
}
