//! Reads and writes a file of many cards.
//!
//! Invariants
//! - A card in version 3.0 or 4.0 and in UTF-8 keeps its bytes. Any other one is converted.
//! - Every line that is not blank belongs to a card or to an error.

use encoding_rs::Encoding;

use crate::limits::ENCODED_CARD_BYTES_MAX;
use crate::{InvalidCard, VCard, convert};

/// Why a part of a file gives no card.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UnreadableCard {
    /// It is malformed or too large.
    #[error(transparent)]
    Invalid(#[from] InvalidCard),
    /// These bytes are not UTF-8, and neither the card nor the caller names a charset in which they are text.
    #[error("its charset is unknown")]
    UnknownCharset(Vec<u8>),
}

/// What a file of many cards has for a stored card: its text without a byte-order mark, and a line end if it lacks one.
#[must_use]
pub fn file_parts(card: &str) -> [&str; 2] {
    let line_end = if card.ends_with('\n') { "" } else { "\r\n" };
    [card.trim_start_matches('\u{feff}'), line_end]
}

fn is_line(line: &[u8], text: &str) -> bool {
    let line = line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line);
    line.trim_ascii_end().eq_ignore_ascii_case(text.as_bytes())
}

pub(crate) fn is_begin(line: &[u8]) -> bool {
    is_line(line, "BEGIN:VCARD")
}

pub(crate) fn is_end(line: &[u8]) -> bool {
    is_line(line, "END:VCARD")
}

/// Joining files that lack their last line end gives `END:VCARDBEGIN:VCARD`.
fn split_between_cards(line: &[u8]) -> impl Iterator<Item = &[u8]> {
    let halves = line.split_at_checked("END:VCARD".len());
    let halves = halves.filter(|(end, begin)| is_end(end) && is_begin(begin));
    let (first, second) = halves.unwrap_or((line, &[]));
    [first, second].into_iter().filter(|part| !part.is_empty())
}

/// The number of the first line that begins a card, counted from 0 and without blank lines.
#[must_use]
pub fn first_card_line(bytes: &[u8]) -> Option<usize> {
    let lines = bytes.split(|byte| matches!(byte, b'\r' | b'\n'));
    lines.filter(|line| !is_line(line, "")).position(is_begin)
}

/// Returns each card with the number of its first line. `legacy` is the charset of text that is not UTF-8 and names none.
#[must_use]
pub fn read_cards(bytes: &[u8], legacy: Option<&'static Encoding>) -> Vec<(usize, Result<VCard, UnreadableCard>)> {
    // The Windows `copy` command ends a file with Ctrl-Z.
    let bytes = bytes.strip_suffix(b"\x1a").unwrap_or(bytes);
    if !bytes.contains(&b'\n') && bytes.contains(&b'\r') {
        return read_cards(
            &Vec::from_iter(bytes.split(|byte| *byte == b'\r')).join(&b"\r\n"[..]),
            legacy,
        );
    }
    let mut cards = Vec::new();
    let mut finish =
        |part: Option<(usize, Vec<u8>)>| cards.extend(part.map(|(line, text)| (line, read_card(&text, legacy))));
    let (mut part, mut depth, mut is_after_agent) = (None, 0_usize, false);
    let lines = bytes.split_inclusive(|byte| *byte == b'\n').zip(1..);
    for (line, number) in lines.flat_map(|(line, number)| split_between_cards(line).map(move |part| (part, number))) {
        if is_begin(line) && is_after_agent && depth > 0 {
            depth += 1;
        } else if is_begin(line) {
            finish(part.take());
            depth = 1;
        } else if depth == 0 && is_line(line, "") {
            continue;
        }
        let text = line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(line);
        part.get_or_insert_with(|| (number, Vec::new())).1.extend(text);
        is_after_agent = is_line(line, "AGENT:");
        if is_end(line) {
            depth = depth.saturating_sub(1);
            finish(part.take_if(|_| depth == 0));
        }
    }
    finish(part);
    cards
}

fn read_card(bytes: &[u8], legacy: Option<&'static Encoding>) -> Result<VCard, UnreadableCard> {
    if bytes.len() > ENCODED_CARD_BYTES_MAX {
        return Err(InvalidCard::TooLarge.into());
    }
    let parsed = str::from_utf8(bytes).ok().and_then(|text| VCard::parse(text).ok());
    let is_plain = |card: &VCard| !card.lines().iter().any(|line| convert::needs_decoding(line.property()));
    parsed
        .filter(is_plain)
        .map_or_else(|| convert::convert(bytes, legacy), Ok)
}

#[cfg(test)]
mod tests {
    use encoding_rs::WINDOWS_1252;

    use super::*;

