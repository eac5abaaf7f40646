//! Mail moves in from files and from Dovecot, is merged, and moves out again. `chaos-tests/clients/migration.py` has the scenarios.

use std::process::Command;

use chaos_tests::process::{self, PrivateNetwork};

fn run_scenario(name: &str) {
    if std::env::var_os("HOLDFAST_WITHOUT_NAMESPACES").is_some() {
        return;
    }
    let _network = PrivateNetwork::enter();
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/clients/migration.py");
    let mut python = Command::new("python3");
    let status = python.args(["-B", script]).arg(process::directory()).arg(name).status();
    assert!(status.expect("python3 runs").success());
}

#[test]
fn i09_i11_old_mailboxes_are_imported_and_merged() {
    run_scenario("imports");
}

#[test]
fn i01_i02_people_migrate_from_dovecot_and_download_nothing_again() {
    run_scenario("migration");
}
