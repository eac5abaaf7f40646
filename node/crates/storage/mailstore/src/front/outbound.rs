//! The outbound queue of one group, for workers and administrators. `docs/developer/outbound.md` has the states.
//!
//! Must not know: which node should send what, how a message is sent, and the content of a DSN.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use mail_model::{AccountId, GroupId, Level, LogIndex, Mailbox, NodeId};
use replication::{Feed, FeedEvent, Token};

use super::queued::key_of;
use super::{BodyReader, Mailstore, StoreError};
use crate::codec;
use crate::command::{
    ChangeOutbound, ClaimOutbound, GroupCommand, OutboundChange, ReleaseClaims, RenewClaims, SettleOutbound, Settlement,
};
use crate::event::OUTBOUND_TOPIC;
use crate::id::{DeliveryKey, SenderToken};
use crate::limits::{ALLOWANCE_DAY_MS, DIRECT_DELIVERY_TIMEOUT, OUTBOUND_ROWS_PER_COMMAND, READ_TIMEOUT};
use crate::query::{
    GetBody, GetOutbound, GetOutboundSummary, GetStoredSender, GroupQuery, ListOutbound, OutboundEntry,
};
use crate::record::{Originator, OutboundRecipient, OutboundRowId, OutboundSummary};

/// Handle to a group's outbound queue. Reads reflect the earlier writes of this handle and its clones.
#[derive(Clone)]
pub struct OutboundQueue {
    pub(super) store: Mailstore,
    group: GroupId,
    latest_token: Arc<AtomicU64>,
}

/// The summary of a queue, kept up to date without polling.
pub struct OutboundFeed {
    feed: Feed,
    /// The entry that the summary reflects.
    as_of: Token,
    summary: OutboundSummary,
}

impl Mailstore {
    /// The outbound queue of a group.
    #[must_use]
    pub fn outbound(&self, group: GroupId) -> OutboundQueue {
        let (store, latest_token) = (self.clone(), Arc::default());
        OutboundQueue {
            store,
            group,
            latest_token,
        }
    }

    /// Returns the groups that this node knows to have an outbound queue, in ascending order.
    #[must_use]
    pub fn outbound_groups(&self) -> Vec<GroupId> {
        let mut groups = self.client().mail_groups();
        groups.retain(|group| self.supports_outbound(*group));
        groups
    }

    /// Whether this node knows that a group has an outbound queue.
    #[must_use]
    pub fn supports_outbound(&self, group: GroupId) -> bool {
        self.client().level(group) >= Level::OUTBOUND_MAIL
    }

    /// Removes the held mail that an account has sent or forwarded, from all groups. Held mail never expires, so it would outlive
    /// an erased account. Skips groups below [`Level::SCHEDULED_MAIL_HOLDS`].
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn erase_held_outbound(&self, account: AccountId) -> Result<(), StoreError> {
        let mut groups = self.outbound_groups();
        groups.retain(|group| self.supports_submission_holds(*group));
        for group in groups {
            let queue = self.outbound(group);
            queue.catch_up().await?;
            if queue.summary().await?.held == 0 {
                continue;
            }
            let mut page = queue.page(None).await?;
            while let Some(last) = page.last().map(|entry| entry.id) {
                page.retain(|entry| {
                    entry.row.hold.is_some() && entry.row.recipients.iter().all(|to| entry.is_caused_by(to, account))
                });
                let ids = Vec::from_iter(page.iter().map(|entry| entry.id));
                queue.change(OutboundChange::Remove, &ids).await?;
                page = queue.page(Some(last)).await?;
            }
        }
        Ok(())
    }

    /// Looks up the sender behind a short SRS address. The other groups are only asked if the one that the token names does not
    /// return it.
    ///
    /// # Errors
    /// Fails if no group has the sender and at least one group did not answer.
    pub async fn stored_sender(&self, token: SenderToken) -> Result<Option<Mailbox>, StoreError> {
        let query_queue = |queue: OutboundQueue| async move {
            queue.catch_up().await?;
            queue.query(GetStoredSender { token }).await
        };
        let (likely, others): (Vec<_>, Vec<_>) =
            (self.mail_groups().into_iter()).partition(|group| *group == token.likely_group());
        let mut outcome = Ok(None);
        for groups in [likely, others] {
            let queues = groups.into_iter().map(|group| self.outbound(group));
            let mut answers =
                FuturesUnordered::from_iter(queues.filter(OutboundQueue::supports_forwarding).map(query_queue));
            while let Some(answer) = answers.next().await {
                match answer {
                    Ok((Some(row), _)) => return Ok(Some(row.sender)),
                    Ok((None, _)) => {}
                    Err(error) => outcome = Err(error),
                }
            }
        }
        outcome
    }
}

