//! `holdfast shelf`: shows and explains the state of shelves, and runs maintenance on them.

mod change;
mod purge;

use std::process::ExitCode;

use admin_api::{
    Call, DiskRow, Done, DrainReply, DrainShelf, GetNode, GetShelf, ProbeRow, ProbeShelf, RecheckShelf, ReplaceShelf,
    ReplicaRow, ScrubShelf, ShelfReport, ShelfRow, ShelfState, TrustShelf,
};
use anyhow::{Context, anyhow};
use clap::Subcommand;
use cluster_config::NodeConfig;
use inspect::cluster_status::ClusterStatus;
use serde::Serialize;

use super::{Changed, Global, note, status};
use crate::admin_client::AdminClient;
use crate::exit::NEEDS_ATTENTION;
use crate::limits::STATUS_TIMEOUT;
use crate::output::{self, Cell, Rows, Tone};

/// Add and remove shelves, show and explain their state, and test them
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast shelf list\n  holdfast shelf explain n1/shelf2\n\n\
    holdfast events --shelf shows the history of a shelf."
)]
pub(super) enum Shelf {
    /// List the shelves of all nodes
    #[command(after_help = "Example:\n  holdfast shelf list")]
    List,
    /// Show a shelf, and the replicas that run on it
    #[command(after_help = "Example:\n  holdfast shelf show n1/shelf2")]
    Show(ShelfArg),
    /// Explain the state of a shelf: its cause, what happens next automatically, and what you need to do
    #[command(after_help = "Example:\n  holdfast shelf explain n1/shelf2")]
    Explain(ShelfArg),
    /// Test the disk of a shelf: read some of its files twice, and write a file and read it back
    ///
    /// On a shelf in use, the probe reads a file or two. On a shelf that is not in use, the probe reads all files needed to open
    /// the shelf.
    #[command(after_help = "Example:\n  holdfast shelf probe n1/shelf2\n\n\
        Exit status: 0 every step was fine; 3 a step failed; 1 the disk could not be tested; 2 wrong usage")]
    Probe(ShelfArg),
    /// Read everything on a shelf from disk now, and repair damaged data from good copies
    ///
    /// Each shelf does this automatically every week, slowly enough that users do not notice. holdfast events shows when the
    /// scrub ends.
    #[command(after_help = "Example:\n  holdfast shelf scrub n1/shelf2")]
    Scrub(ShelfArg),
    /// Remove erased accounts and all other deleted data from the files of every shelf now
    ///
    /// The command completes the erasures that have begun, and then rewrites logs, databases and the search index. It waits for
    /// the result, which takes about three hours for each TB on the fullest shelf. The nodes continue if it is interrupted. Each
    /// shelf also does this by itself every four weeks. Backups, and mail that is kept for undelete, stay as they are.
    #[command(after_help = "Example:\n  holdfast shelf purge\n\n\
        Exit status: 0 every shelf is purged; 3 deleted data may remain on the nodes or shelves that it names; 1 no node has begun")]
    Purge,
    /// Immediately check a shelf that is out of use, and put it back into use if it is sound
    ///
    /// Nodes do this automatically every few seconds if the disk may come back, but never for a damaged shelf.
    #[command(after_help = "Example:\n  holdfast shelf reopen n1/shelf2")]
    Reopen(ShelfArg),
    /// End the probation of a suspect shelf, so that it may lead groups again
    ///
    /// After a fault, a shelf leads no group until it has been healthy for a while. Use this once you have fixed the cause. A new
    /// fault starts a new probation. The command leaves a healthy shelf unchanged, and refuses a shelf that is not in use.
    #[command(after_help = "Example:\n  holdfast shelf trust n1/shelf2")]
    Trust(ShelfArg),
    /// Move all replicas of a shelf to other shelves, for example before removing its disk
    ///
    /// The shelf keeps serving its replicas until they are replaced. holdfast events shows when the shelf is empty. A drain that
    /// would reduce the cluster's fault tolerance is refused.
    #[command(after_help = "Examples:\n  holdfast shelf drain n1/shelf2\n  holdfast shelf drain --cancel n1/shelf2")]
    Drain(Drain),
    /// Create a new shelf to replace one whose disk is lost
    ///
    /// First mount an empty disk at the shelf's directory. The command changes nothing if the directory is not empty, if no disk
    /// is mounted there, or if a group would be left without a majority of good replicas.
    #[command(after_help = "Example:\n  holdfast shelf replace n1/shelf2")]
    Replace(Replace),
    /// Add a shelf to a running node, or apply new labels and a new weight to an existing shelf
    ///
    /// First mount an empty disk, and write the shelf into the cluster file on the machine of that node.
    #[command(after_help = "Example:\n  holdfast shelf add n1/shelf3")]
    Add(Replace),
    /// Permanently remove a drained shelf; its node closes it, and deletes nothing
    #[command(after_help = "Example:\n  holdfast shelf remove n1/shelf2")]
    Remove(change::Remove),
}

