//! A demo sends to another site through `--relay`. At that site, OpenDKIM and dkimpy verify each signature with the keys that the
//! demo serves.

use chaos_tests::machines::{run_steps, should_skip};

#[test]
fn other_verifiers_accept_both_signatures_of_awkward_messages() {
    if !should_skip() {
        print!("{}", run_steps("signatures.sh", &[], "a_demo_signs"));
    }
}
