//! The error that ends `apply` of a command: a rejection, or a shelf that cannot be read.

use replication::ShelfError;

use super::{HoldRejection, PosixRejection, Rejection, ShareRejection};

/// Why `apply` of a command ended early. Nothing has been written in that case.
#[derive(Debug)]
pub(crate) enum CommandError {
    /// The command is rejected, which is a normal reply.
    Rejection(Rejection),
    /// The shelf cannot be read: the replica stops.
    Shelf(ShelfError),
}

impl From<Rejection> for CommandError {
    fn from(rejection: Rejection) -> Self {
        Self::Rejection(rejection)
    }
}

impl From<super::PasskeyRejection> for CommandError {
    fn from(rejection: super::PasskeyRejection) -> Self {
        Self::Rejection(Rejection::Passkey(rejection))
    }
}

impl From<HoldRejection> for CommandError {
    fn from(rejection: HoldRejection) -> Self {
        Self::Rejection(Rejection::Hold(rejection))
    }
}

impl From<PosixRejection> for CommandError {
    fn from(rejection: PosixRejection) -> Self {
        Self::Rejection(Rejection::Posix(rejection))
    }
}

impl From<ShareRejection> for CommandError {
    fn from(rejection: ShareRejection) -> Self {
        Self::Rejection(Rejection::Share(rejection))
    }
}

impl From<ShelfError> for CommandError {
    fn from(error: ShelfError) -> Self {
        Self::Shelf(error)
    }
}