    const CARD: &str = "BEGIN:VCARD\r\nVERSION:4.0\r\nfn:Zoë\r\nitem1.EMAIL;type=HOME:z\r\n oe@a.org\r\nEND:VCARD\r\n";

    fn texts(bytes: &[u8], legacy: Option<&'static Encoding>) -> Vec<(usize, String)> {
        let text =
            |card: Result<VCard, UnreadableCard>| card.map_or_else(|error| error.to_string(), |card| card.to_string());
        read_cards(bytes, legacy)
            .into_iter()
            .map(|(line, card)| (line, text(card)))
            .collect()
    }

    #[test]
    fn cards_keep_their_bytes_and_a_broken_one_costs_only_itself() {
        let file = format!("\u{feff}{CARD}\r\nBEGIN:VCARD\r\nFN:Cut\r\n{CARD}stray\r\ntext\r\n\u{feff}{CARD}\x1a");
        let (card, error) = (CARD.to_owned(), InvalidCard::NotACard.to_string());
        let expected = [
            (1, card.clone()),
            (8, error.clone()),
            (10, card.clone()),
            (16, error),
            (18, card),
        ];
        assert_eq!(texts(file.as_bytes(), None), expected);
        assert_eq!(texts(file.replace("\r\n", "\r").as_bytes(), None), expected);
    }

    #[test]
    fn card_may_begin_on_the_last_line_of_the_one_before() {
        let first = CARD.trim_end();
        let expected = [(1, first.to_owned()), (6, CARD.to_owned())];
        assert_eq!(texts(format!("{first}{CARD}").as_bytes(), None), expected);
    }

    #[test]
    fn named_asian_charset_counts_even_if_the_bytes_are_valid_utf_8() {
        for (label, name) in [
            ("gb2312", "郑伟"),
            ("ks_c_5601-1987", "창"),
            ("iso-2022-jp", "山田"),
            ("shift_jis", "ﾃｲ"),
        ] {
            let encoded = Encoding::for_label(label.as_bytes()).unwrap().encode(name).0;
            assert!(str::from_utf8(&encoded).is_ok(), "{label}");
            for version in ["2.1", "3.0"] {
                let head = format!("BEGIN:VCARD\nVERSION:{version}\nFN;CHARSET={label}:");
                // The second form is what an editor leaves that has converted the file.
                for value in [&encoded[..], name.as_bytes()] {
                    let file = [head.as_bytes(), value, &b"\nEND:VCARD\n"[..]].concat();
                    assert_eq!(read_cards(&file, None).remove(0).1.unwrap().display_name(), name);
                }
            }
        }
    }

    #[test]
    fn version_two_is_converted() {
        let file =
            b"BEGIN:VCARD\r\nVERSION:2.1\r\nN;CHARSET=ISO-8859-2;ENCODING=QUOTED-PRINTABLE:Wa=B3=EAsa;Le=\r\nch\r\n\
            TEL;WORK;VOICE:1\r\nORG:A, B\\; C;D\r\nNOTE;QUOTED-PRINTABLE:C:\\new=0D=0A=\r\n 1=3D1; x=y\r\n\
            TITLE;CHARSET=windows-1252:Ma\xeetre\r\nPHOTO;JPEG;BASE64:\r\n  AAAA\r\nBBBB\r\n\r\n\
            AGENT:\r\nBEGIN:VCARD\r\nFN:Max\r\nEND:VCARD\r\nstray\r\nEND:VCARD";
        let expected = "BEGIN:VCARD\r\nVERSION:3.0\r\nN:Wałęsa;Lech\r\nTEL;TYPE=WORK,VOICE:1\r\nORG:A\\, B\\; C;D\r\n\
            NOTE:C:\\\\new\\n 1=1\\; x=y\\nstray\r\nTITLE:Maître\r\nPHOTO;TYPE=JPEG;ENCODING=b:AAAABBBB\r\n\
            AGENT:BEGIN:VCARD\\nFN:Max\\nEND:VCARD\r\nFN:Lech Wałęsa\r\nEND:VCARD\r\n";
        assert_eq!(texts(file, None), [(1, expected.to_owned())]);
    }

    #[test]
    fn charset_is_never_guessed_and_utf_8_stays_utf_8() {
        let file = b"BEGIN:VCARD\nVERSION:3.0\nFN:J\xfcrgen\nN:M\xc3\xbcller\nEND:VCARD\n";
        let unknown = UnreadableCard::UnknownCharset(b"J\xfcrgen".to_vec());
        assert_eq!(read_cards(file, None), [(1, Err(unknown))]);
        assert!(
            texts(file, Some(WINDOWS_1252))[0]
                .1
                .contains("FN:Jürgen\r\nN:Müller\r\n")
        );
    }
}
