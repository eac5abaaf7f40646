//! `holdfast config apply`: gives a changed cluster file to all nodes (DESIGN D41).
//!
//! `plan` has every node check the file, and `rollout` installs it. Files are written over SSH, because a node may not write its
//! own configuration.
//!
//! Invariants
//! - No file is written until all nodes have accepted the new one, and all machines are known to be writable.
//! - The command keeps no state. After an interruption, `holdfast status` shows that the nodes differ, and a second run finishes.

mod plan;
mod rollout;

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use cluster_config::ClusterConfig;
use config_syntax::SYNTAX;

use self::plan::Plan;
use self::rollout::{Rollout, RolloutError};
use super::{browser_certificate_warning, missing_sender_warning};
use crate::admin_client::AdminClient;
use crate::command::{Global, block_on, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::RESTART_TIMEOUT;
use crate::{output, prompt};

/// Check a changed cluster file at every node, copy it there, and restart the nodes one at a time
///
/// Each node checks the syntax, its ports and the files that the cluster file names. The command then shows the changes and asks.
/// Only nodes whose settings change are restarted. At the first failure, all nodes get their previous file back.
///
/// The file is copied to other machines with ssh root@HOST, which must work without a prompt. Files that it names, such as
/// passwords and certificates, are not copied.
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast config apply\n  holdfast config apply new.toml --dry-run\n\n\
    Exit status: 0 all nodes have the file, or would accept it; 1 nothing was changed, or the change was rolled back; 2 wrong usage; \
    3 the rollback failed"
)]
pub(in crate::command) struct Apply {
    /// The new cluster file [default: the cluster file of this machine, edited in place]
    file: Option<PathBuf>,
    /// Only check the file at every node, and show the changes; this needs no SSH
    #[arg(long)]
    dry_run: bool,
    /// Do not ask for confirmation
    #[arg(long, short)]
    yes: bool,
    /// Copy the file, but restart no node, for example because the nodes do not run under systemd
    #[arg(long)]
    no_restart: bool,
    /// Restart a node even if some groups lose their majority without it, as in a cluster of two nodes
    #[arg(long)]
    accept_risk: bool,
    /// Roll back if a node does not serve again after this many seconds
    #[arg(long, value_name = "SECONDS", default_value_t = RESTART_TIMEOUT.as_secs(), value_parser = clap::value_parser!(u64).range(1..=86_400))]
    timeout: u64,
}

pub(super) fn run(global: &Global, apply: &Apply) -> anyhow::Result<ExitCode> {
    let file = apply.file.clone().map_or_else(|| global.cluster_file(), Ok)?;
    let (_, text) = ClusterConfig::load_with_text(&file, SYNTAX)?;
    let client = current_client(global, &text)?;
    let plan = global.block_on(Plan::check(&client, &text))??;
    if !global.json && (!global.quiet || apply.dry_run) {
        output::line(&output::escaped(&plan.describe(apply.no_restart)))?;
    }
    if !apply.dry_run && !plan.is_empty() {
        // A node that is only in the file would count as down, and block every restart.
        let mut members = client.config().clone();
        members.nodes = plan.nodes.iter().map(|node| node.config.clone()).collect();
        let client = AdminClient::new(members)?;
        let progress = global.progress();
        let rollout = Rollout::prepare(&client, &plan, &text, apply, &progress, global.json || global.quiet)?;
        if !apply.yes {
            prompt::confirm("Apply this?")?;
        }
        match block_on(&progress, rollout.run(Duration::from_secs(apply.timeout)))? {
            Ok(()) => {}
            Err(RolloutError::RolledBack(error)) => return Err(error),
            Err(RolloutError::Incomplete(error)) => {
                drop(progress);
                note(&output::escaped(&format!("{error:#}")));
                return Ok(NEEDS_ATTENTION.into());
            }
        }
    }
    // Relative paths refer to the directory of the installed file.
    let applied = ClusterConfig::parse(&client.config().file, &text, SYNTAX).ok();
    if let Some(warning) = applied.as_ref().and_then(browser_certificate_warning) {
        note(&warning);
    }
    if let Some(warning) = applied.as_ref().and_then(missing_sender_warning) {
        note(&warning);
    }
    if global.json {
        output::json(&plan.nodes)?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Returns a client for the running nodes. If this machine's own file is invalid, the new text takes its place.
fn current_client(global: &Global, text: &str) -> anyhow::Result<AdminClient> {
    let config = match global.cluster() {
        Ok(config) => config,
        Err(_) => {
            let file = std::path::absolute(global.cluster_file()?).context("find the cluster file")?;
            ClusterConfig::parse(&file, text, SYNTAX)?
        }
    };
    AdminClient::new(config)
}
