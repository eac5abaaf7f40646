//! Turns a table into the accounts to import, and finds the errors that need no cluster. No I/O.
//!
//! Invariant: an empty cell leaves its value unchanged. An error never quotes a password.

use std::collections::HashMap;

use admin_api::{Forwarding, ImportRow, Password, QuotaSetting};
use anyhow::Context;
use mail_model::{Address, SASL_TEXT_BYTES_MAX};
use user_files::date::{self, DateOrder};
use user_files::sheet::{Row, Sheet, unescape_formula};

use super::headings::{NO_HEADINGS, count_known_headings};
use super::layout::{Layout, Skipped};
use super::posix::PosixReader;
use super::teams::{Member, TeamEntry};
use super::{LineError, counted_note};
use crate::command::account::columns::Column;
use crate::command::size::{QuotaSize, Size};

/// What the reading of a file depends on.
#[derive(Default)]
pub(super) struct ReadOptions<'a> {
    pub(super) date_order: Option<DateOrder>,
    /// Those in which the cluster has accounts.
    pub(super) domains: &'a [String],
    pub(super) now_ms: u64,
    /// Whether POSIX attributes and SSH keys are left out.
    pub(super) ignores_posix: bool,
}

/// The accounts of a file.
#[derive(Debug, Default)]
pub(super) struct Table {
    pub(super) entries: Vec<Entry>,
    pub(super) errors: Vec<LineError>,
    /// The headings of the columns that are not imported.
    pub(super) ignored_headings: Vec<String>,
    /// Whether its passwords in clear text come from an old server, so that nobody can correct them in the file.
    pub(super) has_old_passwords: bool,
    /// What does not carry over.
    pub(super) notes: Vec<String>,
    /// A team may occur several times.
    pub(super) teams: Vec<TeamEntry>,
    pub(super) posix: PosixReader,
    /// The line on which each address, uid, uid number and UUID occurs.
    claimed: HashMap<String, usize>,
}

/// One account, and where it is in the file.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub(super) line: usize,
    pub(super) row: ImportRow,
}

impl Table {
    pub(super) fn new(options: &ReadOptions<'_>) -> Self {
        Self {
            posix: PosixReader::new(options.ignores_posix),
            ..Self::default()
        }
    }

    pub(super) fn parse(text: &str, options: &ReadOptions<'_>) -> anyhow::Result<Self> {
        let sheet = Sheet::parse(text, count_known_headings)?.context(NO_HEADINGS)?;
        let (layout, mut table, mut skipped) = (Layout::new(&sheet)?, Self::new(options), Skipped::default());
        for mut row in sheet.rows {
            let account = match layout.convert(&mut row, options, &mut skipped) {
                Ok(true) => parse_row(&layout.columns, &row, options.date_order).map(|mut account| {
                    account.settings.posix = table.posix.read_row(&layout.columns, &row);
                    account
                }),
                Ok(false) => continue,
                Err(error) => Err(error),
            };
            if let Ok(account) = &account {
                table.teams.extend(teams_of(&layout.columns, &row, &account.address));
            }
            table.add(row.line, account);
        }
        table.ignored_headings = layout.ignored_headings;
        table.notes = skipped.counted().iter().filter_map(counted_note).collect();
        table.errors.extend(table.forwarding_loops());
        Ok(table)
    }

    pub(super) fn add(&mut self, line: usize, row: Result<ImportRow, String>) {
        match row.and_then(|row| self.claim_identifiers(line, row)) {
            Ok(row) => self.entries.push(Entry { line, row }),
            Err(error) => self.errors.push(LineError { line, error }),
        }
    }

    /// Finds the rows whose forwarding leads into a loop, by repeatedly removing rows that forward to no remaining row.
    fn forwarding_loops(&self) -> Vec<LineError> {
        let (mut targets_left, mut sources) = (HashMap::<usize, usize>::new(), HashMap::<usize, Vec<usize>>::new());
        for Entry { line, row } in &self.entries {
            let targets = row.forwarding.iter().flat_map(|forwarding| &forwarding.targets);
            for target_line in targets.filter_map(|target| self.claimed.get(&address_key(target))) {
                *targets_left.entry(*line).or_default() += 1;
                sources.entry(*target_line).or_default().push(*line);
            }
        }
        let mut removable = Vec::from_iter(sources.keys().copied().filter(|line| !targets_left.contains_key(line)));
        while let Some(line) = removable.pop() {
            for source in sources.remove(&line).unwrap_or_default() {
                let left = targets_left.entry(source).or_default();
                *left -= 1;
                removable.extend((*left == 0).then_some(source));
            }
        }
        let error = "its forwarding leads to a loop; to keep the mail in the account too, use the column \"keep copy\"";
        let in_loops = targets_left.into_iter().filter(|(_, left)| *left > 0);
        in_loops
            .map(|(line, _)| LineError {
                line,
                error: error.to_owned(),
            })
            .collect()
    }

