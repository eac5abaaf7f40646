//! The last step: the message is placed in the mailboxes of its recipients, or queued for those who cannot have it yet.
//!
//! Invariant: a delivery that was begun goes on when nobody waits for it any more: its proposals are settled (DESIGN P6).

use mailstore::front::{BodyWriter, DeliverRecipient, Deliveries, Delivery, OpenDeliveries};
use mailstore::{Mailstore, StoreError};
use tokio::time::{Instant, timeout_at};

use super::outcome::{AccountResult, Failure};

/// Delivers to all of `recipients`. The outcomes are theirs, in their order.
pub(super) async fn place(
    store: Mailstore,
    body: BodyWriter,
    delivery: Delivery,
    recipients: Vec<DeliverRecipient>,
    deadline: Instant,
) -> (Vec<AccountResult>, Option<OpenDeliveries>) {
    let count = recipients.len();
    let task = tokio::spawn(async move {
        let body = body.finish().await?;
        Ok::<Deliveries, StoreError>(store.deliver(body, &delivery, &recipients).await)
    });
    let failure = match timeout_at(deadline, task).await {
        Ok(Ok(Ok(delivered))) => {
            let answers = delivered.answers.into_iter();
            let outcomes = answers.map(|answer| answer.map_err(Failure::Store));
            return (outcomes.collect(), Some(delivered.open));
        }
        Ok(Ok(Err(error))) => Failure::Store(error),
        Ok(Err(error)) => Failure::Store(StoreError::Broken(format!("the delivery ended: {error}"))),
        Err(_) => Failure::Late,
    };
    (vec![Err(failure); count], None)
}
