//! Purges a shelf of deleted data, on request and by default every four weeks: first the logs of its replicas, then its files.
//! `docs/developer/shelves.md` has the stages.
//!
//! Invariants
//! - A shelf runs one purge at a time. A request ends the running one, which may have begun before the deletion.
//! - The schedule is on the shelf, so restarts do not postpone a purge. A purge that has failed stays due.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use mail_model::{GroupId, ShelfId};
use node_base::clock::now_ms;
use node_base::lock;
use node_base::replicator::NodeReplicator;
use replication::LogPurgeError;
use shelf::{Purge, PurgeLeftover, PurgeStep, ReplicaState, Shelf, ShelfError};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, sleep};

use super::garbage::SharedCollector;
use super::scrub::run_blocking;
use crate::limits::{
    GARBAGE_BYTES_PER_SECOND, PURGE_CHECK_INTERVAL, PURGE_LOG_TIMEOUT, PURGE_POLL_INTERVAL, PURGE_POSTPONEMENT_MAX,
    PURGE_READER_TIMEOUT, PURGE_RESUME_DELAY, REQUESTED_PURGE_BYTES_PER_SECOND,
};

/// Why a shelf may still have deleted data after a purge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PurgeObstacle {
    /// The shelf is not in use, or was closed during the purge.
    NotInUse,
    /// The log of this group's replica was not purged.
    Log(GroupId, LogPurgeError),
    /// The shelf has data of a replica of this group that does not run.
    InactiveReplica(GroupId),
    /// A file or directory stays.
    Leftover(PurgeLeftover),
    /// A reader has kept old files in use for [`PURGE_READER_TIMEOUT`].
    Reader,
    /// The purge has stopped with this error.
    Failed(String),
}

type Reply = oneshot::Sender<Vec<PurgeObstacle>>;

/// The way to the purge task of one opening of a shelf.
#[derive(Clone)]
pub(super) struct PurgeHandle {
    /// One request is enough: the task takes it at once, and drops the previous one.
    requests: mpsc::Sender<Reply>,
    remaining_bytes: Arc<AtomicU64>,
}

impl PurgeHandle {
    /// Purges the shelf now. Returns `None` if the shelf is closed first, or a later request takes over.
    pub(super) async fn request(&self) -> Option<Vec<PurgeObstacle>> {
        let (reply, obstacles) = oneshot::channel();
        self.requests.send(reply).await.ok()?;
        obstacles.await.ok()
    }

    pub(super) fn remaining_bytes(&self) -> u64 {
        self.remaining_bytes.load(Ordering::Relaxed)
    }
}

/// The purge task of an open shelf.
pub(super) struct Purger {
    id: ShelfId,
    shelf: Shelf,
    replicator: NodeReplicator,
    shared: Arc<SharedCollector>,
    /// The time between the starts of automatic purges.
    interval: Duration,
    remaining_bytes: Arc<AtomicU64>,
    /// Held by each blocking call. The last call of an abandoned purge must not write the schedule after its successor.
    turn: Arc<tokio::sync::Mutex<()>>,
}

impl Purger {
    /// Starts the task, which ends when the shelf fails or the handle is dropped.
    pub(super) fn spawn(
        id: ShelfId,
        shelf: Shelf,
        replicator: NodeReplicator,
        shared: Arc<SharedCollector>,
        interval: Duration,
    ) -> PurgeHandle {
        let ((requests, receiver), remaining_bytes) = (mpsc::channel(1), Arc::<AtomicU64>::default());
        let purger = Self {
            id,
            shelf,
            replicator,
            shared,
            interval,
            remaining_bytes: remaining_bytes.clone(),
            turn: Arc::default(),
        };
        tokio::spawn(purger.run(receiver));
        PurgeHandle {
            requests,
            remaining_bytes,
        }
    }

    async fn run(self, mut requests: mpsc::Receiver<Reply>) {
        let mut reply = None;
        loop {
            tokio::select! {
                _ = self.shelf.failed() => return,
                request = requests.recv() => match request {
                    Some(request) => reply = Some(request),
                    None => return,
                },
                () = self.work(reply.take()) => return,
            }
        }
    }

    /// Runs the requested purge, if any, and then the scheduled ones, until the shelf is closed.
    async fn work(&self, reply: Option<Reply>) {
        let mut pause = PURGE_RESUME_DELAY;
        if let Some(reply) = reply {
            let obstacles = self.purge_now().await;
            // The caller may have stopped waiting.
            let _ = reply.send(obstacles.unwrap_or_else(|error| vec![PurgeObstacle::Failed(error.to_string())]));
            pause = PURGE_CHECK_INTERVAL;
        }
        loop {
            sleep(std::mem::replace(&mut pause, PURGE_CHECK_INTERVAL)).await;
            match self.purge_if_due(now_ms() / 1_000).await {
                Ok(obstacles) if obstacles.is_empty() => {}
                Ok(obstacles) => {
                    let shelf = &self.shelf.label().name;
                    tracing::warn!(%shelf, ?obstacles, "deleted data may remain; holdfast shelf purge explains why");
                }
                Err(error) if error.class() == shelf::ErrorClass::Closed => return,
                Err(error) => tracing::warn!(%error, "failed to purge deleted data, will retry"),
            }
        }
    }

