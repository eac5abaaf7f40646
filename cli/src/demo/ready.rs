//! Waits until a demo is ready: every listener answers, and every group has a leader and has adopted the cluster's level.

use admin_api::{GetPublicAddresses, GetUpgrade};
use anyhow::bail;
use cluster_config::{ClusterConfig, Listener, ListenerBinding, Transport};
use futures::future::join_all;
use hickory_resolver::proto::rr::RecordType;
use inspect::cluster_status::{ClusterStatus, NodeState};
use inspect::dns::Data;
use inspect::dns::resolver::{Dns, Network, Via};
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};

use super::processes::Nodes;
use crate::admin_client::AdminClient;
use crate::command::status;
use crate::limits::{
    DEMO_GREETING_TIMEOUT, DEMO_POLL_INTERVAL, DEMO_POLL_INTERVAL_PER_NODE, DEMO_READY_TIMEOUT,
    DEMO_READY_TIMEOUT_PER_NODE,
};
use crate::progress::Progress;

/// Returns the cluster status once the cluster is ready.
pub(crate) async fn wait(
    nodes: &mut Nodes,
    client: &AdminClient,
    progress: &Progress,
) -> anyhow::Result<ClusterStatus> {
    let node_count = u32::try_from(client.config().nodes.len())?;
    let ready_timeout = DEMO_READY_TIMEOUT.max(DEMO_READY_TIMEOUT_PER_NODE * node_count);
    let poll_interval = DEMO_POLL_INTERVAL.max(DEMO_POLL_INTERVAL_PER_NODE * node_count);
    let deadline = Instant::now() + ready_timeout;
    loop {
        nodes.ensure_alive()?;
        let status = status::fetch_status(client).await;
        progress.set_message(progress_text(&status));
        match first_missing(client, &status).await {
            None => return Ok(status),
            Some(missing) if Instant::now() >= deadline => {
                bail!("not ready after {} s: {missing}", ready_timeout.as_secs())
            }
            Some(_) => sleep(poll_interval).await,
        }
    }
}

/// Describes the first condition that does not hold yet. The later ones, which cost the nodes more, are then not checked.
async fn first_missing(client: &AdminClient, status: &ClusterStatus) -> Option<String> {
    if !status.all_groups_have_leader() {
        return Some("some groups have no leader".to_owned());
    }
    if let Some(missing) = groups_behind(client).await {
        return Some(missing);
    }
    if let Some(missing) = incomplete_zone(client).await {
        return Some(missing);
    }
    unresponsive_listener(client.config()).await
}

fn progress_text(status: &ClusterStatus) -> String {
    let up_count = status.nodes.iter().filter(|node| node.state != NodeState::Down).count();
    let led_count = status.groups.iter().filter(|group| group.leader.is_some()).count();
    let (nodes, groups) = (status.nodes.len(), status.groups.len());
    format!("{up_count} of {nodes} nodes answer, {led_count} of {groups} groups have a leader")
}

/// A listener of any node that does not answer, if there is one.
async fn unresponsive_listener(config: &ClusterConfig) -> Option<String> {
    let probes = config.nodes.iter().flat_map(|node| {
        let over_tcp = node
            .listeners
            .iter()
            .filter(|(listener, _)| listener.uses(Transport::Tcp));
        over_tcp.map(move |(listener, binding)| async move {
            let is_unresponsive = !is_responding(*listener, binding).await;
            is_unresponsive.then(|| format!("the {} listener of {} does not respond", listener.name(), node.name))
        })
    });
    join_all(probes).await.into_iter().flatten().next()
}

/// Until a group has adopted the level, its accounts lack features such as QRESYNC.
async fn groups_behind(client: &AdminClient) -> Option<String> {
    let report = client.call_any(&GetUpgrade {}).await.ok()?;
    let is_behind = report.groups.iter().any(|group| group.level < report.allowed.level);
    is_behind.then(|| "some groups have not adopted the cluster's level".to_owned())
}

/// Describes a node whose DNS zone does not list all nodes yet, if there is one.
async fn incomplete_zone(client: &AdminClient) -> Option<String> {
    let config = client.config();
    let zone = config.service.zone.as_ref()?;
    // Below the required level, the zone never answers and this call is refused.
    client.call_any(&GetPublicAddresses {}).await.ok()?;
    let servers = config
        .nodes
        .iter()
        .filter_map(|node| Some((node, node.listeners.get(&Listener::Dns)?)));
    for (node, binding) in servers.clone() {
        let dns = Network::new(Some((*binding.bind.first()?, binding.port).into())).ok()?;
        let answer = dns.query(Via::Resolver, zone.as_str(), RecordType::NS).await;
        let ns_records = answer.iter().flatten().filter(|(_, data)| matches!(data, Data::Ns(_)));
        if ns_records.count() < servers.clone().count() {
            return Some(format!("the zone of {} lacks some nodes", node.name));
        }
    }
    None
}

/// Whether a listener accepts a connection and, if its protocol has one, sends a greeting.
async fn is_responding(listener: Listener, binding: &ListenerBinding) -> bool {
    let sends_greeting = match listener {
        Listener::Smtp
        | Listener::Lmtp
        | Listener::Submission
        | Listener::Imap
        | Listener::Pop3
        | Listener::ManageSieve => true,
        Listener::Submissions | Listener::Imaps | Listener::Pop3s => false,
        Listener::Ldap | Listener::Ldaps | Listener::Http | Listener::Https => false,
        Listener::Dns | Listener::Quic | Listener::Admin | Listener::Metrics => false,
    };
    let Some(address) = binding.bind.first() else {
        return true;
    };
    let probe = async {
        let mut stream = TcpStream::connect((*address, binding.port)).await?;
        if sends_greeting {
            stream.read_u8().await.map(drop)
        } else {
            Ok(())
        }
    };
    timeout(DEMO_GREETING_TIMEOUT, probe)
        .await
        .is_ok_and(|probe| probe.is_ok())
}
