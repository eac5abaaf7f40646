//! Reads a file of contacts, whose format is recognized by its content.
//!
//! Invariants
//! - No value is dropped, except passwords, the keys of a database, and what a program writes for "not set".
//! - Neither a charset nor the order of day and month is guessed.

mod charset;
mod contact;
mod dump;
mod heading;
mod ldif;
mod table;
#[cfg(test)]
mod tests;

use anyhow::{Context, bail};
use encoding_rs::Encoding;
use vcard::{UnreadableCard, VCard};

use crate::command::date::DateOrder;
use crate::sheet;

/// How to read what a file leaves open.
#[derive(Clone, Copy, Default, clap::Args)]
pub(super) struct ReadOptions {
    /// The charset of text that is not UTF-8 or UTF-16, such as windows-1252
    #[arg(long, value_name = "NAME", value_parser = sheet::parse_encoding)]
    encoding: Option<&'static Encoding>,
    /// The order in a birthday such as 03/04/1970
    #[arg(long, value_name = "ORDER", ignore_case = true)]
    date_order: Option<DateOrder>,
}

/// The content of a file.
pub(super) struct ContactFile {
    /// The program that it is from, or else its format.
    pub(super) source: &'static str,
    pub(super) entries: Vec<Entry>,
}

/// One contact.
pub(super) struct Entry {
    /// The line on which it begins.
    pub(super) line: usize,
    /// Whose contact it is, if the file is a table of many users.
    pub(super) owner: Option<String>,
    /// Its card, or why it has none.
    pub(super) card: Result<VCard, String>,
    /// What the administrator should know about it.
    pub(super) remarks: Vec<String>,
}

const UNKNOWN_FORMAT: &str = "it is not a vCard file, LDIF, a SquirrelMail book, or a table with known headings; \
    a table needs a first line such as name,email or user,address,nickname,fullname";

pub(super) fn read(bytes: &[u8], options: ReadOptions) -> anyhow::Result<ContactFile> {
    let first_card_line = vcard::first_card_line(bytes);
    if first_card_line == Some(0) {
        return read_vcards(bytes, options);
    }
    let text = charset::decode(&dump::without_bare_returns(bytes), options.encoding)?;
    if text.trim().is_empty() {
        let (source, entries) = ("empty", Vec::new());
        return Ok(ContactFile { source, entries });
    }
    if crate::ldif::is_ldif(&text) {
        return ldif::read(&text, options);
    }
    // A line of a card, such as `TEL;CELL:1`, can look like headings. So only the lines above the first card decide.
    let is_title = |line_count: usize| {
        let lines = text.lines().filter(|line| !line.trim_ascii().is_empty());
        let above = Vec::from_iter(lines.take(line_count)).join("\n");
        matches!(table::read(&above, options), Ok(None))
    };
    match vcard::first_card_line(text.as_bytes()).is_some_and(is_title) {
        true => read_vcards(text.replace('\n', "\r\n").as_bytes(), options),
        false => table::read(&text, options)?.context(UNKNOWN_FORMAT),
    }
}

fn read_vcards(bytes: &[u8], options: ReadOptions) -> anyhow::Result<ContactFile> {
    let mut entries = Vec::new();
    for (line, card) in vcard::read_cards(bytes, options.encoding) {
        if let Err(UnreadableCard::UnknownCharset(sample)) = &card {
            bail!("the card on line {line} {}", charset::advice(sample, options.encoding));
        }
        entries.push(Entry {
            line,
            owner: None,
            card: card.map_err(|error| error.to_string()),
            remarks: Vec::new(),
        });
    }
    Ok(ContactFile {
        source: "vCard",
        entries,
    })
}
