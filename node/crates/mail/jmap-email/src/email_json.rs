//! Builds the JSON of an Email (RFC 8621 4.1.3, 4.1.4) from its structure and from what was read of its bytes.

use std::collections::BTreeMap;

use mail_message::limits::VALUE_OVERHEAD;
use mail_message::{Field, HeaderCharset, Part, PartKind, Structure};
use serde_json::{Map, Value, json};

use crate::body_lists::BodyLists;
use crate::body_part::{self, part_id};
use crate::body_value::BodyValue;
use crate::header_form::{self, null_if_empty, raw};
use crate::header_property::{Form, HeaderProperty};
use crate::limits::{HEADER_JSON_BYTES_MAX, JSON_OBJECT_BYTES};
use crate::projection::{EmailProperty, PartProperty, Projection};

/// The subject of an attached message. Clients do not name this property, because a node of an older release would refuse that.
const ATTACHED_SUBJECT: &str = "holdfast.invalid:subject";

/// What was read from the bytes of a message, by index of the part.
#[derive(Default)]
pub(crate) struct Findings {
    pub(crate) headers: BTreeMap<usize, Vec<Field>>,
    /// Only for parts that have a transfer encoding.
    pub(crate) sizes: BTreeMap<usize, u64>,
    pub(crate) values: Vec<(usize, BodyValue)>,
    pub(crate) preview: String,
}

/// The builder of one Email object.
pub(crate) struct EmailJson<'a> {
    projection: &'a Projection,
    structure: &'a Structure,
    blob_id: &'a str,
    lists: &'a BodyLists,
    findings: Findings,
    charset: HeaderCharset,
    header_bytes_left: usize,
}

impl<'a> EmailJson<'a> {
    pub(crate) fn new(
        projection: &'a Projection,
        structure: &'a Structure,
        blob_id: &'a str,
        lists: &'a BodyLists,
        findings: Findings,
    ) -> Self {
        Self {
            projection,
            structure,
            blob_id,
            lists,
            findings,
            charset: HeaderCharset::of(structure, 0),
            header_bytes_left: HEADER_JSON_BYTES_MAX,
        }
    }

    pub(crate) fn finish(mut self) -> Map<String, Value> {
        let properties = self.projection.of_email.iter();
        properties
            .map(|(name, property)| (name.clone(), self.email_property(property)))
            .collect()
    }

    fn email_property(&mut self, property: &EmailProperty) -> Value {
        let lists = self.lists;
        match property {
            EmailProperty::Headers => self.headers(0),
            EmailProperty::Header(header) => self.header(0, header),
            EmailProperty::BodyStructure => self.part(0),
            EmailProperty::BodyValues => {
                let values = self.findings.values.drain(..);
                values
                    .map(|(index, value)| (part_id(index), value.into_json(self.projection.is_for_display)))
                    .collect()
            }
            EmailProperty::TextBody => lists.text.iter().map(|index| self.part(*index)).collect(),
            EmailProperty::HtmlBody => lists.html.iter().map(|index| self.part(*index)).collect(),
            EmailProperty::Attachments => lists.attachments.iter().map(|index| self.part(*index)).collect(),
            EmailProperty::HasAttachment => lists.has_attachment(self.structure).into(),
            EmailProperty::Preview => std::mem::take(&mut self.findings.preview).into(),
        }
    }

    /// An EmailBodyPart. A multipart always has `subParts`: the default properties lack it, yet `bodyStructure` is the full tree.
    fn part(&mut self, index: usize) -> Value {
        let structure = self.structure;
        let Some(part) = structure.parts.get(index) else {
            return Value::Null;
        };
        let properties = self.projection.of_part.iter();
        let mut object: Map<String, Value> = properties
            .map(|(name, property)| (name.clone(), self.part_property(index, part, property)))
            .collect();
        if part.kind == PartKind::Multipart {
            object.insert(
                "subParts".to_owned(),
                structure.children(index).map(|child| self.part(child)).collect(),
            );
        }
        if part.kind == PartKind::Message && self.projection.is_for_display && self.projection.has_of_part("name") {
            object.extend(attached_subject(structure, index).map(|subject| (ATTACHED_SUBJECT.to_owned(), subject)));
        }
        object.into()
    }

