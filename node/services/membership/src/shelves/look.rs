//! Examines a shelf that is not in use, and opens it if it is sound.
//!
//! Invariants
//! - A directory without the right identity is not modified: an empty mount point stays empty (incident i07), unless an
//!   administrator has requested a new shelf there. A shelf that only a newer program can read is not modified either.
//! - Replicas start before the shelf is announced as available.
//! - A shelf that has lost acknowledged writes is used, but none of its existing replicas runs.

use std::sync::{Arc, Mutex, PoisonError};

use cluster_directory::DirectoryMachine;
use mail_model::{GroupId, NodeId, ShelfId};
use mailstore::MailMachine;
use node_base::replicator::NodeReplicator;
use replication::{ReplicaPlace, Room, StartError, Starting, StateMachine};
use shelf::{
    ErrorClass, Judgement, Next, Opened, ReplicaState, ReplicaStore, SharedPool, Shelf, ShelfConfig, ShelfError,
    ShelfIdentity, ShelfLabel, Trial, Verdict, examine, is_reserved, keep_copy, read_identity, read_level,
};
use tokio::task::{JoinError, spawn_blocking};

use super::case::Case;
use super::health::Finding;
use super::space::{Marks, Space};
use super::{Copies, mount};
use crate::limits::SHELF_END_WITHIN;

/// The reason shown for a shelf that awaits replacement.
const REPLACED: &str = "what was on it is lost, and a new disk takes its place, as an administrator says";

/// Why an examined shelf is not in use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct OpenFailure {
    pub(super) finding: Finding,
    /// The human-readable reason.
    pub(super) reason: String,
}

impl OpenFailure {
    fn new(finding: Finding, reason: impl ToString) -> Self {
        let reason = reason.to_string();
        Self { finding, reason }
    }
}

impl From<JoinError> for OpenFailure {
    /// A panic is our own bug, and no reason to retire the replicas of a shelf.
    fn from(error: JoinError) -> Self {
        Self::new(Finding::Unreachable, error)
    }
}

impl From<ShelfError> for OpenFailure {
    fn from(error: ShelfError) -> Self {
        Self::new(Finding::Unreachable, error)
    }
}

impl From<Judgement> for OpenFailure {
    fn from(judged: Judgement) -> Self {
        let finding = match (judged.next, judged.verdict) {
            (Next::GiveUp, _) => Finding::Damage,
            (_, Verdict::NoSpace) => Finding::NoRoom,
            _ => Finding::Unreachable,
        };
        Self::new(finding, format_args!("{}: {}", judged.verdict, judged.because))
    }
}

/// A shelf in use.
pub(super) struct InUse {
    pub(super) shelf: Shelf,
    /// The possible data loss that makes its replicas doubtful.
    pub(super) doubt: Option<String>,
}

/// The dependencies needed to examine and open a shelf.
#[derive(Clone)]
pub(super) struct ShelfOpener {
    pub(super) node: NodeId,
    pub(super) id: ShelfId,
    pub(super) marks: Marks,
    pub(super) pool: SharedPool,
    pub(super) replicator: NodeReplicator,
    pub(super) copies: Copies,
}

impl ShelfOpener {
    /// Opens the shelf and starts its replicas. `may_reinitialize` allows reinitializing a damaged shelf. Has no timeout. Adds
    /// the findings to `history`.
    pub(super) async fn look(
        self,
        config: ShelfConfig,
        case: Arc<Mutex<Case>>,
        anew: bool,
    ) -> Result<InUse, OpenFailure> {
        let looker = self.clone();
        let InUse { shelf, doubt } = spawn_blocking(move || looker.open(&config, &case, anew)).await??;
        let doubt = match self.start_replicas(&shelf).await {
            Ok(lost) => doubt.or(lost),
            Err(trouble) => {
                // All other handles will be released, because the shelf has failed or its replicas never started.
                let _ = spawn_blocking(move || while !shelf.close(SHELF_END_WITHIN) {}).await;
                return Err(trouble);
            }
        };
        self.replicator.shelf_is_back(self.id);
        Ok(InUse { shelf, doubt })
    }

