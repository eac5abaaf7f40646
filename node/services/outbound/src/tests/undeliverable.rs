//! Tests which forwarded mail is retained when its delivery fails (DESIGN M16).

use mailstore::record::LocalCopy;
use mailstore::testing::forwarded;

use super::*;

fn forwarded_mail(dsn_target: DsnTarget) -> Outgoing {
    let mut mail = forwarded(&["x@a.org"]);
    mail.envelope.dsn_target = dsn_target;
    mail
}

/// Returns the retained messages, once the queue is empty.
async fn retained(world: &World) -> Vec<Vec<u8>> {
    assert_eq!(world.queued().await, []);
    let (queue, mut texts) = (world.cluster.mailstore().outbound(TWO), Vec::new());
    for entry in queue.undeliverable(None).await.unwrap() {
        let reader = queue.read(bytes::Bytes::new(), entry.message.body).await.unwrap();
        texts.push(reader.read_head(usize::MAX).await.unwrap());
    }
    texts.sort();
    texts
}

#[tokio::test(start_paused = true)]
async fn m16_a_refused_message_is_kept_unless_it_is_bounced_or_in_a_mailbox() {
    let (ann, carl) = (mailbox("ann@test.example"), mailbox("carl@c.org"));
    let mut notify_never = forwarded_mail(DsnTarget::Trusted(ann.clone()));
    notify_never.recipients[0].dsn.notify = Some(Notify::default());
    let mut with_copy = forwarded_mail(DsnTarget::Unverified(carl.clone()));
    with_copy.recipients[0].forwarded.as_mut().unwrap().copy = LocalCopy::InMailbox;
    // The expected values are whether the message is retained, and the DSNs that Ann and the postmaster get.
    for (mail, expected) in [
        (forwarded_mail(DsnTarget::Unverified(carl)), (true, 0, 1)),
        (forwarded_mail(DsnTarget::Unverified(ann.clone())), (true, 1, 0)),
        (forwarded_mail(DsnTarget::Nobody), (true, 0, 0)),
        (
            forwarded_mail(DsnTarget::Trusted(mailbox("gone@test.example"))),
            (true, 0, 1),
        ),
        (notify_never, (true, 0, 0)),
        (forwarded_mail(DsnTarget::Trusted(ann)), (false, 1, 0)),
        (with_copy, (false, 0, 1)),
    ] {
        let (mut world, case) = (World::new().await, format!("{mail:?}"));
        let _node = world.sender(N1);
        world.send(mail).await;
        world.call().await.reply("550 5.7.26 no");
        let is_retained = retained(&world).await == [message(1)];
        let (ann_inbox, postmaster_inbox) = (inbox(&world.ann).await, inbox(&world.postmaster).await);
        assert_eq!(
            (is_retained, ann_inbox.len(), postmaster_inbox.len()),
            expected,
            "{case}"
        );
        assert!(
            postmaster_inbox
                .iter()
                .all(|text| text.contains("undeliverable") == is_retained)
        );
        assert_eq!(world.cluster.live_blobs(TWO), usize::from(is_retained));
    }
}

#[tokio::test(start_paused = true)]
async fn m16_a_message_is_kept_if_its_bounce_is_refused_too() {
    for (reply, expected) in [("250 ok", vec![]), ("550 no", vec![message(1)])] {
        let mut world = World::new().await;
        let _node = world.sender(N1);
        world
            .send(forwarded_mail(DsnTarget::Trusted(mailbox("carl@c.org"))))
            .await;
        world.call().await.reply("550 no");
        world.queued().await;
        world.call().await.reply(reply);
        assert_eq!(retained(&world).await, expected);
        assert_eq!(world.cluster.live_blobs(TWO), expected.len());
    }
}

#[tokio::test(start_paused = true)]
async fn m16_a_message_is_kept_if_an_administrator_gives_up_its_bounce() {
    for change in [OutboundChange::Remove, OutboundChange::Bounce] {
        let mut world = World::new().await;
        let _node = world.sender(N1);
        world
            .send(forwarded_mail(DsnTarget::Trusted(mailbox("carl@c.org"))))
            .await;
        world.call().await.reply("550 no");
        world.queued().await;
        world.call().await.reply("451 busy");
        world.queued().await;
        let queue = world.cluster.mailstore().outbound(TWO);
        let [bounce] = queue.page(None).await.unwrap().try_into().unwrap();
        assert_eq!(queue.change(change, &[bounce.id]).await.unwrap(), [true]);
        assert_eq!(retained(&world).await, [message(1)], "{change:?}");
        assert_eq!(world.cluster.live_blobs(TWO), 1);
    }
}

#[tokio::test(start_paused = true)]
async fn m16_expired_message_is_retained_once_although_its_dsn_is_retried() {
    let mut world = World::new().await;
    let _node = world.sender(N1);
    world.send(forwarded(&["x@a.org"])).await;
    for wait_ms in [DELAY_NOTIFICATION_AGE_MS, QUEUE_LIFETIME_MS] {
        world.call().await.reply("451 busy");
        world.queued().await;
        world.skip(Duration::from_millis(wait_ms)).await;
    }
    world.cluster.groups.queue_faults(ONE, [Some(Fault::NotDone)]);
    world.call().await.reply("451 busy");
    assert_eq!(world.queued().await.len(), 1);
    world.advance_clocks(DSN_RETRY_DELAY_MS / 1_000 + 2).await;
    assert_eq!(retained(&world).await, [message(1)]);
}
