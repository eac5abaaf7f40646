//! `bench append`: APPEND throughput of one client: sequential, pipelined, and with several messages in one command (MULTIAPPEND,
//! RFC 3502).

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::Context;

use crate::imap::{Client, ConnectMode};
use crate::limits::{APPEND_BATCH, MESSAGE_BYTES};
use crate::message::MessageGenerator;
use crate::report::{Results, SpeedFormat};
use crate::server::Server;
use crate::turns::{self, Bench, Cell, Load};

#[derive(clap::Args)]
pub(crate) struct Options {
    #[command(flatten)]
    turns: turns::TurnOptions,
}

/// How the client sends its messages.
#[derive(Clone, Copy, PartialEq, Eq)]
enum AppendMode {
    Single,
    Pipelined,
    Multi,
}

const APPEND_MODES: [AppendMode; 3] = [AppendMode::Single, AppendMode::Pipelined, AppendMode::Multi];

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let bench = Bench::start(dir, &options.turns)?;
    let mut findings = Results {
        title: "APPEND by one client, 4 kB",
        headings: vec!["how"],
        cells: cells(),
        unit: "msg",
        shown: SpeedFormat::Rate,
        turns: Vec::new(),
        rounds: options.turns.each.rounds,
    };
    let stock = MessageGenerator::new(MESSAGE_BYTES[0]);
    let mut acknowledged = vec![0; bench.servers.len()];
    bench.all_turns(&mut findings, options.turns.each.turn_duration(), |which, wanted| {
        let way = APPEND_MODES[which.cell];
        if way == AppendMode::Multi
            && !bench
                .runtime
                .block_on(supports_multiappend(&bench.servers[which.server]))?
        {
            return Ok(None);
        }
        let turn = bench.turn(which, async |server| append(server, way, &stock, wanted).await)?;
        acknowledged[which.server] += turn.operations;
        Ok(Some(turn))
    })?;
    findings.print(&bench.servers)?;
    bench.ensure_inboxes_hold(&acknowledged)?;
    bench.stop()
}

fn cells() -> Vec<Cell> {
    let name = |way| match way {
        AppendMode::Single => "one after the other".to_owned(),
        AppendMode::Pipelined => format!("{APPEND_BATCH} sent at once"),
        AppendMode::Multi => format!("MULTIAPPEND, {APPEND_BATCH} a command"),
    };
    let goal = |way| if way == AppendMode::Pipelined { "" } else { "≥ 1.5" };
    APPEND_MODES.map(|way| Cell::new([&name(way)], goal(way))).to_vec()
}

async fn supports_multiappend(server: &Server) -> anyhow::Result<bool> {
    let mut client = Client::connect(server.imap[0], &ConnectMode::Plain).await?;
    client.log_in(1).await?;
    let offers = client.offers("MULTIAPPEND").await?;
    client.log_out().await?;
    Ok(offers)
}

async fn append(server: &Server, way: AppendMode, stock: &MessageGenerator, wanted: Duration) -> anyhow::Result<Load> {
    let mut client = Client::connect(server.imap[0], &ConnectMode::Plain).await?;
    client.log_in(way as usize + 1).await?;
    let (started, mut waits, mut done) = (Instant::now(), Vec::new(), 0);
    let batch = if way == AppendMode::Single { 1 } else { APPEND_BATCH };
    while started.elapsed() < wanted {
        let begun = Instant::now();
        let appended = client.append(stock, done..done + batch, way == AppendMode::Multi).await;
        appended.context("append")?;
        waits.push(begun.elapsed().as_secs_f64());
        done += batch;
    }
    let took = started.elapsed();
    client.log_out().await?;
    Ok(Load {
        elapsed: took,
        operations: done,
        latencies: waits,
    })
}
