//! `bench micro`: counts the instructions of each hot path with valgrind and compares them with the baseline. Unlike times, these
//! counts hardly vary between runs and machines, so they reveal regressions.
//!
//! Each path runs N times in one process and 2N times in another. The difference is the cost of N runs without the startup cost.

mod baseline;
mod groups;
mod paths;
mod store;

use std::process::{Command, Stdio};

use anyhow::{Context, ensure};

use self::baseline::Baseline;
use self::paths::{PATHS, Path};
use crate::report::table;

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Write the results as the new baseline
    #[arg(long)]
    update: bool,
    /// Only this path
    #[arg(long, value_name = "NAME")]
    path: Option<String>,
    /// Run the path this many times without counting, for a profiler
    #[arg(long, value_name = "NUMBER", requires = "path")]
    times: Option<usize>,
}

pub(crate) fn run(options: &Options) -> anyhow::Result<()> {
    let is_selected = |path: &&Path| options.path.as_ref().is_none_or(|only| only == path.name);
    let paths: Vec<&Path> = PATHS.iter().filter(is_selected).collect();
    let names: Vec<&str> = PATHS.iter().map(|path| path.name).collect();
    ensure!(
        !paths.is_empty(),
        "there is no such path; there are {}",
        names.join(", ")
    );
    if let (Some(times), [path]) = (options.times, &paths[..]) {
        return (path.run)(times);
    }
    let mut counts = Baseline::default();
    for path in paths {
        let once = instructions(path.name, path.iterations)?;
        let twice = instructions(path.name, 2 * path.iterations)?;
        let per_run = twice.saturating_sub(once) / path.iterations as u64;
        eprintln!("{}: {per_run}", path.name);
        counts.set(path.name, per_run);
    }
    let baseline_counts = Baseline::read()?;
    print(&baseline_counts, &counts);
    if options.update {
        return baseline_counts.with(&counts).write();
    }
    baseline_counts.ensure_no_regression(&counts)
}

/// Counts the instructions of one process that runs a path `times` times.
fn instructions(path: &str, times: usize) -> anyhow::Result<u64> {
    let current_exe = std::env::current_exe().context("find this program")?;
    let output = Command::new("valgrind")
        .args(["--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null"])
        .arg(current_exe)
        .args(["micro", "--path", path, "--times", &times.to_string()])
        .stdin(Stdio::null())
        .output()
        .context("run valgrind: install it first")?;
    let stderr = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "valgrind ended with {}:\n{stderr}",
        output.status
    );
    parse_instruction_count(&stderr).with_context(|| format!("valgrind reported no instruction count:\n{stderr}"))
}

/// Parses a line such as `==1== I refs: 1,234`.
fn parse_instruction_count(output: &str) -> Option<u64> {
    let (_, number) = output
        .lines()
        .find_map(|line| line.split_once(" I ")?.1.split_once("refs:"))?;
    number.trim().replace(',', "").parse().ok()
}

fn print(before: &Baseline, counts: &Baseline) {
    let header = ["path", "what", "instructions", "baseline", "×"].map(str::to_owned);
    let row = |(name, count): (&str, u64)| {
        let description = PATHS
            .iter()
            .find(|path| path.name == name)
            .map_or("", |path| path.description);
        let baseline_count = before.get(name);
        let times = baseline_count.and_then(|baseline_count| baseline::count_ratio(baseline_count, count));
        vec![
            name.to_owned(),
            description.to_owned(),
            count.to_string(),
            baseline_count.map_or_else(|| "–".to_owned(), |baseline_count| baseline_count.to_string()),
            times.map_or_else(|| "–".to_owned(), |times| format!("{times:.2}")),
        ]
    };
    println!("{}\n", table(header.to_vec(), counts.iter().map(row)));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_instruction_count_from_valgrind_output() {
        let output = "==7== Cachegrind\n==7== \n==7== I   refs:      12,345,678\n";
        assert_eq!(parse_instruction_count(output), Some(12_345_678));
        assert_eq!(parse_instruction_count("==7== I refs:  9\n"), Some(9));
        assert_eq!(parse_instruction_count("valgrind: no such file\n"), None);
    }

    #[test]
    fn every_path_runs_and_has_its_baseline() {
        let before = Baseline::read().unwrap();
        for path in PATHS {
            (path.run)(2).unwrap();
            assert!(before.get(path.name).is_some(), "{} has no baseline", path.name);
        }
        assert_eq!(before.iter().count(), PATHS.len(), "a baseline has no path");
    }
}
