//! Safety rules, each with a scenario that loses or changes data without the rule. This tests the simulator itself: with the rule
//! all invariants hold, and without it the oracle reports a violation.
//!
//! The product has no switch for these rules. The simulator defeats a rule from outside: a disk lies, a safety request never
//! arrives, a record is forged, or an id is reused.

use std::sync::Arc;
use std::time::Duration;

use replication::piece::{self, PiecePosition};
use replication::simulation::{self, SafetyRequest};
use shelf::{Column, Crash};

use super::oracle::{self, Violation};
use super::world::World;
use super::{Report, Shape, client, lost_tail, nemesis, unfit};

/// How long clients write in each part, in virtual time.
const LOAD_DURATION: Duration = Duration::from_secs(3);
/// Enough time to compare the replicas and replace diverged ones.
const COMPARISON_WAIT: Duration = Duration::from_secs(60);
/// How often a disk loses synced data, alternating with healthy phases. It is repeated because sometimes the lost data is
/// irrelevant.
const DATA_LOSS_ROUNDS: usize = 3;

/// A safety rule that protects mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// What is acknowledged is on the disk.
    SyncBeforeReply,
    /// A shelf that lost the tail of its log is not trusted.
    ForgottenIsNoticed,
    /// A piece of a body is checked against its hash whenever it is read.
    HashOnEveryRead,
    /// An id is never used for another replica.
    NewIdForNewReplica,
    /// A group is not rebuilt from a replica that the others contradict.
    NoSuspectSource,
}

impl Rule {
    /// All rules.
    pub const ALL: &[Self] = &[
        Self::SyncBeforeReply,
        Self::ForgottenIsNoticed,
        Self::HashOnEveryRead,
        Self::NewIdForNewReplica,
        Self::NoSuspectSource,
    ];
}

/// Runs the scenario of a rule on three nodes.
///
/// # Errors
/// The first violation. There is always one unless the rule is in force.
pub fn run(seed: u64, rule: Rule, is_in_force: bool) -> Result<Report, Violation> {
    simulation::run(seed, async move {
        let world = Arc::new(World::new(seed, Shape::THREE_NODES));
        world.start_all().await?;
        nemesis::heal(&world).await?;
        match rule {
            Rule::SyncBeforeReply => cut_power(&world, is_in_force).await?,
            Rule::ForgottenIsNoticed => lose_log_tails_repeatedly(&world, is_in_force).await?,
            Rule::HashOnEveryRead => corrupt_bodies(&world, is_in_force).await?,
            Rule::NewIdForNewReplica => lose_a_disk(&world, is_in_force).await?,
            Rule::NoSuspectSource => rebuild_with_diverged_replica(&world, is_in_force).await?,
        }
        nemesis::heal(&world).await?;
        oracle::scan(&world).await
    })
}

pub(super) async fn write_for_a_while(world: &Arc<World>) {
    let load = client::start(world);
    simulation::sleep(LOAD_DURATION).await;
    load.stop().await;
}

/// All nodes lose what is not on their disks.
async fn cut_power(world: &Arc<World>, is_in_force: bool) -> Result<(), Violation> {
    nemesis::update_all_disk_faults(world, |faults| faults.lie_about_syncs = !is_in_force);
    write_for_a_while(world).await;
    for machine in &world.machines {
        world.crash(machine, Crash::LoseUnsynced);
    }
    nemesis::restart_all(world).await
}

/// Each disk in turn comes back without the tail of its log, and no other node is asked about it.
async fn lose_log_tails_repeatedly(world: &Arc<World>, is_in_force: bool) -> Result<(), Violation> {
    if !is_in_force {
        for machine in &world.machines {
            world.network.drop_requests(machine.id, SafetyRequest::Seen);
        }
    }
    let load = client::start(world);
    for _ in 0..DATA_LOSS_ROUNDS {
        lost_tail::lose_synced_data(world).await?;
        simulation::sleep(LOAD_DURATION).await;
        nemesis::heal(world).await?;
    }
    load.stop().await;
    Ok(())
}

/// Corrupts every body on one disk. Without the rule, the hash does not reveal the corruption.
async fn corrupt_bodies(world: &Arc<World>, is_in_force: bool) -> Result<(), Violation> {
    write_for_a_while(world).await;
    // Until the crash, the node has its latest writes in memory.
    world.crash(&world.machines[0], Crash::KeepAll);
    let (_, disk) = &world.machines[0].disks[0];
    for key in disk.keys(Column::Blob) {
        disk.alter(Column::Blob, &key, |record| {
            if is_in_force {
                *record.last_mut().expect("a record") ^= 1;
            } else {
                let forged = piece::encode(b"forged", PiecePosition::Whole).expect("one piece");
                *record = forged.record.to_vec();
            }
        });
    }
    world.start(&world.machines[0]).await
}

/// Replaces a disk with an empty one, after one node missed entries that were acknowledged with that disk, and after the nodes
/// that had seen them were restarted. Without the rule, the disk's replicas come back under their old ids.
async fn lose_a_disk(world: &Arc<World>, is_in_force: bool) -> Result<(), Violation> {
    let [up_to_date, lagging, wiped] = &world.machines[..] else {
        unreachable!("three machines");
    };
    lost_tail::cut_off(world, lagging);
    write_for_a_while(world).await;
    world.crash(wiped, Crash::KeepAll);
    for machine in [up_to_date, lagging] {
        world.crash(machine, Crash::KeepAll);
    }
    world.network.heal();
    let (shelf, disk) = &wiped.disks[0];
    disk.wipe();
    if !is_in_force {
        world.make_replicas(*shelf, disk)?;
    }
    lost_tail::cut_off(world, up_to_date);
    nemesis::restart_all(world).await?;
    simulation::sleep(COMPARISON_WAIT).await;
    Ok(())
}

/// Silently changes the on-disk state of one replica of each group. Later another disk is lost, and its groups are rebuilt.
/// Without the rule, the third replica does not answer in the comparison.
async fn rebuild_with_diverged_replica(world: &Arc<World>, is_in_force: bool) -> Result<(), Violation> {
    let [diverged, correct, wiped] = &world.machines[..] else {
        unreachable!("three machines");
    };
    write_for_a_while(world).await;
    if !is_in_force {
        // The diverged replica is not asked by any other node either.
        for machine in [correct, diverged] {
            world.network.drop_requests(machine.id, SafetyRequest::Digest);
        }
    }
    world.crash(diverged, Crash::KeepAll);
    let (_, disk) = &diverged.disks[0];
    let is_list = |key: &&Vec<u8>| key.len() == 14 && key[12] == b'j';
    for key in disk.keys(Column::State).iter().filter(is_list) {
        disk.alter(Column::State, key, |list| drop(list.drain(..16)));
    }
    world.start(diverged).await?;
    simulation::sleep(COMPARISON_WAIT).await;
    // From here on the diverged replica leads, if it still exists.
    for machine in [correct, wiped] {
        unfit::set_unfit(machine, machine.disks.iter().map(|(shelf, _)| *shelf).collect());
    }
    simulation::sleep(LOAD_DURATION).await;
    world.crash(wiped, Crash::KeepAll);
    wiped.disks[0].1.wipe();
    world.start(wiped).await?;
    simulation::sleep(COMPARISON_WAIT).await;
    world.oracle.allow_diverged_replicas();
    Ok(())
}
