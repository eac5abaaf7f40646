//! `holdfast check`: checks the consistency of accounts, and that groups store the bodies that accounts reference.

use std::collections::BTreeSet;
use std::process::ExitCode;
use std::time::Instant;

use admin_api::{
    CheckAccount, CheckGroup, CheckMail, CheckRow, CompareGroup, CopiesRow, GetNode, GroupCheckRow, group_list,
};
use anyhow::ensure;
use serde::Serialize;

use super::{Global, account, block_on, note};
use crate::admin_client::{AdminClient, CallError};
use crate::exit::{NEEDS_ATTENTION, NOT_DONE};
use crate::limits::{COMPARE_ATTEMPTS_MAX, COMPARE_RETRY_DELAY, MISSING_REPLICA_TIMEOUT, STATUS_TIMEOUT};
use crate::output::{self, Cell, Rows, Tone};
use crate::progress::Progress;

/// Check the consistency of stored data
///
/// For one account, the command checks counts, references, UIDs, quota and tombstones. Without an account, it checks all
/// accounts, the bodies that groups store for them, and whether all replicas of each group are identical.
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast check\n  holdfast check ann@example.org --mail\n\n\
    Exit status: 0 all is well; 3 something is wrong; 1 not all could be checked; 2 wrong usage"
)]
pub(super) struct Check {
    /// An address of the account [default: all accounts and groups]
    account: Option<String>,
    /// Also read every message, including deleted ones that are kept, and list those without an intact copy on any replica
    #[arg(long)]
    mail: bool,
}

#[derive(Serialize)]
struct CheckReport {
    accounts: Vec<CheckedAccount>,
    groups: Vec<CheckedGroup>,
}

#[derive(Serialize)]
struct CheckedGroup {
    group: u32,
    bodies: u64,
    references: u64,
    copies: u64,
    copies_of: u64,
    findings: Vec<String>,
}

impl CheckedGroup {
    fn new(row: GroupCheckRow, copies: CopiesRow) -> Self {
        Self {
            group: row.group,
            bodies: row.bodies,
            references: row.references,
            copies: copies.copies,
            copies_of: copies.copies_of,
            findings: [row.findings, copies.findings].concat(),
        }
    }
}

#[derive(Serialize)]
struct CheckedAccount {
    address: String,
    #[serde(flatten)]
    row: CheckRow,
}

impl CheckReport {
    /// The exit status, and a sentence that explains the status.
    fn verdict(&self) -> (u8, Cell) {
        let partial = self.groups.iter().filter(|group| group.copies < group.copies_of);
        let partial: Vec<u32> = partial.map(|group| group.group).collect();
        match self.findings().len() {
            0 if partial.is_empty() => (0, Tone::Good.cell("all is well: the check found nothing wrong")),
            0 => {
                let groups = group_list(partial);
                let text = format!(
                    "not all was checked: some replicas of {groups} did not answer. Nothing is wrong with the rest"
                );
                (NOT_DONE, Tone::Warning.cell(text))
            }
            1 => (NEEDS_ATTENTION, Tone::Bad.cell("something is wrong: 1 finding")),
            finding_count => (
                NEEDS_ATTENTION,
                Tone::Bad.cell(format!("something is wrong: {finding_count} findings")),
            ),
        }
    }

    /// All findings, each prefixed with its account or group.
    fn findings(&self) -> Vec<String> {
        let accounts = self
            .accounts
            .iter()
            .map(|checked| (checked.address.clone(), &checked.row.findings));
        let groups = self
            .groups
            .iter()
            .map(|checked| (format!("group {}", checked.group), &checked.findings));
        accounts
            .chain(groups)
            .flat_map(|(subject, findings)| findings.iter().map(move |finding| format!("{subject}: {finding}")))
            .collect()
    }
}

pub(super) fn run(global: &Global, arguments: &Check) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    let progress = global.progress();
    let report = block_on(&progress, check(&client, arguments, &progress))??;
    drop(progress);
    if global.json {
        output::json(&report)?;
    } else {
        show(&report)?;
    }
    let (status, verdict) = report.verdict();
    if output::is_terminal() && !global.json {
        output::gap()?;
        output::line(&verdict.painted())?;
    } else if status != 0 || !(global.json || global.quiet) {
        // Standard output has records only.
        note(&verdict.text);
    }
    Ok(status.into())
}

