//! Extracts the visible text from streamed HTML. Drops tags, comments, styles and scripts, and decodes entities.
//!
//! Invariants: only one tag or entity name is buffered, of at most [`HTML_NAME_BYTES_MAX`]. A line-breaking tag becomes a space.
//! Any other tag joins the text on both sides. Styles are not evaluated, so text that they hide is included.
//!
//! Browser tokenizers are unsuitable: they buffer whole attributes and comments, and an inline image is an attribute of several
//! megabytes.

use encoding_rs::WINDOWS_1252;
use mail_parser::decoders::html::add_html_token;

use crate::limits::HTML_NAME_BYTES_MAX;

/// End tags of the elements whose content is not displayed.
const HIDDEN_END_TAGS: [&str; 4] = ["</script", "</style", "</template", "</title"];

/// Elements that separate words, in alphabetical order.
#[rustfmt::skip]
const WORD_BREAKING_TAGS: &[&str] = &[
    "address", "article", "aside", "blockquote", "body", "br", "button", "caption", "center", "dd", "details", "div", "dl", "dt",
    "fieldset", "figcaption", "figure", "footer", "form", "h1", "h2", "h3", "h4", "h5", "h6", "header", "hr", "img", "legend", "li",
    "main", "nav", "ol", "option", "p", "pre", "section", "summary", "table", "td", "th", "tr", "ul",
];

#[derive(Clone, Copy, Debug, Default)]
enum State {
    #[default]
    Text,
    Entity,
    /// After `<`.
    TagName,
    /// After the tag name. `last` is the last non-whitespace character.
    Attributes {
        last: char,
    },
    Value {
        quote: char,
    },
    /// In an unquoted value, where `=` and quotes are ordinary characters.
    BareValue,
    Comment {
        dashes: u8,
    },
    /// In an element of [`HIDDEN_END_TAGS`], after `matched` bytes of its `end` tag.
    Hidden {
        end: &'static str,
        matched: usize,
    },
}

/// A streaming converter from HTML to plain text.
#[derive(Debug, Default)]
pub(crate) struct HtmlText {
    state: State,
    /// The name of the current tag in lower case, or the current entity from its `&` on.
    name: String,
}

impl HtmlText {
    /// Converts `html` and appends the completed text to `out`.
    pub(crate) fn push(&mut self, html: &str, out: &mut String) {
        for letter in html.chars() {
            self.state = match self.state {
                State::Text => self.in_text(letter, out),
                State::Entity => self.in_entity(letter, out),
                State::TagName => self.in_tag_name(letter, out),
                State::Attributes { last } => self.in_attributes(last, letter, out),
                State::Value { quote } if letter == quote => State::Attributes { last: quote },
                State::Value { quote } => State::Value { quote },
                State::BareValue if letter == '>' || letter.is_ascii_whitespace() => {
                    self.in_attributes(' ', letter, out)
                }
                State::BareValue => State::BareValue,
                // Browsers end a comment at `--!>`, too.
                State::Comment { dashes: 2.. } if letter == '!' => self.state,
                State::Comment { dashes: 2.. } if letter == '>' => State::Text,
                State::Comment { dashes } if letter == '-' => State::Comment {
                    dashes: dashes.saturating_add(1),
                },
                State::Comment { .. } => State::Comment { dashes: 0 },
                State::Hidden { end, matched } => in_hidden(end, matched, letter),
            };
        }
    }

    /// Flushes the remaining text.
    pub(crate) fn finish(&mut self, out: &mut String) {
        if matches!(self.state, State::Entity) {
            self.end_entity(false, out);
        }
    }

    fn in_text(&mut self, letter: char, out: &mut String) -> State {
        self.name.clear();
        match letter {
            '<' => State::TagName,
            '&' => {
                self.name.push('&');
                State::Entity
            }
            _ => {
                out.push(letter);
                State::Text
            }
        }
    }

    fn in_entity(&mut self, letter: char, out: &mut String) -> State {
        if (letter.is_ascii_alphanumeric() || letter == '#') && self.name.len() < HTML_NAME_BYTES_MAX {
            self.name.push(letter);
            return State::Entity;
        }
        let is_known = self.end_entity(letter == ';', out);
        if is_known && letter == ';' {
            State::Text
        } else {
            self.in_text(letter, out)
        }
    }

    /// Appends the decoded entity, or its source text if it is unknown. Returns whether it was decoded.
    fn end_entity(&self, has_semicolon: bool, out: &mut String) -> bool {
        // Only numeric and Latin-1 entities may omit the semicolon, so `&lang=en` in a URL is preserved.
        let is_decodable = |letter: &char| has_semicolon || self.name.starts_with("&#") || *letter <= '\u{ff}';
        let letter = entity(&self.name).filter(is_decodable);
        match letter {
            Some(letter) => out.push(letter),
            None => out.push_str(&self.name),
        }
        letter.is_some()
    }

