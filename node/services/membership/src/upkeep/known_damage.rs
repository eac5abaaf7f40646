//! Repeats the repair of the pieces that are known to be damaged, so that a disk which returns supplies them at once.

use std::collections::BTreeSet;

use node_base::replicator::NodeReplicator;
use tokio::time::{Instant, sleep};

use crate::limits::{LAST_REPAIR_RETRY_DELAY, LAST_REPAIR_RETRY_DELAY_MAX, PLACEMENT_INTERVAL};

/// Runs until it is dropped. Reading a damaged piece is slow, so the pauses grow until the groups or the cluster's health change.
pub(super) async fn repair_known_damage(replicator: &NodeReplicator) {
    let mut previous = (BTreeSet::new(), replicator.health());
    let (mut due, mut delay) = (Instant::now(), LAST_REPAIR_RETRY_DELAY);
    loop {
        sleep(PLACEMENT_INTERVAL).await;
        replicator.forget_deleted_damage().await;
        let current = (replicator.groups_awaiting_repair(), replicator.health());
        if current != previous {
            delay = LAST_REPAIR_RETRY_DELAY;
        } else if Instant::now() < due {
            continue;
        }
        previous = current;
        replicator.repair_known_damage().await;
        due = Instant::now() + delay;
        delay = (delay * 2).min(LAST_REPAIR_RETRY_DELAY_MAX);
    }
}
