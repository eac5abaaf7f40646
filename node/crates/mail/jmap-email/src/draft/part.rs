//! Validates the EmailBodyPart and EmailBodyValue objects of a created Email (RFC 8621 4.6).

use std::collections::HashMap;
use std::sync::Arc;

use serde_json::{Map, Value};

use super::Problems;
use super::field::{Header, array, string};
use super::mime_fields::{Defaults, MimeProperties};
use crate::header_property::HeaderProperty;
use crate::limits::{DRAFT_HEADER_BYTES_MAX, DRAFT_NEST_MAX, DRAFT_PARTS_MAX};

/// The properties of a part besides `header:`.
const PROPERTIES: [&str; 11] = [
    "partId",
    "blobId",
    "size",
    "subParts",
    "name",
    "type",
    "charset",
    "disposition",
    "cid",
    "language",
    "location",
];

/// A part to write.
#[derive(Debug)]
pub(super) struct DraftPart {
    /// It has a Content-Type, without a boundary, and no Content-Transfer-Encoding.
    pub(super) header: Header,
    /// In lower case, without parameters.
    pub(super) media_type: String,
    /// Whether HTML may refer to it by `cid`: it has one, and is not marked as an attachment.
    pub(super) is_embeddable: bool,
    pub(super) body: Body,
}

#[derive(Debug)]
pub(super) enum Body {
    Value(Arc<str>),
    Blob(String),
    /// Never empty.
    Parts(Vec<DraftPart>),
}

impl DraftPart {
    /// A part that the client did not describe.
    pub(super) fn implied(media_type: &str, parameters: &str, body: Body) -> Self {
        let mut header = Header::default();
        let added = header.add("", "Content-Type", vec![format!(" {media_type}{parameters}")]);
        debug_assert!(added.is_ok());
        Self {
            header,
            media_type: media_type.to_owned(),
            is_embeddable: false,
            body,
        }
    }

    /// The bodies of all parts that are not multiparts.
    pub(super) fn leaves(&self) -> Vec<&Body> {
        match &self.body {
            Body::Parts(children) => children.iter().flat_map(Self::leaves).collect(),
            body => vec![body],
        }
    }
}

/// Parses the parts of one Email, and keeps their number and their headers within the limits.
pub(super) struct PartParser<'a> {
    pub(super) problems: Problems,
    values: HashMap<&'a str, Arc<str>>,
    parts: usize,
    header_bytes: usize,
}

impl<'a> PartParser<'a> {
    pub(super) fn new(body_values: Option<&'a Value>) -> Self {
        let mut parser = Self {
            problems: Problems::default(),
            values: HashMap::new(),
            parts: 0,
            header_bytes: 0,
        };
        match body_values {
            None | Some(Value::Null) => {}
            Some(Value::Object(values)) => values.iter().for_each(|(id, value)| parser.add_value(id, value)),
            Some(_) => parser.problems.add("bodyValues", "expected an object"),
        }
        parser
    }

    fn add_value(&mut self, id: &'a str, object: &Value) {
        for (name, value) in object.as_object().into_iter().flatten() {
            let reason = match (name.as_str(), value) {
                ("value", _) | ("isEncodingProblem" | "isTruncated", Value::Bool(false)) => continue,
                ("isEncodingProblem" | "isTruncated", _) => "must be false or omitted",
                _ => "unknown property",
            };
            self.problems.add(format!("bodyValues/{id}/{name}"), reason);
            // Each path repeats `id`, so reporting all members would take quadratic memory.
            break;
        }
        let text = object.get("value").and_then(Value::as_str);
        if text.is_none() {
            self.problems.add(format!("bodyValues/{id}/value"), "expected a string");
        }
        self.values.insert(id, text.unwrap_or_default().into());
    }

    /// Counts `header` against the limit for all headers.
    pub(super) fn charge(&mut self, header: &Header) {
        for field in header.fields() {
            let was_within_limit = self.header_bytes <= DRAFT_HEADER_BYTES_MAX;
            self.header_bytes += field
                .values
                .iter()
                .map(|value| field.name.len() + value.len() + 3)
                .sum::<usize>();
            if was_within_limit && self.header_bytes > DRAFT_HEADER_BYTES_MAX {
                self.problems.add(
                    &field.path,
                    format!("the header fields exceed {DRAFT_HEADER_BYTES_MAX} octets"),
                );
            }
        }
    }

