//! The admin API between the administration tools and the nodes: its calls, replies and failures. The transport is HTTP/1.1 with
//! mutual TLS, one `POST` per call, with JSON bodies.
//!
//! Invariants
//! - The path alone identifies a call. Fields are only added, with a default, so tool and node may be of different versions.
//! - Passwords never appear in traces.
//! - A failure says whether the change may still take effect ([`FailureKind::Uncertain`]).
//!
//! Must not know: HTTP, JSON, what a node does with a call.

use std::fmt;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

/// An admin call. The request body is the implementing type as JSON.
pub trait Call: Serialize + DeserializeOwned + Send + Sync + 'static {
    /// The URL path.
    const PATH: &'static str;
    /// Whether the call changes state. A read-only call may be retried on any node.
    const IS_CHANGE: bool;
    /// The reply to a successful call.
    type Reply: Serialize + DeserializeOwned + Send + 'static;
}

macro_rules! call {
    ($name:ident, $path:literal, $reply:ty) => {
        call!($name, $path, $reply, false);
    };
    (change $name:ident, $path:literal, $reply:ty) => {
        call!($name, $path, $reply, true);
    };
    ($name:ident, $path:literal, $reply:ty, $is_change:literal) => {
        impl Call for $name {
            const PATH: &'static str = concat!("/v1/", $path);
            const IS_CHANGE: bool = $is_change;
            type Reply = $reply;
        }
    };
}

mod account_moves;
mod addresses;
mod announcements;
mod backup;
mod capacity;
mod certificates;
mod check;
mod config;
mod contacts;
mod deleted;
mod dkim;
mod dns;
mod filters;
mod formatting;
mod index;
mod ldap_source;
mod lists;
mod machines;
mod migration;
mod outbound;
mod passwords;
mod persons;
mod plan;
mod policy;
mod queue;
mod removed;
mod restore;
mod screening_test;
mod scripts;
mod seats;
mod send_as;
mod sessions;
mod shelves;
mod sizes;
mod teams;
mod trace;
mod upgrade;
mod workers;

