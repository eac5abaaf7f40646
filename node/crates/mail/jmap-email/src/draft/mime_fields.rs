//! Turns the properties of an EmailBodyPart into its Content- fields (RFC 8621 4.1.4). A client may set each of these fields by
//! `header:` instead, but not in both ways.

use mail_builder::headers::content_type::ContentType;
use mail_message::limits::{ENCODED_LINE_BYTES_MAX, LANGUAGES_MAX};
use mail_message::{MimeFields, PartKind, StructureReader, decode_charset, encoded_words, param_value};
use serde_json::{Map, Value};

use super::field::{Header, built, check, joined, message_id, needs_encoded_words, printable, string};
use super::part::{Body, DraftPart};
use crate::body_part::{has_disposition, media_type};
use crate::limits::{DRAFT_NAME_BYTES_MAX, DRAFT_NAME_SECTION_BYTES};

/// The path of a property, and why it is invalid.
type Problem = (String, String);

/// What the place of a part implies.
#[derive(Clone, Copy, Default)]
pub(super) struct Defaults {
    pub(super) media_type: Option<&'static str>,
    /// Whether a part without a disposition is marked as an attachment.
    pub(super) is_attachment: bool,
    /// Whether a part with a `cid` is exempt from that, because HTML may embed it.
    pub(super) has_html: bool,
}

/// An EmailBodyPart object.
pub(super) struct MimeProperties<'a> {
    pub(super) path: &'a str,
    pub(super) object: &'a Map<String, Value>,
    pub(super) defaults: Defaults,
}

impl MimeProperties<'_> {
    /// Completes `header`, which has the fields that `header:` properties set.
    pub(super) fn apply(&self, mut header: Header, body: Body) -> Result<DraftPart, Problem> {
        self.set(&mut header, "cid", "Content-ID", |value| message_id(string(value)?))?;
        self.set(&mut header, "language", "Content-Language", languages)?;
        self.set(&mut header, "location", "Content-Location", |value| {
            Ok(location(string(value)?))
        })?;
        let name = self
            .given("name")
            .map(file_name)
            .transpose()
            .map_err(|reason| self.problem("name", reason))?;
        let name = name.filter(|name| !name.is_empty());
        let has_name = self.set_disposition(&mut header, name.as_deref())?;
        if header.find("Content-Type").is_none() {
            header.take("Content-Type");
            self.set_type(&mut header, name.as_deref(), &body)?;
        } else if let Some(property) = ["type", "charset"].into_iter().find(|name| self.given(name).is_some()) {
            return Err(self.problem(property, "header:Content-Type sets the same header field"));
        } else if name.is_some() && !has_name {
            return Err(self.problem("name", "header:Content-Type sets the same header field"));
        }
        let mime = self.complete_type(&mut header, &body)?;
        let is_embeddable = mime.id.is_some() && !has_disposition(&mime, "attachment");
        Ok(DraftPart {
            header,
            media_type: media_type(&mime),
            is_embeddable,
            body,
        })
    }

    fn given(&self, property: &str) -> Option<&Value> {
        self.object.get(property).filter(|value| !value.is_null())
    }

    fn problem(&self, property: &str, reason: impl Into<String>) -> Problem {
        (format!("{}/{property}", self.path), reason.into())
    }

    /// The value of `property`, which has to be `count` tokens (RFC 2045 5.1) with slashes between them.
    fn tokens(&self, property: &str, count: usize) -> Result<Option<&str>, Problem> {
        let Some(value) = self.given(property) else {
            return Ok(None);
        };
        let text = value
            .as_str()
            .filter(|text| text.split('/').count() == count && text.split('/').all(is_token));
        text.map(Some)
            .ok_or_else(|| self.problem(property, "not a valid value in MIME"))
    }

    fn add(&self, header: &mut Header, property: &str, field: &str, value: String) -> Result<(), Problem> {
        let path = format!("{}/{property}", self.path);
        header.add(&path, field, vec![value]).map_err(|reason| (path, reason))
    }

    fn set(
        &self,
        header: &mut Header,
        property: &str,
        field: &str,
        encode: fn(&Value) -> Result<String, String>,
    ) -> Result<(), Problem> {
        let value = self
            .given(property)
            .map(encode)
            .transpose()
            .map_err(|reason| self.problem(property, reason))?;
        value
            .filter(|value| !value.is_empty())
            .map_or(Ok(()), |value| self.add(header, property, field, value))
    }

    /// Returns whether it wrote the field, with `name` in it.
    fn set_disposition(&self, header: &mut Header, name: Option<&str>) -> Result<bool, Problem> {
        let is_embedded = self.defaults.has_html && header.find("Content-ID").is_some();
        let needs_default = self.defaults.is_attachment && !is_embedded && header.find("Content-Disposition").is_none();
        let Some(kind) = self.tokens("disposition", 1)?.or(needs_default.then_some("attachment")) else {
            return Ok(false);
        };
        let value = built_with_name("Content-Disposition", ContentType::new(kind), "filename", name);
        self.add(header, "disposition", "Content-Disposition", value)?;
        Ok(true)
    }

    fn set_type(&self, header: &mut Header, name: Option<&str>, body: &Body) -> Result<(), Problem> {
        let default = match body {
            Body::Value(_) => "text/plain",
            Body::Blob(_) => "application/octet-stream",
            Body::Parts(_) => "multipart/mixed",
        };
        let mut value = ContentType::new(self.tokens("type", 2)?.or(self.defaults.media_type).unwrap_or(default));
        let is_text_value = matches!(body, Body::Value(_)) && value.c_type.to_ascii_lowercase().starts_with("text/");
        let charset = if is_text_value {
            Some("utf-8")
        } else {
            self.tokens("charset", 1)?
        };
        value
            .attributes
            .extend(charset.map(|charset| ("charset".into(), charset.into())));
        let value = built_with_name("Content-Type", value, "name", name);
        self.add(header, "type", "Content-Type", value)
    }

    /// Checks that Content-Type fits the body, and adds the charset that a body value needs.
    fn complete_type(&self, header: &mut Header, body: &Body) -> Result<MimeFields, Problem> {
        let mut field = header
            .take("Content-Type")
            .ok_or_else(|| self.problem("type", "missing"))?;
        let reject = |reason: &str| Err((field.path.clone(), reason.to_owned()));
        let [value] = field.values.as_mut_slice() else {
            return reject("a part has only one Content-Type");
        };
        let (kind, mime) = read_back(header, value);
        let boundaries = mime
            .params
            .iter()
            .filter(|param| param.name.to_ascii_lowercase().starts_with(b"boundary"));
        // The probe shows whether a parameter can be appended, or whether an open quote or comment would swallow it.
        if param_value(&mime.params, "probe").is_none() {
            return reject("not a valid Content-Type");
        } else if (kind == PartKind::Multipart) != matches!(body, Body::Parts(_)) {
            return reject("a multipart needs subParts, and no other type has them");
        } else if kind == PartKind::Multipart && boundaries.count() > 1 {
            return reject("the server chooses the boundary");
        }
        if let (Body::Value(text), PartKind::Text) = (body, kind) {
            match param_value(&mime.params, "charset") {
                Some(label) if decode_charset(label.as_bytes(), text.as_bytes()) != **text => {
                    return reject("a body value is written in UTF-8");
                }
                None if !text.is_ascii() => value.push_str(";\r\n charset=utf-8"),
                _ => {}
            }
        }
        if let Err(reason) = check(&field.name, &format!("{value};")) {
            return reject(&reason);
        }
        header
            .add(&field.path, &field.name, field.values)
            .map_err(|reason| (field.path.clone(), reason))?;
        Ok(mime)
    }
}

