//! A seeded sample of `make openings`: a shelf that is opened under one fault has all its rows, or is refused and loses no file.

use chaos_tests::scenarios::openings::run_sample;

#[test]
fn i06_single_fault_while_opening_a_shelf_loses_nothing() {
    run_sample(env!("CARGO_BIN_EXE_chaos"), 1, 10);
}
