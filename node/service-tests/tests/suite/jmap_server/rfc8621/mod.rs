//! RFC 8621: mail.
//!
//! | sections without a test here | why |
//! |---|---|
//! | 1.5 | push is tested with RFC 8620 7 |
//! | 2, `isSubscribed` for each user | `sharing` has it |
//! | 3, merging threads | threads never merge |
//! | 4.1.2 to 4.1.4, the constraints of 4.6 | the tests of `jmap-email` have them |
//! | 4.7, a successful copy | `sharing` has it |
//! | 4.8, `alreadyExists` and repaired messages | duplicates are allowed, and no message is changed |
//! | 2.5 (children first), 6 (`email`, `htmlSignature`), 9 | these MUSTs bind clients |

mod capabilities;
mod email_get;
mod email_import;
mod email_parse;
mod email_query;
mod email_query_changes;
mod email_set;
mod identity;
mod imap_copies;
mod mailbox;
mod mailbox_query;
mod mailbox_set;
mod restored;
mod snippet;
mod submission;
mod submission_held;
mod submission_once;
mod submission_partial;
mod submission_refused;
mod submission_scheduled;
mod thread;
mod vacation;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use cluster_directory::LoginChange;
use cluster_directory::testing::update_account;
use jmap_server::SubmissionWorker;
use mailstore::query::OutboundEntry;
use node_base::worker::Worker;
use node_testing::{TestNode, TestServices};
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, text};

/// A message with a text, a file, and an attached message that has a file too.
const NESTED: &str = "From: ann@a.test\nSubject: outer\nContent-Type: multipart/mixed; boundary=o\n\n\
    --o\nContent-Type: text/plain; charset=utf-8\n\nGr\u{fc}\u{df}e\n\
    --o\nContent-Type: application/pdf; name=a.pdf\nContent-Transfer-Encoding: base64\n\nb3V0ZXIgZmlsZQ==\n\
    --o\nContent-Type: message/rfc822\n\n\
    From: bob@b.test\nSubject: inner\nContent-Type: multipart/mixed; boundary=i\n\n\
    --i\n\ninner text\n\
    --i\nContent-Type: application/zip\nContent-Transfer-Encoding: base64\n\naW5uZXIgZmlsZQ==\n--i--\n\
    --o--\n";

/// The strings of an array, in order.
#[track_caller]
fn strings(list: &Value) -> Vec<String> {
    let items = list.as_array().unwrap_or_else(|| panic!("{list} is not an array"));
    items.iter().map(text).collect()
}

/// Asserts that an array has these strings, in any order.
#[track_caller]
fn assert_set(list: &Value, expected: &[&str]) {
    let found = strings(list);
    assert_eq!(found.len(), expected.len(), "{list} against {expected:?}");
    let found = BTreeSet::from_iter(found.iter().map(String::as_str));
    assert_eq!(found, BTreeSet::from_iter(expected.iter().copied()));
}

/// Asserts that `object` has all properties of `expected`.
#[track_caller]
fn assert_has(object: &Value, expected: Value) {
    let Value::Object(expected) = expected else {
        panic!("{expected} is not an object")
    };
    for (name, value) in expected {
        assert_eq!(object.get(&name), Some(&value), "{name} of {object}");
    }
}

#[track_caller]
fn assert_invalid(error: &Value, properties: &[&str]) {
    assert_eq!(error["type"], "invalidProperties", "{error}");
    assert_set(&error["properties"], properties);
}

/// A time in seconds since 1970, as a `UTCDate`.
fn utc(seconds: i64) -> String {
    jiff::Timestamp::from_second(seconds).unwrap().to_string()
}

fn now_seconds() -> i64 {
    jiff::Timestamp::now().as_second()
}

/// An envelope from user 1.
fn envelope(recipients: &[&str], parameters: Value) -> Value {
    let recipients = Value::from_iter(recipients.iter().map(|email| json!({"email": email})));
    let mut envelope = json!({"mailFrom": {"email": "user1@demo.test"}, "rcptTo": recipients});
    envelope["mailFrom"]["parameters"] = parameters;
    envelope
}

/// The rows of all queues for other sites.
async fn queued(services: &TestServices) -> Vec<OutboundEntry> {
    let mut entries = Vec::new();
    for group in services.store.outbound_groups() {
        let queue = services.store.outbound(group);
        queue.catch_up().await.unwrap();
        entries.extend(queue.page(None).await.unwrap());
    }
    entries
}

/// Lets the worker try every unfinished submission of the client's group. The group refuses those that are not due.
async fn run_worker(services: &Arc<TestServices>, client: &Client) {
    let worker = SubmissionWorker(services.delivery.clone());
    worker.send_due(client.user.group, u64::MAX).await.unwrap();
}

