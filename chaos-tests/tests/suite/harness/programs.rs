//! Finding the programs, and detecting one that is older than its sources.

use std::fs;
use std::fs::File;
use std::time::{Duration, SystemTime};

use chaos_tests::process::programs::{is_fresh, profile_dir};

#[test]
fn test_finds_the_directory_of_the_programs() {
    let dir = profile_dir();
    assert!(dir.join("chaos").exists(), "{}", dir.display());
}

#[test]
fn program_is_stale_when_a_source_changes_or_is_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let (program, source) = (dir.path().join("program"), dir.path().join("the source.rs"));
    assert!(!is_fresh(&program));
    fs::write(&source, "").unwrap();
    fs::write(&program, "").unwrap();
    assert!(!is_fresh(&program));
    let name = source.display().to_string().replace(' ', "\\ ");
    fs::write(dir.path().join("program.d"), format!("{}: {name}\n", program.display())).unwrap();
    assert!(is_fresh(&program));
    let later = SystemTime::now() + Duration::from_secs(5);
    File::options()
        .write(true)
        .open(&source)
        .unwrap()
        .set_modified(later)
        .unwrap();
    assert!(!is_fresh(&program));
    fs::remove_file(&source).unwrap();
    assert!(!is_fresh(&program));
}
