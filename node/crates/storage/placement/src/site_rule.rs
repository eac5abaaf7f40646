//! Which shelf may take a voter or a learner, as far as sites decide that: invariant 1 of `docs/developer/sites.md`, and the roles.
//!
//! Invariants
//! - A voter is placed only at an active site, and nothing is placed at a former primary.
//! - With three active sites or more, no site gets the majority of a group's voters. A site counts however long it is down. It
//!   stops counting when an administrator drains all its shelves and accepts the risk, or removes its nodes.

use std::collections::BTreeMap;

use mail_model::{GroupId, ShelfId};

use crate::assignment::Assignment;
use crate::domains::ShelfLocation;
use crate::limits::STRETCHED_SITES_MIN;
use crate::site::SiteRole;
use crate::situation::Drain;

/// What a shelf is asked to take.
#[derive(Clone, Copy, Debug)]
pub enum SeatKind<'a> {
    /// A voter.
    Voter {
        /// The shelves of the group's other voters, lost ones included.
        others: &'a [&'a ShelfLocation],
        /// The number of voters that the group will have.
        total: usize,
    },
    /// The learner that a mail group keeps at the standby site.
    StandbyLearner,
    /// Any other learner.
    Learner,
}

/// What the sites of a cluster demand. Without sites it allows everything.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SiteRule {
    is_stretched: bool,
}

impl SiteRule {
    /// The rule for a cluster with these shelves. `drain_of` says whether a shelf is drained.
    #[must_use]
    pub fn new(shelves: &[ShelfLocation], drain_of: impl Fn(ShelfId) -> Option<Drain>) -> Self {
        let mut drains: BTreeMap<&str, Vec<Option<Drain>>> = BTreeMap::new();
        for shelf in shelves.iter().filter(|shelf| shelf.is_active()) {
            let Some(name) = shelf.site_name() else {
                return Self::default();
            };
            drains.entry(name).or_default().push(drain_of(shelf.shelf));
        }
        let drained_sites = Vec::from_iter(drains.values().filter(|site| site.iter().all(Option::is_some)));
        let is_risk_accepted = drained_sites.iter().any(|site| site.contains(&Some(Drain::AtAnyRisk)));
        let given_up = if is_risk_accepted { drained_sites.len() } else { 0 };
        Self {
            is_stretched: drains.len() - given_up >= STRETCHED_SITES_MIN,
        }
    }

    /// Whether no site may get a group's majority.
    #[must_use]
    pub fn is_stretched(self) -> bool {
        self.is_stretched
    }

    /// Whether `shelf` may take such a replica.
    #[must_use]
    pub fn allows(self, shelf: &ShelfLocation, seat: SeatKind<'_>) -> bool {
        match seat {
            SeatKind::Voter { others, total } => {
                let at_site = || others.iter().filter(|other| other.shares_site_with(shelf)).count();
                // A single voter is a majority wherever it is.
                shelf.is_active() && (!self.is_stretched || at_site() < (total / 2).max(1))
            }
            SeatKind::StandbyLearner => shelf.role() == SiteRole::Standby,
            SeatKind::Learner => shelf.role() != SiteRole::Former,
        }
    }
}

/// The role of each shelf's site. Empty unless a site is the standby or a former primary.
pub(crate) struct ShelfRoles(BTreeMap<ShelfId, SiteRole>);

impl ShelfRoles {
    pub(crate) fn new(shelves: &[ShelfLocation]) -> Self {
        let has_primary = !shelves.iter().all(ShelfLocation::is_active);
        let shelves = shelves.iter().filter(|_| has_primary);
        Self(shelves.map(|shelf| (shelf.shelf, shelf.role())).collect())
    }

    /// Whether one site is the primary, because the other is not active.
    pub(crate) fn has_primary(&self) -> bool {
        !self.0.is_empty()
    }

    /// Whether voters belong on this shelf.
    pub(crate) fn is_active(&self, shelf: ShelfId) -> bool {
        self.0.get(&shelf).is_none_or(|role| *role == SiteRole::Active)
    }

    /// The role of a replica's site. If its shelf was removed, a mail group's learner counts as that of the standby.
    pub(crate) fn of(&self, row: &Assignment) -> SiteRole {
        let has_standby = || self.0.values().any(|role| *role == SiteRole::Standby);
        match self.0.get(&row.place.shelf) {
            Some(role) => *role,
            None if !row.votes && row.group != GroupId::SYSTEM && has_standby() => SiteRole::Standby,
            None => SiteRole::Active,
        }
    }

    /// Whether a replica is a learner outside the primary site. The primary never waits for such a replica.
    pub(crate) fn is_remote_learner(&self, row: &Assignment) -> bool {
        !row.votes && self.of(row) != SiteRole::Active
    }
}

#[cfg(test)]
mod tests;
