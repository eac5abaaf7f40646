//! `holdfast site merge`: chooses the most complete replica that the former primary site keeps of each group, and has its node
//! copy what only that replica has.
//!
//! Invariant: nothing is recorded as merged while a replica that cannot be read may be more complete.

use std::collections::{BTreeMap, BTreeSet};
use std::process::ExitCode;

use admin_api::{
    DirectoryChanges, KeptReplicaRow, LeftOut, ListKeptReplicas, MergeDirectory, MergedGroup, RestoreReport,
    RestoredAccount, StartMerge,
};
use clap::Args;
use cluster_config::NodeConfig;
use mail_model::GroupId;
use serde::Serialize;

use crate::admin_client::AdminClient;
use crate::command::backup::restore::follow;
use crate::command::mailbox::deleted::counted;
use crate::command::{Global, block_on, note};
use crate::exit::NEEDS_ATTENTION;
use crate::output::{self, Cell, Rows};
use crate::progress::Progress;

const OLDER_NODE: &str =
    "these nodes run a release that ends no access; upgrade them before a merge, or ask users to check their shares";

/// Copy what only the former primary site has into the cluster, after a promotion
///
/// The nodes of that site must run. Messages, folders, cards, events and queued mail of the lost seconds come back, whatever the
/// quota. Outgoing mail is held. What users have deleted since the promotion stays deleted. First the merge ends the access that the
/// old site had ended, such as shares, passwords and roles. Changes of flags and list members are not merged, and other changes of
/// filters and of the directory are only named. The command can be repeated, and ends with 0 only if nothing is missing and no
/// access had to be ended.
#[derive(Args)]
#[command(after_help = "Examples:\n  holdfast site merge --dry-run\n  holdfast site merge")]
pub(in crate::command) struct Merge {
    /// Show what would be copied, and change nothing
    #[arg(long)]
    dry_run: bool,
}

/// The result of a merge, as `--json` shows it.
#[derive(Default, Serialize)]
pub(in crate::command) struct Report {
    site: String,
    dry_run: bool,
    pub(in crate::command) is_complete: bool,
    groups: Vec<MergedGroup>,
    accounts: Vec<RestoredAccount>,
    ended_access: Vec<String>,
    left_out: Vec<LeftOut>,
    pub(in crate::command) troubles: Vec<String>,
    /// The nodes whose release ends no access in a merge.
    #[serde(skip)]
    older_nodes: Vec<String>,
}

impl Report {
    pub(in crate::command) fn new(site: String, dry_run: bool) -> Self {
        Self {
            site,
            dry_run,
            ..Self::default()
        }
    }
}

/// The most complete replica of each group, and its node.
pub(in crate::command) type Sources<'c> = BTreeMap<u32, (KeptReplicaRow, &'c NodeConfig)>;

pub(super) fn run(global: &Global, merge: &Merge) -> anyhow::Result<ExitCode> {
    let (client, progress) = (global.strict_client()?, global.progress());
    let report = block_on(&progress, Box::pin(merge_site(&client, merge.dry_run, &progress)))??;
    drop(progress);
    conclude(global, &report)
}

/// Shows the result of a merge, and returns the exit status.
pub(in crate::command) fn conclude(global: &Global, report: &Report) -> anyhow::Result<ExitCode> {
    show(global, report)?;
    let lacks_something = |account: &RestoredAccount| {
        account.trouble.is_some() || account.lacking > 0 || account.left_out.iter().any(|row| row.needs_attention)
    };
    let needs_attention = !report.troubles.is_empty()
        || !(report.is_complete || report.dry_run)
        || report.left_out.iter().any(|row| row.needs_attention)
        || report.accounts.iter().any(lacks_something)
        // Somebody may have given the same access again on purpose.
        || !ended_access(report).is_empty();
    Ok(if needs_attention {
        NEEDS_ATTENTION.into()
    } else {
        ExitCode::SUCCESS
    })
}

async fn merge_site(client: &AdminClient, dry_run: bool, progress: &Progress) -> anyhow::Result<Report> {
    let state = client.call_any(&ListKeptReplicas {}).await?;
    anyhow::ensure!(
        !state.site.is_empty(),
        "no site keeps replicas from before a promotion: use holdfast group merge"
    );
    let mut report = Report::new(state.site, dry_run);
    let sources = find_sources(client, &mut report).await;
    anyhow::ensure!(
        !sources.is_empty() || report.troubles.is_empty(),
        "no replica at site {} can be read, and nothing changed:\n{}\n{}",
        report.site,
        output::escaped(&report.troubles.join("; ")),
        backup_advice(state.promoted_ms)
    );
    let has_all_replicas = report.troubles.is_empty();
    for group in state
        .unmerged_groups
        .iter()
        .filter(|group| !sources.contains_key(*group))
    {
        report
            .troubles
            .push(format!("no old replica of group {group} was found"));
    }
    if state.unmerged_groups.iter().any(|group| !sources.contains_key(group)) {
        report.troubles.push(backup_advice(state.promoted_ms));
    }
    Box::pin(merge_sources(
        client,
        sources,
        (has_all_replicas, &state.unmerged_groups),
        progress,
        report,
    ))
    .await
}

