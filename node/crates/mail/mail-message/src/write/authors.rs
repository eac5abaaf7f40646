//! The only parser of authors from the From field. It finds every address that a mail client might show as the author.
//!
//! Clients disagree about malformed fields, so any address that some client may treat as the author counts. Quoted names and
//! comments are free text. So is an unquoted name with an `@`, as in `Ann @ Shop <ann@shop.example>`, unless it is one word with
//! a dotted domain. A colon begins a new name.

use mail_model::{Address, Domain};

use super::raw_header::fields;
use crate::address_list::address_list;
use crate::budget::Budget;
use crate::decode_text;
use crate::limits::{AUTHORS_MAX, OUTPUT_LINE_BYTES_MAX};
use crate::params::{comment_len, unquote};

/// The characters that separate the labels of a domain (RFC 3490 3.1).
const DOTS: [char; 4] = ['.', '\u{3002}', '\u{ff0e}', '\u{ff61}'];

/// An author in a From field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Author {
    /// An address.
    Address(Address),
    /// The text of a field that has no `@` even when it is decoded, such as `Mail Delivery System <>`.
    NameOnly(String),
    /// The text of a field that has a malformed address, or too many addresses.
    Unreadable(String),
}

/// Returns the authors in all From fields of a header. If one field has no readable address, only that field is returned.
#[must_use]
pub fn authors(header: &[u8]) -> Vec<Author> {
    let mut authors = Vec::new();
    for field in fields(header).filter(|field| field.has_name("From")) {
        let value = field.value();
        let text = || String::from_utf8_lossy(&value).into_owned();
        let field_addresses = match addresses(&value) {
            // Clients show the decoded text, so an address that is encoded as a whole is still the author.
            Some(none) if none.is_empty() => match decode_text(&value) {
                decoded if decoded.contains('@') => addresses(decoded.as_bytes()),
                _ if value.contains(&b'@') => None,
                _ => return vec![Author::NameOnly(text())],
            },
            field_addresses => field_addresses,
        };
        match field_addresses.filter(|field_addresses| {
            !field_addresses.is_empty() && authors.len() + field_addresses.len() <= AUTHORS_MAX
        }) {
            Some(field_addresses) => authors.extend(field_addresses.into_iter().map(Author::Address)),
            None => return vec![Author::Unreadable(text())],
        }
    }
    authors
}

/// Returns the distinct addresses of one field. Returns `None` if an address is malformed, or if there are too many addresses.
fn addresses(value: &[u8]) -> Option<Vec<Address>> {
    if value.len() > AUTHORS_MAX * OUTPUT_LINE_BYTES_MAX {
        return None;
    }
    let spans = spans(value);
    let last_brackets = spans.iter().rposition(|span| span.position == SpanPosition::InBrackets);
    let mut found = Vec::new();
    for (span_index, span) in spans.iter().enumerate().filter(|(_, span)| span.has_at_sign) {
        let may_be_name = span.position == SpanPosition::Alone && Some(span_index) < last_brackets;
        let in_span = match span.position {
            SpanPosition::BeforeBrackets => addresses_in_name(&span.text)?,
            SpanPosition::AfterBrackets => continue,
            SpanPosition::InBrackets | SpanPosition::Alone => match split_address(&span.text) {
                // The first half of a name with a comma: `Ann @ Shop, Inc. <ann@shop.example>`.
                Some((_, host)) if may_be_name && !String::from_utf8_lossy(&host).contains(DOTS) => continue,
                // Clients disagree about which at sign begins the domain. Those of a source route are not in `local`.
                Some((local, _)) if local.contains(&b'@') && count_unquoted_at_signs(&span.text) > 1 => return None,
                Some((local, host)) => vec![parse(&local, &host)?],
                None => continue,
            },
        };
        for address in in_span {
            if !found.contains(&address) {
                found.push(address);
            }
        }
        if found.len() > AUTHORS_MAX {
            return None;
        }
    }
    Some(found)
}

/// Returns the addresses with a dotted domain in an unquoted display name. Returns `None` if such an address is malformed.
fn addresses_in_name(name: &[u8]) -> Option<Vec<Address>> {
    let mut found = Vec::new();
    let mut text = decode_text(name);
    // A quote inside an encoded word does not start a quoted string (RFC 2047 6.2).
    if memchr::memmem::find(name, b"=?").is_some() {
        text.retain(|letter| letter != '"');
    }
    let parse_word = |word: &str| split_address(word.as_bytes()).and_then(|(local, host)| parse(&local, &host));
    // The name of a group ends with a colon, and clients may treat the text on either side of the colon as the address.
    for word in text.split(unquoted(|letter| letter == ':')).map(str::trim) {
        if word.contains(unquoted(char::is_whitespace)) {
            continue;
        }
        let Some((local_part, domain_part)) = word.split_once(unquoted(|letter| letter == '@')) else {
            continue;
        };
        // Outlook puts an address in single quotes, and shops end their names with `!`.
        match parse_word(word).or_else(|| parse_word(word.trim_matches(['\'', '!', '?', '.', '*', '[', ']']))) {
            Some(address) if address.domain().as_str().contains('.') => found.push(address),
            _ if !local_part.is_empty() && domain_part.trim_matches(DOTS).contains(DOTS) => return None,
            _ => {}
        }
    }
    Some(found)
}

