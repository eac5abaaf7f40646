//! Tests of how recipients resolve to accounts, and of which recipients are refused.

use cluster_directory::{AddAlias, DisableAccount, SetCatchAll, SetQuota};
use delivery::log::LoggedOutcome;
use node_testing::node_with_accounts;
use smtp_wire::Profile;

use super::*;

#[tokio::test]
async fn aliases_details_and_the_catch_all_lead_to_accounts_once() {
    let node = node_with_accounts(3).await;
    let services = &node.services;
    let (one, two) = (
        target(services, "user1@demo.test").await,
        target(services, "user2@demo.test").await,
    );
    let team = AddAlias {
        address: address("team@demo.test"),
        targets: vec![one.clone(), two],
    };
    services.directory.change(team).await.unwrap();
    let catch_all = SetCatchAll {
        domain: address("x@demo.test").domain().clone(),
        target: Some(target(services, "user3@demo.test").await),
    };
    services.directory.change(catch_all).await.unwrap();
    let mut client = greeted(services, Profile::Smtp).await;
    let recipients = [
        "team@demo.test",
        "user1@demo.test",
        "user1+x@demo.test",
        "who.ever@demo.test",
    ];
    let reply = deliver(&mut client, &recipients, "Subject: x\r\n\r\n").await;
    assert!(reply.starts_with("250 2.0.0 delivered as "), "{reply}");
    for (name, delivered_to) in [("user1", "team"), ("user2", "team"), ("user3", "who.ever")] {
        let messages = inbox(services, name).await;
        assert_eq!(messages.len(), 1, "{name}");
        assert!(
            messages[0].contains(&format!("Delivered-To: {delivered_to}@demo.test\r\n")),
            "{}",
            messages[0]
        );
    }
    // The log has one line for each pair of recipient and account.
    assert_eq!(logged(services, id_of(&reply)).await.len(), 5);
}

#[tokio::test]
async fn postmaster_is_taken_with_and_without_a_domain() {
    let node = node_with_accounts(1).await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    for postmaster in ["Postmaster", "postmaster@demo.test"] {
        let reply = deliver(&mut client, &[postmaster], &format!("Subject: {postmaster}\r\n\r\n")).await;
        assert!(reply.starts_with("250 "), "{postmaster}: {reply}");
    }
    assert_eq!(inbox(&node.services, "user1").await.len(), 2);
}

#[tokio::test]
async fn unknown_recipient_is_refused_permanently_and_logged() {
    let node = node_with_accounts(2).await;
    let services = &node.services;
    let Target::Account(account) = target(services, "user2@demo.test").await else {
        panic!("not an account")
    };
    services.directory.change(DisableAccount { account }).await.unwrap();
    let mut client = greeted(services, Profile::Smtp).await;
    let long = "x".repeat(100);
    let script = format!(
        "C: MAIL FROM:<ann@example.org>
         S: 250 …
         C: RCPT TO:<nobody@demo.test>
         S: 550 5.1.1 no such recipient here
         C: RCPT TO:<{long}@demo.test>
         S: 550 5.1.1 no such recipient here
         C: RCPT TO:<user2@demo.test>
         S: 550 5.2.1 the recipient takes no mail
         C: RCPT TO:<bob@elsewhere.example>
         S: 550 5.7.1 mail to other sites is not accepted here
         C: RCPT TO:<{long}@elsewhere.example>
         S: 550 5.7.1 mail to other sites is not accepted here
         C: RCPT TO:<user1@[192.0.2.1]>
         S: 550 5.7.1 mail to other sites is not accepted here
         C: DATA
         S: 503 5.5.1 no valid recipients
         C: RCPT TO:<@relay.example:user1@demo.test>
         S: 250 2.1.5 recipient ok"
    );
    client.run(&script).await;
    let records = logged(services, "ann@example.org").await;
    assert_eq!(records.len(), 6);
    let nobody = &records[0];
    let refused = LoggedOutcome::Refused {
        code: 550,
        enhanced: Some("5.1.1".to_owned()),
        text: "no such recipient here".to_owned(),
    };
    assert_eq!(
        (nobody.recipient.as_str(), &nobody.outcome),
        ("nobody@demo.test", &refused)
    );
    assert!(records.iter().all(|record| record.id == nobody.id && record.bytes == 0));
}

#[tokio::test]
async fn full_mailbox_is_reported_at_rcpt() {
    let node = node_with_accounts(2).await;
    let services = &node.services;
    let Target::Account(account) = target(services, "user1@demo.test").await else {
        panic!("not an account")
    };
    let both = [
        target(services, "user1@demo.test").await,
        target(services, "user2@demo.test").await,
    ];
    let team = AddAlias {
        address: address("team@demo.test"),
        targets: both.to_vec(),
    };
    services.directory.change(team).await.unwrap();
    let quota_bytes = Some(2_000);
    services
        .directory
        .change(SetQuota { account, quota_bytes })
        .await
        .unwrap();
    let mut client = greeted(services, Profile::Smtp).await;
    let script = "C: MAIL FROM:<ann@example.org> SIZE=3000
        S: 250 …
        C: RCPT TO:<user1@demo.test>
        S: 552 5.2.2 the message is larger than the recipient's mailbox may be
        C: RCPT TO:<user2@demo.test>
        S: 250 …
        C: RSET
        S: 250 …";
    client.run(script).await;
    let reply = deliver(&mut client, &["user1@demo.test"], &"x".repeat(2_500)).await;
    let too_large = "552 5.2.2 the message is larger than the recipient's mailbox may be";
    assert_eq!(reply, too_large, "who did not say so before hears it now");
    let reply = deliver(&mut client, &["user1@demo.test"], &"x".repeat(1_500)).await;
    assert!(reply.starts_with("250 "), "{reply}");
    // Team members with free quota get the mail at once, and the mail is held for the other members. If the only recipient is
    // full, that is reported.
    let script = "C: MAIL FROM:<ann@example.org> SIZE=1000
        S: 250 …
        C: RCPT TO:<user1@demo.test>
        S: 452 4.2.2 the recipient's mailbox is full
        C: RCPT TO:<team@demo.test>
        S: 250 …
        C: DATA
        S: 354 …";
    client.run(script).await;
    let large = "y".repeat(990);
    let reply = client.ask(&format!("{large}\r\n.")).await;
    assert!(reply.starts_with("250 2.0.0 queued as "), "{reply}");
    assert_eq!(inbox(services, "user2").await.len(), 1);
    // Without SIZE, the quota is checked only after the message has arrived.
    let reply = deliver(&mut client, &["user1@demo.test"], &large).await;
    assert_eq!(reply, "452 4.2.2 the recipient's mailbox is full");
    let reply = deliver(&mut client, &["user1@demo.test", "user2@demo.test"], &large).await;
    assert!(reply.starts_with("250 2.0.0 queued as "), "{reply}");
    assert_eq!(inbox(services, "user1").await.len(), 1);
    assert_eq!(inbox(services, "user2").await.len(), 2);
}
