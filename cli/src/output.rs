//! Output of results: tables on a terminal, tab-separated lines in a pipe, JSON on request.
//!
//! Invariants
//! - A pipe gets one record per line and no header, regardless of the terminal width.
//! - Cells and JSON contain text from users and remote senders. Both escape terminal control characters.
//! - Colors only repeat what the text says. `--color`, `NO_COLOR` and the terminal decide whether they are used.

use std::borrow::Cow;
use std::io::{self, IsTerminal, Write};

use anstream::{AutoStream, ColorChoice};
use anstyle::{AnsiColor, Style};
use comfy_table::{Attribute, Color, ColumnConstraint, ContentArrangement, Table, presets};
pub(crate) use inspect::amounts::{bytes, duration, time};
use serde::Serialize;

use crate::limits::{TERMINAL_WIDTH_DEFAULT, WRAPPED_COLUMN_WIDTH_MIN};

/// The severity of a text, which selects its color.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Tone {
    /// Neutral.
    #[default]
    Plain,
    /// Healthy or successful.
    Good,
    /// Needs attention.
    Warning,
    /// Something is wrong.
    Bad,
    /// Less important than the surrounding text.
    Faint,
}

/// One field of a row.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Cell {
    pub(crate) text: String,
    tone: Tone,
}

impl<T: Into<String>> From<T> for Cell {
    fn from(text: T) -> Self {
        Tone::Plain.cell(text)
    }
}

impl Cell {
    /// The cell's text, with colors if standard output uses colors.
    pub(crate) fn painted(&self) -> Cow<'_, str> {
        self.tone.paint(&self.text)
    }
}

impl Tone {
    /// A field in this tone.
    pub(crate) fn cell(self, text: impl Into<String>) -> Cell {
        let text = escaped(&text.into());
        Cell { text, tone: self }
    }

    /// Returns the text in this tone's color, if standard output uses colors.
    pub(crate) fn paint(self, text: &str) -> Cow<'_, str> {
        match self.style().filter(|_| has_colors()) {
            Some(style) => format!("{style}{text}{style:#}").into(),
            None => text.into(),
        }
    }

    fn style(self) -> Option<Style> {
        let color = |color: AnsiColor| Some(color.on_default());
        match self {
            Self::Plain => None,
            Self::Good => color(AnsiColor::Green),
            Self::Warning => color(AnsiColor::Yellow),
            Self::Bad => color(AnsiColor::Red),
            Self::Faint => Some(Style::new().dimmed()),
        }
    }
}

/// Text that is safe to show on a terminal: an escape character, for example, becomes `\u{1b}`.
pub(crate) fn escaped(text: &str) -> String {
    escape_with(text, |character| character.escape_unicode().to_string())
}

/// Escapes control characters other than tab and line feed, and bidirectional formatting characters.
fn escape_with(text: &str, escape: impl Fn(char) -> String) -> String {
    let mut safe = String::with_capacity(text.len());
    for character in text.chars() {
        let is_bidi_control = matches!(character, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        if is_bidi_control || character.is_control() && !matches!(character, '\t' | '\n') {
            safe.push_str(&escape(character));
        } else {
            safe.push(character);
        }
    }
    safe
}

/// A list of records.
pub(crate) struct Rows<'a> {
    /// The record kind: the first column in a pipe, for commands that show several kinds.
    pub(crate) kind: Option<&'a str>,
    /// The column headings, shown only on a terminal.
    pub(crate) header: &'a [&'a str],
    /// The records.
    pub(crate) rows: &'a [Vec<Cell>],
    /// The text shown on a terminal when there are no rows.
    pub(crate) empty_text: &'a str,
}

/// Shows rows.
///
/// # Errors
/// When writing to standard output fails.
pub(crate) fn rows(list: &Rows<'_>) -> io::Result<()> {
    let mut out = io::BufWriter::new(io::stdout().lock());
    match (is_terminal(), list.rows.is_empty()) {
        (true, true) => writeln!(out, "{}", list.empty_text)?,
        (true, false) => writeln!(out, "{}", table(list.header, list.rows, width(), has_colors()))?,
        (false, _) => {
            for row in list.rows {
                writeln!(out, "{}", format_record_line(list.kind, row))?;
            }
        }
    }
    out.flush()
}

