//! The cluster state that a node passes to the planner.

use std::collections::BTreeMap;

use mail_model::ShelfId;

use crate::assignment::Groups;
use crate::room::Room;
use crate::scene::{PlacementView, Use};
use crate::spots::ShelfSite;

/// Where the replicas of a drained shelf may go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Drain {
    /// Only to equally safe shelves. Replicas stay until there is one.
    Safely,
    /// To the best available shelf, even if that reduces fault tolerance.
    AtAnyRisk,
}

/// The current condition of a shelf. The default is a healthy shelf.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Condition {
    /// The shelf is out of use, or its node does not answer.
    pub is_away: bool,
    /// The shelf should not lead.
    pub is_unfit: bool,
    /// Its free-space class.
    pub room: Room,
    /// Whether an administrator wants it empty.
    pub drain: Option<Drain>,
}

impl Condition {
    /// Classifies the shelf, ignoring its history.
    pub(crate) fn present_use(self) -> Use {
        match self.room {
            _ if self.drain == Some(Drain::Safely) => Use::Drained,
            _ if self.drain == Some(Drain::AtAnyRisk) => Use::DrainedAtAnyRisk,
            _ if self.is_away => Use::Closed,
            Room::Enough if self.is_unfit => Use::OnProbation,
            Room::Enough => Use::Open,
            Room::NoReplicas => Use::Closed,
            Room::NoLeaders | Room::NoGrowth | Room::Nothing => Use::Filling,
        }
    }
}

/// The cluster at one moment.
pub struct Situation<'a> {
    /// Every shelf, with its failure domains.
    pub spots: &'a [ShelfSite],
    /// Every replica.
    pub groups: &'a Groups,
    /// The condition of each shelf. A missing shelf accepts no replicas.
    pub shelves: BTreeMap<ShelfId, Condition>,
}

impl Situation<'_> {
    pub(crate) fn scene<'s>(&'s self, uses: &'s BTreeMap<ShelfId, Use>) -> PlacementView<'s> {
        PlacementView::new(self.spots, self.groups, uses)
    }
}
