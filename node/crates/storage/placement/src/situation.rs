//! The cluster state that a node passes to the planner.

use std::collections::BTreeMap;

use mail_model::ShelfId;

use crate::assignment::Groups;
use crate::capacity::Capacity;
use crate::domains::ShelfLocation;
use crate::free_space::FreeSpaceClass;
use crate::required_moves::{PlacementView, ShelfUse};
use crate::site_rule::SiteRule;

/// Where the replicas of a drained shelf may go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Drain {
    /// Only to equally safe shelves. Replicas stay until such a shelf is available.
    Safely,
    /// To the best available shelf, even if that reduces fault tolerance.
    AtAnyRisk,
}

/// The current condition of a shelf. The default is a healthy shelf.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ShelfCondition {
    /// The shelf is out of use, or its node does not answer.
    pub is_unavailable: bool,
    /// The shelf should not lead.
    pub is_unfit: bool,
    /// The shelf's free-space class.
    pub free_space: FreeSpaceClass,
    /// Set if an administrator is draining the shelf.
    pub drain: Option<Drain>,
}

impl ShelfCondition {
    /// Classifies the shelf, ignoring its history.
    pub(crate) fn current_use(self) -> ShelfUse {
        match self.free_space {
            _ if self.drain == Some(Drain::Safely) => ShelfUse::Drained,
            _ if self.drain == Some(Drain::AtAnyRisk) => ShelfUse::DrainedAtAnyRisk,
            _ if self.is_unavailable => ShelfUse::Closed,
            FreeSpaceClass::Enough if self.is_unfit => ShelfUse::OnProbation,
            FreeSpaceClass::Enough => ShelfUse::Open,
            FreeSpaceClass::NoReplicas => ShelfUse::NearlyFull,
            FreeSpaceClass::NoLeaders | FreeSpaceClass::NoGrowth | FreeSpaceClass::Nothing => ShelfUse::Filling,
        }
    }
}

/// The cluster at one moment.
pub struct PlannerInput<'a> {
    /// Every shelf, with its failure domains and the weight from [`Capacity::weigh`].
    pub sites: &'a [ShelfLocation],
    /// Every replica.
    pub groups: &'a Groups,
    /// The condition of each shelf. A missing shelf accepts no replicas.
    pub shelves: BTreeMap<ShelfId, ShelfCondition>,
    /// Sizes and classes.
    pub capacity: &'a Capacity,
}

impl PlannerInput<'_> {
    /// What the cluster's sites demand.
    #[must_use]
    pub fn site_rule(&self) -> SiteRule {
        SiteRule::new(self.sites, |shelf| self.shelves.get(&shelf)?.drain)
    }

    /// The view in which moves are planned, given what each shelf may be used for.
    pub fn view<'s>(&'s self, uses: &'s BTreeMap<ShelfId, ShelfUse>) -> PlacementView<'s> {
        PlacementView::new(self.sites, self.groups, uses, self.capacity)
    }
}
