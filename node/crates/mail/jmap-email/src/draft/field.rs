//! Encodes header fields from the forms of RFC 8621 4.1.2.
//!
//! Invariant: every field passes [`check`], so no value can end its field or the header, or exceed the length of a line.

use jiff::Timestamp;
use mail_builder::headers::raw::Raw;
use mail_builder::headers::text::Text;
use mail_message::limits::{FIELD_BYTES_MAX, OUTPUT_LINE_BYTES_MAX};
use mail_message::{encoded_words, message_ids, rfc5322_date};
use mail_model::InternalDate;
use serde_json::Value;
use unicode_normalization::UnicodeNormalization;

use super::address;
use crate::header_property::{Form, HeaderProperty};

/// All instances of one field.
#[derive(Debug)]
pub(super) struct Field {
    /// The property that set it.
    pub(super) path: String,
    pub(super) name: String,
    /// In Raw form.
    pub(super) values: Vec<String>,
}

/// The header of the Email or of one part. Each field comes from one property.
#[derive(Debug, Default)]
pub(super) struct Header {
    /// By name in lower case.
    fields: std::collections::BTreeMap<String, Field>,
}

impl Header {
    /// Sets a field from the `value` of the property at `path`. Null sets nothing.
    pub(super) fn set(&mut self, path: &str, property: &HeaderProperty, value: &Value) -> Result<(), String> {
        let instances = match value {
            Value::Null => return Ok(()),
            _ if property.is_all => array(value)?,
            Value::Array(items)
                if items.is_empty() && !matches!(property.form, Form::Raw | Form::Text | Form::Date) =>
            {
                &[]
            }
            _ => std::slice::from_ref(value),
        };
        let values = instances
            .iter()
            .map(|value| encode(&property.field, property.form, value));
        self.add(path, &property.field, values.collect::<Result<_, _>>()?)
    }

    /// Adds a field with `values` in Raw form.
    pub(super) fn add(&mut self, path: &str, name: &str, values: Vec<String>) -> Result<(), String> {
        let key = name.to_ascii_lowercase();
        if let Some(other) = self.fields.get(&key) {
            return Err(format!("{} sets the same header field", other.path));
        }
        values.iter().try_for_each(|value| check(name, value))?;
        self.fields.insert(
            key,
            Field {
                path: path.to_owned(),
                name: name.to_owned(),
                values,
            },
        );
        Ok(())
    }

    /// Removes the field `name`.
    pub(super) fn take(&mut self, name: &str) -> Option<Field> {
        self.fields.remove(&name.to_ascii_lowercase())
    }

    /// The field `name`, if it has an instance.
    pub(super) fn find(&self, name: &str) -> Option<&Field> {
        self.fields
            .get(&name.to_ascii_lowercase())
            .filter(|field| !field.values.is_empty())
    }

    pub(super) fn fields(&self) -> impl Iterator<Item = &Field> {
        self.fields.values()
    }

    /// The name and the value of each instance.
    pub(super) fn lines(&self) -> impl Iterator<Item = (&str, &str)> {
        self.fields()
            .flat_map(|field| field.values.iter().map(|value| (field.name.as_str(), value.as_str())))
    }
}

/// Checks that `name:value` is exactly one field of RFC 5322 2.2.
pub(super) fn check(name: &str, value: &str) -> Result<(), String> {
    if value.len() + 2 >= FIELD_BYTES_MAX {
        return Err("the header field is too long".into());
    }
    for (index, line) in value.split("\r\n").enumerate() {
        let is_continuation = line.starts_with([' ', '\t']) && !line.trim_ascii().is_empty();
        if line.contains(['\0', '\r', '\n']) || (index > 0 && !is_continuation) {
            return Err("the value has a NUL, or a line break that is not folding".into());
        }
        let name_bytes = if index == 0 { name.len() + 1 } else { 0 };
        if name_bytes + line.len() > OUTPUT_LINE_BYTES_MAX {
            return Err(format!(
                "a line of the header field exceeds {OUTPUT_LINE_BYTES_MAX} octets"
            ));
        }
    }
    Ok(())
}

