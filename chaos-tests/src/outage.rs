//! Measures failover time: how long groups accept no writes after their leader's shelf or node fails (DESIGN D13).
//!
//! The same fault is injected repeatedly while a few clients deliver. Each time, the test measures how long it takes until every
//! group has accepted a message that was sent after the fault. No client may see an error or lose its connection, unless its own
//! node is killed.
//!
//! Must not know: the internals of a node.

use std::fmt;
use std::fs;
use std::thread;
use std::time::{Duration, Instant};

use parking_lot::{Condvar, Mutex, MutexGuard};

use crate::fault_fs::{Calls, Fault, LinkError};
use crate::process::client::{ClientError, Imap, Smtp, SmtpProtocol};
use crate::process::limits::WAIT_TIMEOUT;
use crate::process::{Cluster, Shape};

const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 8,
    accounts: 8,
};
/// The number of clients. Each sends to an equal share of the groups, and together they cover all groups.
const CLIENTS: u32 = 4;
/// Pause between a client's messages outside a measurement, so that the machine is idle half of the time.
const MESSAGE_INTERVAL: Duration = Duration::from_millis(250);
/// Duration of the healthy phase before the next fault.
const HEALTHY_DURATION: Duration = Duration::from_millis(500);
/// The seed affects only random file faults, which this test does not use.
const SEED: u64 = 1;
/// Width of a row of the histogram.
const HISTOGRAM_BUCKET_MS: u128 = 100;

const _: () = assert!(SHAPE.accounts == SHAPE.groups && SHAPE.accounts.is_multiple_of(CLIENTS));

/// The fault that is injected repeatedly.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum FaultKind {
    /// The link of the shelf that leads most groups is cut.
    LinkCut,
    /// A node is killed.
    Kill,
    /// The disk of the shelf that leads most groups hangs.
    Hang,
}

/// What was measured.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// Time from each fault until every group had accepted a message, in ascending order.
    pub outages: Vec<Duration>,
    /// For each fault: how many groups, including the system group, had their leader on the failed shelf or node.
    pub leaders_affected: Vec<usize>,
    /// Messages accepted, counted per recipient.
    pub accepted: u64,
    /// The machine's CPU usage in per cent, excluding processes with a lower priority.
    pub busy_percent: u64,
}

impl Report {
    /// Returns this percentile of the outage durations.
    #[must_use]
    pub fn percentile(&self, percent: usize) -> Duration {
        let index = (self.outages.len() * percent).div_ceil(100).max(1) - 1;
        self.outages.get(index).copied().unwrap_or_default()
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mean_leaders_affected =
            self.leaders_affected.iter().sum::<usize>() as f64 / self.leaders_affected.len().max(1) as f64;
        let group_count = SHAPE.groups + 1;
        writeln!(
            f,
            "{} times; {mean_leaders_affected:.1} of {group_count} groups were led from there; {} messages taken; processors {} % busy",
            self.outages.len(),
            self.accepted,
            self.busy_percent
        )?;
        let ms = |wait: Duration| wait.as_millis();
        let [p50, p99, max] = [50, 99, 100].map(|percent| ms(self.percentile(percent)));
        writeln!(
            f,
            "until every group takes writes: p50 {p50} ms, p99 {p99} ms, max {max} ms\n"
        )?;
        writeln!(f, "| ms | times |\n|---|---|")?;
        let row = |wait: &Duration| ms(*wait) / HISTOGRAM_BUCKET_MS;
        let mut rest = self.outages.as_slice();
        while let Some(first) = rest.first().map(row) {
            let count = rest.iter().take_while(|wait| row(wait) == first).count();
            writeln!(
                f,
                "| {} to {} | {count} |",
                first * HISTOGRAM_BUCKET_MS,
                (first + 1) * HISTOGRAM_BUCKET_MS
            )?;
            rest = &rest[count..];
        }
        Ok(())
    }
}

/// State shared by the clients and the fault injector.
struct Meter {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    /// The last fault, until every client has been answered.
    injection: Option<Injection>,
    /// How long each client waited after the fault, if it has been answered.
    waits: [Option<Duration>; CLIENTS as usize],
    accepted: u64,
    should_stop: bool,
    client_error: Option<String>,
}

/// When a fault was injected.
#[derive(Clone, Copy)]
struct Injection {
    /// The start of the injection. Outages are measured from this instant.
    began: Instant,
    /// The end of the injection. A message sent before this instant may have been accepted despite the fault.
    ended: Instant,
}

impl State {
    /// Whether a client has not been answered since the last fault.
    fn is_awaiting_reply(&self, client: usize) -> bool {
        self.injection.is_some() && self.waits[client].is_none()
    }
}

