//! One vCard, with the original text of each line.

use std::fmt;

use mail_model::limits::{CARD_BYTES_MAX, CARD_LINES_MAX};

use crate::Property;
use crate::limits::PARAMETERS_PER_CARD;

/// The versions that are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Version {
    /// 3.0, RFC 2426.
    Three,
    /// 4.0, RFC 6350.
    Four,
}

/// Why a text is not a card that can be stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidCard {
    /// See [`CARD_BYTES_MAX`], [`CARD_LINES_MAX`] and [`PARAMETERS_PER_CARD`].
    #[error(
        "the card has more than {CARD_BYTES_MAX} bytes, {CARD_LINES_MAX} properties or {PARAMETERS_PER_CARD} parameters"
    )]
    TooLarge,
    /// It lacks the first or the last line.
    #[error("a card begins with BEGIN:VCARD and ends with END:VCARD")]
    NotACard,
    /// It has a second `BEGIN`, or text after its end.
    #[error("there is more than one card")]
    SeveralCards,
    /// `VERSION` is absent, or has another value.
    #[error("the card is not in version 3.0 or 4.0")]
    UnsupportedVersion,
    /// `UID` is absent or empty.
    #[error("the card has no UID")]
    NoUid,
}

/// A property with its text, which includes folding and line ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    text: String,
    property: Property,
}

impl Line {
    /// Its meaning. A line that is not a property has an empty name.
    #[must_use]
    pub fn property(&self) -> &Property {
        &self.property
    }

    /// Its bytes in the card.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Its text without folding and line ends.
    pub(crate) fn unfolded(&self) -> String {
        unfold(&self.text)
    }

    /// Reads one result of [`split_lines`].
    #[must_use]
    pub fn parse(text: &str) -> Self {
        Self {
            text: text.to_owned(),
            property: Property::parse(unfold(text).trim_start_matches('\u{feff}')).unwrap_or_default(),
        }
    }

    /// Folds at 75 bytes, and never within a character (RFC 6350 3.2).
    #[must_use]
    pub fn new(property: Property, line_end: &str) -> Self {
        let (mut unfolded, mut text) = (property.to_string(), String::new());
        // Apple reads only this spelling.
        if property.name == "X-ABLABEL" {
            unfolded = unfolded.replacen("X-ABLABEL", "X-ABLabel", 1);
        }
        let (mut rest, mut width) = (unfolded.as_str(), 75);
        while rest.len() > width {
            let (part, after) = rest.split_at(rest.floor_char_boundary(width));
            text.extend([part, line_end, " "]);
            (rest, width) = (after, 74);
        }
        text.extend([rest, line_end]);
        Self { text, property }
    }

    fn is(&self, name: &str) -> bool {
        self.property.name == name && self.property.value.trim().eq_ignore_ascii_case("VCARD")
    }

    fn is_blank(&self) -> bool {
        self.text.trim_start_matches('\u{feff}').trim().is_empty()
    }
}

fn unfold(text: &str) -> String {
    let mut parts = text.lines().map(|part| part.trim_end_matches('\r'));
    let mut unfolded = parts.next().unwrap_or_default().to_owned();
    unfolded.extend(parts.filter_map(|part| part.get(1..)));
    unfolded
}

/// Splits text into lines, each with those that continue it. An empty line stays with the one before it.
pub fn split_lines(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let mut ends = text.match_indices('\n').map(|(index, _)| index + 1);
        let end = ends.find(|end| !text[*end..].starts_with([' ', '\t', '\r', '\n']));
        let (line, rest) = text.split_at(end.unwrap_or(text.len()));
        text = rest;
        (!line.is_empty()).then_some(line)
    })
}

/// Stops at the first line that exceeds the limit for parameters.
fn parse_lines(text: &str) -> Result<Vec<Line>, InvalidCard> {
    let (mut lines, mut parameters) = (Vec::new(), 0);
    for line in split_lines(text).map(Line::parse) {
        parameters += line.property.parameters.len();
        if parameters > PARAMETERS_PER_CARD {
            return Err(InvalidCard::TooLarge);
        }
        lines.push(line);
    }
    Ok(lines)
}

/// A vCard. `Display` gives its bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VCard {
    /// Everything up to the end of `BEGIN:VCARD`.
    head: String,
    lines: Vec<Line>,
    /// Everything from `END:VCARD` on.
    tail: String,
    /// The line end for new lines, which is that of `head`.
    line_end: &'static str,
}

