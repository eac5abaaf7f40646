//! openraft's runtime trait for a simulation. tokio's queues and mutex need no tokio runtime and wake their waiters in order, so
//! the simulation uses them as they are.

use std::panic::AssertUnwindSafe;
use std::time::Duration;

use futures::FutureExt;
use futures::channel::oneshot;
use openraft::impls::TokioRuntime;
use openraft::{AsyncRuntime, Instant, OptionalSend};
use rand::SeedableRng;
use rand::rngs::SmallRng;

use super::scheduler::{block_on, with_scheduler};
use super::time::{SimInstant, Sleep, TimedOut, Timeout};
use super::watch::SimWatch;

/// A deterministic runtime with virtual time.
#[derive(Debug)]
pub struct SimRuntime;

impl AsyncRuntime for SimRuntime {
    type JoinError = oneshot::Canceled;
    type JoinHandle<T: OptionalSend + 'static> = oneshot::Receiver<T>;
    type Sleep = Sleep;
    type Instant = SimInstant;
    type TimeoutError = TimedOut;
    type Timeout<R, F: Future<Output = R> + OptionalSend> = Timeout<F>;
    type ThreadLocalRng = SmallRng;
    type Watch = SimWatch;
    type Mpsc = <TokioRuntime as AsyncRuntime>::Mpsc;
    type Oneshot = <TokioRuntime as AsyncRuntime>::Oneshot;
    type Mutex<T: OptionalSend + 'static> = <TokioRuntime as AsyncRuntime>::Mutex<T>;

    fn spawn<F>(future: F) -> oneshot::Receiver<F::Output>
    where
        F: Future + OptionalSend + 'static,
        F::Output: OptionalSend + 'static,
    {
        let (sender, receiver) = oneshot::channel();
        // As with tokio, a panic ends only its own task.
        let task = AssertUnwindSafe(Box::pin(future)).catch_unwind().map(|outcome| {
            if let Ok(output) = outcome {
                let _ = sender.send(output);
            }
        });
        with_scheduler(|scheduler| scheduler.spawn(Box::pin(task)));
        receiver
    }

    /// Nothing else ends a task early while the simulation runs.
    fn is_panic(_: &oneshot::Canceled) -> bool {
        true
    }

    fn sleep(duration: Duration) -> Sleep {
        Sleep::until(SimInstant::now() + duration)
    }

    fn sleep_until(deadline: SimInstant) -> Sleep {
        Sleep::until(deadline)
    }

    fn timeout<R, F: Future<Output = R> + OptionalSend>(duration: Duration, future: F) -> Timeout<F> {
        Self::timeout_at(SimInstant::now() + duration, future)
    }

    fn timeout_at<R, F: Future<Output = R> + OptionalSend>(deadline: SimInstant, future: F) -> Timeout<F> {
        Timeout {
            future: Box::pin(future),
            deadline: Sleep::until(deadline),
        }
    }

    fn thread_rng() -> SmallRng {
        with_scheduler(|scheduler| SmallRng::from_rng(&mut scheduler.random))
    }

    fn new(_threads: usize) -> Self {
        Self
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, future: F) -> T {
        block_on(0, future)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use openraft::rt::testing::Suite;
    use parking_lot::Mutex;
    use rand::RngExt;

    use super::*;

    #[test]
    fn runtime_passes_the_suite_of_openraft() {
        Suite::<SimRuntime>::test_all();
    }

    /// The tasks of one run in the order of their end, each with the time of its end.
    fn ends(seed: u64) -> Vec<(SimInstant, u32)> {
        let ends = Arc::new(Mutex::new(Vec::new()));
        block_on(seed, async {
            for task in 0..50 {
                let ends = ends.clone();
                drop(SimRuntime::spawn(async move {
                    SimRuntime::sleep(Duration::from_hours(SimRuntime::thread_rng().random_range(1..5))).await;
                    ends.lock().push((SimInstant::now(), task));
                }));
            }
            SimRuntime::sleep(Duration::from_hours(5)).await;
        });
        ends.lock().clone()
    }

    #[test]
    fn seed_determines_the_run_and_equal_deadlines_keep_their_order() {
        assert_eq!(ends(1), ends(1));
        assert_ne!(ends(1), ends(2));
        assert!(ends(1).is_sorted());
    }

    #[test]
    #[should_panic(expected = "deadlock")]
    fn deadlock_ends_the_run() {
        block_on(1, std::future::pending::<()>());
    }
}
