//! Waits until a demo is ready: every listener answers, and every group has a leader.

use anyhow::bail;
use cluster_config::admin::GetPublicAddresses;
use cluster_config::{ClusterConfig, Listener, ListenerBinding, Transport};
use futures::future::join_all;
use hickory_resolver::proto::rr::RecordType;
use inspect::cluster_status::{ClusterStatus, NodeState};
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};

use super::processes::Nodes;
use crate::admin_client::AdminClient;
use crate::command::status;
use crate::dns::Data;
use crate::dns::resolver::{Dns, Network, Via};
use crate::limits::{DEMO_GREET_WITHIN, DEMO_LOOK_EVERY, DEMO_READY_WITHIN};
use crate::progress::Progress;

/// Returns the cluster status once the cluster is ready.
pub(crate) async fn wait(
    nodes: &mut Nodes,
    client: &AdminClient,
    progress: &Progress,
) -> anyhow::Result<ClusterStatus> {
    let deadline = Instant::now() + DEMO_READY_WITHIN;
    loop {
        nodes.ensure_alive()?;
        let status = status::gather(client).await;
        progress.set_message(progress_text(&status));
        let missing = match status.all_groups_have_leader() {
            false => Some("some groups have no leader".to_owned()),
            true => unresponsive_listener(client.config())
                .await
                .or(incomplete_zone(client).await),
        };
        match missing {
            None => return Ok(status),
            Some(missing) if Instant::now() >= deadline => {
                bail!("not ready after {} s: {missing}", DEMO_READY_WITHIN.as_secs())
            }
            Some(_) => sleep(DEMO_LOOK_EVERY).await,
        }
    }
}

fn progress_text(status: &ClusterStatus) -> String {
    let up = status.nodes.iter().filter(|node| node.state != NodeState::Down).count();
    let led = status.groups.iter().filter(|group| group.leader.is_some()).count();
    let (nodes, groups) = (status.nodes.len(), status.groups.len());
    format!("{up} of {nodes} nodes answer, {led} of {groups} groups have a leader")
}

/// A listener of any node that does not answer, if there is one.
async fn unresponsive_listener(config: &ClusterConfig) -> Option<String> {
    let all = config.nodes.iter().flat_map(|node| {
        let over_tcp = node
            .listeners
            .iter()
            .filter(|(listener, _)| listener.uses(Transport::Tcp));
        over_tcp.map(move |(listener, at)| async move {
            let silent = !is_responding(*listener, at).await;
            silent.then(|| format!("the {} listener of {} does not respond", listener.name(), node.name))
        })
    });
    join_all(all).await.into_iter().flatten().next()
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
    for (node, at) in servers.clone() {
        let dns = Network::new(Some((*at.bind.first()?, at.port).into())).ok()?;
        let answer = dns.query(Via::Resolver, zone.as_str(), RecordType::NS).await;
        let named = answer.iter().flatten().filter(|(_, data)| matches!(data, Data::Ns(_)));
        if named.count() < servers.clone().count() {
            return Some(format!("the zone of {} lacks some nodes", node.name));
        }
    }
    None
}

/// Whether a listener accepts a connection and, if its protocol has one, sends a greeting.
async fn is_responding(listener: Listener, at: &ListenerBinding) -> bool {
    let greets = match listener {
        Listener::Smtp | Listener::Lmtp | Listener::Submission | Listener::Imap | Listener::Pop3 => true,
        Listener::Submissions | Listener::Imaps | Listener::Pop3s => false,
        Listener::Http | Listener::Https => false,
        Listener::Dns | Listener::Quic | Listener::Admin | Listener::Metrics => false,
    };
    let Some(address) = at.bind.first() else { return true };
    let greeted = async {
        let mut stream = TcpStream::connect((*address, at.port)).await?;
        match greets {
            true => stream.read_u8().await.map(drop),
            false => Ok(()),
        }
    };
    timeout(DEMO_GREET_WITHIN, greeted)
        .await
        .is_ok_and(|greeted| greeted.is_ok())
}
