//! NOTIFY for the mailboxes of other accounts (RFC 5465).

use mail_model::Rights;

use super::{Fixture, OWNER, READER, log_in};

#[tokio::test]
async fn granted_and_revoked_folders_are_reported_as_created_and_deleted() {
    let mut fixture = Fixture::new().await;
    fixture.read("NOTIFY SET (subtree #shared (MailboxName))").await;
    fixture.prepare(&["SETACL Sent user2 lr"]).await;
    let script = r#"S: * LIST (\HasNoChildren \Subscribed) "/" ~/Sent
        2C: a DELETEACL Sent user2
        2S: a OK …
        S: * LIST (\NonExistent) "/" ~/Sent"#;
    fixture.run(script).await;
}

#[tokio::test]
async fn new_messages_are_reported_under_the_name_of_their_account() {
    let mut fixture = Fixture::sharing(Rights::PRESET_READ).await;
    fixture.read("SELECT INBOX").await;
    fixture
        .read("NOTIFY SET (mailboxes ~/INBOX (MessageNew MessageExpunge))")
        .await;
    fixture
        .prepare(&["APPEND Sent {1+}\r\nx", "APPEND INBOX {1+}\r\nx"])
        .await;
    fixture.run("S: * STATUS ~/INBOX (MESSAGES 1 UIDNEXT 2)").await;
    fixture.end_share().await;
    fixture.prepare(&["APPEND INBOX {1+}\r\nx"]).await;
    fixture.run("C: a NOOP\nS: a OK …").await;
}

#[tokio::test]
async fn filter_for_subscribed_folders_follows_the_readers_subscriptions() {
    let mut fixture = Fixture::sharing(Rights::PRESET_READ).await;
    fixture
        .read("NOTIFY SET (subscribed (MessageNew MessageExpunge SubscriptionChange))")
        .await;
    let mut other = log_in(&fixture.node.services, READER).await;
    other.command(&format!("UNSUBSCRIBE #shared/{OWNER}/Sent")).await;
    fixture.run(r#"S: * LIST (\HasNoChildren) "/" ~/Sent"#).await;
    fixture
        .prepare(&["APPEND Sent {1+}\r\nx", "APPEND INBOX {1+}\r\nx"])
        .await;
    fixture
        .run("S: * STATUS ~/INBOX (MESSAGES 1 UIDNEXT 2)\nC: a NOOP\nS: a OK …")
        .await;
}

#[tokio::test]
async fn personal_filter_leaves_out_other_accounts() {
    let mut fixture = Fixture::sharing(Rights::PRESET_READ).await;
    let events = "(MessageNew MessageExpunge)";
    let command = format!("NOTIFY SET (personal {events}) (inboxes {events}) (mailboxes ~/Sent {events})");
    fixture.read(&command).await;
    fixture
        .prepare(&["APPEND INBOX {1+}\r\nx", "APPEND Sent {1+}\r\nx"])
        .await;
    fixture.run("S: * STATUS ~/Sent …\nC: a NOOP\nS: a OK …").await;
}

#[tokio::test]
async fn rfc5465_3_1_folder_that_can_be_listed_but_not_read_has_no_access() {
    let mut fixture = Fixture::new().await;
    fixture
        .prepare(&["SETACL Sent user2 l", "SETACL Drafts user2 lr"])
        .await;
    let script = r#"C: a NOTIFY SET (subtree ~ (MessageNew MessageExpunge))
        S: * LIST (\HasNoChildren \NoAccess) "/" ~/Sent
        S: a OK …
        C: b NOTIFY SET (subtree ~ (MailboxName))
        S: b OK …"#;
    fixture.run(script).await;
}
