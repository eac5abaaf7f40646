//! Tables as `mysql --batch` and PostgreSQL's `COPY` write them: with tabs, with backslash escapes, and without quoting.

use anyhow::bail;

use crate::sheet::Sheet;

/// Only a cell that is not set shows that a database wrote the text.
pub(super) fn has_escapes(text: &str) -> bool {
    text.split(['\t', '\n']).any(|cell| matches!(cell, "NULL" | "\\N"))
}

/// Of a CRLF in a value, `mysql` escapes only the line feed. The carriage return would end the row.
pub(super) fn without_bare_returns(bytes: &[u8]) -> Vec<u8> {
    let kept = (0..bytes.len()).filter(|index| !bytes[*index..].starts_with(b"\r\\n"));
    kept.map(|index| bytes[index]).collect()
}

pub(super) fn unescape(cell: &str) -> String {
    let unescape = |part: &str| part.replace("\\n", "\n").replace("\\r", "\r").replace("\\t", "\t");
    Vec::from_iter(cell.split("\\\\").map(unescape)).join("\\")
}

/// A value that begins with a quotation mark can swallow the rows below it, which may be those of other users.
pub(super) fn ensure_separate_rows(sheet: &Sheet) -> anyhow::Result<()> {
    let has_row = |cell: &String| cell.contains('\n') && cell.matches(['\t', '|']).count() + 1 >= sheet.headings.len();
    match sheet.rows.iter().find(|row| row.cells.iter().any(has_row)) {
        Some(row) => bail!("line {} has a quotation mark that is not closed", row.line),
        None => Ok(()),
    }
}
