//! Storing, finding and changing events.

use super::*;

#[tokio::test]
async fn changes_name_what_is_created_changed_moved_and_destroyed() {
    let (_node, client) = start().await;
    let before = client.state(EVENT).await;
    let response = set(
        &client,
        json!({"create": {"new": event(json!({}))}, "ifInState": before}),
    )
    .await;
    let (created, state) = (&response["created"]["new"], client.state(EVENT).await);
    assert!(created["uid"].is_string() && created["title"].is_null(), "{created}");
    assert_eq!(
        [&response["oldState"], &response["newState"]],
        [&json!(before), &json!(state)]
    );
    let (id, calendar) = (
        text(&created["id"]),
        client.create("Calendar", json!({"name": "Work"})).await,
    );
    let stale = json!({"update": {&id: {"title": "x"}}, "ifInState": before});
    assert_eq!(client.error("CalendarEvent/set", stale).await, "stateMismatch");

    client
        .update(EVENT, &id, json!({"title": "Talk", "calendarIds": {&calendar: true}}))
        .await;
    let stored = client.get(EVENT, &id).await;
    assert_eq!(
        json!([stored["title"], stored["calendarIds"]]),
        json!(["Talk", {&calendar: true}])
    );
    let since = json!({"sinceState": state});
    assert_eq!(
        client.call("CalendarEvent/changes", since.clone()).await["updated"],
        json!([id])
    );
    let twin = json!({"create": {"new": event(json!({"uid": stored["uid"]}))}});
    assert_eq!(
        client.call("CalendarEvent/set", twin).await["notCreated"]["new"]["existingId"],
        id
    );
    set(&client, json!({"destroy": [id]})).await;
    assert_eq!(
        client.call("CalendarEvent/changes", since).await["destroyed"],
        json!([id])
    );
}

#[tokio::test]
async fn invalid_change_leaves_the_event_as_it_is() {
    let (_node, client) = start().await;
    let id = client.create(EVENT, event(json!({}))).await;
    let state = client.state(EVENT).await;
    for (name, value) in [
        ("id", json!("C0")),
        ("isDraft", json!(true)),
        ("calendarIds", json!({})),
        ("recurrenceRule", json!({"frequency": "secondly"})),
    ] {
        let error = not_updated(&client, EVENT, &id, json!({name: value})).await;
        assert_eq!(error["properties"], json!([name]), "{error}");
    }
    assert_eq!(client.state(EVENT).await, state);
}

#[tokio::test]
async fn concurrent_patches_of_one_event_all_take_effect() {
    let (_node, client) = start().await;
    let id = client.create(EVENT, event(json!({}))).await;
    let updates = ["a", "b", "c"].map(|word| client.update(EVENT, &id, json!({format!("keywords/{word}"): true})));
    futures::future::join_all(updates).await;
    assert_eq!(
        client.get(EVENT, &id).await["keywords"],
        json!({"a": true, "b": true, "c": true})
    );
}

#[tokio::test]
async fn query_filters_and_sorts_and_leaves_out_tasks() {
    let (_node, client) = start().await;
    let series = client.create(EVENT, weekly()).await;
    let later = json!({"title": "Café", "start": "2070-06-01T09:00:00", "locations": {"a": {"name": "Hall"}}});
    let later = client.create(EVENT, event(later)).await;
    let task = file("", &["UID:t DUE:20700303T090000Z"]).replace("VEVENT", "VTODO");
    assert_eq!(import(&client, &task).await["created"], 1);
    for (arguments, expected) in [
        (json!({}), json!([series, later])),
        (
            json!({"sort": [{"property": "start", "isAscending": false}]}),
            json!([later, series]),
        ),
        (json!({"filter": {"text": "cafe hall"}}), json!([later])),
        (
            json!({"filter": {"after": "2070-03-20T00:00:00", "before": "2070-04-01T00:00:00"}}),
            json!([series]),
        ),
        (
            json!({"filter": {"operator": "NOT", "conditions": [{"title": "lab"}]}}),
            json!([later]),
        ),
    ] {
        assert_eq!(
            client.call("CalendarEvent/query", arguments.clone()).await["ids"],
            expected,
            "{arguments}"
        );
    }
    let endless = json!({"filter": {"after": "2070-03-01T00:00:00"}, "expandRecurrences": true});
    assert_eq!(client.error("CalendarEvent/query", endless).await, "invalidArguments");
}

#[tokio::test]
async fn scope_decides_which_instances_change() {
    let (_node, client) = start().await;
    let base = client.create(EVENT, weekly()).await;
    let id_of = async |index: usize| text(&instances(&client).await[index]["id"]);
    set(&client, json!({"update": {id_of(3).await: {"title": "Guests"}}})).await;
    set(
        &client,
        json!({"update": {id_of(1).await: {"start": "2070-03-11T10:00:00"}}, "scope": "series"}),
    )
    .await;
    assert_eq!(
        agenda(&client).await,
        [
            "03-04T10:00 Lab",
            "03-11T10:00 Lab",
            "03-18T10:00 Lab",
            "03-25T10:00 Guests"
        ]
    );

    let (third, patch) = (
        id_of(2).await,
        json!({"utcStart": "2070-03-18T11:00:00Z", "title": "New"}),
    );
    let response = set(&client, json!({"update": {&third: patch}, "scope": "following"})).await;
    assert_eq!(
        agenda(&client).await,
        [
            "03-04T10:00 Lab",
            "03-11T10:00 Lab",
            "03-18T12:00 New",
            "03-25T12:00 Guests"
        ]
    );
    let all = instances(&client).await;
    assert_eq!(all[1]["baseEventId"], base);
    assert_eq!(all[2]["baseEventId"], response["updated"][&third]["baseEventId"]);

    set(&client, json!({"destroy": [id_of(0).await]})).await;
    set(&client, json!({"destroy": [id_of(2).await], "scope": "following"})).await;
    assert_eq!(agenda(&client).await, ["03-11T10:00 Lab", "03-18T12:00 New"]);
    set(&client, json!({"destroy": [id_of(0).await], "scope": "following"})).await;
    assert!(client.get(EVENT, &base).await.is_null());
}

#[tokio::test]
async fn refused_split_loses_no_instance() {
    let (_node, client) = start().await;
    client.create(EVENT, weekly()).await;
    let (before, third) = (agenda(&client).await, text(&instances(&client).await[2]["id"]));
    let gone = client.create("Calendar", json!({"name": "Gone"})).await;
    client.call("Calendar/set", json!({"destroy": [gone]})).await;
    let split = json!({"update": {&third: {"calendarIds": {gone: true}}}, "scope": "following"});
    let response = client.call("CalendarEvent/set", split).await;
    assert_eq!(response["notUpdated"][&third]["properties"], json!(["calendarIds"]));
    assert_eq!(agenda(&client).await, before);
}