    async fn purge_now(&self) -> Result<Vec<PurgeObstacle>, ShelfError> {
        let began_s = now_ms() / 1_000;
        let obstacles = self.purge_logs().await?;
        let purge = self.blocking(move |shelf| shelf.begin_purge(began_s, REQUESTED_PURGE_BYTES_PER_SECOND));
        // All shelves have begun this purge together, and must take turns again.
        self.purge_files(purge.await?, obstacles, self.first_delay()).await
    }

    async fn purge_if_due(&self, now_s: u64) -> Result<Vec<PurgeObstacle>, ShelfError> {
        let schedule = self.blocking(Shelf::purge_schedule).await?;
        let Some(schedule) = schedule else {
            let due_s = now_s + self.first_delay().as_secs();
            return self
                .blocking(move |shelf| shelf.schedule_purge(due_s))
                .await
                .map(|()| Vec::new());
        };
        if !is_due(schedule.due_s, now_s, self.interval) {
            return Ok(Vec::new());
        }
        if let Some(purge) = self.shelf.resume_purge(schedule, GARBAGE_BYTES_PER_SECOND) {
            return self.purge_files(purge, Vec::new(), self.interval).await;
        }
        let obstacles = self.purge_logs().await?;
        if !obstacles.is_empty() && now_s.abs_diff(schedule.due_s) < PURGE_POSTPONEMENT_MAX.as_secs() {
            return Ok(Vec::new());
        }
        let purge = self.blocking(move |shelf| shelf.begin_purge(now_s, GARBAGE_BYTES_PER_SECOND));
        self.purge_files(purge.await?, obstacles, self.interval).await
    }

    /// Purges the logs. Returns an obstacle for each replica that may still have deleted data in its log or its state.
    async fn purge_logs(&self) -> Result<Vec<PurgeObstacle>, ShelfError> {
        // A replica that is created later begins with a later state, unless its sender is named for its snapshot.
        let stored = self.blocking(Shelf::replicas).await?;
        let mut results = self.replicator.purge_logs(self.id, PURGE_LOG_TIMEOUT).await;
        let mut obstacles = Vec::new();
        for replica in stored {
            let (id, group) = (replica.id, replica.group);
            match results.remove(&id).filter(|_| replica.state == ReplicaState::Active) {
                Some(Ok(())) => {}
                _ if !self.blocking(move |shelf| shelf.has_data_of(id)).await? => {}
                Some(Err(error)) => obstacles.push(PurgeObstacle::Log(group, error)),
                None => obstacles.push(PurgeObstacle::InactiveReplica(group)),
            }
        }
        Ok(obstacles)
    }

    /// Runs a purge to its end, and schedules the next one `interval` after its beginning. Adds what it has left to `obstacles`.
    async fn purge_files(
        &self,
        mut purge: Purge,
        mut obstacles: Vec<PurgeObstacle>,
        interval: Duration,
    ) -> Result<Vec<PurgeObstacle>, ShelfError> {
        let (due_s, mut last_progress) = (purge.began_s() + interval.as_secs(), (Instant::now(), 0));
        let leftovers = loop {
            let shared = self.shared.clone();
            let next_step = self.blocking(move |_| {
                let mut collector = lock(&shared.collector);
                let step = purge.step(&mut collector)?;
                Ok((step, purge.remaining_bytes(&collector), collector.steps_done(), purge))
            });
            let (step, remaining_bytes, collector_steps);
            (step, remaining_bytes, collector_steps, purge) = next_step.await?;
            self.remaining_bytes.store(remaining_bytes, Ordering::Relaxed);
            if step == PurgeStep::More || collector_steps != last_progress.1 {
                last_progress = (Instant::now(), collector_steps);
            }
            match step {
                PurgeStep::More => {}
                PurgeStep::Waiting if last_progress.0.elapsed() >= PURGE_READER_TIMEOUT => {
                    obstacles.push(PurgeObstacle::Reader);
                    return Ok(obstacles);
                }
                PurgeStep::Waiting => {
                    self.shared.wakeup.notify_one();
                    sleep(PURGE_POLL_INTERVAL).await;
                }
                PurgeStep::Finished(leftovers) => break leftovers,
            }
        };
        self.blocking(move |shelf| shelf.schedule_purge(due_s)).await?;
        tracing::info!(shelf = %self.shelf.label().name, "purged deleted data from the files");
        obstacles.extend(leftovers.into_iter().map(PurgeObstacle::Leftover));
        Ok(obstacles)
    }

    /// The time until a shelf's first purge: between half an interval and a whole one, so that the shelves take turns.
    fn first_delay(&self) -> Duration {
        self.interval - self.interval / 2 * u32::from(self.id.0[0]) / 256
    }

