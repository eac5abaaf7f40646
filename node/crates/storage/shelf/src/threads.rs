//! The threads on which a shelf's blocking calls run.
//!
//! Invariant: a call waits for a thread only behind calls of its own [`IoQueue`]. So downloads do not delay a write, or the
//! queries that precede it, by more than their share of the disk.

use std::time::Instant;

use crate::error::{ShelfError, ShelfLabel};
use crate::io_pool::IoPool;
use crate::limits::IO_THREADS;

/// The kinds of foreground calls. Each has threads of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IoQueue {
    /// Queries, reads of the log, and all other calls.
    General,
    /// Applying committed entries.
    Apply,
    /// Reading bodies for clients and for other nodes.
    Bodies,
}

/// All thread pools of one shelf.
pub(crate) struct Threads {
    /// In the order of [`IoQueue`].
    foreground: [IoPool; 3],
    /// One thread for long background work.
    background: IoPool,
}

impl Threads {
    pub(crate) fn start(label: &ShelfLabel) -> Result<Self, ShelfError> {
        let start = |name| IoPool::start(label, name, IO_THREADS);
        Ok(Self {
            foreground: [start("io")?, start("apply")?, start("body")?],
            background: IoPool::start(label, "aside", 1)?,
        })
    }

    pub(crate) fn foreground(&self, queue: IoQueue) -> &IoPool {
        &self.foreground[queue as usize]
    }

    pub(crate) fn background(&self) -> &IoPool {
        &self.background
    }

    /// Whether foreground calls wait for a thread.
    pub(crate) fn is_busy(&self) -> bool {
        self.foreground.iter().any(IoPool::is_busy)
    }

    /// Queued foreground calls still run. Queued background work is dropped.
    pub(crate) fn close(&self) {
        self.foreground.iter().for_each(IoPool::close);
        self.background.fail();
    }

    /// Drops all queued calls.
    pub(crate) fn fail(&self) {
        self.pools().for_each(IoPool::fail);
    }

    /// Whether all threads have ended by `deadline`.
    pub(crate) fn wait_ended(&self, deadline: Instant) -> bool {
        self.pools().all(|pool| pool.wait_ended(deadline))
    }

    fn pools(&self) -> impl Iterator<Item = &IoPool> {
        self.foreground.iter().chain([&self.background])
    }
}
