//! Compares the usage of the source's quota with the mail that the source has shown.
//!
//! This is the only evidence of mail that a server leaves out of all its lists and counts. It is just a hint, because a quota may be
//! out of date, or shared with other users and services.

use std::collections::HashSet;

use super::source::FolderContents;
use crate::limits::{QUOTA_TOLERANCE_BYTES, QUOTA_TOLERANCE_PERCENT};
use crate::source::QuotaUsage;

/// Returns a note for the administrator, unless the quota confirms that the folders have about all the mail.
pub(super) fn hint(usage: QuotaUsage, folders: &[FolderContents]) -> Option<String> {
    let (messages, bytes) = shown(folders);
    let tolerated = |shown: u64| shown + shown * QUOTA_TOLERANCE_PERCENT / 100;
    let difference = match (usage.messages, usage.bytes) {
        (None, None) => {
            let note = "the old server reports no quota usage, so mail that it hides completely would not be noticed";
            return Some(note.to_owned());
        }
        (Some(used), _) if used > messages => format!("{used} messages, but it shows only {messages}"),
        (None, Some(used)) if used > tolerated(bytes) + QUOTA_TOLERANCE_BYTES => {
            format!("{} KiB, but it shows only {} KiB", used >> 10, bytes >> 10)
        }
        _ => return None,
    };
    Some(format!(
        "the old server's quota counts {difference}; look for hidden folders there before you erase it"
    ))
}

/// The number and the bytes of the messages. A message of a view counts only if no other folder has it.
fn shown(folders: &[FolderContents]) -> (u64, u64) {
    let (views, ordinary): (Vec<_>, Vec<_>) = folders.iter().partition(|folder| folder.is_view);
    let mut seen = HashSet::new();
    let (mut messages, mut bytes) = (0, 0);
    for folder in ordinary.into_iter().chain(views) {
        for (_, identity, size) in folder.messages.values() {
            if seen.insert(identity) || !folder.is_view {
                messages += 1;
                bytes += size;
            }
        }
    }
    (messages, bytes)
}
