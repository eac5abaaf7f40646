//! `Mailbox/set` (2.5), and the constraints of a mailbox (2).

use super::*;
use crate::jmap_server::client::start;

/// Runs a call in which everything has to succeed.
async fn set_all(client: &Client, arguments: Value) -> Value {
    let response = client.call("Mailbox/set", arguments).await;
    assert_has(
        &response,
        json!({"notCreated": null, "notUpdated": null, "notDestroyed": null}),
    );
    response
}

#[tokio::test]
async fn s2_new_mailbox_reports_its_defaults_and_may_repeat_them() {
    let (_node, client) = start().await;
    let created = set_all(&client, json!({"create": {"new": {"name": "Work"}}})).await["created"]["new"].clone();
    assert_has(
        &created,
        json!({"parentId": null, "role": null, "sortOrder": 0, "isSubscribed": true, "totalEmails": 0}),
    );
    let mut whole = client.get("Mailbox", &text(&created["id"])).await;
    whole["name"] = "Play".into();
    client.update("Mailbox", &text(&created["id"]), whole.clone()).await;
    whole["name"] = "Rest".into();
    assert_invalid(&client.creation_error("Mailbox", whole.clone()).await, &["id"]);
    whole.as_object_mut().unwrap().remove("id");
    let id = client.create("Mailbox", whole).await;
    assert_invalid(
        &client.update_error("Mailbox", &id, json!({"totalEmails": 1})).await,
        &["totalEmails"],
    );
}

#[tokio::test]
async fn s2_name_is_net_unicode_of_limited_length_and_sort_order_is_below_2_to_the_31() {
    let (_node, client) = start().await;
    for name in [
        json!(null),
        json!(""),
        json!("a/b"),
        json!("a\u{7}"),
        json!("\u{e9}".repeat(128)),
    ] {
        assert_invalid(
            &client.creation_error("Mailbox", json!({"name": name})).await,
            &["name"],
        );
    }
    client.new_mailbox(&"n".repeat(255), None).await;
    let response = set_all(&client, json!({"create": {"new": {"name": "Cafe\u{301}"}}})).await;
    assert_eq!(response["created"]["new"]["name"], "Caf\u{e9}");
    let id = text(&response["created"]["new"]["id"]);
    for order in [json!(-1), json!(1_u32 << 31), json!(1.5)] {
        assert_invalid(
            &client.update_error("Mailbox", &id, json!({"sortOrder": order})).await,
            &["sortOrder"],
        );
    }
    client.update("Mailbox", &id, json!({"sortOrder": i32::MAX})).await;
    assert_eq!(client.get("Mailbox", &id).await["sortOrder"], i32::MAX);
}

#[tokio::test]
async fn s2_siblings_have_distinct_names() {
    let (_node, client) = start().await;
    let first = client.new_mailbox("Caf\u{e9}", None).await;
    let child = client.new_mailbox("Caf\u{e9}", Some(&first)).await;
    let other = client.new_mailbox("Other", None).await;
    for (error, existing) in [
        (
            client.creation_error("Mailbox", json!({"name": "Cafe\u{301}"})).await,
            &first,
        ),
        (
            client.creation_error("Mailbox", json!({"name": "Inbox"})).await,
            &client.mailbox("inbox").await,
        ),
        (
            client
                .update_error("Mailbox", &other, json!({"name": "Caf\u{e9}"}))
                .await,
            &first,
        ),
        (
            client.update_error("Mailbox", &child, json!({"parentId": null})).await,
            &first,
        ),
    ] {
        assert_has(&error, json!({"type": "alreadyExists", "existingId": existing}));
    }
}

#[tokio::test]
async fn s2_parent_exists_and_makes_no_loop() {
    let (_node, client) = start().await;
    let top = client.new_mailbox("Top", None).await;
    let child = client.new_mailbox("Child", Some(&top)).await;
    for parent in [&*top, &child, "unknown", "#unknown"] {
        assert_invalid(
            &client.update_error("Mailbox", &top, json!({"parentId": parent})).await,
            &["parentId"],
        );
    }
    let create = json!({"a": {"name": "a", "parentId": "#b"}, "b": {"name": "b", "parentId": "#a"}});
    let response = client.call("Mailbox/set", json!({"create": create})).await;
    for id in ["a", "b"] {
        assert_invalid(&response["notCreated"][id], &["parentId"]);
    }
}

#[tokio::test]
async fn s2_role_is_a_registered_name_that_one_mailbox_has() {
    let (_node, client) = start().await;
    let (id, inbox) = (client.new_mailbox("Plain", None).await, client.mailbox("inbox").await);
    for role in ["inbox", "trash", "Trash", "x-own"] {
        assert_invalid(
            &client
                .creation_error("Mailbox", json!({"name": "a", "role": role}))
                .await,
            &["role"],
        );
        assert_invalid(
            &client.update_error("Mailbox", &id, json!({"role": role})).await,
            &["role"],
        );
    }
    assert_invalid(
        &client.update_error("Mailbox", &inbox, json!({"role": null})).await,
        &["role"],
    );
    assert_eq!(
        client.update_error("Mailbox", &inbox, json!({"name": "In"})).await["type"],
        "forbidden"
    );
    assert_eq!(client.try_destroy("Mailbox", &inbox).await, "forbidden");
}