pub use account_moves::{
    AccountMoveRow, AccountMoveState, CopyProgress, GetAccountMoves, ListAccountMoves, ListSupersededCopies, MoveStart,
    MoveTarget, SUPERSEDED_TRANSFER_PATH, StartAccountMoves, StopAccountMoves, SupersededCopyRow,
};
pub use addresses::{AddAddress, RemoveAddress};
pub use announcements::{AddAnnouncement, AnnouncementRow, ListAnnouncements, WithdrawAnnouncement};
pub use backup::{
    ArchiveRow, BackupAccess, BackupBaseRow, BackupErrorRow, BackupGapRow, BackupGroupRow, BackupReport,
    BackupRunningRow, BackupScheduleRow, BackupSummary, CreateArchive, GetBackup, ProbeArchive, RunBackup,
    ScheduleBackup, SetBackupDestination, StopBackup,
};
pub use capacity::{
    AccountSizeRow, CapacityReport, CapacityWarning, ClassCapacityRow, ClassRow, DomainCapacityRow, GetCapacity,
    ListClasses, NodeLossRow, SetClass, ShelfCapacityRow, ShelfSpaceRow, SpaceRow,
};
pub use certificates::{CertificateRow, CertificateState, ListCertificates, RenewCertificates};
pub use check::{
    CheckAccount, CheckGroup, CheckMail, CheckRow, CompareGroup, CopiesRow, GroupCheckRow, GroupRecoveryReport,
    MailCheckRow, RecoverGroup,
};
pub use config::{
    CheckConfig, ConfigCheck, ConfigState, GetConfig, LimitRow, NodeSettings, StartupCheck, StartupFindings,
};
pub use contacts::{
    AddBook, AddressBook, CardChange, CardChangeOutcome, CardLocation, ChangeCards, DeletedCardFilter,
    DeletedCardSummary, DeletedCardsOutcome, DeletedCardsReport, ForgetCards, ListBooks, ListDeletedCards, ReadCards,
    StoredCard, UndeleteCards,
};
pub use deleted::{
    DeletedFilter, DeletedFolderRow, DeletedMailOutcome, DeletedReport, DeletedRow, ExcludedMail, ForgetDeleted,
    ListDeleted, RemainingCopiesRow, Undelete,
};
pub use dkim::{DkimDomainRow, DkimKeyRow, DkimReport, GetDkim, RotateDkim};
pub use dns::{FloatingConnection, GetPublicAddresses, ListFloatingConnections, PublicAddressReport};
pub use filters::FilterRow;
pub use formatting::group_list;
pub use index::{IndexReport, IndexShelfRow, IndexShelfState, RebuildIndex};
pub use ldap_source::{
    GetSync, LastSync, PreviewSync, SourceReport, SourceServerRow, StartSync, StartedSync, SyncChange, SyncOutcome,
    SyncProgress, UnlinkAccount,
};
pub use lists::{Effect, ListRules, ListSubscriptions, RemoveRule, RuleRow, SetRule, SubscriptionRow};
pub use machines::{AddNode, AddShelf, CheckNewNode, DrainNode, GetInventory, Removal, RemoveNode, RemoveShelf};
pub use migration::{
    ChangeMigration, ForgetOldServer, GetMigration, GetOldServer, ImportPause, ListMigrations, MigrationRow,
    MigrationStep, OldServerRow, RenewImport, SetImporting, SetOldServer, StuckTransfers, Verification,
    VerificationState, VerifyMigration,
};
pub use outbound::{Allowance, ListOutboundSettings, OutboundSettingsRow, RouteFailure, SetAllowance, SetForwarding};
pub use passwords::{
    AppPasswordRow, ListAppPasswords, ListWithoutScram, RemoveSecondFactor, RevokeAppPasswords, WithoutScramPage,
};
pub use persons::{
    AccountDetails, AccountSettings, ChangeAccount, CheckImport, Forwarding, ImportAccounts, ImportPlan, ImportRow,
    ListMoved, MovedRow, QuotaSetting, SetMoved,
};
pub use plan::{ControlRebalance, GetPlan, MoveRow, PlanReport, ProposalRow, ShareRow, StuckRow};
pub use policy::{ForeignFromRule, GetPolicy, PolicyChange, PolicyRow, SecondFactorRule, SetPolicy, SetSubaddressing};
pub use queue::{
    ChangeQueue, HeldRow, ListQueue, QueueAction, QueueChanged, QueueFilter, QueuePage, QueueReason, QueueRow,
    QueueSum, SumBy, SumQueue, UndeliverableMail,
};
pub use removed::{EraseAccount, ListRemoved, RemoveAccount, RemovedRow, RestoreAccount};
pub use restore::{
    BackupCheckInput, BackupCheckOutput, FormerMember, GetLabel, GetRestore, LabelRow, LeftOut, MissingBodyRow,
    RestoreReport, RestoreSpec, RestoredAccount, RestoredFolder, StartRestore,
};
pub use screening_test::{FindingRow, ScreeningTestReport, TestScreening, VerdictRow};
pub use scripts::{
    ActivateScript, DeleteScript, GetScript, ListScripts, PutScript, ScriptRow, ScriptsReport, SetVacation,
    StopOwnForwarding, VacationRow,
};
pub use seats::{ResizeGroups, SeatGoalRow, SeatsReport};
pub use send_as::{ForeignFromRow, ListForeignFrom, ListSendAs, SendAsRow, SetSendAs};
pub use sessions::{EndSessions, EndWebSessions, ListSessions, SessionRow, SessionsEnded};
pub use shelves::{
    DrainReply, DrainShelf, GetPurge, GetShelf, ProbeRow, ProbeShelf, PurgeReport, PurgeShelves, RecheckShelf,
    ReplaceShelf, ScrubShelf, ShelfProbeReport, ShelfPurgeRow, ShelfReport, TrustShelf,
};
pub use sizes::{FindAccount, GetUsage, ListMailboxes, MailboxRow, SetSpecialUse, UsageRow};
pub use teams::{
    ApplicationRow, ChangeTeam, ListApplications, ListTeams, RemoveApplication, RemoveTeam, SetApplication,
    TeamMembers, TeamRow,
};
pub use trace::{Trace, TraceFilter, TraceReply, TraceRow};
pub use upgrade::{
    GetUpgrade, GroupLevelRow, LevelRow, NextLevelRow, NodeVersionRow, RaiseLevel, RestartNode, UpgradeReport,
};
pub use workers::{WorkerRow, WorkerState};

/// A password in a request. `Debug` prints `Password(..)`. The field's name must contain `password` or `secret`, because the
/// journal omits such fields.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Password(pub String);

impl fmt::Debug for Password {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Password(..)")
    }
}

/// The empty reply to a successful change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Done {}

/// Why a call failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Failure {
    /// The class of failure.
    pub kind: FailureKind,
    /// A human-readable message.
    pub error: String,
}

/// The class of a failure, which decides whether to retry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum FailureKind {
    /// The request was rejected. Nothing changed.
    Refused,
    /// A temporary failure. Nothing changed; a later retry may succeed.
    Unavailable,
    /// The outcome is unknown: the change may or may not take effect.
    Uncertain,
}

/// One page of a list, in ascending order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Page<T> {
    /// The rows.
    pub rows: Vec<T>,
    /// Whether more rows follow.
    pub more: bool,
}

/// Gets a node's status and its view of the other nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetNode {}
call!(GetNode, "node", NodeReport);

/// The reply to [`GetNode`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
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
    /// Mail held by rate limits in the groups that the node leads.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub held: Vec<HeldRow>,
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
}

