//! The faults that a round can inject.

use std::fmt;

use clap::ValueEnum;

/// The fault of a round. All but the first need `/dev/fuse` and root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, ValueEnum)]
pub enum FaultKind {
    /// Kill a node with SIGKILL, or every third time all nodes; written data survives
    Kill,
    /// Cut the power of a node, or every second time of all nodes; some or all unsynced data is lost
    PowerCut,
    /// Partition a node from the others, or every second time each node from every other
    Partition,
    /// Cut the link of a shelf, then restore it
    LinkCut,
    /// Make the link of a shelf unreliable for a while: it flips bits, flaps, or omits names or bytes
    LyingLink,
    /// For a while, make all calls or all syncs on a shelf hang, or make each slow
    Hang,
    /// Leave a shelf without free space for a while
    Full,
    /// For a while, deny writes to a shelf, or access to its files by name
    NoPermission,
    /// Flip a bit in a file of a shelf while its node is down, or many bits as they are written
    Rot,
}

impl FaultKind {
    /// All faults.
    pub const ALL: &[Self] = &[
        Self::Kill,
        Self::PowerCut,
        Self::Partition,
        Self::LinkCut,
        Self::LyingLink,
        Self::Hang,
        Self::Full,
        Self::NoPermission,
        Self::Rot,
    ];

    /// Every n-th injection of this fault hits all nodes at once, so that no group has a quorum. Returns n.
    pub(super) fn all_nodes_period(self) -> Option<u32> {
        match self {
            Self::Kill => Some(3),
            Self::PowerCut | Self::Partition => Some(2),
            Self::LinkCut | Self::LyingLink | Self::Hang | Self::Full | Self::NoPermission | Self::Rot => None,
        }
    }

    pub(super) fn needs_mounts(self) -> bool {
        !matches!(self, Self::Kill | Self::Partition)
    }
}

impl fmt::Display for FaultKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let value = self.to_possible_value();
        f.write_str(value.as_ref().map_or("", |value| value.get_name()))
    }
}
