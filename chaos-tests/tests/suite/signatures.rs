//! A demo sends to another site through `--relay`. There OpenDKIM and dkimpy verify each signature with the keys that the demo
//! serves.

use chaos_tests::machines::{are_left_out, play};

#[test]
fn other_verifiers_accept_both_signatures_of_awkward_messages() {
    if !are_left_out() {
        print!("{}", play("signatures.sh", &[], "a_demo_signs"));
    }
}