/// Arguments of `shelf drain`.
#[derive(clap::Args)]
pub(super) struct Drain {
    #[command(flatten)]
    which: ShelfArg,
    /// Cancel the drain, and let the shelf accept replicas again
    #[arg(long)]
    cancel: bool,
    /// Drain the shelf even if that reduces the cluster's fault tolerance
    #[arg(long, conflicts_with = "cancel")]
    accept_risk: bool,
}

/// Arguments of `shelf add` and `shelf replace`.
#[derive(clap::Args)]
pub(super) struct Replace {
    #[command(flatten)]
    which: ShelfArg,
    /// Create the shelf even if no disk seems to be mounted at its directory, its site is a former primary that is not merged,
    /// or the old disk may have the last intact copy of a damaged message
    #[arg(long)]
    accept_risk: bool,
}

/// One shelf of the cluster.
#[derive(clap::Args)]
pub(super) struct ShelfArg {
    /// The shelf, as holdfast shelf list names it
    #[arg(value_name = "NODE/SHELF")]
    shelf: String,
}

impl ShelfArg {
    /// Returns the shelf's node, and the shelf's name on that node.
    fn find<'c>(&'c self, client: &'c AdminClient) -> anyhow::Result<(&'c NodeConfig, &'c str)> {
        let unknown = || anyhow!("there is no shelf {}: holdfast shelf list shows all", self.shelf);
        let (node, shelf) = self.shelf.split_once('/').with_context(unknown)?;
        let config = client.config().node(node).with_context(unknown)?;
        let exists = config.shelves.iter().any(|dir| dir.name.as_str() == shelf);
        exists.then_some((config, shelf)).with_context(unknown)
    }
}

/// A shelf with its node, as JSON.
#[derive(Serialize)]
struct NodeShelf {
    node: String,
    #[serde(flatten)]
    row: ShelfRow,
}

pub(super) fn run(global: &Global, shelf: &Shelf) -> anyhow::Result<ExitCode> {
    let client = global.strict_client()?;
    let result = match shelf {
        Shelf::List => list(global, &client),
        Shelf::Show(shelf_arg) => show(global, &fetch_report(global, &client, shelf_arg)?),
        Shelf::Explain(shelf_arg) => explain(global, &fetch_report(global, &client, shelf_arg)?),
        Shelf::Probe(shelf_arg) => return probe(global, &client, shelf_arg),
        Shelf::Purge => return purge::run(global, &client),
        Shelf::Scrub(shelf_arg) => {
            let detail = "all its data is being read; holdfast events shows when that is done";
            send_shelf_command(
                global,
                &client,
                shelf_arg,
                |shelf| ScrubShelf { shelf },
                "being scrubbed",
                detail,
            )
        }
        Shelf::Reopen(shelf_arg) => {
            let detail = "it is being checked; holdfast shelf explain shows its state";
            send_shelf_command(
                global,
                &client,
                shelf_arg,
                |shelf| RecheckShelf { shelf },
                "looked at",
                detail,
            )
        }
        Shelf::Trust(shelf_arg) => {
            let detail = "it is healthy, and not on probation";
            send_shelf_command(
                global,
                &client,
                shelf_arg,
                |shelf| TrustShelf { shelf },
                "trusted",
                detail,
            )
        }
        Shelf::Add(Replace {
            which: shelf_arg,
            accept_risk,
        }) => change::add(global, client, shelf_arg, *accept_risk),
        Shelf::Remove(old) => change::remove(global, client, old),
        Shelf::Drain(arguments) => drain(global, &client, arguments),
        Shelf::Replace(Replace {
            which: shelf_arg,
            accept_risk,
        }) => {
            let accept_risk = *accept_risk;
            if accept_risk {
                super::awaited_repairs::warn(global, &client)?;
            }
            let detail =
                "a new shelf is being created; holdfast events shows when its groups have all their replicas again";
            send_shelf_command(
                global,
                &client,
                shelf_arg,
                |shelf| ReplaceShelf { shelf, accept_risk },
                "replaced",
                detail,
            )
        }
    };
    result.map(|()| ExitCode::SUCCESS)
}

