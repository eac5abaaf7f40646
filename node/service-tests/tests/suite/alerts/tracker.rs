//! When a problem begins and ends.

use std::time::{Duration, Instant};

use alerts::tracker::{Tracker, Transitions};
use inspect::problem::{Problem, ProblemKind};

/// Polls every 10 s for `total_s`, with a delay of 30 s. Returns the time and kind of each transition.
fn transitions(total_s: u64, problems_at: impl Fn(u64) -> Vec<Problem>) -> Vec<String> {
    let (mut tracker, start) = (Tracker::new(Duration::from_secs(30)), Instant::now());
    let mut lines = Vec::new();
    for time_s in (0..total_s).step_by(10) {
        let Transitions { began, ended } = tracker.observe(&problems_at(time_s), start + Duration::from_secs(time_s));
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
