//! From JSContact to vCard.

use jscontact::limits::{JSCONTACT_COMPONENTS_MAX, JSCONTACT_SEPARATOR_BYTES_MAX};
use jscontact::{Refusal, create, patch, view};
use serde_json::{Value, json};
use vcard::VCard;

use super::{APPLE, MODERN, card, id_of, object, seed_card};

/// Sets the value at a path, checks that it reads back, and returns the lines that have gone (`-`) and come (`+`).
#[track_caller]
pub(super) fn difference(card: &VCard, path: &str, value: Value) -> Vec<String> {
    let mut wanted = Value::from(view(card));
    let (parents, last) = path.rsplit_once('/').unwrap_or(("", path));
    let parents = parents.split('/').filter(|name| !name.is_empty());
    let parent = parents.fold(&mut wanted, |parent, name| &mut parent[name]);
    match value {
        Value::Null => _ = parent.as_object_mut().unwrap().remove(last),
        value => parent[last] = value,
    }
    let patched = patch(card, &object(wanted.clone())).unwrap();
    assert_eq!(patched.view, object(wanted));
    let only_in = |sign: char, one: &VCard, other: &VCard| {
        let lines = one
            .lines()
            .iter()
            .filter(|line| other.lines().iter().all(|it| it.as_str() != line.as_str()));
        Vec::from_iter(lines.map(|line| format!("{sign}{}", line.as_str().replace("\n ", "").trim_end())))
    };
    [only_in('-', card, &patched.vcard), only_in('+', &patched.vcard, card)].concat()
}

#[test]
fn a_changed_line_keeps_its_id_and_its_unknown_parameters() {
    let card = seed_card(APPLE);
    let (id, old) = (
        id_of(&card, "emails", "ann@work"),
        "-EMAIL;type=INTERNET;type=WORK;type=pref;X-MINE=1:ann@work.test",
    );
    for (member, value, new) in [
        (
            "address",
            json!("a@b.test"),
            "EMAIL;TYPE=INTERNET,WORK,pref;X-MINE=1;PROP-ID=ID:a@b.test",
        ),
        (
            "pref",
            json!(null),
            "EMAIL;TYPE=INTERNET,WORK;X-MINE=1;PROP-ID=ID:ann@work.test",
        ),
        (
            "contexts",
            json!({"private": true}),
            "EMAIL;TYPE=INTERNET,pref;X-MINE=1;TYPE=HOME;PROP-ID=ID:ann@work.test",
        ),
    ] {
        let new = format!("+{}", new.replace("=ID", &format!("={id}")));
        assert_eq!(difference(&card, &format!("emails/{id}/{member}"), value), [old, &new]);
    }
}

#[test]
fn labels_are_those_of_apple_and_go_with_their_line() {
    let card = seed_card(APPLE);
    let (email, phone) = (id_of(&card, "emails", "ann@home"), id_of(&card, "phones", "+49"));
    let label = "-item1.X-ABLabel:_$!<Other>!$_";
    assert_eq!(
        difference(&card, &format!("emails/{email}/label"), json!("club")),
        [label, "+item1.X-ABLabel:club"]
    );
    assert_eq!(
        difference(&card, &format!("emails/{email}"), json!(null)),
        ["-item1.EMAIL;type=INTERNET:ann@home.test", label]
    );
    assert_eq!(
        difference(&card, &format!("phones/{phone}/label"), json!("car")),
        [
            "-TEL;type=CELL;type=VOICE:+49 1",
            "+item4.TEL;TYPE=CELL,VOICE:+49 1",
            "+item4.X-ABLabel:car"
        ]
    );
}

#[test]
fn lists_and_names_change_only_in_their_part() {
    let card = seed_card(APPLE);
    let nickname = format!("nicknames/{}", id_of(&card, "nicknames", "Annie"));
    assert_eq!(
        difference(&card, &nickname, json!(null)),
        ["-NICKNAME:Annie,Nan", "+NICKNAME:Nan"]
    );
    assert_eq!(
        difference(&card, "keywords/new", json!(true)),
        ["-CATEGORIES:lab,a\\,b", "+CATEGORIES:lab,a\\,b,new"]
    );
    assert_eq!(
        difference(&card, "name/full", json!("Dr Ann")),
        ["-FN:Ann Müller", "+FN:Dr Ann"]
    );
    assert_eq!(
        difference(&card, "name/full", json!(null)),
        ["-FN:Ann Müller", "+FN;DERIVED=TRUE:Ann Müller"]
    );
    let components = json!([{"kind": "surname", "value": "Lee"}]);
    assert_eq!(
        difference(&card, "name/components", components),
        ["-N:Müller;Ann;;;", "+N:Lee;;;;"]
    );
}