async fn check(client: &AdminClient, arguments: &Check, progress: &Progress) -> anyhow::Result<CheckReport> {
    let (addresses, groups) = match &arguments.account {
        Some(address) => (vec![address.clone()], BTreeSet::new()),
        None => {
            let accounts = account::fetch_accounts(client).await?.into_iter();
            // An account that is being created has no mailboxes yet.
            let created = accounts.filter(|account| account.state != "creating");
            let addresses = created.filter_map(|account| account.addresses.into_iter().next());
            (addresses.collect(), mail_groups(client).await?)
        }
    };
    let mut report = CheckReport {
        accounts: Vec::with_capacity(addresses.len()),
        groups: Vec::with_capacity(groups.len()),
    };
    let total = addresses.len() + groups.len();
    for (completed, address) in addresses.into_iter().enumerate() {
        progress.set_count(&format!("checking {address}"), completed, total);
        let call = CheckAccount {
            address: address.clone(),
        };
        let row = client.call_any(&call).await;
        let mut row = row.map_err(|error| error.with_advice("holdfast account list shows all accounts"))?;
        let mut cursor = arguments.mail.then_some(((0, 0), None));
        while let Some((from, retained)) = cursor {
            let address = address.clone();
            // A page fails if the account switches to another group meanwhile.
            let page = client
                .call_with_retries(&CheckMail {
                    address,
                    from,
                    retained,
                })
                .await?;
            row.findings.extend(page.findings);
            // A node of an older release ignores `retained`, and finds no mailbox at this cursor.
            let in_retained = page.next_retained.map(|next| ((u64::MAX, 0), Some(next)));
            cursor = page.next.map(|next| (next, None)).or(in_retained);
        }
        report.accounts.push(CheckedAccount { address, row });
    }
    let mut first_incomplete_at = None;
    for group in groups {
        let completed = report.accounts.len() + report.groups.len();
        progress.set_count(&format!("checking group {group}"), completed, total);
        let row = client.call_any(&CheckGroup { group }).await?;
        let mut copies = compare_replicas(client, group).await?;
        while copies.copies < copies.copies_of
            && first_incomplete_at.get_or_insert_with(Instant::now).elapsed() < MISSING_REPLICA_TIMEOUT
        {
            tokio::time::sleep(COMPARE_RETRY_DELAY).await;
            copies = compare_replicas(client, group).await?;
        }
        report.groups.push(CheckedGroup::new(row, copies));
    }
    Ok(report)
}

/// Compares the replicas of a group. Retries, because no node can compare during a leader change.
pub(super) async fn compare_replicas(client: &AdminClient, group: u32) -> Result<CopiesRow, CallError> {
    let mut attempts = 1;
    loop {
        match client.call_any(&CompareGroup { group }).await {
            Err(CallError::AllNodesFailed(_)) if attempts < COMPARE_ATTEMPTS_MAX => {
                tokio::time::sleep(COMPARE_RETRY_DELAY).await
            }
            outcome => return outcome,
        }
        attempts += 1;
    }
}

/// The mail groups that have a replica on a reachable node.
pub(super) async fn mail_groups(client: &AdminClient) -> anyhow::Result<BTreeSet<u32>> {
    let answers = client.call_all(&GetNode {}, STATUS_TIMEOUT).await;
    let mut groups: BTreeSet<u32> = BTreeSet::new();
    for (_, answer) in answers {
        match answer {
            Ok(report) => groups.extend(report.replicas.into_iter().map(|replica| replica.group)),
            Err(error) if error.is_denied() => return Err(error.into()),
            Err(_) => {}
        }
    }
    groups.retain(|group| *group != 0);
    ensure!(!groups.is_empty(), "no node reported its groups");
    Ok(groups)
}

fn show(report: &CheckReport) -> std::io::Result<()> {
    let verdict = |findings: &[String]| match findings.len() {
        0 => Tone::Good.cell("ok"),
        finding_count => Tone::Bad.cell(format!("{finding_count} wrong")),
    };
    let account = |checked_item: &CheckedAccount| -> Vec<Cell> {
        let (mailboxes, messages) = (
            checked_item.row.mailboxes.to_string(),
            checked_item.row.messages.to_string(),
        );
        vec![
            checked_item.address.as_str().into(),
            verdict(&checked_item.row.findings),
            mailboxes.into(),
            messages.into(),
        ]
    };
    output::rows(&Rows {
        kind: None,
        header: &["ACCOUNT", "VERDICT", "MAILBOXES", "MESSAGES"],
        rows: &report.accounts.iter().map(account).collect::<Vec<_>>(),
        empty_text: "there is no account yet",
    })?;
    let group = |checked_item: &CheckedGroup| -> Vec<Cell> {
        let (bodies, references) = (checked_item.bodies.to_string(), checked_item.references.to_string());
        let copies = format!("{} of {}", checked_item.copies, checked_item.copies_of);
        let name = format!("group {}", checked_item.group);
        vec![
            name.into(),
            verdict(&checked_item.findings),
            bodies.into(),
            references.into(),
            copies.into(),
        ]
    };
    let groups: Vec<_> = report.groups.iter().map(group).collect();
    if !groups.is_empty() {
        output::gap()?;
        output::rows(&Rows {
            kind: None,
            header: &["GROUP", "VERDICT", "BODIES", "REFERENCES", "REPLICAS COMPARED"],
            rows: &groups,
            empty_text: "",
        })?;
    }
    for finding in report.findings() {
        output::line(&Tone::Bad.cell(finding).painted())?;
    }
    Ok(())
}
