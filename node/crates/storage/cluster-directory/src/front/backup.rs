//! Queries about the backup.

use super::{Directory, Read, Unavailable, unexpected_reply};
use crate::query::{BackupState, Reply, Request};

impl Directory {
    /// The backup settings, and how far each group is archived. Needs level 10.
    ///
    /// # Errors
    /// When the directory cannot be read.
    pub async fn backup(&self, read: Read) -> Result<BackupState, Unavailable> {
        match self.query(&Request::Backup, read).await? {
            Reply::Backup(Some(state)) => Ok(state),
            Reply::Backup(None) => Err(Unavailable::new("the replica has not applied the bootstrap entry yet")),
            other => Err(unexpected_reply(&other)),
        }
    }
}
