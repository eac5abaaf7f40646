//! What has to hold for any bytes, as a body, a header or a path. The fuzz target `dav` runs the same check.

use super::object::Part;
use super::wire::caldav::{
    CalendarData, CalendarQuery, CalendarSetting, Component, FreeBusyAnswer, FreeBusyQuery, ScheduleTag,
    schedule_response,
};
use super::wire::limits::DAV_XML_NAME_BYTES_MAX;
use super::wire::{
    CardFilter, Element, EntityTags, IfList, LineParts, Multiget, Multistatus, Name, PrincipalSearch, PropertyUpdate,
    Propstats, Selection, SyncCollection, UserType, decode_segment, encode_segment, path_segments,
};

/// Returns whether the input is an XML document.
pub(super) fn check(input: &[u8]) -> bool {
    let text = String::from_utf8_lossy(input);
    let _ = (
        IfList::parse(&text),
        EntityTags::strong(&text),
        path_segments("/a/", &text),
        ScheduleTag::of_condition(&text),
    );
    assert_eq!(decode_segment(&encode_segment(&text)).as_deref(), Some(&*text));
    let Ok(root) = Element::parse(input) else {
        return false;
    };
    let _ = (
        Selection::of_propfind(Some(&root)),
        Selection::of_expand_property(&root),
    );
    let updates = [
        PropertyUpdate::of_proppatch(&root),
        PropertyUpdate::of_mkcol(&root),
        PropertyUpdate::of_mkcalendar(&root),
    ];
    for update in updates.iter().flatten().flatten() {
        let _ = CalendarSetting::parse(update, true);
        // A replaced control character can make a namespace too long for our own parser, which never reads a stored value.
        if let Ok(Some(stored)) = update.dead_value()
            && !stored.contains('\u{fffd}')
        {
            let property = Element::parse(stored.as_bytes()).unwrap();
            assert_eq!(property.name().local, update.property.name().local);
        }
    }
    let _ = (
        SyncCollection::parse(&root),
        FreeBusyQuery::parse(&root),
        Multiget::parse(root.clone()),
    );
    if let Ok(search) = PrincipalSearch::parse(&root) {
        search.matches(UserType::Individual, |_| vec!["Änne".to_owned()]);
    }
    check_queries(&root);
    let answers = [(root.text.clone(), FreeBusyAnswer::Times(text.into_owned()))];
    assert_eq!(
        Element::parse(schedule_response(&answers).as_bytes())
            .unwrap()
            .children
            .len(),
        1
    );
    for element in root.children.iter().take(8).chain([&root]) {
        check_echo(element);
    }
    true
}

/// What a filter says about an object before it is read agrees with what it says afterwards.
fn check_queries(root: &Element) {
    let object = Part::meeting();
    let event = &object.parts[0];
    if let Ok(CalendarQuery {
        filter: Some(filter), ..
    }) = CalendarQuery::parse(root)
    {
        let has_type = filter.component().is_none_or(|name| name == "VEVENT");
        let overlaps = filter.time_range().is_none_or(|range| event.overlaps(range).unwrap());
        let may_match = has_type && overlaps && filter.may_match_uid("a-1");
        let matches = filter.matches(&&object).unwrap();
        assert!(may_match || !matches);
        assert!(filter.needs_data() || matches == has_type);
    }
    if let Some(Ok(Some(filter))) = root.child(Name::carddav("filter")).map(CardFilter::parse) {
        let _ = filter.matches(event.properties.iter());
    }
    for property in root.all(Name::dav("prop")).flat_map(|list| &list.children).take(8) {
        let _ = (CalendarData::parse(property), LineParts::of_address_data(property));
    }
}

/// A response can name any element of a request, and gives its text back.
fn check_echo(element: &Element) {
    let is_illegal = |it| matches!(it, '\0'..' ' | '\u{fffe}' | '\u{ffff}') && !matches!(it, '\t' | '\n' | '\r');
    let namespace = element.name().namespace.replace(is_illegal, "\u{fffd}");
    // The replacement character is longer. The response is valid then too, but our own parser would refuse it.
    if namespace.len() > DAV_XML_NAME_BYTES_MAX {
        return;
    }
    let (mut properties, mut multistatus) = (Propstats::default(), Multistatus::default());
    properties.with_status(200).text(element.name(), &element.text);
    multistatus.properties("/", properties);
    let response = Element::parse(multistatus.finish(None).as_bytes()).unwrap();
    let path = ["response", "propstat", "prop"].into_iter();
    let echo = &path
        .fold(&response, |it, name| it.child(Name::dav(name)).unwrap())
        .children[0];
    assert_eq!(echo.name().local, element.name().local);
    assert_eq!(echo.name().namespace, namespace);
    assert_eq!(echo.text, element.text.replace(is_illegal, "\u{fffd}"));
}