impl VCard {
    /// An empty card in version 3.0, which all clients read.
    #[must_use]
    pub fn new(uid: &str) -> Self {
        let mut card = Self {
            head: "BEGIN:VCARD\r\n".to_owned(),
            lines: Vec::new(),
            tail: "END:VCARD\r\n".to_owned(),
            line_end: "\r\n",
        };
        card.push(Property::text("VERSION", "3.0"));
        card.push(Property::text("UID", uid));
        card
    }

    /// Reads one card in version 3.0 or 4.0. Lines may end with CRLF or LF, and those that are not properties are kept.
    ///
    /// # Errors
    /// Any but [`InvalidCard::NoUid`].
    pub fn parse(text: &str) -> Result<Self, InvalidCard> {
        // `BEGIN`, `END` and leading blank lines do not count.
        if text.len() > CARD_BYTES_MAX || split_lines(text).nth(CARD_LINES_MAX + 3).is_some() {
            return Err(InvalidCard::TooLarge);
        }
        let mut lines = parse_lines(text)?;
        let begin = lines.iter().position(|line| !line.is_blank());
        let begin = begin
            .filter(|index| lines[*index].is("BEGIN"))
            .ok_or(InvalidCard::NotACard)?;
        let head: String = lines.drain(..=begin).map(|line| line.text).collect();
        if lines.iter().any(|line| line.is("BEGIN")) {
            return Err(InvalidCard::SeveralCards);
        }
        let tail = lines
            .pop()
            .filter(|line| line.is("END"))
            .ok_or(InvalidCard::NotACard)?
            .text;
        if lines.iter().any(|line| line.is("END")) {
            return Err(InvalidCard::SeveralCards);
        }
        let line_end = if head.contains("\r\n") { "\r\n" } else { "\n" };
        let card = Self {
            head,
            lines,
            tail,
            line_end,
        };
        match card.first("VERSION").map(|version| version.value.trim()) {
            _ if card.lines.len() > CARD_LINES_MAX => Err(InvalidCard::TooLarge),
            Some("3.0" | "4.0") => Ok(card),
            _ => Err(InvalidCard::UnsupportedVersion),
        }
    }

    /// Its version.
    #[must_use]
    pub fn version(&self) -> Version {
        match self.first("VERSION").map(|version| version.value.trim()) {
            Some("4.0") => Version::Four,
            _ => Version::Three,
        }
    }

    /// Its UID, which every stored card has.
    ///
    /// # Errors
    /// [`InvalidCard::NoUid`].
    pub fn uid(&self) -> Result<String, InvalidCard> {
        let uid = self.first("UID").map(|uid| uid.to_text().trim().to_owned());
        uid.filter(|uid| !uid.is_empty()).ok_or(InvalidCard::NoUid)
    }

    /// What a list shows: the formatted name, or else the name, the organisation, the nickname or an address.
    #[must_use]
    pub fn display_name(&self) -> String {
        let text = |property: &Property| match &*property.name {
            "N" => Vec::from_iter(property.split(';').into_iter().take(2).rev()).join(" "),
            "ORG" => property.split(';').join(" "),
            _ => property.to_text(),
        };
        let candidates = ["FN", "N", "ORG", "NICKNAME", "EMAIL"].into_iter();
        let mut names = candidates
            .flat_map(|name| self.all(name))
            .map(|it| text(it).trim().to_owned());
        names.find(|name| !name.is_empty()).unwrap_or_default()
    }

    /// The lines between `BEGIN` and `END`.
    #[must_use]
    pub fn lines(&self) -> &[Line] {
        &self.lines
    }

    /// The offset of the first of [`Self::lines`].
    pub(crate) fn head_bytes(&self) -> usize {
        self.head.len()
    }

    /// The properties with this name, which is given in upper case.
    pub fn all<'c>(&'c self, name: &'c str) -> impl Iterator<Item = &'c Property> {
        let properties = self.lines.iter().map(Line::property);
        properties.filter(move |property| property.name == name)
    }

    /// The first of [`Self::all`].
    #[must_use]
    pub fn first(&self, name: &str) -> Option<&Property> {
        self.lines
            .iter()
            .map(Line::property)
            .find(|property| property.name == name)
    }

