//! Lenient parser for fields of the form `value; name=value; ...` (RFC 2045 5.1, RFC 2183), and RFC 2231 decoding.
//!
//! Values are kept as written, minus quoting, because IMAP4rev1 shows `name*0*=` undecoded. [`param_value`] joins continuations
//! and decodes the charset and percent escapes. It falls back to encoded words, which are common in parameters although RFC 2047
//! forbids them there.

use minicbor::{Decode, Encode};
use percent_encoding::percent_decode;

use crate::budget::Budget;
use crate::charset::decode_charset;
use crate::encoded_word::decode_text;
use crate::limits::{LANGUAGES_MAX, MIME_TEXT_BYTES_MAX, PARAMS_MAX, TYPE_BYTES};
use crate::part::{Disposition, RawText};

/// One parameter.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Param {
    /// Name as written.
    #[n(0)]
    pub name: RawText,
    /// Value as written, without its quoting.
    #[n(1)]
    pub value: RawText,
}

/// A media type with its parameters.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ContentType {
    pub(crate) media_type: RawText,
    pub(crate) subtype: RawText,
    pub(crate) params: Vec<Param>,
    pub(crate) boundary: Option<Vec<u8>>,
}

/// Parses Content-Type. Returns `None` if the type or subtype is missing; the part is then treated as text/plain (RFC 2045 5.2).
pub(crate) fn content_type(value: &[u8], budget: &mut Budget) -> Option<ContentType> {
    let mut cursor = Cursor::new(value);
    let media_type = cursor.token();
    cursor.skip_cfws();
    cursor.skip_byte(b'/').then_some(())?;
    let subtype = cursor.token();
    let bytes = media_type.len() + subtype.len();
    if media_type.is_empty() || subtype.is_empty() || !budget.charge_excess(TYPE_BYTES, 2, bytes) {
        return None;
    }
    let (media_type, subtype) = (RawText::from(media_type), RawText::from(subtype));
    let mut boundary = None;
    let params = cursor.params(budget, |name, value| {
        if boundary.is_none() && name.eq_ignore_ascii_case(b"boundary") {
            boundary = Some(value.to_vec());
        }
    });
    Some(ContentType {
        media_type,
        subtype,
        // Some senders write it as `boundary*0=` and so on.
        boundary: boundary.or_else(|| param_value(&params, "boundary").map(String::into_bytes)),
        params,
    })
}

/// Reads Content-Disposition.
pub(crate) fn disposition(value: &[u8], budget: &mut Budget) -> Option<Disposition> {
    let mut cursor = Cursor::new(value);
    let kind = cursor.word();
    if kind.is_empty() {
        return None;
    }
    let kind = budget.try_copy(kind)?;
    let params = cursor.params(budget, |_, _| ());
    Some(Disposition { kind, params })
}

/// Content-Type or Content-Disposition, as written.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct ContentField {
    /// The media type, or the disposition.
    pub kind: RawText,
    /// Empty for a disposition.
    pub subtype: RawText,
    /// The parameters.
    pub params: Vec<Param>,
}

impl ContentField {
    /// Returns `None` for other fields, and for a malformed value.
    #[must_use]
    pub fn parse(name: &[u8], value: &[u8]) -> Option<Self> {
        let budget = &mut Budget::new(MIME_TEXT_BYTES_MAX);
        let (kind, subtype, params) = if name.eq_ignore_ascii_case(b"Content-Type") {
            content_type(value, budget).map(|field| (field.media_type, field.subtype, field.params))?
        } else if name.eq_ignore_ascii_case(b"Content-Disposition") {
            disposition(value, budget).map(|field| (field.kind, RawText::default(), field.params))?
        } else {
            return None;
        };
        Some(Self { kind, subtype, params })
    }
}

/// The one token that Content-Transfer-Encoding holds.
pub(crate) fn single_token(value: &[u8]) -> &[u8] {
    Cursor::new(value).word()
}

/// Reads Content-Language.
pub(crate) fn languages(value: &[u8], budget: &mut Budget) -> Vec<RawText> {
    let mut cursor = Cursor::new(value);
    let mut languages = Vec::new();
    while languages.len() < LANGUAGES_MAX && !cursor.is_at_end() {
        let token = cursor.token();
        if !token.is_empty() {
            match budget.try_copy(token) {
                Some(language) => languages.push(language),
                None => break,
            }
        }
        cursor.skip_past(b',');
    }
    languages
}

