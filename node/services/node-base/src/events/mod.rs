//! Queues this node's events for the cluster's journal until the system group has accepted them.
//!
//! Invariants
//! - Recording an event never blocks and never fails. If the queue is full, the event is only counted and logged.
//! - Events reach the journal in order, each once. A retry sends the same event, so the directory can detect the duplicate.
//! - The queue is also saved to a file, so that it survives a restart. If that file cannot be written or read, the only
//!   consequence is that a restart loses the queued events.

mod kind;
mod level;

use std::collections::VecDeque;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use cluster_directory::limits::{EVENT_EVIDENCE_MAX, EVENTS_BATCH_MAX};
use cluster_directory::{AppendEvents, ChangeError, Directory, Event, Rejection, Subject};
use mail_model::NodeId;
use parking_lot::{Mutex, MutexGuard};
use tokio::sync::watch;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio::time::{sleep, timeout};

pub use self::kind::EventKind;
pub use self::level::AllowedLevel;
use crate::clock::now_ms;
use crate::limits::{EVENTS_PENDING_MAX, EVENTS_RETRY_INTERVAL, EVENTS_SAVE_TIMEOUT, EVENTS_SERIES_WINDOW};

/// The file of pending events in the state directory.
pub const PENDING_EVENTS_FILE: &str = "untold-events";

/// A cheap handle to the queue of pending events.
#[derive(Clone)]
pub struct Journal {
    inner: Arc<Inner>,
}

struct Inner {
    node: NodeId,
    file: PathBuf,
    /// The event of the open series, which collects further lines. Lock this mutex before `queue`.
    open_series: Mutex<Option<Event>>,
    queue: Mutex<VecDeque<Event>>,
    /// The queue length, for tasks that wait for new events or for an empty queue.
    queue_len: watch::Sender<usize>,
}

impl Journal {
    /// Loads the events that an earlier process of this node left pending.
    pub fn open(state_dir: &Path, node: NodeId) -> Self {
        let file = state_dir.join(PENDING_EVENTS_FILE);
        let queue = VecDeque::from(read_pending(&file));
        let queue_len = watch::Sender::new(queue.len());
        let queue = Mutex::new(queue);
        Self {
            inner: Arc::new(Inner {
                node,
                file,
                open_series: Mutex::default(),
                queue,
                queue_len,
            }),
        }
    }

    /// Records an event about `subject`, with a human-readable line.
    pub fn record(&self, kind: EventKind, subject: Subject, text: impl Into<String>) {
        self.record_with_evidence(kind, subject, text, Vec::new());
    }

    /// Records an event with supporting evidence, one observation per line.
    pub fn record_with_evidence(
        &self,
        kind: EventKind,
        subject: Subject,
        text: impl Into<String>,
        evidence: Vec<String>,
    ) {
        self.end_series();
        self.enqueue(self.build_event(kind, subject, text.into(), evidence));
    }

    /// Records one line about this node. Lines that follow soon with the same `text` are added to the same event, so that a
    /// script with thousands of changes does not push all other events out of the journal.
    pub fn record_in_series(&self, kind: EventKind, text: String, line: String) {
        let event = self.build_event(kind, Subject::Node(self.inner.node), text, vec![line]);
        let mut series = self.lock_series();
        if let Some(open_event) = series.as_mut()
            && open_event.text == event.text
            && open_event.evidence.len() < EVENT_EVIDENCE_MAX
        {
            open_event.evidence.extend(event.evidence);
        } else if let Some(previous_event) = series.replace(event) {
            self.enqueue(previous_event);
        } else {
            let journal = self.clone();
            tokio::spawn(async move {
                sleep(EVENTS_SERIES_WINDOW).await;
                journal.end_series();
            });
        }
    }

    /// Closes the open series and queues its event.
    pub fn end_series(&self) {
        if let Some(event) = self.lock_series().take() {
            self.enqueue(event);
        }
    }

