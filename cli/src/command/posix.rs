//! `holdfast posix`: how persons and teams get the numbers by which Unix machines know them.

use std::process::ExitCode;

use admin_api::{AssignPosixNumbers, GetPosixSettings, PosixNumber, PosixSettingsRow, SetPosixSettings};
use clap::Subcommand;
use mail_model::Level;
use serde::Serialize;

use super::{Global, level, note};
use crate::admin_client::AdminClient;
use crate::exit::NEEDS_ATTENTION;
use crate::output::{self, Cell, Rows};

/// Give persons and teams the numbers with which they log in to Unix machines by LDAP
#[derive(Subcommand)]
#[command(
    after_help = "Examples:\n  holdfast posix set --range 20000-59999\n  holdfast posix assign\n\n\
    holdfast account set and team set give single numbers, and account ssh-key adds keys."
)]
pub(super) enum Posix {
    /// Show the range of automatic numbers, and the defaults
    #[command(after_help = "Example:\n  holdfast posix show\n\nExits with status 3 if the range is used up.")]
    Show,
    /// Switch automatic numbers on or off, and set the defaults for persons who get a number from now on
    #[command(
        after_help = "Example:\n  holdfast posix set --range 20000-59999 --home-base /srv/home\n\n\
        Each new person and team gets one more than the highest number that was ever used in the range. So import existing \
        numbers first, and choose a range that neither the machines nor an LDAP source use. After a restore of the cluster, 1,000 \
        numbers are skipped.\n\n\
        A name that machines use themselves, such as admin, backup or sudo, gets no automatic number.",
        mut_group("changes", |group| group.required(true))
    )]
    Set(Settings),
    /// Give a number to each existing person and team that has none, unless it was taken away
    #[command(after_help = "Example:\n  holdfast posix assign\n\n\
        It can be repeated. Exits with status 3 if some get no number, and names them.")]
    Assign,
}

#[derive(clap::Args)]
#[group(id = "changes", multiple = true)]
pub(super) struct Settings {
    /// The numbers for new persons and teams, such as 20000-59999, or none
    #[arg(long, value_name = "FIRST-LAST", value_parser = parse_range)]
    range: Option<Choice<(u32, u32)>>,
    /// The directory in which each person's home is, under the uid; at first /home. Before a uid is given to
    /// somebody else, move the old home away on the machines
    #[arg(long, value_name = "PATH")]
    home_base: Option<String>,
    /// The login shell; at first /bin/bash
    #[arg(long, value_name = "PATH")]
    shell: Option<String>,
    /// The primary group of all, or private for a group of each person's own; at first private
    #[arg(long, value_name = "NUMBER", value_parser = parse_primary_group)]
    gid_number: Option<Choice<u32>>,
    /// Refuse lower numbers, which machines give to their system accounts; at first 1000. The groups 100 (users) and 500 to 599 are
    /// always allowed, and 0 never
    #[arg(long, value_name = "NUMBER")]
    lowest_number: Option<u32>,
}

/// A value, or the word that clears it.
#[derive(Clone, Copy)]
struct Choice<T>(Option<T>);

fn parse_range(text: &str) -> Result<Choice<(u32, u32)>, &'static str> {
    if text.eq_ignore_ascii_case("none") {
        return Ok(Choice(None));
    }
    let range = || {
        let (first, last) = text.split_once('-')?;
        first.trim().parse().ok().zip(last.trim().parse().ok())
    };
    let range = range().ok_or("write two numbers, as in 20000-59999, or none")?;
    Ok(Choice(Some(range)))
}

fn parse_primary_group(text: &str) -> Result<Choice<u32>, &'static str> {
    if text.eq_ignore_ascii_case("private") {
        Ok(Choice(None))
    } else {
        Ok(Choice(Some(text.parse().map_err(|_| "write a number, or private")?)))
    }
}

/// Parses the user id of a person, or the group id of a team.
pub(super) fn parse_number(text: &str) -> Result<PosixNumber, &'static str> {
    match text.to_ascii_lowercase().as_str() {
        "auto" => Ok(PosixNumber::Automatic),
        "none" => Ok(PosixNumber::Removed),
        number => number
            .parse()
            .map(PosixNumber::Given)
            .map_err(|_| "write a number, auto or none"),
    }
}

