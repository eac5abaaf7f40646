//! How long clients wait when a node is killed, and when it starts. The page cache stays warm.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::thread::sleep;
use std::time::Instant;

use anyhow::Context;
use futures::future::try_join_all;

use super::site::Site;
use crate::imap::{Client, ConnectMode};
use crate::limits::{REPLY_TIMEOUT, RESTART_POLL_INTERVAL, SCALE_QUIESCE_TIME, SHORT_MESSAGE_BYTES};
use crate::lmtp::{self, Recipients, Workload};
use crate::message::MessageGenerator;
use crate::server::StopMode;
use crate::turns::retry_until_success;

pub(super) const FAILOVER: &str = "failover, s";
pub(super) const START: &str = "a node's start until it serves, s";
pub(super) const RESTART: [&str; 2] = [START, "a node's start until all groups have leaders, s"];

/// Kills the node that leads the most groups. Returns the seconds until each of these has accepted a change through another node.
/// The change is a new mailbox, since a delivery may be acknowledged from the queue.
pub(super) fn fail_over(site: &mut Site) -> anyhow::Result<[f64; 1]> {
    let (victim, accounts) = busiest_leader(site)?;
    // Node numbers begin at 1, so this is the next node.
    let address = site.server.imap[usize::from(victim) % site.server.imap.len()];
    let mut sessions = Vec::new();
    for account in accounts {
        sessions.push((account, site.runtime.block_on(log_in(address, account))?));
    }
    sleep(SCALE_QUIESCE_TIME);
    let (killed, prefix) = (Instant::now(), format!("failover-{}", site.accounts));
    site.server.stop_node(victim, StopMode::Killed)?;
    let changes = sessions
        .into_iter()
        .map(|(account, session)| create_mailbox(session, address, account, &prefix));
    let outcome = site.runtime.block_on(try_join_all(changes));
    let seconds = killed.elapsed().as_secs_f64();
    site.server.start_node(victim)?;
    site.wait_until_all_run()?;
    outcome.map(|_| [seconds])
}

/// Returns the number of the node that leads the most groups with known accounts, and an account of each.
fn busiest_leader(site: &Site) -> anyhow::Result<(u16, Vec<usize>)> {
    let status = site.status()?;
    let groups = status["groups"].as_array().context("the status has no groups")?;
    let led = groups.iter().filter_map(|group| {
        let (node, _) = group["leader"].as_str()?.strip_prefix('n')?.split_once('/')?;
        let account = site.account_of_group.get(&group["group"].as_u64()?)?;
        Some((node.parse::<u16>().ok()?, *account))
    });
    let mut by_leader: BTreeMap<u16, Vec<usize>> = BTreeMap::new();
    for (node, account) in led {
        by_leader.entry(node).or_default().push(account);
    }
    let busiest = by_leader.into_iter().max_by_key(|(_, accounts)| accounts.len());
    busiest.context("no group with accounts has a leader")
}

async fn log_in(address: SocketAddr, account: usize) -> anyhow::Result<Client> {
    let mut session = Client::connect(address, &ConnectMode::Plain).await?;
    session.log_in(account).await?;
    Ok(session)
}

/// Retries with a new session and another name, since a failed command may have taken effect.
async fn create_mailbox(mut session: Client, address: SocketAddr, account: usize, prefix: &str) -> anyhow::Result<()> {
    let started = Instant::now();
    loop {
        let command = format!("CREATE {prefix}-{}", started.elapsed().as_millis());
        match session.run(&command).await {
            Ok(_) => return Ok(()),
            Err(error) if started.elapsed() > REPLY_TIMEOUT => return Err(error),
            Err(_) => tokio::time::sleep(RESTART_POLL_INTERVAL).await,
        }
        if let Ok(new_session) = log_in(address, account).await {
            session = new_session;
        }
    }
}

/// Stops the first node, which has a replica of the directory, and starts it. It serves once a client has selected an INBOX there
/// and delivered a message. Returns the values of [`RESTART`].
pub(super) fn restart(site: &mut Site) -> anyhow::Result<[f64; 2]> {
    let workload = Workload {
        connections: 1,
        recipients: Recipients::Accounts(1),
        generator: Arc::new(MessageGenerator::new(SHORT_MESSAGE_BYTES)),
        duration: REPLY_TIMEOUT,
        messages_max: 1,
    };
    let stopped = site.server.stop_node(1, StopMode::Graceful);
    let started = Instant::now();
    site.server.start_node(1)?;
    let server = &site.server;
    retry_until_success(&site.runtime, started, async || {
        log_in(server.imap[0], 1).await?.run("SELECT INBOX").await?;
        lmtp::deliver(&server.lmtp[..1], &workload, &Arc::default()).await
    })?;
    let serving = started.elapsed().as_secs_f64();
    site.wait_until_all_run()?;
    stopped.map(|()| [serving, started.elapsed().as_secs_f64()])
}
