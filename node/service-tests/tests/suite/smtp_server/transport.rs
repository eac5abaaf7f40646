//! Tests of STARTTLS, of disconnects, and of node shutdown.

use node_testing::node_with_accounts;
use smtp_wire::Profile;

use super::*;

#[tokio::test]
async fn starttls_resets_the_session_and_discards_cleartext_input() {
    let node = node_with_accounts(1).await;
    let tls = TestTls::self_signed();
    let mut client = connect_from(&node.services, Profile::Smtp, Peer::Ip(REMOTE_IP.into()), Some(&tls));
    // A plaintext command that is pipelined after STARTTLS is never answered.
    let script = "S: 220 …
        C: EHLO client.example
        S# 7
        S: 250 STARTTLS
        C: MAIL FROM:<ann@example.org>
        S: 250 …
        C= STARTTLS\\r\\nMAIL FROM:<mallory@example.org>\\r\\n
        S: 220 2.0.0 ready for TLS";
    client.run(script).await;
    let mut client = client.start_tls(&tls).await;
    let script = "C: MAIL FROM:<ann@example.org>
        S: 503 5.5.1 say who you are first
        C: EHLO client.example
        S# 6
        S: 250 ENHANCEDSTATUSCODES
        C: STARTTLS
        S: 503 5.5.1 TLS is already in use";
    client.run(script).await;
    let reply = deliver(&mut client, &["user1@demo.test"], "Subject: x\r\n\r\n").await;
    assert!(reply.starts_with("250 "), "{reply}");
    let message = inbox(&node.services, "user1").await.remove(0);
    assert!(message.contains("with ESMTPS"), "{message}");
    assert!(logged(&node.services, id_of(&reply)).await[0].tls);
}

#[tokio::test]
async fn disconnect_during_a_message_stores_nothing() {
    let node = node_with_accounts(1).await;
    let (mut client, connection) = pair(Peer::Ip(REMOTE_IP.into()), None);
    let session = tokio::spawn(serve(connection, super::context(&node.services), Profile::Smtp));
    let script = "S: 220 …
        C: HELO client.example
        S: 250 …
        C: MAIL FROM:<ann@example.org>
        S: 250 …
        C: RCPT TO:<user1@demo.test>
        S: 250 …
        C: DATA
        S: 354 …
        C: Subject: x
        C:
        C: not the end";
    client.run(script).await;
    drop(client);
    session.await.expect("the session ends in order");
    assert!(inbox(&node.services, "user1").await.is_empty());
}

#[tokio::test]
async fn shutdown_closes_between_commands_and_finishes_messages() {
    let node = node_with_accounts(1).await;
    let mut idle = greeted(&node.services, Profile::Smtp).await;
    let mut busy = greeted(&node.services, Profile::Smtp).await;
    busy.run("C: MAIL FROM:<ann@example.org>\nS: 250 …\nC: RCPT TO:<user1@demo.test>\nS: 250 …")
        .await;
    busy.run("C: DATA\nS: 354 …\nC: Subject: x").await;
    node.stop.send_replace(true);
    idle.run("S: 421 4.3.2 this node is shutting down, another one takes over\nS!")
        .await;
    busy.run("C: .\nS: 250 2.0.0 delivered as …\nS: 421 4.3.2 …\nS!").await;
    assert_eq!(inbox(&node.services, "user1").await.len(), 1);
}