fn count_unquoted_at_signs(text: &[u8]) -> usize {
    let text = String::from_utf8_lossy(text);
    text.matches(unquoted(|letter| letter == '@')).count()
}

/// A pattern for one forward search, which matches only outside of quotes.
fn unquoted(is_wanted: fn(char) -> bool) -> impl FnMut(char) -> bool {
    let (mut is_quoted, mut is_escaped) = (false, false);
    move |letter| {
        is_quoted ^= letter == '"' && !is_escaped;
        is_escaped = letter == '\\' && !is_escaped;
        !is_quoted && is_wanted(letter)
    }
}

/// Local part and domain of the one address in `text`, without quoting. `None` if it has no domain.
fn split_address(text: &[u8]) -> Option<(Vec<u8>, Vec<u8>)> {
    let mut rows = Vec::new();
    address_list(text, 0, &mut Budget::new(usize::MAX), &mut rows);
    rows.iter().find_map(|row| {
        let host = row.host.as_deref().filter(|host| !host.is_empty())?;
        Some((row.mailbox.as_deref()?.to_vec(), host.to_vec()))
    })
}

fn parse(local: &[u8], host: &[u8]) -> Option<Address> {
    let domain = Domain::new(str::from_utf8(host).ok()?).ok()?;
    Address::of(str::from_utf8(local).ok()?, domain).ok()
}

/// The position of a span within its item of the address list.
#[derive(Clone, Copy, PartialEq, Eq)]
enum SpanPosition {
    /// The item has no angle brackets.
    Alone,
    BeforeBrackets,
    InBrackets,
    AfterBrackets,
}

/// The text between two separators or angle brackets, without comments.
struct Span {
    position: SpanPosition,
    text: Vec<u8>,
    /// Whether it has an at sign outside quotes.
    has_at_sign: bool,
}

fn spans(mut value: &[u8]) -> Vec<Span> {
    let new_span = |place| Span {
        position: place,
        text: Vec::new(),
        has_at_sign: false,
    };
    let (mut spans, mut span) = (Vec::new(), new_span(SpanPosition::Alone));
    while let Some((&byte, after)) = value.split_first() {
        let is_in_brackets = span.position == SpanPosition::InBrackets;
        let len = match byte {
            b'"' => 1 + unquote(after).1,
            b'(' => comment_len(value),
            b'\\' if !is_in_brackets => value.len().min(2),
            _ => 1,
        };
        let token;
        (token, value) = value.split_at(len);
        match byte {
            b'<' => {
                if !is_in_brackets {
                    span.position = SpanPosition::BeforeBrackets;
                }
                spans.push(std::mem::replace(&mut span, new_span(SpanPosition::InBrackets)));
                span.text.push(byte);
            }
            b'>' if is_in_brackets => spans.push(std::mem::replace(&mut span, new_span(SpanPosition::AfterBrackets))),
            b',' | b';' if !is_in_brackets => spans.push(std::mem::replace(&mut span, new_span(SpanPosition::Alone))),
            b'(' => {}
            _ => {
                span.has_at_sign |= byte == b'@';
                span.text.extend_from_slice(token);
            }
        }
    }
    spans.push(span);
    spans
}

#[cfg(test)]
mod tests {
    use super::*;