/// Formats one record as a line. Replaces tabs and newlines in fields, which would look like separators.
fn format_record_line(kind: Option<&str>, row: &[Cell]) -> String {
    let fields = kind.map(Cow::from).into_iter().chain(row.iter().map(|cell| {
        let text = cell.text.replace(['\t', '\n'], " ");
        Cow::from(cell.tone.paint(&text).into_owned())
    }));
    fields.collect::<Vec<_>>().join("\t")
}

/// Formats rows as a table of at most `width` columns. If the table is too wide, wraps the widest column. If too little space
/// remains for that column, prints one line per field.
#[must_use]
pub(crate) fn table(header: &[&str], rows: &[Vec<Cell>], width: u16, colored: bool) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    let head = header.iter().map(|text| painted(text, Tone::Faint, colored));
    table.set_header(head.collect::<Vec<_>>());
    for row in rows {
        table.add_row(row.iter().map(|cell| painted(&cell.text, cell.tone, colored)));
    }
    for column in table.column_iter_mut() {
        column.set_padding((0, 2));
        column.set_constraint(ColumnConstraint::ContentWidth);
    }
    if colored {
        table.enforce_styling();
    }
    let columns: Vec<u16> = table.column_max_content_widths();
    let natural_width: usize = columns.iter().map(|column| usize::from(*column) + 2).sum();
    let Some((widest_index, widest_width)) = columns.iter().enumerate().max_by_key(|(_, column)| **column) else {
        return String::new();
    };
    let other_columns_width = natural_width - usize::from(*widest_width) - 2;
    if natural_width > usize::from(width) + 2 {
        if other_columns_width + usize::from(WRAPPED_COLUMN_WIDTH_MIN) > usize::from(width) {
            return format_as_records(header, rows, colored);
        }
        if let Some(column) = table.column_mut(widest_index) {
            column.remove_constraint();
        }
        table
            .set_content_arrangement(ContentArrangement::Dynamic)
            .set_width(width);
    }
    table.trim_fmt()
}

fn painted(text: &str, tone: Tone, colored: bool) -> comfy_table::Cell {
    let cell = comfy_table::Cell::new(text);
    match tone {
        _ if !colored => cell,
        Tone::Plain => cell,
        Tone::Good => cell.fg(Color::DarkGreen),
        Tone::Warning => cell.fg(Color::DarkYellow),
        Tone::Bad => cell.fg(Color::DarkRed),
        Tone::Faint => cell.add_attribute(Attribute::Dim),
    }
}

/// One line per non-empty field, with an empty line between records.
fn format_as_records(header: &[&str], rows: &[Vec<Cell>], colored: bool) -> String {
    let name_width = header.iter().map(|name| name.len()).max().unwrap_or(0);
    let record = |row: &Vec<Cell>| {
        let fields = header.iter().zip(row).filter(|(_, cell)| !cell.text.is_empty());
        let lines = fields.map(|(name, cell)| {
            let text = match cell.tone.style().filter(|_| colored) {
                Some(style) => format!("{style}{}{style:#}", cell.text),
                None => cell.text.clone(),
            };
            format!("{name:name_width$}  {text}")
        });
        lines.collect::<Vec<_>>().join("\n")
    };
    rows.iter().map(record).collect::<Vec<_>>().join("\n\n")
}

/// Whether standard output is a terminal.
#[must_use]
pub(crate) fn is_terminal() -> bool {
    io::stdout().is_terminal()
}

fn has_colors() -> bool {
    AutoStream::choice(&io::stdout()) != ColorChoice::Never
}

/// Applies `--color`.
pub(crate) fn set_colors(choice: clap::ColorChoice) {
    let choice = match choice {
        clap::ColorChoice::Auto => ColorChoice::Auto,
        clap::ColorChoice::Always => ColorChoice::Always,
        clap::ColorChoice::Never => ColorChoice::Never,
    };
    choice.write_global();
}

/// How many rows a line takes on a terminal that is `width` columns wide.
#[must_use]
pub(crate) fn terminal_rows(line: &str, width: u16) -> usize {
    let columns = anstream::adapter::strip_str(line).to_string().chars().count();
    columns.div_ceil(usize::from(width)).max(1)
}

/// The width of the terminal, in columns.
#[must_use]
pub(crate) fn width() -> u16 {
    Table::new()
        .width()
        .filter(|width| *width > 0)
        .unwrap_or(TERMINAL_WIDTH_DEFAULT)
}

