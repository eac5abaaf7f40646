//! Claims on rows of the outbound queue (DESIGN D28): a node acquires them, renews them, or releases them all.
//!
//! Invariant: a row has at most one claim. It can be claimed again only after that claim expires or its holder releases it.

use mail_model::{Level, LogIndex, NodeId};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::limits::{CLAIM_LEASE_MS, OUTBOUND_ROWS_PER_COMMAND};
use crate::record::{Claim, OutboundRowId, OutboundSummary, SubQueue};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::OutboundTxn;

/// Claims the rows of one sub-queue that are due, the earliest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ClaimOutbound {
    /// The claiming node.
    #[n(0)]
    pub node: NodeId,
    /// The sub-queue to claim from.
    #[n(1)]
    pub sub_queue: SubQueue,
    /// Failover: the sub-queue is assigned to another node, which is not serving it.
    #[n(2)]
    pub is_failover: bool,
    /// The maximum total number of recipients in the claimed rows; at most [`OUTBOUND_ROWS_PER_COMMAND`].
    #[n(3)]
    pub recipients_max: u32,
}

/// The claimed rows. The log index of the entry identifies the claims.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ClaimedRows {
    /// The rows.
    #[n(0)]
    pub ids: Vec<OutboundRowId>,
    /// The summary of the queue after the claim.
    #[n(1)]
    pub summary: OutboundSummary,
}

impl GroupCommand for ClaimOutbound {
    type Reply = ClaimedRows;

    fn level(&self) -> Level {
        Level::OUTBOUND_MAIL
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<ClaimedRows, Failure> {
        let mut recipients_left = self.recipients_max as usize;
        if recipients_left > OUTBOUND_ROWS_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let (now_ms, entry) = (buffer.now_ms(), buffer.index());
        let mut queue = OutboundTxn::begin(buffer)?;
        let row_ids = queue.process_sub_queue(self.sub_queue, now_ms, recipients_left, |row| {
            let Some(remaining) = recipients_left.checked_sub(row.recipients.len()) else {
                return false;
            };
            recipients_left = remaining;
            row.claim = Some(Claim {
                node: self.node,
                entry,
                until_ms: now_ms.saturating_add(CLAIM_LEASE_MS),
                purpose: row.purpose(now_ms),
            });
            true
        })?;
        if !self.is_failover {
            queue.mark_served(self.sub_queue);
        }
        let summary = queue.finish()?;
        Ok(ClaimedRows { ids: row_ids, summary })
    }
}

/// Extends the expiry time of claims.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RenewClaims {
    /// Rows, each with the entry that granted its claim; at most [`OUTBOUND_ROWS_PER_COMMAND`].
    #[n(0)]
    pub claims: Vec<(OutboundRowId, LogIndex)>,
}

impl GroupCommand for RenewClaims {
    /// For each claim, whether it was renewed. Renewal fails if the claim is lost or an administrator has stopped the row.
    type Reply = Vec<bool>;

    fn level(&self) -> Level {
        Level::OUTBOUND_MAIL
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Vec<bool>, Failure> {
        if self.claims.len() > OUTBOUND_ROWS_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let until_ms = buffer.now_ms().saturating_add(CLAIM_LEASE_MS);
        let mut queue = OutboundTxn::begin(buffer)?;
        let mut renewed = Vec::with_capacity(self.claims.len());
        for (row_id, entry) in &self.claims {
            let is_renewed = queue.change(*row_id, |row| {
                let is_active = row.is_active();
                let claim = row.claim.as_mut().filter(|claim| claim.entry == *entry && is_active);
                claim.map(|claim| claim.until_ms = until_ms).is_some()
            })?;
            renewed.push(is_renewed == Some(true));
        }
        queue.finish()?;
        Ok(renewed)
    }
}

/// Releases the claims of a node that is shutting down or has just started, and is therefore not processing any claimed row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReleaseClaims {
    /// The holder.
    #[n(0)]
    pub node: NodeId,
}

impl GroupCommand for ReleaseClaims {
    /// Whether the node has further claims.
    type Reply = bool;

    fn level(&self) -> Level {
        Level::OUTBOUND_MAIL
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        let sub_queue = SubQueue::ClaimedBy(self.node);
        let mut queue = OutboundTxn::begin(buffer)?;
        queue.process_sub_queue(sub_queue, u64::MAX, OUTBOUND_ROWS_PER_COMMAND, |row| {
            row.claim.take().is_some()
        })?;
        Ok(queue.finish()?.sub_queue(sub_queue).is_some())
    }
}
