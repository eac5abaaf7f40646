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
pub(crate) fn first_gap(files: &[UidSpan], uid_next: u64) -> Option<UidSpan> {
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

#[derive(Clone, Copy, Debug)]
pub(crate) struct FileSize {
    pub(crate) span: UidSpan,
    pub(crate) messages: usize,
    /// The memory that a copy takes.
    pub(crate) bytes: u64,
}

/// Chooses adjacent files to merge. The first of them at least doubles, or the result is as large as it can get. So a message
/// is copied only a few times.
pub(crate) fn next_merge(files: &[FileSize]) -> Option<Range<usize>> {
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

#[cfg(test)]
mod tests {
    use super::*;

    fn span(first: u32, last: u32) -> UidSpan {
        UidSpan { first, last }
    }

    #[test]
    fn the_first_gap_is_before_between_or_after_the_files() {
        assert_eq!(first_gap(&[], 1), None);
        assert_eq!(first_gap(&[span(3, 5)], 9), Some(span(1, 2)));
        assert_eq!(first_gap(&[span(1, 2), span(4, 5)], 9), Some(span(3, 3)));
        assert_eq!(first_gap(&[span(1, 5)], 1 << 32), Some(span(6, u32::MAX)));
        assert_eq!(first_gap(&[span(1, 5)], 4), None);
        assert_eq!(first_gap(&[span(1, u32::MAX)], 1 << 32), None);
    }

    #[test]
    fn a_growing_mailbox_has_few_files_and_few_copies_of_each_message() {
        let (mut files, mut copied, mut files_max) = (Vec::<FileSize>::new(), 0, 0);
        for first in (1..=100_000).step_by(32) {
            let (span, messages, bytes) = (span(first, first + 31), 32, 16_000);
            files.push(FileSize { span, messages, bytes });
            while let Some(range) = next_merge(&files) {
                let parts = Vec::from_iter(files.drain(range.clone()));
                let merged = FileSize {
                    span: self::span(parts[0].span.first, parts[parts.len() - 1].span.last),
                    messages: parts.iter().map(|part| part.messages).sum(),
                    bytes: parts.iter().map(|part| part.bytes).sum(),
                };
                assert!(merged.messages <= SEGMENT_MESSAGES_MAX);
                copied += merged.messages;
                files.insert(range.start, merged);
            }
            files_max = files_max.max(files.len());
        }
        assert!(
            files_max <= 20 && copied <= 8 * 100_000,
            "{files_max} files, {copied} copies"
        );
    }

    #[test]
    fn a_merge_fits_into_memory() {
        let (messages, bytes) = (1, BUILDER_BYTES_MAX as u64 / 2);
        let files = [1, 2, 3, 4].map(|uid| FileSize {
            span: span(uid, uid),
            messages,
            bytes,
        });
        assert_eq!(next_merge(&files), Some(0..2));
    }

    #[test]
    fn files_are_not_merged_across_a_gap() {
        let (messages, bytes) = (1, 1);
        let files = [1, 2, 4, 5, 6, 7].map(|uid| FileSize {
            span: span(uid, uid),
            messages,
            bytes,
        });
        assert_eq!(next_merge(&files), Some(2..6));
        assert_eq!(next_merge(&files[..5]), None);
    }
}
