//! `bench comeback`: the time and traffic that a client needs to resynchronize a large mailbox after a month offline.
//!
//! Each client first copies the mailbox. Then messages are read and expunged, the servers restart with their clocks a month
//! ahead, and new mail arrives. The servers must therefore remember the expunges for the whole month. Before each turn the server
//! restarts with a cold page cache. The run fails if a client ends up with a wrong copy.

mod changes;
mod meter;
mod programs;

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::Instant;

use anyhow::Context;
use clap::builder::RangedU64ValueParser;

use self::changes::{Changes, STRIDE};
use self::meter::metered;
use self::programs::Program;
use crate::fill::{self, Mailbox};
use crate::imap::{Client, ConnectMode};
use crate::limits::{MAILBOX_MESSAGES_MAX, OFFLINE_DAYS, SHORT_MESSAGE_BYTES};
use crate::message::{Kind, MessageGenerator};
use crate::report::{Results, SpeedFormat, format_number, table};
use crate::server::Clock;
use crate::turns::{self, Bench, Cell, Load, TurnId};

const ACCOUNT: usize = 1;

#[derive(clap::Args)]
pub(crate) struct Options {
    #[command(flatten)]
    turns: turns::TurnOptions,
    /// Messages in the mailbox, a multiple of 100; one in twenty changes
    #[arg(long, default_value_t = 100_000,
          value_parser = RangedU64ValueParser::<usize>::new().range(STRIDE as u64..=MAILBOX_MESSAGES_MAX))]
    messages: usize,
    /// The clients, separated by commas
    #[arg(long, value_enum, value_delimiter = ',', value_name = "CLIENTS",
          default_values_t = [Program::Qresync, Program::Mbsync, Program::Evolution])]
    clients: Vec<Program>,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let copies = turns::server_temp_dir(dir)?;
    let future_clock = Clock::ahead(OFFLINE_DAYS, copies.path())?;
    let mut comeback = Comeback {
        bench: Bench::start(dir, &options.turns)?,
        changes: Changes {
            messages: options.messages / STRIDE * STRIDE,
        },
        programs: &options.clients,
        client_dirs_root: copies.path(),
    };
    comeback.prepare(&future_clock)?;
    let sizes = [comeback.changes.messages, comeback.changes.count()].map(|number| number.to_string());
    let cell = |program: &Program| Cell::new([program.name(), &sizes[0], &sizes[1]], "");
    let mut results = Results {
        title: "Clients that come back after a month",
        headings: vec!["client", "messages", "changes"],
        cells: options.clients.iter().map(cell).collect(),
        unit: "visit",
        speed_format: SpeedFormat::Time,
        turns: Vec::new(),
        rounds: options.turns.each.rounds,
    };
    let mut octets = vec![vec![0; comeback.bench.servers.len()]; options.clients.len()];
    for round in 1..=results.rounds {
        for (cell, octets) in octets.iter_mut().enumerate() {
            for server in comeback.bench.order(round) {
                octets[server] = comeback.measure_resync(TurnId { cell, server, round }, &mut results)?;
            }
        }
    }
    results.print(&comeback.bench.servers)?;
    comeback.print_octets(&octets);
    comeback.bench.stop()
}

struct Comeback<'a> {
    bench: Bench,
    changes: Changes,
    programs: &'a [Program],
    /// Parent of the clients' directories.
    client_dirs_root: &'a Path,
}

