//! `holdfast account import`: creates and updates accounts and teams from a table or from LDIF.
//!
//! Invariants
//! - Every account is checked against the cluster first. If any has an error, nothing is imported. A password hash that
//!   the cluster cannot use is not such an error.
//! - Running the command again completes an interrupted import, and changes nothing after a complete one.
//! - An import ends by comparing its rows with the cluster, and reports each account and team that differs, and what it could
//!   not compare.

mod batches;
mod comparison;
mod directory_values;
mod entries;
#[cfg(feature = "fuzzing")]
pub(in crate::command) mod fuzzing;
mod generated;
mod headings;
mod layout;
mod posix;
mod refused_posix;
mod table;
mod teams;
mod unusable_passwords;

use std::path::PathBuf;
use std::process::ExitCode;

use admin_api::{
    AccountDetails, AccountRow, CheckImport, ImportAccounts, ImportPlan, ImportRow, ListDomains, PosixNumber,
};
use anyhow::{Context, ensure};
use cluster_config::password_weakness;
use encoding_rs::Encoding;
use mail_model::Level;
use serde::Serialize;
use user_files::ldif;

use self::refused_posix::drop_refused_posix;
use self::table::{Entry, ReadOptions, Table};
use self::unusable_passwords::{UnusablePassword, drop_refused_passwords};
use crate::admin_client::AdminClient;
use crate::command::date_order::DateOrderOption;
use crate::command::{Global, block_on, level, note, team};
use crate::exit::{self, NEEDS_ATTENTION, NOT_DONE};
use crate::input_file;
use crate::limits::IMPORT_ERRORS_SHOWN_MAX;
use crate::output::{self, Rows};

/// Create and update accounts and teams from a CSV or TSV file with headings, or from LDIF
///
/// Only the column address is required. The others, in any order: name, given name, surname, uid, uuid, phone, room, department,
/// hidden, teams, password, password hash, quota (5G, none or default), aliases, forward to, keep copy, end date, locked, disabled,
/// uid number (or auto), gid number, home directory, login shell, gecos, ssh keys.
/// Separate several addresses in a cell by blanks, teams by commas, and SSH keys by line breaks.
/// An empty cell changes nothing; none clears a forwarding or an end date.
///
/// Usual headings in German, French, Spanish, Italian, Dutch and Portuguese are recognized, and so are the user exports of
/// Microsoft 365, Google Workspace and Active Directory. A user who is blocked there is locked here.
///
/// An import never replaces a password and never removes an account, an alias, an SSH key or a member, so it can be repeated.
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  holdfast account import people.csv --dry-run\n  \
    holdfast account import people.csv --generate-passwords passwords.csv --must-change-password\n\n\
    If any line has an error, it exits with status 1 and imports nothing. If it stops partway, or a line fails later or \
    differs in the final comparison, or an account does not get its password or POSIX attributes because they are unusable, \
    it exits with status 3.")]
