//! The upgrade test notices any change below a directory.

use std::collections::BTreeSet;
use std::fs;

use chaos_tests::upgrade::{contents, differences};

#[test]
fn differences_finds_every_change_below_a_directory() {
    let root = tempfile::tempdir().unwrap();
    let [changed, gone, new] = ["changed", "gone", "new"].map(|name| root.path().join("dir").join(name));
    fs::create_dir(root.path().join("dir")).unwrap();
    fs::write(&changed, "1").unwrap();
    fs::create_dir(&gone).unwrap();
    let dirs = [root.path().to_owned()];
    let before = contents(&dirs);
    assert_eq!((before.len(), contents(&dirs)), (3, before.clone()));
    fs::write(&changed, "2").unwrap();
    fs::remove_dir(&gone).unwrap();
    fs::write(&new, "").unwrap();
    let after = contents(&dirs);
    assert_eq!(differences(&before, &after), BTreeSet::from([&changed, &gone, &new]));
}
