//! The text that messages are made of: the documentation of Linux and an English dictionary, from Debian's packages. It has about
//! 65 MB and 335,000 distinct words, and a little Chinese, Japanese and Korean.

use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

use anyhow::{Context, ensure};
use flate2::read::GzDecoder;
use memchr::memchr;
use rand::RngExt;
use rand::rngs::SmallRng;

use crate::limits::TEXT_LINE_BYTES_MAX;

const DOCUMENTATION: &str = "/usr/share/doc/linux-doc-6.1/Documentation";
const DICTIONARY: &str = "/usr/share/dictd/gcide.dict.dz";
/// The dictionary has this line after most paragraphs.
const SOURCE_NOTE: &str = "[1913 Webster]";

/// Lines that end in CRLF and may stand in a message as they are.
#[derive(Default)]
pub(super) struct Text(String);

impl Text {
    /// # Errors
    /// When a package is not installed.
    pub(super) fn read() -> anyhow::Result<Self> {
        let mut files = Vec::new();
        if Path::new(DOCUMENTATION).is_dir() {
            find_documents(Path::new(DOCUMENTATION), &mut files)?;
        }
        ensure!(
            !files.is_empty() && Path::new(DICTIONARY).is_file(),
            "the mail is made of {DOCUMENTATION} and {DICTIONARY}: install linux-doc-6.1 and dict-gcide with .ci/packages bench"
        );
        files.sort();
        files.push(PathBuf::from(DICTIONARY));
        let mut text = Self::default();
        for path in files {
            let mut octets = Vec::new();
            let read = File::open(&path).and_then(|file| GzDecoder::new(file).read_to_end(&mut octets));
            read.with_context(|| format!("read {}", path.display()))?;
            text.add(&String::from_utf8_lossy(&octets));
        }
        Ok(text)
    }

    pub(super) fn add(&mut self, document: &str) {
        for line in document.lines().map(str::trim_end) {
            let has_control = line.bytes().any(|octet| octet.is_ascii_control() && octet != b'\t');
            if !has_control && line.len() <= TEXT_LINE_BYTES_MAX && line.trim_start() != SOURCE_NOTE {
                self.0.push_str(line);
                self.0.push_str("\r\n");
            }
        }
    }

    /// Returns consecutive lines from a random place: slightly more than `bytes`, or fewer at the end of the text.
    pub(super) fn excerpt(&self, mut rng: SmallRng, bytes: usize) -> &str {
        let start = self.next_line(rng.random_range(0..self.0.len()));
        &self.0[start..self.next_line(start + bytes)]
    }

    /// Returns the start of the first line after `position`.
    fn next_line(&self, position: usize) -> usize {
        let rest = self.0.as_bytes().get(position..).unwrap_or_default();
        memchr(b'\n', rest).map_or(self.0.len(), |offset| position + offset + 1)
    }
}

/// Adds the compressed prose files below `dir` to `files`.
fn find_documents(dir: &Path, files: &mut Vec<PathBuf>) -> anyhow::Result<()> {
    for entry in fs::read_dir(dir).with_context(|| format!("list {}", dir.display()))? {
        let entry = entry?;
        let (kind, name) = (entry.file_type()?, entry.file_name().to_string_lossy().into_owned());
        if kind.is_dir() {
            find_documents(&entry.path(), files)?;
        } else if kind.is_file() && (name.ends_with(".rst.gz") || name.ends_with(".txt.gz")) {
            files.push(entry.path());
        }
    }
    Ok(())
}