    /// Whether some row has this address, as its first or as an alias.
    pub(super) fn has_address(&self, address: &str) -> bool {
        self.claimed.contains_key(&address_key(address))
    }

    /// Rejects a row with an address, a uid or a UUID that an earlier row has.
    fn claim_identifiers(&mut self, line: usize, row: ImportRow) -> Result<ImportRow, String> {
        let addresses = [&row.address]
            .into_iter()
            .chain(&row.aliases)
            .map(|address| address_key(address));
        let uid = row
            .settings
            .uid
            .iter()
            .map(|uid| format!("the uid {}", uid.to_ascii_lowercase()));
        let uuid = row
            .settings
            .uuid
            .iter()
            .map(|uuid| format!("the UUID {}", uuid.to_ascii_lowercase().replace('-', "")));
        for key in addresses.chain(uid).chain(uuid) {
            let first_line = *self.claimed.entry(key.clone()).or_insert(line);
            if first_line != line {
                return Err(format!("{key} is also on line {first_line}"));
            }
        }
        Ok(row)
    }
}

pub(super) fn address_key(text: &str) -> String {
    Address::new(text).map_or_else(|_| text.to_owned(), |address| address.to_string())
}

fn parse_row(columns: &[Option<Column>], row: &Row, date_order: Option<DateOrder>) -> Result<ImportRow, String> {
    let (mut account, mut keeps_copy) = (ImportRow::default(), None);
    for (column, raw) in columns.iter().zip(&row.cells).filter(|(_, cell)| !cell.is_empty()) {
        let (cell, settings) = (unescape_formula(raw), &mut account.settings);
        match column.unwrap_or(Column::Informational) {
            Column::Address => account.address = parse_address("address", &cell)?,
            Column::Name => settings.name = Some(cell),
            Column::GivenName => settings.given_name = Some(cell),
            Column::Surname => settings.surname = Some(cell),
            Column::Uid => settings.uid = Some(cell),
            Column::Uuid => settings.uuid = Some(cell),
            Column::Phone => settings.phone = Some(cell),
            Column::Room => settings.room = Some(cell),
            Column::Department => settings.department = Some(cell),
            Column::Hidden => settings.is_hidden = Some(parse_flag("hidden", &cell)?),
            Column::Password => account.password = Some(parse_password(raw)?),
            Column::PasswordHash => account.password_hash = Some(Password(raw.clone())),
            Column::Quota(unit) => account.quota = Some(parse_quota(&cell, unit)?),
            Column::Aliases => account.aliases.extend(parse_addresses("alias", &cell)?),
            Column::ForwardTo => {
                let (targets, keeps_copy) = (parse_addresses("forwarding target", &cell)?, None);
                account.forwarding = Some(Forwarding { targets, keeps_copy });
            }
            Column::KeepCopy => keeps_copy = Some(parse_flag("keep copy", &cell)?),
            Column::EndDate => settings.end_date = Some(parse_end_date(&cell, date_order)?),
            Column::Locked => settings.is_locked = Some(parse_flag("locked", &cell)?),
            Column::Disabled => account.is_disabled = Some(parse_flag("disabled", &cell)?),
            Column::Teams | Column::Posix(_) | Column::Informational => {}
        }
    }
    if let Some(forwarding) = &mut account.forwarding {
        forwarding.keeps_copy = keeps_copy;
    }
    if account.password.is_some() && account.password_hash.is_some() {
        return Err("it has both a password and a password hash".to_owned());
    }
    if account.address.is_empty() {
        Err("it has no address".to_owned())
    } else {
        Ok(account)
    }
}

