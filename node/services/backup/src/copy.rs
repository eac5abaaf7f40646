//! Copies the history of a group from a replica of this node into an archive.

use backup_archive::limits::SEGMENT_BYTES;
use backup_archive::{ArchiveError, BaseStart, MissingBlobs, SegmentName, Writer};
use futures::{StreamExt, stream};
use mail_model::{GroupId, LogPosition};
use replication::{BackupReadError, BackupReader, ShelfError, StateSnapshot};

use super::limits::{BASE_BLOB_BATCH_MAX, BASE_BLOB_PAGE_MAX};

/// Why something was not archived.
#[derive(Clone, Debug, thiserror::Error)]
pub enum CopyError {
    /// Reading from the replica failed.
    #[error(transparent)]
    Read(#[from] BackupReadError),
    /// Writing to the archive failed.
    #[error(transparent)]
    Archive(#[from] ArchiveError),
}

impl From<ShelfError> for CopyError {
    fn from(error: ShelfError) -> Self {
        Self::Read(error.into())
    }
}

/// Archives the next segment after a position. Returns the new position and the bytes added, or `None` if no entry follows.
///
/// # Errors
/// See [`CopyError`].
pub async fn archive_entries(
    reader: &BackupReader,
    writer: &Writer,
    after: LogPosition,
) -> Result<Option<(LogPosition, u64)>, CopyError> {
    let Some(next) = reader.entries_after(after, SEGMENT_BYTES).await? else {
        return Ok(None);
    };
    let name = SegmentName {
        last: next.last,
        after: after.entry,
        first_ms: next.first_ms,
    };
    Ok(Some((
        next.last,
        writer.write_segment(reader.group(), name, next.entries).await?,
    )))
}

/// Archives a frozen state as a base snapshot, and returns the bytes added. `groups` and `ends_gap` are those of [`BaseStart`].
/// After each step it calls `progress` with the bytes added so far.
///
/// # Errors
/// See [`CopyError`].
pub async fn archive_base(
    reader: &BackupReader,
    writer: &Writer,
    mut state: StateSnapshot,
    groups: Vec<GroupId>,
    ends_gap: bool,
    progress: impl Fn(u64) + Sync,
) -> Result<u64, CopyError> {
    let start = BaseStart {
        group: reader.group(),
        position: state.position,
        level: state.level.clone(),
        groups,
        ends_gap,
    };
    let mut base = writer.begin_base(start, &|| progress(0)).await?;
    while let Some(rows) = state.next_rows().await? {
        base.add_rows(rows).await?;
        progress(base.added_bytes());
    }
    let (mut pages, mut is_replica_unreachable) =
        (stream::iter(state.blobs().await?).chunks(BASE_BLOB_PAGE_MAX), false);
    while let Some(page) = pages.next().await {
        let MissingBlobs { lost_before, new } = base.add_known_blobs(page).await?;
        progress(base.added_bytes());
        for index in lost_before {
            // Every replica has already been asked for this blob once, so a replica that is unreachable now does not block the
            // base snapshot.
            let records = if is_replica_unreachable {
                Err(BackupReadError::Unreachable(index))
            } else {
                reader.blobs(&state, &[index]).await
            };
            is_replica_unreachable = matches!(records, Err(BackupReadError::Unreachable(_)));
            let records = if is_replica_unreachable {
                vec![(index, None)]
            } else {
                records?
            };
            base.add_blobs(records).await?;
            progress(base.added_bytes());
        }
        let mut remaining = &new[..];
        while !remaining.is_empty() {
            let records = reader
                .blobs(&state, &remaining[..remaining.len().min(BASE_BLOB_BATCH_MAX)])
                .await?;
            remaining = &remaining[records.len()..];
            base.add_blobs(records).await?;
            progress(base.added_bytes());
        }
    }
    Ok(base.finish().await?)
}