    fn open(&self, config: &ShelfConfig, case: &Mutex<Case>, anew: bool) -> Result<InUse, OpenFailure> {
        let known = || case.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(space) = Space::of(&config.dir)
            && self.marks.room(space, Room::Nothing) == Room::Nothing
        {
            let label = ShelfLabel::new(&config.name, config.epoch);
            let error = ShelfError::new(&label, ErrorClass::Full, "open shelf", no_room(space));
            known().note(Trial::NotOpened(error));
            return Err(OpenFailure::new(Finding::NoRoom, no_room(space)));
        }
        if is_reserved(&config.dir) {
            if !anew {
                return Err(OpenFailure::new(Finding::Damage, REPLACED));
            }
            let identity = ShelfIdentity {
                cluster: config.cluster,
                node: config.node,
                shelf: self.id,
            };
            shelf::init(&config.name, &config.dir, &identity, &self.pool)?;
            *known() = Case::anew(None, REPLACED.to_owned());
        }
        if let Err(error) = ensure_no_other(config, self.id) {
            let trouble = OpenFailure::new(Finding::Unreachable, &error);
            known().note(Trial::NotOpened(error));
            return Err(trouble);
        }
        let in_use = match open_sound(config, &self.pool, case)? {
            Ok(in_use) => in_use,
            Err(judged) if anew && judged.next == Next::GiveUp => {
                // The log records where the old database was moved.
                shelf::renew(config, &self.pool)?;
                // The old errors do not apply to the new database.
                *known() = Case::anew(Some(judged.verdict), judged.because);
                open_sound(config, &self.pool, case)?.map_err(OpenFailure::from)?
            }
            Err(judged) => return Err(judged.into()),
        };
        if let Err(error) = mount::remember(config) {
            tracing::warn!(shelf = %config.name, %error, "failed to record the mount point of a shelf");
        }
        for (name, bytes) in self.copies.iter() {
            if let Err(error) = keep_copy(config, name, bytes) {
                tracing::warn!(%error, "failed to copy a state file of the node to a shelf");
            }
        }
        Ok(in_use)
    }

    /// Runs the replicas of a shelf. One that cannot run is reported and left out. Returns a description of the loss if other
    /// nodes have seen writes that the shelf lacks: its own marks may be a second behind.
    async fn start_replicas(&self, shelf: &Shelf) -> Result<Option<String>, OpenFailure> {
        let place = ReplicaPlace {
            node: self.node,
            shelf: self.id,
        };
        let name = &shelf.label().name;
        let (mut starting, mut names, mut doubtful) = (Vec::new(), Vec::new(), Vec::new());
        for (state, store) in stores(shelf).await? {
            match store {
                Ok(store) => {
                    let (group, replica) = (store.group(), store.id());
                    let app = machine_of(group);
                    let one = Starting { store, place, app };
                    if state == ReplicaState::Doubtful {
                        doubtful.push(one);
                    } else {
                        names.push((group, replica));
                        starting.push(one);
                    }
                }
                Err(error) => tracing::error!(shelf = %name, %error, "replica cannot be opened"),
            }
        }
        self.replicator.keep_doubtful(doubtful).await;
        let outcomes = self.replicator.start_replicas(starting).await;
        let lost = outcomes.iter().find_map(|outcome| match outcome {
            Err(error @ StartError::Forgot { .. }) => Some(format!(
                "it lacks writes that it had acknowledged to other nodes ({error})"
            )),
            _ => None,
        });
        for ((group, replica), outcome) in names.into_iter().zip(outcomes) {
            match outcome {
                Ok(()) => {}
                Err(StartError::GivenUp { .. }) => {
                    tracing::info!(shelf = %name, %group, %replica, "replica is retired")
                }
                // Replicas that have lost writes are doubtful now, and get successors (`placement`).
                Err(error) => tracing::error!(shelf = %name, %group, %replica, %error, "replica cannot run"),
            }
        }
        if let Err(error) = self.replicator.found().await {
            tracing::error!(error, "failed to bootstrap a group");
        }
        Ok(lost)
    }
}

/// Refuses another shelf of this node, such as a removed one of the same name. Opening reports all other faults of an identity.
fn ensure_no_other(config: &ShelfConfig, id: ShelfId) -> Result<(), ShelfError> {
    let label = ShelfLabel::new(&config.name, config.epoch);
    match read_identity(&label, &config.dir) {
        Ok(found) if (found.cluster, found.node) == (config.cluster, config.node) && found.shelf != id => {
            let detail = format!(
                "{} has another shelf of this node: is the right disk mounted?",
                config.dir.display()
            );
            Err(ShelfError::new(&label, ErrorClass::Refused, "check identity", detail))
        }
        _ => Ok(()),
    }
}