    fn part_property(&mut self, index: usize, part: &Part, property: &PartProperty) -> Value {
        let is_multipart = part.kind == PartKind::Multipart;
        match property {
            PartProperty::PartId | PartProperty::BlobId if is_multipart => Value::Null,
            PartProperty::Size if is_multipart => 0.into(),
            PartProperty::PartId => part_id(index).into(),
            PartProperty::BlobId => format!("{}-{}", self.blob_id, part_id(index)).into(),
            PartProperty::Size => {
                let raw_size = part.body_end.saturating_sub(part.body_start);
                self.findings.sizes.get(&index).copied().unwrap_or(raw_size).into()
            }
            PartProperty::Headers => self.headers(index),
            PartProperty::Header(header) => self.header(index, header),
            PartProperty::Name => self.charset.file_name(&part.mime).into(),
            PartProperty::Type => body_part::media_type(&part.mime).into(),
            PartProperty::Charset => {
                let fields = self.findings.headers.get(&index).filter(|_| index > 0);
                let is_content_type = |field: &Field| field.name.eq_ignore_ascii_case(b"content-type");
                body_part::charset(part, fields.is_none_or(|fields| fields.iter().any(is_content_type))).into()
            }
            PartProperty::Disposition => body_part::disposition(&part.mime).into(),
            PartProperty::Cid => body_part::cid(&part.mime).into(),
            PartProperty::Language => null_if_empty(part.mime.language.iter().map(|tag| raw(tag)).collect()),
            PartProperty::Location => body_part::location(&part.mime).into(),
            PartProperty::SubParts => Value::Null,
        }
    }

    fn headers(&mut self, index: usize) -> Value {
        let fields = self.findings.headers.get(&index).into_iter().flatten();
        let render = |field: &Field| json!({ "name": raw(&field.name), "value": raw(&field.value) });
        fields
            .map_while(|field| charged(&mut self.header_bytes_left, || render(field)))
            .collect()
    }

    fn header(&mut self, index: usize, property: &HeaderProperty) -> Value {
        let fields = self.findings.headers.get(&index).into_iter().flatten();
        let mut instances = fields.filter(|field| field.name.eq_ignore_ascii_case(property.field.as_bytes()));
        let charset = self.charset;
        let render = |field: &Field| {
            charged(&mut self.header_bytes_left, || {
                header_form::read(property.form, &field.value, charset)
            })
        };
        if property.is_all {
            instances.map_while(render).collect()
        } else {
            instances.next_back().and_then(render).into()
        }
    }
}

/// The subject of the message in the message/rfc822 part at `index`, whose only child follows it. `None` if that is empty.
fn attached_subject(structure: &Structure, index: usize) -> Option<Value> {
    let subject = structure.parts.get(index + 1)?.envelope.as_ref()?.subject.as_deref()?;
    (!subject.is_empty()).then(|| header_form::read(Form::Text, subject, HeaderCharset::of(structure, index)))
}

/// Builds a value and charges its memory to `bytes_left`. Returns `None` once that is used up.
fn charged(bytes_left: &mut usize, build: impl FnOnce() -> Value) -> Option<Value> {
    let value = (*bytes_left > 0).then(build)?;
    *bytes_left = bytes_left.saturating_sub(memory_bytes(&value));
    Some(value)
}

fn memory_bytes(value: &Value) -> usize {
    let content_bytes = match value {
        Value::String(text) => text.len(),
        Value::Array(items) => items.iter().map(memory_bytes).sum(),
        Value::Object(members) => JSON_OBJECT_BYTES + members.values().map(memory_bytes).sum::<usize>(),
        Value::Null | Value::Bool(_) | Value::Number(_) => 0,
    };
    VALUE_OVERHEAD + content_bytes
}
