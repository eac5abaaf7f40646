//! What a restore from an archive is to do, and what it has done.

use mail_model::CollectionKind;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{MergedGroup, Password, RemainingCopiesRow};

/// Gets the label of an archive. A reply shows that the node can reach the archive.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetLabel {
    /// The location of the archive, as the node sees it.
    pub place: String,
    /// The credential for that location as JSON. If absent, the node uses the credential of the cluster's backup destination.
    pub place_password: Option<Password>,
}

/// Selects the mail to restore, and its destination.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RestoreSpec {
    /// Account addresses; `None` for all accounts in the archived state.
    pub accounts: Option<Vec<String>>,
    /// These folders and their subfolders; empty for all.
    pub folders: Vec<String>,
    /// A case-insensitive substring of the From field.
    pub from: Option<String>,
    /// A case-insensitive substring of the Subject field.
    pub subject: Option<String>,
    /// The point in time, in milliseconds since 1970; `None` for the latest archived state.
    pub at_ms: Option<u64>,
    /// If the point in time is in a gap, uses the last state before the gap.
    pub accept_gap: bool,
    /// An address of the destination account, if the mail is not restored into the original account.
    pub to: Option<String>,
    /// Restores the mail into its original folders.
    pub in_place: bool,
    /// With `in_place`: includes messages that have a copy in another folder.
    pub copies: bool,
    /// With `in_place`: restores even if an account then exceeds its quota.
    pub over_quota: bool,
    /// Without `in_place`: the days until the restored folders expire.
    pub keep_days: u32,
    /// Without `in_place`: whether mail clients can list the restored folders with wildcards.
    pub show: bool,
    /// If set, the job only reports what it would restore.
    pub dry_run: bool,
    /// For one mailing list: whether the reports include the members that the receiving account lacks.
    #[serde(default)]
    pub with_members: bool,
}

/// Gets the progress of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GetRestore {
    /// The job's number.
    pub job: u64,
    /// How many of the job's account results the caller has received. The node discards those results.
    pub known: usize,
    /// How many members the caller has received.
    #[serde(default)]
    pub known_members: usize,
}

/// The reply to [`GetRestore`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RestoreReport {
    /// A human-readable description of the current step.
    pub doing: String,
    /// The results of the next accounts that the job has finished.
    pub accounts: Vec<RestoredAccount>,
    /// The next members, if [`RestoreSpec::with_members`] is set.
    #[serde(default)]
    pub members: Vec<FormerMember>,
    /// Whether the job has ended and the caller has received all results.
    pub is_over: bool,
    /// Why the job ended early.
    pub trouble: Option<String>,
}

/// The result of a restore or dry run for one account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RestoredAccount {
    /// The account's address.
    pub address: String,
    /// The address of the account that gets the mail.
    pub to: Option<String>,
    /// The timestamp of the last archived log entry of the account's group up to the restore point, in milliseconds since 1970.
    pub state_ms: Option<u64>,
    /// The selected folders.
    pub folders: Vec<RestoredFolder>,
    /// The other folders to which selected messages have moved.
    pub still_there: Vec<RemainingCopiesRow>,
    /// How many messages were skipped because the backup lacks their bodies.
    pub lacking: u64,
    /// The first few of the skipped messages.
    pub lacking_first: Vec<MissingBodyRow>,
    /// An upper bound on the bytes that the restore needs on each shelf of the account's group.
    #[serde(default)]
    pub needed_bytes: Option<u64>,
    /// Bytes that the fullest of those shelves can take before groups purge deleted mail early, if that shelf's node has reported
    /// its free space.
    #[serde(default)]
    pub room_bytes: Option<u64>,
    /// Metadata entries restored.
    #[serde(default)]
    pub metadata_entries: u64,
    /// Sieve scripts restored.
    #[serde(default)]
    pub scripts: u64,
    /// JMAP identities restored.
    #[serde(default)]
    pub identities: u64,
    /// Cards of address books restored.
    #[serde(default)]
    pub cards: u64,
    /// The cards in the selected books of the archive, including those that the account still has.
    #[serde(default)]
    pub selected_cards: u64,
    /// Cards skipped because of the account's limits.
    #[serde(default)]
    pub cards_left_out: u64,
    /// Metadata entries skipped because of the account's limits.
    #[serde(default)]
    pub metadata_left_out: u64,
    /// How many of the `cards` are former versions of cards that the account has. They go into books of their own.
    #[serde(default)]
    pub overwritten_cards: u64,
    /// Events and tasks of calendars restored.
    #[serde(default)]
    pub events: u64,
    /// The events in the selected calendars of the archive, including those that the account still has.
    #[serde(default)]
    pub selected_events: u64,
    /// Events skipped because of the account's limits.
    #[serde(default)]
    pub events_left_out: u64,
    /// How many of the `events` are former versions of events that the account has. They go into calendars of their own.
    #[serde(default)]
    pub overwritten_events: u64,
    /// The names that the restored scripts have now.
    #[serde(default)]
    pub script_names: Vec<String>,
    /// The present name of the script that was active then, if the account has it and it is not active.
    #[serde(default)]
    pub inactive_script: Option<String>,
    /// Whether both the archived and the receiving account are mailing lists. A release before 0.23.0 does not say.
    #[serde(default)]
    pub is_list: Option<bool>,
    /// The former members that the tool has added to that list.
    #[serde(default)]
    pub added_members: u64,
    /// Whether JMAP and webmail show the restored folders of that account that IMAP lists.
    #[serde(default)]
    pub is_shown_in_jmap: bool,
    /// Whether the archive lacks the changes between `state_ms` and the requested time.
    #[serde(default)]
    pub is_before_gap: bool,
    /// Whether the node has compared the archived state with the result. A dry run does not, nor does a release before 0.23.0.
    #[serde(default)]
    pub is_compared: bool,
    /// What the archived state has and the result does not, apart from the messages that are `lacking` a body.
    #[serde(default)]
    pub left_out: Vec<LeftOut>,
    /// The access to the account that a merge has ended, because the former primary site had.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ended_access: Vec<String>,
    /// Set if this row of a merge is about a group, and not about an account.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub merged_group: Option<MergedGroup>,
    /// Whether the account may have changed.
    pub has_changed: bool,
    /// Why the restore failed or was incomplete.
    pub trouble: Option<String>,
}

