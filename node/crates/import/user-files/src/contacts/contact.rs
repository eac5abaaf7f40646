//! Makes a card of the cells of a row, or of the attributes of an LDIF entry.

use std::collections::{BTreeMap, HashMap, HashSet};

use vcard::{LIST_CATEGORY, Property, VCard, words};

use super::{Entry, Remark, birthday};
use crate::date::DateOrder;
use crate::heading::{self, Column, Field, WHOLE_ADDRESS};

/// The words of a label that are a `TYPE`.
const TYPES: &str = "home work other cell fax pager voice pref main internet text video car isdn";

/// The groups in which Google has all contacts.
const GROUPS_OF_ALL: [&str; 3] = ["myContacts", "My Contacts", "System Group: My Contacts"];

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
    /// The number of properties that have an `X-ABLabel`.
    labelled: usize,
    /// By group, place, and position in the cell.
    postal: BTreeMap<(String, &'static str, usize), PostalAddress>,
    notes: Vec<String>,
    /// Headings with values that go into the note only if they have a word that the card lacks.
    derived: Vec<(String, String)>,
    remarks: Vec<Remark>,
}

/// The kind and the components of a postal address.
type PostalAddress = (Kind, [String; WHOLE_ADDRESS + 1]);

/// What the heading and the label say about a value.
struct Kind {
    types: Vec<String>,
    /// A label that the types do not express.
    label: Option<String>,
}

pub(super) fn to_entry(line: usize, cells: &[(&Column, String)], date_order: Option<DateOrder>) -> Entry {
    let owner = cells.iter().find(|(column, _)| column.field == Field::Owner);
    let cells = Vec::from_iter(cells.iter().filter(|(column, value)| !column.is_unset(value)));
    let (mut labels, mut display_names, mut filled_groups) = (HashMap::new(), HashMap::new(), HashSet::new());
    for (column, value) in &cells {
        match column.field {
            Field::Label if column.group.is_empty() => {}
            Field::Label => _ = labels.insert(&column.group, value.as_str()),
            Field::EmailDisplayName => _ = display_names.insert(&column.number, value.as_str()),
            _ => _ = filled_groups.insert(&column.group),
        }
    }
    let mut contact = Contact::default();
    for (column, value) in &cells {
        match column.field {
            Field::Label if !column.group.is_empty() && filled_groups.contains(&column.group) => {}
            Field::Email if is_exchange_path(value) => {
                contact.add_colleague(column, value, display_names.get(&column.number).copied());
            }
            _ => contact.add(column, value, labels.get(&column.group).copied().unwrap_or_default()),
        }
    }
    contact.add_birthday(date_order);
    Entry {
        line,
        owner: owner.map(|(_, owner)| owner.clone()),
        remarks: std::mem::take(&mut contact.remarks),
        card: Ok(contact.into_card()),
    }
}

/// For a colleague, Outlook writes the X.500 name at Exchange where the address belongs, and the type `EX`.
fn is_exchange_path(value: &str) -> bool {
    value.get(..3).is_some_and(|start| start.eq_ignore_ascii_case("/o="))
}

