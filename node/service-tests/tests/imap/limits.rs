//! Timeouts and limits of a session, and how it ends.

use std::time::Duration;

use imap_wire::limits::{AUTOLOGOUT_TIMEOUT, AUTOLOGOUT_TIMEOUT_BEFORE_LOGIN};
use net::budget::limits::UPLOAD_LAG_MAX;
use net::peer::Peer;
use node_testing::{node_with_accounts, transcript};
use tokio::time::Instant;

use super::harness::{Client, assert_store_consistent, node_and_client};

/// A session's future is as large as its largest step, so large steps are boxed.
#[tokio::test]
async fn session_future_takes_three_kibibytes_plus_its_connection() {
    let node = node_with_accounts(1).await;
    let (_client, connection) = transcript::pair(Peer::Local, None);
    let bytes = size_of_val(&imap_server::serve(connection, super::harness::context(&node.services)));
    assert!(bytes <= 3 << 10, "{bytes}");
}

#[tokio::test]
async fn silent_client_times_out_before_and_after_login() {
    let node = node_with_accounts(1).await;
    let mut quiet = Client::connect(&node.services);
    quiet.run("S: * OK …").await;
    let mut user = Client::logged_in(&node.services).await;
    tokio::time::pause();
    let start = Instant::now();
    let bye = quiet.line_with_timeout(AUTOLOGOUT_TIMEOUT).await;
    assert_eq!(bye.as_deref(), Some("* BYE no command for too long"));
    assert!(start.elapsed() >= AUTOLOGOUT_TIMEOUT_BEFORE_LOGIN - Duration::from_secs(1));
    let bye = user.line_with_timeout(2 * AUTOLOGOUT_TIMEOUT).await;
    assert_eq!(bye.as_deref(), Some("* BYE no command for too long"));
    assert!(start.elapsed() >= AUTOLOGOUT_TIMEOUT - Duration::from_secs(1));
}

#[tokio::test]
async fn idle_session_is_kept_alive_while_its_client_is_connected() {
    let (_node, mut client) = node_and_client().await;
    client.run("C: a IDLE\nS: + idling").await;
    tokio::time::pause();
    let start = Instant::now();
    while start.elapsed() < 2 * AUTOLOGOUT_TIMEOUT {
        let line = client.line_with_timeout(AUTOLOGOUT_TIMEOUT).await;
        assert_eq!(line.as_deref(), Some("* OK still here"));
    }
    tokio::time::resume();
    client.run("C: DONE\nS: a OK no longer idle").await;
}

#[tokio::test]
async fn stopping_node_sends_bye() {
    let node = node_with_accounts(1).await;
    let mut quiet = Client::connect(&node.services);
    quiet.run("S: * OK …").await;
    let mut idler = Client::selected(&node.services).await;
    idler.run("C: a IDLE\nS: + idling").await;
    let mut appender = Client::selected(&node.services).await;
    appender
        .run("C: a APPEND INBOX {100}\nS: + go on\nC= half a message")
        .await;
    node.stop.send_replace(true);
    for client in [&mut quiet, &mut idler, &mut appender] {
        client
            .run("S: * BYE [UNAVAILABLE] the server shuts down\nS! closed")
            .await;
    }
}

#[tokio::test]
async fn client_disconnect_leaves_no_data_behind() {
    let (node, mut client) = node_and_client().await;
    client.run("C: a APPEND INBOX {1000000+}\nC= Subject: half").await;
    drop(client);
    let mut client = Client::logged_in(&node.services).await;
    client
        .run("C: a STATUS INBOX (MESSAGES)\nS: * STATUS INBOX (MESSAGES 0)\nS: a OK …")
        .await;
    assert_store_consistent(&node).await;
}

