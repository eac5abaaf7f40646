//! Tests of shelf levels: which releases may open a shelf, and that other releases leave it unchanged.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;
use std::{fs, thread};

use mail_model::{GroupId, Level, LevelMark};
use shelf::{
    Crash, ErrorClass, MemDisk, MemFaults, OpenOutcome, RecoveryEvent, RestartVerdict, Shelf, ShelfConfig, ShelfError,
    ShelfLabel, Verdict, examine, judge, probe, read_level, store_copy,
};

use super::rig::{REPLICA, Rig, TIMEOUT};

fn mark(level: u32) -> LevelMark {
    LevelMark {
        level: Level(level),
        release: format!("0.{level}.0"),
    }
}

/// The identity file of the rig's shelf, as written by a release that uses this format.
fn identity(format: u8) -> Vec<u8> {
    let ids = [1, 2, 3].map(|id| [&[0x50][..], &[id; 16]].concat()).concat();
    let body = [&[0x84, format][..], &ids].concat();
    let checksum = crc32c::crc32c(&[&[1][..], b"holdfast-shelf", &body].concat());
    [&[1][..], &checksum.to_le_bytes(), &body].concat().repeat(2)
}

/// Every file below a directory, with its bytes.
fn image(dir: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let (mut files, mut pending_dirs) = (BTreeMap::new(), vec![dir.to_owned()]);
    while let Some(dir) = pending_dirs.pop() {
        for entry in fs::read_dir(dir).expect("lists") {
            let path = entry.expect("listed").path();
            if path.is_dir() {
                pending_dirs.push(path);
            } else {
                let bytes = fs::read(&path).expect("reads");
                files.insert(path, bytes);
            }
        }
    }
    files
}

impl Rig {
    /// The configuration of a release that supports the levels up to `max_level`.
    fn config_for_level(&self, max_level: u32) -> ShelfConfig {
        ShelfConfig {
            max_level: Level(max_level),
            ..self.config()
        }
    }

    fn level(&self) -> Result<LevelMark, ShelfError> {
        read_level(&ShelfLabel::new("sun0", 0), &self.path("shelf"))
    }
}

/// Asserts that no operation with this configuration changes the shelf. Returns the error text.
fn assert_unmodified(rig: &Rig, config: &ShelfConfig) -> String {
    // A process died while opening the shelf. Only a release that supports the level may clean up.
    fs::create_dir(rig.path("shelf/db.before.new")).expect("made");
    fs::write(rig.path("shelf/db.before.new/CURRENT"), "a name").expect("written");
    let dir = fs::File::open(&config.dir).expect("opens");
    dir.set_modified(UNIX_EPOCH).expect("the directory is ours");
    let before = image(&config.dir);
    let error = shelf::open(config, &rig.pool).err().expect("refused");
    let judgement = judge(&[], &[RecoveryEvent::OpenFailed(error.clone())]);
    assert_eq!(judgement.verdict, Verdict::NewerProgram, "{error}");
    let errors = [
        error.clone(),
        shelf::renew(config, &rig.pool).expect_err("refused"),
        store_copy(config, "ca.pem", b"a copy").expect_err("refused"),
    ];
    for error in errors {
        assert_eq!(error.class(), ErrorClass::Newer, "{error}");
    }
    for examination in [examine(config), probe(config, false), probe(config, true)] {
        let judgement = judge(&[], &[RecoveryEvent::Examined(examination)]);
        assert_eq!(judgement.verdict, Verdict::NewerProgram, "{}", judgement.reason);
    }
    rig.init().expect_err("it is a shelf already");
    shelf::reserve(&ShelfLabel::new("sun0", 0), &config.dir).expect_err("it is a shelf already");
    assert!(image(&config.dir) == before, "something was written");
    let modified = dir.metadata().and_then(|dir| dir.modified());
    assert_eq!(modified.expect("known"), UNIX_EPOCH, "a file came and went");
    error.to_string()
}

#[test]
fn shelf_at_an_unknown_level_is_untouched_and_opens_in_a_newer_release() {
    let rig = Rig::new();
    assert_eq!(rig.level().expect("reads"), LevelMark::default());
    let (shelf, _) = rig.open_trusted();
    shelf.create_replica(REPLICA, GroupId(1)).expect("created");
    shelf.raise_level(&mark(2)).expect("noted");
    assert!(shelf.close(TIMEOUT));

    let error_text = assert_unmodified(&rig, &rig.config_for_level(1));
    let reason = "the shelf is at level 2, which needs holdfast 0.2.0 or later";
    assert!(error_text.ends_with(reason), "{error_text}");

    assert_eq!(rig.level().expect("reads"), mark(2));
    let Ok(OpenOutcome::Trusted(shelf, _)) = shelf::open(&rig.config_for_level(2), &rig.pool) else {
        panic!("this program knows it")
    };
    assert_eq!(shelf.level(), mark(2));
    assert_eq!(shelf.replicas().expect("listed").len(), 1);
}

#[test]
fn shelf_of_another_draft_is_untouched() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    let draft = LevelMark {
        level: Level::ONE_ZERO,
        release: "1.0.0-alpha.0".to_owned(),
    };
    shelf.raise_level(&draft).expect("noted");
    assert!(shelf.close(TIMEOUT));
    let error_text = assert_unmodified(&rig, &rig.config());
    let reason = "a draft of level 30, which needs exactly holdfast 1.0.0-alpha.0";
    assert!(error_text.ends_with(reason), "{error_text}");
}

