//! Which index files are built and merged.

use indexer::plan::{FileSize, first_gap, next_merge};
use mail_index::limits::{BUILDER_BYTES_MAX, SEGMENT_MESSAGES_MAX};
use mailbox::index::UidSpan;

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