/// Merges the chosen replicas. If `report` names no site, they are newer replicas, each of which can be merged without the others.
pub(in crate::command) async fn merge_sources(
    client: &AdminClient,
    mut sources: Sources<'_>,
    (has_all_replicas, unmerged_groups): (bool, &[u32]),
    progress: &Progress,
    mut report: Report,
) -> anyhow::Result<Report> {
    let (directory, dry_run) = (sources.remove(&GroupId::SYSTEM.0), report.dry_run);
    anyhow::ensure!(
        directory.is_some() || has_all_replicas,
        "no old replica of the directory can be read, so merged mail could reach people whose access had ended. Nothing \
         changed:\n{}",
        output::escaped(&report.troubles.join("; "))
    );
    let mut changes = DirectoryChanges::default();
    if let Some((KeptReplicaRow { replica, .. }, node)) = directory {
        let call = MergeDirectory {
            replica,
            is_final: false,
            ends_access: !dry_run,
        };
        changes = client.call(node, &call).await?;
    }
    let mut running_groups = BTreeSet::from_iter(changes.lost_accounts.iter().map(|lost| lost.group));
    running_groups.retain(|group| report.site.is_empty() && !sources.contains_key(group));
    let mut unchecked_groups = Vec::from_iter(sources.keys().copied());
    if !has_all_replicas {
        unchecked_groups.extend(unmerged_groups);
    }
    let mut jobs = Vec::new();
    for node in &client.config().nodes {
        let own = sources.values().filter(|(_, holder)| holder.name == node.name);
        let mut call = StartMerge {
            replicas: own.map(|(row, _)| row.replica).collect(),
            lost_accounts: changes.lost_accounts.clone(),
            // Without the old directory, the mail of an account that only it has may be overlooked.
            is_final: has_all_replicas && (directory.is_some() || report.site.is_empty()),
            dry_run,
            ..StartMerge::default()
        };
        if directory.as_ref().is_some_and(|(_, holder)| holder.name == node.name) {
            call.running_groups.extend(&running_groups);
        }
        if !call.replicas.is_empty() || !call.running_groups.is_empty() {
            jobs.push((node, call));
        }
    }
    // A group's queue may have mail for the accounts of any group, so a first round ends the access in all of them. The second
    // round tries again where that has failed.
    let mut first_round = Report::default();
    for (node, call) in &jobs {
        let checked: Vec<u32> = if dry_run || report.older_nodes.contains(&node.name.to_string()) {
            let own = sources.iter().filter(|(_, (_, holder))| holder.name == node.name);
            own.map(|(group, _)| *group).collect()
        } else {
            let call = StartMerge {
                only_access: true,
                ..call.clone()
            };
            run_job((client, *node), &call, progress, &mut first_round).await
        };
        unchecked_groups.retain(|group| !checked.contains(group));
    }
    for (node, mut call) in jobs {
        call.unchecked_groups.clone_from(&unchecked_groups);
        run_job((client, node), &call, progress, &mut report).await;
    }
    add_first_round(&mut report, first_round);
    let is_final = report.troubles.is_empty() && !dry_run && report.groups.iter().all(|group| group.is_merged);
    if let Some((KeptReplicaRow { replica, .. }, node)) = directory.filter(|_| is_final) {
        let call = MergeDirectory {
            replica,
            is_final,
            ends_access: true,
        };
        match client.call(node, &call).await {
            Ok(last) => {
                changes.is_complete = last.is_complete;
                changes.ended_access.extend(last.ended_access);
            }
            Err(error) => report.troubles.push(error.to_string()),
        }
    }
    (report.left_out, report.is_complete) = (changes.left_out, changes.is_complete);
    report.ended_access = changes.ended_access;
    if !report.older_nodes.is_empty() {
        report.left_out.push(LeftOut {
            kind: "access check".to_owned(),
            count: report.older_nodes.len() as u64,
            names: report.older_nodes.clone(),
            reason: OLDER_NODE.to_owned(),
            needs_attention: !unmerged_groups.is_empty(),
        });
    }
    Ok(report)
}

