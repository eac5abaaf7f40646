//! `bench rebuild`: how long three nodes take to get back all copies of a shelf that is lost, next to what the disk takes to
//! write as much, and what users feel of it meanwhile.
//!
//! The shelf is lost with all that is on it. Time counts from the order to make a new one in its place until every group has
//! three replicas that run. Messages come in before and meanwhile, over a few connections.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::{Duration, Instant};

use anyhow::ensure;
use clap::builder::RangedU64ValueParser;

use crate::limits::{
    CONNECTIONS, FILL_WITHIN, MESSAGE_BYTES, REBUILD_CLIENTS, REBUILD_LOOK_EVERY, REBUILD_WATCH, REBUILD_WITHIN,
    WRITTEN_MEGABYTES_MAX,
};
use crate::lmtp::{self, Work};
use crate::message::{Kind as Stuff, Stock};
use crate::report::{short, table};
use crate::statistics::{quantile, ratio};
use crate::turns::{self, Kind};
use crate::{disk, imap};

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Megabytes of messages that each node has
    #[arg(long, default_value_t = 1_024, value_parser = RangedU64ValueParser::<u64>::new().range(1..=WRITTEN_MEGABYTES_MAX))]
    megabytes: u64,
    /// Where the ports of the cluster start; 7,000 above it are used
    #[arg(long, default_value_t = 23_000, value_parser = RangedU64ValueParser::<u16>::new().range(1..=55_000))]
    base_port: u16,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let (place, runtime) = (turns::place(dir)?, turns::runtime()?);
    let mut server = Kind::ThreeNodes.start(place.path(), options.base_port)?;
    server.restart(false)?;
    let (numbers, octets) = (Arc::<AtomicU64>::default(), options.megabytes << 20);
    let size = MESSAGE_BYTES[1];
    let fill = Work {
        connections: CONNECTIONS[2],
        recipients: 1,
        stock: Arc::new(Stock::of(Stuff::Incompressible, size)),
        wanted: FILL_WITHIN,
        messages_max: octets / size as u64,
    };
    let mut acknowledged = runtime
        .block_on(lmtp::deliver(&server.lmtp, &fill, &numbers))?
        .operations;
    server.settle()?;
    // At the nodes that keep their shelves.
    let addresses = server.lmtp[..2].to_vec();
    let light = Work {
        connections: REBUILD_CLIENTS,
        stock: Arc::new(Stock::new(MESSAGE_BYTES[0])),
        wanted: REBUILD_LOOK_EVERY,
        messages_max: u64::MAX,
        ..fill
    };
    let mut watch = |until: &mut dyn FnMut(Duration) -> anyhow::Result<bool>| -> anyhow::Result<(Duration, Vec<f64>)> {
        let (started, mut waits) = (Instant::now(), Vec::new());
        while !until(started.elapsed())? {
            let load = runtime.block_on(lmtp::deliver(&addresses, &light, &numbers))?;
            acknowledged += load.operations;
            waits.extend(load.waits);
        }
        waits.sort_by(f64::total_cmp);
        Ok((started.elapsed(), waits))
    };
    let (_, before) = watch(&mut |elapsed| Ok(elapsed >= REBUILD_WATCH))?;
    let written = disk::written_per_second(place.path(), octets)?;
    server.lose_a_shelf()?;
    eprintln!("{}: a shelf is lost", server.name);
    let (took, meanwhile) = watch(&mut |elapsed| {
        ensure!(elapsed < REBUILD_WITHIN, "its groups do not get all their copies back");
        server.is_whole()
    })?;
    let found = runtime.block_on(imap::count_inboxes(&server))?;
    ensure!(
        found == acknowledged as u64,
        "{acknowledged} were acknowledged, and {found} are there"
    );
    server.stop()?;
    #[expect(clippy::cast_precision_loss, reason = "a number of octets")]
    let rate = octets as f64 / took.as_secs_f64();
    let (p99_before, p99) = (quantile(&before, 0.99), quantile(&meanwhile, 0.99));
    println!(
        "### Rebuilding a lost shelf with {} MiB of messages\n",
        options.megabytes
    );
    let header = [
        "took, s",
        "MB/s",
        "disk MB/s",
        "× disk",
        "wait p99 before, ms",
        "meanwhile, ms",
        "× before",
        "goal",
    ];
    let row = vec![
        short(took.as_secs_f64()),
        short(rate / 1e6),
        short(written / 1e6),
        short(ratio(rate, written)),
        short(p99_before * 1e3),
        short(p99 * 1e3),
        short(ratio(p99, p99_before)),
        "≥ 0.5 × disk, ≤ 2 × before".to_owned(),
    ];
    println!("{}\n", table(header.map(str::to_owned).to_vec(), [row].into_iter()));
    Ok(())
}
