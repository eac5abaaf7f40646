//! A larger sample of `make openings`.

use chaos_tests::scenarios::openings::run_sample;

/// Short form: `openings::i06_single_fault_while_opening_a_shelf_loses_nothing`.
#[test]
fn more_faults_while_opening_a_shelf_lose_nothing() {
    run_sample(env!("CARGO_BIN_EXE_chaos"), 3, 40);
}
