//! `bench calendars`: the events of a month, and syncs, by CalDAV.

use std::path::Path;
use std::time::{Duration, Instant};

use clap::builder::RangedU64ValueParser;

use super::client::Client;
use super::events::{FORMAT, Month};
use super::{LARGE, NODE, SMALL, first_syncs, repeat, unchanged_syncs};
use crate::limits::{EVENTS, LARGE_CALENDAR_FACTOR};
use crate::report::{Results, SpeedFormat};
use crate::server::Server;
use crate::turns::{Cell, Load, Rounds};

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Events in the calendar. The node has a second calendar with four times as many
    #[arg(long, default_value_t = EVENTS, value_parser = RangedU64ValueParser::<usize>::new()
          .range(1..=mailstore::limits::ITEMS_PER_ACCOUNT / LARGE_CALENDAR_FACTOR as u64))]
    events: usize,
    #[command(flatten)]
    rounds: Rounds,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let (count, large_count, rounds) = (options.events, options.events * LARGE_CALENDAR_FACTOR, &options.rounds);
    let bench = super::start(dir, &FORMAT, [count, large_count], rounds)?;
    let mut results = Results {
        title: "CalDAV",
        headings: vec!["task", "events"],
        cells: vec![
            Cell::new(["a month", &large_count.to_string()], "≤ 50 ms"),
            Cell::new(["a month", &count.to_string()], ""),
            Cell::new(["first sync", &count.to_string()], "< Radicale"),
            Cell::new(["sync without changes", &count.to_string()], ""),
        ],
        unit: "task",
        speed_format: SpeedFormat::Time,
        turns: Vec::new(),
        rounds: rounds.rounds,
    };
    bench.run_all_turns(&mut results, rounds.turn_duration(), |turn_id, duration| {
        let turn = match (turn_id.cell, turn_id.server) {
            (0, NODE) => bench.turn(turn_id, async |it| months(it, LARGE, large_count, duration).await),
            (0, _) => return Ok(None),
            (1, _) => bench.turn(turn_id, async |it| months(it, SMALL, count, duration).await),
            (2, _) => bench.turn(turn_id, async |it| {
                first_syncs(it, &FORMAT, SMALL, count, duration).await
            }),
            _ => bench.turn(turn_id, async |it| unchanged_syncs(it, &FORMAT, duration).await),
        };
        turn.map(Some)
    })?;
    results.print(&bench.servers)?;
    println!("Every month had exactly its events, and every first sync was complete.\n");
    bench.stop()
}

/// Reads the events of a month with their texts, on a connection that has logged in.
async fn months(server: &Server, account: usize, count: usize, duration: Duration) -> anyhow::Result<Load> {
    let (mut client, month) = (Client::new(server, &FORMAT, account)?, Month::in_the_middle_of(count));
    client.sync_token().await?;
    repeat(duration, async || {
        let started = Instant::now();
        let response = client.events_between(month.bounds()).await?;
        let elapsed = started.elapsed();
        FORMAT.ensure_complete(&[response], (0..count).filter(|number| month.has(*number)))?;
        Ok(elapsed)
    })
    .await
}
