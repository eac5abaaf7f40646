//! `holdfast backup`: backup archives of the cluster. Each subcommand has its own file; `access` holds the shared options.

pub(super) mod access;
mod archived;
mod check;
mod key;
mod list;
mod new_holder;
mod prune;
pub(super) mod rebuild;
mod replay;
pub(super) mod restore;
mod restored_members;
mod run;
mod schedule;
mod serve;
mod set_up;
mod status;

use std::process::ExitCode;

use clap::Subcommand;

pub(super) use self::status::{warn_backup_retains, warn_backup_retains_mail};
use super::Global;

const DAY_MS: u64 = 86_400_000;

/// Back up the cluster, maintain its archive, and restore from it
#[derive(Subcommand)]
#[command(after_help = "\
A PLACE is /DIRECTORY, USER@HOST:DIRECTORY, ssh://USER@HOST:PORT/DIRECTORY or s3://BUCKET/PREFIX.

Examples:
  holdfast backup run --to /mnt/backup
  holdfast backup list /mnt/backup
  holdfast backup check backup@vault.example.org:mail")]
pub(super) enum Backup {
    Run(run::Run),
    Status(status::Status),
    Schedule(schedule::Schedule),
    Stop(schedule::Stop),
    List(list::List),
    Check(check::Check),
    Prune(prune::Prune),
    Restore(Box<restore::Restore>),
    Key(key::Key),
    Serve(serve::Serve),
}

pub(super) fn run(global: &Global, backup: &Backup) -> anyhow::Result<ExitCode> {
    global.use_http_proxy();
    match backup {
        Backup::Run(run) => run::run(global, run),
        Backup::Status(status) => status::run(global, status),
        Backup::Schedule(schedule) => schedule::run(global, schedule).map(|()| ExitCode::SUCCESS),
        Backup::Stop(stop) => schedule::stop(global, stop).map(|()| ExitCode::SUCCESS),
        Backup::List(list) => list::run(global, list).map(|()| ExitCode::SUCCESS),
        Backup::Check(check) => access::advise_versions(&check.place, check::run(global, check)),
        Backup::Prune(prune) => prune::run(global, prune),
        Backup::Serve(serve) => serve::run(serve).map(|()| ExitCode::SUCCESS),
        // A token may not read the older versions.
        Backup::Restore(restore) if global.token_options.is_wanted() => restore::run(global, restore),
        Backup::Restore(restore) => access::advise_versions(&restore.place, restore::run(global, restore)),
        Backup::Key(key) => key::run(global, key).map(|()| ExitCode::SUCCESS),
    }
}