/// Runs a worker until the inbox of `recipient` has a message, and returns its source.
async fn first_arrival(recipient: &Client, worker: impl Worker) -> String {
    let arrival = async {
        loop {
            match recipient.inbox_sources().await.pop() {
                Some(source) => return source,
                None => tokio::task::yield_now().await,
            }
        }
    };
    tokio::select! {
        source = tokio::time::timeout(Duration::from_mins(2), arrival) => source.expect("a message arrives"),
        () = worker.work() => panic!("the worker has ended"),
    }
}

async fn set_locked(node: &TestNode, client: &Client, is_locked: bool) {
    let change = update_account(client.user.account, &[LoginChange::Locked(is_locked)]);
    node.services.directory.change(change).await.unwrap();
}

impl Client {
    /// The error for an object that cannot be created.
    async fn creation_error(&self, kind: &str, object: Value) -> Value {
        let response = self
            .call(&format!("{kind}/set"), json!({"create": {"new": object}}))
            .await;
        assert!(response["created"].is_null(), "{response}");
        response["notCreated"]["new"].clone()
    }

    /// The error for a patch that is refused.
    async fn update_error(&self, kind: &str, id: &str, patch: Value) -> Value {
        let response = self.call(&format!("{kind}/set"), json!({"update": {id: patch}})).await;
        assert!(response["updated"].is_null(), "{response}");
        response["notUpdated"][id].clone()
    }

    /// Destroys an object. Returns the type of the error, or `null`.
    async fn try_destroy(&self, kind: &str, id: &str) -> Value {
        let response = self.call(&format!("{kind}/set"), json!({"destroy": [id]})).await;
        response["notDestroyed"][id]["type"].clone()
    }

    /// The ids that a query finds.
    async fn found(&self, kind: &str, arguments: Value) -> Value {
        self.call(&format!("{kind}/query"), arguments).await["ids"].clone()
    }

    async fn changes_since(&self, kind: &str, state: &str) -> Value {
        self.call(&format!("{kind}/changes"), json!({"sinceState": state}))
            .await
    }

    async fn new_mailbox(&self, name: &str, parent: Option<&str>) -> String {
        self.create("Mailbox", json!({"name": name, "parentId": parent})).await
    }

    /// `totalEmails`, `unreadEmails`, `totalThreads` and `unreadThreads`.
    async fn counts_of(&self, mailbox: &str) -> [u64; 4] {
        let mailbox = self.get("Mailbox", mailbox).await;
        ["totalEmails", "unreadEmails", "totalThreads", "unreadThreads"].map(|name| mailbox[name].as_u64().unwrap())
    }

    /// Imports a message of the thread `topic`, which has arrived at this second.
    async fn post(&self, topic: &str, second: i64, mut properties: Value) -> String {
        let message =
            format!("Message-ID: <{topic}.{second}@a.test>\nReferences: <{topic}@a.test>\nSubject: {topic}\n\ntext\n");
        properties["receivedAt"] = utc(second).into();
        self.import(&message, properties).await
    }

    /// The source of each message in the inbox.
    async fn inbox_sources(&self) -> Vec<String> {
        let (inbox, mut sources) = (self.mailbox("inbox").await, Vec::new());
        for id in strings(&self.found("Email", json!({"filter": {"inMailbox": inbox}})).await) {
            let blob = text(&self.get("Email", &id).await["blobId"]);
            sources.push(String::from_utf8(self.download(&blob).await.unwrap()).unwrap());
        }
        sources
    }

    /// The id of the identity for the primary address.
    async fn own_identity(&self) -> String {
        text(&self.call("Identity/get", json!({})).await["list"][0]["id"])
    }

    /// An Email object for a draft to these addresses.
    async fn draft_object(&self, to: &[&str]) -> Value {
        json!({
            "mailboxIds": {self.mailbox("drafts").await: true},
            "keywords": {"$draft": true},
            "from": [{"email": self.user.address.to_string()}],
            "to": Value::from_iter(to.iter().map(|email| json!({"email": email}))),
            "subject": "Lunch",
            "textBody": [{"partId": "1"}],
            "bodyValues": {"1": {"value": "At 1 o'clock?"}},
        })
    }

    async fn new_draft(&self, to: &[&str]) -> String {
        self.create("Email", self.draft_object(to).await).await
    }

    /// An `EmailSubmission` object. `envelope` may be `null`.
    async fn submission_of(&self, email: &str, envelope: Value) -> Value {
        let mut object = json!({"identityId": self.own_identity().await, "emailId": email});
        object["envelope"] = envelope;
        object
    }

    /// Submits an email, and returns the id of the submission.
    async fn submit_email(&self, email: &str, envelope: Value) -> String {
        self.create("EmailSubmission", self.submission_of(email, envelope).await)
            .await
    }

    /// Submits a new draft for a minute from now. Returns the ids of the email and of the submission.
    async fn schedule_draft(&self, to: &[&str]) -> (String, String) {
        let email = self.new_draft(to).await;
        let submission = self.submit_email(&email, envelope(to, json!({"HOLDFOR": "60"}))).await;
        (email, submission)
    }
}
