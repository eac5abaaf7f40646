//! `holdfast backup restore --cluster`: bootstraps a cluster like `holdfast init`, with the groups of a backup.
//!
//! The node binary reads the backup, because this tool cannot replay a log. The node binary receives the keys on standard input.

use std::path::PathBuf;
use std::process::ExitCode;
use std::time::SystemTime;

use anyhow::{Context, bail, ensure};
use backup_archive::destination::Address;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::ClusterConfig;
use cluster_config::limits::VERSION_1_ROWS_MAX;
use cluster_config::restored::{AccountFinding, AccountOutcome, BackupSource, BackupSurvey, SurveyRequest};
use mail_model::Level;
use serde::Serialize;

use super::access::{ArchiveKey, KeyOption, LocationOptions};
use super::replay::run_node_binary;
use crate::bootstrap::{ClusterDraft, NodeLocations, PlannedCluster, RecoveryKey};
use crate::command::config::too_many_groups_warning;
use crate::command::mailbox::deleted::counted;
use crate::command::queue::CANCELLED_MAIL_WARNING;
use crate::command::{Global, init, moment, note};
use crate::exit::NEEDS_ATTENTION;
use crate::output;

const HELP_HEADING: &str = "Options for a whole cluster";

/// Options that apply only to restoring a whole cluster.
#[derive(clap::Args)]
#[group(skip)]
pub(super) struct Options {
    /// Create the cluster of the cluster file from the backup, instead of holdfast init
    #[arg(long, help_heading = HELP_HEADING)]
    pub(super) cluster: bool,
    /// A node on this machine (repeatable); the files of all other nodes go to --bundles. By default all nodes are local
    #[arg(long, value_name = "NAME", conflicts_with_all = ["account", "all_accounts"], help_heading = HELP_HEADING)]
    node: Vec<String>,
    /// Where to write the files to copy to nodes on other machines [default: bundles, beside the cluster file]
    #[arg(long, value_name = "DIR", conflicts_with_all = ["account", "all_accounts"], help_heading = HELP_HEADING)]
    bundles: Option<PathBuf>,
    /// No node is on this machine, as with containers: the files of all nodes go to --bundles
    #[arg(long, conflicts_with_all = ["account", "all_accounts", "node"], help_heading = HELP_HEADING)]
    bundles_only: bool,
}

/// A backup, and the point in time to restore.
pub(in crate::command) struct RestoreSource<'a> {
    pub(in crate::command) place: &'a Address,
    pub(in crate::command) access: &'a LocationOptions,
    pub(in crate::command) key: &'a KeyOption,
    /// The restore point in milliseconds since the Unix epoch; `None` for the latest state.
    pub(in crate::command) at: Option<u64>,
    pub(in crate::command) accepts_gap: bool,
}

/// A cluster that is ready to be bootstrapped.
pub(in crate::command) struct PreparedRestore {
    pub(in crate::command) founding: PlannedCluster,
    /// Whether the cluster's recovery key is newly generated.
    pub(in crate::command) is_key_new: bool,
    pub(in crate::command) summary: Summary,
}

/// The backup is incomplete, and `--accept-gap` was not given.
#[derive(Debug, thiserror::Error)]
#[error(
    "no cluster was created, since the backup is incomplete: holdfast backup check names the files, and --accept-gap restores the rest"
)]
pub(in crate::command) struct IncompleteBackup(Summary);

/// The JSON summary of a cluster restore.
#[derive(Clone, Debug, Serialize)]
pub(in crate::command) struct Summary {
    former_cluster: String,
    /// Whether the keys of certificates and DKIM are carried over.
    keeps_keys: bool,
    groups: Vec<GroupRow>,
    accounts: Vec<AccountFinding>,
}

#[derive(Clone, Debug, Serialize)]
struct GroupRow {
    group: u32,
    /// The timestamp of the group's last log entry, in milliseconds since the Unix epoch.
    time_ms: u64,
    is_in_gap: bool,
    ends_early: bool,
    missing_pieces: u64,
    unreadable: Vec<String>,
    /// Why the backup has no state of the group, if so.
    error: Option<String>,
}

pub(super) fn run(
    global: &Global,
    source: &RestoreSource<'_>,
    options: &Options,
    is_dry_run: bool,
) -> anyhow::Result<ExitCode> {
    let config = global.cluster()?;
    config.check_certificate(SystemTime::now())?;
    let bundles = init::bundles_dir(&config, options.bundles.as_deref())?;
    let locations = NodeLocations {
        local_nodes: &options.node,
        is_bundles_only: options.bundles_only,
        bundles: &bundles,
    };
    let PreparedRestore {
        founding: planned_cluster,
        is_key_new,
        summary,
    } = match source.prepare(global, &config, locations) {
        Ok(prepared) => prepared,
        Err(error) => {
            let incomplete = error.downcast::<IncompleteBackup>()?;
            note(&incomplete.to_string());
            if global.json {
                output::json(&incomplete.0)?;
            }
            return Ok(NEEDS_ATTENTION.into());
        }
    };
    summary.show(global, &config, is_key_new)?;
    let status = match summary.losses().next() {
        None => ExitCode::SUCCESS,
        Some(_) => NEEDS_ATTENTION.into(),
    };
    if is_dry_run {
        return global.report_done("no cluster was created", &summary).map(|()| status);
    }
    init::complete(global, &config, (planned_cluster, Some(summary)), is_key_new)?;
    if !(global.json || global.quiet) {
        output::line(
            "--init-shelves reads the backup, so each machine has to reach it. Once the nodes run:\n  \
             mail for other sites is held, and may have left before: holdfast queue list --reason restored\n  \
             there is no backup until you choose a new location: holdfast backup run --to PLACE",
        )?;
    }
    Ok(status)
}

