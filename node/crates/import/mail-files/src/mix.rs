//! Reads UW's MIX format: a directory with `.mixmeta` (numbers and keywords), `.mixindex` (where each message is), `.mixstatus`
//! (flags), and data files.
//!
//! Only the index says which messages exist, because data files keep expunged ones. Each entry of the index is checked against
//! the line that precedes the message in the data file.

use std::collections::HashMap;
use std::io;
use std::path::Path;

use mail_model::{InternalDate, Uid, UidValidity};

use crate::content::Extent;
use crate::convert::Conversion;
use crate::date;
use crate::flags::StoredFlags;
use crate::limits::SEPARATOR_BYTES_MAX;
use crate::problem::{Problem, Problems};
use crate::reader::{Numbers, Record, Records, Step, UidlFormat};
use crate::scanner::{Scanner, for_each_line};
use crate::source::Source;
use crate::text::{hex, words};
use crate::tree::{Tree, total_size};

pub(crate) const META: &str = ".mixmeta";
pub(crate) const INDEX: &str = ".mixindex";
pub(crate) const STATUS: &str = ".mixstatus";

/// Opens a file of the folder by its name.
pub(crate) type OpenFile = Box<dyn Fn(&str) -> io::Result<Source> + Send>;

pub(crate) fn is_data_file(name: &[u8]) -> bool {
    let number = name.strip_prefix(b".mix");
    number.is_some_and(|number| number.is_empty() || hex(number).is_some())
}

/// Adds up the sizes of the data files.
pub(crate) fn estimate_bytes(tree: &Tree, path: &Path) -> u64 {
    let mut names = tree.list(path).unwrap_or_default();
    names.retain(|name| is_data_file(name.as_encoded_bytes()));
    total_size(path, &names)
}

/// A line of the index: `:uid:date:size:file:position:length of the record line:`.
struct Entry {
    uid: Uid,
    date: InternalDate,
    size: u32,
    file: u32,
    position: u32,
    line_length: u32,
}

impl Entry {
    fn parse(line: &[u8]) -> Option<Self> {
        let [b"", uid, date, size, file, position, line_length, _, ..] = fields(line)[..] else {
            return None;
        };
        Some(Self {
            uid: Uid::new(hex(uid)?)?,
            date: date::from_mix(date)?,
            size: hex(size)?,
            file: hex(file)?,
            position: hex(position)?,
            line_length: hex(line_length)?,
        })
    }

    fn file_name(&self) -> String {
        match self.file {
            0 => ".mix".to_owned(),
            number => format!(".mix{number:08x}"),
        }
    }

    /// Whether `line` is the `:msg:uid:date:size:` of this entry.
    fn matches(&self, line: &[u8]) -> bool {
        matches!(fields(line)[..], [b"", b"msg", uid, _, size, ..]
            if hex(uid) == Some(self.uid.get()) && hex(size) == Some(self.size))
    }
}

fn fields(line: &[u8]) -> Vec<&[u8]> {
    line.split(|byte| *byte == b':').collect()
}

/// Whether a line is the sequence number that starts a file, or the padding that an interrupted rewrite leaves.
fn has_no_entry(line: &[u8]) -> bool {
    line.strip_prefix(b"S").and_then(hex).is_some() || line.iter().all(|byte| *byte == 0)
}

pub(crate) struct Mix {
    open: OpenFile,
    index: Scanner,
    numbers: Numbers,
    keywords: Vec<Vec<u8>>,
    /// Flag bits and keyword bits by UID.
    status: HashMap<u32, (u32, u32)>,
    /// The data file that was used last, with its number.
    data: Option<(u32, Source)>,
}

