//! `SieveScript/test`, an extension. `sharing` has the rights.

use jmap_wire::limits::JMAP_SET_OBJECTS_MAX;
use mail_model::Uid;
use mail_model::limits::SCRIPT_BYTES_MAX;
use mailstore::front::Freshness;
use node_testing::faults::with_faults;
use node_testing::notices::{inbox_texts, outgoing_texts};
use node_testing::{TestNode, node_at_latest_level};
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, text};
use crate::jmap_server::sharing::new_folder;

const METHOD: &str = "SieveScript/test";
const MESSAGE: &str =
    "Return-Path: <ann@far.example>\nFrom: ann@far.example\nTo: user1@demo.test\nSubject: Offer\n\nneedle\n";

async fn start() -> (TestNode, Client) {
    let node = node_at_latest_level(3).await;
    let client = Client::new(&node.services, 1).await;
    (node, client)
}

async fn test(client: &Client, script: &str, emails: &[&str]) -> Value {
    client.call(METHOD, json!({"script": script, "emailIds": emails})).await
}

/// The actions for one email, if the script has no error.
async fn actions(client: &Client, script: &str, email: &str) -> Value {
    let response = test(client, script, &[email]).await;
    assert_eq!(response["list"][0]["errors"], json!([]), "{response}");
    response["list"][0]["actions"].clone()
}

fn kept() -> Value {
    json!([{"type": "keep", "keywords": {}}])
}

fn discarded() -> Value {
    json!([{"type": "discard"}])
}

/// Sends a message to user 1, with a tag in the envelope only.
async fn send(sender: &Client, subject: &str) {
    let message = format!("From: user2@demo.test\nTo: user3@demo.test\nSubject: {subject}\n\nthe text of {subject}\n");
    let email = sender.import(&message, json!({})).await;
    let identities = sender.call("Identity/get", json!({})).await;
    let envelope = json!({"mailFrom": {"email": "user2@demo.test"}, "rcptTo": [{"email": "user1+shop@demo.test"}]});
    let submission = json!({"identityId": identities["list"][0]["id"], "emailId": email, "envelope": envelope});
    sender.create("EmailSubmission", submission).await;
}

#[tokio::test]
async fn result_is_what_the_delivery_has_done() {
    let (node, client) = start().await;
    let sender = Client::new(&node.services, 2).await;
    let script = r#"require ["body", "envelope", "fileinto", "imap4flags", "subaddress"];
        if header :contains "subject" "köLN" { addflag ["\\Seen", "trip"]; fileinto "Trips"; stop; }
        if body :text :contains "text of bill" { fileinto :flags "\\Flagged" "Bills"; stop; }
        if allof (envelope :detail "to" "shop", envelope "from" "user2@demo.test", header :is "subject" "order") {
            fileinto "Bills";
        }"#;
    for name in ["Trips", "Bills"] {
        new_folder(&client, name).await;
    }
    let blob = client.upload(script.as_bytes()).await;
    let activation = json!({"create": {"k": {"name": "rules", "blobId": blob}}, "onSuccessActivateScript": "#k"});
    client.call("SieveScript/set", activation).await;
    for subject in ["=?utf-8?q?K=C3=B6ln?=", "bill", "order", "other"] {
        send(&sender, subject).await;
    }
    let ids = client.call("Email/query", json!({})).await["ids"].clone();
    let response = client.call(METHOD, json!({"blobId": blob, "emailIds": ids})).await;
    let (inbox, mut kept_count) = (client.mailbox("inbox").await, 0);
    for result in response["list"].as_array().unwrap() {
        let (mut mailboxes, mut keywords) = (json!({}), json!({}));
        for action in result["actions"].as_array().unwrap() {
            kept_count += usize::from(action["type"] == "keep");
            mailboxes[action["mailboxId"].as_str().unwrap_or(&inbox)] = true.into();
            for keyword in action["keywords"].as_object().unwrap().keys() {
                keywords[keyword] = true.into();
            }
        }
        let email = client.get("Email", &text(&result["id"])).await;
        assert_eq!([&email["mailboxIds"], &email["keywords"]], [&mailboxes, &keywords]);
    }
    assert_eq!((response["list"].as_array().unwrap().len(), kept_count), (4, 1));
}

#[tokio::test]
async fn no_action_is_carried_out_or_remembered() {
    let (node, client) = start().await;
    let email = client
        .import(&format!("Message-ID: <a@far.example>\n{MESSAGE}"), json!({}))
        .await;
    let script = r#"require ["duplicate", "fileinto", "mailbox", "vacation"];
        if duplicate { discard; stop; }
        fileinto :create "New/Inner"; redirect "user2@demo.test"; vacation "Away";"#;
    let expected = json!([
        {"type": "fileinto", "mailboxId": null, "path": "New/Inner", "keywords": {}},
        {"type": "redirect", "to": ["user2@demo.test"]},
        {"type": "vacation", "to": ["ann@far.example"]},
    ]);
    let before = client.account.states(Freshness::Latest).await.unwrap().log;
    for _ in 0..2 {
        assert_eq!(actions(&client, script, &email).await, expected);
    }
    assert_eq!(actions(&client, "discard;", &email).await, discarded());
    assert!(client.account.states(Freshness::Latest).await.unwrap().log == before);
    assert!(inbox_texts(&node.services, "user2@demo.test").await.is_empty());
    assert!(outgoing_texts(&node).await.is_empty());
}

