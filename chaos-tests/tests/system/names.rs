//! Tests one host name for three namespace-based machines (`chaos_tests::machines`), with `dig` and mbsync from outside.
//!
//! One unbound instance acts as the site's name server, with the records that `holdfast dns show` prints. A second instance is
//! the resolver.

use chaos_tests::machines::{THREE_MACHINES, run_steps, should_skip};

#[test]
fn i15_i17_dns_names_and_floating_addresses_fail_over_from_a_dead_node() {
    if !should_skip() {
        let steps = "set_up\nall_is_well\na_machine_goes_silent\nthe_holder_stops";
        print!("{}", run_steps("names.sh", &THREE_MACHINES, steps));
    }
}