impl Mix {
    pub(crate) fn open(path: &Path, open: OpenFile, problems: &mut Problems) -> io::Result<Self> {
        let index = open(INDEX).map_err(|error| io::Error::other(format!("open {INDEX}: {error}")))?;
        let mut mix = Self {
            open,
            index: Scanner::new(index),
            numbers: Numbers::default(),
            keywords: Vec::new(),
            status: HashMap::new(),
            data: None,
        };
        if let Err(error) = mix.read_meta() {
            let detail = format!("{error}; the messages get new UIDs");
            problems.push_back(Problem::note(&path.join(META), detail));
        }
        if let Err(error) = mix.read_status() {
            problems.push_back(Problem::note(&path.join(STATUS), format!("{error}; flags are missing")));
        }
        Ok(mix)
    }

    fn read_meta(&mut self) -> io::Result<()> {
        let (mut validity, mut last_uid) = (None, None);
        for_each_line((self.open)(META)?, |line| match line.text {
            [b'V', digits @ ..] => validity = hex(digits).and_then(UidValidity::new),
            [b'L', digits @ ..] => last_uid = hex(digits),
            [b'K', names @ ..] => self.keywords = words(names).map(<[u8]>::to_vec).collect(),
            _ => {}
        })?;
        let (validity, last_uid) = validity.zip(last_uid).ok_or_else(damaged)?;
        self.numbers = Numbers {
            validity: Some(validity),
            last_uid,
            uidl_format: Some(UidlFormat::Uw),
        };
        Ok(())
    }

    /// Keeps the lines that are intact, even if it fails.
    fn read_status(&mut self) -> io::Result<()> {
        let parse = |line: &[u8]| match fields(line)[..] {
            [b"", uid, keyword_bits, flag_bits, _, ..] => Some((hex(uid)?, (hex(flag_bits)?, hex(keyword_bits)?))),
            _ => None,
        };
        let mut is_damaged = false;
        for_each_line((self.open)(STATUS)?, |line| {
            let entry = parse(line.text);
            is_damaged |= entry.is_none() && !has_no_entry(line.text);
            self.status.extend(entry);
        })?;
        if is_damaged { Err(damaged()) } else { Ok(()) }
    }

    fn record(&mut self, entry: &Entry) -> io::Result<Record> {
        let source = match self.data.take() {
            Some((number, source)) if number == entry.file => source,
            _ => (self.open)(&entry.file_name())?,
        };
        self.data = Some((entry.file, source.clone()));
        let line = source.read(
            entry.position.into(),
            SEPARATOR_BYTES_MAX.min(entry.line_length as usize),
        )?;
        if !entry.matches(&line) {
            return Err(io::Error::other("it is not where the index says"));
        }
        let start = u64::from(entry.position) + u64::from(entry.line_length);
        let end = start + u64::from(entry.size);
        if end > source.size {
            return Err(io::Error::other("the file ends within the message"));
        }
        let (flag_bits, keyword_bits) = self.status.get(&entry.uid.get()).copied().unwrap_or_default();
        Ok(Record {
            uid: Some(entry.uid),
            flags: StoredFlags::from_uw(flag_bits, keyword_bits, &self.keywords),
            date: entry.date,
            uidl: None,
            extent: Extent::contiguous(source, start..end, Conversion::Verbatim),
        })
    }
}

fn damaged() -> io::Error {
    io::Error::other("the file is damaged")
}

impl Records for Mix {
    fn numbers(&self) -> Numbers {
        self.numbers
    }

    fn step(&mut self, problems: &mut Problems) -> io::Result<Step> {
        let path = self.index.source.path.clone();
        let Some(line) = self.index.line()? else {
            return Ok(Step::End);
        };
        let offset = line.start;
        let Some(entry) = Entry::parse(line.text) else {
            if !has_no_entry(line.text) {
                problems.push_back(Problem::loss(&path, "a line of the index is damaged").at(offset));
            }
            return Ok(Step::Skipped);
        };
        Ok(self.record(&entry).map(Step::Record).unwrap_or_else(|error| {
            let detail = format!("read UID {} from {}: {error}", entry.uid, entry.file_name());
            // An entry that the data file does not confirm must not affect the UIDs of the others.
            problems.push_back(Problem::loss(&path, detail).at(offset));
            Step::Skipped
        }))
    }
}
