//! What `bench contacts` and `bench calendars` share: one node and Debian's Radicale, with the same items, TLS and a password.
//!
//! The *first sync* is Thunderbird's, on a new connection. The warm-up round fills Radicale's cache of parsed items.

pub(crate) mod calendars;
mod cards;
mod client;
pub(crate) mod contacts;
mod events;
mod format;

use std::fs;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::Context;

use self::client::Client;
use self::format::Format;
use crate::limits::{ACCOUNTS, SYNCS_PER_TURN_MAX};
use crate::server::Server;
use crate::turns::{self, Bench, Kind, Load, Rounds};

const HTTPS_PORT: u16 = 443;
/// The index of the node among the servers.
const NODE: usize = 1;
/// The accounts with the collection that both servers have, and with the one that only the node has.
const SMALL: usize = 1;
const LARGE: usize = 2;

/// Starts both servers with collections of these sizes.
fn start(dir: &Path, format: &Format, [small, large]: [usize; 2], rounds: &Rounds) -> anyhow::Result<Bench> {
    let temp_dir = turns::server_temp_dir(dir)?;
    let radicale = Server::radicale(
        &temp_dir.path().join("radicale"),
        SocketAddr::from((Ipv4Addr::LOCALHOST, rounds.base_port + HTTPS_PORT)),
        &Vec::from_iter((1..=ACCOUNTS).map(user)),
        (format.collection, format.radicale_tag),
        &Vec::from_iter((0..small).map(|number| (format.name(number), (format.text)(number)))),
    )?;
    let node = Kind::OneNode.start(temp_dir.path(), rounds.base_port)?;
    import(&node, temp_dir.path(), format, SMALL, small)?;
    import(&node, temp_dir.path(), format, LARGE, large)?;
    node.settle()?;
    Bench::from_servers(vec![radicale, node], temp_dir)
}

fn user(account: usize) -> String {
    format!("user{account}@demo.test")
}

fn import(node: &Server, dir: &Path, format: &Format, account: usize, count: usize) -> anyhow::Result<()> {
    let (file, started, noun) = (dir.join(format.name(0)), Instant::now(), format.noun);
    fs::write(&file, (format.file)(count)).with_context(|| format!("write the {noun}s"))?;
    node.run_tool(&[format.subcommand, "import", &user(account), &file.to_string_lossy()])?;
    eprintln!("imported {count} {noun}s in {:.1} s", started.elapsed().as_secs_f64());
    Ok(())
}

async fn first_syncs(
    server: &Server,
    format: &'static Format,
    account: usize,
    count: usize,
    duration: Duration,
) -> anyhow::Result<Load> {
    repeat(duration, async || {
        let (mut client, started) = (Client::new(server, format, account)?, Instant::now());
        let (responses, _) = client.first_sync().await?;
        let elapsed = started.elapsed();
        format.ensure_complete(&responses, 0..count)?;
        Ok(elapsed)
    })
    .await
}

async fn unchanged_syncs(server: &Server, format: &'static Format, duration: Duration) -> anyhow::Result<Load> {
    let mut client = Client::new(server, format, SMALL)?;
    let token = client.sync_token().await?;
    repeat(duration, async || {
        let started = Instant::now();
        client.sync_unchanged(&token).await?;
        Ok(started.elapsed())
    })
    .await
}

/// Syncs at least once. `sync` returns the part of its time that counts.
async fn repeat(duration: Duration, mut sync: impl AsyncFnMut() -> anyhow::Result<Duration>) -> anyhow::Result<Load> {
    let (mut elapsed, mut latencies) = (Duration::ZERO, Vec::new());
    while elapsed < duration && latencies.len() < SYNCS_PER_TURN_MAX {
        let time = sync().await?;
        elapsed += time;
        latencies.push(time.as_secs_f64());
    }
    Ok(Load {
        elapsed,
        operations: latencies.len(),
        latencies,
    })
}