/// The number as `--reuse-number` changes it.
pub(super) fn with_reuse(number: Option<PosixNumber>, reuses: bool) -> Option<PosixNumber> {
    match number {
        Some(PosixNumber::Given(number)) if reuses => Some(PosixNumber::Reused(number)),
        other => other,
    }
}

pub(super) fn run(global: &Global, command: &Posix) -> anyhow::Result<ExitCode> {
    let client = &global.client()?;
    global.block_on(level::ensure_reached(client, Level::POSIX_ACCOUNTS))??;
    match command {
        Posix::Show => show(global, &global.block_on(client.call_any(&GetPosixSettings {}))??),
        Posix::Set(settings) => set(global, client, settings),
        Posix::Assign => assign(global, client),
    }
}

fn set(global: &Global, client: &AdminClient, settings: &Settings) -> anyhow::Result<ExitCode> {
    let call = SetPosixSettings {
        range: settings.range.and_then(|choice| choice.0),
        clears_range: matches!(settings.range, Some(Choice(None))),
        lowest_number: settings.lowest_number,
        home_base: settings.home_base.clone(),
        shell: settings.shell.clone(),
        gid_number: settings.gid_number.and_then(|choice| choice.0),
        clears_gid_number: matches!(settings.gid_number, Some(Choice(None))),
    };
    let row = global.block_on(client.call_any(&call))??;
    let text = match call.range {
        Some(_) => "new persons and teams get a number; holdfast posix assign gives one to the existing ones",
        None => "the POSIX settings are changed",
    };
    global.report_done(text, &row)?;
    Ok(status(&row))
}

/// Says if the person or team that was just added may lack a number. An older cluster has no range.
pub(super) fn status_after_adding(global: &Global, client: &AdminClient) -> ExitCode {
    match global.block_on(client.call_if_known(&GetPosixSettings {})) {
        Ok(Ok(Some(row))) => status(&row),
        _ => ExitCode::SUCCESS,
    }
}

fn status(row: &PosixSettingsRow) -> ExitCode {
    if row.range.is_none() || row.next_number.is_some() {
        return ExitCode::SUCCESS;
    }
    note("the range is used up, so new persons and teams get no number: holdfast posix set --range gives another");
    NEEDS_ATTENTION.into()
}

fn show(global: &Global, row: &PosixSettingsRow) -> anyhow::Result<ExitCode> {
    if global.json {
        output::json(row)?;
        return Ok(status(row));
    }
    let number_or =
        |number: Option<u32>, word: &str| number.map_or_else(|| word.to_owned(), |number| number.to_string());
    let range = row.range.map(|(first, last)| format!("{first}-{last}"));
    let rows = [
        ("range", range.unwrap_or_else(|| "none".to_owned())),
        ("next number", number_or(row.next_number, "none")),
        ("home base", row.home_base.clone()),
        ("shell", row.shell.clone()),
        ("gid number", number_or(row.gid_number, "private")),
        ("lowest number", row.lowest_number.to_string()),
    ];
    output::rows(&Rows {
        kind: None,
        header: &["SETTING", "VALUE"],
        rows: &rows.map(|(name, value)| vec![Cell::from(name.to_owned()), value.into()]),
        empty_text: "",
    })?;
    Ok(status(row))
}

#[derive(Default, Serialize)]
struct Assigned {
    accounts: usize,
    teams: usize,
    skipped: Vec<String>,
}

fn assign(global: &Global, client: &AdminClient) -> anyhow::Result<ExitCode> {
    let (mut report, mut next) = (Assigned::default(), Some(AssignPosixNumbers::Accounts(None)));
    while let Some(call) = next {
        let page = global.block_on(client.call_any(&call))??;
        match call {
            AssignPosixNumbers::Accounts(_) => report.accounts += page.assigned,
            AssignPosixNumbers::Teams(_) => report.teams += page.assigned,
        }
        report.skipped.extend(page.skipped);
        next = page.next;
    }
    let text = format!(
        "numbers assigned to accounts: {}, to teams: {}",
        report.accounts, report.teams
    );
    global.report_done(&text, &report)?;
    for reason in report.skipped.iter().filter(|_| !global.json) {
        note(&format!("no number for {}", output::escaped(reason)));
    }
    Ok(if report.skipped.is_empty() {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    })
}
