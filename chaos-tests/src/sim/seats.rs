//! Groups go from one voter to five and back, and a group is added. A fault strikes when a group is seen at one of the steps.
//! The planner and the steps are those of the product.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use mail_model::{GroupId, ReplicaId};
use placement::{
    Assignment, Gone, GroupPlan, SeatPlanner, SeatStep, Seating, Seats, Situation, Stage, by_group, may_retire,
    voter_count, wanted_members,
};
use replication::{ReplicaStatus, simulation};

use super::placement::Directory;
use super::world::{Machine, World, lock};
use super::{Report, Shape, Violation, client, forget, nemesis, oracle};

/// The steps at which faults strike.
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
const LOOK: Duration = Duration::from_millis(5);
/// How long the way to one goal may take, faults included.
const REACHED_WITHIN: Duration = Duration::from_secs(400);
const SHAPE: Shape = Shape {
    nodes: 5,
    shelves: 1,
    groups: 1,
    voters: 1,
};

/// What the directory has of seats, beside the rows of replicas.
#[derive(Clone)]
pub(super) struct SeatRows {
    pub(super) seats: Seats,
    pub(super) gone: Gone,
    next_replica: ReplicaId,
    next_group: GroupId,
    steps: u64,
}

impl SeatRows {
    pub(super) fn after(founded: &[GroupPlan]) -> Self {
        Self {
            seats: Seats::default(),
            gone: Gone::default(),
            next_replica: ReplicaId(10_001),
            next_group: GroupId(founded.last().map_or(0, |plan| plan.group.0) + 1),
            steps: 0,
        }
    }

    pub(super) fn new_replica(&mut self) -> ReplicaId {
        let next = ReplicaId(self.next_replica.0 + 1);
        std::mem::replace(&mut self.next_replica, next)
    }
}

impl Directory {
    /// The groups that take requests.
    pub(super) fn open_groups(&self) -> Vec<GroupId> {
        let all: BTreeSet<_> = self.rows().iter().map(|row| row.group).collect();
        all.difference(&lock(&self.seats).seats.forming).copied().collect()
    }

    /// Takes the steps that are due, and returns their groups. Panics where the real directory would refuse one.
    pub(super) fn plan_seats(
        &self,
        planner: &mut SeatPlanner,
        situation: &Situation<'_>,
        wall_ms: u64,
    ) -> Vec<GroupId> {
        let SeatRows { seats, next_group, .. } = lock(&self.seats).clone();
        let steps = planner.plan(situation, &seats, next_group, simulation::elapsed(), wall_ms);
        for (group, step) in &steps {
            assert_eq!(self.take(*group, step), Ok(()), "{step:?}");
        }
        steps.into_iter().map(|(group, _)| group).collect()
    }

    pub(super) fn take(&self, group: GroupId, step: &SeatStep) -> Result<(), &'static str> {
        let (mut all, state) = (self.rows(), &mut *lock(&self.seats));
        let mut rows = by_group(&all).remove(&group).unwrap_or_default();
        state.steps += 1;
        let mut seating = Seating {
            group,
            rows: &mut rows,
            seats: &mut state.seats,
            next_replica: &mut state.next_replica,
            number: state.steps,
        };
        seating.take(step)?;
        state.next_group = state.next_group.max(GroupId(group.0 + 1));
        for before in all.extract_if(.., |row| row.group == group) {
            if rows.iter().all(|row| row.replica != before.replica) {
                state.gone.add(before.replica.0, before.replica.0);
            }
        }
        if rows.is_empty() {
            self.levels.forget(group);
        }
        all.extend(rows);
        Ok(())
    }

    fn want(&self, voters: usize) {
        lock(&self.seats).seats.goal.replicas = Some(voters);
    }
}

