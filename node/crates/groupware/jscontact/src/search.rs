//! Reads single properties of the view straight from the lines, for a search of many cards. `JSPROP` lines are not searched.

use std::collections::BTreeSet;

use vcard::{Line, Property, VCard};

use crate::view::{label_text, list_values};
use crate::{date, scalar};

/// A part of a card that has texts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Field {
    /// All the others, and titles, units, links and personal information.
    Any,
    /// The full name, even a derived one, and all components.
    Name,
    /// The given names.
    Given,
    /// The surnames.
    Surname,
    /// The second surnames.
    Surname2,
    /// The nicknames.
    Nickname,
    /// The names of the organisations.
    Organization,
    /// The email addresses, and their labels.
    Email,
    /// The phone numbers, and their labels.
    Phone,
    /// The services, their URIs, user names and labels.
    OnlineService,
    /// The postal addresses.
    Address,
    /// The notes.
    Note,
    /// The keywords, which other programs call categories or labels.
    Keyword,
}

/// The texts of a field. Those of a name's components are in their order.
#[must_use]
pub fn texts(card: &VCard, field: Field) -> Vec<String> {
    let (mut texts, mut groups) = (Vec::new(), BTreeSet::new());
    let has_labels = matches!(field, Field::Any | Field::Email | Field::Phone | Field::OnlineService);
    for line in card.lines().iter().map(Line::property) {
        let Some(values) = values_of(line, field) else { continue };
        texts.extend(values);
        if has_labels || field == Field::Address {
            let names = ["LABEL", "SERVICE-TYPE", "X-SERVICE-TYPE", "USERNAME"].into_iter();
            texts.extend(names.flat_map(|name| line.parameter(name)).map(str::to_owned));
        }
        groups.extend(
            line.group
                .as_ref()
                .filter(|_| has_labels)
                .map(|it| it.to_ascii_lowercase()),
        );
    }
    let is_in_groups =
        |line: &&Property| (line.group.as_ref()).is_some_and(|it| groups.contains(&it.to_ascii_lowercase()));
    texts.extend(card.all("X-ABLABEL").filter(is_in_groups).map(label_text));
    texts.retain(|text| !text.is_empty());
    texts
}

fn values_of(line: &Property, field: Field) -> Option<Vec<String>> {
    let component = |index: usize| line.split(';').into_iter().nth(index).unwrap_or_default();
    Some(match (line.name.as_str(), field) {
        ("N", Field::Given) => vec![component(1)],
        ("N", Field::Surname2) => vec![component(5)],
        // The second surname is repeated after the first (RFC 9554 2.2).
        ("N", Field::Surname) => {
            let surnames = component(0);
            let first = surnames.strip_suffix(&format!(",{}", component(5)));
            vec![first.unwrap_or(&surnames).to_owned()]
        }
        ("ORG", Field::Organization) => vec![component(0)],
        ("N", Field::Name) | ("ADR", Field::Address) | ("ADR" | "N" | "ORG", Field::Any) => line.split(';'),
        ("NICKNAME", Field::Nickname | Field::Any) | ("CATEGORIES", Field::Keyword | Field::Any) => list_values(line),
        ("FN", Field::Name | Field::Any)
        | ("EMAIL", Field::Email | Field::Any)
        | ("TEL", Field::Phone | Field::Any)
        | ("IMPP" | "SOCIALPROFILE", Field::OnlineService | Field::Any)
        | ("NOTE", Field::Note | Field::Any)
        | ("EXPERTISE" | "HOBBY" | "INTEREST" | "ROLE" | "TITLE" | "URL", Field::Any) => vec![line.to_text()],
        _ => return None,
    })
}

/// Whether `kind` is that of the card, which is `individual` by default.
#[must_use]
pub fn has_kind(card: &VCard, kind: &str) -> bool {
    let line = card
        .lines()
        .iter()
        .map(Line::property)
        .find(|line| scalar::is_kind(line));
    line.and_then(scalar::read).unwrap_or("individual".into()) == kind
}

/// Whether `uid` is among the members of the card.
#[must_use]
pub fn has_member(card: &VCard, uid: &str) -> bool {
    let mut members = card.lines().iter().filter_map(|line| scalar::member(line.property()));
    members.any(|member| member == uid)
}

/// A time that a card can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Time {
    /// `created`.
    Created,
    /// `updated`.
    Updated,
}

/// That time, in seconds since 1970.
#[must_use]
pub fn seconds(card: &VCard, time: Time) -> Option<i64> {
    let line = card.first(if time == Time::Created { "CREATED" } else { "REV" })?;
    date::read_timestamp(line).map(|time| time.as_second())
}
