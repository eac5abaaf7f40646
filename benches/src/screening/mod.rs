//! `bench screening`: the cost of the checks on inbound mail, and whether they run concurrently for many messages.
//!
//! One node receives signed mail over SMTP in three setups: without `[inbound]`, with all built-in checks, and with an additional
//! filter. The filter only sleeps, so the table shows the node's share of the cost. Without concurrency, the rate with the filter
//! could not exceed one message per [`FILTER_LATENCY`].

mod world;

use std::path::Path;
use std::sync::Arc;

use anyhow::ensure;

use self::world::MockServices;
use crate::limits::{CONNECTIONS, FILTER_LATENCY, MESSAGE_BYTES, PORTS_PER_CLUSTER};
use crate::lmtp::{self, Recipients, Workload};
use crate::report::{Results, SpeedFormat};
use crate::server::Server;
use crate::turns::{self, Bench, Cell, Kind, Rounds};

pub(crate) fn run(dir: &Path, options: &Rounds) -> anyhow::Result<()> {
    // The mock services have their own thread, because nodes also probe their filter between turns.
    let mock_runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()?;
    let (mocks, temp_dir) = (
        mock_runtime.block_on(MockServices::start())?,
        turns::server_temp_dir(dir)?,
    );
    let bench = Bench::from_servers(servers(&mocks, temp_dir.path(), options.base_port)?, temp_dir)?;
    let (mut cells, mut workloads) = (Vec::new(), Vec::new());
    for (size, connections) in [(0, 0), (0, 2), (1, 2)].map(|(size, at)| (MESSAGE_BYTES[size], CONNECTIONS[at])) {
        cells.push(Cell::new([&format!("{} kB", size >> 10), &connections.to_string()], ""));
        workloads.push(Workload {
            connections,
            recipients: Recipients::AccountOverSmtp,
            generator: Arc::new(mocks.signed_generator(size)?),
            duration: options.turn_duration(),
            messages_max: u64::MAX,
        });
    }
    let mut results = Results {
        title: "Screening of signed mail over SMTP",
        headings: vec!["size", "connections"],
        cells,
        unit: "msg",
        speed_format: SpeedFormat::Rate,
        turns: Vec::new(),
        rounds: options.rounds,
    };
    let (numbers, mut acknowledged) = (Arc::default(), vec![0; bench.servers.len()]);
    bench.run_all_turns(&mut results, options.turn_duration(), |turn_id, duration| {
        let workload = Workload {
            duration,
            ..workloads[turn_id.cell].clone()
        };
        let turn = bench.turn(turn_id, async |server| {
            lmtp::deliver(&server.smtp, &workload, &numbers).await
        })?;
        acknowledged[turn_id.server] += turn.operations;
        Ok(Some(turn))
    })?;
    results.print(&bench.servers)?;
    bench.ensure_inboxes_hold(&acknowledged)?;
    bench.servers[1..].iter().try_for_each(ensure_screened)?;
    bench.stop()
}

fn servers(mocks: &MockServices, temp_dir: &Path, base_port: u16) -> anyhow::Result<Vec<Server>> {
    let MockServices { resolver, filter, .. } = mocks;
    let checks =
        format!("[inbound]\nresolvers = ['{resolver}']\n[[inbound.block_list]]\nname = 'list'\nzone = 'list.test'\n");
    let filtered = format!("{checks}[[inbound.filter]]\nkind = 'spamd'\nhosts = ['{filter}']\nwhen_absent = 'defer'\n");
    let with_filter = format!("with a filter of {} ms", FILTER_LATENCY.as_millis());
    let setups = [("unscreened", ""), ("checks", &*checks), (&*with_filter, &*filtered)];
    let start = |((name, tables), at): ((&str, &str), u16)| {
        let mut server = Kind::OneNode.start(&temp_dir.join(at.to_string()), base_port + at * PORTS_PER_CLUSTER)?;
        server.add_to_cluster_file(tables)?;
        name.clone_into(&mut server.name);
        Ok(server)
    };
    setups.into_iter().zip(0..).map(start).collect()
}

/// Verifies that the checks ran. A check that aborts early is cheap, so its rate would be meaningless.
fn ensure_screened(server: &Server) -> anyhow::Result<()> {
    let last = server.run_tool(&["trace", "ann@sender.test", "--limit", "1"])?;
    let screened = last[0]["screened"].as_str().unwrap_or_default();
    ensure!(screened.contains("dmarc=pass"), "{} says {screened:?}", server.name);
    println!("The last message, {}: {screened}\n", server.name);
    Ok(())
}
