//! Tests that written data reads back, and that a base snapshot stores only what has changed.

use super::*;
use crate::limits::PACK_BYTES;

#[tokio::test]
async fn base_and_log_round_trip_and_are_stored_encrypted() {
    let (rig, mut state) = (TestArchive::new().await, State::of(1..=300));
    let secret = Bytes::from_static(b"a sentence that only its readers know");
    state.rows.insert(secret.clone(), secret.clone());
    state.blobs.insert(LogIndex(7), secret.clone());
    rig.write_base(300, &state).await;
    let name = rig.write_segment(300, 302).await;
    assert_eq!(rig.read(302).await, Ok((300, state)));
    let entries = [(noise(301, 20), None), (noise(302, 20), Some(noise(302, 50)))];
    assert_eq!(rig.reader.segment(GROUP, name).await.unwrap(), entries);
    for file in ["bases", "log", "packs"].map(|folder| rig.files(folder)).concat() {
        let bytes = fs::read(file).unwrap();
        for plaintext in [&secret[..], &noise(301, 20)] {
            assert!(!bytes.windows(plaintext.len()).any(|part| part == plaintext));
        }
    }
    let oldest_ms = Some(300);
    assert_eq!(
        rig.read(299).await,
        Err(ArchiveError::TooEarly {
            group: GROUP,
            oldest_ms
        })
    );
}

#[tokio::test]
async fn second_base_reads_and_writes_only_changes() {
    let rig = TestArchive::new().await;
    let (first, _) = rig.write_base(5_000, &State::of(1..=5_000)).await;
    rig.write_segment(5_000, 5_010).await;
    let mut state = State::of((1..=5_010).filter(|index| *index != 2_000));
    state.blobs.insert(LogIndex(5_010), state.blobs[&LogIndex(1)].clone());
    let (second, requested) = rig.write_base(5_010, &state).await;
    assert_eq!(requested, 10);
    assert!(second * 20 < first, "{second} after {first}");
    assert_eq!(rig.read(5_010).await, Ok((5_010, state)));
    assert_eq!(rig.faults().await, [""; 0]);
}

#[tokio::test]
async fn after_a_recovery_an_index_may_have_another_blob() {
    let (rig, mut state) = (TestArchive::new().await, State::of(1..=100));
    let (first, _) = rig.write_base(100, &state).await;
    state.blobs.insert(LogIndex(100), noise(0, 1_000));
    let mut start = TestArchive::start(101);
    start.position.entry.term = 2;
    let (base, requested) = rig.fill(start, &state).await;
    assert!(base.finish().await.unwrap() * 10 < first, "equal bytes are there once");
    assert_eq!((requested, rig.read(101).await), (100, Ok((101, state))));
}

#[tokio::test]
async fn interrupted_base_is_not_listed_and_its_packs_are_reused() {
    let (rig, mut state) = (TestArchive::new().await, State::default());
    let blobs = (1..=5).map(|index| (LogIndex(index), noise(index, PACK_BYTES / 2)));
    state.blobs = blobs.collect();
    drop(rig.fill(TestArchive::start(5), &state).await);
    assert!(matches!(rig.read(5).await, Err(ArchiveError::TooEarly { .. })));
    let (added, _) = rig.write_base(6, &state).await;
    assert!(added < 2 * PACK_BYTES as u64, "{added}");
    assert!(rig.read(6).await == Ok((6, state)));
}

#[tokio::test]
async fn second_archive_in_a_destination_and_wrong_key_are_rejected() {
    let rig = TestArchive::new().await;
    let destination = Arc::new(Dir::new(rig.dir.path().to_owned()));
    let mut label = rig.archive.label().clone();
    assert!(Archive::create(destination.clone(), label.clone()).await.is_ok());
    label.cluster = ClusterId([2; 16]);
    assert_eq!(
        Archive::create(destination.clone(), label).await.err(),
        Some(ArchiveError::NotEmpty)
    );
    let other = Reader::new(rig.archive.clone(), BackupKey::generate());
    assert!(matches!(other, Err(ArchiveError::OtherKey { .. })));

    fs::remove_file(rig.dir.path().join("holdfast-archive")).unwrap();
    assert!(Archive::open(destination.clone()).await.is_ok(), "the copy is enough");
    fs::remove_file(rig.dir.path().join("holdfast-archive.copy")).unwrap();
    assert_eq!(Archive::open(destination).await.err(), Some(ArchiveError::NoArchive));
    let (base, _) = rig.fill(TestArchive::start(1), &State::of([1])).await;
    assert!(base.finish().await.is_err(), "an empty mount point gets nothing");
}
