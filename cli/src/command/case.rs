//! `holdfast case`: searches of many accounts that a second person approves.

use std::process::ExitCode;

use admin_api::{
    ApproveCase, CaseRow, CaseState, CloseCase, GetCase, ListCases, ListUnreadAccounts, OpenCase, RejectCase,
    RetryCase, SwitchCases, UnreadAccountRow,
};
use serde::Serialize;

use super::{Changed, Global, note};
use crate::admin_client::{AdminClient, CallError};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::{CASE_SILENCE_TIMEOUT, POLL_INTERVAL};
use crate::output::{self, Cell, Rows};
use crate::prompt;

/// Search many accounts for an auditor, with a second person's approval
#[derive(clap::Subcommand)]
#[command(after_help = "Examples:\n  holdfast case enable\n  holdfast case list")]
pub(super) enum Case {
    /// Allow cases; they are off in a new cluster
    #[command(after_help = "Example:\n  holdfast case enable")]
    Enable,
    /// Allow no new cases or approvals, and pause all searches; auditors keep their copies
    #[command(after_help = "Example:\n  holdfast case disable")]
    Disable,
    /// Record a case, which then waits for approval
    #[command(after_help = "Examples:\n  \
        holdfast case open tender --reason 'Court order 17/27' --auditor ida@example.org --team sales --word harbour\n  \
        holdfast case open leak --reason Inquiry --auditor ida@example.org --all --address @example.net --since 2027-01-01\n\n\
        A word matches any part of the header or the text, in any case. Quotes and * have no special meaning. A phrase \
        is missed where a reply has a line break and > within it; one --word for each of its words finds that too. Attachments \
        other than text, such as PDF files, are searched by their names only. An address matches exactly, so also give \
        its aliases and +tags. A domain does not include its subdomains.")]
    Open(Box<Open>),
    /// Approve a case that somebody else has opened, and wait for its search
    #[command(after_help = "Example:\n  holdfast case approve tender\n\n\
        Read the case with holdfast case show first. A token also counts as whoever has created it, and all certificates \
        count as one person.\n\n\
        Exit status 3 means that an account could not be read, or that the search has stopped.")]
    Approve(Start),
    /// Reject a case that waits for approval
    #[command(after_help = "Example:\n  holdfast case reject tender")]
    Reject(Named),
    /// Search the accounts again that could not be read, and wait for that
    #[command(after_help = "Example:\n  holdfast case retry tender\n\n\
        Exit status 3 means that an account could not be read, or that the search has stopped.")]
    Retry(Start),
    /// List all cases
    #[command(after_help = "Example:\n  holdfast case list")]
    List,
    /// Show a case, and each account that could not be read
    #[command(after_help = "Example:\n  holdfast case show tender --wait\n\n\
        Exit status 3 means that the case is open, and has not read every account yet.")]
    Show {
        /// The name of the case
        name: String,
        /// Wait until its search has ended
        #[arg(long)]
        wait: bool,
    },
    /// End a case, and erase its copies
    #[command(after_help = "Example:\n  holdfast case close tender")]
    Close {
        /// The name of the case
        name: String,
        /// Do not ask for confirmation
        #[arg(long)]
        yes: bool,
    },
}

#[derive(clap::Args)]
pub(super) struct Named {
    /// The name of the case
    name: String,
}

#[derive(clap::Args)]
pub(super) struct Start {
    /// The name of the case
    name: String,
    /// Return as soon as the search has begun
    #[arg(long)]
    no_wait: bool,
}

