//! This node's part in the groups: the transport to the other nodes, and the bootstrap of a new cluster.

use std::sync::Arc;

use anyhow::anyhow;
use cluster_config::{Listener, Role, tls};
use cluster_directory::{BootstrapCluster, Directory, InitialPolicy, NewNode, NewReplica, NewShelf, Read};
use futures::future::BoxFuture;
use mail_model::LevelMark;
use membership::machines::PeerAddresses;
use node_base::clock::now_ms;
use node_base::replicator::NodeReplicator;
use node_base::worker::{Supervisor, Worker};
use replication::limits::LOG_RETENTION_BYTES;
use replication::quic::{QuicConfig, QuicTimeouts, QuicTransport};
use replication::{CopyLimits, Incarnation, Replicator, ReplicatorConfig, SystemClock};
use rustls::pki_types::PrivateKeyDer;
use tokio::time::{sleep, timeout};

use super::setup::{Setup, node_socket};
use crate::limits::{BOOTSTRAP_RETRY_INTERVAL, PEER_LOOKUP_TIMEOUT};

/// The version of a cluster that this release bootstraps (DESIGN D21).
const CLUSTER_VERSION: u32 = 1;
/// The key derivation context for QUIC stateless resets.
const RESET_KEY_CONTEXT: &str = "holdfast 2026-11 quic stateless reset";

/// Creates the replicator with its groups, but starts nothing yet.
pub(crate) fn replicator(setup: &Setup) -> NodeReplicator {
    let replicator = Replicator::new(ReplicatorConfig {
        node: setup.id(),
        incarnation: Incarnation {
            started_ms: now_ms(),
            random: rand::random(),
        },
        groups: setup.groups(),
        shelves: setup.shelves().iter().map(|shelf| shelf.id).collect(),
        clock: Arc::new(SystemClock),
        max_level: setup.supported_level,
    });
    replicator.set_nodes(setup.machines.current().nodes.iter().map(|node| node.id).collect());
    replicator.set_sites(setup.machines.current().sites());
    replicator.set_site_copy_rate(setup.config.limits.site_copy_bytes_per_second());
    replicator.set_copy_limits(CopyLimits {
        full_percent: setup.config.limits.shelf_full_percent,
        share_percent: setup.config.limits.copy_share_percent,
    });
    replicator
}

/// Opens the port to the other nodes, and keeps their addresses up to date. Returns `None` on a cluster of one node.
pub(crate) async fn connect(
    setup: &Arc<Setup>,
    replicator: &NodeReplicator,
    workers: &Supervisor,
) -> anyhow::Result<Option<Arc<QuicTransport>>> {
    let Some(binding) = setup.node.listeners.get(&Listener::Quic) else {
        return Ok(None);
    };
    let addresses = PeerAddresses {
        machines: setup.machines.clone(),
        configured: setup.config.peers_of(&setup.node.name).collect(),
    };
    if timeout(PEER_LOOKUP_TIMEOUT, addresses.resolve_all()).await.is_err() {
        tracing::warn!("the addresses of some nodes are still being looked up");
    }
    let mut server = tls::node_server_config(&setup.credentials)?;
    let mut client = tls::node_client_config(&setup.credentials)?;
    server.cert_resolver = setup.key.clone();
    client.client_auth_cert_resolver = setup.key.clone();
    let config = QuicConfig {
        node: setup.id(),
        bind: node_socket(binding),
        peers: setup.machines.peers.clone(),
        server,
        client,
        reset_key: reset_key(setup)?,
        timeouts: QuicTimeouts::default(),
    };
    let transport = Arc::new(QuicTransport::bind(config, Arc::new(replicator.clone()))?);
    replicator.connect(transport.clone());
    workers.start(addresses);
    Ok(Some(transport))
}

fn reset_key(setup: &Setup) -> anyhow::Result<[u8; 32]> {
    let (_, key) = setup.node.node_certificate().read()?;
    let secret = match &key {
        PrivateKeyDer::Pkcs8(key) => key.secret_pkcs8_der(),
        other => other.secret_der(),
    };
    Ok(blake3::derive_key(RESET_KEY_CONTEXT, secret))
}

/// Starts the background maintenance of the groups, and bootstraps the directory.
pub(crate) fn start_maintenance(
    setup: &Arc<Setup>,
    replicator: &NodeReplicator,
    directory: &Directory,
    workers: &Supervisor,
) {
    replicator.expect_level();
    replicator.watch_peers();
    replicator.start_log_retention(LOG_RETENTION_BYTES);
    workers.start(Bootstrapper(setup.clone(), directory.clone()));
}

/// Registers nodes, shelves and groups in a new directory. Every node does this, because the command is idempotent and the node
/// that bootstrapped the system group may be gone.
struct Bootstrapper(Arc<Setup>, Directory);

impl Worker for Bootstrapper {
    const NAME: &'static str = "founder";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let Self(setup, directory) = self;
            loop {
                let outcome = match directory.cluster(Read::Local).await {
                    Ok(Some(_)) => return,
                    Ok(None) => directory
                        .change(bootstrap_command(setup))
                        .await
                        .map(drop)
                        .map_err(|error| anyhow!(error)),
                    Err(error) => Err(error.into()),
                };
                match outcome {
                    Ok(()) => return tracing::info!("the directory is bootstrapped"),
                    Err(error) => tracing::debug!(%error, "the directory is not bootstrapped yet"),
                }
                sleep(BOOTSTRAP_RETRY_INTERVAL).await;
            }
        })
    }
}

pub(super) fn bootstrap_command(setup: &Setup) -> BootstrapCluster {
    let plan = &setup.plan;
    let node = |node: &cluster_config::NodePlan| NewNode {
        id: node.id,
        name: node.name.clone(),
        site: node.site.clone(),
    };
    let shelves = plan.nodes.iter().flat_map(|node| {
        node.shelves.iter().map(|shelf| NewShelf {
            id: shelf.id,
            node: node.id,
            name: shelf.name.clone(),
        })
    });
    let replicas = plan.groups.iter().flat_map(|group| {
        group.replicas.iter().map(|replica| NewReplica {
            id: replica.id,
            group: group.id,
            shelf: replica.shelf,
            learner: replica.role == Role::Learner,
        })
    });
    BootstrapCluster {
        cluster: plan.cluster,
        version: CLUSTER_VERSION,
        nodes: plan.nodes.iter().map(node).collect(),
        shelves: shelves.collect(),
        groups: plan.groups.iter().map(|group| group.id).collect(),
        replicas: replicas.collect(),
        sealed_authority_key: Some(plan.sealed_authority_key.clone()),
        level: LevelMark::of(setup.supported_level),
        policy: plan.policy.clone().map(|policy| InitialPolicy {
            default_quota_bytes: policy.default_quota_bytes,
            time_zone: policy.time_zone,
            refuses_foreign_from: true,
        }),
    }
}
