//! Sites are lost on real processes. `chaos-tests/scenarios/sites.py` has the scenarios.

use chaos_tests::process::run_python_scenario;

#[test]
fn disaster_and_the_way_back_work_as_the_page_says() {
    run_python_scenario("sites.py", &["page"]);
}

#[test]
fn group_that_the_standby_has_lost_is_recovered_from_the_old_site() {
    run_python_scenario("sites.py", &["disk"]);
}

#[test]
fn stretched_demo_survives_the_loss_of_a_site() {
    run_python_scenario("sites.py", &["demo"]);
}