impl Contact {
    fn add_colleague(&mut self, column: &Column, path: &str, display_name: Option<&str>) {
        let in_parentheses = display_name.and_then(|name| name.rsplit(['(', '<']).next());
        match in_parentheses.filter(|text| text.contains('@') && !text.contains('/')) {
            Some(address) => self.add(column, address, ""),
            None => {
                let text =
                    "the file has its name at Exchange instead of its mail address; that name goes into the note";
                self.remarks.push(Remark::new(text));
                self.note(&column.heading, path);
            }
        }
    }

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
            Field::Categories | Field::Groups => self.add_categories(cell.split([',', ';']).flat_map(values)),
            Field::Labels => self.add_categories(values(cell)),
            Field::Label if !column.group.is_empty() => {
                let custom = values(cell).filter_map(|label| Kind::new(column, label).label);
                custom.for_each(|label| self.note(&column.heading, &label));
            }
            Field::LabelledText if !labels.is_empty() => self.note(labels, cell),
            Field::Derived | Field::EmailDisplayName => self.derived.push((column.heading.clone(), cell.to_owned())),
            Field::Email
            | Field::Member
            | Field::Address
            | Field::Phone(_)
            | Field::LabelledPhone
            | Field::Postal(_)
            | Field::Url => {
                // A single label holds for all values of the cell. Its star marks only the first as preferred.
                let further = if labels.contains(":::") {
                    ""
                } else {
                    without_star(labels)
                };
                let labels = values(labels).chain(std::iter::repeat(further));
                for (position, (value, label)) in values(cell).zip(labels).enumerate() {
                    if !value.is_empty() {
                        self.add_typed(column, position, value, Kind::new(column, label));
                    }
                }
            }
            _ => self.note(&column.heading, cell),
        }
    }

    fn add_categories<'a>(&mut self, names: impl Iterator<Item = &'a str>) {
        let names = names.map(without_star).filter(|name| !GROUPS_OF_ALL.contains(name));
        self.categories.extend(names.map(str::to_owned));
    }

    /// The property with its types, and its label as Apple and Google write it into a vCard.
    fn described(&mut self, property: Property, kind: &Kind) -> Vec<Property> {
        let typed = (kind.types.iter()).fold(property, |property, name| property.with("TYPE", name));
        let Some(label) = &kind.label else {
            return vec![typed];
        };
        self.labelled += 1;
        let grouped = |property: Property| Property {
            group: Some(format!("item{}", self.labelled)),
            ..property
        };
        [typed, Property::text("X-ABLABEL", label)].map(grouped).into()
    }

    fn push(&mut self, property: Property, kind: &Kind) {
        let properties = self.described(property, kind);
        self.properties.extend(properties);
    }

    fn add_typed(&mut self, column: &Column, position: usize, value: &str, kind: Kind) {
        let component = match column.field {
            Field::Phone(_) | Field::LabelledPhone => return self.push(Property::text("TEL", value), &kind),
            Field::Url => {
                let url = Property {
                    name: "URL".to_owned(),
                    value: value.replace('\\', "\\\\"),
                    ..Property::default()
                };
                return self.push(url, &kind);
            }
            Field::Postal(index) => index,
            Field::Address if !value.contains('@') => WHOLE_ADDRESS,
            _ => return self.add_addresses(column, value, &kind),
        };
        let key = (column.group.clone(), column.place, position);
        let (_, components) = self.postal.entry(key).or_insert_with(|| (kind, Default::default()));
        let text = &mut components[component];
        text.extend([if text.is_empty() { "" } else { "\n" }, value]);
    }

    /// Several addresses in one value are a list of people.
    fn add_addresses(&mut self, column: &Column, value: &str, kind: &Kind) {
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
        addresses.for_each(|address| self.push(Property::text("EMAIL", address), kind));
        if seen.len() > 1 || column.field == Field::Member {
            self.categories.push(LIST_CATEGORY.to_owned());
        }
        if seen.is_empty() {
            self.note(&column.heading, value)
        } else {
            self.derived.push((column.heading.clone(), value.to_owned()))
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
            match birthday::parse(&text, order) {
                _ if text.is_empty() => {}
                Ok(day) if self.birthday.is_empty() => self.birthday = day,
                Ok(day) => self.note("Birthday", &day),
                Err(cause) => {
                    self.remarks.push(Remark {
                        text: format!("the birthday {text} goes into the note: it {cause}"),
                        needs_date_order: order.is_none() && birthday::parse(&text, Some(DateOrder::Dmy)).is_ok(),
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
        for (kind, mut components) in std::mem::take(&mut self.postal).into_values() {
            match std::mem::take(&mut components[WHOLE_ADDRESS]) {
                whole if components[2].is_empty() => components[2] = whole,
                whole => self.derived.push(("Address".to_owned(), whole)),
            }
            let components = components.each_ref().map(String::as_str);
            self.push(Property::structured("ADR", &components[..WHOLE_ADDRESS]), &kind);
        }
        self.properties.into_iter().for_each(|property| card.push(property));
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

/// Google marks the preferred value, and its own groups, with a star.
fn without_star(label: &str) -> &str {
    label.strip_prefix("* ").unwrap_or(label)
}

fn to_type(word: &str) -> Option<String> {
    let is_type = TYPES.split(' ').any(|known| known == word);
    let name = if is_type { Some(word) } else { heading::type_of(word) };
    name.map(str::to_uppercase)
}

impl Kind {
    fn new(column: &Column, label: &str) -> Self {
        let (of_field, custom) = match column.field {
            Field::Phone(kind) => (kind, None),
            Field::LabelledPhone => ("", Some(column.heading.as_str())),
            _ => ("", None),
        };
        let preferred = if label.starts_with('*') { "pref" } else { "" };
        let mut types = Vec::new();
        for name in words(&[column.place, of_field, label, preferred].join(" ")).filter_map(|word| to_type(&word)) {
            if !types.contains(&name) {
                types.push(name);
            }
        }
        let is_custom = words(label).any(|word| to_type(&word).is_none());
        let label = is_custom.then(|| without_star(label)).or(custom);
        Self {
            types,
            label: label.map(str::to_owned),
        }
    }
}
