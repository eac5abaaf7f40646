//! `holdfast rebalance`: gives each shelf its share of the replicas now.

use admin_api::ControlRebalance;
use clap::{Args, ValueEnum};
use placement::Pace;

use super::{Global, plan};

/// Give each shelf its share of the replicas, starting now
///
/// Shelves get mail in proportion to their sizes, or to their weights where the cluster file has them. Below level 20, replicas
/// count instead of bytes. No move makes a group less safe, and mail is served meanwhile. The
/// command returns at once, and holdfast plan show shows the progress. Run it again to change the pace. Without this command the
/// cluster balances automatically, at slow pace, once it has been healthy for replace_after_s (15 minutes).
#[derive(Args)]
#[command(after_help = "Examples:\n  holdfast rebalance --dry-run\n  holdfast rebalance --pace fast")]
pub(super) struct Rebalance {
    /// List all moves, propose moves of accounts where those are not enough, and change nothing
    #[arg(long)]
    dry_run: bool,
    /// How many replicas move at once [default: as set for the current rebalance, else normal]
    #[arg(long, value_enum)]
    pace: Option<PaceName>,
}

#[derive(Clone, Copy, ValueEnum)]
enum PaceName {
    /// One move or swap at a time in the whole cluster
    Slow,
    /// One move or swap at a time for each shelf, and two for each node
    Normal,
    /// Four moves or swaps at a time for each shelf, and eight for each node
    Fast,
}

pub(super) fn run(global: &Global, rebalance: &Rebalance) -> anyhow::Result<()> {
    if rebalance.dry_run {
        return plan::show(global, true);
    }
    let pace = rebalance.pace.map(|name| match name {
        PaceName::Slow => Pace::Slow,
        PaceName::Normal => Pace::Normal,
        PaceName::Fast => Pace::Fast,
    });
    plan::control_rebalance(global, ControlRebalance::Start { pace })
}
