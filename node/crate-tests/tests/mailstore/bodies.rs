//! The check of a group's bodies: it reports every inconsistency, and nothing otherwise.

use mail_model::{LogIndex, MailboxId, SystemFlags};
use mailstore::command::StoreMode;
use mailstore::front::{Freshness, NewMessage};
use mailstore::query::{BodiesReport, CheckBodies};
use mailstore::record::BodyRow;
use mailstore::testing::{
    ANN, Cluster, DATE, MailReplica, ONE, Replica, flags, incompressible_bytes, message, name, uid, uids,
};
use mailstore::{Account, codec, key};

/// A cluster in which Ann has one small message and one multi-piece message.
async fn with_two_messages() -> (Cluster, Account, MailboxId) {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let inbox = ann.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    for bytes in [message(1), incompressible_bytes(700_000)] {
        let new_message = NewMessage {
            body: cluster.body(&[ONE], &bytes).await,
            flags: flags(SystemFlags::NONE, &[]),
            date: DATE,
            pop3: None,
        };
        ann.append(inbox, new_message).await.unwrap();
    }
    (cluster, ann, inbox)
}

fn report(replica: &Replica) -> BodiesReport {
    replica.run_query(CheckBodies {}).unwrap()
}

/// The bodies, with their rows.
fn bodies(replica: &Replica) -> Vec<(LogIndex, BodyRow)> {
    let rows = replica.rows().into_iter();
    let bodies = rows.filter(|(key, _)| key.first() == key::body(LogIndex(0)).first());
    bodies
        .map(|(key, row)| (key::index_of(&key).unwrap(), codec::decode("body row", &row).unwrap()))
        .collect()
}

#[tokio::test]
async fn references_of_messages_and_tombstones_are_counted_over_many_pages() {
    let (cluster, ann, inbox) = with_two_messages().await;
    let mut messages = 2_u32;
    while messages < 2_000 {
        let all_uids: Vec<u32> = (1..=messages).collect();
        ann.copy(inbox, &uids(&all_uids), inbox).await.unwrap();
        messages *= 2;
    }
    let deleted = flags(SystemFlags::DELETED, &[]);
    ann.store_flags(inbox, &[uid(1)], StoreMode::Add, &deleted)
        .await
        .unwrap();
    ann.expunge(inbox, &[uid(1)]).await.unwrap();
    let actual_report = cluster.mailstore().check_bodies(ONE).await.unwrap();
    let expected = BodiesReport {
        bodies: 2,
        references: u64::from(messages),
        findings: Vec::new(),
    };
    assert_eq!(actual_report, expected);
}

#[tokio::test]
async fn check_reports_leaked_miscounted_and_missing_bodies() {
    let (cluster, _, _) = with_two_messages().await;
    cluster.replica(ONE, |replica| {
        let [(small, row), (large, _)] = bodies(replica).try_into().unwrap();
        let miscounted_row = BodyRow {
            references: 3,
            ..row.clone()
        };
        replica.damage(key::body(small), Some(codec::encode(&miscounted_row)));
        let expected_finding = format!("body {small} counts 3 references, there are 1");
        assert_eq!(report(replica).findings, [expected_finding]);
        replica.damage(key::body(small), Some(codec::encode(&row)));
        assert_eq!(report(replica).findings, [""; 0]);

        let leaked = LogIndex(large.0 + 100);
        replica.damage(key::body(leaked), Some(codec::encode(&row)));
        let expected_finding = format!("body {leaked} is stored, but no message refers to it");
        assert_eq!(report(replica).findings, [expected_finding]);
        replica.damage(key::body(leaked), None);

        replica.damage(key::body(small), None);
        let expected_finding = format!("body {small} is missing, but 1 rows refer to it");
        assert_eq!(report(replica).findings, [expected_finding]);
    });
}

#[tokio::test]
async fn check_reports_missing_and_orphaned_pieces() {
    let (cluster, _, _) = with_two_messages().await;
    cluster.replica(ONE, |replica| {
        let [_, (large, row)] = bodies(replica).try_into().unwrap();
        let piece = row.pieces[1].blob;
        let piece_row = replica.view().get(&key::piece(piece)).unwrap().unwrap().to_vec();
        replica.damage(key::piece(piece), None);
        let expected_finding = format!("piece {piece} of a body or upload is missing");
        assert_eq!(report(replica).findings, [expected_finding]);
        replica.damage(key::piece(piece), Some(piece_row.clone()));
        let stray = LogIndex(large.0 + 100);
        replica.damage(key::piece(stray), Some(piece_row));
        let expected_finding = format!("piece {stray} is stored, but belongs to no body or upload");
        assert_eq!(report(replica).findings, [expected_finding]);
    });
}

#[tokio::test]
async fn check_reports_messages_without_an_account() {
    let (cluster, _, _) = with_two_messages().await;
    cluster.replica(ONE, |replica| {
        replica.damage(key::account(ANN), None);
        let expected_finding = format!("messages exist for the unknown account {ANN}");
        assert_eq!(report(replica).findings, [expected_finding]);
    });
}
