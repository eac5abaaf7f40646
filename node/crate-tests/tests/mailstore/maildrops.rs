//! POP3: lock, list, QUIT (DESIGN M9).

use std::time::Duration;

use mail_model::SystemFlags;
use mailstore::front::{Freshness, NewMessage};
use mailstore::record::Pop3Identity;
use mailstore::testing::{ANN, BOB, Cluster, DATE, ONE, flags, message, name, uid};
use mailstore::{Account, Rejection};

/// UIDVALIDITY of INBOX.
async fn inbox_uid_validity(account: &Account) -> u32 {
    let inbox = account.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info;
    inbox.uid_validity.get()
}

async fn append(
    cluster: &Cluster,
    account: &Account,
    number: u64,
    pop3: Option<(&str, Option<u32>)>,
) -> Result<(), Rejection> {
    let inbox = account.mailbox(name("INBOX"), Freshness::Latest).await.unwrap().info.id;
    let body = cluster.body(&[ONE], &message(number)).await;
    let pop3 = pop3.map(|(uidl, order)| Pop3Identity {
        uidl: uidl.to_owned(),
        order,
    });
    let new_message = NewMessage {
        body,
        flags: flags(SystemFlags::NONE, &[]),
        date: DATE,
        pop3,
    };
    let appended = account.append(inbox, new_message).await;
    appended
        .map(drop)
        .map_err(|error| error.rejection().expect("a plain no"))
}

#[tokio::test]
async fn m09_maildrop_lock_is_exclusive_until_its_lease_expires() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let first = ann.open_maildrop().await.unwrap();
    let ann_on_other_node = cluster.other_node().account(ANN, ONE);
    let refused = ann_on_other_node.open_maildrop().await.err().unwrap();
    assert_eq!(refused.rejection(), Some(Rejection::MaildropInUse));
    cluster.advance_time(ONE, Duration::from_secs(10));
    first.renew().await.unwrap();
    cluster.advance_time(ONE, Duration::from_secs(10));
    assert!(ann_on_other_node.open_maildrop().await.is_err(), "renewed");
    cluster.advance_time(ONE, Duration::from_secs(6));
    let second = ann_on_other_node.open_maildrop().await.unwrap();
    assert_eq!(
        first.renew().await.unwrap_err().rejection(),
        Some(Rejection::MaildropLockLost)
    );
    first.release().await.unwrap();
    second.renew().await.expect("a lost lock cannot be given back");
    second.release().await.unwrap();
    ann.open_maildrop().await.unwrap();
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m09_quit_deletes_the_listed_messages_despite_later_changes() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    for number in 1..=3 {
        append(&cluster, &ann, number, None).await.unwrap();
    }
    let maildrop = ann.open_maildrop().await.unwrap();
    let marked = [maildrop.items()[0].uid, maildrop.items()[2].uid];
    append(&cluster, &ann, 4, None).await.unwrap();
    cluster.advance_time(ONE, Duration::from_secs(60));
    maildrop.quit(&marked).await.unwrap();
    let remaining: Vec<_> = ann
        .open_maildrop()
        .await
        .unwrap()
        .items()
        .iter()
        .map(|item| item.uid)
        .collect();
    assert_eq!(remaining, [uid(2), uid(4)]);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn m09_uidl_derives_from_uidvalidity_and_uid() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    for number in 1..=2 {
        append(&cluster, &ann, number, None).await.unwrap();
    }
    let listed = |maildrop: &mailstore::front::Maildrop| {
        maildrop
            .items()
            .iter()
            .map(|item| item.uidl.clone())
            .collect::<Vec<_>>()
    };
    let uid_validity = inbox_uid_validity(&ann).await;
    let maildrop = ann.open_maildrop().await.unwrap();
    assert_eq!(
        listed(&maildrop),
        [
            format!("{uid_validity:x}.00000001"),
            format!("{uid_validity:x}.00000002")
        ]
    );
    maildrop.quit(&[uid(1)]).await.unwrap();
    assert_eq!(
        listed(&ann.open_maildrop().await.unwrap()),
        [format!("{uid_validity:x}.00000002")]
    );
    cluster.check(ONE, &[ANN]);
}

/// Mail clients identify an account by its address and mailboxes by their names.
#[tokio::test]
async fn m05_recreated_account_gets_a_new_uidvalidity() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.advance_time(ONE, Duration::from_secs(60));
    let new_account = cluster.mailstore().account(BOB, ONE);
    new_account.ensure(None).await.unwrap();
    assert!(inbox_uid_validity(&new_account).await > inbox_uid_validity(&ann).await);
}

#[tokio::test]
async fn i01_import_preserves_uidls() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    append(&cluster, &ann, 1, None).await.unwrap();
    append(&cluster, &ann, 2, Some(("old-server-7", Some(2))))
        .await
        .unwrap();
    append(&cluster, &ann, 3, Some(("old-server-3", Some(1))))
        .await
        .unwrap();
    let uid_validity = inbox_uid_validity(&ann).await;
    let maildrop = ann.open_maildrop().await.unwrap();
    let listed: Vec<_> = maildrop.items().iter().map(|item| item.uidl.as_str()).collect();
    assert_eq!(
        listed,
        ["old-server-3", "old-server-7", &format!("{uid_validity:x}.00000001")]
    );
    for invalid_uidl in [
        "old-server-7",
        "",
        "with space",
        &format!("{uid_validity:x}.00000009"),
        &"x".repeat(71),
    ] {
        assert_eq!(
            append(&cluster, &ann, 4, Some((invalid_uidl, None))).await,
            Err(Rejection::BadUidl),
            "{invalid_uidl:?}"
        );
    }
    maildrop.quit(&[uid(2)]).await.unwrap();
    append(&cluster, &ann, 5, Some(("old-server-7", None)))
        .await
        .expect("free again");
    cluster.check(ONE, &[ANN]);
}
