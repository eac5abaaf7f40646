//! The session, calendars, their links, files, and rooms.

use mailstore::command::CalendarOperation;
use mailstore::front::Freshness;
use mailstore::record::{BookingPolicy, LinkHash, SchedulingSettings};
use node_testing::OtherNode;
use node_testing::shares::add_office;

use super::*;
use crate::jmap_server::raw::{listen, next_event, session};

#[tokio::test]
async fn session_without_calendars_can_only_parse() {
    let (node, client) = start().await;
    assert_eq!(
        session(&client).await["primaryAccounts"][CALENDARS],
        client.account_id()
    );
    let switched_off = OtherNode::with_delivery(&node, |delivery| delivery.settings.has_calendars = false);
    let mut without_scope = client.clone();
    without_scope.user.may_use_calendars = false;
    let file = file("", &["UID:a DTSTART:20700303T090000Z SUMMARY:Lab"]);
    import(&client, &file).await;
    for client in [Client::new(&switched_off.services, 1).await, without_scope] {
        assert!(session(&client).await["capabilities"][CALENDARS].is_null());
        for method in [
            "Calendar/get",
            "Calendar/publish",
            "CalendarEvent/export",
            "CalendarEvent/apply",
            "SchedulingSettings/get",
        ] {
            assert_eq!(client.error(method, json!({})).await, "unknownMethod", "{method}");
        }
        let blob = client.upload(file.as_bytes()).await;
        let parsed = client.call("CalendarEvent/parse", json!({"blobIds": [blob]})).await;
        let event = &parsed["parsed"][&blob][0];
        assert!(
            event["title"] == "Lab" && event["holdfast.invalid:invitation"].is_null(),
            "{event}"
        );
    }
}

#[tokio::test]
async fn calendar_keeps_its_properties_and_is_destroyed_only_if_empty() {
    let (_node, client) = start().await;
    let state = client.state("Calendar").await;
    let sent = json!({"name": "Work", "color": "#3366cc", "timeZone": "Asia/Tokyo", "isVisible": false, "includeInAvailability": "none"});
    let id = client.create("Calendar", sent.clone()).await;
    let calendar = client.get("Calendar", &id).await;
    for (name, value) in sent.as_object().unwrap() {
        assert_eq!(&calendar[name], value);
    }
    let changes = client.call("Calendar/changes", json!({"sinceState": state})).await;
    assert_eq!(changes["created"], json!([id]));
    let invalid = json!({"color": "url(x)", "holdfast.invalid:sourceUrl": "https://a.test/", "timeZone": "Mars"});
    let error = not_updated(&client, "Calendar", &id, invalid).await;
    assert_eq!(
        error["properties"],
        json!(["color", "holdfast.invalid:sourceUrl", "timeZone"])
    );

    client.create(EVENT, event(json!({"calendarIds": {&id: true}}))).await;
    let refused = client.call("Calendar/set", json!({"destroy": [id]})).await;
    assert_eq!(refused["notDestroyed"][&id]["type"], "calendarHasEvent");
    client
        .call("Calendar/set", json!({"destroy": [id], "onDestroyRemoveEvents": true}))
        .await;
    assert!(agenda(&client).await.is_empty());
}

#[tokio::test]
async fn subscription_is_read_only() {
    let (_node, client) = start().await;
    let id = client
        .create(
            "Calendar",
            json!({"name": "Holidays", "holdfast.invalid:sourceUrl": "webcal://a.test/h.ics"}),
        )
        .await;
    let calendar = client.get("Calendar", &id).await;
    assert_eq!(calendar["holdfast.invalid:sourceUrl"], "https://a.test/h.ics");
    assert_eq!(calendar["myRights"]["mayWriteAll"], false);
    let create = json!({"create": {"new": event(json!({"calendarIds": {&id: true}}))}});
    assert_eq!(
        client.call("CalendarEvent/set", create).await["notCreated"]["new"]["type"],
        "forbidden"
    );
}

#[tokio::test]
async fn link_publishes_its_calendar_until_it_is_revoked() {
    let (_node, client) = start().await;
    let id = CollectionId::default().to_string();
    let published = client
        .call("Calendar/publish", json!({"id": id, "showsDetails": true}))
        .await;
    let link = cluster_config::CalendarLink::parse(&text(&published["path"])).unwrap();
    let is_served = async || {
        let list = client.account.calendars().list(Freshness::Latest).await.unwrap();
        list.published_by(LinkHash::of(&link.secret)).is_some()
    };
    assert!(is_served().await);
    assert_eq!(
        client.get("Calendar", &id).await["holdfast.invalid:links"][0]["id"],
        published["linkId"]
    );
    client
        .call("Calendar/unpublish", json!({"id": id, "linkId": published["linkId"]}))
        .await;
    assert!(!is_served().await);
}

