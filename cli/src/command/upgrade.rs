//! `holdfast upgrade`: shows the active level and what the next level is waiting for, and activates the next level.

use std::cmp::Reverse;
use std::process::ExitCode;

use admin_api::{GetUpgrade, NextLevelRow, RaiseLevel};
use anyhow::{Context, anyhow, bail, ensure};
use clap::Subcommand;
use cluster_config::NodeConfig;
use inspect::cluster_status::ClusterStatus;
use mail_model::Level;
use tokio::time::{Instant, sleep};

use super::{Global, block_on, check, note, status};
use crate::admin_client::{AdminClient, CallError};
use crate::exit::NEEDS_ATTENTION;
use crate::levels::{LevelStatus, NextLevel, NodeLevel, Step};
use crate::limits::{LEVEL_ADOPTION_TIMEOUT, LEVEL_POLL_DELAY_MIN, POLL_INTERVAL};
use crate::output::{self, Cell, Rows, Tone};
use crate::progress::Progress;

/// The error for nodes that predate levels, which cannot talk to nodes of later releases.
pub(super) fn full_restart_required_message() -> String {
    format!(
        "nodes of the first release and later ones cannot run together: this once, stop all, and start them with the new \
         program, as {} says",
        cluster_config::page("docs/admin/upgrade.md")
    )
}

/// Show the versions of the nodes, and activate the changes of a new release
///
/// A new release behaves like the old release until you run finish. The cluster-wide changes of a release are called a level.
/// Until you run finish, you can reinstall the old release.
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast upgrade status\n  holdfast upgrade finish")]
pub(super) enum Upgrade {
    /// Show the active level, the levels that the nodes support, and what is left to do
    #[command(after_help = "Example:\n  holdfast upgrade status\n\n\
        Exit status: 0 the highest level that any node knows is in force; 3 something is left to do; \
        1 the query failed; 2 wrong usage")]
    Status,
    /// Activate the highest level that all nodes support; older releases cannot run in the cluster afterwards
    ///
    /// This cannot be undone. holdfast upgrade status shows beforehand what the level adds, and which release the level needs.
    /// The cluster must be healthy, and the replicas of every group are compared first. If the command is interrupted, run it
    /// again to resume.
    ///
    /// The highest level of a pre-release is a draft. No other release, not even a later one, reads a cluster at that level.
    #[command(after_help = "Example:\n  holdfast upgrade finish\n\n\
        Exit status: 0 done, or nothing was to be done; 1 not done, and nothing changed; 2 wrong usage; 3 begun, and not \
        every group or not every level is there yet; 5 the outcome is unknown")]
    Finish,
}

pub(super) fn run(global: &Global, upgrade: &Upgrade) -> anyhow::Result<ExitCode> {
    let client = AdminClient::new(global.cluster()?)?;
    match upgrade {
        Upgrade::Status => {
            let (_, levels) = global.block_on(fetch_level_status(&client))??;
            if global.json {
                output::json(&levels)?;
            } else {
                show(&levels)?;
            }
            Ok(if levels.is_fully_upgraded() {
                ExitCode::SUCCESS
            } else {
                NEEDS_ATTENTION.into()
            })
        }
        Upgrade::Finish => finish(global, &client),
    }
}

/// Collects the status of the cluster and of its levels.
async fn fetch_level_status(client: &AdminClient) -> anyhow::Result<(ClusterStatus, LevelStatus)> {
    let cluster = status::fetch_status(client).await;
    let mut running = cluster.nodes.iter().filter(|node| node.version.is_some()).peekable();
    ensure!(
        running.peek().is_none() || running.any(|node| node.knows.is_some()),
        full_restart_required_message()
    );
    // Ask the node with the newest release first, because that node can best describe the next level.
    let mut nodes: Vec<(&NodeConfig, Option<u32>)> = client
        .config()
        .nodes
        .iter()
        .zip(cluster.nodes.iter().map(|node| node.knows))
        .collect();
    nodes.sort_by_key(|(_, max_level)| Reverse(*max_level));
    let nodes = nodes.into_iter().map(|(node, _)| node);
    let mut directory = client.call_in_order(nodes, &GetUpgrade {}).await?;
    if directory.next.is_none() {
        directory.next = NextLevelRow::for_level(Level(directory.allowed.level).next());
    }
    let levels = LevelStatus::new(&cluster, directory);
    Ok((cluster, levels))
}

fn show(levels: &LevelStatus) -> std::io::Result<()> {
    output::rows(&Rows {
        kind: Some("node"),
        header: &["NODE", "STATE", "PROGRAM", "KNOWS LEVEL"],
        rows: &levels.nodes.iter().map(node_row).collect::<Vec<_>>(),
        empty_text: "",
    })?;
    if output::is_terminal() {
        output::line("")?;
        let tone = if levels.is_fully_upgraded() {
            Tone::Good
        } else {
            Tone::Warning
        };
        return output::line(&tone.paint(&levels.summary_line()));
    }
    let lagging_groups: Vec<String> = levels.groups_behind.iter().map(u32::to_string).collect();
    let min_release = levels.program.clone().unwrap_or_default();
    let print_record = |kind, row| {
        output::rows(&Rows {
            kind: Some(kind),
            header: &[],
            rows: &[row],
            empty_text: "",
        })
    };
    print_record(
        "level",
        vec![
            levels.level.to_string().into(),
            min_release.into(),
            lagging_groups.join(" ").into(),
        ],
    )?;
    levels
        .next
        .as_ref()
        .map_or(Ok(()), |next| print_record("next", next_row(next)))
}

