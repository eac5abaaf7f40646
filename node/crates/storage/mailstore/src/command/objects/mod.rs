//! ChangeObjects: creates, updates and destroys emails, mailboxes, identities and submissions by their ids.
//!
//! Invariants
//! - If the state differs from the command's condition, nothing changes.
//! - Each operation is a step of its own: it takes full effect or none, and a rejected one does not stop the others.
//! - The work of an entry is bounded by the weight of its operations, and by the copies of emails that they read.

mod email;
mod mailbox;
mod permissions;
mod snooze;
mod submission;

use mail_model::{AccountId, EmailId, Level, MailboxId, SubmissionId, ThreadId, Uid, UploadedBlobId};
use minicbor::{Decode, Encode};

pub use self::email::{EmailUpdate, NewEmail};
pub use self::mailbox::MailboxSettings;
pub use self::snooze::SnoozeChange;
pub use self::submission::{NewSubmission, SubmissionStep};
use crate::command::GroupCommand;
use crate::limits::{
    COPIES_READ_PER_COMMAND, IDENTITIES_PER_ACCOUNT, IDENTITY_BYTES_MAX, LARGE_IDENTITY_BYTES_MAX, MAILBOXES_PER_EMAIL,
    OPERATIONS_PER_COMMAND, SCANNING_OPERATION_WEIGHT,
};
use crate::record::{DataKind, LogHead, LogState, ObjectKind, ObjectValue, SubmissionRow};
use crate::rejection::{LimitKind, Rejection};
use crate::rows::{Failure, WriteBuffer};
use crate::state::{
    AccountTxn, BodySource, DeletedMailFate, Visitor, adopt_body, complete_log, logged_step, object_value, objects,
    store_blob,
};

/// Runs operations in order. The account needs a complete change log.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeObjects {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The state that this kind of data has to be in.
    #[n(1)]
    pub condition: Option<(DataKind, LogState)>,
    /// Whether destroyed mail is retained for undelete.
    #[n(2)]
    pub retains_deleted: bool,
    /// They weigh at most [`OPERATIONS_PER_COMMAND`]. One of them may have an inline body.
    #[n(3)]
    pub operations: Vec<Operation>,
}

