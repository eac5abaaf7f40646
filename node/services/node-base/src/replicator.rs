//! The replicator that the product runs. The simulator runs the same code on another runtime.

use replication::{Replicator, TokioTypes};

/// The node's replicator, on the system's clock and network.
pub type NodeReplicator = Replicator<TokioTypes>;
