//! Why a transfer stopped.

use mail_client::ClientError;

/// An error, classed by what can be done about it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// Another attempt may succeed. The account may have changed.
    #[error("{0}")]
    Temporary(String),
    /// Another attempt would fail too.
    #[error("{0}")]
    Permanent(String),
    /// The old server refuses the name or the password.
    #[error("the old server refuses the login: {0}")]
    LoginRefused(String),
    /// One folder of the source cannot be read. The others can.
    #[error("{0}")]
    UnreadableFolder(String),
}

impl From<ClientError> for Error {
    fn from(error: ClientError) -> Self {
        match error {
            ClientError::LoginRefused(text) => Self::LoginRefused(text),
            ClientError::Refused { .. } => Self::Permanent(format!("the old server: {error}")),
            _ => Self::Temporary(format!("the old server: {error}")),
        }
    }
}

impl From<tokio::task::JoinError> for Error {
    fn from(error: tokio::task::JoinError) -> Self {
        Self::Permanent(format!("a task failed: {error}"))
    }
}
