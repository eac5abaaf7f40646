//! Metadata limits and the metadata consistency check. The IMAP session tests have the protocol transcripts.

use mail_model::limits::ENTRIES_PER_MAILBOX;
use mail_model::{EntryName, MailboxId};
use mailstore::front::Freshness;
use mailstore::limits::{ENTRIES_PER_ACCOUNT, MESSAGES_PER_APPEND, MESSAGES_PER_COPY};
use mailstore::record::EntryValue;
use mailstore::state::INBOX;
use mailstore::testing::{ANN, Cluster, ONE, name};
use mailstore::{Account, Rejection, StoreError, key};

fn entry(number: usize) -> EntryName {
    EntryName::new(format!("/shared/{number}").as_bytes()).unwrap()
}

async fn set(account: &Account, mailbox: &str, count: usize) -> Result<(), StoreError> {
    let entries = (0..count).map(|number| (entry(number), Some(EntryValue(vec![1]))));
    account.set_metadata(Some(name(mailbox)), entries.collect(), None).await
}

#[tokio::test]
async fn at_the_entry_limit_replace_succeeds_and_delete_frees_capacity() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    for number in 0..ENTRIES_PER_ACCOUNT / ENTRIES_PER_MAILBOX {
        ann.create(name(&number.to_string())).await.unwrap();
        set(&ann, &number.to_string(), ENTRIES_PER_MAILBOX).await.unwrap();
    }
    let refused = set(&ann, "INBOX", 1).await.unwrap_err();
    assert_eq!(refused.rejection(), Some(Rejection::TooManyEntries));
    set(&ann, "0", 1).await.unwrap();
    ann.delete(name("0")).await.unwrap();
    set(&ann, "INBOX", 1).await.unwrap();
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn stepwise_inbox_rename_copies_metadata() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    for _ in 0..=MESSAGES_PER_COPY / MESSAGES_PER_APPEND {
        cluster.fill(&ann, INBOX, MESSAGES_PER_APPEND, 1);
    }
    set(&ann, "INBOX", 2).await.unwrap();
    ann.rename(name("INBOX"), name("old")).await.unwrap();
    let old = ann.mailbox(name("old"), Freshness::Seen).await.unwrap().info.id;
    for mailbox in [INBOX, old] {
        let names = ann.entry_names(Some(mailbox), Freshness::Seen).await.unwrap();
        assert_eq!(names, [entry(0), entry(1)]);
    }
}

#[tokio::test]
async fn the_check_finds_each_missing_row() {
    let sent = MailboxId(3);
    for (lost_key, finding) in [
        (key::entry(ANN, sent, &entry(0)), "account counts MetadataRow"),
        (key::entry_value(ANN, sent, &entry(0)), "has no value"),
        (key::metadata(ANN), "account counts MetadataRow"),
        (key::mailbox(ANN, sent), "is gone and has an entry"),
    ] {
        let (cluster, ann) = Cluster::with_account(ANN).await;
        set(&ann, "Sent", 1).await.unwrap();
        cluster.replica(ONE, |replica| replica.damage(lost_key, None));
        let findings = ann.check().await.unwrap().findings;
        assert!(findings.iter().any(|found| found.contains(finding)), "{findings:?}");
    }
}
