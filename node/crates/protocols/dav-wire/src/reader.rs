//! Reads an XML body within the limits, and resolves its namespaces. It stops at the first limit that is exceeded.

use std::borrow::Cow;
use std::fmt::Display;
use std::sync::Arc;

use quick_xml::escape::unescape;
use quick_xml::events::{BytesStart, Event};
use quick_xml::{Reader, XmlVersion};

use crate::element::Attribute;
use crate::limits::{
    DAV_XML_ATTRIBUTES_MAX, DAV_XML_BYTES_MAX, DAV_XML_DEPTH_MAX, DAV_XML_ELEMENTS_MAX, DAV_XML_NAME_BYTES_MAX,
    DAV_XML_NAMESPACES_MAX,
};
use crate::{Element, Refusal};

impl Element {
    /// Reads a document in UTF-8 or UTF-16 (RFC 4918 8.2).
    ///
    /// # Errors
    /// 400 if it is malformed, has a DTD or is too deep, and 413 if it is too large.
    pub fn parse(bytes: &[u8]) -> Result<Self, Refusal> {
        check_limit(bytes.len(), DAV_XML_BYTES_MAX, 413, "bytes")?;
        let text = decode(bytes).ok_or_else(|| malformed("it is neither UTF-8 nor UTF-16"))?;
        let (mut reader, mut tree) = (Reader::from_str(&text), Tree::default());
        loop {
            match reader.read_event().map_err(malformed)? {
                Event::Start(tag) => tree.open(&tag)?,
                Event::Empty(tag) => {
                    tree.open(&tag)?;
                    tree.close();
                }
                Event::End(_) => tree.close(),
                Event::Text(text) => tree.push_text(&text.xml10_content())?,
                Event::CData(text) => tree.push_text(&text.xml10_content())?,
                Event::GeneralRef(name) => tree.push_text(&unescape(&format!("&{};", &*name)).map_err(malformed)?)?,
                Event::DocType(_) => return Err(Refusal::bad_request("the XML must not have a DTD")),
                Event::Comment(_) | Event::Decl(_) | Event::PI(_) => {}
                Event::Eof => return tree.root.ok_or_else(|| malformed("it is incomplete")),
            }
        }
    }
}

fn decode(bytes: &[u8]) -> Option<Cow<'_, str>> {
    let (unit, rest): (fn([u8; 2]) -> u16, _) = match bytes {
        [0xff, 0xfe, rest @ ..] => (u16::from_le_bytes, rest),
        [0xfe, 0xff, rest @ ..] => (u16::from_be_bytes, rest),
        _ => return Some(str::from_utf8(bytes).ok()?.trim_start_matches('\u{feff}').into()),
    };
    let (pairs, []) = rest.as_chunks() else { return None };
    let letters = char::decode_utf16(pairs.iter().copied().map(unit));
    letters.collect::<Result<String, _>>().ok().map(Cow::Owned)
}

fn malformed(cause: impl Display) -> Refusal {
    // The cause may quote a long part of the body.
    let cause = cause.to_string();
    Refusal::bad_request(format!("the XML is malformed: {cause:.200}"))
}

fn check_limit(count: usize, max: usize, status: u16, what: &str) -> Result<(), Refusal> {
    let exceeded = || Refusal::new(status, format!("the XML has more than {max} {what}"));
    (count <= max).then_some(()).ok_or_else(exceeded)
}

/// The part of a document that has been read.
#[derive(Default)]
struct Tree {
    /// Each with the number of namespace declarations outside it.
    open: Vec<(Element, usize)>,
    /// Prefixes and their namespaces, the innermost last.
    namespaces: Vec<(Arc<str>, Arc<str>)>,
    root: Option<Element>,
    elements: usize,
    attributes: usize,
}

impl Tree {
    fn open(&mut self, tag: &BytesStart<'_>) -> Result<(), Refusal> {
        if self.root.is_some() {
            return Err(malformed("it has a second root"));
        }
        self.elements += 1;
        check_limit(self.elements, DAV_XML_ELEMENTS_MAX, 413, "elements")?;
        check_limit(self.open.len() + 1, DAV_XML_DEPTH_MAX, 400, "levels")?;
        let outer_namespaces = self.namespaces.len();
        let attributes = self.read_attributes(tag)?;
        let name = tag.name().0;
        let (prefix, local) = name.split_once(':').unwrap_or(("", name));
        let (prefix, namespace) = match self.declaration(prefix) {
            Some(declaration) => declaration.clone(),
            None if prefix.is_empty() => Default::default(),
            None => return Err(malformed(format_args!("the prefix {prefix} is not declared"))),
        };
        let mut element = Element::new(namespace, local)?;
        element.prefix = prefix;
        element.text_offset = self.open.last().map_or(0, |(parent, _)| parent.text.len());
        let resolved = attributes.into_iter().map(|(name, value)| {
            let declaration = name.split_once(':').and_then(|(prefix, _)| self.declaration(prefix));
            let namespace = declaration.map(|(_, namespace)| namespace.clone());
            Attribute { name, namespace, value }
        });
        element.attributes = resolved.collect();
        self.open.push((element, outer_namespaces));
        Ok(())
    }

    fn declaration(&self, prefix: &str) -> Option<&(Arc<str>, Arc<str>)> {
        self.namespaces.iter().rfind(|(declared, _)| **declared == *prefix)
    }

    /// Puts the namespace declarations into effect, and returns the other attributes.
    fn read_attributes(&mut self, tag: &BytesStart<'_>) -> Result<Vec<(String, String)>, Refusal> {
        let mut others = Vec::new();
        for attribute in tag.attributes() {
            let attribute = attribute.map_err(malformed)?;
            let (name, value) = (attribute.key.0, attribute.normalized_value(XmlVersion::Implicit1_0));
            let value = value.map_err(malformed)?;
            check_limit(name.len(), DAV_XML_NAME_BYTES_MAX, 400, "bytes in a name")?;
            match name.strip_prefix("xmlns:") {
                Some(_) if value.is_empty() => return Err(malformed("a prefix has an empty namespace")),
                Some(prefix) => self.namespaces.push((prefix.into(), value.into())),
                None if name == "xmlns" => self.namespaces.push((Arc::default(), value.into())),
                None => {
                    self.attributes += 1;
                    others.push((name.to_owned(), value.into_owned()));
                }
            }
            check_limit(self.attributes, DAV_XML_ATTRIBUTES_MAX, 400, "attributes")?;
            check_limit(self.namespaces.len(), DAV_XML_NAMESPACES_MAX, 400, "namespaces")?;
        }
        Ok(others)
    }

    /// The reader has checked that the end tag matches.
    fn close(&mut self) {
        let Some((element, outer_namespaces)) = self.open.pop() else {
            return;
        };
        self.namespaces.truncate(outer_namespaces);
        match self.open.last_mut() {
            Some((parent, _)) => parent.children.push(element),
            None => self.root = Some(element),
        }
    }

    fn push_text(&mut self, text: &str) -> Result<(), Refusal> {
        match self.open.last_mut() {
            Some((element, _)) => element.text.push_str(text),
            None if text.trim().is_empty() => {}
            None => return Err(malformed("it has text outside its root")),
        }
        Ok(())
    }
}
