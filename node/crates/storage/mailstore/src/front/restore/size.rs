//! How many bytes a restore adds to each replica of its group. Bodies count with their uncompressed size, or as zero if the group
//! already has them.

use mail_model::GroupId;

use super::moved_bodies::MovedBodies;
use super::{RestoreSelection, with_retries};
use crate::front::{Account, StoreError};
use crate::limits::{DETAILS_PER_QUERY, RESTORED_ROW_BYTES};
use crate::query::Details;

/// Decides whether the shelves of a group have space for the next entry of a restore.
pub trait RestoreSpace: Send {
    /// Reserves `bytes` on each shelf of the group. The error is a sentence for the administrator, and ends the restore.
    fn reserve(&mut self, group: GroupId, bytes: u64) -> impl Future<Output = Result<(), String>> + Send;
}

impl Account {
    /// The sum of what [`Account::restore`] and [`crate::front::Collections::restore`] would reserve now. Reads no body.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn bytes_to_restore(&self, backup: &Account, selection: &RestoreSelection) -> Result<u64, StoreError> {
        let mut bytes = selection.books.stored_bytes() + selection.calendars.stored_bytes();
        let mut moved_bodies = MovedBodies::default();
        for folder in &selection.folders {
            for mut remaining_uids in folder.uids.chunks(DETAILS_PER_QUERY) {
                while !remaining_uids.is_empty() {
                    let messages = backup.next_details(folder.id, &mut remaining_uids, true).await?;
                    let located = moved_bodies.locate(self, folder.id, &messages).await?;
                    bytes += with_retries(|| self.bytes_to_store(&located)).await?;
                }
            }
        }
        Ok(bytes)
    }

    /// Like [`Account::bytes_to_restore`], for at most [`DETAILS_PER_QUERY`] messages from the backup.
    pub(super) async fn bytes_to_store(&self, messages: &[Details]) -> Result<u64, StoreError> {
        let size = |(message, is_shared): (&Details, bool)| {
            let structure = message.summary.structure.as_ref().map_or(0, |row| row.bytes.len());
            let body = message.body.facts.size + structure as u64;
            RESTORED_ROW_BYTES + message.cold.prefix.len() as u64 + if is_shared { 0 } else { body }
        };
        Ok(messages.iter().zip(self.has_bodies(messages).await?).map(size).sum())
    }
}
