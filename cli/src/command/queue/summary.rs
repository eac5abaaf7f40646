//! `holdfast queue summary`.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::process::ExitCode;

use admin_api::{QueueFilter, QueueReason, QueueSum, SumBy, SumQueue};
use futures::{StreamExt, stream};

use super::scheduled::{self, Scope};
use crate::admin_client::AdminClient;
use crate::command::{Global, note, partial_results};
use crate::limits::{TERMINAL_QUEUE_ROWS_MAX, USAGE_CALL_CONCURRENCY};
use crate::output::{self, Cell, Rows};

/// See [`QueueSum::add_to`].
type Sums = BTreeMap<(String, QueueReason, String), QueueSum>;

pub(super) fn run(
    global: &Global,
    client: &AdminClient,
    filter: &QueueFilter,
    scope: Scope,
    by_sender: bool,
) -> anyhow::Result<ExitCode> {
    let (group_by, name) = if by_sender {
        (SumBy::Sender, "SENDER")
    } else {
        (SumBy::Domain, "DOMAIN")
    };
    let (mut sums, mut failure_status) = match scope {
        Scope::Scheduled => (BTreeMap::new(), None),
        Scope::Both | Scope::Queued => global.block_on(fetch_sums(client, filter, group_by))??,
    };
    if scope.has_scheduled_in_json(filter) || !global.json {
        let later = global.block_on(scheduled::fetch(client, filter, scope, true))??;
        failure_status = failure_status.or(later.failure_status);
        for row in later.rows {
            QueueSum::from_row(row, group_by).add_to(&mut sums);
        }
    }
    let mut sums: Vec<_> = sums.into_values().collect();
    sums.sort_by_key(|sum| Reverse(sum.deliveries));
    if global.json {
        output::json(&sums)?;
        return Ok(failure_status.unwrap_or(ExitCode::SUCCESS));
    }
    let rows_max = if output::is_terminal() {
        TERMINAL_QUEUE_ROWS_MAX
    } else {
        usize::MAX
    };
    let omitted = sums.split_off(rows_max.min(sums.len()));
    output::rows(&Rows {
        kind: None,
        header: &["WAITING", name, "REASON", "SINCE (UTC)", "LAST WORDS"],
        rows: &sums.into_iter().map(row).collect::<Vec<_>>(),
        empty_text: match scope {
            Scope::Scheduled => "nothing is scheduled",
            Scope::Both | Scope::Queued => "nothing is queued",
        },
    })?;
    if !omitted.is_empty() {
        let deliveries: u64 = omitted.iter().map(|sum| sum.deliveries).sum();
        note(&format!(
            "{deliveries} more are queued, in {} lines that are shown only in a pipe",
            omitted.len()
        ));
    }
    Ok(failure_status.unwrap_or(ExitCode::SUCCESS))
}

/// Fetches the queue totals of all groups.
async fn fetch_sums(
    client: &AdminClient,
    filter: &QueueFilter,
    group_by: SumBy,
) -> anyhow::Result<(Sums, Option<ExitCode>)> {
    let query_group = async |group| {
        let filter = filter.clone();
        client
            .call_any(&SumQueue {
                group,
                filter,
                by: group_by,
            })
            .await
    };
    let answers = stream::iter(super::groups::with_mail(client, false).await?).map(query_group);
    let mut answers: Vec<_> = answers.buffered(USAGE_CALL_CONCURRENCY).collect().await;
    // The groups that were not asked are empty, so even a failure of all others is a partial result.
    answers.push(Ok(Vec::new()));
    let (replies, failure_status) = partial_results::replies(answers)?;
    let mut sums = BTreeMap::new();
    replies.into_iter().flatten().for_each(|sum| sum.add_to(&mut sums));
    Ok((sums, failure_status))
}

fn row(sum: QueueSum) -> Vec<Cell> {
    let fields = [
        sum.deliveries.to_string(),
        if sum.name.is_empty() { "<>".to_owned() } else { sum.name },
        sum.reason.to_string(),
        output::time(sum.oldest_ms),
        sum.last.unwrap_or_default(),
    ];
    fields.map(Cell::from).into()
}
