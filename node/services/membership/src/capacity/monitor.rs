//! The worker that records measurements and warns about space and classes, while its node leads the system group.

use std::collections::BTreeSet;
use std::time::Instant;

use cluster_config::admin::CapacityWarning;
use cluster_config::limits::SHELF_WEIGHT_DEFAULT;
use cluster_directory::{Growth, Read, RecordUsage, Topology};
use futures::future::BoxFuture;
use mail_model::{GroupId, Level, ShelfId};
use node_base::clock::now_ms;
use node_base::worker::Worker;
use placement::{Groups, PlannerInput, Usage, seats};
use replication::GroupClient;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::{Meter, report, with_planner_input};
use crate::limits::{CAPACITY_CHECK_INTERVAL, MEASUREMENT_INTERVAL, MEASUREMENT_INTERVAL_MIN};

/// Keeps the directory's measurement recent.
pub struct CapacityMonitor {
    /// Takes the measurements.
    pub meter: Meter,
    /// Publishes the warnings, for the node's report.
    pub warnings: watch::Sender<Vec<CapacityWarning>>,
}

/// When this node last measured. The time in the directory is that of the log, which may differ from this node's clock.
struct Schedule {
    last_attempt: Option<Instant>,
    /// At first, the start of the node.
    last_success: Instant,
    /// The need for repairs at that time.
    repairs: Option<Repairs>,
}

/// The shelves that are unavailable, and all replicas, while any replica is lost or unreachable. The planner decides by the recorded
/// sizes where those fit, so each change of this is a reason to measure.
type Repairs = (BTreeSet<ShelfId>, Groups);

fn repairs(input: &PlannerInput<'_>) -> Option<Repairs> {
    let unavailable = input.shelves.iter().filter(|(_, condition)| condition.is_unavailable);
    let unavailable = BTreeSet::from_iter(unavailable.map(|(shelf, _)| *shelf));
    let has_lost = (input.groups.iter()).any(|(group, rows)| seats(rows, *group).iter().any(|seat| seat.retired));
    (has_lost || !unavailable.is_empty()).then(|| (unavailable, input.groups.clone()))
}

impl Worker for CapacityMonitor {
    const NAME: &'static str = "capacity-monitor";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let node = &self.meter.reports.node;
            let mut schedule = Schedule {
                last_attempt: None,
                last_success: node.started,
                repairs: None,
            };
            loop {
                sleep(CAPACITY_CHECK_INTERVAL).await;
                if !node.replicator.leads(GroupId::SYSTEM) || !node.machines.has_reached(Level::CAPACITY) {
                    self.warnings.send_replace(Vec::new());
                } else if let Err(error) = self.check(&mut schedule).await {
                    tracing::debug!(%error, "failed to measure the cluster, will retry");
                }
            }
        })
    }
}

impl CapacityMonitor {
    async fn check(&self, schedule: &mut Schedule) -> anyhow::Result<()> {
        let Some(topology) = self.meter.directory.shared_topology(Read::Local).await? else {
            return Ok(());
        };
        let is_old = schedule.last_success.elapsed() >= MEASUREMENT_INTERVAL;
        // The rebuild starts as soon as a measurement shows that space was freed.
        let lacks_space = |warning: &CapacityWarning| matches!(warning, CapacityWarning::NoSpaceForRebuild { .. });
        let is_rebuild_waiting = self.warnings.borrow().iter().any(lacks_space);
        let repairs = with_planner_input(&self.meter.reports.node, &topology, repairs);
        let has_new_repairs = repairs.is_some() && repairs != schedule.repairs;
        let is_due =
            is_old || is_rebuild_waiting || has_new_repairs || self.has_shelf_without_share(&topology.capacity.usage);
        if is_due && (schedule.last_attempt).is_none_or(|attempt| attempt.elapsed() >= MEASUREMENT_INTERVAL_MIN) {
            schedule.last_attempt = Some(Instant::now());
            Box::pin(self.measure(&topology)).await?;
            (schedule.last_success, schedule.repairs) = (Instant::now(), repairs);
        }
        let node = self.meter.reports.node.clone();
        let report = spawn_blocking(move || report(&node, &topology, &Growth::default())).await?;
        self.warnings.send_replace(report.warnings);
        Ok(())
    }

    async fn measure(&self, topology: &Topology) -> anyhow::Result<()> {
        let usage = self.meter.measure(topology).await?.usage;
        if usage.is_worth_recording(&topology.capacity.usage, now_ms()) {
            self.meter.directory.change(RecordUsage { usage }).await?;
        }
        Ok(())
    }

    /// Whether a shelf is new, or has got a weight, since a measurement.
    fn has_shelf_without_share(&self, usage: &Usage) -> bool {
        let sites = self.meter.reports.node.machines.current().shelf_sites();
        sites.iter().any(|site| {
            let measured = usage.shelves.get(&site.shelf);
            measured.is_none_or(|shelf| !shelf.has_weight && site.weight != SHELF_WEIGHT_DEFAULT)
        })
    }
}
