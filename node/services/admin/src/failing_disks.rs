//! Drains this node's shelves whose disks report that they will fail, if the cluster file sets `drain_failing_disks`.
//!
//! Invariant: it makes the call of `holdfast shelf drain` without `--accept-risk`, so the same checks may refuse it.

use admin_api::DrainShelf;
use futures::future::BoxFuture;
use membership::limits::DISK_CHECK_INTERVAL;
use node_base::worker::Worker;
use tokio::time::sleep;

use crate::limits::FAILING_DISK_RETRY_DELAY;
use crate::{Caller, Dispatcher};

/// The worker that drains shelves on failing disks.
pub struct FailingDiskDrainer(pub(crate) Dispatcher);

impl Worker for FailingDiskDrainer {
    const NAME: &'static str = "failing-disks";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            loop {
                sleep(DISK_CHECK_INTERVAL).await;
                if !self.drain_all().await {
                    // The audit log records each attempt.
                    sleep(FAILING_DISK_RETRY_DELAY).await;
                }
            }
        })
    }
}

impl FailingDiskDrainer {
    /// Returns false if a drain has failed or was refused.
    async fn drain_all(&self) -> bool {
        let local = &self.0.node.local;
        let caller = Caller::certificate("drain_failing_disks".to_owned());
        let mut is_done = true;
        for shelf in local.shelves.iter() {
            if !shelf.has_failing_disk() || shelf.is_drained() {
                continue;
            }
            let call = DrainShelf {
                node: local.name.clone(),
                shelf: shelf.name.clone(),
                drained: true,
                accept_risk: false,
            };
            match Box::pin(self.0.call(&caller, &call)).await {
                Ok(_) => tracing::warn!(shelf = %shelf.name, "draining a shelf whose disk may fail soon"),
                Err(failure) => {
                    let error = failure.error;
                    tracing::warn!(shelf = %shelf.name, %error, "failed to drain a shelf on a failing disk, will retry");
                    is_done = false;
                }
            }
        }
        is_done
    }
}
