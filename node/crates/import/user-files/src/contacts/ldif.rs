//! Reads contacts and lists from the LDIF of Thunderbird, Netscape or a directory server.

use std::collections::HashMap;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use vcard::Property;

use super::budget::Budget;
use super::contact::to_entry;
use super::error::{ReadError, UnknownCharset};
use super::{ContactFile, Entry, ReadOptions, Remark, charset};
use crate::heading::{Column, Field};
use crate::ldif::{self, Record};

pub(super) fn read(text: &str, options: ReadOptions, budget: &Budget) -> Result<ContactFile, ReadError> {
    let (records, mut columns) = (ldif::parse(text)?, HashMap::new());
    for (name, _) in records.iter().flat_map(Record::attributes) {
        columns.entry(name).or_insert_with(|| column(name));
    }
    let source = match columns.keys() {
        names if names.clone().any(|name| name.starts_with("mozilla")) => "Thunderbird",
        names if names.clone().any(|name| name.starts_with("xmozilla")) => "Netscape",
        _ => "LDIF",
    };
    let entries = records
        .iter()
        .map(|record| entry(record, &columns, options, budget))
        .collect::<Result<_, _>>()?;
    Ok(ContactFile { source, entries })
}

fn column(name: &str) -> Column {
    let mut column = Column::new(name);
    match column.field {
        // In a directory, these are a login name and the person who manages a group.
        Field::Identifier | Field::Owner => column.field = Field::Other,
        Field::Postal(_) if column.place.is_empty() => column.place = "WORK",
        _ => {}
    }
    column
}

fn entry(
    record: &Record,
    columns: &HashMap<&str, Column>,
    options: ReadOptions,
    budget: &Budget,
) -> Result<Entry, ReadError> {
    let mut cells = Vec::new();
    for (name, value) in record
        .attributes()
        .filter(|(name, _)| !matches!(*name, "objectclass" | "jpegphoto"))
    {
        let is_binary = value
            .iter()
            .any(|byte| byte.is_ascii_control() && !byte.is_ascii_whitespace());
        let text = match charset::decode_value(value, options.encoding) {
            _ if is_binary => STANDARD.encode(value),
            Some(text) => text.trim().to_owned(),
            None => {
                let place = format!("the entry on line {}", record.line);
                return Err(UnknownCharset::new(place, value, options.encoding).into());
            }
        };
        cells.push((&columns[name], text));
    }
    budget.charge_card(&cells)?;
    let mut entry = to_entry(record.line, &cells, options.date_order);
    if record.has_link {
        entry
            .remarks
            .push(Remark::new("a value that the file only links to is left out"));
    }
    if let Ok(card) = &mut entry.card {
        for photo in record.values("jpegphoto") {
            card.push(
                Property::text("PHOTO", &STANDARD.encode(photo))
                    .with("ENCODING", "b")
                    .with("TYPE", "JPEG"),
            );
        }
    }
    Ok(entry)
}