    /// Runs a call while no step of this or an abandoned purge runs.
    async fn blocking<T: Send + 'static>(
        &self,
        call: impl FnOnce(&Shelf) -> Result<T, ShelfError> + Send + 'static,
    ) -> Result<T, ShelfError> {
        let (shelf, turn) = (self.shelf.clone(), self.turn.clone().lock_owned().await);
        run_blocking(&self.shelf, move || {
            let _turn = turn;
            call(&shelf)
        })
        .await
    }
}

/// A time further ahead than one interval comes from a wrong clock or from a longer interval, and must not postpone the purge.
fn is_due(due_s: u64, now_s: u64, interval: Duration) -> bool {
    due_s <= now_s || due_s > now_s + (interval + PURGE_POSTPONEMENT_MAX).as_secs()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use bytes::Bytes;
    use mail_model::{ClusterId, Level, LogIndex, NodeId, ReplicaId};
    use replication::{Incarnation, Replicator, ReplicatorConfig, SystemClock};
    use shelf::{LogEntry, OpenOutcome, SharedPool, ShelfConfig, ShelfIdentity};

    use super::*;
    use crate::limits::PURGE_INTERVAL;
    use crate::shelves::space::Watermarks;

    const DAY_S: u64 = 86_400;
    const IDENTITY: ShelfIdentity = ShelfIdentity {
        cluster: ClusterId([1; 16]),
        node: NodeId([2; 16]),
        shelf: ShelfId([0; 16]),
    };

    /// Opens the shelf in `dir`, as a node does after each start.
    fn start(dir: &std::path::Path) -> Purger {
        let (pool, shelf_dir) = (SharedPool::new(1, 1 << 20).unwrap(), dir.join("shelf"));
        if std::fs::create_dir(&shelf_dir).is_ok() {
            shelf::init("s", &shelf_dir, &IDENTITY, &pool).unwrap();
        }
        let config = ShelfConfig {
            name: "s".to_owned(),
            dir: shelf_dir,
            fast_dir: None,
            cluster: IDENTITY.cluster,
            node: IDENTITY.node,
            state_dir: dir.to_owned(),
            siblings: Vec::new(),
            epoch: 1,
            max_level: Level::MAX_SUPPORTED,
        };
        let Ok(OpenOutcome::Trusted(shelf, _)) = shelf::open(&config, &pool) else {
            panic!("it opens")
        };
        Purger {
            id: IDENTITY.shelf,
            replicator: Replicator::new(ReplicatorConfig {
                node: IDENTITY.node,
                incarnation: Incarnation::default(),
                groups: Vec::new(),
                shelves: BTreeSet::new(),
                clock: Arc::new(SystemClock),
                max_level: Level::MAX_SUPPORTED,
            }),
            shared: SharedCollector::new(&shelf, Watermarks::from_fill_limit(95)),
            shelf,
            interval: PURGE_INTERVAL,
            remaining_bytes: Arc::default(),
            turn: Arc::default(),
        }
    }

    /// Starts a node on `day`. Returns what its check has left, and the day of the next purge.
    async fn check_on(dir: &std::path::Path, day: u64) -> (Vec<PurgeObstacle>, u64) {
        let purger = start(dir);
        let obstacles = purger.purge_if_due(day * DAY_S).await.unwrap();
        let due_s = purger.shelf.purge_schedule().unwrap().unwrap().due_s;
        assert!(purger.shelf.close(Duration::from_secs(120)));
        (obstacles, due_s / DAY_S)
    }

    #[tokio::test]
    async fn restarts_do_not_postpone_a_purge_and_an_obstacle_does_so_for_a_day() {
        let dir = tempfile::tempdir().unwrap();
        for (day, next) in [(100, 128), (127, 128), (129, 157)] {
            assert_eq!(check_on(dir.path(), day).await, (Vec::new(), next));
        }
        let shelf = start(dir.path()).shelf;
        let entry = LogEntry::new(LogIndex(0), Bytes::from("head"), None);
        let store = shelf.create_replica(ReplicaId(1), GroupId(7)).unwrap();
        store.append(vec![entry], Box::new(Result::unwrap));
        assert!(shelf.close(Duration::from_secs(120)));
        assert_eq!(check_on(dir.path(), 157).await, (Vec::new(), 157));
        let inactive = PurgeObstacle::InactiveReplica(GroupId(7));
        assert_eq!(check_on(dir.path(), 158).await, (vec![inactive], 186));
    }

    #[test]
    fn clock_that_was_far_ahead_does_not_postpone_a_purge() {
        assert!(!is_due(28 * DAY_S, 0, PURGE_INTERVAL) && is_due(400 * DAY_S, 0, PURGE_INTERVAL));
    }

    #[tokio::test]
    async fn shorter_interval_takes_effect_at_once() {
        let dir = tempfile::tempdir().unwrap();
        assert_eq!(check_on(dir.path(), 100).await, (Vec::new(), 128));
        let mut purger = start(dir.path());
        purger.interval = Duration::from_secs(7 * DAY_S);
        assert_eq!(purger.purge_if_due(101 * DAY_S).await.unwrap(), []);
        assert_eq!(purger.shelf.purge_schedule().unwrap().unwrap().due_s, 108 * DAY_S);
        assert!(purger.shelf.close(Duration::from_secs(120)));
    }
}
