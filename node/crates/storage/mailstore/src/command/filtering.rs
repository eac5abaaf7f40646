//! What a recipient's scripts have decided, as part of a [`Deliver`](super::Deliver). From level 14 on.
//!
//! Scripts run at the node that proposes the command, on data that may be old. So the command says what they have read, and the
//! group rejects the recipient if that has changed.

use mail_model::{AccountId, FlagSet, GroupId, Level, MailboxName, SpecialUse};
use minicbor::{Decode, Encode};

use super::special_use::level_with_uses;
use super::{EditedMessage, RemoteRecipient};
use crate::codec;
use crate::id::{DeliveryKey, RememberedId};
use crate::record::{NotificationMessage, OutboundEnvelope, ReplyMessage, ScriptLine, StoredSender};
use crate::state::Allowance;

/// The result of a recipient's scripts.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Filtering {
    /// The version of the account's scripts; zero if it never had one.
    #[n(0)]
    pub scripts_version: u64,
    /// `None` for a delivery as without scripts.
    #[n(1)]
    pub actions: Option<Box<FilterActions>>,
}

impl Filtering {
    /// The scripts could not be run. No account has this version, so the delivery is queued.
    pub const POSTPONED: Self = Self {
        scripts_version: u64::MAX,
        actions: None,
    };

    /// The first level that can carry it out.
    pub(super) fn level(&self) -> Level {
        let Some(actions) = &self.actions else {
            return Level::SIEVE;
        };
        let redirects = actions.remote_redirects.as_ref();
        let level =
            if !actions.edited.is_empty() || !actions.notifications.is_empty() || !actions.more_failures.is_empty() {
                Level::SIEVE_EXTENSIONS
            } else if redirects.is_some_and(|redirects| redirects.allowance.hold.is_some()) {
                Level::THEFT_DETECTION
            } else {
                Level::SIEVE
            };
        level_with_uses(
            level,
            actions.copies.iter().filter_map(|copy| copy.special_use.as_ref()),
        )
    }

    /// The encoded size of its actions.
    #[must_use]
    pub fn action_bytes(&self) -> usize {
        self.actions.as_ref().map_or(0, |actions| codec::encode(actions).len())
    }
}

/// Everything that the scripts do with one message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct FilterActions {
    /// The copies to store. Without any, the message is deleted from INBOX as it arrives.
    #[n(0)]
    pub copies: Vec<Filing>,
    /// Whether undelete retains a message without copies.
    #[n(1)]
    pub retains_deleted: bool,
    /// Redirects to accounts of this cluster.
    #[n(2)]
    pub local_redirects: Option<LocalRedirects>,
    /// Redirects to other sites.
    #[n(3)]
    pub remote_redirects: Option<RemoteRedirects>,
    /// A vacation reply or a rejection.
    #[n(4)]
    pub reply: Option<FilterReply>,
    /// The `duplicate` tests.
    #[n(5)]
    pub duplicates: Vec<DuplicateMark>,
    /// A line that has failed, and why.
    #[n(6)]
    pub failure: Option<(ScriptLine, String)>,
    /// From level 24 on: the edited versions of the message that are stored or redirected.
    #[cbor(n(7), skip_if = "Vec::is_empty")]
    pub edited: Vec<EditedMessage>,
    /// From level 24 on: the notifications.
    #[cbor(n(8), skip_if = "Vec::is_empty")]
    pub notifications: Vec<NotificationMessage>,
    /// From level 24 on: further lines that have failed.
    #[cbor(n(9), skip_if = "Vec::is_empty")]
    pub more_failures: Vec<(ScriptLine, String)>,
}

impl FilterActions {
    /// Whether no version of the message is stored or redirected.
    #[must_use]
    pub fn drops_message(&self) -> bool {
        self.copies.is_empty() && self.edited.is_empty() && !self.redirects_original()
    }

    fn redirects_original(&self) -> bool {
        self.local_redirects.is_some() || self.remote_redirects.is_some()
    }

