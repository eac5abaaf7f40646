//! Submission from the address of a shared account.

use cluster_directory::{PolicyChange, SetPolicy};
use mail_model::{Rights, SendRight, SystemFlags, Uid};
use mailstore::front::Freshness;
use mailstore::record::Originator;
use node_testing::shares::{add_office, share_with};
use node_testing::{TestNode, node_at_latest_level};

use super::submission::plain;
use super::*;

const MESSAGE: &str =
    "From: Office <office@demo.test>\r\nSender: boss@demo.test\r\nMessage-ID: <m@demo.test>\r\n\r\nText";
const WRITE: Rights = Rights::PRESET_WRITE;

/// A node on which `user1` has this access to `office`.
async fn node_with_office(rights: Rights, send: SendRight) -> (TestNode, Account) {
    let node = node_at_latest_level(2).await;
    let office = add_office(&node.services).await;
    share_with(&node.services, &office, "user1", rights, send).await;
    let changes = vec![PolicyChange::RefusesForeignFrom(true)];
    node.services.directory.change(SetPolicy { changes }).await.unwrap();
    (node, office)
}

/// Returns the client, and the reply to AUTH.
async fn log_in(services: &TestServices, authzid: &str, name: &str) -> (Client, String) {
    let mut client = connect_from(services, Profile::Submission, Peer::Ip([127, 0, 0, 1].into()), None);
    client.run("S: 220 …\nC: EHLO pc.example").await;
    while client.line().await.unwrap().starts_with("250-") {}
    let reply = client
        .ask(&format!("AUTH PLAIN {}", plain(authzid, name, PASSWORD)))
        .await;
    (client, reply)
}

/// Returns the first reply that is a refusal, or else the last one.
async fn submit(client: &mut Client, sender: &str, recipient: &str, message: &str) -> String {
    for command in [
        format!("MAIL FROM:<{sender}>"),
        format!("RCPT TO:<{recipient}>"),
        "DATA".to_owned(),
    ] {
        let reply = client.ask(&command).await;
        if !reply.starts_with(['2', '3']) {
            return reply;
        }
    }
    client.ask(&format!("{message}\r\n.")).await
}

/// The messages in Sent, which must all be marked as read.
async fn sent(account: &Account) -> Vec<String> {
    let list = account.list(Freshness::Latest).await.unwrap();
    let folder = list.by_name("Sent").unwrap();
    let uids = Vec::from_iter((1..folder.uid_next as u32).filter_map(Uid::new));
    let mut texts = Vec::new();
    for details in &account.details(folder.id, &uids, false).await.unwrap().0 {
        assert!(details.summary.hot.flags.contains(SystemFlags::SEEN));
        let bytes = account.read(details, 0..u64::MAX).read_head(1 << 20).await.unwrap();
        texts.push(String::from_utf8(bytes).unwrap());
    }
    texts
}

fn sender_fields(message: &str) -> Vec<&str> {
    message.lines().filter(|line| line.starts_with("Sender:")).collect()
}

#[tokio::test]
async fn mail_as_a_shared_account_is_filed_once_and_charged_to_the_person() {
    let (node, office) = node_with_office(WRITE, SendRight::As).await;
    let (services, person) = (&node.services, account(&node.services, "user1").await.id());
    let (mut client, _) = log_in(services, "", "user1").await;
    for recipient in ["zoe@elsewhere.example", "office@demo.test"] {
        let reply = submit(&mut client, "office@demo.test", recipient, MESSAGE).await;
        assert!(reply.starts_with("250 "), "{reply}");
    }
    let copies = sent(&office).await;
    assert_eq!(copies.len(), 1, "{copies:?}");
    assert!(copies[0].starts_with("Holdfast-Sent-By: <user1@demo.test>\r\n") && copies[0].ends_with("Text\r\n"));
    assert_eq!(sender_fields(&copies[0]), ["Sender: boss@demo.test"]);
    assert!(office.check().await.unwrap().findings.is_empty());

    let mut originators = Vec::new();
    for group in services.store.outbound_groups() {
        let queue = services.store.outbound(group);
        queue.catch_up().await.unwrap();
        let entries = queue.page(None).await.unwrap().into_iter();
        originators.extend(entries.map(|entry| entry.message.envelope.originator));
    }
    assert_eq!(originators, [Originator::Account(person)]);
    let records = logged(services, "zoe@elsewhere.example").await;
    assert_eq!(records[0].sent_by.as_deref(), Some("user1@demo.test"));

    let own = "From: user1@demo.test\r\n\r\nText";
    assert!(
        submit(&mut client, "user1@demo.test", "user2@demo.test", own)
            .await
            .starts_with("250 ")
    );
    assert_eq!(sent(&office).await.len(), 1);
}

