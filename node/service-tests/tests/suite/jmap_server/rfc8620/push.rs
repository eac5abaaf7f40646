//! Chapter 7: push by an event source.

use std::time::Duration;

use futures::FutureExt;
use jmap_server::PushOptions;
use node_testing::OtherNode;
use serde_json::json;
use tokio::time::{advance, pause};

use crate::jmap_server::client::{Client, start, text};
use crate::jmap_server::raw::{import_on_day, listen, next_event, next_states};

#[tokio::test]
async fn s7_1_a_state_change_has_the_states_of_get_for_what_has_changed_at_any_node() {
    let (node, client) = start().await;
    let other_node = OtherNode::sharing_groups_with(&node);
    let mut source = listen(&Client::new(&other_node.services, 1).await, ["*", "no", "0"], None).await;
    let email = import_on_day(&client, 1).await;
    let event = next_event(&mut source).await;
    assert_eq!(
        (event.name.as_str(), &event.data["@type"]),
        ("state", &json!("StateChange"))
    );
    let states = &event.data["changed"][client.user.account_id()];
    for kind in ["Email", "Mailbox", "Thread"] {
        assert_eq!(states[kind], client.state(kind).await);
    }
    let identity = text(&client.call("Identity/get", json!({})).await["list"][0]["id"]);
    for (kind, id, patch) in [
        ("Email", email, json!({"keywords/a": true})),
        ("Identity", identity, json!({"name": "Ann"})),
    ] {
        client.update(kind, &id, patch).await;
        assert_eq!(
            next_states(&client, &mut source).await,
            json!({kind: client.state(kind).await})
        );
    }
    client
        .update("VacationResponse", "singleton", json!({"subject": "away"}))
        .await;
    let states = next_states(&client, &mut source).await;
    assert_eq!(states["VacationResponse"], client.state("VacationResponse").await);
}

#[tokio::test]
async fn s7_3_only_the_listed_types_are_pushed_and_closeafter_ends_the_response() {
    let (_node, client) = start().await;
    let mut source = listen(&client, ["Thread,Calendar", "state", "0"], None).await;
    client.create("Mailbox", json!({"name": "a"})).await;
    assert_eq!(source.next().now_or_never(), None);
    import_on_day(&client, 1).await;
    assert_eq!(
        next_states(&client, &mut source).await,
        json!({"Thread": client.state("Thread").await})
    );
    assert_eq!(source.next().await, None);
    for (close_after, ping) in [("yes", "0"), ("no", "-1"), ("no", "soon")] {
        assert_eq!(PushOptions::parse("*", close_after, ping).unwrap_err().status, 400);
    }
}

#[tokio::test]
async fn s7_3_a_client_that_has_missed_a_change_gets_it_on_connection() {
    let (_node, client) = start().await;
    let variables = ["Mailbox", "state", "0"];
    let mut source = listen(&client, variables, None).await;
    client.create("Mailbox", json!({"name": "a"})).await;
    let id = next_event(&mut source).await.id.unwrap();
    let mut up_to_date = listen(&client, variables, Some(&id)).await;
    assert_eq!(up_to_date.next().now_or_never(), None);
    client.create("Mailbox", json!({"name": "b"})).await;
    let expected = json!({"Mailbox": client.state("Mailbox").await});
    assert_eq!(next_states(&client, &mut up_to_date).await, expected);
    assert_eq!(
        next_states(&client, &mut listen(&client, variables, Some(&id)).await).await,
        expected
    );
}

#[tokio::test]
async fn s7_3_pings_state_their_interval_have_no_id_and_are_off_at_zero() {
    let (_node, client) = start().await;
    let mut silent = listen(&client, ["*", "no", "0"], None).await;
    let mut sources = Vec::new();
    for (ping, interval) in [("30", 30), ("300", 300), ("99999999999", 600)] {
        sources.push((listen(&client, ["*", "state", ping], None).await, interval));
    }
    pause();
    for _ in 0..2 {
        advance(Duration::from_secs(601)).await;
        for (source, interval) in &mut sources {
            let event = next_event(source).await;
            assert_eq!(
                (event.name.as_str(), event.id, event.data),
                ("ping", None, json!({"interval": interval}))
            );
            assert_eq!(source.next().now_or_never(), None);
        }
        assert_eq!(silent.next().now_or_never(), None);
    }
}
