//! One name on three machines made of namespaces (`chaos_tests::machines`), seen by `dig` and mbsync from outside.
//!
//! One unbound plays the site's name server, with the records that `holdfast dns show` prints. Another one is its resolver.

use std::path::Path;

use chaos_tests::machines::{OUTSIDE, Shape, World, may_have_machines};
use chaos_tests::process;

/// Set on a machine that may make no namespaces, this leaves the test out.
const EXCEPTION: &str = "HOLDFAST_WITHOUT_NAMESPACES";
const MACHINES: [(&str, &str); 3] = [("n1", "192.0.2.11"), ("n2", "192.0.2.12"), ("n3", "192.0.2.13")];

#[test]
fn i15_i17_every_name_and_the_floating_addresses_leave_a_silent_machine() {
    if let Err(reason) = may_have_machines() {
        assert!(
            std::env::var_os(EXCEPTION).is_some(),
            "there can be no machines here, and {EXCEPTION} is not set: {reason}"
        );
        return eprintln!("left out, as {EXCEPTION} says: {reason}");
    }
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let built = &*process::directory();
    let world = World::start(
        &MACHINES.map(|(name, address)| Shape {
            name,
            address,
            disks: 0,
        }),
        &source,
        built,
    );
    let shared = world.shared();
    let variables = [("SOURCE", &*source), ("BUILT", built), ("SHARED", &shared)];
    let variables = variables.map(|(name, path)| (name, path.to_str().expect("UTF-8")));
    let steps =
        ". \"$SOURCE/chaos-tests/machines/names.sh\"\nset_up\nall_is_well\na_machine_goes_silent\nthe_holder_stops";
    print!("{}", world.must(OUTSIDE, steps, "", &variables));
}
