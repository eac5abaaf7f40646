//! What a group stores for a mailing list (DESIGN D39). From level 17 on. `docs/developer/mailing-lists.md` has the states.
//!
//! A list's members, settings and archive index are *records*: small objects whose values the group does not interpret. A *task*
//! is a record that stands for a message of the list on which work remains.
//!
//! Invariant: only a delivery or [`ChangeList`](crate::command::ChangeList) creates a task. So a message that comes back by
//! undelete or restore is never sent again.

use mail_model::{LogIndex, MailboxId, Uid};
use minicbor::{Decode, Encode};

/// The names of members' records begin with this. The group counts them.
pub const MEMBER_RECORDS: &str = "member/";
/// The names of notices that are not sent yet begin with this.
pub const NOTICE_RECORDS: &str = "notice/";
/// The names of the records for an imported archive's old URLs begin with this.
pub const OLD_URL_RECORDS: &str = "old-url/";
/// The records of what an import has brought.
pub const IMPORTED_RECORDS: &str = "imported/";
/// The name of the record with the settings.
pub const SETTINGS_RECORD: &str = "settings";
/// After a restore of the cluster, this precedes the name of each task that the former cluster may have carried out.
pub const RESTORED_RECORDS: &str = "restored/";

/// A record of this name exists while members are being restored, so that an interrupted restore can be repeated.
pub const RESTORING_RECORD: &str = "restoring";
/// The name of the record that says when the list next compares its roles with the directory. Without it, that is due now.
pub const ROLE_CHECK_RECORD: &str = "role-check";
/// The name of the record with the [`RolesOrigin`]. It exists from a restore until the list has checked the restored roles.
pub const ROLES_ORIGIN_RECORD: &str = "roles-origin";

/// The backup that a list's members and settings were restored from. From level 23 on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RolesOrigin {
    /// The time of the restored state, in milliseconds since 1970.
    #[n(0)]
    pub time_ms: u64,
    /// Whether an unrelated cluster wrote the backup, so that its account ids mean nothing here.
    #[n(1)]
    pub is_other_cluster: bool,
}

/// The totals of a list. An account is a list once it has them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct ListTotals {
    /// The number of members.
    #[n(0)]
    pub members: u32,
}

/// When a list needs its worker. The row is absent if the list has nothing to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListSchedule {
    /// The last entry that changed the list.
    #[n(0)]
    pub changed: LogIndex,
    /// In milliseconds since 1970.
    #[n(1)]
    pub due_ms: u64,
}

/// What remains to be done with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum TaskQueue {
    /// The list has not decided on it yet.
    #[n(0)]
    Incoming,
    /// It waits for a moderator.
    #[n(1)]
    Held,
    /// It is being handed out.
    #[n(2)]
    Outgoing,
    /// It waits for the next digest.
    #[n(3)]
    Digest,
}

impl TaskQueue {
    /// How the names of its tasks begin.
    #[must_use]
    pub fn prefix(self) -> &'static str {
        match self {
            Self::Incoming => "incoming/",
            Self::Held => "held/",
            Self::Outgoing => "outgoing/",
            Self::Digest => "digest/",
        }
    }

    /// The name of the task for a message. Within a mailbox, names sort by arrival.
    #[must_use]
    pub fn task_name(self, (mailbox, uid): (MailboxId, Uid)) -> String {
        format!("{}{:016x}{:08x}", self.prefix(), mailbox.0, uid.get())
    }

    /// The message of the task with this name.
    #[must_use]
    pub fn message_of(name: &str) -> Option<(MailboxId, Uid)> {
        let (mailbox, uid) = name.rsplit_once('/')?.1.split_at_checked(16)?;
        let uid = Uid::new(u32::from_str_radix(uid, 16).ok()?)?;
        Some((MailboxId(u64::from_str_radix(mailbox, 16).ok()?), uid))
    }
}

/// A mailbox of a list, beside its INBOX. It is created when it is first needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum ListFolder {
    /// The posts, as they came.
    #[n(0)]
    Archive,
    /// Posts that wait for a moderator.
    #[n(1)]
    Held,
    /// Messages that are being handed out, or wait for a digest.
    #[n(2)]
    Outgoing,
}

impl ListFolder {
    /// The name of the mailbox.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Archive => "Archive",
            Self::Held => "Held",
            Self::Outgoing => "Outgoing",
        }
    }
}
