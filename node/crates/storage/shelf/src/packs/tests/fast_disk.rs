//! A shelf whose database is on a second disk: the move, and the loss or an older state of either disk.

use std::fs;
use std::process::Command;

use mail_model::ShelfId;

use super::on_disk::{DiskRig, PIECES, assert_has_all, close, collect, piece_of};
use super::*;
use crate::high_water::{MarkLocation, highest_mark};
use crate::identity::{self, FAST_DIR_FILE};
use crate::limits::HIGH_WATER_INTERVAL;
use crate::{ErrorClass, OpenOutcome, PurgeLeftover, PurgeStep, ShelfIdentity, ShelfLabel, prepare_fast_disk};

impl DiskRig {
    /// A closed shelf whose pieces are in packs, and whose configuration has just got a fast disk.
    fn before_move() -> Self {
        let mut rig = Self::with_blob_file();
        let shelf = rig.open_at_level_30();
        collect(&mut shelf.collector(u64::MAX, 1_000));
        close(shelf);
        fs::create_dir_all(rig.path("shelf/index/1")).unwrap();
        fs::write(rig.path("shelf/index/1/segment"), "words").unwrap();
        fs::create_dir(rig.path("fast")).unwrap();
        rig.config.fast_dir = Some(rig.path("fast/s"));
        rig
    }

