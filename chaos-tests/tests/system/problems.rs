//! Problems are reported, and a changed cluster file is applied safely. The scenarios are in `chaos-tests/machines/problems.sh`.

use chaos_tests::machines::{THREE_MACHINES, run_steps, should_skip};

fn run(scenario: &str) {
    if !should_skip() {
        print!("{}", run_steps("problems.sh", &THREE_MACHINES, scenario));
    }
}

#[test]
fn mistakes_in_the_cluster_file_stop_no_node() {
    run("mistakes_in_the_cluster_file_stop_no_node");
}

#[test]
fn file_that_isolates_a_node_is_rolled_back() {
    run("file_that_isolates_a_node_is_rolled_back");
}

#[test]
fn administrator_is_told_by_every_way_that_still_works() {
    run("administrator_is_told_by_every_way_that_still_works");
}

#[test]
fn alert_leaves_a_cluster_without_a_quorum() {
    run("alert_leaves_a_cluster_without_a_quorum");
}
