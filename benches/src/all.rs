//! `bench all`: every measurement, one after the other, each in a process of its own, so that none inherits what another
//! one has left in memory.

use std::path::Path;
use std::process::Command;
use std::time::Instant;

use anyhow::{Context, ensure};
use clap::CommandFactory;

use crate::cpu;
use crate::server::Build;

/// Those that say most come first.
const ROWS: [&str; 11] = [
    "shelf",
    "delivery",
    "append",
    "mixed",
    "mailbox",
    "login",
    "idle",
    "written",
    "restart",
    "rebuild",
    "idle-groups",
];

/// Whether a measurement takes `--beside`.
fn compares_builds(row: &str) -> bool {
    let bench = crate::Arguments::command();
    let mut options = bench
        .find_subcommand(row)
        .into_iter()
        .flat_map(clap::Command::get_arguments);
    options.any(|option| option.get_id() == "beside")
}

pub(crate) fn run(dir: &Path, second: Option<&Build>) -> anyhow::Result<()> {
    let own = std::env::current_exe().context("find this program")?;
    let (started, mut failed) = (Instant::now(), Vec::new());
    println!("{} cores, {}\n", cpu::cores(), dir.display());
    for row in ROWS.into_iter().filter(|row| second.is_none() || compares_builds(row)) {
        let begun = Instant::now();
        let mut command = Command::new(&own);
        command.arg("--dir").arg(dir).arg(row);
        if let Some(build) = second {
            command.arg("--beside").arg(&build.dir);
        }
        let status = command.status().with_context(|| format!("run {}", own.display()))?;
        eprintln!("bench {row}: {:.0} s", begun.elapsed().as_secs_f64());
        // What the others find is worth having all the same.
        if !status.success() {
            failed.push(row);
        }
    }
    eprintln!("all: {:.0} s", started.elapsed().as_secs_f64());
    ensure!(
        failed.is_empty(),
        "these did not come to their end: {}",
        failed.join(", ")
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn measurements_in_turns_compare_builds() {
        let rows: Vec<_> = ROWS.into_iter().filter(|row| compares_builds(row)).collect();
        assert_eq!(rows, ["delivery", "append", "mixed", "mailbox", "login"]);
    }
}
