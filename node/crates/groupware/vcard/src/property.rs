//! A content line after unfolding (RFC 6350 3.3), and the escaping of its value (3.4) and parameters (RFC 6868).

use std::fmt::{self, Write};

use crate::limits::{PARAMETER_NAME_BYTES_MAX, PARAMETERS_PER_PROPERTY};

/// `Display` gives the unfolded line, without its end.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Property {
    /// The prefix that ties it to other properties, as in `item1.EMAIL`.
    pub group: Option<String>,
    /// In upper case.
    pub name: String,
    /// Names in upper case, with unescaped values. A parameter with several values is listed once for each. A value without a
    /// name, as version 2.1 allows, is a `TYPE`.
    pub parameters: Vec<(String, String)>,
    /// Still escaped.
    pub value: String,
}

impl Property {
    /// A property whose value is one text.
    #[must_use]
    pub fn text(name: &str, text: &str) -> Self {
        Self::structured(name, &[text])
    }

    /// A property whose value has components, such as `N` and `ADR`.
    #[must_use]
    pub fn structured(name: &str, components: &[&str]) -> Self {
        Self::joined(name, components, ";")
    }

    /// A property whose value is a list, such as `CATEGORIES`.
    #[must_use]
    pub fn list(name: &str, items: &[&str]) -> Self {
        Self::joined(name, items, ",")
    }

    fn joined(name: &str, parts: &[&str], separator: &str) -> Self {
        Self {
            name: name.to_ascii_uppercase(),
            value: Vec::from_iter(parts.iter().map(|part| escape(part))).join(separator),
            ..Self::default()
        }
    }

    /// Adds a parameter.
    #[must_use]
    pub fn with(mut self, name: &str, value: &str) -> Self {
        self.parameters.push((name.to_ascii_uppercase(), value.to_owned()));
        self
    }

    /// Reads an unfolded line. `None` if it has no name or no colon, or if its parameters exceed a limit.
    #[must_use]
    pub fn parse(line: &str) -> Option<Self> {
        let (head, value) = line.split_at(unquoted(line, ':').next().or_else(|| line.find(':'))?);
        let mut parts = split_unquoted(head, ';');
        let full_name = parts.next()?.trim();
        let (group, name) = full_name
            .rsplit_once('.')
            .map_or((None, full_name), |(group, name)| (Some(group), name));
        let mut parameters = Vec::new();
        for part in parts.filter(|part| !part.is_empty()) {
            let (name, values) = part.split_once('=').unwrap_or(("TYPE", part));
            let name = name.trim().to_ascii_uppercase();
            // `TYPE="work,voice"` is a list, in spite of its quotation marks.
            let values = if name == "TYPE" {
                values.trim_matches('"')
            } else {
                values
            };
            for value in split_unquoted(values, ',') {
                if name.len() > PARAMETER_NAME_BYTES_MAX || parameters.len() == PARAMETERS_PER_PROPERTY {
                    return None;
                }
                parameters.push((name.clone(), unescape_parameter(value)));
            }
        }
        (!name.is_empty()).then(|| Self {
            group: group.map(str::to_owned),
            name: name.to_ascii_uppercase(),
            parameters,
            value: value[1..].to_owned(),
        })
    }

    /// Adds a separator and a text to the value. Both are escaped already.
    pub(crate) fn append(&mut self, separator: &str, text: &str) {
        // A lone backslash at the end would escape the separator.
        let backslashes = self.value.bytes().rev().take_while(|byte| *byte == b'\\').count();
        self.value
            .extend(["\\".repeat(backslashes % 2).as_str(), separator, text]);
    }

    /// Whether it has this value of `TYPE`, in any letter case.
    pub(crate) fn has_type(&self, kind: &str) -> bool {
        self.parameter("TYPE").any(|value| value.eq_ignore_ascii_case(kind))
    }

    /// The values of a parameter, whose name is given in upper case.
    pub fn parameter<'p>(&'p self, name: &'p str) -> impl Iterator<Item = &'p str> {
        let matching = self.parameters.iter().filter(move |(other, _)| other == name);
        matching.map(|(_, value)| value.as_str())
    }

    /// The value as one text.
    #[must_use]
    pub fn to_text(&self) -> String {
        self.unescaped_parts(None).concat()
    }

    /// The components of the value if `separator` is `;`, and its items if it is `,`.
    #[must_use]
    pub fn split(&self, separator: char) -> Vec<String> {
        self.unescaped_parts(Some(separator))
    }

