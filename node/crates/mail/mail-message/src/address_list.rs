//! Parses address lists (RFC 5322 3.4, 4.4) into the rows of ENVELOPE (RFC 3501 7.4.2). Parsing is lenient: any field value
//! yields a list, and an unterminated group is closed.
//!
//! Encoded words are left as they are. Quoting and comments are removed. If there is no phrase, a comment is used as the name, as
//! in `joe@example.org (Joe)`.

use crate::budget::Budget;
use crate::limits::{STATE_BYTES_MAX, VALUE_OVERHEAD};
use crate::params::{comment_len, unquote};
use crate::part::{EnvelopeAddress, RawText};

/// The budget cost of a row, in addition to its values.
const ROW_COST_VALUES: usize = size_of::<EnvelopeAddress>().div_ceil(VALUE_OVERHEAD);

/// Parses the value of an address field.
#[must_use]
pub fn addresses(value: &[u8]) -> Vec<EnvelopeAddress> {
    let mut rows = Vec::new();
    address_list(value, 0, &mut Budget::new(STATE_BYTES_MAX), &mut rows);
    rows
}

/// Appends the addresses of `value` to `rows` until only `reserve` bytes of `budget` are left.
pub(crate) fn address_list(value: &[u8], reserve: usize, budget: &mut Budget, rows: &mut Vec<EnvelopeAddress>) {
    let mut reader = ListReader {
        reserve,
        budget,
        rows,
        unbracketed: UnbracketedText::default(),
        angle: None,
        in_group: false,
        is_budget_exhausted: false,
    };
    let mut rest = value;
    while let Some((byte, after)) = rest.split_first() {
        if reader.is_budget_exhausted {
            break;
        }
        rest = reader.token(*byte, rest, after);
    }
    reader.end_address();
    reader.end_group();
}

/// The text of the current address outside angle brackets.
#[derive(Default)]
struct UnbracketedText {
    /// The phrase, or an address without brackets, with quoting removed.
    text: Vec<u8>,
    /// Offset in `text` of the last unquoted at sign.
    at_sign: Option<usize>,
    comment: Option<Vec<u8>>,
    space_before: bool,
}

impl UnbracketedText {
    fn push(&mut self, bytes: &[u8]) {
        if std::mem::take(&mut self.space_before) && !self.text.is_empty() {
            self.text.push(b' ');
        }
        self.text.extend_from_slice(bytes);
    }
}

/// The contents of angle brackets.
struct AngleAddress {
    adl: Option<Vec<u8>>,
    mailbox: Vec<u8>,
    host: Vec<u8>,
}

struct ListReader<'a> {
    reserve: usize,
    budget: &'a mut Budget,
    rows: &'a mut Vec<EnvelopeAddress>,
    unbracketed: UnbracketedText,
    angle: Option<AngleAddress>,
    in_group: bool,
    is_budget_exhausted: bool,
}

