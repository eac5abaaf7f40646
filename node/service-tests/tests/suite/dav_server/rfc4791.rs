//! CalDAV, with its sync (RFC 6578) and time zones by name (RFC 7809).

use super::*;

const ALARM: &str = "BEGIN:VALARM ACTION:DISPLAY DESCRIPTION:Soon TRIGGER:-P2D END:VALARM";

fn task(uid: &str) -> String {
    event(uid, "SUMMARY:Write").replace("VEVENT", "VTODO")
}

async fn query(client: &Client, content: &str) -> Answer {
    client.report(CALENDAR, "cal:calendar-query", content).await
}

#[tokio::test]
async fn s6_2_1_principal_has_a_home_for_each_kind_that_is_on_and_that_the_login_is_for() {
    let (_world, mut client) = start_with_calendars().await;
    let (scheduling, homes) = (
        client.service.scheduling.clone(),
        "<c:addressbook-home-set/><cal:calendar-home-set/>",
    );
    for (is_on, is_permitted, statuses) in [
        ([true, true], [true, true], [207, 207]),
        ([true, false], [true, true], [207, 404]),
        ([false, true], [true, true], [404, 207]),
        ([true, true], [true, false], [207, 403]),
        ([true, true], [false, true], [403, 207]),
    ] {
        (client.service.has_contacts, client.service.scheduling) = (is_on[0], scheduling.clone().filter(|_| is_on[1]));
        [client.user.may_use_contacts, client.user.may_use_calendars] = is_permitted;
        let listed = client.propfind(PRINCIPAL, "0", homes).await.values("href");
        let options = client.send("OPTIONS", "/dav/", &[], "").await;
        for ((home, class), status) in [(HOME, "addressbook"), (CALENDAR_HOME, "calendar-access")]
            .into_iter()
            .zip(statuses)
        {
            client.propfind(home, "1", "<displayname/>").await.assert(status, "");
            assert_eq!(listed.contains(&home.to_owned()), status == 207);
            assert_eq!(options.header("dav").contains(class), status == 207);
        }
        assert_eq!(options.header("allow").contains("MKCALENDAR"), statuses[1] == 207);
    }
}

#[tokio::test]
async fn request_for_one_kind_does_not_reach_the_other() {
    let (_world, client) = start_with_calendars().await;
    client.put_event("a", MORNING).await;
    client.send("MKCALENDAR", "contacts/", &[], "").await.assert(201, "");
    let book = format!("{BOOK}a");
    let copied = client.send("COPY", "calendar/a", &[("destination", &book)], "").await;
    copied.assert(403, "destination");
    for (path, report) in [(BOOK, "cal:calendar-query"), (CALENDAR, "c:addressbook-query")] {
        client.report(path, report, "").await.assert(403, "supported-report");
    }
    let misplaced = client.send("MKCALENDAR", &format!("{HOME}work/"), &[], "").await;
    misplaced.assert(403, "calendar-collection-location-ok");
    // A book stores what CalDAV defines as any other unknown property.
    let color = "<ic:calendar-color>no colour</ic:calendar-color>";
    client
        .send("PROPPATCH", BOOK, &[], set("propertyupdate", color))
        .await
        .assert(207, "200 OK");
    assert_eq!(
        client.propfind(BOOK, "0", color).await.values("calendar-color"),
        ["no colour"]
    );
}

#[tokio::test]
async fn below_their_level_calendars_name_the_upgrade_and_contacts_work() {
    let node = node_at_contacts_level(1).await;
    let client = Client::with_calendars(&node.services, "user1").await;
    client.propfind(CALENDAR_HOME, "0", "").await.assert(503, "upgrade");
    for path in [PRINCIPAL, BOOK] {
        client.propfind(path, "0", "<displayname/>").await.assert(207, "");
    }
}