/// The numbers of a [`RestoredAccount`] for its cards, or for its events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RestoredItems {
    /// See [`RestoredAccount::cards`].
    pub restored: u64,
    /// See [`RestoredAccount::selected_cards`].
    pub selected: u64,
    /// See [`RestoredAccount::cards_left_out`].
    pub left_out: u64,
    /// See [`RestoredAccount::overwritten_cards`].
    pub overwritten: u64,
}

impl RestoredAccount {
    /// Its numbers for one kind of collection.
    #[must_use]
    pub fn items(&self, kind: CollectionKind) -> RestoredItems {
        match kind {
            CollectionKind::Books => RestoredItems {
                restored: self.cards,
                selected: self.selected_cards,
                left_out: self.cards_left_out,
                overwritten: self.overwritten_cards,
            },
            CollectionKind::Calendars => RestoredItems {
                restored: self.events,
                selected: self.selected_events,
                left_out: self.events_left_out,
                overwritten: self.overwritten_events,
            },
        }
    }

    /// The inverse of [`Self::items`].
    pub fn set_items(&mut self, kind: CollectionKind, items: RestoredItems) {
        match kind {
            CollectionKind::Books => {
                (self.cards, self.selected_cards) = (items.restored, items.selected);
                (self.cards_left_out, self.overwritten_cards) = (items.left_out, items.overwritten);
            }
            CollectionKind::Calendars => {
                (self.events, self.selected_events) = (items.restored, items.selected);
                (self.events_left_out, self.overwritten_events) = (items.left_out, items.overwritten);
            }
        }
    }
}

/// Things of one kind that are not restored, for one reason.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct LeftOut {
    /// A noun in the singular, such as `message`, `card` or [`LeftOut::MEMBER`].
    pub kind: String,
    /// How many there are.
    pub count: u64,
    /// Describes the first of them.
    pub names: Vec<String>,
    /// Why, and what helps.
    pub reason: String,
    /// Whether they should have come back. Otherwise this is a note.
    pub needs_attention: bool,
}

impl LeftOut {
    /// The kind of the members of a mailing list.
    pub const MEMBER: &str = "member";
}

/// A member of a mailing list in the archived state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct FormerMember {
    /// The address, with its capitals.
    pub address: String,
    /// The name; may be empty.
    pub name: String,
    /// Whether the member or an owner had stopped the mail.
    pub is_paused: bool,
    /// Whether bounces had stopped it.
    pub is_disabled: bool,
    /// Whether the member got digests.
    pub is_digest: bool,
    /// Whether the member's posts were held.
    pub is_moderated: bool,
    /// Whether the membership came from the list's team.
    pub is_from_team: bool,
    /// In milliseconds since 1970.
    pub joined_ms: u64,
}

/// One folder of the archived state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RestoredFolder {
    /// The folder's name in the archive.
    pub name: String,
    /// The exact name of the folder that the mail is restored into.
    pub into: String,
    /// Messages restored.
    pub messages: u64,
    /// The total size of the restored messages, in bytes.
    pub bytes: u64,
    /// Selected messages that the account had already.
    pub present: u64,
}

/// A message whose body the backup lacks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MissingBodyRow {
    /// The message's folder in the archive.
    pub folder: String,
    /// The message's UID in that folder.
    pub uid: u32,
    /// The From field, decoded. Long text is truncated.
    pub from: String,
    /// The Subject field, decoded and truncated likewise.
    pub subject: String,
}

/// The standard input of `holdfast-node --check-backup`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupCheckInput {
    /// The archive.
    pub archive: GetLabel,
    /// The backup key.
    pub key_password: Password,
}

/// The standard output of `holdfast-node --check-backup`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct BackupCheckOutput {
    /// The number of accounts in the latest state.
    pub accounts: u64,
    /// The number of messages in those accounts.
    pub messages: u64,
    /// Descriptions of the problems found in that state.
    pub findings: Vec<String>,
}
