//! Process memory, from `/proc/PID/smaps_rollup` (proc_pid_smaps(5)). Excludes the kernel's memory for connections.

use std::fs;

use anyhow::Context;

use crate::cpu;

/// Memory usage in octets.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Memory {
    /// Resident set size: shared pages count fully for each process.
    pub(crate) rss: u64,
    /// Proportional set size: shared pages are divided among the processes.
    pub(crate) pss: u64,
}

/// Returns the memory of these processes and their descendants.
///
/// # Errors
/// When none of them can be read.
pub(crate) fn of_trees(roots: &[u32]) -> anyhow::Result<Memory> {
    let mut sum = Memory::default();
    for pid in cpu::tree(roots)? {
        // The process may have exited.
        let text = fs::read_to_string(format!("/proc/{pid}/smaps_rollup")).unwrap_or_default();
        if let Some(memory) = parse(&text) {
            sum.rss += memory.rss;
            sum.pss += memory.pss;
        }
    }
    (sum != Memory::default())
        .then_some(sum)
        .context("failed to read the memory usage of any process")
}

/// Returns the largest resident set size that a process has had, in octets (proc_pid_status(5)).
pub(crate) fn peak_rss(pid: u32) -> anyhow::Result<u64> {
    let file = format!("/proc/{pid}/status");
    let text = fs::read_to_string(&file).with_context(|| format!("read {file}"))?;
    octets(&text, "VmHWM:").with_context(|| format!("parse {file}"))
}

fn parse(text: &str) -> Option<Memory> {
    Some(Memory {
        rss: octets(text, "Rss:")?,
        pss: octets(text, "Pss:")?,
    })
}

/// Reads a line such as `Rss: 2048 kB`.
fn octets(text: &str, name: &str) -> Option<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name))?;
    let kibibytes: u64 = line.trim().strip_suffix(" kB")?.parse().ok()?;
    Some(kibibytes << 10)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_memory_of_own_process() {
        let text = "0-f ---p 00000000 00:00 0 [rollup]\nRss:  2048 kB\nPss:  1024 kB\nPss_Anon: 7 kB\n";
        let expected = Memory {
            rss: 2 << 20,
            pss: 1 << 20,
        };
        assert_eq!(parse(text), Some(expected));
        assert_eq!(parse("Rss: many kB\n"), None);
        assert!(of_trees(&[std::process::id()]).unwrap().rss > 1 << 20);
        assert!(peak_rss(std::process::id()).unwrap() > 1 << 20);
    }
}
