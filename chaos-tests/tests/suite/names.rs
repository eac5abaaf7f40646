//! Tests one host name for three namespace-based machines (`chaos_tests::machines`), with `dig` and mbsync from outside.
//!
//! One unbound acts as the site's name server, with the records that `holdfast dns show` prints. Another one is the resolver.

use chaos_tests::machines::{THREE, are_left_out, play};

#[test]
fn i15_i17_every_name_and_the_floating_addresses_leave_a_silent_machine() {
    if !are_left_out() {
        let steps = "set_up\nall_is_well\na_machine_goes_silent\nthe_holder_stops";
        print!("{}", play("names.sh", &THREE, steps));
    }
}
