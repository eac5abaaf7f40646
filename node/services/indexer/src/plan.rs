//! Decides which files a mailbox lacks, and which are merged. No I/O.

use std::ops::Range;

use mail_index::limits::{BUILDER_BYTES_MAX, SEGMENT_MESSAGES_MAX};
use mailbox::index::UidSpan;
use mailbox::limits::INDEX_BATCH_MESSAGES;

use crate::limits::{BATCH_BYTES, MERGE_FILES_MIN};

/// Whether messages of this number and size are worth a file.
pub(crate) fn is_batch(messages: usize, bytes: u64) -> bool {
    messages >= INDEX_BATCH_MESSAGES || bytes >= BATCH_BYTES
}

/// The lowest UIDs below `uid_next` that no file covers.
pub fn first_gap(files: &[UidSpan], uid_next: u64) -> Option<UidSpan> {
    let mut first = 1;
    for file in files {
        if file.first > first {
            let last = file.first - 1;
            return Some(UidSpan { first, last });
        }
        first = file.last.checked_add(1)?;
    }
    let last = u32::try_from(uid_next.checked_sub(1)?).ok()?;
    (first <= last).then_some(UidSpan { first, last })
}

/// What the choice of a merge needs to know about an index file.
#[derive(Clone, Copy, Debug)]
pub struct FileSize {
    /// The UIDs that the file covers.
    pub span: UidSpan,
    /// The number of its messages.
    pub messages: usize,
    /// The memory that a copy takes.
    pub bytes: u64,
}

/// Chooses adjacent files to merge. The first of them at least doubles, or the result is as large as it can get. So a message
/// is copied only a few times.
pub fn next_merge(files: &[FileSize]) -> Option<Range<usize>> {
    (0..files.len()).find_map(|start| {
        let (mut end, mut messages, mut bytes) = (start + 1, files[start].messages, files[start].bytes);
        let mut is_full = false;
        while let Some(next) = files
            .get(end)
            .filter(|next| next.span.first - 1 == files[end - 1].span.last)
        {
            is_full = messages + next.messages > SEGMENT_MESSAGES_MAX || bytes + next.bytes > BUILDER_BYTES_MAX as u64;
            if is_full {
                break;
            }
            (end, messages, bytes) = (end + 1, messages + next.messages, bytes + next.bytes);
        }
        let doubles = end - start >= MERGE_FILES_MIN && messages >= 2 * files[start].messages;
        (doubles || is_full && end - start > 1).then_some(start..end)
    })
}
