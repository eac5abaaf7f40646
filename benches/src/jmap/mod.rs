//! `bench jmap`: the goals of JMAP. Each part has a file, and servers of its own.

mod delivery;
mod idle;
mod push;
mod threads;

use std::path::Path;

use anyhow::{Context, ensure};
use chaos_tests::process::client::{Jmap, JmapServer};
use clap::ValueEnum;
use clap::builder::RangedU64ValueParser;
use serde_json::{Value, json};

use crate::limits::{IDLE_SESSIONS, IDLE_SESSIONS_MAX, JMAP_PUSHES, MAILBOX_MESSAGES_MAX};
use crate::report::format_number;
use crate::server::Server;
use crate::statistics::quantile;
use crate::turns::Rounds;

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Part {
    /// The first 50 threads of a large inbox
    Threads,
    /// The same beside Cyrus. Needs root
    Cyrus,
    /// A push from another node
    Push,
    /// Memory of idle event sources
    Idle,
    /// Delivery to accounts that use JMAP, and to others
    Delivery,
}

#[derive(clap::Args)]
pub(crate) struct Options {
    /// The parts, separated by commas
    #[arg(long, value_enum, value_delimiter = ',', default_value = "cyrus,push,idle,delivery")]
    parts: Vec<Part>,
    /// Messages in the inbox, five in each thread
    #[arg(long, default_value_t = 100_000,
          value_parser = RangedU64ValueParser::<usize>::new().range(1..=MAILBOX_MESSAGES_MAX))]
    messages: usize,
    /// Changes that are pushed
    #[arg(long, default_value_t = JMAP_PUSHES, value_parser = RangedU64ValueParser::<usize>::new().range(1..))]
    pushes: usize,
    /// Idle event sources
    #[arg(long, default_value_t = IDLE_SESSIONS[1],
          value_parser = RangedU64ValueParser::<usize>::new().range(1..=IDLE_SESSIONS_MAX))]
    listeners: usize,
    #[command(flatten)]
    each: Rounds,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let (has, base_port) = (|part| options.parts.contains(&part), options.each.base_port);
    if has(Part::Push) {
        push::run(dir, options.pushes, base_port).context("measure pushes")?;
    }
    if has(Part::Idle) {
        idle::run(dir, options.listeners, base_port).context("measure idle event sources")?;
    }
    if has(Part::Delivery) {
        delivery::run(dir, &options.each).context("measure delivery")?;
    }
    if has(Part::Threads) || has(Part::Cyrus) {
        threads::run(dir, options.messages, has(Part::Cyrus), &options.each).context("measure the list of threads")?;
    }
    Ok(())
}

/// A node of a Holdfast cluster. Nodes count from 0.
fn node(server: &Server, index: usize) -> JmapServer {
    JmapServer::with_tls(server.http[index], &server.trust_anchor)
}

/// Accounts are numbered from 1.
async fn log_in(node: &JmapServer, account: usize) -> anyhow::Result<Jmap> {
    let client = Jmap::log_in(node, &format!("user{account}@demo.test"), "demo").await;
    client.with_context(|| format!("log in to account {account}"))
}

/// Sends one request, and returns the arguments of its responses. An error among them fails it.
async fn call<const N: usize>(client: &mut Jmap, calls: [Value; N]) -> anyhow::Result<[Value; N]> {
    let mut responses = client.call(calls.into()).await?;
    for index in 0..N {
        let name = responses[index][0].as_str();
        ensure!(name.is_some_and(|name| name != "error"), "got {}", responses[index]);
    }
    Ok(std::array::from_fn(|index| responses[index][1].take()))
}

/// Returns the id of the inbox. An account's first call starts its change log.
async fn inbox(client: &mut Jmap) -> anyhow::Result<String> {
    let [found] = call(client, [json!(["Mailbox/query", {"filter": {"role": "inbox"}}, "m"])]).await?;
    found["ids"][0].as_str().map(str::to_owned).context("there is no inbox")
}

/// Creates a mailbox, and returns the new state of the mailboxes.
async fn create_mailbox(client: &mut Jmap, name: &str) -> anyhow::Result<Value> {
    let [mut set] = call(
        client,
        [json!(["Mailbox/set", {"create": {"new": {"name": name}}}, "c"])],
    )
    .await?;
    ensure!(set["created"]["new"].is_object(), "got {set}");
    Ok(set["newState"].take())
}

/// The median and the 99th percentile of seconds, in milliseconds.
fn percentiles(seconds: &mut [f64]) -> [String; 2] {
    seconds.sort_by(f64::total_cmp);
    [0.5, 0.99].map(|share| format_number(quantile(seconds, share) * 1e3))
}
