//! Tests of the allow and deny lists, as senders and recipients experience them.

use ::screening::lists::{SetRuleError, set_rule};
use cluster_config::{InboundConfig, ListKind, ListSource, Subscription};
use cluster_directory::{ListSelector, RuleEffect, RuleTerms};
use mailstore::front::Freshness;
use mailstore::testing::name;
use node_testing::{node_with_lists, node_with_screening};

use super::*;

const BOTH: &[&str] = &["user1@demo.test", "user2@demo.test"];

pub(super) async fn set_list_rule(
    services: &TestServices,
    owner: Option<&str>,
    effect: RuleEffect,
    pattern: &str,
) -> Result<(), SetRuleError> {
    let directory = &services.directory;
    let owner = match owner {
        Some(owner) => directory.account_of(&address(owner), Read::Fresh).await?,
        None => None,
    };
    let terms = RuleTerms {
        effect,
        comment: String::new(),
        author: "admin".to_owned(),
        expires_ms: None,
    };
    set_rule(directory, owner, &pattern.parse().unwrap(), terms).await?;
    Ok(services.screening.lists().rules.refresh(directory).await.map(drop)?)
}

/// The hits of all rules in the directory.
async fn hits(services: &TestServices) -> Vec<u64> {
    let rules = services.directory.list_rules(ListSelector::All, Read::Fresh).await;
    rules.unwrap().rules.iter().map(|(_, rule)| rule.hits).collect()
}

/// How many messages an account has in INBOX and in Junk.
pub(super) async fn counts(services: &TestServices, user: &str) -> (u32, u32) {
    let account = account(services, user).await;
    let count = async |mailbox| {
        account
            .mailbox(name(mailbox), Freshness::Latest)
            .await
            .unwrap()
            .info
            .messages
    };
    (count("INBOX").await, count("Junk").await)
}

#[tokio::test]
async fn a_persons_list_decides_before_the_sites_and_only_for_that_person() {
    let node = node_with_lists(2).await;
    let services = &node.services;
    let mut client = greeted(services, Profile::Smtp).await;
    set_list_rule(services, None, RuleEffect::Deny, "192.0.2.0/24")
        .await
        .unwrap();
    assert!(deliver(&mut client, BOTH, "\r\n1").await.starts_with("550 5.7.1 "));
    set_list_rule(services, Some(BOTH[0]), RuleEffect::Allow, "example.org")
        .await
        .unwrap();
    assert!(deliver(&mut client, BOTH, "\r\n2").await.starts_with("250 "));
    assert_eq!(
        [counts(services, BOTH[0]).await, counts(services, BOTH[1]).await],
        [(1, 0), (0, 1)]
    );
    assert!(inbox(services, BOTH[0]).await[0].contains("the recipient's list says allow"));
    // With LMTP, the client is not the sender's host.
    let mut client = greeted(services, Profile::Lmtp).await;
    assert!(deliver(&mut client, &BOTH[1..], "\r\n3").await.starts_with("250 "));
    set_list_rule(services, None, RuleEffect::Junk, "eve@far.example")
        .await
        .unwrap();
    assert!(
        deliver(&mut client, &BOTH[1..], "From: Eve <EVE@far.example>\r\n\r\n4")
            .await
            .starts_with("250 ")
    );
    assert_eq!(counts(services, BOTH[1]).await, (1, 2));
}

#[tokio::test]
async fn i25_no_rule_allows_everybody_and_each_counts_its_hits() {
    let node = node_with_lists(2).await;
    let services = &node.services;
    let allow = |pattern| set_list_rule(services, None, RuleEffect::Allow, pattern);
    for pattern in ["0.0.0.0/0", "128.0.0.0/1", "::/0", "From: @", "To: demo.test", ".org"] {
        assert!(
            matches!(allow(pattern).await, Err(SetRuleError::TooBroad(_))),
            "{pattern}"
        );
    }
    // Each rule is acceptable alone, and two administrators set them at the same time.
    let (one, other) = tokio::join!(allow("32.0.0.0/3"), allow("64.0.0.0/3"));
    assert!(matches!(
        (one, other),
        (Ok(()), Err(SetRuleError::TooBroad(_))) | (Err(SetRuleError::TooBroad(_)), Ok(()))
    ));
    allow("Subject: invoice").await.unwrap();
    let mut client = greeted(services, Profile::Smtp).await;
    for day in 0..7 {
        for subject in ["Invoice", "your invoice", "other"] {
            deliver(&mut client, BOTH, &format!("Subject: {subject} {day}\r\n")).await;
        }
        assert_eq!(hits(services).await, [0, 2 * day], "a message costs no entry");
        services.screening.lists().rules.report_hits(&services.directory).await;
    }
    assert_eq!(hits(services).await, [0, 14]);
}

#[tokio::test]
async fn i28_empty_list_is_reported_and_forged_sender_matches_no_allow_rule() {
    let dir = tempfile::tempdir().unwrap();
    let subscription = |name: &str, kind, text| {
        std::fs::write(dir.path().join(name), text).unwrap();
        Subscription {
            name: name.parse().unwrap(),
            kind,
            source: ListSource::File(dir.path().join(name)),
            max_age: std::time::Duration::from_hours(1),
        }
    };
    let inbound = InboundConfig {
        subscriptions: vec![
            subscription("friends", ListKind::Allow, ""),
            subscription("foes", ListKind::Deny, "example.org"),
        ],
        ..InboundConfig::default()
    };
    let node = node_with_screening(inbound, 1).await;
    let services = &node.services;
    assert_eq!(
        services.screening.problems("n1", None),
        ["at n1 the list friends is empty"]
    );
    set_list_rule(services, None, RuleEffect::Allow, "ann@example.org")
        .await
        .unwrap();
    let mut client = greeted(services, Profile::Smtp).await;
    assert!(
        deliver(&mut client, &BOTH[..1], "From: ann@example.org\r\n")
            .await
            .starts_with("550 ")
    );
    assert_eq!(services.screening.lists().subscriptions("n1")[1].hits, 1);
}
