//! Messages of two accounts, whose mailboxes have the same ids and UIDs.

use mail_model::Rights;

use super::{Fixture, OWNER, READER};
use crate::harness::Client;

/// Each INBOX has one message with the UID 1.
async fn with_two_inboxes() -> Fixture {
    let mut fixture = Fixture::sharing(Rights::PRESET_WRITE).await;
    fixture.owner.append("INBOX (\\Flagged word)", b"\r\nowner's").await;
    fixture.reader.append("INBOX", b"\r\nreader's").await;
    fixture
}

async fn texts(client: &mut Client, mailbox: &str) -> Vec<String> {
    client.command(&format!("EXAMINE {mailbox}")).await;
    let lines = client.command("FETCH 1:* BODY[TEXT]").await;
    let texts = lines.iter().filter_map(|line| line.strip_suffix("'s)"));
    texts.map(str::to_owned).collect()
}

#[tokio::test]
async fn move_from_a_shared_inbox_leaves_the_readers_own_messages() {
    let mut fixture = with_two_inboxes().await;
    fixture.read("SELECT ~/INBOX").await;
    let script = r#"C: a UID MOVE 1 Trash
        S: * OK [COPYUID … 1 1] …
        S: * 1 EXPUNGE
        S: a OK …
        C: b UID MOVE 1 Trash
        S: b OK …"#;
    fixture.run(script).await;
    assert_eq!(texts(&mut fixture.reader, "INBOX").await, ["reader"]);
    assert_eq!(texts(&mut fixture.reader, "Trash").await, ["owner"]);
    assert!(fixture.read("FETCH 1 FLAGS").await[0].contains("\\Flagged word"));
    for mailbox in ["INBOX", "Trash"] {
        assert_eq!(texts(&mut fixture.owner, mailbox).await, [""; 0]);
    }
    for address in [OWNER, READER] {
        let report = fixture.account(address).await.check().await.unwrap();
        assert!(report.findings.is_empty(), "{:?}", report.findings);
    }
}

#[tokio::test]
async fn copy_and_append_reach_the_named_account() {
    let mut fixture = with_two_inboxes().await;
    fixture.read("SELECT INBOX").await;
    let script = r#"C: a COPY 1 ~/INBOX
        S: a OK [COPYUID … 1 2] …
        C+ b APPEND ~/INBOX|\r\nnew's
        S: b OK [APPENDUID … 3] …
        C: c STATUS ~/INBOX (RECENT)
        S: * STATUS ~/INBOX (RECENT 0)
        S: c OK …"#;
    fixture.run(script).await;
    assert_eq!(texts(&mut fixture.owner, "INBOX").await, ["owner", "reader", "new"]);
    assert_eq!(texts(&mut fixture.reader, "INBOX").await, ["reader"]);
}

#[tokio::test]
async fn move_into_a_full_account_fails_and_keeps_the_message() {
    let mut fixture = with_two_inboxes().await;
    fixture.account(READER).await.set_quota(Some(12)).await.unwrap();
    fixture.read("SELECT ~/INBOX").await;
    fixture.run("C: a MOVE 1 Archive\nS: a NO [OVERQUOTA] …").await;
    assert_eq!(texts(&mut fixture.owner, "INBOX").await, ["owner"]);
}

#[tokio::test]
async fn mailbox_commands_do_not_confuse_accounts() {
    let mut fixture = with_two_inboxes().await;
    fixture.prepare(&["CREATE a"]).await;
    fixture.read("CREATE a").await;
    fixture.read("SELECT a").await;
    let script = "C: a RENAME ~/a b
        S: a NO [CANNOT] a mailbox stays in its account…
        C: b DELETE ~/a
        S: b OK …
        C: c CHECK
        S: c OK …";
    fixture.run(script).await;
}

#[tokio::test]
async fn binary_does_not_resume_in_a_message_of_another_account() {
    let mut fixture = Fixture::sharing(Rights::PRESET_READ).await;
    let message = |text: &str| format!("Content-Transfer-Encoding: base64\r\n\r\n{}", text.repeat(20_000));
    // The two have the same length, and decode to different lengths.
    fixture.owner.append("INBOX", message("YWJj\r\n").as_bytes()).await;
    fixture.reader.append("INBOX", message("YQ\r\n\r\n").as_bytes()).await;
    fixture.read("EXAMINE INBOX").await;
    fixture.read("FETCH 1 BINARY.SIZE[1]").await;
    fixture.read("EXAMINE ~/INBOX").await;
    assert_eq!(
        fixture.read("FETCH 1 BINARY.SIZE[1]").await,
        ["* 1 FETCH (BINARY.SIZE[1] 60000)"]
    );
}

#[tokio::test]
async fn multisearch_covers_other_accounts_only_if_asked() {
    let mut fixture = with_two_inboxes().await;
    fixture.read("SELECT ~/INBOX").await;
    for (sources, own, shared) in [
        ("personal inboxes", 1, 0),
        ("selected", 0, 1),
        ("selected mailboxes INBOX", 1, 1),
        ("subtree #shared", 0, 1),
    ] {
        let lines = fixture.read(&format!("ESEARCH IN ({sources}) ALL")).await;
        let found_shared = lines.iter().filter(|line| line.contains("#shared")).count();
        assert_eq!(
            (lines.len() - found_shared, found_shared),
            (own, shared),
            "{sources}: {lines:?}"
        );
    }
}
