//! Reports to the groups which shelves of this node should not lead, and which are low on space.

use std::collections::BTreeMap;

use mail_model::ShelfId;
use node_base::replicator::NodeReplicator;
use parking_lot::{Mutex, MutexGuard};
use replication::FreeSpaceClass;

use super::health::State;

/// The shelf states that the groups see. Shared by the supervisors of all shelves.
pub(super) struct ShelfConditions {
    replicator: NodeReplicator,
    shelves: Mutex<BTreeMap<ShelfId, ShelfCondition>>,
}

/// The part of a shelf's state that matters to groups.
#[derive(Clone, Copy)]
struct ShelfCondition {
    state: State,
    free_space: FreeSpaceClass,
    /// Whether an administrator has asked to drain the shelf.
    is_drained: bool,
}

impl ShelfConditions {
    pub(super) fn new(replicator: NodeReplicator) -> Self {
        let shelves = Mutex::default();
        Self { replicator, shelves }
    }

    /// Publishes the current state of a shelf.
    pub(super) fn update(&self, shelf: ShelfId, state: State, free_space: FreeSpaceClass) {
        self.change(shelf, |condition| {
            (condition.state, condition.free_space) = (state, free_space)
        });
    }

    /// Sets whether a shelf is drained.
    pub(super) fn set_drained(&self, shelf: ShelfId, is_drained: bool) {
        if self.is_drained(shelf) != is_drained {
            self.change(shelf, |condition| condition.is_drained = is_drained);
        }
    }

    /// Whether a shelf is drained.
    pub(super) fn is_drained(&self, shelf: ShelfId) -> bool {
        self.lock().get(&shelf).is_some_and(|condition| condition.is_drained)
    }

    /// Stops reporting a shelf to the groups.
    pub(super) fn forget(&self, shelf: ShelfId) {
        let mut shelves = self.lock();
        shelves.remove(&shelf);
        self.publish(&shelves);
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<ShelfId, ShelfCondition>> {
        self.shelves.lock()
    }

    fn change(&self, shelf: ShelfId, change: impl FnOnce(&mut ShelfCondition)) {
        // Publish under the lock, so that an older state cannot overwrite a newer one.
        let mut shelves = self.lock();
        change(shelves.entry(shelf).or_insert(ShelfCondition {
            state: State::Starting,
            free_space: FreeSpaceClass::Enough,
            is_drained: false,
        }));
        self.publish(&shelves);
    }

    fn publish(&self, shelves: &BTreeMap<ShelfId, ShelfCondition>) {
        let low_space = shelves
            .iter()
            .filter(|(_, condition)| condition.free_space > FreeSpaceClass::Enough);
        self.replicator.set_low_space_shelves(
            low_space
                .map(|(shelf, condition)| (*shelf, condition.free_space))
                .collect(),
        );
        let unfit = shelves.iter().filter(|(_, condition)| condition.is_unfit_to_lead());
        self.replicator
            .set_unfit_shelves(unfit.map(|(shelf, _)| *shelf).collect());
    }
}

impl ShelfCondition {
    fn is_unfit_to_lead(self) -> bool {
        self.state != State::Healthy || self.free_space >= FreeSpaceClass::NoLeaders || self.is_drained
    }
}
