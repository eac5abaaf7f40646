//! Faults of nodes and of the links between sites, and their end.

use std::time::Duration;

use super::checks;
use super::clients::Clients;
use super::cluster::Cluster;

/// How long service may be interrupted by the loss of a site that the cluster does not need.
pub(super) const FAILOVER_TIMEOUT: Duration = Duration::from_secs(5);

/// Blocks the traffic from each of `senders` to each of `receivers`.
fn cut(cluster: &Cluster, senders: &[usize], receivers: &[usize]) {
    for from in senders {
        for to in receivers {
            cluster.world.network.cut(cluster.id(*from), cluster.id(*to));
        }
    }
}

pub(super) fn cut_both_ways(cluster: &Cluster, first: &[usize], second: &[usize]) {
    cut(cluster, first, second);
    cut(cluster, second, first);
}

pub(super) fn isolate(cluster: &Cluster, site: &str) {
    cluster.record("isolated site", site);
    cut_both_ways(cluster, &cluster.at(site), &cluster.outside(site));
}

/// Isolates a site, crashes its nodes, or both. After both, calls to the site time out instead of failing at once.
pub(super) fn lose_site(cluster: &Cluster, site: &str) {
    let choice = cluster.world.random(3);
    if choice != 0 {
        isolate(cluster, site);
    }
    if choice != 1 {
        cluster.record("crashed site", site);
        cluster.crash(&cluster.at(site));
    }
}

/// Injects `count` faults, which overlap. None destroys synced data.
pub(super) async fn inject(cluster: &Cluster, count: usize) -> Result<(), String> {
    for _ in 0..count {
        Box::pin(inject_one(cluster)).await?;
        cluster.pause(3_000).await;
    }
    Ok(())
}

async fn inject_one(cluster: &Cluster) -> Result<(), String> {
    let (world, nodes) = (&cluster.world, cluster.all());
    let node = *world.pick(&nodes);
    let site = cluster.layout.sites[node];
    let remote_node = *world.pick(&cluster.outside(site));
    let remote_site = cluster.layout.sites[remote_node];
    match world.random(9) {
        0 | 1 => {
            cluster.record("crashed node", node);
            cluster.crash(&[node]);
        }
        2 => lose_site(cluster, site),
        3 => {
            cluster.record("one-way cut", format!("from site {site} to site {remote_site}"));
            cut(cluster, &cluster.at(site), &cluster.at(remote_site));
        }
        4 => {
            cluster.record("cut between sites", format!("{site} and {remote_site}"));
            cut_both_ways(cluster, &cluster.at(site), &cluster.at(remote_site));
        }
        5 => {
            cluster.record("cut between nodes", format!("{node} and {remote_node}"));
            cut_both_ways(cluster, &[node], &[remote_node]);
        }
        6 => {
            let (lost_percent, delay) = (world.random(15) as u32, Duration::from_millis(world.random(300)));
            cluster.record("bad network", format!("with {lost_percent} % loss, and {delay:?}"));
            world.network.disturb(lost_percent, delay);
        }
        7 => {
            cluster.record("repaired network", "");
            world.network.heal();
        }
        _ => {
            cluster.record("restart", "of the nodes that are down");
            Box::pin(cluster.start(&nodes)).await?;
        }
    }
    Ok(())
}

/// Repairs the network, and starts all nodes.
pub(super) async fn end(cluster: &Cluster) -> Result<(), String> {
    cluster.record("end of faults", "");
    cluster.world.network.heal();
    Box::pin(cluster.start(&cluster.all())).await
}

/// Ends the faults, and checks that the cluster heals and that every node serves.
pub(super) async fn heal(cluster: &Cluster, clients: &Clients<'_>) -> Result<(), String> {
    Box::pin(end(cluster)).await?;
    Box::pin(checks::settle(cluster)).await?;
    Box::pin(clients.check_service(&cluster.all(), crate::sim::HEAL_TIMEOUT)).await
}
