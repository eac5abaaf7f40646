//! Undeliverable mail: listed, released, removed and expired.

use admin::internals::failure::ApiError;
use admin_api::{FailureKind, QueueChanged, QueueRow};
use cluster_directory::{PolicyChange, SetPolicy};
use delivery::DeliveryContext;
use delivery::undeliverable::expire;
use mail_model::{Address, StatusCode};
use mailstore::DeliveryId;
use mailstore::command::{ClaimOutbound, RecipientResult, RecipientSelection, Settlement, Verdict};
use mailstore::front::{Delivery, Freshness, Outgoing};
use mailstore::record::{DsnTarget, LocalCopy, Originator, RemoteOutcome, SubQueue};
use mailstore::testing::{DATE, N1, ONE, forwarded, mailbox, message, name, uid};
use node_base::clock::now_ms;
use node_testing::node_at_forwarding_level;

use super::*;

/// Stores a forwarded message as undeliverable for these recipients of one domain. Returns its id.
async fn store_undeliverable(context: &DeliveryContext, number: u64, recipients: &[&str]) -> String {
    store_undeliverable_mail(context, number, forwarded(recipients)).await
}

async fn store_undeliverable_mail(context: &DeliveryContext, number: u64, mut outgoing: Outgoing) -> String {
    let store = &context.store;
    outgoing.envelope.sender = ReversePath::Mailbox(mailbox("SRS0=old=aa=c.org=Carl@demo.test"));
    let delivery = Delivery {
        id: DeliveryId::random(),
        date: DATE,
        received_ms: now_ms(),
        sender: Some("Carl@c.org".to_owned()),
        message_id: Some(number.to_string()),
        may_queue: true,
        outgoing: Some(outgoing),
        author: None,
    };
    let mut writer = store.body_writer([ONE]);
    writer.push(&message(number)).await.unwrap();
    store.deliver(writer.finish().await.unwrap(), &delivery, &[]).await;
    let queue = store.outbound(ONE);
    let claim = ClaimOutbound {
        node: N1,
        sub_queue: SubQueue::For(N1),
        is_failover: false,
        recipients_max: 100,
    };
    let (claim, rows) = queue.claim(claim, &mut queue.subscribe().await.unwrap()).await.unwrap();
    let (name, places) = (
        rows[0].id,
        Vec::from_iter(rows[0].row.pending_recipients().map(|(place, _)| place)),
    );
    let result = |&recipient: &u16| RecipientResult {
        recipient,
        verdict: Verdict::Failed,
        outcome: RemoteOutcome {
            status: StatusCode(5, 7, 26),
            text: "refused".to_owned(),
            is_reply: false,
            remote: None,
        },
    };
    let mut settlement = Settlement {
        id: name,
        claim,
        node: Some(N1),
        completed_dsns: Vec::new(),
        results: places.iter().map(result).collect(),
        retry_delay_ms: 0,
    };
    queue.settle(vec![settlement.clone()]).await.unwrap();
    assert!(
        queue
            .retain_undeliverable(RecipientSelection {
                id: name,
                indexes: places
            })
            .await
            .unwrap()
    );
    settlement.completed_dsns.push(0);
    queue.settle(vec![settlement]).await.unwrap();
    delivery.id.to_string()
}

fn undeliverable_filter() -> QueueFilter {
    QueueFilter {
        reason: Some(QueueReason::Undeliverable),
        ..QueueFilter::default()
    }
}

async fn list(context: &DeliveryContext, filter: QueueFilter) -> Vec<QueueRow> {
    assert_eq!(context.store.check_bodies(ONE).await.unwrap().findings, [""; 0]);
    let (group, after) = (ONE.0, None);
    page(context, ListQueue { group, filter, after }).await.unwrap().rows
}

async fn change(
    context: &DeliveryContext,
    action: QueueAction,
    filter: QueueFilter,
    redirect: Option<&str>,
) -> Result<QueueChanged, ApiError> {
    let call = ChangeQueue {
        group: ONE.0,
        action,
        filter,
        redirect: redirect.map(str::to_owned),
    };
    change_all(context, &call).await
}

#[tokio::test]
async fn undeliverable_is_selected_by_id_or_reason_and_removed_per_recipient() {
    let node = node_at_forwarding_level(0).await;
    let context = &node.services.delivery;
    let ids = vec![store_undeliverable(context, 1, &["x@a.org", "y@a.org"]).await];
    let by_domain = QueueFilter {
        domain: Some("a.org".to_owned()),
        ..QueueFilter::default()
    };
    assert_eq!(list(context, by_domain.clone()).await, []);
    let changed = change(context, QueueAction::Remove, by_domain, None).await.unwrap();
    assert_eq!(changed, QueueChanged::default());
    let one = QueueFilter {
        ids,
        recipient: Some("x@a.org".to_owned()),
        ..QueueFilter::default()
    };
    assert_eq!(
        change(context, QueueAction::Remove, one, None).await.unwrap().dropped,
        1
    );
    let [row] = list(context, undeliverable_filter()).await.try_into().unwrap();
    assert_eq!((&*row.sender, &*row.recipient), ("Carl@c.org", "y@a.org"));
    assert_eq!(row.original_recipient.as_deref(), Some("ann@test.example"));
    assert_eq!(row.last.as_deref(), Some("5.7.26 refused"));
    assert_eq!((row.expires_ms.unwrap() - row.queued_ms) / 86_400_000, 30);
}

