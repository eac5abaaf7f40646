//! Adjusts the disk budget for unfinished messages to the free space on this node's shelves, and exports the budget usage as
//! metrics.

use std::sync::Arc;

use futures::future::BoxFuture;
use membership::context::NodeContext;
use metrics::gauge;
use net::budget::Uploads;
use net::budget::limits::FREE_SPACE_CHECK_INTERVAL;
use node_base::worker::Worker;

/// The worker that updates the upload budget.
pub(crate) struct DiskWatch(pub(crate) Uploads, pub(crate) Arc<NodeContext>);

impl Worker for DiskWatch {
    const NAME: &'static str = "upload-budget";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let Self(uploads, node) = self;
            let full_percent = u64::from(node.config.limits.shelf_full_percent);
            loop {
                let shelves = node.shelf_rows();
                let in_use = shelves.iter().filter(|shelf| shelf.state.is_in_use());
                let sizes = in_use.filter_map(|shelf| shelf.free_bytes.zip(shelf.total_bytes));
                let usable_bytes = sizes.map(|(free, total)| free.saturating_sub(total / 100 * (100 - full_percent)));
                uploads.set_free_space(usable_bytes.fold(0, u64::saturating_add));
                let usage = uploads.total_charge();
                gauge!("holdfast_unfinished_bytes", "on" => "memory").set(usage.memory_bytes as f64);
                gauge!("holdfast_unfinished_bytes", "on" => "disk").set(usage.disk_bytes as f64);
                tokio::time::sleep(FREE_SPACE_CHECK_INTERVAL).await;
            }
        })
    }
}
