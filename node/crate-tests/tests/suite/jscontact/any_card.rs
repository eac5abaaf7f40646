//! What holds for any vCard and any change. The fuzz target `jscontact` shares this file.

use serde_json::Value;
use vcard::VCard;

use super::{Object, patch, view};

/// `bytes` are a vCard, a line `---`, and a JSON object with new values for some properties. Returns whether the vCard has changed.
pub(crate) fn check(bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes);
    let (text, json) = text.split_once("---\n").unwrap_or((&text, "{}"));
    let Some(card) = VCard::parse(text).ok().filter(|card| card.uid().is_ok()) else {
        return false;
    };
    let changes = match serde_json::from_str(json) {
        Ok(Value::Object(changes)) if !json.contains("$serde") => changes,
        _ => Object::new(),
    };
    check_change(&card, &changes).is_some_and(|(changed, _)| changed != card)
}

/// Returns the patched card with its view, unless the change is refused.
pub(crate) fn check_change(card: &VCard, changes: &Object) -> Option<(VCard, Object)> {
    let before = view(card);
    assert_eq!(patch(card, &before).unwrap().vcard, *card);
    let wanted = Object::from_iter(before.clone().into_iter().chain(changes.clone()));
    let patched = patch(card, &wanted).ok()?;
    let (text, after) = (patched.vcard.to_string(), patched.view);
    assert_eq!(view(&VCard::parse(&text).unwrap()), after);
    for name in before.keys().chain(after.keys()) {
        assert!(
            changes.contains_key(name) || before.get(name) == after.get(name),
            "{name} in {text}"
        );
    }
    let unknown = |card: &VCard| {
        let is_unknown = |name: &str| name.is_empty() || (name.starts_with("X-") && !name.starts_with("X-A"));
        let lines = card.lines().iter().filter(|line| is_unknown(&line.property().name));
        Vec::from_iter(lines.map(|line| line.as_str().to_owned()))
    };
    assert_eq!(unknown(card), unknown(&patched.vcard));
    Some((patched.vcard, after))
}
