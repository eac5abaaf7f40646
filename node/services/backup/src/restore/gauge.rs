//! Asks the nodes of a group how much more their shelves can store before groups start to drop deleted mail.

use std::sync::Arc;

use anyhow::Context;
use cluster_config::admin::{GetNode, ShelfRow};
use futures::future::join_all;
use mail_model::GroupId;
use membership::context::NodeContext;
use membership::node_calls::NodeCalls;
use membership::shelves::bytes_before_early_purge;
use replication::{FreeSpaceClass, ReplicaPlace};
use tokio::time::timeout;

use super::space::{SpaceGauge, SpaceReading};
use crate::limits::RESTORE_SPACE_TIMEOUT;

/// The shelves of the running cluster.
#[derive(Clone)]
pub(super) struct ClusterGauge {
    pub(super) local: Arc<NodeContext>,
    pub(super) calls: NodeCalls,
}

impl SpaceGauge for ClusterGauge {
    async fn read(&self, group: GroupId) -> Vec<SpaceReading> {
        let groups = self.local.directory_view.borrow().groups.clone();
        let rows = groups.get(&group).into_iter().flatten().filter(|row| !row.retired);
        let readings: Vec<_> = rows.map(|row| self.reading(row.place)).collect();
        join_all(readings).await.into_iter().flatten().collect()
    }
}

impl ClusterGauge {
    /// Returns `None` if the shelf's state is unknown. A node that is down blocks a restore only if it reported the shelf as
    /// full.
    async fn reading(&self, place: ReplicaPlace) -> Option<SpaceReading> {
        let (health, shelf) = (
            self.local.replicator.health(),
            self.local.names.qualified_shelf(place.shelf),
        );
        if health.free_space(place) >= FreeSpaceClass::NoLeaders {
            return Some(SpaceReading {
                shelf,
                headroom_bytes: 0,
            });
        }
        if health.dead.contains(&place.node) {
            return None;
        }
        let row = timeout(RESTORE_SPACE_TIMEOUT, Box::pin(self.row(place))).await;
        let row = row.context("timeout").flatten();
        let row = row.inspect_err(|error| tracing::debug!(shelf, %error, "failed to get the free space of a shelf"));
        let (row, full_percent) = (row.ok()?, self.local.config.limits.shelf_full_percent);
        // Some file systems report no sizes.
        let total = row.total_bytes.filter(|total| *total > 0)?;
        let available_bytes = bytes_before_early_purge(row.free_bytes?, total, full_percent);
        Some(SpaceReading {
            shelf,
            headroom_bytes: available_bytes,
        })
    }

    async fn row(&self, place: ReplicaPlace) -> anyhow::Result<ShelfRow> {
        let (local, name) = (&self.local, self.local.names.shelf(place.shelf));
        let shelves = if place.node == local.id {
            local.shelf_rows()
        } else {
            let cluster = local.cluster();
            let node = cluster.node(&local.names.node(place.node)).context("unknown node")?;
            self.calls.call(node, &GetNode {}).await?.shelves
        };
        let row = shelves.into_iter().find(|row| row.name == name);
        row.context("the node does not list the shelf")
    }
}
