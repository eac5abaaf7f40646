//! The first screen of a mail client: the newest 50 threads of a large inbox, in the one request of RFC 8621 section 4.10.
//!
//! The *first* request is the first use of JMAP in the account, and includes a query for the id of the inbox. The *cold* one
//! follows a restart with an empty page cache. For *warm* ones the servers take turns. No time includes connecting or logging in.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use chaos_tests::process::client::{Jmap, JmapServer};
use serde_json::{Value, json};

use super::{call, percentiles};
use crate::fill::{self, Mailbox};
use crate::imap::{Client, ConnectMode};
use crate::limits::{CYRUS_FILL_BATCH, JMAP_REQUEST_INTERVAL, JMAP_THREADS, SCAN_TIMEOUT, SHORT_MESSAGE_BYTES};
use crate::message::{self, MessageGenerator};
use crate::report::{format_number, table};
use crate::server::{Server, cyrus};
use crate::statistics::{median, ratio};
use crate::turns::{self, Bench, Kind, Rounds};

const LIST_PROPERTIES: [&str; 9] = [
    "threadId",
    "mailboxIds",
    "keywords",
    "hasAttachment",
    "from",
    "subject",
    "receivedAt",
    "size",
    "preview",
];

/// The results of one server. Times are in seconds.
struct Measurement {
    inbox: String,
    threads: u64,
    first: f64,
    cold: f64,
    warm: Vec<f64>,
}

pub(super) fn run(dir: &Path, messages: usize, with_cyrus: bool, rounds: &Rounds) -> anyhow::Result<()> {
    let temp_dir = turns::server_temp_dir(dir)?;
    let mut servers = vec![Kind::OneNode.start(temp_dir.path(), rounds.base_port)?];
    if with_cyrus {
        servers.push(Server::cyrus(&temp_dir.path().join("cyrus"), rounds.base_port)?);
    }
    let mut bench = Bench::from_servers(servers, temp_dir)?;
    let filling = bench.servers.iter().map(|server| fill_inbox(server, messages));
    bench.runtime.block_on(futures::future::try_join_all(filling))?;
    for server in &bench.servers {
        server.settle()?;
    }
    let mut measurements = Vec::new();
    for server in &mut bench.servers {
        let mut measurement = bench.runtime.block_on(first_request(server))?;
        server.restart(true)?;
        measurement.cold = bench.runtime.block_on(async {
            let (seconds, _) = list_threads(&mut log_in(server).await?, &measurement.inbox).await?;
            anyhow::Ok(seconds)
        })?;
        server.settle()?;
        measurements.push(measurement);
    }
    for index in (0..rounds.rounds).flat_map(|round| bench.order(round)) {
        let turn = warm_requests(&bench.servers[index], &mut measurements[index], rounds.turn_duration());
        bench.runtime.block_on(turn)?;
    }
    print(&bench.servers, messages, measurements);
    bench.stop()
}

async fn fill_inbox(server: &Server, messages: usize) -> anyhow::Result<()> {
    let (size, kind, started) = (SHORT_MESSAGE_BYTES, message::Kind::Conversations, Instant::now());
    if server.is_holdfast() {
        let mailbox = Mailbox {
            account: 1,
            messages,
            size,
            kind,
        };
        fill::fill(server, mailbox).await?;
    } else {
        let filling = fill_cyrus(server, messages, &MessageGenerator::with_kind(kind, size)).await;
        filling.context("fill the inbox of Cyrus")?;
    }
    eprintln!("{}: filled in {:.0} s", server.name, started.elapsed().as_secs_f64());
    Ok(())
}

async fn fill_cyrus(server: &Server, messages: usize, generator: &MessageGenerator) -> anyhow::Result<()> {
    let log_in = async |user: &str| {
        let mut client = Client::connect(server.imap[0], &ConnectMode::Plain).await?;
        client.run(&format!("LOGIN {user} {}", cyrus::PASSWORD)).await?;
        anyhow::Ok(client)
    };
    let mut admin = log_in(cyrus::ADMIN).await?;
    admin.run(&format!("CREATE user/{}", cyrus::USER)).await?;
    admin.log_out().await?;
    let mut client = log_in(cyrus::USER).await?;
    client.read_timeout = SCAN_TIMEOUT;
    for from in (0..messages).step_by(CYRUS_FILL_BATCH) {
        let batch = from..messages.min(from + CYRUS_FILL_BATCH);
        client.append(generator, batch, true).await?;
    }
    client.log_out().await
}