    fn moved() -> Self {
        let rig = Self::before_move();
        prepare_fast_disk(&rig.config).unwrap();
        rig
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    fn copy(&self, from: &str, to: &str) {
        let mut copy = Command::new("cp");
        assert!(
            copy.arg("-a")
                .args([self.path(from), self.path(to)])
                .status()
                .unwrap()
                .success()
        );
    }

    fn rename(&self, from: &str, to: &str) {
        fs::rename(self.path(from), self.path(to)).unwrap();
    }

    fn assert_complete(&self) {
        prepare_fast_disk(&self.config).unwrap();
        let shelf = self.open();
        (1..=2).for_each(|id| assert_has_all(&shelf.replica(ReplicaId(id)).unwrap()));
        close(shelf);
        assert_eq!(fs::read(self.path("fast/s/index/1/segment")).unwrap(), b"words");
        assert!(!self.path("shelf/db").exists() && !self.path("shelf/index").exists());
    }

    /// Asserts that nothing opens, renews or changes the shelf.
    fn assert_refused(&self, reason: &str) {
        let files = files_in(self.dir.path());
        let errors = [
            prepare_fast_disk(&self.config).err(),
            crate::open(&self.config, &self.pool).err(),
            crate::renew(&self.config, &self.pool).err(),
        ];
        let errors = errors.map(|error| error.expect("refused"));
        assert!(errors.iter().all(|error| error.class() == ErrorClass::Refused));
        assert!(errors[0].to_string().contains(reason), "{}", errors[0]);
        assert!(!crate::examine(&self.config).all_passed());
        assert_eq!(files_in(self.dir.path()), files);
    }

    /// Opens a shelf that may have lost writes.
    fn open_doubtful(&self) -> Shelf {
        match crate::open(&self.config, &self.pool).unwrap() {
            OpenOutcome::Doubtful(doubtful) => doubtful.mark_replicas_doubtful().unwrap(),
            OpenOutcome::Trusted(..) => panic!("the shelf is trusted"),
        }
    }

    /// Waits until the shelf's own directory has the mark of its last batch.
    fn wait_for_own_mark(&self, shelf: &Shelf) {
        let location = MarkLocation {
            dir: self.config.dir.clone(),
            max_shelf_level: None,
        };
        let mark = || highest_mark(shelf.label(), ShelfId([3; 16]), vec![location.clone()]);
        let is_written = |_| {
            std::thread::sleep(HIGH_WATER_INTERVAL / 10);
            mark() == Some(shelf.high_water())
        };
        assert!((0..1_200).any(is_written), "no mark is written beside the packs");
    }

    /// Makes a new shelf in place of the shelf's own directory.
    fn replace_own_disk(&self) {
        self.rename("shelf", "old-shelf");
        fs::create_dir(&self.config.dir).unwrap();
        let (cluster, node, shelf) = (self.config.cluster, self.config.node, ShelfId([3; 16]));
        crate::init(
            "s",
            &self.config.dir,
            &ShelfIdentity { cluster, node, shelf },
            &self.pool,
        )
        .unwrap();
        prepare_fast_disk(&self.config).unwrap();
    }
}

#[test]
fn database_and_index_move_and_packs_stay() {
    let rig = DiskRig::moved();
    rig.assert_complete();
    assert!(serials_in(&rig.path("fast")).is_empty());
    assert!(crate::examine(&rig.config).all_passed());
}

#[test]
fn move_is_repeated_or_completed_after_a_crash() {
    for was_committed in [false, true] {
        let rig = DiskRig::before_move();
        // This keeps the identity from being replaced, so the move stops after the copy.
        let blocker = rig.path("shelf/holdfast-shelf.tmp");
        fs::create_dir(&blocker).unwrap();
        prepare_fast_disk(&rig.config).unwrap_err();
        fs::remove_dir(&blocker).unwrap();
        if was_committed {
            let (label, dir) = (ShelfLabel::new("s", 0), &rig.config.dir);
            let pairing = crate::fast_disk::read(&label, &rig.path("fast/s"))
                .unwrap()
                .unwrap()
                .pairing;
            identity::pair(&label, dir, pairing, &mut identity::lock(&label, dir).unwrap()).unwrap();
        }
        // The crash has left half of the copy, or half of the original.
        fs::remove_file(rig.path(if was_committed {
            "shelf/db/CURRENT"
        } else {
            "fast/s/db/CURRENT"
        }))
        .unwrap();
        assert!(crate::open(&rig.config, &rig.pool).is_err());
        rig.assert_complete();
    }
}

#[test]
fn move_is_refused_before_level_30_and_into_a_directory_with_other_files() {
    let mut rig = DiskRig::with_blob_file();
    rig.config.fast_dir = Some(rig.path("fast"));
    rig.assert_refused("needs holdfast upgrade finish first. To use the shelf as it is, remove its fast_disk");

    let mut rig = DiskRig::before_move();
    rig.copy("shelf/index", "fast/s");
    rig.assert_refused("is not empty");
    rig.config.fast_dir = None;
    assert_has_all(&rig.open().replica(ReplicaId(1)).unwrap());
}

#[test]
fn shelf_is_refused_while_its_fast_disk_is_absent_or_not_configured() {
    let mut rig = DiskRig::moved();
    rig.rename("fast/s", "unmounted");
    rig.assert_refused("is the fast disk mounted?");
    rig.rename("unmounted", "fast/s");
    let fast_dir = rig.config.fast_dir.take();
    rig.assert_refused("the cluster file gives it no fast_disk");
    rig.config.fast_dir = fast_dir;
    rig.assert_complete();
}

#[test]
fn open_shelf_fails_when_either_disk_is_unmounted() {
    for mount_point in ["shelf", "fast/s"] {
        let rig = DiskRig::moved();
        let shelf = rig.open();
        shelf.check_idle_disk().unwrap();
        rig.rename(mount_point, "unmounted");
        fs::create_dir(rig.path(mount_point)).unwrap();
        assert_eq!(shelf.check_idle_disk().unwrap_err().class(), ErrorClass::Link);
        close(shelf);
        assert!(files_in(&rig.path(mount_point)).is_empty());
    }
}

#[test]
fn new_fast_disk_adopts_the_packs_and_the_old_one_is_doubtful() {
    let rig = DiskRig::moved();
    rig.rename("fast/s", "lost");
    assert_eq!(rig.config.dir_to_replace(), rig.path("fast/s"));
    crate::reserve(&ShelfLabel::new("s", 0), &rig.path("fast/s")).unwrap();
    assert_eq!(crate::renew(&rig.config, &rig.pool).unwrap(), None);
    assert!(rig.path("fast/s").join(FAST_DIR_FILE).exists());
    let shelf = rig.open();
    collect(&mut shelf.collector(u64::MAX, 0));
    assert!((0..PIECES).all(|index| kept(&shelf, GROUP, index) == Some(piece_of(ReplicaId(1), index))));
    rig.wait_for_own_mark(&shelf);
    close(shelf);

    rig.rename("fast/s", "new");
    rig.rename("lost", "fast/s");
    close(rig.open_doubtful());
}

#[test]
fn new_own_disk_quarantines_the_old_database_and_the_old_disk_is_refused() {
    let rig = DiskRig::moved();
    rig.replace_own_disk();
    assert!(crate::has_quarantine(&rig.path("fast/s")));
    rig.rename("shelf", "new-shelf");
    rig.rename("old-shelf", "shelf");
    rig.assert_refused("belongs to another disk");
}

#[test]
fn own_disk_from_before_the_move_does_not_replace_the_newer_database() {
    let rig = DiskRig::before_move();
    rig.copy("shelf", "old-shelf");
    prepare_fast_disk(&rig.config).unwrap();
    rig.rename("shelf", "new-shelf");
    rig.rename("old-shelf", "shelf");
    rig.assert_refused("belongs to another disk");
}

#[test]
fn older_state_of_the_fast_disk_frees_no_newer_piece() {
    let mut rig = DiskRig::moved();
    // The state directory is on the fast disk too, so its marks go back with it.
    rig.config.state_dir = rig.path("fast");
    rig.copy("fast", "older");
    let shelf = rig.open();
    let store = shelf.replica(ReplicaId(1)).unwrap();
    append(&store, (0..8).map(|serial| record(serial, 200_000)));
    store.wait_drained().unwrap();
    collect(&mut shelf.collector(u64::MAX, 1_000));
    rig.wait_for_own_mark(&shelf);
    drop(store);
    close(shelf);

    rig.rename("fast", "newer");
    rig.rename("older", "fast");
    let shelf = rig.open_doubtful();
    collect(&mut shelf.collector(u64::MAX, 0));
    assert!(serials_in(&rig.path("shelf/packs")).is_superset(&(0..8).collect()));
}

#[test]
fn purge_covers_both_disks_and_names_other_copies_of_the_database() {
    let mut rig = DiskRig::moved();
    // An administrator has copied the fast directory to another disk, and left the original.
    rig.copy("fast", "other");
    rig.config.fast_dir = Some(rig.path("other/s"));
    prepare_fast_disk(&rig.config).unwrap();
    rig.copy("fast/s/db", "shelf/db");
    rig.copy("fast/s/db", "other/s/db.copy");
    let shelf = rig.open();
    let (store, mut collector) = (shelf.replica(ReplicaId(1)).unwrap(), shelf.collector(u64::MAX, 1_000));
    append(&store, [record(7, 100)]);
    erase(&store, [5, PIECES]);
    let mut purge = shelf.begin_purge(0, u64::MAX).unwrap();
    let leftovers = loop {
        if let PurgeStep::Finished(leftovers) = purge.step(&mut collector).unwrap() {
            break leftovers;
        }
        collector.step().unwrap();
    };
    let expected = ["shelf/db", "other/s/db.copy", "fast/s"].map(|name| PurgeLeftover::Directory(rig.path(name)));
    assert_eq!(leftovers, expected);
    assert!(serials_in(rig.dir.path()).is_disjoint(&[7, 105].into()));
}
