//! The outbound queue: queueing, claims, and the effect of each result.

use std::time::Duration;

use mail_model::{LogIndex, NodeId, Notify, StatusCode};
use mailstore::command::{ClaimOutbound, Enqueued, OutboundChange, RecipientResult, Settlement, Verdict};
use mailstore::front::{DeliveryCloser, OutboundQueue, QueueKind, Sweeper};
use mailstore::limits::{CLAIM_LEASE_MS, DELAY_NOTIFICATION_AGE_MS, HELD_ALLOWANCES_MAX, QUEUE_LIFETIME_MS};
use mailstore::query::OutboundEntry;
use mailstore::record::{ClaimPurpose, Hold, LocalCopy, OutboundSummary, Progress, RemoteOutcome, SubQueue};
use mailstore::testing::{ANN, BOB, Cluster, N1, N2, ONE, TWO, incompressible_bytes, message, outgoing};
use mailstore::{Allowance, Rejection};
use replication::testing::Fault;

use super::deliveries::recipient_in_group;

const SENT: Verdict = Verdict::Sent {
    remote_sends_dsn: false,
};

struct Fixture {
    cluster: Cluster,
    queue: OutboundQueue,
}

impl Fixture {
    fn new() -> Self {
        let cluster = Cluster::new(&[ONE, TWO]);
        let queue = cluster.mailstore().outbound(ONE);
        Self { cluster, queue }
    }

    async fn with_message_to(recipients: &[&str]) -> Self {
        let site = Self::new();
        site.cluster.submit_outgoing(&message(0), outgoing(recipients)).await;
        site
    }

    fn advance_time(&self, ms: u64) {
        self.cluster.advance_time(ONE, Duration::from_millis(ms));
    }

    async fn claim_up_to(&self, node: NodeId, sub_queue: SubQueue, recipients_max: u32) -> Vec<OutboundEntry> {
        let claim = ClaimOutbound {
            node,
            sub_queue,
            is_failover: false,
            recipients_max,
        };
        let mut feed = self.queue.subscribe().await.unwrap();
        let (_, entries) = self.queue.claim(claim, &mut feed).await.unwrap();
        self.cluster.check(ONE, &[]);
        entries
    }

    async fn claim(&self, node: NodeId, sub_queue: SubQueue) -> Vec<OutboundEntry> {
        self.claim_up_to(node, sub_queue, 500).await
    }

    async fn claim_one(&self) -> OutboundEntry {
        let [entry] = self.claim(N1, SubQueue::For(N1)).await.try_into().unwrap();
        entry
    }

    /// Settles a claim: reports the pending DSNs as sent, and these verdicts for the pending recipients.
    async fn settle(&self, entry: &OutboundEntry, verdicts: &[Verdict]) {
        let claim = entry.row.claim.unwrap();
        let result = |((recipient, _), verdict): ((u16, _), &Verdict)| RecipientResult {
            recipient,
            verdict: *verdict,
            outcome: RemoteOutcome {
                status: StatusCode(4, 0, 0),
                text: format!("{verdict:?}"),
                is_reply: true,
                remote: None,
            },
        };
        let settlement = Settlement {
            id: entry.id,
            claim: claim.entry,
            node: Some(claim.node),
            completed_dsns: entry.row.recipients.iter().filter_map(|to| to.pending_dsn).collect(),
            results: entry.row.pending_recipients().zip(verdicts).map(result).collect(),
            retry_delay_ms: 0,
        };
        self.queue.settle(vec![settlement]).await.unwrap();
        self.cluster.check(ONE, &[]);
    }

    async fn renew(&self, entry: &OutboundEntry) -> bool {
        let claim: LogIndex = entry.row.claim.unwrap().entry;
        self.queue.renew(vec![(entry.id, claim)]).await.unwrap() == [true]
    }

    async fn change(&self, change: OutboundChange) -> Vec<bool> {
        let names: Vec<_> = self.all_entries().await.iter().map(|entry| entry.id).collect();
        let applied = self.queue.change(change, &names).await.unwrap();
        self.cluster.check(ONE, &[]);
        applied
    }

