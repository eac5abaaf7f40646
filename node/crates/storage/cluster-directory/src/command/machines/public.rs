//! SetPublicEndpoints: a node reports its public addresses. SetFloatingHolder: the floating addresses fail over to another
//! holder, or to none.
//!
//! Invariant: of two senders that have read the same floating-address term, only one succeeds.

use mail_model::NodeId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, ensure_at_most, existing_node, load_topology};
use crate::command::ensure_one_name_level;
use crate::limits::PUBLIC_ENTRIES_MAX;
use crate::record::{FloatingTerm, Node, PublicEndpoints};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Records the addresses and ports at which clients reach a node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetPublicEndpoints {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// The endpoints derived from the node's own cluster file.
    #[n(1)]
    pub public: PublicEndpoints,
}

impl SetPublicEndpoints {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        ensure_one_name_level(applied)?;
        let topology = load_topology(txn, applied)?;
        let old = existing_node(&topology, self.node)?;
        let entries = self.public.addresses.len() + self.public.ports.len();
        ensure_at_most("public addresses and ports of a node", entries, PUBLIC_ENTRIES_MAX)?;
        let record = Node {
            public_endpoints: Some(self.public.clone()),
            ..old.clone()
        };
        if record != *old {
            rows::write(txn, key::node(self.node), &record);
        }
        Ok(ChangeReply::Done)
    }
}

/// Begins the next term of the floating addresses.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetFloatingHolder {
    /// The new term, which must directly follow the term that the sender has read.
    #[n(0)]
    pub next: FloatingTerm,
}

impl SetFloatingHolder {
    pub(in crate::command) fn apply(
        &self,
        txn: &mut StateTxn<'_>,
        applied: &AppliedAt,
    ) -> Result<ChangeReply, CommandError> {
        ensure_one_name_level(applied)?;
        let topology = load_topology(txn, applied)?;
        if let Some(holder) = self.next.holder {
            existing_node(&topology, holder)?;
        }
        let current = topology.floating_term.unwrap_or_default();
        if current == self.next {
            return Ok(ChangeReply::Done);
        }
        if self.next.number.checked_sub(1) != Some(current.number) {
            return Err(Rejection::FloatingTermChanged.into());
        }
        rows::write(txn, key::FLOATING_TERM.to_vec(), &self.next);
        Ok(ChangeReply::Done)
    }
}
