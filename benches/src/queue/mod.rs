//! `bench queue`: outbound throughput to many domains, a third of them dead, compared with Postfix.
//!
//! Each server in turn gets the same messages over SMTP and sends them by MX to the same receiver. Timing runs from the first
//! submitted message to the receiver's last `250`.
//!
//! Invariant: everything runs in a network namespace without a link, so no packet leaves this machine.

mod dns;
mod receiver;
mod world;

use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::ValueEnum;
use clap::builder::RangedU64ValueParser;
use tokio::runtime::Runtime;

use self::receiver::Receiver;
use self::world::{DOMAINS_MAX, SENDER_ADDRESS, SENDER_NAME, World};
use crate::limits::{CONNECTIONS, MESSAGE_BYTES, QUEUE_DRAIN_TIMEOUT, QUEUE_MESSAGES_MAX, QUEUE_SAMPLE_INTERVAL};
use crate::lmtp::{self, Recipients, Workload};
use crate::message::MessageGenerator;
use crate::report::{format_number, table};
use crate::server::Server;
use crate::statistics::{quantile, ratio};
use crate::{disk, memory, turns};

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Messages for each server, each to one recipient
    #[arg(long, default_value_t = 100_000, value_parser = RangedU64ValueParser::<u64>::new().range(1..=QUEUE_MESSAGES_MAX))]
    messages: u64,
    /// Recipient domains, used round-robin
    #[arg(long, default_value_t = 10_000, value_parser = RangedU64ValueParser::<u64>::new().range(1..=DOMAINS_MAX))]
    domains: u64,
    /// Make all domains reachable, as the lower bound for the delivery time to live domains
    #[arg(long)]
    all_alive: bool,
    /// The servers, separated by commas; the others are compared with the first of them
    #[arg(long, value_enum, value_delimiter = ',', value_name = "SERVERS", default_values_t = [Kind::Postfix, Kind::OneNode])]
    servers: Vec<Kind>,
}

#[derive(Clone, Copy, ValueEnum)]
enum Kind {
    /// From the distribution
    Postfix,
    /// Holdfast with one shelf
    OneNode,
}

/// The results of one server.
struct Measurement {
    name: String,
    /// The disk's synced appends per second, measured just before.
    disk_syncs_per_second: f64,
    accept_duration: Duration,
    send_duration: Duration,
    /// Seconds from the start of each submission to the receiver's `250`, in ascending order.
    delays: Vec<f64>,
    cpu: Duration,
    memory_bytes_max: u64,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let Some(world) = World::enter(options.all_alive)? else {
        return Ok(());
    };
    let runtime = turns::runtime()?;
    runtime.block_on(dns::serve(world))?;
    let mut measurements = Vec::new();
    for kind in &options.servers {
        let temp_dir = turns::server_temp_dir(dir)?;
        let server = start(*kind, temp_dir.path(), &runtime)?;
        measurements.push(runtime.block_on(measure(&server, temp_dir.path(), world, options))?);
        server.stop()?;
    }
    let (messages, domains, alive) = (options.messages, options.domains, measurements[0].delays.len());
    println!("### Mail to other sites\n\n{messages} messages to {domains} domains; {alive} are for living ones.\n");
    let rows = measurements.iter().map(|one| row(one, &measurements[0]));
    println!("{}\n", table(HEADER.map(str::to_owned).to_vec(), rows));
    Ok(())
}

/// Starts a server on a blocking thread, because the mock name server on `runtime` has to answer during the start.
fn start(kind: Kind, temp_dir: &Path, runtime: &Runtime) -> anyhow::Result<Server> {
    let temp_dir = temp_dir.to_owned();
    runtime.block_on(runtime.spawn_blocking(move || match kind {
        Kind::Postfix => Server::postfix(&temp_dir.join("postfix"), SENDER_NAME),
        Kind::OneNode => {
            let mut server = turns::Kind::OneNode.start(&temp_dir, 23_000)?;
            server.add_to_cluster_file(&format!(
                "[node.sender]\naddresses = ['{SENDER_ADDRESS}']\nhelo = '{SENDER_NAME}'\n[outbound]\nrelay_from = ['127.0.0.1']\n\
                 recipients_per_hour = {QUEUE_MESSAGES_MAX}\nrecipients_per_day = {QUEUE_MESSAGES_MAX}\n"
            ))?;
            Ok(server)
        }
    }))?
}

async fn measure(server: &Server, temp_dir: &Path, world: World, options: &Options) -> anyhow::Result<Measurement> {
    let deliverable_count = (0..options.messages).filter(|number| world.is_alive(number % options.domains));
    let (deliverable_count, receiver) = (deliverable_count.count(), Receiver::start().await?);
    let (disk, cpu_before) = (disk::synced_appends_per_second(temp_dir)?, server.cpu()?);
    let started = Instant::now();
    let workload = Workload {
        connections: CONNECTIONS[2],
        recipients: Recipients::Remote(options.domains, receiver.start_time()),
        generator: Arc::new(MessageGenerator::new(MESSAGE_BYTES[0])),
        duration: QUEUE_DRAIN_TIMEOUT,
        messages_max: options.messages,
    };
    let sample_memory = async {
        let mut peak_pss = 0;
        loop {
            let roots = server.roots().to_vec();
            peak_pss = peak_pss.max(
                tokio::task::spawn_blocking(move || memory::of_trees(&roots))
                    .await??
                    .pss,
            );
            let arrived = receiver.count();
            if arrived >= deliverable_count {
                return Ok(peak_pss);
            }
            let name = &server.name;
            ensure!(
                started.elapsed() < QUEUE_DRAIN_TIMEOUT,
                "{name} has sent {arrived} of {deliverable_count}"
            );
            tokio::time::sleep(QUEUE_SAMPLE_INTERVAL).await;
        }
    };
    let numbers = Arc::default();
    let (load, memory_bytes_max) = tokio::try_join!(lmtp::deliver(&server.smtp, &workload, &numbers), sample_memory)?;
    let cpu = server.cpu()?.saturating_sub(cpu_before);
    let (last, delays) = receiver.finish().await?;
    Ok(Measurement {
        name: server.name.clone(),
        disk_syncs_per_second: disk,
        accept_duration: load.elapsed,
        send_duration: last - started,
        delays,
        cpu,
        memory_bytes_max,
    })
}

const HEADER: [&str; 10] = [
    "server",
    "accepted in, s",
    "sent in, s",
    "× as fast",
    "delay p50, s",
    "p99, s",
    "CPU, s",
    "memory, MiB",
    "disk syncs/s",
    "goal",
];

fn row(measurement: &Measurement, first: &Measurement) -> Vec<String> {
    let sent_in = measurement.send_duration.as_secs_f64();
    let mut row = vec![measurement.name.clone()];
    let figures = [
        measurement.accept_duration.as_secs_f64(),
        sent_in,
        ratio(first.send_duration.as_secs_f64(), sent_in),
        quantile(&measurement.delays, 0.5),
        quantile(&measurement.delays, 0.99),
        measurement.cpu.as_secs_f64(),
    ];
    row.extend(figures.map(format_number));
    let goal = if measurement.name == first.name { "" } else { "≥ 1 ×" };
    row.extend([
        (measurement.memory_bytes_max >> 20).to_string(),
        format_number(measurement.disk_syncs_per_second),
        goal.to_owned(),
    ]);
    row
}
