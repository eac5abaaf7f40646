//! The script of level 7 for the outbound queue.

use std::net::IpAddr;

use mail_model::{Host, LogIndex, Mailbox, NodeId, Notify, Returned, ReversePath, StatusCode};
use mailstore::command::{
    ChangeOutbound, ClaimOutbound, CloseDeliveries, CloseScope, ClosedDelivery, EnqueueOutbound, OutboundChange,
    RecipientResult, ReleaseClaims, RenewClaims, SettleOutbound, Settlement, Sweep, Verdict,
};
use mailstore::limits::{
    CLAIM_LEASE_MS, DELAY_NOTIFICATION_AGE_MS, OUTBOUND_PREFIX_BYTES_MAX, OUTBOUND_ROWS_PER_COMMAND, QUEUE_LIFETIME_MS,
};
use mailstore::record::{DsnTarget, Originator, OutboundRowId, RemoteOutcome, SubQueue};
use mailstore::testing::{ANN, DATE, N1, N2, mailbox, outgoing};
use mailstore::{Allowance, DeliveryId, DeliveryKey, LimitKind, Rejection};

use super::Script;
use super::builders::inline;
use super::log::Machine::Mail;
use super::recorder::Recorder;

pub(super) const SCRIPTS: &[Script] = &[("level-7/mail-outbound", Mail, |log| {
    attempts(log);
    allowances(log);
    bounds(log);
})];

const SENT: Verdict = Verdict::Sent {
    remote_sends_dsn: false,
};

fn key(message: u8, recipient: u8) -> DeliveryKey {
    DeliveryKey(u128::from(u16::from_be_bytes([message, recipient])).to_be_bytes())
}

pub(super) fn enqueue(number: u8, recipients: &[&str]) -> EnqueueOutbound {
    let mail = outgoing(recipients);
    let keys = (0..).map(|recipient| key(number, recipient));
    EnqueueOutbound {
        source: inline("text"),
        delivery: DeliveryId([number; 16]),
        date: DATE,
        received_ms: number.into(),
        message_id: Some("1@test.example".to_owned()),
        envelope: mail.envelope,
        recipients: mail.recipients.into_iter().zip(keys).collect(),
        allowance: None,
        stored_sender: None,
        bounce_for: None,
    }
}

pub(super) fn claim(node: NodeId, lane: SubQueue) -> ClaimOutbound {
    ClaimOutbound {
        node,
        sub_queue: lane,
        is_failover: node == N2,
        recipients_max: 100,
    }
}

pub(super) fn settle(name: OutboundRowId, claim: u64, verdicts: &[Verdict]) -> SettleOutbound {
    let result = |(recipient, verdict): (u16, &Verdict)| RecipientResult {
        recipient,
        verdict: *verdict,
        outcome: RemoteOutcome {
            status: StatusCode(4, 7, 1),
            text: "451 4.7.1 later".to_owned(),
            is_reply: true,
            remote: Some("mx.a.org".to_owned()),
        },
    };
    let settlement = Settlement {
        id: name,
        claim: LogIndex(claim),
        node: Some(N1),
        completed_dsns: vec![0],
        results: (0..).zip(verdicts).map(result).collect(),
        retry_delay_ms: 7,
    };
    let settlements = vec![settlement];
    SettleOutbound { settlements }
}

pub(super) fn change(change: OutboundChange, name: OutboundRowId) -> ChangeOutbound {
    let names = vec![name];
    ChangeOutbound { change, ids: names }
}

