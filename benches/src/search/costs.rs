//! What follows the table of times: the size of the index, the speed of indexing, memory, and a search after a failover.

use std::time::{Duration, Instant};

use anyhow::ensure;
use tokio::runtime::Runtime;

use super::open_inbox;
use super::query::Query;
use crate::memory;
use crate::reading::{self, Answer};
use crate::report::format_number;
use crate::server::{Server, StopMode};
use crate::statistics::ratio;
use crate::turns::retry_until_success;

/// The largest resident memory of any node of a cluster, in octets. It includes what the node needs without any command.
#[derive(Clone, Copy, Default)]
pub(super) struct PeakMemory {
    searches: u64,
    other_commands: u64,
}

impl PeakMemory {
    /// Includes a cluster that has run only `query` since its start.
    pub(super) fn include(&mut self, server: &Server, query: Query) -> anyhow::Result<()> {
        let peak = if query.is_search() {
            &mut self.searches
        } else {
            &mut self.other_commands
        };
        for pid in server.roots() {
            *peak = memory::peak_rss(*pid)?.max(*peak);
        }
        Ok(())
    }

    pub(super) fn print(self, server: &Server) {
        let peaks = [
            (self.searches, "SEARCH"),
            (self.other_commands, "SORT, THREAD and FETCH"),
        ];
        for (peak, commands) in peaks.into_iter().filter(|(peak, _)| *peak > 0) {
            println!(
                "- {}: peak resident memory of a node in {commands}: {} MiB.",
                server.name,
                peak >> 20
            );
        }
    }
}

/// Returns the size of an index, and its share of the mail's size.
pub(super) fn describe_size(index_bytes: u64, mail_bytes: u64) -> String {
    format!(
        "{} MB, {} % of the mail",
        format_number(index_bytes as f64 / 1e6),
        format_number(1e2 * ratio(index_bytes as f64, mail_bytes as f64))
    )
}

pub(super) fn print_index_size(server: &Server, mail_bytes: u64) -> anyhow::Result<()> {
    let size = describe_size(server.index_bytes()?, mail_bytes);
    println!("- {}: a copy of the index has {size} (goal: under 15 %).", server.name);
    Ok(())
}

/// Rebuilds the index, and prints the rate.
pub(super) fn print_indexing_rate(server: &Server, messages: usize) -> anyhow::Result<()> {
    let cpu_seconds = server.rebuild_index()?.as_secs_f64();
    ensure!(server.index_bytes()? > 0, "{} has not rebuilt its index", server.name);
    println!(
        "- {}: a rebuild takes {} s of CPU, which is {} messages for each second (goal: 2,000).",
        server.name,
        format_number(cpu_seconds),
        format_number(ratio(messages as f64, cpu_seconds))
    );
    Ok(())
}

/// Starts a cluster cold, kills its first node, and prints the times of `query` at the second. Returns the first answer.
pub(super) fn search_after_failover(
    runtime: &Runtime,
    server: &mut Server,
    query: Query,
    warm_duration: Duration,
) -> anyhow::Result<Answer> {
    server.restart(true)?;
    server.stop_node(1, StopMode::Killed)?;
    let (address, killed_at) = (server.imap[1], Instant::now());
    let mut client = retry_until_success(runtime, killed_at, async || open_inbox(address).await)?;
    let failover_seconds = killed_at.elapsed().as_secs_f64();
    let (mut first, mut last, command) = (Answer::default(), Answer::default(), query.command());
    let cold = runtime.block_on(reading::repeat(&mut client, command, Duration::ZERO, &mut first))?;
    let warm = runtime.block_on(reading::repeat(&mut client, command, warm_duration, &mut last))?;
    runtime.block_on(client.log_out())?;
    ensure!(first == last, "after a failover, the cold and the warm answer differ");
    let [cold_ms, warm_ms] =
        [cold, warm].map(|load| format_number(1e3 * ratio(load.elapsed.as_secs_f64(), load.operations as f64)));
    println!(
        "- {}: the second node opens the mailbox {} s after the first is killed. {}: {cold_ms} ms cold, {warm_ms} ms warm.",
        server.name,
        format_number(failover_seconds),
        query.label()
    );
    Ok(first)
}