impl OutboundQueue {
    /// The group that holds it.
    #[must_use]
    pub fn group(&self) -> GroupId {
        self.group
    }

    /// Whether this node leads that group now.
    #[must_use]
    pub fn is_led_locally(&self) -> bool {
        self.store.leads(self.group)
    }

    /// Whether this node knows that the group is at [`Level::FORWARDING`].
    #[must_use]
    pub fn supports_forwarding(&self) -> bool {
        self.store.client().level(self.group) >= Level::FORWARDING
    }

    /// Makes later reads reflect everything that the group has committed so far.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn catch_up(&self) -> Result<(), StoreError> {
        let earlier = self.latest_token.load(Ordering::Acquire);
        let latest = self.store.client().read_index(self.group, READ_TIMEOUT).await?;
        follow_commit(&self.latest_token, earlier, latest.0);
        Ok(())
    }

    /// Returns the queue's depth, age and sub-queues from the nearest replica. Reads one row.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn summary(&self) -> Result<OutboundSummary, StoreError> {
        Ok(self.query(GetOutboundSummary).await?.0)
    }

    /// Subscribes to the summary. The first value reflects everything that the group has committed.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn subscribe(&self) -> Result<OutboundFeed, StoreError> {
        let feed = self.store.client().subscribe(self.group, OUTBOUND_TOPIC);
        self.catch_up().await?;
        let (summary, as_of) = self.query(GetOutboundSummary).await?;
        Ok(OutboundFeed { feed, as_of, summary })
    }

    /// Reads the summary again, after [`OutboundFeed::changed`] has found a gap.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn refresh(&self, feed: &mut OutboundFeed) -> Result<(), StoreError> {
        (feed.summary, feed.as_of) = self.query(GetOutboundSummary).await?;
        Ok(())
    }

    /// Returns a page of the queue, oldest first, starting after `after` if given. The last page is empty.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn page(&self, after: Option<OutboundRowId>) -> Result<Vec<OutboundEntry>, StoreError> {
        Ok(self.query(ListOutbound { after }).await?.0)
    }

    /// Whether the queue has a row.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn has_row(&self, id: OutboundRowId) -> Result<bool, StoreError> {
        let (page, _) = self.query(GetOutbound { ids: vec![id] }).await?;
        Ok(page.iter().any(Option::is_some))
    }

    /// Applies an administrator action, with one entry per page of rows. Returns for each row whether the action applied to it.
    ///
    /// # Errors
    /// See [`StoreError`]. Earlier rows may be changed.
    pub async fn change(&self, change: OutboundChange, ids: &[OutboundRowId]) -> Result<Vec<bool>, StoreError> {
        let mut applied = Vec::with_capacity(ids.len());
        for ids in ids.chunks(OUTBOUND_ROWS_PER_COMMAND).map(<[_]>::to_vec) {
            applied.extend(self.run(ChangeOutbound { change, ids }).await?.0);
        }
        Ok(applied)
    }

    /// Claims rows that are due. Returns the entry that granted the claims, and the rows. `feed` shows the queue afterwards.
    ///
    /// # Errors
    /// See [`StoreError`]. Rows may be claimed despite the error.
    pub async fn claim(
        &self,
        claim: ClaimOutbound,
        feed: &mut OutboundFeed,
    ) -> Result<(LogIndex, Vec<OutboundEntry>), StoreError> {
        let (claimed, token) = self.run(claim).await?;
        feed.update(token, claimed.summary);
        let (entry, mut ids) = (LogIndex(token.0), claimed.ids);
        let mut entries = Vec::with_capacity(ids.len());
        while !ids.is_empty() {
            let (page, _) = self.query(GetOutbound { ids: ids.clone() }).await?;
            ids.drain(..page.len().clamp(1, ids.len()));
            entries.extend(page.into_iter().flatten());
        }
        entries.retain(|found| found.row.claim.is_some_and(|claim| claim.entry == entry));
        Ok((entry, entries))
    }

    /// Renews at most [`OUTBOUND_ROWS_PER_COMMAND`] claims. Returns for each whether it was renewed.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn renew(&self, claims: Vec<(OutboundRowId, LogIndex)>) -> Result<Vec<bool>, StoreError> {
        Ok(self.run(RenewClaims { claims }).await?.0)
    }

    /// Ends claims whose rows have at most [`OUTBOUND_ROWS_PER_COMMAND`] recipients in total. Safe to retry.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn settle(&self, settlements: Vec<Settlement>) -> Result<(), StoreError> {
        self.run(SettleOutbound { settlements }).await.map(drop)
    }

    /// Releases all claims of a node. That node must not be processing any of the claimed rows.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn release_claims(&self, node: NodeId) -> Result<(), StoreError> {
        while self.run(ReleaseClaims { node }).await?.0 {}
        Ok(())
    }

    /// The bytes of a message: `prefix`, then the body.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn read(&self, prefix: Bytes, body: LogIndex) -> Result<BodyReader, StoreError> {
        let (row, _) = self.query(GetBody { body }).await?;
        Ok(self.store.read_body(self.group, prefix, &row, None, 0..u64::MAX))
    }

    pub(super) async fn run<C: GroupCommand>(&self, command: C) -> Result<(C::Reply, Token), StoreError> {
        let (reply, token) = self
            .store
            .run(self.group, command, None, DIRECT_DELIVERY_TIMEOUT)
            .await?;
        self.latest_token.fetch_max(token.0, Ordering::AcqRel);
        Ok((reply, token))
    }

    pub(super) async fn query<Q: GroupQuery>(&self, query: Q) -> Result<(Q::Reply, Token), StoreError> {
        let min_token = Token(self.latest_token.load(Ordering::Acquire));
        self.store.query(self.group, min_token, query).await
    }
}

