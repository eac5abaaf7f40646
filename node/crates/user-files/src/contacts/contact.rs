//! Makes a card of the cells of a row, or of the attributes of an LDIF entry.

use std::collections::{BTreeMap, HashSet};

use vcard::{LIST_CATEGORY, Property, VCard, words};

use super::heading::{Column, Field, WHOLE_ADDRESS};
use super::{Entry, Remark};
use crate::date::{self, DateOrder};

/// The words of a label that are a `TYPE`.
const TYPES: &str = "home work other cell fax pager voice pref main internet text video car isdn";

/// Google writes several values into one cell.
fn values(cell: &str) -> impl Iterator<Item = &str> {
    cell.split(":::").map(str::trim)
}

/// The values of one entry, while they are collected.
#[derive(Default)]
struct Contact {
    uid: String,
    full_name: String,
    name: [String; 5],
    organization: [String; 2],
    job_title: String,
    birthday: String,
    birth_parts: [String; 3],
    nicknames: Vec<String>,
    categories: Vec<String>,
    /// Mail addresses, numbers and URLs.
    properties: Vec<Property>,
    /// By group, place, and position in the cell.
    postal: BTreeMap<(String, &'static str, usize), PostalAddress>,
    notes: Vec<String>,
    /// Headings with values that go into the note only if they have a word that the card lacks.
    derived: Vec<(String, String)>,
    remarks: Vec<Remark>,
}

/// The types and the components of a postal address.
type PostalAddress = (Vec<String>, [String; WHOLE_ADDRESS + 1]);

pub(super) fn to_entry(line: usize, cells: &[(&Column, String)], date_order: Option<DateOrder>) -> Entry {
    let owner = cells.iter().find(|(column, _)| column.field == Field::Owner);
    let cells = Vec::from_iter(cells.iter().filter(|(column, value)| !column.is_unset(value)));
    let labels = Vec::from_iter(cells.iter().filter(|(column, _)| column.field == Field::Label));
    let mut contact = Contact::default();
    for (column, value) in &cells {
        let label = labels
            .iter()
            .find(|(other, _)| !other.group.is_empty() && other.group == column.group);
        contact.add(column, value, label.map_or("", |(_, label)| label));
    }
    contact.add_birthday(date_order);
    Entry {
        line,
        owner: owner.map(|(_, owner)| owner.clone()),
        remarks: std::mem::take(&mut contact.remarks),
        card: Ok(contact.into_card()),
    }
}

impl Contact {
    fn add(&mut self, column: &Column, value: &str, labels: &str) {
        let single = match column.field {
            Field::Uid => &mut self.uid,
            Field::Identifier if value.len() >= "0123456789abcdef".len() => &mut self.uid,
            Field::FullName => &mut self.full_name,
            Field::Name(index) => &mut self.name[index],
            Field::Organization(index) => &mut self.organization[index],
            Field::JobTitle | Field::Title => &mut self.job_title,
            // Thunderbird has the day alone under this heading.
            Field::Birthday if value.len() <= 2 => &mut self.birth_parts[2],
            Field::Birthday => &mut self.birthday,
            Field::BirthPart(index) => &mut self.birth_parts[index],
            _ => return self.add_repeatable(column, value, labels),
        };
        let mut others = Vec::new();
        for value in values(value).filter(|value| !value.is_empty()) {
            if single.is_empty() {
                value.clone_into(single);
            } else if single != value {
                others.push(value);
            }
        }
        others.into_iter().for_each(|value| self.note(&column.heading, value));
    }