fn teams_of(columns: &[Option<Column>], row: &Row, address: &str) -> Vec<TeamEntry> {
    let cell = columns
        .iter()
        .zip(&row.cells)
        .find(|(column, _)| **column == Some(Column::Teams));
    let cell = cell.map(|(_, cell)| unescape_formula(cell)).unwrap_or_default();
    let names = cell.split([',', ';', '|', '\n']).map(str::trim);
    let team = |name: &str| TeamEntry {
        line: row.line,
        name: name.to_owned(),
        members: vec![Member::Address(address_key(address))],
        ..TeamEntry::default()
    };
    names
        .filter(|name| !name.is_empty() && !is_none(name))
        .map(team)
        .collect()
}

fn is_none(cell: &str) -> bool {
    ["none", "never", "unlimited"]
        .iter()
        .any(|word| cell.eq_ignore_ascii_case(word))
}

/// Also accepts `Ann <ann@example.org>` and `mailto:ann@example.org`.
pub(super) fn parse_address(what: &str, cell: &str) -> Result<String, String> {
    let in_brackets = cell.strip_suffix('>').and_then(|rest| rest.rsplit_once('<'));
    let text = in_brackets.map_or(cell, |(_, address)| address);
    let text = text.strip_prefix("mailto:").unwrap_or(text);
    match Address::new(text) {
        Ok(_) => Ok(text.to_owned()),
        Err(error) => Err(format!("the {what} is not valid: {error}")),
    }
}

fn parse_addresses(what: &str, cell: &str) -> Result<Vec<String>, String> {
    let parts = cell.split(|letter: char| letter.is_whitespace() || matches!(letter, ',' | ';' | '|'));
    let parts = parts.filter(|part| !part.is_empty() && !is_none(cell));
    parts.map(|part| parse_address(what, part)).collect()
}

pub(super) fn parse_password(cell: &str) -> Result<Password, String> {
    let is_number = |text: &str| {
        !text.is_empty()
            && text
                .chars()
                .all(|letter| letter.is_ascii_digit() || ".,".contains(letter))
    };
    let is_scientific = cell
        .split_once("E+")
        .is_some_and(|(number, exponent)| is_number(number) && is_number(exponent));
    let is_hash = [
        "$2a$",
        "$2b$",
        "$2y$",
        "$1$",
        "$5$",
        "$6$",
        "$y$",
        "$argon2",
        "{SSHA",
        "{SHA",
        "{CRYPT}",
        "{BLF-CRYPT}",
        "{ARGON2",
        "{CRAM-MD5}",
        "{SCRAM-SHA-",
        "{MD5",
        "{SMD5}",
        "{PBKDF2",
    ];
    let problem = if is_scientific || ["#NAME?", "#VALUE!", "Err:501", "Err:509"].contains(&cell) {
        "was changed by a spreadsheet program; format the column as text, and enter it again"
    } else if is_hash.iter().any(|prefix| cell.starts_with(prefix)) {
        "is a hash; put it in a column \"password hash\""
    } else if cell.contains(char::is_control) {
        "contains a line break or a control character"
    } else if cell.len() > SASL_TEXT_BYTES_MAX {
        "is too long"
    } else {
        return Ok(Password(cell.to_owned()));
    };
    Err(format!("the password {problem}"))
}

fn parse_quota(cell: &str, unit: Option<&str>) -> Result<QuotaSetting, String> {
    let text = match (cell.ends_with(|last: char| last.is_ascii_digit()), unit) {
        _ if is_none(cell) => "none".to_owned(),
        (true, Some(unit)) => format!("{cell}{unit}"),
        (true, None) => {
            return Err(
                "the quota has no unit; write it as in 500M, 5G or none, or name the column \"quota (MB)\"".to_owned(),
            );
        }
        (false, _) => cell.to_owned(),
    };
    let size: QuotaSize = text.parse().map_err(|hint| format!("the quota is not valid; {hint}"))?;
    let bytes = size.0.map(Size::bytes);
    Ok(QuotaSetting { bytes })
}

pub(super) fn parse_end_date(cell: &str, order: Option<DateOrder>) -> Result<String, String> {
    if is_none(cell) {
        return Ok(String::new());
    }
    date::parse(cell, order).map(|date| date.to_string()).map_err(|cause| {
        let needs_order = order.is_none() && date::parse(cell, Some(DateOrder::Dmy)).is_ok();
        let advice = if needs_order {
            ", or add --date-order dmy or mdy"
        } else {
            ""
        };
        format!("the end date {cause}{advice}")
    })
}