/// Returns a line for each shelf on probation, with the command that ends the probation.
pub(super) fn probations(cluster: &ClusterStatus) -> Vec<String> {
    let mut lines = Vec::new();
    for node in &cluster.nodes {
        for shelf in node.shelves.iter().filter(|shelf| shelf.state == ShelfState::Suspect) {
            let shelf_name = format!("{}/{}", node.name, shelf.name);
            lines.push(format!(
                "probation: {shelf_name} leads nothing until it has been well for a while; if the cause is fixed, \
                 holdfast shelf trust {shelf_name} ends that now"
            ));
        }
    }
    lines
}

/// Sends a shelf command to the shelf's node, and prints `detail`.
fn send_shelf_command<C: Call<Reply = Done>>(
    global: &Global,
    client: &AdminClient,
    shelf_arg: &ShelfArg,
    call: impl Fn(String) -> C,
    done: &str,
    detail: &str,
) -> anyhow::Result<()> {
    let (node, shelf) = shelf_arg.find(client)?;
    global.block_on(client.call(node, &call(shelf.to_owned())))??;
    let shelf_name = &shelf_arg.shelf;
    global.report_done(&format!("{shelf_name}: {detail}"), &Changed { what: shelf_name, done })
}

fn drain(global: &Global, client: &AdminClient, arguments: &Drain) -> anyhow::Result<()> {
    let (shelf_arg, drained, accept_risk) = (&arguments.which, !arguments.cancel, arguments.accept_risk);
    let (node, shelf) = shelf_arg.find(client)?;
    let (node, shelf) = (node.name.to_string(), shelf.to_owned());
    let call = DrainShelf {
        node,
        shelf,
        drained,
        accept_risk,
    };
    let DrainReply { copies } = global.block_on(client.call_any(&call))??;
    let shelf_name = &shelf_arg.shelf;
    let (done, detail) = match (drained, copies) {
        (true, 0) => ("drained", "it is empty".to_owned()),
        (true, copies) => (
            "being drained",
            format!("its replicas of {copies} groups move to other shelves; holdfast events shows when it is empty"),
        ),
        (false, _) => ("in use again", "it accepts replicas again".to_owned()),
    };
    global.report_done(&format!("{shelf_name}: {detail}"), &Changed { what: shelf_name, done })
}

fn probe(global: &Global, client: &AdminClient, shelf_arg: &ShelfArg) -> anyhow::Result<ExitCode> {
    let (node, shelf) = shelf_arg.find(client)?;
    let shelf = shelf.to_owned();
    let report = global.block_on(client.call(node, &ProbeShelf { shelf }))??;
    let all_passed = report.steps.iter().all(|row| row.trouble.is_none());
    let status = if all_passed {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    };
    if global.json {
        return output::json(&report).map(|()| status);
    }
    let step = |row: &ProbeRow| {
        let outcome = row.trouble.as_deref();
        let tone = outcome.map_or(Tone::Good, |_| Tone::Bad);
        vec![row.step.clone().into(), tone.cell(outcome.unwrap_or("fine"))]
    };
    output::rows(&Rows {
        kind: None,
        header: &["TRIED", "OUTCOME"],
        rows: &report.steps.iter().map(step).collect::<Vec<_>>(),
        empty_text: "",
    })?;
    Ok(status)
}

