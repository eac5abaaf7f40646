//! `bench contacts`: syncs and uploads by CardDAV. Uploads go to nearly empty books, each client to another account.

use std::path::Path;
use std::time::{Duration, Instant};

use clap::builder::RangedU64ValueParser;
use futures::future::try_join_all;

use super::cards::FORMAT;
use super::client::Client;
use super::{LARGE, NODE, SMALL, first_syncs, unchanged_syncs};
use crate::limits::{ACCOUNTS, CARD_UPLOADERS, CARDS, LARGE_BOOK_FACTOR};
use crate::report::{Results, SpeedFormat};
use crate::server::Server;
use crate::statistics::ratio;
use crate::turns::{Bench, Cell, Load, Rounds};

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Cards in the book. The node has a second book with ten times as many
    #[arg(long, default_value_t = CARDS, value_parser = RangedU64ValueParser::<usize>::new()
          .range(1..=mailstore::limits::ITEMS_PER_ACCOUNT / LARGE_BOOK_FACTOR as u64))]
    cards: usize,
    #[command(flatten)]
    rounds: Rounds,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let counts = [options.cards, options.cards * LARGE_BOOK_FACTOR];
    let bench = super::start(dir, &FORMAT, counts, &options.rounds)?;
    measure_syncs(&bench, options.cards, &options.rounds)?;
    measure_uploads(&bench, options.cards, &options.rounds)?;
    bench.stop()
}

fn measure_syncs(bench: &Bench, count: usize, rounds: &Rounds) -> anyhow::Result<()> {
    let large_count = count * LARGE_BOOK_FACTOR;
    let mut results = Results {
        title: "CardDAV: syncs",
        headings: vec!["sync", "cards"],
        cells: vec![
            Cell::new(["first", &count.to_string()], "≤ 0.33 × Radicale"),
            Cell::new(["first", &large_count.to_string()], "≤ 10 × the row above"),
            Cell::new(["without changes", &count.to_string()], ""),
        ],
        unit: "sync",
        speed_format: SpeedFormat::Time,
        turns: Vec::new(),
        rounds: rounds.rounds,
    };
    bench.run_all_turns(&mut results, rounds.turn_duration(), |turn_id, duration| {
        let turn = match (turn_id.cell, turn_id.server) {
            (0, _) => bench.turn(turn_id, async |it| {
                first_syncs(it, &FORMAT, SMALL, count, duration).await
            }),
            (1, NODE) => bench.turn(turn_id, async |it| {
                first_syncs(it, &FORMAT, LARGE, large_count, duration).await
            }),
            (1, _) => return Ok(None),
            _ => bench.turn(turn_id, async |it| unchanged_syncs(it, &FORMAT, duration).await),
        };
        turn.map(Some)
    })?;
    results.print(&bench.servers)?;
    let [small, large] = [0, 1].map(|cell| results.median_of_turns(cell, NODE, |turn| turn.rate));
    println!(
        "The node takes {:.1} times as long for {large_count} cards as for {count}. Every first sync was complete.\n",
        ratio(small, large)
    );
    Ok(())
}

fn measure_uploads(bench: &Bench, first_number: usize, rounds: &Rounds) -> anyhow::Result<()> {
    let mut results = Results {
        title: "CardDAV: uploads",
        headings: vec!["clients"],
        cells: Vec::from_iter(CARD_UPLOADERS.map(|clients| Cell::new([&clients.to_string()], ""))),
        unit: "card",
        speed_format: SpeedFormat::Rate,
        turns: Vec::new(),
        rounds: rounds.rounds,
    };
    let (mut accounts, mut next_number) = ((LARGE + 1..=ACCOUNTS).cycle(), first_number);
    bench.run_all_turns(&mut results, rounds.turn_duration(), |turn_id, duration| {
        let accounts = accounts.by_ref().take(CARD_UPLOADERS[turn_id.cell]);
        let turn = bench.turn(turn_id, async |server| {
            let clients = try_join_all(accounts.map(async |account| log_in(server, account).await)).await?;
            let started = Instant::now();
            let uploads = clients.into_iter().map(|client| upload(client, next_number, duration));
            let latencies = try_join_all(uploads).await?.concat();
            Ok(Load {
                elapsed: started.elapsed(),
                operations: latencies.len(),
                latencies,
            })
        })?;
        next_number += turn.operations;
        Ok(Some(turn))
    })?;
    Ok(results.print(&bench.servers)?)
}

/// The first request of an account checks its password against the slow hash.
async fn log_in(server: &Server, account: usize) -> anyhow::Result<Client> {
    let mut client = Client::new(server, &FORMAT, account)?;
    client.sync_token().await?;
    Ok(client)
}

/// Creates one card after the other, and returns the seconds that each has taken.
async fn upload(mut client: Client, first_number: usize, duration: Duration) -> anyhow::Result<Vec<f64>> {
    let (mut latencies, started) = (Vec::new(), Instant::now());
    while started.elapsed() < duration {
        let (number, upload_started) = (first_number + latencies.len(), Instant::now());
        client.create(number).await?;
        latencies.push(upload_started.elapsed().as_secs_f64());
    }
    Ok(latencies)
}
