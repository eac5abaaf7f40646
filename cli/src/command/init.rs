//! `holdfast init`: bootstraps a cluster. Shows the recovery key before writing anything, so that no cluster exists whose key was
//! never shown.

use std::path::{Path, PathBuf};
use std::time::SystemTime;

use anyhow::Context;
use cluster_config::{ClusterConfig, PolicyPlan};
use mail_model::{Level, LevelMark};
use serde::Serialize;

use super::backup::rebuild::Summary;
use super::config::too_many_groups_warning;
use super::size::{self, Size};
use super::{Global, note};
use crate::bootstrap;
use crate::bootstrap::{NodeLocations, PlannedCluster};
use crate::output;

/// The default quota of a new cluster.
pub(super) const DEFAULT_QUOTA: &str = "10G";

/// Create a cluster: its CA, certificates, recovery key and plan
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast --config cluster.toml init --node n1\n  holdfast --config cluster.toml init --node n1 --bundles /media/stick"
)]
pub(super) struct Init {
    /// A node on this machine (repeatable); the files of all other nodes go to --bundles. By default all nodes are local
    #[arg(long, value_name = "NAME")]
    node: Vec<String>,
    /// Where to write the files to copy to nodes on other machines [default: bundles, beside the cluster file]
    #[arg(long, value_name = "DIR")]
    bundles: Option<PathBuf>,
    /// No node is on this machine, as with containers: the files of all nodes go to --bundles
    #[arg(long, conflicts_with = "node")]
    bundles_only: bool,
    /// The quota of accounts that have none of their own; none for no limit
    #[arg(long, value_name = "SIZE", default_value = DEFAULT_QUOTA)]
    default_quota: Size,
}

/// The JSON summary of a new cluster.
#[derive(Serialize)]
struct BootstrapSummary {
    cluster: String,
    name: String,
    /// Absent if the key of the former cluster is reused.
    #[serde(skip_serializing_if = "Option::is_none")]
    recovery_key: Option<String>,
    /// The directory of the administrator's certificate.
    admin_dir: String,
    /// Directories to copy to other machines.
    carry: Vec<BundleCopy>,
    #[serde(flatten)]
    policy: Option<PolicyPlan>,
    #[serde(flatten)]
    restored: Option<Summary>,
}

#[derive(Serialize)]
struct BundleCopy {
    node: String,
    from: String,
    to: String,
}

pub(super) fn run(global: &Global, init: &Init) -> anyhow::Result<()> {
    let now = SystemTime::now();
    let config = global.cluster()?;
    config.check_certificate(now)?;
    let bundles = bundles_dir(&config, init.bundles.as_deref())?;
    let locations = NodeLocations {
        local_nodes: &init.node,
        is_bundles_only: init.bundles_only,
        bundles: &bundles,
    };
    size::warn_if_no_unit(Some(init.default_quota));
    if let Some(warning) = too_many_groups_warning(&config, config.groups as usize) {
        note(&warning);
    }
    let bootstrap = bootstrap::prepare(&config, locations, init.default_quota.limit(), now)
        .context("the cluster was not created")?;
    complete(global, &config, (bootstrap, None), true)?;
    if !(global.json || global.quiet) {
        warn_if_draft();
    }
    Ok(())
}

/// A new cluster starts at the highest level, which in a pre-release is a draft.
pub(super) fn warn_if_draft() {
    let mark = LevelMark::of(Level::MAX_SUPPORTED);
    if mark.is_draft() {
        note(&format!(
            "warning: holdfast {} is a pre-release: no other version, not even a later one, will open this cluster or its backups",
            mark.release
        ));
    }
}

/// The directory for the files of nodes on other machines.
pub(super) fn bundles_dir(config: &ClusterConfig, explicit_dir: Option<&Path>) -> std::io::Result<PathBuf> {
    explicit_dir.map_or_else(|| Ok(config.file.with_file_name("bundles")), std::path::absolute)
}

/// Shows the recovery key if `is_key_new`, writes the files, and prints the next steps.
pub(super) fn complete(
    global: &Global,
    config: &ClusterConfig,
    (bootstrap, restored): (PlannedCluster, Option<Summary>),
    is_key_new: bool,
) -> anyhow::Result<()> {
    let summary = BootstrapSummary::new(config, &bootstrap, restored, is_key_new);
    show_key(global, &summary).context("show the recovery key")?;
    bootstrap.write().context(if is_key_new {
        "the cluster was not created, and the recovery key above is void"
    } else {
        "the cluster was not created"
    })?;
    if !(global.json || global.quiet) {
        print_next_steps(config, &summary)?;
    }
    Ok(())
}

impl BootstrapSummary {
    fn new(config: &ClusterConfig, bootstrap: &PlannedCluster, restored: Option<Summary>, shows_key: bool) -> Self {
        let plan = bootstrap.plan();
        let bundle_copy = |(name, from): &(cluster_config::Name, PathBuf)| BundleCopy {
            node: name.to_string(),
            from: from.display().to_string(),
            to: config
                .node(name.as_str())
                .map(|node| node.state_dir.display().to_string())
                .unwrap_or_default(),
        };
        Self {
            cluster: plan.cluster.to_string(),
            name: plan.name.clone(),
            recovery_key: shows_key.then(|| bootstrap.recovery_key().to_string()),
            admin_dir: config.admin_dir.display().to_string(),
            carry: bootstrap.bundles().iter().map(bundle_copy).collect(),
            policy: plan.policy.clone(),
            restored,
        }
    }
}

/// Prints the recovery key. Must be called before any file is written.
fn show_key(global: &Global, summary: &BootstrapSummary) -> anyhow::Result<()> {
    if global.json {
        return output::json(summary);
    }
    if let Some(key) = &summary.recovery_key {
        print_recovery_key("Recovery key, shown this once", key)?;
    }
    Ok(())
}

/// Prints the recovery key, and what to do with it.
pub(super) fn print_recovery_key(heading: &str, key: &str) -> std::io::Result<()> {
    output::line(&format!("{heading}:\n\n    {key}\n"))?;
    output::line(
        "Write it down and keep it away from these machines. Without it no certificate can be issued, and no lost machine \
         brought back.\n",
    )
}

fn print_next_steps(config: &ClusterConfig, summary: &BootstrapSummary) -> std::io::Result<()> {
    output::line(&format!("cluster {} is founded as {}", summary.name, summary.cluster))?;
    output::line(&format!(
        "administrator's certificate: {}",
        config.admin_certificate().chain.display()
    ))?;
    if let Some(policy) = &summary.policy {
        output::line(&format!(
            "default quota: {}; time zone: {}; holdfast policy set changes both",
            policy.default_quota_bytes.map_or("none".to_owned(), output::bytes),
            policy.time_zone.as_deref().unwrap_or("UTC")
        ))?;
    }
    let file = config.file.display();
    for BundleCopy { node, from, to } in &summary.carry {
        output::line(&format!(
            "copy {from} to the machine of {node}, as {to}, and delete it here"
        ))?;
    }
    if !summary.carry.is_empty() {
        output::line(&format!("copy {file} to the same machines"))?;
    }
    let (scope, name) = match config.nodes.as_slice() {
        [only] => ("", only.name.as_str()),
        _ => ("for each node on its machine, ", "NAME"),
    };
    output::line(&format!("next, {scope}make the shelves, once, and then run the node:"))?;
    output::line(&format!(
        "    holdfast-node --config {file} --node {name} --init-shelves"
    ))?;
    output::line(&format!("    holdfast-node --config {file} --node {name}"))
}
