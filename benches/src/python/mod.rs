//! `bench python`: how many messages a second a script sends and reads with Python's `imaplib`, `smtplib` and `poplib`.
//!
//! These modules leave Nagle's algorithm on, and `imaplib` writes a command in several parts. A server that delays its TCP
//! acknowledgements then makes each command wait for 40 ms.

use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::Context;

use crate::imap::{Client, ConnectMode};
use crate::limits::{APPEND_BATCH, MESSAGE_BYTES};
use crate::message::MessageGenerator;
use crate::report::{Results, SpeedFormat};
use crate::server::{Server, run_checked};
use crate::turns::{self, Bench, Cell, Load};

#[derive(clap::Args)]
pub(crate) struct Options {
    #[command(flatten)]
    turns: turns::TurnOptions,
}

/// One row of the table.
struct Task {
    /// The module and its method.
    label: &'static str,
    /// The name of the task in `client.py`.
    name: &'static str,
    address: fn(&Server) -> SocketAddr,
    account: usize,
}

/// The account whose messages are read. No task adds to it.
const READ_ONLY_ACCOUNT: usize = 1;

const TASKS: [Task; 4] = [
    Task {
        label: "imaplib append",
        name: "append",
        address: |server| server.imap[0],
        account: 2,
    },
    Task {
        label: "imaplib fetch",
        name: "fetch",
        address: |server| server.imap[0],
        account: READ_ONLY_ACCOUNT,
    },
    Task {
        label: "smtplib sendmail",
        name: "send",
        address: |server| server.lmtp[0],
        account: 3,
    },
    Task {
        label: "poplib retr",
        name: "retrieve",
        address: |server| server.pop3[0],
        account: READ_ONLY_ACCOUNT,
    },
];

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let bench = Bench::start(dir, &options.turns)?;
    let mut results = Results {
        title: "Python's standard library, one client, 4 kB",
        headings: vec!["module"],
        cells: TASKS.iter().map(|task| Cell::new([task.label], "≥ 1")).collect(),
        unit: "msg",
        speed_format: SpeedFormat::Rate,
        turns: Vec::new(),
        rounds: options.turns.each.rounds,
    };
    let generator = MessageGenerator::new(MESSAGE_BYTES[0]);
    for server in &bench.servers {
        bench.runtime.block_on(fill_reader(server, &generator))?;
    }
    let mut message = Vec::new();
    generator.write(0, &mut message);
    let message = String::from_utf8(message).context("the message is not text")?;
    let mut acknowledged = vec![APPEND_BATCH; bench.servers.len()];
    bench.run_all_turns(&mut results, options.turns.each.turn_duration(), |turn_id, duration| {
        let task = &TASKS[turn_id.cell];
        let turn = bench.turn(turn_id, async |server| run_client(server, task, &message, duration))?;
        if task.account != READ_ONLY_ACCOUNT {
            acknowledged[turn_id.server] += turn.operations;
        }
        Ok(Some(turn))
    })?;
    results.print(&bench.servers)?;
    bench.ensure_inboxes_hold(&acknowledged)?;
    bench.stop()
}

async fn fill_reader(server: &Server, generator: &MessageGenerator) -> anyhow::Result<()> {
    let mut client = Client::connect(server.imap[0], &ConnectMode::Plain).await?;
    client.log_in(READ_ONLY_ACCOUNT).await?;
    for _ in 0..APPEND_BATCH {
        client.append(generator, 0..1, false).await.context("append")?;
    }
    client.log_out().await
}

/// Timing starts at the first message, so it excludes Python's startup and the login.
fn run_client(server: &Server, task: &Task, message: &str, duration: Duration) -> anyhow::Result<Load> {
    let mut command = Command::new("python3");
    command.args(["-c", include_str!("client.py"), task.name]);
    command.arg((task.address)(server).port().to_string());
    command.args([&format!("user{}@demo.test", task.account), "demo"]);
    command.args([&duration.as_secs_f64().to_string(), message]);
    let output = run_checked(&mut command).with_context(|| format!("run {}", task.label))?;
    let latencies: Result<Vec<f64>, _> = String::from_utf8_lossy(&output).lines().map(str::parse).collect();
    let latencies = latencies.context("read the client's times")?;
    Ok(Load {
        elapsed: Duration::from_secs_f64(latencies.iter().sum()),
        operations: latencies.len(),
        latencies,
    })
}
