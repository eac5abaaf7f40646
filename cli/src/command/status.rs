//! `holdfast status`: the state of nodes, shelves and groups, and the failures that the cluster would survive now.

use std::process::ExitCode;

use anyhow::bail;
use cluster_config::NodeConfig;
use cluster_config::admin::{
    CertificateRow, FailureKind, FilterRow, GetInventory, GetNode, HeldRow, NodeReport, ShelfRow, ShelfState,
    UndeliverableMail,
};
use inspect::cluster_status::{ClusterStatus, GroupStatus, NodeState, NodeStatus, ReplicaState};
use tokio::time::{Instant, sleep};

use super::Global;
use crate::admin_client::{AdminClient, CallError, format_admin_address};
use crate::exit::{NEEDS_ATTENTION, NO_LEADER};
use crate::limits::{LEADER_TRANSFER_POLL_INTERVAL, LEADER_TRANSFER_TIMEOUT, STATUS_TIMEOUT};
use crate::output::{self, Cell, Rows, Tone};

/// Show the state of nodes, shelves and groups, and which failures the cluster would survive now
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  holdfast status\n  holdfast --dir DIR status --json\n\n\
    The last lines say which losses would be survived now: without a break in service, for which every group needs a \
    majority that runs, and without losing mail, for which every group needs a majority that is not destroyed.\n\n\
    Exit status, suitable for monitoring: 0 all in order; 3 something is down or being resized, the order of a certificate, a filter or the backup fails, an allowance holds mail, or the cluster survives less than it could (a \
    warning); 4 a group accepts no changes (critical); 1 the query failed; 2 wrong usage")]
pub(super) struct Status {}

pub(super) fn run(global: &Global, _: &Status) -> anyhow::Result<ExitCode> {
    let initial_client = AdminClient::new(global.cluster()?)?;
    let (mut answers, inventories) = global.block_on(futures::future::join(
        initial_client.call_all(&GetNode {}, STATUS_TIMEOUT),
        initial_client.call_all(&GetInventory { is_fresh: false }, STATUS_TIMEOUT),
    ))?;
    let mut client = initial_client.clone();
    let inventories = inventories
        .into_iter()
        .filter_map(|(node, answer)| Some((node.name.as_str(), answer.ok()?)));
    if let Some(newest) = super::machines::newest_inventory(&Vec::from_iter(inventories)) {
        super::machines::update_inventory(&mut client, newest);
    }
    if client.config().nodes != initial_client.config().nodes {
        answers = global.block_on(client.call_all(&GetNode {}, STATUS_TIMEOUT))?;
    }
    // If the nodes reject this administrator, report the rejection instead of reporting all nodes as down.
    let refusal_index = answers.iter().position(|(_, answer)| is_refused(answer));
    if let Some(refusal_index) = refusal_index.filter(|_| answers.iter().all(|(_, answer)| answer.is_err())) {
        answers.swap_remove(refusal_index).1?;
    }
    // Certificate verification failed with every node. The cluster may be healthy, but this tool cannot tell.
    if answers.iter().all(|(_, answer)| {
        matches!(
            answer,
            Err(CallError::Unreachable {
                is_certificate_rejected: true,
                ..
            })
        )
    }) {
        let errors = answers.into_iter().filter_map(|(_, answer)| answer.err());
        return Err(CallError::AllNodesFailed(errors.collect()).into());
    }
    let is_unreachable =
        |answer: &Result<_, _>| matches!(answer, Err(CallError::Unreachable { .. } | CallError::NoAnswer { .. }));
    let all_unreachable = answers.iter().all(|(_, answer)| is_unreachable(answer));
    let status = global.block_on(wait_for_leader_transfers(
        &client,
        status_from_replies(&client, answers),
    ))?;
    if global.json {
        output::json(&status)?;
    } else if !all_unreachable {
        show(&status)?;
    }
    if all_unreachable {
        let reason =
            |node: &NodeStatus| format!("\n  node {}: {}", node.name, node.reason.as_deref().unwrap_or("down"));
        let reasons: Vec<String> = status.nodes.iter().map(reason).collect();
        bail!(
            "no node can be reached from here: all are down, or this machine is cut off{}",
            reasons.concat()
        );
    }
    Ok(
        match (status.is_healthy_without_warnings(), status.all_groups_have_leader()) {
            (true, _) => ExitCode::SUCCESS,
            (false, true) => NEEDS_ATTENTION.into(),
            (false, false) => NO_LEADER.into(),
        },
    )
}

/// Polls again while a group has all replicas running but no leader. A planned leader transfer is brief and is not an outage.
async fn wait_for_leader_transfers(client: &AdminClient, mut status: ClusterStatus) -> ClusterStatus {
    let is_transferring = |group: &GroupStatus| {
        let mut states = group.replicas.iter().map(|replica| replica.state);
        group.leader.is_none() && !group.replicas.is_empty() && states.all(|state| state != ReplicaState::Down)
    };
    let deadline = Instant::now() + LEADER_TRANSFER_TIMEOUT;
    while status.groups.iter().any(is_transferring) && Instant::now() < deadline {
        sleep(LEADER_TRANSFER_POLL_INTERVAL).await;
        status = fetch_status(client).await;
    }
    status
}

