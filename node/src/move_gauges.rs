//! Counts the moves of accounts for the metrics. Only the leader of the system group counts them; the other nodes report zeros.

use std::sync::Arc;

use cluster_directory::{Directory, MoveStage, Read};
use futures::future::BoxFuture;
use mail_model::{GroupId, Level};
use membership::context::NodeContext;
use metrics::{describe_gauge, gauge};
use node_base::worker::Worker;
use replication::GroupClient;

use crate::limits::GAUGE_UPDATE_INTERVAL;

/// Keeps `holdfast_account_moves` up to date.
pub(crate) struct MoveGauges(pub(crate) Arc<NodeContext>, pub(crate) Directory);

impl Worker for MoveGauges {
    const NAME: &'static str = "account-move-gauges";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            describe_gauge!(
                "holdfast_account_moves",
                "moves of accounts between groups, by stage: copying (or waiting), switched, stopping or failed"
            );
            let Self(node, directory) = self;
            loop {
                let is_counting =
                    node.replicator.leads(GroupId::SYSTEM) && node.machines.has_reached(Level::ACCOUNT_MOVES);
                let moves = if is_counting {
                    directory.account_moves(Read::Local).await.ok()
                } else {
                    Some(Vec::new())
                };
                if let Some(moves) = moves {
                    for stage in ["copying", "switched", "stopping", "failed"] {
                        let count = moves.iter().filter(|(_, row)| stage_label(row.stage) == stage).count();
                        gauge!("holdfast_account_moves", "stage" => stage).set(count as f64);
                    }
                }
                tokio::time::sleep(GAUGE_UPDATE_INTERVAL).await;
            }
        })
    }
}

fn stage_label(stage: MoveStage) -> &'static str {
    match stage {
        MoveStage::Copying => "copying",
        MoveStage::Switched(_) => "switched",
        MoveStage::Stopping => "stopping",
        MoveStage::Failed => "failed",
    }
}