async fn log_in(server: &Server) -> anyhow::Result<Jmap> {
    if server.is_holdfast() {
        return super::log_in(&super::node(server, 0), 1).await;
    }
    let client = Jmap::log_in(&JmapServer::plain(server.http[0]), cyrus::USER, cyrus::PASSWORD).await;
    client.context("log in to Cyrus")
}

async fn first_request(server: &Server) -> anyhow::Result<Measurement> {
    let (mut client, started) = (log_in(server).await?, Instant::now());
    let inbox = super::inbox(&mut client).await?;
    let (_, threads) = list_threads(&mut client, &inbox).await?;
    Ok(Measurement {
        inbox,
        threads,
        first: started.elapsed().as_secs_f64(),
        cold: 0.0,
        warm: Vec::new(),
    })
}

async fn warm_requests(server: &Server, measurement: &mut Measurement, duration: Duration) -> anyhow::Result<()> {
    let mut client = log_in(server).await?;
    // Cyrus may have started a process for this connection.
    list_threads(&mut client, &measurement.inbox).await?;
    let started = Instant::now();
    while started.elapsed() < duration {
        let next = tokio::time::sleep(JMAP_REQUEST_INTERVAL);
        let (seconds, _) = list_threads(&mut client, &measurement.inbox).await?;
        measurement.warm.push(seconds);
        next.await;
    }
    Ok(())
}

/// Returns the seconds that the request has taken, and the number of all threads.
async fn list_threads(client: &mut Jmap, inbox: &str) -> anyhow::Result<(f64, u64)> {
    let result = |id, name, path| json!({"resultOf": id, "name": name, "path": path});
    let calls = [
        json!(["Email/query", {
            "filter": {"inMailbox": inbox},
            "sort": [{"property": "receivedAt", "isAscending": false}],
            "collapseThreads": true,
            "limit": JMAP_THREADS,
            "calculateTotal": true,
        }, "0"]),
        json!(["Email/get", {"#ids": result("0", "Email/query", "/ids"), "properties": ["threadId"]}, "1"]),
        json!(["Thread/get", {"#ids": result("1", "Email/get", "/list/*/threadId")}, "2"]),
        json!(["Email/get", {"#ids": result("2", "Thread/get", "/list/*/emailIds"), "properties": LIST_PROPERTIES}, "3"]),
    ];
    let started = Instant::now();
    let [query, _, threads, emails] = call(client, calls).await?;
    let seconds = started.elapsed().as_secs_f64();
    let total = query["total"].as_u64().context("the query has no total")?;
    let [threads, emails] = [&threads, &emails].map(|it| it["list"].as_array().map_or(&[][..], Vec::as_slice));
    let members = threads.iter().filter_map(|thread| thread["emailIds"].as_array());
    let has_preview = |email: &&Value| email["preview"].as_str().is_some_and(|text| !text.is_empty());
    let (expected, previews) = (members.flatten().count(), emails.iter().filter(has_preview).count());
    ensure!(
        total > 0 && threads.len() as u64 == total.min(JMAP_THREADS) && previews == expected,
        "got {} of {total} threads, and {previews} of {expected} previews",
        threads.len()
    );
    Ok((seconds, total))
}

fn print(servers: &[Server], messages: usize, measurements: Vec<Measurement>) {
    println!("### JMAP: the first {JMAP_THREADS} threads of {messages} messages, in one request\n");
    let medians = Vec::from_iter(measurements.iter().map(|it| median(it.warm.iter().copied())));
    let header = [
        "server",
        "threads",
        "first ms",
        "cold ms",
        "warm requests",
        "p50 ms",
        "p99 ms",
    ];
    let row = |(server, mut measurement): (&Server, Measurement)| {
        let mut row = vec![server.name.clone(), measurement.threads.to_string()];
        row.extend([measurement.first, measurement.cold].map(|seconds| format_number(seconds * 1e3)));
        row.push(measurement.warm.len().to_string());
        row.extend(percentiles(&mut measurement.warm));
        row
    };
    let rows = servers.iter().zip(measurements).map(row);
    println!(
        "{}\n\nGoal: 50 ms warm.",
        table(header.map(str::to_owned).to_vec(), rows)
    );
    if let [holdfast, cyrus] = medians[..] {
        println!(
            "Warm, it takes {:.3} × the time of Cyrus (goal: < 1).",
            ratio(holdfast, cyrus)
        );
    }
    println!();
}
