//! `holdfast site`: shows the sites of a cluster, and changes their roles. `docs/developer/sites.md` has the states.

mod guards;
mod list;
pub(super) mod merge;
mod promote;
mod roles;
mod start;

use std::process::ExitCode;

use clap::Subcommand;

use super::Global;

/// Show the sites of the cluster, and change which one is the standby
///
/// A standby site has a replica of each group that follows without a vote. It can take over if the other site is lost.
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast site list\n  holdfast site standby bergen\n  holdfast site switch bergen"
)]
pub(super) enum Site {
    /// Show the sites with their roles and nodes, and the lag of the standby
    #[command(after_help = "Example:\n  holdfast site list")]
    List,
    Standby(roles::Standby),
    Switch(roles::Switch),
    Merge(merge::Merge),
    Promote(promote::Promote),
    Start(start::Start),
}

pub(super) fn run(global: &Global, site: &Site) -> anyhow::Result<ExitCode> {
    match site {
        Site::List => list::run(global),
        Site::Standby(standby) => roles::standby(global, standby),
        Site::Switch(switch) => roles::switch(global, switch),
        Site::Merge(merge) => merge::run(global, merge),
        Site::Promote(args) => promote::run(global, args),
        Site::Start(args) => start::run(global, args),
    }
}