/// Gets the data needed to issue certificates for the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct GetAuthority {}
call!(GetAuthority, "authority", Authority);

/// The reply to [`GetAuthority`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Authority {
    /// Id of the cluster.
    pub cluster: String,
    /// The key of the cluster's CA, sealed under the recovery key.
    pub sealed_key: String,
    /// The cluster's nodes.
    pub nodes: Vec<NodeIdRow>,
    /// The bootstrap plan, in the same form as in a node's state directory.
    pub founding_plan: String,
    /// The cluster's current nodes and shelves. Absent from an older node.
    #[serde(default)]
    pub inventory: Option<crate::Inventory>,
}

/// The name and id of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeIdRow {
    /// The node's name in the cluster file.
    pub name: String,
    /// The node's id, as in its certificate.
    pub id: String,
}

/// One shelf of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
    /// Whether the shelf has passed its first free space watermark.
    #[serde(default)]
    pub is_filling_up: bool,
}

/// The state of a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
    /// All replicas of the group.
    pub members: Vec<MemberRow>,
    /// Why the replica has stopped; absent while it runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped: Option<String>,
}

/// One member of a group.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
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

/// Lists a page of accounts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListAccounts {
    /// Lists only accounts with higher ids.
    #[serde(default)]
    pub after: Option<u64>,
}
call!(ListAccounts, "account/list", Page<AccountRow>);

/// One account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountRow {
    /// The account's id.
    pub account: u64,
    /// The mail group that holds the account.
    pub group: u32,
    /// `creating`, `active` or `disabled`.
    pub state: String,
    /// The account's addresses; the first is the primary address.
    pub addresses: Vec<String>,
    /// The account's own quota in bytes, 0 for no limit; absent if the policy's default applies.
    pub quota_bytes: Option<u64>,
    /// Creation time, in milliseconds since 1970.
    pub created_ms: u64,
    /// The owner, the login restrictions and the last login.
    #[serde(flatten)]
    pub details: AccountDetails,
}

/// Creates an account, or completes an interrupted creation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddAccount {
    /// The address of the new account.
    pub address: String,
    /// The password of the new account.
    pub password: Password,
    /// The account's own quota in bytes, 0 for no limit; absent for the policy's default.
    #[serde(default)]
    pub quota_bytes: Option<u64>,
}
call!(change AddAccount, "account/add", AccountCreated);

/// The reply to [`AddAccount`] and [`RestoreAccount`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountCreated {
    /// The account's id.
    pub account: u64,
    /// The mail group that holds the account.
    pub group: u32,
}

/// Enables or disables login and mail delivery for an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetAccountEnabled {
    /// Any address of the account.
    pub address: String,
    /// The new state.
    pub enabled: bool,
}
call!(change SetAccountEnabled, "account/enable", Done);

/// Sets the password of an account, and removes its app passwords.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetPassword {
    /// Any address of the account.
    pub address: String,
    /// The new password.
    pub password: Password,
}
call!(change SetPassword, "account/password", Done);

/// Sets the quota of an account.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetQuota {
    /// Any address of the account.
    pub address: String,
    /// The quota in bytes, 0 for no limit; absent for the policy's default.
    #[serde(default)]
    pub quota_bytes: Option<u64>,
}
call!(change SetQuota, "account/quota", Done);

/// Lists a page of domains.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListDomains {
    /// Lists only domains that sort after this one.
    #[serde(default)]
    pub after: Option<String>,
}
call!(ListDomains, "domain/list", Page<DomainRow>);

/// One domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DomainRow {
    /// The domain name.
    pub domain: String,
    /// The target domain, if this is an alias.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub alias_of: Option<String>,
    /// The recipient of mail for unknown addresses.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub catch_all: Option<String>,
    /// Whether `ann+anything` reaches `ann`; absent for an alias.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub detail: Option<bool>,
}

/// Adds a domain.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddDomain {
    /// The domain name.
    pub domain: String,
    /// The target domain, to add an alias.
    #[serde(default)]
    pub alias_of: Option<String>,
}
call!(change AddDomain, "domain/add", Done);

/// Removes a domain that has no addresses, or a domain alias.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoveDomain {
    /// The domain name.
    pub domain: String,
}
call!(change RemoveDomain, "domain/remove", Done);

/// Lists a page of aliases.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListAliases {
    /// Lists only aliases that sort after this one.
    #[serde(default)]
    pub after: Option<String>,
}
call!(ListAliases, "alias/list", Page<AliasRow>);

/// One alias.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AliasRow {
    /// The alias address.
    pub address: String,
    /// The addresses that the alias expands to.
    pub targets: Vec<String>,
}

/// Creates an alias, or adds targets to it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddAlias {
    /// The alias address.
    pub address: String,
    /// The targets to add.
    pub targets: Vec<String>,
}
call!(change AddAlias, "alias/add", Done);

