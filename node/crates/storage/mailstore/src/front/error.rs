//! Errors of the mail store and their classification. The class determines the protocol reply.

use replication::{ProposeError, ReadError};

use crate::codec::CodecError;
use crate::rejection::Rejection;

/// The cause of an error, and the reply that a session sends for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorClass {
    /// The request is invalid: IMAP `NO`, SMTP 5xx. No effect.
    User,
    /// A retry may succeed: IMAP `NO [UNAVAILABLE]`, SMTP 451. No effect.
    Temporary,
    /// A bug or data corruption that needs an administrator: IMAP `NO [SERVERBUG]` or `[CORRUPTION]`, SMTP 451. No effect.
    Server,
    /// The outcome is unknown (P6): IMAP `* BYE [UNAVAILABLE]` without a tagged reply, POP3 closes, SMTP 451.
    Uncertain,
}

/// An error of a mail store operation.
#[derive(Clone, Debug, thiserror::Error)]
pub enum StoreError {
    /// The group rejected the request.
    #[error(transparent)]
    Rejected(#[from] Rejection),
    /// The message is expunged and no longer retained: `NO [EXPUNGEISSUED]` (DESIGN M11).
    #[error("the message was expunged")]
    Expunged,
    /// The name of a mailbox needs a level that its group does not have yet: `NO [CANNOT]`.
    #[error("a mailbox name can contain % or * only after the administrator has finished the upgrade")]
    WildcardsNotEnabled,
    /// No quorum or replica is reachable. No effect.
    #[error("{0}")]
    Unavailable(String),
    /// Most shelves of the group are full (DESIGN D12): IMAP `NO [UNAVAILABLE]`, SMTP 452. No effect.
    #[error("{0}")]
    NoSpace(String),
    /// The quorum was lost before the answer, or a multi-step change could be neither completed nor rolled back.
    #[error("{0}")]
    Uncertain(String),
    /// No intact copy of a message exists: IMAP `NO [CORRUPTION]`.
    #[error("{0}")]
    Damaged(String),
    /// Data is malformed or inconsistent.
    #[error("{0}")]
    Inconsistent(String),
}

impl StoreError {
    /// See [`ErrorClass`].
    #[must_use]
    pub fn class(&self) -> ErrorClass {
        match self {
            Self::Rejected(rejection) => match rejection {
                // The client is not at fault: the directory routed the request here, or the state changed concurrently.
                Rejection::NoSuchAccount
                | Rejection::UploadGone
                | Rejection::BodyGone
                | Rejection::ImportConflict
                | Rejection::FiltersChanged
                | Rejection::ListChanged
                | Rejection::StateMismatch
                | Rejection::ChangesUnknown
                | Rejection::Moved(_)
                | Rejection::Paused
                | Rejection::MoveChanged
                | Rejection::MaildropInUse
                | Rejection::MaildropLockLost => ErrorClass::Temporary,
                Rejection::Malformed => ErrorClass::Server,
                Rejection::NoSuchMailbox
                | Rejection::MailboxExists
                | Rejection::NotSelectable
                | Rejection::InboxStays
                | Rejection::HasChildren
                | Rejection::BelowItself
                | Rejection::OverQuota
                | Rejection::Limit(_)
                | Rejection::UidValidityChanged
                | Rejection::UnfitForUse
                | Rejection::UseByName
                | Rejection::TooManyEntries
                | Rejection::MetadataFull
                | Rejection::RestoredMailbox
                | Rejection::OtherRestore
                | Rejection::NoSuchScript
                | Rejection::ScriptExists
                | Rejection::ScriptIsActive
                | Rejection::TooManyScripts
                | Rejection::ScriptTooLarge
                | Rejection::NoSuchObject
                | Rejection::NoMailboxLeft
                | Rejection::MailboxNotEmpty
                | Rejection::UseTaken
                | Rejection::WrongStage
                | Rejection::TooManyObjects
                | Rejection::Forbidden
                | Rejection::TooManyGrants
                | Rejection::NotInSnoozed
                | Rejection::BadSnoozeTarget
                | Rejection::TooManySnoozed
                | Rejection::OnHold
                | Rejection::BadUidl => ErrorClass::User,
            },
            Self::Expunged | Self::WildcardsNotEnabled => ErrorClass::User,
            Self::Unavailable(_) | Self::NoSpace(_) => ErrorClass::Temporary,
            Self::Uncertain(_) => ErrorClass::Uncertain,
            Self::Damaged(_) | Self::Inconsistent(_) => ErrorClass::Server,
        }
    }

    /// Converts the error of an upload that no command refers to yet. Even if the outcome for a piece is uncertain, no message
    /// was stored.
    #[must_use]
    pub fn into_upload_error(self) -> Self {
        match self {
            Self::Uncertain(text) => Self::Unavailable(text),
            other => other,
        }
    }

    /// Whether a read failed because this message is corrupt: a piece has no intact copy, or its rows contradict its bytes. Other
    /// messages can still be read.
    #[must_use]
    pub fn is_unreadable(&self) -> bool {
        matches!(self, Self::Damaged(_) | Self::Inconsistent(_))
    }

    /// Whether the account is moving to another group, or has moved.
    pub(super) fn is_redirect(&self) -> bool {
        matches!(self, Self::Rejected(Rejection::Moved(_) | Rejection::Paused))
    }

    /// Returns the group's rejection, if this error is one.
    #[must_use]
    pub fn rejection(&self) -> Option<Rejection> {
        match self {
            Self::Rejected(rejection) => Some(*rejection),
            _ => None,
        }
    }
}

impl From<ProposeError> for StoreError {
    fn from(error: ProposeError) -> Self {
        let text = error.to_string();
        match error {
            ProposeError::NotDone { .. } => Self::Unavailable(text),
            ProposeError::NoSpace { .. } => Self::NoSpace(text),
            ProposeError::Uncertain { .. } => Self::Uncertain(text),
            ProposeError::TooLarge { .. } => Rejection::Limit(crate::rejection::LimitKind::Size).into(),
        }
    }
}

impl From<ReadError> for StoreError {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::Unavailable { .. } => Self::Unavailable(error.to_string()),
            // The blob was in the details a moment ago: its message was expunged and its retention period has ended.
            ReadError::NoSuchBlob(_) => Self::Expunged,
            ReadError::Damaged(_) => Self::Damaged(error.to_string()),
        }
    }
}

impl From<CodecError> for StoreError {
    fn from(error: CodecError) -> Self {
        Self::Inconsistent(error.to_string())
    }
}

impl From<mail_message::RecordError> for StoreError {
    fn from(error: mail_message::RecordError) -> Self {
        Self::Inconsistent(error.to_string())
    }
}
