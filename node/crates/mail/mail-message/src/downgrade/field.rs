//! Downgrades one header field to ASCII (RFC 6858 2). The RFC drops content that ASCII cannot represent. This module encodes it
//! instead, because a POP3 client deletes the original.
//!
//! | what has UTF-8 | becomes |
//! |---|---|
//! | a name, a subject, other text | encoded words (RFC 2047) |
//! | the domain of an address | A-labels |
//! | the local part of an address | [`INVALID`], with the real address in its name |
//! | a MIME parameter, except the boundary | the form of RFC 2231 |
//! | anything else, such as a message id | `%` and two digits for each byte |

use mail_model::{Domain, Host, Mailbox};
use percent_encoding::{AsciiSet, percent_encode};

use crate::address_list::address_list;
use crate::budget::Budget;
use crate::encoded_word::{decode_text, unfold};
use crate::limits::{EDITS_BYTES_MAX, ENCODED_PIECE_BYTES_MAX, FIELD_GROWTH_MAX, STATE_BYTES_MAX};
use crate::params::{Param, content_type, disposition, param_value};
use crate::part::{EnvelopeAddress, RawText};

/// A placeholder address that cannot exist (RFC 6858 2.1).
const INVALID: &str = "<invalid@internationalized-address.invalid>";

/// [`to_ascii`] for outbound mail. Also leaves a field unchanged if it would lose an address or grow too much.
pub(crate) fn to_ascii_for_sending(field: &[u8]) -> Option<Vec<u8>> {
    let bytes_max = EDITS_BYTES_MAX.min(FIELD_GROWTH_MAX * field.len());
    to_ascii(field)
        .filter(|ascii| ascii.len() <= bytes_max && memchr::memmem::find(ascii, INVALID.as_bytes()).is_none())
}

/// Converts a whole `field` to ASCII, keeping its line ending. Returns `None` if it is unchanged.
pub(super) fn to_ascii(field: &[u8]) -> Option<Vec<u8>> {
    if field.is_ascii() {
        return None;
    }
    let (name, rest) = std::str::from_utf8(field).ok()?.split_once(':')?;
    let lower = name.trim_ascii_end().to_ascii_lowercase();
    if !lower.bytes().all(|byte| byte.is_ascii_graphic()) {
        return None;
    }
    let (folded, line_end) = rest.split_at(rest.trim_end_matches(['\r', '\n']).len());
    let value = unfold(folded.as_bytes());
    let budget = &mut Budget::new(STATE_BYTES_MAX);
    let ascii = match lower.strip_prefix("resent-").unwrap_or(&lower) {
        "return-path" => INVALID.to_owned(),
        "from" | "sender" | "reply-to" | "to" | "cc" | "bcc" | "mail-followup-to" | "disposition-notification-to" => {
            addresses(&value, lower == "from", budget)
        }
        "content-type" => {
            let parsed = content_type(&value, budget)?;
            format!(
                "{}/{}{}",
                escaped(&parsed.media_type),
                escaped(&parsed.subtype),
                params(&parsed.params)
            )
        }
        "content-disposition" => {
            let parsed = disposition(&value, budget)?;
            escaped(&parsed.kind) + &params(&parsed.params)
        }
        "subject" | "comments" | "keywords" | "organization" | "thread-topic" | "content-description" => {
            encoded_words(&decode_text(&value))
        }
        other if other.starts_with("x-") => encoded_words(&decode_text(&value)),
        _ => escaped(folded.trim_ascii_start().as_bytes()),
    };
    Some(format!("{name}: {ascii}{line_end}").into_bytes())
}

fn addresses(value: &[u8], is_from: bool, budget: &mut Budget) -> String {
    let mut rows = Vec::new();
    address_list(value, 0, budget, &mut rows);
    let (mut list, mut separator) = (String::new(), "");
    for row in &rejoin_split_names(rows, is_from) {
        let (formatted, next_separator) = match (&row.mailbox, &row.host) {
            (None, _) => (";".to_owned(), ",\r\n "),
            (Some(group), None) => (format!("{separator}{} :", phrase(group)), "\r\n "),
            (Some(_), Some(_)) => (format!("{separator}{}", address(row)), ",\r\n "),
        };
        list.push_str(&formatted);
        separator = next_separator;
    }
    list
}

