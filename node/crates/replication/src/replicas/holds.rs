//! Log retention holds for backups (DESIGN D31). They exist only in memory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use mail_model::{GroupId, LogIndex};
use placement::Room;

/// The log positions that backups still need, per group.
#[derive(Default)]
pub(crate) struct Holds(Mutex<Inner>);

#[derive(Default)]
struct Inner {
    /// Whether the node has yet to learn how far the groups are archived.
    holds_all: bool,
    archived: BTreeMap<GroupId, LogIndex>,
    /// The groups whose archive is lagging.
    late: BTreeSet<GroupId>,
    /// The states that are being copied from this node.
    pinned: Vec<(GroupId, Weak<LogIndex>)>,
}

impl Holds {
    /// Records how far each group is archived. Unlisted groups are not held.
    pub(crate) fn set_archived(&self, archived: BTreeMap<GroupId, LogIndex>, late: BTreeSet<GroupId>) {
        let mut inner = self.lock();
        (inner.archived, inner.late, inner.holds_all) = (archived, late, false);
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
    /// honours only backups that make progress, and one that accepts no mail honours none.
    pub(super) fn of(&self, group: GroupId, room: Room) -> Option<LogIndex> {
        let (inner, is_patient) = (self.lock(), room < Room::NoLeaders);
        let pins = inner.pinned.iter().filter(|(of, _)| *of == group);
        let pinned = pins.filter_map(|(_, pin)| pin.upgrade().map(|index| *index));
        let archived = inner.archived.get(&group).copied();
        pinned
            .chain(archived.filter(|_| is_patient || !inner.late.contains(&group)))
            .chain((inner.holds_all && is_patient).then_some(LogIndex(0)))
            .min()
            .filter(|_| room < Room::NoGrowth)
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shelf_that_fills_up_keeps_the_log_only_for_a_backup_that_moves_on() {
        let (holds, group) = (Holds::default(), GroupId(1));
        let rooms = [Room::NoReplicas, Room::NoLeaders, Room::NoGrowth];
        let held = || rooms.map(|room| holds.of(group, room).map(|index| index.0));
        holds.hold_all();
        assert_eq!(held(), [Some(0), None, None]);
        holds.set_archived([(group, LogIndex(40))].into(), BTreeSet::new());
        assert_eq!(held(), [Some(40), Some(40), None]);
        holds.set_archived([(group, LogIndex(40))].into(), [group].into());
        assert_eq!(held(), [Some(40), None, None]);
        let _pin = holds.pin(group, LogIndex(50));
        assert_eq!(held(), [Some(40), Some(50), None]);
    }
}
