//! Searches the delivery logs of all nodes.

use admin_api::{Call, Trace, TraceCluster, TraceFilter, TraceRow};

use super::Shown;
use super::form::{Field, Form};
use super::view::{Cell, Note, Page, Part, Section, Tone};
use super::visit::{Fault, Visit};
use crate::limits::CONSOLE_ROWS_MAX;

const FIELDS: &[Field] = &[
    Field::text("q", "Message-ID or address"),
    Field::text("from", "Sender"),
    Field::text("to", "Recipient"),
    Field::date("since", "Since"),
    Field::choice(
        "outcome",
        "Result",
        &[
            ("", "Any"),
            ("arrived", "Arrived"),
            ("problems", "Refused, delayed or failed"),
        ],
    ),
];

pub(super) async fn show(visit: Visit) -> Shown {
    if !visit.allows(&Trace::INFO) {
        return Err(Fault::forbidden());
    }
    let form = Form {
        submit: "Search",
        ..Form::filter("/trace", &visit.input, &[], FIELDS)
    };
    let page = Page::new("Trace")
        .subtitle("What has become of a message, from the delivery logs of all nodes.")
        .with(Section::plain().with(form));
    if !FIELDS.iter().any(|field| visit.input.has(field.name)) {
        let text = "Fill in at least one field. Each search is recorded in the audit log.";
        return Ok(page.with(Section::plain().with(Part::hint(text))));
    }
    let outcomes: &[&str] = match visit.input.text("outcome") {
        "arrived" => &["accepted", "sent"],
        "problems" => &["refused", "deferred", "failed", "expired"],
        _ => &[],
    };
    let filter = TraceFilter {
        since_ms: visit.input.time_ms("since")?,
        before_ms: None,
        outcomes: outcomes.iter().map(ToString::to_string).collect(),
        sender: visit.input.optional("from"),
        recipient: visit.input.optional("to"),
    };
    let text = visit.input.text("q").trim_matches(['<', '>']);
    Ok(page.with(results(&visit, text, filter).await))
}

/// The mail with a Message-ID or a part of an address.
pub(super) async fn matching(visit: &Visit, text: &str) -> Section {
    results(visit, text, TraceFilter::default()).await
}

async fn results(visit: &Visit, text: &str, filter: TraceFilter) -> Section {
    let call = TraceCluster(Trace {
        text: text.to_owned(),
        limit: CONSOLE_ROWS_MAX + 1,
        filter,
    });
    let section = Section::new("Mail in the delivery log");
    let trace = match visit.call(&call).await {
        Ok(trace) => trace,
        Err(fault) => return section.with(fault.note()),
    };
    let begins_ms = trace.log_starts.iter().map(|start| start.time_ms).max();
    let incomplete = match (trace.records.len() > CONSOLE_ROWS_MAX, trace.partly_read.is_empty()) {
        (true, _) => Some(format!("These are the latest {CONSOLE_ROWS_MAX} results")),
        (false, false) => Some("The search has stopped before the oldest records".to_owned()),
        (false, true) => None,
    };
    let since = begins_ms.map(|time_ms| format!(" since {}", visit.time(time_ms)));
    let if_empty = format!(
        "No such mail has reached the nodes that answered{}. If somebody has sent it, their server still has it, or has told them why not.",
        since.unwrap_or_default()
    );
    let rows = trace
        .records
        .into_iter()
        .rev()
        .take(CONSOLE_ROWS_MAX)
        .map(|record| row(visit, record));
    section
        .with_all(Section::unanswered(&trace.unanswered).parts)
        .with(Part::table(&["Time", "From", "To", "Result"], rows, &if_empty))
        .with_all(incomplete.map(|text| Note::new(Tone::Plain, &text, "Narrow the search to see others.")))
}

fn row(visit: &Visit, record: TraceRow) -> Vec<Cell> {
    let result = match record.outcome.as_str() {
        "accepted" => Tone::Good.cell("Accepted"),
        "sent" => Tone::Good.cell("Sent"),
        "deferred" => Tone::Warning.cell("Delayed"),
        "refused" => Tone::Bad.cell("Refused"),
        "failed" => Tone::Bad.cell("Failed"),
        "expired" => Tone::Bad.cell("Given up"),
        other => other.into(),
    };
    let details = [
        Some(record.detail_by_name.unwrap_or(record.detail)),
        record.filtered.map(|text| format!("Filters: {text}")),
        record.screened.map(|text| format!("Checks: {text}")),
    ];
    let sender = if record.sender.is_empty() {
        "(a bounce or an automatic reply)"
    } else {
        &record.sender
    };
    vec![
        visit.time_cell(record.time_ms).detail(&format!("at {}", record.node)),
        Cell::from(sender).detail(&record.message_id.unwrap_or_default()),
        record.recipient.into(),
        result.detail(&Vec::from_iter(details.into_iter().flatten()).join(". ")),
    ]
}
