//! Chooses the evidence for the guard of copies, `membership::guard`. The product has no switch for that guard, so the simulator
//! takes it out by giving it false evidence.

use mail_model::GroupId;
use placement::{Assignment, Evidence};
use replication::{BoxFuture, CopySurvey};

use super::cluster::Node;

/// Whether the guard of copies works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Guard {
    /// The guard asks the replicas.
    On,
    /// The guard is told that every replica in the directory answers and is complete.
    Off,
}

struct AssumedCopies;

impl CopySurvey for AssumedCopies {
    fn survey<'a>(&'a self, _: GroupId, rows: &'a [Assignment]) -> BoxFuture<'a, Evidence> {
        Box::pin(std::future::ready(Evidence::assumed(rows)))
    }
}

impl Guard {
    pub(super) fn survey(self, node: &Node) -> &dyn CopySurvey {
        match self {
            Self::On => node,
            Self::Off => &AssumedCopies,
        }
    }
}
