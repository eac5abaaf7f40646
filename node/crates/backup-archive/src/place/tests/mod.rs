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

fn kind<T>(outcome: Result<T, PlaceError>) -> Option<PlaceErrorKind> {
    outcome.err().map(|error| error.kind)
}

/// Writes a label to an empty destination.
async fn label(place: &dyn Place) {
    place.create(LABELS[0], Bytes::from_static(b"label")).await.unwrap();
}

/// Checks the contract of [`Destination`], starting from an empty destination.
async fn assert_conforms(place: &dyn Place) {
    assert_eq!(place.list("").await, Ok(Listing::default()));
    label(place).await;
    assert_eq!(place.list("a/b").await, Ok(Listing::default()));
    assert_eq!(kind(place.read("a/b/1", None).await), Some(PlaceErrorKind::NotFound));

    // More files than the concurrency limit, some of them larger than any chunk or buffer.
    let files: Vec<_> = (0..40)
        .map(|n| {
            (
                format!("a/b/{n:02}"),
                noise(n, if n % 16 == 1 { 1_100_000 } else { n as usize }),
            )
        })
        .collect();
    let writes = files.iter().map(|(name, bytes)| place.create(name, bytes.clone()));
    try_join_all(writes).await.unwrap();
    let read = try_join_all(files.iter().map(|(name, _)| place.read(name, None))).await;
    assert!(read.unwrap().iter().eq(files.iter().map(|(_, bytes)| bytes)));
    let (name, bytes) = &files[20];
    assert_eq!(place.read(name, Some(3..4)).await, Ok(bytes.slice(3..4)));
    assert_eq!(place.read(name, Some(19..500)).await, Ok(bytes.slice(19..)));

    let rivals = join_all((0..4).map(|n| place.create("a/bb/won", noise(n, 9)))).await;
    let winner = rivals.iter().position(Result::is_ok).unwrap();
    let losers = rivals.into_iter().filter_map(kind);
    assert!(losers.eq([PlaceErrorKind::Exists; 3]));
    assert_eq!(place.read("a/bb/won", None).await, Ok(noise(winner as u64, 9)));

    place.delete(name).await.unwrap();
    assert!(matches!(
        kind(place.delete(name).await),
        None | Some(PlaceErrorKind::NotFound)
    ));
    place.sweep("a/b").await.unwrap();
    let lengths = |files: Vec<(String, FileMetadata)>| {
        assert!(files.iter().all(|(_, file)| file.written_ms > 1_700_000_000_000));
        BTreeMap::from_iter(files.into_iter().map(|(name, file)| (name, file.bytes)))
    };
    let listed = lengths(place.list("a/b").await.unwrap().files);
    let left = files.iter().filter(|(other, _)| other != name);
    assert!(
        left.map(|(name, bytes)| (name[4..].to_owned(), bytes.len() as u64))
            .eq(listed)
    );
    let top = place.list("").await.unwrap();
    assert_eq!(
        (lengths(top.files), top.folders),
        ([(LABELS[0].to_owned(), 5)].into(), vec!["a".to_owned()])
    );

    for name in INVALID_NAMES
        .into_iter()
        .chain([&*"a".repeat(PLACE_NAME_BYTES_MAX + 1)])
    {
        let outcomes = [
            place.create(name, Bytes::new()).await,
            place.read(name, None).await.map(drop),
            place.list(name).await.map(drop),
            place.delete(name).await,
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
    let error = PlaceErrorKind::Other.with_cause("a\u{1b}[2J\r\n\r\nbü\u{202e}\n");
    assert_eq!(error.text, r"a\u{1b}[2J; bü\u{202e}");
    assert!(PlaceErrorKind::Other.with_cause("\0".repeat(9_999)).text.len() < 2 * PLACE_ERROR_BYTES_MAX);
}
