//! Reads a file of accounts, members, contacts or events, or standard input.

use std::fs::File;
use std::io::{Read, stdin};
use std::path::Path;

use anyhow::{anyhow, ensure};
use encoding_rs::Encoding;
use user_files::sheet::{self, DecodeError};

use crate::limits::SHEET_BYTES_MAX;
use crate::output;

/// Parses the value of `--encoding`.
pub(crate) fn parse_encoding(name: &str) -> Result<&'static Encoding, &'static str> {
    Encoding::for_label_no_replacement(name.as_bytes()).ok_or("write it as in windows-1252, iso-8859-2 or macintosh")
}

/// Names `--encoding` where that option may help.
pub(crate) fn with_advice(error: DecodeError) -> anyhow::Error {
    match error {
        DecodeError::NotUnicode(_) => {
            anyhow!("{error} (for another encoding, add an option such as --encoding windows-1252)")
        }
        DecodeError::NotText(error) => error.into(),
        other => other.into(),
    }
}

pub(crate) fn read_text(path: &Path, encoding: Option<&'static Encoding>) -> anyhow::Result<String> {
    sheet::decode(&read_bytes(path)?, encoding).map_err(with_advice)
}

/// The path `-` stands for standard input.
pub(crate) fn read_bytes(path: &Path) -> anyhow::Result<Vec<u8>> {
    let source: Box<dyn Read> = if path == Path::new("-") {
        Box::new(stdin())
    } else {
        Box::new(File::open(path)?)
    };
    let mut bytes = Vec::new();
    source.take(SHEET_BYTES_MAX + 1).read_to_end(&mut bytes)?;
    ensure!(
        bytes.len() as u64 <= SHEET_BYTES_MAX,
        "it has more than {}; split it",
        output::bytes(SHEET_BYTES_MAX)
    );
    Ok(bytes)
}