/// Runs one seed.
///
/// # Errors
/// The first thing that did not hold.
pub fn run(seed: u64) -> Result<Report, Violation> {
    simulation::run(seed, async move {
        let world = Arc::new(World::new(seed, SHAPE));
        world.start_all().await?;
        let (load, mut faults) = (client::start(&world), BTreeMap::new());
        simulation::sleep(Duration::from_secs(2)).await;
        lock(&world.directory.seats).seats.goal.groups = Some(2);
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
    let mut waiting: BTreeSet<_> = MOMENTS.into_iter().filter(|_| world.random(3) > 0).collect();
    let (end, mut mended_at) = (simulation::elapsed() + REACHED_WITHIN, None);
    world.directory.want(to);
    while simulation::elapsed() < end {
        simulation::sleep(LOOK).await;
        if mended_at.take_if(|at| simulation::elapsed() >= *at).is_some() {
            world.network.mend();
            world.directory.want(to);
            nemesis::restart_all(world).await?;
        }
        let groups = by_group(&world.directory.rows());
        // Clients cost most of the time, so they work while votes change and now and then.
        let is_marked = groups.values().flatten().any(|row| row.vote_change.is_some());
        world
            .is_left_alone
            .store(!is_marked && world.random(20) > 0, Ordering::Relaxed);
        let running = world.machines.iter().filter_map(Machine::replicator);
        let statuses: Vec<_> = running.flat_map(|(_, replicator)| replicator.status()).collect();
        statuses.iter().try_for_each(check_voters)?;
        let mut is_reached = world.directory.open_groups().len() == 2 && world.directory.is_whole();
        for (&group, rows) in &groups {
            let leading = statuses.iter().filter(|status| status.group == group && status.leads);
            let leader = leading.max_by_key(|status| status.term);
            let wanted = wanted_members(rows, group);
            is_reached &= (wanted.len(), voter_count(rows, group)) == (to, to)
                && leader.is_some_and(|leader| voter_counts(leader) == [to; 2] && leader.members.len() == to);
            if let Some(moment) = moment(rows, leader).filter(|moment| waiting.remove(moment)) {
                let fault = strike(world, rows, leader, from).await;
                for what in [moment, fault] {
                    *faults.entry(what).or_default() += 1;
                }
                mended_at = Some(simulation::elapsed() + Duration::from_millis(world.random(3_000)));
            }
        }
        if is_reached && mended_at.is_none() {
            return Ok(());
        }
    }
    Err(Violation::Seats(format!(
        "no way from {from} to {to}: {:?}",
        world.directory.rows()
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

/// The step at which a group is.
fn moment(rows: &[Assignment], leader: Option<&ReplicaStatus>) -> Option<&'static str> {
    let [
        founding,
        planned,
        joining,
        learner,
        marked,
        joint,
        unreported,
        called_off,
    ] = MOMENTS;
    if let Some(change) = rows.iter().find_map(|row| row.vote_change) {
        return Some(match leader.map(voter_counts) {
            _ if change.is_called_off => called_off,
            Some([old, new]) if old != new => joint,
            Some([now, _]) if now != voter_count(rows, rows[0].group) => unreported,
            _ => marked,
        });
    }
    let mut live = rows.iter().filter(|row| !row.retired);
    live.find_map(|row| match (row.votes, row.stage) {
        (true, stage) => (stage == Stage::Joining && row.is_on_new_seat()).then_some(founding),
        (false, Stage::Planned) => Some(planned),
        (false, Stage::Joining) => Some(joining),
        (false, Stage::Member) => Some(learner),
    })
}

async fn strike(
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
    let machine = world.machines.iter().find(|machine| machine.id == victim.place.node);
    let machine = machine.expect("a machine of the cluster");
    match world.random(6) {
        0 | 1 if lose(world, machine, rows, victim).await => "lost replica",
        2 => {
            forget::cut_off(world, machine);
            "partition"
        }
        3 => {
            world.directory.want(goal_before);
            "goal taken back"
        }
        4 => {
            for machine in &world.machines {
                world.crash(machine, nemesis::some_crash(world));
            }
            "power cut"
        }
        _ => {
            world.crash(machine, nemesis::some_crash(world));
            "crash"
        }
    }
}

/// Destroys a replica whenever the directory would give it up. So a run fails if the directory allows too much.
async fn lose(world: &World, machine: &Machine, rows: &[Assignment], victim: &Assignment) -> bool {
    let may = !victim.retired && may_retire(rows, &[victim.replica].into()).is_ok();
    let Some((_, replicator)) = machine.replicator().filter(|_| may) else {
        return false;
    };
    world.directory.give_up(victim.replica);
    replicator.end_replica(victim.replica).await;
    true
}