pub(super) fn parse_flag(heading: &str, cell: &str) -> Result<bool, String> {
    match cell.to_lowercase().as_str() {
        "yes" | "y" | "true" | "1" | "x" | "ja" | "wahr" | "oui" | "vrai" | "sí" | "sì" | "si" | "verdadero"
        | "vero" | "waar" | "sim" | "verdadeiro" => Ok(true),
        "no" | "n" | "false" | "0" | "nein" | "falsch" | "non" | "faux" | "falso" | "nee" | "onwaar" | "não" => {
            Ok(false)
        }
        _ => Err(format!("\"{heading}\" must be yes or no")),
    }
}

#[cfg(test)]
mod tests {
    use admin_api::AccountSettings;

    use super::*;

    #[test]
    fn headings_in_any_order_and_spelling_give_the_same_account() {
        let expected = ImportRow {
            address: "ida@a.org".to_owned(),
            settings: AccountSettings {
                name: Some("Noether, Ida".to_owned()),
                end_date: Some("2027-03-31".to_owned()),
                ..AccountSettings::default()
            },
            password: Some(Password("long secret".to_owned())),
            password_hash: None,
            quota: Some(QuotaSetting { bytes: Some(2 << 30) }),
            aliases: vec!["i@a.org".to_owned(), "n@a.org".to_owned()],
            forwarding: Some(Forwarding {
                targets: vec!["Ida@far.org".to_owned()],
                keeps_copy: Some(false),
            }),
            is_disabled: None,
        };
        for text in [
            "address,name,password,quota,aliases,forward to,keep copy,end date,building\n\
             ida@a.org,\"Noether, Ida\",long secret,2G,i@a.org n@a.org,Ida@far.org,no,2027-03-31,12",
            "Guests\n\nBuilding;Expires;Keep_Copy;Forwarding;Alias;Quota (MB);PASSWORD;Full name;E-Mail\n\
             ;31.03.2027;FALSE;Ida@far.org;i@a.org, n@a.org;2048; long secret;Noether, Ida;Ida <ida@a.org>",
        ] {
            let table = Table::parse(text, &ReadOptions::default()).unwrap();
            assert_eq!(
                (&table.errors[..], &table.entries[0].row),
                (&[][..], &expected),
                "{text}"
            );
            assert_eq!(table.ignored_headings.concat().to_lowercase(), "building");
        }
    }

    #[test]
    fn every_error_has_its_line_and_cause_and_no_password() {
        let lines = [
            ("a@a.org,secret,,,x@a.org", ""),
            ("A@a.org,secret", "a@a.org is also on line 2"),
            ("x@a.org,secret", "x@a.org is also on line 2"),
            ("secret,b@a.org", "the address is not valid"),
            (",secret", "no address"),
            ("c@a.org,secret,500", "no unit"),
            ("d@a.org,secret,,03/04/2027", "--date-order"),
            ("e@a.org,1.23457E+11", "spreadsheet"),
            ("f@a.org,$6$secret", "hash"),
            ("g@a.org,sec,ret,,,", "more cells"),
            ("h@a.org, \"secret\"", "blank before"),
            ("#i@a.org,secret", "begins with #"),
        ];
        let text = format!(
            "address,password,quota,end date,aliases\n{}",
            lines.map(|(line, _)| line).join("\n")
        );
        let errors = Table::parse(&text, &ReadOptions::default()).unwrap().errors;
        assert_eq!(errors.len(), lines.len() - 1);
        for LineError { line, error } in errors {
            assert!(
                error.contains(lines[line - 2].1) && !error.contains("secret"),
                "line {line}: {error}"
            );
        }
    }

    #[test]
    fn forwarding_loops_are_errors_and_chains_are_not() {
        let text = "address,forward to\na@a.org,b@a.org\nb@a.org,c@a.org x@far.org\nc@a.org,\n\
                    d@a.org,D@a.org\ne@a.org,f@a.org a@a.org\nf@a.org,e@a.org";
        let mut lines = Vec::from_iter(
            Table::parse(text, &ReadOptions::default())
                .unwrap()
                .errors
                .iter()
                .map(|error| error.line),
        );
        lines.sort_unstable();
        assert_eq!(lines, [5, 6, 7]);
    }

    #[test]
    fn file_without_clear_headings_is_refused() {
        let error = |text| Table::parse(text, &ReadOptions::default()).unwrap_err().to_string();
        assert!(error("ida@a.org,password,Ida").contains("no row of headings"));
        assert!(error("email,address\nida@a.org,Main Street").contains("mean the same"));
    }
}