#[test]
fn each_version_gets_its_own_spelling() {
    let photo = json!({"kind": "photo", "mediaType": "image/png", "uri": "data:image/png;base64,iVBORw=="});
    for (path, value, three, four) in [
        (
            "media/k",
            photo,
            "PHOTO;ENCODING=b;TYPE=PNG;PROP-ID=k:iVBORw==",
            "PHOTO;PROP-ID=k:data:image/png;base64,iVBORw==",
        ),
        (
            "emails/k",
            json!({"address": "a", "pref": 1}),
            "EMAIL;TYPE=PREF;PROP-ID=k:a",
            "EMAIL;PREF=1;PROP-ID=k:a",
        ),
        (
            "anniversaries/k",
            json!({"kind": "birth", "date": {"month": 2, "day": 29}}),
            "BDAY;X-APPLE-OMIT-YEAR=1604;PROP-ID=k:1604-02-29",
            "BDAY;PROP-ID=k:--0229",
        ),
        (
            "updated",
            json!("2021-01-02T03:04:05Z"),
            "REV:2021-01-02T03:04:05Z",
            "REV:20210102T030405Z",
        ),
        ("kind", json!("group"), "X-ADDRESSBOOKSERVER-KIND:group", "KIND:group"),
    ] {
        for (version, line) in [("3.0", three), ("4.0", four)] {
            assert_eq!(
                difference(&card(version, "FN:a"), path, value.clone()),
                [format!("+{line}")]
            );
        }
    }
}

#[test]
fn groups_have_the_uids_of_their_members_in_both_spellings() {
    let apple = card(
        "3.0",
        "X-ADDRESSBOOKSERVER-KIND:group\nX-ADDRESSBOOKSERVER-MEMBER:urn:uuid:A-1",
    );
    assert_eq!(
        (&view(&apple)["kind"], &view(&apple)["members"]),
        (&json!("group"), &json!({"A-1": true}))
    );
    assert_eq!(
        difference(&apple, "members/B", json!(true)),
        ["+X-ADDRESSBOOKSERVER-MEMBER:urn:uuid:B"]
    );
    let modern = card("4.0", "KIND:group\nMEMBER:urn:uuid:1\nMEMBER:urn:uuid:2");
    assert_eq!(
        difference(&modern, "members/urn:uuid:1", json!(null)),
        ["-MEMBER:urn:uuid:1"]
    );
    assert_eq!(
        difference(&modern, "members/urn:uuid:3", json!(true)),
        ["+MEMBER:urn:uuid:3"]
    );
}

#[test]
fn a_new_card_is_plain_version_3_and_its_view_shows_what_was_normalised() {
    let (given, surname) = (
        json!({"kind": "given", "value": "Ann"}),
        json!({"kind": "surname", "value": "Lee"}),
    );
    let address = json!({"components": [{"kind": "name", "value": "Weg 1"}, {"kind": "locality", "value": "Bonn"}]});
    let created = create(&object(json!({
        "uid": "u",
        "name": {"@type": "Name", "components": [given, {"kind": "given2", "value": ""}, surname], "isOrdered": false},
        "addresses": {"a": address},
        "notes": {"n": {"note": "a\r\nb\0"}},
    })))
    .unwrap();
    let lines = "BEGIN:VCARD|VERSION:3.0|UID:u|FN;DERIVED=TRUE:Ann Lee|N:Lee;Ann;;;|ADR;PROP-ID=a:;;Weg 1;Bonn;;;|\
                 NOTE;PROP-ID=n:a\\nb |END:VCARD|";
    assert_eq!(created.vcard.to_string(), lines.replace('|', "\r\n"));
    assert_eq!(created.view["name"], json!({"components": [surname, given]}));
    assert_eq!(created.view["notes"]["n"]["note"], "a\nb ");
    let nameless = create(&object(json!({"uid": "u", "emails": {"e": {"address": "a@a.test"}}}))).unwrap();
    assert_eq!(
        (nameless.vcard.display_name(), nameless.view.get("name")),
        ("a@a.test".to_owned(), None)
    );
}