/// Rejoins names that an unquoted comma has split, as in `Müller, Hans <h@a.org>`, or in the From value `Ann @ Café, Inc.
/// <ann@a.org>`.
fn rejoin_split_names(rows: Vec<EnvelopeAddress>, is_from: bool) -> Vec<EnvelopeAddress> {
    let is_not_a_host = |host: &[u8]| host.is_empty() || is_from && !host.contains(&b'.');
    let is_name_fragment = |row: &EnvelopeAddress| row.name.is_none() && row.host.as_deref().is_some_and(is_not_a_host);
    let text = |row: &EnvelopeAddress| {
        let parts = [&row.mailbox, &row.host].map(|part| part.as_deref().filter(|part| !part.is_empty()));
        Vec::from_iter(parts.into_iter().flatten()).join(&b'@')
    };
    let mut joined: Vec<EnvelopeAddress> = Vec::new();
    for mut row in rows {
        if let Some(last) = &row.name {
            let name_fragments =
                joined.split_off(joined.len() - joined.iter().rev().take_while(|row| is_name_fragment(row)).count());
            let mut name: Vec<Vec<u8>> = name_fragments.iter().map(text).collect();
            name.push(last.to_vec());
            row.name = Some(RawText::from(&*name.join(&b", "[..])));
        }
        joined.push(row);
    }
    joined
}

fn address(row: &EnvelopeAddress) -> String {
    let text = |part: &Option<RawText>| String::from_utf8_lossy(part.as_deref().unwrap_or_default()).into_owned();
    let (name, local, host) = (text(&row.name), text(&row.mailbox), text(&row.host));
    let domain = Domain::new(&host).ok().filter(|_| local.is_ascii());
    match domain.and_then(|domain| Mailbox::new(local.clone(), Host::Domain(domain))) {
        Some(mailbox) if name.is_empty() => mailbox.to_string(),
        Some(mailbox) => format!("{}\r\n <{mailbox}>", phrase(name.as_bytes())),
        None => format!(
            "{}\r\n {INVALID}",
            phrase(format!("{name} ({local}@{host})").as_bytes())
        ),
    }
}

fn phrase(raw_name: &[u8]) -> String {
    let text = decode_text(raw_name);
    if text.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
        quoted(&text)
    } else {
        encoded_words(&text)
    }
}

/// `text` as a quoted string (RFC 5322 3.2.4).
#[must_use]
pub fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}

fn params(all_params: &[Param]) -> String {
    // The pieces of one value have the same name before their `*`.
    let base = |param: &Param| {
        escaped(&param.name)
            .split('*')
            .next()
            .unwrap_or_default()
            .to_ascii_lowercase()
    };
    let mut encoded: Vec<String> = all_params
        .iter()
        .filter(|param| !param.value.is_ascii())
        .map(base)
        .collect();
    encoded.retain(|name| name != "boundary");
    encoded.sort_unstable();
    encoded.dedup();
    let mut out = String::new();
    for param in all_params.iter().filter(|param| !encoded.contains(&base(param))) {
        let value = quoted(&String::from_utf8_lossy(&param.value));
        out += &format!(";\r\n {}={value}", escaped(&param.name));
    }
    for name in encoded {
        let pieces = pieces(&param_value(all_params, &name).unwrap_or_default(), '%', "-._");
        for (number, piece) in pieces.iter().enumerate() {
            // Each piece repeats the name. The caller discards a field that has grown beyond this limit.
            if out.len() > EDITS_BYTES_MAX {
                return out;
            }
            out += &match number {
                0 if pieces.len() == 1 => format!(";\r\n {name}*=utf-8''{piece}"),
                0 => format!(";\r\n {name}*0*=utf-8''{piece}"),
                _ => format!(";\r\n {name}*{number}*={piece}"),
            };
        }
    }
    out
}