impl Comeback<'_> {
    /// Returns the directory with the client's state for a server, as it was when the client went offline.
    fn client_dir(&self, program: Program, server: usize) -> PathBuf {
        self.client_dirs_root.join(format!("{}-{server}", program.name()))
    }

    fn prepare(&mut self, future_clock: &Clock) -> anyhow::Result<()> {
        for server in 0..self.bench.servers.len() {
            self.bench.runtime.block_on(self.initial_sync(server))?;
        }
        for server in &mut self.bench.servers {
            server.restart_with(future_clock.clone())?;
        }
        // Let the nodes sweep expired data.
        sleep(mailstore::limits::SWEEP_INTERVAL);
        let generator = MessageGenerator::with_kind(Kind::Conversations, SHORT_MESSAGE_BYTES);
        for server in &mut self.bench.servers {
            self.bench.runtime.block_on(async {
                let mut client = log_in(server.imap[0]).await?;
                self.changes.append(&mut client, &generator).await?;
                client.log_out().await
            })?;
            server.settle()?;
            // The first start flushes the write-ahead log to new files, which stay in the page cache.
            server.restart(false)?;
        }
        Ok(())
    }

    async fn initial_sync(&self, server_index: usize) -> anyhow::Result<()> {
        let server = &self.bench.servers[server_index];
        let mailbox = Mailbox {
            account: ACCOUNT,
            messages: self.changes.messages,
            size: SHORT_MESSAGE_BYTES,
            kind: Kind::Conversations,
        };
        fill::fill(server, mailbox).await?;
        server.settle()?;
        for program in self.programs {
            let (dir, started) = (self.client_dir(*program, server_index), Instant::now());
            fs::create_dir(&dir).with_context(|| format!("make {}", dir.display()))?;
            program.sync_mailbox(server.imap[0], &dir).await?;
            let seconds = started.elapsed().as_secs_f64();
            eprintln!("first visit: {}, {}: {seconds:.1} s", program.name(), server.name);
        }
        let mut client = log_in(server.imap[0]).await?;
        self.changes.read_and_expunge(&mut client).await?;
        client.log_out().await
    }

    /// Returns the octets transferred.
    fn measure_resync(&mut self, turn_id: TurnId, results: &mut Results) -> anyhow::Result<usize> {
        let program = self.programs[turn_id.cell];
        let (saved_dir, dir) = (
            self.client_dir(program, turn_id.server),
            self.client_dirs_root.join("turn"),
        );
        self.bench.runtime.block_on(program.copy(&saved_dir, &dir))?;
        self.bench.servers[turn_id.server].restart(true)?;
        // Dovecot is still starting the processes that wait for clients.
        self.bench.servers[turn_id.server].settle()?;
        let mut octets = 0;
        let turn = self.bench.turn(turn_id, async |server| {
            let started = Instant::now();
            // With several nodes, this is a different node than at the first visit.
            let address = server.imap[server.imap.len() - 1];
            ((), octets) = metered(address, async |relay| program.sync_mailbox(relay, &dir).await).await?;
            let took = started.elapsed();
            Ok(Load {
                elapsed: took,
                operations: 1,
                latencies: vec![took.as_secs_f64()],
            })
        })?;
        results.add(turn, &self.bench.servers);
        let checked = program.check(&dir, self.changes);
        checked.with_context(|| format!("resynchronize with {}", self.bench.servers[turn_id.server].name))?;
        fs::remove_dir_all(&dir).with_context(|| format!("remove {}", dir.display()))?;
        Ok(octets)
    }

    /// `octets` has a row for each client, and a column for each server.
    fn print_octets(&self, octets: &[Vec<usize>]) {
        let servers = self.bench.servers.iter().map(|server| format!("{} kB", server.name));
        let row = |(program, octets): (&Program, &Vec<usize>)| {
            #[expect(clippy::cast_precision_loss, reason = "shown with three places")]
            let figures = octets.iter().map(|octets| format_number(*octets as f64 / 1e3));
            [program.name().to_owned()].into_iter().chain(figures).collect()
        };
        let header = ["client".to_owned()].into_iter().chain(servers).collect();
        println!("{}\n", table(header, self.programs.iter().zip(octets).map(row)));
    }
}

async fn log_in(server: SocketAddr) -> anyhow::Result<Client> {
    let mut client = Client::connect(server, &ConnectMode::Plain).await?;
    client.log_in(ACCOUNT).await?;
    Ok(client)
}
