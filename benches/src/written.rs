//! `bench written`: write amplification, as octets written to disk per octet of a message and per replica.
//!
//! The messages are incompressible. The benchmark counts what the node's processes write (dirtied pages, as the kernel counts
//! them), from the first message until all resulting work is done. At the end the node is restarted to flush its memory, and then
//! given time for compaction.
//!
//! The search index is off, so its writes are not counted: an index of random octets says nothing about real mail. `bench search`
//! measures its size.

use std::path::Path;
use std::sync::Arc;
use std::thread::sleep;
use std::time::Instant;

use anyhow::{Context, ensure};
use clap::builder::RangedU64ValueParser;
use nix::sys::resource::{UsageWho, getrusage};

use crate::limits::{
    CONNECTIONS, MESSAGE_BYTES, POLL_INTERVAL, WRITTEN_DELIVERY_TIMEOUT, WRITTEN_MEGABYTES_MAX, WRITTEN_QUIET_PERIOD,
    WRITTEN_SETTLE_TIMEOUT,
};
use crate::lmtp::{self, Recipients, Workload};
use crate::message::{Kind as Stuff, MessageGenerator};
use crate::process_io;
use crate::report::{format_number, table};
use crate::server::{Server, StopMode};
use crate::turns::{self, Kind};

/// The unit in which the kernel reports the I/O of exited processes.
const BLOCK_BYTES: u64 = 512;

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Megabytes of messages, of each size
    #[arg(long, default_value_t = 256, value_parser = RangedU64ValueParser::<u64>::new().range(1..=WRITTEN_MEGABYTES_MAX))]
    megabytes: u64,
    /// Base port of the cluster; the 7,000 ports above it are used
    #[arg(long, default_value_t = 23_000, value_parser = RangedU64ValueParser::<u16>::new().range(1..=55_000))]
    base_port: u16,
}

/// The results for one kind of server and one message size.
struct Measurement {
    server: String,
    size: usize,
    replicas: u64,
    messages: usize,
    /// Octets written during delivery, and afterwards.
    bytes_during_delivery: u64,
    bytes_after_delivery: u64,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let temp_dir = turns::server_temp_dir(dir)?;
    let mut measurements = Vec::new();
    for (kind, replicas) in [(Kind::OneNode, 1), (Kind::ThreeShelves, 3)] {
        let mut server = kind.start(temp_dir.path(), options.base_port)?;
        server.restart_without_index()?;
        for size in MESSAGE_BYTES.into_iter().rev() {
            let measurement = measure(&mut server, size, replicas, options.megabytes << 20)?;
            eprintln!(
                "{}, {size} bytes: {}",
                measurement.server,
                format_number(
                    measurement.per_octet(measurement.bytes_during_delivery + measurement.bytes_after_delivery)
                )
            );
            measurements.push(measurement);
        }
        server.stop()?;
    }
    print(&measurements);
    Ok(())
}

fn measure(server: &mut Server, size: usize, replicas: u64, octets: u64) -> anyhow::Result<Measurement> {
    server.restart(false)?;
    wait_until_quiet(server)?;
    let (exited_children_before, before) = (written_by_exited_children()?, bytes_written(server)?);
    let workload = Workload {
        connections: CONNECTIONS[2],
        recipients: Recipients::Accounts(1),
        generator: Arc::new(MessageGenerator::with_kind(Stuff::Incompressible, size)),
        duration: WRITTEN_DELIVERY_TIMEOUT,
        messages_max: octets / size as u64,
    };
    let load = turns::runtime()?.block_on(lmtp::deliver(&server.lmtp, &workload, &Arc::default()))?;
    ensure!(load.operations > 0, "no message was delivered");
    let during = bytes_written(server)? - before;
    wait_until_quiet(server)?;
    server.halt(StopMode::Graceful)?;
    let written_by_first_run = (written_by_exited_children()? - exited_children_before).saturating_sub(before);
    server.restart(false)?;
    wait_until_quiet(server)?;
    Ok(Measurement {
        server: server.name.clone(),
        size,
        replicas,
        messages: load.operations,
        bytes_during_delivery: during,
        bytes_after_delivery: written_by_first_run.saturating_sub(during) + bytes_written(server)?,
    })
}

/// Octets that the processes of a server have written since they were started.
fn bytes_written(server: &Server) -> anyhow::Result<u64> {
    let write_bytes_of = |pid: &u32| anyhow::Ok(process_io::of(*pid)?.write_bytes);
    server.roots().iter().map(write_bytes_of).sum()
}

/// Octets written by all exited children of this process.
fn written_by_exited_children() -> anyhow::Result<u64> {
    let usage = getrusage(UsageWho::RUSAGE_CHILDREN).context("read the resource usage of exited child processes")?;
    let blocks = u64::try_from(usage.block_writes()).context("a number of blocks")?;
    Ok(blocks * BLOCK_BYTES)
}

/// Returns once a server has not written for a while.
fn wait_until_quiet(server: &Server) -> anyhow::Result<()> {
    let deadline = Instant::now() + WRITTEN_SETTLE_TIMEOUT;
    let (mut before, mut last_activity) = (bytes_written(server)?, Instant::now());
    while last_activity.elapsed() < WRITTEN_QUIET_PERIOD && Instant::now() < deadline {
        sleep(POLL_INTERVAL);
        let now = bytes_written(server)?;
        if now > before + BACKGROUND_WRITE_BYTES_MAX {
            last_activity = Instant::now();
        }
        before = now;
    }
    Ok(())
}

/// Background writes up to this size do not count as activity. They are high-water marks and logs.
const BACKGROUND_WRITE_BYTES_MAX: u64 = 256 << 10;

impl Measurement {
    fn per_octet(&self, written: u64) -> f64 {
        let octets = self.messages as u64 * self.size as u64 * self.replicas;
        #[expect(clippy::cast_precision_loss, reason = "octets on a disk")]
        let per_octet = written as f64 / octets as f64;
        per_octet
    }
}

fn print(measurement: &[Measurement]) {
    println!("### Octets written per octet of a message and replica\n");
    let header = [
        "size",
        "server",
        "replicas",
        "messages",
        "while they came",
        "afterwards",
        "together",
        "goal",
    ];
    let row = |measurement: &Measurement| {
        vec![
            format!("{} kB", measurement.size >> 10),
            measurement.server.clone(),
            measurement.replicas.to_string(),
            measurement.messages.to_string(),
            format!("{:.2}", measurement.per_octet(measurement.bytes_during_delivery)),
            format!("{:.2}", measurement.per_octet(measurement.bytes_after_delivery)),
            format!(
                "{:.2}",
                measurement.per_octet(measurement.bytes_during_delivery + measurement.bytes_after_delivery)
            ),
            if measurement.size > 4 << 10 {
                "≤ 2.3"
            } else {
                "≤ 3.5"
            }
            .to_owned(),
        ]
    };
    println!(
        "{}\n",
        table(header.map(str::to_owned).to_vec(), measurement.iter().map(row))
    );
}
