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
pub struct Transitions {
    /// The new problems.
    pub began: Vec<Problem>,
    /// The resolved problems.
    pub ended: Vec<Problem>,
}

/// Follows the problems from poll to poll, and decides when each begins and ends.
pub struct Tracker {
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
    /// A tracker that reports a problem once it has lasted for `delay`.
    pub fn new(delay: Duration) -> Self {
        Self {
            delay,
            last_poll: None,
            entries: BTreeMap::new(),
        }
    }

    /// Takes the result of one poll.
    pub fn observe(&mut self, problems: &[Problem], now: Instant) -> Transitions {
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
