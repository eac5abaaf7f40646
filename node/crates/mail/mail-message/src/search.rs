//! SEARCH BODY and TEXT (RFC 3501 6.4.4) over a streamed message. `text_reader.rs` defines what is searched.
//!
//! Invariant: a match never spans two fields or parts.

use std::ops::Range;

use crate::limits::SEARCH_CHUNK_BYTES;
use crate::part::Structure;
use crate::text_match::TextMatch;
use crate::text_reader::{TextPlace, TextReader, TextSink};

/// Where a key may match.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchScope {
    /// SEARCH BODY: not in the header of the message.
    Body,
    /// SEARCH TEXT: anywhere.
    Text,
}

/// Looks for several keys in one pass.
pub struct TextSearch {
    reader: TextReader,
    matcher: Matcher,
}

struct Matcher {
    keys: Vec<(SearchScope, TextMatch)>,
    place: TextPlace,
}

impl TextSink for Matcher {
    fn begin(&mut self, place: TextPlace) {
        self.place = place;
        self.keys.iter_mut().for_each(|(_, key)| key.restart());
    }

    fn push(&mut self, text: &str) {
        for (scope, key) in &mut self.keys {
            if self.place == TextPlace::Body || *scope == SearchScope::Text {
                key.push(text);
            }
        }
    }

    fn wants_text(&self) -> bool {
        self.place == TextPlace::Body || self.keys.iter().any(|(scope, _)| *scope == SearchScope::Text)
    }
}

impl TextSearch {
    /// Creates a search for `keys` in a message with the given structure and a prefix of `prefix_len` bytes before its body.
    #[must_use]
    pub fn new(structure: &Structure, prefix_len: u64, keys: &[(SearchScope, TextMatch)]) -> Self {
        let matcher = Matcher {
            keys: keys.to_vec(),
            place: TextPlace::Header,
        };
        let reader = TextReader::new(structure, prefix_len);
        Self { reader, matcher }
    }

    /// See [`TextReader::range`].
    #[must_use]
    pub fn range(&self) -> Range<u64> {
        self.reader.range()
    }

    /// Consumes the next bytes of the message, prefix first. Returns true once all keys are found and no more input is needed.
    pub fn push(&mut self, chunk: &[u8]) -> bool {
        for piece in chunk.chunks(SEARCH_CHUNK_BYTES) {
            if self.is_complete() {
                return true;
            }
            self.reader.push(piece, &mut self.matcher);
        }
        self.is_complete()
    }

    /// Ends the message. Returns whether each key was found, in the order given.
    #[must_use]
    pub fn finish(mut self) -> Vec<bool> {
        self.reader.finish(&mut self.matcher);
        self.matcher.keys.iter().map(|(_, key)| key.is_found()).collect()
    }

    fn is_complete(&self) -> bool {
        self.matcher.keys.iter().all(|(_, key)| key.is_settled())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Accents, StructureReader};

    const MESSAGE: &str = "Subject: =?utf-8?q?Gr=C3=BC=C3=9Fe?= one\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n\
        preamble\r\n--b\r\nContent-Type: text/plain; charset=iso-8859-1\r\n\
        Content-Transfer-Encoding: quoted-printable\r\n\r\ntwo Stra=\r\n=DFe=\r\n three\r\n--b\r\n\
        Content-Type: text/html; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n\
        0J/RgNC4\r\n0LLQtdGC\r\n--b\r\nContent-Type: image/png; name=four.png\r\n\
        Content-Disposition: attachment; filename*=UTF-8''B%C3%BCcher.png\r\n\r\nfive\r\n--b\r\n\
        Content-Type: message/rfc822\r\n\r\nSubject: six\r\n\r\nseven\r\n--b--\r\nepilogue\r\n";

    fn compile(keys: &[(SearchScope, &str)]) -> Vec<(SearchScope, TextMatch)> {
        let compile = |(scope, key): &(SearchScope, &str)| (*scope, TextMatch::new(key, Accents::Significant));
        keys.iter().map(compile).collect()
    }

    fn search(keys: &[(SearchScope, &str)], prefix: &str, chunk_size: usize) -> Vec<bool> {
        let mut reader = StructureReader::new();
        reader.push(MESSAGE.as_bytes());
        let structure = reader.finish();
        let mut search = TextSearch::new(&structure, prefix.len() as u64, &compile(keys));
        let message = [prefix.as_bytes(), MESSAGE.as_bytes()].concat();
        for chunk in message.chunks(chunk_size) {
            if search.push(chunk) {
                break;
            }
        }
        search.finish()
    }

