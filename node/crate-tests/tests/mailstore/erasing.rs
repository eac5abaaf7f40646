//! Removed accounts: their mail is erased in steps, and other accounts keep their mail.

use std::collections::BTreeSet;

use mail_model::{AccountId, EntryName, SystemFlags};
use mailstore::command::{CloseDeliveries, CloseScope, ClosedDelivery, EraseAccount, LockMaildrop, Sweep};
use mailstore::front::{Accepted, DeliverRecipient, Delivery, Freshness, NewMessage, SelectMode};
use mailstore::limits::TOMBSTONE_TTL_MS;
use mailstore::query::CheckBodies;
use mailstore::record::{EntryValue, Pop3Identity};
use mailstore::testing::{
    ANN, BOB, Cluster, DATE, MailReplica, ONE, Replica, flags, incompressible_bytes, message, name, uid,
};
use mailstore::{Account, DeliveryId, DeliveryKey, LockId, Rejection, StoreError, key};

/// Delivers one message to Ann and Bob, as a client that retries until it gets a reply.
async fn send(cluster: &Cluster) -> Vec<Result<Accepted, StoreError>> {
    let delivery = Delivery {
        id: DeliveryId::random(),
        date: DATE,
        received_ms: 1,
        sender: Some("carl@test.example".to_owned()),
        message_id: None,
        may_queue: false,
        outgoing: None,
        author: None,
    };
    let recipients = [ANN, BOB].map(|account| DeliverRecipient {
        account,
        group: ONE,
        prefix: Vec::new(),
        path: String::new(),
        has_free_quota: true,
        requested_dsn: None,
        is_junk: false,
        filtering: None,
    });
    let body = cluster.body(&[ONE], &incompressible_bytes(600_000)).await;
    cluster.mailstore().deliver(body, &delivery, &recipients).await.results
}

async fn append(cluster: &Cluster, account: &Account, number: u64, keyword: &str) {
    let inbox = account.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    let new_message = NewMessage {
        body: cluster.body(&[account.group()], &message(number)).await,
        flags: flags(SystemFlags::DELETED, &[keyword]),
        date: DATE,
        pop3: Some(Pop3Identity {
            uidl: format!("old-{number}"),
            order: None,
        }),
    };
    account.append(inbox, new_message).await.unwrap();
}

/// A group in which Ann has a row in every table and shares a message with Bob.
async fn with_rows_in_every_table() -> (Cluster, Account, Account) {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let bob = cluster.mailstore().account(BOB, ONE);
    bob.ensure(None).await.unwrap();
    assert!(send(&cluster).await.iter().all(Result::is_ok));
    // Only older levels write a thread row.
    cluster.set_level(ONE, mail_model::Level::ACCOUNT_RULES);
    append(&cluster, &ann, 1, "red").await;
    cluster.set_level(ONE, mail_model::Level::MAX_SUPPORTED);
    append(&cluster, &ann, 2, "green").await;
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    ann.expunge(inbox, &[uid(2)]).await.unwrap();
    ann.set_subscription(name("INBOX"), true).await.unwrap();
    let entries = [(EntryName::admin(), Some(EntryValue(vec![1])))].into();
    ann.set_metadata(None, entries, None).await.unwrap();
    let (account, holder, renew) = (ANN, LockId([1; 16]), false);
    let lock = LockMaildrop { account, holder, renew };
    cluster.replica(ONE, |replica| replica.apply(lock, None)).unwrap();
    (cluster, ann, bob)
}

fn erase_step(replica: &mut Replica, account: AccountId, rows: u32) -> bool {
    let is_done = replica.apply(EraseAccount { account, rows }, None).unwrap();
    let report = replica.run_query(CheckBodies {}).unwrap();
    assert_eq!(report.findings, Vec::<String>::new());
    is_done
}

#[tokio::test]
async fn erased_account_leaves_only_its_marker() {
    let (cluster, ann, bob) = with_rows_in_every_table().await;
    cluster.replica(ONE, |replica| {
        let rows = replica.rows().into_iter();
        let ann_rows = rows.filter(|(key, _)| key::account_of(key) == Some(ANN));
        let tables: BTreeSet<u8> = ann_rows.map(|(key, _)| key[0]).collect();
        let expected_tables = (0x01..=0x08).chain(0x0F..=0x13).chain(0x21..=0x23).collect();
        assert!(tables.is_superset(&expected_tables), "{tables:?}");
        while !erase_step(replica, ANN, 3) {}
        assert!(erase_step(replica, ANN, 3), "a step repeated");
        replica.check(&[BOB]);
    });
    let error = ann.quota(Freshness::Latest).await.unwrap_err();
    assert_eq!(error.rejection(), Some(Rejection::NoSuchAccount));
    let view = bob.select(name("INBOX"), SelectMode::ReadOnly).await.unwrap();
    let (details, _) = bob.details(view.mailbox(), &[uid(1)], false).await.unwrap();
    let mut reader = bob.read(&details[0], 0..u64::MAX);
    let mut bytes = Vec::new();
    while let Some(part) = reader.next().await.unwrap() {
        bytes.extend_from_slice(&part);
    }
    assert!(bytes == incompressible_bytes(600_000), "the body that both had");

    cluster.replica(ONE, |replica| {
        while !erase_step(replica, BOB, 3) {}
        replica.now_ms += 2 * TOMBSTONE_TTL_MS;
        while replica.apply(Sweep, None).unwrap().has_more {}
        let remaining_keys: Vec<_> = replica.rows().into_iter().map(|(key, _)| key).collect();
        assert_eq!(remaining_keys, [ANN, BOB].map(key::erased));
        assert!(replica.live_blobs().is_empty());
    });
}

#[tokio::test]
async fn delivery_skips_an_erased_account_but_reaches_other_recipients() {
    let (cluster, ann, _) = with_rows_in_every_table().await;
    // At first only her account row is removed, and her delivery rows still exist.
    for rows in [1, 1_000] {
        cluster.replica(ONE, |replica| assert_eq!(erase_step(replica, ANN, rows), rows > 1));
        let answers = send(&cluster).await;
        let refused = answers[0].as_ref().unwrap_err().rejection();
        assert_eq!(refused, Some(Rejection::NoSuchAccount));
        assert!(matches!(answers[1], Ok(Accepted::Stored(_))));
    }
    let refused = ann.ensure(None).await.unwrap_err().rejection();
    assert_eq!(refused, Some(Rejection::NoSuchAccount));
    cluster.replica(ONE, |replica| {
        let rows_before = replica.rows();
        let late_close = ClosedDelivery {
            account: ANN,
            key: DeliveryKey([9; 16]),
            delivery: DeliveryId([9; 16]),
            scope: CloseScope::Target,
            acknowledged_ms: 1,
        };
        let deliveries = vec![late_close];
        replica.apply(CloseDeliveries { deliveries }, None).unwrap();
        assert_eq!(replica.rows(), rows_before);
    });
}
