//! `holdfast trace`: searches the delivery logs of all nodes for a message or an address.

use std::process::ExitCode;

use admin_api::{ClusterTrace, LogStart, Trace as Call, TraceCluster, TraceFilter, TraceRow, Unanswered};
use anyhow::bail;
use clap::builder::{NonEmptyStringValueParser, RangedU64ValueParser};
use cluster_config::NodeConfig;
use futures::future::join_all;

use super::{Global, moment, note};
use crate::admin_client::{AdminClient, CallError};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{TRACE_RECORDS_DEFAULT, TRACE_RECORDS_MAX};
use crate::output::{self, Cell, Rows, Tone};

/// Show what happened to a message, or to the mail from or to an address
///
/// The full address of an account also finds the account's mail that came through aliases and through its other addresses.
/// All conditions must be met. The logs have no subjects, and name the folder of the delivery: holdfast message find searches
/// subjects, and shows where a message is now.
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast trace ann@example.org\n  holdfast trace '<4711@example.net>'\n  \
    holdfast trace --from example.net --to ann@example.org --since 2d --until 1d\n  \
    holdfast trace --since 2h --outcome refused,deferred\n\n\
    Exit status: 0 something was found; 3 nothing was found; 1 nothing was found and not all nodes answered; \
    2 wrong usage"
)]
pub(super) struct Trace {
    /// The id from the 250 reply to the sender, a Message-ID, or a part of an address
    #[arg(required_unless_present_any = ["from", "to", "since", "before", "outcome"])]
    what: Option<String>,
    /// Only mail whose envelope sender contains this text; '<>' for bounces
    #[arg(long, value_name = "ADDRESS", value_parser = NonEmptyStringValueParser::new())]
    from: Option<String>,
    /// Only mail whose recipient contains this text, or that reached the account with this address
    #[arg(long, value_name = "ADDRESS", value_parser = NonEmptyStringValueParser::new())]
    to: Option<String>,
    /// Only from this time on, such as 2h or '2026-03-01 14:30 Europe/Berlin'; without a zone it is UTC
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    since: Option<u64>,
    /// Only before this time
    #[arg(long, visible_alias = "until", value_name = "TIME", value_parser = moment::parse)]
    before: Option<u64>,
    /// Only these outcomes; sent, failed and expired are those of mail to external domains
    #[arg(long, value_delimiter = ',', value_parser = ["accepted", "refused", "deferred", "sent", "failed", "expired"])]
    outcome: Vec<String>,
    /// How many of the newest lines to show
    #[arg(long, value_name = "NUMBER", default_value_t = TRACE_RECORDS_DEFAULT as u64,
          value_parser = RangedU64ValueParser::<u64>::new().range(1..=TRACE_RECORDS_MAX as u64))]
    limit: u64,
}

impl Trace {
    fn call(&self) -> anyhow::Result<Call> {
        let strip_brackets = |text: &String| text.trim().trim_matches(['<', '>']).to_owned();
        let (sender, recipient) = (
            self.from.as_ref().map(strip_brackets),
            self.to.as_ref().map(strip_brackets),
        );
        // An older node only searches for the text. Every line that passes the filter contains either address.
        let text = self.what.as_ref().or(recipient.as_ref()).or(sender.as_ref());
        Ok(Call {
            text: text.cloned().unwrap_or_default(),
            limit: usize::try_from(self.limit)?,
            filter: TraceFilter {
                since_ms: self.since,
                before_ms: self.before,
                outcomes: self.outcome.clone(),
                sender,
                recipient,
            },
        })
    }
}

