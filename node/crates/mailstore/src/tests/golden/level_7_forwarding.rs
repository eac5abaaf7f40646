//! Scripts of level 7: aliases and forwardings with remote targets, a per-account rate limit, and a queued local delivery with
//! the DSNs that its sender requested.

use cluster_directory::limits::FORWARDING_TARGETS_MAX;
use cluster_directory::testing::{address, address_targets, bootstrap_command, domain};
use cluster_directory::{
    AddAccount, AddAlias, AddDomain, Allowance, ChangeReply, RemoveAccount, RemoveAlias, SetAllowance, SetCatchAll,
    SetForwarding, Target,
};
use mail_model::{AccountId, GroupId, Notify, Returned};

use super::Script;
use super::builders::inline;
use super::log::Machine::{Directory, Mail};
use super::recorder::Recorder;
use crate::command::{Enqueue, EnqueueFor};
use crate::limits::PATH_BYTES_MAX;
use crate::record::RequestedDsn;
use crate::testing::{ANN, DATE};
use crate::{DeliveryId, DeliveryKey, Rejection};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-7/directory-forwarding", Directory, forwarding),
    ("level-7/mail-asked-notices", Mail, requested_dsns),
];

fn requested_dsns(log: &mut Recorder) {
    let enqueue = |bytes| {
        let mut asked = RequestedDsn::default();
        asked.message.returned = Some(Returned::Full);
        asked.recipient.notify = Some(Notify::default());
        asked.recipient.original = Some("x".repeat(bytes));
        let to = EnqueueFor {
            account: ANN,
            group: GroupId(2),
            prefix: Vec::new(),
            key: DeliveryKey([1; 16]),
            recipient: "ann@a.org".to_owned(),
            enforces_quota: false,
            requested_dsn: Some(asked),
            is_junk: false,
        };
        Enqueue {
            source: inline("to wait"),
            date: DATE,
            delivery: DeliveryId([1; 16]),
            sender: "bob@a.org".to_owned(),
            message_id: None,
            recipients: vec![to],
            received_ms: 1,
        }
    };
    log.refused_with_blob(Rejection::Malformed, enqueue(PATH_BYTES_MAX + 1));
    log.done_with_blob(enqueue(PATH_BYTES_MAX));
}

pub(super) fn account(log: &mut Recorder, name: &str) -> AccountId {
    let added = log.outcome(AddAccount {
        address: address(name),
        credentials: Vec::new(),
        quota_bytes: None,
    });
    match added {
        ChangeReply::AccountAdded { account, .. } => account,
        other => panic!("no account: {other:?}"),
    }
}

fn forwarding(log: &mut Recorder) {
    let far = |text| Target::Remote(address(text));
    let forward = |account, targets| SetForwarding {
        account,
        targets,
        keeps_copy: true,
    };
    let team = |targets| AddAlias {
        address: address("team@a.org"),
        targets,
    };
    log.changed(bootstrap_command());
    log.changed(AddDomain {
        domain: domain("a.org"),
    });
    let (ann, bob) = (account(log, "ann@a.org"), account(log, "bob@a.org"));
    log.about("an alias names addresses elsewhere, a catch-all does not");
    log.changed(team(vec![far("eve@far.org"), far("joe@far.org"), Target::Account(ann)]));
    log.unchanged(team(vec![far("nobody@a.org")]));
    log.changed(RemoveAlias {
        address: address("team@a.org"),
        targets: address_targets(&["joe@far.org"]),
    });
    log.unchanged(SetCatchAll {
        domain: domain("a.org"),
        target: Some(far("eve@far.org")),
    });
    log.about("forwarding makes no circle");
    log.unchanged(forward(ann, address_targets(&["team@a.org"])));
    log.unchanged(forward(ann, vec![far("x@far.org"); FORWARDING_TARGETS_MAX + 1]));
    log.changed(forward(ann, vec![far("x@far.org"); FORWARDING_TARGETS_MAX]));
    log.changed(forward(ann, Vec::new()));
    log.changed(forward(
        bob,
        vec![far("bob@far.org"), Target::Address(address("team@a.org"))],
    ));
    log.unchanged(team(address_targets(&["bob@a.org"])));
    log.about("forwarding and allowance go with their account");
    let allowance = Some(Allowance {
        per_hour: 7,
        per_day: 70,
    });
    log.changed(SetAllowance {
        account: bob,
        allowance,
    });
    log.changed(RemoveAccount { account: bob });
    log.unchanged(SetAllowance {
        account: bob,
        allowance,
    });
}
