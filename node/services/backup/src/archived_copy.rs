//! The latest state of a group in an archive, as the source of a [recovery](crate::recovery).

use bytes::Bytes;
use inspect::amounts::time;
use mail_model::{EntryId, LevelMark, LogIndex, LogPosition};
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

/// Decides whether a group may be recovered from an archived `state`.
///
/// # Errors
/// A sentence for the administrator, if the state is before `required`, or no newer than the best copy that answers.
pub fn check_archived_state(
    state: LogPosition,
    required: Option<LogPosition>,
    newest_copy: Option<EntryId>,
) -> Result<(), String> {
    let until = time(state.time_ms);
    if Some(state.entry) <= newest_copy {
        return Err(format!(
            "its backup can be read only until {until} UTC, and a replica has at least as much: leave out --from-backup"
        ));
    }
    match required {
        Some(required) if state.entry < required.entry => Err(format!(
            "it was archived until {} UTC, but this archive can be read only until {until} UTC. holdfast backup check names the \
             faults, and --accept-gap gives up the changes in between",
            time(required.time_ms)
        )),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn damaged_backup_needs_consent_and_never_replaces_a_newer_replica() {
        let at = |index| {
            let mut position = LogPosition::default();
            position.entry.index = LogIndex(index);
            position
        };
        assert_eq!(check_archived_state(at(9), Some(at(9)), Some(at(7).entry)), Ok(()));
        assert_eq!(check_archived_state(at(5), None, None), Ok(()));
        assert!(
            check_archived_state(at(5), Some(at(9)), None)
                .unwrap_err()
                .contains("--accept-gap")
        );
        assert!(
            check_archived_state(at(5), None, Some(at(7).entry))
                .unwrap_err()
                .contains("leave out --from-backup")
        );
    }
}
