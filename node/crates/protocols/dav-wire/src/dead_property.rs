//! Dead properties, which a server stores for its clients and does not interpret (RFC 4918 4.2).
//!
//! Invariant: the stored XML has the names, prefixes, attributes and text of the request in their order, and its `xml:lang`
//! (4.3). It declares every namespace that it uses, so it has the same meaning in any response.

use crate::element::is_name;
use crate::limits::{DAV_DEAD_PROPERTY_BYTES_MAX, DAV_XML_NAME_BYTES_MAX};
use crate::{Element, Name, PropertyUpdate, Xml};

/// The live properties of WebDAV's extensions. A client would take a stored value for a statement of the server.
const PROTECTED: [&str; 14] = [
    "acl",
    "acl-restrictions",
    "add-member",
    "creationdate",
    "group",
    "inherited-acl-set",
    "lockdiscovery",
    "quota-available-bytes",
    "quota-used-bytes",
    "resource-id",
    "supported-live-property-set",
    "supported-method-set",
    "supported-privilege-set",
    "supportedlock",
];

/// The namespaces that no other prefix than `xml` and `xmlns` may have (Namespaces in XML, section 3).
const RESERVED_NAMESPACES: [&str; 2] = ["http://www.w3.org/XML/1998/namespace", "http://www.w3.org/2000/xmlns/"];

/// Why a property cannot be stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeadPropertyError {
    /// Only a server may set it.
    Protected,
    /// It violates the rules for namespaces, so it would spoil each response that has it.
    Malformed,
    /// See [`DAV_DEAD_PROPERTY_BYTES_MAX`].
    TooLarge,
}

impl PropertyUpdate<'_> {
    /// The XML to store under [`Name::to_key`], for a property that the caller does not know. `None` for a removal.
    ///
    /// # Errors
    /// See [`DeadPropertyError`].
    pub fn dead_value(&self) -> Result<Option<String>, DeadPropertyError> {
        if self.is_removal {
            return Ok(None);
        }
        if PROTECTED.iter().any(|local| self.property.name() == Name::dav(local)) {
            return Err(DeadPropertyError::Protected);
        }
        let mut writer = Writer::default();
        let inherited = self.language.filter(|_| self.property.attribute("xml:lang").is_none());
        ensure(
            inherited.map_or(0, str::len) <= DAV_XML_NAME_BYTES_MAX,
            DeadPropertyError::Malformed,
        )?;
        writer.element(self.property, inherited)?;
        Ok(Some(writer.xml.take()))
    }
}

fn ensure(condition: bool, error: DeadPropertyError) -> Result<(), DeadPropertyError> {
    condition.then_some(()).ok_or(error)
}

#[derive(Default)]
struct Writer<'e> {
    xml: Xml,
    /// The prefixes that the open elements declare, with their namespaces.
    declared: Vec<(&'e str, &'e str)>,
}

impl<'e> Writer<'e> {
    fn element(&mut self, element: &'e Element, language: Option<&str>) -> Result<(), DeadPropertyError> {
        let (Name { namespace, local }, outer) = (element.name(), self.declared.len());
        let name = match &*element.prefix {
            "" => local.to_owned(),
            prefix => format!("{prefix}:{local}"),
        };
        self.xml.markup(&format!("<{name}"));
        self.declare(&element.prefix, namespace)?;
        self.attributes(element)?;
        if let Some(language) = language {
            self.xml.attribute("xml:lang", language);
        }
        self.xml.markup(">");
        let mut written = 0;
        for child in &element.children {
            self.xml
                .escape(element.text.get(written..child.text_offset).unwrap_or_default(), false);
            written = child.text_offset;
            self.element(child, None)?;
        }
        self.xml.escape(element.text.get(written..).unwrap_or_default(), false);
        self.xml.markup(&format!("</{name}>"));
        self.declared.truncate(outer);
        ensure(
            self.xml.len() <= DAV_DEAD_PROPERTY_BYTES_MAX,
            DeadPropertyError::TooLarge,
        )
    }

    fn attributes(&mut self, element: &'e Element) -> Result<(), DeadPropertyError> {
        let mut names = Vec::new();
        for attribute in &element.attributes {
            let name = match (attribute.name.split_once(':'), attribute.namespace.as_deref()) {
                (None, _) => ("", attribute.name.as_str()),
                (Some(("xml", local)), _) => (RESERVED_NAMESPACES[0], local),
                (Some((prefix, local)), Some(namespace)) if !prefix.is_empty() => {
                    self.declare(prefix, namespace)?;
                    (namespace, local)
                }
                (Some(_), _) => return Err(DeadPropertyError::Malformed),
            };
            ensure(is_name(name.1) && !names.contains(&name), DeadPropertyError::Malformed)?;
            names.push(name);
            self.xml.attribute(&attribute.name, &attribute.value);
        }
        Ok(())
    }

    /// Declares a prefix, unless it has this namespace already.
    fn declare(&mut self, prefix: &'e str, namespace: &'e str) -> Result<(), DeadPropertyError> {
        let is_reserved = matches!(prefix, "xml" | "xmlns") || RESERVED_NAMESPACES.contains(&namespace);
        let is_valid = (prefix.is_empty() || is_name(prefix)) && namespace.len() <= DAV_XML_NAME_BYTES_MAX;
        ensure(is_valid && !is_reserved, DeadPropertyError::Malformed)?;
        if self.declared.iter().rfind(|(declared, _)| *declared == prefix) != Some(&(prefix, namespace)) {
            let separator = if prefix.is_empty() { "" } else { ":" };
            self.xml.attribute(&format!("xmlns{separator}{prefix}"), namespace);
            self.declared.push((prefix, namespace));
        }
        Ok(())
    }
}