    /// Adds a line at the end.
    pub fn push(&mut self, property: Property) {
        self.insert(self.lines.len(), property);
    }

    /// Adds a line before the one at `index` of [`Self::lines`].
    pub fn insert(&mut self, index: usize, property: Property) {
        self.lines.insert(index, Line::new(property, self.line_end));
    }

    /// Replaces the line at `index` of [`Self::lines`].
    pub fn replace(&mut self, index: usize, property: Property) {
        self.push(property);
        self.lines.swap_remove(index);
    }

    /// Removes the lines for which `keep` is false. It sees them in order.
    pub fn retain(&mut self, keep: impl FnMut(&Line) -> bool) {
        self.lines.retain(keep);
    }
}

impl fmt::Display for VCard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.head)?;
        self.lines.iter().try_for_each(|line| f.write_str(&line.text))?;
        f.write_str(&self.tail)
    }
}

/// A UUID in its usual form, as a UID.
#[must_use]
pub fn uuid_text(bytes: [u8; 16]) -> String {
    let digits = format!("{:032x}", u128::from_be_bytes(bytes));
    [0..8, 8..12, 12..16, 16..20, 20..32]
        .map(|range| &digits[range])
        .join("-")
}

#[cfg(test)]
mod tests {
    use super::*;

    const CARD: &str =
        "BEGIN:VCARD\r\nVERSION:3.0\r\nuid:a\r\nitem1.EMAIL;type=HOME:an\r\n n@a.org\r\n\r\nno colon\r\nEND:VCARD\r\n";

    #[test]
    fn every_spelling_is_read_and_comes_back_byte_for_byte() {
        for text in [
            CARD.to_owned(),
            CARD.replace("\r\n", "\n"),
            CARD.replace("\r\n", "\r\r\n"),
            CARD.replace("\n n", "\n\tn").to_lowercase(),
            format!("\u{feff}\r\n{}", CARD.trim_end()),
            format!("\u{feff}{CARD}\r\n \r\n"),
        ] {
            let card = VCard::parse(&text).unwrap();
            assert_eq!(card.to_string(), text);
            assert_eq!(
                (card.uid().unwrap(), card.display_name()),
                ("a".into(), "ann@a.org".into())
            );
        }
    }

    #[test]
    fn what_is_not_one_card_is_refused_with_the_cause() {
        let many_lines = CARD.replace("uid", &("NOTE:\r\n".repeat(CARD_LINES_MAX) + "uid"));
        let many_parameters = "X;A=,,,,,,,,,:\r\n".repeat(PARAMETERS_PER_CARD / 10) + "uid";
        for (text, error) in [
            (String::new(), InvalidCard::NotACard),
            (CARD.replace("END:VCARD", ""), InvalidCard::NotACard),
            (format!("{CARD}more"), InvalidCard::NotACard),
            (CARD.repeat(2), InvalidCard::SeveralCards),
            (CARD.replace("3.0", "2.1"), InvalidCard::UnsupportedVersion),
            (CARD.replace("uid:a", "UID: "), InvalidCard::NoUid),
            (
                CARD.replace("colon", &"x".repeat(CARD_BYTES_MAX)),
                InvalidCard::TooLarge,
            ),
            (many_lines, InvalidCard::TooLarge),
            (CARD.replace("uid", &many_parameters), InvalidCard::TooLarge),
        ] {
            assert_eq!(VCard::parse(&text).and_then(|card| card.uid()), Err(error));
        }
    }

    #[test]
    fn new_line_has_the_line_end_of_its_card() {
        let text = CARD.replace("\r\n", "\n");
        let mut card = VCard::parse(&text).unwrap();
        card.replace(1, Property::text("UID", "b"));
        assert_eq!(card.to_string(), text.replace("uid:a", "UID:b"));
    }

    #[test]
    fn edit_leaves_other_lines_alone_and_folds_between_characters() {
        let (mut card, note) = (VCard::parse(CARD).unwrap(), "é".repeat(100));
        card.replace(1, Property::text("UID", "b"));
        assert_eq!(card.to_string(), CARD.replace("uid:a", "UID:b"));
        card.push(Property::text("NOTE", &note));
        let text = card.to_string();
        assert!(text.lines().all(|line| line.len() <= 75));
        assert_eq!(VCard::parse(&text).unwrap().first("NOTE").unwrap().to_text(), note);
    }
}
