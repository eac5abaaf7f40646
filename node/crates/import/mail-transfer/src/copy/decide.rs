//! Matches the undecided messages by identity, once all exact matches are claimed.
//!
//! The order matters. If the account has the second version of a draft and the source has both, the exact match must claim the
//! second, so that the first is the one that is added.

use super::target::Target;
use crate::inventory::{Inventory, Match, Place};

/// Counts the undecided messages that the account has, and leaves those that it lacks.
pub(super) fn match_undecided(inventory: &mut Inventory, targets: &mut [Target], copies_flags: bool) {
    for target in targets.iter_mut() {
        let Some(id) = target.id else { continue };
        for (entry, digest) in std::mem::take(&mut target.undecided) {
            match inventory.claim(digest, Match::InFolder(id)) {
                Some(stored) => target.count_present(stored, &entry, copies_flags),
                None => target.undecided.push((entry, digest)),
            }
        }
    }
    for Target { undecided, report, .. } in targets {
        undecided.retain(|(_, digest)| {
            let place = inventory.claim(*digest, Match::Anywhere).map(|stored| stored.place);
            report.moved += u64::from(matches!(place, Some(Place::Folder(_))));
            report.deleted += u64::from(place == Some(Place::Deleted));
            place.is_none()
        });
    }
}
