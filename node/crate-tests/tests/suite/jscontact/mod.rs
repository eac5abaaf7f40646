//! Tests of the whole crate, on the seeds of its fuzz target.

mod any_card;
mod foreign;
mod patches;
mod random;
mod views;

use jscontact::{Object, patch, view};
use serde_json::Value;
use vcard::VCard;

/// As an iPhone writes it, in version 3.0, followed by a change.
const APPLE: &str = include_str!("../../../../../chaos-tests/fuzz/seeds/jscontact/apple");
/// In version 4.0, followed by a change.
const MODERN: &str = include_str!("../../../../../chaos-tests/fuzz/seeds/jscontact/modern");

fn seed_card(seed: &str) -> VCard {
    VCard::parse(seed.split_once("---\n").unwrap().0).unwrap()
}

fn card(version: &str, lines: &str) -> VCard {
    VCard::parse(&format!("BEGIN:VCARD\nVERSION:{version}\nUID:u\n{lines}\nEND:VCARD\n")).unwrap()
}

fn object(value: Value) -> Object {
    value.as_object().unwrap().clone()
}

/// The id of the entry of a map whose JSON has this text.
#[track_caller]
fn id_of(card: &VCard, map: &str, text: &str) -> String {
    let view = view(card);
    let mut entries = view[map].as_object().unwrap().iter();
    entries
        .find(|(_, entry)| entry.to_string().contains(text))
        .unwrap()
        .0
        .clone()
}
