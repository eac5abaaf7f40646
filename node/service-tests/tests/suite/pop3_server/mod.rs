//! Tests of POP3 over an in-memory stream, against an in-memory node.

use std::sync::Arc;
use std::time::{Duration, Instant};

use cluster_directory::{DisableAccount, EnableAccount};
use mail_model::{FlagSet, InternalDate, MailboxId, Secret, SystemFlags, Uid};
use mailstore::command::StoreMode;
use mailstore::front::{Freshness, NewMessage};
use mailstore::limits::MAILDROP_LEASE_MS;
use mailstore::{Account, Rejection};
use net::peer::Peer;
use node_testing::faults::{Fault, faulty_node};
use node_testing::transcript::{Client, TestTls, pair};
use node_testing::{PASSWORD, TestNode, TestServices, node_with_accounts};
use pop3_server::Pop3Context;
use pop3_server::serve;

const LOCAL: Peer = Peer::Ip(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST));
const REMOTE: Peer = Peer::Ip(std::net::IpAddr::V4(std::net::Ipv4Addr::new(192, 0, 2, 7)));

fn connect(services: &TestServices) -> Client {
    let (client, connection) = pair(LOCAL, None);
    tokio::spawn(serve(connection, context(services)));
    client
}

/// A logged-in client. `messages` and `octets` are the expected size of its maildrop.
async fn logged_in(services: &TestServices, messages: usize, octets: usize) -> Client {
    let mut client = connect(services);
    let script = format!(
        "S: +OK mail.demo.test POP3 ready
         C: USER user1@demo.test
         S: +OK send the password
         C: PASS {PASSWORD}
         S: +OK {messages} messages ({octets} octets)"
    );
    client.run(&script).await;
    client
}

async fn account(services: &TestServices) -> Account {
    let secret = Secret::new(PASSWORD.to_owned());
    let user = services
        .auth
        .log_in("user1@demo.test", &secret, [127, 0, 0, 1].into())
        .await;
    let user = user.expect("logs in");
    services.store.account(user.account, user.group)
}

/// A node with one account that has these messages.
async fn node_with(messages: &[&[u8]]) -> TestNode {
    let node = node_with_accounts(1).await;
    for message in messages {
        append(&node.services, message).await;
    }
    node
}

async fn append(services: &TestServices, message: &[u8]) {
    let account = account(services).await;
    let inbox = inbox_of(&account).await;
    let mut writer = services.store.body_writer([account.group()]);
    writer.push(message).await.expect("is taken");
    let body = writer.finish().await.expect("is taken");
    let message = NewMessage {
        body,
        flags: FlagSet::default(),
        date: InternalDate::default(),
        pop3: None,
    };
    account.append(inbox, message).await.expect("appends");
}

async fn inbox_of(account: &Account) -> MailboxId {
    let mailboxes = account.list(Freshness::Latest).await.expect("lists").mailboxes;
    mailboxes
        .iter()
        .find(|mailbox| mailbox.name == "INBOX")
        .expect("INBOX")
        .id
}

/// Returns the number of messages in the account, and asserts that the store's consistency check passes.
async fn remaining_messages(node: &TestNode) -> u64 {
    let account = account(&node.services).await;
    let report = account.check().await.expect("checks");
    assert!(report.findings.is_empty(), "{:?}", report.findings);
    account.quota(Freshness::Latest).await.expect("reads").messages
}

