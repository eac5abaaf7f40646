//! `bench idle-groups`: the cost of many groups on an idle node.

use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::builder::RangedU64ValueParser;

use crate::cpu;
use crate::limits::{MANY_GROUPS_SETTLE_TIME, ONE_GROUP_SETTLE_TIME, SECONDS_MAX};
use crate::memory;
use crate::report::table;
use crate::server::Server;
use crate::turns::{self, Kind};

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Mail groups
    #[arg(long, default_value_t = 256, value_parser = RangedU64ValueParser::<u16>::new().range(1..=1_024))]
    groups: u16,
    /// Duration of each measurement in seconds
    #[arg(long, default_value_t = 20, value_parser = RangedU64ValueParser::<u64>::new().range(1..=SECONDS_MAX))]
    seconds: u64,
    /// Base port of the clusters; the 7,000 ports above it are used
    #[arg(long, default_value_t = 23_000, value_parser = RangedU64ValueParser::<u16>::new().range(1..=55_000))]
    base_port: u16,
    /// The servers, separated by commas
    #[arg(long, value_enum, value_delimiter = ',', value_name = "SERVERS",
          default_values_t = [Kind::OneNode, Kind::ThreeShelves, Kind::ThreeNodes])]
    servers: Vec<Kind>,
    /// Also run each cluster with one group, as the lower bound for the cost of groups
    #[arg(long)]
    floor: bool,
}

struct Measurement {
    server: String,
    /// Seconds from the start until every group had a leader.
    seconds_until_leaders: f64,
    /// CPU usage of each node, in per cent of a core.
    per_cent: Vec<f64>,
    rss: u64,
    other_processes_cores: f64,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let temp_dir = turns::server_temp_dir(dir)?;
    let (mut measurements, duration) = (Vec::new(), Duration::from_secs(options.seconds));
    for kind in &options.servers {
        ensure!(*kind != Kind::Dovecot, "Dovecot has no groups");
        let mut server = kind.start_with(options.groups, temp_dir.path(), options.base_port)?;
        measurements.push(measure(&mut server, MANY_GROUPS_SETTLE_TIME, duration)?);
        server.stop()?;
        if options.floor {
            let mut server = kind.start_with(1, &temp_dir.path().join("floor"), options.base_port)?;
            server.name += " with one group";
            measurements.push(measure(&mut server, ONE_GROUP_SETTLE_TIME, duration)?);
            server.stop()?;
        }
    }
    print(options.groups, &measurements);
    Ok(())
}

fn measure(server: &mut Server, settle: Duration, duration: Duration) -> anyhow::Result<Measurement> {
    let started = Instant::now();
    server.restart(false)?;
    let startup_seconds = started.elapsed().as_secs_f64();
    sleep(settle);
    eprintln!("{}: idle from now on", server.name);
    let node_cpu_times =
        || -> anyhow::Result<Vec<Duration>> { server.roots().iter().map(|pid| cpu::of_trees(&[*pid])).collect() };
    let (began, before, machine_before) = (Instant::now(), node_cpu_times()?, cpu::of_machine()?);
    sleep(duration);
    let (after, took) = (node_cpu_times()?, began.elapsed().as_secs_f64());
    let used: Vec<Duration> = after
        .iter()
        .zip(before)
        .map(|(after, before)| after.saturating_sub(before))
        .collect();
    let others = (cpu::of_machine()?.saturating_sub(machine_before)).saturating_sub(used.iter().sum());
    let measurement = Measurement {
        server: server.name.clone(),
        seconds_until_leaders: startup_seconds,
        per_cent: used.iter().map(|used| 1e2 * used.as_secs_f64() / took).collect(),
        rss: memory::of_trees(server.roots())?.rss / server.roots().len() as u64,
        other_processes_cores: others.as_secs_f64() / took,
    };
    eprintln!("{}: {:?} % of a core", measurement.server, measurement.per_cent);
    Ok(measurement)
}

fn print(groups: u16, measurement: &[Measurement]) {
    println!("### {groups} idle groups\n");
    let header = [
        "server",
        "stopped, started and led, s",
        "% of a core, each node",
        "RSS of a node, MiB",
        "others, cores",
        "goal",
    ];
    let row = |measurement: &Measurement| {
        let per_cent: Vec<String> = measurement
            .per_cent
            .iter()
            .map(|per_cent| format!("{per_cent:.1}"))
            .collect();
        vec![
            measurement.server.clone(),
            format!("{:.1}", measurement.seconds_until_leaders),
            per_cent.join(", "),
            (measurement.rss >> 20).to_string(),
            format!("{:.2}", measurement.other_processes_cores),
            "≤ 3 %".to_owned(),
        ]
    };
    println!(
        "{}\n",
        table(header.map(str::to_owned).to_vec(), measurement.iter().map(row))
    );
}