#[tokio::test]
async fn s2_5_role_is_handed_over_within_one_call() {
    let (_node, client) = start().await;
    let (sent, junk) = (client.mailbox("sent").await, client.mailbox("junk").await);
    let (one, two) = (
        client.new_mailbox("One", None).await,
        client.new_mailbox("Two", None).await,
    );
    let update = json!({&sent: {"role": null}, &one: {"role": "sent"}, &two: {"role": "junk"}});
    set_all(&client, json!({"update": update, "destroy": [junk]})).await;
    assert_eq!(
        [&client.mailbox("sent").await, &client.mailbox("junk").await],
        [&one, &two]
    );
    set_all(
        &client,
        json!({"update": {&one: {"role": "junk"}, &two: {"role": "sent"}}}),
    )
    .await;
    assert_eq!(
        [&client.mailbox("sent").await, &client.mailbox("junk").await],
        [&two, &one]
    );
    assert_has(&client.get("Mailbox", &sent).await, json!({"role": null}));
}

#[tokio::test]
async fn s2_5_rename_keeps_role_subscriptions_and_emails() {
    let (_node, client) = start().await;
    let archive = client.mailbox("archive").await;
    let child = client.new_mailbox("2020", Some(&archive)).await;
    let hidden = client
        .create(
            "Mailbox",
            json!({"name": "2019", "parentId": archive, "isSubscribed": false}),
        )
        .await;
    client.post("a", 1, json!({"mailboxIds": {&child: true}})).await;
    client.update("Mailbox", &archive, json!({"name": "Attic"})).await;
    assert_has(
        &client.get("Mailbox", &archive).await,
        json!({"name": "Attic", "role": "archive", "isSubscribed": true}),
    );
    assert_has(
        &client.get("Mailbox", &child).await,
        json!({"parentId": archive, "isSubscribed": true, "totalEmails": 1}),
    );
    assert_has(&client.get("Mailbox", &hidden).await, json!({"isSubscribed": false}));
}

#[tokio::test]
async fn s2_5_mailboxes_swap_names_and_parents_beside_a_real_conflict() {
    let (_node, client) = start().await;
    let (a, b) = (client.new_mailbox("a", None).await, client.new_mailbox("b", None).await);
    let (in_a, in_b) = (
        client.new_mailbox("x", Some(&a)).await,
        client.new_mailbox("x", Some(&b)).await,
    );
    let stuck = client.new_mailbox("c", None).await;
    client.update("Mailbox", &a, json!({"isSubscribed": false})).await;
    let update = json!({
        &a: {"name": "b"}, &b: {"name": "a"}, &in_a: {"parentId": b}, &in_b: {"parentId": a}, &stuck: {"name": "a"},
    });
    let response = client.call("Mailbox/set", json!({"update": update})).await;
    assert_eq!(
        response["updated"],
        json!({&a: null, &b: null, &in_a: null, &in_b: null})
    );
    assert_has(
        &response["notUpdated"][&stuck],
        json!({"type": "alreadyExists", "existingId": b}),
    );
    assert_has(
        &client.get("Mailbox", &a).await,
        json!({"name": "b", "isSubscribed": false}),
    );
    assert_has(
        &client.get("Mailbox", &b).await,
        json!({"name": "a", "isSubscribed": true}),
    );
    assert_has(
        &client.get("Mailbox", &in_a).await,
        json!({"name": "x", "parentId": b, "isSubscribed": true}),
    );
}

#[tokio::test]
async fn s2_5_changes_of_one_call_may_come_in_any_order() {
    let (_node, client) = start().await;
    let old = client.new_mailbox("Top", None).await;
    let (gone, kept) = (
        client.new_mailbox("Gone", Some(&old)).await,
        client.new_mailbox("Kept", Some(&old)).await,
    );
    let create = json!({
        "a": {"name": "Low", "parentId": "#b"},
        "b": {"name": "Middle", "parentId": "#c"},
        "c": {"name": "Top2"},
        "d": {"name": "Top"},
    });
    let update = json!({&kept: {"parentId": "#a"}});
    let response = set_all(
        &client,
        json!({"create": create, "update": update, "destroy": [old, gone]}),
    )
    .await;
    let mut id = kept;
    for parent in ["a", "b", "c"] {
        id = text(&client.get("Mailbox", &id).await["parentId"]);
        assert_eq!(response["created"][parent]["id"], id);
    }
    assert_set(&response["destroyed"], &[&old, &gone]);
}

#[tokio::test]
async fn s2_5_destroy_needs_no_children_and_removes_emails_only_on_request() {
    let (_node, client) = start().await;
    let (inbox, id) = (client.mailbox("inbox").await, client.new_mailbox("Work", None).await);
    let child = client.new_mailbox("Child", Some(&id)).await;
    let only_here = client.post("a", 1, json!({"mailboxIds": {&id: true}})).await;
    let shared = client
        .post("b", 2, json!({"mailboxIds": {&id: true, &inbox: true}}))
        .await;
    let destroy = json!({"destroy": [id], "onDestroyRemoveEmails": true});
    assert_eq!(
        client.call("Mailbox/set", destroy.clone()).await["notDestroyed"][&id]["type"],
        "mailboxHasChild"
    );
    assert!(client.try_destroy("Mailbox", &child).await.is_null());
    assert_eq!(client.try_destroy("Mailbox", &id).await, "mailboxHasEmail");
    assert_eq!(client.counts_of(&id).await, [2; 4]);

    let state = client.state("Email").await;
    set_all(&client, destroy).await;
    assert_has(
        &client.changes_since("Email", &state).await,
        json!({"destroyed": [only_here], "updated": [shared]}),
    );
    assert_eq!(client.get("Email", &shared).await["mailboxIds"], json!({inbox: true}));
}
