//! A primary site and a standby go through faults, switches, a disaster, a promotion, and the way back.

use std::time::Duration;

use replication::simulation;

use super::checks;
use super::clients::Clients;
use super::cluster::Cluster;
use super::faults::{self, FAILOVER_TIMEOUT};
use super::promotion::{INTERRUPTIONS, Promotion, Step};
use crate::sim::HEAL_TIMEOUT;
use crate::sim::world::wall_ms;

/// The faults in one part of a run.
const FAULTS_PER_PART: usize = 3;
/// How long an old primary runs when it returns. That is enough for a clearance and an election.
const RETURN_DURATION: Duration = Duration::from_secs(6);

pub(super) async fn run(cluster: &Cluster, clients: &Clients<'_>) -> Result<(), String> {
    let mut promotion = first_promotion(cluster, clients);
    Box::pin(lose_standby(&promotion)).await?;
    Box::pin(promote_beside_running_primary(&promotion)).await?;
    if cluster.world.random(2) == 0 {
        Box::pin(switch(cluster, clients, promotion.old_site)).await?;
        (promotion.site, promotion.old_site) = (promotion.old_site, promotion.site);
    }
    if cluster.world.random(2) == 0 {
        Box::pin(write_without_standby(&promotion)).await?;
    } else {
        Box::pin(faults::inject(cluster, FAULTS_PER_PART)).await?;
    }
    Box::pin(promote_with_interruptions(&promotion)).await?;
    Box::pin(switch_back(&promotion)).await
}

/// The old primary is lost while its votes move to the other site.
pub(super) async fn lose_primary_during_switch(cluster: &Cluster, clients: &Clients<'_>) -> Result<(), String> {
    let promotion = first_promotion(cluster, clients);
    Box::pin(cluster.set_standby(promotion.old_site)).await?;
    cluster.pause(5_000).await;
    Box::pin(promote_with_interruptions(&promotion)).await?;
    Box::pin(switch_back(&promotion)).await
}

pub(super) async fn return_after_promotion(cluster: &Cluster, clients: &Clients<'_>) -> Result<(), String> {
    let promotion = first_promotion(cluster, clients);
    Box::pin(write_without_standby(&promotion)).await?;
    switch_off_old_site(&promotion);
    Box::pin(promotion.run_until(Step::Finish)).await?;
    Box::pin(return_without_contact(&promotion)).await?;
    Box::pin(faults::heal(cluster, clients)).await
}

pub(super) fn first_promotion<'a>(cluster: &'a Cluster, clients: &'a Clients<'a>) -> Promotion<'a> {
    Promotion {
        cluster,
        clients,
        site: cluster.layout.standby.expect("a layout with a standby"),
        old_site: cluster.layout.sites[0],
    }
}

/// The primary serves without the standby, also after the restart of a node. After a cold start it waits for the administrator.
async fn lose_standby(promotion: &Promotion<'_>) -> Result<(), String> {
    let (cluster, clients) = (promotion.cluster, promotion.clients);
    let primary = cluster.at(promotion.old_site);
    faults::lose_site(cluster, promotion.site);
    Box::pin(clients.check_service(&primary, FAILOVER_TIMEOUT)).await?;
    let node = *cluster.world.pick(&primary);
    if primary.len() > 1 && cluster.world.random(2) == 0 {
        cluster.record("restart", format!("of node {node}"));
        cluster.crash(&[node]);
        Box::pin(cluster.start(&[node])).await?;
        simulation::sleep(RETURN_DURATION).await;
        if cluster.running(&[node])[0].1.site_guard().is_waiting {
            return Err(format!("node {node} waits for the standby, although its site runs"));
        }
    } else {
        cluster.record("cold start", promotion.old_site);
        cluster.crash(&primary);
        Box::pin(cluster.start(&primary)).await?;
        simulation::sleep(RETURN_DURATION).await;
        checks::check_leads_nothing(cluster, promotion.old_site)?;
        for (_, node) in cluster.running(&[node]) {
            Box::pin(node.clear_site()).await.map_err(|error| error.to_string())?;
        }
    }
    Box::pin(clients.check_service(&primary, HEAL_TIMEOUT)).await?;
    Box::pin(faults::heal(cluster, clients)).await
}

