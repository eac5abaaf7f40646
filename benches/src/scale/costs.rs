//! What the nodes use when idle, for a delivery and for a login.
//!
//! The CPU time of work counts until the nodes are as quiet as before, so it includes indexing. Work takes some seconds, in which
//! idle nodes would also use CPU time; a figure "beyond idle" has that subtracted.

use std::fs;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::thread::sleep;
use std::time::{Duration, Instant};

use anyhow::Context;
use futures::future::try_join_all;

use super::site::Site;
use super::threads::Sample;
use crate::imap::{self, Client, ConnectMode};
use crate::limits::{
    MESSAGE_BYTES, SCALE_COMMAND_TIMEOUT, SCALE_CONNECTIONS, SCALE_IDLE_GROUP_CORES_MAX, SCALE_IDLE_NODE_CORES_MAX,
    SCALE_IDLE_TIMEOUT, SCALE_IDLE_TOLERANCE_CORES, SCALE_IDLE_TOLERANCE_SHARE, SCALE_LDAP_TIMEOUT,
    SCALE_LOGIN_CLIENTS, SCALE_LOGINS_PER_CLIENT, SCALE_MESSAGES, SCALE_QUIET_INTERVAL, SCALE_QUIET_TIMEOUT,
    SCALE_SETTLE_TIME, SETTLED_CORES,
};
use crate::lmtp::{self, Recipients, Workload};
use crate::message::MessageGenerator;
use crate::{cpu, memory};

pub(super) const LDAP_DELAY: &str = "from the import until LDAP shows it, s";
pub(super) const IDLE_CORES: &str = "idle: all nodes, cores";
pub(super) const IDLE: [&str; 6] = [
    IDLE_CORES,
    "idle: a node, % of a core",
    "idle: a node, packets/s",
    "idle: a node, kB/s",
    "idle: a node, RSS in MiB",
    "idle: other programs, cores",
];
pub(super) const DELIVERY_CPU: &str = "delivery: CPU, µs";
pub(super) const DELIVERY_CPU_BEYOND_IDLE: &str = "delivery: CPU beyond idle, µs";
pub(super) const DELIVERY: [&str; 3] = [DELIVERY_CPU, DELIVERY_CPU_BEYOND_IDLE, "delivery: messages/s"];
pub(super) const LOGIN_CPU_BEYOND_IDLE: &str = "login: CPU beyond idle, µs";
pub(super) const LOGIN: [&str; 3] = ["login: CPU, µs", LOGIN_CPU_BEYOND_IDLE, "login: logins/s"];

const NO_IDLE_FIGURE: &str = "not measured: there is no figure for idle nodes";

/// Returns the values of [`IDLE`], from the first measurement that is low and agrees with the one before it.
pub(super) fn idle(site: &Site, duration: Duration) -> anyhow::Result<[f64; 6]> {
    sleep(SCALE_SETTLE_TIME);
    let (started, pids) = (Instant::now(), site.server.roots());
    let cores_max = SCALE_IDLE_NODE_CORES_MAX * pids.len() as f64 + SCALE_IDLE_GROUP_CORES_MAX * f64::from(site.groups);
    let [mut previous_cores, ..] = measure_idle(site, duration)?;
    loop {
        let threads = Sample::take(pids);
        let figures = measure_idle(site, duration)?;
        let [cores, ..] = figures;
        if is_idle(previous_cores, cores, cores_max) {
            return Ok(figures);
        }
        let waited = started.elapsed();
        eprintln!(
            "not quiet after {} s: {cores:.2} cores in the last {duration:?}",
            waited.as_secs()
        );
        threads.print_busiest();
        anyhow::ensure!(
            waited < SCALE_IDLE_TIMEOUT,
            "not measured: the nodes did not become quiet, and use {cores:.2} cores"
        );
        previous_cores = cores;
    }
}

/// Steadiness is not enough: background work that occupies all cores is steady too.
fn is_idle(previous_cores: f64, cores: f64, cores_max: f64) -> bool {
    let tolerance = SCALE_IDLE_TOLERANCE_CORES.max(SCALE_IDLE_TOLERANCE_SHARE * cores);
    cores <= cores_max && (cores - previous_cores).abs() <= tolerance
}

