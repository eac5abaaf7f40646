//! `bench idle`: the memory cost of a TLS session in IDLE (RFC 2177).
//!
//! The sessions come from several addresses and are spread over all accounts, each with a few messages in its INBOX. The
//! benchmark measures the memory growth of the server's processes, excluding kernel buffers. At the end it delivers a message,
//! and every session of that account must be notified.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use clap::builder::RangedU64ValueParser;
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use tokio::runtime::Runtime;
use tokio::task::JoinSet;

use crate::fill::{self, Mailbox};
use crate::imap::{self, Client, ConnectMode};
use crate::limits::{
    ACCOUNTS, DESCRIPTORS, IDLE_MEASURE_DURATION, IDLE_MESSAGES, IDLE_OPEN_CONCURRENCY, IDLE_SESSIONS,
    IDLE_SESSIONS_MAX, IDLE_SOURCES, MESSAGE_BYTES,
};
use crate::lmtp::{self, Recipients, Workload};
use crate::memory::{self, Memory};
use crate::message::{self, MessageGenerator};
use crate::report::{format_number, table};
use crate::server::Server;
use crate::turns::{self, Kind};

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Numbers of concurrent sessions, separated by commas
    #[arg(long, value_delimiter = ',', default_values_t = IDLE_SESSIONS,
          value_parser = RangedU64ValueParser::<usize>::new().range(1..=IDLE_SESSIONS_MAX))]
    sessions: Vec<usize>,
    /// The servers, separated by commas. Dovecot has a process for each session and gets the smallest number only
    #[arg(long, value_enum, value_delimiter = ',', value_name = "SERVERS",
          default_values_t = [Kind::Dovecot, Kind::OneNode])]
    servers: Vec<Kind>,
    /// Base port of the clusters; the 7,000 ports above it are used
    #[arg(long, default_value_t = 23_000, value_parser = RangedU64ValueParser::<u16>::new().range(1..=55_000))]
    base_port: u16,
}

/// A session in IDLE.
struct IdleSession {
    client: Client,
    account: usize,
    /// Messages in its mailbox.
    exists: u64,
}

/// The measured cost of a number of sessions on one server.
struct Measurement {
    server: String,
    sessions: usize,
    before: Memory,
    after: Memory,
    /// Server CPU seconds per session until it entered IDLE.
    opening_cpu: f64,
    /// CPU usage in cores while all sessions are idle.
    idle_cores: f64,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    raise_descriptors()?;
    let (temp_dir, runtime) = (turns::server_temp_dir(dir)?, turns::runtime()?);
    let min_sessions = options.sessions.iter().copied().min().unwrap_or_default();
    let mut measurements = Vec::new();
    for kind in &options.servers {
        let mut server = kind.start(temp_dir.path(), options.base_port)?;
        for account in 1..=ACCOUNTS {
            let mailbox = Mailbox {
                account,
                messages: IDLE_MESSAGES,
                size: MESSAGE_BYTES[0],
                kind: message::Kind::Mail,
            };
            runtime.block_on(fill::fill(&server, mailbox))?;
        }
        for sessions in options.sessions.iter().copied() {
            if *kind == Kind::Dovecot && sessions > min_sessions {
                continue;
            }
            server.restart(false)?;
            measurements.push(measure(&runtime, &server, sessions)?);
        }
        server.stop()?;
    }
    print(&measurements);
    Ok(())
}

/// Each connection uses one descriptor in the client, and one in the server, which inherits the limit.
pub(crate) fn raise_descriptors() -> anyhow::Result<()> {
    let (soft, hard) = getrlimit(Resource::RLIMIT_NOFILE).context("ask for the limit of file descriptors")?;
    if soft >= DESCRIPTORS {
        return Ok(());
    }
    let raised = setrlimit(Resource::RLIMIT_NOFILE, DESCRIPTORS, hard.max(DESCRIPTORS));
    raised.with_context(|| format!("raise the limit of file descriptors to {DESCRIPTORS}: ulimit -Hn shows {hard}"))
}

fn measure(runtime: &Runtime, server: &Server, sessions: usize) -> anyhow::Result<Measurement> {
    // Warm up with a few sessions, so that the server's one-time allocations are not counted.
    for client in runtime.block_on(open(server, IDLE_OPEN_CONCURRENCY * 4))? {
        runtime.block_on(end_session(client))?;
    }
    let cpu_before = server.settle()?;
    let before = memory::of_trees(server.roots())?;
    let clients = runtime.block_on(open(server, sessions));
    let clients = clients.with_context(|| format!("open {sessions} sessions of {}", server.name))?;
    let cpu_opened = server.settle()?;
    let after = memory::of_trees(server.roots())?;
    sleep(IDLE_MEASURE_DURATION);
    let waiting = server.cpu()?.saturating_sub(cpu_opened);
    let notified = runtime.block_on(deliver_and_expect_notifications(server, clients));
    notified.with_context(|| format!("notify the sessions of {} of a new message", server.name))?;
    #[expect(clippy::cast_precision_loss, reason = "a number of sessions")]
    let opening_cpu = cpu_opened.saturating_sub(cpu_before).as_secs_f64() / sessions as f64;
    let measurement = Measurement {
        server: server.name.clone(),
        sessions,
        before,
        after,
        opening_cpu,
        idle_cores: waiting.as_secs_f64() / IDLE_MEASURE_DURATION.as_secs_f64(),
    };
    eprintln!(
        "{}: {sessions} sessions, {} KiB each",
        measurement.server,
        format_number(measurement.kib_per_session(|memory| memory.rss))
    );
    Ok(measurement)
}

