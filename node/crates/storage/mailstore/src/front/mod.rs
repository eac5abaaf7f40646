//! The API for protocol sessions: accounts, mailbox views, streamed bodies and deliveries. Wherever the group's replicas are, a
//! call either takes effect, or its error says whether it still may.
//!
//! Invariants
//! - Each acknowledged change is reported by a single function, and only after the group has committed and applied the change
//!   (P1).
//! - No message is buffered whole: at most a few of its pieces are in memory.
//!
//! Must not know: protocol grammars and reply formats.

mod account;
mod account_move;
mod acting;
mod analysis;
mod append;
mod backup_folder;
mod body_copy;
mod body_reader;
mod body_writer;
mod change_log;
mod closer;
mod collections;
mod copy;
mod create_accounts;
mod delete;
mod deleted;
mod deliver;
mod downgrade;
mod edited_message;
mod empty_queues;
mod error;
mod feed;
mod group_topic;
mod header_thread;
mod hidden_children;
mod holds;
mod import;
mod led_queues;
pub mod list_cache;
mod maildrop;
mod mailing_list;
mod message_bytes;
pub mod message_list;
mod metadata;
mod objects;
pub mod outbound;
mod outgoing;
mod preferences;
mod propose;
mod push;
mod queue;
mod queued;
mod redeliver;
mod rename;
pub mod restore;
mod resync;
mod routing;
pub mod saved_views;
mod scripts;
mod sending;
mod share_notifications;
pub mod shared_list;
mod snoozes;
mod special_names;
mod submissions;
mod sweeper;
mod transfer;
mod undeliverable;
mod unreadable_retained;
mod updates;
mod usage;
mod view;
mod visits;
mod watch;
mod web_sessions;

use std::collections::HashMap;
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Weak};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use mail_model::{AccountId, GroupId, MailboxId};
use parking_lot::Mutex;
use replication::{GroupClient, Token};

pub use account::Account;
pub use account_move::AccountCopy;
pub use acting::ActorSource;
pub use append::{NewMessage, PendingAppend};
pub use body_reader::{BodyReader, VerifiedBody};
pub use body_writer::{Body, BodyWriter};
pub use closer::{DeliveryCloser, OpenDeliveries};
pub use collections::{
    AddedItems, Collections, DeletedItem, ItemWriter, LeftOutItem, RecoveredItems, SchedulingFeed, SubscriptionFeed,
    WriteOutcome,
};
pub use deleted::{DeletedFilter, DeletedFolder, DeletedMail, DeletedSelection, SenderAndSubject, StepProgress};
pub use deliver::{Accepted, DeliverRecipient, Deliveries, Delivery, Queued, StoredDelivery};
pub use empty_queues::QueueKind;
pub use error::{ErrorClass, StoreError};
pub use feed::{AccountFeed, FeedNotification};
pub use holds::RemovedMessage;
pub use import::{ImportReceipt, ImportedMessage};
pub use led_queues::LedQueues;
pub use maildrop::Maildrop;
pub use message_bytes::Pop3Counter;
pub use message_list::{MessageList, ViewEntry};
pub use objects::Condition;
pub use outbound::{OutboundFeed, OutboundQueue};
pub use outgoing::{GeneratedOutgoing, Outgoing};
pub use preferences::{AccountLanguages, Preferences, is_preference_name};
pub use push::PushFeed;
pub use queued::{BatchError, GeneratedMessage, GeneratedRecipient, GroupQueue, QueueBatch, QueuedDelivery};
pub use restore::{
    LostCommands, LostWrites, MissingItems, OutboundKeys, RestoreError, RestoreFilter, RestoreFolder, RestoreMode,
    RestoreProgress, RestoreSelection, RestoreSpace, RestoredEntries, RestoredHeld, RevokedGrant, Unreadable,
};
pub use resync::Resync;
pub use sweeper::Sweeper;
pub use unreadable_retained::{Retained, UnreadableRetained};
pub use updates::{Update, Updates};
pub use usage::Usage;
pub use view::{Expunges, MailboxView, SelectMode};
pub use visits::{GroupRound, GroupVisits};
pub use watch::{AccountWatch, Change};

pub use crate::id::content_id;