impl RestoreSource<'_> {
    /// Reads the backup, plans the new cluster, and prints what the backup lacks. Writes no files.
    pub(in crate::command) fn prepare(
        &self,
        global: &Global,
        config: &ClusterConfig,
        locations: NodeLocations<'_>,
    ) -> anyhow::Result<PreparedRestore> {
        self.at.map_or(Ok(()), moment::ensure_past)?;
        let credential = self.access.credential(self.place)?;
        let archive = global.block_on(self.access.open(self.place))??;
        let label = archive.label();
        ensure!(
            config.id != Some(label.cluster),
            "the cluster file has the id of the former cluster: remove that line, since the restored cluster needs a new id"
        );
        let archive_key = self.key.read_explicit()?;
        let source = BackupSource {
            place: self.place.to_string(),
            credential: STANDARD.encode(credential.to_bytes()),
            key: archive_key.open(label)?.to_string(),
            raises_uid_next: false,
            keeps_waiting_mail: false,
            relocations: Vec::new(),
        };
        let (former_authority, recovery_key) = match archive_key {
            ArchiveKey::Recovery(key) => (Some(key.open(label.cluster, &label.sealed_authority_key)?), key),
            ArchiveKey::Backup(_) => (None, RecoveryKey::generate()?),
        };
        let is_key_new = former_authority.is_none();
        let draft = ClusterDraft::new(config, locations, recovery_key, SystemTime::now());
        let draft = draft.context("the cluster was not created")?;
        // Report conflicting files before the slow scan of the backup.
        draft.plan_empty(None).context("the cluster was not created")?;
        let request = SurveyRequest {
            source,
            moment_ms: self.at,
            former_authority,
            heir: draft.new_cluster_keys(),
        };
        let survey = survey(global, &request)?;
        let shelves = config.nodes.iter().map(|node| node.shelves.len()).sum();
        ensure_shelves_fit_level(shelves, Level(survey.level))?;
        let summary = Summary::from_survey(&survey);
        if let Some(row) = summary
            .groups
            .iter()
            .find(|row| row.is_in_gap && !row.ends_early && !self.accepts_gap)
        {
            bail!(
                "the backup of group {} has a gap after {}: choose another restore point with --at, or take the last state before the \
                 gap with --accept-gap",
                row.group,
                output::time(row.time_ms)
            );
        }
        summary.losses().for_each(|line| note(&output::escaped(&line)));
        if self.at.is_some() && Level(survey.level) >= Level::HOLDS {
            note(
                "warning: holds that were added after the restore point are lost: compare holdfast hold list with your records, \
                 and add them again before anybody logs in",
            );
        }
        if config.service.jmap && (Level::JMAP..Level::ONE_ZERO).contains(&Level(survey.level)) {
            note(CANCELLED_MAIL_WARNING);
        }
        // Another copy of the archive may have what this copy has lost. No copy has data that the former cluster had already
        // lost.
        let has_lost_files = survey.losses.iter().any(|loss| loss.ends_early || loss.has_lost_files);
        let is_incomplete = |account: &AccountFinding| account.outcome == AccountOutcome::Incomplete;
        if !self.accepts_gap && (has_lost_files || survey.accounts.iter().any(is_incomplete)) {
            return Err(IncompleteBackup(summary).into());
        }
        if let Some(warning) = too_many_groups_warning(config, summary.mail_groups()) {
            note(&warning);
        }
        let planned_cluster = draft.plan_restored(survey, request.source);
        Ok(PreparedRestore {
            founding: planned_cluster.context("the cluster was not created")?,
            is_key_new,
            summary,
        })
    }
}

/// Refuses more shelves than the restored directory accepts at its level. The nodes would fail only while they create their shelves.
fn ensure_shelves_fit_level(shelves: usize, level: Level) -> anyhow::Result<()> {
    ensure!(
        level >= Level::LARGE_CLUSTERS || shelves <= VERSION_1_ROWS_MAX,
        "no cluster was created: a backup of level {level} can be restored on up to {VERSION_1_ROWS_MAX} shelves, not {shelves}. \
         Add the others later, with holdfast shelf add"
    );
    Ok(())
}

/// Runs the node binary to read the backup.
fn survey(global: &Global, request: &SurveyRequest) -> anyhow::Result<BackupSurvey> {
    let progress = global.progress();
    progress.reveal();
    progress.set_message("reading the backup");
    run_node_binary("--survey-backup", request).context("the cluster was not created")
}

