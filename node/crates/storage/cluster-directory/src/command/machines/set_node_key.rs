//! SetNodeKey: a node registers its first key, a renewed key, or the key of a new certificate from the CA.
//!
//! Invariant: a node's key is only replaced by a later key, and only by a sender that knows the current key.

use mail_model::NodeId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, existing_node, load_topology, record_change};
use crate::command::ensure_node_keys_level;
use crate::record::{Node, NodeKey};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Sets the valid key of a node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetNodeKey {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// The key that the node's row is expected to contain.
    #[n(1)]
    pub replaces: Option<NodeKey>,
    /// The new key.
    #[n(2)]
    pub key: NodeKey,
}

impl SetNodeKey {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        ensure_node_keys_level(applied)?;
        let topology = load_topology(txn, applied)?;
        let record = existing_node(&topology, self.node)?;
        if record.key == Some(self.key) {
            return Ok(ChangeReply::Done);
        }
        let rank = |key: NodeKey| (key.admission, key.renewals);
        if record.key != self.replaces || record.key.is_some_and(|old| rank(old) >= rank(self.key)) {
            return Err(Rejection::KeysChanged.into());
        }
        let record = Node {
            key: Some(self.key),
            ..record.clone()
        };
        rows::write(txn, key::node(self.node), &record);
        Ok(record_change(txn, &topology))
    }
}
