//! A conformance suite for every kind of backup destination. Tests specific to one kind have their own file.

mod dir;
mod s3;
mod ssh;

use std::collections::BTreeMap;

use futures::future::{join_all, try_join_all};

use super::*;
use crate::tests::noise;

const INVALID_NAMES: [&str; 11] = [
    "..",
    "../out",
    "a/../../out",
    "a//b",
    "a/",
    ".part1",
    "a/.b",
    "a b",
    "a\0",
    "a\\..\\b",
    "ä",
];

fn kind<T>(outcome: Result<T, DestinationError>) -> Option<DestinationErrorKind> {
    outcome.err().map(|error| error.kind)
}

/// Writes a label to an empty destination.
async fn write_label(destination: &dyn Destination) {
    destination
        .create(LABELS[0], Bytes::from_static(b"label"))
        .await
        .unwrap();
}

/// Checks the contract of [`Destination`], starting from an empty destination.
async fn assert_conforms(destination: &dyn Destination) {
    assert_eq!(destination.list("").await, Ok(Listing::default()));
    write_label(destination).await;
    assert_eq!(destination.list("a/b").await, Ok(Listing::default()));
    assert_eq!(
        kind(destination.read("a/b/1", None).await),
        Some(DestinationErrorKind::NotFound)
    );

    // More files than the concurrency limit, some of them larger than any chunk or buffer.
    let files: Vec<_> = (0..40)
        .map(|n| {
            (
                format!("a/b/{n:02}"),
                noise(n, if n % 16 == 1 { 1_100_000 } else { n as usize }),
            )
        })
        .collect();
    let writes = files
        .iter()
        .map(|(name, bytes)| destination.create(name, bytes.clone()));
    try_join_all(writes).await.unwrap();
    let read = try_join_all(files.iter().map(|(name, _)| destination.read(name, None))).await;
    assert!(read.unwrap().iter().eq(files.iter().map(|(_, bytes)| bytes)));
    let (name, bytes) = &files[20];
    assert_eq!(destination.read(name, Some(3..4)).await, Ok(bytes.slice(3..4)));
    assert_eq!(destination.read(name, Some(19..500)).await, Ok(bytes.slice(19..)));

    let racing_writes = join_all((0..4).map(|n| destination.create("a/bb/won", noise(n, 9)))).await;
    let winner = racing_writes.iter().position(Result::is_ok).unwrap();
    let losers = racing_writes.into_iter().filter_map(kind);
    assert!(losers.eq([DestinationErrorKind::Exists; 3]));
    assert_eq!(destination.read("a/bb/won", None).await, Ok(noise(winner as u64, 9)));

    destination.delete(name).await.unwrap();
    assert!(matches!(
        kind(destination.delete(name).await),
        None | Some(DestinationErrorKind::NotFound)
    ));
    destination.remove_partial_files("a/b").await.unwrap();
    let lengths = |files: Vec<(String, FileMetadata)>| {
        assert!(files.iter().all(|(_, file)| file.written_ms > 1_700_000_000_000));
        BTreeMap::from_iter(files.into_iter().map(|(name, file)| (name, file.bytes)))
    };
    let listed = lengths(destination.list("a/b").await.unwrap().files);
    let remaining = files.iter().filter(|(other, _)| other != name);
    assert!(
        remaining
            .map(|(name, bytes)| (name[4..].to_owned(), bytes.len() as u64))
            .eq(listed)
    );
    let root_listing = destination.list("").await.unwrap();
    assert_eq!(
        (lengths(root_listing.files), root_listing.folders),
        ([(LABELS[0].to_owned(), 5)].into(), vec!["a".to_owned()])
    );

    for name in INVALID_NAMES
        .into_iter()
        .chain([&*"a".repeat(DESTINATION_FILE_NAME_BYTES_MAX + 1)])
    {
        let outcomes = [
            destination.create(name, Bytes::new()).await,
            destination.read(name, None).await.map(drop),
            destination.list(name).await.map(drop),
            destination.delete(name).await,
        ];
        for outcome in outcomes {
            assert!(
                outcome.unwrap_err().text.contains("invalid archive file name"),
                "{name}"
            );
        }
    }
}

#[test]
fn error_text_is_one_short_line_without_control_characters() {
    let error = DestinationErrorKind::Other.with_cause("a\u{1b}[2J\r\n\r\nbü\u{202e}\n");
    assert_eq!(error.text, r"a\u{1b}[2J; bü\u{202e}");
    assert!(DestinationErrorKind::Other.with_cause("\0".repeat(9_999)).text.len() < 2 * DESTINATION_ERROR_BYTES_MAX);
}