fn is_refused<T>(answer: &Result<T, CallError>) -> bool {
    matches!(answer, Err(CallError::Failed { failure }) if failure.kind == FailureKind::Refused)
}

/// Queries every node, and combines the replies into the cluster status.
pub(crate) async fn fetch_status(client: &AdminClient) -> ClusterStatus {
    status_from_replies(client, client.call_all(&GetNode {}, STATUS_TIMEOUT).await)
}

fn status_from_replies(
    client: &AdminClient,
    answers: Vec<(&NodeConfig, Result<NodeReport, CallError>)>,
) -> ClusterStatus {
    let answers = answers.into_iter().map(|(node, answer)| {
        let name = node.name.to_string();
        let answer = verify_node_name(&name, &format_admin_address(node), answer);
        (name, answer)
    });
    ClusterStatus::from_reports(answers.collect(), client.config().groups)
}

/// Checks that the report comes from the expected node. When nodes share a host, another node may answer on the expected port.
fn verify_node_name(name: &str, address: &str, answer: Result<NodeReport, CallError>) -> Result<NodeReport, String> {
    match answer {
        Ok(report) if report.node == name => Ok(report),
        Ok(report) => Err(format!("node {} answers at {address} in its place", report.node)),
        Err(CallError::Unreachable { reason: cause, .. }) => Err(format!("at {address} it {cause}")),
        Err(CallError::NoAnswer { detail, .. }) => Err(format!("no answer at {address}: {detail}")),
        Err(error) => Err(error.to_string()),
    }
}

fn show(status: &ClusterStatus) -> std::io::Result<()> {
    let shelves = status
        .nodes
        .iter()
        .flat_map(|node| node.shelves.iter().map(|shelf| shelf_row(&node.name, shelf).into()));
    output::rows(&Rows {
        kind: Some("node"),
        header: &["NODE", "STATE", "LEADS", "REPLICAS", "UP FOR", "NOTE"],
        rows: &status.nodes.iter().map(node_row).collect::<Vec<_>>(),
        empty_text: "",
    })?;
    output::gap()?;
    output::rows(&Rows {
        kind: Some("shelf"),
        header: &["SHELF", "STATE", "FREE", "OF", "NOTE"],
        rows: &shelves.collect::<Vec<_>>(),
        empty_text: "no node reports its shelves",
    })?;
    output::gap()?;
    output::rows(&Rows {
        kind: Some("group"),
        header: &["GROUP", "LEADER", "REPLICAS", "LAG"],
        rows: &status.groups.iter().map(group_row).collect::<Vec<_>>(),
        empty_text: "",
    })?;
    output::gap()?;
    print_filter_table(&status.filters)?;
    let certificates = status.certificates.iter().map(certificate_line);
    // Without its topic, a line that begins with "node" would look like a node's record in a pipe.
    let topics = [
        ("sending", &status.sending),
        ("screening", &status.screening),
        ("backup", &status.backup),
    ];
    let problems = topics.into_iter().flat_map(|(topic, problems)| {
        problems
            .iter()
            .map(move |problem| format!("{topic}: {}", output::escaped(problem)))
    });
    let probations = super::shelf::probations(status).into_iter();
    let mut lines = survival_lines(status)
        .into_iter()
        .chain(probations.map(|line| Tone::Warning.paint(&output::escaped(&line)).into_owned()))
        .chain(certificates)
        .chain(problems)
        .chain(status.held.iter().map(held_line))
        .chain(undeliverable_line(status.undeliverable));
    lines.try_for_each(|line| output::line(&line))
}

fn print_filter_table(rows: &[FilterRow]) -> std::io::Result<()> {
    if rows.is_empty() {
        return Ok(());
    }
    let cells = |row: &FilterRow| {
        let state = match row.trouble {
            None => Tone::Good.cell("up"),
            Some(_) => Tone::Bad.cell("failing"),
        };
        let note = row.describe_problem(rows).unwrap_or_default();
        vec![
            row.filter.as_str().into(),
            row.node.as_str().into(),
            row.host.as_str().into(),
            state,
            note.into(),
        ]
    };
    output::rows(&Rows {
        kind: Some("filter"),
        header: &["FILTER", "NODE", "HOST", "STATE", "NOTE"],
        rows: &rows.iter().map(cells).collect::<Vec<_>>(),
        empty_text: "",
    })?;
    output::gap()
}

fn held_line(row: &HeldRow) -> String {
    let (charged_to, deliveries) = (&row.charged_to, row.deliveries);
    let line = match row.is_restored {
        true => format!(
            "held: mail to {deliveries} recipients waits since the cluster was restored: holdfast queue list --reason restored"
        ),
        false => format!(
            "held: {charged_to} has used up its allowance, and mail to {deliveries} recipients waits: holdfast events says what to do"
        ),
    };
    Tone::Warning.paint(&output::escaped(&line)).into_owned()
}

