//! Texts from the catalogues, for handlers and for templates.
//!
//! A handler describes an outcome as a [`Text`], without knowing the reader's language. A template has a [`Translator`] `t`, and
//! writes `{{ t.text(ID).with(NAME, value).link(url) }}`.
//!
//! Invariant: the only markup in a [`Phrase`] is the [`ELEMENTS`] of its catalogue text. All arguments and attributes are escaped.

use std::fmt::{self, Display};

use askama::filters::{Html, HtmlSafe, Safe, escape};
use localization::{Argument, Language};

/// The elements that a text may contain. They have no attributes there.
const ELEMENTS: [&str; 5] = ["a", "bdi", "code", "strong", "time"];

/// A whole number, or a reference to one, as templates pass them.
pub trait Count {
    /// The number as an argument of a translated text.
    fn to_argument(&self) -> Argument;
}

macro_rules! impl_count {
    ($($type:ty),*) => {$(
        impl Count for $type {
            fn to_argument(&self) -> Argument {
                Argument::from(*self)
            }
        }
    )*};
}

impl_count!(u8, u16, u32, u64, usize);

impl<T: Count> Count for &T {
    fn to_argument(&self) -> Argument {
        T::to_argument(self)
    }
}

/// One or more sentences, by their ids and arguments.
#[derive(Clone, Debug)]
pub struct Text {
    id: &'static str,
    arguments: Vec<(&'static str, Value)>,
    following: Vec<Text>,
}

#[derive(Clone, Debug)]
enum Value {
    Plain(Argument),
    Nested(Text),
}

impl Text {
    /// The text with this id in the catalogue, without arguments.
    pub fn new(id: &'static str) -> Self {
        Self {
            id,
            arguments: Vec::new(),
            following: Vec::new(),
        }
    }

    /// Sets a variable to a value that is inserted as it is.
    pub(crate) fn with(self, name: &'static str, value: impl Display) -> Self {
        self.set(name, Value::Plain(Argument::Text(value.to_string())))
    }

    /// Sets a variable to a count, which selects a plural form.
    pub fn count(self, name: &'static str, count: impl Count) -> Self {
        self.set(name, Value::Plain(count.to_argument()))
    }

    /// Sets a variable to another text.
    pub fn nested(self, name: &'static str, text: Self) -> Self {
        self.set(name, Value::Nested(text))
    }

    /// Appends a sentence, or an optional one.
    pub fn then(mut self, sentence: impl Into<Option<Self>>) -> Self {
        let sentence: Option<Self> = sentence.into();
        self.following.extend(sentence);
        self
    }

    /// The text without escaping. It should contain no markup.
    pub fn plain(&self, language: Language) -> String {
        self.format(language, str::to_owned)
    }

    fn set(mut self, name: &'static str, value: Value) -> Self {
        self.arguments.push((name, value));
        self
    }

    /// `encode` is applied to each argument that is not from a catalogue.
    fn format(&self, language: Language, encode: fn(&str) -> String) -> String {
        let argument = |value: &Value| match value {
            Value::Plain(Argument::Text(text)) => Argument::Text(encode(text)),
            Value::Plain(Argument::Number(number)) => Argument::Number(*number),
            Value::Nested(text) => Argument::Text(text.format(language, encode)),
        };
        let arguments = Vec::from_iter(self.arguments.iter().map(|(name, value)| (*name, argument(value))));
        let mut text = language.format(self.id, &arguments);
        for sentence in &self.following {
            text.push_str(language.sentence_separator());
            text.push_str(&sentence.format(language, encode));
        }
        text
    }
}

impl From<&'static str> for Text {
    /// The text with this id.
    fn from(id: &'static str) -> Self {
        Self::new(id)
    }
}

/// Gives a template its texts.
#[derive(Clone, Copy, Debug, Default)]
pub struct Translator {
    pub(crate) language: Language,
}

impl Translator {
    pub(crate) fn new(language: Language) -> Self {
        Self { language }
    }

    /// The attributes `lang` and `dir`, for the block `language` of `base.html`.
    pub(crate) fn attributes(self) -> Safe<String> {
        let (tag, direction) = (self.language.tag(), self.language.direction());
        Safe(format!("lang=\"{tag}\" dir=\"{direction}\""))
    }

    /// A text as HTML. Without markup, it may also stand in an attribute in double quotes.
    pub fn text(self, id: &'static str) -> Phrase {
        self.show(&Text::new(id))
    }

    /// Like [`Self::text`], for a text that a handler has chosen.
    pub(crate) fn show(self, text: &Text) -> Phrase {
        Phrase {
            language: self.language,
            text: text.clone(),
            attributes: Vec::new(),
        }
    }
}

/// A text that displays as HTML.
pub struct Phrase {
    language: Language,
    text: Text,
    /// The element, the name and the escaped value.
    attributes: Vec<(&'static str, &'static str, String)>,
}

impl Phrase {
    /// See [`Text::with`].
    pub fn with(self, name: &'static str, value: impl Display) -> Self {
        let text = self.text.with(name, value);
        Self { text, ..self }
    }

    /// See [`Text::count`].
    pub(crate) fn count(self, name: &'static str, count: impl Count) -> Self {
        let text = self.text.count(name, count);
        Self { text, ..self }
    }

    /// Sets the target of the text's `<a>`.
    pub fn link(self, url: impl Display) -> Self {
        self.attribute("a", "href", url)
    }

    /// Gives each `element` of the text an attribute.
    pub(crate) fn attribute(mut self, element: &'static str, name: &'static str, value: impl Display) -> Self {
        self.attributes.push((element, name, escaped(&value.to_string())));
        self
    }

    /// Escapes all of `text` but the known tags. These cannot come from an argument or an attribute, whose `>` is escaped.
    pub fn with_markup(&self, text: &str) -> String {
        let mut html = text.replace('<', "&#60;").replace('"', "&#34;");
        if !text.contains('<') {
            return html;
        }
        for element in ELEMENTS {
            let attributes = self.attributes.iter().filter(|(owner, ..)| *owner == element);
            let attributes = attributes.map(|(_, name, value)| format!(" {name}=\"{value}\""));
            let start_tag = format!("<{element}{}>", Vec::from_iter(attributes).concat());
            html = html.replace(&format!("&#60;{element}>"), &start_tag);
            html = html.replace(&format!("&#60;/{element}>"), &format!("</{element}>"));
        }
        html
    }
}

impl Display for Phrase {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.with_markup(&self.text.format(self.language, escaped)))
    }
}

impl HtmlSafe for Phrase {}

fn escaped(text: &str) -> String {
    let Ok(Safe(html)) = escape(text, Html);
    html.to_string()
}
