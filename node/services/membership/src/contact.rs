//! Polls a majority of the system group for the cluster topology. The DNS zone and the floating addresses depend on the answers.
//!
//! Invariant: an answer covers every change that was committed before [`ConfirmedTopology::requested_at`].

pub mod limits;

use std::future::pending;
use std::sync::Arc;

use cluster_directory::{Directory, Read, Topology};
use mail_model::GroupId;
use node_base::replicator::NodeReplicator;
use replication::{GroupClient, Token};
use tokio::time::{Instant, sleep, timeout_at};

use crate::contact::limits::{CONTACT_EVERY, CONTACT_LASTS, CONTACT_WITHIN};
use crate::limits::PLACEMENT_PAUSE;

/// A topology that a majority has confirmed.
#[derive(Clone)]
pub struct ConfirmedTopology {
    asked_at: Instant,
    /// The position of the directory's log.
    pub token: Token,
    /// The topology that a majority confirmed.
    pub topology: Arc<Topology>,
}

impl ConfirmedTopology {
    /// When the confirmation expires.
    pub fn expires_at(&self) -> Instant {
        self.asked_at + CONTACT_LASTS
    }
}

/// Polls the system group, and caches the last confirmed topology.
pub struct Contact {
    replicator: NodeReplicator,
    last: Option<ConfirmedTopology>,
    due: Instant,
}

impl Contact {
    /// The first poll is due at once.
    pub fn new(replicator: &NodeReplicator) -> Self {
        Self {
            replicator: replicator.clone(),
            last: None,
            due: Instant::now(),
        }
    }

    /// Polls when the interval expires or the directory changes. Returns `None` if no majority answers in time. Cancel safe.
    pub async fn next(&mut self) -> Option<ConfirmedTopology> {
        let change = async {
            let Some(last) = &self.last else { return pending().await };
            // Debounce: changes often come in bursts.
            sleep(PLACEMENT_PAUSE).await;
            self.replicator
                .wait_applied_beyond(GroupId::SYSTEM, Some(last.token))
                .await;
        };
        let _ = timeout_at(self.due, change).await;
        let asked_at = Instant::now();
        self.due = asked_at + CONTACT_EVERY;
        let token = self.replicator.read_index(GroupId::SYSTEM, CONTACT_WITHIN).await.ok()?;
        // The topology is large, so it is read only after a change. After a gap, a recovered directory may repeat a token.
        let topology = match self.last.take() {
            Some(last) if last.token == token && asked_at < last.expires_at() => last.topology,
            _ => {
                let directory = Directory::new(Arc::new(self.replicator.clone()));
                Arc::new(directory.topology(Read::Fresh).await.ok()??)
            }
        };
        self.last = Some(ConfirmedTopology {
            asked_at,
            token,
            topology,
        });
        self.last.clone()
    }
}