/// One change of one object.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Operation {
    /// Adds an email.
    #[n(0)]
    CreateEmail(#[n(0)] Box<NewEmail>),
    /// Changes the keywords and mailboxes of an email.
    #[n(1)]
    UpdateEmail(#[n(0)] EmailUpdate),
    /// Removes an email from all its mailboxes.
    #[n(2)]
    DestroyEmail(#[n(0)] EmailId),
    /// Adds a mailbox.
    #[n(3)]
    CreateMailbox(#[n(0)] MailboxSettings),
    /// Changes a mailbox.
    #[n(4)]
    UpdateMailbox(#[n(0)] MailboxId, #[n(1)] MailboxSettings),
    /// Deletes a mailbox without children that the sender can list. It has to be empty, unless the flag is set.
    #[n(5)]
    DestroyMailbox(#[n(0)] MailboxId, #[n(1)] bool),
    /// Stores an uploaded file.
    #[n(6)]
    StoreBlob(#[n(0)] BodySource),
    /// Sets or removes the identity with this id, if its value still has this fingerprint, or is still absent.
    #[n(7)]
    SetIdentity(#[n(0)] String, #[n(1)] Option<ObjectValue>, #[n(2)] Option<[u8; 16]>),
    /// Adds a submission, unless it repeats a recent one.
    #[n(8)]
    Submit(#[n(0)] NewSubmission),
    /// Takes a submission to its next stage.
    #[n(9)]
    AdvanceSubmission(#[n(0)] SubmissionId, #[n(1)] SubmissionStep),
}

impl Operation {
    /// Its share of [`OPERATIONS_PER_COMMAND`]. Each operation fits into a command of its own.
    pub(crate) fn weight(&self) -> usize {
        match self {
            Self::UpdateEmail(update) => update.added_mailboxes.len().clamp(1, MAILBOXES_PER_EMAIL),
            Self::DestroyEmail(_) | Self::AdvanceSubmission(..) => 1,
            Self::CreateEmail(new) => new
                .mailboxes
                .len()
                .clamp(SCANNING_OPERATION_WEIGHT, MAILBOXES_PER_EMAIL),
            Self::CreateMailbox(_)
            | Self::UpdateMailbox(..)
            | Self::DestroyMailbox(..)
            | Self::StoreBlob(_)
            | Self::SetIdentity(..)
            | Self::Submit(_) => SCANNING_OPERATION_WEIGHT,
        }
    }
}

/// The result of one operation.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Outcome {
    /// Nothing has changed.
    #[n(0)]
    Rejected(#[n(0)] Rejection),
    /// It has taken effect.
    #[n(1)]
    Done,
    /// The new email, with its thread and size.
    #[n(2)]
    Email(#[n(0)] EmailId, #[n(1)] ThreadId, #[n(2)] u32),
    /// An update has moved an email from the first mailbox and UID to the second.
    #[n(3)]
    Moved(#[n(0)] (MailboxId, Uid), #[n(1)] (MailboxId, Uid)),
    /// The new mailbox.
    #[n(4)]
    Mailbox(#[n(0)] MailboxId),
    /// The stored file.
    #[n(5)]
    Blob(#[n(0)] UploadedBlobId),
    /// The submission as it is now.
    #[n(6)]
    Submission(#[n(0)] SubmissionId, #[n(1)] Box<SubmissionRow>),
}

/// The reply to [`ChangeObjects`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ObjectsChanged {
    /// The log before the first operation.
    #[n(0)]
    pub before: LogHead,
    /// The log after the last one.
    #[n(1)]
    pub after: LogHead,
    /// One for each operation.
    #[n(2)]
    pub outcomes: Vec<Outcome>,
}

impl GroupCommand for ChangeObjects {
    type Reply = ObjectsChanged;

    fn level(&self) -> Level {
        let levels = self.operations.iter().map(|operation| match operation {
            Operation::UpdateEmail(update) if update.snooze.is_some() => Level::SNOOZE,
            Operation::CreateMailbox(settings) | Operation::UpdateMailbox(_, settings) => settings.level(),
            Operation::Submit(new) => new.level(),
            Operation::AdvanceSubmission(_, step) => step.level(),
            _ => Level::JMAP,
        });
        levels.max().unwrap_or(Level::JMAP)
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<ObjectsChanged, Failure> {
        if self.operations.iter().map(Operation::weight).sum::<usize>() > OPERATIONS_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let before = complete_log(buffer, self.account)?;
        if self.condition.is_some_and(|(kind, state)| before.state(kind) != state) {
            return Err(Rejection::StateMismatch.into());
        }
        let mut outcomes = Vec::with_capacity(self.operations.len());
        let mut row_budget = COPIES_READ_PER_COMMAND;
        for operation in &self.operations {
            let outcome = logged_step(buffer, |buffer| self.run(buffer, operation, &mut row_budget));
            outcomes.push(match outcome {
                Err(Failure::Rejected(rejection)) => Outcome::Rejected(rejection),
                outcome => outcome?,
            });
        }
        let after = complete_log(buffer, self.account)?;
        Ok(ObjectsChanged {
            before,
            after,
            outcomes,
        })
    }
}

impl ChangeObjects {
    /// See [`super::AnyCommand::uses_more_space`]. A submission adds no body, and its delivery has a check of its own.
    pub(super) fn adds_data(&self) -> bool {
        self.operations.iter().any(|operation| {
            matches!(
                operation,
                Operation::CreateEmail(_)
                    | Operation::CreateMailbox(_)
                    | Operation::StoreBlob(_)
                    | Operation::SetIdentity(_, Some(_), _)
            )
        })
    }

    fn run(
        &self,
        buffer: &mut WriteBuffer<'_, '_>,
        operation: &Operation,
        row_budget: &mut usize,
    ) -> Result<Outcome, Failure> {
        let account = self.account;
        let fate = if self.retains_deleted {
            DeletedMailFate::Retained
        } else {
            DeletedMailFate::Discarded
        };
        let permitted = (buffer.actor())
            .map(|actor| {
                operation
                    .clone()
                    .permitted_for(&Visitor::new(&*buffer, account, &actor))
            })
            .transpose()?;
        match permitted.as_ref().unwrap_or(operation) {
            Operation::CreateEmail(new) => new.create(buffer, account),
            Operation::UpdateEmail(update) => update.apply(buffer, account, fate, row_budget),
            Operation::DestroyEmail(id) => email::destroy(buffer, account, *id, fate, row_budget),
            Operation::CreateMailbox(settings) => settings.create(buffer, account),
            Operation::UpdateMailbox(id, settings) => settings.update(buffer, account, *id),
            Operation::DestroyMailbox(id, with_mail) => mailbox::destroy(buffer, account, *id, fate, *with_mail),
            Operation::StoreBlob(source) => {
                let body = adopt_body(buffer, source)?;
                store_blob(buffer, account, body).map(Outcome::Blob)
            }
            Operation::SetIdentity(id, value, expected) => set_identity(buffer, account, id, value.as_ref(), *expected),
            Operation::Submit(new) => new.create(buffer, account, row_budget),
            Operation::AdvanceSubmission(id, step) => step.apply(buffer, account, *id),
        }
    }
}

fn set_identity(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    id: &str,
    value: Option<&ObjectValue>,
    expected: Option<[u8; 16]>,
) -> Result<Outcome, Failure> {
    let old = object_value(buffer, account, ObjectKind::Identity, id)?;
    if old.as_ref().map(ObjectValue::fingerprint) != expected {
        return Err(Rejection::StateMismatch.into());
    }
    let bytes_max = if buffer.level() >= Level::LARGE_IDENTITIES {
        LARGE_IDENTITY_BYTES_MAX
    } else {
        IDENTITY_BYTES_MAX
    };
    if value.is_some_and(|value| id.len() + value.0.len() > bytes_max) {
        return Err(Rejection::Limit(LimitKind::Size).into());
    }
    let is_new = old.is_none() && value.is_some();
    if is_new && objects(buffer, account, ObjectKind::Identity)?.len() >= IDENTITIES_PER_ACCOUNT {
        return Err(Rejection::TooManyObjects.into());
    }
    let mut account = AccountTxn::begin(buffer, account)?;
    account.set_object(ObjectKind::Identity, id, value);
    account.finish_quietly();
    Ok(Outcome::Done)
}
