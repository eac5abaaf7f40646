//! Merging the replicas that a former primary site keeps. The calls go to the nodes of that site. While no site is former,
//! they merge the *newer* replicas of any node: retired ones with changes that a recovery has lost.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::LeftOut;

/// Lists the replicas that a node keeps for a merge. It is refused unless a site is former, or the node has a newer replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListKeptReplicas {}

/// The reply to [`ListKeptReplicas`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KeptReplicas {
    /// The former site. Empty for newer replicas.
    pub site: String,
    /// When the directory was last recovered, as the promotion did, in milliseconds since 1970.
    #[serde(default)]
    pub promoted_ms: Option<u64>,
    /// The groups that were promoted and are not merged yet.
    pub unmerged_groups: Vec<u32>,
    /// The node's replicas. Empty at another site.
    pub replicas: Vec<KeptReplicaRow>,
    /// What the node could not read.
    pub troubles: Vec<String>,
}

/// One kept replica. Of a group's replicas, that with the highest `term`, `leader` and `index` is the most complete.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KeptReplicaRow {
    /// Its group.
    pub group: u32,
    /// Its id.
    pub replica: u64,
    /// The term of its last log entry.
    pub term: u64,
    /// The replica that has written that entry.
    pub leader: u64,
    /// The index of that entry.
    pub index: u64,
}

/// Gives up the changes that only a newer replica of this node has. The cluster then deletes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DiscardNewerReplica {
    /// The replica.
    pub replica: u64,
}

/// Names the changes that only a kept replica of the directory has, and ends the access that it had ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MergeDirectory {
    /// The replica.
    pub replica: u64,
    /// Whether to record that the changes were named. That completes a merge whose mail groups are all recorded.
    pub is_final: bool,
    /// Whether to end that access, as a final call also does. Otherwise the reply only lists it.
    #[serde(default)]
    pub ends_access: bool,
}

/// The reply to [`MergeDirectory`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct DirectoryChanges {
    /// The accounts that only the old directory has.
    pub lost_accounts: Vec<LostAccount>,
    /// The access that the old directory had ended, and that the cluster still gave before this call.
    #[serde(default)]
    pub ended_access: Vec<String>,
    /// The other changes, by kind. They need no attention once a final call has named them.
    pub left_out: Vec<LeftOut>,
    /// Whether the former site's replicas may be deleted now.
    pub is_complete: bool,
}

/// An account that only the old directory has. Its mail goes to the account that has its primary address now.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LostAccount {
    /// Its id.
    pub account: u64,
    /// Its group.
    pub group: u32,
    /// Its primary address.
    pub address: String,
}

/// Starts to merge kept replicas of mail groups, and returns a job number for `GetRestore`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct StartMerge {
    /// The replicas, all of this node.
    pub replicas: Vec<u64>,
    /// From [`DirectoryChanges`].
    pub lost_accounts: Vec<LostAccount>,
    /// Whether no other replica can be more complete. Only then is a group recorded as merged, and skipped from then on.
    pub is_final: bool,
    /// If set, the job only reports what it would copy.
    pub dry_run: bool,
    /// If set, the job only ends the access that the old site had ended. It copies nothing, and records no group as merged.
    #[serde(default)]
    pub only_access: bool,
    /// The groups in which that access may not have ended yet. Queued mail for their accounts is left for a later merge.
    #[serde(default)]
    pub unchecked_groups: Vec<u32>,
    /// The groups of which no newer replica is kept. The mail of their lost accounts is copied from the running group.
    #[serde(default)]
    pub running_groups: Vec<u32>,
}

/// The result of a merge for one group, apart from its accounts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MergedGroup {
    /// The group.
    pub group: u32,
    /// Deliveries to local accounts that were queued again.
    pub queued: u64,
    /// Outgoing messages that were queued again and held, counted once for each remote host.
    pub held: u64,
    /// Damaged pieces of older messages that were replaced with intact copies.
    #[serde(default)]
    pub repaired_pieces: u64,
    /// Whether nothing is left to copy.
    pub is_merged: bool,
}
