//! `bench restart`: the startup time of a node with many messages and a cold page cache, after a clean shutdown and after
//! SIGKILL.
//!
//! The node counts as serving once a client has selected an INBOX and a message to every account is acknowledged. Every group
//! then has a leader and accepts writes.
//!
//! The search index is on, but the run does not wait the minutes that indexing takes. The node starts with most of its mail still
//! to be indexed, as after an import.

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::builder::RangedU64ValueParser;
use tokio::runtime::Runtime;

use crate::imap::{self, Client, ConnectMode};
use crate::limits::{ACCOUNTS, FILL_CLIENTS, FILL_TIMEOUT, RESTART_MESSAGES_MAX, SHORT_MESSAGE_BYTES, START_TIMEOUT};
use crate::lmtp::{self, Recipients, Workload};
use crate::memory;
use crate::message::MessageGenerator;
use crate::report::table;
use crate::server::{Server, StopMode};
use crate::turns::{self, Kind, retry_until_success};

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Total number of messages in all accounts
    #[arg(long, default_value_t = 1_000_000,
          value_parser = RangedU64ValueParser::<u64>::new().range(100..=RESTART_MESSAGES_MAX))]
    messages: u64,
    /// Base port of the cluster; the 7,000 ports above it are used
    #[arg(long, default_value_t = 23_000, value_parser = RangedU64ValueParser::<u16>::new().range(1..=55_000))]
    base_port: u16,
}

/// The timings of one start, in seconds since launch.
struct Start {
    shutdown_label: &'static str,
    seconds_until_select: f64,
    seconds_until_delivery: f64,
    /// The node's CPU seconds until the delivery. `rss` is its memory at that time.
    cpu: f64,
    rss: u64,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let (temp_dir, runtime) = (turns::server_temp_dir(dir)?, turns::runtime()?);
    let mut server = Kind::OneNode.start(temp_dir.path(), options.base_port)?;
    server.restart(false)?;
    let numbers = Arc::default();
    let workload = Workload {
        connections: FILL_CLIENTS,
        recipients: Recipients::Accounts(ACCOUNTS),
        generator: Arc::new(MessageGenerator::new(SHORT_MESSAGE_BYTES)),
        duration: FILL_TIMEOUT,
        messages_max: options.messages / ACCOUNTS as u64,
    };
    let load = runtime.block_on(lmtp::deliver(&server.lmtp, &workload, &numbers))?;
    eprintln!(
        "{} messages were delivered in {:.1} s",
        load.operations,
        load.elapsed.as_secs_f64()
    );
    let stored = runtime.block_on(imap::count_inboxes(&server))?;
    ensure!(
        stored == load.operations as u64,
        "{} messages were acknowledged, but the inboxes hold {stored}",
        load.operations
    );
    server.settle_cpu()?;
    let mut starts = Vec::new();
    for (halt, after) in [
        (StopMode::Graceful, "a stop in order"),
        (StopMode::Killed, "SIGKILL under load"),
    ] {
        if halt == StopMode::Killed {
            // Write data that is only in the log.
            let workload = Workload {
                duration: Duration::from_secs(2),
                messages_max: u64::MAX,
                recipients: Recipients::Accounts(1),
                ..workload.clone()
            };
            runtime.block_on(lmtp::deliver(&server.lmtp, &workload, &numbers))?;
        }
        server.halt(halt)?;
        server.evict_from_page_cache()?;
        starts.push(start(&runtime, &mut server, after)?);
    }
    server.stop()?;
    print(stored, &starts);
    Ok(())
}

fn start(runtime: &Runtime, server: &mut Server, after: &'static str) -> anyhow::Result<Start> {
    let started = Instant::now();
    server.launch()?;
    retry_until_success(runtime, started, async || select(server).await)?;
    let selected = started.elapsed();
    retry_until_success(runtime, started, async || deliver_to_all(server).await)?;
    let delivered = started.elapsed();
    let start = Start {
        shutdown_label: after,
        seconds_until_select: selected.as_secs_f64(),
        seconds_until_delivery: delivered.as_secs_f64(),
        cpu: server.cpu()?.as_secs_f64(),
        rss: memory::of_trees(server.roots())?.rss,
    };
    eprintln!("after {after}: served after {:.2} s", start.seconds_until_delivery);
    Ok(start)
}

async fn select(server: &Server) -> anyhow::Result<()> {
    let mut client = Client::connect(server.imap[0], &ConnectMode::Plain).await?;
    client.log_in(1).await?;
    client.run("SELECT INBOX").await?;
    client.log_out().await
}

async fn deliver_to_all(server: &Server) -> anyhow::Result<()> {
    let workload = Workload {
        connections: 1,
        recipients: Recipients::Accounts(ACCOUNTS),
        generator: Arc::new(MessageGenerator::new(SHORT_MESSAGE_BYTES)),
        duration: START_TIMEOUT,
        messages_max: 1,
    };
    let delivered = lmtp::deliver(&server.lmtp, &workload, &Arc::default()).await;
    delivered.context("deliver to everybody").map(drop)
}

fn print(messages: u64, starts: &[Start]) {
    println!("### Restart with {messages} messages\n");
    let header = [
        "after",
        "INBOX selected, s",
        "mail to every account taken, s",
        "CPU until then, s",
        "RSS then, MiB",
        "goal",
    ];
    let row = |start: &Start| {
        vec![
            start.shutdown_label.to_owned(),
            format!("{:.2}", start.seconds_until_select),
            format!("{:.2}", start.seconds_until_delivery),
            format!("{:.2}", start.cpu),
            (start.rss >> 20).to_string(),
            "≤ 5 s".to_owned(),
        ]
    };
    println!(
        "{}\n",
        table(header.map(str::to_owned).to_vec(), starts.iter().map(row))
    );
}
