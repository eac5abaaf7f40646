//! Maps each class of failure to its reply (DESIGN P6, RFC 5530).
//!
//! | class | reply |
//! |---|---|
//! | user | tagged NO with its code |
//! | temporary | tagged `NO [UNAVAILABLE]` |
//! | server | tagged `NO [SERVERBUG]`, or `NO [CORRUPTION]` for damaged data, and an error in the log |
//! | uncertain | `* BYE [UNAVAILABLE]`, no tagged reply |
//!
//! The causes of temporary, server and uncertain failures are logged. The client only gets advice on what to do.

use std::borrow::Cow;

use cluster_directory::Unavailable;
use imap_wire::response::{Code, Status};
use mail_session::channel::{Disconnected, Halt};
use mailstore::front::ErrorClass;
use mailstore::{Rejection, StoreError};

/// Why a command failed.
#[derive(Debug)]
pub enum Failure {
    /// The command cannot be carried out: NO.
    No(Option<Code<'static>>, Cow<'static, str>),
    /// The command is invalid: BAD.
    Bad(&'static str),
    /// An error from the mail store.
    Store(StoreError),
    /// The session ends, and the command gets no tagged reply.
    End(End),
}

/// How a session ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    /// Without BYE: the client is gone, or a BYE would corrupt a reply in progress.
    Silent,
    /// With BYE.
    Bye(Option<Code<'static>>, Cow<'static, str>),
}

impl End {
    /// The node is shutting down.
    pub(super) const STOPPING: Self = Self::Bye(Some(Code::Unavailable), Cow::Borrowed("the server shuts down"));
    /// An administrator ended the session, closed the account or changed its password.
    pub(super) const LOCKED_OUT: Self = Self::Bye(
        None,
        Cow::Borrowed("the owner or an administrator ended this session, log in again"),
    );
    /// RFC 2180, section 3.3.
    pub(super) const DELETED: Self = Self::Bye(None, Cow::Borrowed("the selected mailbox was deleted"));
    /// The same for a mailbox of another account, which looks deleted once its reader has lost the right to read it.
    pub(super) const NO_ACCESS: Self = Self::Bye(
        None,
        Cow::Borrowed("the selected mailbox was deleted, or is no longer shared"),
    );
}

impl Failure {
    /// A command that needs a selected mailbox came without one.
    pub(super) const NOT_SELECTED: Self = Self::Bad("no mailbox is selected");

    /// NO with a code.
    pub(super) fn no(code: Code<'static>, text: impl Into<Cow<'static, str>>) -> Self {
        Self::No(Some(code), text.into())
    }

    /// The failure for a change to a mailbox that was opened with EXAMINE.
    pub(super) fn read_only() -> Self {
        Self::no(Code::ReadOnly, "the mailbox is open for reading only")
    }

    /// Maps an error from accessing the selected mailbox. If the mailbox is gone, the session ends.
    pub fn from_selected_error(error: StoreError) -> Self {
        match error.rejection() {
            Some(Rejection::NoSuchMailbox | Rejection::NotSelectable) => Self::End(End::DELETED),
            _ => Self::Store(error),
        }
    }

    /// Maps an error from adding messages to a mailbox. A missing mailbox gets TRYCREATE (RFC 3501, section 7.1).
    pub fn from_target_error(error: StoreError) -> Self {
        match error.rejection() {
            Some(rejection @ (Rejection::NoSuchMailbox | Rejection::NotSelectable)) => {
                Self::no(Code::TryCreate, rejection.to_string())
            }
            _ => Self::Store(error),
        }
    }

    /// Handles a failure to fetch updates after the command itself succeeded. Only an error that ends the session is returned.
    pub(super) fn ignore_unless_fatal(self) -> Result<(), End> {
        if let Self::End(end) = self {
            return Err(end);
        }
        tracing::debug!(failure = ?self, "failed to fetch mailbox updates, will retry");
        Ok(())
    }

    /// The tagged reply, or how the session ends without one.
    pub fn into_reply(self) -> Result<(Status, Option<Code<'static>>, Cow<'static, str>), End> {
        match self {
            Self::No(code, text) => Ok((Status::No, code, text)),
            Self::Bad(text) => Ok((Status::Bad, None, text.into())),
            Self::End(end) => Err(end),
            Self::Store(error) => store_error_reply(&error),
        }
    }
}

fn store_error_reply(error: &StoreError) -> Result<(Status, Option<Code<'static>>, Cow<'static, str>), End> {
    match error.class() {
        ErrorClass::User => Ok((Status::No, Some(user_code(error)), error.to_string().into())),
        ErrorClass::Temporary if matches!(error, StoreError::NoSpace(_)) => {
            let text = "there is no space for more at the moment; deleting still works";
            Ok((Status::No, Some(Code::Unavailable), text.into()))
        }
        ErrorClass::Temporary => {
            tracing::debug!(%error, "a command failed temporarily");
            let text = "this cannot be done at the moment, try again later";
            Ok((Status::No, Some(Code::Unavailable), text.into()))
        }
        ErrorClass::Server => {
            tracing::error!(%error, "a command failed");
            let text = "something is wrong on our side, the administrator has been told";
            let is_damage = matches!(error, StoreError::Damaged(_));
            let code = if is_damage { Code::Corruption } else { Code::ServerBug };
            Ok((Status::No, Some(code), text.into()))
        }
        ErrorClass::Uncertain => {
            tracing::warn!(%error, "a command may or may not take effect");
            let text = "it is not known whether the last command took effect";
            Err(End::Bye(Some(Code::Unavailable), text.into()))
        }
    }
}

fn user_code(error: &StoreError) -> Code<'static> {
    let rejection = match error {
        StoreError::Rejected(rejection) => rejection,
        StoreError::Expunged => return Code::ExpungeIssued,
        _ => return Code::Cannot,
    };
    match rejection {
        Rejection::NoSuchMailbox | Rejection::NotSelectable => Code::NonExistent,
        Rejection::MailboxExists => Code::AlreadyExists,
        Rejection::HasChildren => Code::HasChildren,
        Rejection::OverQuota => Code::OverQuota,
        Rejection::UnfitForUse | Rejection::UseByName => Code::UseAttr,
        Rejection::TooManyEntries => Code::MetadataTooMany,
        Rejection::Limit(_) | Rejection::MetadataFull | Rejection::TooManyGrants => Code::Limit,
        Rejection::Forbidden => Code::NoPerm,
        _ => Code::Cannot,
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

impl From<Unavailable> for Failure {
    fn from(error: Unavailable) -> Self {
        StoreError::Unavailable(error.to_string()).into()
    }
}

impl From<End> for Failure {
    fn from(end: End) -> Self {
        Self::End(end)
    }
}

impl From<Disconnected> for End {
    fn from(_: Disconnected) -> Self {
        Self::Silent
    }
}

impl From<Halt> for End {
    fn from(halt: Halt) -> Self {
        match halt {
            Halt::Stopping => Self::STOPPING,
            Halt::LockedOut => Self::LOCKED_OUT,
        }
    }
}

impl From<Halt> for Failure {
    fn from(halt: Halt) -> Self {
        Self::End(halt.into())
    }
}

impl From<Disconnected> for Failure {
    fn from(disconnected: Disconnected) -> Self {
        Self::End(disconnected.into())
    }
}
