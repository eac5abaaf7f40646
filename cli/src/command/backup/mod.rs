//! `holdfast backup`: archives of the cluster in other places. One file for each subcommand; `access` has what they share.

mod access;
mod check;
mod key;
mod list;
mod prune;
mod serve;

use std::process::ExitCode;

use clap::Subcommand;

use super::Global;

const DAY_MS: u64 = 86_400_000;

/// Back up the cluster, look after its archive, and restore from it
#[derive(Subcommand)]
#[command(after_help = "\
A PLACE is /DIRECTORY, USER@HOST:DIRECTORY, ssh://USER@HOST:PORT/DIRECTORY or s3://BUCKET/PREFIX.

Examples:
  holdfast backup list /mnt/backup
  holdfast backup check backup@vault.example.org:mail")]
pub(super) enum Backup {
    List(list::List),
    Check(check::Check),
    Prune(prune::Prune),
    Key(key::Key),
    Serve(serve::Serve),
}

pub(super) fn run(global: &Global, backup: &Backup) -> anyhow::Result<ExitCode> {
    match backup {
        Backup::List(list) => list::run(global, list).map(|()| ExitCode::SUCCESS),
        Backup::Check(check) => check::run(global, check),
        Backup::Prune(prune) => prune::run(global, prune),
        Backup::Serve(serve) => serve::run(serve).map(|()| ExitCode::SUCCESS),
        Backup::Key(key) => key::run(global, key).map(|()| ExitCode::SUCCESS),
    }
}