impl Meter {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    /// Injects a fault, starts timing each client's next answer, and wakes the clients that are pausing.
    fn inject<T>(&self, inject_fault: impl FnOnce() -> T) -> T {
        let began = Instant::now();
        let outcome = inject_fault();
        let mut state = self.state();
        state.waits = [None; CLIENTS as usize];
        state.injection = Some(Injection {
            began,
            ended: Instant::now(),
        });
        self.changed.notify_all();
        outcome
    }

    /// A client's pause between two messages.
    fn pause(&self, client: usize) {
        let keeps_pausing = |state: &mut State| !state.is_awaiting_reply(client);
        self.changed
            .wait_while_for(&mut self.state(), keeps_pausing, MESSAGE_INTERVAL);
    }

    /// Waits until all clients are answered, and returns the longest wait.
    fn wait_for_recovery(&self) -> Result<Duration, String> {
        let mut state = self.state();
        let is_pending = |state: &mut State| state.client_error.is_none() && state.waits.contains(&None);
        self.changed.wait_while_for(&mut state, is_pending, WAIT_TIMEOUT);
        state.injection = None;
        match (
            &state.client_error,
            state.waits.iter().copied().collect::<Option<Vec<_>>>(),
        ) {
            (Some(error), _) => Err(error.clone()),
            (None, Some(waits)) => Ok(waits.into_iter().max().unwrap_or_default()),
            (None, None) => Err("timed out: some group still accepts no writes".to_owned()),
        }
    }

    /// Records the answer to a message that a client sent at `began`.
    fn record_answer(&self, client: usize, began: Instant, recipients: u64) {
        let mut state = self.state();
        state.accepted += recipients;
        let ends_outage = |injection: &Injection| state.waits[client].is_none() && began >= injection.ended;
        if let Some(injection) = state.injection.filter(ends_outage) {
            state.waits[client] = Some(injection.began.elapsed());
            self.changed.notify_all();
        }
    }
}

/// Injects the fault `times` times, and measures each outage.
///
/// # Errors
/// A client's error, or a lost or duplicated message. The cluster is then preserved, and the text names it.
///
/// # Panics
/// When the cluster cannot be run at all.
pub fn run(fault_kind: FaultKind, times: usize) -> Result<Report, String> {
    let mut cluster = Cluster::start_on_mounts(SHAPE, SEED);
    cluster.wait_for_leaders();
    let (meter, cpu_before) = (
        Meter {
            state: Mutex::default(),
            changed: Condvar::new(),
        },
        CpuTicks::now(),
    );
    let mut report = Report::default();
    let ports: Vec<(u16, u16)> = (0..CLIENTS as u16)
        .map(|client| {
            let nodes = if fault_kind == FaultKind::Kill {
                SHAPE.nodes - 1
            } else {
                SHAPE.nodes
            };
            let node = 1 + client % nodes;
            (cluster.port(node, 24), cluster.port(node, 143))
        })
        .collect();
    let outcome = thread::scope(|scope| {
        for (client, ports) in ports.into_iter().enumerate() {
            let meter = &meter;
            scope.spawn(move || {
                if let Err(error) = send(meter, client, ports) {
                    meter.state().client_error = Some(format!("client {client}: {error}"));
                    meter.changed.notify_all();
                }
            });
        }
        let outcome = (0..times).try_for_each(|_| {
            thread::sleep(HEALTHY_DURATION);
            inject_and_recover(fault_kind, &mut cluster, &meter, &mut report)
        });
        meter.state().should_stop = true;
        outcome
    });
    report.busy_percent = cpu_before.percent_until_now();
    report.accepted = meter.state().accepted;
    report.outages.sort_unstable();
    outcome
        .and_then(|()| check_message_counts(&cluster, report.accepted))
        .map_err(|violation| {
            cluster.print_log_tails();
            format!(
                "{violation}; the cluster is kept in {}",
                cluster.preserve_dir().display()
            )
        })?;
    Ok(report)
}

