//! `holdfast backup restore --cluster`: founds a cluster as `holdfast init` does, with the groups of a backup.
//!
//! The node's program reads the backup, since the tool cannot replay a log. It gets the keys on standard input.

use std::path::PathBuf;
use std::time::SystemTime;

use anyhow::{Context, bail, ensure};
use archive::place::Address;
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_config::ClusterConfig;
use cluster_config::restored::{BackupSource, Restored, Survey, SurveyRequest};
use serde::Serialize;

use super::access::{GivenKey, KeyOption, PlaceOptions};
use super::replay::ask_program;
use crate::command::config::counted;
use crate::command::{Global, init, moment, note};
use crate::found::{Draft, Founding, Places, RecoveryKey};
use crate::output;

const HEADING: &str = "Options for a whole cluster";

/// What only a whole cluster takes.
#[derive(clap::Args)]
#[group(skip)]
pub(super) struct Options {
    /// Found the cluster of the cluster file with all that the backup has, in place of holdfast init
    #[arg(long, help_heading = HEADING)]
    pub(super) cluster: bool,
    /// A node on this machine, repeated for several; the files of all others go to --bundles. Without it, all are here
    #[arg(long, value_name = "NAME", conflicts_with_all = ["account", "all_accounts"], help_heading = HEADING)]
    node: Vec<String>,
    /// Where the files of nodes on other machines go, to be carried there [default: bundles, beside the cluster file]
    #[arg(long, value_name = "DIR", conflicts_with_all = ["account", "all_accounts"], help_heading = HEADING)]
    bundles: Option<PathBuf>,
}

/// A backup, and which of its states is wanted.
pub(in crate::command) struct Wanted<'a> {
    pub(in crate::command) place: &'a Address,
    pub(in crate::command) access: &'a PlaceOptions,
    pub(in crate::command) key: &'a KeyOption,
    /// Milliseconds since 1970; `None` for the last state.
    pub(in crate::command) at: Option<u64>,
    pub(in crate::command) accepts_gap: bool,
}

/// What a cluster is restored to, as JSON.
#[derive(Serialize)]
pub(in crate::command) struct Summary {
    former_cluster: String,
    /// Whether the keys of certificates and DKIM are carried over.
    keeps_keys: bool,
    groups: Vec<GroupRow>,
}

#[derive(Serialize)]
struct GroupRow {
    group: u32,
    /// Log time of its last entry, in milliseconds since 1970.
    time_ms: u64,
    is_in_gap: bool,
}

pub(super) fn run(global: &Global, wanted: &Wanted<'_>, options: &Options, is_dry: bool) -> anyhow::Result<()> {
    let config = global.cluster()?;
    config.check_certificate(SystemTime::now())?;
    let bundles = init::bundles_dir(&config, options.bundles.as_deref())?;
    let places = Places {
        here: &options.node,
        bundles: &bundles,
    };
    let (founding, is_key_new) = wanted.prepare(global, &config, places)?;
    if is_dry {
        let summary = founding.plan().restored.as_ref().map(Summary::of);
        return global.done("nothing was founded", &summary);
    }
    init::complete(global, &config, founding, is_key_new)?;
    if !(global.json || global.quiet) {
        output::line(
            "--init-shelves reads the backup, so each machine has to reach it. Once the nodes run:\n  \
             mail for other sites is held, and may have left before: holdfast queue list --reason restored\n  \
             there is no backup until you choose a new place: holdfast backup run --to PLACE",
        )?;
    }
    Ok(())
}

