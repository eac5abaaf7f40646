//! A bounded pool for hashing. A flood of log-ins takes neither all cores nor all memory (DESIGN D22), and a flood of guesses
//! does not starve known clients.
//!
//! Invariants
//! - At most `concurrency` hashes run, and at most [`HASHES_QUEUED_MAX`] of each trust level run or wait.
//! - The queues of the trust levels are served round-robin.

use std::sync::Arc;

use tokio::sync::Semaphore;

use super::limits::{HASH_QUEUE_TIMEOUT, HASHES_QUEUED_MAX};
use super::throttle::TrustLevel;

/// The pool is overloaded; retry later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("too many passwords are being checked")]
pub(super) struct Busy;

pub(super) struct HashPool {
    running: Arc<Semaphore>,
    known: Queue,
    neutral: Queue,
    suspicious: Queue,
}

/// The queue of one trust level.
struct Queue {
    slots: Arc<Semaphore>,
    /// Only the holder of this permit waits for `running`, which is first come, first served.
    head: Semaphore,
}

impl Queue {
    fn new() -> Self {
        Self {
            slots: Arc::new(Semaphore::new(HASHES_QUEUED_MAX)),
            head: Semaphore::new(1),
        }
    }
}

impl HashPool {
    pub(super) fn new(concurrency: usize) -> Self {
        Self {
            running: Arc::new(Semaphore::new(concurrency.max(1))),
            known: Queue::new(),
            neutral: Queue::new(),
            suspicious: Queue::new(),
        }
    }

    /// Uses half of the cores, and leaves the rest to logged-in sessions.
    pub(super) fn for_this_machine() -> Self {
        Self::new(std::thread::available_parallelism().map_or(1, |cores| cores.get() / 2))
    }

    fn queue(&self, trust: TrustLevel) -> &Queue {
        match trust {
            TrustLevel::Known => &self.known,
            TrustLevel::Neutral => &self.neutral,
            TrustLevel::Suspicious => &self.suspicious,
        }
    }

    /// Queues `hash` and runs it. Cancel safe: a dropped call leaves the queue, and a running hash finishes under its permit.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        trust: TrustLevel,
        hash: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Busy> {
        let queue = self.queue(trust);
        let slot = queue.slots.clone().try_acquire_owned().map_err(|_| Busy)?;
        let permit = tokio::time::timeout(HASH_QUEUE_TIMEOUT, async {
            let _head = queue.head.acquire().await?;
            self.running.clone().acquire_owned().await
        });
        let permit = permit.await.map_err(|_| Busy)?.map_err(|_| Busy)?;
        let hashed = tokio::task::spawn_blocking(move || {
            let hashed = hash();
            drop((slot, permit));
            hashed
        });
        // The task ends without a result only when the runtime shuts down.
        hashed.await.map_err(|_| Busy)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::sync::mpsc;

    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn concurrency_is_limited() {
        static RUNNING: AtomicUsize = AtomicUsize::new(0);
        static PEAK_CONCURRENCY: AtomicUsize = AtomicUsize::new(0);
        let pool = Arc::new(HashPool::new(2));
        let hashes = (0..50).map(|_| {
            let pool = pool.clone();
            tokio::spawn(async move {
                let hash = || {
                    PEAK_CONCURRENCY.fetch_max(RUNNING.fetch_add(1, Ordering::SeqCst) + 1, Ordering::SeqCst);
                    std::thread::yield_now();
                    RUNNING.fetch_sub(1, Ordering::SeqCst);
                };
                pool.run(TrustLevel::Neutral, hash).await
            })
        });
        for hash in hashes.collect::<Vec<_>>() {
            assert_eq!(hash.await.expect("ran"), Ok(()));
        }
        assert!((1..=2).contains(&PEAK_CONCURRENCY.load(Ordering::SeqCst)));
    }

    #[tokio::test]
    async fn full_queue_returns_busy() {
        let pool = Arc::new(HashPool::new(1));
        let (release, blocked) = mpsc::channel::<()>();
        let first = tokio::spawn({
            let pool = pool.clone();
            async move { pool.run(TrustLevel::Suspicious, move || blocked.recv().is_ok()).await }
        });
        let waiting: Vec<_> = (1..HASHES_QUEUED_MAX)
            .map(|n| {
                let pool = pool.clone();
                tokio::spawn(async move { pool.run(TrustLevel::Suspicious, move || n).await })
            })
            .collect();
        while pool.suspicious.slots.available_permits() > 0 {
            tokio::task::yield_now().await;
        }
        assert_eq!(pool.run(TrustLevel::Suspicious, || ()).await, Err(Busy));
        waiting.iter().take(10).for_each(tokio::task::JoinHandle::abort);
        while pool.suspicious.slots.available_permits() < 10 {
            tokio::task::yield_now().await;
        }
        release.send(()).expect("still running");
        assert_eq!(first.await.expect("ran"), Ok(true));
        assert_eq!(
            pool.run(TrustLevel::Suspicious, || 7).await,
            Ok(7),
            "places of those who gave up are free again"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn queue_timeout_returns_busy() {
        let pool = HashPool::new(1);
        let permit = pool.running.clone().acquire_owned().await.expect("open");
        assert_eq!(pool.run(TrustLevel::Suspicious, || ()).await, Err(Busy));
        drop(permit);
        assert_eq!(pool.suspicious.slots.available_permits(), HASHES_QUEUED_MAX);
    }

    #[tokio::test]
    async fn full_queue_of_guesses_does_not_block_known_clients() {
        let pool = HashPool::new(1);
        let (release, blocked) = mpsc::channel::<()>();
        let (ran, order) = mpsc::channel();
        let first = async { pool.run(TrustLevel::Suspicious, move || blocked.recv().is_ok()).await };
        let guesses = (1..HASHES_QUEUED_MAX).map(|_| {
            let ran = ran.clone();
            pool.run(TrustLevel::Suspicious, move || ran.send(TrustLevel::Suspicious))
        });
        let guesses = futures::future::join_all(guesses);
        let owner = async {
            let ran = ran.clone();
            let known_login = pool.run(TrustLevel::Known, move || ran.send(TrustLevel::Known));
            tokio::join!(known_login, async { release.send(()).expect("still running") }).0
        };
        let (_, guesses, owner) = tokio::join!(first, guesses, owner);
        assert!(owner.is_ok() && guesses.iter().all(Result::is_ok));
        let before = order
            .try_iter()
            .take_while(|standing| *standing != TrustLevel::Known)
            .count();
        assert!(before < 5, "{before} guesses went first");
    }
}
