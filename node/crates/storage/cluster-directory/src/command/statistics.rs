//! ReportTraffic: adds what one node has counted to the statistics of the current hour.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use mail_model::NodeId;
use minicbor::{Decode, Encode};
use placement::Usage;
use replication::{AppliedAt, KeyRange, ShelfError, StateTxn};

use super::ChangeReply;
use crate::limits::{QUEUE_LENGTH_TTL_MS, STATISTICS_HOURS};
use crate::record::{HourStatistics, Traffic};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Adds a node's counts. A repeated command counts twice.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ReportTraffic {
    /// The node.
    #[n(0)]
    pub node: NodeId,
    /// Its traffic since its last report.
    #[n(1)]
    pub traffic: Traffic,
    /// The length of the queues that it leads.
    #[n(2)]
    pub queued: u64,
}

impl ReportTraffic {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        if rows::node(txn, self.node)?.is_none() {
            return Err(Rejection::NoSuchNode { node: self.node }.into());
        }
        let hour = applied.log_time_ms / 3_600_000;
        let stored: Option<HourStatistics> = rows::read(txn, &key::statistics(hour))?;
        if stored.is_none() {
            delete_hours_before(txn, hour.saturating_sub(STATISTICS_HOURS))?;
        }
        let stored = stored.unwrap_or_default();
        let shelves = rows::read::<Usage>(txn, key::USAGE)?.unwrap_or_default().shelves;
        let statistics = HourStatistics {
            traffic: stored.traffic.plus(self.traffic),
            queued_max: stored
                .queued_max
                .max(self.update_queue_lengths(txn, applied.log_time_ms)?),
            used_bytes: sum(shelves.values().map(|shelf| shelf.used_bytes)),
            total_bytes: sum(shelves.values().map(|shelf| shelf.size_bytes)),
        };
        rows::write(txn, key::statistics(hour), &statistics);
        Ok(ChangeReply::Done)
    }

    /// Returns the length of all queues. The report of a node that has stopped expires, since others lead its queues now.
    fn update_queue_lengths(&self, txn: &mut StateTxn<'_>, now_ms: u64) -> Result<u64, ShelfError> {
        let mut lengths: BTreeMap<NodeId, (u64, u64)> = rows::read(txn, key::QUEUE_LENGTHS)?.unwrap_or_default();
        lengths.insert(self.node, (self.queued, now_ms));
        lengths.retain(|_, (length, at_ms)| *length > 0 && now_ms.saturating_sub(*at_ms) < QUEUE_LENGTH_TTL_MS);
        rows::write(txn, key::QUEUE_LENGTHS.to_vec(), &lengths);
        Ok(sum(lengths.values().map(|(length, _)| *length)))
    }
}

fn sum(values: impl Iterator<Item = u64>) -> u64 {
    values.fold(0, u64::saturating_add)
}

fn delete_hours_before(txn: &mut StateTxn<'_>, hour: u64) -> Result<(), ShelfError> {
    let mut old = Vec::new();
    txn.scan(&KeyRange::new(key::STATISTICS, key::statistics(hour)), &mut |row, _| {
        old.push(row.to_vec());
        ControlFlow::Continue(())
    })?;
    old.into_iter().for_each(|row| txn.delete(row));
    Ok(())
}