fn fetch_report(global: &Global, client: &AdminClient, shelf_arg: &ShelfArg) -> anyhow::Result<ShelfReport> {
    let (node, shelf) = shelf_arg.find(client)?;
    let shelf = shelf.to_owned();
    Ok(global.block_on(client.call(node, &GetShelf { shelf }))??)
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let answers = global.block_on(client.call_all(&GetNode {}, STATUS_TIMEOUT))?;
    let mut shelves = Vec::new();
    for (config, answer) in answers {
        match answer {
            Ok(report) => {
                let node = config.name.to_string();
                shelves.extend(report.shelves.into_iter().map(|row| NodeShelf {
                    node: node.clone(),
                    row,
                }));
            }
            Err(error) => note(&error.to_string()),
        }
    }
    if global.json {
        return output::json(&shelves);
    }
    output::rows(&Rows {
        kind: None,
        header: &["SHELF", "STATE", "FREE", "OF", "SCRUBBED (UTC)", "NOTE"],
        rows: &shelves.iter().map(list_row).collect::<Vec<_>>(),
        empty_text: "no node reports its shelves",
    })?;
    Ok(())
}

fn list_row(shelf: &NodeShelf) -> Vec<Cell> {
    let [name, state, free, total, note] = status::shelf_row(&shelf.node, &shelf.row);
    vec![name, state, free, total, last_scrub_cell(&shelf.row), note]
}

/// When the last full scrub of the shelf finished.
fn last_scrub_cell(row: &ShelfRow) -> Cell {
    row.scrubbed_ms.map_or_else(|| "-".to_owned(), output::time).into()
}

fn show(global: &Global, report: &ShelfReport) -> anyhow::Result<()> {
    if global.json {
        return output::json(report);
    }
    let [name, state, free, total, note] = status::shelf_row(&report.node, &report.row);
    let since = output::time(report.since_ms).into();
    output::rows(&Rows {
        kind: Some("shelf"),
        header: &["SHELF", "STATE", "SINCE (UTC)", "SCRUBBED (UTC)", "FREE", "OF", "NOTE"],
        rows: &[vec![
            name,
            state,
            since,
            last_scrub_cell(&report.row),
            free,
            total,
            note,
        ]],
        empty_text: "",
    })?;
    output::gap()?;
    output::rows(&Rows {
        kind: Some("replica"),
        header: &["REPLICA", "GROUP", "ROLE", "BEHIND"],
        rows: &report.replicas.iter().map(replica_row).collect::<Vec<_>>(),
        empty_text: "no replica runs on it",
    })?;
    Ok(())
}

fn replica_row(replica: &ReplicaRow) -> Vec<Cell> {
    let is_voter = replica
        .members
        .iter()
        .any(|member| member.replica == replica.replica && member.votes);
    let role = match (replica.leads, is_voter) {
        (true, _) => "leads",
        (false, true) => "follows",
        (false, false) => "learns",
    };
    let apply_lag = replica.committed_index.saturating_sub(replica.applied_index);
    vec![
        replica.replica.to_string().into(),
        replica.group.to_string().into(),
        role.into(),
        apply_lag.to_string().into(),
    ]
}

fn describe_disk(disk: &DiskRow) -> String {
    let health = match (&disk.smart, disk.warnings()) {
        _ if disk.is_missing => "it has disappeared from the system".to_owned(),
        (None, _) => "no SMART data".to_owned(),
        (Some(smart), []) if smart.is_outdated => format!("no SMART data since {} UTC", output::time(smart.read_ms)),
        (Some(_), []) => "its last SMART report has no warning".to_owned(),
        (Some(_), warnings) => warnings.join(", and "),
    };
    format!("{}: {health}", output::escaped(&disk.to_string()))
}

fn explain(global: &Global, report: &ShelfReport) -> anyhow::Result<()> {
    if global.json {
        return output::json(report);
    }
    let [name, state, ..] = status::shelf_row(&report.node, &report.row);
    let since = output::time(report.since_ms);
    output::line(&format!("{} is {} since {since} UTC", name.text, state.painted()))?;
    output::line(&format!("  {}", report.means))?;
    let reasons = report.row.reason.iter().chain(&report.evidence);
    let disks = Vec::from_iter(report.row.disks.iter().map(describe_disk));
    let parts = [
        ("Disks", disks.iter().map(String::as_str).collect()),
        ("Why", reasons.map(String::as_str).collect::<Vec<_>>()),
        ("What happens next", vec![report.next.as_str()]),
        ("What to do", vec![report.advice.as_str()]),
    ];
    for (title, lines) in parts.into_iter().filter(|(_, lines)| !lines.is_empty()) {
        output::line(&Tone::Faint.paint(title))?;
        lines
            .into_iter()
            .try_for_each(|line| output::line(&format!("  {line}")))?;
    }
    Ok(())
}