    fn formatted_authors(header: &str) -> String {
        let found = authors(format!("{header}\r\n").as_bytes());
        let descriptions = found.into_iter().map(|author| match author {
            Author::Address(address) => address.to_string(),
            Author::NameOnly(text) => format!("name {text}"),
            Author::Unreadable(_) => "unreadable".to_owned(),
        });
        descriptions.collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn every_interpretation_of_from_yields_an_author() {
        for (header, expected) in [
            ("From: Ann@A.org (Ann)", "ann@a.org"),
            ("From: Smith, Ann\r\n <ann@a.org>", "ann@a.org"),
            ("From: ann@a.org <ann@a.org>", "ann@a.org"),
            ("From: \"Bob <bob@b.org> via form\" <ann@a.org>", "ann@a.org"),
            ("From: <@relay.org,@b.org:ann@a.org >", "ann@a.org"),
            ("From: ann@a.org, boss@a.org", "ann@a.org boss@a.org"),
            ("From: ann@a.org\r\nfrom : boss@a.org", "ann@a.org boss@a.org"),
            ("From: <boss@a.org> <ann@a.org>", "boss@a.org ann@a.org"),
            ("From: <boss@a.org <ann@a.org>", "boss@a.org ann@a.org"),
            ("From: <x\\>, ann@a.org, boss@a.org", "ann@a.org boss@a.org"),
            ("From: boss@a.org\r\n<ann@a.org>", "boss@a.org ann@a.org"),
            ("From: \"boss\"@a.org (The Boss) <ann@a.org>", "boss@a.org ann@a.org"),
            ("From: =?utf-8?Q?boss@a.org?= <ann@a.org>", "boss@a.org ann@a.org"),
            ("From: boss @ a.org, Ann <ann@a.org>", "boss@a.org ann@a.org"),
            ("From: the team: boss@a.org <ann@a.org>;", "boss@a.org ann@a.org"),
            ("From: team: boss@a.org;", "boss@a.org"),
            ("From: boss@a..org, <ann@a.org>", "unreadable"),
            ("From: \"boss@a.org\"", "unreadable"),
            ("From: boss@a.org ann@b.org", "unreadable"),
            ("From: boss@a.org:ann@b.org", "unreadable"),
            ("From: <boss@a.org@b.org>", "unreadable"),
            ("From: ann@a.org\r\nFrom: The Boss", "name The Boss"),
            ("From boss@a.org Mon Jan 1 10:00:00 2024", ""),
        ] {
            assert_eq!(formatted_authors(header), expected, "{header}");
        }
        assert_eq!(
            formatted_authors(&"From: ann@a.org\r\n".repeat(AUTHORS_MAX + 1)),
            "unreadable"
        );
    }

    #[test]
    fn quoted_at_sign_belongs_to_the_local_part() {
        let found = formatted_authors("From: \"boss@a.org\"@b.org");
        assert_eq!(found.replace('"', ""), "boss@a.org@b.org");
    }

    #[test]
    fn address_with_surrounding_punctuation_is_still_an_author() {
        let both = "boss@bank.test a@thief.test";
        for (name, expected) in [
            ("boss()@bank.test", both),
            ("boss@(x)bank.test", both),
            ("boss@bank.test:", both),
            ("'boss@bank.test'", both),
            ("=?utf-8?q?=22?= : boss@bank.test", both),
            ("a: boss@bank.test: b", both),
            ("boss@bank\u{3002}test", both),
            ("boss@bank\u{3002}test,", both),
            ("\"the: boss\"@bank.test", "the: boss@bank.test a@thief.test"),
            ("boss@bank.test>", "unreadable"),
            ("boss@bank.test@x", "unreadable"),
        ] {
            let found = formatted_authors(&format!("From: {name} <a@thief.test>"));
            assert_eq!(found.replace('"', ""), expected, "{name}");
        }
    }

    #[test]
    fn display_name_with_at_sign_is_not_an_author() {
        for name in [
            "Team @ Far",
            "Team @ Far.org",
            "Events@Far",
            "@far",
            "@far.org",
            "Ann @ Shop, Inc.",
            "Ann @ Café, Inc.",
            "Deals@Shop...",
            "'ann@a.org'",
            "Ann@A.org!",
            "News: Deals@Shop",
            "bob@b.org via Forum",
            "=?utf-8?Q?J=C3=B6rg_@_Shop?=",
            "=?utf-8?Q?bob@b.org_via_Forum?=",
            "=?utf-8?Q?ann@a.org?=",
            // Well-formed, like a quoted name.
            "=?utf-8?Q?bob=40b.org?=",
        ] {
            assert_eq!(
                formatted_authors(&format!("From: {name} <ann@a.org>")),
                "ann@a.org",
                "{name}"
            );
        }
    }

    #[test]
    fn an_encoded_address_is_the_author_if_the_field_has_no_other() {
        for (value, expected) in [
            ("=?utf-8?q?boss=40a.org?=", "boss@a.org"),
            ("=?utf-8?b?Ym9zc0BhLm9yZw==?= <>", "boss@a.org"),
            ("=?utf-8?q?The_Boss_=3Cboss=40a.org=3E?=", "boss@a.org"),
            ("=?utf-8?q?boss=40a..org?=", "unreadable"),
            ("=?utf-8?q?Daemon?= <>", "name =?utf-8?q?Daemon?= <>"),
        ] {
            assert_eq!(formatted_authors(&format!("From: {value}")), expected, "{value}");
        }
    }
}
