//! Simulations with more seeds and more nodes.

use chaos_tests::scenarios::simulation::{
    add_and_resize_groups, change_nodes_and_shelves, mark_shelves_unfit, run_seeds, run_with_wrong_clocks,
};
use chaos_tests::sim::journal::NEXT_LEVEL;
use chaos_tests::sim::{self, Shape};

/// Short form: `simulation::three_nodes_lose_and_duplicate_nothing`.
#[test]
fn three_nodes_lose_and_duplicate_nothing_with_other_seeds() {
    let reports = run_seeds(1..13, Shape::THREE_NODES);
    for fault_name in ["newer program", "older program", "level raised"] {
        let mut faults = reports.iter().flat_map(|report| report.faults.keys());
        assert!(faults.any(|fault| *fault == fault_name), "no {fault_name}");
    }
    let runs_at_next_level = reports.iter().filter(|report| report.level == NEXT_LEVEL).count();
    assert!(
        (1..reports.len()).contains(&runs_at_next_level),
        "{runs_at_next_level} clusters ended at the next level"
    );
}

/// Short form: `simulation::one_node_with_three_shelves_loses_and_duplicates_nothing`.
#[test]
fn one_node_loses_and_duplicates_nothing_with_other_seeds() {
    run_seeds(103..108, Shape::ONE_NODE);
}

/// Short form: `simulation::node_and_shelf_changes_survive_a_fault_at_each_step`.
#[test]
fn five_nodes_with_three_voters_lose_and_duplicate_nothing() {
    let reports = run_seeds(200..206, Shape::FIVE_NODES);
    assert!(reports.iter().any(|report| report.faults.contains_key("drain")));
    let moved: usize = reports.iter().map(|report| report.successions).sum();
    assert!(moved >= reports.len(), "the planner moved only {moved} replicas");
}

/// Short form: `simulation::groups_are_added_and_resized_under_faults`.
#[test]
fn groups_are_added_and_resized_with_other_seeds() {
    let faults = add_and_resize_groups(800..803);
    for what in sim::seats::MOMENTS.iter().chain(&["lost replica", "goal taken back"]) {
        assert!(faults.contains(what), "no {what}: {faults:?}");
    }
}

/// Short form: `simulation::node_and_shelf_changes_survive_a_fault_at_each_step`.
#[test]
fn node_and_shelf_changes_survive_faults_with_other_seeds() {
    let faults = change_nodes_and_shelves(900..902);
    for what in ["power cut", "lost disk"] {
        assert!(faults.contains(what), "no {what}: {faults:?}");
    }
}

/// Short form: `simulation::wrong_clocks_do_not_lead_and_do_not_move_log_time`.
#[test]
fn wrong_clocks_are_harmless_with_other_seeds() {
    run_with_wrong_clocks(301..306);
}

/// Short form: `simulation::unfit_shelf_transfers_leadership_once_to_a_fit_one`.
#[test]
fn unfit_shelf_transfers_leadership_with_other_seeds() {
    mark_shelves_unfit(501..503);
}
