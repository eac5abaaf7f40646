//! Reads the bodies that came with replayed log entries from their segments again, so that a replay need not store them.

use backup_archive::{ArchiveError, Entry, Reader, SegmentName, Step};
use bytes::Bytes;
use mail_model::{GroupId, LogIndex};
use tokio::sync::Mutex;

pub(crate) struct ArchivedLog {
    reader: Reader,
    group: GroupId,
    /// The last entry of the base snapshot.
    base_index: LogIndex,
    /// The segments of the replay, in order.
    steps: Vec<Step>,
    /// The segment that was read last.
    cached: Mutex<Option<(SegmentName, Vec<Entry>)>>,
}

impl ArchivedLog {
    pub(crate) fn new(reader: &Reader, group: GroupId, base_index: LogIndex, steps: Vec<Step>) -> Self {
        Self {
            reader: reader.clone(),
            group,
            base_index,
            steps,
            cached: Mutex::default(),
        }
    }

    /// The record of each blob, if its entry is after the base snapshot and not after `last_index`.
    pub(crate) async fn blobs(
        &self,
        indexes: &[LogIndex],
        last_index: LogIndex,
    ) -> Result<Vec<Option<Bytes>>, ArchiveError> {
        let mut records = vec![None; indexes.len()];
        let mut wanted = Vec::from_iter(indexes.iter().copied().zip(0..));
        wanted.retain(|(index, _)| self.base_index < *index && *index <= last_index);
        wanted.sort_unstable();
        for (index, position) in wanted {
            // Segments may overlap, and the first that reaches an entry has supplied it.
            let number = self.steps.partition_point(|step| step.last_index < index);
            if let Some(step) = self.steps.get(number) {
                records[position] = self.blob(step.segment, index).await?;
            }
        }
        Ok(records)
    }

    async fn blob(&self, segment: SegmentName, index: LogIndex) -> Result<Option<Bytes>, ArchiveError> {
        let mut cached = self.cached.lock().await;
        let (_, entries) = match cached.take().filter(|(name, _)| *name == segment) {
            Some(same) => cached.insert(same),
            None => match self.reader.segment(self.group, segment).await {
                Ok(entries) => cached.insert((segment, entries)),
                // The replay has read this file intact, so its bodies must not count as lost.
                Err(ArchiveError::Fault(_)) => return Err(ArchiveError::Gone),
                Err(error) => return Err(error),
            },
        };
        let later_count = segment.last.entry.index.0.checked_sub(index.0);
        let entry = later_count.and_then(|count| entries.iter().nth_back(usize::try_from(count).ok()?));
        // A copy, because a slice would keep the whole segment in memory.
        Ok(entry.and_then(|(_, blob)| blob.as_deref()).map(Bytes::copy_from_slice))
    }
}
