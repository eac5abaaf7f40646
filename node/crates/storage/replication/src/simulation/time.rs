//! Instants, sleeps and timeouts on the virtual clock of a simulation.

use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::FutureExt;
use openraft::Instant;

use super::scheduler::{TimerKey, cancel_timer, with_scheduler};

/// An instant on the virtual clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SimInstant(Duration);

impl SimInstant {
    /// The start of every simulation. It is not zero, because callers subtract durations from the current time.
    pub(super) const START: Self = Self(Duration::from_secs(1 << 32));
}

impl Instant for SimInstant {
    fn now() -> Self {
        with_scheduler(|scheduler| scheduler.now)
    }

    fn checked_add(&self, duration: Duration) -> Option<Self> {
        self.0.checked_add(duration).map(Self)
    }

    fn checked_sub(&self, duration: Duration) -> Option<Self> {
        self.0.checked_sub(duration).map(Self)
    }
}

impl Add<Duration> for SimInstant {
    type Output = Self;

    fn add(self, duration: Duration) -> Self {
        Self(self.0.saturating_add(duration))
    }
}

impl AddAssign<Duration> for SimInstant {
    fn add_assign(&mut self, duration: Duration) {
        *self = *self + duration;
    }
}

impl Sub<Duration> for SimInstant {
    type Output = Self;

    fn sub(self, duration: Duration) -> Self {
        Self(self.0 - duration)
    }
}

impl SubAssign<Duration> for SimInstant {
    fn sub_assign(&mut self, duration: Duration) {
        *self = *self - duration;
    }
}

impl Sub for SimInstant {
    type Output = Duration;

    fn sub(self, earlier: Self) -> Duration {
        self.0.saturating_sub(earlier.0)
    }
}

/// A future that ends at a deadline.
pub struct Sleep(TimerKey);

impl Sleep {
    pub(super) fn until(deadline: SimInstant) -> Self {
        Self((deadline, with_scheduler(|scheduler| scheduler.next_number())))
    }
}

impl Future for Sleep {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        let (deadline, _) = self.0;
        if SimInstant::now() >= deadline {
            return Poll::Ready(());
        }
        with_scheduler(|scheduler| scheduler.timers.insert(self.0, context.waker().clone()));
        Poll::Pending
    }
}

impl Drop for Sleep {
    fn drop(&mut self) {
        cancel_timer(&self.0);
    }
}

/// The error of a [`Timeout`].
#[derive(Debug, thiserror::Error)]
#[error("the deadline has passed")]
pub struct TimedOut;

/// A future with a deadline. As with tokio, a result that is ready at the deadline is returned.
pub struct Timeout<F> {
    pub(super) future: Pin<Box<F>>,
    pub(super) deadline: Sleep,
}

impl<F: Future> Future for Timeout<F> {
    type Output = Result<F::Output, TimedOut>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        match self.future.poll_unpin(context) {
            Poll::Ready(output) => Poll::Ready(Ok(output)),
            Poll::Pending => self.deadline.poll_unpin(context).map(|()| Err(TimedOut)),
        }
    }
}
