//! Checks that the last released level is recorded in `chaos-tests/released`. The system tests open and restore the recordings.

use std::fs;

use chaos_tests::released::{archives, released_dir};
use mail_model::Level;

/// A draft needs no recording, because no later build has to read it.
fn last_released_level() -> Level {
    let mut levels = (0..=Level::MAX_SUPPORTED.0).map(Level);
    levels.rfind(|level| !level.is_draft()).expect("level 0 is released")
}

#[test]
fn last_level_has_a_recorded_data_directory() {
    let expected = format!("level {}", last_released_level().0);
    let is_recorded = archives(&released_dir()).iter().any(|archive| {
        let file = archive.to_string_lossy().replace(".tar.zst", ".txt");
        let record = fs::read_to_string(file).expect("each archive has a record");
        record.lines().any(|line| line == expected)
    });
    assert!(is_recorded, "record {expected} with chaos-tests/scenarios/record.py");
}

#[test]
fn last_level_has_a_recorded_backup() {
    let release = last_released_level().info().expect("the level is known").release;
    let backup = released_dir().join(format!("backups/{release}.tar.zst"));
    assert!(
        backup.is_file(),
        "record {release} with chaos-tests/scenarios/record_backup.py"
    );
}
