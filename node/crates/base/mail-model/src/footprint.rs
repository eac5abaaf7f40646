//! What an unfinished message costs, for the budgets that limit uploads.

/// The resources that a message uses before it is stored in a mailbox.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Footprint {
    /// Memory of this node.
    pub memory_bytes: u64,
    /// Uploaded bytes before compression, counted once for each group.
    pub disk_bytes: u64,
}
