//! Reads contacts from CSV or TSV, and from SquirrelMail's books, which have no headings.

use std::collections::HashMap;

use super::budget::Budget;
use super::contact::to_entry;
use super::error::ReadError;
use super::{ContactFile, Entry, ReadOptions, birthday, dump};
use crate::heading::{self, Column, Field};
use crate::sheet::{self, Row, Sheet};

const SQUIRRELMAIL_HEADINGS: [&str; 5] = ["nickname", "first name", "last name", "email", "note"];

/// Counts the known headings of a row. One alone counts only if it is that of the addresses.
fn score(cells: &[String]) -> usize {
    if cells.iter().any(|cell| cell.contains('@')) {
        return 0;
    }
    let fields = cells.iter().map(|cell| Column::new(cell).field);
    match Vec::from_iter(fields.filter(|field| *field != Field::Other))[..] {
        [field] if field != Field::Email => 0,
        ref fields => fields.len(),
    }
}

/// Returns `None` if the text is neither.
pub(super) fn read(text: &str, options: ReadOptions, budget: &Budget) -> Result<Option<ContactFile>, ReadError> {
    if let Some(sheet) = Sheet::parse_free_text(text, score)? {
        return read_sheet(&sheet, dump::has_escapes(text), options, budget).map(Some);
    }
    let first_line = text.lines().find(|line| !line.trim().is_empty()).unwrap_or_default();
    if first_line.matches('|').count() < SQUIRRELMAIL_HEADINGS.len() - 2 {
        return Ok(None);
    }
    let rows = sheet::parse_without_headings(text, b'|')?;
    let has_address = |index: usize| {
        rows.iter()
            .any(|row| row.cells.get(index).is_some_and(|cell| cell.contains('@')))
    };
    // IMP's table of all users has its addresses in the second column, and `psql` separates columns by the same character.
    if has_address(1) && !has_address(3) {
        return Ok(None);
    }
    let columns = SQUIRRELMAIL_HEADINGS.map(Column::new);
    let entry = |mut row: Row| -> Result<Entry, ReadError> {
        // Old versions do not quote a note that contains the separator.
        let note = row.cells.split_off(row.cells.len().min(columns.len() - 1)).join("|");
        let cells = Vec::from_iter(columns.iter().zip(row.cells.into_iter().chain([note])));
        budget.charge_card(&cells)?;
        Ok(to_entry(row.line, &cells, None))
    };
    Ok(Some(ContactFile {
        source: "SquirrelMail",
        entries: rows.into_iter().map(entry).collect::<Result<_, _>>()?,
    }))
}

/// Whether a row is a line of dashes, or the fence around pasted text.
fn is_ruling(row: &Row) -> bool {
    row.cells
        .iter()
        .all(|cell| cell.bytes().all(|byte| b"-+=`~".contains(&byte)))
}

/// Returns the source and the columns. Some headings mean different things in different programs.
fn columns_of(sheet: &Sheet) -> (&'static str, Vec<Column>) {
    let mut columns = heading::columns(&sheet.headings);
    let source = source_of(&columns);
    let has_job_title = columns.iter().any(|column| column.field == Field::JobTitle);
    for column in &mut columns {
        column.field = match column.field {
            Field::Title if has_job_title || source == "Outlook" => Field::Name(3),
            Field::Address if source == "IMP" => Field::Email,
            // Outlook in Italian.
            Field::Office if column.key == "ufficio" && source == "Outlook" => Field::Phone("WORK"),
            field => field,
        };
    }
    (source, columns)
}

/// The program that writes these columns.
fn source_of(columns: &[Column]) -> &'static str {
    let has = |keys: &str| {
        columns
            .iter()
            .any(|column| keys.split(' ').any(|key| key == column.key))
    };
    let has_field = |field| columns.iter().any(|column| column.field == field);
    let signs = [
        ("CSV", "vcarduid"),
        ("Turba", "objectid objectemail cellphone freebusyurl"),
        ("Google", "emailvalue phonevalue groupmembership phoneticlastname"),
        ("Thunderbird", "primaryemail primareemailadresse"),
        ("Outlook", "businessphone businessstreet telefongeschaftlich abitazione"),
    ];
    match signs.into_iter().find(|(_, keys)| has(keys)) {
        Some((source, _)) => source,
        None if has_field(Field::EmailDisplayName) => "Outlook",
        None if has("address") && has("fullname") && !has_field(Field::Email) => "IMP",
        None => "CSV",
    }
}

fn read_sheet(
    sheet: &Sheet,
    has_escapes: bool,
    options: ReadOptions,
    budget: &Budget,
) -> Result<ContactFile, ReadError> {
    // Each row is filled up to the number of headings.
    budget.charge(sheet.rows.len().saturating_mul(2 * sheet.headings.len()))?;
    let (source, columns) = columns_of(sheet);
    let date_order = options.date_order.or_else(|| birthday::order_in(&columns, &sheet.rows));
    let is_from_database = columns
        .iter()
        .any(|column| matches!(column.field, Field::Owner | Field::RowKey));
    if is_from_database {
        dump::ensure_separate_rows(sheet)?;
    }
    let cell = |row: &Row, index: usize| match row.cells.get(index).map_or("", String::as_str) {
        "NULL" | "\\N" if is_from_database => String::new(),
        text if is_from_database && has_escapes => dump::unescape(text),
        text => sheet::unescape_formula(text),
    };
    let cell_of = |row: &Row, field: Field| {
        columns
            .iter()
            .position(|column| column.field == field)
            .map(|index| cell(row, index))
    };
    let key_of = |row: &Row, key: &str| (cell_of(row, Field::Owner), key.to_owned());
    let keyed = sheet
        .rows
        .iter()
        .filter_map(|row| Some((key_of(row, &cell_of(row, Field::RowKey)?), cell_of(row, Field::Email)?)));
    let (addresses, member) = (HashMap::<_, _>::from_iter(keyed), Column::new("member"));
    let entry = |row: &Row| -> Result<Entry, ReadError> {
        let mut cells = Vec::from_iter(
            columns
                .iter()
                .enumerate()
                .map(|(index, column)| (column, cell(row, index))),
        );
        cells.retain(|(column, value)| column.field != Field::Members || !value.starts_with("a:"));
        // Turba keeps the keys of a list's members as a PHP array: a:1:{i:0;s:3:"key";}
        for key in cell_of(row, Field::Members)
            .unwrap_or_default()
            .split('"')
            .skip(1)
            .step_by(2)
        {
            let row_key = key_of(row, key);
            let address = addresses.get(&row_key).filter(|address| !address.is_empty());
            let address = address.map_or(key, String::as_str);
            budget.charge(address.len() + row_key.0.map_or(0, |owner| owner.len()) + columns.len())?;
            cells.push((&member, address.to_owned()));
        }
        budget.charge_card(&cells)?;
        let mut entry = to_entry(row.line, &cells, date_order);
        if let Some(defect) = row.defect {
            (entry.card, entry.remarks) = (Err(defect.to_owned()), Vec::new());
        }
        Ok(entry)
    };
    Ok(ContactFile {
        source,
        entries: sheet
            .rows
            .iter()
            .filter(|row| !is_ruling(row))
            .map(entry)
            .collect::<Result<_, _>>()?,
    })
}
