//! Tests of what `prune` retains and deletes.

use super::*;
use crate::names::PackName;
use crate::pack::Packer;
use crate::{PruneReport, frame, prune};

/// Base snapshots at 100, 200 and 300. Between consecutive snapshots fifty blobs are deleted, and a hundred are added.
async fn populated_archive() -> (TestArchive, [State; 3]) {
    let rig = TestArchive::new().await;
    let states = [0, 1, 2].map(|number| State::of(50 * number + 1..=100 * (number + 1)));
    for (index, state) in [100, 200, 300].into_iter().zip(&states) {
        rig.write_base(index, state).await;
        rig.write_segment(index, index + 100).await;
    }
    (rig, states)
}

#[tokio::test]
async fn prune_keeps_retained_states_and_removes_deleted_mail() {
    let (rig, [_, second, third]) = populated_archive().await;
    assert_eq!(prune(&rig.archive, GROUP, 199, false).await, Ok(PruneReport::default()));
    let before = rig.archive.usage(GROUP).await.unwrap();
    let dry_run = prune(&rig.archive, GROUP, 250, true).await.unwrap();
    assert_eq!(rig.archive.usage(GROUP).await, Ok(before));
    assert_eq!(prune(&rig.archive, GROUP, 250, false).await, Ok(dry_run));
    assert_eq!((dry_run.bases, dry_run.segments, dry_run.packs), (1, 1, 1));
    assert!(rig.archive.usage(GROUP).await.unwrap().base_bytes + 50_000 < before.base_bytes);
    assert_eq!(rig.read(250).await, Ok((200, second)));
    assert_eq!(prune(&rig.archive, GROUP, 250, false).await, Ok(PruneReport::default()));

    prune(&rig.archive, GROUP, u64::MAX, false).await.unwrap();
    assert_eq!(rig.read(400).await, Ok((300, third)));
    assert_eq!(rig.faults().await, [""; 0]);
}

#[tokio::test]
async fn incomplete_base_does_not_supersede_older_bases() {
    let (rig, [_, second, _]) = populated_archive().await;
    fs::remove_file(&rig.files("packs")[2]).unwrap();
    assert!(prune(&rig.archive, GROUP, u64::MAX, false).await.is_err());
    fs::remove_file(&rig.files("bases")[2]).unwrap();
    prune(&rig.archive, GROUP, u64::MAX, false).await.unwrap();
    assert_eq!(rig.read(400).await, Ok((200, second)));
}

#[tokio::test]
async fn base_missing_one_body_does_not_supersede_older_bases() {
    let (rig, [_, _, mut state]) = populated_archive().await;
    let third = state.clone();
    state.blobs.insert(LogIndex(399), noise(0, crate::limits::PACK_BYTES));
    rig.write_base(400, &state).await;
    let largest = rig
        .files("packs")
        .into_iter()
        .max_by_key(|pack| pack.metadata().unwrap().len());
    fs::remove_file(largest.unwrap()).unwrap();
    prune(&rig.archive, GROUP, u64::MAX, false).await.unwrap();
    assert!(rig.read(400).await == Ok((300, third)));
}

#[tokio::test]
async fn unfinished_base_survives_a_prune() {
    let (rig, [first, _, mut state]) = populated_archive().await;
    // A blob that only the first base snapshot has is stored again. Large blobs fill packs that no base snapshot refers to yet.
    state.blobs.insert(LogIndex(390), first.blobs[&LogIndex(1)].clone());
    let large = (391..=392).map(|index| (LogIndex(index), noise(index, crate::limits::PACK_BYTES)));
    state.blobs.extend(large);
    let (base, _) = rig.fill(TestArchive::start(400), &state).await;
    prune(&rig.archive, GROUP, u64::MAX, false).await.unwrap();
    base.finish().await.unwrap();
    assert!(rig.read(400).await == Ok((400, state)));
}

#[tokio::test]
async fn forged_files_cannot_make_prune_delete_needed_data() {
    let (rig, [_, second, _]) = populated_archive().await;
    // An empty base snapshot that claims to be old, and a pack that claims to hold a needed body.
    let mut start = TestArchive::start(900);
    start.position.time_ms = 240;
    rig.fill(start, &State::default()).await.0.finish().await.unwrap();
    let (sealing, mut packer) = (rig.key.sealing_key().unwrap(), Packer::default());
    let name = sealing.name_of(&second.blobs[&LogIndex(60)]);
    packer.seal(name, b"other bytes", &sealing).unwrap();
    let (destination, forged) = (rig.archive.destination(), PackName::new(240).file(GROUP));
    let bytes = packer.finish(&forged).unwrap();
    frame::put(destination, &forged, bytes, None).await.unwrap();

    assert_eq!(prune(&rig.archive, GROUP, 250, false).await.unwrap().bases, 1);
    for file in [forged, "groups/0/bases/1.1.900-240".to_owned()] {
        destination.delete(&file).await.unwrap();
    }
    assert_eq!(rig.read(250).await, Ok((200, second)));
}

#[tokio::test]
async fn retained_mail_is_not_copied_again_by_every_prune() {
    let rig = TestArchive::new().await;
    for day in 1..=4 {
        rig.write_base(100 * day, &State::of(day..=100)).await;
    }
    let largest = || {
        let packs = rig.files("packs").into_iter();
        packs.max_by_key(|pack| pack.metadata().unwrap().len()).unwrap()
    };
    let first = largest();
    prune(&rig.archive, GROUP, 200, false).await.unwrap();
    let copy = largest();
    for day in 3..=4 {
        assert_ne!(prune(&rig.archive, GROUP, 100 * day, false).await.unwrap().packs, 0);
        assert_eq!(rig.read(100 * day).await, Ok((100 * day, State::of(day..=100))));
    }
    assert!(first != copy && largest() == copy);
}

#[tokio::test]
async fn reader_follows_moved_pieces_and_never_counts_vanished_ones_as_lost() {
    let (rig, [_, _, third]) = populated_archive().await;
    let (_, base) = rig.route(300).await.unwrap();
    assert_ne!(prune(&rig.archive, GROUP, u64::MAX, false).await.unwrap().packs, 0);
    let index = LogIndex(150);
    assert_eq!(base.blobs(&[index]).await, Ok(vec![Some(third.blobs[&index].clone())]));
    fs::remove_dir_all(rig.dir.path().join("groups")).unwrap();
    assert_eq!(base.blobs(&[index]).await, Err(ArchiveError::Gone));
}
