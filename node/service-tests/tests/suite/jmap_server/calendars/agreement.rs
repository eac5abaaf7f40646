//! CalDAV, JMAP and free/busy show the same instances of the same bytes.

use dav_server::{Body, Dav, Headers, Method, Request, User};
use futures::TryStreamExt;
use people_book::{PrincipalBook, RoomCache};
use scheduling::Scheduling;

use super::*;

/// The body of the response to a CalDAV request for the default calendar, or for a name in it.
async fn caldav(node: &TestNode, client: &Client, method: &str, name: &str, body: &str) -> String {
    let services = &node.services;
    let service = Dav {
        store: services.store.clone(),
        directory: services.directory.clone(),
        has_contacts: false,
        scheduling: Some(Scheduling::new(services.delivery.clone(), services.budgets.clone())),
        people: None,
        principals: PrincipalBook::default(),
        rooms: RoomCache::default(),
        budgets: services.budgets.clone(),
    };
    let user = User {
        account: client.user.account,
        group: client.user.group,
        address: client.user.address.clone(),
        may_use_contacts: false,
        may_use_calendars: true,
    };
    let request = Request {
        method: Method::parse(method).unwrap(),
        path: format!("/dav/calendars/user1@demo.test/calendar/{name}"),
        headers: Headers::read(|header| (header == "depth" && method == "REPORT").then(|| "1".to_owned())),
        body: body.into(),
    };
    let response = service.handle(&user, request).await;
    let chunks = match response.body {
        Body::Whole(bytes) => vec![bytes],
        Body::Chunks(chunks) => chunks.try_collect().await.unwrap(),
    };
    let body = String::from_utf8(chunks.concat()).unwrap();
    assert!(response.status < 300, "{body}");
    body
}

/// The times in UTC that follow each `marker`.
fn times_after(text: &str, marker: &str) -> Vec<String> {
    let mut times = Vec::from_iter(text.split(marker).skip(1).map(|rest| rest[..16].to_owned()));
    times.sort_unstable();
    times
}

#[tokio::test]
async fn caldav_jmap_and_free_busy_show_the_same_instances() {
    let (node, client) = start().await;
    // The clock changes on 30 March.
    let series = "UID:a DTSTART;TZID=Europe/Berlin:20700317T090000 DURATION:PT1H RRULE:FREQ=WEEKLY;COUNT=5 \
                  EXDATE:20700324T080000Z x-kept;a=\"b\":c";
    let moved = "UID:a RECURRENCE-ID:20700407T070000Z DTSTART;TZID=America/New_York:20700408T090000 DURATION:PT1H";
    caldav(&node, &client, "PUT", "a.ics", &file("", &[series, moved])).await;
    let all = instances(&client).await;
    let patch = json!({"start": "2070-03-17T11:00:00"});
    set(
        &client,
        json!({"update": {text(&all[0]["id"]): patch}, "destroy": [all[3]["id"]]}),
    )
    .await;
    assert!(
        caldav(&node, &client, "GET", "a.ics", "")
            .await
            .contains("\r\nx-kept;a=\"b\":c\r\n")
    );

    let expected = ["20700317T100000Z", "20700331T070000Z", "20700408T130000Z"];
    let starts = |list: &[Value]| Vec::from_iter(list.iter().map(|it| text(&it["utcStart"]).replace(['-', ':'], "")));
    assert_eq!(starts(&instances(&client).await), expected);
    let period =
        json!({"id": client.account_id(), "utcStart": "2070-03-01T00:00:00Z", "utcEnd": "2070-05-01T00:00:00Z"});
    let busy = client.call("Principal/getAvailability", period).await;
    assert_eq!(starts(busy["list"].as_array().unwrap()), expected);

    let (range, names) = (
        "start='20700301T000000Z' end='20700501T000000Z'",
        "xmlns='urn:ietf:params:xml:ns:caldav'",
    );
    let query = format!(
        "<calendar-query {names} xmlns:d='DAV:'><d:prop><calendar-data><expand {range}/></calendar-data></d:prop><filter>\
         <comp-filter name='VCALENDAR'><comp-filter name='VEVENT'><time-range {range}/></comp-filter></comp-filter>\
         </filter></calendar-query>"
    );
    assert_eq!(
        times_after(&caldav(&node, &client, "REPORT", "", &query).await, "DTSTART:"),
        expected
    );
    let query = format!("<free-busy-query {names}><time-range {range}/></free-busy-query>");
    assert_eq!(
        times_after(&caldav(&node, &client, "REPORT", "", &query).await, "FBTYPE=BUSY:"),
        expected
    );
}
