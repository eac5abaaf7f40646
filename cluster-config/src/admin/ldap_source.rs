//! The state of copying accounts and teams from another directory server, the *source*.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::NodeReport;

/// The reply to `GetSync`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SyncProgress {
    /// The changes to make; 0 while the source is being read.
    pub planned: u64,
    /// The changes made so far.
    pub changed: u64,
    /// Set once the copy has ended.
    pub outcome: Option<SyncOutcome>,
}

/// What a copy has done, or what it would do. The lists are cut off; the counts are complete.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SyncOutcome {
    /// Whether nothing was written.
    pub dry_run: bool,
    /// Why the copy ended early, if it did.
    pub error: Option<String>,
    /// The people found at the source.
    pub people: u64,
    /// Those of them who have no address in a domain of the cluster.
    pub ignored: u64,
    /// The groups found at the source.
    pub teams: u64,
    /// The accounts and teams to change.
    pub planned: u64,
    /// Those that were changed.
    pub changed: u64,
    /// The first of those changes.
    pub changes: Vec<SyncChange>,
    /// The people, teams, memberships and addresses whose removal waits for an administrator.
    pub held_removals: u64,
    /// The first of those removals.
    pub held: Vec<SyncChange>,
    /// The entries and values that could not be copied.
    pub skipped: u64,
    /// The first of those, each with its reason.
    pub skip_reasons: Vec<String>,
    /// The people for whom the source tells no time of the last password change.
    #[serde(default)]
    pub without_password_time: u64,
}

/// The change of one account or team.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SyncChange {
    /// `add`, `adopt`, `change` or `remove`.
    pub action: String,
    /// `account` or `team`.
    pub kind: String,
    /// The account's address, or the team's name.
    pub name: String,
    /// What changes, in words.
    pub details: String,
}

/// What one node knows about the source.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SourceReport {
    /// The servers, in the order of the cluster file.
    pub servers: Vec<SourceServerRow>,
    /// The latest copy; absent until the node has read it from the directory.
    pub last_sync: Option<LastSync>,
}

/// One server of the source.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SourceServerRow {
    /// Its URL.
    pub url: String,
    /// Why the node cannot use it, if it cannot.
    pub error: Option<String>,
}

/// The latest copy, by whichever node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LastSync {
    /// When it ended, in milliseconds since 1970; absent if there has been none.
    pub ended_ms: Option<u64>,
    /// Whether the next one is long overdue.
    pub is_stale: bool,
    /// Why it failed, if it did.
    pub error: Option<String>,
    /// When the last copy without an error ended. The following fields are of that copy, as in [`SyncOutcome`].
    pub succeeded_ms: Option<u64>,
    /// The people found.
    pub people: u64,
    /// The groups found.
    pub teams: u64,
    /// The removals that wait for an administrator.
    pub held_removals: u64,
    /// The entries and values that could not be copied.
    pub skipped: u64,
    /// The first of those, each with its reason.
    pub skip_reasons: Vec<String>,
    /// The people for whom the source tells no time of the last password change.
    #[serde(default)]
    pub without_password_time: u64,
}

impl LastSync {
    /// The latest copy that any of these nodes knows of.
    pub fn latest<'a>(reports: impl IntoIterator<Item = &'a NodeReport>) -> Option<&'a Self> {
        let known = reports
            .into_iter()
            .filter_map(|report| report.ldap_source.as_ref()?.last_sync.as_ref());
        known.max_by_key(|last| last.ended_ms)
    }
}
