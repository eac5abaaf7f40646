//! The inode numbers of the fault-injecting file system.

use std::path::Path;

use chaos_tests::fault_fs::names::{Names, ROOT};

#[test]
fn inode_number_follows_its_file() {
    let mut names = Names::default();
    let [a, b, c] = ["a", "b", "d/c"].map(|path| names.number(Path::new(path)));
    assert_eq!(names.number(Path::new("a")), a);
    names.renamed(Path::new("a"), Path::new("b"));
    assert_eq!(names.path(a), Some(Path::new("b")));
    assert_eq!(names.path(b), None);
    names.renamed(Path::new("d"), Path::new("e"));
    assert_eq!(names.path(c), Some(Path::new("e/c")));
    names.linked(a, Path::new("l"));
    names.removed(Path::new("b"));
    assert_eq!(names.path(a), Some(Path::new("l")));
    names.removed(Path::new("l"));
    assert_eq!(names.path(a), None);
    assert_ne!(names.number(Path::new("b")), a);
    assert_eq!(names.path(ROOT), Some(Path::new("")));
}
