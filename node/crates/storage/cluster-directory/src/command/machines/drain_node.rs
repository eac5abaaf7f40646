//! DrainNode: drains all shelves of a node in one step, so that no replica moves between shelves of that node.

use mail_model::NodeId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, existing_node, load_topology, shelves_of};
use crate::command::DrainShelf;
use crate::rejection::CommandError;

/// A [`DrainShelf`] for each shelf of a node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct DrainNode {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// `true` starts the drain, `false` cancels it.
    #[n(1)]
    pub drained: bool,
    /// Whether the node's replicas may move to shelves where they are less safe.
    #[n(2)]
    pub accept_risk: bool,
}

impl DrainNode {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        let topology = load_topology(txn, applied)?;
        existing_node(&topology, self.node)?;
        for info in shelves_of(&topology, self.node) {
            let drain = DrainShelf {
                shelf: info.id,
                drained: self.drained,
                accept_risk: self.accept_risk,
            };
            drain.apply(txn, applied)?;
        }
        Ok(ChangeReply::Done)
    }
}