    #[test]
    fn search_decodes_every_encoding_and_respects_scope() {
        use SearchScope::{Body, Text};
        let cases = [
            (Text, "GRÜSSE ONE", true),
            (Body, "GRÜSSE ONE", false),
            (Text, "subject: grüße", true),
            (Body, "two STRASSE three", true),
            (Body, "привет", true),
            (Body, "four.png", true),
            (Body, "b\u{fc}cher", true),
            (Text, "B\u{dc}CHER", true),
            (Body, "attachment", false),
            (Body, "text/plain", false),
            (Text, "image/png", true),
            (Text, "five", false),
            (Body, "subject: six", true),
            (Body, "seven", true),
            (Text, "preamble", false),
            (Text, "epilogue", false),
            (Text, "three--b", false),
            (Text, "trace", true),
            (Body, "trace", false),
        ];
        let keys: Vec<_> = cases.iter().map(|(scope, key, _)| (*scope, *key)).collect();
        let expected: Vec<_> = cases.iter().map(|(.., found)| *found).collect();
        for chunk_size in [1, 2, 3, 7, 64, 10_000] {
            assert_eq!(
                search(&keys, "Received: trace\r\n", chunk_size),
                expected,
                "pieces of {chunk_size}"
            );
        }
    }

    #[test]
    fn search_stops_once_all_keys_are_found() {
        let mut search = TextSearch::new(
            &StructureReader::new().finish(),
            0,
            &compile(&[(SearchScope::Text, "")]),
        );
        assert!(search.push(b"x"));
        assert_eq!(search.finish(), [true]);
    }

    #[test]
    fn search_does_not_stop_inside_a_letter() {
        let message = "Content-Type: text/plain; charset=utf-8\r\n\r\nмои\u{306}";
        let mut reader = StructureReader::new();
        reader.push(message.as_bytes());
        let key = (SearchScope::Body, TextMatch::new("мои", Accents::Ignored));
        let mut search = TextSearch::new(&reader.finish(), 0, &[key]);
        assert!(!message.bytes().any(|byte| search.push(&[byte])));
        assert_eq!(search.finish(), [false]);
    }

    #[test]
    fn search_matches_the_displayed_text() {
        let long = format!("x{}Ende", "ü".repeat(5_000));
        for (kind, body, visible_text, hidden_text) in [
            (
                "html",
                "<table><td>Ihre\r\n  <b>Sen</b>dung</td>",
                "ihre sendung",
                "table",
            ),
            (
                "html",
                "10&nbsp;000 Ver&shy;tr&auml;&zwnj;ge",
                "10 000 Verträge",
                "nbsp",
            ),
            ("html", "<p>I&rsquo;m</p><p>da&szlig", "I'm daß", "mda"),
            ("html", long.as_str(), "üEnde", "Ã"),
            (
                "plain",
                "<b>invoice\r\nnumber &amp;",
                "<b>invoice  number &amp;",
                "invoicenumber",
            ),
            (
                "plain; format=flowed",
                ">> one \r\n>> two\r\n> three ",
                "one two > three ",
                "onetwo",
            ),
            (
                "plain; Format=Flowed; DelSp=Yes",
                "> 請求 \r\n> 書 a  \r\nb\r\nc",
                "請求書 a b c",
                "求 書",
            ),
            (
                "plain\r\nContent-Transfer-Encoding: \"base64\"",
                "d29yZA==",
                "word",
                "d29y",
            ),
        ] {
            let message = format!("Content-Type: text/{kind}\r\n\r\n{body}");
            let mut reader = StructureReader::new();
            reader.push(message.as_bytes());
            let mut structure = reader.finish();
            // Simulate a structure stored by an older parser.
            structure.parts[0].mime.encoding = None;
            for chunk_size in [1, 3, usize::MAX] {
                let mut search = TextSearch::new(
                    &structure,
                    0,
                    &compile(&[(SearchScope::Body, visible_text), (SearchScope::Body, hidden_text)]),
                );
                for chunk in message.as_bytes().chunks(chunk_size) {
                    search.push(chunk);
                }
                assert_eq!(
                    search.finish(),
                    [true, false],
                    "{visible_text} in pieces of {chunk_size}"
                );
            }
        }
    }
}
