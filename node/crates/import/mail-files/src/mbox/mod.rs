//! Reads mbox files as UW, Dovecot, Thunderbird, Google Takeout and delivery agents write them.

mod dialect;
mod header;
mod labels;
pub mod language;
mod separator;
mod split;

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use mail_model::Uid;

pub(crate) use self::dialect::{Dialect, Field};
use self::labels::Labels;
pub(crate) use self::language::Vocabulary;
use self::separator::{Sender, Separator};
pub(crate) use self::separator::{contains_message, is_mbox};
use self::split::{Entry, read_entry, read_header};
use crate::content::Extent;
use crate::convert::Conversion;
use crate::date;
use crate::problem::{Problem, Problems};
use crate::reader::{Numbers, Record, Records, Step};
use crate::scanner::Scanner;
use crate::source::{Source, changed};
use crate::text::{BOM, decimal};

/// What the file itself does not say.
#[derive(Clone, Debug, Default)]
pub(crate) struct MboxOptions {
    pub(crate) is_mboxrd: bool,
    /// Whether Dovecot's own files are in the same directory tree.
    pub(crate) is_dovecot_tree: bool,
    /// The offsets of the separators of the messages to read, or `None` for all.
    pub(crate) selection: Option<Arc<[u64]>>,
    /// What the labels of a Takeout file mean.
    pub(crate) vocabulary: Vocabulary,
}

/// What the labels of a Takeout file show.
pub(crate) struct Takeout {
    pub(crate) vocabulary: Vocabulary,
    pub(crate) folders: BTreeMap<String, Label>,
}

/// The messages of a Takeout file that belong in one folder.
#[derive(Default)]
pub(crate) struct Label {
    pub(crate) offsets: Vec<u64>,
    pub(crate) bytes: u64,
}

pub(crate) struct Mbox {
    scanner: Scanner,
    options: MboxOptions,
    dialect: Dialect,
    numbers: Numbers,
    next: Option<Separator>,
    /// How many messages of the selection have been read.
    selected_count: usize,
    /// What was found on opening, until it is reported.
    damage: Vec<Problem>,
}

impl Mbox {
    pub(crate) fn open(source: Source, options: MboxOptions) -> io::Result<Self> {
        let mut scanner = Scanner::new(source);
        let (first, has_text_before) = Separator::first(&mut scanner)?;
        let mut mbox = Self {
            scanner,
            options,
            dialect: Dialect::Plain,
            numbers: Numbers::default(),
            next: first,
            selected_count: 0,
            damage: Vec::new(),
        };
        if has_text_before {
            let source = &mbox.scanner.source;
            let length = first.map_or(source.size, |first| first.start);
            let detail = format!("{length} bytes belong to no message, because no separator line precedes them");
            mbox.damage.push(Problem::loss(&source.path, detail).at(0));
        }
        if let Some(first) = first {
            mbox.read_folder_data(first)?;
        }
        Ok(mbox)
    }

    /// Takes dialect and numbers from the first message, and skips that message if it holds nothing else.
    fn read_folder_data(&mut self, first: Separator) -> io::Result<()> {
        let (header, _) = read_header(&mut self.scanner, &first)?;
        self.dialect = Dialect::detect(&first, &header, self.options.is_dovecot_tree);
        let has = |field| self.dialect.hides(field) && header.get(field).is_some();
        match header.numbers(self.dialect) {
            Some(numbers) => self.numbers = numbers,
            None if has(Field::Imap) || has(Field::ImapBase) => {
                let detail = "the folder's numbers are damaged; the messages get new UIDs";
                self.damage.push(Problem::note(&self.scanner.source.path, detail));
            }
            None => {}
        }
        if has(Field::Imap) {
            if !matches!(first.sender, Sender::Uw | Sender::Dovecot) {
                let detail = "the first message is skipped, because its X-IMAP field marks it as internal data";
                self.damage
                    .push(Problem::loss(&self.scanner.source.path, detail).at(first.start));
            }
            self.next = read_entry(&mut self.scanner, first, self.dialect)?.next;
        }
        Ok(())
    }

    /// Reads a whole Takeout file, and fails if its language is unknown. Returns `None` at once for any other dialect.
    pub(crate) fn takeout(mut self) -> io::Result<Option<Takeout>> {
        if self.dialect != Dialect::Takeout {
            return Ok(None);
        }
        // What a field means is known only at the end, so the messages are first grouped by its value.
        let mut groups = BTreeMap::<Vec<u8>, Label>::new();
        while let Some(entry) = self.entry()? {
            let value = entry.header.get(Field::GmailLabels).unwrap_or_default();
            let group = groups.entry(value.to_vec()).or_default();
            group.offsets.push(entry.separator.start);
            group.bytes += entry.end.saturating_sub(entry.separator.end);
        }
        let mut counts = BTreeMap::new();
        for (value, group) in &groups {
            for name in labels::names(value) {
                *counts.entry(name).or_default() += group.offsets.len();
            }
        }
        let vocabulary = self.options.vocabulary.for_labels(&counts)?;
        let mut folders = BTreeMap::<String, Label>::new();
        for (value, group) in &groups {
            for name in Labels::parse(value, &vocabulary).folders {
                let folder = folders.entry(name).or_default();
                folder.offsets.extend(&group.offsets);
                folder.bytes += group.bytes;
            }
        }
        folders.values_mut().for_each(|folder| folder.offsets.sort_unstable());
        Ok(Some(Takeout { vocabulary, folders }))
    }

    fn entry(&mut self) -> io::Result<Option<Entry>> {
        if let Some(selection) = &self.options.selection {
            let offset = selection.get(self.selected_count).copied();
            self.selected_count += 1;
            self.next = offset.map(|offset| self.separator_at(offset)).transpose()?;
        }
        let Some(separator) = self.next else { return Ok(None) };
        let entry = read_entry(&mut self.scanner, separator, self.dialect)?;
        self.next = entry.next;
        Ok(Some(entry))
    }

    fn separator_at(&mut self, offset: u64) -> io::Result<Separator> {
        self.scanner.position = offset;
        let line = self.scanner.line()?.ok_or_else(changed)?;
        let text = line.text.strip_prefix(BOM).unwrap_or(line.text);
        Separator::parse(text, line.start, line.end).ok_or_else(changed)
    }

    /// `None` for an expunged message.
    fn record(&self, entry: &Entry) -> Option<Record> {
        let (header, source) = (&entry.header, self.scanner.source.clone());
        let date_field = || date::from_field(header.get(Field::Date)?);
        let is_mboxrd = self.options.is_mboxrd;
        Some(Record {
            uid: header.get(Field::Uid).and_then(decimal).and_then(Uid::new),
            flags: header.flags(self.dialect, &self.options.vocabulary)?,
            date: entry.separator.date.or_else(date_field).unwrap_or(source.modified),
            uidl: header.uidl(self.dialect),
            extent: Extent {
                source,
                ranges: header.visible_ranges(self.dialect, entry.end),
                conversion: if is_mboxrd {
                    Conversion::Mboxrd
                } else {
                    Conversion::Crlf
                },
            },
        })
    }
}

impl Records for Mbox {
    fn numbers(&self) -> Numbers {
        self.numbers
    }

    fn step(&mut self, problems: &mut Problems) -> io::Result<Step> {
        problems.extend(self.damage.drain(..));
        Ok(match self.entry()? {
            Some(entry) => self.record(&entry).map_or(Step::Skipped, Step::Record),
            None => Step::End,
        })
    }
}
