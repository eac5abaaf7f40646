//! The audit records and outcomes that this node has yet to send, and their file.

use std::collections::VecDeque;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

use cluster_directory::limits::AUDIT_BATCH_MAX;
use cluster_directory::{AppendAudit, AuditItem};

use crate::limits::{AUDIT_BATCH_BYTES_MAX, AUDIT_QUEUE_BYTES_MAX};

/// The items that wait to be sent to the directory, oldest first.
#[derive(Default)]
pub struct Queue {
    /// Each item with its size.
    items: VecDeque<(AuditItem, usize)>,
    bytes: usize,
    /// How many items have left the queue.
    sent: u64,
    /// How many did not fit since the last record of a gap.
    lost: u64,
    /// Whether the last attempt to reach the directory has failed.
    pub(super) is_stalled: bool,
    has_file: bool,
    /// Whether the file would have other items.
    has_changed: bool,
}

impl Queue {
    pub(super) fn load(file: &Path) -> Self {
        let saved = match fs::read(file) {
            Ok(bytes) => AppendAudit::from_bytes(&bytes),
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Self::default(),
            Err(error) => Err(error.to_string()),
        };
        let mut queue = Self {
            has_file: true,
            ..Self::default()
        };
        match saved {
            Ok(saved) => {
                for item in saved.items {
                    queue.push(item);
                }
            }
            Err(error) => {
                tracing::error!(file = %file.display(), error, "failed to read the audit records from before the restart");
                queue.lost = 1;
            }
        }
        queue
    }

    /// Returns false if the queue is full.
    pub fn push(&mut self, item: AuditItem) -> bool {
        let bytes = item.encoded_bytes();
        if self.bytes + bytes > AUDIT_QUEUE_BYTES_MAX {
            self.lost += 1;
            return false;
        }
        (self.bytes, self.has_changed) = (self.bytes + bytes, true);
        self.items.push_back((item, bytes));
        true
    }

    /// The oldest items, and the position after them.
    pub fn next_batch(&self) -> (Vec<AuditItem>, u64) {
        let (mut batch, mut batch_bytes) = (Vec::new(), 0);
        for (item, bytes) in self.items.iter().take(AUDIT_BATCH_MAX) {
            batch_bytes += bytes;
            if !batch.is_empty() && batch_bytes > AUDIT_BATCH_BYTES_MAX {
                break;
            }
            batch.push(item.clone());
        }
        let end = self.sent + batch.len() as u64;
        (batch, end)
    }

    /// Removes the items before a position, unless another task has done so. Once the queue is empty, returns how many were lost.
    pub fn remove_before(&mut self, end: u64) -> u64 {
        while self.sent < end
            && let Some((_, bytes)) = self.items.pop_front()
        {
            (self.bytes, self.sent, self.has_changed) = (self.bytes - bytes, self.sent + 1, true);
        }
        if self.items.is_empty() {
            std::mem::take(&mut self.lost)
        } else {
            0
        }
    }

    /// What the file is to contain now, if it needs to be written.
    pub(super) fn take_unsaved(&mut self) -> Option<Vec<AuditItem>> {
        if !self.has_changed || !(self.is_stalled || self.has_file) {
            return None;
        }
        (self.has_changed, self.has_file) = (false, !self.items.is_empty());
        Some(self.items.iter().map(|(item, _)| item.clone()).collect())
    }
}

/// Replaces the file atomically, or deletes it if there are no items.
pub(super) fn write(file: &Path, items: Vec<AuditItem>) -> io::Result<()> {
    if items.is_empty() {
        return match fs::remove_file(file) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        };
    }
    let temporary = file.with_extension("new");
    let mut new = File::create(&temporary)?;
    new.write_all(&AppendAudit { items }.to_bytes())?;
    new.sync_all()?;
    fs::rename(&temporary, file)?;
    file.parent().map_or(Ok(()), |dir| File::open(dir)?.sync_all())
}