#[test]
fn shelf_of_a_newer_format_is_untouched() {
    let rig = Rig::new();
    fs::write(rig.path("shelf/holdfast-shelf"), identity(4)).expect("written");
    let error_text = assert_unmodified(&rig, &rig.config());
    assert!(
        error_text.contains("the shelf has format 4, this release supports 3"),
        "{error_text}"
    );
    assert_eq!(rig.level().expect_err("newer").class(), ErrorClass::Newer);
}

#[test]
fn unreadable_level_is_refused_but_not_classified_as_damage() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    shelf.raise_level(&mark(1)).expect("noted");
    assert!(shelf.close(TIMEOUT));
    fs::write(rig.path("shelf/level"), [0; 99]).expect("written");
    let before = image(&rig.path("shelf"));
    let error = shelf::open(&rig.config_for_level(1), &rig.pool).err().expect("refused");
    assert_eq!(error.class(), ErrorClass::Refused, "{error}");
    assert!(error.to_string().contains("remove the file"), "{error}");
    let events: Vec<_> = (0..9)
        .flat_map(|_| {
            [
                RecoveryEvent::OpenFailed(error.clone()),
                RecoveryEvent::Examined(examine(&rig.config_for_level(1))),
            ]
        })
        .collect();
    let judgement = judge(&[], &events);
    assert_eq!(
        (judgement.verdict, judgement.next_action),
        (Verdict::Unknown, shelf::NextAction::Examine)
    );
    assert!(judgement.reason.contains("remove the file"), "{}", judgement.reason);
    assert!(image(&rig.path("shelf")) == before, "something was written");

    fs::remove_file(rig.path("shelf/level")).expect("removed");
    assert_eq!(rig.open_trusted().0.level(), LevelMark::default());
}

#[test]
fn level_never_decreases() {
    const LAST: u32 = 20;
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    thread::scope(|threads| {
        for first in [1, 2] {
            let shelf = &shelf;
            threads.spawn(move || {
                for level in (first..=LAST).step_by(2) {
                    shelf.raise_level(&mark(level)).expect("noted");
                    assert!(shelf.level().level >= Level(level));
                }
            });
        }
    });
    shelf.raise_level(&mark(LAST / 2)).expect("nothing to do");
    assert_eq!(shelf.level(), mark(LAST));
    assert_eq!(rig.level().expect("reads"), mark(LAST));
}

#[test]
fn opening_a_first_release_shelf_locks_out_that_release() {
    let rig = Rig::new();
    let file = rig.path("shelf/holdfast-shelf");
    assert_eq!(fs::read(&file).expect("reads"), identity(2));
    fs::write(&file, identity(1)).expect("written");
    // A leftover of a process that died while raising the format.
    fs::write(rig.path("shelf/holdfast-shelf.tmp"), &identity(2)[..50]).expect("written");
    assert_eq!(rig.level().expect("reads"), LevelMark::default());

    let old_file = fs::File::open(&file).expect("opens");
    let (shelf, verdict) = rig.open_trusted();
    assert_eq!(verdict, RestartVerdict::CleanStop);
    assert_eq!(fs::read(&file).expect("reads"), identity(2));
    // Both the new file and the old one are locked.
    let error = rig.open().err().expect("in use").to_string();
    assert!(error.contains("something else holds its lock"), "{error}");
    assert!(old_file.try_lock().is_err());
    assert!(shelf.close(TIMEOUT));
    assert_eq!(rig.open_trusted().1, RestartVerdict::CleanStop);
}

#[test]
fn failed_open_does_not_lock_out_the_older_release() {
    let rig = Rig::new();
    let file = rig.path("shelf/holdfast-shelf");
    fs::write(&file, identity(1)).expect("written");
    let names = fs::read_dir(rig.path("shelf/db")).expect("lists");
    let mut paths = names.map(|name| name.expect("listed").path());
    let manifest = paths.find(|path| path.to_string_lossy().contains("MANIFEST-"));
    let manifest = manifest.expect("it is there");
    let intact = fs::read(&manifest).expect("reads");
    let mut corrupted = intact.clone();
    corrupted[intact.len() / 2] ^= 1;
    fs::write(&manifest, corrupted).expect("written");
    let error = rig.open().err().expect("damaged");
    assert_eq!(error.class(), ErrorClass::Medium, "{error}");
    assert_eq!(fs::read(&file).expect("reads"), identity(1));

    fs::write(&manifest, intact).expect("written");
    drop(rig.open_trusted());
    assert_eq!(fs::read(&file).expect("reads"), identity(2));
}

#[test]
fn simulated_level_mark_survives_crashes() {
    let disk = MemDisk::new("m");
    let shelf = Shelf::simulated(disk.open()).expect("opens");
    assert_eq!(
        (shelf.level(), disk.level()),
        (LevelMark::default(), LevelMark::default())
    );
    shelf.raise_level(&mark(1)).expect("noted");
    disk.crash(Crash::LoseSynced { batches: 9 });
    assert_eq!(disk.level(), mark(1));
    let error = shelf.raise_level(&mark(2)).expect_err("this opening has ended");
    assert_eq!((error.class(), disk.level()), (ErrorClass::Closed, mark(1)));

    let shelf = Shelf::simulated(disk.open()).expect("opens");
    assert_eq!(shelf.level(), mark(1));
    disk.set_faults(MemFaults {
        fail_syncs: Some(ErrorClass::Link),
        ..MemFaults::default()
    });
    shelf.raise_level(&mark(2)).expect_err("it cannot be noted");
    assert_eq!((shelf.level(), disk.level()), (mark(1), mark(1)));
    assert!(shelf.failure().is_some(), "nobody may go on as if it were");
    disk.wipe();
    assert_eq!(disk.level(), LevelMark::default());
}
