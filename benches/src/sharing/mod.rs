//! `bench sharing`: IMAP commands in a shared folder compared with the same in one's own, and LIST with many owners. With a second
//! build, it compares an account without shares in both. `measure.py` does the work.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, ensure};

use crate::disk;
use crate::server::Build;
use crate::turns::SecondBuild;

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/sharing/measure.py");

#[derive(clap::Args)]
pub(crate) struct Options {
    /// Accounts that are shared with the reader
    #[arg(long, default_value_t = 50)]
    owners: u32,
    /// Messages in each measured folder
    #[arg(long, default_value_t = 2_000)]
    messages: u32,
    /// How often each command is measured in turns
    #[arg(long, default_value_t = 15)]
    rounds: u32,
    #[command(flatten)]
    second: SecondBuild,
}

pub(crate) fn run(dir: &Path, options: &Options) -> anyhow::Result<()> {
    let syncs = disk::synced_appends_per_second(dir)?;
    println!("### Sharing\n\nThe disk makes {syncs:.0} synced appends a second.\n");
    let mut python = Command::new("python3");
    python.args(["-B", SCRIPT]).arg(Build::under_test()?.dir).arg(dir);
    python.arg(format!("--owners={}", options.owners));
    python.arg(format!("--messages={}", options.messages));
    python.arg(format!("--rounds={}", options.rounds));
    if let Some(second) = &options.second.beside {
        python.arg("--beside").arg(&second.dir);
    }
    let status = python.status().context("run python3")?;
    ensure!(status.success(), "the measurement of sharing has failed");
    Ok(())
}