#[tokio::test]
async fn client_that_does_not_read_blocks_no_other_client() {
    let node = node_with_accounts(1).await;
    let mut stalled_client = Client::selected(&node.services).await;
    let message = format!("Subject: 1\r\n\r\n{}", "x".repeat(200_000));
    stalled_client.append("INBOX", message.as_bytes()).await;
    // The response exceeds the stream's buffer, so the session blocks inside the literal.
    stalled_client
        .send(b"a FETCH 1 BODY.PEEK[]\r\nb FETCH 1 BODY.PEEK[]\r\n")
        .await;
    let mut other = Client::selected(&node.services).await;
    other.command("STORE 1 +FLAGS (\\Seen)").await;
    assert_eq!(other.fetch_literal(1, "BODY.PEEK[]").await.len(), message.len());
    other.command("LOGOUT").await;
    // Once the stalled client reads, it gets the whole response.
    for tag in ["a", "b"] {
        assert_eq!(
            stalled_client.line().await.as_deref(),
            Some("* 1 FETCH (BODY[] {200014}")
        );
        assert_eq!(stalled_client.octets(message.len()).await, message.as_bytes());
        assert_eq!(stalled_client.line().await.as_deref(), Some(")"));
        let end = stalled_client.line().await.unwrap();
        let end = if end.starts_with("* 1 FETCH (FLAGS") {
            stalled_client.line().await.unwrap()
        } else {
            end
        };
        assert_eq!(end, format!("{tag} OK that is all"));
    }
}

#[tokio::test]
async fn client_that_never_reads_is_disconnected() {
    let (node, mut stalled_client) = node_and_client().await;
    let message = format!("Subject: 1\r\n\r\n{}", "x".repeat(200_000));
    stalled_client.append("INBOX", message.as_bytes()).await;
    stalled_client.send(b"a FETCH 1 BODY.PEEK[]\r\n").await;
    assert_eq!(
        stalled_client.line().await.as_deref(),
        Some("* 1 FETCH (BODY[] {200014}")
    );
    tokio::time::pause();
    tokio::time::sleep(2 * imap_server::limits::WRITE_TIMEOUT).await;
    tokio::time::resume();
    // The client gets only the bytes that the stream had buffered.
    let mut buffered = 0;
    while let Some(line) = stalled_client.line().await {
        buffered += line.len() + 2;
    }
    assert!(buffered < message.len(), "{buffered} octets");
    assert_store_consistent(&node).await;
}

#[tokio::test]
async fn message_that_arrives_too_slowly_ends_the_session() {
    let (node, mut slow) = node_and_client().await;
    slow.run("C: a APPEND INBOX {1000000}\nS: + go on").await;
    tokio::time::pause();
    let start = Instant::now();
    // Often enough to avoid the idle timeout.
    while slow.try_send(b"x").await.is_ok() && start.elapsed() < 2 * UPLOAD_LAG_MAX {
        tokio::time::sleep(Duration::from_mins(1)).await;
    }
    let bye = slow.line().await;
    assert_eq!(bye.as_deref(), Some("* BYE the message arrives too slowly"));
    let elapsed = start.elapsed();
    assert!(
        elapsed >= UPLOAD_LAG_MAX && elapsed < UPLOAD_LAG_MAX + Duration::from_mins(2),
        "{elapsed:?}"
    );
    tokio::time::resume();
    let mut client = Client::logged_in(&node.services).await;
    client
        .run("C: a STATUS INBOX (MESSAGES)\nS: * STATUS INBOX (MESSAGES 0)\nS: a OK …")
        .await;
    assert_store_consistent(&node).await;
}

#[tokio::test]
async fn client_that_reads_an_octet_a_second_is_disconnected() {
    let (node, mut slow) = node_and_client().await;
    let message = format!("Subject: 1\r\n\r\n{}", "x".repeat(200_000));
    slow.append("INBOX", message.as_bytes()).await;
    slow.send(b"a FETCH 1 BODY.PEEK[]\r\n").await;
    assert_eq!(slow.line().await.as_deref(), Some("* 1 FETCH (BODY[] {200014}"));
    tokio::time::pause();
    let start = Instant::now();
    while start.elapsed() < 3 * imap_server::limits::WRITE_TIMEOUT {
        slow.octets(1).await;
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    tokio::time::resume();
    // The client gets only the bytes that the stream had buffered.
    let mut buffered = 0;
    while let Some(line) = slow.line().await {
        buffered += line.len() + 2;
    }
    assert!(buffered < message.len() / 2, "{buffered} octets");
    assert_store_consistent(&node).await;
}
