//! `holdfast man`: generates man pages from the command-line definitions.

use std::fs;
use std::path::PathBuf;

use anyhow::Context;
use serde::Serialize;

use super::{Global, help};

/// Write the man pages, one for each command
#[derive(clap::Args)]
#[command(after_help = "Example:
  holdfast man --out ~/.local/share/man/man1

holdfast-node --man writes the page of the server, holdfast-node(8).")]
pub(super) struct Man {
    /// The output directory; created if missing
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
}

#[derive(Serialize)]
struct ManPagesOutput {
    dir: String,
}

pub(super) fn run(global: &Global, man: &Man) -> anyhow::Result<()> {
    let dir = &man.out;
    let result = fs::create_dir_all(dir).and_then(|()| clap_mangen::generate_to(help::command(), dir));
    result.with_context(|| format!("write the pages into {}", dir.display()))?;
    let dir = dir.display().to_string();
    global.report_done(
        &format!("the pages are in {dir}: man -l {dir}/holdfast.1"),
        &ManPagesOutput { dir },
    )
}
