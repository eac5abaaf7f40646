//! Parses the files in which Dovecot and Courier keep what a Maildir cannot: UIDs, UIDLs and keywords.
//!
//! They name a message by the base of its file name, which is the part before the flags.

use std::collections::HashMap;
use std::io;

use mail_model::{Uid, UidValidity};
use memchr::memmem;

use crate::reader::{Numbers, UidlFormat};
use crate::scanner::{Scanner, for_each_line};
use crate::source::Source;
use crate::text::{self, decimal, split_once, words};

/// What the lists say about one message.
#[derive(Default)]
pub(crate) struct Listed {
    pub(crate) uid: Option<Uid>,
    pub(crate) uidl: Option<String>,
    pub(crate) keywords: Vec<Vec<u8>>,
}

/// The content of all lists of a folder. Each parser keeps what is intact, even if it fails.
#[derive(Default)]
pub(crate) struct Lists {
    pub(crate) numbers: Numbers,
    pub(crate) messages: HashMap<Vec<u8>, Listed>,
    /// Dovecot's keywords by their letter in file names.
    pub(crate) letters: HashMap<u8, Vec<u8>>,
}

/// Splits a file name into its base and its flag letters.
pub(crate) fn split_name(name: &[u8]) -> (&[u8], &[u8]) {
    // Where file names cannot have a colon, programs write one of the others.
    let mut markers = [b":2,", b";2,", b"!2,"].into_iter();
    match markers.find_map(|marker| memmem::rfind(name, marker)) {
        Some(index) => (&name[..index], &name[index + 3..]),
        None => (name, &[]),
    }
}

impl Lists {
    fn message(&mut self, name: &[u8]) -> &mut Listed {
        self.messages.entry(split_name(name).0.to_vec()).or_default()
    }

    /// `dovecot-uidlist`
    pub(crate) fn read_dovecot_uids(&mut self, source: Source) -> io::Result<()> {
        self.numbers.uidl_format = Some(UidlFormat::Dovecot);
        self.read_uids(source)
    }

    /// `courierimapuiddb`, which is version 1 of `dovecot-uidlist`.
    pub(crate) fn read_uids(&mut self, source: Source) -> io::Result<()> {
        let mut scanner = Scanner::new(source);
        let Some(first) = scanner.line()? else { return Ok(()) };
        let unknown =
            || io::Error::other("the first line is damaged or of an unknown version; the messages get new UIDs");
        let (validity, uid_next) = parse_uid_header(first.text).ok_or_else(unknown)?;
        self.numbers.validity = Some(validity);
        self.numbers.last_uid = uid_next.saturating_sub(1);
        let mut damaged_count = 0;
        while let Some(line) = scanner.line()? {
            damaged_count += u64::from(!line.text.is_empty() && self.add_uid(line.text).is_none());
        }
        match damaged_count {
            0 => Ok(()),
            count => Err(io::Error::other(format!(
                "damaged lines, whose messages get new UIDs: {count}"
            ))),
        }
    }

    /// Parses `uid name` or `uid [extension ...] :name`.
    fn add_uid(&mut self, line: &[u8]) -> Option<()> {
        let (uid, rest) = line.split_at(memchr::memchr(b' ', line)?);
        let uid = Uid::new(decimal(uid)?).filter(|uid| *uid < Uid::MAX)?;
        let (extensions, name) = match memmem::find(rest, b" :") {
            Some(index) => (&rest[..index], &rest[index + 2..]),
            None => (&[][..], &rest[1..]),
        };
        // Dovecot appends lines without updating the first one.
        self.numbers.last_uid = self.numbers.last_uid.max(uid.get());
        let message = self.message(name);
        message.uid = Some(uid);
        message.uidl = words(extensions).find_map(|word| text::uidl(word.strip_prefix(b"P")?));
        Some(())
    }

    /// `dovecot-keywords`, with lines of `index keyword`.
    pub(crate) fn read_dovecot_keywords(&mut self, source: Source) -> io::Result<()> {
        for_each_line(source, |line| {
            if let Some((index, keyword)) = split_once(line.text, b' ')
                && let Some(letter) = decimal(index).and_then(|index| (b'a'..=b'z').nth(index))
            {
                self.letters.insert(letter, keyword.to_vec());
            }
        })
    }

    /// `courierimapkeywords/:list`: the keywords, an empty line, and then lines of `name:index index ...`.
    pub(crate) fn read_courier_keywords(&mut self, source: Source) -> io::Result<()> {
        let (mut scanner, mut keywords) = (Scanner::new(source), Vec::new());
        while let Some(line) = scanner.line()?.filter(|line| !line.text.is_empty()) {
            keywords.push(line.text.to_vec());
        }
        while let Some(line) = scanner.line()? {
            if let Some((name, indexes)) = split_once(line.text, b':') {
                let named = words(indexes).filter_map(|index| keywords.get(decimal::<usize>(index)?));
                self.message(name).keywords = named.cloned().collect();
            }
        }
        Ok(())
    }

    /// Another file of `courierimapkeywords`: the keywords of one message, which Courier has not yet merged into the list.
    pub(crate) fn read_courier_update(&mut self, name: &[u8], source: Source) -> io::Result<()> {
        let mut keywords = Vec::new();
        for_each_line(source, |line| keywords.push(line.text.to_vec()))?;
        self.message(name).keywords = keywords;
        Ok(())
    }

    /// `courierpop3dsizelist`, with lines of `name size uid:validity`. A message without such numbers has its name as its UIDL.
    pub(crate) fn read_courier_uidls(&mut self, source: Source) -> io::Result<()> {
        for_each_line(source, |line| {
            let mut words = words(line.text);
            let Some(name) = words.next().filter(|name| !name.starts_with(b"/")) else {
                return;
            };
            let numbers = words.nth(1).and_then(|numbers| split_once(numbers, b':'));
            let uidl = match numbers {
                Some((uid, validity)) if uid != b"0" => [b"UID", uid, b"-", validity].concat(),
                _ => split_name(name).0.to_vec(),
            };
            let message = self.message(name);
            message.uidl = message.uidl.take().or_else(|| text::uidl(&uidl));
        })
    }
}

/// Parses `1 validity next` or `3 Vvalidity Nnext ...`.
fn parse_uid_header(line: &[u8]) -> Option<(UidValidity, u32)> {
    let words: Vec<&[u8]> = words(line).collect();
    let keyed = |key: &[u8]| words.iter().find_map(|word| decimal(word.strip_prefix(key)?));
    let (validity, uid_next) = match words[..] {
        [b"1", validity, uid_next, ..] => (decimal(validity)?, decimal(uid_next)?),
        [b"3", ..] => (keyed(b"V")?, keyed(b"N").unwrap_or(1)),
        _ => return None,
    };
    Some((UidValidity::new(validity)?, uid_next))
}
