//! The groups that have changed on this node, so that background work need not look at the others.
//!
//! Invariants
//! - A change is recorded after it has become visible, so a reader that takes a group from here sees that change.
//! - Each group is listed once, under its last change.

use std::collections::BTreeMap;

use mail_model::GroupId;
use parking_lot::{Mutex, MutexGuard};

#[derive(Default)]
struct Marks {
    last: u64,
    by_group: BTreeMap<GroupId, u64>,
    by_mark: BTreeMap<u64, GroupId>,
}

/// The groups of a node, in the order of their last changes.
#[derive(Default)]
pub(crate) struct ChangedGroups(Mutex<Marks>);

impl ChangedGroups {
    fn lock(&self) -> MutexGuard<'_, Marks> {
        self.0.lock()
    }

    pub(crate) fn record(&self, group: GroupId) {
        let marks = &mut *self.lock();
        marks.last += 1;
        if let Some(previous) = marks.by_group.insert(group, marks.last) {
            marks.by_mark.remove(&previous);
        }
        marks.by_mark.insert(marks.last, group);
    }

    /// Returns the groups that have changed after `mark`, and advances it. The first mark is 0.
    pub(crate) fn since(&self, mark: &mut u64) -> Vec<GroupId> {
        let marks = self.lock();
        let first = std::mem::replace(mark, marks.last) + 1;
        marks.by_mark.range(first..).map(|(_, group)| *group).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_reader_gets_a_changed_group_once() {
        let (changes, mut early, mut late) = (ChangedGroups::default(), 0, 0);
        for group in [1, 2, 1] {
            changes.record(GroupId(group));
        }
        assert_eq!(changes.since(&mut early), [GroupId(2), GroupId(1)]);
        assert!(changes.since(&mut early).is_empty());
        changes.record(GroupId(2));
        assert_eq!(changes.since(&mut early), [GroupId(2)]);
        assert_eq!(changes.since(&mut late), [GroupId(1), GroupId(2)]);
    }
}
