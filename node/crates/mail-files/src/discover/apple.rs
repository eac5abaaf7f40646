//! Recognises the export of Apple Mail: a directory `NAME.mbox` for each folder, with its messages in the file `mbox`.

use std::path::Path;

use super::file::has_extension;

pub(super) const MESSAGES: &str = "mbox";

pub(super) fn is_folder(directory: &Path) -> bool {
    has_extension(directory, "mbox") && directory.join(MESSAGES).is_file()
}

/// Apple Mail calls the directory `NAME.partial.mbox` until it has written all messages.
pub(super) fn is_incomplete(directory: &Path) -> bool {
    has_extension(&directory.with_extension(""), "partial")
}
