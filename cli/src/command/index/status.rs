//! `holdfast index status`: the backlog of each node, and the size of the search index on each shelf.

use std::process::ExitCode;

use admin_api::{GetNode, IndexReport, IndexShelfRow, IndexShelfState, NodeReport};
use cluster_config::NodeConfig;
use serde::Serialize;
use tokio::time::sleep;

use crate::admin_client::{AdminClient, CallError};
use crate::command::{Global, block_on, partial_results};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{POLL_INTERVAL, STATUS_TIMEOUT};
use crate::output::{self, Cell, Rows, Tone};
use crate::progress::Progress;

/// Show what waits to be indexed at each node, and the size of the index on each shelf
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast index status\n  holdfast index status --wait --json\n\n\
    A backlog is not a problem: searches scan the messages that are not indexed yet.\n\n\
    Exit status: 0 all is well; 3 a node does not answer or reports an error, or a shelf is stalled; 1 no node answers"
)]
pub(in crate::command) struct Status {
    /// First wait until no node that answers has indexing left to do
    #[arg(long)]
    wait: bool,
}

#[derive(Default, Serialize)]
struct ClusterIndex {
    nodes: Vec<NodeIndex>,
    /// Nodes whose release has no search index.
    older_release: Vec<String>,
    unreachable: Vec<String>,
}

#[derive(Serialize)]
struct NodeIndex {
    node: String,
    #[serde(flatten)]
    report: IndexReport,
}

type Answers<'c> = Vec<(&'c NodeConfig, Result<NodeReport, CallError>)>;

pub(super) fn run(global: &Global, client: &AdminClient, options: &Status) -> anyhow::Result<ExitCode> {
    let answers = if options.wait {
        let progress = global.progress();
        block_on(&progress, wait_until_idle(client, &progress))?
    } else {
        global.block_on(client.call_all(&GetNode {}, STATUS_TIMEOUT))?
    };
    let status = ClusterIndex::from_answers(&answers);
    let (_, failure_status) = partial_results::replies(answers.into_iter().map(|(_, answer)| answer).collect())?;
    if global.json {
        output::json(&status)?;
    } else {
        show(&status)?;
    }
    if status.nodes.iter().any(|node| needs_attention(&node.report)) {
        return Ok(NEEDS_ATTENTION.into());
    }
    Ok(failure_status.unwrap_or(ExitCode::SUCCESS))
}

impl ClusterIndex {
    fn from_answers(answers: &Answers<'_>) -> Self {
        let mut status = Self::default();
        for (node, answer) in answers {
            let node = node.name.to_string();
            match answer.as_ref().map(|report| report.index.as_deref().cloned()) {
                Ok(Some(report)) => status.nodes.push(NodeIndex { node, report }),
                Ok(None) => status.older_release.push(node),
                Err(_) => status.unreachable.push(node),
            }
        }
        status
    }
}

/// Polls until no node that answers has work left, and returns the last answers. There is no timeout, because the time depends on
/// the amount of mail.
async fn wait_until_idle<'c>(client: &'c AdminClient, progress: &Progress) -> Answers<'c> {
    loop {
        let answers = client.call_all(&GetNode {}, STATUS_TIMEOUT).await;
        let status = ClusterIndex::from_answers(&answers);
        let backlogs = Vec::from_iter(status.nodes.iter().filter_map(describe_work));
        if backlogs.is_empty() {
            return answers;
        }
        progress.set_message(backlogs.join("; "));
        sleep(POLL_INTERVAL).await;
    }
}

/// Describes the work that a node has left, if any.
fn describe_work(NodeIndex { node, report }: &NodeIndex) -> Option<String> {
    match (report.waiting_accounts, report.waiting_messages) {
        (0, _) => report.is_checking.then(|| format!("{node} checks all accounts")),
        (accounts, messages) => Some(format!("{node} indexes (accounts: {accounts}, messages: {messages})")),
    }
}

fn needs_attention(report: &IndexReport) -> bool {
    report.last_error.is_some() || report.shelves.iter().any(|row| row.state == IndexShelfState::Stalled)
}

fn show(status: &ClusterIndex) -> std::io::Result<()> {
    let mut nodes = Vec::from_iter(status.nodes.iter().map(node_row));
    for name in &status.older_release {
        let note = "it runs an older release, which has no search index";
        nodes.push(row_without_report(name, Tone::Faint.cell("older-release"), note));
    }
    for name in &status.unreachable {
        nodes.push(row_without_report(name, Tone::Bad.cell("unreachable"), ""));
    }
    output::rows(&Rows {
        kind: Some("node"),
        header: &["NODE", "STATE", "WAITING ACCOUNTS", "WAITING MESSAGES", "NOTE"],
        rows: &nodes,
        empty_text: "",
    })?;
    output::gap()?;
    let mut shelves = Vec::new();
    for NodeIndex { node, report } in &status.nodes {
        shelves.extend(report.shelves.iter().map(|row| shelf_row(node, row)));
    }
    output::rows(&Rows {
        kind: Some("shelf"),
        header: &["SHELF", "STATE", "ACCOUNTS", "SIZE", "NOTE"],
        rows: &shelves,
        empty_text: "no shelf has a search index",
    })
}

fn node_row(NodeIndex { node, report }: &NodeIndex) -> Vec<Cell> {
    let state = if !report.is_enabled {
        Tone::Faint.cell("off")
    } else if report.is_checking {
        Tone::Plain.cell("checking")
    } else if report.waiting_accounts > 0 {
        Tone::Plain.cell("indexing")
    } else {
        Tone::Good.cell("idle")
    };
    vec![
        node.as_str().into(),
        state,
        report.waiting_accounts.to_string().into(),
        report.waiting_messages.to_string().into(),
        Tone::Bad.cell(report.last_error.clone().unwrap_or_default()),
    ]
}

fn row_without_report(node: &str, state: Cell, note: &str) -> Vec<Cell> {
    vec![node.into(), state, "-".into(), "-".into(), note.into()]
}

fn shelf_row(node: &str, row: &IndexShelfRow) -> Vec<Cell> {
    let (tone, state, note) = match row.state {
        IndexShelfState::Ready => (Tone::Good, "ready", ""),
        IndexShelfState::LowSpace => (Tone::Warning, "low-space", "the index no longer grows"),
        IndexShelfState::Dropped => (Tone::Warning, "dropped", "deleted, because the shelf is filling up"),
        IndexShelfState::Stalled => (Tone::Bad, "stalled", "an index file does not answer: check the disk"),
    };
    vec![
        format!("{node}/{}", row.shelf).into(),
        tone.cell(state),
        row.accounts.to_string().into(),
        output::bytes(row.bytes).into(),
        tone.cell(note),
    ]
}
