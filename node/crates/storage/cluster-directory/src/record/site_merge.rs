//! What the merge of a former site's replicas needs to know about each group. From level 29 on.

use mail_model::LogIndex;
use minicbor::{Decode, Encode};

/// The last entry that a promoted replica had applied. Only the former site may have later entries of that history.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Fork {
    /// Its index.
    #[n(0)]
    pub index: LogIndex,
    /// Its log time, in milliseconds since 1970.
    #[n(1)]
    pub time_ms: u64,
}

/// The merge of one group.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct GroupMerge {
    /// The epoch of the roles after the promotion. A row of another epoch has no meaning.
    #[n(0)]
    pub epoch: u64,
    /// Where the two histories part.
    #[n(1)]
    pub fork: Fork,
    /// Whether the cluster has what can be copied from the former site's replicas.
    #[n(2)]
    pub is_merged: bool,
}
