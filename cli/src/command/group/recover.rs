//! `holdfast group recover`: continues each group without a majority from its most complete copy, and then makes the recovered
//! groups agree with the directory.

use std::collections::BTreeSet;
use std::process::ExitCode;

use admin_api::{
    FailureCode, FailureKind, GetLabel, GroupRecoveryReport, Password, ReconcileGroups, RecoverGroup,
    RecoverGroupFromBackup, group_list,
};
use backup_archive::destination::Address;
use clap::Args;
use cluster_config::NodeConfig;
use futures::future::join_all;
use inspect::amounts::bytes;
use inspect::cluster_status::{ClusterStatus, NodeStatus};
use inspect::problem::ProblemKind;
use mail_model::Level;

use crate::admin_client::{AdminClient, CallError, if_known};
use crate::command::backup::access::{KeyOption, LocationOptions, note_versions};
use crate::command::backup::restore::reach_archive;
use crate::command::{Global, note, status};
use crate::exit::NEEDS_ATTENTION;
use crate::limits::GROUP_RECOVERY_CONCURRENCY;
use crate::output::{self, Rows};

/// The group number of the directory.
const DIRECTORY: u32 = 0;

const NO_DIRECTORY: &str = "It can continue only on one of its current replicas, not on a retired one. Start a node that has one, \
    or promote the standby. If none is left, keep all disks, and create a new cluster with holdfast backup restore PLACE --cluster";

#[derive(Args)]
pub(in crate::command) struct Recover {
    /// Perform the recovery, and accept the loss
    #[arg(long, visible_alias = "accept-risk")]
    accept_data_loss: bool,
    /// Only give empty mailboxes to the accounts that running groups lack, and leave the groups that are down as they are
    #[arg(long, conflicts_with_all = ["empty", "from_backup"])]
    accounts_only: bool,
    /// Start this mail group without any mail, if no copy of it answers (repeatable)
    #[arg(long, value_name = "GROUP", value_parser = clap::value_parser!(u32).range(1..))]
    empty: Vec<u32>,
    /// Use this archive for each mail group whose backup is newer than every copy that answers. s3://BUCKET/PREFIX@versions reads
    /// the originals of overwritten and deleted files
    #[arg(long, value_name = "PLACE")]
    from_backup: Option<Address>,
    /// If the archive has lost its newest changes, use the last state that can be read
    #[arg(long, requires = "from_backup")]
    accept_gap: bool,
    #[command(flatten)]
    key: KeyOption,
    #[command(flatten)]
    options: LocationOptions,
}

/// The archive that `--from-backup` names, and its key.
type Backup = (GetLabel, Password);

/// What the command has found or done.
#[derive(Default)]
struct Outcome {
    reports: Vec<GroupRecoveryReport>,
    /// Sentences that follow the table.
    notes: Vec<String>,
    /// Whether a group stays down, or an account cannot be served.
    needs_attention: bool,
    /// The call at which the command has stopped.
    failure: Option<anyhow::Error>,
}

impl Outcome {
    fn add_trouble(&mut self, text: String) {
        self.notes.push(text);
        self.needs_attention = true;
    }
}

pub(super) fn run(global: &Global, args: &Recover) -> anyhow::Result<ExitCode> {
    let client = global.client()?;
    let mut backup = None;
    if let Some(place) = &args.from_backup {
        let reached = reach_archive(global, &client, (place, &args.options), &args.key);
        let (_, archive, key) = reached.inspect_err(|_| note_versions(place))?;
        backup = Some((archive, key));
    }
    let mut outcome = global.block_on(Box::pin(recover(&client, args, backup.as_ref())))??;
    if let Some(error) = outcome.failure.take_if(|_| outcome.reports.is_empty()) {
        return Err(error);
    }
    if global.json {
        output::json(&outcome.reports)?;
    } else if !outcome.needs_attention || !outcome.reports.is_empty() {
        show(&outcome.reports)?;
    }
    describe_undone_changes(&mut outcome);
    if !args.accept_data_loss && !outcome.reports.is_empty() {
        let text = "nothing was changed. If any of the replicas that would be given up may come back, wait for them. \
                    If not, repeat the command with --accept-data-loss";
        outcome.add_trouble(text.to_owned());
    }
    for text in &outcome.notes {
        note(&output::escaped(text));
    }
    if let Some(error) = outcome.failure {
        return Err(error);
    }
    Ok(if outcome.needs_attention {
        NEEDS_ATTENTION.into()
    } else {
        ExitCode::SUCCESS
    })
}

