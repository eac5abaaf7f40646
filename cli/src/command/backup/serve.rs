//! `holdfast backup serve`: the server side of an archive over SSH. It needs no cluster file.

use std::io::{IsTerminal, stdin};
use std::path::PathBuf;

use anyhow::ensure;
use clap::Args;

use crate::command::run_until_interrupted;

/// Serve the archive in a directory on standard input and output; SSH starts this on the machine that keeps the archive
#[derive(Args)]
#[command(after_help = "\
Give the key of the nodes this line in authorized_keys, so that it can do nothing else:
restrict,command=\"holdfast backup serve --append-only /srv/archive\" ssh-ed25519 AAAA...

Example:
  holdfast backup serve --append-only /srv/archive")]
pub(in crate::command) struct Serve {
    /// The directory of the archive; it must exist
    #[arg(value_name = "DIR")]
    directory: PathBuf,
    /// Refuse to delete anything
    #[arg(long)]
    append_only: bool,
}

pub(super) fn run(serve: &Serve) -> anyhow::Result<()> {
    ensure!(
        !stdin().is_terminal(),
        "this command talks to another holdfast, which starts it by SSH: see holdfast backup serve --help"
    );
    let (input, output) = (tokio::io::stdin(), tokio::io::stdout());
    Ok(run_until_interrupted(backup_archive::destination::serve(
        &serve.directory,
        serve.append_only,
        input,
        output,
    ))??)
}
