//! The mail that waits in the outbound queues for an account on the old server.

use futures::{StreamExt, TryStreamExt, stream};
use mail_model::Address;
use mailstore::command::OutboundChange;
use mailstore::front::OutboundQueue;
use mailstore::query::OutboundEntry;
use mailstore::{Mailstore, StoreError};

use crate::limits::QUEUE_SCAN_CONCURRENCY;

/// Makes the queued mail for these addresses due now, so that it follows its account. Returns how many messages wait.
///
/// # Errors
/// If a group does not answer.
pub async fn retry_queued_mail(store: &Mailstore, addresses: &[Address]) -> Result<usize, StoreError> {
    let retries = Vec::from_iter(
        store
            .outbound_groups()
            .into_iter()
            .map(|group| retry_in(store.outbound(group), addresses)),
    );
    let counts = stream::iter(retries).buffer_unordered(QUEUE_SCAN_CONCURRENCY);
    Ok(counts.try_collect::<Vec<_>>().await?.into_iter().sum())
}

async fn retry_in(queue: OutboundQueue, addresses: &[Address]) -> Result<usize, StoreError> {
    let is_listed =
        |to: Address| addresses.contains(&to) || to.split_detail().is_some_and(|(base, _)| addresses.contains(&base));
    let is_for_account = |entry: &&OutboundEntry| {
        let mut recipients = entry.row.pending_recipients();
        recipients.any(|(_, recipient)| recipient.mailbox.address().is_some_and(is_listed))
    };
    queue.catch_up().await?;
    let (mut ids, mut page) = (Vec::new(), queue.page(None).await?);
    while let Some(last) = page.last().map(|entry| entry.id) {
        ids.extend(page.iter().filter(is_for_account).map(|entry| entry.id));
        page = queue.page(Some(last)).await?;
    }
    queue.change(OutboundChange::Retry, &ids).await?;
    Ok(ids.len())
}