    async fn all_entries(&self) -> Vec<OutboundEntry> {
        let mut entries: Vec<OutboundEntry> = Vec::new();
        loop {
            match self.queue.page(entries.last().map(|last| last.id)).await.unwrap() {
                page if page.is_empty() => return entries,
                page => entries.extend(page),
            }
        }
    }

    /// Each recipient's progress, and whether a DSN is pending for the recipient.
    async fn states(&self) -> Vec<(Progress, bool)> {
        let recipients = self
            .all_entries()
            .await
            .into_iter()
            .flat_map(|entry| entry.row.recipients);
        recipients.map(|to| (to.progress, to.pending_dsn.is_some())).collect()
    }

    async fn summary(&self) -> OutboundSummary {
        self.queue.summary().await.unwrap()
    }

    /// Asserts that no row and no blob is left after some days.
    async fn assert_nothing_left(&self) {
        self.advance_time(2 * QUEUE_LIFETIME_MS);
        let sweeper = Sweeper::new(self.cluster.mailstore().clone());
        sweeper.sweep(ONE, self.cluster.now_ms(ONE)).await.unwrap();
        self.cluster.assert_erased(ONE, &[]);
    }
}

#[tokio::test]
async fn message_has_a_row_per_host_and_is_removed_with_the_last_row() {
    let many_recipients: Vec<_> = (0..101).map(|number| format!("{number}@c.org")).collect();
    let mut recipients = vec!["x@a.org", "y@b.org", "z@A.org.", "x@a.org"];
    recipients.extend(many_recipients.iter().map(String::as_str));
    let site = Fixture::with_message_to(&recipients).await;
    assert_eq!(site.cluster.groups.total().applied, 1);
    let sizes = |entries: &[OutboundEntry]| Vec::from_iter(entries.iter().map(|entry| entry.row.recipients.len()));
    let first = site.claim_up_to(N1, SubQueue::For(N1), 102).await;
    let remaining_entries = site.claim(N1, SubQueue::For(N1)).await;
    assert_eq!((sizes(&first), sizes(&remaining_entries)), (vec![2, 1], vec![100, 1]));
    for entry in first.iter().chain(&remaining_entries) {
        assert_eq!(site.cluster.live_blobs(ONE), 1);
        site.settle(entry, &[SENT; 100]).await;
    }
    site.assert_nothing_left().await;
}

#[tokio::test]
async fn restore_holds_messages_and_dsns_until_released() {
    let site = Fixture::with_message_to(&["x@a.org", "x@b.org", "x@c.org"]).await;
    let [failed, _, spam] = site.claim(N1, SubQueue::For(N1)).await.try_into().unwrap();
    site.settle(&failed, &[Verdict::Failed]).await;
    site.queue.change(OutboundChange::Hold, &[spam.id]).await.unwrap();
    let (skipped, accounts) = (1, Vec::new());
    let reopen = mailstore::command::Reopen {
        skip_count: skipped,
        accounts,
    }
    .into_payload();
    site.cluster.replica(ONE, |replica| replica.apply_payload(reopen, None));

    site.advance_time(2 * QUEUE_LIFETIME_MS);
    let entries = site.all_entries().await;
    let holds = entries
        .iter()
        .map(|entry| (entry.row.hold, entry.row.listed_recipients().count()));
    let expected_holds = [Hold::Restored, Hold::Restored, Hold::Administrator];
    assert_eq!(Vec::from_iter(holds), expected_holds.map(|hold| (Some(hold), 1)));
    assert_eq!(site.summary().await.sub_queues, []);
    let names = [entries[0].id, entries[1].id];
    site.queue.change(OutboundChange::Release, &names).await.unwrap();
    let claimed = site.claim(N2, SubQueue::AnySender).await;
    let purposes = claimed.iter().map(|entry| entry.row.claim.unwrap().purpose);
    assert_eq!(
        Vec::from_iter(purposes),
        [ClaimPurpose::DsnsOnly, ClaimPurpose::Attempt]
    );
}