/// The system group is recovered first, because it tracks the other groups.
async fn recover(client: &AdminClient, args: &Recover, backup: Option<&Backup>) -> anyhow::Result<Outcome> {
    let status = status::fetch_status(client).await;
    let status = status::wait_for_account_checks(client, status, ClusterStatus::all_groups_have_leader).await;
    for group in &args.empty {
        anyhow::ensure!(
            status.groups.iter().any(|row| row.group == *group),
            "there is no group {group}"
        );
    }
    let down = status.groups.iter().filter(|group| group.leader.is_none());
    let mut down = Vec::from_iter(down.map(|group| group.group));
    let mut serving = BTreeSet::from_iter(status.groups.iter().map(|group| group.group));
    let mut outcome = Outcome::default();
    if args.accounts_only && !down.is_empty() {
        serving.retain(|group| !down.contains(group));
        outcome.add_trouble(format!(
            "there is still no leader in {}",
            group_list(std::mem::take(&mut down))
        ));
    }
    let (system, mail): (Vec<u32>, Vec<u32>) = down.into_iter().partition(|group| *group == DIRECTORY);
    if status.all_groups_have_leader() {
        for text in &status.unchecked_accounts {
            outcome.add_trouble(text.clone());
        }
    }
    let is_older = |node: &NodeStatus| node.version.is_some() && node.knows < Some(Level::ONE_ZERO.0);
    let older = Vec::from_iter(
        status
            .nodes
            .iter()
            .filter(|node| is_older(node))
            .map(|node| node.name.as_str()),
    );
    if !older.is_empty() && !mail.is_empty() {
        outcome.notes.push(format!(
            "these nodes run an older release, which offers no retired replica and does not check what comes back: {}",
            older.join(", ")
        ));
        if args.accept_data_loss {
            refuse_empty_survivors(client, args, &mail, &older).await?;
        }
    }
    for batch in [&system[..]].into_iter().chain(mail.chunks(GROUP_RECOVERY_CONCURRENCY)) {
        let results = join_all(
            batch
                .iter()
                .map(|group| recover_group(client, args, backup, *group, &older)),
        )
        .await;
        for (group, result) in batch.iter().zip(results) {
            match result {
                Ok(report) => outcome.reports.push(report),
                Err(CallError::Failed { failure }) if failure.code == FailureCode::NeedsUpgrade => {
                    outcome.failure = Some(anyhow::anyhow!(failure.error));
                }
                // For example, the group is about to elect a leader.
                Err(CallError::Failed { failure }) if failure.kind == FailureKind::Refused => note(&failure.error),
                Err(CallError::AllNodesFailed(errors)) if *group != DIRECTORY => {
                    serving.remove(group);
                    outcome.add_trouble(format!("group {group} stays down: {}", distinct_causes(&errors)));
                }
                Err(CallError::AllNodesFailed(errors)) => {
                    anyhow::bail!("the directory stays down: {}. {NO_DIRECTORY}", distinct_causes(&errors))
                }
                // The reports of the other groups are still shown.
                Err(error) => outcome.failure = Some(error.into()),
            }
        }
        if outcome.failure.is_some() {
            return Ok(outcome);
        }
    }
    let missing = Vec::from_iter(
        status
            .problems
            .iter()
            .filter(|problem| problem.kind == ProblemKind::AccountsMissing),
    );
    if !args.accept_data_loss {
        for problem in missing {
            let advice =
                "--accounts-only --accept-data-loss creates empty ones, which holdfast backup restore can then fill";
            outcome.add_trouble(format!("{}; {advice}", problem.description));
        }
    } else {
        if missing.is_empty() && outcome.reports.is_empty() {
            // The call then only completes the review of an interrupted recovery.
            serving.clear();
        } else if missing.is_empty() && system.is_empty() {
            serving.retain(|group| mail.contains(group));
        }
        describe_copies(&mut outcome);
        reconcile(client, Vec::from_iter(serving), &older, &mut outcome).await;
    }
    Ok(outcome)
}

