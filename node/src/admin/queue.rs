//! Lists, retries and removes what waits in the queue of a mail group.

use cluster_config::admin::{ChangeQueue, ListQueue, Page, QueueChanged, QueueRow};
use mail_model::GroupId;
use mailstore::front::QueuedDelivery;
use mailstore::{Mailstore, StoreError};

use super::Node;
use super::failure::Fail;
use crate::delivery::QueueWorker;
use crate::limits::QUEUE_ROWS_MAX;

pub(super) async fn list(node: Node, call: ListQueue) -> Result<Page<QueueRow>, Fail> {
    Ok(queue_page(&node.services.store, mail_group(call.group)?).await?)
}

/// The first deliveries that wait in a mail group, the soonest first.
pub(crate) async fn queue_page(store: &Mailstore, group: GroupId) -> Result<Page<QueueRow>, StoreError> {
    let mut waiting: Vec<QueuedDelivery> = Vec::new();
    while waiting.len() <= QUEUE_ROWS_MAX {
        let page = store.queued(group, u64::MAX, waiting.last()).await?;
        if page.is_empty() {
            break;
        }
        waiting.extend(page);
    }
    let more = waiting.len() > QUEUE_ROWS_MAX;
    let rows = waiting
        .iter()
        .take(QUEUE_ROWS_MAX)
        .map(|delivery| row(group.0, delivery));
    Ok(Page {
        rows: rows.collect(),
        more,
    })
}

pub(super) async fn change(node: Node, call: ChangeQueue) -> Result<QueueChanged, Fail> {
    let (group, action) = (mail_group(call.group)?, call.action);
    let worker = QueueWorker::new(&node.services);
    let changed = Box::pin(worker.change(group, action, &call.filter)).await?;
    let QueueChanged { delivered, removed, .. } = changed;
    tracing::info!(%group, ?action, delivered, removed, "queue changed");
    Ok(changed)
}

/// The group with this number, unless it is the system group.
pub(super) fn mail_group(number: u32) -> Result<GroupId, Fail> {
    match GroupId(number) {
        GroupId::SYSTEM => Err(Fail::refused("the system group holds no mail")),
        group => Ok(group),
    }
}

fn row(group: u32, delivery: &QueuedDelivery) -> QueueRow {
    let row = delivery.row();
    QueueRow {
        id: delivery.id_text(),
        sender: row.sender.clone(),
        recipient: row.recipient.clone(),
        message_id: row.message_id.clone(),
        group,
        target: row.group.0,
        queued_ms: row.queued_ms,
        attempts: row.attempts,
        next_ms: row.next_ms,
        is_full: row.heeds_quota,
    }
}
