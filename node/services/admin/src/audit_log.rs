//! This node's access to the audit log: it commits records, and queues those that need not or cannot be committed at once.
//!
//! Invariants
//! - The directory recognizes a repeated item, so any task may send the queue, and an uncertain proposal is simply repeated.
//! - The queue keeps its order, so an outcome follows its record.
//! - While the directory does not answer, the queue is also in a file. If the queue overflows, a record of the gap follows.
//!
//! Must not know: which calls are recorded, and what their records say.

pub mod queue;
mod worker;

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use cluster_directory::{AppendAudit, AuditBody, AuditHead, AuditItem, AuditKind, AuditRecord, Directory, Read};
use mail_model::{AccountId, Level};
use net::budget::{Client, RateLimiter};
use node_base::clock::now_ms;
use node_base::lock;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, timeout};

use self::queue::Queue;
use crate::failure::ApiError;
use crate::limits::{
    AUDIT_COMMIT_TIMEOUT, AUDIT_REFUSAL_BURST_MAX, AUDIT_REFUSAL_REFILL_PERIOD, AUDIT_WARNING_PERCENT,
};

/// The file of queued items in the state directory.
const PENDING_FILE: &str = "pending-audit";

/// A handle to the audit log, and the worker that sends its queue. Cheap to clone.
#[derive(Clone)]
pub struct AuditLog(Arc<Shared>);

struct Shared {
    directory: Directory,
    node: String,
    file: PathBuf,
    /// Whether the cluster is known to be at the level of the audit log.
    is_on: AtomicBool,
    queue: Mutex<Queue>,
    has_items: Notify,
    /// Held while the file is written.
    saving: Arc<tokio::sync::Mutex<()>>,
    /// Until when one record stands for the repetitions of an access, by the hash of that access.
    recent: Mutex<HashMap<blake3::Hash, Instant>>,
    refusals: Mutex<RateLimiter>,
    /// As the worker has last read it.
    head: Mutex<Option<AuditHead>>,
}

impl AuditLog {
    /// Loads the items that an earlier process of the node of this name has left in the queue. Blocks.
    #[must_use]
    pub fn open(directory: Directory, node: &str, state_dir: &Path) -> Self {
        let file = state_dir.join(PENDING_FILE);
        Self(Arc::new(Shared {
            directory,
            node: node.to_owned(),
            queue: Mutex::new(Queue::load(&file)),
            file,
            is_on: AtomicBool::new(false),
            has_items: Notify::new(),
            saving: Arc::default(),
            recent: Mutex::default(),
            refusals: Mutex::new(RateLimiter::new(AUDIT_REFUSAL_BURST_MAX, AUDIT_REFUSAL_REFILL_PERIOD)),
            head: Mutex::default(),
        }))
    }

    /// What an administrator must know about the audit log, one sentence each.
    #[must_use]
    pub fn problems(&self) -> Vec<String> {
        let head = *lock(&self.0.head);
        let is_nearly_full = |head: &AuditHead| head.bytes >= head.bytes_max / 100 * AUDIT_WARNING_PERCENT;
        Vec::from_iter(head.filter(is_nearly_full).map(|head| {
            format!(
                "the audit log is nearly as large as it may be, and above {} its oldest records are deleted before they are {} days old",
                inspect::amounts::bytes(head.bytes_max),
                head.days
            )
        }))
    }

    /// Sends the queue for a short time, and saves what is left for the next start.
    pub async fn close(&self) {
        if !self.flush_briefly().await {
            self.stall().await;
        }
    }

    /// A record of this node and this moment, without an actor and without subjects.
    pub(crate) fn new_record(&self, kind: AuditKind, call: &str) -> AuditRecord {
        AuditRecord {
            id: rand::random::<[u8; 16]>().into(),
            time_ms: now_ms(),
            node: self.0.node.clone(),
            kind,
            actor: String::new(),
            via: "cluster".to_owned(),
            client: None,
            call: call.to_owned(),
            accounts: Vec::new(),
            domains: Vec::new(),
            outcome: None,
        }
    }

    /// Returns once `items` are committed.
    pub(crate) async fn commit(&self, items: Vec<AuditItem>) -> Result<(), ApiError> {
        Box::pin(self.0.directory.change(AppendAudit { items })).await?;
        Ok(())
    }

    /// Like `new_record`, for a test that plays another node.
    #[cfg(feature = "testing")]
    pub fn new_test_record(&self, kind: AuditKind, call: &str) -> AuditRecord {
        self.new_record(kind, call)
    }

    /// Commits items that belong to no call of this node.
    #[cfg(feature = "testing")]
    pub async fn commit_test_items(&self, items: Vec<AuditItem>) -> Result<(), ApiError> {
        self.commit(items).await
    }

    /// Commits `item`, or else queues it durably after a short wait. Returns false if the cluster has no audit log yet.
    pub(crate) async fn commit_or_queue(&self, item: AuditItem) -> bool {
        let is_stalled = lock(&self.0.queue).is_stalled;
        if !is_stalled && let Ok(Ok(is_on)) = timeout(AUDIT_COMMIT_TIMEOUT, self.commit_if_on(item.clone())).await {
            return is_on;
        }
        self.enqueue(item);
        self.stall().await;
        true
    }

