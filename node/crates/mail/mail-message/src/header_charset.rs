//! Guesses the charset of raw bytes in a header. Old programs write them in that of the body, and without an encoded word.
//!
//! IMAP, Sieve and the stored structure do not use this. They take such bytes for windows-1252.

use encoding_rs::{Encoding, ISO_2022_JP, UTF_8, WINDOWS_1252};

use crate::charset::named_encoding;
use crate::encoded_word::{decode_text, split_at_word, unfold};
use crate::params::{Param, param_value};
use crate::part::{MimeFields, Part, PartKind, RawText, Structure};

const ESCAPE: u8 = 0x1b;

/// The charset of header bytes that are not UTF-8. The default leaves them to [`decode_text`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HeaderCharset(Option<&'static Encoding>);

impl HeaderCharset {
    /// The first charset, other than ASCII, that a text names in part `index` or below it.
    #[must_use]
    pub fn of(structure: &Structure, index: usize) -> Self {
        let is_below = |part: &&Part| part.parent.is_some_and(|parent| parent as usize >= index);
        let below = structure.parts.iter().skip(index + 1).take_while(is_below);
        let parts = structure.parts.get(index).into_iter().chain(below);
        let encoding = parts
            .filter(|part| part.kind == PartKind::Text)
            .find_map(|part| named_encoding(param_value(&part.mime.params, "charset")?.as_bytes()));
        Self(encoding.filter(|&encoding| {
            let fits_header = encoding.is_ascii_compatible() || encoding == ISO_2022_JP;
            fits_header && encoding != UTF_8 && encoding != WINDOWS_1252
        }))
    }

    /// Unfolds a value, and converts what is outside its encoded words to UTF-8. `None` if it has nothing in this charset.
    ///
    /// Do this before parsing it: the second byte of a character may look like `\` or `@`.
    #[must_use]
    pub fn to_utf8(self, value: &[u8]) -> Option<Vec<u8>> {
        let encoding = self.0?;
        let has_escapes = encoding == ISO_2022_JP && value.contains(&ESCAPE);
        if !has_escapes && str::from_utf8(value).is_ok() {
            return None;
        }
        let unfolded = unfold(value);
        let (mut rest, mut converted) = (unfolded.trim_ascii_end(), Vec::new());
        while !rest.is_empty() {
            let (raw, word, after) = split_at_word(rest);
            let (text, _) = encoding.decode_without_bom_handling(raw);
            // A program that shortens a subject may cut its last character in two.
            let whole = text.strip_suffix(char::REPLACEMENT_CHARACTER);
            if whole
                .filter(|whole| !whole.is_ascii())
                .unwrap_or(&text)
                .contains(char::REPLACEMENT_CHARACTER)
            {
                return None;
            }
            converted.extend_from_slice(text.as_bytes());
            converted.extend_from_slice(word);
            rest = after;
        }
        Some(converted)
    }

    /// Like [`decode_text`], with raw bytes in this charset.
    #[must_use]
    pub fn decode(self, value: &[u8]) -> String {
        decode_text(self.to_utf8(value).as_deref().unwrap_or(value))
    }

    /// The file name of a part: `filename` of Content-Disposition, or else `name` of Content-Type. Never empty.
    #[must_use]
    pub fn file_name(self, mime: &MimeFields) -> Option<String> {
        let disposition = mime.disposition.as_ref();
        let file_name = disposition.and_then(|disposition| self.param(&disposition.params, "filename"));
        file_name.or_else(|| self.param(&mime.params, "name"))
    }

    /// The pieces of RFC 2231 are not converted, because they name their own charset.
    fn param(self, params: &[Param], name: &str) -> Option<String> {
        let convert = |param: &Param| {
            let is_plain = param.name.eq_ignore_ascii_case(name.as_bytes());
            let converted = self.to_utf8(&param.value).filter(|_| is_plain);
            Param {
                name: param.name.clone(),
                value: converted.map_or_else(|| param.value.clone(), RawText),
            }
        };
        let value = match self.0 {
            Some(_) => param_value(&Vec::from_iter(params.iter().map(convert)), name),
            None => param_value(params, name),
        };
        value.filter(|value| !value.is_empty())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::StructureReader;

    fn structure(message: &[u8]) -> Structure {
        let mut reader = StructureReader::new();
        reader.push(message);
        reader.finish()
    }

    #[test]
    fn raw_bytes_are_read_in_the_charset_of_the_body_if_they_fit_it() {
        let cases: [(&str, &[u8], &str); 11] = [
            ("koi8-r", b" Re: \xcd\xc9\xd2\r\n 1", "Re: мир 1"),
            ("big5", b"\xa4\xa4\xa4\xe5", "中文"),
            ("big5", b"\xa4\xa4\xa4", "中\u{fffd}"),
            ("iso-2022-jp", b"\x1b$B%O%m\x1b(B!", "ハロ!"),
            ("koi8-r", b"\xcd\xc9\xd2 =?latin1?q?\xe4?= \xcd", "мир ä м"),
            ("koi8-r", "Grüße".as_bytes(), "Grüße"),
            ("big5", b"caf\xe9", "café"),
            ("big5", b"caf\xe9 noir", "café noir"),
            ("utf-8", b"caf\xe9", "café"),
            ("utf-16", b"caf\xe9", "café"),
            ("unknown", b"caf\xe9", "café"),
        ];
        for (label, value, expected) in cases {
            let message = format!("Content-Type: text/plain; charset={label}\r\n\r\n");
            let charset = HeaderCharset::of(&structure(message.as_bytes()), 0);
            assert_eq!(charset.decode(value), expected, "{label}");
        }
    }

    #[test]
    fn each_message_has_the_charset_of_its_own_texts() {
        let structure = structure(
            b"Content-Type: multipart/mixed; boundary=b\r\n\r\n\
              --b\r\nContent-Type: message/rfc822\r\n\r\n\r\nascii\r\n\
              --b\r\nContent-Type: text/plain; charset=koi8-r; name=\"\xcd\xc9\xd2.txt\"\r\n\r\n\r\n--b--\r\n",
        );
        assert_eq!(HeaderCharset::of(&structure, 1), HeaderCharset::default());
        let file_name = HeaderCharset::of(&structure, 0).file_name(&structure.parts[3].mime);
        assert_eq!(file_name.as_deref(), Some("мир.txt"));
    }
}
