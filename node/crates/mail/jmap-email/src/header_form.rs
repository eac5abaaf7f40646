//! Reads the value of a header field in each form of RFC 8621 4.1.2.

use jiff::Timestamp;
use jiff::tz::Offset;
use mail_message::{
    EnvelopeAddress, HeaderCharset, SentDate, addresses, comment_len, decode_charset, decode_text_strictly,
    message_ids, quoted, unfold,
};
use serde_json::{Value, json};
use unicode_normalization::UnicodeNormalization;

use crate::header_property::Form;

/// Parses the folded `value` of a field.
pub(crate) fn read(form: Form, value: &[u8], charset: HeaderCharset) -> Value {
    let has_words = matches!(form, Form::Text | Form::Addresses | Form::GroupedAddresses);
    let unfolded = || {
        let converted = charset.to_utf8(value).filter(|_| has_words);
        let mut bytes = converted.unwrap_or_else(|| unfold(value));
        bytes.retain(|byte| *byte != 0);
        bytes
    };
    match form {
        Form::Raw => raw(value).into(),
        Form::Text => {
            let bytes = unfolded();
            let spaces = bytes.iter().take_while(|byte| **byte == b' ').count();
            text(bytes.get(spaces..).unwrap_or_default()).into()
        }
        Form::Addresses => {
            let rows = addresses(&unfolded());
            rows.iter().filter(|row| row.host.is_some()).map(address).collect()
        }
        Form::GroupedAddresses => groups(&addresses(&unfolded())),
        Form::MessageIds => null_if_empty(message_ids(&unfolded()).iter().map(|id| raw(id)).collect()),
        Form::Date => date(&unfolded()).into(),
        Form::Urls => null_if_empty(urls(&unfolded())),
    }
}

/// The Raw form (4.1.2.1).
pub(crate) fn raw(value: &[u8]) -> String {
    String::from_utf8_lossy(value).replace('\0', "")
}

/// A list of strings, or null if it has none.
pub(crate) fn null_if_empty(items: Vec<String>) -> Value {
    if items.is_empty() { Value::Null } else { items.into() }
}

fn text(value: &[u8]) -> String {
    let text = decode_text_strictly(value);
    if text.is_ascii() { text } else { text.nfc().collect() }
}

/// An EmailAddress (4.1.2.3). Encoded words are decoded after quotes are removed, because many programs quote them.
fn address(row: &EnvelopeAddress) -> Value {
    let name = row.name.as_ref().map(|name| text(name.trim_ascii()));
    json!({ "name": name.filter(|name| !name.is_empty()), "email": addr_spec(row) })
}

/// Restores the quotes that the parser removed from the local part, where the address needs them.
pub(crate) fn addr_spec(row: &EnvelopeAddress) -> String {
    let [local, domain] =
        [&row.mailbox, &row.host].map(|bytes| decode_charset(b"", bytes.as_deref().unwrap_or_default()));
    if domain.is_empty() {
        // `"ceo@example.org"` has no domain for DMARC to check, so it must not look like an address that has one.
        let looks_complete = local
            .rsplit_once('@')
            .is_some_and(|(left, right)| !left.is_empty() && !right.is_empty());
        return if looks_complete { quoted(&local) } else { local };
    }
    if local.contains([' ', '\t', '(', ')', '<', '>', '[', ']', ':', ';', '@', '\\', ',', '"']) {
        format!("{}@{domain}", quoted(&local))
    } else {
        format!("{local}@{domain}")
    }
}

/// The GroupedAddresses form (4.1.2.4).
fn groups(rows: &[EnvelopeAddress]) -> Value {
    let mut groups: Vec<(Option<String>, Vec<Value>)> = Vec::new();
    let mut is_open = false;
    for row in rows {
        if row.host.is_none() {
            groups.extend(
                row.mailbox
                    .as_ref()
                    .map(|name| (Some(text(name.trim_ascii())), Vec::new())),
            );
            is_open = row.mailbox.is_some();
            continue;
        }
        match groups.last_mut() {
            Some((_, members)) if is_open => members.push(address(row)),
            _ => groups.push((None, vec![address(row)])),
        }
        is_open = true;
    }
    groups
        .into_iter()
        .map(|(name, members)| json!({ "name": name, "addresses": members }))
        .collect()
}

/// The Date form (4.1.2.6), with the offset of the field.
fn date(value: &[u8]) -> Option<String> {
    let SentDate {
        utc_seconds,
        offset_minutes,
    } = SentDate::parse(value)?;
    let offset = Offset::from_seconds(i32::from(offset_minutes) * 60).ok()?;
    let time = Timestamp::from_second(utc_seconds).ok()?;
    Some(if offset_minutes == 0 {
        time.to_string()
    } else {
        time.display_with_offset(offset).to_string()
    })
}

/// The URLs form (4.1.2.7). By RFC 2369 2, the list ends at the first item that is not a URL in angle brackets.
fn urls(value: &[u8]) -> Vec<String> {
    let mut urls = Vec::new();
    let mut rest = value;
    while let Some(inside) = skip_comments(rest).strip_prefix(b"<")
        && let Some(end) = memchr::memchr(b'>', inside)
    {
        let (url, after) = inside.split_at(end);
        let url: String = raw(url).split_ascii_whitespace().collect();
        urls.extend((!url.is_empty()).then_some(url));
        match skip_comments(after.get(1..).unwrap_or_default()).strip_prefix(b",") {
            Some(next) => rest = next,
            None => break,
        }
    }
    urls
}

/// `bytes` without leading whitespace and comments.
pub(crate) fn skip_comments(bytes: &[u8]) -> &[u8] {
    let mut rest = bytes.trim_ascii_start();
    while rest.starts_with(b"(") {
        rest = rest.get(comment_len(rest)..).unwrap_or_default().trim_ascii_start();
    }
    rest
}
