//! Continuously samples each node's memory, and how long it has not heard from the other nodes.

use std::fmt;
use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use nix::unistd::Pid;
use parking_lot::{Mutex, MutexGuard};

use crate::process::{Cluster, wait_for};

/// Interval between memory samples.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(5);
/// Memory samples per metrics scrape.
const SAMPLES_PER_SCRAPE: u32 = 16;
/// Bytes of bodies that write buffers hold before they are flushed.
const FLUSH_THRESHOLD_BYTES: i64 = 64 << 20;
/// Timeout for a metrics scrape, after which the sample is skipped.
const SCRAPE_TIMEOUT: Duration = Duration::from_secs(5);
/// Silence after which a node counts as dead (`docs/developer/replication.md`).
const DEAD_NODE_TIMEOUT: Duration = Duration::from_millis(800);
/// Leaders that have not moved for this long count as stable while the cluster is healthy, because nodes check leader placement
/// every three seconds.
const STABLE_LEADER_PERIOD: Duration = Duration::from_secs(10);
/// A silence this long can only be caused by a message, not by a busy machine.
const STALL_THRESHOLD: Duration = Duration::from_secs(3);
/// The metric for the time since another node was last heard from.
const SILENCE_METRIC: &str = "holdfast_node_silence_seconds";

/// Highest values of one node, in bytes.
#[derive(Clone, Copy, Default)]
struct Peaks {
    memory: i64,
    buffers: i64,
}

#[derive(Clone, Default)]
struct NodeSamples {
    /// The peaks before and after the call of [`Watch::begin`].
    baseline: Peaks,
    since: Peaks,
    /// The buffer size at the last sample, and how often it dropped sharply.
    buffers: i64,
    written_out: u32,
    /// The longest silence of another node since the watch started, in seconds.
    silence: f64,
}

#[derive(Default)]
struct Samples {
    nodes: Vec<NodeSamples>,
    has_begun: bool,
}

pub(crate) struct Watch {
    seen: Arc<Mutex<Samples>>,
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Watch {
    pub(crate) fn start(cluster: &Cluster) -> Self {
        let nodes: Vec<_> = cluster
            .nodes()
            .map(|node| (cluster.pid(node), cluster.port(node, 91)))
            .collect();
        let seen = Arc::new(Mutex::new(Samples {
            nodes: vec![NodeSamples::default(); nodes.len()],
            ..Samples::default()
        }));
        let stop = Arc::new(AtomicBool::new(false));
        let thread_state = (seen.clone(), stop.clone());
        let thread = thread::spawn(move || sample_loop(&nodes, &thread_state.0, &thread_state.1));
        Self {
            seen,
            stop,
            thread: Some(thread),
        }
    }

    fn samples(&self) -> MutexGuard<'_, Samples> {
        lock_samples(&self.seen)
    }

    /// Whether every node has flushed full write buffers more than once. From then on, freed memory is reused.
    pub(crate) fn have_write_buffers_been_full(&self) -> bool {
        self.samples().nodes.iter().all(|node| node.written_out > 1)
    }

    /// Starts the measurement.
    pub(crate) fn begin(&self) {
        self.samples().has_begun = true;
    }

    /// Returns each node's memory growth, excluding write buffers and caches.
    pub(crate) fn growths(&self) -> Vec<i64> {
        self.samples().nodes.iter().map(NodeSamples::growth).collect()
    }

    /// Returns the location of each group's leader once the leaders are stable.
    pub(crate) fn stable_leaders(&self, cluster: &Cluster) -> Vec<(u64, Option<String>)> {
        let (mut leaders, mut since) = (self.leaders(cluster), Instant::now());
        while since.elapsed() < STABLE_LEADER_PERIOD {
            thread::sleep(STABLE_LEADER_PERIOD / 20);
            let current_leaders = self.leaders(cluster);
            if current_leaders != leaders {
                (leaders, since) = (current_leaders, Instant::now());
            }
        }
        leaders
    }

    /// Where each group's leader is.
    fn leaders(&self, cluster: &Cluster) -> Vec<(u64, Option<String>)> {
        let (status, _) = cluster.status();
        let groups = status["groups"].as_array().expect("a list of groups");
        let leader = |group: &serde_json::Value| {
            let number = group["group"].as_u64().expect("a number");
            (number, group["leader"].as_str().map(str::to_owned))
        };
        groups.iter().map(leader).collect()
    }

    /// Asserts that heartbeats arrived in time, except where the machine may have stalled a node. If there was no such stall and
    /// no slow disk, also asserts that no leader moved.
    pub(crate) fn assert_heartbeats_were_on_time(&self, cluster: &Cluster, leaders: &[(u64, Option<String>)]) {
        for node in cluster.nodes() {
            let metrics = wait_for("the node serves its metrics", || metrics(cluster.port(node, 91)));
            let silence = max_metric_value(&metrics, SILENCE_METRIC, "quantile=\"0.95\"");
            assert!(silence > 0.0, "n{node} does not tell how long the others were silent");
            assert!(
                silence < STALL_THRESHOLD.as_secs_f64(),
                "n{node} heard nothing for {silence} s, more than once in twenty times: {self}"
            );
        }
        let was_silent = self
            .samples()
            .nodes
            .iter()
            .any(|node| node.silence >= DEAD_NODE_TIMEOUT.as_secs_f64());
        let current_leaders = self.leaders(cluster);
        // If a slow disk was the cause, it has been reported by now.
        let was_slow = cluster.events(&[]).iter().any(|kind| kind == "shelf-suspect");
        if !was_silent && !was_slow {
            assert_eq!(current_leaders, leaders, "leaders have changed: {self}");
        }
    }
}

