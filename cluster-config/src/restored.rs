//! Bootstrapping a cluster from a backup: the extra data in the bootstrap plan, and the messages between the tool and
//! `holdfast-node`. `docs/developer/backup.md` describes the steps.

use std::path::Path;

use mail_model::{AccountId, ClusterId, EntryId, GroupId, LogIndex, LogPosition, ReplicaId};
use serde::{Deserialize, Serialize};

use crate::bootstrap_plan::number_text;
use crate::id_text;

/// The file with the [`BackupSource`]. It stays in a node's state directory until the node's shelves are created.
pub const SOURCE_FILE: &str = "restore.toml";

/// The initial state of the groups of a plan. Every node derives the same states from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RestorePlan {
    /// The cluster that wrote the backup.
    #[serde(with = "id_text")]
    pub former_cluster: ClusterId,
    /// When the plan was made, in milliseconds since 1970.
    pub time_ms: u64,
    /// Directory commands, in base64, that register the nodes' keys and encrypt the secret for certificates and DKIM to those
    /// keys. Empty if that secret is lost.
    pub key_commands: Vec<String>,
    /// All groups, ascending.
    pub groups: Vec<RestoredGroup>,
}

/// The state that one group is restored to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RestoredGroup {
    /// The group.
    #[serde(with = "number_text::group")]
    pub id: GroupId,
    /// Term, leader and index of the group's last log entry. All are 0 if the backup has no state of the group, which then starts
    /// empty.
    pub entry: [u64; 3],
    /// The time of the group's log after that entry, in milliseconds since 1970.
    pub time_ms: u64,
    /// An upper bound on how many numbers of each kind the former cluster can have allocated to an account since then.
    pub skipped: u32,
    /// Whether the backup lacks log entries between that state and the requested restore point.
    pub is_in_gap: bool,
}

impl RestoredGroup {
    /// This position as the replication layer's type.
    #[must_use]
    pub fn position(&self) -> LogPosition {
        let [term, leader, index] = self.entry;
        let (leader, index) = (ReplicaId(leader), LogIndex(index));
        LogPosition {
            entry: EntryId { term, leader, index },
            time_ms: self.time_ms,
        }
    }
}

/// An account that is not simply live in the group that the restored directory names, and where it comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Relocation {
    /// The account.
    #[serde(with = "number_text::account")]
    pub account: AccountId,
    /// The group that the directory of the backup names.
    #[serde(with = "number_text::group")]
    pub named: GroupId,
    /// The group with the newest complete copy, which serves the account in the new cluster.
    #[serde(with = "number_text::group")]
    pub home: GroupId,
    /// If `home` has deleted that copy: the index of the entry that did so.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub discard_index: Option<u64>,
}

/// What a node needs besides the plan to read a backup.
#[derive(Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BackupSource {
    /// The backup destination, as an administrator writes it.
    pub place: String,
    /// The credential for the destination, in base64.
    pub credential: String,
    /// The backup key, as written in its file.
    pub key: String,
    /// Whether the mail groups raise UIDNEXT at once. The same on every node. A release that would not do so rejects the key, so
    /// the replicas cannot differ.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub raises_uid_next: bool,
    /// Whether the mail groups below level 30 hold their overdue scheduled mail, and keep their waiting invitations. It is the
    /// same on every node in the same way.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub keeps_waiting_mail: bool,
    /// The same on every node. They are not in the plan, which stays, and which older releases must be able to read.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub relocations: Vec<Relocation>,
}

impl BackupSource {
    /// Reads [`SOURCE_FILE`].
    ///
    /// # Errors
    /// The message names the file and the cause.
    pub fn load(state_dir: &Path) -> Result<Self, String> {
        let file = state_dir.join(SOURCE_FILE);
        let read_error = |cause: &str| format!("read {}: {cause}", file.display());
        let text = crate::text::read_file(&file).map_err(|error| read_error(&error.to_string()))?;
        // The full error would quote a line that contains a secret.
        toml::from_str(&text).map_err(|error| read_error(error.message()))
    }