/// `text` as encoded words (RFC 2047), one on each line.
#[must_use]
pub fn encoded_words(text: &str) -> String {
    format!("=?utf-8?q?{}?=", pieces(text, '=', "-").join("?=\r\n =?utf-8?q?"))
}

/// Splits `text` at character boundaries into pieces that each fit a line. Bytes other than letters, digits and `unescaped_chars`
/// are hex-escaped with `escape_char`.
fn pieces(text: &str, escape_char: char, unescaped_chars: &str) -> Vec<String> {
    let mut pieces: Vec<String> = Vec::new();
    for letter in text.chars() {
        let mut encoded = letter.to_string();
        if !letter.is_ascii_alphanumeric() && !unescaped_chars.contains(letter) {
            encoded = encoded.bytes().map(|byte| format!("{escape_char}{byte:02X}")).collect();
        }
        match pieces.last_mut() {
            Some(last) if last.len() + encoded.len() <= ENCODED_PIECE_BYTES_MAX => last.push_str(&encoded),
            _ => pieces.push(encoded),
        }
    }
    pieces
}

/// Percent-encodes only the bytes that are not ASCII.
fn escaped(bytes: &[u8]) -> String {
    percent_encode(bytes, &AsciiSet::EMPTY).to_string()
}

#[cfg(test)]
mod tests {
    use mail_parser::MessageParser;

    use super::*;
    use crate::downgraded;

    #[test]
    fn each_field_kind_is_downgraded_to_its_ascii_form() {
        for (field, ascii) in [
            (
                "From: \"Olé, C\" <Ann@bücher.example>",
                "From: =?utf-8?q?Ol=C3=A9=2C=20C?= <Ann@xn--bcher-kva.example>",
            ),
            (
                "Resent-To: G: a@b, ö@b;, \"c d\"@e",
                "Resent-To: \"G\" : a@b, =?utf-8?q?=28=C3=B6=40b=29?= <invalid@internationalized-address.invalid>;, \"c d\"@e",
            ),
            ("To: =?utf-8?q?a=0D=0AB?= <a@ä>", "To: =?utf-8?q?a=0D=0AB?= <a@xn--4ca>"),
            (
                "Subject: =?iso-8859-1?q?=E4?= ö",
                "Subject: =?utf-8?q?=C3=A4=20=C3=B6?=",
            ),
            ("References: <a@b> <ä@b>", "References: <a@b> <%C3%A4@b>"),
            (
                "Content-Type: text/plain; name*0=ä; name*1=.txt; charset=utf-8",
                "Content-Type: text/plain; charset=\"utf-8\"; name*=utf-8''%C3%A4.txt",
            ),
        ] {
            assert_eq!(
                String::from_utf8(unfold(&to_ascii(field.as_bytes()).unwrap())).unwrap(),
                ascii
            );
        }
    }

    #[test]
    fn a_long_parameter_name_is_not_repeated_for_every_piece_of_a_long_value() {
        let field = format!("Content-Type: a/b; {}={}\r\n", "n".repeat(32_000), "ä".repeat(16_000));
        let output_len = to_ascii(field.as_bytes()).unwrap().len();
        assert!(output_len < 2 * EDITS_BYTES_MAX, "{output_len}");
        assert!(downgraded(field.as_bytes()) == field.as_bytes());
    }

    #[test]
    fn independent_parser_decodes_long_downgraded_values() {
        let text = "請求書 ☕ für_März?".repeat(9);
        let header = format!("Subject: {text}\r\nContent-Disposition: attachment; filename=\"{text}\"\r\n\r\nx");
        let ascii = String::from_utf8(downgraded(header.as_bytes())).unwrap();
        assert!(
            ascii.is_ascii() && ascii.lines().all(|line| line.len() <= 76),
            "{ascii}"
        );
        let parsed = MessageParser::new().parse(&ascii).unwrap();
        assert_eq!(
            (parsed.subject(), parsed.attachment_name()),
            (Some(&*text), Some(&*text))
        );
    }
}
