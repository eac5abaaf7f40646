//! Reads and writes tables as CSV or TSV, the way spreadsheet programs and people save them.
//!
//! Invariants
//! - The separator is the one that yields the most known headings. The encoding is never guessed.
//! - No row with an address is dropped silently, and a row whose cells may be shifted is marked.
//! - An error names the line and never quotes a cell, which may be a password.
//! - A written cell never becomes a formula, and [`unescape_formula`] restores it.

use std::io::Write;

use anyhow::{Context, bail};
use cluster_config::text::{self, trimmed};
use encoding_rs::Encoding;
use mail_model::Address;

use crate::limits::SHEET_TITLE_ROWS_MAX;

const SEPARATORS: [u8; 4] = *b",;\t|";

/// A table with headings.
#[derive(Debug, PartialEq, Eq)]
pub struct Sheet {
    /// The heading of each column.
    pub headings: Vec<String>,
    /// The rows below the headings.
    pub rows: Vec<Row>,
}

/// What the cells of a table hold.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Cells {
    Accounts,
    FreeText,
}

/// One row of a [`Sheet`].
#[derive(Debug, PartialEq, Eq)]
pub struct Row {
    /// The line of the file on which the row begins.
    pub line: usize,
    /// The cells, without blanks at their ends. Empty cells at the end of the row are omitted.
    pub cells: Vec<String>,
    /// Why the cells may not be what the author meant.
    pub defect: Option<&'static str>,
    /// The number of cells, including empty ones.
    width: usize,
}

/// Why a file cannot be decoded.
#[derive(Debug, thiserror::Error)]
pub enum DecodeError {
    /// It is an XLSX, ODS or XLS file.
    #[error("it is a spreadsheet program's own format; save it as CSV")]
    Workbook,
    /// No encoding was given, and it is not plain text in UTF-8 or UTF-16.
    #[error(transparent)]
    NotUnicode(std::io::Error),
    /// It has bytes that the given encoding lacks.
    #[error("it is not text in the encoding {}", .0.name())]
    WrongEncoding(&'static Encoding),
    /// It is in the given encoding, but is not plain text.
    #[error(transparent)]
    NotText(std::io::Error),
}

/// Decodes a file. `encoding` is used unless the file has a byte-order mark.
///
/// # Errors
/// When the file is not text in that encoding, or without one in UTF-8 or UTF-16.
pub fn decode(bytes: &[u8], encoding: Option<&'static Encoding>) -> Result<String, DecodeError> {
    if bytes.starts_with(b"PK\x03\x04") || bytes.starts_with(b"\xd0\xcf\x11\xe0") {
        return Err(DecodeError::Workbook);
    }
    let Some(encoding) = encoding else {
        return text::decode(bytes).map_err(DecodeError::NotUnicode);
    };
    match encoding.decode(bytes) {
        (_, used, true) => Err(DecodeError::WrongEncoding(used)),
        (decoded, ..) => text::decode(decoded.as_bytes()).map_err(DecodeError::NotText),
    }
}

impl Sheet {
    /// Parses text with line feeds as line ends. `score` counts the known headings of a row, and is 0 if it cannot be the row of
    /// headings. Rows above that row are a title. Returns `None` if there is no such row.
    ///
    /// # Errors
    /// When a quotation mark is not closed, or an address is above the headings.
    pub fn parse(text: &str, score: impl Fn(&[String]) -> usize) -> anyhow::Result<Option<Self>> {
        Self::parse_cells(text, score, Cells::Accounts)
    }

    /// Like [`Self::parse`], for cells that may have any text: no row is a comment, and a cell may have lines that look like rows.
    ///
    /// # Errors
    /// As for [`Self::parse`].
    pub fn parse_free_text(text: &str, score: impl Fn(&[String]) -> usize) -> anyhow::Result<Option<Self>> {
        Self::parse_cells(text, score, Cells::FreeText)
    }

