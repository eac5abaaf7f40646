//! An XML document as a tree.

use std::sync::Arc;

use crate::Refusal;
use crate::limits::{DAV_XML_ELEMENTS_MAX, DAV_XML_NAME_BYTES_MAX};

/// The name of an element or a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Name<'n> {
    /// Empty if it has none.
    pub namespace: &'n str,
    /// Without a prefix.
    pub local: &'n str,
}

impl<'n> Name<'n> {
    /// A name in the namespace `DAV:`.
    #[must_use]
    pub const fn dav(local: &'n str) -> Self {
        let namespace = "DAV:";
        Self { namespace, local }
    }

    /// A name in the namespace of CardDAV.
    #[must_use]
    pub const fn carddav(local: &'n str) -> Self {
        let namespace = "urn:ietf:params:xml:ns:carddav";
        Self { namespace, local }
    }

    /// A name in the namespace of CalDAV.
    #[must_use]
    pub const fn caldav(local: &'n str) -> Self {
        let namespace = "urn:ietf:params:xml:ns:caldav";
        Self { namespace, local }
    }

    /// A name in the namespace of CalendarServer's extensions.
    #[must_use]
    pub const fn calendar_server(local: &'n str) -> Self {
        let namespace = "http://calendarserver.org/ns/";
        Self { namespace, local }
    }

    /// A name in the namespace of Apple's Calendar.
    #[must_use]
    pub const fn apple_ical(local: &'n str) -> Self {
        let namespace = "http://apple.com/ns/ical/";
        Self { namespace, local }
    }

    /// The name as one text, `{namespace}local`, under which a dead property is stored.
    #[must_use]
    pub fn to_key(self) -> String {
        format!("{{{}}}{}", self.namespace, self.local)
    }

    /// The inverse of [`Self::to_key`].
    #[must_use]
    pub fn from_key(key: &'n str) -> Option<Self> {
        let (namespace, local) = key.strip_prefix('{')?.rsplit_once('}')?;
        Some(Self { namespace, local })
    }
}

/// An attribute that declares no namespace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Attribute {
    /// With its prefix.
    pub(crate) name: String,
    /// That of the prefix; `None` if it has none, or if that is not declared.
    pub(crate) namespace: Option<Arc<str>>,
    pub(crate) value: String,
}

/// An element with its content. Its name can be written to a response.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Element {
    namespace: Arc<str>,
    local: String,
    /// Empty if it has none.
    pub(crate) prefix: Arc<str>,
    pub(crate) attributes: Vec<Attribute>,
    /// The size of the text that its parent has before it.
    pub(crate) text_offset: usize,
    /// All text that is directly inside it.
    pub text: String,
    /// The elements that are directly inside it.
    pub children: Vec<Element>,
}

impl Element {
    pub(crate) fn new(namespace: Arc<str>, local: &str) -> Result<Self, Refusal> {
        if namespace.len().max(local.len()) > DAV_XML_NAME_BYTES_MAX || !is_name(local) {
            return Err(Refusal::bad_request("an XML name is invalid or too long"));
        }
        Ok(Self {
            namespace,
            local: local.to_owned(),
            prefix: Arc::default(),
            attributes: Vec::new(),
            text_offset: 0,
            text: String::new(),
            children: Vec::new(),
        })
    }

    /// About the most memory that a document of this size and its tree take together.
    #[must_use]
    pub fn memory_bytes(document_bytes: usize) -> usize {
        let elements = (document_bytes / "<a/>".len()).min(DAV_XML_ELEMENTS_MAX);
        3 * document_bytes + 2 * elements * size_of::<Self>()
    }

    /// Its name.
    #[must_use]
    pub fn name(&self) -> Name<'_> {
        Name {
            namespace: &self.namespace,
            local: &self.local,
        }
    }

    /// The value of an attribute.
    #[must_use]
    pub fn attribute(&self, name: &str) -> Option<&str> {
        let found = self.attributes.iter().find(|attribute| attribute.name == name);
        found.map(|attribute| attribute.value.as_str())
    }

    /// Its children with this name.
    pub fn all<'e>(&'e self, name: Name<'e>) -> impl Iterator<Item = &'e Self> {
        self.children.iter().filter(move |child| child.name() == name)
    }

    /// The first of [`Self::all`].
    #[must_use]
    pub fn child(&self, name: Name<'_>) -> Option<&Self> {
        self.children.iter().find(|child| child.name() == name)
    }

    pub(crate) fn count_descendants(&self) -> usize {
        self.children.iter().map(|child| 1 + child.count_descendants()).sum()
    }

    pub(crate) fn ensure_is(&self, name: Name<'_>) -> Result<(), Refusal> {
        let wrong = || Refusal::bad_request(format!("the body is not a {} element", name.local));
        (self.name() == name).then_some(()).ok_or_else(wrong)
    }
}

/// Whether `text` is a name without a colon (XML 1.0 section 2.3). Some rare characters are left out.
pub(crate) fn is_name(text: &str) -> bool {
    let may_begin = |letter: char| match letter {
        '\u{d7}' | '\u{f7}' | '\u{37e}' => false,
        '_' | '\u{c0}'..='\u{2ff}' | '\u{370}'..='\u{1fff}' | '\u{3001}'..='\u{d7ff}' => true,
        _ => letter.is_ascii_alphabetic(),
    };
    text.starts_with(may_begin) && (text.chars()).all(|it| may_begin(it) || matches!(it, '0'..='9' | '-' | '.'))
}
