//! Polls a majority of the system group for the cluster topology. The DNS zone and the floating addresses depend on the answers.
//!
//! Invariant: an answer covers every change that was committed before [`ConfirmedTopology::requested_at`].

pub mod limits;

use std::future::pending;
use std::sync::Arc;

use cluster_directory::{Directory, Part, Read, Topology};
use mail_model::GroupId;
use node_base::directory_follower::DirectoryFollower;
use node_base::replicator::NodeReplicator;
use replication::{GroupClient, Token};
use tokio::time::{Instant, sleep, timeout_at};

use crate::contact::limits::{CONTACT_INTERVAL, CONTACT_TIMEOUT, CONTACT_TTL};
use crate::limits::PLACEMENT_INTERVAL_MIN;

/// A topology that a majority has confirmed.
#[derive(Clone)]
pub struct ConfirmedTopology {
    requested_at: Instant,
    /// The position of the directory's log.
    pub token: Token,
    /// The topology that a majority confirmed, see [`Directory::shared_topology`].
    pub topology: Arc<Topology>,
}

impl ConfirmedTopology {
    /// When the confirmation expires.
    pub fn expires_at(&self) -> Instant {
        self.requested_at + CONTACT_TTL
    }
}

/// Polls the system group, and caches the last confirmed topology.
pub struct Contact {
    replicator: NodeReplicator,
    directory: Directory,
    follower: DirectoryFollower,
    last: Option<ConfirmedTopology>,
    next_poll_at: Instant,
}

impl Contact {
    /// The first poll is due at once.
    pub fn new(replicator: &NodeReplicator) -> Self {
        let directory = Directory::new(Arc::new(replicator.clone()));
        let parts = &[Part::Topology, Part::Domains, Part::Dkim, Part::Rules];
        Self {
            replicator: replicator.clone(),
            follower: DirectoryFollower::new(replicator, &directory, parts),
            directory,
            last: None,
            next_poll_at: Instant::now(),
        }
    }

    /// Polls when the interval expires, or the topology or the data of the zone changes. Returns `None` if no majority answers in
    /// time. Cancel safe.
    pub async fn next(&mut self) -> Option<ConfirmedTopology> {
        let change = async {
            if self.last.is_none() {
                return pending().await;
            }
            // Debounce: changes often come in bursts.
            sleep(PLACEMENT_INTERVAL_MIN).await;
            self.follower.changed().await;
        };
        let _ = timeout_at(self.next_poll_at, change).await;
        let requested_at = Instant::now();
        self.next_poll_at = requested_at + CONTACT_INTERVAL;
        let token = self
            .replicator
            .read_index(GroupId::SYSTEM, CONTACT_TIMEOUT)
            .await
            .ok()?;
        // The topology is large, so it is read only after a change. After a gap, a recovered directory may repeat a token.
        let topology = match self.last.take() {
            Some(last) if last.token == token && requested_at < last.expires_at() => last.topology,
            _ => self.directory.shared_topology(Read::Fresh).await.ok()??,
        };
        self.last = Some(ConfirmedTopology {
            requested_at,
            token,
            topology,
        });
        self.last.clone()
    }
}
