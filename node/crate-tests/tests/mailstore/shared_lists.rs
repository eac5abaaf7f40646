//! Sessions share one list of a mailbox, and each client still gets exactly the updates that it lacks.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt;
use futures::future::{BoxFuture, join_all};
use mail_model::{BlobId, GroupId, SystemFlags, Uid};
use mailstore::command::{ResumeAfterRecovery, StoreMode, Sweep};
use mailstore::front::{Expunges, Freshness, MailboxView, MessageList, SelectMode, Update, ViewEntry};
use mailstore::limits::{PAGE_ROWS, READ_TIMEOUT, TOMBSTONE_TTL_MS};
use mailstore::record::KeywordBits;
use mailstore::state::INBOX;
use mailstore::testing::{ANN, Cluster, MailReplica, ONE, flags, uid_range};
use mailstore::{Account, Mailstore};
use parking_lot::Mutex;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use replication::testing::Fault;
use replication::{Applied, CheckedPiece, Command, Feed, GroupClient, ProposeError, QueryReply, ReadError, Token};

/// Groups whose query replies are delayed and reordered.
struct DelayedGroups(Arc<dyn GroupClient>, Mutex<StdRng>);

impl GroupClient for DelayedGroups {
    fn query(
        &self,
        group: GroupId,
        at_least: Token,
        request: Bytes,
        within: Duration,
    ) -> BoxFuture<'_, Result<QueryReply, ReadError>> {
        let yield_count = 1 << self.1.lock().random_range(0..5);
        Box::pin(async move {
            let reply = self.0.query(group, at_least, request, within).await;
            for _ in 0..yield_count {
                tokio::task::yield_now().await;
            }
            reply
        })
    }

    fn propose(
        &self,
        group: GroupId,
        command: Command,
        within: Duration,
    ) -> BoxFuture<'_, Result<Applied, ProposeError>> {
        self.0.propose(group, command, within)
    }

    fn read_index(&self, group: GroupId, within: Duration) -> BoxFuture<'_, Result<Token, ReadError>> {
        self.0.read_index(group, within)
    }

    fn read_blob(&self, id: BlobId, within: Duration) -> BoxFuture<'_, Result<CheckedPiece, ReadError>> {
        self.0.read_blob(id, within)
    }

    fn subscribe(&self, group: GroupId, topic: u64) -> Feed {
        self.0.subscribe(group, topic)
    }

    fn mail_groups(&self) -> Vec<GroupId> {
        self.0.mail_groups()
    }

    fn leads(&self, group: GroupId) -> bool {
        self.0.leads(group)
    }
}

/// An INBOX with `messages` messages, and its account on a node that reads through [`DelayedGroups`].
async fn inbox(messages: usize, seed: u64) -> (Cluster, Account) {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.fill(&ann, INBOX, messages, 2);
    let delayed_groups = DelayedGroups(cluster.groups.clone(), Mutex::new(StdRng::seed_from_u64(seed)));
    (cluster, Mailstore::new(Arc::new(delayed_groups)).account(ANN, ONE))
}

async fn add_flags(account: &Account, uids: &[Uid], system: SystemFlags) {
    account
        .store_flags(INBOX, uids, StoreMode::Add, &system.into())
        .await
        .unwrap();
}

async fn delete(account: &Account, uids: &[Uid]) {
    add_flags(account, uids, SystemFlags::DELETED).await;
    account.expunge(INBOX, uids).await.unwrap();
}

type Message = (Uid, SystemFlags, KeywordBits);

fn message(entry: ViewEntry<'_>) -> Message {
    (entry.uid, entry.flags, entry.keywords.clone())
}

/// The messages that the group holds, read without a shared list.
async fn stored_messages(account: &Account) -> Vec<Message> {
    let (mut messages, mut from) = (Vec::new(), Some(0));
    while let Some(at) = from {
        let page = account.hot_page(INBOX, at, u32::MAX).await.unwrap();
        messages.extend(
            page.messages()
                .map(Result::unwrap)
                .map(|(uid, hot)| (uid, hot.flags, hot.keywords)),
        );
        from = page.next;
    }
    messages
}

/// A model client whose state comes only from updates.
struct Client {
    view: MailboxView,
    messages: Vec<Message>,
    expunged: Vec<Uid>,
    keywords: usize,
    recent: u32,
}

impl Client {
    async fn select(account: &Account) -> Self {
        let view = account.select(INBOX, SelectMode::ReadWrite).await.unwrap();
        Self {
            messages: view.entries().iter().map(message).collect(),
            expunged: Vec::new(),
            keywords: view.keywords().len(),
            recent: view.recent(),
            view,
        }
    }