    fn in_tag_name(&mut self, letter: char, out: &mut String) -> State {
        let is_first = self.name.is_empty();
        if is_first && !letter.is_ascii_alphabetic() && !matches!(letter, '/' | '!' | '?') {
            out.push('<');
            return self.in_text(letter, out);
        }
        if !is_first && (letter.is_ascii_whitespace() || matches!(letter, '/' | '>')) {
            return self.in_attributes(' ', letter, out);
        }
        if self.name.len() + letter.len_utf8() <= HTML_NAME_BYTES_MAX {
            self.name.push(letter.to_ascii_lowercase());
        }
        // `<!-->` is a whole comment.
        if self.name == "!--" {
            State::Comment { dashes: 2 }
        } else {
            State::TagName
        }
    }

    fn in_attributes(&mut self, last: char, letter: char, out: &mut String) -> State {
        match letter {
            '>' => {
                if WORD_BREAKING_TAGS
                    .binary_search(&self.name.trim_start_matches('/'))
                    .is_ok()
                {
                    out.push(' ');
                }
                let end = HIDDEN_END_TAGS
                    .into_iter()
                    .find(|end| last != '/' && end[2..] == self.name);
                self.name.clear();
                end.map_or(State::Text, |end| State::Hidden { end, matched: 0 })
            }
            '"' | '\'' if last == '=' => State::Value { quote: letter },
            _ if letter.is_ascii_whitespace() => State::Attributes { last },
            _ if last == '=' => State::BareValue,
            _ => State::Attributes { last: letter },
        }
    }
}

fn in_hidden(end: &'static str, matched: usize, letter: char) -> State {
    let continues_match = end[matched..].starts_with(letter.to_ascii_lowercase());
    let matched = if continues_match {
        matched + 1
    } else {
        usize::from(letter == '<')
    };
    if matched == end.len() {
        State::Attributes { last: ' ' }
    } else {
        State::Hidden { end, matched }
    }
}

/// The character of `&name` or `&#number`.
fn entity(reference: &str) -> Option<char> {
    let mut decoded = String::new();
    add_html_token(&mut decoded, format!("{reference};").as_bytes(), false);
    let letter: char = decoded.parse().ok()?;
    match u8::try_from(letter) {
        // Browsers read these numbers as windows-1252.
        Ok(byte @ 0x80..=0x9F) => WINDOWS_1252.decode_without_bom_handling(&[byte]).0.parse().ok(),
        _ => Some(letter),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn extracts_only_visible_text() {
        assert!(WORD_BREAKING_TAGS.is_sorted());
        for (html, text) in [
            (
                "best&auml;tigt &#220;&#xDC; I&#39;m &amp;lt; &euro;&#128;",
                "bestätigt ÜÜ I'm &lt; €€",
            ),
            (
                "R&D &nothing; &; ?a&lang=en &auml&ouml &#8364",
                "R&D &nothing; &; ?a&lang=en äö €",
            ),
            ("<B>Rech</B><o:p></o:p>nu<wbr>ng", "Rechnung"),
            ("<TD>a</td>b<br/>c", " a b c"),
            ("1 < 2 <3 <<i>4", "1 < 2 <3 <4"),
            ("<a title = \"a > b\" x='>' y=it's>link</a>", "link"),
            ("<a href=x?a=\">a<a href=YQ== 'b>b<!-- x --!>c", "abc"),
            ("<!DOCTYPE html><?xml x?>a<!-- <p> -> it's --->b<!-->c", "abc"),
            (
                "<!--[if mso]>old<![endif]--><!--[if !mso]><!-->new<!--<![endif]-->",
                "new",
            ),
            ("<style x>p>b{}</STYLE >a<script>'<p>'<</script>b<title/>c", "abc"),
        ] {
            let (mut reader, mut out) = (HtmlText::default(), String::new());
            reader.push(html, &mut out);
            reader.finish(&mut out);
            assert_eq!(out, text, "{html}");
        }
    }

    #[test]
    fn long_tokens_are_not_buffered() {
        for start in ["<", "&", "<img src=\"", "<!--", "<style>"] {
            let mut reader = HtmlText::default();
            reader.push(&format!("{start}{}", "a".repeat(10_000)), &mut String::new());
            assert!(reader.name.capacity() <= 2 * HTML_NAME_BYTES_MAX, "{start}");
        }
    }
}
