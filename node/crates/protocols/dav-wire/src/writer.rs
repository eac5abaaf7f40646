//! Writes XML. The root declares the prefix `d` for `DAV:`, and an element of another namespace declares that itself.

use crate::Name;

/// A document, or a part of one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Xml(String);

impl Xml {
    /// The media type of a document.
    pub const MEDIA_TYPE: &str = "application/xml; charset=utf-8";

    /// A whole document.
    #[must_use]
    pub fn document(root: Name<'_>, content: impl FnOnce(&mut Self)) -> String {
        let mut xml = Self::begin_document(root);
        content(&mut xml);
        xml.close(root);
        xml.0
    }

    /// A comment on a line of its own.
    pub(crate) fn comment(text: &str) -> String {
        let mut xml = Self::default();
        xml.escape(text, false);
        // No two hyphens may follow each other. One pass would leave a pair of three.
        format!("\n<!-- {} -->\n", xml.0.replace("--", "- -").replace("--", "- -"))
    }

    pub(crate) fn begin_document(root: Name<'_>) -> Self {
        let mut xml = Self("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n".to_owned());
        xml.begin_tag(root);
        xml.markup(" xmlns:d=\"DAV:\">");
        xml
    }

    /// Adds an element without content.
    pub fn empty(&mut self, name: Name<'_>) {
        self.empty_with(name, &[]);
    }

    /// Adds an element that has only attributes.
    pub fn empty_with(&mut self, name: Name<'_>, attributes: &[(&'static str, &str)]) {
        self.begin_tag(name);
        for (name, value) in attributes {
            self.attribute(name, value);
        }
        self.0.push_str("/>");
    }

    /// Adds an element with a text. A reader gets the same text, except for characters that XML cannot hold, which become U+FFFD.
    pub fn text(&mut self, name: Name<'_>, text: &str) {
        self.nest(name, |xml| xml.escape(text, false));
    }

    /// Like [`Self::text`], with attributes.
    pub fn text_with(&mut self, name: Name<'_>, attributes: &[(&'static str, &str)], text: &str) {
        self.begin_tag(name);
        for (name, value) in attributes {
            self.attribute(name, value);
        }
        self.0.push('>');
        self.escape(text, false);
        self.close(name);
    }

    /// Adds an element with any content.
    pub fn nest(&mut self, name: Name<'_>, content: impl FnOnce(&mut Self)) {
        self.begin_tag(name);
        self.0.push('>');
        content(self);
        self.close(name);
    }

    /// Adds a part.
    pub fn append(&mut self, part: &Self) {
        self.0.push_str(&part.0);
    }

    /// Adds a property as [`crate::PropertyUpdate::dead_value`] has returned it.
    pub fn dead_property(&mut self, stored: &str) {
        self.markup(stored);
    }

    pub(crate) fn markup(&mut self, markup: &str) {
        self.0.push_str(markup);
    }

    pub(crate) fn close(&mut self, name: Name<'_>) {
        self.0.extend(["</", prefix(name), name.local, ">"]);
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    pub(crate) fn take(&mut self) -> String {
        std::mem::take(&mut self.0)
    }

    fn begin_tag(&mut self, name: Name<'_>) {
        self.0.extend(["<", prefix(name), name.local]);
        if prefix(name).is_empty() {
            self.attribute("xmlns", name.namespace);
        }
    }

    pub(crate) fn attribute(&mut self, name: &str, value: &str) {
        self.0.extend([" ", name, "=\""]);
        self.escape(value, true);
        self.0.push('"');
    }

    pub(crate) fn escape(&mut self, text: &str, is_attribute: bool) {
        let mut written = 0;
        for (index, letter) in text.char_indices() {
            let replacement = match letter {
                '&' => "&amp;",
                '<' => "&lt;",
                '>' => "&gt;",
                // A reader would drop it from a line end (XML 1.0 section 2.11).
                '\r' => "&#13;",
                '"' if is_attribute => "&quot;",
                '\n' if is_attribute => "&#10;",
                '\t' if is_attribute => "&#9;",
                '\n' | '\t' => continue,
                '\0'..' ' | '\u{fffe}' | '\u{ffff}' => "\u{fffd}",
                _ => continue,
            };
            self.0.extend([&text[written..index], replacement]);
            written = index + letter.len_utf8();
        }
        self.0.push_str(&text[written..]);
    }
}

fn prefix(name: Name<'_>) -> &'static str {
    if name == Name::dav(name.local) { "d:" } else { "" }
}
