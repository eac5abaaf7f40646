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
use crate::limits::{CONNECTIONS, FILTER_TAKES, MESSAGE_BYTES, PORTS_PER_CLUSTER};
use crate::lmtp::{self, Recipients, Workload};
use crate::report::{Results, SpeedFormat};
use crate::server::Server;
use crate::turns::{self, Bench, Cell, Kind, Rounds};

pub(crate) fn run(dir: &Path, options: &Rounds) -> anyhow::Result<()> {
    // The mock services have their own thread, because nodes also probe their filter between turns.
    let outside = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()?;
    let (world, place) = (outside.block_on(MockServices::start())?, turns::server_temp_dir(dir)?);
    let bench = Bench::of(servers(&world, place.path(), options.base_port)?, place)?;
    let (mut cells, mut works) = (Vec::new(), Vec::new());
    for (size, connections) in [(0, 0), (0, 2), (1, 2)].map(|(size, at)| (MESSAGE_BYTES[size], CONNECTIONS[at])) {
        cells.push(Cell::new([&format!("{} kB", size >> 10), &connections.to_string()], ""));
        works.push(Workload {
            connections,
            recipients: Recipients::AccountOverSmtp,
            stock: Arc::new(world.stock(size)?),
            duration: options.turn_duration(),
            messages_max: u64::MAX,
        });
    }
    let mut findings = Results {
        title: "Screening of signed mail over SMTP",
        headings: vec!["size", "connections"],
        cells,
        unit: "msg",
        shown: SpeedFormat::Rate,
        turns: Vec::new(),
        rounds: options.rounds,
    };
    let (numbers, mut acknowledged) = (Arc::default(), vec![0; bench.servers.len()]);
    bench.all_turns(&mut findings, options.turn_duration(), |which, wanted| {
        let work = Workload {
            duration: wanted,
            ..works[which.cell].clone()
        };
        let turn = bench.turn(which, async |server| lmtp::deliver(&server.smtp, &work, &numbers).await)?;
        acknowledged[which.server] += turn.operations;
        Ok(Some(turn))
    })?;
    findings.print(&bench.servers)?;
    bench.ensure_inboxes_hold(&acknowledged)?;
    bench.servers[1..].iter().try_for_each(ensure_screened)?;
    bench.stop()
}

fn servers(world: &MockServices, place: &Path, base_port: u16) -> anyhow::Result<Vec<Server>> {
    let MockServices { resolver, filter, .. } = world;
    let checks =
        format!("[inbound]\nresolvers = ['{resolver}']\n[[inbound.block_list]]\nname = 'list'\nzone = 'list.test'\n");
    let filtered = format!("{checks}[[inbound.filter]]\nkind = 'spamd'\nhosts = ['{filter}']\nwhen_absent = 'defer'\n");
    let with_filter = format!("with a filter of {} ms", FILTER_TAKES.as_millis());
    let all = [("unscreened", ""), ("checks", &*checks), (&*with_filter, &*filtered)];
    let start = |((name, tables), at): ((&str, &str), u16)| {
        let mut server = Kind::OneNode.start(&place.join(at.to_string()), base_port + at * PORTS_PER_CLUSTER)?;
        server.add_to_cluster_file(tables)?;
        name.clone_into(&mut server.name);
        Ok(server)
    };
    all.into_iter().zip(0..).map(start).collect()
}

/// Verifies that the checks ran. A check that aborts early is cheap, so its rate would be meaningless.
fn ensure_screened(server: &Server) -> anyhow::Result<()> {
    let last = server.run_tool(&["trace", "ann@sender.test", "--limit", "1"])?;
    let screened = last[0]["screened"].as_str().unwrap_or_default();
    ensure!(screened.contains("dmarc=pass"), "{} says {screened:?}", server.name);
    println!("The last message, {}: {screened}\n", server.name);
    Ok(())
}