fn encode(name: &str, form: Form, value: &Value) -> Result<String, String> {
    match form {
        Form::Raw => string(value).map(str::to_owned),
        Form::Text => Ok(unstructured(name, &printable(string(value)?))),
        Form::Addresses => address::list(name, value),
        Form::GroupedAddresses => address::groups(name, value),
        Form::MessageIds => joined(value, "\r\n", message_id),
        Form::Date => date(string(value)?).ok_or_else(|| "not a date of RFC 3339".into()),
        Form::Urls => joined(value, ",\r\n", url),
    }
}

pub(super) fn string(value: &Value) -> Result<&str, String> {
    value.as_str().ok_or_else(|| "expected a string".into())
}

pub(super) fn array(value: &Value) -> Result<&[Value], String> {
    value
        .as_array()
        .map(Vec::as_slice)
        .ok_or_else(|| "expected an array".into())
}

/// Encodes each string of an array.
pub(super) fn joined(
    value: &Value,
    separator: &str,
    encode: fn(&str) -> Result<String, String>,
) -> Result<String, String> {
    let items: Result<Vec<String>, String> = array(value)?.iter().map(|item| encode(string(item)?)).collect();
    Ok(items?.join(separator))
}

/// `text` in NFC, with a space for each control character other than tab.
pub(super) fn printable(text: &str) -> String {
    text.nfc()
        .map(|letter| {
            if letter.is_control() && letter != '\t' {
                ' '
            } else {
                letter
            }
        })
        .collect()
}

/// Whether a reader would trim or decode `text`. mail-builder leaves such text unencoded.
pub(super) fn needs_encoded_words(text: &str) -> bool {
    text.contains("=?") || text.trim_ascii() != text
}

/// The Raw form of what mail-builder writes for the field `name`.
pub(super) fn built(name: &str, value: &impl mail_builder::headers::Header) -> String {
    let mut bytes = vec![b' '];
    value.write_header(&mut bytes, name.len() + 2);
    String::from_utf8_lossy(bytes.strip_suffix(b"\r\n").unwrap_or(&bytes)).into_owned()
}

fn unstructured(name: &str, text: &str) -> String {
    let value = if text.is_ascii() {
        built(name, &Raw::new(text))
    } else {
        built(name, &Text::new(text))
    };
    if needs_encoded_words(text) || check(name, &value).is_err() {
        format!(" {}", encoded_words(text))
    } else {
        value
    }
}

pub(super) fn message_id(id: &str) -> Result<String, String> {
    let value = format!(" <{id}>");
    let is_read_back = matches!(message_ids(value.as_bytes()).as_slice(), [only] if **only == *id.as_bytes());
    if is_read_back && !id.contains(char::is_control) {
        Ok(value)
    } else {
        Err("not a message id".into())
    }
}

fn url(url: &str) -> Result<String, String> {
    let is_forbidden = |letter: char| letter.is_control() || matches!(letter, ' ' | '<' | '>');
    if url.is_empty() || url.contains(is_forbidden) {
        Err("not a URL".into())
    } else {
        Ok(format!(" <{url}>"))
    }
}

/// Converts a Date of RFC 8620 1.4. jiff alone also accepts other formats of ISO 8601.
fn date(text: &str) -> Option<String> {
    let shape = |text: &str| text.replace(|letter: char| letter.is_ascii_digit(), "0");
    let (local, rest) = text.split_at_checked("0000-00-00T00:00:00".len())?;
    let (fraction, zone) = rest.split_at(rest.find(['Z', '+', '-'])?);
    let offset_minutes = match shape(zone).as_str() {
        "Z" => 0,
        "+00:00" | "-00:00" => {
            let minutes = zone.get(1..3)?.parse::<i16>().ok()? * 60 + zone.get(4..)?.parse::<i16>().ok()?;
            if zone.starts_with('-') { -minutes } else { minutes }
        }
        _ => return None,
    };
    if shape(local) != "0000-00-00T00:00:00" || fraction.starts_with(',') || offset_minutes.abs() >= 24 * 60 {
        return None;
    }
    text.parse::<Timestamp>().ok()?;
    let utc_seconds = format!("{local}{zone}").parse::<Timestamp>().ok()?.as_second();
    Some(format!(
        " {}",
        rfc5322_date(InternalDate {
            utc_seconds,
            offset_minutes
        })
    ))
}