/// Adds the access that the first round has ended, so that each account still has one row.
fn add_first_round(report: &mut Report, first_round: Report) {
    for row in first_round.accounts {
        match report.accounts.iter_mut().find(|other| other.address == row.address) {
            Some(other) => other.ended_access.extend(row.ended_access),
            None => report.accounts.push(row),
        }
    }
    // If the reply of a job was lost, that job may have ended access that is not listed.
    for text in first_round.troubles {
        if !report.troubles.contains(&text) {
            report.troubles.push(text);
        }
    }
}

/// The archive has the old site's history only for times before the promotion.
fn backup_advice(promoted_ms: Option<u64>) -> String {
    let time = promoted_ms.map_or_else(
        || "TIME OF THE DISASTER".to_owned(),
        |ms| output::time(ms.saturating_sub(1)),
    );
    format!(
        "if the old disks are lost, the backup may have their last mail: run holdfast backup restore with \
         --all-accounts --in-place --at '{time}' --accept-gap --dry-run"
    )
}

async fn find_sources<'c>(client: &'c AdminClient, report: &mut Report) -> Sources<'c> {
    let mut sources: Sources<'c> = BTreeMap::new();
    for node in &client.config().nodes {
        // A node without a site in this tool's cluster file may belong to the former one.
        if node.site.as_ref().is_some_and(|site| site.name != report.site) {
            continue;
        }
        match client.call(node, &ListKeptReplicas {}).await {
            Ok(kept) => {
                let troubles = kept.troubles.iter().map(|text| format!("node {}: {text}", node.name));
                report.troubles.extend(troubles);
                if kept.promoted_ms.is_none() && !kept.replicas.is_empty() {
                    report.older_nodes.push(node.name.to_string());
                }
                add_sources(&mut sources, node, kept.replicas);
            }
            Err(error) => report.troubles.push(format!(
                "node {} may have more mail: start it, or remove it if it is lost: {error}",
                node.name
            )),
        }
    }
    sources
}

/// Takes those replicas of a node that are more complete than the chosen ones.
pub(in crate::command) fn add_sources<'c>(sources: &mut Sources<'c>, node: &'c NodeConfig, rows: Vec<KeptReplicaRow>) {
    let log_end = |row: &KeptReplicaRow| (row.term, row.leader, row.index);
    for row in rows {
        if sources
            .get(&row.group)
            .is_none_or(|(best, _)| log_end(best) < log_end(&row))
        {
            sources.insert(row.group, (row, node));
        }
    }
}

/// Returns the groups in which nothing has failed.
async fn run_job(
    (client, node): (&AdminClient, &NodeConfig),
    call: &StartMerge,
    progress: &Progress,
    report: &mut Report,
) -> Vec<u32> {
    let mut rows = RestoreReport::default();
    let outcome = match client.call(node, call).await {
        Ok(job) => follow((client, node), job, progress, &mut rows).await,
        Err(error) => Err(error.into()),
    };
    let trouble = outcome.err().map(|error| error.to_string()).or(rows.trouble);
    report
        .troubles
        .extend(trouble.map(|text| format!("node {}: {text}", node.name)));
    add_rows(report, rows.accounts)
}

/// The row of a group follows those of its accounts. Returns the groups in which nothing has failed.
fn add_rows(report: &mut Report, rows: Vec<RestoredAccount>) -> Vec<u32> {
    let (mut succeeded, mut has_failed) = (Vec::new(), false);
    for row in rows {
        has_failed |= row.trouble.is_some();
        let Some(group) = row.merged_group else {
            report.accounts.push(row);
            continue;
        };
        if !std::mem::take(&mut has_failed) {
            succeeded.push(group.group);
        }
        report.groups.push(group);
        report
            .troubles
            .extend(row.trouble.map(|text| format!("group {}: {text}", group.group)));
    }
    succeeded
}