#[test]
fn two_equal_surnames_are_both_kept() {
    let components = json!([{"kind": "surname", "value": "García"}, {"kind": "surname2", "value": "García"}]);
    let created = create(&object(json!({"uid": "u", "name": {"components": components}}))).unwrap();
    assert_eq!(created.view["name"]["components"], components);
}

#[test]
fn a_value_of_the_wrong_type_is_refused_with_its_path() {
    let card = seed_card(MODERN);
    for (change, path) in [
        (json!({"uid": "other"}), "uid"),
        (json!({"@type": "Group"}), "@type"),
        (json!({"version": "9.0"}), "version"),
        (json!({"Emails": {}}), "Emails"),
        (json!({"emails": []}), "emails"),
        (json!({"emails": {"a b": {"address": "a"}}}), "emails/a b"),
        (json!({"emails": {"e": {"address": 1}}}), "emails/e"),
        (json!({"emails": {"e": {"label": "a"}}}), "emails/e"),
        (json!({"emails": {"e": {"address": "a", "pref": 101}}}), "emails/e"),
        (json!({"phones": {"p": {"number": "1", "@type": "Link"}}}), "phones/p"),
        (json!({"keywords": {"a": false}}), "keywords/a"),
        (json!({"created": "yesterday"}), "created"),
        (json!({"members": {"a": true}}), "members"),
        (
            json!({"name": {"components": [{"kind": "middle", "value": "a"}]}}),
            "name",
        ),
        (json!({"a.test:b": "$serde"}), "a.test:b"),
    ] {
        let wanted = view(&card).into_iter().chain(object(change)).collect();
        assert_eq!(
            patch(&card, &wanted).unwrap_err(),
            Refusal::Invalid(vec![path.to_owned()])
        );
    }
    let large = json!({"uid": "u", "notes": {"n": {"note": "a".repeat(mail_model::limits::CARD_BYTES_MAX)}}});
    assert_eq!(create(&object(large)).unwrap_err(), Refusal::TooLarge);
}

#[test]
fn a_name_or_an_address_with_a_pronunciation_keeps_its_line() {
    let components = json!([{"kind": "surname", "value": "Smith", "phonetic": "smɪθ"}]);
    let name = json!({"full": "a", "components": components, "phoneticSystem": "ipa", "phoneticScript": "Latn"});
    let added = difference(&card("4.0", "FN:a"), "name", name);
    assert_eq!(added[0], "+N:Smith;;;;");
    assert!(added[1].starts_with("+JSPROP;JSPTR=name/components:["), "{added:?}");
    let components = json!([{"kind": "locality", "value": "Bonn", "phonetic": "bɔn"}]);
    let address = json!({"components": components, "phoneticSystem": "ipa"});
    let added = difference(&card("4.0", "FN:a"), "addresses/a", address);
    assert_eq!(added[0], "+ADR;PROP-ID=a:;;;Bonn;;;");
}

#[test]
fn a_phone_uri_stays_a_uri() {
    let card = card("4.0", "TEL;PROP-ID=p;VALUE=uri:tel:1");
    assert_eq!(
        difference(&card, "phones/p/number", json!("tel:2;ext=3"))[1],
        "+TEL;PROP-ID=p;VALUE=uri:tel:2;ext=3"
    );
}

#[test]
fn a_change_that_would_multiply_in_size_is_refused_before_it_is_converted() {
    let keys = |count: usize| Value::from_iter((0..count).map(|number| (format!("a{number}"), true)));
    let refusal = |name: &str, value: Value| create(&object(json!({"uid": "u", name: value}))).unwrap_err();
    let related = json!({"a".repeat(500_000): keys(20_000)});
    assert_eq!(refusal("relatedTo", related), Refusal::TooLarge);
    let related = json!({"a": {"relation": keys(JSCONTACT_COMPONENTS_MAX + 1)}});
    assert_eq!(
        refusal("relatedTo", related),
        Refusal::Invalid(vec!["relatedTo/a".into()])
    );
    let name = json!({"full": "a", "defaultSeparator": "-".repeat(JSCONTACT_SEPARATOR_BYTES_MAX + 1)});
    assert_eq!(refusal("name", name), Refusal::Invalid(vec!["name".into()]));
}
