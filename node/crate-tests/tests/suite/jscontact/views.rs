//! From vCard to JSContact.

use jscontact::limits::{JSCONTACT_COMPONENTS_MAX, JSCONTACT_PARTS_MAX};
use jscontact::search::{self, Field};
use jscontact::{Refusal, patch, view};
use serde_json::{Value, json};

use super::{APPLE, MODERN, card, seed_card};

/// The entries of a map without their ids, ordered by their text.
fn entries(map: &Value) -> Value {
    let mut entries = Vec::from_iter(map.as_object().unwrap().values().cloned());
    entries.sort_by_key(Value::to_string);
    entries.into()
}

#[test]
fn a_card_of_an_iphone_has_labels_preferences_dates_and_a_photo() {
    let view = view(&seed_card(APPLE));
    let components = json!([{"kind": "surname", "value": "Müller"}, {"kind": "given", "value": "Ann"}]);
    assert_eq!(view["name"], json!({"full": "Ann Müller", "components": components}));
    assert_eq!([&view["uid"], &view["updated"]], ["A-1", "2020-01-02T03:04:05Z"]);
    assert_eq!(view["keywords"], json!({"lab": true, "a,b": true}));
    let street = json!([{"kind": "name", "value": "Weg 1"}, {"kind": "locality", "value": "Bonn"}]);
    for (map, expected) in [
        (
            "emails",
            json!([
                {"address": "ann@home.test", "label": "Other"},
                {"address": "ann@work.test", "contexts": {"work": true}, "pref": 1},
            ]),
        ),
        (
            "phones",
            json!([{"number": "+49 1", "features": {"mobile": true, "voice": true}}]),
        ),
        (
            "addresses",
            json!([{"components": street, "contexts": {"private": true}}]),
        ),
        ("organizations", json!([{"name": "Lab"}])),
        ("nicknames", json!([{"name": "Annie"}, {"name": "Nan"}])),
        (
            "anniversaries",
            json!([{"kind": "birth", "date": {"month": 5, "day": 17}}]),
        ),
        (
            "onlineServices",
            json!([{"service": "Jabber", "uri": "xmpp:ann@a.test"}]),
        ),
        (
            "media",
            json!([{"kind": "photo", "mediaType": "image/jpeg", "uri": "data:image/jpeg;base64,/9j/4AAQSkZJRg=="}]),
        ),
    ] {
        assert_eq!(entries(&view[map]), expected, "{map}");
    }
}

#[test]
fn version_4_has_its_ids_and_its_json_properties() {
    let view = view(&seed_card(MODERN));
    assert_eq!(
        view["emails"],
        json!({"e1": {"address": "bo@a.test", "pref": 2, "a.test:checked": true}})
    );
    assert_eq!(view["a.test:list"], json!([1, {"b": ";"}]));
    assert_eq!(view["relatedTo"], json!({"urn:uuid:2": {"relation": {"friend": true}}}));
    assert_eq!(
        [&view["kind"], &view["created"]],
        ["individual", "2019-12-31T23:00:00Z"]
    );
    assert_eq!(entries(&view["addresses"])[0]["full"], "Road 2\nOslo");
}

#[test]
fn dates_are_read_in_every_spelling_in_both_versions() {
    for (text, expected) in [
        ("1990-05-17", json!({"year": 1990, "month": 5, "day": 17})),
        ("19900517", json!({"year": 1990, "month": 5, "day": 17})),
        ("1990-05-17T00:00:00", json!({"year": 1990, "month": 5, "day": 17})),
        ("--0517", json!({"month": 5, "day": 17})),
        ("--05-17", json!({"month": 5, "day": 17})),
        ("1990-05", json!({"year": 1990, "month": 5})),
        (
            "19900517T120000+0200",
            json!({"@type": "Timestamp", "utc": "1990-05-17T10:00:00Z"}),
        ),
        ("soon", json!(null)),
    ] {
        for version in ["3.0", "4.0"] {
            let view = Value::from(view(&card(version, &format!("BDAY;PROP-ID=b:{text}"))));
            assert_eq!(view["anniversaries"]["b"]["date"], expected, "{text}");
        }
    }
}

#[test]
fn json_properties_and_a_stale_order_hide_no_other_line() {
    let lines = "EMAIL;PROP-ID=e:new@a.test\nJSPROP;JSPTR=emails/e/address:\"old@a.test\"\nJSPROP;JSPTR=emails/gone/x:1\n\
                 JSPROP;JSPTR=uid:\"other\"\nJSPROP;JSPTR=phones:5\nJSPROP;JSPTR=kind:5\nN;JSCOMPS=\";1\":Added;Ann;;;";
    let components = json!([{"kind": "surname", "value": "Added"}, {"kind": "given", "value": "Ann"}]);
    let expected = json!({
        "@type": "Card", "version": "1.0", "uid": "u", "emails": {"e": {"address": "new@a.test"}}, "name": {"components": components},
    });
    assert_eq!(Value::from(view(&card("4.0", lines))), expected);
}

#[test]
fn what_exceeds_a_limit_is_left_out_and_prevents_a_patch() {
    for line in [
        format!("N:{}", "a,".repeat(3 * JSCONTACT_COMPONENTS_MAX)),
        format!("N;JSCOMPS=\"{}\":{}", ";0".repeat(200), "a".repeat(100_000)),
        format!("NICKNAME:{}", "a,".repeat(JSCONTACT_PARTS_MAX)),
        format!("JSPROP;JSPTR=a:[{}0]", "0,".repeat(JSCONTACT_PARTS_MAX)),
    ] {
        let card = card("4.0", &format!("{line}\nKIND:org"));
        let mut view = view(&card);
        assert_eq!(
            view,
            super::object(json!({"@type": "Card", "version": "1.0", "uid": "u", "kind": "org"}))
        );
        view.remove("kind");
        assert_eq!(patch(&card, &view).unwrap_err(), Refusal::TooLarge);
    }
}

#[test]
fn a_search_finds_the_texts_of_the_view() {
    let card = seed_card(APPLE);
    assert_eq!(
        search::texts(&card, Field::Email),
        ["ann@work.test", "ann@home.test", "Other"]
    );
    assert_eq!(search::texts(&card, Field::Surname), ["Müller"]);
    let view = Value::from(view(&card)).to_string();
    for text in search::texts(&card, Field::Any) {
        assert!(view.contains(&text), "{text}");
    }
}
