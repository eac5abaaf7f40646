//! When the indexer makes a pass over accounts, and over which.
//!
//! Invariant: a pass over all groups begins at least every [`PASS_INTERVAL`], whatever other passes there are.

use std::collections::{BTreeSet, HashMap};

use mail_model::{GroupId, ShelfId};
use mailbox::index::AccountKey;
use tokio::time::Instant;

use crate::Depth;
use crate::limits::PASS_INTERVAL;

/// Each shelf in use, whether its index may grow, and the groups that have a voter on it.
pub(crate) type Placement = Vec<(ShelfId, bool, BTreeSet<GroupId>)>;

/// The groups whose accounts a pass examines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Scope {
    /// Every group.
    All,
    /// Only these groups.
    Groups(BTreeSet<GroupId>),
}

impl Scope {
    /// The groups whose files may have to be built, moved or deleted after a change of the placement.
    pub fn between(old: &Placement, new: &Placement) -> Self {
        let mut groups = BTreeSet::new();
        for ((old_shelf, grew, old_groups), (shelf, grows, new_groups)) in old.iter().zip(new) {
            if (old_shelf, grew) != (shelf, grows) {
                return Self::All;
            }
            groups.extend(old_groups.symmetric_difference(new_groups).copied());
        }
        if old.len() == new.len() {
            Self::Groups(groups)
        } else {
            Self::All
        }
    }

    pub(crate) fn contains(&self, group: GroupId) -> bool {
        match self {
            Self::All => true,
            Self::Groups(groups) => groups.contains(&group),
        }
    }

    fn union(self, other: Self) -> Self {
        match (self, other) {
            (Self::Groups(mut groups), Self::Groups(more)) => {
                groups.extend(more);
                Self::Groups(groups)
            }
            (Self::All, _) | (_, Self::All) => Self::All,
        }
    }
}

/// The schedule of the passes.
#[derive(Default)]
pub struct Passes {
    /// When the next pass begins early, with its depth and scope.
    requested: Option<(Instant, Depth, Scope)>,
    /// Whether the accounts of a pass are being queued.
    pub(crate) is_queueing: bool,
    /// When the last pass over all groups began.
    last_begun: Option<Instant>,
    /// Since when there have been purges to do.
    pub(crate) purging_since: Option<Instant>,
    /// The size at the last pass of each account that has too little mail for a file. A pass skips it while it has that size
    /// and no files, since there is nothing to purge.
    pub(crate) small_accounts: HashMap<AccountKey, u64>,
}

impl Passes {
    /// Whether a pass is requested, or its accounts are being queued.
    pub(crate) fn is_pending(&self) -> bool {
        self.requested.is_some() || self.is_queueing
    }

    /// Requests a pass at this time. It includes the pass that was requested before.
    pub fn request(&mut self, at: Instant, depth: Depth, scope: Scope) {
        self.requested = Some(match self.requested.take() {
            Some((_, earlier_depth, earlier_scope)) => (at, earlier_depth.max(depth), earlier_scope.union(scope)),
            None => (at, depth, scope),
        });
    }

    /// Begins the pass that is due, if any.
    pub fn take_due(&mut self, now: Instant) -> Option<(Depth, Scope)> {
        // Shelves that keep changing do not postpone the regular pass.
        if now >= *self.last_begun.get_or_insert(now) + PASS_INTERVAL {
            self.request(now, Depth::Purge, Scope::All);
        }
        let (_, depth, scope) = self.requested.take_if(|(at, ..)| *at <= now)?;
        if scope == Scope::All {
            self.last_begun = Some(now);
        }
        self.is_queueing = true;
        Some((depth, scope))
    }
}
