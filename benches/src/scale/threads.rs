//! Which threads of the nodes use the CPU, from `/proc`.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fs;

use crate::cpu;
use crate::limits::SCALE_BUSY_THREADS_MAX;

/// The name and the CPU ticks of each thread, by its id.
type Threads = BTreeMap<u32, (String, u64)>;

/// The threads of each node at one time.
pub(super) struct Sample(Vec<(u32, Threads)>);

impl Sample {
    /// Reads the threads of these processes. Those that exit meanwhile are left out.
    pub(super) fn take(pids: &[u32]) -> Self {
        Self(pids.iter().map(|pid| (*pid, read_threads(*pid))).collect())
    }

    /// Prints a line for each node with its busiest threads since this sample.
    pub(super) fn print_busiest(&self) {
        for (pid, before) in &self.0 {
            eprintln!("  process {pid}: {}", busiest(before, &read_threads(*pid)));
        }
    }
}

fn read_threads(pid: u32) -> Threads {
    let tasks = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten();
    tasks
        .filter_map(|task| parse_thread(&fs::read_to_string(task.ok()?.path().join("stat")).ok()?))
        .collect()
}

/// Parses the id, the name, and the sum of utime and stime of proc_pid_stat(5).
fn parse_thread(line: &str) -> Option<(u32, (String, u64))> {
    let (id, rest) = line.split_once(" (")?;
    let (name, fields) = rest.rsplit_once(") ")?;
    let field = |index: usize| fields.split_whitespace().nth(index)?.parse::<u64>().ok();
    Some((id.parse().ok()?, (name.to_owned(), field(11)? + field(12)?)))
}

/// Lists the names that used the most CPU time. Threads of the same name count together.
fn busiest(before: &Threads, after: &Threads) -> String {
    let mut sums = BTreeMap::<&str, u64>::new();
    for (id, (name, ticks)) in after {
        let earlier = before.get(id).map_or(0, |thread| thread.1);
        *sums.entry(name.as_str()).or_default() += ticks.saturating_sub(earlier);
    }
    let mut sums: Vec<(&str, u64)> = sums.into_iter().filter(|sum| sum.1 > 0).collect();
    sums.sort_by_key(|sum| Reverse(sum.1));
    let texts: Vec<String> = sums
        .into_iter()
        .take(SCALE_BUSY_THREADS_MAX)
        .map(|(name, ticks)| format!("{name} {} ms", cpu::of_ticks(ticks).as_millis()))
        .collect();
    texts.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn busiest_threads_are_summed_by_name() {
        let thread = |id: u32, name: &str, ticks: u64| {
            parse_thread(&format!("{id} ({name}) S 3 7 7 0 -1 0 1 2 3 4 {ticks} 1 30 40")).unwrap()
        };
        let before = Threads::from([thread(1, "a", 90), thread(2, "b) (c", 5), thread(3, "idle", 500)]);
        let mut after = before.clone();
        after.extend([thread(1, "a", 93), thread(2, "b) (c", 7), thread(4, "b) (c", 1)]);
        assert_eq!(busiest(&before, &after), "b) (c 40 ms, a 30 ms");
        assert_eq!(parse_thread("7 (a) S 3 7"), None);
    }
}
