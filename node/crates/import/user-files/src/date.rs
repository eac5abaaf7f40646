//! Parses a calendar day as people and spreadsheet programs write it.
//!
//! Invariant: a date that could mean two days is refused, unless the order of day and month is given.

use cluster_config::text::{is_dash, trimmed};
use jiff::civil::Date;
use mail_message::fold_ignoring_accents;

const FORMAT_HINT: &str = "is not a date; write it as in 2026-03-31";
/// In English, German, French, Spanish, Italian, Dutch and Portuguese, without accents.
const MONTHS: [&str; 12] = [
    "january januar janner janvier enero gennaio januari janeiro",
    "february februar fevrier febrero febbraio februari fevereiro",
    "march marz mrz mars marzo maart mrt marco",
    "april avril abril aprile",
    "may mai mayo maggio mei maio",
    "june juni juin junio giugno junho",
    "july juli juillet julio luglio julho",
    "august aout agosto augustus",
    "september septembre septiembre settembre setembro",
    "october oktober octobre octubre ottobre outubro",
    "november novembre noviembre novembro",
    "december dezember decembre diciembre dicembre dezembro",
];

/// The order in a date such as 03/04/2026.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DateOrder {
    /// Day, month, year
    Dmy,
    /// Month, day, year
    Mdy,
}

/// Parses a day.
///
/// # Errors
/// When the text is not exactly one day. The error is a predicate, such as "is not a date".
pub fn parse(text: &str, order: Option<DateOrder>) -> Result<Date, &'static str> {
    let text = fold_ignoring_accents(trimmed(text));
    let midnights = [
        "t00:00:00z",
        "t00:00:00",
        " 00:00:00",
        " 00:00",
        " 0:00",
        " 12:00:00 am",
    ];
    let text = midnights
        .iter()
        .find_map(|time| text.strip_suffix(time))
        .unwrap_or(&text);
    let is_separator = |letter: char| is_dash(letter) || letter.is_whitespace() || matches!(letter, '/' | '.' | ',');
    let parts: Vec<&str> = (text.split(is_separator))
        .filter(|part| !matches!(*part, "" | "de"))
        .map(|part| if part == "1er" { "1" } else { part })
        .collect();
    let (year, month, day) = match parts[..] {
        [year, month, day] if is_year(year) => (year, month, day),
        [_, _, year] if !is_year(year) => return Err("is not a date with a four-digit year, such as 2026-03-31"),
        [month, day, year] if month_by_name(month).is_some() => (year, month, day),
        [day, month, year] if month_by_name(month).is_some() => (year, month, day),
        [first, second, year] => match order.map_or_else(|| infer_order(text, first, second), Ok)? {
            DateOrder::Dmy => (year, second, first),
            DateOrder::Mdy => (year, first, second),
        },
        _ => return Err(FORMAT_HINT),
    };
    let month = month_by_name(month).or_else(|| month.parse().ok());
    let date = || Date::new(year.parse().ok()?, month?, day.parse().ok()?).ok();
    date().ok_or(FORMAT_HINT)
}

fn is_year(part: &str) -> bool {
    part.len() == 4 && part.bytes().all(|byte| byte.is_ascii_digit())
}

/// Takes a name, or a beginning of at least three letters that fits only one month.
fn month_by_name(name: &str) -> Option<i8> {
    let fits = |names: &str| name.len() >= 3 && names.split(' ').any(|month| month.starts_with(name));
    let mut months = (1..).zip(MONTHS).filter(|(_, names)| fits(names));
    let (number, _) = months.next()?;
    months.next().is_none().then_some(number)
}

fn infer_order(text: &str, first: &str, second: &str) -> Result<DateOrder, &'static str> {
    let [Ok(first), Ok(second)] = [first, second].map(str::parse::<u8>) else {
        return Err(FORMAT_HINT);
    };
    // Countries that write dots put the day first.
    if text.contains('.') || first > 12 || first == second {
        Ok(DateOrder::Dmy)
    } else if second > 12 {
        Ok(DateOrder::Mdy)
    } else {
        Err("could have the day or the month first; write it as in 2026-03-31")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usual_spellings_give_the_same_day() {
        for text in [
            "2026-03-31",
            "2026/3/31",
            "31.03.2026",
            "31/3/2026",
            "03/31/2026",
            "31-Mar-2026",
            "March 31, 2026",
            "31. März 2026",
            "31 de marzo de 2026",
            "31-mrt-2026",
            "2026-03-31 00:00:00",
            "2026\u{2013}03\u{2013}31",
        ] {
            assert_eq!(parse(text, None), Ok(jiff::civil::date(2026, 3, 31)), "{text}");
        }
    }

    #[test]
    fn ambiguous_and_impossible_dates_are_refused() {
        for text in [
            "03/04/2026",
            "31.03.26",
            "46112",
            "2026-02-30",
            "2026-03-31 14:00",
            "soon",
            "1 jui 2026",
        ] {
            assert!(parse(text, None).is_err(), "{text}");
        }
        let month = |order| parse("03/04/2026", Some(order)).unwrap().month();
        assert_eq!([DateOrder::Dmy, DateOrder::Mdy].map(month), [4, 3]);
        assert!(parse("03/31/2026", Some(DateOrder::Dmy)).is_err());
    }
}
