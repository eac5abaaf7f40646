//! The part of the admin API that services below `admin` use: status rows, filters, failures, and the calls between nodes. The
//! crate `admin-api` has the calls of administrators, and re-exports this module.
//!
//! Invariants
//! - Fields are only added, with a default, so tool and nodes may be of different versions.
//! - Passwords never appear in traces.
//! - A failure says whether the change may still take effect ([`FailureKind::Uncertain`]).
//!
//! Must not know: HTTP, JSON, what a node does with a call.

use std::borrow::Cow;
use std::fmt;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

mod backup;
mod capacity;
mod certificates;
mod config;
mod deleted;
mod disks;
mod dkim;
mod dns;
mod encryption;
mod filters;
mod formatting;
mod index;
mod ldap_source;
mod lists;
mod merge;
mod migration;
mod outbound;
mod queue;
mod repairs;
mod restore;
mod seats;
mod sites;
mod trace;
mod upgrade;
mod workers;

pub use backup::{BackupBaseRow, BackupErrorRow, BackupGapRow, BackupGroupRow, BackupRunningRow, BackupSummary};
pub use capacity::{
    AccountSizeRow, CapacityReport, CapacityWarning, ClassCapacityRow, DomainCapacityRow, NodeLossRow,
    ShelfCapacityRow, ShelfSpaceRow, SpaceRow,
};
pub use certificates::{CertificateRow, CertificateState};
pub use config::{ConfigState, LimitRow, NodeSettings, StartupCheck, StartupFindings};
pub use deleted::RemainingCopiesRow;
pub use disks::{DiskKind, DiskRow, DiskTransport, SmartRow};
pub use dkim::{DkimDomainRow, DkimKeyRow, DkimReport};
pub use dns::{FloatingConnection, ListFloatingConnections};
pub use encryption::Encrypted;
pub use filters::{FilterRow, TrainFilters};
pub use formatting::group_list;
pub use index::{IndexReport, IndexShelfRow, IndexShelfState};
pub use ldap_source::{LastSync, SourceReport, SourceServerRow, SyncChange, SyncOutcome, SyncProgress};
pub use lists::{Effect, SubscriptionRow};
pub use merge::{
    DirectoryChanges, DiscardNewerReplica, KeptReplicaRow, KeptReplicas, ListKeptReplicas, LostAccount, MergeDirectory,
    MergedGroup, StartMerge,
};
pub use migration::{StuckTransfers, Verification, VerificationState};
pub use outbound::RouteFailure;
pub use queue::{
    HeldRow, QueueAction, QueueChanged, QueueFilter, QueueReason, QueueRow, SuspectedAccount, UndeliverableMail,
};
pub use repairs::{PendingRepair, RepairStart};
pub use restore::{
    BackupCheckInput, BackupCheckOutput, FormerMember, GetLabel, GetRestore, LeftOut, MissingBodyRow, RestoreReport,
    RestoreSpec, RestoredAccount, RestoredFolder, RestoredItems,
};
pub use seats::{SeatGoalRow, SeatsReport};
pub use sites::{NodeSiteRow, RecoveryPointRow, SiteReport, VotingNodes};
pub use trace::TraceFilter;
pub use upgrade::LevelRow;
pub use workers::{WorkerRow, WorkerState};

/// A call that a node may make to another node. None changes stored data. The request body is the implementing type as JSON.
pub trait NodeCall: Serialize + Sync {
    /// The URL path.
    const PATH: &'static str;
    /// The reply to a successful call.
    type Reply: DeserializeOwned;
}

/// A password in a request. `Debug` prints `Password(..)`. Its schema has the mark `x-secret`, by which the audit log omits a
/// field.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Password(pub String);

impl fmt::Debug for Password {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Password(..)")
    }
}

impl JsonSchema for Password {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Password".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({"type": "string", "format": "password", "x-secret": true})
    }
}

/// Why a call failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Failure {
    /// The class of failure.
    pub kind: FailureKind,
    /// The cause, for programs. A released code keeps its meaning.
    #[serde(default)]
    pub code: FailureCode,
    /// A human-readable message.
    pub error: String,
    /// Whether the node reaches most nodes, and still a group does not answer. Another node would then fail too.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_group_down: bool,
}

