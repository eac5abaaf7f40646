//! The maps whose entries are single lines: `links`, `virtualLocations` and `keywords`.

use std::collections::HashSet;

use calendar::{Component, Property, raw_property};
use serde_json::{Value, json};

use crate::json::{entries, numbered, optional_text, or_null, uri, without_nulls};

/// The entry that a line stands for.
type Reader = fn(&Property) -> Option<Value>;

/// Keeps the lines whose entries are still wanted, and those that are no entries.
fn replace(item: &mut Component, read: Reader, wanted: Vec<Property>) {
    let text = |property: &Property| read(property).map(|entry| entry.to_string());
    let texts = HashSet::<String>::from_iter(wanted.iter().filter_map(text));
    item.retain(|property| text(property).is_none_or(|text| texts.contains(&text)));
    let mut present = HashSet::<String>::from_iter(item.properties().filter_map(text));
    for property in wanted {
        if text(&property).is_some_and(|text| present.insert(text)) {
            item.push(property);
        }
    }
}

fn with_optional(property: Property, name: &str, value: &Value) -> Option<Property> {
    Some(match optional_text(value)? {
        Some(text) => property.with(name, text),
        None => property,
    })
}

/// An attachment whose bytes are in the line is not shown.
fn link(property: &Property) -> Option<Value> {
    let relation = match property.name.as_str() {
        "URL" => "describedby",
        "ATTACH" if property.parameter("ENCODING").next().is_none() => "enclosure",
        _ => return None,
    };
    let href = Value::from(property.value.trim());
    Some(without_nulls(json!({
        "@type": "Link",
        "href": uri(&href)?,
        "rel": relation,
        "contentType": property.parameter("FMTTYPE").next(),
        "title": property.parameter("FILENAME").next(),
    })))
}

pub(crate) fn links(item: &Component) -> Value {
    numbered(item.properties().filter_map(link))
}

pub(crate) fn write_links(item: &mut Component, value: &Value) -> Option<()> {
    let (mut wanted, mut has_url) = (Vec::new(), false);
    for entry in entries(value)? {
        // An event has at most one URL.
        let is_url = !has_url && entry["rel"] != "enclosure";
        has_url |= is_url;
        let property = raw_property(if is_url { "URL" } else { "ATTACH" }, uri(&entry["href"])?);
        let property = with_optional(property, "FMTTYPE", &entry["contentType"])?;
        wanted.push(with_optional(property, "FILENAME", &entry["title"])?);
    }
    replace(item, link, wanted);
    Some(())
}

fn conference(property: &Property) -> Option<Value> {
    if property.name != "CONFERENCE" {
        return None;
    }
    let address = Value::from(property.value.trim());
    let name = property.parameter("LABEL").next();
    let entry = json!({"@type": "VirtualLocation", "uri": uri(&address)?, "name": name});
    Some(without_nulls(entry))
}

pub(crate) fn conferences(item: &Component) -> Value {
    numbered(item.properties().filter_map(conference))
}

pub(crate) fn write_conferences(item: &mut Component, value: &Value) -> Option<()> {
    let mut wanted = Vec::new();
    for entry in entries(value)? {
        let property = raw_property("CONFERENCE", uri(&entry["uri"])?).with("VALUE", "URI");
        wanted.push(with_optional(property, "LABEL", &entry["name"])?);
    }
    replace(item, conference, wanted);
    Some(())
}

pub(crate) fn keywords(item: &Component) -> Value {
    let words = item.all("CATEGORIES").flat_map(|property| property.split(','));
    let words = words.filter(|word| !word.trim().is_empty());
    or_null(words.map(|word| (word.trim().to_owned(), Value::Bool(true))).collect())
}

pub(crate) fn write_keywords(item: &mut Component, value: &Value) -> Option<()> {
    let mut words = Vec::new();
    if !value.is_null() {
        for (word, is_set) in value.as_object()? {
            words.push((is_set.as_bool()? && !word.trim().is_empty()).then_some(word.as_str())?);
        }
    }
    if words.is_empty() {
        item.remove("CATEGORIES");
    } else {
        item.set(Property::list("CATEGORIES", &words));
    }
    Some(())
}
