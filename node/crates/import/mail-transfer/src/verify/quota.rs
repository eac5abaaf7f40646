//! Compares the usage of the source's quota with the mail that the source has shown.
//!
//! This is the only evidence of mail that a server leaves out of all its lists and counts. It is just a hint, because a quota may be
//! out of date, or shared with other users and services.

use std::collections::HashSet;

use super::source::FolderContents;
use crate::limits::{QUOTA_TOLERANCE_BYTES, QUOTA_TOLERANCE_PERCENT};
use crate::source::QuotaUsage;

/// How the note begins that says that the quota counts more mail than the source shows. The tool recognizes it by this text.
pub const QUOTA_EXCESS: &str = "the old server's quota counts";

const UNCONFIRMED: &str =
    "no quota confirms the number of messages, so mail that the old server hides completely may not be noticed";

/// Returns a note for the administrator, unless the quota counts exactly the messages that the folders have.
pub(super) fn hint(usage: QuotaUsage, folders: &[FolderContents]) -> Option<String> {
    let (messages, bytes) = shown(folders);
    let tolerated = |shown: u64| shown + shown * QUOTA_TOLERANCE_PERCENT / 100;
    let difference = match (usage.messages, usage.bytes) {
        (Some(used), _) if used == messages => return None,
        (Some(used), _) if used > messages => format!("{used} messages, but it shows only {messages}"),
        (_, Some(used)) if used > tolerated(bytes) + QUOTA_TOLERANCE_BYTES => {
            format!("{} KiB, but it shows only {} KiB", used >> 10, bytes >> 10)
        }
        _ => return Some(UNCONFIRMED.to_owned()),
    };
    let quota_counts = if usage.is_shared {
        "the old server's shared quota counts"
    } else {
        QUOTA_EXCESS
    };
    Some(format!(
        "{quota_counts} {difference}; look for hidden folders there before you erase it"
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
