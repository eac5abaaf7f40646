//! Finds the test data that is not part of the repository: real messages, mailboxes of other servers, and large recordings. The
//! data is in the directory `shared` beside the workspace.
//!
//! Invariant: missing data causes a panic, so that no test passes without checking anything.

use std::fs;
use std::path::{Path, PathBuf};

/// Returns the path of a file or directory of the data, such as `legacy/mbx`.
///
/// # Panics
/// When it does not exist.
#[must_use]
pub fn path(name: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../shared").join(name);
    assert!(path.exists(), "this test needs ../shared/{name}, which does not exist");
    path
}

/// Returns the sorted paths of all `.eml` files below a directory of the data, such as `corpus` or `corpus/sisimai`.
///
/// # Panics
/// When the directory cannot be read, or has no message.
#[must_use]
pub fn message_files(name: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    let mut pending_dirs = vec![path(name)];
    while let Some(dir) = pending_dirs.pop() {
        for entry in fs::read_dir(&dir).unwrap_or_else(|error| panic!("{}: {error}", dir.display())) {
            let path = entry.expect("the directory can be listed").path();
            if path.is_dir() {
                pending_dirs.push(path);
            } else if path.extension().is_some_and(|extension| extension == "eml") {
                files.push(path);
            }
        }
    }
    assert!(!files.is_empty(), "../shared/{name} has no messages");
    files.sort();
    files
}
