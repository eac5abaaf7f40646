//! Reads `.eml` files. Each is one message without flags or numbers, dated by its `Date` field or else by the file's time.

use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};

use mail_model::InternalDate;
use mail_model::limits::MESSAGE_BYTES_MAX;

use crate::content::Extent;
use crate::flags::StoredFlags;
use crate::problem::{Problem, Problems};
use crate::reader::{Numbers, Record, Records, Step};
use crate::scanner::Scanner;
use crate::source::Source;
use crate::text::{BOM, header_field};
use crate::tree::Tree;
use crate::{date, message_file};

pub(crate) struct EmlFiles {
    tree: Tree,
    paths: std::vec::IntoIter<PathBuf>,
}

impl EmlFiles {
    pub(crate) fn new(tree: Tree, directory: &Path, names: &[OsString]) -> Self {
        let paths: Vec<_> = names.iter().map(|name| directory.join(name)).collect();
        Self {
            tree,
            paths: paths.into_iter(),
        }
    }
}

impl Records for EmlFiles {
    fn numbers(&self) -> Numbers {
        Numbers::default()
    }

    fn step(&mut self, _: &mut Problems) -> io::Result<Step> {
        let Some(path) = self.paths.next() else {
            return Ok(Step::End);
        };
        let source = self.tree.open(&path);
        let text = source.and_then(|source| message_file::decode(source, MESSAGE_BYTES_MAX));
        Ok(match text.and_then(record) {
            Ok(record) => Step::Record(record),
            Err(error) => Step::Unreadable(None, Problem::loss(&path, error)),
        })
    }
}

pub(crate) fn record(source: Source) -> io::Result<Record> {
    let mut scanner = Scanner::new(source.clone());
    let start = match scanner.line()? {
        // Some programs save a message with its mbox separator.
        Some(line) if line.text.starts_with(b"From ") && date::in_separator(line.text).is_some() => line.end,
        Some(line) if line.text.starts_with(BOM) => BOM.len() as u64,
        _ => 0,
    };
    scanner.position = start;
    Ok(Record {
        uid: None,
        flags: StoredFlags::default(),
        date: date_field(&mut scanner)?.unwrap_or(source.modified),
        uidl: None,
        extent: Extent::rest_of_file(source, start),
    })
}

fn date_field(scanner: &mut Scanner) -> io::Result<Option<InternalDate>> {
    while let Some(line) = scanner.line()?.filter(|line| !line.text.is_empty()) {
        if let Some((name, value)) = header_field(line.text)
            && name.eq_ignore_ascii_case(b"Date")
        {
            return Ok(date::from_field(value));
        }
    }
    Ok(None)
}
