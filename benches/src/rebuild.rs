//! `bench rebuild`: the time and the CPU time for three nodes to rebuild all replicas of a lost shelf, and the effect on client
//! latency. The CPU time is that of senders and receiver together.
//!
//! The shelf is destroyed twice: once while a few clients deliver at full speed, and once with more mail on an idle cluster.
//! Timing runs from the command that replaces the shelf until every group has three running replicas.
//!
//! The search index is off. The mail is random octets, whose indexing says nothing about real mail, and an index is not copied.
//! With it, a node also indexes the mail of its new replicas, at the rate that `bench search` measures.

use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::builder::RangedU64ValueParser;

use crate::limits::{
    REBUILD_BASELINE_DURATION, REBUILD_IDLE_POLL_INTERVAL, REBUILD_LOADED_DIVISOR, REBUILD_TIMEOUT,
    WRITTEN_MEGABYTES_MAX,
};
use crate::report::{format_number, table};
use crate::senders::{Senders, p99_ms};
use crate::server::Server;
use crate::statistics::ratio;
use crate::turns::{self, Kind};

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Final megabytes of messages on each node
    #[arg(long, default_value_t = 4_096, value_parser = RangedU64ValueParser::<u64>::new().range(1..=WRITTEN_MEGABYTES_MAX))]
    megabytes: u64,
    /// Base port of the cluster; the 7,000 ports above it are used
    #[arg(long, default_value_t = 23_000, value_parser = RangedU64ValueParser::<u16>::new().range(1..=55_000))]
    base_port: u16,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let (temp_dir, mut senders) = (turns::server_temp_dir(dir)?, Senders::new()?);
    let mut server = Kind::ThreeNodes.start(temp_dir.path(), options.base_port)?;
    server.restart_without_index()?;
    let total_bytes = options.megabytes << 20;
    let loaded_bytes = total_bytes / REBUILD_LOADED_DIVISOR;

    senders.fill(&server, loaded_bytes)?;
    server.settle()?;
    let (mut before, mut during_rebuild, started) = (Vec::new(), Vec::new(), Instant::now());
    while started.elapsed() < REBUILD_BASELINE_DURATION {
        before.extend(senders.send(&server, u64::MAX)?);
    }
    let (loaded_duration, _) = rebuild(&mut server, |server| {
        during_rebuild.extend(senders.send(server, u64::MAX)?);
        Ok(())
    })?;

    senders.fill(&server, total_bytes - loaded_bytes)?;
    server.settle()?;
    let (idle_duration, idle_cpu) = rebuild(&mut server, |_| {
        sleep(REBUILD_IDLE_POLL_INTERVAL);
        Ok(())
    })?;
    senders.ensure_no_mail_lost(&server)?;
    server.stop()?;

    #[expect(clippy::cast_precision_loss, reason = "a number of octets")]
    let row = |clients: &str, octets: u64, took: Duration, cpu: Option<Duration>, latencies: &[f64], goal: &str| {
        let megabytes = octets as f64 / 1e6;
        let mut row = vec![clients.to_owned(), (octets >> 20).to_string()];
        row.extend([took.as_secs_f64(), megabytes / took.as_secs_f64()].map(format_number));
        row.push(cpu.map_or_else(String::new, |cpu| format_number(1e3 * cpu.as_secs_f64() / megabytes)));
        row.extend(latencies.iter().copied().map(format_number));
        row.resize(HEADER.len() - 1, String::new());
        row.push(goal.to_owned());
        row
    };
    let (before, during_rebuild) = (p99_ms(&mut before), p99_ms(&mut during_rebuild));
    let rows = [
        row("none", total_bytes, idle_duration, Some(idle_cpu), &[], "≤ 8 ms/MB"),
        row(
            "busy",
            loaded_bytes,
            loaded_duration,
            None,
            &[before, during_rebuild, ratio(during_rebuild, before)],
            "≤ 2 × before",
        ),
    ];
    println!("### Rebuilding a lost shelf\n");
    println!("{}\n", table(HEADER.map(str::to_owned).to_vec(), rows.into_iter()));
    Ok(())
}

const HEADER: [&str; 9] = [
    "clients",
    "MiB",
    "took, s",
    "MB/s",
    "CPU, ms/MB",
    "wait p99 before, ms",
    "meanwhile, ms",
    "× before",
    "goal",
];

/// Destroys a shelf and calls `on_poll` repeatedly until all its replicas are back. Returns the elapsed time, and the CPU time
/// of all nodes.
fn rebuild(
    server: &mut Server,
    mut on_poll: impl FnMut(&Server) -> anyhow::Result<()>,
) -> anyhow::Result<(Duration, Duration)> {
    server.destroy_shelf()?;
    eprintln!("{}: a shelf is lost", server.name);
    let (started, cpu_before) = (Instant::now(), server.cpu()?);
    while !server.is_fully_replicated()? {
        ensure!(
            started.elapsed() < REBUILD_TIMEOUT,
            "timed out waiting for the groups to regain all replicas"
        );
        on_poll(server)?;
    }
    Ok((started.elapsed(), server.cpu()?.saturating_sub(cpu_before)))
}
