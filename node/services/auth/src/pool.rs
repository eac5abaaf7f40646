//! A bounded pool for hashing. A flood of log-ins takes neither all cores nor all memory (DESIGN D22), and a flood of guesses
//! does not starve known clients.
//!
//! Invariants
//! - At most `concurrency` hashes run, and at most [`HASHES_QUEUED_MAX`] of each trust level run or wait.
//! - The queues of the trust levels are served round-robin.

use std::sync::Arc;

use tokio::sync::Semaphore;

use super::limits::{HASH_WAIT, HASHES_QUEUED_MAX};
use super::throttle::Standing;

/// The pool is overloaded; retry later.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("too many passwords are being checked")]
pub(super) struct Busy;

pub(super) struct HashPool {
    running: Arc<Semaphore>,
    known: Queue,
    unremarkable: Queue,
    conspicuous: Queue,
}

/// The queue of one trust level.
struct Queue {
    places: Arc<Semaphore>,
    /// Only the holder waits for `running`, which is first come, first served.
    head: Semaphore,
}

impl Queue {
    fn new() -> Self {
        Self {
            places: Arc::new(Semaphore::new(HASHES_QUEUED_MAX)),
            head: Semaphore::new(1),
        }
    }
}

impl HashPool {
    pub(super) fn new(at_once: usize) -> Self {
        Self {
            running: Arc::new(Semaphore::new(at_once.max(1))),
            known: Queue::new(),
            unremarkable: Queue::new(),
            conspicuous: Queue::new(),
        }
    }

    /// Uses half of the cores, and leaves the rest to logged-in sessions.
    pub(super) fn for_this_machine() -> Self {
        Self::new(std::thread::available_parallelism().map_or(1, |cores| cores.get() / 2))
    }

    fn queue(&self, standing: Standing) -> &Queue {
        match standing {
            Standing::Known => &self.known,
            Standing::Unremarkable => &self.unremarkable,
            Standing::Conspicuous => &self.conspicuous,
        }
    }

    /// Queues `hash` and runs it. Cancel safe: a dropped call leaves the queue, and a running hash finishes under its permit.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        standing: Standing,
        hash: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Busy> {
        let queue = self.queue(standing);
        let place = queue.places.clone().try_acquire_owned().map_err(|_| Busy)?;
        let turn = tokio::time::timeout(HASH_WAIT, async {
            let _head = queue.head.acquire().await?;
            self.running.clone().acquire_owned().await
        });
        let turn = turn.await.map_err(|_| Busy)?.map_err(|_| Busy)?;
        let hashed = tokio::task::spawn_blocking(move || {
            let hashed = hash();
            drop((place, turn));
            hashed
        });
        // It ends without a result only when the runtime shuts down.
        hashed.await.map_err(|_| Busy)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};
    use std::sync::mpsc;

    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn no_more_run_at_once_than_allowed() {
        static RUNNING: AtomicUsize = AtomicUsize::new(0);
        static MOST: AtomicUsize = AtomicUsize::new(0);
        let pool = Arc::new(HashPool::new(2));
        let hashes = (0..50).map(|_| {
            let pool = pool.clone();
            tokio::spawn(async move {
                let hash = || {
                    MOST.fetch_max(RUNNING.fetch_add(1, Ordering::SeqCst) + 1, Ordering::SeqCst);
                    std::thread::yield_now();
                    RUNNING.fetch_sub(1, Ordering::SeqCst);
                };
                pool.run(Standing::Unremarkable, hash).await
            })
        });
        for hash in hashes.collect::<Vec<_>>() {
            assert_eq!(hash.await.expect("ran"), Ok(()));
        }
        assert!((1..=2).contains(&MOST.load(Ordering::SeqCst)));
    }

    #[tokio::test]
    async fn past_the_queue_s_bound_one_is_told_to_come_again() {
        let pool = Arc::new(HashPool::new(1));
        let (release, blocked) = mpsc::channel::<()>();
        let first = tokio::spawn({
            let pool = pool.clone();
            async move { pool.run(Standing::Conspicuous, move || blocked.recv().is_ok()).await }
        });
        let waiting: Vec<_> = (1..HASHES_QUEUED_MAX)
            .map(|n| {
                let pool = pool.clone();
                tokio::spawn(async move { pool.run(Standing::Conspicuous, move || n).await })
            })
            .collect();
        while pool.conspicuous.places.available_permits() > 0 {
            tokio::task::yield_now().await;
        }
        assert_eq!(pool.run(Standing::Conspicuous, || ()).await, Err(Busy));
        waiting.iter().take(10).for_each(tokio::task::JoinHandle::abort);
        while pool.conspicuous.places.available_permits() < 10 {
            tokio::task::yield_now().await;
        }
        release.send(()).expect("still running");
        assert_eq!(first.await.expect("ran"), Ok(true));
        assert_eq!(
            pool.run(Standing::Conspicuous, || 7).await,
            Ok(7),
            "places of those who gave up are free again"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn whoever_waits_too_long_is_told_to_come_again() {
        let pool = HashPool::new(1);
        let turn = pool.running.clone().acquire_owned().await.expect("open");
        assert_eq!(pool.run(Standing::Conspicuous, || ()).await, Err(Busy));
        drop(turn);
        assert_eq!(pool.conspicuous.places.available_permits(), HASHES_QUEUED_MAX);
    }

    #[tokio::test]
    async fn a_full_queue_of_guesses_is_not_in_the_way_of_who_is_known() {
        let pool = HashPool::new(1);
        let (release, blocked) = mpsc::channel::<()>();
        let (ran, order) = mpsc::channel();
        let first = async { pool.run(Standing::Conspicuous, move || blocked.recv().is_ok()).await };
        let guesses = (1..HASHES_QUEUED_MAX).map(|_| {
            let ran = ran.clone();
            pool.run(Standing::Conspicuous, move || ran.send(Standing::Conspicuous))
        });
        let guesses = futures::future::join_all(guesses);
        let owner = async {
            let ran = ran.clone();
            let let_in = pool.run(Standing::Known, move || ran.send(Standing::Known));
            tokio::join!(let_in, async { release.send(()).expect("still running") }).0
        };
        let (_, guesses, owner) = tokio::join!(first, guesses, owner);
        assert!(owner.is_ok() && guesses.iter().all(Result::is_ok));
        let before = order
            .try_iter()
            .take_while(|standing| *standing != Standing::Known)
            .count();
        assert!(before < 5, "{before} guesses went first");
    }
}
