//! Checks that the last level is recorded in `chaos-tests/released`. The system tests open and restore the recordings.

use std::fs;

use chaos_tests::released::{archives, released_dir};
use mail_model::Level;

#[test]
fn last_level_has_a_recorded_data_directory() {
    let expected = format!("level {}", Level::MAX_SUPPORTED.0);
    let is_recorded = archives(&released_dir()).iter().any(|archive| {
        let file = archive.to_string_lossy().replace(".tar.zst", ".txt");
        let record = fs::read_to_string(file).expect("each archive has a record");
        record.lines().any(|line| line == expected)
    });
    assert!(is_recorded, "record {expected} with chaos-tests/scenarios/record.py");
}

#[test]
fn last_level_has_a_recorded_backup() {
    let release = Level::MAX_SUPPORTED.info().expect("the level is known").release;
    let backup = released_dir().join(format!("backups/{release}.tar.zst"));
    assert!(
        backup.is_file(),
        "record {release} with chaos-tests/scenarios/record_backup.py"
    );
}
