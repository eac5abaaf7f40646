//! `holdfast mailbox deleted`, `undelete` and `forget`: the retained deleted mail of an account.

use std::collections::BTreeSet;
use std::process::ExitCode;

use admin_api::{
    Call, DeletedFilter, DeletedFolderRow, DeletedMailOutcome, DeletedReport, DeletedRow, ExcludedMail, ForgetDeleted,
    ListDeleted, RemainingCopiesRow, Undelete as UndeleteCall,
};
use anyhow::{bail, ensure};
use clap::builder::RangedU64ValueParser;
use clap::{ArgGroup, Args};
use cluster_config::limits::DELETED_ROWS_MAX;
use serde_json::json;

use crate::admin_client::AdminClient;
use crate::command::{Global, backup, block_on, hold, moment, note};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{DELETED_ROWS_DEFAULT, LISTED_FOLDERS_MAX};
use crate::output::{self, Cell, Rows};
use crate::prompt;

#[derive(Args)]
struct FilterArgs {
    /// An address of the account
    address: String,
    /// Only mail of this folder and its subfolders; Projects also matches Trash/Projects, which is restored as Projects
    #[arg(long, value_name = "NAME", value_parser = non_empty_text)]
    folder: Option<String>,
    /// Only mail deleted since this time: 2h, 7d, yesterday, or '2026-03-01 14:30'; in UTC, unless a zone such as Europe/Berlin follows
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    since: Option<u64>,
    /// Only mail deleted before this time
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    before: Option<u64>,
    /// Only mail with this text in the name or address of its sender, ignoring case
    #[arg(long, visible_alias = "sender", value_name = "TEXT", value_parser = non_empty_text)]
    from: Option<String>,
    /// Only mail with this text in its subject, ignoring case
    #[arg(long, value_name = "TEXT", value_parser = non_empty_text)]
    subject: Option<String>,
}

/// Rejects blank text, so that an empty variable in a script cannot select all mail.
pub(in crate::command) fn non_empty_text(text: &str) -> Result<String, &'static str> {
    if text.trim().is_empty() {
        Err("write some text, or leave the option out")
    } else {
        Ok(text.to_owned())
    }
}

#[derive(Args)]
struct Selection {
    #[command(flatten)]
    which: FilterArgs,
    /// Include deleted drafts; mail clients delete a draft each time they save a new version
    #[arg(long)]
    drafts: bool,
    /// Include messages that have a copy in another folder
    #[arg(long)]
    copies: bool,
    /// Put the mail into this folder instead of the folder that --folder names; without --folder, all folders are created below
    /// this folder
    #[arg(long, value_name = "NAME", value_parser = non_empty_text)]
    to: Option<String>,
}

/// Requires a filter or `--all`, so that a change never affects all mail by default.
fn filter_required_group() -> ArgGroup {
    ArgGroup::new("named")
        .args(FILTER_ARG_IDS)
        .arg("all")
        .multiple(true)
        .required(true)
}

const FILTER_ARG_IDS: [&str; 5] = ["folder", "since", "before", "from", "subject"];

/// Show the deleted mail that undelete would restore, by folder, with the latest messages
#[derive(Args)]
#[command(after_help = "Examples:\n  holdfast mailbox deleted ann@example.org\n  \
    holdfast mailbox deleted ann@example.org --since yesterday --subject budget\n\n\
    It changes nothing. holdfast mailbox undelete takes the same options, and restores exactly this mail.\n\
    holdfast policy show says for how long deleted mail is kept.")]
pub(in crate::command) struct Deleted {
    #[command(flatten)]
    selection: Selection,
    /// How many of the latest messages to show; the folder totals always include all
    #[arg(long, value_name = "NUMBER", default_value_t = DELETED_ROWS_DEFAULT,
          value_parser = RangedU64ValueParser::<usize>::new().range(0..=DELETED_ROWS_MAX as u64))]
    limit: usize,
}

