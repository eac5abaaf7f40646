//! A script of level 6: the cluster orders certificates.

use cluster_directory::limits::{ORDER_NAMES_MAX, ORDER_STEP_BYTES_MAX};
use cluster_directory::testing::{bootstrap_command, domain};
use cluster_directory::{
    AcmeAccount, AdvanceOrder, Certificate, Challenge, ConfirmChallenges, Envelope, NodeKey, OrderFailure, OrderStep,
    RenewCertificates, SealedSecret, SecretName, SetNodeKey, SetSecret,
};
use mail_model::{Domain, NodeId};

use super::Script;
use super::log::Machine::Directory;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-6/directory-orders", Directory, orders)];

fn step(after: u64, step: OrderStep) -> AdvanceOrder {
    AdvanceOrder {
        expected_steps: after,
        step,
    }
}

fn begin(names: Vec<Domain>) -> OrderStep {
    OrderStep::Begin { names, key: vec![1; 3] }
}

fn both_names() -> Vec<Domain> {
    vec![domain("a.org"), domain("b.org")]
}

fn registered_step() -> OrderStep {
    OrderStep::Registered(AcmeAccount {
        authority: "https://ca.test/".to_owned(),
        url: "https://ca.test/account".to_owned(),
        contact: Some("ann@a.org".to_owned()),
        key: vec![2; 3],
    })
}

fn placed_step() -> OrderStep {
    let (token, name, answer) = ("token".to_owned(), domain("b.org"), || "answer".to_owned());
    OrderStep::Placed {
        url: "https://ca.test/order".to_owned(),
        challenges: vec![
            Challenge::Http {
                token,
                answer: answer(),
            },
            Challenge::Dns { name, answer: answer() },
        ],
    }
}

fn issued_step(chain_bytes: usize) -> OrderStep {
    OrderStep::Issued(Certificate {
        authority: "https://ca.test/".to_owned(),
        chain: "c".repeat(chain_bytes),
        key: vec![1; 3],
        renew_ms: 60,
        expiry_ms: 90,
    })
}

fn failed_step(is_account_gone: bool) -> OrderStep {
    let failure = OrderFailure {
        count: 1,
        retry_ms: 70,
        reason: "refused".to_owned(),
    };
    OrderStep::Failed {
        failures: ["b.org", "not-ordered.org"]
            .map(|name| (domain(name), failure.clone()))
            .into(),
        paused_until_ms: 65,
        is_account_gone,
    }
}

fn confirm_challenges(after: u64, node: u8) -> ConfirmChallenges {
    let node = NodeId([node; 16]);
    ConfirmChallenges {
        expected_steps: after,
        node,
    }
}

fn secret(log: &mut Recorder) {
    let (node, encryption) = (NodeId([1; 16]), [7; 32]);
    let key = NodeKey {
        admission: 1,
        renewals: 0,
        fingerprint: [7; 32],
        encryption,
    };
    log.expect_changed(SetNodeKey {
        node,
        replaces: None,
        key,
    });
    let envelope = Envelope {
        node,
        key: encryption,
        sealed: vec![1; 3],
    };
    log.expect_changed(SetSecret {
        name: SecretName::CertificateKeys,
        secret: SealedSecret {
            version: 1,
            created_ms: 7,
            envelopes: vec![envelope],
            for_recovery: vec![0; 3],
        },
    });
}

fn orders(log: &mut Recorder) {
    let too_many = vec![domain("a.org"); ORDER_NAMES_MAX + 1];
    log.expect_changed(bootstrap_command());
    secret(log);
    log.describe("one order at a time, one step after the other");
    log.expect_unchanged(step(0, placed_step()));
    log.expect_unchanged(step(0, begin(too_many.clone())));
    log.expect_changed(step(0, begin(both_names())));
    log.expect_unchanged(step(1, begin(both_names())));
    log.expect_unchanged(step(1, issued_step(3)));
    log.expect_unchanged(step(1, OrderStep::Forget(domain("a.org"))));
    log.expect_unchanged(step(0, registered_step()));
    log.expect_changed(step(1, registered_step()));
    log.expect_unchanged(confirm_challenges(2, 1));
    log.wait(1_000);
    log.expect_changed(step(2, placed_step()));
    log.expect_unchanged(step(3, placed_step()));
    log.expect_unchanged(step(3, registered_step()));
    log.describe("nodes hold the challenges of the present order");
    log.expect_unchanged(confirm_challenges(2, 1));
    log.expect_unchanged(confirm_challenges(3, 9));
    log.expect_changed(confirm_challenges(3, 2));
    log.expect_changed(confirm_challenges(3, 1));
    log.expect_unchanged(step(3, issued_step(ORDER_STEP_BYTES_MAX)));
    log.expect_changed(step(3, issued_step(3)));
    log.expect_unchanged(confirm_challenges(4, 1));
    log.describe("a failure leaves the certificate, and an administrator ends the wait");
    log.expect_changed(RenewCertificates { names: both_names() });
    log.expect_changed(step(4, begin(both_names())));
    log.expect_changed(step(5, failed_step(false)));
    log.expect_unchanged(step(6, failed_step(false)));
    log.expect_unchanged(RenewCertificates { names: too_many });
    log.expect_changed(RenewCertificates { names: both_names() });
    log.expect_changed(step(6, begin(both_names())));
    log.expect_changed(step(7, failed_step(true)));
    log.expect_changed(step(8, OrderStep::Forget(domain("b.org"))));
}