/// Moves `token`, which was `earlier` before the group reported `committed`. It goes back only if a recovery has shortened the log,
/// because reads would otherwise wait for a lost entry.
pub fn follow_commit(token: &AtomicU64, earlier: u64, committed: u64) {
    // This fails if a write has raised the token meanwhile.
    let _ = token.compare_exchange(earlier, committed, Ordering::AcqRel, Ordering::Acquire);
    token.fetch_max(committed, Ordering::AcqRel);
}

impl OutboundFeed {
    /// The latest summary received.
    #[must_use]
    pub fn summary(&self) -> &OutboundSummary {
        &self.summary
    }

    /// Waits for an event, then consumes all pending ones. Returns `false` if there was a gap. Cancel safe.
    pub async fn changed(&mut self) -> bool {
        let Some(first) = self.feed.next().await else {
            // The node shuts down.
            return std::future::pending().await;
        };
        let mut last = first;
        while let Some(next) = self.feed.try_next() {
            last = next;
        }
        // Each event has the whole summary, so only a gap at the end counts.
        let FeedEvent::Event { token, event } = last else {
            return false;
        };
        let summary = codec::decode("outbound summary", &event);
        summary.map(|summary| self.update(token, summary)).is_ok()
    }

    fn update(&mut self, as_of: Token, summary: OutboundSummary) {
        if as_of >= self.as_of {
            (self.as_of, self.summary) = (as_of, summary);
        }
    }
}

impl OutboundEntry {
    /// Whether `account` has sent the message, or has forwarded it to this recipient. The envelope sender does not matter.
    #[must_use]
    pub fn is_caused_by(&self, recipient: &OutboundRecipient, account: AccountId) -> bool {
        self.message.envelope.originator == Originator::Account(account)
            || recipient.forwarded.and_then(|forwarded| forwarded.account) == Some(account)
    }

    /// Returns the delivery key of a DSN about this row's message. `discriminator` distinguishes several DSNs about one message.
    #[must_use]
    pub fn dsn_key(&self, discriminator: &str) -> DeliveryKey {
        let queued = self.id.queued_ms.to_be_bytes();
        key_of(&[b"outbound", &queued, &self.id.delivery.0, discriminator.as_bytes()])
    }

    /// The delivery key of a single notification about all mail that its originator queued on the same day.
    #[must_use]
    pub fn daily_key(&self) -> DeliveryKey {
        let day = (self.id.queued_ms / ALLOWANCE_DAY_MS).to_be_bytes();
        key_of(&[
            b"outbound daily",
            &day,
            &codec::encode(&self.message.envelope.originator),
        ])
    }
}