fn undeliverable_line(UndeliverableMail { messages, bytes }: UndeliverableMail) -> Option<String> {
    (messages > 0).then(|| {
        format!(
            "note: undeliverable forwarded mail is kept (messages: {messages}, {}): holdfast queue list --reason undeliverable",
            output::bytes(bytes)
        )
    })
}

fn certificate_line(row: &CertificateRow) -> String {
    let validity = match row.end_ms {
        Some(end_ms) => format!("has one until {}", output::time(end_ms)),
        None => "has none".to_owned(),
    };
    let failure = row.failure.as_deref().unwrap_or_default();
    let line = format!("certificate: {} {validity}, and gets no new one: {failure}", row.name);
    Tone::Warning.paint(&output::escaped(&line)).into_owned()
}

/// Describes the failures that the cluster would survive, and any warnings.
pub(crate) fn survival_lines(status: &ClusterStatus) -> Vec<String> {
    let (service, mail) = (&status.survival.service, &status.survival.mail);
    let tone = match (status.all_groups_have_leader(), status.is_healthy()) {
        (true, true) => Tone::Good,
        (true, false) => Tone::Warning,
        (false, _) => Tone::Bad,
    };
    let mut lines = vec![tone.paint(&format!("survives now: {service}")).into_owned()];
    if service == mail {
        if service.nodes.len() + service.shelves.len() > 0 {
            lines.push("no mail is lost by that, and every account stays in service".to_owned());
        }
    } else if mail.without_majority.is_empty() {
        lines.push(format!(
            "survives without losing mail, once what is down is back with what it has: {mail}"
        ));
    }
    let weakened = status
        .weakened
        .iter()
        .map(|weakness| format!("weakened: {}", weakness.reason));
    let resizing = status.resizing.iter().flat_map(|resizing| &resizing.pending);
    let warnings = weakened.chain(resizing.map(|pending| format!("resizing: {pending}")));
    lines.extend(warnings.map(|line| Tone::Warning.paint(&line).into_owned()));
    lines
}

/// The state of a node, as one word.
pub(crate) fn state_cell(state: NodeState) -> Cell {
    match state {
        NodeState::Up => Tone::Good.cell("up"),
        NodeState::Isolated => Tone::Bad.cell("isolated"),
        NodeState::Down => Tone::Bad.cell("down"),
    }
}

fn node_row(node: &NodeStatus) -> Vec<Cell> {
    let up_for = node.uptime_s.map_or_else(|| "-".to_owned(), output::duration);
    vec![
        node.name.as_str().into(),
        state_cell(node.state),
        node.leads.to_string().into(),
        node.replicas.to_string().into(),
        up_for.into(),
        Tone::Warning.cell(node.reason.clone().unwrap_or_default()),
    ]
}

/// Returns the cells for name, state, free space, size and note.
pub(crate) fn shelf_row(node: &str, shelf: &ShelfRow) -> [Cell; 5] {
    let tone = match shelf.state {
        ShelfState::Healthy => Tone::Good,
        ShelfState::Suspect | ShelfState::Starting => Tone::Warning,
        _ => Tone::Bad,
    };
    let format_size = |bytes: Option<u64>| bytes.map_or_else(|| "?".to_owned(), output::bytes);
    [
        format!("{node}/{}", shelf.name).into(),
        tone.cell(shelf.state.as_str()),
        format_size(shelf.free_bytes).into(),
        format_size(shelf.total_bytes).into(),
        Tone::Warning.cell(shelf.reason.clone().unwrap_or_default()),
    ]
}

fn group_row(group: &GroupStatus) -> Vec<Cell> {
    let number = match group.group {
        0 => "0 (system)".to_owned(),
        number => number.to_string(),
    };
    let replicas = group.replicas.iter().map(|replica| {
        let shelf_name = format!("{}/{}", replica.node, replica.shelf);
        match replica.state {
            ReplicaState::Leader | ReplicaState::Follower => shelf_name,
            ReplicaState::Learner => format!("{shelf_name} (learner)"),
            ReplicaState::Down => format!("{shelf_name} (down)"),
        }
    });
    let replicas = replicas.collect::<Vec<_>>().join(" ");
    let all_running = group.replicas.iter().all(|replica| replica.state != ReplicaState::Down);
    let lag = group.replicas.iter().filter_map(|replica| replica.lag).max();
    vec![
        number.into(),
        match &group.leader {
            Some(leader) => leader.as_str().into(),
            None => Tone::Bad.cell("none"),
        },
        if all_running {
            replicas.into()
        } else {
            Tone::Warning.cell(replicas)
        },
        lag.map_or_else(|| "?".to_owned(), |lag| lag.to_string()).into(),
    ]
}