    fn lock_series(&self) -> MutexGuard<'_, Option<Event>> {
        self.inner.open_series.lock()
    }

    /// Builds an event, counts it, and logs it.
    fn build_event(&self, kind: EventKind, subject: Subject, text: String, evidence: Vec<String>) -> Event {
        let name = kind.as_str();
        metrics::counter!("holdfast_events_total", "kind" => name).increment(1);
        if kind.is_problem() {
            tracing::warn!(kind = name, ?evidence, "{text}");
        } else {
            tracing::info!(kind = name, ?evidence, "{text}");
        }
        Event {
            time_ms: now_ms(),
            node: self.inner.node,
            kind: name.to_owned(),
            subject,
            text,
            evidence,
        }
    }

    fn enqueue(&self, event: Event) {
        let mut queue = self.queue();
        if queue.len() >= EVENTS_PENDING_MAX {
            // Drop the newest event: the oldest ones show how the problem began.
            metrics::counter!("holdfast_events_lost_total").increment(1);
            return;
        }
        queue.push_back(event.truncated());
        self.inner.queue_len.send_replace(queue.len());
    }

    /// Sends pending events to the directory, with retries. Never returns.
    pub async fn run(self, directory: Directory) {
        let mut queue_len = self.inner.queue_len.subscribe();
        let mut save_task = None;
        loop {
            // The wait cannot fail, because `self` owns the sender.
            let _ = queue_len.wait_for(|len| *len > 0).await;
            self.save(&mut save_task).await;
            while let Some(command) = self.next_batch() {
                let count = command.events.len();
                match directory.change(command).await {
                    Ok(_) => self.remove_sent(count),
                    Err(ChangeError::Rejected(rejection)) if rejection != Rejection::NotBootstrapped => {
                        tracing::error!(%rejection, "the journal rejected these events; they are dropped");
                        self.remove_sent(count);
                    }
                    Err(error) => {
                        tracing::debug!(%error, "failed to send events to the journal, will retry");
                        sleep(EVENTS_RETRY_INTERVAL).await;
                        self.save(&mut save_task).await;
                    }
                }
            }
            self.save(&mut save_task).await;
        }
    }

    /// Returns the pending events, oldest first.
    pub fn pending(&self) -> Vec<Event> {
        self.queue().iter().cloned().collect()
    }

    /// Waits until all recorded events are in the journal. Cancel safe.
    pub async fn flushed(&self) {
        self.end_series();
        let _ = self.inner.queue_len.subscribe().wait_for(|len| *len == 0).await;
    }

    fn queue(&self) -> MutexGuard<'_, VecDeque<Event>> {
        self.inner.queue.lock()
    }

    fn next_batch(&self) -> Option<AppendEvents> {
        let events: Vec<Event> = self.queue().iter().take(EVENTS_BATCH_MAX).cloned().collect();
        (!events.is_empty()).then_some(AppendEvents { events })
    }

    /// Removes the oldest `count` events, which the directory has stored.
    pub fn remove_sent(&self, count: usize) {
        let mut queue = self.queue();
        queue.drain(..count);
        self.inner.queue_len.send_replace(queue.len());
    }

    /// Saves the pending events to the file. A hung state directory blocks one thread, and delays events only briefly.
    pub async fn save(&self, previous_save: &mut Option<JoinHandle<()>>) {
        if previous_save.as_ref().is_some_and(|save_task| !save_task.is_finished()) {
            return;
        }
        let journal = self.clone();
        let save_task = previous_save.insert(spawn_blocking(move || {
            let events = journal.pending();
            let file = &journal.inner.file;
            if let Err(error) = write_pending(file, events) {
                tracing::warn!(file = %file.display(), %error, "failed to save pending events; a restart would lose them");
            }
        }));
        let _ = timeout(EVENTS_SAVE_TIMEOUT, save_task).await;
    }
}

/// Writes the file. A file that a crash truncates fails to parse, and is ignored.
fn write_pending(file: &Path, events: Vec<Event>) -> io::Result<()> {
    if !events.is_empty() {
        return std::fs::write(file, AppendEvents { events }.to_bytes());
    }
    match std::fs::remove_file(file) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

fn read_pending(file: &Path) -> Vec<Event> {
    let parsed = match std::fs::read(file) {
        Ok(bytes) => AppendEvents::from_bytes(&bytes),
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Vec::new(),
        Err(error) => Err(error.to_string()),
    };
    match parsed {
        Ok(pending) => pending.events,
        Err(error) => {
            tracing::warn!(file = %file.display(), error, "failed to read the pending events from before the restart");
            Vec::new()
        }
    }
}