#[tokio::test]
async fn a_whole_session() {
    let node = node_with(&[
        b"Subject: one\r\n\r\n.dot\r\n..two\r\n",
        b"Subject: two\r\n\r\nfirst\r\nsecond\r\nthird\r\n",
    ])
    .await;
    let mut client = logged_in(&node.services, 2, 67).await;
    let script = "C: STAT
        S: +OK 2 67
        C: LIST
        S: +OK list follows
        S: 1 29
        S: 2 38
        S: .
        C: UIDL 2
        S: +OK 2 …
        C: RETR 1
        S: +OK 29 octets
        S: Subject: one
        S:
        S: ..dot
        S: ...two
        S: .
        C: TOP 2 1
        S: +OK top of message follows
        S: Subject: two
        S:
        S: first
        S: .
        C: RETR 3
        S: -ERR no such message
        C: DELE 1
        S: +OK message 1 marked as deleted
        C: RETR 1
        S: -ERR the message is marked as deleted
        C: RSET
        S: +OK 2 messages (67 octets)
        C: DELE 2
        S: +OK message 2 marked as deleted
        C: NOOP
        S: +OK
        C: QUIT
        S: +OK 1 messages deleted, goodbye
        S!";
    client.run(script).await;
    assert_eq!(remaining_messages(&node).await, 1);
    // The ids are unchanged, and the lock was released before the final reply.
    let mut second_client = logged_in(&node.services, 1, 29).await;
    second_client.run("C: QUIT\nS: +OK goodbye\nS!").await;
}

#[tokio::test]
async fn deleted_message_of_a_held_account_is_kept_unseen() {
    let node = node_testing::node_at_latest_level(1).await;
    let account = node_testing::holds::held_account(&node.services).await;
    let mut client = logged_in(&node.services, 1, node_testing::holds::MESSAGE.len()).await;
    client.run("C: DELE 1\nS: +OK …\nC: QUIT\nS: +OK …\nS!").await;
    logged_in(&node.services, 0, 0).await;
    assert_eq!(node_testing::holds::held_counts(&node.services, &account).await, (1, 0));
}

#[tokio::test]
async fn uidls_are_stable_when_other_messages_are_deleted() {
    let node = node_with(&[b"a: b\r\n\r\n", b"c: d\r\n\r\n"]).await;
    let mut client = logged_in(&node.services, 2, 16).await;
    let id = client.ask("UIDL 2").await;
    client.run("C: DELE 1\nS: +OK …\nC: QUIT\nS: +OK …\nS!").await;
    let mut client = logged_in(&node.services, 1, 8).await;
    assert_eq!(client.ask("UIDL 1").await, id.replacen("+OK 2 ", "+OK 1 ", 1));
}

#[tokio::test]
async fn list_size_matches_the_bytes_of_retr() {
    let large = b"Subject: large\r\n\r\n"
        .iter()
        .copied()
        .chain((0..300_000).map(|at| b"0123456789abcd\r\n"[at % 16]));
    let large: Vec<u8> = large.collect();
    let malformed: &[u8] = b"Subject: odd\n\nbare lf\n.\rbare cr\r\r\nno end";
    let node = node_with(&[malformed, &large]).await;
    let account = account(&node.services).await;
    let maildrop = account.open_maildrop().await.expect("opens");
    let sizes: Vec<usize> = maildrop.items().iter().map(|item| item.size as usize).collect();
    maildrop.release().await.expect("releases");
    let mut client = logged_in(&node.services, 2, sizes.iter().sum()).await;
    for (number, size) in (1..).zip(sizes) {
        assert_eq!(
            client.ask(&format!("LIST {number}")).await,
            format!("+OK {number} {size}")
        );
        assert_eq!(
            client.ask(&format!("RETR {number}")).await,
            format!("+OK {size} octets")
        );
        let message = client.message().await;
        assert_eq!(message.len(), size);
        if number == 1 {
            assert_eq!(
                message,
                b"Subject: odd\r\n\r\nbare lf\r\n.\r\nbare cr\r\n\r\nno end\r\n"
            );
        } else {
            assert!(message == large, "the large message comes back as it was");
        }
    }
}

#[tokio::test]
async fn top_reads_beyond_its_first_bytes_if_needed() {
    let line = format!("{}\r\n", "x".repeat(78));
    let body = line.repeat(8_000);
    let message = format!("Subject: long\r\n\r\n{body}");
    let node = node_with(&[message.as_bytes()]).await;
    let mut client = logged_in(&node.services, 1, message.len()).await;
    for lines in [0, 1, 819, 820, 2_000, 7_999, 8_000, 9_000] {
        assert_eq!(
            client.ask(&format!("TOP 1 {lines}")).await,
            "+OK top of message follows"
        );
        let expected = format!("Subject: long\r\n\r\n{}", line.repeat(lines.min(8_000)));
        assert!(client.message().await == expected.as_bytes(), "TOP 1 {lines}");
    }
}

