//! Tests of deliveries whose Sieve scripts edit the header.

use cluster_config::{InboundConfig, SieveConfig};
use mail_model::Uid;
use mailstore::front::Freshness;
use mailstore::query::Details;
use node_testing::notices::outgoing_texts;
use node_testing::{OtherNode, TestNode, node_at_latest_level, node_holding_suspected};

use super::filtering::{accept, configure, folders, last_filter_result, set_script, settle};
use super::other_sites::{authenticated_client, send};
use super::*;

const ANN: &str = "user1@demo.test";
const BOB: &str = "user2@demo.test";
const CY: &str = "user3@demo.test";
const ZOE: &str = "zoe@club.example";
const TAG: &str = r#"if header :matches "Subject" "*" { deleteheader "Subject"; addheader "Subject" "[ä] ${1}"; }"#;
const REQUIRE: &str = r#"require ["editheader", "variables"];"#;

async fn node_with(before: Option<&str>) -> (TestNode, OtherNode) {
    let mut node = node_at_latest_level(3).await;
    let config = SieveConfig {
        before: before.map(|commands| format!("{REQUIRE} {commands}")),
        editheader: true,
        ..SieveConfig::default()
    };
    let services = configure(&mut node, &config);
    (node, services)
}

async fn set_rules(node: &TestNode, user: &str, commands: &str) {
    set_script(node, user, &format!("{REQUIRE} {commands}")).await;
}

/// The first message in a folder.
async fn first_in(node: &TestNode, user: &str, folder: &str) -> Details {
    let account = account(&node.services, user).await;
    let list = account.list(Freshness::Latest).await.unwrap();
    let id = list.ordinary().find(|info| info.name == folder).unwrap().id;
    let uids = [Uid::new(1).unwrap()];
    account.details(id, &uids, true).await.unwrap().0.remove(0)
}

#[tokio::test]
async fn only_the_editing_recipient_gets_the_edits_and_its_sizes_count_them() {
    let (node, _services) = node_with(None).await;
    set_rules(&node, ANN, TAG).await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    // The second message is too large to be held in memory.
    for lines in [1, 30_000] {
        let rest = format!("To: x@demo.test\r\n\r\n{}end", "some text\r\n".repeat(lines));
        let reply = deliver(&mut client, &[ANN, CY], &format!("Subject: Hi\r\n{rest}")).await;
        assert!(reply.starts_with("250 "), "{reply}");
        for (user, subject) in [(ANN, "=?utf-8?q?=5B=C3=A4=5D=20Hi?="), (CY, "Hi")] {
            let text = inbox(&node.services, user).await.pop().unwrap();
            assert!(text.starts_with("Return-Path:") && text.matches("Subject:").count() == 1);
            assert!(
                text.ends_with(&format!("\r\nSubject: {subject}\r\n{rest}\r\n")),
                "{user}"
            );
        }
    }
    let texts = inbox(&node.services, ANN).await;
    let quota = account(&node.services, ANN)
        .await
        .quota(Freshness::Latest)
        .await
        .unwrap();
    assert_eq!(quota.used_bytes, texts.concat().len() as u64);
    let structure = first_in(&node, ANN, "INBOX").await.summary.structure.unwrap().bytes;
    assert!(String::from_utf8_lossy(&structure).contains("=5B=C3=A4=5D"));
    assert!(
        last_filter_result(&node, ANN)
            .await
            .ends_with("implicit keep (edited header)")
    );
}

#[tokio::test]
async fn each_action_gets_the_version_of_its_moment_as_a_message_of_its_own() {
    let (node, _services) = node_with(None).await;
    let rules = format!(
        r#"fileinto :create "a"; addheader "X-N" "1"; redirect "{BOB}"; redirect "one@far.example";
        addheader "X-N" "2"; redirect "two@far.example"; fileinto "missing";"#
    );
    set_rules(&node, ANN, &rules).await;
    accept(&node, ZOE, ANN, "Subject: Hi").await;
    settle(&node).await;
    let added = |text: &String| text.matches("X-N:").count();
    let mut outgoing = Vec::from_iter(outgoing_texts(&node).await.iter().map(added));
    outgoing.sort_unstable();
    assert_eq!(outgoing, [1, 2]);
    assert_eq!(added(&inbox(&node.services, BOB).await[0]), 1);
    assert_eq!(added(&inbox(&node.services, ANN).await[0]), 2);
    let (original, edited) = (first_in(&node, ANN, "a").await, first_in(&node, ANN, "INBOX").await);
    assert_eq!(original.body.facts.size + 16, edited.body.facts.size);
    assert_ne!(original.cold.email, edited.cold.email);
}

#[tokio::test]
async fn the_edits_of_the_site_are_stored_once_for_a_group_and_leave_the_original_to_other_sites() {
    let (node, _services) = node_with(Some(TAG)).await;
    let (ann, cy) = (account(&node.services, ANN).await, account(&node.services, CY).await);
    assert_eq!(ann.group(), cy.group());
    let message = format!("From: {ANN}\r\nSubject: Hi\r\n\r\n{}", "some text\r\n".repeat(30_000));
    let (own, to_cy) = (format!("<{ANN}>"), format!("<{CY}>"));
    let mut client = authenticated_client(&node).await;
    let reply = send(&mut client, &own, &[&own, &to_cy, "<zoe@far.example>"], &message).await;
    assert!(reply.starts_with("250 "), "{reply}");
    let (at_ann, at_cy) = (first_in(&node, ANN, "INBOX").await, first_in(&node, CY, "INBOX").await);
    assert_eq!(at_ann.summary.hot.body, at_cy.summary.hot.body);
    assert!(inbox(&node.services, CY).await[0].contains("Subject: =?utf-8?"));
    assert!(outgoing_texts(&node).await[0].contains("\r\nSubject: Hi\r\n"));
}