#[tokio::test]
async fn s5_3_1_mkcalendar_creates_a_calendar_with_all_its_properties_or_not_at_all() {
    let (_world, client) = start_with_calendars().await;
    let components = |name: &str| {
        format!(
            "<cal:supported-calendar-component-set><cal:comp name='{name}'/></cal:supported-calendar-component-set>"
        )
    };
    let properties = format!(
        "<displayname>Work</displayname><cal:calendar-description>d</cal:calendar-description>\
         <ic:calendar-color>#FF0000FF</ic:calendar-color><ic:calendar-order>3</ic:calendar-order>{}\
         <cal:calendar-timezone-id>Europe/Berlin</cal:calendar-timezone-id>\
         <cal:schedule-calendar-transp><cal:transparent/></cal:schedule-calendar-transp>",
        components("VTODO")
    );
    let (unknown_zone, of_calendar) = (
        properties.replace("Berlin", "Nowhere"),
        "<resourcetype><collection/><cal:calendar/></resourcetype>",
    );
    for (method, path, body, status, part) in [
        (
            "MKCALENDAR",
            "work/",
            set("cal:mkcalendar", &unknown_zone),
            403,
            "valid-timezone",
        ),
        (
            "MKCALENDAR",
            "work/",
            set("cal:mkcalendar", &components("VJOURNAL")),
            403,
            "supported-calendar-component ",
        ),
        ("MKCALENDAR", "work/", set("mkcol", ""), 415, ""),
        ("MKCALENDAR", "work/", set("cal:mkcalendar", &properties), 201, ""),
        ("MKCALENDAR", "work/", String::new(), 405, "resource-must-be-null"),
        ("MKCALENDAR", "inbox/", String::new(), 405, ""),
        ("MKCALENDAR", "outbox/", String::new(), 405, ""),
        (
            "MKCALENDAR",
            "work/inner/",
            String::new(),
            403,
            "calendar-collection-location-ok",
        ),
        ("MKCOL", "other/", set("mkcol", of_calendar), 201, ""),
        (
            "PUT",
            "work/a",
            event("a", MORNING),
            403,
            "supported-calendar-component",
        ),
        ("PUT", "work/a", task("a"), 201, ""),
        ("DELETE", "other/", String::new(), 204, ""),
        ("DELETE", "calendar/", String::new(), 403, "default-calendar-needed"),
    ] {
        client.send(method, path, &[], body).await.assert(status, part);
    }
    let work = client.propfind("work/", "0", &properties).await;
    assert_eq!(
        work.values("prop"),
        ["Work d #FF0000FF 3 comp Europe/Berlin transparent"]
    );
    assert!(work.body.contains("VTODO") && !work.body.contains("VEVENT"));
    assert_eq!(
        client
            .propfind(CALENDAR_HOME, "1", "<resourcetype/>")
            .await
            .values("resourcetype"),
        [
            "collection",
            "collection calendar",
            "collection calendar",
            "collection schedule-inbox",
            "collection schedule-outbox"
        ]
    );
}

#[tokio::test]
async fn s5_2_proppatch_changes_a_calendar_and_the_default_alarms_of_the_home() {
    let (_world, client) = start_with_calendars().await;
    let patch = async |path: &str, properties: &str| {
        client
            .send("PROPPATCH", path, &[], set("propertyupdate", properties))
            .await
            .statuses()
    };
    let color = "<ic:calendar-color>teal</ic:calendar-color>";
    let refused = patch(
        CALENDAR,
        &format!("{color}<cal:supported-calendar-component-set/><ic:calendar-order>x</ic:calendar-order>"),
    )
    .await;
    assert_eq!(
        refused,
        [
            "supported-calendar-component-set 403",
            "calendar-order 409",
            "calendar-color 424"
        ]
    );
    assert_eq!(
        client.propfind(CALENDAR, "0", color).await.statuses(),
        ["calendar-color 404"]
    );
    let alarm = "<cal:default-alarm-vevent-date>BEGIN:VALARM</cal:default-alarm-vevent-date>";
    for (path, property, value) in [
        (CALENDAR, color, "teal"),
        (CALENDAR, alarm, "BEGIN:VALARM"),
        (CALENDAR_HOME, alarm, "BEGIN:VALARM"),
    ] {
        assert!(patch(path, property).await[0].ends_with(" 200"));
        assert_eq!(client.propfind(path, "0", property).await.values("prop"), [value]);
    }
}