/// A node of an older release would take an empty replica without being asked to.
async fn refuse_empty_survivors(
    client: &AdminClient,
    args: &Recover,
    groups: &[u32],
    older: &[&str],
) -> anyhow::Result<()> {
    for batch in groups.chunks(GROUP_RECOVERY_CONCURRENCY) {
        let previews = batch.iter().map(|&group| async move {
            let call = RecoverGroup {
                group,
                accept_data_loss: false,
                allow_empty: false,
                reports_progress: false,
            };
            client.call_in_order(nodes_for(client, group, older), &call).await
        });
        for report in join_all(previews).await.into_iter().flatten() {
            let (group, from) = (report.group, &report.from);
            anyhow::ensure!(
                report.written_ms > 0 || report.lacks.is_some() || args.empty.contains(&group),
                "the replica of group {group} on {from} is empty, and nothing was changed. Upgrade all nodes, so that other \
                 copies are found, or give up its mail with --empty {group}"
            );
        }
    }
    Ok(())
}

/// The nodes in an order that depends on the group, so that new replicas are spread over them. The `older` nodes come last,
/// because they would overlook a better copy.
fn nodes_for<'c>(client: &'c AdminClient, group: u32, older: &[&str]) -> Vec<&'c NodeConfig> {
    let mut nodes = client.nodes_in_order();
    let first = group as usize % nodes.len().max(1);
    nodes.rotate_left(first);
    nodes.sort_by_key(|node| older.contains(&node.name.as_str()));
    nodes
}

/// Follows a long copy at the node that has begun it.
async fn recover_group(
    client: &AdminClient,
    args: &Recover,
    backup: Option<&Backup>,
    group: u32,
    older: &[&str],
) -> Result<GroupRecoveryReport, CallError> {
    let call = RecoverGroup {
        group,
        accept_data_loss: args.accept_data_loss,
        allow_empty: args.empty.contains(&group),
        reports_progress: true,
    };
    let mut nodes = nodes_for(client, group, older);
    loop {
        let report = match backup {
            Some((archive, key)) if group != DIRECTORY => {
                let call = RecoverGroupFromBackup {
                    recover: call.clone(),
                    archive: archive.clone(),
                    key_password: key.clone(),
                    accept_gap: args.accept_gap,
                };
                client.call_in_order(nodes.clone(), &call).await?
            }
            _ => client.call_in_order(nodes.clone(), &call).await?,
        };
        let Some((node, copied_bytes)) = &report.copying else {
            return Ok(report);
        };
        note(&format!(
            "group {group}: node {node} has copied {}",
            bytes(*copied_bytes)
        ));
        if !args.accept_data_loss {
            return Ok(report);
        }
        nodes.retain(|other| other.name.as_str() == node);
    }
}

/// What the nodes have replied, each sentence once. Nodes that gave no reply are named only if none did.
fn distinct_causes(errors: &[CallError]) -> String {
    let mut causes = BTreeSet::new();
    for error in errors {
        if let CallError::Failed { failure } = error {
            causes.insert(failure.error.clone());
        }
    }
    if causes.is_empty() {
        causes.extend(errors.iter().map(CallError::to_string));
    }
    Vec::from_iter(causes).join("; ")
}

