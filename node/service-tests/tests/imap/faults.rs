//! The replies when a group cannot be reached, or an outcome is uncertain (DESIGN P1, P6).

use std::time::Duration;

use mail_model::{MailboxName, Uid};
use mailstore::front::Freshness;
use node_testing::faults::{Fault, FaultyNode, faulty_node};

use super::harness::{Client, assert_store_consistent, client_at_highest_level};

/// A client at a node with fault injection, with two messages in its INBOX.
async fn faulty_node_and_client() -> (FaultyNode, Client) {
    let faulty = faulty_node(1).await;
    let mut client = Client::selected(&faulty.services).await;
    client.append("INBOX", b"Subject: 1\r\n\r\none\r\n").await;
    let large = format!("Subject: 2\r\n\r\n{}", "x".repeat(1 << 20));
    client.append("INBOX", large.as_bytes()).await;
    client.command("NOOP").await;
    (faulty, client)
}

#[tokio::test]
async fn p6_failure_without_effect_gets_no() {
    let (faulty, mut client) = faulty_node_and_client().await;
    faulty.groups.set_all(Fault::NotDone);
    client
        .run(
            r#"C: a STORE 1 +FLAGS (\Deleted)
               S: a NO [UNAVAILABLE] …
               C: b COPY 1 Archive
               S: b NO [UNAVAILABLE] …
               C: c MOVE 1 Archive
               S: c NO [UNAVAILABLE] …
               C: d CREATE new
               S: d NO [UNAVAILABLE] …
               C+ e APPEND INBOX|Subject: 3\r\n\r\n
               S: e NO [UNAVAILABLE] …
               C: f FETCH 1 BODY[TEXT]
               S: * 1 FETCH (BODY[TEXT] {5}
               S: one
               S: )
               S: f NO [UNAVAILABLE] …"#,
        )
        .await;
    faulty.groups.clear_faults();
    client
        .run(
            r#"C: g FETCH 1:* FLAGS
               S: * 1 FETCH (FLAGS (\Recent))
               S: * 2 FETCH (FLAGS (\Recent))
               S: g OK that is all
               C: h STORE 1 +FLAGS (\Deleted)
               S: * 1 FETCH (FLAGS (\Deleted \Recent))
               S: h OK stored"#,
        )
        .await;
    assert_store_consistent(&faulty.node).await;
}

#[tokio::test]
async fn p6_uncertain_outcome_gets_bye_and_no_tagged_reply() {
    for command in [
        r"STORE 1 +FLAGS (\Seen)",
        "COPY 1 Archive",
        "MOVE 1 Archive",
        "CREATE new",
        "SUBSCRIBE Sent",
        "FETCH 1 RFC822.TEXT",
    ] {
        let (faulty, mut client) = faulty_node_and_client().await;
        faulty.groups.set_all(Fault::LostAnswer);
        client.send(format!("a {command}\r\nb NOOP\r\n").as_bytes()).await;
        let mut lines = Vec::new();
        while let Some(line) = client.line().await {
            lines.push(line);
        }
        let bye = lines.last().expect("a line");
        assert!(bye.starts_with("* BYE [UNAVAILABLE] "), "{command}: {lines:?}");
        assert!(
            !lines
                .iter()
                .any(|line| line.starts_with("a ") || line.starts_with("b ")),
            "{command}: {lines:?}"
        );
        assert_store_consistent(&faulty.node).await;
    }
}

#[tokio::test]
async fn p6_uncertain_upload_never_becomes_a_message() {
    let (faulty, mut client) = faulty_node_and_client().await;
    faulty.groups.set_all(Fault::LostAnswer);
    let large = vec![b'x'; 700_000];
    let answer = client.append("INBOX", &large).await;
    assert!(answer.starts_with("tag NO [UNAVAILABLE] "), "{answer}");
    faulty.groups.clear_faults();
    client
        .run("C: a STATUS INBOX (MESSAGES)\nS: * STATUS INBOX (MESSAGES 2)\nS: a OK …")
        .await;
    assert_store_consistent(&faulty.node).await;
}

