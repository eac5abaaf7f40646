//! Tests of sending the same message again (DESIGN M14).

use delivery::log::LoggedOutcome;
use net::connection::Connection;
use node_testing::node_with_accounts;
use smtp_wire::Profile;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinHandle;

use super::*;

const MESSAGE: &str = "Message-ID: <same@example.org>\r\n\r\nthe same";
const RECIPIENT: [&str; 1] = ["user1@demo.test"];

#[tokio::test]
async fn retry_after_a_lost_reply_is_deduplicated() {
    let node = node_with_accounts(1).await;
    let services = &node.services;
    node_base::testing::spawn(delivery::CloseWorker::new(services.store.clone()));
    let mut client = greeted(services, Profile::Smtp).await;
    client
        .run("C: MAIL FROM:<ann@example.org>\nS: 250 …\nC: RCPT TO:<user1@demo.test>\nS: 250 …")
        .await;
    client.run("C: DATA\nS: 354 …").await;
    client.send(format!("{MESSAGE}\r\n.\r\n").as_bytes()).await;
    // The connection drops before the reply, but the message is stored anyway.
    drop(client);
    let first = loop {
        if let Some(record) = logged(services, "same@example.org").await.pop() {
            break record;
        }
        tokio::task::yield_now().await;
    };
    for _ in 0..2 {
        let mut retry_client = greeted(services, Profile::Smtp).await;
        let reply = deliver(&mut retry_client, &RECIPIENT, MESSAGE).await;
        // The connection drops again, before the client sends another command.
        drop(retry_client);
        assert_eq!(reply, format!("250 2.0.0 delivered before as {}", first.id));
    }
    assert_eq!(inbox(services, "user1").await.len(), 1);
    let account = account(services, "user1").await;
    let quota = account.quota(mailstore::front::Freshness::Latest).await.unwrap();
    assert_eq!(quota.suppressed, 2);
    let last = logged(services, "same@example.org").await.pop().unwrap();
    assert!(
        matches!(&last.outcome, LoggedOutcome::Accepted { first: Some(id), .. } if *id == first.id),
        "{last:?}"
    );
}