pub(super) fn run(global: &Global, arguments: &Trace) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    let call = arguments.call()?;
    let limit = call.limit;
    arguments.since.into_iter().for_each(moment::warn_if_future);
    if arguments.before.is_some() && arguments.since > arguments.before {
        note("no line can match, because the time of --since is later than that of --until");
    }
    let trace = global.block_on(search(&client, &call))??;
    trace.unanswered.iter().for_each(|missing| note(&missing.error));
    let unreachable = Vec::from_iter(trace.unanswered.iter().map(|missing| missing.node.as_str()));
    let (records, partly_read) = (trace.records, trace.partly_read);
    let log_start = |start: &LogStart| format!("{} at {} UTC", start.node, output::time(start.time_ms));
    let log_starts = Vec::from_iter(trace.log_starts.iter().map(log_start));
    if global.json {
        output::json(&records)?;
    } else if output::is_terminal() && !records.is_empty() {
        output::line(&format_by_message(&records, output::width().into()))?;
        // A post to a list has lines for each member, and its own line is the oldest.
        if records.len() == limit {
            note("there may be older lines: --limit shows more, and a member's address shows the lines of that member");
        }
        if records.iter().any(|record| record.outcome == "accepted") {
            note("a folder is the one of the delivery: holdfast message find shows where a message is now");
        }
    } else {
        output::rows(&Rows {
            kind: None,
            header: &[],
            rows: &records.iter().map(row).collect::<Vec<_>>(),
            empty_text: "nothing was found",
        })?;
    }
    if !partly_read.is_empty() {
        note(&format!(
            "the logs of {} could only be read in part",
            partly_read.join(", ")
        ));
    }
    if records.is_empty() && unreachable.is_empty() && partly_read.is_empty() {
        note(
            "no line of the delivery logs matches. They have ids, Message-IDs and envelope addresses; holdfast message find \
             searches subjects. A message has no line while it is scheduled or still at another server, or if it is larger than \
             message_bytes_max allows",
        );
    }
    if records.is_empty() && !log_starts.is_empty() {
        note(&format!(
            "mail from before a node's log begins is not known; the logs begin: {}",
            log_starts.join(", ")
        ));
    }
    match (records.is_empty(), unreachable.is_empty()) {
        (false, _) => Ok(ExitCode::SUCCESS),
        (true, true) => Ok(NEEDS_ATTENTION.into()),
        (true, false) => bail!("nothing was found, and {} could not be asked", unreachable.join(", ")),
    }
}

/// Lets one node ask the others, because each node that the tool calls writes an audit record, which all nodes then store. The tool
/// itself asks the nodes that are left out: they may run an older release, or be cut off only from that node.
async fn search(client: &AdminClient, call: &Call) -> Result<ClusterTrace, CallError> {
    let mut nodes = Vec::from_iter(&client.config().nodes);
    let mut trace = ClusterTrace::default();
    if let Ok(reply) = client.call_any(&TraceCluster(call.clone())).await {
        trace = reply;
        take_missing(&mut trace, &mut nodes);
    }
    let answers = join_all(nodes.iter().map(|node| client.call(node, call))).await;
    for (node, answer) in nodes.iter().zip(answers) {
        match answer {
            Ok(reply) => trace.add(call, node.name.as_str(), reply),
            Err(error) if client.has_token() && error.is_denied() => return Err(error),
            Err(error) => trace.unanswered.push(Unanswered {
                node: node.name.to_string(),
                error: error.to_string(),
            }),
        }
    }
    Ok(trace)
}

/// Keeps those of `nodes` whose logs `trace` lacks, and no longer lists them as unanswered.
fn take_missing(trace: &mut ClusterTrace, nodes: &mut Vec<&NodeConfig>) {
    nodes.retain(|node| trace.log_starts.iter().all(|start| start.node != node.name.as_str()));
    let is_asked_again = |missing: &Unanswered| nodes.iter().any(|node| node.name.as_str() == missing.node);
    trace.unanswered.retain(|missing| !is_asked_again(missing));
}

fn row(record: &TraceRow) -> Vec<Cell> {
    let message_id = record.message_id.as_ref().map(|id| format!("<{id}>"));
    vec![
        output::time(record.time_ms).into(),
        record.node.clone().into(),
        record.id.clone().into(),
        format!("<{}>", record.sender).into(),
        format!("<{}>", record.recipient).into(),
        outcome_cell(record),
        detail_cell(record),
        message_id.unwrap_or_default().into(),
    ]
}

fn detail_cell(record: &TraceRow) -> Cell {
    let detail = record.detail_by_name.as_deref().unwrap_or(&record.detail);
    let screened = record
        .screened
        .as_ref()
        .map_or_else(String::new, |text| format!(" ({text})"));
    // The text of a mailing list names its source itself.
    let label = if record.protocol == "list" { "" } else { "filter: " };
    let filtered = record
        .filtered
        .as_ref()
        .map_or_else(String::new, |text| format!("; {label}{text}"));
    let sent_by = record.sent_by.as_ref();
    let sent_by = sent_by.map_or_else(String::new, |person| format!("; sent by {person}"));
    format!("{detail}{screened}{filtered}{sent_by}").into()
}

fn outcome_cell(record: &TraceRow) -> Cell {
    match record.outcome.as_str() {
        "accepted" | "sent" => Tone::Good.cell(&record.outcome),
        _ => Tone::Warning.cell(&record.outcome),
    }
}

