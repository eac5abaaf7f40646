//! Queries about POSIX numbers and the times of changes. All need level 24.

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{Page, PosixState, PosixTrial, Reply, Request};
use crate::record::{EntryKey, Modified};
use crate::rejection::Rejection;

impl Directory {
    /// How POSIX numbers are assigned.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn posix_state(&self, read: Read) -> Result<PosixState, Unavailable> {
        match self.query(&Request::PosixState, read).await? {
            Reply::PosixState(reply) => Ok(reply),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// Why a change of POSIX attributes would be rejected now, if it would.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn try_posix_change(&self, trial: PosixTrial, read: Read) -> Result<Option<Rejection>, Unavailable> {
        match self.query(&Request::TryPosixChange(Box::new(trial)), read).await? {
            Reply::TryPosixChange(reply) => Ok(reply),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// The time until which any person or team may have changed without a record, in milliseconds since 1970. It is `None` until
    /// [`TrackModifications`](crate::TrackModifications) has been applied.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn tracked_since(&self, read: Read) -> Result<Option<u64>, Unavailable> {
        match self.query(&Request::TrackedSince, read).await? {
            Reply::TrackedSince(reply) => Ok(reply),
            other => Err(unexpected_reply(&other)),
        }
    }

    /// A page of the times at which persons and teams were last changed, after `after`.
    ///
    /// # Errors
    /// When the directory cannot answer.
    pub async fn modifications(
        &self,
        after: Option<EntryKey>,
        read: Read,
    ) -> Result<Page<(EntryKey, Modified)>, Unavailable> {
        match self.query(&Request::Modifications(after), read).await? {
            Reply::Modifications(reply) => Ok(reply),
            other => Err(unexpected_reply(&other)),
        }
    }
}
