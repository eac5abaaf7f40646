//! Reads UW's MBX format: a header of fixed size, then for each message a record line and its text.
//!
//! A record line is `date,size;KKKKKKKKFFFF-UUUUUUUU`, with keyword bits, flag bits and UID in hex. The size is believed if another
//! record or the end of the file follows the text. Otherwise the reader searches for the next record line.

use std::io;

use mail_model::{InternalDate, Uid, UidValidity};

use crate::content::Extent;
use crate::convert::Conversion;
use crate::date;
use crate::flags::StoredFlags;
use crate::limits::SEPARATOR_BYTES_MAX;
use crate::problem::{Problem, Problems};
use crate::reader::{Numbers, Record, Records, Step, UidlFormat};
use crate::scanner::Scanner;
use crate::source::Source;
use crate::text::{decimal, hex, split_once};

const MAGIC: &[u8] = b"*mbx*\r\n";
const FIRST_RECORD: usize = 2048;
const KEYWORD_SLOTS: usize = 30;
/// The flag bit of a message that is expunged, but still in the file.
const EXPUNGED: u32 = 0x8000;

/// Whether a file that starts with `head` is MBX, possibly with a damaged header.
pub(crate) fn is_mbx(head: &[u8]) -> bool {
    head.starts_with(MAGIC) || head.get(FIRST_RECORD..).and_then(RecordLine::parse).is_some()
}

struct RecordLine {
    /// With the line end.
    length: u64,
    date: InternalDate,
    size: u64,
    keyword_bits: u32,
    flag_bits: u32,
    uid: u32,
}

impl RecordLine {
    /// Parses the line at the start of `bytes`.
    fn parse(bytes: &[u8]) -> Option<Self> {
        let (line, _) = split_once(bytes, b'\n')?;
        let (date, rest) = split_once(line.trim_ascii_end(), b',')?;
        let (size, rest) = split_once(rest, b';')?;
        let (bits, uid) = split_once(rest, b'-')?;
        let (keyword_bits, flag_bits) = bits.split_at_checked(8)?;
        Some(Self {
            length: line.len() as u64 + 1,
            date: date::from_mbx(date)?,
            size: decimal::<u32>(size)?.into(),
            keyword_bits: hex(keyword_bits)?,
            flag_bits: hex(flag_bits)?,
            uid: hex(uid)?,
        })
    }
}

pub(crate) struct Mbx {
    scanner: Scanner,
    numbers: Numbers,
    keywords: Vec<Vec<u8>>,
}

impl Mbx {
    pub(crate) fn open(source: Source, problems: &mut Problems) -> io::Result<Self> {
        let header = source.read(0, FIRST_RECORD)?;
        let mut lines = header.split(|byte| *byte == b'\n').map(<[u8]>::trim_ascii_end);
        let numbers = lines.nth(1).and_then(parse_numbers);
        if header.len() < FIRST_RECORD {
            problems.push_back(Problem::loss(&source.path, "the file ends within its header"));
        } else if numbers.is_none() {
            let detail = "the header is damaged; the messages get new UIDs";
            problems.push_back(Problem::note(&source.path, detail));
        }
        let keywords = lines.take(KEYWORD_SLOTS).map(<[u8]>::to_vec).collect();
        let mut scanner = Scanner::new(source);
        scanner.position = FIRST_RECORD as u64;
        Ok(Self {
            scanner,
            numbers: numbers.unwrap_or_default(),
            keywords,
        })
    }

    fn record_line_at(&self, offset: u64) -> io::Result<Option<RecordLine>> {
        Ok(RecordLine::parse(
            &self.scanner.source.read(offset, SEPARATOR_BYTES_MAX)?,
        ))
    }

    /// The offset of the first record line from `start` on, or the end of the file.
    fn find_record(&mut self, start: u64) -> io::Result<u64> {
        self.scanner.position = start;
        while let Some(line) = self.scanner.line()? {
            // A message need not end with a line end, so its last line can continue with the record line.
            let comma = memchr::memrchr(b',', line.text);
            let date_start = comma.and_then(|comma| comma.checked_sub("dd-Mmm-yyyy hh:mm:ss +zzzz".len()));
            let offset = line.start + date_start.unwrap_or(0) as u64;
            if comma.is_some() && self.record_line_at(offset)?.is_some() {
                return Ok(offset);
            }
        }
        Ok(self.scanner.source.size)
    }

    /// Where the text ends that starts at `start` and should have `size` bytes.
    fn end_of_text(&mut self, start: u64, size: u64, problems: &mut Problems) -> io::Result<u64> {
        let stated_end = start + size;
        if stated_end == self.scanner.source.size || self.record_line_at(stated_end)?.is_some() {
            return Ok(stated_end);
        }
        let end = self.find_record(start)?.min(stated_end);
        if end < stated_end {
            let detail = format!("the message has only {} of its {size} bytes", end - start);
            problems.push_back(Problem::loss(&self.scanner.source.path, detail).at(start));
        }
        Ok(end)
    }
}

fn parse_numbers(line: &[u8]) -> Option<Numbers> {
    let (validity, last_uid) = line.split_at_checked(8)?;
    Some(Numbers {
        validity: UidValidity::new(hex(validity)?),
        last_uid: hex(last_uid)?,
        uidl_format: Some(UidlFormat::Uw),
    })
}

impl Records for Mbx {
    fn numbers(&self) -> Numbers {
        self.numbers
    }

    fn step(&mut self, problems: &mut Problems) -> io::Result<Step> {
        let (source, offset) = (self.scanner.source.clone(), self.scanner.position);
        if offset >= source.size {
            return Ok(Step::End);
        }
        let Some(line) = self.record_line_at(offset)? else {
            self.scanner.position = self.find_record(offset)?;
            let detail = format!("{} bytes belong to no readable record", self.scanner.position - offset);
            problems.push_back(Problem::loss(&source.path, detail).at(offset));
            return Ok(Step::Skipped);
        };
        let start = offset + line.length;
        let end = self.end_of_text(start, line.size, problems)?;
        self.scanner.position = end;
        if line.flag_bits & EXPUNGED != 0 {
            return Ok(Step::Skipped);
        }
        Ok(Step::Record(Record {
            uid: Uid::new(line.uid),
            flags: StoredFlags::from_uw(line.flag_bits, line.keyword_bits, &self.keywords),
            date: line.date,
            uidl: None,
            extent: Extent::contiguous(source, start..end, Conversion::Verbatim),
        }))
    }
}