impl Summary {
    fn from_survey(
        BackupSurvey {
            restored,
            losses,
            accounts,
            ..
        }: &BackupSurvey,
    ) -> Self {
        let groups = restored.groups.iter().zip(losses).map(|(group, loss)| GroupRow {
            group: group.id.0,
            time_ms: group.time_ms,
            is_in_gap: group.is_in_gap,
            ends_early: loss.ends_early,
            missing_pieces: loss.missing_pieces,
            unreadable: loss.unreadable.clone(),
            error: loss.error.clone(),
        });
        Self {
            former_cluster: restored.former_cluster.to_string(),
            keeps_keys: !restored.key_commands.is_empty(),
            groups: groups.collect(),
            accounts: accounts.clone(),
        }
    }

    pub(in crate::command) fn mail_groups(&self) -> usize {
        self.groups.len().saturating_sub(1)
    }

    /// Describes what the backup lacks, one sentence per loss.
    pub(in crate::command) fn losses(&self) -> impl Iterator<Item = String> {
        let of_groups = self.groups.iter().flat_map(|row| {
            let (group, time) = (row.group, output::time(row.time_ms));
            let log_loss = match &row.error {
                Some(error) => format!("no state of group {group} can be read, so it starts empty: {error}"),
                None => format!("the log of group {group} ends early: its changes after {time} UTC are lost"),
            };
            let body_loss = format!(
                "group {group} lacks {} of message bodies",
                counted(row.missing_pieces, "piece")
            );
            let lines = [
                row.ends_early.then_some(log_loss),
                (row.missing_pieces > 0).then_some(body_loss),
            ];
            lines.into_iter().flatten().chain(row.unreadable.iter().cloned())
        });
        let of_accounts = self.accounts.iter().filter(|account| is_loss(account.outcome));
        of_groups.chain(of_accounts.map(describe_account))
    }

    /// Prints what will be restored.
    pub(in crate::command) fn show(
        &self,
        global: &Global,
        config: &ClusterConfig,
        is_key_new: bool,
    ) -> std::io::Result<()> {
        if global.json || global.quiet {
            return Ok(());
        }
        let mail_groups = self.mail_groups();
        let mut lines = vec![format!("the backup is of cluster {}", self.former_cluster)];
        lines.extend(self.groups.iter().filter(|row| row.error.is_none()).map(|row| {
            let (group, time) = (row.group, output::time(row.time_ms));
            let gap = if row.is_in_gap { ", and lacks later ones" } else { "" };
            format!("group {group} is restored up to its change of {time} UTC{gap}")
        }));
        let complete = self.accounts.iter().filter(|account| !is_loss(account.outcome));
        lines.extend(complete.map(|account| output::escaped(&describe_account(account))));
        if mail_groups != config.groups as usize {
            lines.push(format!(
                "the groups are those of the backup: write groups = {mail_groups} into the cluster file"
            ));
        }
        lines.push(if is_key_new {
"without the recovery key, DKIM keys and ordered certificates are replaced by new ones: see holdfast dkim show"
                    .to_owned()
} else {
"the recovery key stays the same".to_owned()
});
        lines.iter().try_for_each(|line| output::line(line))
    }
}

/// Whether an account lacks more than the changes after the time of its group.
fn is_loss(outcome: AccountOutcome) -> bool {
    match outcome {
        AccountOutcome::Moved | AccountOutcome::New | AccountOutcome::Erased => false,
        AccountOutcome::Incomplete | AccountOutcome::Damaged | AccountOutcome::Orphaned => true,
    }
}

fn describe_account(account: &AccountFinding) -> String {
    let (address, group) = (&account.address, account.group);
    let time = account.time_ms.map(output::time).unwrap_or_default();
    let text = match account.outcome {
        AccountOutcome::Moved => format!("was moved, and comes from group {group}, as it was at {time} UTC"),
        AccountOutcome::New => format!("is newer than the backup of group {group}, and starts empty"),
        AccountOutcome::Erased => format!("was erased in group {group}: remove it again"),
        AccountOutcome::Incomplete if account.time_ms.is_none() => "has no complete copy, and starts empty".to_owned(),
        AccountOutcome::Incomplete => format!("may lack mail, although group {group} has it as of {time} UTC"),
        AccountOutcome::Damaged => "has messages that cannot be read".to_owned(),
        AccountOutcome::Orphaned => {
            format!("is newer than the backup of the directory: its mail in group {group} is not served")
        }
    };
    let advice = account.restore_at_ms.map(|at_ms| {
        format!(
            "; once the cluster runs, try holdfast backup restore PLACE --account {address} --at {} --accept-gap --in-place",
            moment::format_exact(at_ms)
        )
    });
    format!("{address} {text}{}", advice.unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backup_from_below_level_21_is_refused_on_too_many_shelves() {
        let fits = |shelves, level| ensure_shelves_fit_level(shelves, Level(level)).is_ok();
        assert_eq!([fits(1_024, 20), fits(1_025, 20), fits(1_025, 21)], [true, false, true]);
    }
}