    async fn sync(&mut self, expunges: Expunges) {
        self.check();
        let row = self.view.account().mailbox(INBOX, Freshness::Latest).await.unwrap();
        let updates = self.view.sync(Freshness::Latest, expunges).await.unwrap();
        assert!(self.view.synced_modseq() >= row.info.highest_modseq);
        for update in updates.iter() {
            match update {
                Update::Expunged(seq) => {
                    assert_eq!(expunges, Expunges::Report);
                    self.expunged.push(self.messages.remove(seq.get() as usize - 1).0);
                }
                Update::Keywords => self.keywords = self.view.keywords().len(),
                Update::Exists(count) => {
                    let new = self
                        .view
                        .entries()
                        .iter()
                        .take(count as usize)
                        .skip(self.messages.len());
                    self.messages.extend(new.map(message));
                }
                Update::Recent(count) => self.recent = count,
                Update::Flags(seq) => {
                    let (known, new) = (
                        &mut self.messages[seq.get() as usize - 1],
                        self.view.entry(seq).unwrap(),
                    );
                    assert!(known.0 == new.uid && *known != message(new));
                    *known = message(new);
                }
            }
        }
        self.check();
    }

    fn check(&self) {
        let entries = || self.view.entries().iter();
        assert!(entries().map(message).eq(self.messages.iter().cloned()));
        assert!(
            entries()
                .flat_map(|entry| entry.keywords.iter())
                .all(|number| number < self.keywords)
        );
        assert!(self.expunged.iter().all(|uid| self.view.seq_of(*uid).is_none()));
        assert_eq!(
            entries().filter(|entry| self.view.is_recent(entry.uid)).count(),
            self.recent as usize
        );
    }
}

async fn change_at_random(cluster: &Cluster, mut rng: StdRng) {
    let ann = cluster.mailstore().account(ANN, ONE);
    for step in 0..60 {
        let next = ann.mailbox(INBOX, Freshness::Seen).await.unwrap().info.uid_next as u32;
        let first = next - rng.random_range(1..10);
        let uids = uid_range(first, first + rng.random_range(0..4));
        match rng.random_range(0..10) {
            0..3 => cluster.fill(&ann, INBOX, uids.len(), 2),
            3..6 => {
                let new_flags = flags(SystemFlags::SEEN, &[&format!("k{}", step / 2)]);
                ann.store_flags(INBOX, &uids, StoreMode::Replace, &new_flags)
                    .await
                    .unwrap();
            }
            6..9 => delete(&ann, &uids).await,
            _ => {
                // The first sweep frees bodies, and the second removes tombstones.
                for _ in 0..2 {
                    cluster.advance_time(ONE, Duration::from_millis(2 * TOMBSTONE_TTL_MS));
                    cluster.replica(ONE, |replica| replica.apply(Sweep, None).unwrap());
                }
            }
        }
        for _ in 0..rng.random_range(0..8) {
            tokio::task::yield_now().await;
        }
    }
}

async fn sync_at_random(account: &Account, mut rng: StdRng) -> Client {
    let mut client = Client::select(account).await;
    for _ in 0..15 {
        match rng.random_range(0..5) {
            0 => client = Client::select(account).await,
            1 | 2 => client.sync(Expunges::HoldBack).await,
            _ => client.sync(Expunges::Report).await,
        }
    }
    client
}

#[tokio::test]
async fn clients_stay_consistent_under_concurrent_changes() {
    for seed in 0..60 {
        println!("seed {seed}");
        let (cluster, ann) = inbox(10, seed).await;
        let rng_for = |client_number: u64| StdRng::seed_from_u64(10 * seed + client_number);
        let clients = join_all((1..5).map(|client_number| sync_at_random(&ann, rng_for(client_number))));
        let (mut clients, ()) = tokio::join!(clients, change_at_random(&cluster, rng_for(0)));
        for client in &mut clients {
            client.sync(Expunges::HoldBack).await;
            let stored = stored_messages(&ann).await;
            assert!(
                client
                    .messages
                    .iter()
                    .filter(|known| !client.view.is_held_back(known.0))
                    .eq(&stored)
            );
            client.sync(Expunges::Report).await;
            assert_eq!(client.messages, stored);
        }
        for (uid, ..) in &clients[0].messages {
            assert!(clients.iter().filter(|client| client.view.is_recent(*uid)).count() <= 1);
        }
    }
}