/// One running node of the primary prevents a promotion. The fences are lifted afterwards.
async fn promote_beside_running_primary(promotion: &Promotion<'_>) -> Result<(), String> {
    let cluster = promotion.cluster;
    let mut others = cluster.at(promotion.old_site);
    let remaining = *cluster.world.pick(&others);
    others.retain(|node| *node != remaining);
    cluster.crash(&others);
    cluster.record("refused promotion", format!("beside node {remaining}"));
    if Box::pin(promotion.attempt(Step::RecoverDirectory)).await.is_ok() {
        return Err(format!("the standby was promoted while node {remaining} runs"));
    }
    Box::pin(faults::heal(cluster, promotion.clients)).await
}

/// Makes the primary the standby, with faults while the votes move.
async fn switch(cluster: &Cluster, clients: &Clients<'_>, primary: &str) -> Result<(), String> {
    cluster.record("switch", format!("from site {primary}"));
    cluster.is_switching.set(true);
    Box::pin(cluster.set_standby(primary)).await?;
    cluster.pause(3_000).await;
    Box::pin(faults::inject(cluster, FAULTS_PER_PART)).await?;
    Box::pin(faults::heal(cluster, clients)).await?;
    cluster.is_switching.set(false);
    Ok(())
}

/// The primary acknowledges messages that the standby does not get.
async fn write_without_standby(promotion: &Promotion<'_>) -> Result<(), String> {
    let cluster = promotion.cluster;
    faults::isolate(cluster, promotion.site);
    let primary = cluster.at(promotion.old_site);
    Box::pin(promotion.clients.check_service(&primary, FAILOVER_TIMEOUT)).await?;
    cluster.pause(3_000).await;
    Ok(())
}

pub(super) fn switch_off_old_site(promotion: &Promotion<'_>) {
    let cluster = promotion.cluster;
    cluster.record("site off", promotion.old_site);
    cluster.crash(&cluster.at(promotion.old_site));
    cluster.world.network.heal();
    if cluster.former.get().is_none() {
        promotion.clients.disaster_ms.set(wall_ms());
    }
}

/// Loses the primary, and promotes the standby with an interruption after each step.
async fn promote_with_interruptions(promotion: &Promotion<'_>) -> Result<(), String> {
    let cluster = promotion.cluster;
    let nodes = cluster.at(promotion.site);
    switch_off_old_site(promotion);
    Box::pin(cluster.start(&nodes)).await?;
    for step in INTERRUPTIONS {
        Box::pin(promotion.run_until(step)).await?;
        let crashed = match cluster.world.random(3) {
            0 => Vec::new(),
            1 => vec![*cluster.world.pick(&nodes)],
            _ => nodes.clone(),
        };
        cluster.record("interruption", format!("with a crash of nodes {crashed:?}"));
        cluster.crash(&crashed);
        Box::pin(cluster.start(&nodes)).await?;
        match cluster.world.random(6) {
            0 => Box::pin(return_without_contact(promotion)).await?,
            1 => {
                // Before the directory is recovered, the old site may be cleared and continue.
                cluster.record("return with contact", promotion.old_site);
                Box::pin(cluster.start(&cluster.at(promotion.old_site))).await?;
                simulation::sleep(RETURN_DURATION).await;
                switch_off_old_site(promotion);
            }
            _ => {}
        }
    }
    Box::pin(promotion.run_until(Step::Finish)).await?;
    Box::pin(promotion.clients.check_service(&nodes, HEAL_TIMEOUT)).await
}

/// Starts the old site while it cannot reach the other one, and switches it off again.
async fn return_without_contact(promotion: &Promotion<'_>) -> Result<(), String> {
    let (cluster, old_site) = (promotion.cluster, promotion.old_site);
    faults::isolate(cluster, old_site);
    cluster.record("return without contact", old_site);
    Box::pin(cluster.start(&cluster.at(old_site))).await?;
    simulation::sleep(RETURN_DURATION).await;
    checks::check_leads_nothing(cluster, old_site)?;
    switch_off_old_site(promotion);
    Ok(())
}

/// The old site returns, becomes the standby, and then the primary again.
async fn switch_back(promotion: &Promotion<'_>) -> Result<(), String> {
    let (cluster, clients) = (promotion.cluster, promotion.clients);
    if cluster.world.random(2) == 0 {
        Box::pin(return_without_contact(promotion)).await?;
    }
    Box::pin(faults::heal(cluster, clients)).await?;
    Box::pin(cluster.set_standby(promotion.old_site)).await?;
    Box::pin(faults::heal(cluster, clients)).await?;
    cluster.former.set(None);
    Box::pin(switch(cluster, clients, promotion.site)).await
}