/// Restore deleted messages and folders, with their flags and dates
#[derive(Args)]
#[command(
    group(filter_required_group()),
    after_help = "Examples:\n  holdfast mailbox undelete ann@example.org --folder Projects --since today\n  \
    holdfast mailbox undelete ann@example.org --folder Trash --since 2h --to Rescued\n  \
    holdfast mailbox undelete ann@example.org --from bob@example.net --subject budget\n\n\
    holdfast mailbox deleted shows beforehand what would come back. Each message returns to its folder, also if that was \
    renamed. A missing folder is created and subscribed. Mail clients see the messages at once, as new ones.\n\
    A message that the account still has is skipped, so repeating the command creates no duplicates and resumes a run that \
    was interrupted.\n\n\
    Exit status: 0 done; 1 nothing matches, or it would not fit the quota; 3 done in part; 5 the outcome is unknown"
)]
pub(in crate::command) struct Undelete {
    #[command(flatten)]
    selection: Selection,
    /// All deleted mail of the account
    #[arg(long, conflicts_with_all = FILTER_ARG_IDS)]
    all: bool,
    /// Restore even beyond the quota; the account then refuses new mail until it is below its quota
    #[arg(long)]
    over_quota: bool,
}

/// Permanently drop deleted mail before it expires
#[derive(Args)]
#[command(
    group(filter_required_group()),
    after_help = "Examples:\n  holdfast mailbox forget ann@example.org --subject 'root password'\n  \
    holdfast mailbox forget ann@example.org --all\n\n\
    It also drops deleted drafts that match, and the deleted copies of these messages in other folders.\n\
    Messages that are not deleted stay: the command names their folders.\n\n\
    Exit status: 0 done; 1 nothing matches; 3 done in part; 5 the outcome is unknown"
)]
pub(in crate::command) struct Forget {
    #[command(flatten)]
    which: FilterArgs,
    /// All deleted mail of the account
    #[arg(long, conflicts_with_all = FILTER_ARG_IDS)]
    all: bool,
    /// Do not ask for confirmation; implied without a terminal
    #[arg(long)]
    yes: bool,
}

impl FilterArgs {
    fn filter(&self) -> anyhow::Result<DeletedFilter> {
        moment::check_period(self.since, self.before)?;
        Ok(DeletedFilter {
            folder: self.folder.clone(),
            since_ms: self.since,
            before_ms: self.before,
            from: self.from.clone(),
            subject: self.subject.clone(),
            ..DeletedFilter::default()
        })
    }
}

impl Selection {
    fn filter(&self) -> anyhow::Result<DeletedFilter> {
        Ok(DeletedFilter {
            drafts: self.drafts,
            copies: self.copies,
            to: self.to.clone(),
            ..self.which.filter()?
        })
    }
}

pub(super) fn list(global: &Global, client: &AdminClient, arguments: &Deleted) -> anyhow::Result<()> {
    let call = ListDeleted {
        address: arguments.selection.which.address.clone(),
        filter: arguments.selection.filter()?,
        limit: arguments.limit,
    };
    let report = global.block_on(client.call_any(&call))??;
    if global.json {
        return output::json(&report);
    }
    output::rows(&Rows {
        kind: Some("folder"),
        header: &["FOLDER", "DELETED", "MESSAGES", "SIZE", "FIRST (UTC)", "LAST (UTC)"],
        rows: &report.folders.iter().map(folder_cells).collect::<Vec<_>>(),
        empty_text: &empty_result_message(&call.filter, &report),
    })?;
    if !report.latest.is_empty() {
        output::gap()?;
        show_messages(&report.latest)?;
    }
    if !report.latest.is_empty() && report.messages > report.latest.len() as u64 {
        let (shown, total) = (report.latest.len(), report.messages);
        note(&format!(
            "these are the latest {shown} of {total} messages: --limit shows more"
        ));
    }
    note_excluded_mail(&report.left_out);
    if report.messages == 0 {
        suggest_folder(global, client, &call.address, &call.filter);
    }
    Ok(())
}

