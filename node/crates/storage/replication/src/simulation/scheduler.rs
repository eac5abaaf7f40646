//! Runs the tasks and timers of one simulation on the calling thread.
//!
//! Invariants
//! - Tasks run in the order in which they were woken.
//! - Time passes only while no task can run. Timers with the same deadline fire in the order of their creation.
//! - No task is polled or dropped while the scheduler is borrowed, because a task may spawn and set timers in both cases.

use std::cell::RefCell;
use std::collections::{BTreeMap, VecDeque};
use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::task::{Context, Poll, Wake, Waker};

use parking_lot::Mutex;
use rand::SeedableRng;
use rand::rngs::SmallRng;

use super::time::SimInstant;
use crate::api::BoxFuture;

thread_local! {
    static SCHEDULER: RefCell<Option<Scheduler>> = const { RefCell::new(None) };
}

/// The number of the future that [`block_on`] runs.
const MAIN_TASK: u64 = 0;

/// A timer's deadline and its number.
pub(super) type TimerKey = (SimInstant, u64);

type RunQueue = Mutex<VecDeque<Arc<TaskWaker>>>;

/// Puts a task into the run queue, unless it is there already.
struct TaskWaker {
    task: u64,
    is_queued: AtomicBool,
    queue: Weak<RunQueue>,
}

impl Wake for TaskWaker {
    fn wake(self: Arc<Self>) {
        if !self.is_queued.swap(true, Ordering::Relaxed)
            && let Some(queue) = self.queue.upgrade()
        {
            queue.lock().push_back(self);
        }
    }
}

/// The state of the running simulation.
pub(super) struct Scheduler {
    pub(super) now: SimInstant,
    pub(super) random: SmallRng,
    pub(super) timers: BTreeMap<TimerKey, Waker>,
    /// The spawned tasks, except for the one that is being polled.
    tasks: BTreeMap<u64, BoxFuture<'static, ()>>,
    queue: Arc<RunQueue>,
    last_number: u64,
}

impl Scheduler {
    /// A number for a new task or timer.
    pub(super) fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    pub(super) fn spawn(&mut self, future: BoxFuture<'static, ()>) {
        let task = self.next_number();
        self.tasks.insert(task, future);
        self.enqueue_new(task);
    }

    fn enqueue_new(&self, task: u64) {
        self.queue.lock().push_back(Arc::new(TaskWaker {
            task,
            is_queued: AtomicBool::new(true),
            queue: Arc::downgrade(&self.queue),
        }));
    }

    /// The next task to poll. Advances the time until there is one.
    fn next_task(&mut self) -> Arc<TaskWaker> {
        loop {
            if let Some(waker) = self.queue.lock().pop_front() {
                waker.is_queued.store(false, Ordering::Relaxed);
                return waker;
            }
            let first_timer = self.timers.keys().next();
            self.now = first_timer.expect("deadlock: all tasks wait, and no timer is set").0;
            while let Some(timer) = self.timers.first_entry()
                && timer.key().0 == self.now
            {
                timer.remove().wake();
            }
        }
    }
}

/// Gives access to this thread's scheduler. Panics outside a simulation.
pub(super) fn with_scheduler<T>(access: impl FnOnce(&mut Scheduler) -> T) -> T {
    SCHEDULER.with_borrow_mut(|scheduler| access(scheduler.as_mut().expect("a simulation runs on this thread")))
}

/// Removes a timer. Does nothing after the end of the simulation.
pub(super) fn cancel_timer(key: &TimerKey) {
    SCHEDULER.with_borrow_mut(|scheduler| scheduler.as_mut()?.timers.remove(key));
}

/// Drops the remaining tasks and then the scheduler, also after a panic.
struct Cleanup;

impl Drop for Cleanup {
    fn drop(&mut self) {
        while let Some(task) = with_scheduler(|scheduler| scheduler.tasks.pop_first()) {
            drop(task);
        }
        drop(SCHEDULER.take());
    }
}

/// Runs `future` and the tasks that it spawns, until `future` ends.
pub(super) fn block_on<T>(seed: u64, future: impl Future<Output = T>) -> T {
    assert!(SCHEDULER.with_borrow(Option::is_none), "simulations cannot be nested");
    let scheduler = Scheduler {
        now: SimInstant::START,
        random: SmallRng::seed_from_u64(seed),
        timers: BTreeMap::new(),
        tasks: BTreeMap::new(),
        queue: Arc::default(),
        last_number: MAIN_TASK,
    };
    scheduler.enqueue_new(MAIN_TASK);
    SCHEDULER.set(Some(scheduler));
    let _cleanup = Cleanup;
    let mut future = pin!(future);
    loop {
        if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(&run_spawned_tasks())) {
            return output;
        }
    }
}

/// Polls spawned tasks until it is the main task's turn, and returns the main task's waker.
fn run_spawned_tasks() -> Waker {
    loop {
        let next = with_scheduler(Scheduler::next_task);
        let task = next.task;
        let waker = Waker::from(next);
        if task == MAIN_TASK {
            return waker;
        }
        if let Some(mut future) = with_scheduler(|scheduler| scheduler.tasks.remove(&task))
            && future.as_mut().poll(&mut Context::from_waker(&waker)).is_pending()
        {
            with_scheduler(|scheduler| scheduler.tasks.insert(task, future));
        }
    }
}
