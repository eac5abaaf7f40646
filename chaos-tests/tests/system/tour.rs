//! Follows `docs/tour.md` on a real demo. `chaos-tests/scenarios/tour.py` has the scenario.

use chaos_tests::process::run_python_scenario;

#[test]
fn tour_prints_what_its_page_shows() {
    run_python_scenario("tour.py", &[]);
}
