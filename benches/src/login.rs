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
    let mut results = Results {
        title: "Log-ins over TLS",
        headings: vec!["clients"],
        cells: LOGIN_CLIENTS
            .map(|clients| Cell::new([&clients.to_string()], ""))
            .to_vec(),
        unit: "log-in",
        speed_format: SpeedFormat::Rate,
        turns: Vec::new(),
        rounds: options.turns.each.rounds,
    };
    for server in &bench.servers {
        bench.runtime.block_on(log_in_everywhere(server))?;
    }
    let next_account = Arc::default();
    bench.run_all_turns(&mut results, options.turns.each.turn_duration(), |turn_id, duration| {
        let clients = LOGIN_CLIENTS[turn_id.cell];
        let turn = bench.turn(turn_id, async |server| {
            run_login_clients(server, clients, &next_account, duration).await
        });
        turn.map(Some)
    })?;
    results.print(&bench.servers)?;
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
async fn run_login_clients(
    server: &Server,
    clients: usize,
    next_account: &Arc<AtomicUsize>,
    duration: Duration,
) -> anyhow::Result<Load> {
    let (connect_mode, started) = (imap::tls(&server.trust_anchor)?, Instant::now());
    let mut tasks = JoinSet::new();
    for address in server.imaps.iter().copied().cycle().take(clients) {
        let (connect_mode, next_account) = (connect_mode.clone(), next_account.clone());
        tasks.spawn(async move {
            let mut latencies = Vec::new();
            while started.elapsed() < duration {
                let login_started = Instant::now();
                let account = next_account.fetch_add(1, Ordering::Relaxed) % ACCOUNTS + 1;
                let mut client = Client::connect(address, &connect_mode).await?;
                client.log_in(account).await?;
                latencies.push(login_started.elapsed().as_secs_f64());
                client.log_out().await?;
            }
            anyhow::Ok(latencies)
        });
    }
    let mut latencies = Vec::new();
    while let Some(ended) = tasks.join_next().await {
        latencies.extend(ended.context("a client task failed")??);
    }
    Ok(Load {
        elapsed: started.elapsed(),
        operations: latencies.len(),
        latencies,
    })
}