#[tokio::test]
async fn journal_report_outlasts_a_long_outage_and_a_refusal() {
    let (site, mut report) = (Fixture::new(), outgoing(&["archive@a.org"]));
    report.envelope.originator = mailstore::record::Originator::Journal;
    report.recipients[0].dsn.notify = Some(Notify::default());
    site.cluster.submit_outgoing(&message(0), report).await;
    for verdict in [Verdict::Deferred, Verdict::Deferred, Verdict::Failed] {
        site.advance_time(QUEUE_LIFETIME_MS);
        site.settle(&site.claim_one().await, &[verdict]).await;
        assert_eq!(site.states().await, [(Progress::Delayed, false)]);
    }
    assert_eq!(site.all_entries().await[0].row.hold, Some(Hold::Refused));
    assert_eq!(site.change(OutboundChange::Release).await, [true]);
    site.settle(&site.claim_one().await, &[SENT]).await;
    site.assert_nothing_left().await;
}

#[tokio::test]
async fn claim_is_exclusive_until_it_ends() {
    let site = Fixture::with_message_to(&["x@a.org"]).await;
    let first = site.claim_one().await;
    site.advance_time(CLAIM_LEASE_MS - 1);
    assert!(site.renew(&first).await);
    site.advance_time(CLAIM_LEASE_MS - 1);
    for sub_queue in [SubQueue::For(N1), SubQueue::ClaimedBy(N1), SubQueue::AnySender] {
        assert_eq!(site.claim(N2, sub_queue).await, []);
    }
    site.advance_time(1);
    assert_eq!(site.claim(N2, SubQueue::ClaimedBy(N1)).await.len(), 1);
    assert!(!site.renew(&first).await);
    site.queue.release_claims(N1).await.unwrap();
    assert_eq!(
        site.claim(N1, SubQueue::For(N1)).await,
        [],
        "it gives back only its own"
    );
    site.queue.release_claims(N2).await.unwrap();
    site.claim_one().await;
}

#[tokio::test]
async fn lost_claim_records_only_sent_results() {
    let site = Fixture::with_message_to(&["x@a.org", "y@a.org", "z@a.org"]).await;
    let lost_claim = site.claim_one().await;
    site.advance_time(CLAIM_LEASE_MS);
    let [new_claim] = site.claim(N1, SubQueue::ClaimedBy(N1)).await.try_into().unwrap();
    site.settle(&lost_claim, &[SENT, Verdict::Deferred, Verdict::Failed])
        .await;
    let waiting_state = (Progress::Waiting, false);
    assert_eq!(
        site.states().await,
        [(Progress::Sent, false), waiting_state, waiting_state]
    );
    assert!(site.renew(&new_claim).await);
    site.settle(&new_claim, &[Verdict::Failed, SENT, SENT]).await;
    site.assert_nothing_left().await;
}

#[tokio::test]
async fn retries_back_off_with_one_delay_dsn_and_one_failure_dsn() {
    let site = Fixture::with_message_to(&["x@a.org"]).await;
    let began_ms = site.cluster.now_ms(ONE);
    let (mut attempts, mut notices) = (Vec::new(), Vec::new());
    while let Some(sub_queue) = site.summary().await.sub_queues.first() {
        site.advance_time(sub_queue.earliest_due_ms - site.cluster.now_ms(ONE));
        let (entry, minute) = (site.claim_one().await, (sub_queue.earliest_due_ms - began_ms) / 60_000);
        let recipient = &entry.row.recipients[0];
        notices.extend(recipient.pending_dsn.map(|number| (number, recipient.progress, minute)));
        let is_for_attempt = entry.row.claim.unwrap().purpose != ClaimPurpose::DsnsOnly;
        attempts.extend(is_for_attempt.then_some(minute));
        site.settle(&entry, &[Verdict::Deferred][..is_for_attempt.into()]).await;
    }
    assert_eq!(attempts[..8], [0, 5, 15, 35, 75, 135, 195, 255]);
    assert_eq!(notices, [(0, Progress::Delayed, 255), (1, Progress::Expired, 7_215)]);
    site.assert_nothing_left().await;
}