#[tokio::test]
async fn undeliverable_is_released_to_an_account_and_kept_on_bad_address() {
    let node = node_at_forwarding_level(1).await;
    let context = &node.services.delivery;
    store_undeliverable(context, 1, &["x@a.org", "y@a.org"]).await;
    for bad_address in ["nobody@demo.test", "root@localhost", "user1"] {
        let refused = change(context, QueueAction::Release, undeliverable_filter(), Some(bad_address)).await;
        assert_eq!(refused.unwrap_err().kind(), FailureKind::Refused, "{bad_address}");
    }
    for recipient in ["x@a.org", "y@a.org"] {
        let recipient = Some(recipient.to_owned());
        let filter = QueueFilter {
            recipient,
            ..undeliverable_filter()
        };
        let changed = change(context, QueueAction::Release, filter, Some("user1@demo.test")).await;
        assert_eq!(changed.unwrap().delivered, 1);
    }
    assert_eq!(list(context, undeliverable_filter()).await, []);
    let route = context
        .directory
        .resolve(&Address::new("user1@demo.test").unwrap())
        .await;
    let to = route.unwrap().accounts.remove(0);
    let account = context.store.account(to.account, to.group);
    let inbox = account.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info;
    assert_eq!(inbox.messages, 1, "one message for both recipients");
    let details = account.details(inbox.id, &[uid(1)], false).await.unwrap().0.remove(0);
    let stored = account.read(&details, 0..u64::MAX).read_head(usize::MAX).await.unwrap();
    let prefix = b"Return-Path: <Carl@c.org>\r\nDelivered-To: user1@demo.test\r\nReceived: by test.example\r\n";
    assert_eq!(stored, [prefix, &message(1)[..]].concat());
}

#[tokio::test]
async fn release_to_remote_site_uses_new_srs_address_and_is_retained_on_failure() {
    for (redirect, expected) in [(None, "x@a.org"), (Some("New@b.org"), "New@b.org")] {
        let node = node_at_forwarding_level(0).await;
        let context = &node.services.delivery;
        store_undeliverable(context, 1, &["x@a.org"]).await;
        let changed = change(context, QueueAction::Release, undeliverable_filter(), redirect).await;
        assert_eq!(
            (changed.unwrap().due, list(context, undeliverable_filter()).await),
            (1, Vec::new())
        );
        let [entry] = context
            .store
            .outbound(ONE)
            .page(None)
            .await
            .unwrap()
            .try_into()
            .unwrap();
        let (to, envelope) = (&entry.row.recipients[0], &entry.message.envelope);
        assert_eq!(
            (&*to.mailbox.to_string(), to.copy()),
            (expected, Some(LocalCopy::Missing))
        );
        let sender = envelope.sender.to_string();
        assert!(
            sender.ends_with("=c.org=Carl@demo.test>") && !sender.contains("=old="),
            "{sender}"
        );
        assert!(matches!(envelope.dsn_target, DsnTarget::Unverified(_)));
    }
}

#[tokio::test]
async fn size_limit_drops_oldest_and_wrong_clock_drops_nothing() {
    let node = node_at_forwarding_level(0).await;
    let context = &node.services.delivery;
    for number in 1..=3 {
        store_undeliverable(context, number, &["x@a.org"]).await;
    }
    let queue = context.store.outbound(ONE);
    let (all, total) = (
        queue.undeliverable(None).await.unwrap(),
        queue.undeliverable_total().await.unwrap(),
    );
    let after = async |change| {
        let changes = vec![change];
        context.directory.change(SetPolicy { changes }).await.unwrap();
        let expired = expire(context, u64::MAX).await;
        (expired, queue.undeliverable(None).await.unwrap())
    };
    assert_eq!(
        after(PolicyChange::UndeliverableBytes(total.bytes)).await,
        (0, all.clone())
    );
    assert_eq!(
        after(PolicyChange::UndeliverableBytes(total.bytes - 1)).await,
        (1, all[1..].to_vec())
    );
    assert_eq!(after(PolicyChange::UndeliverableDays(0)).await, (0, Vec::new()));
    assert_eq!(list(context, undeliverable_filter()).await, []);
}

#[tokio::test]
async fn a_flood_or_a_large_message_does_not_remove_the_mail_of_another_address() {
    let node = node_at_forwarding_level(0).await;
    let (context, queue) = (&node.services.delivery, node.services.delivery.store.outbound(ONE));
    let mut bobs_mail = forwarded(&["bob@a.org"]);
    bobs_mail.envelope.originator = Originator::Forwarding("bob@test.example".to_owned());
    let mut large = bobs_mail.clone();
    store_undeliverable_mail(context, 1, bobs_mail).await;
    for number in 2..=5 {
        // At a catch-all address, each message has a different originator.
        let mut spam = forwarded(&["x@a.org"]);
        spam.envelope.originator = Originator::Forwarding(format!("guess{number}@test.example"));
        store_undeliverable_mail(context, number, spam).await;
    }
    let all = queue.undeliverable(None).await.unwrap();
    let retained = [0, 3, 4].map(|at| all[at].clone());
    let bytes: u64 = retained.iter().map(|entry| entry.message.bytes).sum();
    large.envelope.prefix = vec![b'x'; usize::try_from(bytes).unwrap()];
    store_undeliverable_mail(context, 6, large).await;
    let changes = vec![PolicyChange::UndeliverableBytes(bytes)];
    context.directory.change(SetPolicy { changes }).await.unwrap();
    assert_eq!(expire(context, now_ms()).await, 3);
    assert_eq!(queue.undeliverable(None).await.unwrap(), retained);
}
