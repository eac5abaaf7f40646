//! A thread pool for one shelf's blocking calls, so that none runs on an async worker.
//!
//! Invariants
//! - A panic ends only its own job.
//! - While a job waits and a thread is idle, one thread is being woken. So no job waits behind a hung job.
//! - Closing lets queued jobs finish. Failing drops them, and does not wait for a thread that hangs on the disk.

use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::thread::Thread;
use std::time::Instant;

use parking_lot::{Condvar, Mutex, MutexGuard};

use crate::error::{ErrorClass, ShelfError, ShelfLabel};
use crate::limits::IO_QUEUE_LEN_MAX;

type Job = Box<dyn FnOnce() + Send>;

#[derive(Default)]
struct Jobs {
    waiting: VecDeque<Job>,
    closing: bool,
    threads: usize,
    /// Parked threads. The last in the list ran most recently, so its stack and its allocator's cache are still warm.
    idle: Vec<Thread>,
    /// A thread was woken and has not checked the queue yet. That thread wakes the next thread if needed.
    is_waking: bool,
}

/// Unlocks the queue, and wakes an idle thread if a job is waiting.
fn wake_thread(mut jobs: MutexGuard<'_, Jobs>) {
    if !jobs.is_waking
        && !jobs.waiting.is_empty()
        && let Some(thread) = jobs.idle.pop()
    {
        jobs.is_waking = true;
        drop(jobs);
        thread.unpark();
    }
}

struct Shared {
    jobs: Mutex<Jobs>,
    thread_ended: Condvar,
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, Jobs> {
        self.jobs.lock()
    }
}

/// Handle to a set of threads with one queue. Dropping it closes the pool.
pub(crate) struct IoPool {
    shared: Arc<Shared>,
}

impl IoPool {
    /// Starts `threads` threads, named after the shelf and `name`.
    pub(crate) fn start(label: &ShelfLabel, name: &str, threads: usize) -> Result<Self, ShelfError> {
        let shared = Arc::new(Shared {
            jobs: Mutex::default(),
            thread_ended: Condvar::new(),
        });
        let pool = Self { shared: shared.clone() };
        for number in 0..threads {
            let thread_shared = shared.clone();
            shared.lock().threads += 1;
            let thread = std::thread::Builder::new().name(format!("{}-{name}{number}", label.name));
            let started = thread.spawn(move || run(&thread_shared));
            if let Err(error) = started {
                shared.lock().threads -= 1;
                return Err(ShelfError::io(label, "start thread", "io", &error));
            }
        }
        Ok(pool)
    }

    /// Queues a job.
    pub(crate) fn submit(&self, label: &ShelfLabel, job: Job) -> Result<(), ShelfError> {
        let mut jobs = self.shared.lock();
        if jobs.closing {
            return Err(ShelfError::new(
                label,
                ErrorClass::Closed,
                "start i/o",
                "the shelf is closed",
            ));
        }
        if jobs.waiting.len() >= IO_QUEUE_LEN_MAX {
            return Err(ShelfError::new(
                label,
                ErrorClass::Stalled,
                "start i/o",
                "too many calls are waiting for the shelf",
            ));
        }
        jobs.waiting.push_back(job);
        wake_thread(jobs);
        Ok(())
    }

    /// Whether jobs wait for a thread.
    pub(crate) fn is_busy(&self) -> bool {
        !self.shared.lock().waiting.is_empty()
    }

    /// Stops accepting jobs. Queued jobs still run.
    pub(crate) fn close(&self) {
        let mut jobs = self.shared.lock();
        jobs.closing = true;
        jobs.idle.drain(..).for_each(|thread| thread.unpark());
    }

    /// Stops accepting jobs and drops the queued ones. Their callers see a closed channel.
    pub(crate) fn fail(&self) {
        let dropped = {
            let mut jobs = self.shared.lock();
            jobs.closing = true;
            std::mem::take(&mut jobs.waiting)
        };
        drop(dropped);
        self.close();
    }

    /// Whether all threads have ended by `deadline`.
    pub(crate) fn wait_ended(&self, deadline: Instant) -> bool {
        let mut jobs = self.shared.lock();
        while jobs.threads > 0 {
            if self.shared.thread_ended.wait_until(&mut jobs, deadline).timed_out() {
                return jobs.threads == 0;
            }
        }
        true
    }
}

impl Drop for IoPool {
    fn drop(&mut self) {
        self.close();
    }
}

fn run(shared: &Shared) {
    let current_thread = std::thread::current();
    let mut jobs = shared.lock();
    loop {
        if let Some(job) = jobs.waiting.pop_front() {
            wake_thread(jobs);
            if catch_unwind(AssertUnwindSafe(job)).is_err() {
                tracing::error!("a call on a shelf's i/o thread panicked");
            }
            jobs = shared.lock();
        } else if jobs.closing {
            break;
        } else {
            jobs.idle.push(current_thread.clone());
            while jobs.idle.iter().any(|idle| idle.id() == current_thread.id()) {
                MutexGuard::unlocked(&mut jobs, std::thread::park);
            }
            jobs.is_waking = false;
        }
    }
    jobs.threads -= 1;
    shared.thread_ended.notify_all();
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;
    use std::time::Duration;

    use super::*;

    #[test]
    fn hung_jobs_do_not_delay_others_while_a_thread_is_idle() {
        const THREADS: usize = 4;
        let label = ShelfLabel::new("s", 1);
        let pool = IoPool::start(&label, "io", THREADS).expect("starts");
        for _ in 0..200 {
            let (barrier, (done, ended)) = (Arc::new(std::sync::Barrier::new(THREADS)), mpsc::channel());
            for _ in 0..THREADS {
                let (barrier, done) = (barrier.clone(), done.clone());
                let job = move || done.send(barrier.wait()).expect("test waits");
                pool.submit(&label, Box::new(job)).expect("queued");
            }
            assert!((0..THREADS).all(|_| ended.recv_timeout(Duration::from_secs(20)).is_ok()));
        }
        pool.close();
    }

    #[test]
    fn a_panicking_job_leaves_the_threads_running() {
        const THREADS: usize = 3;
        let label = ShelfLabel::new("s", 1);
        let pool = IoPool::start(&label, "io", THREADS).expect("starts");
        for _ in 0..2 * THREADS {
            pool.submit(&label, Box::new(|| panic!("injected"))).expect("queued");
        }
        let (sender, receiver) = mpsc::channel();
        pool.submit(&label, Box::new(move || sender.send(5).expect("test waits")))
            .expect("queued");
        assert_eq!(receiver.recv().expect("ran"), 5);
        pool.close();
        assert!(pool.wait_ended(Instant::now() + Duration::from_secs(60)));
        assert!(pool.submit(&label, Box::new(|| ())).is_err());
    }
}
