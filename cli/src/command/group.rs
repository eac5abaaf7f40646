//! `holdfast group`: resizes groups, and recovers those that have permanently lost most of their replicas.

mod merge;
mod recover;
mod resize;

use std::process::ExitCode;

use clap::Subcommand;

use super::Global;

/// Add replication groups, change their number of replicas, or recover them
///
/// A replication group stores a share of the accounts. For groups of people, see holdfast team.
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast group resize --replicas 3\n  holdfast group recover")]
pub(super) enum Group {
    /// Recover groups without a majority from their most complete copy
    ///
    /// Use this only if the lost replicas will never come back: a node or shelf that returns loses nothing. Without
    /// --accept-data-loss the command changes nothing and shows what would be lost. With that option, the other replicas are
    /// abandoned permanently, and writes acknowledged after the last write shown are lost. The copy of a mail group
    /// may be a retired replica: one on a replaced disk that is back, or at the former primary site. Accounts that a group lacks get
    /// empty mailboxes, and are named.
    #[command(
        after_help = "Examples:\n  holdfast group recover\n  holdfast group recover --accept-data-loss\n  \
        holdfast group recover --from-backup /mnt/backup --accept-data-loss\n\n\
        Exit status: 0 every group has a majority, or has one again; 3 some have none, lack accounts or pieces of messages, or have \
        lost a command that you have to repeat; 1 not done; 2 wrong usage; 5 the outcome is unknown"
    )]
    Recover(Box<recover::Recover>),
    Merge(merge::Merge),
    /// Change the number of replicas, of directory voters, or of mail groups
    ///
    /// The command returns at once, and the cluster serves mail during the change. New replicas vote only when they are complete
    /// and compared. You can repeat the command, or give other numbers, at any time.
    #[command(
        after_help = "Examples:\n  holdfast group resize --replicas 3\n  holdfast group resize --directory 5\n  \
        holdfast group resize --groups 64\n  holdfast group resize --replicas 1 --accept-risk"
    )]
    Resize(resize::Resize),
}

pub(super) fn run(global: &Global, group: &Group) -> anyhow::Result<ExitCode> {
    match group {
        Group::Recover(args) => recover::run(global, args),
        Group::Merge(args) => merge::run(global, args),
        Group::Resize(args) => resize::run(global, args),
    }
}
