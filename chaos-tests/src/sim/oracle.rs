//! The invariants of a simulated run.
//!
//! Checked invariants
//! - **Nothing acknowledged is lost**: every acknowledged value is in its list, at the acknowledged position.
//! - **Nothing is duplicated**: no value is in a list twice.
//! - **A value reported as not done is absent.** An unanswered append may be present once, or absent.
//! - **Nothing is invented**: every value in a list was submitted for that list.
//! - **Reads are monotonic**: a read shows everything acknowledged before it began, and lists only grow at their end.
//! - **Replicas are equal**, at the end and at every earlier comparison. Every blob can be read intact at every node, even at one
//!   whose own copy is damaged.
//! - **The cluster heals**: without faults, every group accepts writes again.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use mail_model::{BlobId, GroupId, Level, LogIndex, ReplicaId};
use parking_lot::{Mutex, MutexGuard};
use replication::{GroupClient, simulation};

use super::client;
use super::journal::{self, Item, KEYS};
use super::world::{self, Machine, World};
use super::{HEAL_TIMEOUT, REPLICATION_TIMEOUT, Report};

/// Log time may be ahead by the tolerated clock skew.
const LOG_TIME_AHEAD_MS: i64 = 5_500;
/// Log time may be behind by that skew plus the healing time.
const LOG_TIME_BEHIND_MS: i64 = LOG_TIME_AHEAD_MS + 20_000;
/// The number of passes over all blobs after which none may still be damaged.
const REPAIR_PASSES: u32 = 3;

/// A violated invariant.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Violation {
    /// An acknowledged value is not at its acknowledged position.
    #[error("group {group} key {key}: acknowledged value {value} is not at position {position}")]
    Lost {
        /// The value's group.
        group: GroupId,
        /// The value's key.
        key: u8,
        /// The value.
        value: u64,
        /// The acknowledged position, counted from 1.
        position: u64,
    },
    /// A value is present that should not be, or is present twice.
    #[error("group {group} key {key}: value {value} is there {what}")]
    Extra {
        /// The value's group.
        group: GroupId,
        /// The value's key.
        key: u8,
        /// The value.
        value: u64,
        /// Why the value should not be present.
        what: &'static str,
    },
    /// A read did not show what it had to.
    #[error("group {group} key {key}: {what}")]
    StaleRead {
        /// The group.
        group: GroupId,
        /// The key.
        key: u8,
        /// What is wrong with the read.
        what: &'static str,
    },
    /// Two nodes hold different lists.
    #[error("group {group} key {key}: replicas differ")]
    ListsDiffer {
        /// The group.
        group: GroupId,
        /// The key.
        key: u8,
    },
    /// A replica's state differed from that of its group's majority at the same entry.
    #[error("replica {replica} of group {group} had another state than the others")]
    Diverged {
        /// The group.
        group: GroupId,
        /// The replica.
        replica: ReplicaId,
    },
    /// At the end the replicas of a group have different states.
    #[error("the replicas of group {group} have different states at the end: {what}")]
    StatesDiffer {
        /// The group.
        group: GroupId,
        /// The digest of each replica.
        what: String,
    },
    /// A blob is unreadable at a node, or has the wrong bytes.
    #[error("blob {blob} of value {value}: {what}")]
    Blob {
        /// The blob.
        blob: BlobId,
        /// The value that the blob belongs to.
        value: u64,
        /// What is wrong with the blob.
        what: String,
    },
    /// A damaged blob was not repaired after a good copy was fetched from another replica.
    #[error("a damaged blob was read, fetched, and not repaired")]
    NotRepaired,
    /// A group waits for a disk that it does not need.
    #[error("group {group} is held up by one disk: {what}")]
    BlockedByDisk {
        /// The group.
        group: GroupId,
        /// The last result seen from the group.
        what: String,
    },
    /// A group accepts no writes although all faults have ended.
    #[error("group {group} does not heal: {what}")]
    NotHealed {
        /// The group.
        group: GroupId,
        /// The last result seen from the group.
        what: String,
    },
    /// A group does not regain all its replicas although all faults have ended.
    #[error("a group lacks a replica, and gets none: {0}")]
    NotFullyReplicated(String),
    /// A group has voters that it should never have, or does not get those that it should.
    #[error("seats: {0}")]
    Seats(String),
    /// A change of nodes or shelves has reduced a group's redundancy.
    #[error("group {group} is weakened: {what}")]
    Weakened {
        /// The group.
        group: GroupId,
        /// How the group was weakened.
        what: String,
    },
    /// A change of nodes or shelves does not finish.
    #[error("a change does not end: {0}")]
    Unfinished(String),
    /// A replica that lost acknowledged entries continued undetected.
    #[error("replica {replica} came back with entry {now} after it had acknowledged {before}, and nobody noticed")]
    LossUndetected {
        /// The replica.
        replica: ReplicaId,
        /// The last entry that the replica had acknowledged.
        before: u64,
        /// The last entry that the replica has now.
        now: u64,
    },
    /// A node whose clock is off the median leads.
    #[error("group {group} is led from a node whose clock is {ahead_ms} ms ahead of the median")]
    WrongClockLeads {
        /// The group.
        group: GroupId,
        /// How far ahead the node measures its own clock to be.
        ahead_ms: i64,
    },
    /// An unfit shelf leads although another one could.
    #[error("group {group} is led from an unfit shelf, although another could")]
    UnfitLeads {
        /// The group.
        group: GroupId,
    },
    /// A group changes its leader although no replica is fit to lead it.
    #[error("group {group} changes its leader although none is better than another")]
    NeedlessLeaderChange {
        /// The group.
        group: GroupId,
    },
    /// Log time reflects a wrong clock.
    #[error("group {group}: log time is {ahead_ms} ms ahead of the right time")]
    LogTime {
        /// The group.
        group: GroupId,
        /// Negative when behind.
        ahead_ms: i64,
    },
    /// The cluster cannot advance to the next level although every release supports it.
    #[error("the cluster stays at level {0} although every release supports the next one")]
    NotRaised(Level),
    /// A node fails to start from its disks.
    #[error("a node does not start: {0}")]
    DoesNotStart(String),
}