impl Failure {
    /// A failure with the kind that belongs to `code`.
    #[must_use]
    pub fn new(code: FailureCode, error: impl fmt::Display) -> Self {
        let kind = match code {
            FailureCode::Unavailable | FailureCode::TooManyRequests => FailureKind::Unavailable,
            FailureCode::OutcomeUnknown => FailureKind::Uncertain,
            _ => FailureKind::Refused,
        };
        let error = error.to_string();
        Self {
            kind,
            code,
            error,
            is_group_down: false,
        }
    }
}

/// The cause of a failure.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FailureCode {
    /// The request, or a value in it, is malformed.
    Invalid,
    /// The token is missing, unknown, expired, or not valid from this network.
    Unauthorized,
    /// The caller lacks a permission.
    Forbidden,
    /// The object does not exist, or is outside the caller's domains.
    NotFound,
    /// The name or address is taken.
    Exists,
    /// The call needs `holdfast upgrade` first.
    NeedsUpgrade,
    /// The request is too large.
    TooLarge,
    /// The client has failed to authenticate too often.
    TooManyRequests,
    /// A temporary failure. Nothing changed.
    Unavailable,
    /// The change may or may not take effect.
    OutcomeUnknown,
    /// Any other failure. The message says why.
    #[default]
    #[serde(other)]
    Refused,
}

impl FailureCode {
    /// The name in JSON and in the audit log.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Invalid => "invalid",
            Self::Unauthorized => "unauthorized",
            Self::Forbidden => "forbidden",
            Self::NotFound => "not-found",
            Self::Exists => "exists",
            Self::NeedsUpgrade => "needs-upgrade",
            Self::TooLarge => "too-large",
            Self::TooManyRequests => "too-many-requests",
            Self::Unavailable => "unavailable",
            Self::OutcomeUnknown => "outcome-unknown",
            Self::Refused => "refused",
        }
    }
}

/// The class of a failure, which decides whether to retry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum FailureKind {
    /// The request was rejected. Nothing changed.
    Refused,
    /// A temporary failure. Nothing changed; a later retry may succeed.
    Unavailable,
    /// The outcome is unknown: the change may or may not take effect.
    Uncertain,
}

/// Gets a node's status and its view of the other nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetNode {}

impl NodeCall for GetNode {
    const PATH: &'static str = "/v1/node";
    type Reply = NodeReport;
}

