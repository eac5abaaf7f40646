//! `holdfast queue list` and `queue show`.

use std::pin::pin;
use std::process::ExitCode;

use admin_api::{ListQueue, QueueFilter, QueueReason, QueueRow};
use anyhow::ensure;
use futures::{StreamExt, TryStreamExt, stream};

use super::NO_SUCH_MAIL;
use super::scheduled::{self, ScheduledMail, Scope};
use crate::admin_client::AdminClient;
use crate::command::{Global, note};
use crate::limits::{TERMINAL_QUEUE_ROWS_MAX, USAGE_CALL_CONCURRENCY};
use crate::output::{self, Cell, Rows};

/// The queued mail that a filter selects.
#[derive(Default)]
pub(super) struct Listing {
    /// The selected deliveries, oldest first.
    pub(super) rows: Vec<QueueRow>,
    /// The groups that may have more queued mail.
    pub(super) truncated_groups: Vec<u32>,
    /// The total number of undeliverable messages, including those that the filter does not select.
    undeliverable: u64,
}

pub(super) fn list(
    global: &Global,
    client: &AdminClient,
    filter: &QueueFilter,
    scope: Scope,
    all: bool,
) -> anyhow::Result<ExitCode> {
    let Listing {
        mut rows,
        truncated_groups: truncated,
        undeliverable,
    } = global.block_on(fetch(client, filter, scope, all))??;
    let is_shown = scope.has_scheduled_in_json(filter) || (scope == Scope::Both && !global.json);
    let mut later = if scope == Scope::Queued && global.json {
        ScheduledMail::default()
    } else {
        global.block_on(scheduled::fetch(client, filter, scope, all && is_shown))??
    };
    if is_shown {
        rows.append(&mut later.rows);
    }
    let is_truncated = output::is_terminal() && !global.json && !all && rows.len() > TERMINAL_QUEUE_ROWS_MAX;
    if is_truncated {
        rows.truncate(TERMINAL_QUEUE_ROWS_MAX);
    }
    if global.json {
        output::json(&rows)?;
    } else {
        let row = if output::is_terminal() {
            terminal_row
        } else {
            script_row
        };
        output::rows(&Rows {
            kind: None,
            header: &["QUEUED (UTC)", "ID", "FROM", "TO", "REASON", "NEXT (UTC)"],
            rows: &rows.iter().map(row).collect::<Vec<_>>(),
            empty_text: match scope {
                Scope::Scheduled => "nothing is scheduled",
                Scope::Both | Scope::Queued => "nothing is queued",
            },
        })?;
    }
    if is_truncated || !truncated.is_empty() || (is_shown && later.is_truncated) {
        note("more mail is queued: holdfast queue summary counts it, and holdfast queue list --all lists it");
    }
    if !later.rows.is_empty() {
        note("scheduled mail waits too: holdfast queue list --scheduled lists it");
    }
    if undeliverable > 0 && !global.json && !filter.includes_undeliverable() {
        note("undeliverable mail is kept: holdfast queue list --reason undeliverable lists it");
    }
    Ok(later.failure_status.filter(|_| is_shown).unwrap_or(ExitCode::SUCCESS))
}