/// Parses a part with `header` and `content_type`, to which it appends a boundary and the parameter `probe`.
fn read_back(header: &Header, content_type: &str) -> (PartKind, MimeFields) {
    let mut reader = StructureReader::new();
    for (name, value) in header.lines() {
        reader.push(format!("{name}:{value}\r\n").as_bytes());
    }
    reader.push(format!("Content-Type:{content_type}; boundary=b; probe=1\r\n\r\n--b\r\n").as_bytes());
    let part = reader.finish().parts.into_iter().next().unwrap_or_default();
    (part.kind, part.mime)
}

fn is_token(text: &str) -> bool {
    !text.is_empty()
        && text
            .bytes()
            .all(|byte| byte.is_ascii_graphic() && !b"()<>@,;:\\\"/[]?=".contains(&byte))
}

/// The value of the `name` and `filename` parameters.
fn file_name(value: &Value) -> Result<String, String> {
    let name = string(value)?.replace(char::is_control, " ");
    if name.len() > DRAFT_NAME_BYTES_MAX {
        return Err(format!("longer than {DRAFT_NAME_BYTES_MAX} octets"));
    }
    Ok(name)
}

/// Writes `value`, with a file name as its last parameter.
fn built_with_name<'a>(field: &str, value: ContentType<'a>, parameter: &'a str, name: Option<&'a str>) -> String {
    match name {
        // mail-builder escapes by RFC 2231 only text that is not ASCII, and a reader would trim or decode this name.
        Some(name) if name.is_ascii() && needs_encoded_words(name) => {
            let mut text = built(field, &value);
            for (number, section) in name.as_bytes().chunks(DRAFT_NAME_SECTION_BYTES).enumerate() {
                let charset = if number == 0 { "utf-8''" } else { "" };
                text.push_str(&format!(";\r\n {parameter}*{number}*={charset}"));
                text.extend(section.iter().map(|byte| format!("%{byte:02X}")));
            }
            text
        }
        Some(name) => built(field, &value.attribute(parameter, name)),
        None => built(field, &value),
    }
}

fn languages(value: &Value) -> Result<String, String> {
    if value.as_array().is_some_and(|tags| tags.len() > LANGUAGES_MAX) {
        return Err(format!("more than {LANGUAGES_MAX} languages"));
    }
    joined(value, ",", |tag| {
        if is_token(tag) {
            Ok(format!(" {tag}"))
        } else {
            Err("not a language tag".into())
        }
    })
}

/// Writes a URI as RFC 2557 4.4 says: folded if it is too long for a line, and encoded if a header cannot hold it.
fn location(uri: &str) -> String {
    let value = format!(" {uri}");
    let is_plain = uri.bytes().all(|byte| byte.is_ascii_graphic()) && !uri.starts_with(['(', '=']);
    if is_plain && check("Content-Location", &value).is_ok() {
        value
    } else if is_plain && !uri.contains('(') {
        let pieces = uri
            .as_bytes()
            .chunks(ENCODED_LINE_BYTES_MAX)
            .map(String::from_utf8_lossy);
        format!(" {}", pieces.collect::<Vec<_>>().join("\r\n "))
    } else {
        format!(" {}", encoded_words(&printable(uri)))
    }
}