#[tokio::test]
async fn single_attempt_after_a_local_outage_expires_no_recipient() {
    let site = Fixture::with_message_to(&["x@a.org"]).await;
    site.advance_time(2 * QUEUE_LIFETIME_MS);
    site.settle(&site.claim_one().await, &[Verdict::Deferred]).await;
    assert_eq!(site.states().await, [(Progress::Delayed, true)]);
}

#[tokio::test]
async fn row_remains_until_the_requested_dsns_are_sent() {
    let (site, mut mail) = (
        Fixture::new(),
        outgoing(&["a@a.org", "b@a.org", "c@a.org", "d@a.org", "e@a.org"]),
    );
    let never = Notify::default();
    let success = Notify { success: true, ..never };
    for (to, notify) in mail.recipients.iter_mut().zip([success, success, never]) {
        to.dsn.notify = Some(notify);
    }
    site.cluster.submit_outgoing(&message(0), mail).await;
    let passed_on = Verdict::Sent { remote_sends_dsn: true };
    let verdicts = [SENT, passed_on, Verdict::Failed, Verdict::Failed, SENT];
    site.settle(&site.claim_one().await, &verdicts).await;
    let pending_dsns = Vec::from_iter(site.states().await.into_iter().map(|(_, is_owed)| is_owed));
    assert_eq!(pending_dsns, [true, false, false, true, false]);
    let entry = site.claim_one().await;
    assert_eq!(entry.row.claim.unwrap().purpose, ClaimPurpose::DsnsOnly);
    site.settle(&entry, &[]).await;
    site.assert_nothing_left().await;
}

#[tokio::test]
async fn dsn_triggered_while_another_is_sent_stays_pending() {
    let site = Fixture::with_message_to(&["x@a.org"]).await;
    site.advance_time(DELAY_NOTIFICATION_AGE_MS);
    site.settle(&site.claim_one().await, &[Verdict::Deferred]).await;
    let dsn_claim = site.claim_one().await;
    site.change(OutboundChange::Bounce).await;
    site.settle(&dsn_claim, &[]).await;
    assert_eq!(site.states().await, [(Progress::Bounced, true)]);
}

#[tokio::test]
async fn an_administrator_holds_releases_retries_and_removes() {
    let site = Fixture::with_message_to(&["x@a.org"]).await;
    let in_flight = site.claim_one().await;
    assert_eq!(site.change(OutboundChange::Hold).await, [true]);
    assert!(!site.renew(&in_flight).await, "the holder has to stop");
    site.settle(&in_flight, &[Verdict::Deferred]).await;
    site.advance_time(2 * QUEUE_LIFETIME_MS);
    assert_eq!(site.change(OutboundChange::Retry).await, [false]);
    let summary = site.summary().await;
    assert_eq!((summary.rows, summary.held, summary.sub_queues.len()), (1, 1, 0));
    site.change(OutboundChange::Release).await;
    site.settle(&site.claim_one().await, &[Verdict::Deferred]).await;
    assert_eq!(
        site.states().await,
        [(Progress::Waiting, false)],
        "its time starts again"
    );
    assert_eq!(site.claim(N1, SubQueue::For(N1)).await, []);
    site.change(OutboundChange::Retry).await;
    let in_flight = site.claim_one().await;
    site.change(OutboundChange::Remove).await;
    site.settle(&in_flight, &[Verdict::Failed]).await;
    site.assert_nothing_left().await;
}