use self::routing::AccountState;
use self::shared_list::{ListVersion, SharedList};
use crate::codec;
use crate::command::{Answer, EraseAccount, GroupCommand};
use crate::limits::{CHECK_TIMEOUT, COMMAND_TIMEOUT, ERASE_BATCH_ROWS, READ_TIMEOUT, SAVED_VIEW_MESSAGES_MIN};
use crate::query::{AnyQuery, BodiesReport, CheckBodies, GroupQuery, MailboxInfo};

/// The mail store as seen by a node that serves client sessions. Cheap to clone.
#[derive(Clone)]
pub struct Mailstore {
    inner: Arc<Inner>,
}

struct Inner {
    client: Arc<dyn GroupClient>,
    /// Accounts in use on this node. Sessions of one account share the newest token seen (DESIGN D6).
    accounts: Mutex<HashMap<AccountId, Weak<AccountState>>>,
    pending_closes: closer::PendingCloses,
    empty_queues: empty_queues::EmptyQueues,
    queue_signals: propose::QueueSignals,
    /// Whether the policy retains deleted mail.
    retains_deleted: AtomicBool,
    copies: Copies,
    list_cache: list_cache::ListCache,
    saved_views: Option<Arc<saved_views::SavedViews>>,
}

/// Which copies of accounts a store reads. Only a live account is followed to another group.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Copies {
    Live,
    /// Those in past states of the groups.
    Backup,
    /// Those that a group keeps since a restore or recovery, while another group serves the account.
    Superseded,
}

/// This node's clock in milliseconds since 1970. It is only used to find due work; the group's log time decides whether that work
/// is carried out.
fn now_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or(u64::MAX)
}

/// The consistency level of a read (DESIGN D6).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Freshness {
    /// Everything that any node acknowledged before: SELECT, STATUS, LIST, NOOP, POP3 log-in. Asks the leader.
    Latest,
    /// Everything that this node has seen of the account: FETCH, SEARCH, what follows an event.
    Seen,
}

impl Mailstore {
    /// Creates a mail store on top of a group client.
    #[must_use]
    pub fn new(client: Arc<dyn GroupClient>) -> Self {
        Self::from_parts(client, None, Copies::Live)
    }

    /// Like [`Mailstore::new`], for groups that are read from a backup. An account that is not live in its group does not exist.
    #[must_use]
    pub fn of_backup(client: Arc<dyn GroupClient>) -> Self {
        Self::from_parts(client, None, Copies::Backup)
    }

    /// Like [`Mailstore::new`], with a cache directory that speeds up opening large mailboxes after a restart. No data is lost if
    /// that directory is lost.
    #[must_use]
    pub fn with_view_cache_dir(dir: PathBuf, client: Arc<dyn GroupClient>) -> Self {
        Self::from_parts(client, Some(Arc::new(saved_views::SavedViews::new(dir))), Copies::Live)
    }

    fn from_parts(
        client: Arc<dyn GroupClient>,
        saved_views: Option<Arc<saved_views::SavedViews>>,
        copies: Copies,
    ) -> Self {
        let inner = Inner {
            client,
            accounts: Mutex::default(),
            pending_closes: closer::PendingCloses::default(),
            empty_queues: empty_queues::EmptyQueues::default(),
            queue_signals: propose::QueueSignals::default(),
            retains_deleted: AtomicBool::new(true),
            copies,
            list_cache: list_cache::ListCache::default(),
            saved_views,
        };
        Self { inner: Arc::new(inner) }
    }

    /// Returns the handle of an account, without checking that it exists. The handle follows the account if it moves.
    #[must_use]
    pub fn account(&self, id: AccountId, group: GroupId) -> Account {
        let mut accounts = self.inner.accounts.lock();
        let existing = accounts.get(&id).and_then(Weak::upgrade);
        let shared = existing.unwrap_or_else(|| {
            if accounts.len() == accounts.capacity() {
                accounts.retain(|_, shared| shared.strong_count() > 0);
            }
            let shared = Arc::new(AccountState::new(id, group));
            accounts.insert(id, Arc::downgrade(&shared));
            shared
        });
        Account::new(self.clone(), shared, group)
    }

    fn shared_list(&self, account: AccountId, mailbox: MailboxId) -> Arc<SharedList> {
        self.inner.list_cache.get(account, mailbox)
    }

