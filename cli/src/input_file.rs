//! Reads a file of accounts, members or contacts, or standard input.

use std::fs::File;
use std::io::{Read, stdin};
use std::path::Path;

use anyhow::ensure;
use encoding_rs::Encoding;

use crate::limits::SHEET_BYTES_MAX;
use crate::{output, sheet};

pub(crate) fn read_text(path: &Path, encoding: Option<&'static Encoding>) -> anyhow::Result<String> {
    sheet::decode(&read_bytes(path)?, encoding)
}

/// The path `-` stands for standard input.
pub(crate) fn read_bytes(path: &Path) -> anyhow::Result<Vec<u8>> {
    let source: Box<dyn Read> = match path == Path::new("-") {
        true => Box::new(stdin()),
        false => Box::new(File::open(path)?),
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