#[tokio::test]
async fn p6_multiappend_is_atomic_under_uncertain_outcomes() {
    let (faulty, mut client) = faulty_node_and_client().await;
    // The upload of the first message is uncertain, but it certainly has not become a message.
    faulty.groups.set_all(Fault::LostAnswer);
    client
        .run("C: a APPEND INBOX {5}\nS: + go on\nC: 12345 {5}\nS: + go on\nC: 12345\nS: a NO [UNAVAILABLE] …")
        .await;
    faulty.groups.clear_faults();
    client
        .run("C: b STATUS INBOX (MESSAGES)\nS: * STATUS INBOX (MESSAGES 2)\nS: b OK …")
        .await;
    // Now the entry that turns the uploads into messages is uncertain.
    let before = faulty.groups.total().applied;
    client
        .run("C: c APPEND INBOX {5}\nS: + go on\nC: 12345 {5}\nS: + go on\nC= 123")
        .await;
    while faulty.groups.total().applied == before {
        tokio::task::yield_now().await;
    }
    faulty.groups.set_all(Fault::LostAnswer);
    client.send(b"45\r\n").await;
    let mut lines = Vec::new();
    while let Some(line) = client.line().await {
        lines.push(line);
    }
    let bye = lines.last().expect("a line");
    assert!(bye.starts_with("* BYE [UNAVAILABLE] "), "{lines:?}");
    assert!(!lines.iter().any(|line| line.starts_with("c ")), "{lines:?}");
    faulty.groups.clear_faults();
    let mut client = Client::logged_in(&faulty.node.services).await;
    client
        .run("C: d STATUS INBOX (MESSAGES)\nS: * STATUS INBOX (MESSAGES 4)\nS: d OK …")
        .await;
    assert_store_consistent(&faulty.node).await;
}

#[tokio::test]
async fn p1_ok_waits_for_the_group() {
    let (faulty, mut client) = faulty_node_and_client().await;
    for command in [
        "STORE 1 +FLAGS.SILENT (\\Flagged)",
        "UID COPY 1 Archive",
        "CREATE new",
        "UID EXPUNGE 1",
    ] {
        if command.contains("EXPUNGE") {
            client.command("STORE 1 +FLAGS.SILENT (\\Deleted)").await;
        }
        let before = faulty.groups.total().held;
        faulty.groups.set_all(Fault::Held);
        client.send(format!("tag {command}\r\n").as_bytes()).await;
        while faulty.groups.total().held == before {
            tokio::task::yield_now().await;
        }
        // All other tasks have run many times, and the session still has not replied.
        let early_reply = tokio::time::timeout(Duration::from_millis(50), client.line()).await;
        assert!(early_reply.is_err(), "{command}: {early_reply:?}");
        faulty.groups.clear_faults();
        faulty.groups.release_one();
        loop {
            let line = client.line().await.expect("an answer");
            if line.starts_with("tag ") {
                assert!(line.starts_with("tag OK"), "{line}");
                break;
            }
        }
    }
    assert_store_consistent(&faulty.node).await;
}

#[tokio::test]
async fn failed_read_gets_a_temporary_error() {
    let (faulty, mut client) = faulty_node_and_client().await;
    faulty.groups.set_all(Fault::Unreadable);
    client
        .run(
            "C: a NOOP
             S: a NO [UNAVAILABLE] …
             C: b FETCH 1 UID
             S: * 1 FETCH (UID 1)
             S: b OK that is all
             C: c FETCH 1 RFC822.SIZE
             S: c NO [UNAVAILABLE] …
             C: d LIST \"\" *
             S: d NO [UNAVAILABLE] …
             C: e SELECT INBOX
             S: e NO [UNAVAILABLE] …",
        )
        .await;
    faulty.groups.clear_faults();
    client.command("SELECT INBOX").await;
}

#[tokio::test]
async fn idle_retries_updates_that_could_not_be_read() {
    let (faulty, mut idler) = faulty_node_and_client().await;
    let mut other = Client::selected(&faulty.node.services).await;
    idler.run("C: a IDLE\nS: + idling").await;
    faulty.groups.set_all(Fault::Unreadable);
    let before = faulty.groups.total().refused_reads;
    other.command("STORE 1 +FLAGS (\\Flagged)").await;
    while faulty.groups.total().refused_reads == before {
        tokio::task::yield_now().await;
    }
    faulty.groups.clear_faults();
    idler
        .run("S: * 1 FETCH (FLAGS (\\Flagged \\Recent))\nC: DONE\nS: a OK no longer idle")
        .await;
}

#[tokio::test]
async fn m11_permanently_removed_message_gets_expungeissued() {
    let (faulty, mut client) = faulty_node_and_client().await;
    faulty.groups.set_all(Fault::BlobsGone { good_reads: 0 });
    client
        .run(
            "C: a FETCH 1:2 (UID BODY.PEEK[])
             S: a NO [EXPUNGEISSUED] some of the messages were expunged
             C: b FETCH 1:2 (UID RFC822.SIZE)
             S: * 1 FETCH (UID 1 RFC822.SIZE 19)
             S: * 2 FETCH (UID 2 RFC822.SIZE 1048590)
             S: b OK that is all",
        )
        .await;
}