/// Removes targets from an alias. Removes the alias itself if no target remains, or if `targets` is empty.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoveAlias {
    /// The alias.
    pub address: String,
    /// The targets to remove.
    #[serde(default)]
    pub targets: Vec<String>,
}
call!(change RemoveAlias, "alias/remove", Done);

/// Sets the recipient of mail for a domain's unknown addresses.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetCatchAll {
    /// The domain.
    pub domain: String,
    /// An address; if absent, such mail is rejected.
    #[serde(default)]
    pub target: Option<String>,
}
call!(change SetCatchAll, "alias/catch-all", Done);

/// Lists a page of the cluster's journal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListEvents {
    /// Lists only events with higher numbers; absent for the newest events.
    #[serde(default)]
    pub after: Option<u64>,
    /// The maximum number of events.
    pub limit: u32,
}
call!(ListEvents, "events", Page<EventRow>);

/// Lists a node's events that are not in the journal yet. The journal accepts no events while the system group has no quorum.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListPendingEvents {}
call!(ListPendingEvents, "events/untold", Vec<EventRow>);

/// A cluster event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EventRow {
    /// The event's number in the journal; `None` while only the reporting node has the event.
    #[serde(default)]
    pub number: Option<u64>,
    /// The event's time by the reporting node's clock, in milliseconds since 1970.
    pub time_ms: u64,
    /// The reporting node.
    pub node: String,
    /// The kind of event, one word. `docs/admin/events.md` has a section for each kind.
    pub kind: String,
    /// The type of `subject`: `node`, `shelf`, `group` or `replica`.
    pub about: String,
    /// The affected object; a shelf is written as `node/shelf`.
    pub subject: String,
    /// The event in one line.
    pub text: String,
    /// The supporting observations, one line each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub evidence: Vec<String>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn debug_output_redacts_passwords() {
        let call = AddAccount {
            address: "a@b.c".to_owned(),
            password: Password("sesame".to_owned()),
            quota_bytes: None,
        };
        assert!(!format!("{call:?}").contains("sesame"));
    }

    #[test]
    fn report_from_a_node_that_predates_levels_has_no_level() {
        let report = "cluster = 'c'\nnode = 'n1'\nversion = '0.1.0'\npid = 1\nuptime_s = 1\nshelves = []\nreplicas = []\n\
                      dead_nodes = []\n";
        let report: NodeReport = toml::from_str(report).unwrap();
        assert_eq!((report.knows, report.allowed), (None, None));
    }

    #[test]
    fn call_paths_are_unique() {
        let paths = [
            GetNode::PATH,
            ListAccounts::PATH,
            AddAccount::PATH,
            SetAccountEnabled::PATH,
            RemoveAccount::PATH,
            ListRemoved::PATH,
            RestoreAccount::PATH,
            EraseAccount::PATH,
            SetPassword::PATH,
            SetQuota::PATH,
            SetForwarding::PATH,
            SetAllowance::PATH,
            ListOutboundSettings::PATH,
            ListDomains::PATH,
            AddDomain::PATH,
            RemoveDomain::PATH,
            ListAliases::PATH,
            AddAlias::PATH,
            RemoveAlias::PATH,
            SetCatchAll::PATH,
            CheckAccount::PATH,
            CheckGroup::PATH,
            CheckMail::PATH,
            CompareGroup::PATH,
            RecoverGroup::PATH,
            GetAuthority::PATH,
            ListQueue::PATH,
            ChangeQueue::PATH,
            SumQueue::PATH,
            FindAccount::PATH,
            GetUsage::PATH,
            ListMailboxes::PATH,
            SetSpecialUse::PATH,
            ListDeleted::PATH,
            Undelete::PATH,
            ForgetDeleted::PATH,
            ListSessions::PATH,
            EndSessions::PATH,
            Trace::PATH,
            ListEvents::PATH,
            ListPendingEvents::PATH,
            GetShelf::PATH,
            RecheckShelf::PATH,
            ScrubShelf::PATH,
            TrustShelf::PATH,
            ReplaceShelf::PATH,
            DrainShelf::PATH,
            ProbeShelf::PATH,
            GetUpgrade::PATH,
            RaiseLevel::PATH,
            RestartNode::PATH,
            GetConfig::PATH,
            CheckConfig::PATH,
            ListCertificates::PATH,
            RenewCertificates::PATH,
            RebuildIndex::PATH,
            StartAccountMoves::PATH,
            StopAccountMoves::PATH,
            GetAccountMoves::PATH,
            ListAccountMoves::PATH,
            ListSupersededCopies::PATH,
        ];
        let distinct: std::collections::BTreeSet<_> = paths.iter().collect();
        assert_eq!(distinct.len(), paths.len());
    }
}
