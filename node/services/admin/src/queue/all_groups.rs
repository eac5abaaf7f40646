//! Searches and changes the queues of all groups in one call.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use admin_api::{
    ChangeQueue, ChangeQueues, FindQueued, FoundQueued, QueueChanged, QueueRow, QueueSum, SumBy, TraceFilter,
};
use futures::{FutureExt, StreamExt, stream};
use mail_model::GroupId;
use mailstore::StoreError;
use tokio::time::{Instant, timeout_at};

use super::scan::Scan;
use super::survey::groups_with_mail;
use crate::CallContext;
use crate::failure::ApiError;
use crate::limits::{ACCOUNT_QUEUE_SEARCH_CONCURRENCY, QUEUE_ROWS_MAX, QUEUE_SEARCH_TIMEOUT};

pub(crate) async fn find(node: CallContext, call: FindQueued) -> Result<FoundQueued, ApiError> {
    let groups = groups_with_mail(&node.meter.reports, &node.store).await;
    let (node, call, deadline) = (&node, &call, Instant::now() + QUEUE_SEARCH_TIMEOUT);
    let searches = Vec::from_iter(
        groups
            .into_iter()
            .map(|group| async move { (group, timeout_at(deadline, search_group(node, call, group)).await) }.boxed()),
    );
    let mut results = stream::iter(searches).buffer_unordered(ACCOUNT_QUEUE_SEARCH_CONCURRENCY);
    let (mut rows, mut sums, mut unread_groups) = (Vec::new(), BTreeMap::new(), Vec::new());
    while let Some((group, result)) = results.next().await {
        let Ok(Ok((group_rows, group_sums))) = result else {
            unread_groups.push(group.0);
            continue;
        };
        rows.extend(group_rows);
        keep_oldest(&mut rows, call);
        group_sums.into_iter().for_each(|sum| sum.add_to(&mut sums));
    }
    let mut sums = Vec::from_iter(sums.into_values());
    sums.sort_by_key(|sum| Reverse(sum.deliveries));
    unread_groups.sort_unstable();
    Ok(FoundQueued {
        rows,
        sums,
        unread_groups,
    })
}

fn keep_oldest(rows: &mut Vec<QueueRow>, call: &FindQueued) {
    rows.sort_by_key(|row| row.queued_ms);
    rows.truncate(call.limit.min(QUEUE_ROWS_MAX));
}

async fn search_group(
    node: &CallContext,
    call: &FindQueued,
    group: GroupId,
) -> Result<(Vec<QueueRow>, Vec<QueueSum>), StoreError> {
    let mut scan = Scan::new(&node.store, &node.directory, group).for_filter(&call.filter);
    let (mut rows, mut sums) = (Vec::new(), BTreeMap::new());
    while let Some(page) = scan.next().await? {
        for row in page
            .into_iter()
            .filter(|row| call.filter.selects(row) && has_text(row, call))
        {
            QueueSum::from_row(row.clone(), SumBy::Domain).add_to(&mut sums);
            rows.push(row);
        }
        keep_oldest(&mut rows, call);
    }
    Ok((rows, sums.into_values().collect()))
}

fn has_text(row: &QueueRow, call: &FindQueued) -> bool {
    let Some(text) = &call.text else { return true };
    let mut fields = [&row.id, &row.sender, &row.recipient]
        .into_iter()
        .chain(&row.message_id);
    fields.any(|field| TraceFilter::contains(field, text))
}

/// A group that fails does not stop the others, and is named among the troubles.
pub(crate) async fn change(node: CallContext, call: ChangeQueues) -> Result<QueueChanged, ApiError> {
    let delivery = &node.delivery;
    let groups = groups_with_mail(&node.meter.reports, &node.store).await;
    let changes = Vec::from_iter(groups.into_iter().map(|group| {
        let call = ChangeQueue {
            group: group.0,
            action: call.action,
            filter: call.filter.clone(),
            redirect: None,
        };
        async move { (group, super::change_all(delivery, &call).await) }.boxed()
    }));
    let mut results = stream::iter(changes).buffer_unordered(ACCOUNT_QUEUE_SEARCH_CONCURRENCY);
    let mut total = QueueChanged::default();
    while let Some((group, result)) = results.next().await {
        match result {
            Ok(changed) => total.add(changed),
            Err(error) => total.troubles.push(format!("group {}: {error}", group.0)),
        }
    }
    Ok(total)
}