pub(in crate::command) struct Import {
    /// The file, or - for standard input
    file: PathBuf,
    /// Check the file and list the changes, without making them
    #[arg(long)]
    dry_run: bool,
    /// Generate a password for each account that would have none, and add them to this file
    #[arg(long, value_name = "FILE")]
    generate_passwords: Option<PathBuf>,
    /// The passwords that this import sets work only for choosing a new one on the account page
    #[arg(long)]
    must_change_password: bool,
    /// Leave out POSIX numbers, homes, shells and SSH keys, if no Unix machine will use them
    #[arg(long)]
    without_posix: bool,
    /// The encoding of a file that is not in UTF-8 or UTF-16, such as windows-1252
    #[arg(long, value_name = "NAME", value_parser = input_file::parse_encoding)]
    encoding: Option<&'static Encoding>,
    /// The order in dates such as 03/04/2026
    #[arg(long, value_name = "ORDER")]
    date_order: Option<DateOrderOption>,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
struct LineError {
    line: usize,
    error: String,
}

/// A row, and what it changes.
type Planned = (Entry, ImportPlan);

#[derive(Default, Serialize)]
struct Report {
    dry_run: bool,
    created: usize,
    updated: usize,
    unchanged: usize,
    teams_created: usize,
    teams_updated: usize,
    /// The accounts that are created or updated.
    accounts: Vec<ChangedAccount>,
    errors: Vec<LineError>,
    unusable_passwords: Vec<UnusablePassword>,
}

/// The result of checking a file against the cluster.
struct Checked {
    planned: Vec<Planned>,
    /// In the order of their lines.
    errors: Vec<LineError>,
    unusable_passwords: Vec<UnusablePassword>,
    unusable_posix: Vec<LineError>,
}

#[derive(Serialize)]
struct ChangedAccount {
    line: usize,
    address: String,
    is_new: bool,
    changes: Vec<String>,
}

pub(super) fn run(global: &Global, client: &AdminClient, import: &Import) -> anyhow::Result<ExitCode> {
    let mut table = read_table(global, client, import)?;
    drop_unsupported(global, client, &mut table)?;
    let reason = if import.without_posix {
        "as --without-posix says"
    } else {
        "because they need holdfast upgrade finish"
    };
    table.posix.notes(reason).iter().for_each(|text| note(text));
    let team_entries = std::mem::take(&mut table.teams);
    if !table.ignored_headings.is_empty() {
        note(&format!(
            "ignoring unknown columns: {}",
            output::escaped(&table.ignored_headings.join(", "))
        ));
    }
    let Checked {
        mut planned,
        errors,
        unusable_passwords,
        unusable_posix,
    } = check(global, client, table)?;
    if !errors.is_empty() {
        let (dry_run, count) = (import.dry_run, errors.len());
        print_report(
            global,
            &Report {
                dry_run,
                errors,
                ..Report::default()
            },
        )?;
        note(&format!("nothing was imported; lines with errors: {count}"));
        return Ok(NOT_DONE.into());
    }
    if !team_entries.is_empty() {
        // A token that is limited to some domains fails here, before any account has changed.
        let readable = global.block_on(team::fetch_teams(client))?;
        readable.context("nothing was imported, because the file has teams")?;
    }
    note_copied_people(&planned);
    settle_passwords(import, &mut planned)?;
    let errors = if import.dry_run {
        Vec::new()
    } else {
        match apply(global, client, &planned) {
            Ok(errors) => errors,
            Err(error) => return stopped_partway(error),
        }
    };
    let new_accounts = import.dry_run.then(|| planned_accounts(&planned));
    let mut report = Report::new(import.dry_run, planned, errors);
    report.errors.extend(unusable_posix);
    report.unusable_passwords = unusable_passwords;
    let teams = match teams::import(global, client, team_entries, new_accounts) {
        Ok(teams) => teams,
        Err(error) if import.dry_run => return Err(error),
        Err(error) => {
            print_report(global, &report)?;
            return stopped_partway(
                error.context("the teams are not all imported; run the import again to complete it"),
            );
        }
    };
    (report.teams_created, report.teams_updated) = (teams.created, teams.updated);
    let has_added = report.created + report.teams_created > 0;
    let status = has_added.then(|| crate::command::posix::status_after_adding(global, client));
    report.errors.extend(teams.errors);
    print_report(global, &report)?;
    print_unusable_passwords(global, &report.unusable_passwords);
    if report.errors.is_empty() {
        return Ok(if report.unusable_passwords.is_empty() {
            status.filter(|_| !import.dry_run).unwrap_or(ExitCode::SUCCESS)
        } else {
            NEEDS_ATTENTION.into()
        });
    }
    note(&format!(
        "lines that were imported partly or not at all: {}; fix the causes, and run the import again",
        report.errors.len()
    ));
    Ok(NEEDS_ATTENTION.into())
}

/// Ends an import that has begun to make changes. Status 1 would say that nothing has changed.
fn stopped_partway(error: anyhow::Error) -> anyhow::Result<ExitCode> {
    if exit::is_uncertain(&error) {
        return Err(error);
    }
    note(&format!("{error:#}"));
    Ok(NEEDS_ATTENTION.into())
}

/// Below their level, contact details and teams are left out with a note.
fn drop_unsupported(global: &Global, client: &AdminClient, table: &mut Table) -> anyhow::Result<()> {
    let has_details = |entry: &Entry| entry.row.settings != entry.row.settings.without_contact_details();
    let needs_level = !table.teams.is_empty() || table.entries.iter().any(has_details);
    if !needs_level || global.block_on(level::has_reached(client, Level::LDAP))?? {
        return Ok(());
    }
    note("ignoring phone, room, department, hidden and teams: they need holdfast upgrade finish");
    table.teams.clear();
    for Entry { row, .. } in &mut table.entries {
        row.settings = row.settings.without_contact_details();
    }
    Ok(())
}

/// The accounts that a dry run would create, with numbers that no account has.
fn planned_accounts(planned: &[Planned]) -> Vec<AccountRow> {
    let account = |(Entry { line, row }, _): &Planned| AccountRow {
        account: u64::MAX - *line as u64,
        group: 0,
        state: String::new(),
        addresses: vec![table::address_key(&row.address)],
        quota_bytes: None,
        created_ms: 0,
        details: AccountDetails {
            uid: row.settings.uid.clone(),
            ..AccountDetails::default()
        },
    };
    planned.iter().filter(|(_, plan)| plan.is_new).map(account).collect()
}

fn read_table(global: &Global, client: &AdminClient, import: &Import) -> anyhow::Result<Table> {
    let reading = || format!("read {}", import.file.display());
    let text = input_file::read_text(&import.file, import.encoding).with_context(reading)?;
    let domains = global
        .block_on(client.fetch_all(ListDomains { after: None }))??
        .into_iter();
    let domains = Vec::from_iter(domains.filter(|row| row.alias_of.is_none()).map(|row| row.domain));
    let now_ms = jiff::Timestamp::now().as_millisecond().unsigned_abs();
    let options = ReadOptions {
        date_order: import.date_order.map(Into::into),
        domains: &domains,
        now_ms,
        ignores_posix: import.without_posix
            || !global.block_on(level::has_reached(client, Level::POSIX_ACCOUNTS))??,
    };
    parse_table(client, &text, &options).with_context(reading)
}

fn parse_table(client: &AdminClient, text: &str, options: &ReadOptions<'_>) -> anyhow::Result<Table> {
    if ldif::is_ldif(text) {
        let (mut table, notes) = entries::parse(text, client.config().ldap.as_ref(), options)?;
        table.has_old_passwords = true;
        notes.iter().for_each(|text| note(&output::escaped(text)));
        ensure!(
            table.entries.len() + table.teams.len() + table.errors.len() > 0,
            "it has no person with a mail attribute, and no group; entries need their objectClass"
        );
        return Ok(table);
    }
    let table = Table::parse(text, options)?;
    table.notes.iter().for_each(|text| note(text));
    ensure!(
        table.entries.len() + table.errors.len() > 0,
        "it has no rows of accounts below its headings"
    );
    Ok(table)
}

/// A note on the lines to which something applies, if there are any.
fn counted_note((what, lines): &(&str, Vec<usize>)) -> Option<String> {
    Some(format!("{what}: {}, the first on line {}", lines.len(), lines.first()?))
}

/// Asks the cluster what each row would change, and finds all errors of the file.
fn check(global: &Global, client: &AdminClient, mut table: Table) -> anyhow::Result<Checked> {
    let rows: Vec<&ImportRow> = table.entries.iter().map(|entry| &entry.row).collect();
    let progress = global.progress();
    let mut results = block_on(
        &progress,
        batches::send(client, (&progress, "checking"), &rows, |rows| CheckImport { rows }),
    )??;
    block_on(
        &progress,
        drop_refused_posix(client, &progress, &mut table, &mut results),
    )??;
    let dropping = drop_refused_passwords(client, &progress, &mut table, &mut results);
    let unusable_passwords = block_on(&progress, dropping)??;
    let (mut planned, mut errors, mut weak_lines) = (Vec::new(), std::mem::take(&mut table.errors), Vec::new());
    for (mut entry, result) in std::mem::take(&mut table.entries).into_iter().zip(results) {
        let line = entry.line;
        let checked = result.map_err(|failure| failure.error).and_then(|plan| {
            if let Some(target) = plan.missing_targets.iter().find(|target| !table.has_address(target)) {
                return Err(format!(
                    "the forwarding target {target} is neither in the cluster nor in this file"
                ));
            }
            // An older node ignores the field.
            if entry.row.password_hash.is_some()
                && !plan.had_password
                && !plan.changes.iter().any(|name| name == "password")
            {
                return Err("password hashes need release 0.14.0 on every node".to_owned());
            }
            let new_password = entry.row.password.as_ref().filter(|_| !plan.had_password);
            match new_password.and_then(|password| password_weakness(&password.0, &entry.row.address)) {
                Some(weakness) if client.config().refuse_weak_passwords => {
                    return Err(format!("the password {weakness}"));
                }
                weakness => weak_lines.extend(weakness.map(|_| line)),
            }
            Ok(plan)
        });
        match checked {
            Ok(plan) => {
                // An automatic number would not be that of the person's files.
                if plan.is_new && table.posix.unnumbered.contains(&line) {
                    entry.row.settings.posix.uid_number = Some(admin_api::PosixNumber::Removed);
                }
                planned.push((entry, plan));
            }
            Err(error) => errors.push(LineError { line, error }),
        }
    }
    if let Some(first) = weak_lines.first() {
        progress.suspend(|| {
            note(&format!(
                "weak passwords: {}, the first on line {first}",
                weak_lines.len()
            ))
        });
    }
    errors.sort_by_key(|error| error.line);
    Ok(Checked {
        planned,
        errors,
        unusable_passwords,
        unusable_posix: table.posix.left_out,
    })
}

/// Warns of the changes that the next copy from the LDAP source may undo.
fn note_copied_people(planned: &[Planned]) {
    let copied = planned.iter().filter(|(_, plan)| plan.changes_copied_person);
    let lines = Vec::from_iter(copied.map(|(entry, _)| entry.line));
    if let Some(text) = counted_note(&("people from the LDAP source whose details change", lines)) {
        note(&format!(
            "{text}; the next copy overwrites the copied details, so change them at the source"
        ));
    }
}

/// Generates the missing passwords if asked to, and reports ignored and missing passwords.
fn settle_passwords(import: &Import, planned: &mut [Planned]) -> anyhow::Result<()> {
    let (mut lacking, mut ignored) = (Vec::new(), 0);
    for (entry, plan) in planned {
        entry.row.settings.must_change = import.must_change_password.then_some(true);
        match (
            entry.row.password.as_ref().or(entry.row.password_hash.as_ref()),
            plan.had_password,
        ) {
            (Some(_), true) => ignored += 1,
            (None, false) => lacking.push((&mut entry.row, plan)),
            _ => {}
        }
    }
    if ignored > 0 {
        note(&format!(
            "passwords that are ignored because the account has one: {ignored}; holdfast account passwd replaces one"
        ));
    }
    let count = lacking.len();
    match &import.generate_passwords {
        _ if count == 0 => {}
        None => note(&format!(
            "accounts without a password: {count}; --generate-passwords FILE gives them one"
        )),
        Some(path) => {
            lacking
                .iter_mut()
                .for_each(|(_, plan)| plan.changes.push("password".to_owned()));
            if !import.dry_run {
                let reused = generated::assign_passwords(path, lacking.into_iter().map(|(row, _)| row))
                    .with_context(|| format!("save the generated passwords in {}", path.display()))?;
                note(&format!(
                    "generated passwords: {count}, in {}; delete it once you have handed them out",
                    path.display()
                ));
                if reused > 0 {
                    note(&format!("{reused} of them are from an earlier import with that file"));
                }
            }
        }
    }
    Ok(())
}

/// Imports all rows. Those with a uid or a uid number go first, so that no default takes theirs. A forwarding to an account of
/// the same file is set in a last pass, when that account exists. Returns the rows that fail, or differ afterwards.
fn apply(global: &Global, client: &AdminClient, planned: &[Planned]) -> anyhow::Result<Vec<LineError>> {
    let progress = global.progress();
    // The check cannot see whether an interrupted import has passed a quota on to the mail group.
    let has_work = |(entry, plan): &&Planned| {
        let differs = plan.is_new || !plan.changes.is_empty() || plan.has_mailboxes == Some(false);
        differs || entry.row.quota.is_some()
    };
    let imported: Vec<&Planned> = planned.iter().filter(has_work).collect();
    let (with_number, rest): (Vec<&Planned>, Vec<&Planned>) = imported
        .iter()
        .copied()
        .partition(|(entry, _)| matches!(entry.row.settings.posix.uid_number, Some(PosixNumber::Given(_))));
    let has_uid = |(entry, _): &&Planned| entry.row.settings.uid.is_some();
    let (with_both, with_number): (Vec<_>, Vec<_>) = with_number.into_iter().partition(has_uid);
    let (with_uid, with_neither): (Vec<_>, Vec<_>) = rest.into_iter().partition(has_uid);
    let forwards_within_file = planned.iter().filter(|(_, plan)| !plan.missing_targets.is_empty());
    let passes = [
        ("importing", with_both, false),
        ("importing", with_uid, false),
        ("importing", with_number, false),
        ("importing", with_neither, false),
        ("forwarding", forwards_within_file.collect(), true),
    ];
    let mut errors: Vec<LineError> = Vec::new();
    for (activity, entries, is_last) in passes {
        let rows: Vec<&ImportRow> = entries.iter().map(|(entry, _)| &entry.row).collect();
        let sending = batches::send(client, (&progress, activity), &rows, |rows| ImportAccounts { rows });
        let results =
            block_on(&progress, sending)?.context("the import stopped partway; run it again to complete it")?;
        for ((entry, _), result) in entries.into_iter().zip(results) {
            let missing = |plan: ImportPlan| plan.missing_targets.into_iter().next().filter(|_| is_last);
            let error = match result.map(missing) {
                Ok(None) => continue,
                Ok(Some(target)) => format!("the forwarding target {target} does not exist"),
                Err(failure) => failure.error,
            };
            errors.push(LineError {
                line: entry.line,
                error,
            });
        }
    }
    let entries: Vec<&Entry> = imported.into_iter().map(|(entry, _)| entry).collect();
    let differences = block_on(&progress, comparison::differences(client, &progress, &entries))?;
    errors.extend(
        differences.context("the accounts are imported, but not compared with the file; run the import again")?,
    );
    // The sort is stable, so a line keeps the error of its import, which gives the cause.
    errors.sort_by_key(|error| error.line);
    errors.dedup_by_key(|error| error.line);
    Ok(errors)
}

impl Report {
    /// `errors` must be in the order of their lines.
    fn new(dry_run: bool, planned: Vec<Planned>, errors: Vec<LineError>) -> Self {
        let mut report = Self {
            dry_run,
            errors,
            ..Self::default()
        };
        for (Entry { line, row }, plan) in planned {
            if report.errors.binary_search_by_key(&line, |error| error.line).is_ok() {
                continue;
            }
            if !plan.is_new && plan.changes.is_empty() {
                report.unchanged += 1;
                continue;
            }
            *if plan.is_new {
                &mut report.created
            } else {
                &mut report.updated
            } += 1;
            report.accounts.push(ChangedAccount {
                line,
                address: row.address,
                is_new: plan.is_new,
                changes: plan.changes,
            });
        }
        report
    }
}

fn print_unusable_passwords(global: &Global, unusable: &[UnusablePassword]) {
    for password in unusable.iter().take(IMPORT_ERRORS_SHOWN_MAX).filter(|_| !global.json) {
        let UnusablePassword {
            line,
            address,
            scheme,
            reason,
        } = password;
        let scheme = scheme.as_ref().map(|scheme| format!(" ({scheme})")).unwrap_or_default();
        note(&output::escaped(&format!("line {line}: {address}{scheme}: {reason}")));
    }
    if !unusable.is_empty() {
        note(&format!(
            "accounts that do not get their old password: {}; --json lists all",
            unusable.len()
        ));
    }
}

fn print_report(global: &Global, report: &Report) -> anyhow::Result<()> {
    if global.json {
        return output::json(report);
    }
    for LineError { line, error } in report.errors.iter().take(IMPORT_ERRORS_SHOWN_MAX) {
        note(&format!("line {line}: {}", output::escaped(error)));
    }
    if report.errors.len() > IMPORT_ERRORS_SHOWN_MAX {
        note(&format!(
            "these are the first {IMPORT_ERRORS_SHOWN_MAX} errors; --json lists all"
        ));
    }
    let Report {
        created,
        updated,
        unchanged,
        ..
    } = report;
    let teams = match (report.teams_created, report.teams_updated) {
        (0, 0) => String::new(),
        (created, updated) => format!("; teams: {created} new, {updated} changed"),
    };
    if created + updated + unchanged == 0 && teams.is_empty() && !report.errors.is_empty() {
        return Ok(());
    }
    if !report.dry_run {
        return global.report_done(
            &format!("{created} created, {updated} updated, {unchanged} unchanged{teams}"),
            report,
        );
    }
    let row = |account: &ChangedAccount| {
        let action = if account.is_new { "create" } else { "update" };
        let cells = [
            account.line.to_string(),
            account.address.clone(),
            action.to_owned(),
            account.changes.join(", "),
        ];
        cells.map(Into::into).to_vec()
    };
    output::rows(&Rows {
        kind: None,
        header: &["LINE", "ADDRESS", "ACTION", "SETS"],
        rows: &report.accounts.iter().map(row).collect::<Vec<_>>(),
        empty_text: "no account would change",
    })?;
    note(&format!(
        "dry run: {created} to create, {updated} to update, {unchanged} unchanged{teams}"
    ));
    Ok(())
}
