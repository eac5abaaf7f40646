//! Sends the rows of an import to the nodes in batches, and repeats those that fail temporarily.

use admin_api::{Call, Failure, FailureKind, ImportPlan, ImportRow};
use cluster_config::limits::{CALL_BYTES_MAX, IMPORT_ROWS_PER_CALL};
use futures::{StreamExt, stream};
use tokio::time::sleep;

use crate::admin_client::{AdminClient, CallError};
use crate::limits::{IMPORT_ATTEMPTS_MAX, IMPORT_RETRY_DELAY};
use crate::progress::Progress;

pub(super) type RowResult = Result<ImportPlan, Failure>;

/// Returns the result of each row, in order. Each node gets one batch at a time, so that all of them hash passwords.
pub(super) async fn send<C: Call<Reply = Vec<RowResult>>>(
    client: &AdminClient,
    (progress, activity): (&Progress, &str),
    rows: &[ImportRow],
    to_call: fn(Vec<ImportRow>) -> C,
) -> Result<Vec<RowResult>, CallError> {
    if rows.is_empty() {
        return Ok(Vec::new());
    }
    let batches = stream::iter(split(rows).into_iter().enumerate());
    let calls = batches.map(|(number, batch)| send_batch(client, number, batch, to_call));
    let mut replies = calls.buffered(client.config().nodes.len());
    let mut results = Vec::with_capacity(rows.len());
    progress.set_count(activity, 0, rows.len());
    while let Some(reply) = replies.next().await {
        results.extend(reply?);
        progress.set_count(activity, results.len(), rows.len());
    }
    Ok(results)
}

/// Splits the rows so that each batch fits into a call.
fn split(mut rows: &[ImportRow]) -> Vec<&[ImportRow]> {
    let mut batches = Vec::new();
    while !rows.is_empty() {
        let mut bytes = 0;
        let fitting = rows.iter().take(IMPORT_ROWS_PER_CALL).take_while(|row| {
            bytes += serde_json::to_vec(row).map_or(0, |json| json.len());
            bytes <= CALL_BYTES_MAX / 2
        });
        let (batch, rest) = rows.split_at(fitting.count().max(1));
        batches.push(batch);
        rows = rest;
    }
    batches
}

async fn send_batch<C: Call<Reply = Vec<RowResult>>>(
    client: &AdminClient,
    number: usize,
    batch: &[ImportRow],
    to_call: fn(Vec<ImportRow>) -> C,
) -> Result<Vec<RowResult>, CallError> {
    let (nodes, call) = (&client.config().nodes, to_call(batch.to_vec()));
    let is_final = |result: &RowResult| {
        result
            .as_ref()
            .err()
            .is_none_or(|failure| failure.kind == FailureKind::Refused)
    };
    let mut attempt = 1;
    loop {
        let order = nodes
            .iter()
            .cycle()
            .skip((number + attempt) % nodes.len())
            .take(nodes.len());
        let reply = client.call_in_order(order, &call).await;
        let is_done = match &reply {
            Ok(results) => results.iter().all(is_final),
            Err(CallError::Failed { failure }) => failure.kind == FailureKind::Refused,
            Err(_) => false,
        };
        if is_done || attempt == IMPORT_ATTEMPTS_MAX {
            return reply;
        }
        attempt += 1;
        sleep(IMPORT_RETRY_DELAY).await;
    }
}
