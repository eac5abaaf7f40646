//! `holdfast queue retry`, `hold`, `release`, `bounce` and `remove`.

use std::collections::BTreeSet;
use std::process::ExitCode;

use admin_api::{ChangeQueue, QueueAction, QueueChanged, QueueFilter, QueueReason};
use anyhow::ensure;

use super::NO_SUCH_MAIL;
use super::list::{Listing, fetch};
use crate::admin_client::AdminClient;
use crate::command::{Global, note, partial_results};
use crate::exit::NEEDS_ATTENTION;
use crate::output;

pub(super) fn run(
    global: &Global,
    client: &AdminClient,
    action: QueueAction,
    filter: &QueueFilter,
    redirect: Option<&str>,
) -> anyhow::Result<ExitCode> {
    let Listing {
        rows,
        truncated_groups: truncated,
        ..
    } = global.block_on(fetch(client, filter, false))??;
    // Skip groups without matching mail: a group without a majority would fail the call, although it has nothing to do.
    let groups = rows.iter().map(|row| row.group).chain(truncated).collect();
    let (totals, failure_status) = global.block_on(apply_to_groups(client, groups, action, filter, redirect))??;
    let is_unchanged = failure_status.is_none() && totals == QueueChanged::default();
    if let Some(row) = rows.iter().find(|row| is_unchanged && !applies(action, row.reason())) {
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

/// Whether an action affects mail that is queued for this reason.
fn applies(action: QueueAction, reason: QueueReason) -> bool {
    let is_held = matches!(
        reason,
        QueueReason::Allowance | QueueReason::Held | QueueReason::Restored
    );
    match action {
        _ if reason == QueueReason::Undeliverable => matches!(action, QueueAction::Release | QueueAction::Remove),
        QueueAction::Retry => !is_held,
        QueueAction::Hold => matches!(reason, QueueReason::New | QueueReason::Deferred),
        QueueAction::Release => is_held,
        QueueAction::Bounce | QueueAction::Remove => true,
    }
}

async fn apply_to_groups(
    client: &AdminClient,
    groups: BTreeSet<u32>,
    action: QueueAction,
    filter: &QueueFilter,
    redirect: Option<&str>,
) -> anyhow::Result<(QueueChanged, Option<ExitCode>)> {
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
    let mut totals = QueueChanged::default();
    let (replies, failure_status) = partial_results::replies(answers)?;
    replies.into_iter().for_each(|reply| totals.add(reply));
    Ok((totals, failure_status))
}

fn summary(totals: &QueueChanged) -> String {
    let counts = [
        (totals.delivered, "delivered"),
        (totals.due, "due now: holdfast trace shows what the other sites say"),
        (totals.held, "held"),
        (totals.removed, "removed with a notice to the sender or the postmaster"),
        (totals.dropped, "removed without a notice"),
        (totals.waiting, "still waiting: holdfast queue shows for what"),
    ];
    let counts = counts.iter().filter(|(count, _)| *count > 0);
    let parts: Vec<_> = counts.map(|(count, what)| format!("{count} {what}")).collect();
    match parts.is_empty() {
        true => "no waiting mail was found".to_owned(),
        false => parts.join(", "),
    }
}
