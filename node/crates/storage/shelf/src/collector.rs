//! Runs the background work on the bodies of a shelf. Its jobs take turns, so that none starves and none stops the others:
//! moving new pieces into packs, adopting and sweeping the packs, and emptying blob files.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use crate::blob_garbage::BlobCollector;
use crate::collect_step::CollectStep;
use crate::error::ShelfError;
use crate::packs::{Adopter, Sweeper};
use crate::shelf::Shelf;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Job {
    MoveRecent,
    Adopt,
    Sweep,
    EmptyBlobFiles,
}

/// Moves bodies into packs and reclaims the space of deleted ones, step by step.
pub struct Collector {
    shelf: Shelf,
    bytes_per_second: u64,
    full_permille: u32,
    /// The next job is the first.
    jobs: [Job; 4],
    /// The jobs that wait after an error, and until when.
    paused: BTreeMap<Job, Instant>,
    adopter: Adopter,
    pub(crate) blob_files: BlobCollector,
    pub(crate) sweeper: Sweeper,
    steps_done: u64,
}

impl Shelf {
    /// Returns a collector that copies old bodies at `bytes_per_second` at most. The shelf counts as full once `full_permille`
    /// thousandths of its disk are used.
    #[must_use]
    pub fn collector(&self, bytes_per_second: u64, full_permille: u32) -> Collector {
        Collector {
            shelf: self.clone(),
            bytes_per_second,
            full_permille,
            jobs: [Job::MoveRecent, Job::Adopt, Job::Sweep, Job::EmptyBlobFiles],
            paused: BTreeMap::new(),
            adopter: Adopter::default(),
            blob_files: BlobCollector::new(self, bytes_per_second, full_permille),
            sweeper: Sweeper::default(),
            steps_done: 0,
        }
    }
}

impl Collector {
    /// Runs the next step, then waits for the rate limit and for other work on the shelf. Blocks.
    ///
    /// # Errors
    /// If the shelf is closed or has failed. After any other error, a later call retries the work.
    pub fn step(&mut self) -> Result<CollectStep, ShelfError> {
        for job in self.jobs {
            self.jobs.rotate_left(1);
            if self.paused.get(&job).is_some_and(|until| Instant::now() < *until) {
                continue;
            }
            let step = self.run(job)?;
            if step != CollectStep::Idle {
                self.steps_done += u64::from(matches!(job, Job::Sweep | Job::EmptyBlobFiles));
                return Ok(step);
            }
        }
        Ok(CollectStep::Idle)
    }

    /// Skips the job of the last step, which has failed, for `delay`. The other jobs continue.
    pub fn pause_failed_job(&mut self, delay: Duration) {
        let [.., job] = self.jobs;
        self.paused.insert(job, Instant::now() + delay);
    }

    /// Counts the steps that have made progress in reclaiming space.
    #[must_use]
    pub fn steps_done(&self) -> u64 {
        self.steps_done
    }

    fn run(&mut self, job: Job) -> Result<CollectStep, ShelfError> {
        let core = self.shelf.core();
        match (job, core.packs()) {
            (Job::EmptyBlobFiles, _) => self.blob_files.step(),
            (Job::MoveRecent, Some(packs)) if packs.move_all_recent(core)? => Ok(CollectStep::More),
            (Job::Adopt, Some(packs)) => self.adopter.step(&self.shelf, packs),
            (Job::Sweep, Some(packs)) => {
                let usage = core.pack_disk_usage()?;
                let is_space_low = self.shelf.bulk().is_space_wanted()
                    || usage
                        .is_some_and(|usage| usage.disk_used_bytes >= usage.disk_bytes_at(self.full_permille.into()));
                self.sweeper
                    .step(&self.shelf, packs, is_space_low, self.bytes_per_second)
            }
            (Job::MoveRecent | Job::Adopt | Job::Sweep, _) => Ok(CollectStep::Idle),
        }
    }
}