#[tokio::test]
async fn import_invites_nobody_and_can_be_repeated_and_exported() {
    let (node, client) = start().await;
    let meeting =
        "UID:a DTSTART:20700303T090000Z SUMMARY:A ORGANIZER:mailto:user1@demo.test ATTENDEE:mailto:user2@demo.test";
    let file = file("", &[meeting, "DTSTART:20700304T090000Z SUMMARY:B", "UID:c SUMMARY:C"]);
    let first = import(&client, &file).await;
    assert_eq!(
        json!([first["created"], first["skipped"], first["problems"][0]["title"]]),
        json!([2, 0, "C"])
    );
    let state = client.state(EVENT).await;
    assert_eq!(import(&client, &file).await["skipped"], 2);
    assert_eq!((client.state(EVENT).await, announcements(&client).await), (state, 0));

    let exported = client
        .call(
            "CalendarEvent/export",
            json!({"calendarId": CollectionId::default().to_string()}),
        )
        .await;
    let bytes = client.download(&text(&exported["blobId"])).await.unwrap();
    let other = Client::new(&node.services, 2).await;
    import(&other, &String::from_utf8(bytes).unwrap()).await;
    assert_eq!(agenda(&other).await, ["03-03T09:00 A", "03-04T09:00 B"]);
}

#[tokio::test]
async fn change_of_an_event_is_pushed() {
    let (_node, client) = start().await;
    let mut source = listen(&client, ["CalendarEvent", "no", "0"], None).await;
    client.create(EVENT, event(json!({}))).await;
    let changed = next_event(&mut source).await.data["changed"][client.account_id()].clone();
    assert_eq!(changed, json!({EVENT: client.state(EVENT).await}));
}

#[tokio::test]
async fn everybody_finds_a_room_and_only_an_administrator_makes_one() {
    let (node, client) = start().await;
    let room = add_office(&node.services).await;
    let settings = SchedulingSettings {
        booking: Some(BookingPolicy::default()),
        ..SchedulingSettings::default()
    };
    room.calendars()
        .run(CalendarOperation::SetScheduling(settings).into())
        .await
        .unwrap();
    let ids = client
        .call("Principal/query", json!({"filter": {"type": "location"}}))
        .await["ids"]
        .clone();
    assert_eq!(
        client.get("Principal", &text(&ids[0])).await["email"],
        "office@demo.test"
    );
    let period = json!({"id": ids[0], "utcStart": "2070-03-03T00:00:00Z", "utcEnd": "2070-03-04T00:00:00Z"});
    assert_eq!(
        client.call("Principal/getAvailability", period).await["list"],
        json!([])
    );
    let error = not_updated(&client, "SchedulingSettings", "singleton", json!({"booking": {}})).await;
    assert_eq!(error["type"], "forbidden");
}

#[tokio::test]
async fn busy_times_do_not_overlap_and_are_never_free_when_hidden() {
    let (node, client) = start().await;
    let other = Client::new(&node.services, 2).await;
    client.create(EVENT, event(json!({}))).await;
    client
        .create(
            EVENT,
            event(json!({"start": "2070-03-03T08:00:00", "duration": "PT3H", "status": "tentative"})),
        )
        .await;
    let mut period =
        json!({"email": "user1@demo.test", "utcStart": "2070-03-03T00:00:00Z", "utcEnd": "2070-03-04T00:00:00Z"});
    let list = other.call("Principal/getAvailability", period.clone()).await["list"].clone();
    let describe = |it: &Value| format!("{} {}", &text(&it["utcStart"])[11..13], text(&it["busyStatus"]));
    let periods = Vec::from_iter(list.as_array().unwrap().iter().map(describe));
    assert_eq!(periods, ["07 tentative", "08 confirmed", "09 tentative"]);

    client
        .update("SchedulingSettings", "singleton", json!({"busyAudience": "grantees"}))
        .await;
    assert_eq!(
        other.error("Principal/getAvailability", period.clone()).await,
        "forbidden"
    );
    // An id alone does not reveal a person whom the address book does not show.
    (period["email"], period["id"]) = (Value::Null, client.account_id().into());
    assert_eq!(other.error("Principal/getAvailability", period).await, "notFound");
}

#[tokio::test]
async fn import_into_a_room_names_an_event_that_overlaps_another() {
    let (_node, client) = start().await;
    let settings = SchedulingSettings {
        booking: Some(BookingPolicy::default()),
        ..SchedulingSettings::default()
    };
    let operation = CalendarOperation::SetScheduling(settings);
    client.account.calendars().run(operation.into()).await.unwrap();
    let events = [
        "UID:a DTSTART:20700303T090000Z DURATION:PT1H SUMMARY:A",
        "UID:b DTSTART:20700303T093000Z DURATION:PT1H SUMMARY:B",
    ];
    let response = import(&client, &file("", &events)).await;
    assert_eq!(
        json!([response["created"], response["problems"][0]["title"]]),
        json!([1, "B"])
    );
}
