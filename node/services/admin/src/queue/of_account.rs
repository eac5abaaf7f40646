//! Finds and changes the queued mail that one account has caused, in the queues of all groups. No queue has an index by account.
//!
//! | mail | is the account's if |
//! |---|---|
//! | sent to another site | the account had logged in, whatever the envelope sender is |
//! | forwarded or redirected to another site | the recipient names the account as its forwarder |
//! | an automatic reply | it is charged to one of the account's addresses |
//! | for a mailbox here | its envelope sender is one of those addresses; it has no other record of its origin |
//!
//! Invariant: an address only counts for mail that was queued while the account existed, and before another account got it.

use std::sync::atomic::{AtomicUsize, Ordering};

use admin_api::QueueRow;
use cluster_directory::{Account, Directory, Read, Unavailable};
use delivery::{DeliveryContext, queue_row};
use futures::future::join_all;
use mail_model::{AccountId, Address, GroupId};
use mailstore::StoreError;
use mailstore::command::OutboundChange;
use mailstore::query::OutboundEntry;
use mailstore::record::{Originator, OutboundRecipient, OutboundRowId};

use super::rows::RowBuilder;
use crate::limits::ACCOUNT_QUEUE_SEARCH_CONCURRENCY;

/// A search for the queued mail of one account.
pub struct Search<'c> {
    context: &'c DeliveryContext,
    account: AccountId,
    group: GroupId,
    created_ms: u64,
    /// Each with the time until which it was the account's.
    addresses: Vec<(Address, u64)>,
}

/// One queued message for one host, or for one mailbox here.
pub struct Message {
    /// Its first recipient.
    pub first: QueueRow,
    /// The number of its queued recipients.
    pub recipients: usize,
    /// `None` for a mailbox here. Such mail cannot be held.
    pub(crate) outbound_id: Option<OutboundRowId>,
    /// Whether it is on hold in the queue.
    pub is_held: bool,
    /// Whether the account has caused it for all its recipients.
    pub(crate) is_exclusive: bool,
}

/// The result of a search.
#[derive(Default)]
pub struct Found {
    /// The account's queued messages.
    pub messages: Vec<Message>,
    /// The groups that did not answer, or that the search did not finish.
    pub unsearched: Vec<GroupId>,
}

impl<'c> Search<'c> {
    /// `record` may be that of a removed account.
    pub async fn new(context: &'c DeliveryContext, account: AccountId, record: &Account) -> Result<Self, Unavailable> {
        let mut addresses = Vec::new();
        for address in &record.addresses {
            let until_ms = owned_until_ms(&context.directory, address, account).await?;
            addresses.push((address.clone(), until_ms));
        }
        Ok(Self {
            context,
            account,
            group: record.group,
            created_ms: record.created_ms,
            addresses,
        })
    }

    /// Searches the nearest replicas of `groups`, and starts no page after about `rows_max` rows. The account's own group comes first, since it
    /// has nearly all of its mail.
    pub async fn sample(&self, mut groups: Vec<GroupId>, rows_max: usize) -> Found {
        groups.retain(|group| self.context.store.supports_outbound(*group));
        let (own, others): (Vec<_>, Vec<_>) = groups.into_iter().partition(|group| *group == self.group);
        let mut batches = vec![own];
        batches.extend(others.chunks(ACCOUNT_QUEUE_SEARCH_CONCURRENCY).map(<[_]>::to_vec));
        self.search(batches, rows_max, false).await
    }

    /// Searches everything that the groups have committed. All groups are asked at once, so unreachable ones cost one timeout.
    pub async fn all(&self) -> Found {
        self.search(vec![self.context.store.outbound_groups()], usize::MAX, true)
            .await
    }

    /// Searches again, and applies `change` to the outbound messages that `is_wanted` selects. Returns the groups that failed.
    pub async fn change(&self, change: OutboundChange, is_wanted: fn(&Message) -> bool) -> Vec<GroupId> {
        let Found {
            mut messages,
            mut unsearched,
        } = self.all().await;
        messages.retain(is_wanted);
        let batch_of = |messages: &[Message]| {
            let ids = Vec::from_iter(messages.iter().filter_map(|message| message.outbound_id));
            (GroupId(messages[0].first.group), ids)
        };
        let batches = Vec::from_iter(
            messages
                .chunk_by(|one, next| one.first.group == next.first.group)
                .map(batch_of),
        );
        for (group, ids) in batches {
            if let Err(error) = self.context.store.outbound(group).change(change, &ids).await {
                tracing::debug!(%group, %error, "failed to change the queued mail of an account");
                unsearched.push(group);
            }
        }
        unsearched
    }

