//! The delivery log: one line with the outcome for each recipient of each message offered to this node. Lines are retained for
//! some days, and can be searched by transaction id, Message-ID or address. `docs/admin/monitoring.md` has the format.
//!
//! Invariants
//! - A session never waits for the log's disk: records that do not fit are dropped and counted.
//! - Nothing depends on the log: acknowledged mail is in the mail store, logged or not.
//! - It is the only place that retains addresses; only the owner can read its files.
//!
//! Must not know: protocols.

mod files;
pub mod limits;
mod reader;
mod record;
mod repeats;
mod traffic;
mod writer;

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{self, SyncSender};

use limits::{FLUSH_TIMEOUT, RECORDS_QUEUED_MAX};
use tokio::task::spawn_blocking;
use traffic::TrafficCounter;
use writer::{Writer, WriterCommand};

pub use reader::{Query, SearchResult};
pub use record::{AttemptResult, DeliveryRecord, LoggedOutcome};

/// The name of the log's subdirectory in the state directory.
const DIR: &str = "delivery-log";

/// Handle to the log of one node. Cheap to clone. When the last handle is dropped, the writer flushes and exits.
#[derive(Clone)]
pub struct DeliveryLog {
    inner: Arc<Inner>,
}

struct Inner {
    dir: PathBuf,
    commands: SyncSender<WriterCommand>,
    traffic: TrafficCounter,
}

impl DeliveryLog {
    /// Opens the log below a node's state directory, and creates its directory if needed. Retention is `days` days.
    ///
    /// # Errors
    /// When the directory cannot be created, or the writer thread cannot be started.
    pub fn open(state_dir: &Path, days: u32) -> io::Result<Self> {
        let dir = state_dir.join(DIR);
        let writer = Writer::open(&dir, days)?;
        // Buffers records during a short disk stall. A full queue drops records instead of blocking.
        let (commands, receiver) = mpsc::sync_channel(RECORDS_QUEUED_MAX);
        std::thread::Builder::new()
            .name("delivery-log".to_owned())
            .spawn(move || writer.run(&receiver))?;
        let traffic = TrafficCounter::default();
        let inner = Arc::new(Inner { dir, commands, traffic });
        Ok(Self { inner })
    }

    pub(crate) fn traffic(&self) -> &TrafficCounter {
        &self.inner.traffic
    }

    /// Queues a record for writing.
    pub fn record(&self, mut record: DeliveryRecord) {
        self.inner.traffic.count_outgoing(&record.outcome);
        record.truncate_fields();
        if self
            .inner
            .commands
            .try_send(WriterCommand::Write(Box::new(record)))
            .is_err()
        {
            writer::count_lost(1);
        }
    }

    /// Waits until all earlier records are written, or until a timeout if the disk stalls. Used at a clean shutdown.
    pub async fn flush(&self) {
        let inner = self.inner.clone();
        // Only a runtime shutdown cancels this, and then no caller is waiting.
        let _ = spawn_blocking(move || inner.flush()).await;
    }

    /// Returns the records about a message or an address, newest first.
    ///
    /// # Errors
    /// When the directory cannot be read. An unreadable file is skipped, and the result says so.
    pub async fn search(&self, query: Query) -> io::Result<SearchResult> {
        let inner = self.inner.clone();
        let search = move || {
            inner.flush();
            reader::search(&inner.dir, &query)
        };
        spawn_blocking(search).await.map_err(io::Error::other)?
    }
}

impl Inner {
    fn flush(&self) {
        let (done, done_receiver) = mpsc::sync_channel(1);
        if self.commands.try_send(WriterCommand::Flush(done)).is_ok() {
            // A timeout means that the disk is slow or the writer has exited. The files can be read anyway.
            let _ = done_receiver.recv_timeout(FLUSH_TIMEOUT);
        }
    }
}

#[cfg(test)]
mod tests;
