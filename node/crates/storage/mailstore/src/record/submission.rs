//! A message that the owner has asked to send, now or later. From level 18 on.
//!
//! | stage | keeps the body | a node takes it | can be cancelled | next stages |
//! |---|---|---|---|---|
//! | `Scheduled` | yes | at its time | yes | `Sending`, `Held`, `Cancelled` |
//! | `Held`, not reported | yes | to notify the owner: at its time if an administrator holds it, otherwise at once | yes | `Held` and reported, `Scheduled`, `Cancelled` |
//! | `Held`, reported | yes | never | yes | `Scheduled`, `Cancelled` |
//! | `Sending` | yes | when the lease ends | no | `Sending`, `Finished` |
//! | `Finished`, `Cancelled` | no | never | no | deleted after some days |
//!
//! From level 30 on, a restore or a promotion takes each overdue submission from `Scheduled` or `Sending` to `Held`, with the reason
//! `Restored`. If a merge of sites then finds that the former primary has sent it, it becomes `Finished`.
//!
//! Invariants
//! - Every attempt delivers under the id of the submission, so a repeated attempt duplicates nothing (DESIGN M14).
//! - A recipient counts as refused only if no attempt can have reached it. From level 24 on.
//! - A held submission never expires, and only an administrator releases it. From level 23 on.
//! - A held submission has reached no recipient, unless it was restored.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, EmailId, LogIndex, ThreadId};
use minicbor::{Decode, Encode};

/// What the owner has asked for.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SubmissionRequest {
    /// The message. The submission does not depend on it afterwards.
    #[n(0)]
    pub email: EmailId,
    /// The id of the identity.
    #[n(1)]
    pub identity: String,
    /// The envelope sender; empty for `<>`.
    #[n(2)]
    pub sender: String,
    /// The parameters of MAIL.
    #[n(3)]
    pub parameters: BTreeMap<String, Option<String>>,
    /// The envelope recipients.
    #[n(4)]
    pub recipients: Vec<String>,
    /// The IP address of the client.
    #[n(5)]
    pub client: String,
    /// Who has asked for it, if that is not the owner. From level 25 on.
    #[n(6)]
    pub delegate: Option<SubmissionDelegate>,
}

/// A person who sends from another account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SubmissionDelegate {
    /// The person's own account.
    #[n(0)]
    pub account: AccountId,
    /// Identifies the person's password at the time of the request.
    #[n(1)]
    pub password_version: u64,
}

/// How the last attempt has ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SubmissionResult {
    /// Whether the message is in the mailboxes of all recipients that were accepted, and in no queue.
    #[n(0)]
    pub is_delivered: bool,
    /// The SMTP reply for each refused recipient.
    #[n(1)]
    pub refusals: BTreeMap<String, String>,
    /// The last SMTP reply for each recipient that an attempt may have reached, and that none has confirmed. From level 24 on.
    #[cbor(n(2), skip_if = "BTreeMap::is_empty")]
    pub unconfirmed: BTreeMap<String, String>,
}

/// What the attempts so far have achieved. From level 24 on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SubmissionProgress {
    /// The recipients that have the message, in a mailbox or in a queue.
    #[n(0)]
    pub accepted: BTreeSet<String>,
    /// The others that may have it.
    #[n(1)]
    pub unconfirmed: BTreeSet<String>,
    /// Whether a queue has the message for one of the accepted recipients.
    #[n(2)]
    pub is_queued: bool,
    /// Whether this includes the attempt that began last.
    #[n(3)]
    pub is_current: bool,
}

impl SubmissionProgress {
    /// Adds what another attempt has achieved.
    pub fn merge(&mut self, other: Self) {
        self.accepted.extend(other.accepted);
        self.unconfirmed.extend(other.unconfirmed);
        self.unconfirmed.retain(|recipient| !self.accepted.contains(recipient));
        self.is_queued |= other.is_queued;
    }
}