/// Formats records for a terminal: a heading for each message, and a line for each recipient. Ids and addresses are too long for
/// a table.
fn format_by_message(records: &[TraceRow], width: usize) -> String {
    let heading = |record: &TraceRow| {
        let mut cells: Vec<Cell> = vec![
            format!("{} UTC", output::time(record.time_ms)).into(),
            record.node.clone().into(),
            format!("from <{}>", record.sender).into(),
        ];
        cells.extend(
            record
                .message_id
                .iter()
                .map(|id| Tone::Faint.cell(format!("Message-ID <{id}>"))),
        );
        cells.push(Tone::Faint.cell(format!("id {}", record.id)));
        cells
    };
    let mut lines = Vec::new();
    for message in records.chunk_by(|one, next| heading(one) == heading(next)) {
        lines.push(wrap_fields("", &heading(&message[0]), width));
        for record in message {
            let to = format!("to <{}>", record.recipient);
            lines.push(wrap_fields(
                "  ",
                &[outcome_cell(record), to.into(), detail_cell(record)],
                width,
            ));
        }
    }
    lines.join("\n")
}

/// Joins fields on a line. A field that does not fit starts a new line, so that the field can be copied whole.
fn wrap_fields(indent: &str, cells: &[Cell], width: usize) -> String {
    const CONTINUATION_INDENT: &str = "    ";
    let (mut text, mut column) = (String::new(), 0);
    for mut cell in cells.iter().cloned() {
        // Remote senders control some of these texts, and a terminal interprets control characters.
        cell.text = cell.text.replace(char::is_control, " ");
        let columns = cell.text.chars().count();
        let mut gap = if text.is_empty() { indent } else { "  " };
        if column > 0 && column + gap.len() + columns > width {
            text.push('\n');
            (gap, column) = (CONTINUATION_INDENT, 0);
        }
        text += gap;
        text += &cell.painted();
        column += gap.len() + columns;
    }
    text
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use cluster_config::{ClusterConfig, SyntaxChecks, demo};

    use super::*;

    #[test]
    fn tool_asks_only_the_nodes_whose_logs_are_missing() {
        let shape = demo::DemoShape {
            nodes: 3,
            shelves: 1,
            groups: 1,
            base_port: 20_000,
        };
        let text = demo::cluster_file(&shape).unwrap();
        let config = ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, SyntaxChecks::NONE).unwrap();
        let name = |index: usize| config.nodes[index].name.to_string();
        let unanswered = |node: String| Unanswered {
            node,
            error: String::new(),
        };
        let mut trace = ClusterTrace {
            log_starts: vec![LogStart {
                node: name(0),
                time_ms: 0,
            }],
            unanswered: vec![unanswered(name(1)), unanswered("unknown".to_owned())],
            ..ClusterTrace::default()
        };
        let mut nodes = Vec::from_iter(&config.nodes);
        take_missing(&mut trace, &mut nodes);
        let asked = Vec::from_iter(nodes.iter().map(|node| node.name.to_string()));
        assert_eq!(asked, [name(1), name(2)]);
        assert_eq!(trace.unanswered, [unanswered("unknown".to_owned())]);
    }

    #[test]
    fn trace_output_fits_100_columns_with_one_line_per_recipient() {
        let record = |name: &str| TraceRow {
            time_ms: 0,
            id: "0123456789abcdef".repeat(2),
            node: "n1".to_owned(),
            protocol: "ESMTPS".to_owned(),
            peer: "192.0.2.1".to_owned(),
            sender: "carol.miller@lists.example.net".to_owned(),
            recipient: "info@example.org".to_owned(),
            message_id: Some("19700101.4711@mail.example.net".to_owned()),
            bytes: 1,
            outcome: "accepted".to_owned(),
            detail: "account 4 mailbox 1 uid 7".to_owned(),
            detail_by_name: Some(format!("{name}@example.org INBOX uid 7")),
            screened: None,
            filtered: None,
            sent_by: None,
        };
        let formatted = format_by_message(&[record("ann"), record("bob")], 100);
        let lines = [
            "1970-01-01 00:00:00 UTC  n1  from <carol.miller@lists.example.net>",
            "    Message-ID <19700101.4711@mail.example.net>  id 0123456789abcdef0123456789abcdef",
            "  accepted  to <info@example.org>  ann@example.org INBOX uid 7",
            "  accepted  to <info@example.org>  bob@example.org INBOX uid 7",
        ];
        assert_eq!(anstream::adapter::strip_str(&formatted).to_string(), lines.join("\n"));
    }
}