#[tokio::test]
async fn sessions_share_the_memory_of_one_list_across_changes() {
    const MESSAGES: usize = 2 * PAGE_ROWS;
    const SESSIONS: usize = 8;
    let (cluster, ann) = inbox(MESSAGES, 0).await;
    let bytes = |clients: &[Client]| MessageList::bytes_of(clients.iter().map(|client| client.view.entries()));
    let mut clients = join_all((0..SESSIONS).map(|_| Client::select(&ann))).await;
    let single_client_bytes = bytes(&clients[..1]);
    assert_eq!(bytes(&clients), single_client_bytes);
    let pages = cluster.groups.total().queries as usize - SESSIONS;
    assert!(pages <= 3, "one session reads the mailbox, not each: {pages}");

    let all_uids = uid_range(1, MESSAGES as u32);
    add_flags(&ann, &all_uids, SystemFlags::SEEN).await;
    join_all(clients[1..].iter_mut().map(|client| client.sync(Expunges::Report))).await;
    assert!(bytes(&clients[1..]) <= single_client_bytes);
    assert!(
        bytes(&clients) < single_client_bytes + single_client_bytes / 4,
        "a silent session keeps only its flags"
    );

    delete(&ann, &all_uids[..1]).await;
    add_flags(&ann, &all_uids, SystemFlags::FLAGGED).await;
    join_all(clients.iter_mut().map(|client| client.sync(Expunges::HoldBack))).await;
    assert!(
        bytes(&clients) < single_client_bytes + single_client_bytes / 4,
        "only the chunk with the expunge is not shared"
    );
    join_all(clients.iter_mut().map(|client| client.sync(Expunges::Report))).await;
    assert!(bytes(&clients) <= single_client_bytes);
    assert!(clients[0].messages == stored_messages(&ann).await);
}

#[tokio::test]
async fn a_message_whose_expunge_was_lost_shifts_no_sequence_number() {
    let ((cluster, ann), (behind, _)) = (inbox(3, 0).await, inbox(3, 0).await);
    delete(&ann, &uid_range(2, 2)).await;
    let mut client = Client::select(&ann).await;
    cluster.replica(ONE, |replica| {
        let applied = replica.applied;
        behind.replica(ONE, |older| std::mem::swap(replica, older));
        replica.applied = applied;
        replica.apply(ResumeAfterRecovery, None).unwrap();
    });
    add_flags(&ann, &uid_range(1, 3), SystemFlags::SEEN).await;
    client.sync(Expunges::Report).await;
    let mut stored = stored_messages(&ann).await;
    assert_eq!(Client::select(&ann).await.messages, stored);
    stored.remove(1);
    assert_eq!(client.messages, stored);
}

#[tokio::test]
async fn waiting_sessions_share_a_load_failure_but_not_a_cancellation() {
    let (cluster, ann) = inbox(3, 0).await;
    // Each SELECT reads the mailbox's row, and then blocks while loading the list or waiting for another session's load.
    let [mut first, mut second, mut third] = [(); 3].map(|()| Box::pin(ann.select(INBOX, SelectMode::ReadOnly)));
    for select in [&mut first, &mut second, &mut third] {
        assert!(select.as_mut().now_or_never().is_none());
    }
    cluster.groups.set(ONE, Fault::Hangs);
    for select in [&mut first, &mut second, &mut third] {
        assert!((0..20).all(|_| select.as_mut().now_or_never().is_none()));
    }
    cluster.groups.set(ONE, Fault::Unreadable);
    drop(first);
    for select in [second, third] {
        assert!(tokio::time::timeout(READ_TIMEOUT, select).await.unwrap().is_err());
    }
    assert_eq!(cluster.groups.total().refused_reads, 1);
    cluster.groups.clear_faults();
    assert_eq!(Client::select(&ann).await.messages.len(), 3);
}

#[tokio::test]
async fn resync_reports_an_expunge_that_happens_during_the_load() {
    let (cluster, ann) = inbox(3, 0).await;
    let ann_on_other_node = cluster.other_node().account(ANN, ONE);
    let second = [Uid::new(2).unwrap()];
    add_flags(&ann_on_other_node, &second, SystemFlags::DELETED).await;
    let kept = ann_on_other_node
        .select(INBOX, SelectMode::ReadOnly)
        .await
        .unwrap()
        .synced_modseq();
    // SELECT has read the mailbox's row, and not yet its messages.
    let mut select = Box::pin(ann.select(INBOX, SelectMode::ReadOnly));
    assert!(select.as_mut().now_or_never().is_none());
    ann_on_other_node.expunge(INBOX, &second).await.unwrap();
    let view = select.await.unwrap();
    assert_eq!(view.exists(), 2);
    assert!(view.resync(kept).await.unwrap().vanished.iter().eq(second));
}

#[tokio::test]
async fn open_session_does_not_wait_for_entries_that_a_recovery_has_lost() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let (older, before) = (cluster.fork(ONE), ann.quota(Freshness::Latest).await.unwrap());
    ann.set_quota(Some(1_000)).await.unwrap();
    cluster.replica(ONE, |replica| older.replica(ONE, |copy| std::mem::swap(replica, copy)));
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap(), before);
    assert_eq!(ann.quota(Freshness::Seen).await.unwrap(), before);
}
