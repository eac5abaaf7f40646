//! Tests of the notifications that Sieve scripts send.

use cluster_config::{InboundConfig, SieveConfig};
use cluster_directory::RuleEffect;
use mailstore::command::Observation;
use mailstore::record::{Hold, Originator, RecipientHash};
use node_testing::notices::outgoing_texts;
use node_testing::{TestNode, node_at_latest_level, node_holding_suspected};

use super::filtering::{accept, configure, folders, last_filter_result, set_script, settle};
use super::lists::set_list_rule;
use super::other_sites::{all_queued, authenticated_client, id, recipients, send};
use super::*;

const ANN: &str = "user1@demo.test";
const BOB: &str = "user2@demo.test";
const ZOE: &str = "zoe@club.example";

async fn set_rules(node: &TestNode, user: &str, commands: &str) {
    set_script(node, user, &format!(r#"require ["enotify", "variables"]; {commands}"#)).await;
}

#[tokio::test]
async fn a_notification_in_the_form_of_sogo_is_signed_and_takes_no_fields_from_the_message() {
    let mut node = node_at_latest_level(1).await;
    let _services = configure(&mut node, &SieveConfig::default());
    let rules = r#"if header :matches "subject" "*" { set "subject" "${1}"; } set :encodeurl "text" "Schau nach, Jürgen";
        notify :importance "1" :message "New: ${subject}" "mailto:pager@far.example?body=${text}";"#;
    set_rules(&node, ANN, rules).await;
    accept(
        &node,
        ZOE,
        ANN,
        "Subject: =?utf-8?q?Gr=C3=BC=C3=9Fe=0D=0ABcc:_eve@far.example?=",
    )
    .await;
    settle(&node).await;
    let (rows, texts) = (all_queued(&node).await, outgoing_texts(&node).await);
    assert_eq!(recipients(&rows), ["pager@far.example"]);
    assert_eq!(rows[0].message.envelope.sender.to_string(), "<>");
    assert_eq!(
        rows[0].message.envelope.originator,
        Originator::Forwarding(ANN.to_owned())
    );
    assert!(rows[0].is_caused_by(&rows[0].row.recipients[0], id(&node, ANN).await));
    for part in [
        "DKIM-Signature:",
        "\r\nFrom: <user1@demo.test>\r\nTo: <pager@far.example>\r\nSubject: =?utf-8?q?New=3A=20Gr=C3=BC",
        "\r\nAuto-Submitted: auto-notified; owner-email=\"user1@demo.test\"\r\n",
        "\r\nImportance: high\r\n",
        "\r\n\r\nSchau nach, J=C3=BCrgen",
    ] {
        assert!(texts[0].contains(part), "{part}: {}", texts[0]);
    }
    assert!(texts[0].is_ascii() && !texts[0].contains("\nBcc:"), "{}", texts[0]);
    assert_eq!(folders(&node, ANN).await, "INBOX 1/1");
    assert!(
        last_filter_result(&node, ANN)
            .await
            .contains("line 3: notify <pager@far.example>")
    );
}

#[tokio::test]
async fn accounts_that_notify_each_other_come_to_rest_and_cannot_choose_any_author() {
    let node = node_at_latest_level(2).await;
    for (user, other, from) in [
        (ANN, BOB, "Boss <boss@demo.test>"),
        (BOB, ANN, "Bob <user2+n@demo.test>"),
    ] {
        set_rules(&node, user, &format!(r#"notify :from "{from}" "mailto:{other}";"#)).await;
    }
    for (user, other, count, author) in [
        (ANN, BOB, 1, "From: <user1@demo.test>"),
        (BOB, ANN, 2, "From: \"Bob\" <user2+n@demo.test>"),
    ] {
        accept(&node, ZOE, user, "Subject: Lunch").await;
        settle(&node).await;
        let (own, others) = (inbox(&node.services, user).await, inbox(&node.services, other).await);
        assert_eq!((own.len(), others.len()), (count, count));
        let last = &others[count - 1];
        assert!(
            last.contains(author) && last.contains("Subject: Notification: Lunch"),
            "{last}"
        );
    }
}

#[tokio::test]
async fn junk_is_not_reported_to_other_sites_not_even_through_a_redirect_of_the_notification() {
    let node = node_at_latest_level(2).await;
    set_list_rule(&node.services, None, RuleEffect::Junk, "club.example")
        .await
        .unwrap();
    set_rules(&node, ANN, &format!(r#"notify "mailto:pager@far.example,{BOB}";"#)).await;
    set_script(&node, BOB, r#"redirect "home@far.example";"#).await;
    accept(&node, ZOE, ANN, "Subject: Offer").await;
    settle(&node).await;
    assert!(all_queued(&node).await.is_empty());
    assert_eq!(folders(&node, BOB).await, "INBOX 1/1");
    assert!(
        last_filter_result(&node, ANN)
            .await
            .contains("Junk is not reported to other sites")
    );
}

#[tokio::test]
async fn the_switch_of_redirects_stops_new_and_pending_notifications_to_other_sites() {
    let mut node = node_at_latest_level(2).await;
    set_rules(&node, ANN, &format!(r#"notify "mailto:pager@far.example?cc={BOB}";"#)).await;
    accept(&node, ZOE, ANN, "Subject: pending").await;
    let config = SieveConfig {
        redirect_to_other_sites: false,
        ..SieveConfig::default()
    };
    let _services = configure(&mut node, &config);
    accept(&node, ZOE, ANN, "Subject: new").await;
    settle(&node).await;
    assert!(all_queued(&node).await.is_empty());
    assert_eq!(folders(&node, BOB).await, "INBOX 2/2");
    let note = inbox(&node.services, ANN).await.remove(2);
    assert!(note.contains("does not allow forwarding to other sites"), "{note}");
}

#[tokio::test]
async fn each_recipient_counts_against_the_rate_limit_of_redirects() {
    let node = node_at_latest_level(1).await;
    let rules = r#"redirect :copy "home@far.example"; notify "mailto:a@far.example,b@far.example";"#;
    set_rules(&node, ANN, rules).await;
    for (subject, expected) in [("Subject: 1", 0), ("Subject: 2", 2)] {
        accept(&node, ZOE, ANN, subject).await;
        settle(&node).await;
        let mut rows = all_queued(&node).await;
        rows.retain(|entry| entry.row.hold == Some(Hold::HourlyAllowance));
        assert_eq!(recipients(&rows).len(), expected);
    }
}

#[tokio::test]
async fn new_recipients_count_toward_a_suspicion_which_holds_the_notification() {
    let node = node_holding_suspected(InboundConfig::default(), 1).await;
    let (ann, earlier) = (
        account(&node.services, ANN).await,
        (0..200).map(RecipientHash).collect(),
    );
    let counted = ann.record_sending(Default::default(), Observation::Addressed, earlier);
    counted.await.unwrap();
    set_rules(&node, ANN, r#"notify "mailto:thief@far.example";"#).await;
    let mut client = authenticated_client(&node).await;
    let own = format!("<{ANN}>");
    send(&mut client, &own, &[&own], "Subject: secret").await;
    settle(&node).await;
    assert_eq!(all_queued(&node).await[0].row.hold, Some(Hold::Suspected));
}

#[tokio::test]
async fn a_full_mailbox_gets_no_notification() {
    let node = node_at_latest_level(2).await;
    accept(&node, ZOE, BOB, "Subject: large").await;
    account(&node.services, BOB).await.set_quota(Some(10)).await.unwrap();
    set_rules(&node, ANN, &format!(r#"notify "mailto:{BOB}";"#)).await;
    accept(&node, ZOE, ANN, "Subject: 1").await;
    settle(&node).await;
    assert_eq!(folders(&node, BOB).await, "INBOX 1/1");
}

#[tokio::test]
async fn notifications_that_are_too_large_leave_the_other_actions_alone() {
    let node = node_at_latest_level(1).await;
    let notify = |number| format!(r#"notify "mailto:{number}@far.example?body={}";"#, "${a}".repeat(8));
    let (text, notifications) = ("\u{e4}".repeat(2_700), String::from_iter((0..5).map(notify)));
    let rules = format!(r#"set :encodeurl "a" "{text}"; {notifications} fileinto :create "a";"#);
    set_rules(&node, ANN, &rules).await;
    accept(&node, ZOE, ANN, "Subject: 1").await;
    assert_eq!(folders(&node, ANN).await, "a 1/1");
    assert!(last_filter_result(&node, ANN).await.contains("are too large"));
}
