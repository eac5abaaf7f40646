//! The layouts and disasters that the runs take in turn.

use crate::campaign::limits::{ACCOUNTS, CARELESS_GROUPS, DISASTER_ACCOUNTS, NODES, SINGLE_NODE_SHELVES};
use crate::campaign::shape_of;
use crate::process::Shape;

/// The layout of a run, and whether it loses its primary site.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scenario {
    /// One site with this many nodes.
    OneSite(u16),
    /// Three sites with one node each.
    Stretched,
    /// A primary site and a standby with one node each. The standby is not promoted.
    Standby,
    /// The same layout, but the standby is promoted. Such a run has one round.
    Disaster(PrimaryLoss),
}

/// How the primary site is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PrimaryLoss {
    /// The standby has all mail, and the old site returns.
    WithoutLag,
    /// The standby lacks the last mail, and the old site returns.
    WithLag,
    /// The standby lacks the last mail, and the old site never returns.
    Destroyed,
}

impl Scenario {
    /// Consecutive seeds take all scenarios in turn. `nodes` applies only to a cluster at one site.
    #[must_use]
    pub fn of_seed(seed: u64, nodes: u16) -> Self {
        match seed % 6 {
            1 => Self::OneSite(nodes),
            2 => Self::Stretched,
            3 => Self::Standby,
            4 => Self::Disaster(PrimaryLoss::WithoutLag),
            5 => Self::Disaster(PrimaryLoss::WithLag),
            _ => Self::Disaster(PrimaryLoss::Destroyed),
        }
    }

    pub(super) fn has_standby(self) -> bool {
        matches!(self, Self::Standby | Self::Disaster(_))
    }

    pub(super) fn shape(self) -> Shape {
        let groups = CARELESS_GROUPS;
        match self {
            Self::OneSite(nodes) => Shape {
                groups,
                ..shape_of(nodes)
            },
            Self::Stretched => Self::OneSite(NODES).shape(),
            Self::Standby | Self::Disaster(_) => Shape {
                nodes: 2,
                shelves: SINGLE_NODE_SHELVES,
                groups,
                accounts: ACCOUNTS + DISASTER_ACCOUNTS,
            },
        }
    }

    pub(super) fn sites(self) -> u16 {
        match self {
            Self::OneSite(_) => 1,
            Self::Stretched => 3,
            Self::Standby | Self::Disaster(_) => 2,
        }
    }
}