#[tokio::test]
async fn second_session_of_an_account_gets_in_use() {
    let node = node_with(&[b"a: b\r\n\r\n"]).await;
    let mut first = logged_in(&node.services, 1, 8).await;
    let mut second = connect(&node.services);
    let script = format!(
        "S: +OK …
         C: USER user1
         S: +OK send the password
         C: PASS {PASSWORD}
         S: -ERR [IN-USE] the maildrop is open in another session"
    );
    second.run(&script).await;
    first.run("C: QUIT\nS: +OK goodbye\nS!").await;
    let script = format!("C: USER user1\nS: +OK …\nC: PASS {PASSWORD}\nS: +OK 1 messages (8 octets)");
    second.run(&script).await;
}

#[tokio::test]
async fn a_session_keeps_its_lock_for_longer_than_the_lease() {
    let node = node_with(&[]).await;
    let mut first = logged_in(&node.services, 0, 0).await;
    let account = account(&node.services).await;
    let lease = Duration::from_millis(MAILDROP_LEASE_MS);
    let start = Instant::now();
    while start.elapsed() < lease + Duration::from_secs(1) {
        let refused = account.open_maildrop().await.err().and_then(|error| error.rejection());
        assert_eq!(refused, Some(Rejection::MaildropInUse));
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    first.run("C: STAT\nS: +OK 0 0").await;
}

#[tokio::test]
async fn a_connection_that_drops_deletes_nothing_and_gives_the_lock_back() {
    let node = node_with(&[b"a: b\r\n\r\n"]).await;
    let (mut client, connection) = pair(LOCAL, None);
    let session = tokio::spawn(serve(connection, context(&node.services)));
    let script = format!(
        "S: +OK …
         C: USER user1
         S: +OK …
         C: PASS {PASSWORD}
         S: +OK …
         C: DELE 1
         S: +OK message 1 marked as deleted"
    );
    client.run(&script).await;
    drop(client);
    session.await.expect("the session ends in order");
    assert_eq!(remaining_messages(&node).await, 1);
    logged_in(&node.services, 1, 8).await;
}

#[tokio::test]
async fn a_node_that_stops_ends_sessions_without_deleting() {
    let node = node_with(&[b"a: b\r\n\r\n"]).await;
    let mut client = logged_in(&node.services, 1, 8).await;
    client.run("C: DELE 1\nS: +OK …").await;
    node.stop.send_replace(true);
    client.run("S!").await;
    assert_eq!(remaining_messages(&node).await, 1);
}

#[tokio::test]
async fn message_expunged_elsewhere_can_still_be_read_and_deleted() {
    let node = node_with(&[b"a: b\r\n\r\n", b"c: d\r\n\r\n"]).await;
    let mut client = logged_in(&node.services, 2, 16).await;
    let account = account(&node.services).await;
    let inbox = inbox_of(&account).await;
    let uids = [Uid::MIN];
    let deleted = FlagSet {
        system: SystemFlags::DELETED,
        ..FlagSet::default()
    };
    account
        .store_flags(inbox, &uids, StoreMode::Add, &deleted)
        .await
        .expect("stores");
    account.expunge(inbox, &uids).await.expect("expunges");
    let script = "C: RETR 1
        S: +OK 8 octets
        S: a: b
        S:
        S: .
        C: DELE 1
        S: +OK …
        C: DELE 2
        S: +OK …
        C: QUIT
        S: +OK 2 messages deleted, goodbye
        S!";
    client.run(script).await;
    assert_eq!(remaining_messages(&node).await, 0);
}

#[tokio::test]
async fn pop3_never_opens_a_shared_account() {
    use mail_model::{Rights, SendRight};
    use node_testing::shares::{add_office, share_with};

    let node = node_testing::node_at_latest_level(1).await;
    let office = add_office(&node.services).await;
    share_with(&node.services, &office, "user1", Rights::PRESET_MANAGE, SendRight::As).await;
    let script = "S: +OK …\nC: USER office@demo.test*user1@demo.test\nS: +OK …\nC: PASS demo\nS: -ERR [AUTH] …";
    connect(&node.services).run(script).await;
}

#[tokio::test]
async fn wrong_password_is_refused_and_three_close_the_connection() {
    let node = node_with(&[]).await;
    let mut client = connect(&node.services);
    client.run("S: +OK …").await;
    for _ in 0..3 {
        client
            .run("C: USER user1\nS: +OK …\nC: PASS wrong\nS: -ERR [AUTH] name or password is wrong")
            .await;
    }
    client.run("S!").await;
}

#[tokio::test]
async fn i32_cleartext_password_from_a_remote_client_is_refused() {
    let node = node_with(&[b"a: b\r\n\r\n"]).await;
    let tls = TestTls::self_signed();
    let (mut client, connection) = pair(REMOTE, Some(&tls));
    tokio::spawn(serve(connection, context(&node.services)));
    let script = "S: +OK …
        C: CAPA
        S: +OK capabilities follow
        S: TOP
        S: UIDL
        S: RESP-CODES
        S: AUTH-RESP-CODE
        S: PIPELINING
        S: EXPIRE NEVER
        S: STLS
        S: .
        C: USER user1
        S: -ERR passwords are taken over TLS only, send STLS first
        C= STLS\\r\\nUSER mallory\\r\\n
        S: +OK begin TLS";
    client.run(script).await;
    let mut client = client.start_tls(&tls).await;
    let script = format!(
        "C: CAPA
         S# 7
         S: USER
         S: SASL PLAIN LOGIN
         S: .
         C: USER user1
         S: +OK send the password
         C: PASS {PASSWORD}
         S: +OK 1 messages (8 octets)"
    );
    client.run(&script).await;
    let (mut client, connection) = pair(REMOTE, None);
    tokio::spawn(serve(connection, context(&node.services)));
    client
        .run("S: +OK …\nC: USER user1\nS: -ERR passwords are not taken on this connection")
        .await;
}

#[tokio::test]
async fn uncertain_deletion_closes_the_connection_without_a_reply() {
    let node = faulty_node(1).await;
    append(&node.node.services, b"a: b\r\n\r\n").await;
    let mut client = logged_in(&node.services, 1, 8).await;
    client.run("C: DELE 1\nS: +OK …").await;
    node.groups
        .set(account(&node.services).await.group(), Fault::LostAnswer);
    client.run("C: QUIT\nS!").await;
    assert_eq!(
        remaining_messages(&node.node).await,
        0,
        "the answer was lost, not the command"
    );
}

#[tokio::test]
async fn p3_message_with_any_damaged_piece_is_refused_and_the_session_continues() {
    const DAMAGED: &str = "-ERR [SYS/PERM] the message is damaged and cannot be read";
    let lines = |count| format!("a: b\r\n\r\n{}", format!("{}\r\n", "x".repeat(1_022)).repeat(count));
    let (node, large) = (faulty_node(1).await, lines(1_400));
    append(&node.node.services, large.as_bytes()).await;
    append(&node.node.services, b"c: d\r\n\r\n").await;
    let account = account(&node.node.services).await;
    let mut client = logged_in(&node.services, 2, large.len() + 8).await;
    for piece in [0, 1, 5] {
        node.damage(&account, Uid::MIN, piece).await;
        assert_eq!(client.ask("RETR 1").await, DAMAGED);
        assert_eq!(client.ask("TOP 1 1399").await, DAMAGED);
        client.run("C: RETR 2\nS: +OK …\nS: c: d\nS:\nS: .").await;
    }
    for count in [0, 1_100] {
        client.run(&format!("C: TOP 1 {count}\nS: +OK …")).await;
        assert!(client.message().await == lines(count).as_bytes(), "{count}");
    }
    client.run("C: DELE 1\nS: +OK …\nC: QUIT\nS: +OK …").await;
    assert_eq!(remaining_messages(&node.node).await, 1);
}

/// Appends `count` messages of 9 octets. Each has its number.
async fn append_numbered(services: &TestServices, count: usize) {
    for number in 1..=count {
        append(services, format!("n: {number:02}\r\n\r\n").as_bytes()).await;
    }
}

async fn retrieve_numbered(client: &mut Client, number: usize) {
    let script = format!("C: RETR {number}\nS: +OK 9 octets\nS: n: {number:02}\nS:\nS: .");
    client.run(&script).await;
}

#[tokio::test]
async fn messages_that_are_retrieved_in_order_are_read_in_batches() {
    let node = faulty_node(1).await;
    append_numbered(&node.node.services, 40).await;
    let group = account(&node.node.services).await.group();
    let mut client = logged_in(&node.services, 40, 360).await;
    let queries_before = node.groups.counts(group).queries;
    for number in 1..=40 {
        retrieve_numbered(&mut client, number).await;
    }
    // One for the first message, and one for each of two batches.
    assert_eq!(node.groups.counts(group).queries - queries_before, 3);
    for number in [7, 7, 39, 1, 3, 2, 35] {
        retrieve_numbered(&mut client, number).await;
    }
    client.run("C: TOP 36 0\nS: +OK …\nS: n: 36\nS:\nS: .").await;
}

#[tokio::test]
async fn p3_damaged_message_in_a_batch_is_refused_and_the_others_are_sent() {
    let node = faulty_node(1).await;
    append_numbered(&node.node.services, 4).await;
    let account = account(&node.node.services).await;
    node.damage(&account, Uid::new(3).expect("is not zero"), 0).await;
    let mut client = logged_in(&node.services, 4, 36).await;
    retrieve_numbered(&mut client, 1).await;
    retrieve_numbered(&mut client, 2).await;
    let refusal = client.ask("RETR 3").await;
    assert_eq!(refusal, "-ERR [SYS/PERM] the message is damaged and cannot be read");
    retrieve_numbered(&mut client, 4).await;
}

#[tokio::test]
async fn definite_deletion_failure_is_reported() {
    let node = faulty_node(1).await;
    append(&node.node.services, b"a: b\r\n\r\n").await;
    let mut client = logged_in(&node.services, 1, 8).await;
    client.run("C: DELE 1\nS: +OK …").await;
    node.groups.set(account(&node.services).await.group(), Fault::NotDone);
    client
        .run("C: QUIT\nS: -ERR [SYS/TEMP] no message was deleted, try later\nS!")
        .await;
    assert_eq!(remaining_messages(&node.node).await, 1);
}

#[tokio::test]
async fn a_maildrop_that_cannot_be_locked_is_a_temporary_refusal() {
    let node = faulty_node(1).await;
    node.groups.set(account(&node.services).await.group(), Fault::NotDone);
    let mut client = connect(&node.services);
    let script = format!(
        "S: +OK …
         C: USER user1
         S: +OK …
         C: PASS {PASSWORD}
         S: -ERR [SYS/TEMP] not possible for now, try later"
    );
    client.run(&script).await;
}

#[tokio::test]
async fn a_client_that_is_locked_out_deletes_nothing() {
    let node = node_with(&[b"Subject: one\r\n\r\n"]).await;
    let services = &node.services;
    let mut client = logged_in(services, 1, 16).await;
    client.run("C: DELE 1\nS: +OK message 1 marked as deleted").await;
    let account = account(services).await.id();
    services
        .directory
        .change(DisableAccount { account })
        .await
        .expect("disables");
    // The node notices the change after an unspecified delay, so wait for that before sending QUIT.
    let refusal = "-ERR [AUTH] the owner or an administrator ended this session, log in again";
    let answer = loop {
        let answer = client.ask("NOOP").await;
        if answer != "+OK" {
            break answer;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    };
    assert_eq!(answer, refusal);
    client.run("S!").await;
    services
        .directory
        .change(EnableAccount { account })
        .await
        .expect("enables");
    assert_eq!(remaining_messages(&node).await, 1);
}

fn context(services: &TestServices) -> Arc<Pop3Context> {
    Arc::new(Pop3Context {
        session: services.session.clone(),
        store: services.store.clone(),
    })
}
