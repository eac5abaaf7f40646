//! Keeps the disk budget of unfinished messages in step with the room on this node's shelves, and shows its use.

use std::sync::Arc;

use metrics::gauge;

use super::limits::ROOM_EVERY;
use super::uploads::Uploads;
use crate::view::NodeView;
use crate::worker::Worker;

/// See the module.
pub(crate) struct DiskWatch(pub(crate) Uploads, pub(crate) Arc<NodeView>);

impl Worker for DiskWatch {
    const NAME: &'static str = "upload-budget";

    async fn work(&self) {
        let Self(uploads, view) = self;
        let full_percent = u64::from(view.config.limits.shelf_full_percent);
        loop {
            let shelves = view.report().shelves;
            let in_use = shelves.iter().filter(|shelf| shelf.state.is_in_use());
            let sizes = in_use.filter_map(|shelf| shelf.free_bytes.zip(shelf.total_bytes));
            let rooms = sizes.map(|(free, total)| free.saturating_sub(total / 100 * (100 - full_percent)));
            uploads.set_room(rooms.fold(0, u64::saturating_add));
            let held = uploads.held();
            gauge!("holdfast_unfinished_bytes", "on" => "memory").set(held.memory_bytes as f64);
            gauge!("holdfast_unfinished_bytes", "on" => "disk").set(held.disk_bytes as f64);
            tokio::time::sleep(ROOM_EVERY).await;
        }
    }
}
