//! Tests of pack verification by writers, and of receipts.

use super::*;
use crate::limits::VERIFY_RUNS;
use crate::receipt::Receipt;
use crate::{FaultKind, prune};

async fn first_base(rig: &TestArchive, index: u64, state: &State) {
    rig.fill(TestArchive::start(index), state)
        .await
        .0
        .finish()
        .await
        .unwrap();
}

fn flip_last(destination: &MemoryDestination, name: &str) {
    let len = destination.files()[name].len();
    destination.flip(name, len - 1);
}

fn flip_middle(destination: &MemoryDestination, name: &str) {
    let len = destination.files()[name].len();
    destination.flip(name, len / 2);
}

#[tokio::test]
async fn each_run_verifies_a_subset_and_a_full_rotation_covers_each_pack_once() {
    let (rig, destination) = TestArchive::in_memory().await;
    check_rotation(rig, &destination, VERIFY_RUNS).await;
    let (mut rig, destination) = TestArchive::in_memory().await;
    rig.writer.set_verify_runs(11);
    check_rotation(rig, &destination, 11).await;
}

async fn check_rotation(rig: TestArchive, destination: &MemoryDestination, runs: u64) {
    first_base(&rig, 1, &State::of([1])).await;
    for index in 2..=40 {
        rig.run(index, &State::of(1..=index)).await.unwrap();
    }
    let mut read = Vec::new();
    for index in 41..=40 + runs {
        destination.reads.lock().clear();
        rig.run(index, &State::of(1..=40)).await.unwrap();
        let mut reads = destination.reads.lock().clone();
        reads.retain(|name| name.contains("/packs/"));
        assert!(reads.len() < 40);
        read.extend(reads);
    }
    read.sort();
    assert_eq!(read, destination.names("/packs/"));
}

#[tokio::test]
async fn a_small_group_is_repaired_by_the_next_run_and_only_once() {
    let (rig, state) = (TestArchive::new().await, State::of(1..=10));
    rig.write_base(10, &state).await;
    let pack = rig.files("packs").remove(0);
    let mut bytes = fs::read(&pack).unwrap();
    bytes[5_000] ^= 1;
    fs::write(&pack, bytes).unwrap();
    assert!(rig.read(10).await.is_err());
    assert!(rig.run(11, &state).await.unwrap() > 10_000);
    assert!(rig.run(12, &state).await.unwrap() < 1_000);
    assert!(rig.read(10).await == Ok((10, state)));
}

#[tokio::test]
async fn pack_of_an_interrupted_base_is_verified_before_reuse() {
    let (rig, destination) = TestArchive::in_memory().await;
    first_base(&rig, 1, &State::of([1])).await;
    let before = destination.files().clone();
    // Repeat for each subset of packs.
    for _ in 0..VERIFY_RUNS {
        destination.files().clone_from(&before);
        first_base(&rig, 9, &State::of(1..=9)).await;
        destination.files().retain(|name, _| !name.ends_with("1.1.9-9"));
        flip_middle(&destination, &destination.names("/packs/9-")[0]);
        first_base(&rig, 10, &State::of(1..=9)).await;
        assert!(rig.read(10).await == Ok((10, State::of(1..=9))));
    }
}

#[tokio::test]
async fn reader_falls_back_to_an_older_copy_of_a_damaged_or_missing_piece() {
    let ((rig, destination), state) = (TestArchive::in_memory().await, State::of(1..=10));
    first_base(&rig, 10, &state).await;
    let older = destination.files().clone();
    destination.files().retain(|name, _| !name.contains("/packs/"));
    rig.run(11, &state).await.unwrap();
    destination.files().extend(older);
    let [older, later] = <[String; 2]>::try_from(destination.names("/packs/")).unwrap();
    // Damage a body in one pack, and the list of bodies in the other pack.
    flip_middle(&destination, &later);
    flip_last(&destination, &older);
    assert!(rig.read(11).await == Ok((11, state.clone())));

    let (_, base) = rig.route(11).await.unwrap();
    let removed_pack = destination.files().remove(&later).unwrap();
    assert_eq!(base.blobs(&[LogIndex(1)]).await, Ok(vec![Some(noise(1, 1_000))]));
    destination.files().insert(later.clone(), removed_pack);
    flip_middle(&destination, &older);
    assert_eq!(rig.read(11).await, Err(FaultKind::Damaged.into_error(&later)));
}

#[tokio::test]
async fn existing_file_is_accepted_only_if_intact_and_identical() {
    let ((rig, destination), state) = (TestArchive::in_memory().await, State::of(1..=3));
    first_base(&rig, 3, &state).await;
    let name = rig.write_segment(3, 4).await;
    let (base, segment) = (position(3).file(GROUP), name.file(GROUP));
    let rewrite_base = async |state: &State| rig.fill(TestArchive::start(3), state).await.0.finish().await;
    assert_eq!(rewrite_base(&state).await, Ok(0));
    assert_eq!(rig.writer.write_segment(GROUP, name, Vec::new()).await, Ok(0));
    assert_eq!(
        rewrite_base(&State::of([1])).await,
        Err(ArchiveError::NameTaken(base.clone()))
    );

    destination.files().get_mut(&base).unwrap().truncate(50);
    flip_last(&destination, &segment);
    assert_eq!(rewrite_base(&state).await, Err(FaultKind::CutOff(50).into_error(&base)));
    assert_eq!(
        rig.writer.verify_base(GROUP, position(3)).await,
        Err(FaultKind::CutOff(50).into_error(&base))
    );
    assert_eq!(
        rig.writer.write_segment(GROUP, name, Vec::new()).await,
        Err(FaultKind::Damaged.into_error(&segment))
    );
}

