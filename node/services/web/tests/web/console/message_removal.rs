//! Removing a message from all accounts.

use mail_model::{AccountId, FlagSet, InternalDate, MailboxName, SystemFlags};
use mailstore::front::{Freshness, NewMessage};

use super::*;

async fn append(site: &Site, id: AccountId, header: &str) {
    let services = &site.admin.node.services;
    let record = services.directory.account(id, Read::Fresh).await.unwrap().unwrap();
    let account = services.store.account(id, record.group);
    let inbox = account.mailbox(MailboxName::inbox(), Freshness::Latest).await.unwrap();
    let mut writer = account.body_writer();
    writer
        .push(format!("{header}\r\n\r\nText\r\n").as_bytes())
        .await
        .unwrap();
    let message = NewMessage {
        body: writer.finish().await.unwrap(),
        flags: FlagSet {
            system: SystemFlags::NONE,
            keywords: Vec::new(),
        },
        date: InternalDate {
            utc_seconds: 1_790_000_000,
            offset_minutes: 0,
        },
        pop3: None,
    };
    Box::pin(account.append(inbox.info.id, message)).await.unwrap();
}

#[tokio::test]
async fn only_the_matches_are_removed_and_only_after_the_preview() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    for address in ["ann@demo.test", "bob@demo.test"] {
        let id = site.admin.account(address).await;
        Box::pin(append(
            &site,
            id,
            &format!("From: it@bank.example\r\nSubject: Verify {MARKUP}"),
        ))
        .await;
        Box::pin(append(&site, id, "From: edit@bank.example\r\nSubject: Lunch")).await;
    }
    for vague in ["from=bank", "from=it@bank", "subject=Verify"] {
        boss.post("remove-message", vague).await.has(422, "the whole address");
    }
    for _ in 0..2 {
        let preview = boss.post("remove-message", "from=it@bank.example").await;
        preview.has(200, "Found: 2 messages");
        assert!(
            !preview.text.contains("Lunch") && !preview.text.contains("<b>"),
            "{preview}"
        );
    }
    let removal = boss.post("remove-message", "from=it@bank.example&confirmed=yes").await;
    removal.has(200, "Removed: 2 messages.");
    let phishing = boss.post("remove-message", "from=it@bank.example").await;
    phishing.has(422, "No message matches.");
    let other = boss.post("remove-message", "from=edit@bank.example").await;
    other.has(200, "Found: 2 messages");
    let deleted = boss.get("/accounts/deleted?address=ann@demo.test").await;
    deleted.has(200, "Verify");
}
