//! Reads the next messages of a maildrop while a client that asks for them in order is busy with the previous ones.
//!
//! Invariants
//! - A message is kept only if all its bytes were read and verified (DESIGN P3). A failure is not reported here: the command that
//!   asks for that message reads it again.
//! - A session has at most two batches of [`READ_AHEAD_BYTES`]: the one that it sends from, and the next one.
//! - A batch is not used after [`READ_AHEAD_TTL`], so a message that was erased meanwhile is not sent much later.

use std::ops::Range;

use bytes::Bytes;
use futures::{StreamExt, stream};
use mail_model::{MailboxId, Uid};
use mail_session::limits::{
    READ_AHEAD_BYTES, READ_AHEAD_CONCURRENCY, READ_AHEAD_MESSAGES, READ_AHEAD_TIMEOUT, READ_AHEAD_TTL,
};
use mailstore::Account;
use mailstore::query::{Details, MaildropItem};
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};

use super::lock::LockedMaildrop;

/// The messages that one session has read in advance.
#[derive(Default)]
pub(super) struct ReadAhead {
    last_index: Option<usize>,
    current: Option<Batch>,
    next: Option<PendingBatch>,
}

/// Consecutive messages of the maildrop.
struct Batch {
    indexes: Range<usize>,
    /// Those that could be read, each with its prefix.
    messages: Vec<(Uid, Bytes)>,
    started: Instant,
}

/// A batch that is being read. Its task is aborted on drop.
struct PendingBatch {
    indexes: Range<usize>,
    task: JoinHandle<Batch>,
}

impl Drop for PendingBatch {
    fn drop(&mut self) {
        self.task.abort();
    }
}

impl ReadAhead {
    /// Records a request for the message at `index`. Returns the whole message if it was read in advance.
    pub(super) async fn get(&mut self, locked: &LockedMaildrop, index: usize) -> Option<Bytes> {
        let last_index = self.last_index.replace(index);
        if let Some(mut pending) = self.next.take_if(|next| next.indexes.contains(&index)) {
            self.current = (&mut pending.task).await.ok();
        }
        let is_usable = |batch: &Batch| batch.indexes.contains(&index) && batch.started.elapsed() < READ_AHEAD_TTL;
        self.current = self.current.take().filter(is_usable);
        let is_in_order = index == 0 || last_index == Some(index - 1) || self.current.is_some();
        let start = self.current.as_ref().map_or(index + 1, |batch| batch.indexes.end);
        if is_in_order && self.next.as_ref().is_none_or(|next| next.indexes.start != start) {
            self.next = PendingBatch::start(locked, start);
        }
        let uid = locked.maildrop().items().get(index)?.uid;
        let found = self.current.as_ref()?.messages.iter().find(|(other, _)| *other == uid);
        found.map(|(_, bytes)| bytes.clone())
    }
}

impl PendingBatch {
    /// Begins to read from the message at `start`. Returns `None` if there is no such message, or if it is too large.
    fn start(locked: &LockedMaildrop, start: usize) -> Option<Self> {
        let uids = batch_uids(locked.maildrop().items().get(start..)?);
        if uids.is_empty() {
            return None;
        }
        let indexes = start..start + uids.len();
        let (account, mailbox) = (locked.account.clone(), locked.maildrop().mailbox());
        let task = tokio::spawn(read_batch(account, mailbox, uids, indexes.clone()));
        Some(Self { indexes, task })
    }
}

/// As many of the first `items` as fit into a batch.
fn batch_uids(items: &[MaildropItem]) -> Vec<Uid> {
    let mut bytes = 0;
    let fitting = items.iter().take(READ_AHEAD_MESSAGES).take_while(|item| {
        bytes += u64::from(item.size);
        bytes <= READ_AHEAD_BYTES
    });
    fitting.map(|item| item.uid).collect()
}

/// The batch is empty after a timeout, so that one slow message does not delay the others for long.
async fn read_batch(account: Account, mailbox: MailboxId, uids: Vec<Uid>, indexes: Range<usize>) -> Batch {
    let started = Instant::now();
    let messages = timeout(READ_AHEAD_TIMEOUT, Box::pin(read_messages(&account, mailbox, &uids))).await;
    Batch {
        indexes,
        messages: messages.unwrap_or_default(),
        started,
    }
}

async fn read_messages(account: &Account, mailbox: MailboxId, uids: &[Uid]) -> Vec<(Uid, Bytes)> {
    let (mut found, _) = account.details(mailbox, uids, false).await.unwrap_or_default();
    // POP3 sends another form of such a message.
    found.retain(|details| !details.summary.hot.has_downgrade);
    let all: Vec<&Details> = found.iter().collect();
    let bodies = account.read_bodies(&all).await;
    let mut reads = Vec::with_capacity(all.len());
    for (details, body) in all.into_iter().zip(bodies) {
        reads.push(whole_message(account, details, body));
    }
    let mut reads = stream::iter(reads).buffer_unordered(READ_AHEAD_CONCURRENCY).boxed();
    let mut messages = Vec::new();
    while let Some(message) = reads.next().await {
        messages.extend(message);
    }
    messages
}

/// `body` is `None` if no local replica has it intact.
async fn whole_message(account: &Account, details: &Details, body: Option<Bytes>) -> Option<(Uid, Bytes)> {
    let bytes = match body {
        Some(body) => [&details.cold.prefix[..], &body[..]].concat(),
        None => account.read(details, 0..u64::MAX).read_head(usize::MAX).await.ok()?,
    };
    Some((details.summary.uid, Bytes::from(bytes)))
}
