//! The latest state of a group in an archive, as the source of a [recovery](crate::recovery).

use bytes::Bytes;
use mail_model::{LevelMark, LogIndex, LogPosition};
use replication::{BoxFuture, CopySource, ReplayError, Rows, StateSnapshot};

use crate::PastGroup;
use crate::limits::SEED_BLOB_BATCH_MAX;
use crate::missing::intact_records;

/// A replayed group. Its rows are on a scratch shelf, and its older bodies are read from the archive.
pub struct ArchivedCopy {
    /// Dropped first, because the scratch shelf cannot close while it has a view.
    state: StateSnapshot,
    past: PastGroup,
}

impl ArchivedCopy {
    pub(crate) async fn new(past: PastGroup) -> Result<Self, ReplayError> {
        let state = past.state().snapshot().await?;
        Ok(Self { state, past })
    }
}

impl CopySource for ArchivedCopy {
    fn last(&self) -> LogPosition {
        self.state.position
    }

    fn level(&self) -> LevelMark {
        self.state.level.clone()
    }

    fn next_rows(&mut self) -> BoxFuture<'_, Result<Option<Rows>, String>> {
        Box::pin(async move { self.state.next_rows().await.map_err(|error| error.to_string()) })
    }

    fn blobs(&mut self, mut indexes: Vec<LogIndex>) -> BoxFuture<'_, Result<Vec<Option<Bytes>>, String>> {
        indexes.truncate(SEED_BLOB_BATCH_MAX);
        Box::pin(async move {
            let read = intact_records(&self.past, &indexes).await;
            let records = read.map_err(|error| error.to_string())?.records;
            Ok(records.into_iter().map(|(_, record)| record).collect())
        })
    }
}
