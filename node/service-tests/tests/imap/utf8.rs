//! UTF-8 from SMTP to IMAP and POP3: clients with UTF8=ACCEPT get the original, and others get the downgraded form.

use std::sync::Arc;

use net::peer::Peer;
use node_testing::transcript::pair;
use node_testing::{PASSWORD, TestServices};
use pop3_server::Pop3Context;

use super::harness::{Client, assert_store_consistent, deliver, node_and_client, raise_level};

const SHORT_MESSAGE: &str = "Subject: Grüße\r\n\r\ntext\r\n";

/// Fetches a whole message, and asserts that its size is the announced one.
async fn fetch_whole(client: &mut Client, uid: u32) -> String {
    client.command("NOOP").await;
    let message = client.fetch_literal(uid, "BODY.PEEK[]").await;
    let size = client.command(&format!("UID FETCH {uid} RFC822.SIZE")).await;
    assert!(size[0].ends_with(&format!("SIZE {})", message.len())), "{size:?}");
    String::from_utf8(message).expect("UTF-8")
}

#[tokio::test]
async fn names_are_utf8_once_that_is_enabled() {
    let (_node, mut client) = node_and_client().await;
    client
        .run(
            r#"C: a CREATE R&-D/B&APw-ro
               S: a OK …
               C: b ENABLE CONDSTORE
               S: * ENABLED
               S: b OK …
               C: c LIST "" "R&D/*"
               S: * LIST (…) "/" R&-D/B&APw-ro
               S: c OK …
               C: d ENABLE X utf8=accept
               S: * ENABLED UTF8=ACCEPT
               S: d OK …
               C: e RENAME "R&D/Büro" "Bü&-"
               S: e OK …
               C: f LIST "" "Bü&-*"
               S: * LIST (…) "/" "Bü&-"
               S: f OK …
               C= g APPEND "Bü&-" (\Seen) UTF8 (~{1}\r\n
               S: + …
               C= x) UTF8 (~{1+}\r\ny) {1+}\r\nz\r\n
               S: g OK [APPENDUID … 1:3] …
               C= h APPEND "Bü&-" UTF8 (~{1+}\r\nx\r\n
               S: h BAD …
               C: i STATUS Bü&- (MESSAGES)
               S: * STATUS "Bü&-" (MESSAGES 3)
               S: i OK …"#,
        )
        .await;
}

#[tokio::test]
async fn only_mail_declared_utf8_at_the_required_level_is_downgraded() {
    let (node, mut client) = node_and_client().await;
    deliver(&node, "<early@a.example> SMTPUTF8", SHORT_MESSAGE).await;
    raise_level(&node).await;
    deliver(&node, "<plain@a.example>", SHORT_MESSAGE).await;
    client.append("INBOX", SHORT_MESSAGE.as_bytes()).await;
    deliver(&node, "<ascii@a.example> SMTPUTF8", "\r\nGrüße\r\n").await;
    deliver(&node, "<jörg@a.example> SMTPUTF8", "\r\ntext\r\n").await;
    client
        .command(&format!(
            "APPEND INBOX UTF8 (~{{{}+}}\r\n{SHORT_MESSAGE})",
            SHORT_MESSAGE.len()
        ))
        .await;
    client.command("UID COPY 6 INBOX").await;
    for uid in 1..=3 {
        assert!(fetch_whole(&mut client, uid).await.ends_with(SHORT_MESSAGE), "{uid}");
    }
    for uid in 5..=7 {
        assert!(fetch_whole(&mut client, uid).await.is_ascii(), "{uid}");
    }
    for item in ["ENVELOPE", "BODY.PEEK[]"] {
        let response = client.command(&format!("FETCH 1:* {item}")).await.join("\n");
        assert!(
            response.contains("tag OK [DOWNGRADED 5:7]") && response.matches("Gr=C3=BC=C3=9Fe").count() == 2,
            "{response}"
        );
    }
    assert_store_consistent(&node).await;
}

#[tokio::test]
async fn sizes_parts_and_ranges_fit_the_form_that_a_client_gets() {
    let (node, mut ascii_client) = node_and_client().await;
    raise_level(&node).await;
    // The second header spans two pieces of the body.
    let mut message =
        "From: Jörg <jörg@a.example>\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\n".to_owned();
    message += &"x".repeat((256 << 10) - message.len() - 20);
    message += "\r\n--b\r\nContent-Type: text/plain; name=\"ä.txt\"\r\n\r\nsecond\r\n--b--\r\n";
    deliver(&node, "<jörg@a.example> SMTPUTF8", &message).await;

    let mut utf8_client = Client::logged_in(&node.services).await;
    utf8_client.command("ENABLE UTF8=ACCEPT").await;
    utf8_client.command("SELECT INBOX").await;
    let stored = fetch_whole(&mut utf8_client, 1).await;
    assert!(
        stored.starts_with("Return-Path: <jörg@") && stored.contains("with UTF8SMTP") && stored.ends_with(&message)
    );
    assert_eq!(utf8_client.command("SEARCH FROM \"JÖRG@\"").await[0], "* SEARCH 1");

    let ascii = fetch_whole(&mut ascii_client, 1).await.into_bytes();
    assert!(ascii.is_ascii() && ascii == mail_message::downgraded(stored.as_bytes()));
    assert_eq!(ascii_client.fetch_literal(1, "BODY.PEEK[2]").await, b"second");
    assert!(ascii_client.command("FETCH 1 BODYSTRUCTURE").await[0].contains("\"name*\" \"utf-8''%C3%A4.txt\""));
    for from in [0, 250, ascii.len() - 100, ascii.len() - 50, ascii.len() - 5] {
        let range = ascii_client.fetch_literal(1, &format!("BODY.PEEK[]<{from}.40>")).await;
        assert_eq!(range, ascii[from..ascii.len().min(from + 40)]);
    }

    let (mut pop, connection) = pair(Peer::Ip([127, 0, 0, 1].into()), None);
    tokio::spawn(pop3_server::serve(connection, pop3_context(&node.services)));
    pop.run(&format!("C: USER user1@demo.test\nC: PASS {PASSWORD}\nS# 3"))
        .await;
    assert_eq!(pop.ask("LIST 1").await, format!("+OK 1 {}", ascii.len()));
    for command in ["RETR 1", "TOP 1 99"] {
        pop.ask(command).await;
        assert!(pop.message().await == ascii, "{command}");
    }
}

#[tokio::test]
async fn pop3_sends_the_downgraded_form_of_messages_that_it_reads_ahead() {
    let (node, mut client) = node_and_client().await;
    raise_level(&node).await;
    for from in ["<ann@a.example> SMTPUTF8", "<jörg@a.example> SMTPUTF8"] {
        deliver(&node, from, SHORT_MESSAGE).await;
    }
    let (mut pop, connection) = pair(Peer::Ip([127, 0, 0, 1].into()), None);
    tokio::spawn(pop3_server::serve(connection, pop3_context(&node.services)));
    pop.run(&format!("C: USER user1@demo.test\nC: PASS {PASSWORD}\nS# 3"))
        .await;
    for number in 1..=2 {
        let ascii = fetch_whole(&mut client, number).await.into_bytes();
        pop.ask(&format!("RETR {number}")).await;
        assert!(ascii.is_ascii() && pop.message().await == ascii, "{number}");
    }
}

fn pop3_context(services: &TestServices) -> Arc<Pop3Context> {
    Arc::new(Pop3Context {
        session: services.session.clone(),
        store: services.store.clone(),
    })
}
