//! The shelves that hold the index, and the choice of one for each account.
//!
//! The files of an account stay on their shelf as long as that shelf is in use and no other local shelf is a better place.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster_config::admin::{IndexShelfRow, IndexShelfState, ShelfState};
use mail_model::{GroupId, ShelfId};
use mailbox::index::{AccountKey, IndexShelf};
use membership::context::NodeContext;
use membership::shelves::DerivedSpace;

use crate::limits::UNUSED_FILES_TTL;

/// A shelf of this node.
#[derive(Clone)]
pub(crate) struct LocalShelf {
    pub(crate) id: ShelfId,
    name: String,
    pub(crate) files: Arc<IndexShelf>,
    is_in_use: bool,
    is_drained: bool,
    /// Closed for lack of space.
    is_full: bool,
    pub(crate) space: DerivedSpace,
    /// The mail groups that have a running voter on it.
    pub(crate) groups: BTreeSet<GroupId>,
}

/// The shelves of this node at one moment.
#[derive(Clone, Default)]
pub(crate) struct LocalShelves(Vec<LocalShelf>);

impl LocalShelves {
    /// Reads the state of the shelves. A shelf that is in `self` keeps its [`IndexShelf`], which knows its hanging calls.
    pub(crate) fn refreshed(&self, local: &NodeContext) -> Self {
        let replicas = local.replicator.status();
        let voters = replicas
            .iter()
            .filter(|status| status.votes && status.group != GroupId::SYSTEM);
        let voters = Vec::from_iter(voters.filter_map(|status| {
            let (_, place, _) = status.members.iter().find(|(replica, ..)| *replica == status.replica)?;
            Some((place.shelf, status.group))
        }));
        let shelves = local.shelves.iter().map(|shelf| {
            let (known, status) = (self.0.iter().find(|known| known.id == shelf.id), shelf.snapshot());
            let is_full = shelf.row(false).state == ShelfState::Full;
            let previous = known
                .filter(|known| known.is_in_use)
                .map_or(DerivedSpace::Grow, |known| known.space);
            let space = previous.next_for_shelf(&status, local.config.limits.shelf_full_percent);
            LocalShelf {
                id: shelf.id,
                name: shelf.name.clone(),
                files: known.map_or_else(|| IndexShelf::new(shelf.database_dir()), |known| known.files.clone()),
                is_in_use: shelf.is_in_use(),
                is_drained: shelf.is_drained(),
                is_full,
                space: if local.config.search_index && !is_full {
                    space
                } else {
                    DerivedSpace::Delete
                },
                groups: voters
                    .iter()
                    .filter(|(id, _)| *id == shelf.id)
                    .map(|(_, group)| *group)
                    .collect(),
            }
        });
        Self(shelves.collect())
    }

    pub(crate) fn in_use(&self) -> impl Iterator<Item = &LocalShelf> + Clone {
        self.0.iter().filter(|shelf| shelf.is_in_use)
    }

    /// The shelves whose files may be deleted.
    pub(crate) fn accessible(&self) -> impl Iterator<Item = &LocalShelf> {
        self.0.iter().filter(|shelf| shelf.is_in_use || shelf.is_full)
    }

    pub(crate) fn has_replica(&self, group: GroupId) -> bool {
        self.in_use().any(|shelf| shelf.groups.contains(&group))
    }

    /// The shelf that has the files of an account, or else the best one for them.
    pub(crate) fn choose(&self, account: AccountKey) -> Option<&LocalShelf> {
        let current = self.in_use().find(|shelf| shelf.files.account(account).is_some());
        current.or_else(|| {
            let suitable = self
                .in_use()
                .filter(|shelf| shelf.space == DerivedSpace::Grow && self.suits(shelf, account.group));
            let suitable = Vec::from_iter(suitable);
            suitable
                .get(account.account.0.checked_rem(suitable.len() as u64)? as usize)
                .copied()
        })
    }

    fn suits(&self, shelf: &LocalShelf, group: GroupId) -> bool {
        shelf.groups.contains(&group) || !shelf.is_drained && !self.has_replica(group)
    }

    /// Whether the files that `shelf` has of an account are to be deleted.
    pub(crate) fn is_misplaced(&self, shelf: &LocalShelf, account: AccountKey) -> bool {
        let is_unused = shelf
            .files
            .account(account)
            .is_some_and(|files| files.used.elapsed() > UNUSED_FILES_TTL);
        let is_duplicate = self.choose(account).is_some_and(|chosen| chosen.id != shelf.id);
        is_duplicate || !self.suits(shelf, account.group) || is_unused && !shelf.groups.contains(&account.group)
    }

    pub(crate) fn rows(&self) -> Vec<IndexShelfRow> {
        let row = |shelf: &LocalShelf| {
            let (accounts, bytes) = shelf.files.totals();
            let state = match shelf.space {
                _ if shelf.files.is_stalled() => IndexShelfState::Stalled,
                DerivedSpace::Grow => IndexShelfState::Ready,
                DerivedSpace::Keep => IndexShelfState::LowSpace,
                DerivedSpace::Delete => IndexShelfState::Dropped,
            };
            let shelf = shelf.name.clone();
            IndexShelfRow {
                shelf,
                state,
                accounts,
                bytes,
            }
        };
        self.in_use().map(row).collect()
    }
}
