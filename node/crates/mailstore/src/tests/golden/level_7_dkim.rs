//! A script of level 7: the cluster makes and rotates its DKIM keys.

use cluster_directory::limits::{DKIM_KEPT_MS, DKIM_STEP_BYTES_MAX};
use cluster_directory::testing::{bootstrap_command, domain};
use cluster_directory::{AdvanceDkim, DkimDomain, DkimKey, DkimStep, RotateDkim};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-7/directory-dkim", Directory, dkim)];

fn step(after: u64, step: DkimStep) -> AdvanceDkim {
    AdvanceDkim { after, step }
}

fn make(bytes: usize) -> DkimStep {
    DkimStep::AddPair([1, 2].map(|byte| DkimKey {
        public: vec![byte; bytes],
        wrapped: vec![byte + 2; bytes],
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
    log.changed(bootstrap_command());
    log.unchanged(RotateDkim { revokes: false });
    log.about("a pair is made, and domains begin to sign with it");
    log.unchanged(step(0, make(DKIM_STEP_BYTES_MAX)));
    log.changed(step(0, make(3)));
    log.unchanged(step(0, make(3)));
    log.unchanged(step(1, sign(&["a.org"], [Some(1), Some(2)], None)));
    log.changed(step(1, sign(&["a.org", "b.org", "a.org"], [Some(1); 2], None)));
    log.changed(step(2, sign(&["c.org"], [None; 2], Some("no record"))));
    log.about("a pair that has never signed goes at once, and its successor takes its selectors");
    log.changed(RotateDkim { revokes: false });
    log.changed(step(3, make(3)));
    log.unchanged(step(4, make(3)));
    log.unchanged(step(4, DkimStep::Withdraw(3)));
    log.changed(step(4, DkimStep::Withdraw(2)));
    log.changed(step(5, make(3)));
    log.about("the former pair stays for seven days after its last domain");
    log.changed(step(6, sign(&["a.org"], [Some(4), Some(1)], Some("no record"))));
    log.changed(step(7, sign(&["b.org", "c.org"], [None; 2], None)));
    log.unchanged(step(8, DkimStep::Withdraw(1)));
    log.changed(step(8, sign(&["a.org"], [Some(4); 2], None)));
    log.wait(DKIM_KEPT_MS - 60_000);
    log.unchanged(step(9, DkimStep::Withdraw(1)));
    log.wait(60_000);
    log.changed(step(9, DkimStep::Withdraw(1)));
    log.about("an administrator revokes a pair that signs");
    log.changed(RotateDkim { revokes: true });
    log.unchanged(step(10, make(3)));
    log.changed(step(11, make(3)));
    log.changed(step(12, sign(&["a.org"], [Some(5); 2], None)));
}