/// Injects one fault and recovers from it.
fn inject_and_recover(
    fault_kind: FaultKind,
    cluster: &mut Cluster,
    meter: &Meter,
    report: &mut Report,
) -> Result<(), String> {
    let (node, leader_count) = target_node(cluster, (fault_kind == FaultKind::Kill).then_some(SHAPE.nodes));
    report.leaders_affected.push(leader_count);
    let fault = match fault_kind {
        FaultKind::LinkCut => Fault::LinkCut(LinkError::Io),
        FaultKind::Hang => Fault::Hang {
            calls: Calls::All,
            duration: None,
        },
        FaultKind::Kill => {
            meter.inject(|| cluster.kill(node));
            report.outages.push(meter.wait_for_recovery()?);
            cluster.start_node(node);
            cluster.wait_until_up(node);
            // The node gets its share of the leaders back once the cluster has been stable for a while.
            let deadline = Instant::now() + WAIT_TIMEOUT;
            while target_node(cluster, Some(node)).1 < SHAPE.groups as usize / usize::from(SHAPE.nodes) {
                if Instant::now() > deadline {
                    return Err(format!("n{node} did not regain its share of the leaders"));
                }
                thread::sleep(HEALTHY_DURATION);
            }
            return Ok(());
        }
    };
    let shelf = cluster.shelf(node, 1);
    let fault = meter.inject(|| shelf.inject(fault));
    report.outages.push(meter.wait_for_recovery()?);
    if fault_kind == FaultKind::LinkCut {
        // The node may not have noticed yet, and may still count the shelf as in use.
        cluster.wait_for_shelf(node, 1, &["link-down"]);
    }
    shelf.end(fault);
    // The node would retry by itself, but with growing backoff because the shelf keeps failing. The shelf may also still be in
    // use.
    let _ = cluster.tool(&["shelf", "reopen", &format!("n{node}/shelf1")]);
    cluster.wait_for_shelf(node, 1, &["suspect", "healthy"]);
    Ok(())
}

/// Returns `fixed_node`, or else the node that leads most groups, together with the number of groups that this node leads.
fn target_node(cluster: &Cluster, fixed_node: Option<u16>) -> (u16, usize) {
    let (status, _) = cluster.status();
    let leader_count = |node: &u16| {
        let name = format!("n{node}/shelf1");
        let groups = status["groups"].as_array().into_iter().flatten();
        groups.filter(|group| group["leader"] == name.as_str()).count()
    };
    let node = fixed_node.unwrap_or_else(|| cluster.nodes().max_by_key(leader_count).expect("the cluster has nodes"));
    (node, leader_count(&node))
}

/// A client's loop: sends messages to its accounts one after the other, and reads the first account's mail.
fn send(meter: &Meter, client: usize, (lmtp, imap): (u16, u16)) -> Result<(), ClientError> {
    // Accounts are spread over the groups in creation order.
    let accounts = (1..=SHAPE.accounts).filter(|account| *account as usize % CLIENTS as usize == client);
    let to: Vec<String> = accounts.map(user).collect();
    let mut lmtp_session = Smtp::connect(lmtp, SmtpProtocol::Lmtp)?;
    let mut imap_session = Imap::log_in(imap, &to[0], "demo")?;
    imap_session.select("INBOX")?;
    let mut number = 0_u64;
    while !meter.state().should_stop {
        number += 1;
        let message = format!("Subject: {client}-{number}\r\n\r\n{}\r\n", "x".repeat(500));
        let began = Instant::now();
        let outcomes = lmtp_session.deliver("a@client.example", &to, message.as_bytes());
        outcomes.into_iter().try_for_each(|outcomes| outcomes.map(drop))?;
        meter.record_answer(client, began, to.len() as u64);
        imap_session.noop()?;
        meter.pause(client);
    }
    lmtp_session.quit()?;
    imap_session.log_out()
}

fn user(account: u32) -> String {
    format!("user{account}@demo.test")
}

/// Checks that every node has each message once.
fn check_message_counts(cluster: &Cluster, accepted: u64) -> Result<(), String> {
    for node in cluster.nodes() {
        let mut stored = 0;
        for account in 1..=SHAPE.accounts {
            let selected = Imap::log_in(cluster.port(node, 143), &user(account), "demo")
                .and_then(|mut session| session.select("INBOX"))
                .map_err(|error| format!("reading at n{node}: {error}"))?;
            stored += u64::from(selected.exists);
        }
        if stored != accepted {
            return Err(format!("{accepted} messages were accepted, but n{node} has {stored}"));
        }
    }
    Ok(())
}

/// The machine's CPU time since boot, in ticks.
struct CpuTicks {
    busy: u64,
    total: u64,
}

impl CpuTicks {
    fn now() -> Self {
        let text = fs::read_to_string("/proc/stat").unwrap_or_default();
        let first = text.lines().next().unwrap_or_default();
        // user nice system idle iowait irq softirq steal
        let ticks: Vec<u64> = first
            .split_whitespace()
            .skip(1)
            .take(8)
            .filter_map(|tick| tick.parse().ok())
            .collect();
        let idle = [1, 3, 4, 7].map(|at| ticks.get(at).copied().unwrap_or(0));
        let total = ticks.iter().sum();
        Self {
            busy: total - idle.iter().sum::<u64>(),
            total,
        }
    }

    fn percent_until_now(&self) -> u64 {
        let now = Self::now();
        100 * (now.busy - self.busy) / (now.total - self.total).max(1)
    }
}
