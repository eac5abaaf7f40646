//! What the change log costs delivery. Half of the accounts of one node have used JMAP, and the halves take turns. The node has
//! no search index, whose CPU time would hide a part of the difference.

use std::path::Path;
use std::sync::Arc;

use super::{inbox, log_in, node};
use crate::limits::{ACCOUNTS, CONNECTIONS, MESSAGE_BYTES, WARM_UP};
use crate::lmtp::{self, Recipients, Workload};
use crate::message::MessageGenerator;
use crate::report::{Results, SpeedFormat};
use crate::statistics::{median, ratio};
use crate::turns::{self, Bench, Cell, Kind, Rounds, Turn, TurnId};

/// The first account of each half. The second half uses JMAP.
const FIRST_ACCOUNTS: [usize; 2] = [1, ACCOUNTS / 2 + 1];

pub(super) fn run(dir: &Path, rounds: &Rounds) -> anyhow::Result<()> {
    let temp_dir = turns::server_temp_dir(dir)?;
    let mut server = Kind::OneNode.start(temp_dir.path(), rounds.base_port)?;
    server.restart_without_index()?;
    let bench = Bench::from_servers(vec![server], temp_dir)?;
    let node = node(&bench.servers[0], 0);
    for account in FIRST_ACCOUNTS[1]..=ACCOUNTS {
        (bench.runtime).block_on(async { inbox(&mut log_in(&node, account).await?).await })?;
    }
    let mut results = Results {
        title: "JMAP: delivery over LMTP, 4 kB, 64 connections",
        headings: vec!["accounts"],
        cells: vec![Cell::new(["without JMAP"], ""), Cell::new(["with JMAP"], "")],
        unit: "msg",
        speed_format: SpeedFormat::Rate,
        turns: Vec::new(),
        rounds: rounds.rounds,
    };
    let (numbers, mut acknowledged) = (Arc::default(), 0);
    let generator = Arc::new(MessageGenerator::new(MESSAGE_BYTES[0]));
    for round in 0..=rounds.rounds {
        for cell in [round % 2, (round + 1) % 2] {
            let workload = Workload {
                connections: CONNECTIONS[2],
                recipients: Recipients::HalfOfAccounts(FIRST_ACCOUNTS[cell]),
                generator: generator.clone(),
                duration: if round == 0 { WARM_UP } else { rounds.turn_duration() },
                messages_max: u64::MAX,
            };
            let turn = bench.turn(TurnId { cell, server: 0, round }, async |server| {
                lmtp::deliver(&server.lmtp, &workload, &numbers).await
            })?;
            acknowledged += turn.operations;
            if round > 0 {
                results.add(turn, &bench.servers);
            }
        }
    }
    results.print(&bench.servers)?;
    let [cpu, rate] = [|turn: &Turn| turn.server_cpu, |turn: &Turn| turn.rate].map(|metric| {
        let of_cell = |cell| results.turns.iter().filter(move |turn| turn.cell == cell).map(metric);
        median(of_cell(1).zip(of_cell(0)).map(|(with, without)| ratio(with, without)))
    });
    println!("With JMAP, a delivery takes {cpu:.2} × the CPU time (goal: ≤ 1.15), at {rate:.2} × the rate.\n");
    bench.ensure_inboxes_hold(&[acknowledged])?;
    bench.stop()
}
