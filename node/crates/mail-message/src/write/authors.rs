//! Everybody whom a mail program might show as the author of a message.
//!
//! Programs disagree about malformed From fields, so every reading counts. Quoted names and comments are free text.

use mail_model::{Address, Domain};

use super::raw_header::fields;
use crate::address_list::address_list;
use crate::budget::Budget;
use crate::limits::{AUTHORS_MAX, WRITTEN_LINE_BYTES_MAX};

/// What a From field names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Author {
    /// An address.
    Address(Address),
    /// The text of a field that has no address, a malformed one, or too many.
    Unreadable(String),
}

/// The authors in all From fields of a header. An unreadable field stands for all of them.
#[must_use]
pub fn authors(header: &[u8]) -> Vec<Author> {
    let mut authors = Vec::new();
    for field in fields(header).filter(|field| field.is("From")) {
        let value = field.value();
        match addresses(&value) {
            Some(found) if authors.len() + found.len() <= AUTHORS_MAX => {
                authors.extend(found.into_iter().map(Author::Address))
            }
            _ => return vec![Author::Unreadable(String::from_utf8_lossy(&value).into_owned())],
        }
    }
    authors
}

fn addresses(value: &[u8]) -> Option<Vec<Address>> {
    // Of `a@b <c@d> <e@f>` our reader keeps the last address. What stands before each bracket gives the others.
    let brackets = || memchr::memchr_iter(b'<', value);
    if value.len() > AUTHORS_MAX * WRITTEN_LINE_BYTES_MAX || brackets().count() > AUTHORS_MAX {
        return None;
    }
    let mut found = Vec::new();
    for end in brackets().chain([value.len()]) {
        let mut rows = Vec::new();
        address_list(&value[..end], 0, &mut Budget::new(usize::MAX), &mut rows);
        let parts = rows
            .iter()
            .filter_map(|row| row.mailbox.as_ref().zip(row.host.as_ref()));
        for (local, host) in parts.filter(|(_, host)| !host.is_empty()) {
            let domain = Domain::new(str::from_utf8(host).ok()?).ok()?;
            let address = Address::of(str::from_utf8(local).ok()?, domain).ok()?;
            if !found.contains(&address) {
                found.push(address);
            }
            if found.len() > AUTHORS_MAX {
                return None;
            }
        }
    }
    (!found.is_empty()).then_some(found)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reading_of_a_from_field_counts() {
        for (header, expected) in [
            ("From: Ann@A.org (Ann)", "ann@a.org"),
            ("From: Smith, Ann\r\n <ann@a.org>", "ann@a.org"),
            ("From: ann@a.org <ann@a.org>", "ann@a.org"),
            ("From: \"Bob <bob@b.org> via form\" <ann@a.org>", "ann@a.org"),
            ("From: ann@a.org, boss@a.org", "ann@a.org boss@a.org"),
            ("From: ann@a.org\r\nfrom : boss@a.org", "ann@a.org boss@a.org"),
            ("From: <boss@a.org> <ann@a.org>", "boss@a.org ann@a.org"),
            ("From: boss@a.org\r\n<ann@a.org>", "boss@a.org ann@a.org"),
            ("From: team: boss@a.org;", "boss@a.org"),
            ("From: ann@a.org\r\nFrom: The Boss", "?The Boss"),
            ("From boss@a.org Mon Jan 1 10:00:00 2024", ""),
        ] {
            let found = authors(format!("{header}\r\n").as_bytes())
                .into_iter()
                .map(|author| match author {
                    Author::Address(address) => address.to_string(),
                    Author::Unreadable(text) => format!("?{text}"),
                });
            assert_eq!(found.collect::<Vec<_>>().join(" "), expected, "{header}");
        }
        let many = b"From: ann@a.org\r\n".repeat(AUTHORS_MAX + 1);
        assert!(matches!(authors(&many)[..], [Author::Unreadable(_)]));
    }
}
