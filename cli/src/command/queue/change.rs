//! `holdfast queue retry`, `hold`, `release`, `bounce` and `remove`.

use std::collections::BTreeSet;
use std::process::ExitCode;

use admin_api::{ChangeQueue, ChangeScheduled, QueueAction, QueueChanged, QueueFilter, QueueReason, QueueRow};
use anyhow::ensure;

use super::NO_SUCH_MAIL;
use super::list::{Listing, fetch};
use super::scheduled::{self, ScheduledMail, Scope};
use crate::admin_client::{AdminClient, CallError};
use crate::command::{Global, note, partial_results};
use crate::exit::NEEDS_ATTENTION;
use crate::output;

pub(super) fn run(
    global: &Global,
    client: &AdminClient,
    action: QueueAction,
    filter: &QueueFilter,
    scope: Scope,
    redirect: Option<&str>,
) -> anyhow::Result<ExitCode> {
    let changes_scheduled = !matches!(action, QueueAction::Retry | QueueAction::Bounce);
    let later = match scope {
        Scope::Queued if !changes_scheduled => ScheduledMail::default(),
        _ => global.block_on(scheduled::fetch(client, filter, scope, false))??,
    };
    let Listing {
        mut rows,
        truncated_groups: truncated,
        ..
    } = global.block_on(fetch(client, filter, scope, false))??;
    // Skip groups without matching mail: a group without a majority would fail the call, although it has nothing to do.
    let mut groups: BTreeSet<u32> = rows.iter().map(|row| row.group).chain(truncated).collect();
    let mut answers = Vec::new();
    if scope == Scope::Queued {
        if later.rows.iter().any(|row| applies(action, row)) {
            note("scheduled mail matches too, and is not changed: add --scheduled to change it");
        }
    } else if changes_scheduled {
        let scheduled_groups = BTreeSet::from_iter(later.rows.iter().map(|row| row.group));
        answers = global.block_on(change_scheduled(client, &scheduled_groups, action, filter))?;
        // A message may have moved into its group's queue since the listing.
        groups.extend(scheduled_groups.into_iter().filter(|_| scope == Scope::Both));
    } else if action == QueueAction::Bounce && !later.rows.is_empty() {
        note("scheduled mail is not bounced: holdfast queue remove cancels it");
    }
    rows.extend(later.rows.into_iter().filter(|_| scope != Scope::Queued));
    answers.extend(global.block_on(change_queues(client, groups, action, filter, redirect))?);
    let (replies, failure_status) = partial_results::replies(answers)?;
    let left_out_status = (later.needs_upgrade && changes_scheduled).then(|| NEEDS_ATTENTION.into());
    let failure_status = failure_status.or(later.failure_status).or(left_out_status);
    let mut totals = QueueChanged::default();
    replies.into_iter().for_each(|reply| totals.add(reply));
    let is_unchanged = failure_status.is_none() && totals == QueueChanged::default();
    if let Some(row) = rows.iter().find(|row| is_unchanged && !applies(action, row)) {
        let text = format!("nothing is changed: {} waits for the reason {}", row.id, row.reason());
        return global.report_done(&text, &totals).map(|()| ExitCode::SUCCESS);
    }
    ensure!(!is_unchanged || *filter == QueueFilter::default(), "{NO_SUCH_MAIL}");
    for problem in BTreeSet::from_iter(&totals.troubles) {
        note(&output::escaped(problem));
    }
    global.report_done(&summary(&totals), &totals)?;
    Ok(failure_status.unwrap_or(if totals.waiting > 0 {
        NEEDS_ATTENTION.into()
    } else {
        ExitCode::SUCCESS
    }))
}

/// Whether an action affects this delivery.
fn applies(action: QueueAction, row: &QueueRow) -> bool {
    let reason = row.reason();
    let is_held = matches!(
        reason,
        QueueReason::Allowance | QueueReason::Held | QueueReason::Restored | QueueReason::Password
    );
    match action {
        _ if reason == QueueReason::Undeliverable => matches!(action, QueueAction::Release | QueueAction::Remove),
        QueueAction::Retry | QueueAction::Bounce if row.send_at_ms.is_some() => false,
        QueueAction::Retry => !is_held,
        QueueAction::Hold => matches!(
            reason,
            QueueReason::New | QueueReason::Deferred | QueueReason::Scheduled
        ),
        QueueAction::Release => is_held,
        QueueAction::Bounce | QueueAction::Remove => true,
    }
}

async fn change_scheduled(
    client: &AdminClient,
    groups: &BTreeSet<u32>,
    action: QueueAction,
    filter: &QueueFilter,
) -> Vec<Result<QueueChanged, CallError>> {
    let mut answers = Vec::new();
    for &group in groups {
        let filter = filter.clone();
        answers.push(client.call_any(&ChangeScheduled { group, action, filter }).await);
    }
    answers
}

async fn change_queues(
    client: &AdminClient,
    groups: BTreeSet<u32>,
    action: QueueAction,
    filter: &QueueFilter,
    redirect: Option<&str>,
) -> Vec<Result<QueueChanged, CallError>> {
    let mut answers = Vec::new();
    for group in groups {
        let (filter, redirect) = (filter.clone(), redirect.map(str::to_owned));
        answers.push(
            client
                .call_any(&ChangeQueue {
                    group,
                    action,
                    filter,
                    redirect,
                })
                .await,
        );
    }
    answers
}

fn summary(totals: &QueueChanged) -> String {
    let counts = [
        (totals.delivered, "delivered"),
        (totals.due, "due now: holdfast trace shows what the other sites say"),
        (totals.scheduled, "scheduled again"),
        (totals.held, "held"),
        (totals.removed, "removed with a notice to the sender or the postmaster"),
        (totals.dropped, "removed without a notice"),
        (totals.waiting, "still waiting: holdfast queue shows for what"),
    ];
    let counts = counts.iter().filter(|(count, _)| *count > 0);
    let parts: Vec<_> = counts.map(|(count, what)| format!("{count} {what}")).collect();
    if parts.is_empty() {
        "no waiting mail was found".to_owned()
    } else {
        parts.join(", ")
    }
}
