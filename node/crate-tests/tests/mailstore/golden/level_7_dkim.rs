//! A script of level 7: the cluster makes and rotates its DKIM keys.

use cluster_directory::limits::{DKIM_KEY_RETENTION_MS, DKIM_STEP_BYTES_MAX};
use cluster_directory::testing::{bootstrap_command, domain};
use cluster_directory::{AdvanceDkim, DkimDomain, DkimKey, DkimStep, RotateDkim};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-7/directory-dkim", Directory, dkim)];

fn step(after: u64, step: DkimStep) -> AdvanceDkim {
    AdvanceDkim {
        expected_steps: after,
        step,
    }
}

fn make(bytes: usize) -> DkimStep {
    DkimStep::AddPair([1, 2].map(|byte| DkimKey {
        public: vec![byte; bytes],
        wrapped_private_key: vec![byte + 2; bytes],
    }))
}

fn sign(names: &[&str], pairs: [Option<u64>; 2], lack: Option<&str>) -> DkimStep {
    let lack = lack.map(str::to_owned);
    let record = DkimDomain {
        pairs,
        unused_key_reason: lack,
    };
    DkimStep::Sign(names.iter().map(|name| (domain(name), record.clone())).collect())
}

fn dkim(log: &mut Recorder) {
    log.expect_changed(bootstrap_command());
    log.expect_unchanged(RotateDkim { revokes: false });
    log.describe("a pair is made, and domains begin to sign with it");
    log.expect_unchanged(step(0, make(DKIM_STEP_BYTES_MAX)));
    log.expect_changed(step(0, make(3)));
    log.expect_unchanged(step(0, make(3)));
    log.expect_unchanged(step(1, sign(&["a.org"], [Some(1), Some(2)], None)));
    log.expect_changed(step(1, sign(&["a.org", "b.org", "a.org"], [Some(1); 2], None)));
    log.expect_changed(step(2, sign(&["c.org"], [None; 2], Some("no record"))));
    log.describe("a pair that has never signed goes at once, and its successor takes its selectors");
    log.expect_changed(RotateDkim { revokes: false });
    log.expect_changed(step(3, make(3)));
    log.expect_unchanged(step(4, make(3)));
    log.expect_unchanged(step(4, DkimStep::Withdraw(3)));
    log.expect_changed(step(4, DkimStep::Withdraw(2)));
    log.expect_changed(step(5, make(3)));
    log.describe("the former pair stays for seven days after its last domain");
    log.expect_changed(step(6, sign(&["a.org"], [Some(4), Some(1)], Some("no record"))));
    log.expect_changed(step(7, sign(&["b.org", "c.org"], [None; 2], None)));
    log.expect_unchanged(step(8, DkimStep::Withdraw(1)));
    log.expect_changed(step(8, sign(&["a.org"], [Some(4); 2], None)));
    log.wait(DKIM_KEY_RETENTION_MS - 60_000);
    log.expect_unchanged(step(9, DkimStep::Withdraw(1)));
    log.wait(60_000);
    log.expect_changed(step(9, DkimStep::Withdraw(1)));
    log.describe("an administrator revokes a pair that signs");
    log.expect_changed(RotateDkim { revokes: true });
    log.expect_unchanged(step(10, make(3)));
    log.expect_changed(step(11, make(3)));
    log.expect_changed(step(12, sign(&["a.org"], [Some(5); 2], None)));
}