/// A parser of a structured value. It only moves forward, so every loop over it terminates.
struct Cursor<'a> {
    bytes: &'a [u8],
    pos: usize,
}

impl<'a> Cursor<'a> {
    fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, pos: 0 }
    }

    fn peek(&self) -> Option<u8> {
        self.bytes.get(self.pos).copied()
    }

    fn is_at_end(&self) -> bool {
        self.pos >= self.bytes.len()
    }

    fn skip_byte(&mut self, byte: u8) -> bool {
        let found = self.peek() == Some(byte);
        self.pos += usize::from(found);
        found
    }

    /// Advances past the next `byte`, or to the end.
    fn skip_past(&mut self, byte: u8) {
        let rest = self.bytes.get(self.pos..).unwrap_or_default();
        self.pos = memchr::memchr(byte, rest).map_or(self.bytes.len(), |found| self.pos + found + 1);
    }

    /// Advances past the next semicolon outside comments and quotes, or to the end.
    fn skip_to_param(&mut self) {
        while let Some(byte) = self.peek() {
            match byte {
                b'(' => self.pos += comment_len(self.bytes.get(self.pos..).unwrap_or_default()),
                b'"' => self.pos += 1 + unquote(self.bytes.get(self.pos + 1..).unwrap_or_default()).1,
                _ => self.pos += 1,
            }
            if byte == b';' {
                return;
            }
        }
    }

    fn skip_cfws(&mut self) {
        while let Some(byte) = self.peek() {
            match byte {
                b'(' => self.pos += comment_len(self.bytes.get(self.pos..).unwrap_or_default()),
                b' ' | b'\t' | b'\r' | b'\n' => self.pos += 1,
                _ => return,
            }
        }
    }

    fn token(&mut self) -> &'a [u8] {
        self.skip_cfws();
        let start = self.pos;
        while self.peek().is_some_and(|byte| !is_separator(byte)) {
            self.pos += 1;
        }
        self.bytes.get(start..self.pos).unwrap_or_default()
    }

    /// A token, which some programs put in quotes.
    fn word(&mut self) -> &'a [u8] {
        self.skip_cfws();
        let is_quoted = self.skip_byte(b'"');
        let token = self.token();
        if is_quoted {
            self.skip_cfws();
            self.skip_byte(b'"');
        }
        token
    }

    fn params(&mut self, budget: &mut Budget, mut on_param: impl FnMut(&[u8], &[u8])) -> Vec<Param> {
        let mut params = Vec::new();
        while params.len() < PARAMS_MAX {
            self.skip_to_param();
            if self.is_at_end() {
                break;
            }
            let name = self.token();
            self.skip_cfws();
            if name.is_empty() || !self.skip_byte(b'=') {
                continue;
            }
            let value = self.value();
            on_param(name, &value);
            if !budget.charge(2, name.len() + value.len()) {
                break;
            }
            params.push(Param {
                name: RawText::from(name),
                value: RawText(value),
            });
        }
        params
    }

    /// A quoted string without its quoting, or everything up to the next semicolon or comment: unquoted file names
    /// with spaces are common.
    fn value(&mut self) -> Vec<u8> {
        self.skip_cfws();
        if self.skip_byte(b'"') {
            return self.quoted();
        }
        let start = self.pos;
        let mut previous_byte = b'=';
        while let Some(byte) = self.peek() {
            if byte == b';' || (byte == b'(' && matches!(previous_byte, b' ' | b'\t')) {
                break;
            }
            previous_byte = byte;
            self.pos += 1;
        }
        self.bytes
            .get(start..self.pos)
            .unwrap_or_default()
            .trim_ascii_end()
            .to_vec()
    }

    fn quoted(&mut self) -> Vec<u8> {
        let (value, len) = unquote(self.bytes.get(self.pos..).unwrap_or_default());
        self.pos += len;
        value
    }
}

fn is_separator(byte: u8) -> bool {
    matches!(
        byte,
        b' ' | b'\t' | b'\r' | b'\n' | b';' | b'/' | b'=' | b',' | b'"' | b'(' | b')' | b'<' | b'>'
    )
}

/// Length of the comment at the start of `bytes` (RFC 5322 3.2.2), through its closing parenthesis or the end of the input.
#[must_use]
pub fn comment_len(bytes: &[u8]) -> usize {
    let mut depth = 0_usize;
    let mut escaped = false;
    for (pos, byte) in bytes.iter().enumerate() {
        match byte {
            _ if escaped => escaped = false,
            b'\\' => escaped = true,
            b'(' => depth += 1,
            b')' => depth = depth.saturating_sub(1),
            _ => {}
        }
        if depth == 0 {
            return pos + 1;
        }
    }
    bytes.len()
}

