//! Section 5.2: `/changes`.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::jmap_server::client::{Client, start, text};
use crate::jmap_server::raw::{import_on_day, sorted};

const TYPES: [&str; 6] = ["Mailbox", "Thread", "Email", "Identity", "EmailSubmission", "Quota"];

#[tokio::test]
async fn s5_2_every_type_checks_max_changes_and_the_state() {
    let (_node, client) = start().await;
    for kind in TYPES {
        let (method, state) = (format!("{kind}/changes"), client.state(kind).await);
        for max in [0, -1] {
            let error = client
                .error(&method, json!({"sinceState": state, "maxChanges": max}))
                .await;
            assert_eq!(error, "invalidArguments");
        }
        for unknown in ["", "x", &format!("{state}ffff")] {
            let error = client.error(&method, json!({"sinceState": unknown})).await;
            assert_eq!(error, "cannotCalculateChanges", "{kind} {unknown}");
        }
        let mut response = client
            .call(&method, json!({"sinceState": state, "maxChanges": null}))
            .await;
        response.as_object_mut().unwrap().remove("updatedProperties");
        let expected = json!({
            "accountId": client.user.account_id(), "oldState": state, "newState": state, "hasMoreChanges": false,
            "created": [], "updated": [], "destroyed": [],
        });
        assert_eq!(response, expected);
    }
}

/// Returns the state, and the ids that since then were created and updated; updated; updated and destroyed.
async fn mixed_changes(client: &Client, kind: &str) -> (String, [String; 3]) {
    let create = async |day: u8| match kind {
        "Email" => import_on_day(client, day).await,
        _ => client.create(kind, json!({"name": day.to_string()})).await,
    };
    let patch = match kind {
        "Email" => json!({"keywords/a": true}),
        _ => json!({"sortOrder": 9}),
    };
    let (updated, destroyed) = (create(1).await, create(2).await);
    let state = client.state(kind).await;
    let (created, transient) = (create(3).await, create(4).await);
    let update = json!({&created: patch, &updated: patch, &destroyed: patch});
    for arguments in [json!({"update": update}), json!({"destroy": [destroyed, transient]})] {
        client.call(&format!("{kind}/set"), arguments).await;
    }
    (state, [created, updated, destroyed])
}

fn lists(response: &Value) -> [Vec<String>; 3] {
    ["created", "updated", "destroyed"].map(|name| sorted(&response[name]))
}

#[tokio::test]
async fn s5_2_a_record_is_listed_once_and_a_transient_one_not_at_all() {
    let (_node, client) = start().await;
    for kind in ["Mailbox", "Email"] {
        let (state, ids) = mixed_changes(&client, kind).await;
        let response = client
            .call(&format!("{kind}/changes"), json!({"sinceState": state}))
            .await;
        assert_eq!(lists(&response), ids.map(|id| vec![id]));
        assert_eq!(response["newState"], client.state(kind).await);
    }
}

#[tokio::test]
async fn s5_2_intermediate_states_keep_to_max_changes_and_to_the_order_of_a_life() {
    let (_node, client) = start().await;
    for kind in ["Mailbox", "Email"] {
        let (first_state, [new, updated, destroyed]) = mixed_changes(&client, kind).await;
        for max in 1..=3 {
            let (mut state, mut known) = (
                first_state.clone(),
                BTreeSet::from([updated.clone(), destroyed.clone()]),
            );
            loop {
                let arguments = json!({"sinceState": state, "maxChanges": max});
                let response = client.call(&format!("{kind}/changes"), arguments).await;
                let [created, updated, destroyed] = lists(&response);
                assert!(created.len() + updated.len() + destroyed.len() <= max, "{response}");
                assert!(created.into_iter().all(|id| known.insert(id)), "{response}");
                assert!(updated.iter().all(|id| known.contains(id)), "{response}");
                assert!(destroyed.iter().all(|id| known.remove(id)), "{response}");
                assert_ne!(std::mem::replace(&mut state, text(&response["newState"])), state);
                if response["hasMoreChanges"] == false {
                    break;
                }
            }
            assert_eq!(known, BTreeSet::from([new.clone(), updated.clone()]));
            assert_eq!(state, client.state(kind).await);
        }
    }
}