pub(super) fn show(global: &Global, client: &AdminClient, filter: &QueueFilter) -> anyhow::Result<ExitCode> {
    let rows = match Scope::of(filter, false) {
        Scope::Scheduled => {
            global
                .block_on(scheduled::fetch(client, filter, Scope::Scheduled, true))??
                .rows
        }
        scope => global.block_on(fetch(client, filter, scope, true))??.rows,
    };
    ensure!(!rows.is_empty(), "{NO_SUCH_MAIL}");
    if global.json {
        return output::json(&rows).map(|()| ExitCode::SUCCESS);
    }
    let mut fields = Vec::new();
    for message in rows.chunk_by(|one, next| one.id == next.id) {
        let first = &message[0];
        fields.extend([
            ("id", Some(first.id.clone())),
            ("Message-ID", first.message_id.as_ref().map(|id| format!("<{id}>"))),
            ("queued (UTC)", Some(output::time(first.queued_ms))),
            ("scheduled for (UTC)", first.send_at_ms.map(output::time)),
            ("from", Some(format!("<{}>", first.sender))),
            ("charged to", message.iter().find_map(|row| row.charged_to.clone())),
        ]);
        for row in message {
            let (to, reason, attempts) = (&row.recipient, row.reason(), row.attempts);
            fields.extend([
                ("to", Some(format!("<{to}>"))),
                (
                    "  forwarded from",
                    row.original_recipient.as_ref().map(|to| format!("<{to}>")),
                ),
                ("  reason", Some(format!("{reason}, in group {}", row.group))),
                ("  attempts", Some(attempts.to_string())),
                ("  last", row.last.clone()),
                (
                    "  next (UTC)",
                    Some(format_next_attempt(row)).filter(|next| !next.is_empty()),
                ),
                ("  expires (UTC)", row.expires_ms.map(output::time)),
            ]);
        }
    }
    let fields = fields
        .into_iter()
        .filter_map(|(name, value)| Some(vec![name.into(), value?.into()]));
    output::rows(&Rows {
        kind: None,
        header: &["FIELD", "VALUE"],
        rows: &fields.collect::<Vec<_>>(),
        empty_text: "",
    })?;
    Ok(ExitCode::SUCCESS)
}

/// Fetches the queued mail that `filter` selects. Without `all`, fetches only one page per group.
pub(super) async fn fetch(
    client: &AdminClient,
    filter: &QueueFilter,
    scope: Scope,
    all: bool,
) -> anyhow::Result<Listing> {
    if scope == Scope::Scheduled {
        return Ok(Listing::default());
    }
    let fetch_group = async |group| {
        let (filter, after) = (filter.clone(), None);
        let (mut call, mut rows) = (ListQueue { group, filter, after }, Vec::new());
        loop {
            let mut page = client.call_any(&call).await?;
            rows.append(&mut page.rows);
            call.after = page.next.take().filter(|_| all);
            if call.after.is_none() {
                return anyhow::Ok((group, rows, page));
            }
        }
    };
    let groups = stream::iter(super::groups::with_mail(client, false).await?);
    let mut answers = pin!(groups.map(fetch_group).buffered(USAGE_CALL_CONCURRENCY));
    let (mut rows, mut truncated, mut undeliverable) = (Vec::new(), Vec::new(), 0);
    while let Some((group, group_rows, last_page)) = answers.try_next().await? {
        rows.extend(group_rows);
        truncated.extend(last_page.more.then_some(group));
        undeliverable += last_page.undeliverable;
    }
    // An older node ignores the filter.
    rows.retain(|row| filter.selects(row));
    rows.sort_by(|left, right| (left.queued_ms, &left.id).cmp(&(right.queued_ms, &right.id)));
    Ok(Listing {
        rows,
        truncated_groups: truncated,
        undeliverable,
    })
}

fn format_next_attempt(row: &QueueRow) -> String {
    match row.next_ms {
        0 => String::new(),
        ms => output::time(ms),
    }
}

fn terminal_row(row: &QueueRow) -> Vec<Cell> {
    let fields = [
        output::time(row.queued_ms),
        row.id.clone(),
        format!("<{}>", row.sender),
        format!("<{}>", row.recipient),
        row.reason().to_string(),
        format_next_attempt(row),
    ];
    fields.map(Cell::from).into()
}

/// Scripts depend on these columns, and on the two reason texts for local mail.
fn script_row(row: &QueueRow) -> Vec<Cell> {
    let fields = [
        output::time(row.queued_ms),
        row.id.clone(),
        format!("<{}>", row.sender),
        format!("<{}>", row.recipient),
        row.group.to_string(),
        row.target.to_string(),
        match row.reason() {
            QueueReason::Full => "room".to_owned(),
            QueueReason::Group => "the group".to_owned(),
            reason => reason.to_string(),
        },
        row.attempts.to_string(),
        format_next_attempt(row),
    ];
    fields.into_iter().chain(row.last.clone()).map(Cell::from).collect()
}
