//! Resizes groups from one voter to five and back, and adds a group. A fault is injected when a group is seen at one of the
//! steps. The planner and the steps are the product's own.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use cluster_directory::SetSeats;
use placement::{Assignment, SeatGoal, Stage, voter_count, wanted_members};
use replication::{ReplicaStatus, simulation};

use super::world::{Machine, World};
use super::{Report, Shape, Violation, client, lost_tail, nemesis, oracle};

/// The steps at which faults are injected.
pub const MOMENTS: [&str; 8] = [
    "at founding",
    "at planned",
    "at joining",
    "at learner",
    "at marked",
    "at joint",
    "at unreported",
    "at called off",
];

/// Short enough to see a joint membership.
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// Timeout for reaching one target size, including faults.
const RESIZE_TIMEOUT: Duration = Duration::from_secs(400);
const SHAPE: Shape = Shape {
    nodes: 5,
    shelves: 1,
    groups: 1,
    voters: 1,
};

/// Requests two groups with this many voters.
fn set_target_voters(world: &World, voters: usize) {
    let goal = SeatGoal {
        replicas: Some(voters),
        directory: None,
        groups: Some(2),
    };
    let accept_risk = true;
    world.directory.must_apply(SetSeats { goal, accept_risk });
}

/// Runs one seed.
///
/// # Errors
/// The first violation.
pub fn run(seed: u64) -> Result<Report, Violation> {
    simulation::run(seed, async move {
        let world = Arc::new(World::new(seed, SHAPE));
        world.start_all().await?;
        let (load, mut faults) = (client::start(&world), BTreeMap::new());
        simulation::sleep(Duration::from_secs(2)).await;
        // The scan at the end damages a disk, so it needs several replicas.
        for (from, to) in [(1, 3), (3, 5), (5, 1), (1, 3)] {
            resize(&world, from, to, &mut faults).await?;
        }
        load.stop().await;
        nemesis::heal(&world).await?;
        Ok(Report {
            faults,
            ..oracle::scan(&world).await?
        })
    })
}

async fn resize(
    world: &Arc<World>,
    from: usize,
    to: usize,
    faults: &mut BTreeMap<&'static str, usize>,
) -> Result<(), Violation> {
    let mut untested_moments: BTreeSet<_> = MOMENTS.into_iter().filter(|_| world.random(3) > 0).collect();
    let (deadline, mut heal_at) = (simulation::elapsed() + RESIZE_TIMEOUT, None);
    set_target_voters(world, to);
    while simulation::elapsed() < deadline {
        simulation::sleep(POLL_INTERVAL).await;
        if heal_at.take_if(|at| simulation::elapsed() >= *at).is_some() {
            world.network.heal();
            set_target_voters(world, to);
            nemesis::restart_all(world).await?;
        }
        let groups = world.directory.rows().groups.clone();
        // Clients take most of the run time, so they work only while votes change, and occasionally otherwise.
        let is_marked = groups.values().flatten().any(|row| row.vote_change.is_some());
        world
            .clients_paused
            .store(!is_marked && world.random(20) > 0, Ordering::Relaxed);
        let statuses = world.statuses();
        statuses.iter().try_for_each(check_voters)?;
        let mut is_reached = world.directory.open_groups().len() == 2 && world.directory.is_fully_replicated();
        for (&group, rows) in &groups {
            let leading = statuses.iter().filter(|status| status.group == group && status.leads);
            let leader = leading.max_by_key(|status| status.term);
            let wanted = wanted_members(rows, group);
            is_reached &= (wanted.len(), voter_count(rows, group)) == (to, to)
                && leader.is_some_and(|leader| voter_counts(leader) == [to; 2] && leader.members.len() == to);
            if let Some(moment) = current_moment(rows, leader).filter(|moment| untested_moments.remove(moment)) {
                let fault = inject_fault(world, rows, leader, from).await;
                for label in [moment, fault] {
                    *faults.entry(label).or_default() += 1;
                }
                heal_at = Some(simulation::elapsed() + Duration::from_millis(world.random(3_000)));
            }
        }
        if is_reached && heal_at.is_none() {
            return Ok(());
        }
    }
    Err(Violation::Seats(format!(
        "no way from {from} to {to}: {:?}",
        world.directory.rows().replicas
    )))
}

/// Old and new voters, as a replica has them.
fn voter_counts(status: &ReplicaStatus) -> [usize; 2] {
    let votes = || status.members.iter().map(|(_, _, votes)| votes);
    [
        votes().filter(|votes| votes.old).count(),
        votes().filter(|votes| votes.new).count(),
    ]
}

fn check_voters(status: &ReplicaStatus) -> Result<(), Violation> {
    match voter_counts(status) {
        [0, 0] | [1 | 3 | 5, 1 | 3 | 5] => Ok(()),
        counts => Err(Violation::Seats(format!(
            "group {} has {counts:?} voters",
            status.group
        ))),
    }
}

/// Returns the step of a resize that a group has reached.
fn current_moment(rows: &[Assignment], leader: Option<&ReplicaStatus>) -> Option<&'static str> {
    let [
        bootstrapping,
        planned,
        joining,
        learner,
        marked,
        joint,
        unreported,
        cancelled,
    ] = MOMENTS;
    if let Some(change) = rows.iter().find_map(|row| row.vote_change) {
        return Some(match leader.map(voter_counts) {
            _ if change.is_cancelled => cancelled,
            Some([old, new]) if old != new => joint,
            Some([now, _]) if now != voter_count(rows, rows[0].group) => unreported,
            _ => marked,
        });
    }
    let mut live = rows.iter().filter(|row| !row.retired);
    live.find_map(|row| match (row.votes, row.stage) {
        (true, stage) => (stage == Stage::Joining && row.is_on_new_seat()).then_some(bootstrapping),
        (false, Stage::Planned) => Some(planned),
        (false, Stage::Joining) => Some(joining),
        (false, Stage::Member) => Some(learner),
    })
}

async fn inject_fault(
    world: &World,
    rows: &[Assignment],
    leader: Option<&ReplicaStatus>,
    goal_before: usize,
) -> &'static str {
    let leading = rows
        .iter()
        .find(|row| leader.is_some_and(|leader| leader.replica == row.replica));
    let victim = leading
        .filter(|_| world.random(2) == 0)
        .unwrap_or_else(|| world.pick(rows));
    let machine = world.machine(victim.place.node);
    match world.random(6) {
        0 | 1 if destroy_replica(world, machine, victim).await => "lost replica",
        2 => {
            lost_tail::cut_off(world, machine);
            "partition"
        }
        3 => {
            set_target_voters(world, goal_before);
            "goal taken back"
        }
        4 => {
            for machine in &world.machines {
                world.crash(machine, nemesis::random_crash(world));
            }
            "power cut"
        }
        _ => {
            world.crash(machine, nemesis::random_crash(world));
            "crash"
        }
    }
}

/// Destroys a replica whenever the directory would give it up, so that a run fails if the directory allows too much.
async fn destroy_replica(world: &World, machine: &Machine, victim: &Assignment) -> bool {
    let Some((_, replicator)) = machine.replicator().filter(|_| !victim.retired) else {
        return false;
    };
    let is_given_up = world.directory.give_up([victim.replica]).is_ok();
    if is_given_up {
        replicator.stop_replica(victim.replica).await;
    }
    is_given_up
}
