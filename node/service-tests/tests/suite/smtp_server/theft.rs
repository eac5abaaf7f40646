//! Tests of stolen accounts: what sessions, scripts and the filter report, and what follows from a suspicion.

use std::ops::Range;

use ::screening::filters::testing::{Behavior, FakeSpamd, inbound_with};
use delivery::theft::{SuspicionMonitor, TheftDetector};
use mail_model::NodeId;
use mailstore::record::Hold;
use node_base::events::Journal;
use node_base::testing::spawn;
use node_base::testing::wait_until;
use node_testing::{TestNode, node_holding_suspected};
use tokio::sync::watch;

use super::filtering::set_script;
use super::other_sites::{all_queued, authenticated_client, id, queued, send};
use super::*;

const ANN: &str = "user1@demo.test";

async fn node_with(behavior: Behavior) -> TestNode {
    let spamd = FakeSpamd::start(behavior).await;
    node_holding_suspected(inbound_with(&[&spamd], ""), 2).await
}

/// Submits a message of Ann to one stranger for each number, and returns its hold.
async fn submit(node: &TestNode, client: &mut Client, numbers: Range<u32>, text: &str) -> Option<Hold> {
    let to = Vec::from_iter(numbers.map(|number| format!("<p{number}@far.example>")));
    let to = Vec::from_iter(to.iter().map(String::as_str));
    let reply = send(client, &format!("<{ANN}>"), &to, &format!("Subject: x\r\n\r\n{text}")).await;
    queued(node, &reply).await[0].row.hold
}

async fn is_suspected(node: &TestNode, name: &str) -> bool {
    let state = node
        .services
        .directory
        .suspicion(id(node, name).await, Read::Fresh)
        .await;
    state.unwrap().suspicion.is_some()
}

#[tokio::test]
async fn suspicion_holds_queued_new_and_redirected_mail_tells_everybody_and_ends_with_trust() {
    // A filter that never answers delays nothing.
    let node = node_with(Behavior::Hung).await;
    set_script(&node, ANN, r#"redirect "thief@far.example";"#).await;
    let mut client = authenticated_client(&node).await;
    assert_eq!(submit(&node, &mut client, 0..100, "a").await, None);
    assert_eq!(submit(&node, &mut client, 100..200, "b").await, None);
    assert_eq!(submit(&node, &mut client, 200..201, "c").await, Some(Hold::Suspected));
    send(
        &mut client,
        &format!("<{ANN}>"),
        &[&format!("<{ANN}>")],
        "Subject: redirected",
    )
    .await;
    let held_rows = async || {
        all_queued(&node)
            .await
            .iter()
            .filter(|it| it.row.hold == Some(Hold::Suspected))
            .count()
    };
    assert_eq!(held_rows().await, 2);

    let (dir, suspected) = (tempfile::tempdir().unwrap(), watch::Sender::new(Vec::new()));
    let journal = Journal::open(dir.path(), NodeId([1; 16]));
    let monitor = spawn(SuspicionMonitor {
        context: node.services.delivery.clone(),
        journal: journal.clone(),
        suspected: suspected.clone(),
    });
    wait_until(async || held_rows().await == 4 && !journal.pending().is_empty()).await;
    assert_eq!(journal.pending()[0].kind, "account-suspected");
    let row = suspected.borrow()[0].clone();
    assert_eq!((row.address.as_str(), row.is_held), (ANN, true));
    let notices = inbox(&node.services, ANN).await;
    assert!(
        matches!(&notices[..], [notice] if notice.contains("200 new recipients")),
        "{notices:?}"
    );
    monitor.abort();

    let trusted = TheftDetector::new(&node.services.delivery).trust(id(&node, ANN).await);
    assert_eq!(Box::pin(trusted).await.unwrap(), 202);
    assert_eq!(submit(&node, &mut client, 201..300, "d").await, None);
}

#[tokio::test]
async fn spam_from_an_account_is_accepted_and_raises_a_suspicion() {
    let node = node_with(Behavior::Healthy).await;
    let mut client = authenticated_client(&node).await;
    for first in [0, 4, 8] {
        assert_eq!(submit(&node, &mut client, first..first + 4, "WORST").await, None);
    }
    wait_until(async || is_suspected(&node, ANN).await).await;
    assert_eq!(submit(&node, &mut client, 0..1, "more").await, Some(Hold::Suspected));
}

#[tokio::test]
async fn redirects_count_their_targets_and_not_the_mail_that_others_send_through_them() {
    let (node, bob) = (node_with(Behavior::Healthy).await, "user2@demo.test");
    let (mut client, to) = (authenticated_client(&node).await, format!("<{bob}>"));
    let account = account(&node.services, bob).await;
    let earlier = Vec::from_iter((0..199).map(mailstore::record::RecipientHash));
    let counted = account.record_sending(Default::default(), mailstore::command::Observation::Addressed, earlier);
    counted.await.unwrap();
    set_script(&node, bob, r#"redirect "home@far.example";"#).await;
    for number in 0..5 {
        send(
            &mut client,
            &format!("<{ANN}>"),
            &[&to],
            &format!("Subject: {number}\r\n\r\nWORST"),
        )
        .await;
    }
    assert_eq!(
        (all_queued(&node).await.len(), is_suspected(&node, bob).await),
        (5, false)
    );
    set_script(&node, bob, r#"redirect "other@far.example";"#).await;
    send(&mut client, &format!("<{ANN}>"), &[&to], "Subject: last").await;
    assert!(is_suspected(&node, bob).await);
}