/// Says, before and after a recovery, what an older copy brings back.
fn describe_undone_changes(outcome: &mut Outcome) {
    if outcome.reports.iter().any(|report| report.group == DIRECTORY) {
        let text = "the recovery of group 0 undoes its changes after the last write shown, and no record of them remains: old \
                    passwords, and ended shares, roles and tokens work again until you repeat those changes";
        outcome.notes.push(text.to_owned());
    }
    if outcome
        .reports
        .iter()
        .any(|report| report.group != DIRECTORY && !report.from.is_empty())
    {
        let text = "the recovery of a mail group ends its web sessions, and undoes its changes after the last write shown: deleted \
                    and forgotten mail comes back, and so do ended folder rights, calendar links, forwardings, list members and \
                    visible busy times";
        outcome.notes.push(text.to_owned());
    }
    for report in outcome.reports.iter().filter(|report| !report.to_review.is_empty()) {
        outcome.needs_attention |= report.needs_attention;
        outcome.notes.push(format!(
            "group {} serves again. Review this list, which holdfast events has too. Repeat any command in it, and ask the \
             owners whether they had ended any access in it:",
            report.group
        ));
        outcome
            .notes
            .extend(report.to_review.iter().map(|text| format!("  {text}")));
    }
}

/// Says what an administrator has to do about the groups that continue on a new replica.
fn describe_copies(outcome: &mut Outcome) {
    if outcome
        .reports
        .iter()
        .any(|report| report.to.is_some() && !report.from.is_empty())
    {
        let text = "outgoing mail that was queued in a copy is held, because it may have been sent: see holdfast queue list \
                    --reason restored. Below level 30, mail from webmail is listed with --scheduled instead";
        outcome.notes.push(text.to_owned());
    }
    let lost_pieces: u64 = outcome.reports.iter().map(|report| report.lost_pieces).sum();
    if lost_pieces > 0 {
        let advice = "holdfast check --mail names their messages";
        outcome.add_trouble(format!(
            "pieces that are damaged in every copy: {lost_pieces}; {advice}"
        ));
    }
}

async fn reconcile(client: &AdminClient, groups: Vec<u32>, older: &[&str], outcome: &mut Outcome) {
    match if_known(
        client
            .call_in_order(nodes_for(client, DIRECTORY, older), &ReconcileGroups { groups })
            .await,
    ) {
        Ok(Some(reply)) => {
            // The preview of a recovery could not name these accounts.
            outcome.needs_attention |= !reply.created.is_empty() && !outcome.reports.is_empty();
            for address in reply.created {
                let advice = "holdfast backup restore brings back what the backup has";
                outcome.notes.push(format!(
                    "{address} has lost all its mail, and has empty mailboxes now; {advice}"
                ));
            }
            if reply.erased > 0 {
                outcome
                    .notes
                    .push(format!("accounts that were erased again: {}", reply.erased));
            }
            reply.troubles.into_iter().for_each(|text| outcome.add_trouble(text));
        }
        // The nodes run an older release.
        Ok(None) => {}
        Err(error) => outcome.add_trouble(format!("the accounts were not checked, see holdfast status: {error}")),
    }
}

fn show(reports: &[GroupRecoveryReport]) -> std::io::Result<()> {
    let row = |report: &GroupRecoveryReport| {
        let (from, last_write) = if report.from.is_empty() {
            ("nothing", "-".to_owned())
        } else {
            (report.from.as_str(), output::time(report.written_ms))
        };
        vec![
            report.group.to_string().into(),
            from.into(),
            last_write.into(),
            report.given_up.join(" ").into(),
        ]
    };
    output::rows(&Rows {
        kind: None,
        header: &["GROUP", "GOES ON FROM", "LAST WRITE (UTC)", "GIVEN UP FOR EVER"],
        rows: &reports.iter().map(row).collect::<Vec<_>>(),
        empty_text: "every group has a majority of its replicas",
    })?;
    let mut lines = BTreeSet::new();
    for report in reports {
        lines.extend(report.alternatives.clone());
        if let Some(shelf) = &report.to {
            lines.insert(format!("group {} gets a new replica on {shelf}", report.group));
        } else if let Some(missing_data) = &report.lacks {
            lines.insert(format!("shelf {}: {missing_data}", report.from));
        }
    }
    lines.iter().for_each(|line| note(line));
    Ok(())
}
