//! `bench index-cost`: what the search index costs delivery. One node with the index takes turns with one without it.
//!
//! A busy node indexes little, and catches up when it is idle. The rate shows what senders lose meanwhile. The CPU time includes
//! the catching up.

use std::path::Path;
use std::sync::Arc;

use anyhow::ensure;

use crate::delivery;
use crate::limits::{CONNECTIONS, INDEX_COST_TURN_MIN, MESSAGE_BYTES, PORTS_PER_CLUSTER};
use crate::lmtp::{Recipients, Workload};
use crate::message::MessageGenerator;
use crate::server::Server;
use crate::turns::{self, Bench, Cell, Kind};

#[derive(clap::Args)]
#[command(mut_arg("seconds", |seconds| seconds.default_value("4")))]
#[command(mut_arg("rounds", |rounds| rounds.default_value("5")))]
pub(crate) struct Options {
    #[command(flatten)]
    each: turns::Rounds,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let duration = options.each.turn_duration();
    ensure!(
        duration >= INDEX_COST_TURN_MIN,
        "--seconds must be at least {}, because the indexer starts late",
        INDEX_COST_TURN_MIN.as_secs()
    );
    let temp_dir = turns::server_temp_dir(dir)?;
    let servers = start_servers(temp_dir.path(), options.each.base_port)?;
    let bench = Bench::from_servers(servers, temp_dir)?;
    let (size, connections) = (MESSAGE_BYTES[0], CONNECTIONS[2]);
    let cell = Cell::new([&format!("{} kB", size >> 10), &connections.to_string()], "≥ 0.95");
    let workload = Workload {
        connections,
        recipients: Recipients::Accounts(1),
        generator: Arc::new(MessageGenerator::new(size)),
        duration,
        messages_max: u64::MAX,
    };
    let title = "Delivery over LMTP to one node, without and with the search index";
    delivery::measure(&bench, title, vec![cell], &[workload], &options.each)?;
    // An indexer that does nothing costs nothing.
    ensure!(bench.servers[1].index_bytes()? > 0, "the node has indexed nothing");
    bench.stop()
}

/// Starts the node without the index, and the node with it.
fn start_servers(dir: &Path, base_port: u16) -> anyhow::Result<Vec<Server>> {
    let mut without = Kind::OneNode.start(&dir.join("without"), base_port)?;
    without.name = "without the index".to_owned();
    without.restart_without_index()?;
    let mut with = Kind::OneNode.start(&dir.join("with"), base_port + PORTS_PER_CLUSTER)?;
    with.name = "with the index".to_owned();
    // Both run without the demo.
    with.restart(false)?;
    ensure!(with.index_status()?.is_enabled, "this build has no search index");
    Ok(vec![without, with])
}