/// Names the folders with deleted mail that differ from `--folder` only in letter case.
fn suggest_folder(global: &Global, client: &AdminClient, address: &str, filter: &DeletedFilter) {
    let Some(wanted) = &filter.folder else { return };
    let call = ListDeleted {
        address: address.to_owned(),
        filter: DeletedFilter {
            folder: None,
            to: None,
            ..filter.clone()
        },
        limit: 0,
    };
    // Without an answer there is no suggestion.
    let Ok(Ok(report)) = global.block_on(client.call_any(&call)) else {
        return;
    };
    let depth = wanted.split('/').count();
    let parents = report
        .folders
        .iter()
        .map(|row| Vec::from_iter(row.folder.split('/').take(depth)).join("/"));
    let similar =
        BTreeSet::from_iter(parents.filter(|name| name != wanted && name.to_lowercase() == wanted.to_lowercase()));
    if !similar.is_empty() {
        let names = format_truncated_list(similar.into_iter());
        note(&format!("folder names are case-sensitive: did you mean {names}?"));
    }
}

fn empty_result_message(filter: &DeletedFilter, report: &DeletedReport) -> String {
    match report.undelete_days {
        0 => "no deleted mail is kept: holdfast policy set --undelete-days 30 keeps it from now on".to_owned(),
        days if *filter == DeletedFilter::default() => {
            format!("there is nothing to restore from the last {days} days")
        }
        _ => "no deleted mail matches; without options the command shows all folders that have some".to_owned(),
    }
}

fn folder_cells(row: &DeletedFolderRow) -> Vec<Cell> {
    let fields = [
        row.folder.clone(),
        if row.is_whole { "folder" } else { "messages" }.to_owned(),
        row.messages.to_string(),
        output::bytes(row.bytes),
        output::time(row.first_ms),
        output::time(row.last_ms),
    ];
    fields.map(Cell::from).into()
}

fn show_messages(messages: &[DeletedRow]) -> std::io::Result<()> {
    let names_people = messages.iter().any(|row| row.deleted_by.is_some());
    let header = ["DELETED (UTC)", "FOLDER", "FROM", "SUBJECT", "DELETED BY"];
    let header = &header[..header.len() - usize::from(!names_people)];
    let cells = |row: &DeletedRow| -> Vec<Cell> {
        let fields = [
            output::time(row.deleted_ms),
            row.folder.clone(),
            row.from.clone(),
            row.subject.clone(),
            row.deleted_by.clone().unwrap_or_else(|| "the owner".to_owned()),
        ];
        fields.into_iter().take(header.len()).map(Cell::from).collect()
    };
    output::rows(&Rows {
        kind: Some("message"),
        header,
        rows: &messages.iter().map(cells).collect::<Vec<_>>(),
        empty_text: "",
    })
}

fn note_excluded_mail(excluded: &ExcludedMail) {
    if let Some(folders) = describe_existing_copies(&excluded.still_there) {
        note(&format!("left out, since the account still has them: {folders}"));
    }
    if excluded.drafts > 0 {
        note(&format!(
            "left out without --drafts: {}",
            counted(excluded.drafts, "draft")
        ));
    }
}

pub(in crate::command) fn describe_existing_copies(folders: &[RemainingCopiesRow]) -> Option<String> {
    let rows = folders.iter();
    let rows = rows.map(|row| format!("{} in {}", counted(row.messages, "message"), row.folder));
    (!folders.is_empty()).then(|| format_truncated_list(rows))
}