#[tokio::test]
async fn a_body_that_no_replica_had_is_a_fault_until_a_base_has_it() {
    let (rig, _) = TestArchive::in_memory().await;
    let (mut base, _) = rig.fill(TestArchive::start(2), &State::of([1])).await;
    base.add_blobs(vec![(LogIndex(2), None)]).await.unwrap();
    base.finish().await.unwrap();
    assert_eq!(rig.writer.verify_base(GROUP, position(2)).await, Ok(1));
    assert_eq!(
        rig.faults().await,
        [FaultKind::LacksBodies(1)
            .into_error("groups/0/bases/1.1.2-2")
            .to_string()]
    );
    rig.write_segment(2, 3).await;
    let mut next = rig.writer.begin_base(TestArchive::start(3), &|| ()).await.unwrap();
    let missing = next.add_known_blobs(vec![LogIndex(1), LogIndex(2)]).await.unwrap();
    assert_eq!((missing.lost_before, missing.new), (vec![LogIndex(2)], vec![]));
    rig.run(3, &State::of([1, 2])).await.unwrap();
    assert_eq!(rig.writer.verify_base(GROUP, position(3)).await, Ok(0));
    assert_eq!(rig.faults().await, [""; 0]);
}

#[tokio::test]
async fn a_damaged_pack_keeps_the_last_copy_of_a_body_that_no_replica_has() {
    let ((rig, destination), state) = (TestArchive::in_memory().await, State::of(1..=10));
    first_base(&rig, 10, &state).await;
    flip_middle(&destination, &destination.names("/packs/")[0]);
    let mut lost_blobs = Vec::new();
    for at in 11..=11 + VERIFY_RUNS {
        rig.write_segment(at - 1, at).await;
        let mut base = rig.writer.begin_base(TestArchive::start(at), &|| ()).await.unwrap();
        base.add_rows(state.rows.clone().into_iter().collect()).await.unwrap();
        let missing = base
            .add_known_blobs(state.blobs.keys().copied().collect())
            .await
            .unwrap();
        let missing = [missing.lost_before, missing.new].concat();
        let record = |index: LogIndex| (index, (index.0 != 1).then(|| state.blobs[&index].clone()));
        base.add_blobs(missing.into_iter().map(record).collect()).await.unwrap();
        base.finish().await.unwrap();
        lost_blobs.push(rig.writer.verify_base(GROUP, position(at)).await.unwrap());
    }
    assert!(
        lost_blobs.is_sorted() && lost_blobs.ends_with(&[1, 1]),
        "{lost_blobs:?}"
    );
    assert!(rig.read(u64::MAX).await == Ok((11 + VERIFY_RUNS, state)));
}

#[tokio::test(start_paused = true)]
async fn segments_that_overlap_need_one_receipt_and_may_be_pruned_without_it() {
    let (rig, destination) = TestArchive::in_memory().await;
    first_base(&rig, 10, &State::of([1])).await;
    let first = rig.write_segment(10, 15).await;
    rig.write_segment(10, 25).await;
    let receipt = Receipt::Segment(first).file(GROUP);
    let bytes = destination.files().remove(&receipt).unwrap();
    assert_eq!(rig.faults().await, [""; 0]);

    destination.files().insert(receipt, bytes);
    first_base(&rig, 20, &State::of([1])).await;
    // Delete the files but keep their receipts, as `prune` does in release 0.11.0.
    for file in [first.file(GROUP), position(10).file(GROUP)] {
        destination.files().remove(&file).unwrap();
    }
    destination
        .files()
        .remove(&Receipt::Base(position(10)).file(GROUP))
        .unwrap();
    assert_eq!(rig.faults().await, [""; 0]);
}

#[tokio::test]
async fn stalled_log_is_reported_until_archiving_resumes() {
    let (rig, _) = TestArchive::in_memory().await;
    first_base(&rig, 1, &State::of([1])).await;
    rig.write_segment(1, 5).await;
    rig.writer.record_stall(GROUP, position(5)).await.unwrap();
    assert_eq!(
        rig.faults().await,
        [FaultKind::EndsEarly(5).into_error("groups/0/log").to_string()]
    );
    rig.write_segment(5, 6).await;
    assert_eq!(rig.faults().await, [""; 0]);
}

#[tokio::test]
async fn a_damaged_base_after_a_gap_is_not_replaced_silently_by_an_older_one() {
    let (rig, destination) = TestArchive::in_memory().await;
    first_base(&rig, 1, &State::of([1])).await;
    first_base(&rig, 9, &State::of([9])).await;
    destination.files().retain(|name, _| !name.starts_with("receipts/"));
    flip_last(&destination, &position(9).file(GROUP));
    let (route, _) = rig.route(u64::MAX).await.unwrap();
    assert_eq!(route.gap.map(|gap| gap.after), Some(position(1)));
}

#[tokio::test(start_paused = true)]
async fn lost_receipts_are_rewritten_and_obsolete_ones_deleted_or_ignored() {
    let (rig, destination) = TestArchive::in_memory().await;
    first_base(&rig, 1, &State::of([1])).await;
    rig.run(2, &State::of([2])).await.unwrap();
    destination.files().retain(|name, _| !name.starts_with("receipts/"));
    assert_eq!(rig.faults().await.len(), 3);
    rig.run(3, &State::of([3])).await.unwrap();
    assert_eq!(rig.faults().await, [""; 0]);

    let mut receipts = destination.files().clone();
    receipts.retain(|name, _| name.starts_with("receipts/"));
    prune(&rig.archive, GROUP, u64::MAX, false).await.unwrap();
    assert_eq!(destination.names("receipts/"), ["receipts/0/base-1.1.3-3"]);
    // Restore the obsolete receipts, which release 0.11.0 does not delete.
    destination.files().extend(receipts);
    assert_eq!(rig.faults().await, [""; 0]);
}
