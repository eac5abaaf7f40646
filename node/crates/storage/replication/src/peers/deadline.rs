//! Deadlines and retry backoff, on the runtime's clock.

use std::time::Duration;

use openraft::Instant;
use openraft::type_config::TypeConfigExt;

use crate::limits::{ATTEMPT_TIMEOUT_MS, RETRY_MS_MAX, RETRY_MS_MIN};
use crate::types::{GroupTypes, InstantOf};

/// The instant by which a call must finish.
pub(crate) struct Deadline<C: GroupTypes>(InstantOf<C>);

impl<C: GroupTypes> Clone for Deadline<C> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<C: GroupTypes> Copy for Deadline<C> {}

impl<C: GroupTypes> Deadline<C> {
    pub(crate) fn after(timeout: Duration) -> Self {
        Self(C::now() + timeout)
    }

    /// A deadline that is earlier by `margin`.
    pub(crate) fn earlier_by(self, margin: Duration) -> Self {
        Self(self.0 - margin)
    }

    /// The remaining time, or zero once expired.
    pub(crate) fn remaining(self) -> Duration {
        self.0.saturating_duration_since(C::now())
    }

    /// The timeout for one attempt at one node.
    pub(crate) fn attempt_timeout(self) -> Duration {
        self.remaining().min(Duration::from_millis(ATTEMPT_TIMEOUT_MS))
    }

    pub(crate) fn is_expired(self) -> bool {
        self.remaining().is_zero()
    }
}

/// Retry backoff. Each delay is about a quarter of the total time waited so far, so a caller resumes soon after a new leader is
/// elected. Delays are capped, and jittered by half so that callers that fail together do not retry together.
pub(crate) struct Backoff {
    next_ms: u64,
    /// The jitter seed, different for every caller.
    seed: u64,
}

impl Backoff {
    pub(crate) fn new(seed: u64) -> Self {
        Self {
            next_ms: RETRY_MS_MIN,
            seed,
        }
    }

    /// The next delay.
    pub(crate) fn next(&mut self) -> Duration {
        let delay_ms = self.next_ms;
        self.next_ms = (delay_ms + delay_ms / 4 + 1).min(RETRY_MS_MAX);
        // One step of an LCG (Knuth): good enough to spread callers, and the same in every run of a simulation.
        self.seed = self
            .seed
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        Duration::from_millis(delay_ms / 2 + (self.seed >> 33) % (delay_ms / 2 + 1))
    }

    /// Resets the backoff after a change that may let the next attempt succeed immediately.
    pub(crate) fn reset(&mut self) {
        self.next_ms = RETRY_MS_MIN;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_grows_to_its_cap_and_is_jittered() {
        let mut backoff = Backoff::new(1);
        let delays: Vec<_> = (0..40).map(|_| backoff.next()).collect();
        assert!(delays[0] <= Duration::from_millis(RETRY_MS_MIN));
        assert!(delays.iter().all(|pause| *pause <= Duration::from_millis(RETRY_MS_MAX)));
        assert!(
            delays[20..]
                .iter()
                .all(|pause| *pause >= Duration::from_millis(RETRY_MS_MAX / 2))
        );
        let mut other = Backoff::new(2);
        assert_ne!(delays, (0..40).map(|_| other.next()).collect::<Vec<_>>());
    }
}