#[tokio::test]
async fn script_sees_its_includes_the_time_of_arrival_and_what_is_in_junk() {
    let (_node, client) = start().await;
    let included = json!({"name": "inner", "blobId": client.upload(b"discard;").await});
    client.create("SieveScript", included).await;
    let recent = client.import(MESSAGE, json!({})).await;
    let in_junk = json!({"mailboxIds": {client.mailbox("junk").await: true}, "receivedAt": "2020-06-15T12:00:00Z"});
    let old_spam = client.import("Subject: Prize\n\ntext\n", in_junk).await;
    for condition in [r#"currentdate :is "year" "2020""#, r#"spamtest :is "10""#] {
        let script = format!(r#"require ["date", "include", "spamtest"]; if {condition} {{ include "inner"; }}"#);
        assert_eq!(actions(&client, &script, &recent).await, kept());
        assert_eq!(actions(&client, &script, &old_spam).await, discarded());
    }
}

#[tokio::test]
async fn errors_of_the_script_and_unknown_emails_are_named() {
    let (node, client) = start().await;
    let email = client.import(MESSAGE, json!({})).await;
    let other = Client::new(&node.services, 2).await;
    let foreign = other.import("Subject: secret\n\ntext\n", json!({})).await;
    let response = test(
        &client,
        "require \"fileinto\";\nfileinto \"Gone\";",
        &[&email, &foreign, &email],
    )
    .await;
    let [result] = &response["list"].as_array().unwrap()[..] else {
        panic!("{response}")
    };
    assert_eq!((&result["actions"], &result["errors"][0]["line"]), (&kept(), &json!(2)));
    assert_eq!(response["notFound"], json!([foreign]));

    let too_large = format!("keep;{}", " ".repeat(SCRIPT_BYTES_MAX));
    for (script, expected) in [("fly;", "invalidSieve"), (too_large.as_str(), "tooLarge")] {
        assert_eq!(test(&client, script, &[&email]).await["error"]["type"], expected);
    }
    let too_many = vec![&email; JMAP_SET_OBJECTS_MAX + 1];
    for (arguments, expected) in [
        (json!({"emailIds": []}), "invalidArguments"),
        (
            json!({"script": "keep;", "blobId": "a", "emailIds": []}),
            "invalidArguments",
        ),
        (json!({"script": "keep;", "emailIds": too_many}), "requestTooLarge"),
    ] {
        assert_eq!(client.error(METHOD, arguments).await, expected);
    }
}

#[tokio::test]
async fn body_of_a_large_message_is_read_only_for_a_script_that_tests_it() {
    let faulty = with_faults(node_at_latest_level(1).await);
    let client = Client::new(&faulty.services, 1).await;
    let hay = format!("{}\n", "hay ".repeat(19)).repeat(8_000);
    let email = client
        .import(&format!("Subject: Offer\n\n{hay}needle\n"), json!({}))
        .await;
    let by_header = r#"if allof (header :is "subject" "Offer", size :over 500K) { discard; }"#;
    let by_body = r#"require "body"; if body :contains "needle" { discard; }"#;
    assert_eq!(actions(&client, by_body, &email).await, discarded());

    faulty.damage(&client.account, Uid::new(1).unwrap(), 2).await;
    assert_eq!(actions(&client, by_header, &email).await, discarded());
    assert_eq!(test(&client, by_body, &[&email]).await["notFound"], json!([email]));
}

#[tokio::test]
async fn emails_beyond_the_budget_of_a_call_are_returned_untested() {
    let (_node, client) = start().await;
    let mut emails = Vec::new();
    for number in 0..3 {
        emails.push(
            client
                .import(&format!("X-Number: {number}\n{MESSAGE}"), json!({}))
                .await,
        );
    }
    // Each test is charged 200 steps for each byte of the name, so one email takes 128 million.
    let (name, tests) = ("a".repeat(16_000), r#"if mailboxexists "${a}" {}"#.repeat(40));
    let script = format!(r#"require ["mailbox", "variables"]; set "a" "{name}"; {tests}"#);
    let response = client.call(METHOD, json!({"script": script, "emailIds": emails})).await;
    assert_eq!(response["list"].as_array().unwrap().len(), 2);
    assert_eq!(response["notTested"], json!([emails[2]]));
}