/// The reply to [`GetNode`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct NodeReport {
    /// Id of the cluster.
    pub cluster: String,
    /// Name of the node.
    pub node: String,
    /// The release that the node runs.
    pub version: String,
    /// The node's process id.
    pub pid: u32,
    /// Uptime in seconds.
    pub uptime_s: u64,
    /// The node's shelves.
    pub shelves: Vec<ShelfRow>,
    /// Whether the node's state directory is on encrypted disks.
    #[serde(default)]
    pub state_dir_encrypted: Encrypted,
    /// The space of the shelves that are in use.
    #[serde(default)]
    pub spaces: Vec<ShelfSpaceRow>,
    /// Problems with space and classes. Only the leader of the system group reports them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub capacity_warnings: Vec<CapacityWarning>,
    /// The replicas that run on the node.
    pub replicas: Vec<ReplicaRow>,
    /// Names of the nodes that do not respond to this node.
    pub dead_nodes: Vec<String>,
    /// The highest group number at bootstrap; absent from an older node.
    #[serde(default)]
    pub last_group: Option<u32>,
    /// The resize targets and the current groups, if an administrator has ever resized the groups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seats: Option<SeatsReport>,
    /// The problem with the node's clock, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock: Option<String>,
    /// The problem with the node's key, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key: Option<String>,
    /// Why the node cannot save its inventory, or does not open a shelf that the inventory assigns to the node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inventory: Option<String>,
    /// The highest level that the node's release supports; absent from a node that predates levels.
    #[serde(default)]
    pub knows: Option<u32>,
    /// The level that the cluster may use, if the node has learned that level since it started.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allowed: Option<LevelRow>,
    /// The node's background workers; absent from an older node.
    #[serde(default)]
    pub workers: Vec<WorkerRow>,
    /// Pairs of a group and a node, where the group will needlessly have several voters on that node after all planned moves.
    #[serde(default)]
    pub crowding: Vec<(u32, String)>,
    /// Names whose certificate orders are failing, as far as this node knows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub certificates: Vec<CertificateRow>,
    /// Outbound problems: why mail is not sent from one of the node's addresses, or is sent without a trustworthy signature.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub sending: Vec<String>,
    /// The status of the filter hosts, as seen from this node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<FilterRow>,
    /// Other problems with mail screening, one sentence each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub screening: Vec<String>,
    /// Problems with the audit log, one sentence each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub audit: Vec<String>,
    /// Problems with legal holds and retention.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hold_warnings: Vec<HoldWarning>,
    /// The accounts that the directory lists and their group lacks, in the groups that the node leads.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing_accounts: Vec<MissingAccounts>,
    /// Why `missing_accounts` may be incomplete, one sentence each. This is normal for a moment after an election.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unchecked_accounts: Vec<String>,
    /// The shelves of this node whose retired replicas have changes that a recovery has lost, each with those groups.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub newer_replicas: Vec<(String, Vec<u32>)>,
    /// The groups of which this node knows a damaged piece of a message that another shelf may still have intact.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups_awaiting_repair: Vec<u32>,
    /// The groups of which this node knows a damaged piece of a message that no shelf has intact.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups_with_damaged_mail: Vec<u32>,
    /// The replicas of this node that receive a copy of their group, or wait for space for it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub incoming_copies: Vec<IncomingCopy>,
    /// The repairs that have not started. Only the leader of the system group reports them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending_repairs: Vec<PendingRepair>,
    /// The groups that refuse new mail for lack of space, as far as this node knows.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub full_groups: Vec<u32>,
    /// Those groups, and the groups without a majority of working voters, each with the number of its accounts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accounts_at_risk: Vec<(u32, u64)>,
    /// What DMARC and TLS reports say against the cluster. Only the node that reads them has any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub report_problems: Vec<ReportProblem>,
    /// Mail held by rate limits in the groups that the node leads.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub held: Vec<HeldRow>,
    /// The accounts that are suspected of being stolen.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub suspected: Vec<SuspectedAccount>,
    /// Undeliverable mail retained in the groups that the node leads.
    #[serde(default)]
    pub undeliverable: UndeliverableMail,
    /// Backup problems, one sentence each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub backup: Vec<String>,
    /// The state of the backup; absent from an older node.
    #[serde(default)]
    pub backup_summary: Option<BackupSummary>,
    /// The routes by which this node fails to send mail to other sites.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub failing_routes: Vec<RouteFailure>,
    /// The imports and migrations that need an administrator. Only the leader of the system group reports them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stuck_transfers: Vec<StuckTransfers>,
    /// The directory server that accounts are copied from; absent without `[ldap_source]`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ldap_source: Option<Box<SourceReport>>,
    /// The state of the node's search index; absent from an older node.
    #[serde(default)]
    pub index: Option<Box<IndexReport>>,
    /// The state of the node's cluster file; absent from an older node.
    #[serde(default)]
    pub config: Option<ConfigState>,
    /// When the node started, in milliseconds since 1970; absent unless it can send alert mail.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alerts_since_ms: Option<u64>,
    /// The sites and their roles; absent from an older node, and in a cluster without sites.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sites: Option<Box<SiteReport>>,
}

/// A problem that incoming DMARC or TLS reports show, or that keeps reports from being read or sent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReportProblem {
    /// `dmarc` or `tls` with a domain, `account`, or `outgoing` with a node.
    pub subject: String,
    /// What is wrong.
    pub description: String,
    /// What to do about it.
    pub advice: String,
}

/// One shelf of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ShelfRow {
    /// The shelf's name on its node.
    pub name: String,
    /// The shelf's state.
    pub state: ShelfState,
    /// Why the shelf is not in use, or the problem that it has while in use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Free bytes on the shelf's file system, if known.
    pub free_bytes: Option<u64>,
    /// Size of the shelf's file system in bytes, if known.
    pub total_bytes: Option<u64>,
    /// Time of the last complete scrub, in milliseconds since 1970, if known.
    #[serde(default)]
    pub scrubbed_ms: Option<u64>,
    /// How much of the file system's usable space is used, if known.
    #[serde(default)]
    pub used_percent: Option<u8>,
    /// The same for the fast disk, if the shelf has its database on one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fast_disk_used_percent: Option<u8>,
    /// Whether the shelf has passed its first free space watermark, on either disk.
    #[serde(default)]
    pub is_filling_up: bool,
    /// Whether the shelf's directory `damaged/` has files.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_quarantine: bool,
    /// Whether the shelf is on encrypted disks.
    #[serde(default)]
    pub encrypted: Encrypted,
    /// The disks below the shelf. For a shelf that is not in use, those that it had when it last was.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub disks: Vec<DiskRow>,
}

