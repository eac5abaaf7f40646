//! Runs the model against real processes. Several runs proceed concurrently, each with its own account. One or two nodes are
//! killed in the middle of them. A seed determines the clients' choices, but not the timing.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::ops::Range;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use futures::future::join_all;
use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use serde_json::Value;
use tokio::net::TcpStream;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::mpsc;

use super::client::{COMMANDS_PER_RUN, NODES, Run, Servers};
use super::jmap::{Failure, Request};
use super::{Protocols, Report, Violation};
use crate::process::client::{ClientError, Jmap, JmapServer};
use crate::process::{Cluster, Shape};
use crate::sim::world::lock;

const RUN_CONCURRENCY: usize = 5;
const RUNS_PER_CLUSTER: usize = 100;

/// Runs these seeds, and reports each outcome as soon as it is known. After a failure the cluster's directory is preserved.
///
/// # Panics
/// When a cluster or a node does not start.
pub fn run(seeds: Range<u64>, protocols: Protocols, mut report: impl FnMut(u64, Result<Report, Violation>)) {
    let runtime = Builder::new_current_thread().enable_all().build().expect("a runtime");
    for first in seeds.clone().step_by(RUNS_PER_CLUSTER) {
        let runs: Vec<(u64, u32)> = (first..seeds.end).zip(1..).take(RUNS_PER_CLUSTER).collect();
        let mut cluster = Cluster::bootstrap(Shape {
            shelves: 1,
            accounts: runs.last().map_or(0, |(_, user)| *user),
            ..Shape::SMALL
        });
        let mut has_failed = false;
        for runs in runs.chunks(RUN_CONCURRENCY) {
            for ((seed, _), outcome) in runs
                .iter()
                .zip(run_concurrently(&runtime, &mut cluster, runs, protocols))
            {
                has_failed |= outcome.is_err();
                report(*seed, outcome);
            }
        }
        if has_failed {
            eprintln!("the cluster is kept in {}", cluster.preserve_dir().display());
        }
    }
}

/// Performs `runs` concurrently. Each run is a seed and the number of its user.
fn run_concurrently(
    runtime: &Runtime,
    cluster: &mut Cluster,
    runs: &[(u64, u32)],
    protocols: Protocols,
) -> Vec<Result<Report, Violation>> {
    let trust_anchor = cluster.node_dir(1).join("ca.pem");
    let https = |node| {
        JmapServer::with_tls(
            SocketAddr::from((Ipv4Addr::LOCALHOST, cluster.port(node, 443))),
            &trust_anchor,
        )
    };
    let servers = Processes {
        ports: cluster.nodes().map(|node| cluster.port(node, 143)).collect(),
        jmap_servers: cluster.nodes().map(https).collect(),
        idle_clients: Mutex::default(),
        started: Instant::now(),
        command_count: AtomicUsize::new(0),
        is_over: AtomicBool::new(false),
    };
    let mut rng = StdRng::seed_from_u64(runs[0].0);
    let total_commands = runs.len() * COMMANDS_PER_RUN;
    let kill_after_commands = rng.random_range(total_commands / 10..total_commands / 2);
    let mut victims: Vec<u16> = cluster.nodes().collect();
    victims.rotate_left(rng.random_range(0..NODES));
    victims.truncate(if rng.random_ratio(1, 5) { 2 } else { 1 });
    let downtime = Duration::from_millis(rng.random_range(0..1_200));
    let run =
        |(seed, user): &(u64, u32)| Run::new(&servers, *seed, format!("user{user}@demo.test"), protocols, false, None);
    let runs: Vec<_> = runs.iter().map(run).collect();
    runtime.block_on(join_all(runs.iter().map(Run::prepare)));
    let (kill_sender, mut kills) = mpsc::unbounded_channel();
    thread::scope(|scope| {
        let servers = &servers;
        scope.spawn(move || {
            while servers.command_count.load(Ordering::Relaxed) < kill_after_commands
                && !servers.is_over.load(Ordering::Relaxed)
            {
                thread::sleep(Duration::from_millis(1));
            }
            cluster.kill_all(&victims);
            // The receiver is gone after a panic.
            let _ = kill_sender.send(format!("of nodes {victims:?}"));
            thread::sleep(downtime);
            victims.iter().for_each(|node| cluster.start_node(*node));
            victims.iter().for_each(|node| cluster.wait_until_up(*node));
        });
        let note_kills = async {
            while let Some(details) = kills.recv().await {
                runs.iter().for_each(|run| run.record_fault("kill", &details));
            }
        };
        let _done_guard = DoneGuard(&servers.is_over);
        runtime.block_on(async { tokio::join!(join_all(runs.iter().map(Run::run_clients)), note_kills) });
    });
    runtime.block_on(join_all(runs.iter().map(Run::audit)));
    runs.into_iter().map(Run::verdict).collect()
}

/// Unblocks the thread that kills nodes if the clients panic.
struct DoneGuard<'a>(&'a AtomicBool);

impl Drop for DoneGuard<'_> {
    fn drop(&mut self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

struct Processes {
    ports: Vec<u16>,
    jmap_servers: Vec<JmapServer>,
    /// The JMAP clients without a request, by node and user.
    idle_clients: Mutex<BTreeMap<(usize, String), Vec<Jmap>>>,
    started: Instant,
    /// The number of chosen commands that all clients in all runs have completed.
    command_count: AtomicUsize,
    is_over: AtomicBool,
}

impl Processes {
    /// Returns a client that is connected.
    async fn jmap_client(&self, node: usize, user: &str) -> Result<Jmap, ClientError> {
        let idle = lock(&self.idle_clients)
            .entry((node, user.to_owned()))
            .or_default()
            .pop();
        let Some(mut client) = idle else {
            // A node limits the requests from one address, so the clients spread over many.
            let source = Ipv4Addr::new(127, 0, 1, rand::random_range(1..255));
            return Jmap::log_in(&self.jmap_servers[node].reached_from(source), user, "demo").await;
        };
        client.connect().await?;
        Ok(client)
    }
}

/// `if_unanswered` is what a lost connection or a timeout of the server means.
fn failure(error: &ClientError, if_unanswered: Failure) -> Failure {
    match error {
        ClientError::Refused(text) if text.starts_with("429") => Failure::NotDone,
        ClientError::Refused(text) if text.starts_with("503") => if_unanswered,
        ClientError::Gone(_) => if_unanswered,
        _ => Failure::Error(error.to_string()),
    }
}

impl Servers for Processes {
    type Stream = TcpStream;

    async fn connect(&self, node: usize) -> Option<TcpStream> {
        let stream = TcpStream::connect(("127.0.0.1", self.ports[node])).await.ok()?;
        stream.set_nodelay(true).ok()?;
        Some(stream)
    }

    async fn jmap(&self, node: usize, user: &str, request: Request) -> Result<Value, Failure> {
        let client = self.jmap_client(node, user).await;
        let mut client = client.map_err(|error| failure(&error, Failure::NotDone))?;
        let answer = match request {
            Request::Calls(calls) => client.call(calls).await,
            Request::Upload(message) => client.upload(message).await,
        };
        let mut idle_clients = lock(&self.idle_clients);
        idle_clients.entry((node, user.to_owned())).or_default().push(client);
        answer.map_err(|error| failure(&error, Failure::Unknown))
    }

    async fn sleep(&self, time: Duration) {
        tokio::time::sleep(time).await;
    }

    fn now(&self) -> Duration {
        self.started.elapsed()
    }

    fn count_command(&self) {
        self.command_count.fetch_add(1, Ordering::Relaxed);
    }
}