#[tokio::test]
async fn mail_over_the_rate_limit_is_held() {
    let site = Fixture::new();
    let mail = |cost| {
        let mut mail = outgoing(&["x@a.org"]);
        let (per_hour, per_day) = (3, 5);
        mail.allowance = Some(Allowance {
            cost,
            hold: None,
            per_hour,
            per_day,
        });
        mail
    };
    let send = async |cost| site.cluster.submit_outgoing(&message(0), mail(cost)).await;
    assert_eq!(send(2).await, Enqueued::Queued);
    assert_eq!(send(2).await, Enqueued::Held(Hold::HourlyAllowance));
    assert_eq!(send(1).await, Enqueued::Queued);
    assert_eq!(send(1).await, Enqueued::Held(Hold::HourlyAllowance));
    site.advance_time(3_600_000);
    assert_eq!(send(2).await, Enqueued::Queued);
    assert_eq!(
        send(5 * HELD_ALLOWANCES_MAX).await,
        Enqueued::Held(Hold::DailyAllowance)
    );
    assert_eq!(site.claim(N1, SubQueue::For(N1)).await.len(), 3);

    let body = site.cluster.body(&[ONE], &message(1)).await;
    let store = site.cluster.mailstore();
    let delivered = store.deliver(body, &site.cluster.submission(mail(1)), &[]).await;
    assert_eq!(
        delivered.outgoing.unwrap().unwrap_err().rejection(),
        Some(Rejection::OverQuota)
    );

    site.change(OutboundChange::Release).await;
    assert_eq!(send(3).await, Enqueued::Queued);
    site.change(OutboundChange::Remove).await;
    site.assert_nothing_left().await;
}

#[tokio::test]
async fn m14_resubmitted_message_is_queued_once_per_recipient() {
    let (site, large) = (Fixture::new(), incompressible_bytes(600_000));
    let store = site.cluster.mailstore();
    let send = async |recipients: &[&str]| {
        site.advance_time(1);
        let (body, delivery) = (
            site.cluster.body(&[ONE], &large).await,
            site.cluster.submission(outgoing(recipients)),
        );
        (store.deliver(body, &delivery, &[]).await, delivery.id)
    };
    let (_, first) = send(&["x@a.org"]).await;
    let (retry, _) = send(&["x@a.org"]).await;
    assert_eq!(retry.outgoing.unwrap().unwrap(), Enqueued::Duplicate(first));
    assert_eq!(site.cluster.live_blobs(ONE), 3, "the second upload is given up");
    let (acknowledged, _) = send(&["x@a.org", "y@b.org"]).await;
    assert_eq!(site.states().await.len(), 2);
    acknowledged.open.close();
    DeliveryCloser::new(store.clone()).run_once().await;
    let _ = send(&["x@a.org"]).await;
    assert_eq!(site.states().await.len(), 3, "sent on purpose");
}

#[tokio::test]
async fn remote_mail_is_queued_after_local_delivery_and_shares_its_body() {
    let (site, large) = (Fixture::new(), incompressible_bytes(600_000));
    let store = site.cluster.mailstore();
    store.account(ANN, ONE).ensure(None).await.unwrap();
    let send = async |local_recipients: &[_]| {
        let (body, delivery) = (
            site.cluster.body(&[ONE], &large).await,
            site.cluster.submission(outgoing(&["x@a.org"])),
        );
        store.deliver(body, &delivery, local_recipients).await.outgoing.unwrap()
    };
    send(&[recipient_in_group(ANN, ONE), recipient_in_group(BOB, ONE)])
        .await
        .unwrap_err();
    assert_eq!(site.all_entries().await, []);
    // Ann already has the message, so only the outbound queue uses the upload.
    send(&[recipient_in_group(ANN, ONE)]).await.unwrap();
    site.cluster.check(ONE, &[ANN]);

    let (body, delivery) = (
        site.cluster.body(&[ONE], &incompressible_bytes(500_000)).await,
        site.cluster.submission(outgoing(&["x@a.org"])),
    );
    store
        .deliver(body, &delivery, &[recipient_in_group(ANN, ONE)])
        .await
        .outgoing
        .unwrap()
        .unwrap();
    assert_eq!(site.cluster.live_blobs(ONE), 3 + 3 + 2);
    while !store.erase_batch(ANN, ONE).await.unwrap() {}
    assert_eq!(
        site.claim(N1, SubQueue::For(N1)).await.len(),
        2,
        "what was accepted leaves, also after an erasure"
    );
}

