//! An in-memory snapshot of the files below a directory.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// Contents by relative path.
pub(super) type Files = BTreeMap<PathBuf, Vec<u8>>;

/// Reads all files below `root`, except RocksDB's lock and text logs.
pub(super) fn read(root: &Path) -> Files {
    let (mut files, mut pending_dirs) = (Files::new(), vec![root.to_owned()]);
    while let Some(dir) = pending_dirs.pop() {
        for entry in fs::read_dir(dir).expect("the directory can be listed") {
            let entry = entry.expect("the directory can be listed");
            let (path, kind) = (entry.path(), entry.file_type().expect("the entry has a file type"));
            if kind.is_dir() {
                pending_dirs.push(path);
            } else if kind.is_file() && !entry.file_name().to_string_lossy().starts_with("LO") {
                let bytes = fs::read(&path).expect("the file can be read");
                files.insert(
                    path.strip_prefix(root).expect("the file is below the root").to_owned(),
                    bytes,
                );
            }
        }
    }
    files
}

/// Replaces everything below `root`.
pub(super) fn write(root: &Path, files: &Files) {
    for entry in fs::read_dir(root).expect("the root can be listed") {
        fs::remove_dir_all(entry.expect("the root can be listed").path()).expect("the entry can be removed");
    }
    for dir in ["shelf", "state", "fast"] {
        fs::create_dir(root.join(dir)).expect("the directory can be created");
    }
    for (path, bytes) in files {
        let path = root.join(path);
        fs::create_dir_all(path.parent().expect("the file has a parent")).expect("the directory can be created");
        fs::write(path, bytes).expect("the file can be written");
    }
}