/// Parses a quoted string after its opening quote. Returns the content and the consumed length, including the closing quote.
pub(crate) fn unquote(bytes: &[u8]) -> (Vec<u8>, usize) {
    let mut value = Vec::new();
    let mut escaped = false;
    for (pos, byte) in bytes.iter().enumerate() {
        match byte {
            b'"' if !escaped => return (value, pos + 1),
            b'\\' if !escaped => escaped = true,
            _ => {
                escaped = false;
                value.push(*byte);
            }
        }
    }
    (value, bytes.len())
}

/// The decoded value of parameter `name` (RFC 2231: `name`, `name*`, `name*0`, `name*0*`).
#[must_use]
pub fn param_value(params: &[Param], name: &str) -> Option<String> {
    let mut pieces: Vec<(u32, bool, &[u8])> = params
        .iter()
        .filter_map(|param| {
            extended_name(&param.name, name).map(|(piece_number, is_encoded)| (piece_number, is_encoded, &*param.value))
        })
        .collect();
    if pieces.is_empty() {
        let plain = params
            .iter()
            .find(|param| param.name.eq_ignore_ascii_case(name.as_bytes()))?;
        return Some(decode_text(&plain.value));
    }
    pieces.sort_by_key(|(piece_number, _, _)| *piece_number);
    let mut charset: &[u8] = b"";
    let mut bytes = Vec::new();
    for (expected_number, (piece_number, is_encoded, value)) in pieces.into_iter().enumerate() {
        // A gap in the numbering ends the value, since the bytes before the later pieces are missing.
        if usize::try_from(piece_number) != Ok(expected_number) {
            break;
        }
        let mut value = value;
        if is_encoded && expected_number == 0 {
            let mut split = value.splitn(3, |byte| *byte == b'\'');
            if let (Some(label), Some(_language), Some(rest)) = (split.next(), split.next(), split.next()) {
                (charset, value) = (label, rest);
            }
        }
        if is_encoded {
            bytes.extend(percent_decode(value))
        } else {
            bytes.extend_from_slice(value)
        }
    }
    Some(decode_charset(charset, &bytes))
}

/// Joins the RFC 2231 continuations of each value into one UTF-8 parameter, named `name*` if any piece was encoded and `name`
/// otherwise. Pieces that yield no value are left unchanged.
pub(crate) fn join_continuations(params: &mut Vec<Param>) {
    let base_of = |param: &Param| {
        let base = std::str::from_utf8(&param.name[..memchr::memchr(b'*', &param.name)?]).ok()?;
        extended_name(&param.name, base).map(|_| base.to_owned())
    };
    let mut bases: Vec<String> = params.iter().filter_map(base_of).collect();
    bases.sort_by_key(|base| base.to_ascii_lowercase());
    bases.dedup_by(|one, other| one.eq_ignore_ascii_case(other));
    for base in bases {
        let Some(value) = param_value(params, &base).filter(|value| !value.is_empty()) else {
            continue;
        };
        let coding = |param: &Param| extended_name(&param.name, &base).map(|(_, is_coded)| is_coded);
        let star = if params.iter().any(|param| coding(param) == Some(true)) {
            "*"
        } else {
            ""
        };
        let name = RawText(format!("{base}{star}").into_bytes());
        let is_replaced = |param: &Param| coding(param).is_some() || param.name.eq_ignore_ascii_case(&name);
        let insert_index = params.iter().position(is_replaced).unwrap_or(params.len());
        params.retain(|param| !is_replaced(param));
        let value = RawText(value.into_bytes());
        params.insert(insert_index, Param { name, value });
    }
}

/// The number of an RFC 2231 piece of `base`, and whether it is encoded. `None` for other names and for plain `base`.
fn extended_name(param_name: &[u8], base: &str) -> Option<(u32, bool)> {
    let (head, tail) = param_name.split_at_checked(base.len())?;
    let tail = tail
        .strip_prefix(b"*")
        .filter(|_| head.eq_ignore_ascii_case(base.as_bytes()))?;
    if tail.is_empty() {
        return Some((0, true));
    }
    let (digits, is_encoded) = match tail.strip_suffix(b"*") {
        Some(digits) => (digits, true),
        None => (tail, false),
    };
    let digits = std::str::from_utf8(digits)
        .ok()
        .filter(|text| text.bytes().all(|byte| byte.is_ascii_digit()))?;
    Some((digits.parse().ok()?, is_encoded))
}

