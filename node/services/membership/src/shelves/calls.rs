//! Detects slow and hung disks from the age of the calls in flight (DESIGN D11).

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use shelf::InFlight;

use crate::limits::{SLOW_AFTER, SLOW_CALLS_FOR, SLOW_CALLS_MAX, STALLED_AFTER, UNFIT_AFTER, WATCH_EVERY};

/// The latency class of the oldest call in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CallLatency {
    /// Nothing to report.
    Normal,
    /// Another call has become slow.
    Slow(InFlight),
    /// Another call has become slow. So many calls were slow recently that the shelf should not lead, although no single call was
    /// too slow.
    OftenSlow(InFlight),
    /// The call is so slow that the shelf should not lead.
    TooSlow(InFlight),
    /// The call has timed out.
    Hung(InFlight),
    /// The call that was too slow has returned.
    Recovered,
}

/// The state retained between two checks.
#[derive(Debug)]
pub(super) struct CallMonitor {
    last_checked: Instant,
    /// The age of the oldest call at the last check.
    age: Duration,
    /// The times at which the most recent slow calls were detected.
    slow: VecDeque<Instant>,
}

impl CallMonitor {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            last_checked: now,
            age: Duration::ZERO,
            slow: VecDeque::new(),
        }
    }

    /// Runs one check. Call it every [`CALL_CHECK_INTERVAL`].
    pub(super) fn check(&mut self, oldest: Option<InFlight>, now: Instant) -> CallLatency {
        // If this process was suspended, the age of a call says nothing about the disk.
        let was_stopped = now.saturating_duration_since(self.last_checked) > 4 * WATCH_EVERY;
        self.last_checked = now;
        if was_stopped {
            return CallLatency::Normal;
        }
        let age = oldest.map_or(Duration::ZERO, |call| call.age);
        let before = std::mem::replace(&mut self.age, age);
        match oldest {
            Some(call) if age >= STALLED_AFTER => CallLatency::Hung(call),
            Some(call) if age >= UNFIT_AFTER => CallLatency::TooSlow(call),
            _ if before >= UNFIT_AFTER => CallLatency::Recovered,
            // If the age has decreased, this is a different call.
            Some(call) if age >= SLOW_AFTER && (before < SLOW_AFTER || age < before) => match self.is_often_slow(now) {
                true => CallLatency::OftenSlow(call),
                false => CallLatency::Slow(call),
            },
            _ => CallLatency::Normal,
        }
    }

    /// Records a slow call, and returns whether too many were slow recently.
    fn is_often_slow(&mut self, now: Instant) -> bool {
        self.slow.push_back(now);
        if self.slow.len() > SLOW_CALLS_MAX {
            self.slow.pop_front();
        }
        let first = self.slow.front().filter(|_| self.slow.len() == SLOW_CALLS_MAX);
        first.is_some_and(|first| now.saturating_duration_since(*first) <= SLOW_CALLS_FOR)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn call_is_reported_slow_once_then_too_slow_then_hung() {
        let start = Instant::now();
        let mut calls = CallMonitor::new(start);
        let mut look = |ms: u64| {
            let call = InFlight {
                operation: "sync log",
                age: Duration::from_millis(ms),
            };
            let pace = calls.check(Some(call), start + Duration::from_millis(ms));
            (pace != CallLatency::Normal).then_some(match pace {
                CallLatency::Normal => "",
                CallLatency::Slow(_) => "slow",
                CallLatency::OftenSlow(_) => "often slow",
                CallLatency::TooSlow(_) => "too slow",
                CallLatency::Hung(_) => "hangs",
                CallLatency::Recovered => "recovered",
            })
        };
        let told: Vec<_> = (0..=40).map(|turn| look(turn * 250)).collect();
        let count = |what: &str| told.iter().filter(|told| **told == Some(what)).count();
        assert_eq!((told[3], told[4], told[5], told[11]), (None, Some("slow"), None, None));
        assert_eq!(
            (told[12], told[39], told[40]),
            (Some("too slow"), Some("too slow"), Some("hangs"))
        );
        assert_eq!(count("slow"), 1);
        let after = start + Duration::from_secs(11);
        assert_eq!(
            (calls.check(None, after), calls.check(None, after)),
            (CallLatency::Recovered, CallLatency::Normal)
        );
    }

    #[test]
    fn many_slightly_slow_calls_make_the_shelf_unfit() {
        let start = Instant::now();
        // Each call takes `call_ms`, and the next call begins after `pause_ms`.
        let unfit_after = |call_ms: u64, pause_ms: u64| {
            let mut calls = CallMonitor::new(start);
            (0..400u64).map(|look| look * 250).find(|ms| {
                let age = Duration::from_millis(ms % (call_ms + pause_ms));
                let running = (age.as_millis() < u128::from(call_ms)).then_some(InFlight {
                    operation: "sync log",
                    age,
                });
                let pace = calls.check(running, start + Duration::from_millis(*ms));
                matches!(pace, CallLatency::OftenSlow(_))
            })
        };
        assert_eq!(unfit_after(1_500, 0), Some(7_000));
        assert_eq!(unfit_after(900, 0), None);
        assert_eq!(unfit_after(1_500, 10_000), None, "now and then a disk is slow");
    }

    #[test]
    fn process_suspension_is_not_reported_as_a_slow_disk() {
        let start = Instant::now();
        let mut calls = CallMonitor::new(start);
        let age = Duration::from_secs(60);
        let call = Some(InFlight { operation: "read", age });
        assert_eq!(calls.check(call, start + age), CallLatency::Normal);
        assert!(matches!(
            calls.check(call, start + age + WATCH_EVERY),
            CallLatency::Hung(_)
        ));
    }
}
