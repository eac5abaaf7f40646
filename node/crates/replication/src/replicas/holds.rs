//! Where backups hold the logs of groups (DESIGN D31). It is in memory only; `retention.rs` says how long a hold counts.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use mail_model::{GroupId, LogIndex};

/// See the module.
#[derive(Default)]
pub(crate) struct Holds(Mutex<Inner>);

#[derive(Default)]
struct Inner {
    /// Whether the node has yet to learn how far the groups are archived.
    holds_all: bool,
    archived: BTreeMap<GroupId, LogIndex>,
    /// The states that are being copied from this node.
    pinned: Vec<(GroupId, Weak<LogIndex>)>,
}

impl Holds {
    /// Takes note of how far each group is archived. A group that is not named is not held.
    pub(crate) fn set_archived(&self, archived: BTreeMap<GroupId, LogIndex>) {
        let mut inner = self.lock();
        (inner.archived, inner.holds_all) = (archived, false);
    }

    /// Holds every log from its start, until [`Holds::set_archived`].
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

    /// The last entry of a group that no backup needs, if one needs any.
    pub(super) fn of(&self, group: GroupId) -> Option<LogIndex> {
        let inner = self.lock();
        let pins = inner.pinned.iter().filter(|(of, _)| *of == group);
        let pinned = pins.filter_map(|(_, pin)| pin.upgrade().map(|index| *index));
        let archived = inner.archived.get(&group).copied();
        pinned
            .chain(archived)
            .chain(inner.holds_all.then_some(LogIndex(0)))
            .min()
    }

    fn lock(&self) -> MutexGuard<'_, Inner> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