#[tokio::test]
async fn s7_3_dates_are_in_the_zone_of_the_query_or_else_of_the_calendar() {
    let (_world, client) = start_with_calendars().await;
    client.put_event("day", "DTSTART;VALUE=DATE:20300101").await;
    let by_name = "<cal:calendar-timezone-id>Pacific/Auckland</cal:calendar-timezone-id>";
    client
        .send("PROPPATCH", CALENDAR, &[], set("propertyupdate", by_name))
        .await
        .assert(207, "200 OK");
    let definition = client
        .propfind(CALENDAR, "0", "<cal:calendar-timezone/>")
        .await
        .values("calendar-timezone")
        .remove(0);
    assert!(
        definition.contains("TZID:Pacific/Auckland") && !definition.contains("VEVENT"),
        "{definition}"
    );
    let evening_before = filter_of("VEVENT", &between("time-range", "20291231", "20300101"));
    for (zone, expected) in [
        (String::new(), &["day"][..]),
        ("<cal:timezone-id>America/New_York</cal:timezone-id>".to_owned(), &[]),
        (
            format!(
                "<cal:timezone>{}</cal:timezone>",
                definition.replace("Pacific/Auckland", "Own")
            ),
            &["day"],
        ),
    ] {
        assert_eq!(
            query(&client, &format!("{evening_before}{zone}")).await.hrefs(),
            expected,
            "{zone}"
        );
    }
    query(&client, "<cal:timezone>text</cal:timezone>")
        .await
        .assert(403, "valid-calendar-data");
}

#[tokio::test]
async fn s5_3_2_event_comes_back_byte_for_byte() {
    let (_world, client) = start_with_calendars().await;
    let odd = event("a", &format!("{MORNING} summary:Zoë<&>]]> X-A;b=\"c:d\":\\,"));
    for text in [odd.replace("\r\n", "\n"), odd.replace("Zoë", "Zo\r\n ë")] {
        let put = client
            .send("PUT", "calendar/a", &[("content-type", "text/calendar")], text.clone())
            .await;
        let get = client.get("calendar/a").await;
        assert_eq!((&get.body, get.header("etag")), (&text, put.header("etag")));
        assert_eq!(get.header("content-type"), "text/calendar; charset=utf-8");
        for root in ["cal:calendar-multiget", "cal:calendar-query", "sync-collection"] {
            let answer = client
                .report(CALENDAR, root, "<prop><cal:calendar-data/></prop><href>a</href>")
                .await;
            assert_eq!(answer.values("calendar-data"), [text.as_str()]);
        }
    }
}

#[tokio::test]
async fn s5_3_2_1_invalid_event_is_refused_with_its_precondition() {
    let (_world, client) = start_with_calendars().await;
    client.put_event("a", MORNING).await;
    let valid = event("b", MORNING);
    for (name, header, text, status, part) in [
        (
            "b",
            ("content-type", "text/vcard"),
            valid.clone(),
            403,
            "supported-calendar-data",
        ),
        ("b", ("depth", "0"), card("b", ""), 403, "valid-calendar-data"),
        (
            "b",
            ("depth", "0"),
            valid.replace("PRODID", "METHOD"),
            403,
            "valid-calendar-object-resource",
        ),
        (
            "b",
            ("depth", "0"),
            valid.replace("VEVENT", "VJOURNAL"),
            403,
            "supported-calendar-component",
        ),
        (
            "b",
            ("depth", "0"),
            event("b", &format!("{MORNING} RRULE:FREQ=SECONDLY")),
            403,
            "max-instances",
        ),
        (
            "b",
            ("depth", "0"),
            event("a", MORNING),
            409,
            "calendar/a</d:href></no-uid-conflict>",
        ),
        ("a", ("depth", "0"), valid.clone(), 409, "no-uid-conflict"),
        ("a", ("if-none-match", "*"), event("a", MORNING), 412, ""),
        ("a", ("if-match", "\"x\""), event("a", MORNING), 412, ""),
        ("a", ("if", "(<data:,old>)"), event("a", MORNING), 412, ""),
    ] {
        client
            .send("PUT", &format!("calendar/{name}"), &[header], text)
            .await
            .assert(status, part);
    }
    assert_eq!(query(&client, "").await.hrefs(), ["a"]);
}