/// Opens a readable shelf. If it has lost data, marks its replicas as doubtful.
fn open_sound(
    config: &ShelfConfig,
    pool: &SharedPool,
    case: &Mutex<Case>,
) -> Result<Result<InUse, Judgement>, ShelfError> {
    // Never hold this lock during disk I/O: status requests must not wait for the disk.
    let case = || case.lock().unwrap_or_else(PoisonError::into_inner);
    if case().is_known() && is_ours(config) {
        let found = examine(config);
        let judged = case().note(Trial::Looked(found));
        if judged.next != Next::Open {
            return Ok(Err(judged));
        }
    }
    let (shelf, trial) = match shelf::open(config, pool) {
        Ok(Opened::Sound(shelf, verdict)) => (Some(shelf), Trial::Opened(verdict)),
        Ok(Opened::Doubtful(doubtful)) => {
            let judged = case().note(Trial::Opened(doubtful.verdict()));
            let shelf = doubtful.doubt_replicas()?;
            let replicas = shelf.replicas()?;
            let mut states = replicas.iter().map(|replica| replica.state);
            // A new shelf that replaces a lost one has no doubtful replicas.
            let doubt = states
                .any(|state| state == ReplicaState::Doubtful)
                .then_some(judged.because);
            return Ok(Ok(InUse { shelf, doubt }));
        }
        Err(error) => (None, Trial::NotOpened(error)),
    };
    let judged = case().note(trial);
    let shelf = shelf.filter(|_| judged.next == Next::Use);
    Ok(shelf.map(|shelf| InUse { shelf, doubt: None }).ok_or(judged))
}

/// Whether the directory may hold a shelf of this node. An examination writes a file, so it must skip a bare mount point and a
/// shelf of a newer program. Opening reports those faults.
fn is_ours(config: &ShelfConfig) -> bool {
    let label = ShelfLabel::new(&config.name, config.epoch);
    let found = read_identity(&label, &config.dir).and_then(|found| Ok((found, read_level(&label, &config.dir)?)));
    match found {
        Ok((found, mark)) => found.cluster == config.cluster && found.node == config.node && mark.level <= config.knows,
        Err(error) => !matches!(error.class(), ErrorClass::Refused | ErrorClass::Newer),
    }
}

/// Returns the reason text for a shelf that has too little free space to run.
pub(super) fn no_room(space: Space) -> String {
    format!("its file system has {} MiB left", space.free >> 20)
}

/// Returns the state machine that applies the commands of a group.
pub fn machine_of(group: GroupId) -> Arc<dyn StateMachine> {
    match group {
        GroupId::SYSTEM => Arc::new(DirectoryMachine),
        _ => Arc::new(MailMachine),
    }
}

/// Opens the replicas of a shelf that may run, and those that are doubtful.
async fn stores(shelf: &Shelf) -> Result<Vec<(ReplicaState, Result<ReplicaStore, ShelfError>)>, ShelfError> {
    let of_call = shelf.clone();
    let listing = shelf.run_io(move || {
        let all = of_call.replicas()?.into_iter();
        let kept = all.filter(|replica| replica.state != ReplicaState::Retired);
        Ok(kept
            .map(|replica| (replica.state, of_call.replica(replica.id)))
            .collect())
    });
    listing.await
}

#[cfg(test)]
mod tests {
    use mail_model::{ClusterId, Level};

    use super::*;
    use crate::limits::NEW_SHELVES_CACHE_BYTES;

    #[test]
    fn another_shelf_of_the_same_node_and_name_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let (cluster, node, shelf) = (ClusterId([1; 16]), NodeId([2; 16]), ShelfId([3; 16]));
        let config = ShelfConfig {
            name: "a".to_owned(),
            dir: dir.path().to_owned(),
            cluster,
            node,
            state_dir: dir.path().join("state"),
            siblings: Vec::new(),
            epoch: 0,
            knows: Level::KNOWN,
        };
        let pool = SharedPool::new(1, NEW_SHELVES_CACHE_BYTES).unwrap();
        shelf::init("a", dir.path(), &ShelfIdentity { cluster, node, shelf }, &pool).unwrap();
        ensure_no_other(&config, shelf).unwrap();
        let error = ensure_no_other(&config, ShelfId([4; 16])).unwrap_err();
        assert_eq!(error.class(), ErrorClass::Refused);
    }
}
