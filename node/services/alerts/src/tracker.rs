//! Decides when a problem has begun and when it has ended. No I/O and no clock.
//!
//! Invariants
//! - For each problem, "began" and "ended" alternate.
//! - A problem begins once it has been present for longer than the delay, even with short breaks.
//! - A problem ends once it has been absent for twice the delay. That period doubles each time the problem returns, so a flapping
//!   problem causes only a few mails.
//! - A problem on a node that is down does not end, because nothing is known about it.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use inspect::problem::{Problem, ProblemKind};

use crate::limits::{ALERT_FLAP_MEMORY, ALERT_QUIET_PERIOD_MAX};

/// The problems that have begun or ended in one poll, the worst first.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Transitions {
    pub(crate) began: Vec<Problem>,
    pub(crate) ended: Vec<Problem>,
}

pub(crate) struct Tracker {
    delay: Duration,
    last_poll: Option<Instant>,
    entries: BTreeMap<(ProblemKind, String), Entry>,
}

struct Entry {
    /// The problem as it was last seen.
    problem: Problem,
    last_seen: Instant,
    /// The time for which the problem has been present since its last end.
    present_for: Duration,
    has_begun: bool,
    /// How long the problem must be absent to end.
    quiet_period: Duration,
}

impl Tracker {
    pub(crate) fn new(delay: Duration) -> Self {
        Self {
            delay,
            last_poll: None,
            entries: BTreeMap::new(),
        }
    }

    /// Takes the result of one poll.
    pub(crate) fn observe(&mut self, problems: &[Problem], now: Instant) -> Transitions {
        // One slow poll must not turn a single sighting into an alert.
        let elapsed = self
            .last_poll
            .replace(now)
            .map_or(Duration::ZERO, |last| (now - last).min(self.delay));
        for problem in problems {
            let entry = self.entries.entry((problem.kind, problem.subject.clone()));
            let entry = entry.or_insert_with(|| Entry {
                problem: problem.clone(),
                last_seen: now,
                present_for: Duration::ZERO,
                has_begun: false,
                quiet_period: 2 * self.delay,
            });
            (entry.problem, entry.last_seen) = (problem.clone(), now);
        }
        let mut transitions = Transitions::default();
        for entry in self.entries.values_mut() {
            let absent_for = now - entry.last_seen;
            if absent_for.is_zero() {
                entry.present_for += elapsed;
                if entry.present_for > self.delay && !std::mem::replace(&mut entry.has_begun, true) {
                    transitions.began.push(entry.problem.clone());
                }
            } else if !entry.has_begun {
                if absent_for >= 2 * self.delay {
                    entry.present_for = Duration::ZERO;
                }
            } else if is_on_down_node(&entry.problem, problems) {
                entry.last_seen = now;
            } else if absent_for >= entry.quiet_period {
                (entry.has_begun, entry.present_for) = (false, Duration::ZERO);
                entry.quiet_period = ALERT_QUIET_PERIOD_MAX.min(2 * entry.quiet_period);
                transitions.ended.push(entry.problem.clone());
            }
        }
        self.entries
            .retain(|_, entry| now - entry.last_seen < ALERT_FLAP_MEMORY);
        transitions
    }
}

/// Whether the subject of `problem` is a node that is down, or one of its shelves.
fn is_on_down_node(problem: &Problem, current: &[Problem]) -> bool {
    let node = problem.subject.split('/').next();
    let mut down_nodes = current.iter().filter(|other| other.kind == ProblemKind::NodeDown);
    down_nodes.any(|down| Some(down.subject.as_str()) == node)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Polls every 10 s for `total_s`, with a delay of 30 s. Returns the time and kind of each transition.
    fn transitions(total_s: u64, problems_at: impl Fn(u64) -> Vec<Problem>) -> Vec<String> {
        let (mut tracker, start) = (Tracker::new(Duration::from_secs(30)), Instant::now());
        let mut lines = Vec::new();
        for time_s in (0..total_s).step_by(10) {
            let Transitions { began, ended } =
                tracker.observe(&problems_at(time_s), start + Duration::from_secs(time_s));
            lines.extend(
                began
                    .iter()
                    .map(|problem| format!("{time_s} +{}", problem.kind.as_str())),
            );
            lines.extend(
                ended
                    .iter()
                    .map(|problem| format!("{time_s} -{}", problem.kind.as_str())),
            );
        }
        lines
    }

    fn node_down(is_present: bool) -> Vec<Problem> {
        Vec::from_iter(is_present.then(|| Problem::new(ProblemKind::NodeDown, "n2", "", "")))
    }

    #[test]
    fn lasting_problem_begins_and_ends_once() {
        let lines = transitions(3_600, |time_s| node_down((100..1_000).contains(&time_s)));
        assert_eq!(lines, ["130 +node-down", "1050 -node-down"]);
    }

    #[test]
    fn occasional_short_restart_is_not_mailed() {
        assert_eq!(transitions(3_600, |time_s| node_down(time_s % 600 < 30)), [""; 0]);
    }

    #[test]
    fn changing_description_is_the_same_problem() {
        let filling = |time_s| {
            vec![Problem::new(
                ProblemKind::ShelfFilling,
                "n1/a",
                &format!("{time_s}"),
                "",
            )]
        };
        assert_eq!(transitions(3_600, filling), ["40 +shelf-filling"]);
    }

    #[test]
    fn flapping_problem_causes_few_mails_in_a_day() {
        for (half_period_s, expected) in [(10, 1), (300, 7), (3_600, 13)] {
            let lines = transitions(86_400, |time_s| node_down(time_s / half_period_s % 2 == 1));
            assert_eq!(lines.len(), expected, "{half_period_s}: {lines:?}");
        }
    }

    #[test]
    fn problem_on_a_down_node_does_not_end() {
        let lines = transitions(3_600, |time_s| match time_s {
            0..100 => vec![Problem::new(ProblemKind::ShelfFilling, "n2/a", "", "")],
            _ => node_down(time_s < 1_000),
        });
        let expected = [
            "40 +shelf-filling",
            "130 +node-down",
            "1050 -node-down",
            "1050 -shelf-filling",
        ];
        assert_eq!(lines, expected);
    }
}