fn node_row(node: &NodeLevel) -> Vec<Cell> {
    let or_none = |text: Option<String>| text.unwrap_or_else(|| "-".to_owned());
    vec![
        node.name.as_str().into(),
        status::state_cell(node.state),
        or_none(node.version.clone()).into(),
        or_none(node.knows.map(|max_level| max_level.to_string())).into(),
    ]
}

fn next_row(next: &NextLevel) -> Vec<Cell> {
    vec![
        next.level.to_string().into(),
        next.program.clone().unwrap_or_default().into(),
        next.brings.clone().unwrap_or_default().into(),
        next.waits_for.join(" ").into(),
    ]
}

fn finish(global: &Global, client: &AdminClient) -> anyhow::Result<ExitCode> {
    let progress = global.progress();
    let mut has_started = false;
    let result = block_on(&progress, raise_to_highest_level(client, &progress, &mut has_started))?;
    drop(progress);
    let levels = match result {
        Ok(levels) => levels,
        // Exit status 1 would claim that nothing changed.
        Err(error) if has_started && !is_uncertain(&error) => {
            note(&format!("{error:#}"));
            return Ok(NEEDS_ATTENTION.into());
        }
        Err(error) => return Err(error),
    };
    global.report_done(&levels.summary_line(), &levels)?;
    let all_adopted = levels.groups_behind.is_empty();
    if !all_adopted {
        note(
            "each group adopts the level automatically once it has a leader: holdfast upgrade status shows the progress",
        );
    }
    Ok(if all_adopted {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    })
}

fn is_uncertain(error: &anyhow::Error) -> bool {
    error.downcast_ref::<CallError>().is_some_and(CallError::is_uncertain)
}

/// Raises the level step by step, each time after all groups have adopted the previous level. Sets `has_started` if any level was
/// allowed.
async fn raise_to_highest_level(
    client: &AdminClient,
    progress: &Progress,
    has_started: &mut bool,
) -> anyhow::Result<LevelStatus> {
    loop {
        let (cluster, levels) = fetch_level_status(client).await?;
        match levels.next_step(cluster.is_healthy()) {
            Step::Done => return Ok(levels),
            Step::Wait => {
                let levels = wait_for_adoption(client, progress).await?;
                if !levels.groups_behind.is_empty() {
                    return Ok(levels);
                }
            }
            // The highest level that all nodes support has been reached.
            Step::Blocked(_) if *has_started && levels.is_waiting() => return Ok(levels),
            Step::Blocked(reason) => bail!("not raised: {reason}"),
            Step::Raise(next) => {
                compare_all_replicas(client, progress, &cluster).await?;
                progress.suspend(|| {
                    note(&format!(
                        "bringing level {}. {}",
                        next.level,
                        next.irreversibility_warning()
                    ))
                });
                let raise_result = client.call_any(&RaiseLevel { to: next.level }).await;
                raise_result.map_err(|error| {
                    if error.is_uncertain() {
                        anyhow!(error)
                    } else {
                        anyhow!(error).context("not raised")
                    }
                })?;
                *has_started = true;
            }
        }
    }
}

/// Fails unless all replicas of every group are reachable and identical.
async fn compare_all_replicas(
    client: &AdminClient,
    progress: &Progress,
    cluster: &ClusterStatus,
) -> anyhow::Result<()> {
    for (done, group) in cluster.groups.iter().map(|group| group.group).enumerate() {
        progress.set_count(
            &format!("comparing the replicas of group {group}"),
            done,
            cluster.groups.len(),
        );
        let comparison = check::compare_replicas(client, group).await;
        let comparison =
            comparison.with_context(|| format!("not raised: the replicas of group {group} cannot be compared"))?;
        for finding in &comparison.findings {
            progress.suspend(|| note(&format!("group {group}: {finding}")));
        }
        ensure!(
            comparison.findings.is_empty(),
            "not raised: the replicas of group {group} differ: holdfast check"
        );
        ensure!(
            comparison.copies == comparison.copies_of,
            "not raised: only {} of {} replicas of group {group} could be compared: holdfast status",
            comparison.copies,
            comparison.copies_of
        );
    }
    Ok(())
}

/// Waits until every group has adopted the allowed level, or until the timeout.
async fn wait_for_adoption(client: &AdminClient, progress: &Progress) -> anyhow::Result<LevelStatus> {
    let deadline = Instant::now() + LEVEL_ADOPTION_TIMEOUT;
    let mut delay = LEVEL_POLL_DELAY_MIN;
    loop {
        sleep(delay).await;
        delay = POLL_INTERVAL.min(2 * delay);
        let is_timed_out = Instant::now() >= deadline;
        match fetch_level_status(client).await {
            Ok((_, levels)) if levels.groups_behind.is_empty() || is_timed_out => return Ok(levels),
            Ok((cluster, levels)) => {
                let total = cluster.groups.len();
                let adopted = total.saturating_sub(levels.groups_behind.len());
                progress.set_count(&format!("groups are adopting level {}", levels.level), adopted, total);
            }
            Err(error) if is_timed_out => return Err(error),
            // Calls can fail during a leader change; retry.
            Err(_) => {}
        }
    }
}