    /// Whether the actions use the message as it has arrived. Without copies, that is what undelete gets.
    pub(super) fn needs_original(&self) -> bool {
        self.copies.is_empty() || self.copies.iter().any(|copy| copy.edited.is_none()) || self.redirects_original()
    }
}

/// One copy of the message.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Filing {
    /// The first of these that exists gets the copy. Without names it goes where it would go without scripts.
    #[n(0)]
    pub names: Vec<MailboxName>,
    /// The folder with this use comes before the names.
    #[n(1)]
    pub special_use: Option<SpecialUse>,
    /// Whether the first name is created if none exists. From level 24 on, one whose parent exists comes first.
    #[n(2)]
    pub creates: bool,
    /// The flags of the copy.
    #[n(3)]
    pub flags: FlagSet,
    /// The command, for a note if it fails.
    #[n(4)]
    pub line: ScriptLine,
    /// From level 24 on: an index into [`FilterActions::edited`]. `None` for the original message.
    #[n(5)]
    pub edited: Option<u8>,
}

/// Redirects that wait in this group's queue.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct LocalRedirects {
    /// The reverse path without brackets; empty for `<>`.
    #[n(0)]
    pub sender: String,
    /// The Message-ID without brackets.
    #[n(1)]
    pub message_id: Option<String>,
    /// The trace fields that all targets get, after their own.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub trace: Vec<u8>,
    /// The targets.
    #[n(3)]
    pub targets: Vec<LocalTarget>,
    /// Whether a bounce may go to the sender at another site.
    #[n(4)]
    pub is_sender_confirmed: bool,
}

/// An account that a message is redirected to.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct LocalTarget {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// Its group.
    #[n(1)]
    pub group: GroupId,
    /// The address in the script.
    #[n(2)]
    pub recipient: String,
    /// The first trace fields of its copy.
    #[cbor(n(3), with = "minicbor::bytes")]
    pub prefix: Vec<u8>,
    /// All deliveries to the account with this key count as one.
    #[n(4)]
    pub key: DeliveryKey,
}

/// Redirects that go into this group's outbound queue.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoteRedirects {
    /// What all recipients have in common.
    #[n(0)]
    pub envelope: OutboundEnvelope,
    /// The recipients.
    #[n(1)]
    pub recipients: Vec<RemoteRecipient>,
    /// The charge against the rate limit.
    #[n(2)]
    pub allowance: Allowance,
    /// The sender behind a short SRS address.
    #[n(3)]
    pub stored_sender: Option<StoredSender>,
    /// The Message-ID without brackets.
    #[n(4)]
    pub message_id: Option<String>,
    /// The first of the commands, for a note if they fail.
    #[n(5)]
    pub line: ScriptLine,
}

/// A message to the sender.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct FilterReply {
    /// The message.
    #[n(0)]
    pub message: ReplyMessage,
    /// It is sent only if this id is not remembered, and then the id is remembered for so many milliseconds.
    #[n(1)]
    pub once: Option<(RememberedId, u64)>,
}

/// One `duplicate` test.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DuplicateMark {
    /// The id.
    #[n(0)]
    pub id: RememberedId,
    /// Until when it was remembered when the script ran.
    #[n(1)]
    pub seen_until_ms: Option<u64>,
    /// For how long to remember it from now on; `None` leaves it as it is.
    #[n(2)]
    pub duration_ms: Option<u64>,
}

/// Where the group has departed from the actions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct FilterReport {
    /// One bit for each of the first 64 copies that its folder did not take.
    #[n(0)]
    pub unfiled: u64,
    /// The rate limit has refused the remote redirects.
    #[n(1)]
    pub is_redirect_refused: bool,
    /// The rate limit holds them.
    #[n(2)]
    pub is_redirect_held: bool,
    /// The sender has had the reply already.
    #[n(3)]
    pub is_reply_suppressed: bool,
    /// No mailbox has the message.
    #[n(4)]
    pub is_removed: bool,
}
