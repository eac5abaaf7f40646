//! Removes deleted data from all shelves of this node at an administrator's request, and says what is left.
//!
//! Invariant: the groups complete their erasures before any log is purged, so the files lose those rows too.

use std::collections::BTreeMap;

use account_move::Mover;
use admin_api::{Done, GetPurge, PurgeReport, PurgeShelves, ShelfPurgeRow};
use futures::future::join_all;
use mail_model::GroupId;
use membership::shelves::{PurgeLeftover, PurgeObstacle};
use node_base::lock;
use parking_lot::Mutex;
use replication::{LogPurgeError, ReplicaPlace};
use tokio::sync::watch;
use tokio::task::AbortHandle;

use super::failure::ApiError;
use super::{CallContext, account_items};

/// The last purge that was requested on this node.
pub struct PurgeJob {
    mover: Mover,
    latest: Mutex<Option<(AbortHandle, watch::Receiver<PurgeReport>)>>,
}

impl PurgeJob {
    /// No purge runs yet.
    #[must_use]
    pub fn new(mover: Mover) -> Self {
        let latest = Mutex::default();
        Self { mover, latest }
    }
}

pub(super) async fn start(node: CallContext, _: PurgeShelves) -> Result<Done, ApiError> {
    let (sender, receiver) = watch::channel(PurgeReport::default());
    let (task_node, mut latest) = (node.clone(), lock(&node.purge.latest));
    if let Some((previous, _)) = latest.take() {
        previous.abort();
    }
    let task = tokio::spawn(async move { sender.send_replace(Box::pin(run(&task_node)).await) });
    *latest = Some((task.abort_handle(), receiver));
    Ok(Done {})
}

pub(super) async fn get(node: CallContext, _: GetPurge) -> Result<Option<PurgeReport>, ApiError> {
    let Some((has_ended, mut report)) = lock(&node.purge.latest)
        .as_ref()
        .map(|(task, report)| (task.is_finished(), report.borrow().clone()))
    else {
        return Ok(None);
    };
    if has_ended && !report.is_finished {
        report.is_finished = true;
        report
            .troubles
            .push("the purge has crashed; the node's log says why".to_owned());
    }
    report.remaining_bytes = node
        .local
        .shelves
        .iter()
        .map(|shelf| shelf.purge_remaining_bytes())
        .sum();
    report.cluster_nodes = Vec::from_iter(node.local.cluster().nodes.iter().map(|node| node.name.to_string()));
    Ok(Some(report))
}

async fn run(node: &CallContext) -> PurgeReport {
    let (local, mut troubles) = (&node.local, Vec::new());
    let eraser = account_items::calls::eraser(node.clone());
    if let Err(error) = eraser.finish_erasures().await {
        troubles.push(format!("an erasure is not finished: {error}"));
    }
    if let Err(error) = node.purge.mover.delete_erased_copies().await {
        troubles.push(format!(
            "a former group may still have a copy of an erased account: {error}"
        ));
    }
    let handles = Vec::from_iter(local.shelves.iter());
    let purges = join_all(Vec::from_iter(handles.iter().map(|shelf| shelf.purge())));
    let (obstacles, index) = tokio::join!(purges, node.indexer.purge());
    troubles.extend(
        index
            .err()
            .map(|error| format!("the search index is not purged: {error}")),
    );
    let place_name = |place: ReplicaPlace| local.names.qualified_shelf(place.shelf);
    let mut shelves = Vec::from_iter(handles.iter().zip(obstacles).map(|(shelf, obstacles)| ShelfPurgeRow {
        shelf: shelf.name.clone(),
        troubles: describe(&obstacles, place_name),
    }));
    // The cluster may have a shelf that this node has never opened.
    let cluster = local.cluster();
    for expected in cluster.node(&local.name).iter().flat_map(|node| &node.shelves) {
        if handles.iter().all(|shelf| shelf.name != expected.name.as_str()) {
            shelves.push(ShelfPurgeRow {
                shelf: expected.name.to_string(),
                troubles: describe(&[PurgeObstacle::NotInUse], place_name),
            });
        }
    }
    PurgeReport {
        is_finished: true,
        troubles,
        shelves,
        ..PurgeReport::default()
    }
}

/// One sentence for each cause, with the groups that it affects.
pub fn describe(obstacles: &[PurgeObstacle], place_name: impl Fn(ReplicaPlace) -> String) -> Vec<String> {
    let mut causes = BTreeMap::<String, Vec<String>>::new();
    for obstacle in obstacles {
        let (cause, group) = cause_of(obstacle, &place_name);
        causes
            .entry(cause)
            .or_default()
            .extend(group.map(|group| group.0.to_string()));
    }
    let sentences = causes.into_iter().map(|(cause, groups)| match groups.as_slice() {
        [] => cause,
        [group] => format!("group {group}: {cause}"),
        groups => format!("groups {}: {cause}", groups.join(", ")),
    });
    sentences.collect()
}

fn cause_of(obstacle: &PurgeObstacle, place_name: impl Fn(ReplicaPlace) -> String) -> (String, Option<GroupId>) {
    let cause = match obstacle {
        PurgeObstacle::Log(group, error) => {
            let cause = match error {
                LogPurgeError::NoLeader => "there is no leader; holdfast status says why".to_owned(),
                LogPurgeError::Behind => "the replica here has not caught up".to_owned(),
                LogPurgeError::SendsSnapshot => "the log is held while a replica is copied from here".to_owned(),
                LogPurgeError::HeldForBackup => "the log is held for the backup; see holdfast backup status".to_owned(),
                LogPurgeError::HeldForMember { place, .. } => {
                    format!("the log is held for the lagging replica on {}", place_name(*place))
                }
                LogPurgeError::Pending => "the log was not purged in time".to_owned(),
                LogPurgeError::Shelf(error) => error.clone(),
            };
            return (cause, Some(*group));
        }
        PurgeObstacle::InactiveReplica(group) => {
            let cause = "a replica that does not run keeps its data until it is replaced (see holdfast plan) or merged \
                         (see holdfast status), or until its site is no longer a former primary (see holdfast site list)";
            return (cause.to_owned(), Some(*group));
        }
        PurgeObstacle::NotInUse => "it is not in use; holdfast shelf explain says why".to_owned(),
        PurgeObstacle::Leftover(PurgeLeftover::Directory(path)) => {
            format!(
                "{} has quarantined or copied data; delete it once nothing needs it",
                path.display()
            )
        }
        PurgeObstacle::Leftover(PurgeLeftover::BlobFile(path)) => format!(
            "{} has a damaged message, which holdfast check --mail names, or the disk has no space to copy the file",
            path.display()
        ),
        PurgeObstacle::Leftover(PurgeLeftover::Packs(path)) => format!(
            "{} could not be cleared: it has a damaged message, which holdfast check --mail names, the disk is full, or a repair \
             still needs its data. It also holds current mail, so do not delete it",
            path.display()
        ),
        PurgeObstacle::Reader => "a backup, copy or comparison still reads the old files".to_owned(),
        PurgeObstacle::Failed(error) => error.clone(),
    };
    (cause, None)
}
