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
    AdvanceOrder { after, step }
}

fn begin(names: Vec<Domain>) -> OrderStep {
    OrderStep::Begin { names, key: vec![1; 3] }
}

fn both() -> Vec<Domain> {
    vec![domain("a.org"), domain("b.org")]
}

fn registered() -> OrderStep {
    OrderStep::Registered(AcmeAccount {
        authority: "https://ca.test/".to_owned(),
        url: "https://ca.test/account".to_owned(),
        contact: Some("ann@a.org".to_owned()),
        key: vec![2; 3],
    })
}

fn placed() -> OrderStep {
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

fn issued(chain_bytes: usize) -> OrderStep {
    OrderStep::Issued(Certificate {
        authority: "https://ca.test/".to_owned(),
        chain: "c".repeat(chain_bytes),
        key: vec![1; 3],
        renew_ms: 60,
        end_ms: 90,
    })
}

fn failed(is_account_gone: bool) -> OrderStep {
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

fn hold(after: u64, node: u8) -> ConfirmChallenges {
    let node = NodeId([node; 16]);
    ConfirmChallenges { after, node }
}

fn secret(log: &mut Recorder) {
    let (node, encryption) = (NodeId([1; 16]), [7; 32]);
    let key = NodeKey {
        admission: 1,
        renewals: 0,
        fingerprint: [7; 32],
        encryption,
    };
    log.changed(SetNodeKey {
        node,
        replaces: None,
        key,
    });
    let envelope = Envelope {
        node,
        key: encryption,
        sealed: vec![1; 3],
    };
    log.changed(SetSecret {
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
    log.changed(bootstrap_command());
    secret(log);
    log.about("one order at a time, one step after the other");
    log.unchanged(step(0, placed()));
    log.unchanged(step(0, begin(too_many.clone())));
    log.changed(step(0, begin(both())));
    log.unchanged(step(1, begin(both())));
    log.unchanged(step(1, issued(3)));
    log.unchanged(step(1, OrderStep::Forget(domain("a.org"))));
    log.unchanged(step(0, registered()));
    log.changed(step(1, registered()));
    log.unchanged(hold(2, 1));
    log.wait(1_000);
    log.changed(step(2, placed()));
    log.unchanged(step(3, placed()));
    log.unchanged(step(3, registered()));
    log.about("nodes hold the challenges of the present order");
    log.unchanged(hold(2, 1));
    log.unchanged(hold(3, 9));
    log.changed(hold(3, 2));
    log.changed(hold(3, 1));
    log.unchanged(step(3, issued(ORDER_STEP_BYTES_MAX)));
    log.changed(step(3, issued(3)));
    log.unchanged(hold(4, 1));
    log.about("a failure leaves the certificate, and an administrator ends the wait");
    log.changed(RenewCertificates { names: both() });
    log.changed(step(4, begin(both())));
    log.changed(step(5, failed(false)));
    log.unchanged(step(6, failed(false)));
    log.unchanged(RenewCertificates { names: too_many });
    log.changed(RenewCertificates { names: both() });
    log.changed(step(6, begin(both())));
    log.changed(step(7, failed(true)));
    log.changed(step(8, OrderStep::Forget(domain("b.org"))));
}
