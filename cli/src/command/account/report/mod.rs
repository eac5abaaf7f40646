//! `holdfast account report`: gathers all that is stored about a person, for a data-protection request.
//!
//! Invariants
//! - The index names every part that is incomplete, and what a report never has. It is written last, so a directory without it is
//!   an interrupted report.
//! - The exit status is 0 only if every part is complete.

mod deleted;
mod files;
mod logs;
mod parts;

use std::path::PathBuf;
use std::process::ExitCode;

use admin_api::AccountRow;
use anyhow::{Context, ensure};
use mail_model::Address;
use serde::Serialize;

use self::files::{ReportDir, Written};
use self::parts::{PARTS, Part};
use crate::admin_client::AdminClient;
use crate::command::{Global, hold, note};
use crate::exit::NEEDS_ATTENTION;
use crate::output::{self, Cell, Rows, Tone};

const INDEX_FILE: &str = "index.txt";

/// The data about a person that no report has.
const NOT_INCLUDED: [&str; 13] = [
    "backups, which keep earlier states of the account until they are pruned",
    "what a hold, a case or an archive of journal reports keeps, if there is any, and the records about those",
    "passwords, the key of a second factor, and the secrets of sessions",
    "the content of mail that waits in a queue; items.json names such mail",
    "messages in other people's mailboxes, and the text of posts in the archives of mailing lists",
    "hidden folders that a restore or a merge has left, IMAP metadata other than preferences, and the last day's uploads",
    "subscriptions to other people's folders, address books and calendars, and the notifications that those were shared",
    "the events of subscribed outside calendars, and the copies of invitations in CalDAV's scheduling inbox",
    "what the person has done as an administrator, which holdfast audit --actor lists",
    "derived data: the search index, hashes of earlier recipients, and what a spam filter has learned",
    "log rows and events from before the account was created, when its addresses may have had another owner",
    "the system logs of the machines, and the networks from which each node has seen logins",
    "data at other servers, such as an LDAP source, an OAuth issuer or a relay",
];

/// Write all that is stored about a person into a directory, for a data-protection request
///
/// It has the account's data and settings, its mail, scripts, cards and calendars, what is deleted but still retained, its rows of
/// the delivery logs, the events and audit records that name it, and where its posts to mailing lists are. index.txt says what each
/// file is, and what is not included. The event log records the access.
#[derive(clap::Args)]
#[command(
    after_help = "Example:\n  holdfast account report ann@example.org --out ann-report\n\n\
    Mail and logs also name other people, so check the files before you hand them out. A removed account has to be restored \
    first.\n\nExits with status 3 if any part is incomplete."
)]
pub(in crate::command) struct Report {
    /// An address of the account
    address: String,
    /// A directory that is empty or does not exist
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
    /// List the parts, and read and write none
    #[arg(long)]
    dry_run: bool,
}

/// The outcome for one [`Part`].
#[derive(Serialize)]
struct PartRow {
    path: &'static str,
    description: &'static str,
    #[serde(flatten)]
    written: Written,
}

pub(super) fn run(global: &Global, client: &AdminClient, report: &Report) -> anyhow::Result<ExitCode> {
    let account = super::find(global, client, &report.address)?;
    ensure!(
        !account.details.is_list,
        "{} is a mailing list, not the account of a person: holdfast export writes its archive",
        report.address
    );
    let (address, out) = (Address::new(&report.address)?, report.out.display());
    let dir = ReportDir::new(&report.out).with_context(|| format!("use {out}"))?;
    if !report.dry_run {
        dir.create().with_context(|| format!("create {out}"))?;
    }
    let mut rows = Vec::new();
    for (part, path, description) in PARTS {
        let written = if report.dry_run {
            Written::default()
        } else {
            global.block_on(gather(part, client, (&address, &account), &dir, path))?
        };
        rows.push(PartRow {
            path,
            description,
            written,
        });
    }
    if !report.dry_run {
        let written = dir.write(INDEX_FILE, index(&account, &rows).as_bytes());
        written.with_context(|| format!("write {out}/{INDEX_FILE}"))?;
    }
    let consequence = "the report does not show that, and lacks the deleted and sent data that only the hold keeps";
    hold::note_holds(global, client, Some(report.address.as_str()), consequence);
    print(global, report, &rows)
}

async fn gather(
    part: Part,
    client: &AdminClient,
    person: (&Address, &AccountRow),
    dir: &ReportDir,
    path: &str,
) -> Written {
    let outcome = Box::pin(part.write(client, person, dir, path)).await;
    outcome.unwrap_or_else(|error| Written {
        missing: vec![format!("{error:#}")],
        ..Written::default()
    })
}

fn is_complete(rows: &[PartRow]) -> bool {
    rows.iter().all(|row| row.written.missing.is_empty())
}

fn index(account: &AccountRow, rows: &[PartRow]) -> String {
    let now = jiff::Timestamp::now().strftime("%Y-%m-%d %H:%M:%S");
    let state = if is_complete(rows) { "complete" } else { "INCOMPLETE" };
    let mut lines = vec![
        format!(
            "Data about {} (account {})",
            account.addresses.join(", "),
            account.account
        ),
        format!("Gathered {now} UTC. This report is {state}."),
        "Fields that end in _ms are times in milliseconds since 1970, UTC.".to_owned(),
    ];
    for PartRow {
        path,
        description,
        written,
    } in rows
    {
        lines.extend([String::new(), (*path).to_owned(), format!("  {description}")]);
        lines.extend(written.count.map(|count| format!("  entries: {count}")));
        lines.extend(written.notes.iter().map(|text| format!("  note: {text}")));
        lines.extend(written.missing.iter().map(|text| format!("  MISSING: {text}")));
    }
    lines.push("\nNot included:".to_owned());
    lines.extend(NOT_INCLUDED.map(|text| format!("  - {text}")));
    output::escaped(&lines.join("\n")) + "\n"
}

fn print(global: &Global, report: &Report, rows: &[PartRow]) -> anyhow::Result<ExitCode> {
    let out = report.out.display().to_string();
    if global.json {
        output::json(&serde_json::json!({
            "address": report.address,
            "directory": out,
            "dry_run": report.dry_run,
            "is_complete": is_complete(rows),
            "parts": rows,
            "not_included": NOT_INCLUDED,
        }))?;
    } else if !global.quiet || report.dry_run {
        let cells = |row: &PartRow| -> Vec<Cell> {
            let status = match (report.dry_run, row.written.missing.is_empty()) {
                (true, _) => Tone::Good.cell("planned"),
                (false, true) => Tone::Good.cell("complete"),
                (false, false) => Tone::Bad.cell("incomplete"),
            };
            let count = row.written.count.map_or("-".to_owned(), |count| count.to_string());
            vec![status, row.path.into(), count.into(), row.description.into()]
        };
        output::rows(&Rows {
            kind: None,
            header: &["STATUS", "PATH", "ENTRIES", "CONTENT"],
            rows: &rows.iter().map(cells).collect::<Vec<_>>(),
            empty_text: "",
        })?;
        note(&if report.dry_run {
            "dry run: nothing was written".to_owned()
        } else {
            format!("{out}/{INDEX_FILE} says what is included and what is not")
        });
    }
    for row in rows {
        for text in &row.written.missing {
            note(&output::escaped(&format!("{} is incomplete: {text}", row.path)));
        }
    }
    Ok(if is_complete(rows) {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    })
}