fn attempts(log: &mut Recorder) {
    let mut mail = enqueue(1, &["x@a.org", "y@a.org", "z@a.org", "x@b.org"]);
    mail.envelope.dsn.returned = Some(Returned::Full);
    mail.recipients[0].0.dsn.notify = Some(Notify {
        success: true,
        ..Notify::default()
    });
    mail.recipients[3].0.mailbox = Mailbox::new("a b".to_owned(), Host::Literal(IpAddr::from([192, 0, 2, 1]))).unwrap();
    mail.recipients[3].0.node = None;
    log.expect_ok_with_blob(mail.clone());
    log.describe("the same message again");
    log.expect_ok_with_blob(mail);
    let closed = ClosedDelivery {
        account: ANN,
        key: key(1, 0),
        delivery: DeliveryId([1; 16]),
        scope: CloseScope::Outbound,
        acknowledged_ms: 1,
    };
    log.expect_ok(CloseDeliveries {
        deliveries: vec![closed],
    });
    let other = log.expect_ok(claim(N2, SubQueue::AnySender)).ids[0];
    log.expect_ok(ReleaseClaims { node: N2 });
    log.expect_ok(change(OutboundChange::Bounce, other));
    let name = log.expect_ok(claim(N1, SubQueue::For(N1))).ids[0];
    let lost_claim = log.index;
    log.wait(1);
    let claims = vec![(name, LogIndex(lost_claim)), (other, LogIndex(lost_claim))];
    log.expect_ok(RenewClaims { claims });
    log.wait(CLAIM_LEASE_MS);
    log.expect_ok(claim(N2, SubQueue::ClaimedBy(N1)));
    let new_claim = log.index;
    log.describe("a late result, and then that of the holder");
    log.expect_ok(settle(name, lost_claim, &[SENT, Verdict::Failed]));
    log.expect_ok(settle(name, new_claim, &[]));
    let passed_on = Verdict::Sent { remote_sends_dsn: true };
    for wait_ms in [7, 600_000, DELAY_NOTIFICATION_AGE_MS, 0, 0, 0, QUEUE_LIFETIME_MS] {
        log.wait(wait_ms);
        log.expect_ok(change(OutboundChange::Retry, name));
        log.expect_ok(claim(N1, SubQueue::For(N1)));
        log.expect_ok(settle(
            name,
            log.index,
            &[passed_on, Verdict::Failed, Verdict::Deferred],
        ));
    }
    log.expect_ok(claim(N1, SubQueue::AnySender));
    log.expect_ok(settle(other, log.index, &[]));
    log.expect_ok(change(OutboundChange::Remove, name));
}

fn allowances(log: &mut Recorder) {
    let enqueue_with_cost = |number, cost| {
        let (mut mail, per_hour, per_day) = (enqueue(number, &["x@a.org"]), 2, 3);
        mail.envelope.originator = Originator::Host(IpAddr::from([10, 0, 0, 1]));
        mail.allowance = Some(Allowance {
            cost,
            hold: None,
            per_hour,
            per_day,
        });
        mail
    };
    let name = |number, queued_ms| OutboundRowId {
        queued_ms,
        delivery: DeliveryId([number; 16]),
        number: 0,
    };
    for (number, cost) in [(2, 2), (3, 1), (4, 30)] {
        log.expect_ok_with_blob(enqueue_with_cost(number, cost));
    }
    log.expect_rejected_with_blob(Rejection::OverQuota, enqueue_with_cost(5, 1));
    log.expect_ok(change(OutboundChange::Hold, name(2, log.now_ms)));
    log.expect_ok(change(OutboundChange::Release, name(3, log.now_ms)));
    let mut forwarded = enqueue_with_cost(6, 1);
    forwarded.envelope.originator = Originator::Forwarding("team@test.example".to_owned());
    forwarded.envelope.dsn_target = DsnTarget::Unverified(mailbox("carl@c.org"));
    log.expect_ok_with_blob(forwarded);
    let mut notice = enqueue(7, &["x@a.org"]);
    notice.envelope.sender = ReversePath::Null;
    (notice.envelope.originator, notice.envelope.dsn_target) = (Originator::Cluster, DsnTarget::Nobody);
    log.expect_ok_with_blob(notice);
    log.wait(QUEUE_LIFETIME_MS);
    log.expect_ok(Sweep);
}

fn bounds(log: &mut Recorder) {
    let too_many = OUTBOUND_ROWS_PER_COMMAND + 1;
    log.expect_rejected_with_blob(Rejection::Malformed, enqueue(8, &[]));
    let mut signed = enqueue(8, &["x@a.org"]);
    signed.envelope.prefix = vec![b'x'; OUTBOUND_PREFIX_BYTES_MAX + 1];
    log.expect_rejected_with_blob(Rejection::Limit(LimitKind::Size), signed);
    let oversized_claim = ClaimOutbound {
        recipients_max: too_many.try_into().unwrap(),
        ..claim(N1, SubQueue::For(N1))
    };
    log.expect_rejected(Rejection::Malformed, oversized_claim);
    let name = log.expect_ok(claim(N1, SubQueue::For(N1))).ids[0];
    let claims = vec![(name, LogIndex(1)); too_many];
    log.expect_rejected(Rejection::Malformed, RenewClaims { claims });
    let mut oversized_settlement = settle(name, 1, &[SENT]);
    oversized_settlement.settlements[0].results[0].outcome.text = "x".repeat(513);
    log.expect_rejected(Rejection::Malformed, oversized_settlement);
    let (change, names) = (OutboundChange::Hold, vec![name; too_many]);
    log.expect_rejected(Rejection::Malformed, ChangeOutbound { change, ids: names });
}
