//! Rewrites a card that is in version 2.1, or has quoted-printable or a legacy charset, in UTF-8 and version 3.0 or 4.0.

use encoding_rs::{Encoding, ISO_2022_JP, UTF_8};
use mail_model::limits::CARD_LINES_MAX;

use crate::file::{UnreadableCard, is_begin, is_end};
use crate::{InvalidCard, Property, VCard};

const TRANSFER_ENCODINGS: [&str; 4] = ["QUOTED-PRINTABLE", "BASE64", "8BIT", "7BIT"];

/// An unfolded line. The head is the line with an empty value; it has an empty name if the line is not a property.
struct RawLine {
    head: Property,
    value: Vec<u8>,
}

/// Version 2.1 may leave out `ENCODING=`, which makes the value a `TYPE`.
fn has_encoding(property: &Property, encoding: &str) -> bool {
    let mut values = property.parameter("ENCODING").chain(property.parameter("TYPE"));
    values.any(|value| value.eq_ignore_ascii_case(encoding))
}

fn is_quoted_printable(property: &Property) -> bool {
    has_encoding(property, "QUOTED-PRINTABLE")
}

fn named_charset(property: &Property) -> Option<&'static Encoding> {
    Encoding::for_label_no_replacement(property.parameter("CHARSET").next()?.as_bytes())
}

/// Whether a value that was read as UTF-8 is not its text yet.
pub(crate) fn needs_decoding(property: &Property) -> bool {
    is_quoted_printable(property)
        || named_charset(property).is_some_and(|named| outranks_utf_8(named, property.value.as_bytes()))
}

/// Whether bytes are in the charset that their line names, even if they are valid UTF-8.
fn outranks_utf_8(named: &'static Encoding, bytes: &[u8]) -> bool {
    // ISO-2022-JP is ASCII with escape sequences.
    if named == ISO_2022_JP {
        return bytes.contains(&0x1b);
    }
    // Many short Chinese, Japanese and Korean names are valid UTF-8 by chance. In UTF-8, their letters would have three bytes.
    let is_asian = !named.is_single_byte() && named.is_ascii_compatible() && named != UTF_8;
    is_asian && !bytes.is_ascii() && bytes.iter().all(|byte| *byte < 0xe0)
}

pub(crate) fn convert(bytes: &[u8], legacy: Option<&'static Encoding>) -> Result<VCard, UnreadableCard> {
    let lines = bytes.trim_ascii_end().split(|byte| *byte == b'\n');
    let lines = Vec::from_iter(lines.map(|line| line.strip_suffix(b"\r").unwrap_or(line)));
    let body = match &lines[..] {
        [first, body @ .., last] if is_begin(first) && is_end(last) => body,
        _ => return Err(InvalidCard::NotACard.into()),
    };
    let has_version = |version: &&str| {
        let line = format!("VERSION:{version}");
        body.iter()
            .any(|other| other.trim_ascii_end().eq_ignore_ascii_case(line.as_bytes()))
    };
    let version = ["3.0", "4.0"].into_iter().find(has_version);
    let (mut card, mut stray_lines) = (VCard::new(""), Vec::new());
    card.retain(|_| false);
    card.push(Property::text("VERSION", version.unwrap_or("3.0")));
    for line in unfold(body, version.is_none(), legacy)? {
        let property = line.decode(version.is_none(), legacy)?;
        match &*property.name {
            "" => stray_lines.push(property.to_text()),
            "VERSION" => {}
            _ => card.push(property),
        }
    }
    card.add_note(&stray_lines.join("\n"));
    if card.first("FN").is_none() {
        card.push(Property::text("FN", &card.display_name()));
    }
    Ok(VCard::parse(&card.to_string())?)
}

fn unfold(body: &[&[u8]], is_old: bool, legacy: Option<&'static Encoding>) -> Result<Vec<RawLine>, UnreadableCard> {
    let (mut lines, mut depth) = (Vec::<RawLine>::new(), 0_usize);
    let (mut is_quoted, mut is_base64, mut has_soft_break) = (false, false, false);
    for line in body {
        let is_indented = matches!(line.first(), Some(b' ' | b'\t'));
        depth += usize::from(is_begin(line));
        match lines.last_mut().map(|last| &mut last.value) {
            // The card of an agent is the value of that property.
            Some(value) if depth > 0 => {
                value.extend((!value.is_empty()).then_some(b'\n'));
                value.extend(*line);
            }
            Some(value) if has_soft_break => {
                value.pop();
                value.extend(*line);
            }
            _ if line.trim_ascii().is_empty() => {}
            Some(value) if is_base64 && !line.contains(&b':') => value.extend(line.trim_ascii()),
            // Version 2.1 folds at white space, and keeps it.
            Some(value) if is_indented => value.extend(&line[usize::from(!is_old)..]),
            _ => {
                let raw = RawLine::parse(line, legacy)?;
                (is_quoted, is_base64) = (is_quoted_printable(&raw.head), has_encoding(&raw.head, "BASE64"));
                lines.push(raw);
            }
        }
        depth = depth.saturating_sub(usize::from(is_end(line)));
        has_soft_break = is_quoted && line.ends_with(b"=");
        if lines.len() > CARD_LINES_MAX {
            return Err(InvalidCard::TooLarge.into());
        }
    }
    Ok(lines)
}