fn show(global: &Global, report: &Report) -> anyhow::Result<()> {
    if global.json {
        return output::json(report);
    }
    let say = |text: &str| note(&output::escaped(text));
    if !global.quiet || report.dry_run {
        output::rows(&Rows {
            kind: Some("account"),
            header: &["ACCOUNT", "MESSAGES", "CARDS", "EVENTS"],
            rows: &account_rows(&report.accounts),
            empty_text: "no account lacks mail, cards or events",
        })?;
        let queued: u64 = report.groups.iter().map(|group| group.queued).sum();
        let held: u64 = report.groups.iter().map(|group| group.held).sum();
        if queued + held > 0 {
            output::line(&format!(
                "queued for local accounts: {queued}; outgoing and held: {held}"
            ))?;
        }
        let repaired: u64 = report.groups.iter().map(|group| group.repaired_pieces).sum();
        if repaired > 0 {
            output::line(&format!(
                "damaged pieces of older messages that were repaired: {repaired}"
            ))?;
        }
        if held > 0 && !report.dry_run {
            say("the held mail may have been sent already: see holdfast queue list --reason restored");
            say("it leaves only after holdfast queue release --reason restored");
        }
    }
    note_ended_access(report);
    for account in &report.accounts {
        let address = &account.address;
        if let Some(text) = &account.trouble {
            say(&format!("{address}: {text}"));
        }
        if account.lacking > 0 {
            let messages = counted(account.lacking, "message");
            say(&format!("{address}: {messages} not merged: damaged in the old replica"));
        }
        note_left_out(address, &account.left_out);
    }
    let mut left_out = report.left_out.clone();
    // The list of ended access says what has become of these passwords.
    left_out.retain(|row| row.kind != "password" || report.ended_access.is_empty());
    note_left_out("directory", &left_out);
    for text in &report.troubles {
        say(text);
    }
    let site = &report.site;
    if site.is_empty() {
        return Ok(());
    }
    if report.is_complete && !global.quiet {
        say(&format!(
            "the merge is complete: holdfast site standby {site} deletes the old replicas, and makes that site the standby"
        ));
    } else if !report.is_complete && !report.dry_run {
        say(&format!(
            "the merge is incomplete, and site {site} keeps its replicas: correct the above, and repeat the command"
        ));
    }
    Ok(())
}

/// Leaves out the accounts that had all their writes of the lost seconds already.
fn account_rows(accounts: &[RestoredAccount]) -> Vec<Vec<Cell>> {
    let gains = |account: &&RestoredAccount| message_count(account) + account.cards + account.events > 0;
    accounts.iter().filter(gains).map(cells).collect()
}

fn message_count(account: &RestoredAccount) -> u64 {
    account.folders.iter().map(|folder| folder.messages).sum()
}

fn cells(account: &RestoredAccount) -> Vec<Cell> {
    let fields = [
        account.address.clone(),
        message_count(account).to_string(),
        account.cards.to_string(),
        account.events.to_string(),
    ];
    fields.map(Cell::from).into()
}

fn ended_access(report: &Report) -> Vec<String> {
    let mut lines = report.ended_access.clone();
    for account in &report.accounts {
        lines.extend(
            account
                .ended_access
                .iter()
                .map(|text| format!("{}: {text}", account.address)),
        );
    }
    lines
}

fn note_ended_access(report: &Report) {
    let lines = ended_access(report);
    if !lines.is_empty() {
        let verb = if report.dry_run { "would end" } else { "has ended" };
        note(&format!(
            "the merge {verb} this access, which the old replicas no longer gave:"
        ));
    }
    for line in lines {
        note(&output::escaped(&format!("  {line}")));
    }
}

fn note_left_out(subject: &str, rows: &[LeftOut]) {
    for row in rows {
        let things = counted(row.count, &row.kind);
        note(&output::escaped(&format!(
            "{subject}: {things} not merged: {}",
            row.reason
        )));
        for name in &row.names {
            note(&output::escaped(&format!("  {name}")));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn group_with_a_failed_account_stays_unchecked_and_the_account_keeps_one_row() {
        let group = |group| RestoredAccount {
            merged_group: Some(MergedGroup {
                group,
                ..MergedGroup::default()
            }),
            ..RestoredAccount::default()
        };
        let failed = RestoredAccount {
            trouble: Some("no leader".to_owned()),
            ended_access: vec!["a link".to_owned()],
            ..RestoredAccount::default()
        };
        let (mut first_round, mut report) = (Report::default(), Report::default());
        assert_eq!(add_rows(&mut first_round, vec![failed, group(1), group(2)]), [2]);
        add_rows(&mut report, vec![RestoredAccount::default()]);
        add_first_round(&mut report, first_round);
        assert_eq!((report.accounts.len(), ended_access(&report).len()), (1, 1));
    }

    #[test]
    fn account_that_lacks_nothing_has_no_row() {
        let with_card = RestoredAccount {
            cards: 1,
            ..RestoredAccount::default()
        };
        let with_known_folder = RestoredAccount {
            folders: vec![admin_api::RestoredFolder::default()],
            ..RestoredAccount::default()
        };
        assert_eq!(account_rows(&[RestoredAccount::default(), with_known_folder]).len(), 0);
        assert_eq!(account_rows(&[with_card]).len(), 1);
    }
}