#[tokio::test]
async fn a_redirect_cannot_be_given_an_author_that_the_account_may_not_send_as() {
    let (node, _services) = node_with(None).await;
    for (from, sent) in [
        ("Boss <user2@demo.test>", 0),
        ("user1@demo.test, user2@demo.test", 0),
        ("user2@demo.test (", 0),
        ("Zoe through Ann <user1@demo.test>", 1),
        ("Outside <zoe@club.example>", 2),
    ] {
        let rules = format!(r#"deleteheader "From"; addheader "From" "{from}"; redirect "home@far.example";"#);
        set_rules(&node, ANN, &rules).await;
        accept(&node, ZOE, ANN, &format!("From: {ZOE}\r\nSubject: {from}")).await;
        assert_eq!(outgoing_texts(&node).await.len(), sent, "{from}");
    }
    let kept = inbox(&node.services, ANN).await;
    assert!(
        kept.len() == 3 && kept.iter().all(|text| text.contains("\nFrom: zoe@")),
        "{kept:?}"
    );
}

#[tokio::test]
async fn without_the_setting_a_stored_script_runs_without_its_edits() {
    let (mut node, _services) = node_with(None).await;
    set_rules(&node, ANN, &format!(r#"{TAG} fileinto :copy :create "a";"#)).await;
    let _services = configure(&mut node, &SieveConfig::default());
    accept(&node, ZOE, ANN, "Subject: Hi").await;
    settle(&node).await;
    assert_eq!(folders(&node, ANN).await, "INBOX 1/1, a 1/1");
    assert!(inbox(&node.services, ANN).await[0].contains("\r\nSubject: Hi\r\n"));
    assert!(
        last_filter_result(&node, ANN)
            .await
            .contains("has not switched editheader on")
    );
}

#[tokio::test]
async fn the_site_may_change_the_author_and_the_account_cannot_cancel_its_redirect() {
    let mut node = node_at_latest_level(2).await;
    let set_from = |from: &str| format!(r#"deleteheader "From"; addheader "From" "{from}";"#);
    let config = SieveConfig {
        after: Some(format!(
            r#"{REQUIRE} {} redirect "journal@far.example";"#,
            set_from("site@demo.test")
        )),
        editheader: true,
        ..SieveConfig::default()
    };
    let _services = configure(&mut node, &config);
    set_rules(&node, ANN, &set_from("boss@demo.test")).await;
    for (user, author) in [(BOB, "site@demo.test"), (ANN, ZOE)] {
        accept(&node, ZOE, user, &format!("From: {ZOE}")).await;
        let (texts, field) = (outgoing_texts(&node).await, format!("\nFrom: {author}"));
        assert_eq!(
            texts.iter().filter(|text| text.contains(&field)).count(),
            1,
            "{texts:?}"
        );
    }
}

#[tokio::test]
async fn a_colleague_gets_an_edited_message_without_the_results_of_the_senders_checks() {
    let mut node = node_holding_suspected(InboundConfig::default(), 3).await;
    let config = SieveConfig {
        editheader: true,
        ..SieveConfig::default()
    };
    let _services = configure(&mut node, &config);
    set_rules(&node, ANN, &format!(r#"redirect "{BOB}"; {TAG} redirect "{CY}";"#)).await;
    accept(&node, ZOE, ANN, &format!("From: {ZOE}\r\nSubject: Hi")).await;
    settle(&node).await;
    for (user, has_results) in [(BOB, true), (CY, false)] {
        let text = inbox(&node.services, user).await.remove(0);
        assert_eq!(text.contains("Authentication-Results:"), has_results, "{text}");
    }
}

#[tokio::test]
async fn a_colleagues_message_is_redirected_without_the_edits() {
    let (node, _services) = node_with(None).await;
    set_rules(&node, ANN, &format!(r#"{TAG} redirect :copy "home@far.example";"#)).await;
    accept(&node, BOB, ANN, &format!("From: {BOB}\r\nSubject: Hi")).await;
    assert!(outgoing_texts(&node).await[0].contains("\r\nSubject: Hi\r\n"));
    assert!(inbox(&node.services, ANN).await[0].contains("Subject: =?utf-8?"));
    assert!(last_filter_result(&node, ANN).await.contains("sent without the edits"));
}

#[tokio::test]
async fn an_edited_redirect_does_not_displace_the_original_that_another_account_redirects() {
    let (node, _services) = node_with(None).await;
    set_rules(&node, ANN, &format!(r#"{TAG} redirect "{CY}";"#)).await;
    set_rules(&node, BOB, &format!(r#"redirect "{CY}";"#)).await;
    let mut client = greeted(&node.services, Profile::Smtp).await;
    assert!(
        deliver(&mut client, &[ANN, BOB], "Subject: Hi\r\n\r\nx")
            .await
            .starts_with("250 ")
    );
    settle(&node).await;
    assert_eq!(folders(&node, CY).await, "INBOX 2/2");
}