#[tokio::test]
async fn s7_8_query_finds_by_type_time_text_and_alarm() {
    let (_world, client) = start_with_calendars().await;
    client
        .put_event("once", &format!("{MORNING} SUMMARY:Tea {ALARM}"))
        .await;
    client
        .put_event(
            "series",
            "DTSTART:20200106T090000Z RRULE:FREQ=YEARLY EXDATE:20710106T090000Z",
        )
        .await;
    client
        .send("PUT", "calendar/task", &[], task("task"))
        .await
        .assert(201, "");
    let range = |start: &str, end: &str| between("time-range", start, end);
    let text = |name: &str, text: &str| {
        format!("<cal:prop-filter name='{name}'><cal:text-match>{text}</cal:text-match></cal:prop-filter>")
    };
    let alarm =
        |start: &str, end: &str| format!("<cal:comp-filter name='VALARM'>{}</cal:comp-filter>", range(start, end));
    for (component, conditions, expected) in [
        ("VEVENT", String::new(), &["once", "series"][..]),
        ("VTODO", String::new(), &["task"]),
        ("VJOURNAL", String::new(), &[]),
        ("VEVENT", range("20700101", "20710101"), &["once", "series"]),
        ("VEVENT", range("20700303", "20700304"), &["once"]),
        // Only the instances show that these two have nothing; the spans do not.
        ("VEVENT", range("20700304", "20700305"), &[]),
        ("VEVENT", range("20710101", "20720101"), &[]),
        (
            "VEVENT",
            range("20700101", "20710101") + &text("SUMMARY", "tea"),
            &["once"],
        ),
        ("VEVENT", text("SUMMARY", "tea"), &["once"]),
        ("VEVENT", text("UID", "series"), &["series"]),
        ("VEVENT", alarm("20700301", "20700302"), &["once"]),
        ("VEVENT", alarm("20700303", "20700304"), &[]),
    ] {
        for properties in ["<prop><getetag/></prop>", "<prop><cal:calendar-data/></prop>"] {
            let found = query(&client, &format!("{properties}{}", filter_of(component, &conditions))).await;
            assert_eq!(found.hrefs(), expected, "{component} {conditions}");
        }
    }
    let of_one = client
        .report("calendar/task", "cal:calendar-query", &filter_of("VEVENT", ""))
        .await;
    assert_eq!(of_one.hrefs(), [""; 0]);
}

#[tokio::test]
async fn s9_6_report_expands_a_series_and_returns_only_the_parts_asked_for() {
    let (_world, client) = start_with_calendars().await;
    client
        .put_event(
            "a",
            &format!("{MORNING} SUMMARY:Tea RRULE:FREQ=HOURLY;INTERVAL=12 {ALARM}"),
        )
        .await;
    let read = async |root: &str, form: &str| {
        let content = format!("<prop><cal:calendar-data>{form}</cal:calendar-data></prop><href>a</href>");
        client.report(CALENDAR, root, &content).await
    };
    let parts = "<cal:comp name='VCALENDAR'><cal:comp name='VEVENT'><cal:prop name='DTSTART'/>\
        <cal:prop name='SUMMARY' novalue='yes'/></cal:comp></cal:comp>";
    let instance = |hour: &str| format!("BEGIN:VEVENT\r\nDTSTART:20700305T{hour}0000Z\r\nSUMMARY:\r\nEND:VEVENT\r\n");
    let expected = format!(
        "BEGIN:VCALENDAR\r\n{}{}END:VCALENDAR\r\n",
        instance("09"),
        instance("21")
    );
    for root in ["cal:calendar-multiget", "cal:calendar-query"] {
        let answer = read(root, &format!("{parts}{}", between("expand", "20700305", "20700306"))).await;
        assert_eq!(answer.values("calendar-data"), [expected.as_str()]);
    }
    let too_long = read("cal:calendar-query", &between("expand", "20700101", "22700101")).await;
    too_long.assert(403, "max-instances");
}

