//! What webmail's search needs: file names, raw header bytes, operators, and the matches of a thread, with and without the index.

use std::path::Path;

use indexer::Updater;
use jmap_server::Jmap;
use mailbox::index::{AccountKey, IndexShelf};
use mailbox::limits::INDEX_BATCH_MESSAGES;
use mailbox::{Index, MailLayer};
use node_testing::faults::{Fault, with_faults};
use node_testing::{TestServices, node_at_jmap_level};
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start, text};
use crate::jmap_server::raw::{CORE, request};

const ATTACHMENT_NAME: &str = "holdfast.invalid:attachmentName";
const IN_THREAD: &str = "holdfast.invalid:inThread";

/// Named `a` to `d`. `a` and `b` are one thread. The raw bytes of `d` are Иван, Привет and отчет.
const MESSAGES: [&[u8]; 4] = [
    b"Message-ID: <a@x>\r\nFrom: =?utf-8?q?M=C3=BCller?= <hans@a.test>\r\nSubject: Cafe\r\n\
      Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nThe telescope\r\n\
      --b\r\nContent-Type: image/png\r\nContent-Disposition: attachment; filename*=utf-8''B%C3%BCcher.PDF\r\n\r\nx\r\n--b--\r\n",
    b"References: <a@x>\r\nFrom: olga@a.test\r\nSubject: Re: tea\r\n\r\nI have no pdf about telescopes\r\n",
    b"From: priya@a.test\r\nContent-Type: application/pdf; name=scan.tif\r\n\r\nx\r\n",
    b"From: \xe9\xd7\xc1\xce <ivan@a.test>\r\nSubject: \xf0\xd2\xc9\xd7\xc5\xd4\r\n\
      Content-Type: text/plain; charset=koi8-r; name=\"\xcf\xd4\xde\xc5\xd4.txt\"\r\n\r\nx\r\n",
];

async fn import_messages(client: &Client) -> Vec<String> {
    let (inbox, mut ids) = (client.mailbox("inbox").await, Vec::new());
    for message in MESSAGES {
        let blob = client.upload(message).await;
        let emails = json!({"new": {"blobId": blob, "mailboxIds": {&inbox: true}}});
        let response = client.call("Email/import", json!({"emails": emails})).await;
        ids.push(text(&response["created"]["new"]["id"]));
    }
    ids
}

/// The same user at a node that has indexed the account in `dir`.
async fn with_index(services: &TestServices, client: &Client, dir: &Path) -> Client {
    std::fs::write(dir.join("holdfast-shelf"), "").unwrap();
    let (shelf, index) = (IndexShelf::new(dir), Index::default());
    index.set_shelves(vec![shelf.clone()]);
    let updater = Updater::new(services.store.clone());
    let backlog = Box::pin(updater.build(&shelf, AccountKey::of(&client.account))).await;
    assert_eq!(backlog.unwrap(), 0);
    let mail = MailLayer {
        zone: services.delivery.zone.clone(),
        screening: services.screening.clone(),
        budgets: services.budgets.clone(),
        index,
    };
    let mut indexed = client.clone();
    indexed.jmap = Jmap::new(services.delivery.clone(), mail);
    indexed
}

/// The names of the results. Asserts that there are no others, and that the search has not failed to read a message.
async fn found(client: &Client, ids: &[String], filter: &Value) -> String {
    let response = client.call("Email/query", json!({"filter": filter})).await;
    assert_eq!(response.get("holdfast.invalid:unreadable"), None, "{filter}");
    let results = response["ids"].as_array().unwrap();
    let is_result = |id: &str| results.iter().any(|result| result == id);
    let names = String::from_iter(('a'..).zip(ids).filter(|(_, id)| is_result(id)).map(|(name, _)| name));
    assert_eq!(names.len(), results.len(), "{filter}");
    names
}

fn operator(name: &str, conditions: Value) -> Value {
    json!({"operator": name, "conditions": conditions})
}

