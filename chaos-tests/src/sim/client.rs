//! The load: on every node, some clients append and read sequentially, and report each result to the oracle.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use mail_model::GroupId;
use replication::simulation::{self, SimTypes};
use replication::{Command, GroupClient, ProposeError, Replicator, piece};

use super::journal::{self, KEYS};
use super::world::World;

/// Clients on each node.
const CLIENTS: usize = 3;
/// Timeout for one request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(6);
/// How long a group gets no writes.
const QUIET_PERIOD: Duration = Duration::from_secs(8);

/// Running clients.
pub struct Load {
    stop: Arc<AtomicBool>,
    running: Arc<AtomicUsize>,
}

/// Starts the clients.
#[must_use]
pub fn start(world: &Arc<World>) -> Load {
    start_with_write_filter(world, |_| true)
}

/// Like [`Self::start`], but each group gets only reads for a quarter of the time, so that faults also hit idle groups.
#[must_use]
pub fn start_with_lulls(world: &Arc<World>) -> Load {
    start_with_write_filter(world, |group| {
        !(simulation::elapsed().as_secs() / QUIET_PERIOD.as_secs() + u64::from(group.0)).is_multiple_of(4)
    })
}

fn start_with_write_filter(world: &Arc<World>, takes_writes: fn(GroupId) -> bool) -> Load {
    let load = Load {
        stop: Arc::default(),
        running: Arc::default(),
    };
    for node in 0..world.machines.len() {
        for _ in 0..CLIENTS {
            load.running.fetch_add(1, Ordering::Relaxed);
            let (world, stop, running) = (world.clone(), load.stop.clone(), load.running.clone());
            simulation::spawn(async move {
                while !stop.load(Ordering::Relaxed) {
                    if !world.clients_paused.load(Ordering::Relaxed) {
                        step(&world, node, takes_writes).await;
                    }
                    simulation::sleep(Duration::from_millis(1 + world.random(40))).await;
                }
                running.fetch_sub(1, Ordering::Relaxed);
            });
        }
    }
    load
}

impl Load {
    /// Stops the clients once each has finished its current request.
    pub async fn stop(self) {
        self.stop.store(true, Ordering::Relaxed);
        while self.running.load(Ordering::Relaxed) > 0 {
            simulation::sleep(Duration::from_millis(100)).await;
        }
    }
}

async fn step(world: &Arc<World>, node: usize, takes_writes: fn(GroupId) -> bool) {
    let Some((start, replicator)) = world.machines[node].replicator() else {
        return simulation::sleep(Duration::from_millis(200)).await;
    };
    let group = *world.pick(&world.directory.open_groups());
    let key = u8::try_from(world.random(u64::from(KEYS))).expect("a small number");
    if world.random(4) == 0 || !takes_writes(group) {
        read(world, node, &replicator, group, key).await;
        return;
    }
    let with_blob = world.random(3) == 0;
    let value = world.oracle.begin(group, key, with_blob);
    let outcome = append(&replicator, group, key, value, with_blob).await;
    let is_same_incarnation = world.machines[node].replicator().is_some_and(|(now, _)| now == start);
    match outcome {
        Ok(position) if is_same_incarnation => world.oracle.acknowledged(value, position),
        Err(ProposeError::NotDone { .. }) if is_same_incarnation => world.oracle.not_done(value),
        // If the node died meanwhile, its client got no answer.
        _ => world.oracle.unknown(value),
    }
}

/// The bytes of the blob that belongs to a value.
#[must_use]
pub fn body(value: u64) -> Vec<u8> {
    let len = 100 + usize::try_from(value % 3_000).expect("small");
    value.to_be_bytes().iter().copied().cycle().take(len).collect()
}

/// Appends one value; returns its position in the list.
///
/// # Errors
/// The proposal's error.
pub async fn append(
    replicator: &Replicator<SimTypes>,
    group: GroupId,
    key: u8,
    value: u64,
    with_blob: bool,
) -> Result<u64, ProposeError> {
    let command = journal::append(replicator.level(group), key, value);
    let blob = with_blob.then(|| {
        piece::encode(&body(value), piece::PiecePosition::Whole)
            .expect("one piece")
            .record
    });
    propose(replicator, group, Command { blob, ..command }).await
}

/// Proposes a command from [`journal::append`] to a group. Returns the position of the value in its list.
///
/// # Errors
/// The proposal's error.
pub(super) async fn propose(
    replicator: &Replicator<SimTypes>,
    group: GroupId,
    command: Command,
) -> Result<u64, ProposeError> {
    let applied = replicator.propose(group, command, REQUEST_TIMEOUT).await?;
    Ok(journal::position(&applied.reply))
}

/// Performs a linearizable read, and gives the oracle the expected and the actual result.
async fn read(world: &Arc<World>, node: usize, replicator: &Replicator<SimTypes>, group: GroupId, key: u8) {
    let journal = world.journal(&world.machines[node]);
    let promised = world.oracle.promised(group, key);
    let Ok(token) = replicator.read_index(group, REQUEST_TIMEOUT).await else {
        return;
    };
    let Ok(answer) = replicator
        .query(group, token, Bytes::from(vec![key]), REQUEST_TIMEOUT)
        .await
    else {
        return;
    };
    world
        .oracle
        .check_read(group, key, &promised, &journal.items(&answer.reply));
}