/// See the table above.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum SubmissionStage {
    /// Waits for its time, with this body.
    #[n(0)]
    Scheduled(#[n(0)] LogIndex),
    /// A node has begun to send this body.
    #[n(1)]
    Sending(#[n(0)] LogIndex),
    /// Accepted or refused for each recipient.
    #[n(2)]
    Finished(#[n(0)] SubmissionResult),
    /// Never sent.
    #[n(3)]
    Cancelled,
    /// Waits for an administrator, with this body. From level 23 on.
    #[n(4)]
    Held(#[n(0)] LogIndex, #[n(1)] SubmissionHold),
}

/// The state of a held submission.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SubmissionHold {
    /// Why it is held.
    #[n(0)]
    pub reason: SubmissionHoldReason,
    /// Whether the owner has got a notice of it.
    #[n(1)]
    pub is_reported: bool,
}

/// Why a submission is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum SubmissionHoldReason {
    /// An administrator has put it on hold.
    #[n(0)]
    Administrator,
    /// The account has got another password since it was scheduled.
    #[n(1)]
    NewPassword,
    /// It comes from a backup or from a former primary site, which may have sent it. From level 30 on.
    #[n(2)]
    Restored,
}

/// A stored submission.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SubmissionRow {
    /// What was asked for.
    #[n(0)]
    pub request: SubmissionRequest,
    /// The thread of the message.
    #[n(1)]
    pub thread: ThreadId,
    /// The size of the message.
    #[n(2)]
    pub bytes: u64,
    /// When it was made, in log time.
    #[n(3)]
    pub created_ms: u64,
    /// When it is or was due.
    #[n(4)]
    pub send_at_ms: u64,
    /// How far it has got.
    #[n(5)]
    pub stage: SubmissionStage,
    /// The owner has removed it from the list. That does not cancel it (RFC 8621 7.5).
    #[n(6)]
    pub is_hidden: bool,
    /// Identifies the account's password at the time of the request or of the last release. From level 23 on.
    #[n(7)]
    pub password_version: Option<u64>,
    /// Set while it is being sent, once an attempt has failed. From level 24 on.
    #[n(8)]
    pub progress: Option<SubmissionProgress>,
}

impl SubmissionRow {
    /// False once it was cancelled, or was refused for all recipients.
    pub(crate) fn may_reach_a_recipient(&self) -> bool {
        match &self.stage {
            SubmissionStage::Scheduled(_) | SubmissionStage::Held(..) | SubmissionStage::Sending(_) => true,
            SubmissionStage::Finished(result) => result.refusals.len() < self.request.recipients.len(),
            SubmissionStage::Cancelled => false,
        }
    }

    /// Notes that another attempt begins. If the result of the previous one is not recorded, it may have reached anybody.
    pub fn begin_retry(&mut self) {
        let progress = self.progress.get_or_insert_default();
        if !std::mem::take(&mut progress.is_current) {
            progress.merge(SubmissionProgress {
                unconfirmed: self.request.recipients.iter().cloned().collect(),
                ..SubmissionProgress::default()
            });
        }
    }

    /// Puts an unfinished submission on hold after a restore. One that is held already keeps its reason.
    pub(crate) fn hold_as_restored(&mut self, body: LogIndex) {
        if matches!(self.stage, SubmissionStage::Sending(_)) {
            self.begin_retry();
        }
        let restored = SubmissionHold {
            reason: SubmissionHoldReason::Restored,
            is_reported: false,
        };
        self.stage = SubmissionStage::Held(body, self.hold().unwrap_or(restored));
        // The notice tells the owner how to cancel it, and only a listed submission can be cancelled.
        self.is_hidden = false;
    }

    /// Whether it is held for the reason [`SubmissionHoldReason::Restored`].
    #[must_use]
    pub fn is_held_as_restored(&self) -> bool {
        self.hold().map(|hold| hold.reason) == Some(SubmissionHoldReason::Restored)
    }

    /// Whether it waits for its time and is not held.
    #[must_use]
    pub fn is_scheduled(&self) -> bool {
        matches!(self.stage, SubmissionStage::Scheduled(_))
    }

    /// `None` unless it is held.
    #[must_use]
    pub fn hold(&self) -> Option<SubmissionHold> {
        match self.stage {
            SubmissionStage::Held(_, hold) => Some(hold),
            _ => None,
        }
    }

    /// The body, while it is still needed.
    #[must_use]
    pub fn body(&self) -> Option<LogIndex> {
        match self.stage {
            SubmissionStage::Scheduled(body) | SubmissionStage::Held(body, _) | SubmissionStage::Sending(body) => {
                Some(body)
            }
            SubmissionStage::Finished(_) | SubmissionStage::Cancelled => None,
        }
    }
}

/// The sums over the submissions of an account.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct SubmissionTotals {
    /// All rows.
    #[n(0)]
    pub count: u32,
    /// The size of the bodies that they hold.
    #[n(1)]
    pub held_bytes: u64,
}