/// Prints an empty line between two lists, on a terminal only.
///
/// # Errors
/// When writing to standard output fails.
pub(crate) fn gap() -> io::Result<()> {
    if is_terminal() { line("") } else { Ok(()) }
}

/// Shows a value as JSON.
///
/// # Errors
/// When writing to standard output fails.
pub(crate) fn json<T: Serialize + ?Sized>(value: &T) -> anyhow::Result<()> {
    json_text(&serde_json::to_string_pretty(value)?)
}

/// The part of [`json`] that need not be compiled for each type.
fn json_text(text: &str) -> anyhow::Result<()> {
    // JSON has escaped all other control characters of ASCII.
    if text.is_ascii() && !text.contains('\u{7f}') {
        return Ok(line(text)?);
    }
    // The characters that need escaping occur only inside JSON strings, where the escape is equivalent.
    line(&escape_with(text, |character| {
        format!("\\u{:04x}", u32::from(character))
    }))?;
    Ok(())
}

/// Prints one line and flushes.
///
/// # Errors
/// When writing to standard output fails.
pub(crate) fn line(text: &str) -> io::Result<()> {
    let mut out = io::stdout().lock();
    writeln!(out, "{text}")?;
    out.flush()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample() -> Vec<Vec<Cell>> {
        let long = "it does not answer on its port for administrators, which is 21090";
        vec![
            vec!["n1".into(), Tone::Good.cell("up"), "".into()],
            vec!["n2".into(), Tone::Bad.cell("down"), long.into()],
        ]
    }

    fn longest_line(text: &str) -> usize {
        text.lines().map(str::len).max().unwrap_or(0)
    }

    #[test]
    fn table_wraps_to_terminal_width_without_losing_text() {
        for width in [200, 79, 60, 45, 40] {
            let table = table(&["NODE", "STATE", "NOTE"], &sample(), width, false);
            assert!(longest_line(&table) <= usize::from(width), "{width}:\n{table}");
            let words: Vec<&str> = table.split_whitespace().collect();
            for word in ["NODE", "n2", "down", "administrators,", "21090"] {
                assert!(words.contains(&word), "{width}: {word} is missing in\n{table}");
            }
        }
    }

    #[test]
    fn too_wide_table_falls_back_to_one_line_per_field() {
        let formatted = table(&["NODE", "STATE", "NOTE"], &sample(), 20, false);
        let lines: Vec<&str> = formatted.lines().collect();
        assert_eq!(lines[..4], ["NODE   n1", "STATE  up", "", "NODE   n2"], "{formatted}");
    }

    #[test]
    fn colors_do_not_change_the_text() {
        let plain = table(&["NODE", "STATE", "NOTE"], &sample(), 120, false);
        let colored = table(&["NODE", "STATE", "NOTE"], &sample(), 120, true);
        assert!(!plain.contains('\x1b') && colored.contains("\x1b["));
        let stripped = anstream::adapter::strip_str(&colored).to_string();
        let squeezed = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(squeezed(&stripped), squeezed(&plain));
    }

    #[test]
    fn terminal_rows_counts_wrapping_and_ignores_colors() {
        let rows = ["", "a", "12345678", "123456789", "\x1b[31m12345678\x1b[0m"].map(|line| terminal_rows(line, 8));
        assert_eq!(rows, [1, 1, 1, 2, 1]);
    }

    #[test]
    fn a_record_stays_on_one_line_of_a_pipe() {
        let row = ["a".into(), "two\nlines\tand a tab".into()];
        assert_eq!(format_record_line(None, &row), "a\ttwo lines and a tab");
        assert_eq!(format_record_line(Some("node"), &row[..1]), "node\ta");
    }

    #[test]
    fn bytes_are_shown_in_the_largest_unit_that_fits() {
        let formatted = [0, 1_023, 1_536, 5 << 30, u64::MAX].map(bytes);
        assert_eq!(formatted, ["0 B", "1023 B", "1.5 KiB", "5.0 GiB", "16777215.9 TiB"]);
    }

    #[test]
    fn times_are_shown_in_utc() {
        assert_eq!(time(0), "1970-01-01 00:00:00");
        assert_eq!(time(u64::MAX), format!("{} ms", u64::MAX));
    }
}