    async fn commit_if_on(&self, item: AuditItem) -> Result<bool, ApiError> {
        let is_on = self.is_on(Read::Local).await?;
        if is_on {
            self.commit(vec![item]).await?;
        }
        Ok(is_on)
    }

    /// Queues an item for the worker.
    pub(crate) fn enqueue(&self, item: AuditItem) {
        if !lock(&self.0.queue).push(item) {
            metrics::counter!("holdfast_audit_omitted_total", "reason" => "overflow").increment(1);
        }
        self.0.has_items.notify_one();
    }

    /// Whether another refusal of this actor is to be recorded.
    pub(crate) fn admits_refusal(&self, actor: &str) -> bool {
        let (mut limiter, client) = (lock(&self.0.refusals), Client::Account(rate_limit_key(actor)));
        let is_admitted = limiter.wait_time(client).is_zero();
        if is_admitted {
            limiter.charge(client, 1);
        } else {
            metrics::counter!("holdfast_audit_omitted_total", "reason" => "refusal-rate").increment(1);
        }
        is_admitted
    }

    /// Whether a recent record stands for this access.
    pub(crate) fn is_recent(&self, access: &blake3::Hash) -> bool {
        lock(&self.0.recent)
            .get(access)
            .is_some_and(|end| Instant::now() < *end)
    }

    /// Lets the record of an access stand for its repetitions during `period`.
    pub(crate) fn remember(&self, access: blake3::Hash, period: Duration) {
        let (mut recent, now) = (lock(&self.0.recent), Instant::now());
        if recent.len() == recent.capacity() {
            recent.retain(|_, end| now < *end);
        }
        recent.insert(access, now + period);
    }

    /// Sends the queue for a short time, unless the directory is known not to answer. Returns whether all is sent.
    pub async fn flush_briefly(&self) -> bool {
        let is_stalled = lock(&self.0.queue).is_stalled;
        !is_stalled && matches!(timeout(AUDIT_COMMIT_TIMEOUT, self.flush()).await, Ok(Ok(())))
    }

    /// Sends the queue until it is empty. Cancel safe.
    pub async fn flush(&self) -> Result<(), ApiError> {
        loop {
            let (items, end) = lock(&self.0.queue).next_batch();
            if items.is_empty() {
                lock(&self.0.queue).is_stalled = false;
                return Ok(());
            }
            // An item is queued below the level only if the level was unknown.
            if self.is_on(Read::Fresh).await? {
                self.commit(items).await?;
            }
            let lost = lock(&self.0.queue).remove_before(end);
            if lost > 0 {
                let mut record = self.new_record(AuditKind::Gap, "audit/overflow");
                record.outcome = Some(format!("{lost} entries lost"));
                let (body, arguments) = (AuditBody::Record(Box::new(record)), None);
                self.enqueue(AuditItem { body, arguments });
            }
        }
    }

    async fn is_on(&self, read: Read) -> Result<bool, ApiError> {
        if !self.0.is_on.load(Ordering::Relaxed) && self.0.directory.level(read).await? >= Level::AUDIT_LOG {
            self.0.is_on.store(true, Ordering::Relaxed);
        }
        Ok(self.0.is_on.load(Ordering::Relaxed))
    }

    /// Notes that the directory does not answer, and saves the queue.
    async fn stall(&self) {
        lock(&self.0.queue).is_stalled = true;
        self.save().await;
    }

    /// Brings the file up to date. A state directory that hangs blocks one thread, and delays a call only briefly.
    async fn save(&self) {
        let log = self.clone();
        let saving = async move {
            let guard = log.0.saving.clone().lock_owned().await;
            let items = lock(&log.0.queue).take_unsaved()?;
            let write = move || {
                if let Err(error) = queue::write(&log.0.file, items) {
                    let file = log.0.file.display();
                    tracing::error!(%file, %error, "failed to save queued audit records; a restart would lose them");
                }
                drop(guard);
            };
            tokio::task::spawn_blocking(write).await.ok()
        };
        let _ = timeout(AUDIT_COMMIT_TIMEOUT, saving).await;
    }
}

/// The key under which a rate limiter counts the requests of a caller of this name.
#[must_use]
pub fn rate_limit_key(name: &str) -> AccountId {
    let bytes = blake3::hash(name.as_bytes());
    AccountId(bytes.as_bytes().first_chunk().copied().map_or(0, u64::from_be_bytes))
}

pub(crate) fn api_kind(kind: AuditKind) -> admin_api::AuditKind {
    match kind {
        AuditKind::Change => admin_api::AuditKind::Change,
        AuditKind::Read => admin_api::AuditKind::Read,
        AuditKind::Refusal => admin_api::AuditKind::Refusal,
        AuditKind::SignIn => admin_api::AuditKind::SignIn,
        AuditKind::Gap => admin_api::AuditKind::Gap,
    }
}