    fn add_repeatable(&mut self, column: &Column, cell: &str, labels: &str) {
        match column.field {
            Field::Owner | Field::RowKey => {}
            Field::Password => self.remarks.push(Remark::new("its password is left out")),
            Field::Nickname => self.nicknames.extend(values(cell).map(str::to_owned)),
            Field::Note => self.notes.push(cell.to_owned()),
            Field::Categories => self.categories.extend(cell.split([',', ';']).map(str::to_owned)),
            Field::Labels => {
                let labels = values(cell).filter(|label| !matches!(*label, "* myContacts" | "* My Contacts"));
                self.categories
                    .extend(labels.map(|label| label.trim_start_matches("* ").to_owned()));
            }
            Field::Label if !column.group.is_empty() => {
                let custom = values(cell).filter(|label| words(label).any(|word| to_type(&word).is_none()));
                custom.for_each(|label| self.note(&column.heading, label));
            }
            Field::Derived => self.derived.push((column.heading.clone(), cell.to_owned())),
            Field::Email | Field::Member | Field::Address | Field::Phone(_) | Field::Postal(_) | Field::Url => {
                let labels = values(labels).chain(std::iter::repeat(""));
                for (position, (value, label)) in values(cell).zip(labels).enumerate() {
                    if !value.is_empty() {
                        self.add_typed(column, position, value, types(column, label));
                    }
                }
            }
            _ => self.note(&column.heading, cell),
        }
    }

    fn add_typed(&mut self, column: &Column, position: usize, value: &str, types: Vec<String>) {
        let component = match column.field {
            Field::Phone(_) => return self.properties.push(typed(Property::text("TEL", value), &types)),
            Field::Url => {
                let (name, value) = ("URL".to_owned(), value.replace('\\', "\\\\"));
                return self.properties.push(typed(
                    Property {
                        name,
                        value,
                        ..Property::default()
                    },
                    &types,
                ));
            }
            Field::Postal(index) => index,
            Field::Address if !value.contains('@') => WHOLE_ADDRESS,
            _ => return self.add_addresses(column, value, &types),
        };
        let key = (column.group.clone(), column.place, position);
        let (_, components) = self.postal.entry(key).or_insert_with(|| (types, Default::default()));
        let text = &mut components[component];
        text.extend([if text.is_empty() { "" } else { "\n" }, value]);
    }

    /// Several addresses in one value are a list of people.
    fn add_addresses(&mut self, column: &Column, value: &str, types: &[String]) {
        let parts = value.split(|letter: char| letter.is_whitespace() || ",;<>()\"".contains(letter));
        let addresses = parts.filter(|part| part.contains('@')).map(|part| {
            let part = part
                .strip_prefix("mail=")
                .or(part.strip_prefix("mailto:"))
                .unwrap_or(part);
            part.trim_matches('\'')
        });
        let mut seen = HashSet::new();
        let addresses = addresses.filter(|address| seen.insert(address.to_lowercase()));
        self.properties
            .extend(addresses.map(|address| typed(Property::text("EMAIL", address), types)));
        if seen.len() > 1 || column.field == Field::Member {
            self.categories.push(LIST_CATEGORY.to_owned());
        }
        match seen.is_empty() {
            true => self.note(&column.heading, value),
            false => self.derived.push((column.heading.clone(), value.to_owned())),
        }
    }

    fn note(&mut self, heading: &str, value: &str) {
        self.notes.push(if heading.is_empty() {
            value.to_owned()
        } else {
            format!("{heading}: {value}")
        });
    }

    fn add_birthday(&mut self, order: Option<DateOrder>) {
        let [year, month, day] = &self.birth_parts;
        let of_parts = match year.is_empty() {
            true if month.is_empty() && day.is_empty() => String::new(),
            true => format!("--{month:0>2}-{day:0>2}"),
            false => [year, month, day].map(String::as_str).join("-"),
        };
        for text in [std::mem::take(&mut self.birthday), of_parts] {
            match parse_birthday(&text, order) {
                _ if text.is_empty() => {}
                Ok(day) if self.birthday.is_empty() => self.birthday = day,
                Ok(day) => self.note("Birthday", &day),
                Err(cause) => {
                    self.remarks.push(Remark {
                        text: format!("the birthday {text} goes into the note: it {cause}"),
                        needs_date_order: order.is_none() && parse_birthday(&text, Some(DateOrder::Dmy)).is_ok(),
                    });
                    self.note("Birthday", &text);
                }
            }
        }
    }

