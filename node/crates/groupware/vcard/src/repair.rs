//! The faults for which a client's card is refused (RFC 6352 6.3.2.1), and their repair.
//!
//! Invariant: a repair loses no text but control characters, and leaves the bytes of all other lines.

use std::borrow::Cow;
use std::collections::BTreeMap;

use crate::{InvalidCard, Line, Property, VCard};

/// What makes a card invalid, although it can be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CardFault {
    /// Usually the second line of a text whose line break was not escaped.
    #[error("a line has no colon, and does not begin with a blank")]
    NoColon,
    /// One of ASCII, other than the tab (RFC 6350 3.3).
    #[error("a value has a control character")]
    ControlCharacter,
    /// An empty name is no fault.
    #[error("the card has neither FN nor N")]
    NoName,
}

fn is_control(letter: char) -> bool {
    letter.is_ascii_control() && letter != '\t'
}

/// Whether it is not a property. Text such as `call at 10:30` has a colon, but blanks before it. A URL has one too.
fn is_stray(line: &Line) -> bool {
    let Property { group, name, .. } = line.property();
    let is_url = matches!(name.as_str(), "HTTP" | "HTTPS");
    name.is_empty() || is_url || group.iter().chain([name]).any(|it| it.contains(char::is_whitespace))
}

/// What joins a stray line to this property. `None` if the line is unlikely to be a part of it.
fn continuation_separator(property: &Property, stray: &str) -> Option<&'static str> {
    let is_base64 = || {
        stray
            .bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte))
    };
    match &*property.name {
        "NOTE" | "ADR" | "LABEL" => Some("\\n"),
        "FN" | "N" | "ORG" | "TITLE" => Some(" "),
        "PHOTO" | "LOGO" if !property.value.starts_with("http") && !property.value.ends_with('=') && is_base64() => {
            Some("")
        }
        _ => None,
    }
}

impl VCard {
    /// Each of its faults, once.
    #[must_use]
    pub fn faults(&self) -> Vec<CardFault> {
        let (mut lacks_colon, mut has_control) = (false, false);
        for line in self.lines().iter().map(Line::unfolded) {
            lacks_colon |= !line.contains(':');
            has_control |= line.contains(is_control);
        }
        let faults = [
            lacks_colon.then_some(CardFault::NoColon),
            has_control.then_some(CardFault::ControlCharacter),
            (!self.has_name_line()).then_some(CardFault::NoName),
        ];
        faults.into_iter().flatten().collect()
    }

    /// The card without faults.
    ///
    /// # Errors
    /// [`InvalidCard::TooLarge`].
    pub fn repaired(&self) -> Result<Self, InvalidCard> {
        let mut card = self.with_repaired_lines()?;
        card.add_missing_name();
        Self::parse(&card.to_string())
    }

    /// A stray line continues the text above it, or goes into the note. A control character becomes a blank.
    pub(crate) fn with_repaired_lines(&self) -> Result<Self, InvalidCard> {
        let (mut replaced, mut notes, mut above) = (BTreeMap::<usize, Property>::new(), Vec::new(), None);
        for (index, line) in self.lines().iter().enumerate() {
            let text = line.unfolded();
            if !is_stray(line) {
                above = Some((index, line.property()));
                replaced.extend(text.contains(is_control).then(|| (index, line.property().clone())));
            } else if let Some((index, property)) = above
                && let Some(separator) = continuation_separator(property, text.trim())
            {
                let property = replaced.entry(index).or_insert_with(|| property.clone());
                property.append(separator, text.trim());
            } else {
                notes.push(text);
            }
        }
        let mut card = self.clone();
        if replaced.is_empty() && notes.is_empty() {
            return Ok(card);
        }
        // Writing a property replaces its control characters.
        for (index, property) in replaced {
            card.replace(index, property);
        }
        card.retain(|line| !is_stray(line));
        card.add_note(&notes.join("\n"));
        Self::parse(&card.to_string())
    }

    fn has_name_line(&self) -> bool {
        self.first("FN").or(self.first("N")).is_some()
    }