impl NodeSamples {
    fn highest_memory(&self) -> i64 {
        self.baseline.memory.max(self.since.memory)
    }

    fn growth(&self) -> i64 {
        let buffers = (self.since.buffers - self.baseline.buffers).max(0);
        self.since.memory - self.baseline.memory - buffers
    }

    fn add(&mut self, has_begun: bool, memory: Option<i64>, metrics: Option<&str>) {
        let buffers = metrics.map(buffer_bytes);
        if let Some(metrics) = metrics {
            self.silence = self
                .silence
                .max(max_metric_value(metrics, SILENCE_METRIC, "quantile=\"1\""));
        }
        if let Some(buffers) = buffers {
            self.written_out += u32::from(buffers < self.buffers / 2 && self.buffers > FLUSH_THRESHOLD_BYTES / 2);
            self.buffers = buffers;
        }
        let highest = if has_begun { &mut self.since } else { &mut self.baseline };
        highest.memory = highest.memory.max(memory.unwrap_or(0));
        highest.buffers = highest.buffers.max(buffers.unwrap_or(0));
    }
}

impl fmt::Display for Watch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let samples = self.samples();
        let mib = |bytes: i64| bytes >> 20;
        for (number, node) in (1..).zip(&samples.nodes) {
            writeln!(
                f,
                "n{number}: {} MiB (buffers {}) in the warm-up, {} MiB (buffers {}) since, grown by {} KiB; heard nothing \
                 for {} s at most",
                mib(node.baseline.memory),
                mib(node.baseline.buffers),
                mib(node.since.memory),
                mib(node.since.buffers),
                node.growth() >> 10,
                node.silence,
            )?;
        }
        Ok(())
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            // If the thread panicked, the test is already failing.
            let _ = thread.join();
        }
    }
}

fn lock_samples(samples: &Mutex<Samples>) -> MutexGuard<'_, Samples> {
    samples.lock()
}

fn sample_loop(nodes: &[(Pid, u16)], samples: &Mutex<Samples>, stop: &AtomicBool) {
    for round in 0_u32.. {
        if stop.load(Ordering::Relaxed) {
            return;
        }
        let highest: Vec<i64> = lock_samples(samples)
            .nodes
            .iter()
            .map(NodeSamples::highest_memory)
            .collect();
        let readings: Vec<_> = nodes
            .iter()
            .zip(highest)
            .map(|((pid, port), highest)| {
                let memory = anonymous_bytes(*pid);
                // The breakdown of the peak can only be read while memory is at its peak.
                let is_due = round.is_multiple_of(SAMPLES_PER_SCRAPE) || memory.is_some_and(|bytes| bytes > highest);
                (memory, is_due.then(|| metrics(*port)).flatten())
            })
            .collect();
        thread::sleep(SAMPLE_INTERVAL);
        let mut samples = lock_samples(samples);
        let has_begun = samples.has_begun;
        for (node, (memory, metrics)) in samples.nodes.iter_mut().zip(readings) {
            node.add(has_begun, memory, metrics.as_deref());
        }
    }
}

/// `RssAnon` of a process, in bytes.
fn anonymous_bytes(pid: Pid) -> Option<i64> {
    let status = fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("RssAnon:"))?;
    let kib: i64 = line.trim().strip_suffix(" kB")?.parse().ok()?;
    Some(kib << 10)
}

/// Write buffers and block cache of a node, in bytes.
#[expect(clippy::cast_possible_truncation, reason = "whole bytes, as a metric shows them")]
fn buffer_bytes(metrics: &str) -> i64 {
    let names = ["holdfast_shelf_write_buffer_bytes", "holdfast_block_cache_bytes"];
    names
        .map(|name| max_metric_value(metrics, name, ""))
        .iter()
        .sum::<f64>() as i64
}

/// The highest value among the lines of a metric that carry this label.
fn max_metric_value(metrics: &str, name: &str, label: &str) -> f64 {
    let lines = metrics
        .lines()
        .filter(|line| line.starts_with(name) && line.contains(label));
    let values = lines.filter_map(|line| line.rsplit_once(' ')?.1.parse::<f64>().ok());
    values.fold(0.0, f64::max)
}

fn metrics(port: u16) -> Option<String> {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).ok()?;
    stream.set_read_timeout(Some(SCRAPE_TIMEOUT)).ok()?;
    stream
        .write_all(b"GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
        .ok()?;
    let mut text = String::new();
    stream.read_to_string(&mut text).ok()?;
    Some(text)
}
