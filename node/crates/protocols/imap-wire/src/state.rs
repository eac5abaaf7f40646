//! The states of a session, and one table of which commands are legal in each state (RFC 3501 3 and 6).

use crate::command::Command;

/// The session state. The session reports each change to the state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionState {
    /// Connected, but not logged in.
    NotAuthenticated,
    /// Logged in, with no mailbox selected.
    Authenticated,
    /// A mailbox is selected.
    Selected,
    /// After BYE.
    Logout,
}

impl SessionState {
    /// Whether the client has logged in.
    #[must_use]
    pub const fn is_authenticated(self) -> bool {
        matches!(self, Self::Authenticated | Self::Selected)
    }
}

impl Command {
    /// Whether the command may be given in `state`.
    #[must_use]
    pub const fn allowed_in(&self, state: SessionState) -> bool {
        if matches!(state, SessionState::Logout) {
            return false;
        }
        match self {
            Self::Capability | Self::Noop | Self::Logout | Self::Id(_) => true,
            Self::StartTls | Self::Authenticate(_) | Self::Login(_) => {
                matches!(state, SessionState::NotAuthenticated)
            }
            Self::Select(_)
            | Self::Examine(_)
            | Self::Create(..)
            | Self::Delete(_)
            | Self::Rename(_)
            | Self::Subscribe(_)
            | Self::Unsubscribe(_)
            | Self::List(_)
            | Self::Lsub(_)
            | Self::Status(_)
            | Self::Idle
            | Self::Enable(_)
            | Self::Quota(_)
            | Self::Acl(_)
            | Self::Compress
            | Self::Notify(_)
            | Self::GetMetadata(_)
            | Self::SetMetadata(_)
            | Self::Namespace => state.is_authenticated(),
            Self::MultiSearch(command) if command.includes_selected => matches!(state, SessionState::Selected),
            Self::MultiSearch(_) => state.is_authenticated(),
            Self::Check
            | Self::Close
            | Self::Unselect
            | Self::Expunge
            | Self::UidExpunge(_)
            | Self::Search(_)
            | Self::Sort(_)
            | Self::Thread(_)
            | Self::Fetch(_)
            | Self::Store(_)
            | Self::Copy(_)
            | Self::Move(_) => matches!(state, SessionState::Selected),
        }
    }
}