impl ListReader<'_> {
    /// Consumes the token that begins with `byte` and returns the remaining input. `rest` starts at `byte`, and `after` just past
    /// it.
    fn token<'b>(&mut self, byte: u8, rest: &'b [u8], after: &'b [u8]) -> &'b [u8] {
        match byte {
            b' ' | b'\t' | b'\r' | b'\n' => self.unbracketed.space_before = true,
            b'"' => {
                let (text, len) = unquote(after);
                self.unbracketed.push(&text);
                return after.get(len..).unwrap_or_default();
            }
            b'(' => {
                let len = comment_len(rest);
                let inside = rest.get(1..len).unwrap_or_default();
                let inside = inside.strip_suffix(b")").unwrap_or(inside);
                self.unbracketed.comment = Some(unescape(inside.trim_ascii()));
                self.unbracketed.space_before = true;
                return rest.get(len..).unwrap_or_default();
            }
            b'<' => {
                let (angle, len) = angle_address(after);
                self.angle = Some(angle);
                return after.get(len..).unwrap_or_default();
            }
            b',' => self.end_address(),
            // A colon before an at sign begins a group. After an at sign it is malformed input.
            b':' if !self.in_group && self.angle.is_none() && self.unbracketed.at_sign.is_none() => self.begin_group(),
            b';' => {
                self.end_address();
                self.end_group();
            }
            b'@' => {
                self.unbracketed.push(b"@");
                self.unbracketed.at_sign = Some(self.unbracketed.text.len() - 1);
            }
            b'\\' => {
                let (escaped, remainder) = after.split_at(after.len().min(1));
                self.unbracketed.push(escaped);
                return remainder;
            }
            _ => {
                let is_special = |byte: &u8| b" \t\r\n\"(<,:;@\\".contains(byte);
                let len = rest.iter().position(is_special).unwrap_or(rest.len()).max(1);
                let (word, remainder) = rest.split_at(len.min(rest.len()));
                self.unbracketed.push(word);
                return remainder;
            }
        }
        after
    }

    fn begin_group(&mut self) {
        let words = std::mem::take(&mut self.unbracketed);
        let name = if words.text.is_empty() {
            words.comment.unwrap_or_default()
        } else {
            words.text
        };
        // A group takes two rows, so the end row is charged together with the start row.
        if !self.budget.charge_with_reserve(self.reserve, ROW_COST_VALUES, 0)
            || !self.push_row(None, None, Some(name), None)
        {
            self.is_budget_exhausted = true;
            return;
        }
        self.in_group = true;
    }

    fn end_group(&mut self) {
        if std::mem::take(&mut self.in_group) {
            self.rows.push(EnvelopeAddress::default());
        }
    }

    fn end_address(&mut self) {
        let words = std::mem::take(&mut self.unbracketed);
        let non_empty = |bytes: Vec<u8>| (!bytes.is_empty()).then_some(bytes);
        if let Some(angle) = self.angle.take() {
            let name = non_empty(words.text).or_else(|| words.comment.and_then(non_empty));
            if name.is_some() || !angle.mailbox.is_empty() || !angle.host.is_empty() {
                self.push_row(name, angle.adl, Some(angle.mailbox), Some(angle.host));
            }
            return;
        }
        if words.text.is_empty() {
            return;
        }
        let (mailbox, host) = match words.at_sign {
            Some(at) => {
                let (mailbox, host) = words.text.split_at(at);
                (
                    mailbox.trim_ascii().to_vec(),
                    strip_whitespace(host.get(1..).unwrap_or_default()),
                )
            }
            None => (words.text, Vec::new()),
        };
        self.push_row(words.comment.and_then(non_empty), None, Some(mailbox), Some(host));
    }

    fn push_row(
        &mut self,
        name: Option<Vec<u8>>,
        adl: Option<Vec<u8>>,
        mailbox: Option<Vec<u8>>,
        host: Option<Vec<u8>>,
    ) -> bool {
        let values = [&name, &adl, &mailbox, &host];
        let bytes = values.iter().map(|value| value.as_ref().map_or(0, Vec::len)).sum();
        let cost = ROW_COST_VALUES + values.len();
        let charged = !self.is_budget_exhausted && self.budget.charge_with_reserve(self.reserve, cost, bytes);
        self.is_budget_exhausted |= !charged;
        if charged {
            let to_raw_text = |value: Option<Vec<u8>>| value.map(|bytes| RawText::from(&*bytes));
            let (name, adl, mailbox, host) = (
                to_raw_text(name),
                to_raw_text(adl),
                to_raw_text(mailbox),
                to_raw_text(host),
            );
            self.rows.push(EnvelopeAddress {
                name,
                adl,
                mailbox,
                host,
            });
        }
        charged
    }
}

/// Parses the input after `<`, through the closing `>`. Also returns the consumed length.
fn angle_address(bytes: &[u8]) -> (AngleAddress, usize) {
    let mut text = Vec::new();
    let mut at_sign = None;
    let mut adl = None;
    let mut pos = 0;
    while let Some(byte) = bytes.get(pos) {
        match byte {
            b'>' => {
                pos += 1;
                break;
            }
            b'"' => {
                let (inside, len) = unquote(bytes.get(pos + 1..).unwrap_or_default());
                text.extend_from_slice(&inside);
                pos += len;
            }
            b'(' => pos += comment_len(bytes.get(pos..).unwrap_or_default()) - 1,
            // A route: `@a,@b:` before the address (RFC 5322 4.4).
            b':' if adl.is_none() && text.first() == Some(&b'@') => {
                adl = Some(std::mem::take(&mut text));
                at_sign = None;
            }
            b' ' | b'\t' | b'\r' | b'\n' if at_sign.is_some() || text.is_empty() => {}
            b'@' => {
                at_sign = Some(text.len());
                text.push(b'@');
            }
            _ => text.push(*byte),
        }
        pos += 1;
    }
    let pos = pos.min(bytes.len());
    let (mailbox, host) = match at_sign {
        Some(sign) => {
            let (mailbox, host) = text.split_at(sign);
            (
                mailbox.trim_ascii().to_vec(),
                host.get(1..).unwrap_or_default().to_vec(),
            )
        }
        None => (text.trim_ascii().to_vec(), Vec::new()),
    };
    (AngleAddress { adl, mailbox, host }, pos)
}

