//! `holdfast queue summary`.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::process::ExitCode;

use cluster_config::admin::{QueueFilter, QueueSum, SumBy, SumQueue};
use futures::{StreamExt, stream};

use crate::admin_client::AdminClient;
use crate::command::{Global, check, note, partial_results};
use crate::limits::{QUEUE_ROWS_SHOWN, USAGE_CALLS_AT_ONCE};
use crate::output::{self, Cell, Rows};

pub(super) fn run(
    global: &Global,
    client: &AdminClient,
    filter: &QueueFilter,
    by_sender: bool,
) -> anyhow::Result<ExitCode> {
    let (by, name) = match by_sender {
        true => (SumBy::Sender, "SENDER"),
        false => (SumBy::Domain, "DOMAIN"),
    };
    let (mut sums, failed) = global.block_on(count(client, filter, by))??;
    if global.json {
        output::json(&sums)?;
        return Ok(failed.unwrap_or(ExitCode::SUCCESS));
    }
    let shown = if output::is_terminal() {
        QUEUE_ROWS_SHOWN
    } else {
        usize::MAX
    };
    let rest = sums.split_off(shown.min(sums.len()));
    output::rows(&Rows {
        kind: None,
        header: &["WAITING", name, "REASON", "SINCE (UTC)", "LAST WORDS"],
        rows: &sums.into_iter().map(row).collect::<Vec<_>>(),
        empty_text: "nothing waits",
    })?;
    if !rest.is_empty() {
        let deliveries: u64 = rest.iter().map(|sum| sum.deliveries).sum();
        note(&format!(
            "{deliveries} more are queued, in {} lines that are shown only in a pipe",
            rest.len()
        ));
    }
    Ok(failed.unwrap_or(ExitCode::SUCCESS))
}

/// Fetches the queue totals of all groups, the largest first.
async fn count(
    client: &AdminClient,
    filter: &QueueFilter,
    by: SumBy,
) -> anyhow::Result<(Vec<QueueSum>, Option<ExitCode>)> {
    let ask = async |group| {
        let filter = filter.clone();
        client.call_any(&SumQueue { group, filter, by }).await
    };
    let answers = stream::iter(check::mail_groups(client).await?).map(ask);
    let (replies, failed) = partial_results::replies(answers.buffered(USAGE_CALLS_AT_ONCE).collect().await)?;
    let mut sums = BTreeMap::new();
    replies.into_iter().flatten().for_each(|sum| sum.add_to(&mut sums));
    let mut sums: Vec<_> = sums.into_values().collect();
    sums.sort_by_key(|sum| Reverse(sum.deliveries));
    Ok((sums, failed))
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
