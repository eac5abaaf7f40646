//! `bench login`: logins per second over TLS: connection, handshake, LOGIN, LOGOUT.
//!
//! Neither server hashes passwords here, because the cost of a hash is a matter of configuration. Dovecot has its passwords in
//! clear text, and Holdfast caches a successful check for five minutes.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::Context;
use tokio::task::JoinSet;

use crate::imap::{self, Client, ConnectMode};
use crate::limits::{ACCOUNTS, LOGIN_CLIENTS};
use crate::report::{Results, SpeedFormat};
use crate::server::Server;
use crate::turns::{self, Bench, Cell, Load};

#[derive(clap::Args)]
pub(crate) struct Options {
    #[command(flatten)]
    turns: turns::TurnOptions,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let bench = Bench::start(dir, &options.turns)?;
    let mut findings = Results {
        title: "Log-ins over TLS",
        headings: vec!["clients"],
        cells: LOGIN_CLIENTS
            .map(|clients| Cell::new([&clients.to_string()], ""))
            .to_vec(),
        unit: "log-in",
        shown: SpeedFormat::Rate,
        turns: Vec::new(),
        rounds: options.turns.each.rounds,
    };
    for server in &bench.servers {
        bench.runtime.block_on(log_in_everywhere(server))?;
    }
    let next = Arc::default();
    bench.all_turns(&mut findings, options.turns.each.turn_duration(), |which, wanted| {
        let clients = LOGIN_CLIENTS[which.cell];
        let turn = bench.turn(which, async |server| log_in_for(server, clients, &next, wanted).await);
        turn.map(Some)
    })?;
    findings.print(&bench.servers)?;
    bench.stop()
}

/// Logs in to each account once at each node, to fill the password cache.
async fn log_in_everywhere(server: &Server) -> anyhow::Result<()> {
    for address in &server.imap {
        for account in 1..=ACCOUNTS {
            let mut client = Client::connect(*address, &ConnectMode::Plain).await?;
            client.log_in(account).await?;
            client.log_out().await?;
        }
    }
    Ok(())
}

/// Runs `clients` concurrent clients that each log in and out repeatedly.
async fn log_in_for(
    server: &Server,
    clients: usize,
    next: &Arc<AtomicUsize>,
    wanted: Duration,
) -> anyhow::Result<Load> {
    let (how, started) = (imap::tls(&server.trust_anchor)?, Instant::now());
    let mut tasks = JoinSet::new();
    for address in server.imaps.iter().copied().cycle().take(clients) {
        let (how, next) = (how.clone(), next.clone());
        tasks.spawn(async move {
            let mut waits = Vec::new();
            while started.elapsed() < wanted {
                let begun = Instant::now();
                let account = next.fetch_add(1, Ordering::Relaxed) % ACCOUNTS + 1;
                let mut client = Client::connect(address, &how).await?;
                client.log_in(account).await?;
                waits.push(begun.elapsed().as_secs_f64());
                client.log_out().await?;
            }
            anyhow::Ok(waits)
        });
    }
    let mut waits = Vec::new();
    while let Some(ended) = tasks.join_next().await {
        waits.extend(ended.context("a client task failed")??);
    }
    Ok(Load {
        elapsed: started.elapsed(),
        operations: waits.len(),
        latencies: waits,
    })
}