#[tokio::test]
async fn the_index_answers_like_the_scan_and_needs_no_body() {
    let faulty = with_faults(node_at_jmap_level(1).await);
    let client = Client::new(&faulty.services, 1).await;
    let ids = import_messages(&client).await;
    for number in ids.len()..INDEX_BATCH_MESSAGES {
        client.import(&format!("Subject: {number}\n\nx\n"), json!({})).await;
    }
    let many_words = (0..20).map(|number| json!({"text": format!("absent{number}")}));
    let many_words = Value::from_iter(many_words.chain([json!({"text": "tea"})]));
    let without_file = operator("NOT", json!([{ATTACHMENT_NAME: "pdf"}]));
    let cases = [
        (json!({ATTACHMENT_NAME: "pdf"}), "a"),
        (json!({ATTACHMENT_NAME: "bucher.pdf"}), "a"),
        (json!({ATTACHMENT_NAME: "scan .tif"}), "c"),
        (json!({ATTACHMENT_NAME: "telescope"}), ""),
        (json!({ATTACHMENT_NAME: "отчет"}), "d"),
        (json!({"from": "иван"}), "d"),
        (json!({"subject": "привет"}), "d"),
        (json!({"text": "привет иван"}), "d"),
        (json!({"text": "muller café"}), "a"),
        (json!({"text": "telescop"}), "ab"),
        (operator("OR", json!([{"from": "olga"}, {"from": "priya"}])), "bc"),
        (operator("OR", json!([{"body": "about"}, {"hasKeyword": "a"}])), "b"),
        (operator("OR", many_words), "b"),
        (operator("AND", json!([{"body": "pdf"}, without_file])), "b"),
    ];
    for (filter, expected) in &cases {
        assert_eq!(found(&client, &ids, filter).await, *expected, "scan: {filter}");
    }
    let dir = tempfile::tempdir().unwrap();
    let indexed = with_index(&faulty.services, &client, dir.path()).await;
    faulty.groups.set_all(Fault::BlobsDamaged { good_reads: 0 });
    for (filter, expected) in &cases {
        assert_eq!(found(&indexed, &ids, filter).await, *expected, "index: {filter}");
    }
}

#[tokio::test]
async fn a_query_says_which_emails_of_a_thread_match() {
    let (_node, client) = start().await;
    let ids = import_messages(&client).await;
    let thread = text(&client.get("Email", &ids[0]).await["threadId"]);
    for (filter, expected) in [
        (json!({IN_THREAD: thread}), "ab"),
        (json!({IN_THREAD: thread, "from": "a.test", "body": "about"}), "b"),
        (json!({IN_THREAD: "unknown"}), ""),
        (operator("NOT", json!([{IN_THREAD: thread}])), "cd"),
    ] {
        assert_eq!(found(&client, &ids, &filter).await, expected, "{filter}");
    }
}

#[tokio::test]
async fn snippets_mark_the_wanted_terms_of_each_alternative() {
    let (_node, client) = start().await;
    let ids = import_messages(&client).await;
    let unwanted = operator("NOT", json!([{"text": "telescope"}]));
    let conditions =
        json!([{"text": "café"}, {"subject": "привет"}, {"body": "pdf"}, {ATTACHMENT_NAME: "tif"}, unwanted]);
    let arguments = json!({"emailIds": ids, "filter": operator("OR", conditions)});
    let response = client.call("SearchSnippet/get", arguments).await;
    let snippets = response["list"].as_array().unwrap().iter();
    assert_eq!(
        Value::from_iter(snippets.map(|snippet| json!([snippet["subject"], snippet["preview"]]))),
        json!([
            ["<mark>Cafe</mark>", null],
            [null, "I have no <mark>pdf</mark> about telescopes"],
            [null, null],
            ["<mark>Привет</mark>", null],
        ])
    );
}

#[tokio::test]
async fn a_damaged_email_is_no_result_of_an_alternative() {
    let faulty = with_faults(node_at_jmap_level(1).await);
    let client = Client::new(&faulty.services, 1).await;
    client.import("Subject: a\n\nhay\n", json!({})).await;
    faulty.damage(&client.account, mail_model::Uid::MIN, 0).await;
    let filter = operator("OR", json!([{"body": "needle"}, {"hasKeyword": "a"}]));
    let response = client.call("Email/query", json!({"filter": filter})).await;
    assert_eq!(response["ids"], json!([]));
    assert_eq!(response["holdfast.invalid:unreadable"], 1);
}

#[tokio::test]
async fn the_conditions_are_unknown_without_their_capability() {
    let (_node, client) = start().await;
    for condition in [ATTACHMENT_NAME, IN_THREAD] {
        let arguments = json!({"accountId": client.account_id(), "filter": {condition: "a"}});
        let body =
            json!({"using": [CORE, "urn:ietf:params:jmap:mail"], "methodCalls": [["Email/query", arguments, "c"]]});
        let response = request(&client, body).await.unwrap();
        assert_eq!(response["methodResponses"][0][1]["type"], "unsupportedFilter");
    }
}