pub(in crate::command) fn counted(count: u64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Lists the first few of these user-written texts, escaped for a terminal.
fn format_truncated_list(texts: impl ExactSizeIterator<Item = String>) -> String {
    let omitted = texts.len().saturating_sub(LISTED_FOLDERS_MAX);
    let mut listed: Vec<_> = texts.take(LISTED_FOLDERS_MAX).collect();
    listed.extend((omitted > 0).then(|| format!("and {omitted} more")));
    output::escaped(&listed.join(", "))
}

pub(super) fn undelete(global: &Global, client: &AdminClient, arguments: &Undelete) -> anyhow::Result<ExitCode> {
    let address = &arguments.selection.which.address;
    let call = UndeleteCall {
        address: address.clone(),
        filter: arguments.selection.filter()?,
        over_quota: arguments.over_quota,
    };
    let outcome = call_until_done(global, client, &call)?;
    note_excluded_mail(&outcome.left_out);
    if outcome.folders.is_empty() {
        suggest_folder(global, client, address, &call.filter);
    }
    let text = format!(
        "{address} has {} ({}) back in {}",
        counted(outcome.messages, "message"),
        output::bytes(outcome.bytes),
        format_truncated_list(outcome.folders.iter().cloned())
    );
    report_outcome(global, address, "undeleted", &text, &outcome)
}

pub(super) fn forget(global: &Global, client: &AdminClient, arguments: &Forget) -> anyhow::Result<ExitCode> {
    let address = &arguments.which.address;
    let call = ForgetDeleted {
        address: address.clone(),
        filter: arguments.which.filter()?,
    };
    if !arguments.yes {
        let scope = if arguments.all { "all" } else { "this" };
        let question = format!("Drop {scope} deleted mail of {address}? This cannot be undone.");
        ensure!(prompt::is_confirmed(&question)?, "nothing was dropped");
    }
    let outcome = call_until_done(global, client, &call)?;
    if let Some(folders) = describe_existing_copies(&outcome.left_out.still_there) {
        note(&format!("the account still has copies that are not deleted: {folders}"));
    }
    if outcome.messages > 0 {
        backup::warn_backup_retains_mail(global, client);
        let consequence = "the mail that it covers has only left undelete, and a case can still read it";
        hold::note_holds(global, client, Some(address.as_str()), consequence);
    }
    let text = format!(
        "permanently dropped {} ({}) of {address}",
        counted(outcome.messages, "deleted message"),
        output::bytes(outcome.bytes)
    );
    report_outcome(global, address, "forgotten", &text, &outcome)
}

/// Repeats a call until its work is complete, and sums the replies.
fn call_until_done<C: Call<Reply = DeletedMailOutcome>>(
    global: &Global,
    client: &AdminClient,
    call: &C,
) -> anyhow::Result<DeletedMailOutcome> {
    let progress = global.progress();
    block_on(&progress, async {
        let mut total = client.call_any(call).await?;
        let mut folders = BTreeSet::from_iter(std::mem::take(&mut total.folders));
        while total.more {
            progress.set_message(format!("{} so far", counted(total.messages, "message")));
            match client.call_any(call).await {
                Ok(reply) => {
                    (total.messages, total.bytes) = (total.messages + reply.messages, total.bytes + reply.bytes);
                    (total.more, total.trouble) = (reply.more, reply.trouble);
                    folders.extend(reply.folders);
                }
                Err(error) if error.is_uncertain() => return Err(error.into()),
                Err(error) => (total.more, total.trouble) = (false, Some(error.to_string())),
            }
        }
        total.folders = folders.into_iter().collect();
        Ok(total)
    })?
}

fn report_outcome(
    global: &Global,
    address: &str,
    done: &str,
    text: &str,
    outcome: &DeletedMailOutcome,
) -> anyhow::Result<ExitCode> {
    if outcome.folders.is_empty() {
        bail!("no deleted mail matches, and nothing changed: holdfast mailbox deleted {address} shows what is kept");
    }
    let value = json!({
        "what": address,
        "done": done,
        "messages": outcome.messages,
        "bytes": outcome.bytes,
        "folders": outcome.folders,
        "drafts": outcome.left_out.drafts,
        "still_there": outcome.left_out.still_there,
        "trouble": outcome.trouble,
    });
    global.report_done(text, &value)?;
    let Some(problem) = &outcome.trouble else {
        return Ok(ExitCode::SUCCESS);
    };
    note(&format!(
        "only partly done; repeat the command to finish. Cause: {problem}"
    ));
    Ok(NEEDS_ATTENTION.into())
}