    async fn search(&self, batches: Vec<Vec<GroupId>>, rows_max: usize, is_fresh: bool) -> Found {
        let (mut found, budget) = (Found::default(), Budget::new(rows_max));
        for groups in batches {
            let searches = Vec::from_iter(groups.iter().map(|group| self.search_group(*group, &budget, is_fresh)));
            for (group, result) in groups.iter().zip(join_all(searches).await) {
                let (messages, is_complete) = result.unwrap_or_else(|error| {
                    tracing::debug!(%group, %error, "failed to search a queue for the mail of an account");
                    (Vec::new(), false)
                });
                found.messages.extend(messages);
                found.unsearched.extend((!is_complete).then_some(*group));
            }
        }
        found
    }

    /// Also returns whether it has reached the end of both queues.
    async fn search_group(
        &self,
        group: GroupId,
        budget: &Budget,
        is_fresh: bool,
    ) -> Result<(Vec<Message>, bool), StoreError> {
        let (store, mut messages) = (&self.context.store, Vec::new());
        let (queue, mut row_builder) = (store.outbound(group), RowBuilder::new(&self.context.directory, group));
        if is_fresh {
            queue.catch_up().await?;
        }
        let mut after = None;
        while budget.is_left() {
            let page = queue.page(after).await?;
            let Some(last) = page.last() else { break };
            after = Some(last.id);
            budget.spend(page.len());
            for entry in &page {
                let own = entry
                    .row
                    .recipients
                    .iter()
                    .filter(|to| self.has_caused(entry, to))
                    .count();
                if own > 0 {
                    let rows = row_builder.build_rows(entry).await;
                    let recipients = rows.len();
                    messages.extend(rows.into_iter().next().map(|first| Message {
                        first,
                        recipients,
                        outbound_id: Some(entry.id),
                        is_held: entry.row.hold.is_some(),
                        is_exclusive: own == entry.row.recipients.len(),
                    }));
                }
            }
        }
        let mut after = None;
        while budget.is_left() {
            let mut page = store.queued(group, u64::MAX, after.as_ref()).await?;
            if page.is_empty() {
                return Ok((messages, true));
            }
            budget.spend(page.len());
            let own = page
                .iter()
                .filter(|it| self.owned(&it.row().sender, it.row().queued_ms));
            messages.extend(own.map(|delivery| Message {
                first: queue_row(group, delivery),
                recipients: 1,
                outbound_id: None,
                is_held: false,
                is_exclusive: true,
            }));
            after = page.pop();
        }
        Ok((messages, false))
    }

    fn has_caused(&self, entry: &OutboundEntry, recipient: &OutboundRecipient) -> bool {
        let is_own_reply = || match &entry.message.envelope.originator {
            Originator::Forwarding(name) => recipient.forwarded.is_none() && self.owned(name, entry.id.queued_ms),
            _ => false,
        };
        entry.is_caused_by(recipient, self.account) || is_own_reply()
    }

    /// Whether the account had this address at this time.
    fn owned(&self, address: &str, time_ms: u64) -> bool {
        let Ok(address) = Address::new(address) else {
            return false;
        };
        let is_match = |(own, until_ms): &(Address, u64)| *own == address && time_ms < *until_ms;
        time_ms >= self.created_ms && self.addresses.iter().any(is_match)
    }
}

/// When the account that has the address now was created, if that is another account.
async fn owned_until_ms(directory: &Directory, address: &Address, account: AccountId) -> Result<u64, Unavailable> {
    let owner = directory.account_of(address, Read::Local).await?;
    let Some(other) = owner.filter(|owner| *owner != account) else {
        return Ok(u64::MAX);
    };
    let other = directory.account(other, Read::Local).await?;
    Ok(other.map_or(u64::MAX, |other| other.created_ms))
}

/// The rows that the concurrent searches of several groups may still read.
struct Budget {
    rows_max: usize,
    spent: AtomicUsize,
}

impl Budget {
    fn new(rows_max: usize) -> Self {
        let spent = AtomicUsize::new(0);
        Self { rows_max, spent }
    }

    fn is_left(&self) -> bool {
        self.spent.load(Ordering::Relaxed) < self.rows_max
    }

    fn spend(&self, rows: usize) {
        self.spent.fetch_add(rows, Ordering::Relaxed);
    }
}