#[tokio::test]
async fn retry_by_another_route_is_deduplicated() {
    let node = node_with_accounts(2).await;
    let services = &node.services;
    let send_and_drop = |from: &'static str, recipients: &'static [&'static str], message: &'static str| async move {
        let from = Peer::Ip(from.parse().unwrap());
        let mut client = connect_from(services, Profile::Smtp, from, None);
        client.run("S: 220 …\nC: EHLO client.example\nS# 7").await;
        deliver(&mut client, recipients, message).await
    };
    let other = "Message-ID: <other@example.org>\r\n\r\nthe same";
    for message in [MESSAGE, other] {
        let reply = send_and_drop("192.0.2.7", &RECIPIENT, message).await;
        assert!(reply.starts_with("250 2.0.0 delivered as "), "{reply}");
    }
    let reply = send_and_drop("2001:db8::7", &RECIPIENT, MESSAGE).await;
    assert!(reply.starts_with("250 2.0.0 delivered before as "), "{reply}");
    // Servers split and merge the recipients of mail that is queued for the same domain.
    let reply = send_and_drop("192.0.2.7", &["user1@demo.test", "user2@demo.test"], MESSAGE).await;
    assert!(reply.starts_with("250 2.0.0 delivered as "), "{reply}");
    assert_eq!(inbox(services, "user1").await.len(), 2);
    assert_eq!(inbox(services, "user2").await.len(), 1);
}

#[tokio::test]
async fn identical_messages_without_message_id_are_not_deduplicated() {
    let node = node_with_accounts(1).await;
    let services = &node.services;
    node_base::testing::spawn(delivery::CloseWorker::new(services.store.clone()));
    for round in 1..=3 {
        let mut printer = greeted(services, Profile::Smtp).await;
        let reply = deliver(&mut printer, &RECIPIENT, "Subject: out of paper\r\n\r\n").await;
        drop(printer);
        assert!(reply.starts_with("250 2.0.0 delivered as "), "{reply}");
        assert_eq!(inbox(services, "user1").await.len(), round);
    }
}

#[tokio::test]
async fn identical_message_after_a_seen_reply_is_delivered_again() {
    let node = node_with_accounts(1).await;
    let services = &node.services;
    node_base::testing::spawn(delivery::CloseWorker::new(services.store.clone()));
    let mut client = greeted(services, Profile::Smtp).await;
    let reply = deliver(&mut client, &RECIPIENT, MESSAGE).await;
    assert!(reply.starts_with("250 2.0.0 delivered as "), "{reply}");
    client.run("C: QUIT\nS: 221 …\nS!").await;
    // Deliveries are closed in the background, once a second. Until then an identical message counts as a duplicate.
    loop {
        let mut other = greeted(services, Profile::Smtp).await;
        let second_reply = deliver(&mut other, &RECIPIENT, MESSAGE).await;
        drop(other);
        if second_reply.starts_with("250 2.0.0 delivered as ") {
            break;
        }
        assert_eq!(second_reply, format!("250 2.0.0 delivered before as {}", id_of(&reply)));
    }
    assert_eq!(inbox(services, "user1").await.len(), 2);
}

/// Returns a session over TCP that waits for the end of its message, and a second handle to the client's socket.
async fn session_awaiting_final_dot(
    services: &TestServices,
    tls: Option<&TestTls>,
) -> (Client, std::net::TcpStream, JoinHandle<()>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let socket = std::net::TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    socket.set_nonblocking(true).unwrap();
    let (stream, from) = listener.accept().await.unwrap();
    let connection = Connection::plain(stream, Peer::Ip(from.ip()), tls.map(|tls| tls.server.clone()));
    let session = tokio::spawn(serve(connection, super::context(services), Profile::Smtp));
    let mut client = Client::over(TcpStream::from_std(socket.try_clone().unwrap()).unwrap());
    client.run("S: 220 …").await;
    if let Some(tls) = tls {
        client.run("C: EHLO client.example").await;
        while client.line().await.unwrap().starts_with("250-") {}
        client.run("C: STARTTLS\nS: 220 …").await;
        client = client.start_tls(tls).await;
    }
    client
        .run("C: HELO client.example\nS: 250 …\nC: MAIL FROM:<>\nS: 250 …")
        .await;
    client
        .run("C: RCPT TO:<user1@demo.test>\nS: 250 …\nC: DATA\nS: 354 …")
        .await;
    (client, socket, session)
}

#[tokio::test]
async fn clean_close_after_reading_the_reply_counts_as_seen() {
    let node = node_with_accounts(1).await;
    let tls = TestTls::self_signed();
    for (tls, end) in [(None, "."), (Some(&tls), "."), (None, ".\r\nQUIT"), (None, ".")] {
        let (mut client, socket, session) = session_awaiting_final_dot(&node.services, tls).await;
        let reply = client.ask(&format!("{MESSAGE}\r\n{end}")).await;
        assert!(reply.starts_with("250 2.0.0 delivered as "), "{reply}");
        if end != "." {
            client.run("S: 221 …").await;
        }
        drop((client, socket));
        session.await.unwrap();
    }
    assert_eq!(inbox(&node.services, "user1").await.len(), 4);
}

#[tokio::test]
async fn reply_taken_by_a_proxy_after_its_client_left_is_not_seen() {
    let node = node_with_accounts(1).await;
    for expected in ["delivered as", "delivered before as"] {
        let (mut proxy, socket, session) = session_awaiting_final_dot(&node.services, None).await;
        proxy.send(format!("{MESSAGE}\r\n.\r\n").as_bytes()).await;
        socket.shutdown(std::net::Shutdown::Write).unwrap();
        proxy.run(&format!("S: 250 2.0.0 {expected} …")).await;
        session.await.unwrap();
    }
}