    fn unescaped_parts(&self, separator: Option<char>) -> Vec<String> {
        let (mut parts, mut part, mut letters) = (Vec::new(), String::new(), self.value.chars());
        while let Some(letter) = letters.next() {
            match letter {
                '\\' => match letters.next() {
                    Some('n' | 'N') => part.push('\n'),
                    Some(escaped @ ('\\' | ',' | ';' | ':')) => part.push(escaped),
                    other => part.extend(['\\'].into_iter().chain(other)),
                },
                _ if Some(letter) == separator => parts.push(std::mem::take(&mut part)),
                _ => part.push(letter),
            }
        }
        parts.push(part);
        parts
    }
}

/// The offsets of `separator` outside quotation marks.
fn unquoted(text: &str, separator: char) -> impl Iterator<Item = usize> {
    let mut is_quoted = false;
    text.char_indices().filter_map(move |(index, letter)| {
        is_quoted ^= letter == '"';
        (letter == separator && !is_quoted).then_some(index)
    })
}

fn split_unquoted(text: &str, separator: char) -> impl Iterator<Item = &str> {
    let mut start = 0;
    let ends = unquoted(text, separator).chain([text.len()]);
    ends.map(move |end| &text[std::mem::replace(&mut start, end + 1)..end])
}

/// Turns every line break into LF, and every other control character except the tab into a space.
fn printable(text: &str) -> String {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    text.replace(
        |letter: char| letter.is_ascii_control() && !matches!(letter, '\n' | '\t'),
        " ",
    )
}

fn escape(text: &str) -> String {
    let text = printable(text).replace('\\', "\\\\");
    text.replace('\n', "\\n").replace(',', "\\,").replace(';', "\\;")
}

fn escape_parameter(value: &str) -> String {
    let escaped = printable(value)
        .replace('^', "^^")
        .replace('\n', "^n")
        .replace('"', "^'");
    if escaped.contains([':', ';', ',']) {
        format!("\"{escaped}\"")
    } else {
        escaped
    }
}

fn unescape_parameter(value: &str) -> String {
    let parts = value.trim_matches('"').split("^^");
    Vec::from_iter(parts.map(|part| part.replace("^n", "\n").replace("^'", "\""))).join("^")
}

impl fmt::Display for Property {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let token = |name: &str| name.replace(|letter: char| !letter.is_alphanumeric() && letter != '_', "-");
        if let Some(group) = &self.group {
            write!(f, "{}.", token(group))?;
        }
        f.write_str(&token(&self.name))?;
        for values in self.parameters.chunk_by(|one, next| one.0 == next.0) {
            let escaped = Vec::from_iter(values.iter().map(|(_, value)| escape_parameter(value)));
            write!(f, ";{}={}", token(&values[0].0), escaped.join(","))?;
        }
        f.write_char(':')?;
        f.write_str(&printable(&self.value).replace('\n', "\\n"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameters_are_read_in_every_spelling() {
        for line in [
            "a.tel;type=work;TYPE=voice;x=\"1:2;3\":tel:1",
            "a.TEL;TYPE=\"work,voice\";X=\"1:2;3\":tel:1",
            "a.TEL;work;voice;X=\"1:2;3\":tel:1",
        ] {
            let written = Property::parse(line).unwrap().to_string();
            assert_eq!(written, "a.TEL;TYPE=work,voice;X=\"1:2;3\":tel:1");
        }
    }

    #[test]
    fn line_with_too_many_parameters_or_too_long_a_name_is_not_a_property() {
        let parse = |name_bytes, values: usize| {
            Property::parse(&format!("X;{}={}:", "A".repeat(name_bytes), ",".repeat(values - 1)))
        };
        let largest = parse(PARAMETER_NAME_BYTES_MAX, PARAMETERS_PER_PROPERTY).unwrap();
        assert_eq!(largest.parameters.len(), PARAMETERS_PER_PROPERTY);
        assert_eq!(parse(PARAMETER_NAME_BYTES_MAX + 1, 1), None);
        assert_eq!(parse(1, PARAMETERS_PER_PROPERTY + 1), None);
    }

    #[test]
    fn no_text_can_end_its_line_or_its_value() {
        let letters = ["", "n", "\\", ";", ",", ":", "\"", "^", "'", "\n"];
        for number in 0..letters.len().pow(4) {
            let text =
                String::from_iter((0..4).map(|place| letters[number / letters.len().pow(place) % letters.len()]));
            let property = Property::structured("N", &[&text, "b"]).with("X", &text);
            let line = property.to_string();
            assert!(!line.contains('\n'), "{line}");
            assert_eq!(Property::parse(&line), Some(property.clone()), "{line}");
            assert_eq!(property.split(';'), [&text, "b"]);
        }
    }
}