/// Returns the seconds until LDAP shows the last account at all nodes. A later load of its tree would distort the next figures.
pub(super) fn wait_for_ldap(site: &Site) -> anyhow::Result<[f64; 1]> {
    let (started, uid) = (Instant::now(), format!("user{}", site.accounts));
    for address in &site.server.imap {
        loop {
            let search =
                async { tokio::time::timeout(SCALE_LDAP_TIMEOUT, crate::ldap::shows_uid(*address, &uid)).await };
            let shown = site.runtime.block_on(search);
            if matches!(shown, Ok(Ok(true))) {
                break;
            }
            anyhow::ensure!(
                started.elapsed() < SCALE_LDAP_TIMEOUT,
                "LDAP does not show {uid}: {shown:?}"
            );
            sleep(SCALE_QUIET_INTERVAL);
        }
    }
    Ok([started.elapsed().as_secs_f64()])
}

fn measure_idle(site: &Site, duration: Duration) -> anyhow::Result<[f64; 6]> {
    let read = || -> anyhow::Result<[f64; 4]> {
        let (bytes, packets) = loopback_traffic()?;
        let (nodes_cpu, machine_cpu) = (site.server.cpu()?, cpu::of_machine()?);
        Ok([nodes_cpu.as_secs_f64(), machine_cpu.as_secs_f64(), bytes, packets])
    };
    let (started, before) = (Instant::now(), read()?);
    sleep(duration);
    let (seconds, after) = (started.elapsed().as_secs_f64(), read()?);
    let per_second: [f64; 4] = std::array::from_fn(|index| (after[index] - before[index]) / seconds);
    let [cores, machine_cores, bytes, packets] = per_second;
    let nodes = site.server.roots().len() as f64;
    let rss_mib = (memory::of_trees(site.server.roots())?.rss >> 20) as f64;
    Ok([
        cores,
        1e2 * cores / nodes,
        packets / nodes,
        bytes / 1e3 / nodes,
        rss_mib / nodes,
        (machine_cores - cores).max(0.0),
    ])
}

/// Returns the bytes and the packets that the loopback device of this thread's namespace has carried.
fn loopback_traffic() -> anyhow::Result<(f64, f64)> {
    let devices = fs::read_to_string("/proc/thread-self/net/dev").context("read the counters of the network")?;
    parse_loopback_traffic(&devices).context("find the counters of the loopback device")
}

fn parse_loopback_traffic(devices: &str) -> Option<(f64, f64)> {
    let line = devices.lines().find_map(|line| line.trim_start().strip_prefix("lo:"))?;
    let mut counters = line.split_whitespace();
    Some((counters.next()?.parse().ok()?, counters.next()?.parse().ok()?))
}

/// Delivers small messages through all nodes, to accounts all over the directory. Returns the values of [`DELIVERY`].
pub(super) fn deliver(site: &Site, idle_cores: Option<f64>) -> anyhow::Result<[f64; 3]> {
    let idle_cores = idle_cores.context(NO_IDLE_FIGURE)?;
    // Each size gets other messages, so that none is a duplicate.
    let numbers = Arc::new(AtomicU64::new(site.accounts * SCALE_MESSAGES * 3));
    let generator = Arc::new(MessageGenerator::new(MESSAGE_BYTES[0]));
    let deliver = || -> anyhow::Result<usize> {
        let workload = Workload {
            connections: SCALE_CONNECTIONS,
            recipients: Recipients::OneOf(site.accounts),
            generator: generator.clone(),
            duration: SCALE_COMMAND_TIMEOUT,
            messages_max: SCALE_MESSAGES,
        };
        let load = site
            .runtime
            .block_on(lmtp::deliver(&site.server.lmtp, &workload, &numbers))?;
        Ok(load.operations)
    };
    // A node's first write to a group also opens a client session, and 30 nodes have about 2,000 of those.
    deliver()?;
    cost(site, idle_cores, deliver)
}

