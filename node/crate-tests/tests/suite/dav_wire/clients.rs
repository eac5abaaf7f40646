//! Requests of the shapes that calendar clients send.

use dav_wire::caldav::*;
use dav_wire::*;

use super::object::{Line, Part};
use super::rfc4791::{DAY, DAY_RANGE, document};

fn listed(selection: &Selection) -> &[Element] {
    match selection {
        Selection::Listed(listed) | Selection::Expanded(listed) => listed,
        other => panic!("{other:?}"),
    }
}

fn names(properties: &[Element]) -> Vec<Name<'_>> {
    properties.iter().map(Element::name).collect()
}

/// A query for one type of component.
fn query(properties: &str, component: &str, conditions: &str) -> (Selection, CalendarFilter) {
    let content = format!(
        "<d:prop>{properties}</d:prop>
         <filter>
           <comp-filter name='VCALENDAR'><comp-filter name='{component}'>{conditions}</comp-filter></comp-filter>
         </filter>"
    );
    let query = CalendarQuery::parse(&document("calendar-query", &content)).unwrap();
    (query.selection, query.filter.unwrap())
}

/// `None` for each property that is not CalDAV's.
fn settings(updates: &[PropertyUpdate<'_>]) -> Vec<Option<CalendarSetting>> {
    Vec::from_iter(
        updates
            .iter()
            .map(|update| CalendarSetting::parse(update, true).unwrap()),
    )
}

fn condition(property: &str, attributes: &str, text: &str) -> String {
    format!(
        "<d:property-search><d:prop><{property}/></d:prop><d:match {attributes}>{text}</d:match></d:property-search>"
    )
}

/// The search, and the local parts of those whom it finds.
fn search(root: &str, content: &str) -> (PrincipalSearch, String) {
    let search = PrincipalSearch::parse(&document(root, content)).unwrap();
    let mut found = Vec::new();
    for (local, name, user_type) in [
        ("ann", "Änne Berg", UserType::Individual),
        ("bob", "Bob Bergmann", UserType::Individual),
        ("hall", "Berg Hall", UserType::Room),
    ] {
        let values = |property: SearchProperty| match property {
            SearchProperty::DisplayName => vec![name.to_owned()],
            SearchProperty::EmailAddresses => vec![format!("{local}@demo.test")],
            SearchProperty::UserAddresses => {
                vec![format!("/dav/principals/{local}/"), format!("mailto:{local}@demo.test")]
            }
            SearchProperty::CalendarHome => vec![format!("/dav/calendars/{local}/")],
            _ => Vec::new(),
        };
        if search.matches(user_type, values) {
            found.push(local);
        }
    }
    (search, found.join(" "))
}

#[test]
fn thunderbird_fetches_events_and_finds_its_principal_by_its_home() {
    let content = "<d:prop><d:getetag/><calendar-data/></d:prop><d:href>/c/a%40b.ics</d:href><d:href>/c/2.ics</d:href>";
    let body = document("calendar-multiget", content);
    assert_eq!(body.name(), MULTIGET);
    let multiget = Multiget::parse(body).unwrap();
    assert_eq!(multiget.hrefs, ["/c/a%40b.ics", "/c/2.ics"]);
    assert!(CalendarData::parse(&listed(&multiget.selection)[1]).unwrap().is_whole());

    let home = condition("calendar-home-set", "", "/dav/calendars/bob");
    let content = format!("{home}<d:prop><schedule-inbox-URL/><schedule-outbox-URL/></d:prop>");
    let (search, found) = search("d:principal-property-search", &content);
    assert_eq!(found, "bob");
    assert_eq!(
        names(listed(&search.selection)),
        [property::INBOX_URL, property::OUTBOX_URL]
    );
}

#[test]
fn evolution_lists_uids_and_asks_a_principal_for_free_time() {
    let parts = "<comp name='VCALENDAR'><comp name='VEVENT'><prop name='UID'/></comp></comp>";
    let (selection, filter) = query(
        &format!("<d:getetag/><calendar-data>{parts}</calendar-data>"),
        "VEVENT",
        "",
    );
    assert_eq!((filter.component(), filter.needs_data()), (Some("VEVENT"), false));
    let data = CalendarData::parse(&listed(&selection)[1]).unwrap();
    let (lines, object) = (&data.parts.component("VEVENT").unwrap().lines, Part::meeting());
    let returned = object.parts[0]
        .properties
        .iter()
        .filter(|line| lines.part_of(line) == LinePart::Whole);
    assert_eq!(Vec::from_iter(returned.map(|line| line.0)), ["UID"]);

    let address = condition("calendar-user-address-set", "", "mailto:Ann@demo.test");
    let content = format!("<d:apply-to-principal-collection-set/>{address}<d:prop><d:displayname/></d:prop>");
    let (search, found) = search("d:principal-property-search", &content);
    assert!(found == "ann" && search.applies_to_principal_collections);
    let body = document("free-busy-query", &format!("<time-range {DAY}/>"));
    assert_eq!(FreeBusyQuery::parse(&body).unwrap().range, DAY_RANGE);
}

#[test]
fn vdirsyncer_creates_a_calendar_by_mkcol_and_lists_a_period() {
    let content = "<d:set><d:prop><d:resourcetype><d:collection/>
        <ns0:calendar xmlns:ns0='urn:ietf:params:xml:ns:caldav' /></d:resourcetype></d:prop></d:set>";
    let body = document("d:mkcol", content);
    let updates = PropertyUpdate::of_mkcol(&body).unwrap();
    assert_eq!(names(&updates[0].property.children), property::CALENDAR_TYPES);
    assert_eq!(settings(&updates), [None]);

    for (component, expected) in [("VEVENT", true), ("VTODO", false)] {
        let (_, filter) = query(
            "<d:getcontenttype/><d:getetag/>",
            component,
            &format!("\n<time-range {DAY}/>\n"),
        );
        assert_eq!(filter.time_range(), Some(DAY_RANGE));
        assert_eq!(filter.matches(&&Part::meeting()), Ok(expected));
    }
}

#[test]
fn davx5_creates_a_calendar_and_lists_events_since_a_day() {
    let content = "<d:set><d:prop><d:displayname>Lab</d:displayname><a:calendar-color>#8BC34AFF</a:calendar-color>\
        <calendar-timezone-id>Europe/Vienna</calendar-timezone-id></d:prop></d:set>";
    let body = document("mkcalendar", content);
    let color = CalendarSetting::Color(Some(Color::parse("#8BC34AFF").unwrap()));
    let zone = CalendarSetting::Zone(Some(ClientZone::Id("Europe/Vienna".into())));
    assert_eq!(
        settings(&PropertyUpdate::of_mkcalendar(&body).unwrap()),
        [None, Some(color), Some(zone)]
    );

    let (_, filter) = query("<d:getetag/>", "VEVENT", "<time-range start='20260302T000000Z'/>");
    assert_eq!(
        filter.time_range(),
        Some(TimeRange {
            end: i64::MAX,
            ..DAY_RANGE
        })
    );
}

#[test]
fn python_caldav_expands_events_and_searches_for_open_tasks() {
    let properties = format!("<calendar-data><expand {DAY}/></calendar-data><d:getetag/>");
    let (selection, _) = query(&properties, "VEVENT", &format!("<time-range {DAY}/>"));
    let data = CalendarData::parse(&listed(&selection)[0]).unwrap();
    assert_eq!(data.recurrences, Recurrences::Expanded(DAY_RANGE));

    let is_not = |status: &str| {
        let text = format!("<text-match collation='i;octet' negate-condition='yes'>{status}</text-match>");
        format!("<prop-filter name='STATUS'>{text}</prop-filter>")
    };
    let no_date = "<prop-filter name='COMPLETED'><is-not-defined/></prop-filter>";
    let conditions = format!("{no_date}{}{}", is_not("COMPLETED"), is_not("CANCELLED"));
    let (_, filter) = query("<calendar-data/>", "VTODO", &conditions);
    for (status, expected) in [("IN-PROCESS", true), ("CANCELLED", false)] {
        let mut object = Part::meeting();
        object.parts[0].name = "VTODO";
        object.parts[0].properties.push(Line("STATUS", &[], status.into()));
        assert_eq!(filter.matches(&&object), Ok(expected));
    }
}

#[test]
fn python_caldav_lists_principals_with_the_properties_beside_prop() {
    let (search, found) = search(
        "d:principal-property-search",
        "<d:prop/><calendar-home-set/><d:displayname/>",
    );
    assert_eq!(found, "ann bob hall");
    assert_eq!(
        names(listed(&search.selection)),
        [Name::dav("displayname"), property::HOME_SET]
    );
}

#[test]
fn apple_creates_a_list_of_reminders() {
    let content = "<d:set><d:prop><a:calendar-order>3</a:calendar-order>
        <supported-calendar-component-set> <comp name='VTODO'/> </supported-calendar-component-set>
        <a:calendar-color symbolic-color='custom'>#1BADF8FF</a:calendar-color>
        <calendar-timezone>BEGIN:VCALENDAR&#13;\nEND:VCALENDAR&#13;\n</calendar-timezone>
        <schedule-calendar-transp> <opaque/> </schedule-calendar-transp></d:prop></d:set>";
    let expected = [
        CalendarSetting::Order(Some(3)),
        CalendarSetting::Components(["VTODO".to_owned()].into()),
        CalendarSetting::Color(Some(Color::parse("#1BADF8FF").unwrap())),
        CalendarSetting::Zone(Some(ClientZone::Definition("BEGIN:VCALENDAR\r\nEND:VCALENDAR".into()))),
        CalendarSetting::IsTransparent(false),
    ];
    let body = document("mkcalendar", content);
    assert_eq!(
        settings(&PropertyUpdate::of_mkcalendar(&body).unwrap()),
        expected.map(Some)
    );
}

#[test]
fn apple_expands_the_lists_of_delegates() {
    let nested = "<d:property name='calendar-user-address-set' namespace='urn:ietf:params:xml:ns:caldav'/>\
        <d:property name='email-address-set' namespace='http://calendarserver.org/ns/'/>";
    let lists = ["calendar-proxy-read-for", "calendar-proxy-write-for"];
    let list = |name: &str| {
        format!("<d:property name='{name}' namespace='http://calendarserver.org/ns/'>{nested}</d:property>")
    };
    let selection = Selection::of_expand_property(&document("d:expand-property", &lists.map(list).concat())).unwrap();
    assert_eq!(names(listed(&selection)), lists.map(Name::calendar_server));
    assert_eq!(
        names(&listed(&selection)[1].children),
        [property::USER_ADDRESSES, property::EMAIL_ADDRESSES]
    );
}

#[test]
fn apple_completes_attendees_and_rooms() {
    let conditions = |text: &str| {
        let properties = ["d:displayname", "s:email-address-set", "s:first-name", "s:unknown"];
        properties
            .map(|property| condition(property, "match-type='starts-with'", text))
            .concat()
    };
    for (attributes, text, expected) in [
        ("test='anyof'", "b", "bob hall"),
        ("test='anyof'", "ANN@", "ann"),
        ("test='anyof' type='ROOM'", "b", "hall"),
        ("", "b", ""),
    ] {
        let (_, found) = search(&format!("d:principal-property-search {attributes}"), &conditions(text));
        assert_eq!(found, expected, "{attributes} {text}");
    }
    for (context, words, expected) in [
        ("attendee", "berg", "ann bob"),
        ("attendee", "berg änne", "ann"),
        ("attendee", "bob@", "bob"),
        ("location", "berg", "hall"),
    ] {
        let tokens = String::from_iter(
            words
                .split(' ')
                .map(|word| format!("<s:search-token>{word}</s:search-token>")),
        );
        let content = format!("{tokens}<s:limit><s:nresults>9</s:nresults></s:limit><d:prop><s:record-type/></d:prop>");
        let (report, found) = search(
            &format!("s:calendarserver-principal-search context='{context}'"),
            &content,
        );
        assert_eq!((found.as_str(), report.limit), (expected, Some(9)), "{context} {words}");
    }
}