impl Violation {
    pub(crate) fn from_shelf(error: shelf::ShelfError) -> Self {
        Self::DoesNotStart(error.to_string())
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum AppendOutcome {
    Unknown,
    NotDone,
    Acknowledged(u64),
}

struct AppendRecord {
    group: GroupId,
    key: u8,
    with_blob: bool,
    outcome: AppendOutcome,
}

#[derive(Default)]
struct State {
    appends: Vec<AppendRecord>,
    longest_lists: HashMap<(GroupId, u8), Vec<Item>>,
    reads: usize,
    violation: Option<Violation>,
}

/// Records the results that clients received.
#[derive(Default)]
pub struct Oracle {
    state: Mutex<State>,
}

impl Oracle {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    /// Records a violation. Only the first one is reported.
    pub(super) fn record_violation(&self, violation: Violation) {
        self.lock().violation.get_or_insert(violation);
    }

    /// Accepts that a replica with a diverged state was found, because the scenario expects it.
    pub(super) fn allow_diverged_replicas(&self) {
        self.lock()
            .violation
            .take_if(|violation| matches!(violation, Violation::Diverged { .. }));
    }

    /// Returns a new value, whose outcome is not known yet.
    pub fn begin(&self, group: GroupId, key: u8, with_blob: bool) -> u64 {
        let mut state = self.lock();
        let outcome = AppendOutcome::Unknown;
        state.appends.push(AppendRecord {
            group,
            key,
            with_blob,
            outcome,
        });
        state.appends.len() as u64
    }

    fn set_outcome(&self, value: u64, outcome: AppendOutcome) {
        let index = usize::try_from(value).expect("fits") - 1;
        self.lock().appends[index].outcome = outcome;
    }

    /// Records that a value was acknowledged at `position`, counted from 1.
    pub fn acknowledged(&self, value: u64, position: u64) {
        self.set_outcome(value, AppendOutcome::Acknowledged(position));
    }

    /// Records that a value was not appended and never will be.
    pub fn not_done(&self, value: u64) {
        self.set_outcome(value, AppendOutcome::NotDone);
    }

    /// Records that the client got no answer.
    pub fn unknown(&self, value: u64) {
        self.set_outcome(value, AppendOutcome::Unknown);
    }

    /// Returns the values that a read which begins now must show.
    pub fn promised(&self, group: GroupId, key: u8) -> BTreeSet<u64> {
        let state = self.lock();
        let values = (1..).zip(&state.appends);
        let promised = values.filter(|(_, append)| {
            append.group == group && append.key == key && matches!(append.outcome, AppendOutcome::Acknowledged(_))
        });
        promised.map(|(value, _)| value).collect()
    }

    /// Checks the result of a read.
    pub fn check_read(&self, group: GroupId, key: u8, promised: &BTreeSet<u64>, items: &[Item]) {
        let mut state = self.lock();
        state.reads += 1;
        let shown: BTreeSet<_> = items.iter().map(|item| item.value).collect();
        let what = if promised.is_subset(&shown) {
            let longest = state.longest_lists.entry((group, key)).or_default();
            let common = longest.len().min(items.len());
            let agrees = longest[..common] == items[..common];
            if longest.len() < items.len() {
                *longest = items.to_vec();
            }
            (!agrees).then_some("a list changed otherwise than at its end")
        } else {
            Some("a read lacks what was acknowledged before it")
        };
        if let Some(what) = what {
            state.violation.get_or_insert(Violation::StaleRead { group, key, what });
        }
    }

    /// Checks a list at the end of a run against what was promised.
    fn check_final_list(&self, group: GroupId, key: u8, items: &[Item]) -> Result<(), Violation> {
        let state = self.lock();
        let mut seen = BTreeSet::new();
        for item in items {
            let value = item.value;
            let extra = |what| {
                Err(Violation::Extra {
                    group,
                    key,
                    value,
                    what,
                })
            };
            let index = usize::try_from(value).expect("fits").wrapping_sub(1);
            let Some(append) = state
                .appends
                .get(index)
                .filter(|append| append.group == group && append.key == key)
            else {
                return extra("though nobody put it there");
            };
            if append.outcome == AppendOutcome::NotDone {
                return extra("though it was said not to be done");
            }
            if append.with_blob != (item.blob != 0) {
                return extra("with its blob missing, or with one too many");
            }
            if !seen.insert(value) {
                return extra("twice");
            }
        }
        for (value, append) in (1..).zip(&state.appends) {
            if let AppendOutcome::Acknowledged(position) = append.outcome
                && append.group == group
                && append.key == key
            {
                let index = usize::try_from(position).expect("fits").wrapping_sub(1);
                if items.get(index).is_none_or(|item| item.value != value) {
                    return Err(Violation::Lost {
                        group,
                        key,
                        value,
                        position,
                    });
                }
            }
        }
        Ok(())
    }

    fn report(&self) -> Report {
        let state = self.lock();
        let count = |predicate: fn(&AppendOutcome) -> bool| {
            state.appends.iter().filter(|append| predicate(&append.outcome)).count()
        };
        Report {
            successions: 0,
            acknowledged: count(|outcome| matches!(outcome, AppendOutcome::Acknowledged(_))),
            not_done: count(|outcome| *outcome == AppendOutcome::NotDone),
            unknown: count(|outcome| *outcome == AppendOutcome::Unknown),
            reads: state.reads,
            faults: BTreeMap::new(),
            level: Level::FIRST,
            digest: 0,
        }
    }
}

/// Checks the final state of a run.
///
/// # Errors
/// The first violation.
pub async fn scan(world: &Arc<World>) -> Result<Report, Violation> {
    if let Some(violation) = world.oracle.lock().violation.clone() {
        return Err(violation);
    }
    let mut digest = DefaultHasher::new();
    let mut lists = Vec::new();
    for group in world.directory.open_groups() {
        for key in 0..KEYS {
            let items = lists_at_all_nodes(world, group, key).await?;
            world.oracle.check_final_list(group, key, &items)?;
            check_blobs(world, group, &items).await?;
            (group, key, &items).hash(&mut digest);
            lists.push((group, items));
        }
        check_states(world, group).await?;
    }
    // A read at a node with a damaged blob must return the bytes of another replica.
    world.damage_blobs();
    for (group, items) in &lists {
        check_blobs(world, *group, items).await?;
    }
    check_blobs_repaired(world, &lists).await?;
    let mut report = world.oracle.report();
    report.digest = digest.finish();
    report.level = world.directory.levels.cluster();
    Ok(report)
}

/// Checks that all replicas of a group have the same state at the same entry.
pub(super) async fn check_states(world: &World, group: GroupId) -> Result<(), Violation> {
    world.network.stop_dropping_requests();
    // One of the replicas may still be waiting for a snapshot.
    let deadline = simulation::elapsed() + REPLICATION_TIMEOUT;
    let mut what = "its replicas are not compared".to_owned();
    while simulation::elapsed() < deadline {
        for (_, replicator) in world.machines.iter().filter_map(Machine::replicator) {
            let Ok(Some(comparison)) = replicator.compare(group).await else {
                continue;
            };
            what = format!("{:?} of {:?}", comparison.digests, comparison.members.keys());
            if !comparison.is_equal() {
                return Err(Violation::StatesDiffer { group, what });
            }
            if comparison.digests.len() == comparison.members.len() {
                return Ok(());
            }
        }
        simulation::sleep(Duration::from_millis(100)).await;
    }
    Err(Violation::NotHealed { group, what })
}

/// Checks that good copies replace damaged blobs. It takes a few passes, because damage to a blob that is still in memory is
/// found later.
async fn check_blobs_repaired(world: &Arc<World>, lists: &[(GroupId, Vec<Item>)]) -> Result<(), Violation> {
    for _ in 0..REPAIR_PASSES {
        let misreads = world.misreads();
        for (group, items) in lists {
            check_blobs(world, *group, items).await?;
        }
        if world.misreads() == misreads {
            return Ok(());
        }
    }
    Err(Violation::NotRepaired)
}

async fn lists_at_all_nodes(world: &Arc<World>, group: GroupId, key: u8) -> Result<Vec<Item>, Violation> {
    let not_healed = |what: String| Violation::NotHealed { group, what };
    let mut first: Option<Vec<Item>> = None;
    for machine in &world.machines {
        let Some((_, replicator)) = machine.replicator() else {
            continue;
        };
        let token = replicator
            .read_index(group, HEAL_TIMEOUT)
            .await
            .map_err(|error| not_healed(error.to_string()))?;
        let answer = replicator
            .query(group, token, Bytes::from(vec![key]), HEAL_TIMEOUT)
            .await;
        let answer = answer.map_err(|error| not_healed(error.to_string()))?;
        let items = world.journal(machine).items(&answer.reply);
        if first.get_or_insert_with(|| items.clone()) != &items {
            return Err(Violation::ListsDiffer { group, key });
        }
    }
    Ok(first.unwrap_or_default())
}

/// Checks that log time is close to the correct time. Every group has just written an entry.
///
/// # Errors
/// When log time is too far from the correct time, or a group cannot be read.
pub async fn check_log_times(world: &Arc<World>) -> Result<(), Violation> {
    for plan in &world.groups {
        let group = plan.group;
        let not_healed = |what: String| Violation::NotHealed { group, what };
        let Some((_, replicator)) = world.machines.iter().find_map(|machine| machine.replicator()) else {
            continue;
        };
        let token = replicator.read_index(group, HEAL_TIMEOUT).await;
        let token = token.map_err(|error| not_healed(error.to_string()))?;
        let request = Bytes::from_static(&[journal::LOG_TIME_KEY]);
        let answer = replicator.query(group, token, request, HEAL_TIMEOUT).await;
        let answer = answer.map_err(|error| not_healed(error.to_string()))?.reply;
        let log_time = answer.iter().fold(0_i64, |number, byte| number << 8 | i64::from(*byte));
        let ahead_ms = log_time - world::correct_time_ms();
        if !(-LOG_TIME_BEHIND_MS..=LOG_TIME_AHEAD_MS).contains(&ahead_ms) {
            return Err(Violation::LogTime { group, ahead_ms });
        }
    }
    Ok(())
}

async fn check_blobs(world: &Arc<World>, group: GroupId, items: &[Item]) -> Result<(), Violation> {
    for item in items.iter().filter(|item| item.blob != 0) {
        let blob = BlobId {
            group,
            index: LogIndex(item.blob),
        };
        let violation = |what: String| Violation::Blob {
            blob,
            value: item.value,
            what,
        };
        for machine in &world.machines {
            let Some((_, replicator)) = machine.replicator() else {
                continue;
            };
            let read = replicator.read_blob(blob, Duration::from_secs(10)).await;
            let piece = read.map_err(|error| violation(error.to_string()))?;
            if piece.plain != client::body(item.value) {
                return Err(violation("other bytes".to_owned()));
            }
        }
    }
    Ok(())
}