/// Opens sessions, several at a time, and returns once all are in IDLE. Session `n` uses account `n % ACCOUNTS + 1`.
async fn open(server: &Server, sessions: usize) -> anyhow::Result<Vec<IdleSession>> {
    let (connect_mode, next) = (imap::tls(&server.trust_anchor)?, Arc::new(AtomicUsize::new(0)));
    let mut tasks = JoinSet::new();
    for _ in 0..IDLE_OPEN_CONCURRENCY {
        let (connect_mode, next, addresses) = (connect_mode.clone(), next.clone(), server.imaps.clone());
        tasks.spawn(async move {
            let mut opened = Vec::new();
            loop {
                let number = next.fetch_add(1, Ordering::Relaxed);
                if number >= sessions {
                    return anyhow::Ok(opened);
                }
                let account = number % ACCOUNTS + 1;
                let address = addresses[number % addresses.len()];
                opened.push(enter_idle(number, address, account, &connect_mode).await?);
            }
        });
    }
    let mut clients = Vec::with_capacity(sessions);
    while let Some(ended) = tasks.join_next().await {
        clients.extend(ended.context("a client task failed")??);
    }
    Ok(clients)
}

async fn enter_idle(
    number: usize,
    address: SocketAddr,
    account: usize,
    connect_mode: &ConnectMode,
) -> anyhow::Result<IdleSession> {
    let last = u8::try_from(number % IDLE_SOURCES + 1).context("an address")?;
    let from = SocketAddr::from((Ipv4Addr::new(127, 0, 0, last), 0));
    let mut client = Client::connect_from(Some(from), address, connect_mode).await?;
    client.log_in(account).await?;
    let answer = client.run("SELECT INBOX").await?;
    let exists = answer.number("EXISTS").context("the SELECT response has no EXISTS")?;
    let tag = client.next_tag();
    client.send(format!("{tag} IDLE\r\n").as_bytes()).await?;
    client.wait_for("+").await?;
    Ok(IdleSession {
        client,
        account,
        exists,
    })
}

async fn end_session(waiter: IdleSession) -> anyhow::Result<()> {
    let mut client = waiter.client;
    client.send(b"DONE\r\n").await?;
    client.log_out().await
}

/// Delivers a message to the first account.
async fn deliver_and_expect_notifications(server: &Server, waiters: Vec<IdleSession>) -> anyhow::Result<()> {
    let workload = Workload {
        connections: 1,
        recipients: Recipients::Accounts(1),
        generator: Arc::new(MessageGenerator::new(MESSAGE_BYTES[0])),
        duration: Duration::from_secs(60),
        messages_max: 1,
    };
    let started = Instant::now();
    // The message number selects the account and makes each message of a run unique.
    let number = Arc::new(AtomicU64::new((waiters.len() * ACCOUNTS) as u64));
    let load = lmtp::deliver(&server.lmtp, &workload, &number).await?;
    ensure!(load.operations == 1, "{} messages were delivered", load.operations);
    let mut notified = 0;
    for mut waiter in waiters.into_iter().filter(|waiter| waiter.account == 1) {
        let exists_line = format!("* {} EXISTS", waiter.exists + 1);
        waiter.client.wait_for(&exists_line).await?;
        notified += 1;
    }
    eprintln!(
        "{notified} sessions were notified within {:.2} s",
        started.elapsed().as_secs_f64()
    );
    Ok(())
}

impl Measurement {
    /// KiB per session.
    fn kib_per_session(&self, metric: impl Fn(&Memory) -> u64) -> f64 {
        let growth = metric(&self.after).saturating_sub(metric(&self.before));
        #[expect(clippy::cast_precision_loss, reason = "octets of memory")]
        let kib = growth as f64 / self.sessions as f64 / 1_024.0;
        kib
    }
}

fn print(measurement: &[Measurement]) {
    println!("### Memory of sessions in IDLE, over TLS\n");
    let header = [
        "sessions",
        "server",
        "MiB before",
        "MiB with them",
        "KiB each (RSS)",
        "KiB each (PSS)",
        "CPU µs to open one",
        "CPU while all wait, cores",
        "goal",
    ];
    let row = |measurement: &Measurement| {
        vec![
            measurement.sessions.to_string(),
            measurement.server.clone(),
            (measurement.before.rss >> 20).to_string(),
            (measurement.after.rss >> 20).to_string(),
            format_number(measurement.kib_per_session(|memory| memory.rss)),
            format_number(measurement.kib_per_session(|memory| memory.pss)),
            format_number(measurement.opening_cpu * 1e6),
            format!("{:.3}", measurement.idle_cores),
            "≤ 20 KiB".to_owned(),
        ]
    };
    println!(
        "{}\n",
        table(header.map(str::to_owned).to_vec(), measurement.iter().map(row))
    );
}
