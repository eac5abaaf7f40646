//! Sends the rows of an import to the nodes in batches, and repeats those that fail temporarily.

use std::borrow::Borrow;

use admin_api::{Call, Failure, FailureKind, ImportPlan, ImportRow};
use cluster_config::limits::{
    CALL_BYTES_MAX, IMPORT_LARGE_CALL_BYTES_MAX, IMPORT_ROWS_PER_CALL, IMPORT_ROWS_PER_SMALL_CALL,
};
use futures::{StreamExt, stream};
use mail_model::Level;
use tokio::time::sleep;

use crate::admin_client::{AdminClient, CallError};
use crate::command::level;
use crate::limits::{IMPORT_ATTEMPTS_MAX, IMPORT_CALLS_PER_NODE, IMPORT_RETRY_DELAY};
use crate::progress::Progress;

pub(super) type RowResult = Result<ImportPlan, Failure>;

/// Returns the result of each row, in order. All nodes get batches. With passwords to hash, each gets one at a time.
pub(super) async fn send<C: Call<Reply = Vec<RowResult>>>(
    client: &AdminClient,
    (progress, activity): (&Progress, &str),
    rows: &[impl Borrow<ImportRow>],
    to_call: fn(Vec<ImportRow>) -> C,
) -> Result<Vec<RowResult>, CallError> {
    if rows.is_empty() {
        return Ok(Vec::new());
    }
    let has_passwords = rows
        .iter()
        .any(|row| Borrow::<ImportRow>::borrow(row).password.is_some());
    let calls_per_node = if has_passwords { 1 } else { IMPORT_CALLS_PER_NODE };
    let allows_large_calls = rows.len() > IMPORT_ROWS_PER_SMALL_CALL
        && !has_passwords
        && !client.has_token()
        && matches!(level::has_reached(client, Level::ACCOUNT_BATCHES).await, Ok(true));
    let chunks = rows.chunks(if allows_large_calls {
        IMPORT_ROWS_PER_CALL
    } else {
        IMPORT_ROWS_PER_SMALL_CALL
    });
    let batches = stream::iter(chunks.flat_map(split).enumerate());
    let calls = batches.map(|(number, batch)| send_batch(client, number, to_call(batch)));
    let mut replies = calls.buffered(calls_per_node * client.config().nodes.len());
    let mut results = Vec::with_capacity(rows.len());
    progress.set_count(activity, 0, rows.len());
    while let Some(reply) = replies.next().await {
        results.extend(reply?);
        progress.set_count(activity, results.len(), rows.len());
    }
    Ok(results)
}

/// Copies the rows into batches that each fit into a call.
fn split<R: Borrow<ImportRow>>(rows: &[R]) -> Vec<Vec<ImportRow>> {
    let (mut batches, mut batch, mut bytes) = (Vec::new(), Vec::new(), 0);
    for row in rows {
        let row: &ImportRow = row.borrow();
        let row_bytes = serde_json::to_vec(row).map_or(0, |json| json.len());
        let bytes_max = if batch.len() < IMPORT_ROWS_PER_SMALL_CALL {
            CALL_BYTES_MAX / 2
        } else {
            IMPORT_LARGE_CALL_BYTES_MAX
        };
        if bytes + row_bytes > bytes_max && !batch.is_empty() {
            batches.push(std::mem::take(&mut batch));
            bytes = 0;
        }
        bytes += row_bytes;
        batch.push(row.clone());
    }
    batches.push(batch);
    batches
}

async fn send_batch<C: Call<Reply = Vec<RowResult>>>(
    client: &AdminClient,
    number: usize,
    call: C,
) -> Result<Vec<RowResult>, CallError> {
    let nodes = &client.config().nodes;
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