#[tokio::test]
async fn only_the_copy_in_sent_names_the_blind_recipients() {
    let (node, office) = node_with_office(WRITE, SendRight::As).await;
    let (mut client, _) = log_in(&node.services, "", "user1").await;
    for command in [
        "MAIL FROM:<office@demo.test>",
        "RCPT TO:<user2@demo.test>",
        "RCPT TO:<zoe@elsewhere.example>",
        "DATA",
        "From: office@demo.test\r\nTo: Two <USER2@demo.test>\r\n\r\nText\r\n.",
    ] {
        let reply = client.ask(command).await;
        assert!(reply.starts_with(['2', '3']), "{command}: {reply}");
    }
    let (copy, received) = (
        sent(&office).await.concat(),
        inbox(&node.services, "user2").await.concat(),
    );
    assert!(copy.contains("\r\nBcc: zoe@elsewhere.example\r\n"), "{copy}");
    assert!(received.contains("Text") && !received.contains("zoe@"), "{received}");
}

#[tokio::test]
async fn mail_on_behalf_names_the_person_in_its_only_sender_field() {
    let (node, office) = node_with_office(Rights::NONE, SendRight::OnBehalf).await;
    let (mut client, _) = log_in(&node.services, "", "user1").await;
    let messages = [
        ("user1@demo.test", MESSAGE),
        ("office+tag@demo.test", "Subject: no From field\r\n\r\nText"),
        ("user1@demo.test", "From: user1@demo.test, office@demo.test"),
    ];
    for (sender, message) in messages {
        let reply = submit(&mut client, sender, "user2@demo.test", message).await;
        assert!(reply.starts_with("250 "), "{message}: {reply}");
    }
    let all = [inbox(&node.services, "user2").await, sent(&office).await].concat();
    assert_eq!(all.len(), 2 * messages.len());
    for message in all {
        assert_eq!(sender_fields(&message), ["Sender: <user1@demo.test>"], "{message}");
    }
}

#[tokio::test]
async fn sending_for_a_shared_account_ends_with_the_right() {
    let (node, office) = node_with_office(WRITE, SendRight::As).await;
    let (mut client, _) = log_in(&node.services, "", "user1").await;
    share_with(&node.services, &office, "user1", Rights::PRESET_MANAGE, SendRight::None).await;
    for sender in ["office@demo.test", "user1@demo.test"] {
        let reply = submit(&mut client, sender, "user2@demo.test", MESSAGE).await;
        assert!(reply.starts_with('5'), "{sender}: {reply}");
    }
    assert!(sent(&office).await.is_empty());
}

#[tokio::test]
async fn login_as_a_shared_account_gets_a_copy_only_if_its_client_cannot_file_one() {
    let (node, office) = node_with_office(WRITE, SendRight::As).await;
    let services = &node.services;
    for (authzid, name) in [
        ("office@demo.test", "user2"),
        ("", "office@demo.test*user2"),
        ("", "office"),
    ] {
        assert!(
            log_in(services, authzid, name).await.1.starts_with("535 "),
            "{authzid} {name}"
        );
    }
    for (rights, authzid, name, copies) in [
        (WRITE, "office@demo.test", "user1", 0),
        (WRITE, "", "office@demo.test*user1@demo.test", 0),
        (Rights::PRESET_READ, "office@demo.test", "user1", 1),
    ] {
        share_with(services, &office, "user1", rights, SendRight::As).await;
        let (mut client, _) = log_in(services, authzid, name).await;
        let reply = submit(&mut client, "office@demo.test", "user2@demo.test", MESSAGE).await;
        assert!(reply.starts_with("250 "), "{name}: {reply}");
        assert_eq!(sent(&office).await.len(), copies, "{name}");
    }
}
