//! Recognises the export of Apple Mail: a directory `NAME.mbox` for each folder, with its messages in the file `mbox`.

use std::path::Path;

use super::file::has_extension;
use crate::problem::Problem;

pub(super) const MESSAGES: &str = "mbox";

pub(super) fn is_folder(directory: &Path) -> bool {
    has_extension(directory, "mbox") && directory.join(MESSAGES).is_file()
}

/// The loss, if the export is incomplete. Apple Mail calls the directory `NAME.partial.mbox` until it has written all messages.
pub(super) fn incompleteness(directory: &Path) -> Option<Problem> {
    let detail = "Apple Mail has not finished this export, so messages are missing; export the folder again";
    has_extension(&directory.with_extension(""), "partial").then(|| Problem::loss(directory, detail))
}