fn strip_whitespace(bytes: &[u8]) -> Vec<u8> {
    bytes
        .iter()
        .copied()
        .filter(|byte| !matches!(byte, b' ' | b'\t' | b'\r' | b'\n'))
        .collect()
}

fn unescape(bytes: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(bytes.len());
    let mut escaped = false;
    for byte in bytes {
        if *byte == b'\\' && !escaped {
            escaped = true;
        } else {
            escaped = false;
            out.push(*byte);
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Rows as `name|adl|mailbox|host`, with `-` for NIL.
    fn parse_rows(value: &str) -> Vec<String> {
        let mut rows = Vec::new();
        address_list(value.as_bytes(), 0, &mut Budget::new(1 << 20), &mut rows);
        let text = |value: &Option<RawText>| match value {
            Some(raw) => String::from_utf8_lossy(raw).into_owned(),
            None => "-".to_owned(),
        };
        rows.iter()
            .map(|row| [&row.name, &row.adl, &row.mailbox, &row.host].map(text).join("|"))
            .collect()
    }

    #[test]
    fn addresses_are_split_into_rfc_3501_envelope_rows() {
        let cases: [(&str, &[&str]); 26] = [
            (
                "Terry Gray <gray@cac.washington.edu>",
                &["Terry Gray|-|gray|cac.washington.edu"],
            ),
            ("a@b, c@d", &["-|-|a|b", "-|-|c|d"]),
            (
                "\"Joe Q. \\\"P\\\"\" <john.q.public@example.com>",
                &["Joe Q. \"P\"|-|john.q.public|example.com"],
            ),
            ("Mary   Smith\t<mary@x.test>", &["Mary Smith|-|mary|x.test"]),
            ("A.B <a@b>", &["A.B|-|a|b"]),
            ("Sales @ ACME <s@acme.test>", &["Sales @ ACME|-|s|acme.test"]),
            ("joe@x (Joe \\(the\\) Doe)", &["Joe (the) Doe|-|joe|x"]),
            ("<joe@x> (Joe)", &["Joe|-|joe|x"]),
            (
                "Pete(A nice \\) chap) <pete(his account)@silly.test(his host)>",
                &["Pete|-|pete|silly.test"],
            ),
            (
                "A Group:Ed Jones <joe@where.test>,b@c;",
                &["-|-|A Group|-", "Ed Jones|-|joe|where.test", "-|-|b|c", "-|-|-|-"],
            ),
            ("Undisclosed recipients:;", &["-|-|Undisclosed recipients|-", "-|-|-|-"]),
            ("g: a@b", &["-|-|g|-", "-|-|a|b", "-|-|-|-"]),
            ("g:;, x@y", &["-|-|g|-", "-|-|-|-", "-|-|x|y"]),
            ("<@a.test,@b.test:john@c.test>", &["-|@a.test,@b.test|john|c.test"]),
            ("root", &["-|-|root|"]),
            ("Root <root>", &["Root|-|root|"]),
            ("<>", &[]),
            (",, ,", &[]),
            ("", &[]),
            ("\"a b\"@c", &["-|-|a b|c"]),
            ("<\"a@b\"@c>", &["-|-|a@b|c"]),
            ("a . b @ c . d", &["-|-|a . b|c.d"]),
            ("=?utf-8?q?=C3=A4?= <a@b>", &["=?utf-8?q?=C3=A4?=|-|a|b"]),
            ("Open <a@b", &["Open|-|a|b"]),
            ("\"open <a@b>", &["-|-|open <a@b>|"]),
            ("a@[IPv6:::1], b@c", &["-|-|a|[IPv6:::1]", "-|-|b|c"]),
        ];
        for (value, rows) in cases {
            assert_eq!(parse_rows(value), rows, "{value}");
        }
    }

    #[test]
    fn list_over_budget_is_truncated_between_addresses_and_closed() {
        let mut rows = Vec::new();
        let value = format!("g:{}", "a@b.test,".repeat(1_000));
        let mut budget = Budget::new(15_000);
        address_list(value.as_bytes(), 5_000, &mut budget, &mut rows);
        assert!(rows.len() > 10 && rows.len() < 100, "{}", rows.len());
        assert_eq!(rows.last(), Some(&EnvelopeAddress::default()));
        let valid_row_count = rows.iter().filter(|row| row.host.as_deref() == Some(b"b.test")).count();
        assert_eq!(valid_row_count, rows.len() - 2);
        assert!(budget.spent() <= 10_000);
    }
}