/// The state of a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ShelfState {
    /// The shelf is being opened for the first time since its node started.
    Starting,
    /// In use.
    Healthy,
    /// In use, but leads no group because the shelf had a problem recently.
    Suspect,
    /// The shelf has stopped and is being checked.
    Failed,
    /// I/O calls to the shelf are hanging.
    Stalled,
    /// The shelf is unreachable, or reads do not work properly.
    LinkDown,
    /// The shelf has stopped for lack of free space.
    Full,
    /// The shelf's data is corrupt, or the shelf has lost acknowledged writes.
    Damaged,
}

impl ShelfState {
    /// All states.
    pub const ALL: [Self; 8] = [
        Self::Starting,
        Self::Healthy,
        Self::Suspect,
        Self::Failed,
        Self::Stalled,
        Self::LinkDown,
        Self::Full,
        Self::Damaged,
    ];

    /// The name used in replies and output.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Starting => "starting",
            Self::Healthy => "healthy",
            Self::Suspect => "suspect",
            Self::Failed => "failed",
            Self::Stalled => "stalled",
            Self::LinkDown => "link-down",
            Self::Full => "full",
            Self::Damaged => "damaged",
        }
    }

    /// Whether the replicas on a shelf in this state participate in their groups.
    #[must_use]
    pub fn is_in_use(self) -> bool {
        matches!(self, Self::Healthy | Self::Suspect)
    }
}

/// One replica and its view of its group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReplicaRow {
    /// The replica's id.
    pub replica: u64,
    /// The replica's group.
    pub group: u32,
    /// Whether the replica is the leader.
    pub leads: bool,
    /// The replica's Raft term.
    pub term: u64,
    /// The last log entry that the replica knows to be committed.
    pub committed_index: u64,
    /// The last log entry that the replica has applied.
    pub applied_index: u64,
    /// The last entry of the replica's log. Absent from older nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_index: Option<u64>,
    /// The last entry that the replica has removed from its log. Absent from older nodes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purged_index: Option<u64>,
    /// All replicas of the group.
    pub members: Vec<MemberRow>,
    /// Why the replica has stopped; absent while it runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
}

/// A replica that is too far behind for the log, and receives a copy of its group. Until that is complete, it stores no new mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IncomingCopy {
    /// The replica's id.
    pub replica: u64,
    /// The estimated space that the replica's shelf lacks for the copy; 0 if it fits.
    pub lacking_bytes: u64,
    /// The estimated bytes of mail that remain to be copied. Absent until some mail has arrived.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub bytes_left: Option<u64>,
    /// The seconds that this takes at the rate so far.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seconds_left: Option<u64>,
}

/// Accounts that cannot be served, because their group has no mailboxes for them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MissingAccounts {
    /// The group.
    pub group: u32,
    /// The number of accounts.
    pub count: u64,
    /// The addresses of the first of them.
    pub addresses: Vec<String>,
    /// Whether the group has erased them, so that their mailboxes cannot be created again.
    pub are_erased: bool,
}

/// A problem with legal holds or retention.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct HoldWarning {
    /// The affected node or shelf; empty for the whole cluster.
    pub subject: String,
    /// What is wrong.
    pub description: String,
    /// What to do about it.
    pub advice: String,
}

/// One member of a group.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct MemberRow {
    /// The replica.
    pub replica: u64,
    /// Name of the replica's node.
    pub node: String,
    /// Name of the replica's shelf on that node.
    pub shelf: String,
    /// Whether the replica is a voter.
    pub votes: bool,
    /// Whether the replica was a voter before the membership change in progress, if any. During a change, both the old and the
    /// new voters decide.
    pub voted: bool,
    /// Whether the cluster has declared the replica permanently lost.
    #[serde(default)]
    pub given_up: bool,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn debug_output_redacts_passwords() {
        let password = Some(Password("sesame".to_owned()));
        assert!(!format!("{password:?}").contains("sesame"));
    }

    #[test]
    fn report_from_a_node_that_predates_levels_has_no_level() {
        let report = "cluster = 'c'\nnode = 'n1'\nversion = '0.1.0'\npid = 1\nuptime_s = 1\nshelves = []\nreplicas = []\n\
                      dead_nodes = []\n";
        let report: NodeReport = toml::from_str(report).unwrap();
        assert_eq!((report.knows, report.allowed), (None, None));
    }
}
