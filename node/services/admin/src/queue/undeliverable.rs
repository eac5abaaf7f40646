//! Releases or removes undeliverable mail at an administrator's request.
//!
//! Invariant: a recipient that the filter does not select is left unchanged.

use admin_api::{ChangeQueue, QueueAction, QueueChanged, QueueFilter};
use delivery::DeliveryContext;
use delivery::limits::QUEUE_CHANGE_TIMEOUT;
use delivery::undeliverable::{Recipients, ReleaseError, release, remove};
use mail_model::GroupId;
use mailstore::StoreError;
use mailstore::command::RecipientSelection;
use mailstore::front::OutboundQueue;
use mailstore::query::UndeliverableEntry;
use tokio::time::Instant;

use super::rows::RowBuilder;
use crate::failure::ApiError;

/// One pass over the undeliverable mail of a group.
struct UndeliverablePass<'c> {
    context: &'c DeliveryContext,
    queue: OutboundQueue,
    redirect: Option<Recipients>,
    deadline: Instant,
    changed: QueueChanged,
}

/// Releases or removes the selected undeliverable mail of a group. Cancel safe: every step may be repeated.
pub(super) async fn change(
    context: &DeliveryContext,
    group: GroupId,
    call: &ChangeQueue,
) -> Result<QueueChanged, ApiError> {
    let queue = context.store.outbound(group);
    let applies = matches!(call.action, QueueAction::Release | QueueAction::Remove);
    if !(applies && call.filter.includes_undeliverable() && queue.supports_forwarding()) {
        return Ok(QueueChanged::default());
    }
    let redirect = match &call.redirect {
        Some(address) => Some(Recipients::resolve(context, address).await.map_err(release_error)?),
        None => None,
    };
    queue.catch_up().await?;
    let mut change = UndeliverablePass {
        context,
        queue,
        redirect,
        deadline: Instant::now() + QUEUE_CHANGE_TIMEOUT,
        changed: QueueChanged::default(),
    };
    // From here on, mail may be changed before an error.
    change
        .run(call.action, &call.filter)
        .await
        .map_err(ApiError::uncertain)?;
    Ok(change.changed)
}

fn release_error(error: ReleaseError) -> ApiError {
    if error.is_permanent() {
        ApiError::refused(error)
    } else {
        ApiError::unavailable(error)
    }
}

impl UndeliverablePass<'_> {
    async fn run(&mut self, action: QueueAction, filter: &QueueFilter) -> Result<(), StoreError> {
        let mut row_builder = RowBuilder::new(&self.context.directory, self.queue.group());
        // A released message that fails immediately is appended again. This pass must stop before it reaches such a message.
        let mut remaining = usize::try_from(self.queue.undeliverable_total().await?.messages).unwrap_or(usize::MAX);
        let mut after = None;
        loop {
            let mut page = self.queue.undeliverable(after).await?;
            page.truncate(remaining);
            let Some(last) = page.last() else { return Ok(()) };
            (after, remaining) = (Some(last.id), remaining - page.len());
            let mut selections = Vec::new();
            for entry in &page {
                let rows = row_builder.build_undeliverable_rows(entry).await;
                let all = entry.message.recipients.iter().zip(&rows);
                let places = Vec::from_iter(all.filter(|(_, row)| filter.selects(row)).map(|(to, _)| to.index));
                let name = entry.id;
                selections.extend((!places.is_empty()).then_some((
                    entry,
                    RecipientSelection {
                        id: name,
                        indexes: places,
                    },
                )));
            }
            if action == QueueAction::Remove {
                let reason = (0, "an administrator removed it from the queue");
                self.changed.dropped += remove(self.context, &self.queue, &selections, reason).await?.recipients;
                continue;
            }
            for (entry, selected) in selections {
                self.release(entry, selected).await;
            }
        }
    }

    /// Releases one message. A message that cannot be released stays undeliverable, and does not block the other messages.
    async fn release(&mut self, entry: &UndeliverableEntry, selected: RecipientSelection) {
        let (count, redirect) = (selected.indexes.len(), self.redirect.as_ref());
        let released = if Instant::now() < self.deadline {
            release(self.context, &self.queue, (&entry.message, selected), redirect)
                .await
                .map_err(|error| format!("failed to release undeliverable mail: {error}"))
        } else {
            Err("the call timed out: repeat the command".to_owned())
        };
        match released {
            Ok(()) if redirect.is_some_and(Recipients::has_account) => self.changed.delivered += count,
            Ok(()) => self.changed.due += count,
            Err(problem) => {
                self.changed.waiting += count;
                if !self.changed.troubles.contains(&problem) {
                    self.changed.troubles.push(problem);
                }
            }
        }
    }
}
