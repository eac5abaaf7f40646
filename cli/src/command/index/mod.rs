//! `holdfast index`: the search index that each node builds.

mod rebuild;
mod status;

use std::process::ExitCode;

use clap::Subcommand;

use super::Global;

/// Show or rebuild the search index
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast index status\n  holdfast index rebuild ann@example.org")]
pub(super) enum Index {
    Status(status::Status),
    Rebuild(rebuild::Rebuild),
}

pub(super) fn run(global: &Global, index: &Index) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    match index {
        Index::Status(options) => status::run(global, &client, options),
        Index::Rebuild(options) => rebuild::run(global, &client, options),
    }
}