#[tokio::test]
async fn damaged_message_is_not_reported_expunged_and_blocks_no_other() {
    let (faulty, mut client) = faulty_node_and_client().await;
    faulty.groups.set_all(Fault::BlobsDamaged { good_reads: 0 });
    client
        .run(
            "C: a FETCH 1:2 BODY.PEEK[]
             S: * NO [CORRUPTION] the message with UID 1 is damaged and cannot be read
             S: * NO [CORRUPTION] the message with UID 2 is damaged and cannot be read
             S: a NO [CORRUPTION] some of the messages are damaged, …",
        )
        .await;
    faulty.groups.set_all(Fault::BlobsDamaged { good_reads: 1 });
    client
        .run(
            "C: b FETCH 1:2 (UID BODY.PEEK[HEADER])
             S: * 1 FETCH (UID 1 BODY[HEADER] {14}
             S: Subject: 1
             S:
             S: )
             S: * NO [CORRUPTION] the message with UID 2 …
             S: b NO [CORRUPTION] some of the messages are damaged, …",
        )
        .await;
}

#[tokio::test]
async fn a_literal_that_cannot_be_finished_ends_the_session() {
    let (faulty, mut client) = faulty_node_and_client().await;
    // All five pieces pass the check before the literal, and are missing when they are read again.
    faulty.groups.set_all(Fault::BlobsGone { good_reads: 5 });
    client
        .run("C: a FETCH 2 BODY.PEEK[]\nS: * 2 FETCH (BODY[] {1048590}")
        .await;
    let mut rest = Vec::new();
    while let Some(line) = client.line().await {
        rest.extend(line.into_bytes());
    }
    let text = String::from_utf8(rest).unwrap();
    assert!(
        text.len() < 1_048_590 && !text.contains("a OK") && !text.contains("BYE"),
        "{} octets",
        text.len()
    );
}

#[tokio::test]
async fn silent_store_reverted_by_another_client_is_reported() {
    let (faulty, mut client) = faulty_node_and_client().await;
    let mut other = Client::selected(&faulty.node.services).await;
    // The session cannot read the result, so its view never has the flag.
    faulty.groups.set_all(Fault::Unreadable);
    client.run("C: a STORE 1 +FLAGS.SILENT (\\Seen)\nS: a OK stored").await;
    other.command(r"STORE 1 -FLAGS (\Seen)").await;
    faulty.groups.clear_faults();
    client
        .run("C: b NOOP\nS: * 1 FETCH (FLAGS (\\Recent))\nS: b OK done\nC: c NOOP\nS: c OK done")
        .await;
}

#[tokio::test]
async fn copy_by_number_rejects_expunged_message_before_feed_reports_it() {
    let (_nodes, cluster, account, mut client) = client_at_highest_level().await;
    client.append("INBOX", b"Subject: 1\r\n\r\n").await;
    client.append("INBOX", b"Subject: 2\r\n\r\n").await;
    client.command("SELECT INBOX").await;
    let inbox = account.mailbox(MailboxName::inbox(), Freshness::Latest).await.unwrap();
    // Without `\Deleted` this entry does nothing yet.
    account.expunge(inbox.info.id, &[Uid::MIN]).await.unwrap();
    let (groups, group) = (cluster.groups.inner(), account.group());
    let expunge = groups.replica(group, |replica| replica.log.last().cloned());
    client.command(r"STORE 1 +FLAGS (\Deleted)").await;
    // An entry that is applied directly to the replica does not reach any feed.
    groups.replica(group, |replica| replica.apply_entries(expunge));
    let answer = client.answer("COPY 1:2 Archive").await;
    assert!(
        answer.last().unwrap().starts_with("tag NO [EXPUNGEISSUED]"),
        "{answer:?}"
    );
    let status = client.command("STATUS Archive (MESSAGES)").await;
    assert_eq!(status[0], "* STATUS Archive (MESSAGES 0)");
}

#[tokio::test]
async fn updates_during_a_failed_uid_copy_include_the_uid() {
    let (faulty, mut client) = faulty_node_and_client().await;
    let mut other = Client::selected(&faulty.node.services).await;
    other.command(r"STORE 2 +FLAGS (\Seen)").await;
    faulty.groups.set_all(Fault::NotDone);
    client
        .run(
            r"C: a UID COPY 1 Archive
              S: * 2 FETCH (UID 2 FLAGS (\Seen \Recent))
              S: a NO [UNAVAILABLE] …",
        )
        .await;
}