#[tokio::test]
async fn enqueue_fails_over_when_the_group_is_unreachable() {
    let site = Fixture::new();
    site.cluster.groups.set(ONE, Fault::NoLeader);
    site.cluster.submit_outgoing(&message(0), outgoing(&["x@a.org"])).await;
    let page = site.cluster.mailstore().outbound(TWO).page(None).await;
    assert_eq!(page.unwrap().len(), 1);
}

#[tokio::test]
async fn feed_reports_depth_and_age_and_pages_are_oldest_first() {
    let site = Fixture::new();
    let (mut feed, began_ms) = (site.queue.subscribe().await.unwrap(), site.cluster.now_ms(ONE));
    for number in 0..300 {
        site.cluster
            .submit_outgoing(&message(number), outgoing(&["x@a.org"]))
            .await;
        assert!(feed.changed().await);
        site.advance_time(1);
    }
    assert!(
        site.all_entries()
            .await
            .iter()
            .map(|entry| entry.id.queued_ms)
            .eq(began_ms..began_ms + 300)
    );
    let claimed = site.claim_up_to(N1, SubQueue::For(N1), 3).await;
    for (sent, oldest) in [(1, 0), (0, 2)] {
        site.settle(&claimed[sent], &[SENT]).await;
        assert!(feed.changed().await);
        assert_eq!(feed.summary().oldest_ms, Some(began_ms + oldest));
    }
    assert_eq!(feed.summary().rows, 298);
    assert_eq!(
        feed.summary().sub_queue(SubQueue::For(N1)).unwrap().earliest_due_ms,
        began_ms + 3
    );
}

#[tokio::test]
async fn queued_local_delivery_does_not_count_as_a_local_copy() {
    for (is_unreachable, expected) in [(false, LocalCopy::InMailbox), (true, LocalCopy::Missing)] {
        let (site, mut mail) = (Fixture::new(), mailstore::testing::forwarded(&["x@a.org"]));
        let store = site.cluster.mailstore();
        store.account(ANN, ONE).ensure(None).await.unwrap();
        store.account(BOB, TWO).ensure(None).await.unwrap();
        mail.recipients[0].forwarded.as_mut().unwrap().copy = LocalCopy::InMailbox;
        let body = site.cluster.body(&[ONE, TWO], &message(0)).await;
        if is_unreachable {
            site.cluster.groups.set(TWO, Fault::NoLeader);
        }
        let delivery = site.cluster.submission(mail);
        let delivered = store
            .deliver(
                body,
                &delivery,
                &[recipient_in_group(ANN, ONE), recipient_in_group(BOB, TWO)],
            )
            .await;
        delivered.outgoing.unwrap().unwrap();
        assert_eq!(site.all_entries().await[0].row.recipients[0].copy(), Some(expected));
    }
}

/// Ann and Bob forward to `x@a.org` and `y@a.org`. Both deliveries fail, and the message is retained as undeliverable.
async fn with_undeliverable() -> Fixture {
    let (site, mut mail) = (Fixture::new(), mailstore::testing::forwarded(&["x@a.org", "y@a.org"]));
    mail.recipients[1].forwarded.as_mut().unwrap().account = Some(BOB);
    site.cluster.submit_outgoing(&message(0), mail).await;
    site.settle(&site.claim_one().await, &[Verdict::Failed; 2]).await;
    let dsn_claim = site.claim_one().await;
    let (name, positions) = (dsn_claim.id, vec![0, 1]);
    let failed = mailstore::command::RecipientSelection {
        id: name,
        indexes: positions,
    };
    assert!(site.queue.retain_undeliverable(failed).await.unwrap());
    site.settle(&dsn_claim, &[]).await;
    site
}