    /// Parses the array of parts at `path`. Invalid parts are recorded in `problems` and left out.
    pub(super) fn parts(&mut self, path: &str, value: &Value, defaults: Defaults, depth: usize) -> Vec<DraftPart> {
        let items = match array(value) {
            Ok(items) if self.parts + items.len() > DRAFT_PARTS_MAX => {
                Err(format!("more than {DRAFT_PARTS_MAX} parts"))
            }
            Ok(_) if depth >= DRAFT_NEST_MAX => Err(format!("more than {DRAFT_NEST_MAX} levels of parts")),
            other => other,
        };
        let items = items
            .map_err(|reason| self.problems.add(path, reason))
            .unwrap_or_default();
        self.parts += items.len();
        let indexed = items.iter().enumerate();
        indexed
            .filter_map(|(index, item)| self.part(&format!("{path}/{index}"), item, defaults, depth))
            .collect()
    }

    /// Parses the part at `path`, which has `depth` ancestors.
    pub(super) fn part(&mut self, path: &str, value: &Value, defaults: Defaults, depth: usize) -> Option<DraftPart> {
        let Some(object) = value.as_object() else {
            self.problems.add(path, "expected an object");
            return None;
        };
        let header = self.header(path, object);
        let body = self.body(path, object, depth)?;
        let part = MimeProperties { path, object, defaults }.apply(header, body);
        let part = part.map_err(|(path, reason)| self.problems.add(path, reason)).ok()?;
        self.charge(&part.header);
        Some(part)
    }

    fn header(&mut self, path: &str, object: &Map<String, Value>) -> Header {
        let mut header = Header::default();
        for (name, value) in object.iter().filter(|(name, _)| !PROPERTIES.contains(&name.as_str())) {
            let path = format!("{path}/{name}");
            let added = HeaderProperty::parse(name).and_then(|property| {
                if property.field.eq_ignore_ascii_case("content-transfer-encoding") && !value.is_null() {
                    return Err("the server chooses the transfer encoding".into());
                }
                header.set(&path, &property, value)
            });
            if let Err(reason) = added {
                self.problems.add(path, reason);
            }
        }
        header
    }

    fn body(&mut self, path: &str, object: &Map<String, Value>, depth: usize) -> Option<Body> {
        let given = |name: &str| object.get(name).filter(|value| !value.is_null());
        let sub_parts = given("subParts").filter(|value| value.as_array().is_none_or(|items| !items.is_empty()));
        let mut reject = |name: &str, reason: &str| self.problems.add(format!("{path}/{name}"), reason);
        if given("size").is_some_and(|size| !size.is_u64()) {
            reject("size", "expected an unsigned integer");
        }
        match (given("partId"), given("blobId"), sub_parts) {
            (Some(id), None, None) => {
                for name in ["charset", "size"].into_iter().filter(|name| given(name).is_some()) {
                    reject(name, "must be omitted if partId is given");
                }
                let text = id.as_str().and_then(|id| self.values.get(id));
                if text.is_none() {
                    reject("partId", "not found in bodyValues");
                }
                text.cloned().map(Body::Value)
            }
            (None, Some(id), None) => {
                let id = string(id).map_err(|reason| reject("blobId", &reason)).ok()?;
                Some(Body::Blob(id.to_owned()))
            }
            (None, None, Some(value)) => Some(Body::Parts(self.parts(
                &format!("{path}/subParts"),
                value,
                Defaults::default(),
                depth + 1,
            ))),
            (None, None, None) => {
                self.problems.add(path, "a part needs partId, blobId or subParts");
                None
            }
            (part_id, blob_id, sub_parts) => {
                let sources = [("partId", part_id), ("blobId", blob_id), ("subParts", sub_parts)];
                for (name, _) in sources.into_iter().filter(|(_, value)| value.is_some()) {
                    reject(name, "a part may have only one of partId, blobId and subParts");
                }
                None
            }
        }
    }
}