    /// Loads a mailbox's message list from the disk cache.
    async fn saved_view(&self, account: AccountId, mailbox: &MailboxInfo) -> Option<ListVersion> {
        let is_large = mailbox.messages as usize >= SAVED_VIEW_MESSAGES_MIN;
        let saved = self.inner.saved_views.as_ref().filter(|_| is_large)?;
        saved.load(account, mailbox.id).await
    }

    /// Caches a list for the next view of its mailbox.
    fn cache_list(&self, account: AccountId, list: &Arc<SharedList>) {
        let Some(latest) = list.latest() else { return };
        if let Some(saved) = &self.inner.saved_views {
            saved.save(account, list.mailbox(), &latest);
        }
        self.inner.list_cache.insert(account, list, latest.entries.len());
    }

    fn client(&self) -> &Arc<dyn GroupClient> {
        &self.inner.client
    }

    /// Proposes a command; the token covers its effect.
    async fn run<C: GroupCommand>(
        &self,
        group: GroupId,
        command: C,
        blob: Option<Bytes>,
        timeout: Duration,
    ) -> Result<(C::Reply, Token), StoreError> {
        let proposal = self.encode_command(group, &command.into(), blob)?;
        let applied = self.propose(group, proposal, timeout).await?;
        Ok((decode_answer(&applied.reply)?, Token(applied.index.0)))
    }

    /// All mail groups that this node knows, in ascending order.
    #[must_use]
    pub fn mail_groups(&self) -> Vec<GroupId> {
        self.client().mail_groups()
    }

    /// The mail groups that this node leads now.
    #[must_use]
    pub fn led_groups(&self) -> Vec<GroupId> {
        self.client().led_mail_groups()
    }

    /// Whether this node leads a group now.
    #[must_use]
    pub fn leads(&self, group: GroupId) -> bool {
        self.client().leads(group)
    }

    /// Checks that a group has a leader with a quorum.
    ///
    /// # Errors
    /// See [`StoreError`].
    pub async fn ping(&self, group: GroupId) -> Result<(), StoreError> {
        self.client().read_index(group, READ_TIMEOUT).await?;
        Ok(())
    }

    /// Permanently erases one batch of a removed account's mail. Returns whether nothing is left. Safe to retry.
    ///
    /// # Errors
    /// See [`StoreError`]; `OnHold` while a hold covers its data.
    pub async fn erase_batch(&self, account: AccountId, group: GroupId) -> Result<bool, StoreError> {
        let rows = ERASE_BATCH_ROWS;
        let step = self.run(group, EraseAccount { account, rows }, None, COMMAND_TIMEOUT);
        Ok(step.await?.0)
    }

    /// Runs the consistency check on all bodies of a group.
    ///
    /// # Errors
    /// See [`StoreError`]. Inconsistencies are in the report and are not errors.
    pub async fn check_bodies(&self, group: GroupId) -> Result<BodiesReport, StoreError> {
        let latest = self.client().read_index(group, READ_TIMEOUT).await?;
        let check = self.query_with_timeout(group, latest, CheckBodies {}, CHECK_TIMEOUT);
        Ok(check.await?.0)
    }

    /// Queries a replica that has applied the log up to `min_token`.
    async fn query<Q: GroupQuery>(
        &self,
        group: GroupId,
        min_token: Token,
        query: Q,
    ) -> Result<(Q::Reply, Token), StoreError> {
        self.query_with_timeout(group, min_token, query, READ_TIMEOUT).await
    }

    async fn query_with_timeout<Q: GroupQuery>(
        &self,
        group: GroupId,
        min_token: Token,
        query: Q,
        timeout: Duration,
    ) -> Result<(Q::Reply, Token), StoreError> {
        let request = encode_query(&query.into());
        let answer = self.client().query(group, min_token, request, timeout).await?;
        Ok((decode_answer(&answer.reply)?, answer.token))
    }
}

/// Not inlined, so that the crates that await a query do not compile the encoder again.
#[inline(never)]
fn encode_query(query: &AnyQuery) -> Bytes {
    codec::encode(query).into()
}

fn decode_answer<T: for<'b> minicbor::Decode<'b, ()>>(answer: &[u8]) -> Result<T, StoreError> {
    match codec::decode("answer of a group", answer)? {
        Answer::Done(reply) => Ok(reply),
        Answer::Rejected(rejection) => Err(rejection.into()),
    }
}
