//! Parses birthdays, and finds the order of day and month that a table uses.

use std::collections::HashSet;

use crate::date::{self, DateOrder};
use crate::heading::{Column, Field};
use crate::sheet::Row;

/// Returns `1970-03-04`, or `--03-04` without a year.
pub(super) fn parse(text: &str, order: Option<DateOrder>) -> Result<String, &'static str> {
    let digits = text.replace('-', "");
    let is_compact = |length: usize| digits.len() == length && digits.bytes().all(|byte| byte.is_ascii_digit());
    if text.starts_with("--") && is_compact(4) {
        let day = format!("{}-{}", &digits[..2], &digits[2..]);
        return date::parse(&format!("2000-{day}"), None).map(|_| format!("--{day}"));
    }
    let day = if is_compact(8) && digits == text {
        date::parse(&[&text[..4], &text[4..6], &text[6..]].join("-"), None)
    } else {
        date::parse(text, order)
    };
    day.map(|day| day.to_string())
}

/// The order that all unambiguous birthdays of a table have. Without any, the day is first if the heading is not in English.
pub(super) fn order_in(columns: &[Column], rows: &[Row]) -> Option<DateOrder> {
    let index = columns.iter().position(|column| column.field == Field::Birthday)?;
    let order_of = |text: &String| {
        let day = date::parse(text, None).ok()?;
        let fits = |order| date::parse(text, Some(order)) == Ok(day);
        let is_day_first = fits(DateOrder::Dmy);
        (is_day_first != fits(DateOrder::Mdy)).then_some(is_day_first)
    };
    let orders = HashSet::<bool>::from_iter(rows.iter().filter_map(|row| order_of(row.cells.get(index)?)));
    let is_english = ["birth", "bday"].iter().any(|word| columns[index].key.contains(word));
    match (orders.contains(&true), orders.contains(&false)) {
        (true, true) => None,
        (false, false) if is_english => None,
        (_, false) => Some(DateOrder::Dmy),
        (false, true) => Some(DateOrder::Mdy),
    }
}
