//! Log retention holds for backups (DESIGN D31). They exist only in memory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};

use mail_model::{GroupId, LogIndex};
use parking_lot::{Mutex, MutexGuard};
use placement::FreeSpaceClass;

/// The log positions that backups still need, per group.
#[derive(Default)]
pub(crate) struct LogHolds(Mutex<Inner>);

#[derive(Default)]
struct Inner {
    /// Whether the node has yet to learn how far the groups are archived.
    holds_all: bool,
    archived: BTreeMap<GroupId, LogIndex>,
    /// The groups whose archive is lagging.
    lagging: BTreeSet<GroupId>,
    /// The states that are being copied from this node.
    pinned: Vec<(GroupId, Weak<LogIndex>)>,
}

impl LogHolds {
    /// Records how far each group is archived. Unlisted groups are not held.
    pub(crate) fn set_archived(&self, archived: BTreeMap<GroupId, LogIndex>, lagging: BTreeSet<GroupId>) {
        let mut inner = self.lock();
        (inner.archived, inner.lagging, inner.holds_all) = (archived, lagging, false);
    }

    /// Holds every log from its start, until [`LogHolds::set_archived`].
    pub(crate) fn hold_all(&self) {
        self.lock().holds_all = true;
    }

    /// Holds a log after an entry, until the returned value is dropped.
    pub(crate) fn pin(&self, group: GroupId, index: LogIndex) -> Arc<LogIndex> {
        let (pin, mut inner) = (Arc::new(index), self.lock());
        inner.pinned.retain(|(_, pin)| pin.strong_count() > 0);
        inner.pinned.push((group, Arc::downgrade(&pin)));
        pin
    }

    /// The last entry of a group that backups allow to be purged, or `None` if no hold applies. A shelf that is filling up
    /// honours only backups that make progress. A shelf that accepts no more mail honours no backup.
    pub(super) fn purge_limit(&self, group: GroupId, free_space: FreeSpaceClass) -> Option<LogIndex> {
        let (inner, has_space) = (self.lock(), free_space < FreeSpaceClass::NoLeaders);
        let pins = inner.pinned.iter().filter(|(pinned_group, _)| *pinned_group == group);
        let pinned = pins.filter_map(|(_, pin)| pin.upgrade().map(|index| *index));
        let archived = inner.archived.get(&group).copied();
        pinned
            .chain(archived.filter(|_| has_space || !inner.lagging.contains(&group)))
            .chain((inner.holds_all && has_space).then_some(LogIndex(0)))
            .min()
            .filter(|_| free_space < FreeSpaceClass::NoGrowth)
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.0.lock()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn filling_shelf_holds_the_log_only_for_a_progressing_backup() {
        let (holds, group) = (LogHolds::default(), GroupId(1));
        let classes = [
            FreeSpaceClass::NoReplicas,
            FreeSpaceClass::NoLeaders,
            FreeSpaceClass::NoGrowth,
        ];
        let purge_limits = || classes.map(|class| holds.purge_limit(group, class).map(|index| index.0));
        holds.hold_all();
        assert_eq!(purge_limits(), [Some(0), None, None]);
        holds.set_archived([(group, LogIndex(40))].into(), BTreeSet::new());
        assert_eq!(purge_limits(), [Some(40), Some(40), None]);
        holds.set_archived([(group, LogIndex(40))].into(), [group].into());
        assert_eq!(purge_limits(), [Some(40), None, None]);
        let _pin = holds.pin(group, LogIndex(50));
        assert_eq!(purge_limits(), [Some(40), Some(50), None]);
    }
}
