//! The part of `--init-shelves` for a cluster that is bootstrapped from a backup: it seeds this node's initial replicas.
//!
//! Invariant: the shelves count as created only after seeding, so no replica of a restored cluster ever starts empty. A retry
//! skips replicas that are already complete.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use anyhow::{Context, anyhow};
use backup::Seeder;
use cluster_config::restored::{BackupSource, RestorePlan, SOURCE_FILE};
use shelf::ReplicaStore;

use super::groups::bootstrap_command;
use super::setup::Setup;

/// The subdirectory of the state directory in which the rows of one group are replayed.
const SCRATCH_DIR: &str = "restoring";

/// Seeds the replicas, and then deletes the file with the keys to the backup. Blocks.
pub(super) fn seed_replicas(
    setup: &Setup,
    restored: &RestorePlan,
    mut stores: Vec<ReplicaStore>,
) -> anyhow::Result<()> {
    let dir = &setup.node.state_dir;
    let (file, scratch) = (dir.join(SOURCE_FILE), dir.join(SCRATCH_DIR));
    let remove_scratch = || ignore_not_found(&scratch, fs::remove_dir_all(&scratch));
    remove_scratch()?;
    stores.retain(|store| !replication::ReplicaSeeder::is_done(store));
    if !stores.is_empty() {
        let source = BackupSource::load(dir).map_err(|error| anyhow!(error))?;
        fs::create_dir(&scratch).with_context(|| format!("make {}", scratch.display()))?;
        let seed = async {
            let seeder = Seeder::open(&source, (restored, bootstrap_command(setup)), &scratch).await?;
            for members in setup.groups() {
                let group = members.group;
                let local_stores = Vec::from_iter(stores.extract_if(.., |store| store.group() == group));
                if !local_stores.is_empty() {
                    let seed_result = Box::pin(seeder.seed(members, local_stores)).await;
                    seed_result.with_context(|| format!("restore group {group}"))?;
                }
            }
            anyhow::Ok(())
        };
        // Dropping the runtime waits for the scratch shelves to close.
        let outcome = tokio::runtime::Runtime::new()?.block_on(seed);
        remove_scratch()?;
        let advice = || {
            format!(
                "the backup that {} names is not restored yet; run this again",
                file.display()
            )
        };
        outcome.with_context(advice)?;
    }
    ignore_not_found(&file, fs::remove_file(&file))
}

fn ignore_not_found(path: &Path, result: std::io::Result<()>) -> anyhow::Result<()> {
    match result {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(error).with_context(|| format!("remove {}", path.display()))
        }
        _ => Ok(()),
    }
}
