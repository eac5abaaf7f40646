//! Reads members from a table with headings: one of ours, one that somebody has made, or an export of Google Groups.

use anyhow::ensure;

use super::line::parse_address;
use super::values::{self, key};
use super::{Delivery, Entry, LeftOut};
use crate::heading::{self, Column, Field};
use crate::sheet::{Row, Sheet, unescape_formula};

/// The headings of a column, the preferred one first. `address` may be the postal address if there is another.
const ADDRESS: &str = "memberemail email emailaddress mail mailaddress usersubscriber address member";
const NAME: &str = "name fullname displayname realname membername nickname commentsubscriber";
const GIVEN_NAME: &str = "firstname";
const SURNAME: &str = "lastname";
/// In a table from elsewhere, `state` is part of the postal address.
const STATE: &str = "state";
const STATUS: &str = "status";
const DIGEST: &str = "digest";
const MODERATED: &str = "moderated";
const SUSPENDED: &str = "suspendsubscriber";
const MEMBERSHIP: &str = "groupstatus memberrole gruppenstatus statutdugroupe estadodelgrupo";
const ADDRESS_STATUS: &str = "emailstatus";
const PREFERENCE: &str = "emailpreference deliverysettings receptionsubscriber";
const POSTING: &str = "postingpermissions";
const GROUP: &str = "groupemail groupemail[required]";

/// The first columns of Google's export, in any language. The time of joining follows in six columns, and then its time zone.
const GOOGLE_HEADINGS: [&str; 6] = [
    "email",
    "nickname",
    "groupstatus",
    "emailstatus",
    "emailpreference",
    "postingpermissions",
];
const GOOGLE_COLUMNS: usize = GOOGLE_HEADINGS.len() + 7;

fn column(keys: &[String], names: &str) -> Option<usize> {
    names
        .split(' ')
        .find_map(|name| keys.iter().position(|key| key == name))
}

/// The key of each heading. That of a name or an address in another language is an English one.
fn keys_of(headings: &[String]) -> Vec<String> {
    let translated = |found: Column| {
        let own = [key(&found.heading)];
        let is_own = |names| column(&own, names).is_some();
        match found.field {
            _ if found.heading.starts_with('#') || is_own(ADDRESS) || is_own(GROUP) => own.concat(),
            Field::Email => "mailaddress".to_owned(),
            Field::FullName if !is_own(NAME) => "realname".to_owned(),
            Field::Name(0) => "lastname".to_owned(),
            Field::Name(1) => "firstname".to_owned(),
            _ => own.concat(),
        }
    };
    heading::columns(headings).into_iter().map(translated).collect()
}

/// `None` if the text has no headings.
pub(super) fn parse(text: &str) -> anyhow::Result<Option<Vec<(usize, Entry)>>> {
    let score = |cells: &[String]| {
        let keys = keys_of(cells);
        let others = [NAME, GIVEN_NAME, SURNAME, STATE, DIGEST, MODERATED, MEMBERSHIP];
        let known = others.iter().filter_map(|names| column(&keys, names)).count();
        match column(&keys, ADDRESS) {
            _ if cells.iter().any(|cell| cell.contains('@')) => 0,
            Some(_) => 2 + known,
            None => usize::from(cells.len() == GOOGLE_COLUMNS),
        }
    };
    let Some(Sheet { headings, rows }) = Sheet::parse(text, score)? else {
        return Ok(None);
    };
    let mut keys = keys_of(&headings);
    let is_english = column(&keys, PREFERENCE).is_some();
    if !is_english && keys.len() == GOOGLE_COLUMNS && rows.iter().any(has_google_form) {
        keys = Vec::from(GOOGLE_HEADINGS.map(str::to_owned));
    }
    if column(&keys, ADDRESS).is_none() {
        return Ok(None);
    }
    if let Some(index) = column(&keys, GROUP) {
        let mut groups = rows.iter().filter_map(|row| row.cells.get(index));
        let first = groups.next();
        ensure!(
            groups.all(|group| Some(group) == first),
            "it has the members of several groups; keep the rows of one"
        );
    }
    Ok(Some(rows.iter().map(|row| (row.line, parse_row(&keys, row))).collect()))
}

fn has_google_form(row: &Row) -> bool {
    let time = row.cells.get(GOOGLE_HEADINGS.len()..GOOGLE_COLUMNS - 1);
    time.is_some_and(|time| time[0].len() == 4 && time.iter().all(|cell| cell.parse::<u16>().is_ok()))
        && row.cells[0].contains('@')
}

fn parse_row(keys: &[String], row: &Row) -> Entry {
    if let Some(defect) = row.defect {
        return Err(LeftOut::Invalid(defect.to_owned()));
    }
    let cell = |names: &str| {
        let cell = column(keys, names).and_then(|index| row.cells.get(index));
        cell.map(|cell| unescape_formula(cell)).unwrap_or_default()
    };
    let flag = |name: &str| match cell(name).to_lowercase().as_str() {
        "yes" | "y" | "true" | "1" | "x" | "ja" | "wahr" | "oui" | "vrai" => Ok(true),
        "no" | "n" | "false" | "0" | "" | "nein" | "falsch" | "non" | "faux" | "null" | "\\n" => Ok(false),
        other => Err(LeftOut::Invalid(format!("{name} is {other:?}, not yes or no"))),
    };
    let mut member = parse_address(&cell(ADDRESS))?;
    let names = [cell(NAME), format!("{} {}", cell(GIVEN_NAME), cell(SURNAME))];
    if let Some(name) = names.iter().map(|name| name.trim()).find(|name| !name.is_empty()) {
        member.name = name.to_owned();
    }
    values::apply_membership(&mut member, &cell(MEMBERSHIP))?;
    member.is_digest = flag(DIGEST)?;
    member.is_moderated = flag(MODERATED)? || !values::may_post(&cell(POSTING));
    values::apply_preference(&mut member, &cell(PREFERENCE))?;
    if flag(SUSPENDED)? {
        member.delivery = Delivery::Paused;
    }
    for names in [STATE, STATUS] {
        values::apply_any_status(&mut member, &cell(names))?;
    }
    // Other programs have a column of this name with other words.
    if column(keys, MEMBERSHIP).is_some() {
        values::apply_address_status(&mut member, &cell(ADDRESS_STATUS))?;
    } else {
        values::apply_any_status(&mut member, &cell(ADDRESS_STATUS))?;
    }
    Ok(member)
}