    fn parse_cells(text: &str, score: impl Fn(&[String]) -> usize, cells: Cells) -> anyhow::Result<Option<Self>> {
        let candidates = SEPARATORS.into_iter().flat_map(|separator| {
            let first_rows = rows(text, separator).take(SHEET_TITLE_ROWS_MAX).enumerate();
            first_rows.map(move |(index, row)| (separator, index, row))
        });
        let scored = candidates.map(|(separator, index, row)| (score(&row.cells), separator, index, row));
        // `min_by_key` returns the first of equals.
        let best = scored.min_by_key(|(score, ..)| std::cmp::Reverse(*score));
        let Some((1.., separator, index, heading_row)) = best else {
            return Ok(None);
        };
        let mut rows: Vec<Row> = rows(text, separator).collect();
        if cells == Cells::FreeText {
            ensure_closed_quotes(text, separator)?;
        } else if let Some(row) = rows
            .iter()
            .find(|row| row.has_swallowed_rows(separator, heading_row.width))
        {
            bail!("line {} has a quotation mark that is not closed", row.line);
        }
        let is_address = |cell: &String| !cell.contains(char::is_whitespace) && Address::new(cell).is_ok();
        if let Some(row) = rows.drain(..=index).find(|row| row.cells.iter().any(is_address)) {
            bail!(
                "line {} has an address, but the headings are on line {}",
                row.line,
                heading_row.line
            );
        }
        let has_hash = |row: &Row| cells == Cells::Accounts && row.cells[0].starts_with('#');
        let is_comment = |row: &Row| has_hash(row) && !row.cells.iter().any(|cell| cell.contains('@'));
        rows.retain(|row| row.cells != heading_row.cells && !is_comment(row));
        for row in &mut rows {
            if has_hash(row) {
                row.defect = Some("it begins with #; remove the line, or the #");
            } else if row.width > heading_row.width || row.cells.len() > heading_row.cells.len() {
                let defect = "it has more cells than there are headings; put quotation marks around a cell that contains the separator";
                row.defect.get_or_insert(defect);
            }
        }
        let headings = heading_row.cells;
        Ok(Some(Self { headings, rows }))
    }
}

impl Row {
    /// After a stray quotation mark, the CSV reader takes all rows up to the next one as part of the cell.
    fn has_swallowed_rows(&self, separator: u8, width: usize) -> bool {
        let is_row = |line: &str| {
            let cells: Vec<_> = line.split(char::from(separator)).collect();
            line.contains('@') && (cells.len() >= width || cells[1..].iter().any(|cell| !cell.is_empty()))
        };
        self.cells.iter().any(|cell| cell.lines().skip(1).any(is_row))
    }
}

/// Parses a table that has a known separator and no headings.
///
/// # Errors
/// When a quotation mark is not closed.
pub fn parse_without_headings(text: &str, separator: u8) -> anyhow::Result<Vec<Row>> {
    ensure_closed_quotes(text, separator)?;
    Ok(rows(text, separator).collect())
}

/// A quoted cell of several lines has to end at a separator or a line end. Otherwise its first quotation mark is a stray one.
fn ensure_closed_quotes(text: &str, separator: u8) -> anyhow::Result<()> {
    let is_boundary = |byte: u8| byte == separator || byte == b'\n';
    let (mut bytes, mut line, mut is_cell_start) = (text.bytes().peekable(), 1, true);
    let mut opening_line = None;
    while let Some(byte) = bytes.next() {
        line += usize::from(byte == b'\n');
        match opening_line {
            None if byte == b'"' && is_cell_start => opening_line = Some(line),
            Some(first) if byte == b'"' && bytes.next_if_eq(&b'"').is_none() => {
                while bytes.next_if_eq(&b' ').is_some() {}
                if first != line && bytes.peek().is_some_and(|next| !is_boundary(*next)) {
                    break;
                }
                opening_line = None;
            }
            _ => {}
        }
        is_cell_start = is_boundary(byte);
    }
    match opening_line {
        Some(line) => bail!("line {line} has a quotation mark that is not closed"),
        None => Ok(()),
    }
}

/// The rows that have any text.
fn rows(text: &str, separator: u8) -> impl Iterator<Item = Row> {
    let mut builder = csv::ReaderBuilder::new();
    builder.delimiter(separator).has_headers(false).flexible(true);
    // Reading valid UTF-8 from memory with rows of any length cannot fail.
    let records = builder
        .from_reader(text.as_bytes())
        .into_records()
        .map_while(Result::ok);
    records.filter_map(move |record| {
        let mut cells: Vec<String> = record.iter().map(|cell| trimmed(cell).to_owned()).collect();
        cells.truncate(cells.iter().rposition(|cell| !cell.is_empty())? + 1);
        // A record's position is before the empty lines that precede it.
        let position = record.position()?;
        let rest = &text.as_bytes()[usize::try_from(position.byte()).ok()?..];
        let empty_lines = rest.iter().take_while(|byte| **byte == b'\n').count();
        let line = usize::try_from(position.line()).ok()? + empty_lines;
        let is_misquoted = |cell: &str| cell.starts_with(' ') && cell.trim_start().starts_with('"');
        let defect = record
            .iter()
            .any(is_misquoted)
            .then_some("it has a blank before a quoted cell; remove the blank");
        let width = record.len();
        Some(Row {
            line,
            cells,
            defect,
            width,
        })
    })
}

/// Writes rows with CRLF as line end, and protects their cells with [`escape_formula`].
///
/// # Errors
/// When writing fails.
pub fn write(output: impl Write, separator: u8, rows: impl IntoIterator<Item = Vec<String>>) -> anyhow::Result<()> {
    let mut builder = csv::WriterBuilder::new();
    let mut writer = builder
        .delimiter(separator)
        .terminator(csv::Terminator::CRLF)
        .from_writer(output);
    for row in rows {
        writer
            .write_record(row.iter().map(|cell| escape_formula(cell)))
            .map_err(into_io_error)?;
    }
    writer.flush().context("write the table")
}

/// Unwraps the error, so that a closed pipe is recognized.
fn into_io_error(error: csv::Error) -> std::io::Error {
    match error.into_kind() {
        csv::ErrorKind::Io(error) => error,
        other => std::io::Error::other(format!("{other:?}")),
    }
}

/// The parts of a cell that a spreadsheet program may take as cells or rows, if it expects another separator.
fn parts(cell: &str) -> impl Iterator<Item = &str> {
    cell.split_inclusive([',', ';', '\t', '|', '\r', '\n'])
}

fn is_formula(part: &str) -> bool {
    part.trim_start_matches(['\'', '"', ' '])
        .starts_with(['=', '+', '-', '@'])
}

/// Puts an apostrophe before text that a spreadsheet program would evaluate.
fn escape_formula(cell: &str) -> String {
    parts(cell)
        .flat_map(|part| [if is_formula(part) { "'" } else { "" }, part])
        .collect()
}

/// Removes the apostrophes that [`write`] has added.
#[must_use]
pub fn unescape_formula(cell: &str) -> String {
    parts(cell)
        .map(|part| part.strip_prefix('\'').filter(|rest| is_formula(rest)).unwrap_or(part))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> anyhow::Result<Vec<(usize, String)>> {
        let score = |cells: &[String]| {
            cells
                .iter()
                .filter(|cell| ["mail", "name"].contains(&cell.as_str()))
                .count()
        };
        let sheet = Sheet::parse(text, score)?.context("no headings")?;
        Ok(sheet
            .rows
            .into_iter()
            .map(|row| (row.line, row.cells.join("/")))
            .collect())
    }

    #[test]
    fn separators_titles_and_empty_rows_give_the_same_cells_with_their_lines() {
        for (text, line) in [
            ("mail,name\na@x,\"Noether, Ida\"", 2),
            ("sep=;\nmail;name;;\n;;\n\n\n a@x ;Noether, Ida;\n", 6),
            (
                "People of 2026, by name\n\nmail\tname\n# staff\nmail\tname\na@x\tNoether, Ida\n\n",
                6,
            ),
        ] {
            assert_eq!(parse(text).unwrap(), [(line, "a@x/Noether, Ida".to_owned())], "{text}");
        }
    }

    #[test]
    fn unclosed_quotation_mark_does_not_swallow_rows() {
        for swallowed in ["b@x,Bob", "b@x,,"] {
            let error = parse(&format!("mail,name,notes\na@x,Ann,\"see\n{swallowed}\n")).unwrap_err();
            assert_eq!(error.to_string(), "line 2 has a quotation mark that is not closed");
        }
        assert_eq!(
            parse("mail,notes\na@x,\"two\nlines\"\nb@x").unwrap()[1],
            (4, "b@x".to_owned())
        );
    }

    #[test]
    fn headings_that_were_sorted_among_the_rows_are_an_error() {
        let error = parse("ann@a.org,Ann\nmail,name\nzoe@a.org,Zoe").unwrap_err();
        assert_eq!(
            error.to_string(),
            "line 1 has an address, but the headings are on line 2"
        );
    }

    #[test]
    fn legacy_encoding_must_be_named() {
        let error = decode(b"name\r\nJ\xfcrgen", None).unwrap_err();
        assert!(
            matches!(error, DecodeError::NotUnicode(_)) && error.to_string().contains("line 2"),
            "{error}"
        );
        assert_eq!(
            decode(b"J\xfcrgen\r\n", Some(encoding_rs::WINDOWS_1252)).unwrap(),
            "Jürgen\n"
        );
        assert!(
            decode(b"PK\x03\x04", None)
                .unwrap_err()
                .to_string()
                .contains("save it as CSV")
        );
    }

    #[test]
    fn no_written_cell_is_a_formula_and_every_cell_comes_back() {
        assert_eq!(escape_formula("=1+1;@x, a-b"), "'=1+1;'@x, a-b");
        assert_eq!(escape_formula("a\n=1\r=2"), "a\n'=1\r'=2");
        let letters = ["", "a", "=", "'", ";", " "];
        for number in 0..letters.len().pow(5) {
            let cell: String = (0..5)
                .map(|place| letters[number / letters.len().pow(place) % letters.len()])
                .collect();
            let escaped = escape_formula(&cell);
            assert!(
                escaped.split(';').all(|part| !part.trim_start().starts_with('=')),
                "{cell}"
            );
            assert_eq!(unescape_formula(&escaped), cell);
        }
    }
}