#[cfg(test)]
mod tests {
    use super::*;

    type Case<'a> = (&'a str, &'a str, &'a [(&'a str, &'a str)]);

    fn parse_content_type(value: &str) -> Option<(String, Vec<(String, String)>)> {
        let text = |raw: &[u8]| String::from_utf8_lossy(raw).into_owned();
        let read = content_type(value.as_bytes(), &mut Budget::new(100_000))?;
        let params = read
            .params
            .iter()
            .map(|param| (text(&param.name), text(&param.value)))
            .collect();
        Some((format!("{}/{}", text(&read.media_type), text(&read.subtype)), params))
    }

    #[test]
    fn content_types_are_read_leniently() {
        let cases: [Case<'_>; 8] = [
            (" text/plain", "text/plain", &[]),
            (
                "Text / HTML ; Charset = \"utf-8\" ;",
                "Text/HTML",
                &[("Charset", "utf-8")],
            ),
            (
                "text/plain; charset=us-ascii (Plain text)",
                "text/plain",
                &[("charset", "us-ascii")],
            ),
            (
                "a/b; name=my file (1).pdf; x=y",
                "a/b",
                &[("name", "my file"), ("x", "y")],
            ),
            (
                "a/b; name=\"a\\\"b;c\\\\\"; x=1",
                "a/b",
                &[("name", "a\"b;c\\"), ("x", "1")],
            ),
            ("(c) a/b (d; e=f) ; g=h", "a/b", &[("g", "h")]),
            ("a/b; name=\"open", "a/b", &[("name", "open")]),
            ("a/b; ; =; x; y=", "a/b", &[("y", "")]),
        ];
        for (value, media, params) in cases {
            let (found, found_params) = parse_content_type(value).expect(value);
            assert_eq!(found, media, "{value}");
            let expected: Vec<_> = params.iter().map(|(n, v)| (n.to_string(), v.to_string())).collect();
            assert_eq!(found_params, expected, "{value}");
        }
        for value in ["", "text", "/plain", "text/", "; charset=x", "(((", "\""] {
            assert_eq!(parse_content_type(value), None, "{value}");
        }
    }

    #[test]
    fn params_over_budget_are_omitted() {
        let value = format!("text/plain; a={}; b=c", "x".repeat(500));
        let parsed = content_type(value.as_bytes(), &mut Budget::new(300)).expect("type fits");
        assert_eq!(parsed.params, Vec::new());
    }

    #[test]
    fn rfc_2231_continuations_are_joined() {
        let value = "a/b; title*2=\"isn't it!\"; title*0*=us-ascii'en'This%20is%20even%20more%20; \
                     title*1*=%2A%2A%2Afun%2A%2A%2A%20; name*=UTF-8''%e2%82%ac%20rates; old=\"=?utf-8?q?=C3=A4?=\"; \
                     gap*0=a; gap*2=b";
        let params = content_type(value.as_bytes(), &mut Budget::new(100_000))
            .expect("type")
            .params;
        assert_eq!(
            param_value(&params, "title").as_deref(),
            Some("This is even more ***fun*** isn't it!")
        );
        assert_eq!(param_value(&params, "NAME").as_deref(), Some("\u{20ac} rates"));
        assert_eq!(param_value(&params, "old").as_deref(), Some("\u{e4}"));
        assert_eq!(param_value(&params, "gap").as_deref(), Some("a"));
        assert_eq!(param_value(&params, "none"), None);
    }

    #[test]
    fn content_language_is_parsed_as_a_list() {
        let parsed = languages(b" en, de-DE (Swiss),,fr", &mut Budget::new(1_000));
        assert_eq!(parsed, [&b"en"[..], b"de-DE", b"fr"].map(RawText::from));
    }

    #[test]
    fn quotes_around_a_token_are_ignored() {
        for value in [" \"base64\"", "(x) \" base64 \";", "base64;"] {
            assert_eq!(single_token(value.as_bytes()), b"base64", "{value}");
        }
        let parsed = disposition(b" \"attachment\"; filename=\"a\"", &mut Budget::new(1_000)).unwrap();
        assert_eq!(&*parsed.kind, b"attachment");
        assert_eq!(param_value(&parsed.params, "filename").unwrap(), "a");
    }
}
