//! Tests with damaged, truncated or missing files.

use std::path::Path;

use super::*;
use crate::base::BaseHead;
use crate::destination::LABELS;
use crate::frame::{self, FileHeader};
use crate::names::PackName;
use crate::pack::Packer;
use crate::{FaultKind, SealingKey, segment};

/// Two base snapshots, each with its own pack, and the log around the second snapshot.
async fn populated_archive() -> TestArchive {
    let rig = TestArchive::new().await;
    rig.write_base(10, &State::of(1..=10)).await;
    for after in [10, 15, 20, 25] {
        rig.write_segment(after, after + 5).await;
    }
    rig.write_base(25, &State::of(1..=25)).await;
    assert_eq!(rig.faults().await, [""; 0]);
    rig
}

fn damage(file: &Path) {
    let mut bytes = fs::read(file).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(file, bytes).unwrap();
}

fn truncate(file: &Path) {
    fs::File::options().write(true).open(file).unwrap().set_len(99).unwrap();
}

fn remove(file: &Path) {
    fs::remove_file(file).unwrap();
}

fn leaf(file: &Path) -> &str {
    file.file_name().unwrap().to_str().unwrap()
}

#[tokio::test]
async fn check_reports_each_damaged_or_truncated_file() {
    for folder in ["bases", "log", "packs"] {
        for (corrupt, expected_message) in [
            (damage as fn(&Path), "is damaged"),
            (truncate, "is cut off after 99 bytes"),
        ] {
            let rig = populated_archive().await;
            let file = rig.files(folder).remove(1);
            corrupt(&file);
            assert_eq!(
                rig.faults().await[0],
                format!("groups/0/{folder}/{} {expected_message}", leaf(&file))
            );
        }
    }
}

#[tokio::test]
async fn check_reports_missing_files() {
    let rig = populated_archive().await;
    let pack = rig.files("packs").remove(1);
    remove(&pack);
    remove(&rig.files("log")[1]);
    let faults = rig.faults().await;
    assert!(faults[0].starts_with("groups/0/bases/1.1.25-25 lacks") && faults[0].ends_with(leaf(&pack)));
    assert_eq!(faults[1..], ["groups/0/log lacks the entries 16 to 20"]);

    let mut start = TestArchive::start(30);
    start.groups.push(GroupId(4));
    rig.fill(start, &State::default()).await.0.finish().await.unwrap();
    assert_eq!(rig.faults().await.last().unwrap(), "groups/4/bases is missing");
}

#[tokio::test]
async fn gap_caused_by_the_cluster_is_reported_but_is_not_a_fault() {
    let rig = populated_archive().await;
    let mut start = TestArchive::start(40);
    start.ends_gap = true;
    rig.fill(start, &State::of([1])).await.0.finish().await.unwrap();
    let report = crate::check(&rig.archive, None, &|_| ()).await.unwrap();
    let (after, until_ms) = (position(30), Some(40));
    assert_eq!(
        (report.faults, report.gaps),
        (vec![], vec![(GROUP, crate::Gap { after, until_ms })])
    );
}

#[tokio::test]
async fn reader_skips_an_incomplete_base_and_the_next_base_repairs_it() {
    let rig = populated_archive().await;
    truncate(&rig.files("packs")[1]);
    assert_eq!(rig.read(30).await, Ok((10, State::of(1..=10))));
    rig.write_base(25, &State::of(1..=25)).await;
    assert_eq!(rig.read(30).await, Ok((25, State::of(1..=25))));
}

#[tokio::test]
async fn losing_a_shared_pack_of_bodies_does_not_affect_other_mail() {
    let rig = TestArchive::new().await;
    let mut state = State::default();
    // This base snapshot is complete, and no log continues from it.
    rig.write_base(0, &state).await;
    state.blobs.insert(LogIndex(1), noise(0, crate::limits::PACK_BYTES));
    rig.write_base(1, &state).await;
    let packs = rig.files("packs").into_iter();
    let large = packs.max_by_key(|pack| pack.metadata().unwrap().len()).unwrap();
    for index in [10, 20] {
        let mut later = State::of(2..=index);
        later.blobs.extend(state.blobs.clone());
        rig.write_base(index, &later).await;
    }
    remove(&large);
    assert_eq!(rig.read(30).await, Ok((20, State::of(2..=20))));
    assert_eq!(rig.route(30).await.unwrap().1.missing_piece_count(), 1);
}

#[tokio::test]
async fn either_label_copy_suffices_and_a_missing_copy_is_rewritten() {
    let rig = populated_archive().await;
    let (destination, first) = (Arc::new(Dir::new(rig.dir.path().to_owned())), LABELS[0]);
    for (corrupt, faults) in [(damage as fn(&Path), 1), (remove, 0)] {
        corrupt(&rig.dir.path().join(first));
        let recreated = Archive::create(destination.clone(), rig.archive.label().clone()).await;
        assert_eq!((recreated.err(), rig.faults().await.len()), (None, faults));
    }
}

#[tokio::test]
async fn a_reader_never_returns_changed_bytes() {
    let rig = populated_archive().await;
    let pack = rig.files("packs").remove(0);
    let mut bytes = fs::read(&pack).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    fs::write(&pack, bytes).unwrap();
    let error = rig.read(10).await.unwrap_err();
    assert_eq!(error.to_string(), format!("groups/0/packs/{} is damaged", leaf(&pack)));
}

#[tokio::test]
async fn files_cannot_be_forged_with_only_the_public_key() {
    let rig = TestArchive::new().await;
    rig.write_base(1, &State::of([1])).await;
    let name = rig.write_segment(1, 2).await;
    let real_key = rig.key.sealing_key().unwrap();
    let forger = SealingKey::from_bytes(&[&real_key.to_bytes()[..32], &[0; 32]].concat()).unwrap();
    let write = |file: &str, bytes: Bytes| fs::write(rig.dir.path().join(file), bytes).unwrap();

    let file = name.file(GROUP);
    write(&file, segment::encode(&file, &[], &forger).unwrap());
    assert_eq!(
        rig.reader.segment(GROUP, name).await,
        Err(FaultKind::Forged.into_error(&file))
    );

    let (mut packer, file) = (Packer::default(), PackName::new(9).file(GROUP));
    packer
        .seal(real_key.name_of(&noise(1, 1_000)), b"other bytes", &forger)
        .unwrap();
    write(&file, packer.finish(&file).unwrap());
    assert_eq!(rig.read(1).await, Ok((1, State::of([1]))), "it takes the other copy");

    let file = position(1).file(GROUP);
    let (header, _) = FileHeader::read_whole(rig.archive.destination(), &file).await.unwrap();
    write(
        &file,
        frame::encode(&file, &header.head::<BaseHead>().unwrap(), &[], Some(&forger)).unwrap(),
    );
    assert_eq!(rig.read(1).await, Err(FaultKind::Forged.into_error(&file)));
}