#[tokio::test]
async fn undeliverable_mail_survives_restore_and_is_erased_with_its_account() {
    let site = with_undeliverable().await;
    let (skipped, accounts) = (1, Vec::new());
    let reopen = mailstore::command::Reopen {
        skip_count: skipped,
        accounts,
    }
    .into_payload();
    site.cluster.replica(ONE, |replica| replica.apply_payload(reopen, None));
    assert_eq!((site.summary().await.rows, site.cluster.live_blobs(ONE)), (0, 1));
    site.cluster.mailstore().erase_undeliverable(ANN).await.unwrap();
    site.cluster.check(ONE, &[]);
    let [retained] = site.queue.undeliverable(None).await.unwrap().try_into().unwrap();
    let remaining_recipients = retained.message.recipients.iter().map(|to| to.mailbox.to_string());
    assert_eq!(Vec::from_iter(remaining_recipients), ["y@a.org"]);
    site.cluster.mailstore().erase_undeliverable(BOB).await.unwrap();
    site.assert_nothing_left().await;
}

#[tokio::test]
async fn a_stored_sender_is_found_in_any_group_until_it_expires() {
    let (site, mut mail) = (Fixture::new(), outgoing(&["x@a.org"]));
    let (token, sender) = (
        mailstore::SenderToken([7; 16]),
        mailstore::testing::mailbox("Carl@c.org"),
    );
    let stored = mailstore::record::StoredSender { token, sender };
    mail.stored_sender = Some(stored.clone());
    site.cluster.submit_outgoing(&message(0), mail).await;
    site.settle(&site.claim_one().await, &[SENT]).await;
    let store = site.cluster.mailstore();
    site.cluster.groups.set(TWO, Fault::NoLeader);
    assert_eq!(store.stored_sender(token).await.unwrap(), Some(stored.sender));
    site.advance_time(mailstore::limits::STORED_SENDER_TTL_MS);
    site.assert_nothing_left().await;
    assert!(store.stored_sender(token).await.is_err(), "the other group may have it");
    site.cluster.groups.clear_faults();
    assert_eq!(store.stored_sender(token).await.unwrap(), None);
}

#[tokio::test]
async fn an_empty_queue_is_read_again_only_after_an_entry_or_without_the_lead() {
    let site = Fixture::new();
    let (store, groups) = (site.cluster.mailstore(), &site.cluster.groups);
    assert_eq!(store.led_groups_with(QueueKind::Outbound).await, []);
    let queries = groups.counts(TWO).queries;
    site.cluster.submit_outgoing(&message(0), outgoing(&["x@a.org"])).await;
    assert_eq!(store.led_groups_with(QueueKind::Outbound).await, [ONE]);
    assert_eq!(groups.counts(TWO).queries, queries);
    groups.set(TWO, Fault::NoLeader);
    assert!(store.is_queue_empty(TWO, QueueKind::Outbound).await);
    assert_eq!(groups.counts(TWO).queries, queries + 1);
    groups.set(ONE, Fault::Unreadable);
    assert!(!store.is_queue_empty(ONE, QueueKind::Local).await);
}

#[tokio::test]
async fn a_bounce_asks_other_groups_only_if_the_named_one_lacks_the_sender() {
    for (named, queries) in [(ONE, 0), (TWO, 1)] {
        let (site, mut mail) = (Fixture::new(), outgoing(&["x@a.org"]));
        let (token, sender) = (
            mailstore::SenderToken::new([7; 12], named),
            mailstore::testing::mailbox("Carl@c.org"),
        );
        let stored = mailstore::record::StoredSender { token, sender };
        mail.stored_sender = Some(stored.clone());
        site.cluster.submit_outgoing(&message(0), mail).await;
        let (store, groups) = (site.cluster.mailstore(), &site.cluster.groups);
        let before = groups.counts(TWO).queries;
        assert_eq!(store.stored_sender(token).await.unwrap(), Some(stored.sender));
        assert_eq!(groups.counts(TWO).queries - before, queries);
        groups.set(TWO, Fault::Unreadable);
        assert!(store.stored_sender(token).await.unwrap().is_some());
        assert_eq!(groups.counts(TWO).refused_reads, queries);
        groups.clear_faults();
        if named == ONE {
            // The second group is ready at once, and would be asked while the first one hangs.
            groups.set(ONE, Fault::Hangs);
            assert!(futures::FutureExt::now_or_never(store.stored_sender(token)).is_none());
            assert_eq!(groups.counts(TWO).queries, before);
        }
    }
}
