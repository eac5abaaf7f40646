//! Lists, counts and changes the queued mail of a group: first local deliveries, then outbound mail, then undeliverable mail.
//! Scheduled mail has calls of its own, so that those of older tools never touch it.

pub(crate) mod all_groups;
mod change;
pub mod held;
pub mod of_account;
mod page_end;
mod rows;
pub mod scan;
pub mod scheduled;
pub mod survey;
mod undeliverable;

use std::collections::BTreeMap;

use admin_api::{
    ChangeQueue, ListQueue, QueueAction, QueueChanged, QueueFilter, QueuePage, QueueReason, QueueSum, SumBy, SumQueue,
};
use cluster_directory::Directory;
use delivery::{DeliveryContext, QueueWorker};
use mail_model::GroupId;
use mailstore::{Mailstore, StoreError};

pub use self::held::{HeldMail, HeldMailMonitor};
use self::scan::Scan;
pub use self::survey::groups_with_mail;
use super::failure::ApiError;
use super::{CallContext, groups};
use crate::limits::QUEUE_ROWS_MAX;

pub(super) async fn list(node: CallContext, call: ListQueue) -> Result<QueuePage, ApiError> {
    groups::ensure_exists(&node, call.group).await?;
    page(&node.delivery, call).await
}

/// One page of the queue of one group.
pub async fn page(context: &DeliveryContext, call: ListQueue) -> Result<QueuePage, ApiError> {
    let group = mail_group(call.group)?;
    let mut scan = Scan::new(&context.store, &context.directory, group).for_filter(&call.filter);
    if let Some(after) = &call.after {
        scan.resume_from(after)
            .ok_or_else(|| ApiError::refused("no page of this queue ends there"))?;
    }
    let mut page = QueuePage {
        undeliverable: context.store.outbound(group).undeliverable_total().await?.messages,
        ..QueuePage::default()
    };
    while let Some(rows) = scan.next().await? {
        page.rows
            .extend(rows.into_iter().filter(|row| call.filter.selects(row)));
        if page.rows.len() >= QUEUE_ROWS_MAX {
            let next = scan.cursor();
            page.more = scan.next().await?.is_some();
            page.next = page.more.then_some(next);
            break;
        }
    }
    Ok(page)
}

pub(super) async fn sum(node: CallContext, call: SumQueue) -> Result<Vec<QueueSum>, ApiError> {
    groups::ensure_exists(&node, call.group).await?;
    Ok(sums(
        &node.store,
        &node.directory,
        mail_group(call.group)?,
        &call.filter,
        call.by,
    )
    .await?)
}

/// Sums the queued mail of a group that passes `filter`. Reads the whole queue.
///
/// # Errors
/// When no replica of the group can be read.
pub async fn sums(
    store: &Mailstore,
    directory: &Directory,
    group: GroupId,
    filter: &QueueFilter,
    by: SumBy,
) -> Result<Vec<QueueSum>, StoreError> {
    let mut scan = Scan::new(store, directory, group).for_filter(filter);
    let mut sums = BTreeMap::new();
    while let Some(rows) = scan.next().await? {
        let selected = rows.into_iter().filter(|row| filter.selects(row));
        selected.for_each(|row| QueueSum::from_row(row, by).add_to(&mut sums));
    }
    Ok(sums.into_values().collect())
}

pub(super) async fn change(node: CallContext, call: ChangeQueue) -> Result<QueueChanged, ApiError> {
    groups::ensure_exists(&node, call.group).await?;
    change_all(&node.delivery, &call).await
}

/// Applies the call's action to the matching messages in the queue of one group.
pub async fn change_all(context: &DeliveryContext, call: &ChangeQueue) -> Result<QueueChanged, ApiError> {
    let (group, action) = (mail_group(call.group)?, call.action);
    let may_redirect = action == QueueAction::Release && call.filter.reason == Some(QueueReason::Undeliverable);
    if call.redirect.is_some() && !may_redirect {
        return Err(ApiError::refused(
            "only undeliverable mail can be redirected, by releasing it",
        ));
    }
    let mut changed = change::outbound(context, group, action, &call.filter).await?;
    match Box::pin(undeliverable::change(context, group, call)).await {
        Ok(undeliverable) => changed.add(undeliverable),
        Err(error) if changed == QueueChanged::default() => return Err(error),
        Err(error) => return Err(ApiError::uncertain(error)),
    }
    // Local deliveries are never held.
    if !matches!(action, QueueAction::Hold | QueueAction::Release) {
        let worker = QueueWorker::new(context);
        match Box::pin(worker.change(group, action, &call.filter)).await {
            Ok(local_changes) => changed.add(local_changes),
            Err(error) if changed == QueueChanged::default() => return Err(error.into()),
            Err(error) => return Err(ApiError::uncertain(error)),
        }
    }
    tracing::info!(%group, ?action, "queue changed");
    Ok(changed)
}

/// The group with this number, unless it is the system group.
pub(super) fn mail_group(number: u32) -> Result<GroupId, ApiError> {
    match GroupId(number) {
        GroupId::SYSTEM => Err(ApiError::refused("the system group holds no mail")),
        group => Ok(group),
    }
}
