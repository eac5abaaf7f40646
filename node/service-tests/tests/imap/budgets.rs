//! The replies to a client whose account has used up a budget.

use futures::future::join_all;
use net::admission::{Admission, AdmissionLimits};
use net::budget::limits::HEAVY_COMMANDS_PER_ACCOUNT_MAX;
use net::connection::Connection;
use net::limits::ACCOUNT_CONNECTIONS_PER_CLIENT_MAX;
use net::peer::Peer;
use node_testing::node_with_accounts;

use super::harness::{Client, account, assert_store_consistent, node_and_client};

#[tokio::test]
async fn append_fails_temporarily_while_the_upload_budget_is_in_use() {
    let (node, mut client) = node_and_client().await;
    let uploads = &node.services.budgets.uploads;
    let owner = net::budget::Client::Account(account(&node).await.id());
    let refused = "tag NO [UNAVAILABLE] too many messages are arriving at once, try again later";
    let memory = uploads.occupy(owner, 200 << 20, 0);
    assert_eq!(client.answer("APPEND INBOX {5+}\r\n12345").await, [refused]);
    drop(memory);
    let (disk, large) = (uploads.occupy(owner, 0, 8 << 30), vec![b'x'; 300_000]);
    assert_eq!(client.append("INBOX", &large).await, refused);
    assert_eq!(client.answer("APPEND INBOX {1+}\r\n1 {1+}\r\n2").await, [refused]);
    drop(disk);
    assert!(client.append("INBOX", &large).await.ends_with(" 1] appended"));
    assert_eq!(uploads.total_charge(), Default::default());
    assert_store_consistent(&node).await;
}

#[tokio::test]
async fn heavy_commands_wait_for_a_permit_and_light_ones_do_not() {
    let (node, mut client) = node_and_client().await;
    client.append("INBOX", b"Subject: 1\r\n\r\nword\r\n").await;
    for _ in 0..10 {
        client.command("COPY 1:* INBOX").await;
    }
    let id = account(&node).await.id();
    let take_all =
        || join_all((0..HEAVY_COMMANDS_PER_ACCOUNT_MAX).map(|_| node.services.budgets.heavy_commands.acquire(id)));
    let permits = take_all().await;
    for light in ["SEARCH UNSEEN SMALLER 5", "COPY 1:10 INBOX", "FETCH 1 BODY.PEEK[]"] {
        client.command(light).await;
    }
    tokio::time::pause();
    let response = client.answer("COPY 1:* INBOX").await;
    assert!(
        response
            .last()
            .unwrap()
            .starts_with("tag NO [UNAVAILABLE] too many long"),
        "{response:?}"
    );
    client
        .run("C: a SEARCH 1 BODY word\nS: * OK waiting for other commands")
        .await;
    tokio::time::resume();
    drop(permits);
    client.run("S: * OK still searching\nS: * SEARCH 1\nS: a OK …").await;
}

#[tokio::test]
async fn login_over_the_connection_limit_fails_until_one_closes() {
    let node = node_with_accounts(1).await;
    let (admission, peer) = (
        Admission::new(AdmissionLimits::total(1_000).with_client_max(1)),
        Peer::Ip([127, 0, 0, 2].into()),
    );
    let (id, ticket) = (account(&node).await.id(), || admission.admit(peer).unwrap());
    let mut others: Vec<_> = (0..ACCOUNT_CONNECTIONS_PER_CLIENT_MAX)
        .map(|_| ticket())
        .inspect(|other| assert!(other.log_in(id)))
        .collect();
    let connect = |stream| Connection::plain(stream, peer, None).with_ticket(ticket());
    let mut client = Client::connect_with(&node.services, connect);
    let script = "S: * OK …
        C: a LOGIN user1@demo.test demo
        S: a NO [UNAVAILABLE] this account has too many connections, close some of them";
    client.run(script).await;
    others.pop();
    client.command("LOGIN user1@demo.test demo").await;
}
