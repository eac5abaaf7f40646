//! Scripts of level 11: undeliverable mail, senders behind short SRS addresses, wildcards in names, and upper case in remote
//! addresses.

use cluster_directory::testing::{address, address_targets, bootstrap_command, domain};
use cluster_directory::{AddAlias, AddDomain, PolicyChange, RemoveAlias, SetForwarding, SetPolicy, Target};
use mail_model::{Notify, ReversePath};

use super::Script;
use super::level_7_forwarding::account;
use super::level_7_outbound::{claim, enqueue, settle};
use super::log::Machine::{Directory, Mail};
use super::recorder::Recorder;
use crate::command::{
    CreateMailbox, EnqueueOutbound, EnsureAccount, RecipientSelection, RemoveUndeliverable, RenameMailbox,
    RetainUndeliverable, SetSubscription, Sweep, Verdict,
};
use crate::limits::{OUTBOUND_ROW_RECIPIENTS_MAX, STORED_SENDER_MS};
use crate::record::{DsnTarget, Originator, OutboundRowId, StoredSender, SubQueue};
use crate::testing::{ANN, N1, forwarded, mailbox, name};
use crate::{Rejection, SenderToken};

pub(super) const SCRIPTS: &[Script] = &[
    ("level-11/mail-undeliverable", Mail, |log| {
        undeliverable(log);
        bounces(log);
    }),
    ("level-11/mail-stored-senders", Mail, stored_senders),
    ("level-11/mail-wildcards", Mail, wildcards),
    ("level-11/directory-forwarding", Directory, forwarding),
];

fn forward(number: u8, recipients: &[&str]) -> EnqueueOutbound {
    let (mut command, mail) = (enqueue(number, recipients), forwarded(recipients));
    command.envelope = mail.envelope;
    for ((to, _), forwarded) in command.recipients.iter_mut().zip(mail.recipients) {
        *to = forwarded;
    }
    command
}

fn some(name: OutboundRowId, places: &[u16]) -> RecipientSelection {
    let places = places.to_vec();
    RecipientSelection { name, indexes: places }
}

/// Claims the row that is due, and settles it.
fn claim_and_settle(log: &mut Recorder, verdicts: &[Verdict]) -> OutboundRowId {
    let name = log.done(claim(N1, SubQueue::For(N1))).ids[0];
    log.done(settle(name, log.index, verdicts));
    name
}

fn undeliverable(log: &mut Recorder) {
    let mut mail = forward(1, &["x@a.org", "y@a.org", "z@a.org"]);
    mail.recipients[0].0.dsn.notify = Some(Notify::default());
    mail.recipients[2].0.forwarded = None;
    log.done_with_blob(mail);
    let name = claim_and_settle(log, &[Verdict::Failed; 3]);
    log.about("kept once, and only for those without a copy");
    assert!(log.done(RetainUndeliverable(some(name, &[0, 2]))));
    assert!(log.done(RetainUndeliverable(some(name, &[1]))));
    assert!(!log.done(RetainUndeliverable(some(name, &[0, 1, 2]))));
    let kept = OutboundRowId {
        queued_ms: log.now_ms,
        ..name
    };
    claim_and_settle(log, &[]);
    let remove = |places: &[u16], kept_ms| RemoveUndeliverable {
        messages: vec![some(kept, places)],
        retention_ms: kept_ms,
    };
    log.wait(5);
    for (places, kept_ms, is_removed) in [(0, 6, false), (0, 5, true), (0, 0, false), (1, 0, true), (1, 0, false)] {
        assert_eq!(log.done(remove(&[places], kept_ms)), [is_removed]);
    }
    let too_many = [0; OUTBOUND_ROW_RECIPIENTS_MAX + 1];
    log.refused(Rejection::Malformed, RetainUndeliverable(some(name, &too_many)));
    log.refused(Rejection::Malformed, remove(&too_many, 0));
}

fn bounces(log: &mut Recorder) {
    let sent = Verdict::Sent {
        remote_sends_dsn: false,
    };
    for (number, verdict) in [(2, sent), (4, Verdict::Failed)] {
        log.about("a bounce holds its message until it is sent, or has failed too");
        log.done_with_blob(forward(number, &["x@a.org"]));
        let name = claim_and_settle(log, &[Verdict::Failed]);
        let mut bounce = forward(number + 1, &["carl@c.org"]);
        bounce.envelope.sender = ReversePath::Null;
        (bounce.envelope.originator, bounce.envelope.dsn_target) = (Originator::Cluster, DsnTarget::Nobody);
        bounce.bounces = Some(some(name, &[0]));
        log.wait(1);
        log.done_with_blob(bounce);
        let names = log.done(claim(N1, SubQueue::For(N1))).ids;
        let claimed = log.index;
        log.done(settle(names[0], claimed, &[]));
        log.done(settle(names[1], claimed, &[verdict]));
        assert_eq!(log.done(RetainUndeliverable(some(names[1], &[0]))), verdict != sent);
    }
    claim_and_settle(log, &[]);
}

fn stored_senders(log: &mut Recorder) {
    for number in [1, 2] {
        let mut mail = enqueue(number, &["x@a.org"]);
        mail.stored_sender = Some(StoredSender {
            token: SenderToken([7; 16]),
            sender: mailbox("Carl@c.org"),
        });
        log.done_with_blob(mail);
        log.wait(STORED_SENDER_MS - 1);
        log.done(Sweep);
    }
    log.wait(1);
    log.done(Sweep);
}

fn wildcards(log: &mut Recorder) {
    let account = ANN;
    log.done(EnsureAccount {
        account,
        quota_bytes: None,
    });
    log.done(CreateMailbox {
        account,
        name: name("100%/a*"),
    });
    log.done(SetSubscription {
        account,
        name: name("100%/a*"),
        subscribed: true,
    });
    log.done(RenameMailbox {
        account,
        from: name("100%"),
        to: name("*"),
    });
}

fn forwarding(log: &mut Recorder) {
    let cased = |local: &str| vec![Target::RemoteCased(address("eve@far.org"), local.into())];
    let team = |targets| AddAlias {
        address: address("team@a.org"),
        targets,
    };
    log.changed(bootstrap_command());
    log.changed(AddDomain {
        domain: domain("a.org"),
    });
    log.about("a new spelling replaces the old one");
    log.changed(team(vec![Target::Remote(address("eve@far.org"))]));
    log.changed(team(cased("Eve")));
    log.unchanged(team(cased("Joe")));
    log.changed(RemoveAlias {
        address: address("team@a.org"),
        targets: address_targets(&["eve@far.org"]),
    });
    let account = account(log, "ann@a.org");
    log.changed(SetForwarding {
        account,
        targets: cased("EVE"),
        keeps_copy: false,
    });
    let changes = vec![PolicyChange::UndeliverableDays(7), PolicyChange::UndeliverableBytes(9)];
    log.changed(SetPolicy { changes });
}
