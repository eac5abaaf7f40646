//! SetPublicEndpoints: a node reports its public addresses. SetFloatingHolder: the floating addresses fail over to another
//! holder, or to none.
//!
//! Invariant: of two senders that have read the same floating-address term, only one succeeds.

use mail_model::NodeId;
use minicbor::{Decode, Encode};
use replication::{AppliedAt, StateTxn};

use super::{ChangeReply, before, ensure_at_most, existing};
use crate::command::ensure_one_name;
use crate::limits::PUBLIC_ENTRIES_MAX;
use crate::record::{Node, Public, Turn};
use crate::rejection::{Refused, Rejection};
use crate::{key, rows};

/// Records the addresses and ports at which clients reach a node.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetPublic {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// The values derived from its own cluster file.
    #[n(1)]
    pub public: Public,
}

impl SetPublic {
    pub(in crate::command) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, Refused> {
        ensure_one_name(at)?;
        let topology = before(txn, at)?;
        let old = existing(&topology, self.node)?;
        let entries = self.public.addresses.len() + self.public.ports.len();
        ensure_at_most("public addresses and ports of a node", entries, PUBLIC_ENTRIES_MAX)?;
        let record = Node {
            public: Some(self.public.clone()),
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
pub struct PassTurn {
    /// The term after the one that the sender has read.
    #[n(0)]
    pub next: Turn,
}

impl PassTurn {
    pub(in crate::command) fn apply(&self, txn: &mut StateTxn<'_>, at: &AppliedAt) -> Result<ChangeReply, Refused> {
        ensure_one_name(at)?;
        let topology = before(txn, at)?;
        if let Some(holder) = self.next.holder {
            existing(&topology, holder)?;
        }
        let present = topology.turn.unwrap_or_default();
        if present == self.next {
            return Ok(ChangeReply::Done);
        }
        if self.next.number.checked_sub(1) != Some(present.number) {
            return Err(Rejection::TurnPassed.into());
        }
        rows::write(txn, key::TURN.to_vec(), &self.next);
        Ok(ChangeReply::Done)
    }
}