    /// The contents of [`SOURCE_FILE`].
    #[must_use]
    pub fn to_toml(&self) -> String {
        let keys = toml::to_string(self).expect("strings and ids are TOML");
        format!(
            "# The backup that holdfast-node --init-shelves reads. It deletes this file afterwards.\n# Change nothing but the place.\n{keys}"
        )
    }
}

/// The JSON input of `holdfast-node --survey-backup`. Contains secrets.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SurveyRequest {
    /// The backup.
    pub source: BackupSource,
    /// The restore point in milliseconds since 1970; `None` for the last state of each group.
    pub moment_ms: Option<u64>,
    /// The key of the former CA (PKCS #8), if the recovery key is available.
    pub former_authority: Option<Vec<u8>>,
    /// The keys of the new cluster, which receives the secret that `former_authority` decrypts.
    pub heir: NewClusterKeys,
}

/// The keys of the new cluster.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NewClusterKeys {
    /// Its id.
    #[serde(with = "id_text")]
    pub cluster: ClusterId,
    /// The public key of its CA, a point of P-256.
    pub authority: Vec<u8>,
    /// Certificate and private key of each node, PEM.
    pub nodes: Vec<(String, String)>,
}

/// The data of one group that is missing from a backup.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct BackupLoss {
    /// Whether the group had changes after the end of its archived log, and that end is before the requested restore point.
    pub ends_early: bool,
    /// The number of message body chunks that the group's state refers to and that are missing or damaged in the backup.
    pub missing_pieces: u64,
    /// Whether backup files with message bodies are missing or damaged. If not, the former cluster had already lost those chunks.
    pub has_lost_files: bool,
    /// The first unreadable messages, one sentence each.
    pub unreadable: Vec<String>,
    /// Why the backup has no state of the group, if so.
    #[serde(default)]
    pub error: Option<String>,
}

/// Why an account is named before a restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum AccountOutcome {
    /// It was moving, and comes from the group that has its newest copy.
    Moved,
    /// It is newer than the state of its group, and starts empty.
    New,
    /// It was erased after the state of the directory.
    Erased,
    /// It lacks mail that the times of the groups do not account for.
    Incomplete,
    /// Some of its messages cannot be read.
    Damaged,
    /// It is newer than the state of the directory, so nobody can read the mail that its group has.
    Orphaned,
}

/// An account that is not restored like the rest of its group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountFinding {
    /// Its primary address, or else its id.
    pub address: String,
    /// Its group in the new cluster.
    pub group: u32,
    /// What happens to it.
    pub outcome: AccountOutcome,
    /// The time up to which it has its changes, in milliseconds since 1970; `None` if it starts empty.
    pub time_ms: Option<u64>,
    /// A time at which a restore of this account may find the missing mail.
    pub restore_at_ms: Option<u64>,
}

/// The JSON output of `holdfast-node --survey-backup`.
#[derive(Debug, Serialize, Deserialize)]
pub struct BackupSurvey {
    /// The restore data for the bootstrap plan.
    pub restored: RestorePlan,
    /// The missing data of each group of the plan, in the same order.
    pub losses: Vec<BackupLoss>,
    /// An id above those of all former replicas.
    #[serde(with = "number_text::replica")]
    pub first_replica: ReplicaId,
    /// The level of the directory at the restore point. 0 if the node binary is older than level 21.
    #[serde(default)]
    pub level: u32,
    /// For [`BackupSource::raises_uid_next`].
    #[serde(default)]
    pub raises_uid_next: bool,
    /// For [`BackupSource::keeps_waiting_mail`].
    #[serde(default)]
    pub keeps_waiting_mail: bool,
    /// For [`BackupSource::relocations`].
    #[serde(default)]
    pub relocations: Vec<Relocation>,
    /// The result of comparing the new directory with the new groups.
    #[serde(default)]
    pub accounts: Vec<AccountFinding>,
}