    fn formatted_name(&self) -> String {
        let parts = [3, 1, 2, 0, 4].map(|index| &self.name[index][..]);
        let of_parts = Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join(" ");
        let address = self.properties.iter().find(|property| property.name == "EMAIL");
        let last_resort = address.or(self.properties.first()).map(Property::to_text);
        let mut names = [&self.full_name, &of_parts, &self.organization[0]]
            .into_iter()
            .chain(&self.nicknames)
            .chain(&last_resort);
        names.find(|name| !name.is_empty()).cloned().unwrap_or_default()
    }

    fn into_card(mut self) -> VCard {
        let mut card = VCard::new(&self.uid);
        card.retain(|line| !line.property().value.is_empty());
        card.push(Property::text("FN", &self.formatted_name()));
        card.push(Property::structured("N", &self.name.each_ref().map(String::as_str)));
        card.add_items("NICKNAME", &self.nicknames);
        self.properties.into_iter().for_each(|property| card.push(property));
        for (types, mut components) in self.postal.into_values() {
            match std::mem::take(&mut components[WHOLE_ADDRESS]) {
                whole if components[2].is_empty() => components[2] = whole,
                whole => self.derived.push(("Address".to_owned(), whole)),
            }
            let components = components.each_ref().map(String::as_str);
            card.push(typed(Property::structured("ADR", &components[..WHOLE_ADDRESS]), &types));
        }
        let organization = self.organization.each_ref().map(String::as_str);
        let organization = Property::structured("ORG", &organization[..1 + usize::from(!organization[1].is_empty())]);
        let singles = [
            organization,
            Property::text("TITLE", &self.job_title),
            Property::text("BDAY", &self.birthday),
        ];
        singles
            .into_iter()
            .filter(|property| !property.value.is_empty())
            .for_each(|property| card.push(property));
        let texts = Vec::from_iter(card.lines().iter().map(|line| line.property().to_text())).join(" ");
        let known = HashSet::<String>::from_iter(words(&texts).chain(words("cn mail mailto")));
        let news = self
            .derived
            .iter()
            .filter(|(_, value)| words(value).any(|word| !known.contains(&word)));
        self.notes
            .extend(news.map(|(heading, value)| format!("{heading}: {value}")));
        card.add_note(&self.notes.join("\n"));
        card.add_items("CATEGORIES", &self.categories);
        card
    }
}

fn to_type(word: &str) -> Option<String> {
    let word = if word == "mobile" { "cell" } else { word };
    TYPES.split(' ').any(|known| known == word).then(|| word.to_uppercase())
}

fn types(column: &Column, label: &str) -> Vec<String> {
    let of_field = if let Field::Phone(kind) = column.field {
        kind
    } else {
        ""
    };
    let preferred = if label.starts_with('*') { "pref" } else { "" };
    let text = [column.place, of_field, label, preferred].join(" ");
    words(&text).filter_map(|word| to_type(&word)).collect()
}

fn typed(property: Property, types: &[String]) -> Property {
    types
        .iter()
        .fold(property, |property, kind| property.with("TYPE", kind))
}

/// Returns `1970-03-04`, or `--03-04` without a year.
fn parse_birthday(text: &str, order: Option<DateOrder>) -> Result<String, &'static str> {
    let digits = text.replace('-', "");
    let is_compact = |length: usize| digits.len() == length && digits.bytes().all(|byte| byte.is_ascii_digit());
    if text.starts_with("--") && is_compact(4) {
        let day = format!("{}-{}", &digits[..2], &digits[2..]);
        return date::parse(&format!("2000-{day}"), None).map(|_| format!("--{day}"));
    }
    let day = match is_compact(8) && digits == text {
        true => date::parse(&[&text[..4], &text[4..6], &text[6..]].join("-"), None),
        false => date::parse(text, order),
    };
    day.map(|day| day.to_string())
}
