//! CPU time of servers, of this program and of the whole machine, from `/proc`.

use std::collections::BTreeMap;
use std::fs;
use std::time::Duration;

use anyhow::Context;
use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::TimeVal;
use nix::time::{clock_getcpuclockid, clock_gettime};
use nix::unistd::Pid;

/// Linux reports CPU time in this many ticks per second, regardless of the kernel's internal tick rate.
const TICKS_PER_SECOND: u64 = 100;

/// One line of `/proc/PID/stat`.
#[derive(Debug, PartialEq, Eq)]
struct Process {
    parent: u32,
    /// CPU time of children that have exited and been reaped.
    reaped_child_ticks: u64,
}

/// Returns the CPU time of these processes and their descendants, including reaped ones. It is monotonic while the roots live,
/// except for the last ticks of a process that exits.
pub(crate) fn of_trees(roots: &[u32]) -> anyhow::Result<Duration> {
    let processes = trees(roots)?;
    let used = processes.iter();
    Ok(used
        .map(|(pid, process)| of_process(*pid) + of_ticks(process.reaped_child_ticks))
        .sum())
}

/// Returns the PIDs of these processes and their descendants.
pub(crate) fn tree(roots: &[u32]) -> anyhow::Result<Vec<u32>> {
    Ok(trees(roots)?.into_keys().collect())
}

fn trees(roots: &[u32]) -> anyhow::Result<BTreeMap<u32, Process>> {
    let mut processes = BTreeMap::new();
    for entry in fs::read_dir("/proc").context("list processes")? {
        let Some(pid) = entry?.file_name().to_str().and_then(|name| name.parse::<u32>().ok()) else {
            continue;
        };
        // The process may have exited.
        let stat = fs::read_to_string(format!("/proc/{pid}/stat")).ok();
        if let Some(process) = stat.as_deref().and_then(parse_stat) {
            processes.insert(pid, process);
        }
    }
    let (mut descendants, mut pending) = (BTreeMap::new(), roots.to_vec());
    while let Some(pid) = pending.pop() {
        if let Some(process) = processes.remove(&pid) {
            let children = processes.iter().filter(|(_, child)| child.parent == pid);
            pending.extend(children.map(|(pid, _)| pid));
            descendants.insert(pid, process);
        }
    }
    Ok(descendants)
}

/// Returns a process's own CPU time with microsecond resolution; 10 ms ticks are too coarse. Returns zero if it has exited.
fn of_process(pid: u32) -> Duration {
    let pid = Pid::from_raw(i32::try_from(pid).unwrap_or(i32::MAX));
    let clock = clock_getcpuclockid(pid).and_then(clock_gettime);
    clock.map_or(Duration::ZERO, Duration::from)
}

/// Parses the fields of proc_pid_stat(5). The name in parentheses may contain any character, so fields are counted from its end.
fn parse_stat(line: &str) -> Option<Process> {
    let (_, fields) = line.rsplit_once(") ")?;
    let fields: Vec<&str> = fields.split_whitespace().collect();
    // cutime and cstime.
    let ticks = fields.get(13..15)?.iter().map(|field| field.parse::<u64>());
    Some(Process {
        parent: fields.get(1)?.parse().ok()?,
        reaped_child_ticks: ticks.sum::<Result<_, _>>().ok()?,
    })
}

/// CPU time that this process has used.
pub(crate) fn of_self() -> anyhow::Result<Duration> {
    let usage = getrusage(UsageWho::RUSAGE_SELF).context("ask for the CPU time of this process")?;
    let duration = |time: TimeVal| {
        let micros = time.tv_sec().saturating_mul(1_000_000).saturating_add(time.tv_usec());
        Duration::from_micros(u64::try_from(micros).unwrap_or(0))
    };
    Ok(duration(usage.user_time()) + duration(usage.system_time()))
}

/// Returns the total busy time of all cores since boot, including steal time.
pub(crate) fn of_machine() -> anyhow::Result<Duration> {
    let stat = fs::read_to_string("/proc/stat").context("read /proc/stat")?;
    busy_ticks(&stat)
        .map(of_ticks)
        .context("/proc/stat has no line for all cores")
}

/// The first line: user, nice, system, idle, iowait, irq, softirq, steal.
fn busy_ticks(stat: &str) -> Option<u64> {
    let fields = stat.lines().next()?.strip_prefix("cpu ")?;
    let fields: Vec<u64> = fields
        .split_whitespace()
        .map_while(|field| field.parse().ok())
        .collect();
    let idle_ticks = fields.get(3)? + fields.get(4)?;
    Some(fields.iter().take(8).sum::<u64>() - idle_ticks)
}

/// Converts the ticks of `/proc`.
pub(crate) fn of_ticks(ticks: u64) -> Duration {
    Duration::from_millis(ticks.saturating_mul(1_000 / TICKS_PER_SECOND))
}

/// Cores of this machine that this process may use.
pub(crate) fn cores() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn stat_parser_accepts_any_process_name() {
        let line = "7 (a) b (c) S 3 7 7 0 -1 4194560 1 2 3 4 10 20 30 40 20 0 5 0 99";
        assert_eq!(
            parse_stat(line),
            Some(Process {
                parent: 3,
                reaped_child_ticks: 70
            })
        );
        assert_eq!(parse_stat("7 (a) S 3 7"), None);
    }

    #[test]
    fn busy_ticks_exclude_idle_and_iowait() {
        assert_eq!(busy_ticks("cpu  10 1 5 1000 500 2 3 4 0 0\ncpu0 1\n"), Some(25));
        assert_eq!(busy_ticks("intr 5\n"), None);
    }

    #[test]
    fn tree_cpu_time_includes_children() {
        let initial_cpu = of_trees(&[std::process::id()]).unwrap();
        let started = std::time::Instant::now();
        let mut child = std::process::Command::new("sh")
            .args(["-c", "while :; do :; done"])
            .spawn()
            .unwrap();
        let grew = |time: Duration| time > initial_cpu + Duration::from_millis(100);
        let mut with_child = initial_cpu;
        while !grew(with_child) && started.elapsed() < Duration::from_secs(60) {
            std::thread::sleep(Duration::from_millis(20));
            with_child = of_trees(&[std::process::id()]).unwrap();
        }
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(grew(with_child), "{initial_cpu:?} became {with_child:?}");
        // The user and system time of exited processes are reported in whole ticks.
        let ticks = of_ticks(2);
        assert!(of_trees(&[std::process::id()]).unwrap() + ticks >= with_child);
    }
}