impl Wanted<'_> {
    /// Reads the backup, decides everything about the new cluster, and says what it gets. Writes nothing. Also returns whether the
    /// recovery key is a new one.
    pub(in crate::command) fn prepare(
        &self,
        global: &Global,
        config: &ClusterConfig,
        places: Places<'_>,
    ) -> anyhow::Result<(Founding, bool)> {
        self.at.map_or(Ok(()), moment::ensure_past)?;
        let credential = self.access.credential(self.place)?;
        let archive = global.block_on(self.access.open(self.place))??;
        let label = archive.label();
        ensure!(
            config.id != Some(label.cluster),
            "the cluster file has the id of the former cluster: take that line out, since the restored cluster needs a new id"
        );
        let given = self.key.given()?;
        let source = BackupSource {
            place: self.place.to_string(),
            credential: STANDARD.encode(credential.to_bytes()),
            key: given.open(label)?.to_string(),
        };
        let (former_authority, recovery_key) = match given {
            GivenKey::Recovery(key) => (Some(key.open(label.cluster, &label.sealed_authority_key)?), key),
            GivenKey::Backup(_) => (None, RecoveryKey::make()?),
        };
        let is_key_new = former_authority.is_none();
        let draft = Draft::new(config, places, recovery_key, SystemTime::now());
        let draft = draft.context("the cluster was not founded")?;
        // What is in the way is named before the long part.
        draft.empty(None).context("the cluster was not founded")?;
        let request = SurveyRequest {
            source,
            moment_ms: self.at,
            former_authority,
            heir: draft.heir(),
        };
        let survey = survey(global, &request)?;
        let summary = Summary::of(&survey.restored);
        if let Some(row) = summary.groups.iter().find(|row| row.is_in_gap && !self.accepts_gap) {
            bail!(
                "the backup of group {} has a gap after {}: choose another moment with --at, or take the last state before the \
                 gap with --accept-gap",
                row.group,
                output::time(row.time_ms)
            );
        }
        if survey.lacking_pieces > 0 {
            let lacks = counted(survey.lacking_pieces, "piece of a message", "pieces of messages");
            ensure!(
                self.accepts_gap,
                "the backup lacks {lacks}: holdfast backup check names the files. --accept-gap restores all other mail"
            );
            note(&format!(
                "the backup lacks {lacks}: holdfast check --mail will name them"
            ));
        }
        if !(global.json || global.quiet) {
            summary.show(config, is_key_new)?;
        }
        let founding = draft.restored(survey, &request.source);
        Ok((founding.context("the cluster was not founded")?, is_key_new))
    }
}

/// Has the node's program read the backup.
fn survey(global: &Global, request: &SurveyRequest) -> anyhow::Result<Survey> {
    let progress = global.progress();
    progress.reveal();
    progress.say("reading the backup");
    ask_program("--survey-backup", request).context("the cluster was not founded")
}

impl Summary {
    pub(in crate::command) fn of(restored: &Restored) -> Self {
        let groups = restored.groups.iter().map(|group| GroupRow {
            group: group.id.0,
            time_ms: group.time_ms,
            is_in_gap: group.is_in_gap,
        });
        Self {
            former_cluster: restored.former_cluster.to_string(),
            keeps_keys: !restored.key_commands.is_empty(),
            groups: groups.collect(),
        }
    }

    fn show(&self, config: &ClusterConfig, is_key_new: bool) -> std::io::Result<()> {
        let mail_groups = self.groups.len().saturating_sub(1);
        let last_ms = self.groups.iter().map(|row| row.time_ms).max().unwrap_or(0);
        let mut lines = vec![format!(
            "the backup of cluster {} is restored up to its change of {} UTC",
            self.former_cluster,
            output::time(last_ms)
        )];
        for row in self.groups.iter().filter(|row| row.is_in_gap) {
            let time = output::time(row.time_ms);
            lines.push(format!(
                "group {} has a gap: its changes after {time} UTC are lost",
                row.group
            ));
        }
        if mail_groups != config.groups as usize {
            lines.push(format!(
                "the groups are those of the backup: write groups = {mail_groups} into the cluster file"
            ));
        }
        lines.push(match is_key_new {
            false => "the recovery key stays the same".to_owned(),
            true => {
                "without the recovery key, DKIM keys and ordered certificates are made anew: see holdfast dkim show"
                    .to_owned()
            }
        });
        lines.iter().try_for_each(|line| output::line(line))
    }
}
