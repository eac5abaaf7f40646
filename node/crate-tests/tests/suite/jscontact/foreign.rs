//! Cards that other clients have written or edited: repeated lines, odd labels, and parameters that have become stale.

use jscontact::limits::JSCONTACT_LABEL_BYTES_MAX;
use jscontact::search::{self, Field};
use jscontact::{create, patch, view};
use serde_json::{Value, json};
use vcard::VCard;

use super::patches::difference;
use super::{card, id_of, object};

/// A new card, after a client has replaced a text in it and kept everything else.
fn edited(mut new: Value, from: &str, to: &str) -> VCard {
    new["uid"] = "u".into();
    let text = create(&object(new)).unwrap().vcard.to_string();
    assert!(text.contains(from), "{text}");
    VCard::parse(&text.replace(from, to)).unwrap()
}

#[test]
fn removing_any_entry_leaves_the_others_with_their_ids() {
    for (map, lines) in [
        ("phones", "a.TEL:1\na.X-ABLabel:a\nb.TEL:1\nb.X-ABLabel:b\nTEL:1"),
        ("phones", "TEL;PROP-ID=p:1\nTEL;PROP-ID=p-2:2\nTEL;PROP-ID=p:3"),
        ("nicknames", "NICKNAME:a,a,a"),
        ("nicknames", "NICKNAME;PROP-ID=n:a,b\nNICKNAME:c"),
    ] {
        let card = card("3.0", lines);
        let entries = object(view(&card)[map].clone());
        assert_eq!(entries.len(), 3);
        for id in entries.keys() {
            let mut wanted = view(&card);
            wanted[map].as_object_mut().unwrap().remove(id);
            assert_eq!(patch(&card, &wanted).unwrap().view, wanted, "{id} of {lines}");
        }
    }
}

#[test]
fn a_nickname_keeps_its_id_when_a_client_appends_another() {
    let card = edited(json!({"nicknames": {"n": {"name": "a"}}}), "=n:a", "=n:a,b");
    assert_eq!(id_of(&card, "nicknames", ":\"a\""), "n");
}

#[test]
fn an_empty_or_long_label_survives_a_change_of_its_line() {
    for label in [String::new(), "a".repeat(JSCONTACT_LABEL_BYTES_MAX + 1)] {
        let card = card("3.0", &format!("item1.TEL;PROP-ID=p:1\nitem1.X-ABLabel:{label}"));
        assert_eq!(
            difference(&card, "phones/p/number", json!("2")),
            ["-item1.TEL;PROP-ID=p:1", "+item1.TEL;PROP-ID=p:2"]
        );
    }
}

#[test]
fn a_line_stays_in_its_group_when_its_own_label_is_removed() {
    let card = card("4.0", "home.TEL;PROP-ID=p;LABEL=a:1\nhome.EMAIL:a");
    assert_eq!(
        difference(&card, "phones/p/label", json!(null))[1],
        "+home.TEL;PROP-ID=p:1"
    );
}

#[test]
fn a_new_kind_replaces_both_of_its_spellings() {
    let card = card("4.0", "KIND:group\nX-ADDRESSBOOKSERVER-KIND:group");
    assert_eq!(
        difference(&card, "kind", json!("org")),
        ["-KIND:group", "-X-ADDRESSBOOKSERVER-KIND:group", "+KIND:org"]
    );
}

#[test]
fn a_derived_name_that_a_client_has_edited_is_shown_and_kept() {
    for new in [
        json!({"name": {"components": [{"kind": "given", "value": "Ann"}]}}),
        json!({"organizations": {"o": {"name": "Ann"}}}),
    ] {
        let card = edited(new, "TRUE:Ann", "TRUE:Boss");
        assert_eq!(search::texts(&card, Field::Name)[0], "Boss");
        let mut wanted = view(&card);
        assert_eq!(wanted["name"]["full"], "Boss");
        wanted.insert("nicknames".to_owned(), json!({"n": {"name": "Boss"}}));
        assert_eq!(patch(&card, &wanted).unwrap().view, wanted);
    }
}

#[test]
fn a_pronunciation_does_not_pass_to_another_component() {
    let components = json!([{"kind": "surname", "value": "Lee", "phonetic": "li"}]);
    let new = json!({"name": {"full": "a", "components": components}});
    for (line, expected) in [
        ("N:Lee;;;;", components),
        ("N:;Bo;;;", json!([{"kind": "given", "value": "Bo"}])),
        ("N:;;;;", json!(null)),
    ] {
        let card = edited(new.clone(), "N:Lee;;;;", line);
        assert_eq!(view(&card)["name"]["components"], expected);
    }
}
