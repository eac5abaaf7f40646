//! The properties that a request asks for. Their names are looked up once, and then written for each resource.

use dav_wire::caldav::CalendarData;
use dav_wire::{Element, Multistatus, Name, Propstats, Selection, Xml};
use mail_model::CollectionKind;
use vcard::without_controls;

use crate::Result;
use crate::contacts::address_data::{ADDRESS_DATA, AddressData};
use crate::path::Target;
use crate::property::{Property, Value};
use crate::resource::Resource;
use crate::scope::Scope;

#[derive(Default)]
pub(crate) struct Wanted {
    /// Those that are left out where a resource does not have them.
    implied: Vec<(Property, Name<'static>)>,
    has_only_names: bool,
    has_all_dead_properties: bool,
    /// Each with the key of its name.
    listed: Vec<(Element, String, Source)>,
}

/// Where the value for a listed name comes from.
enum Source {
    /// A property that a client has stored.
    Dead,
    /// With what to read from the resource that it links to (RFC 3253 3.8).
    Property(Property, Option<Wanted>),
    AddressData(AddressData),
    /// The listing gives each event this form before it is written.
    CalendarData(CalendarData),
}

impl Wanted {
    pub(crate) fn new(selection: Selection) -> Result<Self> {
        let (mut wanted, is_expanded) = (Self::default(), matches!(selection, Selection::Expanded(_)));
        wanted.has_all_dead_properties = matches!(selection, Selection::Names | Selection::Usual(_));
        let listed = match selection {
            Selection::Names => {
                (wanted.implied, wanted.has_only_names) = (Property::all().collect(), true);
                Vec::new()
            }
            Selection::Usual(listed) => {
                let is_listed = |name| listed.iter().any(|element| element.name() == name);
                let usual = Property::all().filter(|(property, name)| property.is_usual() && !is_listed(*name));
                wanted.implied = usual.collect();
                listed
            }
            Selection::Listed(listed) | Selection::Expanded(listed) => listed,
        };
        for mut element in listed {
            let source = match Property::named(element.name()) {
                Some(property) if is_expanded && !element.children.is_empty() => {
                    let nested = Selection::Expanded(std::mem::take(&mut element.children));
                    Source::Property(property, Some(Self::new(nested)?))
                }
                Some(property) => Source::Property(property, None),
                None if element.name() == ADDRESS_DATA => Source::AddressData(AddressData::parse(&element)?),
                None if element.name() == CalendarData::NAME => Source::CalendarData(CalendarData::parse(&element)?),
                None => Source::Dead,
            };
            let key = element.name().to_key();
            wanted.listed.push((element, key, source));
        }
        Ok(wanted)
    }

    /// Whether items have to be read with their texts.
    pub(crate) fn needs_data(&self) -> bool {
        (self.listed.iter()).any(|(.., source)| matches!(source, Source::AddressData(_) | Source::CalendarData(_)))
    }

    /// The form in which events are asked for, unless that is the stored one.
    pub(crate) fn event_form(&self) -> Option<CalendarData> {
        self.listed.iter().find_map(|(.., source)| match source {
            Source::CalendarData(data) if !data.is_whole() => Some(data.clone()),
            _ => None,
        })
    }

    /// Whether [`Self::write`] has to parse each vCard.
    pub(crate) fn parses_cards(&self) -> bool {
        (self.listed.iter()).any(|(.., source)| matches!(source, Source::AddressData(parts) if parts.is_partial()))
    }

    pub(crate) fn write(&self, scope: &Scope, resource: &Resource, multistatus: &mut Multistatus) {
        multistatus.properties(&scope.href(&resource.target()), self.read(scope, resource));
    }

    fn read(&self, scope: &Scope, resource: &Resource) -> Propstats {
        let mut properties = Propstats::default();
        for (property, name) in &self.implied {
            match property.value(scope, resource) {
                Some(_) if self.has_only_names => properties.with_status(200).empty(*name),
                Some(value) => write_value(properties.with_status(200), *name, value, None, scope),
                None => {}
            }
        }
        if let Resource::Collection(collection) = resource
            && self.has_all_dead_properties
        {
            for (key, stored) in collection.settings.properties.iter().flatten() {
                match Name::from_key(key) {
                    Some(name) if self.has_only_names => properties.with_status(200).empty(name),
                    Some(name) if self.listed.iter().any(|(element, ..)| element.name() == name) => {}
                    _ => properties.with_status(200).dead_property(stored),
                }
            }
        }
        for (element, key, source) in &self.listed {
            let name = element.name();
            match (source, resource) {
                (Source::Property(property, nested), _) if let Some(value) = property.value(scope, resource) => {
                    write_value(properties.with_status(200), name, value, nested.as_ref(), scope);
                }
                (Source::AddressData(parts), Resource::Item(collection, item))
                    if let (Some(vcard), CollectionKind::Books) = (&item.text, collection.kind) =>
                {
                    properties
                        .with_status(200)
                        .text(name, &parts.of(&without_controls(vcard)));
                }
                (Source::CalendarData(_), Resource::Item(collection, item))
                    if let (Some(text), CollectionKind::Calendars) = (&item.text, collection.kind) =>
                {
                    properties.with_status(200).text(name, text);
                }
                // An address book stores the properties of CalDAV as dead ones.
                (_, Resource::Collection(collection)) if let Some(stored) = collection.settings.property(key) => {
                    properties.with_status(200).dead_property(stored);
                }
                (Source::Dead, Resource::Fixed(Target::Home(CollectionKind::Calendars)))
                    if let Some(text) = scope.home_properties.get(key) =>
                {
                    properties.with_status(200).text(name, text);
                }
                _ => properties.with_status(404).empty(name),
            }
        }
        properties
    }
}

fn write_value(xml: &mut Xml, name: Name<'_>, value: Value, nested: Option<&Wanted>, scope: &Scope) {
    match value {
        Value::Text(text) => xml.text(name, &text),
        Value::Elements(content) => xml.nest(name, |xml| xml.append(&content)),
        Value::Link(target) => xml.nest(name, |xml| {
            let href = scope.href(&target);
            match nested {
                Some(nested) => nested.read(scope, &Resource::Fixed(target)).write_response(xml, &href),
                None => xml.text(Name::dav("href"), &href),
            }
        }),
    }
}
