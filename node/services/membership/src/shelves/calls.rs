//! Detects slow and hung disks from the age of the calls in flight (DESIGN D11).

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use shelf::InFlight;

use crate::limits::{
    CALL_CHECK_INTERVAL, SLOW_CALL_THRESHOLD, SLOW_CALLS_MAX, SLOW_CALLS_WINDOW, STALLED_CALL_THRESHOLD,
    UNFIT_CALL_THRESHOLD,
};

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
    slow_call_times: VecDeque<Instant>,
}

impl CallMonitor {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            last_checked: now,
            age: Duration::ZERO,
            slow_call_times: VecDeque::new(),
        }
    }

    /// Runs one check. Call it every [`CALL_CHECK_INTERVAL`].
    pub(super) fn check(&mut self, oldest: Option<InFlight>, now: Instant) -> CallLatency {
        // If this process was suspended, the age of a call says nothing about the disk.
        let was_stopped = now.saturating_duration_since(self.last_checked) > 4 * CALL_CHECK_INTERVAL;
        self.last_checked = now;
        if was_stopped {
            return CallLatency::Normal;
        }
        let age = oldest.map_or(Duration::ZERO, |call| call.age);
        let previous_age = std::mem::replace(&mut self.age, age);
        match oldest {
            Some(call) if age >= STALLED_CALL_THRESHOLD => CallLatency::Hung(call),
            Some(call) if age >= UNFIT_CALL_THRESHOLD => CallLatency::TooSlow(call),
            _ if previous_age >= UNFIT_CALL_THRESHOLD => CallLatency::Recovered,
            // If the age has decreased, this is a different call.
            Some(call) if age >= SLOW_CALL_THRESHOLD && (previous_age < SLOW_CALL_THRESHOLD || age < previous_age) => {
                if self.is_often_slow(now) {
                    CallLatency::OftenSlow(call)
                } else {
                    CallLatency::Slow(call)
                }
            }
            _ => CallLatency::Normal,
        }
    }

    /// Records a slow call, and returns whether too many were slow recently.
    fn is_often_slow(&mut self, now: Instant) -> bool {
        self.slow_call_times.push_back(now);
        if self.slow_call_times.len() > SLOW_CALLS_MAX {
            self.slow_call_times.pop_front();
        }
        let first = self
            .slow_call_times
            .front()
            .filter(|_| self.slow_call_times.len() == SLOW_CALLS_MAX);
        first.is_some_and(|first| now.saturating_duration_since(*first) <= SLOW_CALLS_WINDOW)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn call_is_reported_slow_once_then_too_slow_then_hung() {
        let start = Instant::now();
        let mut calls = CallMonitor::new(start);
        let mut check_at = |ms: u64| {
            let call = InFlight {
                operation: "sync log",
                age: Duration::from_millis(ms),
            };
            let latency = calls.check(Some(call), start + Duration::from_millis(ms));
            (latency != CallLatency::Normal).then_some(match latency {
                CallLatency::Normal => "",
                CallLatency::Slow(_) => "slow",
                CallLatency::OftenSlow(_) => "often slow",
                CallLatency::TooSlow(_) => "too slow",
                CallLatency::Hung(_) => "hangs",
                CallLatency::Recovered => "recovered",
            })
        };
        let reports: Vec<_> = (0..=40).map(|tick| check_at(tick * 250)).collect();
        let count = |kind: &str| reports.iter().filter(|reports| **reports == Some(kind)).count();
        assert_eq!(
            (reports[3], reports[4], reports[5], reports[11]),
            (None, Some("slow"), None, None)
        );
        assert_eq!(
            (reports[12], reports[39], reports[40]),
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
                let latency = calls.check(running, start + Duration::from_millis(*ms));
                matches!(latency, CallLatency::OftenSlow(_))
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
            calls.check(call, start + age + CALL_CHECK_INTERVAL),
            CallLatency::Hung(_)
        ));
    }
}