impl RawLine {
    fn parse(line: &[u8], legacy: Option<&'static Encoding>) -> Result<Self, UnreadableCard> {
        let mut is_quoted = false;
        let colon = line.iter().position(|byte| {
            is_quoted ^= *byte == b'"';
            *byte == b':' && !is_quoted
        });
        let (head, value) = line.split_at(colon.map_or(0, |index| index + 1));
        let (head, value) = match Property::parse(&to_text(head, None, legacy)?) {
            Some(head) => (head, value.to_vec()),
            None => (Property::default(), line.to_vec()),
        };
        Ok(Self { head, value })
    }

    fn decode(self, is_old: bool, legacy: Option<&'static Encoding>) -> Result<Property, UnreadableCard> {
        let Self { mut head, mut value } = self;
        if is_quoted_printable(&head) {
            value = decode_quoted_printable(&value);
        }
        let text = to_text(&value, named_charset(&head), legacy)?;
        let is_base64 = has_encoding(&head, "BASE64");
        head.parameters.retain(|(name, value)| {
            let is_encoding = TRANSFER_ENCODINGS.iter().any(|known| value.eq_ignore_ascii_case(known));
            name != "CHARSET" && !(is_encoding && matches!(&**name, "ENCODING" | "TYPE"))
        });
        for (name, value) in &mut head.parameters {
            if name == "VALUE" && value.eq_ignore_ascii_case("URL") {
                "uri".clone_into(value);
            }
        }
        head.value = if is_old {
            escape_old_value(&head.name, &text)
        } else {
            text
        };
        Ok(if is_base64 { head.with("ENCODING", "b") } else { head })
    }
}

/// Valid UTF-8 usually outranks the charset that a card names, because editors convert a file and leave that name.
fn to_text(
    bytes: &[u8],
    named: Option<&'static Encoding>,
    legacy: Option<&'static Encoding>,
) -> Result<String, UnreadableCard> {
    let first = named.filter(|named| outranks_utf_8(named, bytes));
    let mut charsets = [first, Some(UTF_8), named, legacy].into_iter().flatten();
    let text = charsets.find_map(|charset| charset.decode_without_bom_handling_and_without_replacement(bytes));
    text.map(String::from)
        .ok_or_else(|| UnreadableCard::UnknownCharset(bytes.to_vec()))
}

pub(crate) fn decode_quoted_printable(mut rest: &[u8]) -> Vec<u8> {
    let (mut bytes, digit) = (Vec::new(), |byte: &u8| char::from(*byte).to_digit(16));
    while let [first, after @ ..] = rest {
        let escaped = match after {
            [high, low, ..] if *first == b'=' => digit(high).zip(digit(low)),
            _ => None,
        };
        bytes.push(escaped.map_or(*first, |(high, low)| (high * 16 + low) as u8));
        rest = &after[if escaped.is_some() { 2 } else { 0 }..];
    }
    bytes
}

/// Version 2.1 escapes only the semicolon.
fn escape_old_value(name: &str, value: &str) -> String {
    let escape = |text: &str| Property::text(name, text).value;
    let between = |separator: &'static str| {
        let escape_parts = |text: &str| Vec::from_iter(text.split(separator).map(escape)).join(separator);
        Vec::from_iter(value.split("\\;").map(escape_parts)).join("\\;")
    };
    match name {
        "N" | "ADR" | "ORG" => between(";"),
        "CATEGORIES" | "NICKNAME" => between(","),
        "GEO" => value.replace(',', ";"),
        "URL" | "PHOTO" | "LOGO" | "SOUND" | "KEY" | "X-ANDROID-CUSTOM" => value.to_owned(),
        _ => escape(&value.replace("\\;", ";")),
    }
}
