//! Seeded sequences of changes, and damaged cards.

use jscontact::{Object, create, view};
use serde_json::{Value, json};

use super::any_card::{check, check_change};
use super::{APPLE, MODERN, object, seed_card};

const TEXTS: [&str; 6] = ["a", "Zoë  B", "a;b,c:d", "back\\nslash\\", "two\nlines", "\"^n' ~/"];

struct Random(u64);

impl Random {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) as usize % bound
    }

    fn pick<T: Clone>(&mut self, items: &[T]) -> T {
        items[self.below(items.len())].clone()
    }

    /// `entry` with some of the members of `optional`.
    fn with_some(&mut self, mut entry: Value, optional: Value) -> Value {
        for (name, value) in object(optional)
            .into_iter()
            .chain([("a.test:x".to_owned(), json!([null, "\x7f"]))])
        {
            if self.below(3) == 0 {
                entry[name] = value;
            }
        }
        entry
    }

    /// A map, and an entry for it in the stored form.
    fn entry(&mut self) -> (&'static str, Value) {
        let (text, other) = (self.pick(&TEXTS), self.pick(&TEXTS));
        let contexts = self.pick(&[json!({"work": true}), json!({"private": true, "a.test:Club": true})]);
        let common = json!({"contexts": contexts, "pref": self.pick(&[1, 7]), "label": other});
        let date = self.pick(&[
            json!({"year": 1990, "month": 1, "day": 2}),
            json!({"month": 3, "day": 4}),
            json!({"year": 12_000}),
        ]);
        let (number, street) = (
            json!({"kind": "number", "value": text}),
            json!({"kind": "name", "value": other, "phonetic": "p"}),
        );
        let kind = self.pick(&["entry", "a.test:b"]);
        let (map, entry, optional) = self.pick(&[
            ("emails", json!({"address": text}), common.clone()),
            (
                "phones",
                json!({"number": text, "features": {"fax": true}}),
                common.clone(),
            ),
            (
                "links",
                json!({"uri": text}),
                json!({"kind": "contact", "mediaType": "text/html", "label": other}),
            ),
            (
                "onlineServices",
                json!({"user": text}),
                json!({"uri": "xmpp:a", "service": other}),
            ),
            (
                "media",
                json!({"kind": "logo", "uri": "data:image/gif;base64,R0lG", "mediaType": "image/gif"}),
                common.clone(),
            ),
            ("directories", json!({"kind": kind, "uri": text}), common),
            ("nicknames", json!({"name": text}), json!({"pref": 1})),
            (
                "notes",
                json!({"note": text}),
                json!({"author": {"name": other}, "created": "2020-01-02T03:04:05Z"}),
            ),
            (
                "titles",
                json!({"kind": "role", "name": text}),
                json!({"organizationId": "a"}),
            ),
            (
                "personalInfo",
                json!({"kind": "expertise", "value": text}),
                json!({"level": "high", "listAs": 2}),
            ),
            (
                "organizations",
                json!({"units": [{"name": text, "sortAs": "s"}]}),
                json!({"name": other, "sortAs": text}),
            ),
            (
                "anniversaries",
                json!({"kind": "birth", "date": date}),
                json!({"place": {"full": text}}),
            ),
            (
                "addresses",
                json!({"components": [street]}),
                json!({"full": text, "countryCode": "DE", "timeZone": "Etc/UTC"}),
            ),
            (
                "addresses",
                json!({"components": [number, street]}),
                json!({"isOrdered": true, "coordinates": "geo:1,2"}),
            ),
        ]);
        (map, self.with_some(entry, optional))
    }

    /// A new value for one property of `card`.
    fn change(&mut self, card: &Object) -> Object {
        let text = self.pick(&TEXTS);
        let (map, entry) = match self.below(8) {
            0 => {
                let parts = json!([{"kind": "given", "value": text}, {"kind": "separator", "value": ", "}, {"kind": "surname", "value": "b"}]);
                let optional = json!({"full": text, "sortAs": {"given": "g"}, "defaultSeparator": "-"});
                return object(
                    json!({"name": self.with_some(json!({"components": parts, "isOrdered": true}), optional)}),
                );
            }
            1 => return object(json!({self.pick(&["a.test:y", "prodId", "future"]): text})),
            2 => ("keywords", json!(true)),
            _ => self.entry(),
        };
        let mut entries = card.get(map).cloned().map(object).unwrap_or_default();
        let ids = Vec::from_iter(entries.keys().cloned().chain(["new".to_owned(), "x-1".to_owned()]));
        match self.below(4) {
            0 => entries.remove(&self.pick(&ids)),
            _ => entries.insert(self.pick(&ids), entry),
        };
        object(json!({map: (!entries.is_empty()).then_some(entries)}))
    }
}

#[test]
fn every_valid_change_reads_back_and_leaves_the_rest() {
    let empty = create(&object(json!({"uid": "u"}))).unwrap().vcard;
    for seed in 0..6 {
        let (mut random, mut card) = (
            Random(seed),
            [seed_card(APPLE), seed_card(MODERN), empty.clone()][seed as usize % 3].clone(),
        );
        let mut shown = view(&card);
        for _ in 0..30 {
            let change = random.change(&shown);
            (card, shown) =
                check_change(&card, &change).unwrap_or_else(|| panic!("seed {seed}: {change:?} is refused"));
            for (name, value) in change {
                assert_eq!(shown.get(&name).unwrap_or(&Value::Null), &value, "seed {seed}: {card}");
            }
        }
    }
}

#[test]
fn no_damaged_card_breaks_an_invariant() {
    let mut random = Random(1);
    for seed in [APPLE, MODERN].map(str::as_bytes) {
        assert!(check(seed));
        for _ in 0..60 {
            let mut bytes = seed.to_vec();
            for _ in 0..4 {
                bytes[random.below(seed.len())] = random.pick(b"\n;:,\\\".=-");
            }
            check(&bytes);
        }
    }
}
