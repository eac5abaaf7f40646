//! An in-memory snapshot of the files below a directory.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// Contents by relative path.
pub(super) type Files = BTreeMap<PathBuf, Vec<u8>>;

/// Reads all files below `root`, except RocksDB's lock and text logs.
pub(super) fn read(root: &Path) -> Files {
    let (mut files, mut left) = (Files::new(), vec![root.to_owned()]);
    while let Some(dir) = left.pop() {
        for entry in fs::read_dir(dir).expect("it can be listed") {
            let entry = entry.expect("it can be listed");
            let (path, kind) = (entry.path(), entry.file_type().expect("it has a type"));
            if kind.is_dir() {
                left.push(path);
            } else if kind.is_file() && !entry.file_name().to_string_lossy().starts_with("LO") {
                let bytes = fs::read(&path).expect("it can be read");
                files.insert(path.strip_prefix(root).expect("it is below").to_owned(), bytes);
            }
        }
    }
    files
}

/// Replaces everything below `root`.
pub(super) fn write(root: &Path, files: &Files) {
    for entry in fs::read_dir(root).expect("it can be listed") {
        fs::remove_dir_all(entry.expect("it can be listed").path()).expect("it can be removed");
    }
    for dir in ["shelf", "state"] {
        fs::create_dir(root.join(dir)).expect("it can be made");
    }
    for (path, bytes) in files {
        let path = root.join(path);
        fs::create_dir_all(path.parent().expect("it is below")).expect("it can be made");
        fs::write(path, bytes).expect("it can be written");
    }
}