#[tokio::test]
async fn s7_10_free_busy_query_has_the_times_and_nothing_else() {
    let (_world, client) = start_with_calendars().await;
    client.put_event("a", &format!("{MORNING} SUMMARY:Secret")).await;
    client
        .put_event("b", "DTSTART:20700303T150000Z DURATION:PT1H TRANSP:TRANSPARENT")
        .await;
    for path in [CALENDAR, CALENDAR_HOME, PRINCIPAL] {
        let answer = client
            .report(
                path,
                "cal:free-busy-query",
                &between("time-range", "20700301", "20700401"),
            )
            .await;
        answer.assert(200, "20700303T090000Z/20700303T100000Z");
        assert!(!answer.body.contains("Secret") && !answer.body.contains("T150000Z/"));
        assert_eq!(answer.header("content-type"), "text/calendar");
    }
}

#[tokio::test]
async fn rfc6578_s3_5_sync_follows_copies_moves_and_deletions() {
    let (_world, client) = start_with_calendars().await;
    for uid in ["a", "b", "c"] {
        client.put_event(uid, MORNING).await;
    }
    client.send("MKCALENDAR", "work/", &[], "").await.assert(201, "");
    let sync = async |token: &str| {
        let content = format!("<sync-token>{token}</sync-token><prop><getetag/></prop>");
        client.report(CALENDAR, "sync-collection", &content).await
    };
    let first = sync("").await;
    assert_eq!(first.hrefs(), ["a", "b", "c"]);
    for (method, from, to, status) in [
        ("COPY", "calendar/a", "calendar/copy", 409),
        ("COPY", "calendar/a", "work/a", 201),
        ("MOVE", "calendar/a", "work/a", 204),
        ("MOVE", "calendar/b", "calendar/renamed", 201),
        ("MOVE", "calendar/c", "inbox/c", 403),
    ] {
        let destination = format!("{CALENDAR_HOME}{to}");
        client
            .send(method, from, &[("destination", &destination)], "")
            .await
            .assert(status, "");
    }
    assert_eq!(client.get("work/a").await.body, event("a", MORNING));
    assert_eq!(
        sync(&first.values("sync-token")[0]).await.hrefs(),
        ["a 404", "b 404", "renamed"]
    );
    sync("data:,old").await.assert(403, "valid-sync-token");
}

#[tokio::test]
async fn rfc6578_s5_token_is_a_condition_of_a_move() {
    let (_world, client) = start_with_calendars().await;
    for uid in ["a", "b"] {
        client.put_event(uid, MORNING).await;
    }
    let tokens = client
        .propfind(CALENDAR, "0", "<sync-token/>")
        .await
        .values("sync-token");
    let condition = format!("<{CALENDAR}> (<{}>)", tokens[0]);
    for (name, status) in [("a", 201), ("b", 412)] {
        let (path, destination) = (format!("{CALENDAR}{name}"), format!("{CALENDAR}moved-{name}"));
        let headers = [("destination", destination.as_str()), ("if", condition.as_str())];
        client.send("MOVE", &path, &headers, "").await.assert(status, "");
    }
    assert_eq!(query(&client, "").await.hrefs(), ["b", "moved-a"]);
}