#[derive(clap::Args)]
pub(super) struct Open {
    /// A new name, of lower-case letters, digits and hyphens
    name: String,
    /// Why the search is needed
    #[arg(long, value_name = "TEXT")]
    reason: String,
    /// The only person who can read the copies
    #[arg(long, value_name = "ADDRESS")]
    auditor: String,
    /// Search every account, also removed ones
    #[arg(long, conflicts_with_all = ["account", "team", "domain", "hold"])]
    all: bool,
    /// Search this account, also if it is removed; may be repeated
    #[arg(long, value_name = "ADDRESS")]
    account: Vec<String>,
    /// Search the present members of this team; may be repeated
    #[arg(long)]
    team: Vec<String>,
    /// Search the accounts that this hold covers, also those that have left its teams or domains; may be repeated
    #[arg(long, value_name = "NAME")]
    hold: Vec<String>,
    /// Search the accounts of this domain; may be repeated
    #[arg(long)]
    domain: Vec<String>,
    /// A hit contains this word or phrase; if repeated, all of them
    #[arg(long, value_name = "TEXT")]
    word: Vec<String>,
    /// A hit contains this word or phrase; if repeated, one of them
    #[arg(long, value_name = "TEXT")]
    any_word: Vec<String>,
    /// A hit is from or to this address or @domain; if repeated, one of them
    #[arg(long)]
    address: Vec<String>,
    /// The first day of arrival, in the cluster's time zone
    #[arg(long, value_name = "DATE")]
    since: Option<String>,
    /// The last day of arrival
    #[arg(long, value_name = "DATE")]
    until: Option<String>,
    /// Also search contacts and events, by words and addresses only
    #[arg(long)]
    with_items: bool,
}

/// The JSON of one case.
#[derive(Serialize)]
struct Report {
    #[serde(flatten)]
    case: CaseRow,
    unread_accounts: Vec<UnreadAccountRow>,
}

pub(super) fn run(global: &Global, command: &Case) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    let done = |text: &str, what: &str, done: &str| global.report_done(text, &Changed { what, done });
    match command {
        Case::Enable | Case::Disable => {
            let enabled = matches!(command, Case::Enable);
            global.block_on(client.call_any(&SwitchCases { enabled }))??;
            let state = if enabled { "enabled" } else { "disabled" };
            done(&format!("cases are {state}"), "cases", state)?;
        }
        Case::Open(open) => {
            let case = global.block_on(client.call_any(&open.request()))??;
            anyhow::ensure!(
                case.terms.holds.len() == open.hold.len(),
                "a node of an older release has recorded the case without its holds: run holdfast case close {}, and open a \
                 new case after holdfast upgrade finish",
                open.name
            );
            if !open.team.is_empty() && open.hold.is_empty() {
                note("former members of a team are not searched; if the team is under a hold, --hold includes them");
            }
            let text = format!(
                "case {0} waits for a second person: holdfast case approve {0}",
                open.name
            );
            global.report_done(&text, &case)?;
            if !case.omitted_accounts.is_empty() {
                note(&output::escaped(&format!(
                    "the case omits accounts that a legal hold on its teams or domains covers: {}. To search them too, open a \
                     case with --hold or --account",
                    inspect::amounts::abridged(&case.omitted_accounts)
                )));
                return Ok(NEEDS_ATTENTION.into());
            }
        }
        Case::Approve(start) => {
            let name = start.name.clone();
            global.block_on(client.call_any(&ApproveCase { name }))??;
            return follow(global, &client, start);
        }
        Case::Retry(start) => {
            let name = start.name.clone();
            global.block_on(client.call_any(&RetryCase { name }))??;
            return follow(global, &client, start);
        }
        Case::Reject(Named { name }) => {
            global.block_on(client.call_any(&RejectCase { name: name.clone() }))??;
            done(&format!("case {name} is rejected"), name, "rejected")?;
        }
        Case::Close { name, yes } => {
            if !*yes {
                prompt::confirm(&format!(
                    "Erase the copies of the case {name:?}? This cannot be undone."
                ))?;
            }
            global.block_on(client.call_any(&CloseCase { name: name.clone() }))??;
            done(
                &format!("case {name} is closed, and its copies are being erased"),
                name,
                "closed",
            )?;
        }
        Case::List => list(global, &client)?,
        Case::Show { name, wait } => {
            let state = show(global, &client, name, *wait)?;
            return Ok(status(matches!(
                state,
                CaseState::Complete | CaseState::Rejected | CaseState::Closed
            )));
        }
    }
    Ok(ExitCode::SUCCESS)
}

