//! Reads a file of contacts, whose format is recognized by its content.
//!
//! Invariants
//! - No value is dropped, except passwords, the keys of a database, and what a program writes for "not set".
//! - No charset is guessed. The order of day and month follows from the other birthdays of a table, or from its language.

mod birthday;
mod budget;
mod charset;
mod contact;
mod dump;
mod error;
#[cfg(test)]
mod language_tests;
mod ldif;
mod plan;
mod table;
#[cfg(test)]
mod tests;

use anyhow::Context;
use encoding_rs::Encoding;
use vcard::limits::PARAMETER_NAME_BYTES_MAX;
use vcard::{UnreadableCard, VCard};

use self::budget::Budget;
pub use self::budget::estimated_memory;
pub use self::error::{ReadError, UnknownCharset};
pub use self::plan::new_card_name;
use crate::date::DateOrder;

/// How to read what a file leaves open.
#[derive(Clone, Copy, Default)]
pub struct ReadOptions {
    /// The charset of text that is not UTF-8 or UTF-16.
    pub encoding: Option<&'static Encoding>,
    /// The order in a birthday such as 03/04/1970.
    pub date_order: Option<DateOrder>,
    /// A limit on the estimated memory of the parsed file.
    pub memory_bytes_max: Option<usize>,
}

/// The content of a file.
pub struct ContactFile {
    /// The program that it is from, or else its format.
    pub source: &'static str,
    /// Its contacts, in the order of their lines.
    pub entries: Vec<Entry>,
}

/// One contact.
pub struct Entry {
    /// The line on which it begins.
    pub line: usize,
    /// Whose contact it is, if the file is a table of many users.
    pub owner: Option<String>,
    /// Its card, or why it has none.
    pub card: Result<VCard, String>,
    /// What the person who imports it should know.
    pub remarks: Vec<Remark>,
}

/// A note on a value that is left out, or is not where one would expect it.
#[derive(Debug)]
pub struct Remark {
    /// What has happened to the value.
    pub text: String,
    /// Whether [`ReadOptions::date_order`] would avoid it.
    pub needs_date_order: bool,
}

impl Remark {
    fn new(text: &str) -> Self {
        Self {
            text: text.to_owned(),
            needs_date_order: false,
        }
    }
}

const UNKNOWN_FORMAT: &str = "it is not a vCard file, LDIF, a SquirrelMail book, or a table with known headings; \
    a table needs a first line such as name,email or user,address,nickname,fullname";

/// Reads a whole file. An entry that cannot be read has its own error.
///
/// # Errors
/// See [`ReadError`].
pub fn read(bytes: &[u8], options: ReadOptions) -> Result<ContactFile, ReadError> {
    let budget = &Budget::new(options.memory_bytes_max);
    budget.charge(estimated_memory(bytes))?;
    let first_card_line = vcard::first_card_line(bytes);
    if first_card_line == Some(0) {
        return read_vcards(bytes, options, budget);
    }
    let text = charset::decode(&dump::without_bare_returns(bytes), options.encoding)?;
    if text.trim().is_empty() {
        let (source, entries) = ("empty", Vec::new());
        return Ok(ContactFile { source, entries });
    }
    if crate::ldif::is_ldif(&text) {
        return ldif::read(&text, options, budget);
    }
    // A line of a card, such as `TEL;CELL:1`, can look like headings. So only the lines above the first card decide.
    let is_title = |line_count: usize| {
        let lines = text.lines().filter(|line| !line.trim_ascii().is_empty());
        let above = Vec::from_iter(lines.take(line_count)).join("\n");
        matches!(table::read(&above, options, budget), Ok(None))
    };
    if vcard::first_card_line(text.as_bytes()).is_some_and(is_title) {
        read_vcards(text.replace('\n', "\r\n").as_bytes(), options, budget)
    } else {
        Ok(table::read(&text, options, budget)?.context(UNKNOWN_FORMAT)?)
    }
}

fn read_vcards(bytes: &[u8], options: ReadOptions, budget: &Budget) -> Result<ContactFile, ReadError> {
    // Each value in the list of a parameter gets a copy of its name.
    budget.charge(bytes.iter().filter(|byte| **byte == b',').count() * PARAMETER_NAME_BYTES_MAX)?;
    let mut entries = Vec::new();
    for (line, card) in vcard::read_cards(bytes, options.encoding) {
        if let Err(UnreadableCard::UnknownCharset(sample)) = &card {
            return Err(UnknownCharset::new(format!("the card on line {line}"), sample, options.encoding).into());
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
