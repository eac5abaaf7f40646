//! `bench lists`: a post to a large mailing list, compared with Mailman 3 and Postfix, and the pages of a large archive.
//! `measure.py` does the work, with the servers of the scenarios in `chaos-tests/scenarios`.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};

use crate::disk;
use crate::server::Build;

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/lists/measure.py");

#[derive(clap::Args)]
pub(crate) struct Options {
    /// The parts, separated by commas
    #[arg(long, default_value = "mailman,holdfast,archive")]
    parts: String,
    /// Members of the list, ten at each domain
    #[arg(long, default_value_t = 10_000)]
    members: u32,
    /// Members of Mailman's list, for a shorter run [default: as many as --members]
    #[arg(long)]
    mailman_members: Option<u32>,
    /// Posts in the archive
    #[arg(long, default_value_t = 100_000)]
    posts: u32,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let syncs = disk::synced_appends_per_second(dir)?;
    println!("### Mailing lists\n\nThe disk makes {syncs:.0} synced appends a second.\n");
    let mailman_members = options.mailman_members.unwrap_or(options.members);
    let mut python = Command::new("python3");
    python.args(["-B", SCRIPT]).arg(Build::under_test()?.dir).arg(dir);
    python.arg(format!("--parts={}", options.parts));
    python.arg(format!("--members={}", options.members));
    python.arg(format!("--mailman-members={mailman_members}"));
    python.arg(format!("--posts={}", options.posts));
    let status = python.status().context("run python3")?;
    ensure!(status.success(), "the measurement of mailing lists has failed");
    Ok(())
}