/// Logs in over TLS at all nodes. No password is hashed: a node caches a successful check. Returns the values of [`LOGIN`].
pub(super) fn log_in(site: &Site, idle_cores: Option<f64>) -> anyhow::Result<[f64; 3]> {
    let idle_cores = idle_cores.context(NO_IDLE_FIGURE)?;
    let tls = imap::tls(&site.server.trust_anchor)?;
    // The first login replaces the imported hash, and the second one checks the new hash. A node hashes few passwords at once.
    for client in (0..SCALE_LOGIN_CLIENTS).cycle().take(2 * SCALE_LOGIN_CLIENTS) {
        site.runtime.block_on(log_in_repeatedly(site, &tls, client, 1))?;
    }
    cost(site, idle_cores, || {
        let clients =
            (0..SCALE_LOGIN_CLIENTS).map(|client| log_in_repeatedly(site, &tls, client, SCALE_LOGINS_PER_CLIENT));
        site.runtime.block_on(try_join_all(clients))?;
        Ok(SCALE_LOGIN_CLIENTS * SCALE_LOGINS_PER_CLIENT)
    })
}

/// Each client has its own node and account.
async fn log_in_repeatedly(site: &Site, tls: &ConnectMode, client: usize, times: usize) -> anyhow::Result<()> {
    let address = site.server.imaps[client % site.server.imaps.len()];
    let account = usize::try_from(site.accounts)? * (client + 1) / SCALE_LOGIN_CLIENTS;
    for _ in 0..times {
        let mut session = Client::connect(address, tls).await?;
        session.log_in(account).await?;
        session.log_out().await?;
    }
    Ok(())
}

/// `work` returns its number of operations. Returns the CPU microseconds of one, the same beyond idle, and their rate.
fn cost(site: &Site, idle_cores: f64, work: impl FnOnce() -> anyhow::Result<usize>) -> anyhow::Result<[f64; 3]> {
    let before = wait_until_quiet(site, idle_cores)?;
    let started = Instant::now();
    let operations = work()?.max(1) as f64;
    let rate = operations / started.elapsed().as_secs_f64();
    let used = wait_until_quiet(site, idle_cores)?.saturating_sub(before).as_secs_f64();
    let beyond = beyond_idle(used, idle_cores, started.elapsed())?;
    Ok([1e6 * used / operations, 1e6 * beyond / operations, rate])
}

/// Returns the CPU seconds that idle nodes would not have used. If none are left, `idle_cores` was not measured on idle nodes.
fn beyond_idle(used_seconds: f64, idle_cores: f64, elapsed: Duration) -> anyhow::Result<f64> {
    let beyond = used_seconds - idle_cores * elapsed.as_secs_f64();
    anyhow::ensure!(
        beyond > 0.0,
        "not measured: the nodes used less CPU time for the work than when idle"
    );
    Ok(beyond)
}

/// Waits until the nodes use little more than `idle_cores`, and fails after [`SCALE_QUIET_TIMEOUT`]. Returns their CPU time.
fn wait_until_quiet(site: &Site, idle_cores: f64) -> anyhow::Result<Duration> {
    let (started, mut before) = (Instant::now(), site.server.cpu()?);
    let threads = Sample::take(site.server.roots());
    loop {
        sleep(SCALE_QUIET_INTERVAL);
        let now = site.server.cpu()?;
        let cores = now.saturating_sub(before).as_secs_f64() / SCALE_QUIET_INTERVAL.as_secs_f64();
        if cores < idle_cores + SETTLED_CORES {
            return Ok(now);
        }
        if started.elapsed() >= SCALE_QUIET_TIMEOUT {
            eprintln!("not quiet for {SCALE_QUIET_TIMEOUT:?}");
            threads.print_busiest();
            anyhow::bail!("not measured: the nodes still use {cores:.2} cores");
        }
        before = now;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn busy_nodes_give_no_figure() {
        assert!(is_idle(0.1, 0.09, 0.3));
        assert!(!is_idle(1.77, 1.77, 0.3));
        assert!(!is_idle(1.77, 0.09, 0.3));
        let elapsed = Duration::from_secs(4);
        assert_eq!(beyond_idle(3.0, 0.25, elapsed).ok(), Some(2.0));
        assert!(beyond_idle(3.0, 1.77, elapsed).is_err());
    }

    #[test]
    fn counters_of_the_loopback_device_are_found() {
        let devices = " face |bytes packets errs\n  eth0: 1 2 0\n    lo: 9515004   63190    0\n";
        assert_eq!(parse_loopback_traffic(devices), Some((9_515_004.0, 63_190.0)));
        assert_eq!(parse_loopback_traffic("eth0: 1 2"), None);
    }
}