impl Open {
    fn request(&self) -> OpenCase {
        OpenCase {
            name: self.name.clone(),
            reason: self.reason.clone(),
            auditor: self.auditor.clone(),
            all: self.all,
            accounts: self.account.clone(),
            teams: self.team.clone(),
            holds: self.hold.clone(),
            domains: self.domain.clone(),
            words: self.word.clone(),
            any_words: self.any_word.clone(),
            addresses: self.address.clone(),
            since: self.since.clone(),
            until: self.until.clone(),
            with_items: self.with_items,
        }
    }
}

fn status(is_done: bool) -> ExitCode {
    if is_done {
        ExitCode::SUCCESS
    } else {
        NEEDS_ATTENTION.into()
    }
}

fn follow(global: &Global, client: &AdminClient, start: &Start) -> anyhow::Result<ExitCode> {
    let state = show(global, client, &start.name, !start.no_wait)?;
    Ok(status(
        state == CaseState::Complete || state == CaseState::Searching && start.no_wait,
    ))
}

/// Waits through failovers, until the search has ended or has had an obstacle for a long time.
async fn wait_for_search(client: &AdminClient, name: &str) -> Result<(), CallError> {
    let (call, mut healthy_at) = (GetCase { name: name.to_owned() }, std::time::Instant::now());
    loop {
        match client.call_any(&call).await {
            Ok(case) if case.state != CaseState::Searching => return Ok(()),
            Ok(case) if case.obstacle.is_none() => healthy_at = std::time::Instant::now(),
            Err(error) if error.is_refusal() => return Err(error),
            outcome if healthy_at.elapsed() >= CASE_SILENCE_TIMEOUT => return outcome.map(drop),
            _ => {}
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

async fn read(client: &AdminClient, name: &str, waits: bool) -> Result<Report, CallError> {
    if waits {
        wait_for_search(client, name).await?;
    }
    let case = client.call_any(&GetCase { name: name.to_owned() }).await?;
    let unread_accounts = if case.unread > 0 {
        let name = name.to_owned();
        client.fetch_all(ListUnreadAccounts { name, after: None }).await?
    } else {
        Vec::new()
    };
    Ok(Report { case, unread_accounts })
}

fn show(global: &Global, client: &AdminClient, name: &str, waits: bool) -> anyhow::Result<CaseState> {
    let report = global.block_on(read(client, name, waits))??;
    if global.json {
        output::json(&report)?;
        return Ok(report.case.state);
    }
    for (label, value) in report.case.facts(&|time_ms| format!("{} UTC", output::time(time_ms))) {
        output::line(&output::escaped(&format!("{:<19}{value}", format!("{label}:"))))?;
    }
    for row in &report.unread_accounts {
        output::line(&output::escaped(&format!(
            "{:<19}{}: {}",
            "Not read:", row.address, row.error
        )))?;
    }
    if report.case.state == CaseState::Incomplete && report.case.unread > 0 {
        note(&format!(
            "holdfast case retry {name} searches the accounts again that were not read"
        ));
    }
    Ok(report.case.state)
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let mut cases = Vec::<CaseRow>::new();
    let is_enabled = loop {
        let after = cases.last().map(|case| case.terms.name.clone());
        let page = global.block_on(client.call_any(&ListCases { after }))??;
        cases.extend(page.rows);
        if !page.more {
            break page.enabled;
        }
    };
    if !is_enabled && !global.quiet {
        note("cases are switched off: holdfast case enable switches them on");
    }
    if global.json {
        return output::json(&cases);
    }
    let row = |case: CaseRow| -> Vec<Cell> {
        vec![
            case.terms.name.into(),
            case.state.name().to_owned().into(),
            case.terms.auditor.into(),
            case.opened_by.into(),
            case.approved_by.unwrap_or_else(|| "-".to_owned()).into(),
            case.copies.to_string().into(),
            case.unread.to_string().into(),
        ]
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &[
            "NAME",
            "STATE",
            "AUDITOR",
            "OPENED BY",
            "APPROVED BY",
            "COPIES",
            "NOT READ",
        ],
        rows: &Vec::from_iter(cases.into_iter().map(row)),
        empty_text: "there are no cases: holdfast case open makes one",
    })?)
}
