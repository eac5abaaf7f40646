//! Real messages from outside the project, if a corpus is present beside the workspace.

use std::fs;
use std::path::{Path, PathBuf};

use super::{Message, crlf};

/// Returns the messages in `shared/corpus` beside the workspace, with CR LF line endings, or none if that directory does not
/// exist. Panics if it exists but cannot be read, because tests would otherwise pass without checking anything.
#[must_use]
pub fn corpus() -> Vec<Message> {
    let workspace = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the workspace");
    let corpus_dir = workspace.parent().map(|parent_dir| parent_dir.join("shared/corpus"));
    let Some(root) = corpus_dir.filter(|dir| dir.is_dir()) else {
        return Vec::new();
    };
    let message = |path: PathBuf| {
        let name = path.strip_prefix(&root).expect("below its root").display().to_string();
        let bytes = fs::read(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        Message::new(name, crlf(&bytes))
    };
    let mut paths = Vec::new();
    collect(&root, &mut paths);
    paths.sort();
    paths.into_iter().map(message).collect()
}

/// Every message file below `dir`.
fn collect(dir: &Path, paths: &mut Vec<PathBuf>) {
    let entries = fs::read_dir(dir).unwrap_or_else(|error| panic!("{}: {error}", dir.display()));
    for entry in entries {
        let path = entry.expect("an entry of a directory").path();
        if path.is_dir() {
            collect(&path, paths);
        } else if path.extension().is_some_and(|extension| extension == "eml") {
            paths.push(path);
        }
    }
}
