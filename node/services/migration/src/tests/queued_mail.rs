//! Mail that was accepted for the old server follows its account.

use cluster_directory::{TransferReport, TransferRequest, TransferStep};
use delivery::{Rerouting, reroute};
use mail_model::ReversePath;
use mailstore::front::Outgoing;
use mailstore::record::DsnTarget;
use mailstore::testing::{mailbox, outgoing};

use super::switch::Migration;
use super::*;
use crate::retry_queued_mail;

#[tokio::test]
async fn queued_mail_is_delivered_here_once_from_the_switch_on_and_junk_stays_junk() {
    let mut migration = Migration::start().await;
    let services = migration.node.services.clone();
    let queue = services.store.outbound(services.store.outbound_groups()[0]);
    for (subject, prefix) in [("ham", ""), ("spam", "X-Spam-Flag: YES\r\n")] {
        let Outgoing {
            mut envelope,
            recipients,
            ..
        } = outgoing(&["user1+tag@demo.test"]);
        envelope.prefix = format!("{prefix}Received: by front\r\n").into_bytes();
        envelope.sender = ReversePath::Mailbox(mailbox("SRS0=x@demo.test"));
        envelope.dsn_target = DsnTarget::Unverified(mailbox("zoe@a.org"));
        let message = mailstore::front::GeneratedMessage {
            bytes: &text(subject),
            date: InternalDate::default(),
            key: mailstore::DeliveryKey(mailstore::derive_id(&[subject.as_bytes()])),
        };
        let outgoing = mailstore::front::GeneratedOutgoing {
            envelope,
            recipients,
            bounce_for: None,
            allowance: None,
        };
        services
            .store
            .send_generated(queue.group(), &message, outgoing)
            .await
            .unwrap();
    }
    let waiting = async |address| {
        retry_queued_mail(&services.store, &[Address::new(address).unwrap()])
            .await
            .unwrap()
    };
    assert_eq!(
        (waiting("user1@demo.test").await, waiting("user2@demo.test").await),
        (2, 0)
    );
    queue.catch_up().await.unwrap();
    let entries = queue.page(None).await.unwrap();
    let expect = async |expected: Rerouting| {
        for entry in &entries {
            assert_eq!(
                reroute(&services.delivery, &queue, entry, &entry.row.recipients[0]).await,
                expected
            );
        }
    };
    expect(Rerouting::Remote).await;

    migration.change(TransferStep::Request(TransferRequest::Switch)).await;
    let summary = services
        .directory
        .transfer(migration.target.account.id(), Read::Fresh)
        .await;
    let id = summary.unwrap().unwrap().transfer.id;
    migration.change(TransferStep::Report(id, TransferReport::Paused)).await;
    expect(Rerouting::Undecided).await;

    migration.request(TransferRequest::Switch).await.unwrap();
    expect(Rerouting::Delivered).await;
    migration.request(TransferRequest::Finish).await.unwrap();
    expect(Rerouting::Delivered).await;
    assert_eq!(
        migration.counts().await,
        pairs(&[(1, "INBOX"), (1, "Junk"), (20, "Work")])
    );
    let delivered = &migration.target.folders().await["INBOX"].messages[0].bytes;
    assert!(delivered.starts_with(b"Return-Path: <zoe@a.org>\r\nDelivered-To: user1+tag@demo.test\r\n"));
    assert!(delivered.ends_with(&text("ham")));
}
