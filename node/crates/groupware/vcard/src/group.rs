//! Groups of contacts: cards that name their members by UID (RFC 6350 6.6.5). In version 3.0, Apple's properties stand in.

use std::collections::HashSet;

use crate::{Property, VCard};

pub(crate) const APPLE_KIND: &str = "X-ADDRESSBOOKSERVER-KIND";
const APPLE_MEMBER: &str = "X-ADDRESSBOOKSERVER-MEMBER";
/// Apple writes this before the UID of a member, even if that is not a UUID.
const UUID_PREFIX: &str = "urn:uuid:";

/// A UID without the prefix, which only some programs write.
pub(crate) fn bare_uid(uid: &str) -> &str {
    let mut uid = uid.trim();
    while let Some((prefix, rest)) = uid.split_at_checked(UUID_PREFIX.len())
        && prefix.eq_ignore_ascii_case(UUID_PREFIX)
    {
        uid = rest;
    }
    uid
}

/// What all spellings of a UID have in common. Letter case counts unless it is hexadecimal: the ids of Exchange are in base64.
pub(crate) fn uid_key(uid: &str) -> String {
    let uid = bare_uid(uid);
    if uid.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-') {
        uid.to_ascii_lowercase()
    } else {
        uid.to_owned()
    }
}

pub(crate) fn is_member(property: &Property) -> bool {
    property.name == "MEMBER" || property.name == APPLE_MEMBER
}

/// The name that the member lines of a card have, if it is a group.
pub(crate) fn member_property(card: &VCard) -> Option<&'static str> {
    let names = [
        (APPLE_MEMBER, APPLE_MEMBER),
        ("MEMBER", "MEMBER"),
        (APPLE_KIND, APPLE_MEMBER),
        ("KIND", "MEMBER"),
    ];
    let found = names.into_iter().find(|(name, _)| card.first(name).is_some());
    found.map(|(_, member)| member)
}

/// The member line `old` for the card with this UID.
fn naming(old: &Property, uid: &str) -> Property {
    let had_prefix = bare_uid(&old.value) != old.value.trim();
    let needs_prefix = old.name == APPLE_MEMBER || (had_prefix && !uid.contains(':'));
    let uri = if needs_prefix {
        format!("{UUID_PREFIX}{}", bare_uid(uid))
    } else {
        uid.to_owned()
    };
    Property {
        value: uri.replace('\\', "\\\\"),
        ..old.clone()
    }
}

/// Gives each member the UID that `new_uid` has for it. Returns `None` if nothing changes.
///
/// The first `fixed_lines` lines are never removed, so that an undo can restore them. With `appends`, they are not changed either.
pub(crate) fn with_new_uids<'u>(
    group: &VCard,
    fixed_lines: usize,
    appends: bool,
    new_uid: impl Fn(&str) -> Option<&'u str>,
) -> Option<VCard> {
    let mut changed = None;
    for (index, old) in group.lines().iter().map(|line| line.property()).enumerate() {
        if let Some(uid) = is_member(old).then(|| new_uid(&old.to_text())).flatten() {
            let card = changed.get_or_insert_with(|| group.clone());
            if appends && index < fixed_lines {
                card.push(naming(old, uid))
            } else {
                card.replace(index, naming(old, uid))
            }
        }
    }
    // Two members may have become one card.
    let (mut card, mut members, mut count) = (changed?, HashSet::new(), 0);
    card.retain(|line| {
        let property = line.property();
        count += 1;
        !is_member(property) || members.insert(bare_uid(&property.to_text()).to_owned()) || count <= fixed_lines
    });
    (card != *group).then_some(card)
}
