//! The progress and the start of a rebalancing.

use admin::internals::plan::{switches_to_bytes, with_progress};
use admin_api::{MoveRow, PlanReport};
use placement::{Pace, Rebalance, RebalanceCommand};

#[test]
fn time_left_is_estimated_from_completed_moves() {
    let progress = |moved, waits: Option<&str>| {
        let report = PlanReport {
            moves: vec![MoveRow::default(); 5],
            waits: waits.map(str::to_owned),
            ..PlanReport::default()
        };
        let started = Rebalance::default().after_command(RebalanceCommand::Start(None), 1_000);
        let report = with_progress(report, Rebalance { moved, ..started }, 61_000);
        (report.moves_per_hour, report.left_s)
    };
    assert_eq!(progress(0, None), (None, None));
    assert_eq!(progress(3, None), (Some(180.0), Some(100)));
    assert_eq!(progress(3, Some("a shelf is down")), (Some(180.0), None));
}

#[test]
fn neither_a_change_of_pace_nor_a_start_without_all_sizes_switches_to_bytes() {
    use placement::RebalanceState::{Idle, Paused, Running};
    let fast = Some(Pace::Fast);
    let starts = [(Idle, fast), (Running, None), (Running, fast), (Paused, fast)];
    let switches = starts.map(|(state, pace)| switches_to_bytes(state, pace, Vec::new()).unwrap());
    assert_eq!(switches, [true, true, false, false]);
    assert!(!switches_to_bytes(Running, fast, vec![2]).unwrap());
    let error = switches_to_bytes(Idle, None, vec![2]).unwrap_err();
    assert!(error.to_string().contains("the size of group 2"), "{error}");
}