    pub(crate) fn add_missing_name(&mut self) {
        if !self.has_name_line() {
            let name = Some(self.display_name()).filter(|name| !name.is_empty());
            let name = name.or_else(|| self.first("TEL").map(Property::to_text));
            self.push(Property::text("FN", &name.unwrap_or_default()));
        }
    }
}

/// The text of a stored card without the characters that XML cannot hold (XML 1.0 section 2.2). It has the same size, and the same
/// lines.
#[must_use]
pub fn without_controls(vcard: &str) -> Cow<'_, str> {
    let is_noncharacter = |letter: char| matches!(letter, '\u{fffe}' | '\u{ffff}');
    let is_illegal = |letter: char| letter < ' ' && !matches!(letter, '\t' | '\n' | '\r');
    if !vcard.contains(|letter: char| is_illegal(letter) || is_noncharacter(letter)) {
        return vcard.into();
    }
    let lines = vcard.split_inclusive('\n').map(|line| {
        let is_frame = line.trim().is_empty() || line.trim().to_ascii_uppercase().ends_with(":VCARD");
        // With a blank at its start, a line would continue the one above.
        let line = match line.strip_prefix(is_illegal).filter(|_| !is_frame) {
            Some(rest) => format!("_{rest}"),
            None => line.to_owned(),
        };
        line.replace(is_illegal, " ").replace(is_noncharacter, "\u{fffd}")
    });
    lines.collect::<String>().into()
}

#[cfg(test)]
mod tests {
    use super::CardFault::{ControlCharacter, NoColon, NoName};
    use super::*;

    fn card(lines: &str) -> VCard {
        VCard::parse(&format!("BEGIN:VCARD\nVERSION:3.0\nUID:u\n{lines}\nEND:VCARD\n")).unwrap()
    }

    #[test]
    fn each_fault_is_found_and_repaired() {
        for (lines, faults, repaired) in [
            (
                "fn:A\nNOTE:one\ntwo\nat 10:30",
                &[NoColon][..],
                "fn:A\nNOTE:one\\ntwo\\nat 10:30",
            ),
            (
                "FN:Ann\n\nLee\nTEL:1\nstray",
                &[NoColon],
                "FN:Ann Lee\nTEL:1\nNOTE:stray",
            ),
            ("N:A\nPHOTO:AA\nBB", &[NoColon], "N:A\nPHOTO:AABB"),
            (
                "fn:A\nNOTE;X=\x01:a\x0bb\rc\x7f",
                &[ControlCharacter],
                "fn:A\nNOTE;X= :a b\\nc ",
            ),
            (
                "N:A\nPHOTO:AA\nsee\tit\nhttps://a.test",
                &[NoColon],
                "N:A\nPHOTO:AA\nNOTE:see\tit\\nhttps://a.test",
            ),
            ("ORG:Lab", &[NoName], "ORG:Lab\nFN:Lab"),
            (
                "TEL:1\n\0x",
                &[NoColon, ControlCharacter, NoName],
                "TEL:1\nNOTE: x\nFN:1",
            ),
        ] {
            assert_eq!(card(lines).faults(), faults, "{lines:?}");
            assert_eq!(card(lines).repaired(), Ok(card(repaired)));
            assert_eq!(card(repaired).faults(), []);
        }
    }

    #[test]
    fn other_oddities_are_no_faults() {
        for lines in [
            "FN:",
            "N:;;;;",
            "g.fn:A\r\r\n\n \n",
            "FN:a\tb\u{85}\u{ffff}\n:c\nd e:f",
            "FN\n :A",
        ] {
            assert_eq!(card(lines).faults(), [], "{lines:?}");
        }
    }

    #[test]
    fn text_without_controls_has_the_same_size_and_lines() {
        let stored = format!("\x0c\n{}", card("\x01X:\x0b\u{ffff}\t\r"));
        let served = without_controls(&stored);
        assert_eq!(served, format!(" \n{}", card("_X: \u{fffd}\t\r")));
        assert_eq!(served.len(), stored.len());
    }
}
