//! The rounds of a campaign. Each injects a fault, checks that unaffected clients are still served, and ends the fault.
//!
//! Invariant: at the end of a round its damage is repaired, and every group has all its replicas.

use std::collections::BTreeMap;
use std::thread;
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::fault_kind::FaultKind;
use super::limits::{
    ACCOUNTS, DOWN_MS_MAX, HANG_MS_MAX, ROUNDS_PER_PURGE, SHELVES, SPOT_CHECKS_PER_ROUND, UP_MS_MAX, UP_MS_MIN,
};
use super::old_mail::OldMail;
use super::witness::Witness;
use super::world::{NodeSession, World};
use super::{Report, Violation, verify};
use crate::fault_fs::{Calls, Fault, FileKind, Files, LinkError, Listing, Loss};
use crate::process::{Cluster, PrivateNetwork};

/// While writes are being corrupted, one write in this many is affected.
const WRITES_PER_FLIP: u32 = 10;

/// When clients send at their full pace.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Load {
    Always,
    /// From the start of a round until the other nodes have served requests after its fault.
    AroundFaults,
}

/// Runs the rounds of one campaign.
pub(super) struct Rounds<'r> {
    world: &'r World,
    cluster: &'r mut Cluster,
    /// Present if the run includes partitions.
    network: Option<&'r PrivateNetwork>,
    report: &'r mut Report,
    old_mail: Option<&'r mut OldMail>,
    load: Load,
    rng: StdRng,
    /// A node whose process no fault ends.
    spared_node: Option<u16>,
    witnesses: Vec<Witness>,
    /// The longest pause in the current round.
    longest_pause: Duration,
}

impl<'r> Rounds<'r> {
    pub(super) fn new(
        world: &'r World,
        cluster: &'r mut Cluster,
        network: Option<&'r PrivateNetwork>,
        report: &'r mut Report,
        old_mail: Option<&'r mut OldMail>,
        load: Load,
    ) -> Self {
        Self {
            rng: StdRng::seed_from_u64(world.seed),
            spared_node: None,
            witnesses: Vec::new(),
            longest_pause: Duration::ZERO,
            world,
            cluster,
            network,
            report,
            old_mail,
            load,
        }
    }

    /// Takes the schedule from another seed, and keeps the process of one node running.
    pub(super) fn for_soak(mut self, seed: u64, spared_node: u16) -> Self {
        (self.rng, self.spared_node) = (StdRng::seed_from_u64(seed), Some(spared_node));
        self
    }

    /// Runs `rounds` rounds, each with one of `faults`. Every fault is used once before any repeats. Prints a line at the start of
    /// each round, with the time since `started_at`.
    pub(super) fn run(mut self, rounds: u32, faults: &[FaultKind], started_at: Instant) -> Result<(), Violation> {
        for node in self.cluster.nodes() {
            self.witnesses
                .extend(Witness::of_node(self.world, node, &mut self.rng)?);
        }
        let mut injection_counts: BTreeMap<FaultKind, u32> = BTreeMap::new();
        for round in 1..=rounds {
            // After losing many shelves within minutes, a cluster waits for an operator, which would stall the campaign.
            let may_inject = |fault: &&FaultKind| {
                **fault != FaultKind::Rot || faults.len() == 1 || !injection_counts.contains_key(fault)
            };
            let times = |fault: &FaultKind| injection_counts.get(fault).copied().unwrap_or(0);
            let eligible = faults.iter().filter(may_inject);
            let min_count = eligible.clone().map(times).min().unwrap_or(0);
            let candidates: Vec<FaultKind> = eligible.filter(|fault| times(fault) == min_count).copied().collect();
            let fault = *candidates
                .choose(&mut self.rng)
                .expect("at least one fault is eligible");
            let times = injection_counts.entry(fault).or_default();
            *times += 1;
            let hits_all_nodes = fault
                .all_nodes_period()
                .is_some_and(|period| times.is_multiple_of(period));
            let seconds = started_at.elapsed().as_secs();
            println!("round {round} of {rounds}: {fault}, {seconds} s after the start");
            self.world.begin_round(round);
            self.pause(UP_MS_MIN..UP_MS_MAX);
            self.longest_pause = Duration::ZERO;
            // Replicas lost to the last fault may still be rebuilding. A cluster does not promise to survive two faults at once.
            self.cluster.wait_until_fully_replicated();
            if let Some(old_mail) = &mut self.old_mail {
                println!("the shelves are {:?} % full", old_mail.size_shelves(self.cluster));
                if self.rng.random_ratio(1, ROUNDS_PER_PURGE) {
                    old_mail.erase_and_purge(self.cluster, &mut self.rng);
                }
            }
            self.inject_fault(fault, hits_all_nodes)
                .map_err(|Violation(description)| Violation(format!("{fault}: {description}")))?;
            let (times, pause) = self.report.faults.entry(fault).or_default();
            (*times, *pause) = (*times + 1, self.longest_pause.max(*pause));
            self.spot_check_accounts()?;
        }
        if self.load == Load::AroundFaults {
            self.world.wait_for_each_operation();
        }
        Ok(())
    }

    fn inject_fault(&mut self, fault: FaultKind, hits_all_nodes: bool) -> Result<(), Violation> {
        let mut nodes: Vec<u16> = self.cluster.nodes().collect();
        if matches!(fault, FaultKind::Kill | FaultKind::PowerCut | FaultKind::Rot) {
            nodes.retain(|node| Some(*node) != self.spared_node);
        }
        let victims = if hits_all_nodes {
            nodes
        } else {
            nodes.sample(&mut self.rng, 1).copied().collect()
        };
        match fault {
            FaultKind::Kill => {
                self.mark_down(&victims);
                self.cluster.kill_all(&victims);
                self.check_survivors_and_restart(&victims)
            }
            FaultKind::PowerCut => {
                self.mark_down(&victims);
                let loss = if self.rng.random() {
                    Loss::Everything
                } else {
                    Loss::Some {
                        seed: self.rng.random(),
                    }
                };
                self.report.lost_data += self.cluster.cut_power(&victims, loss);
                self.check_survivors_and_restart(&victims)
            }
            FaultKind::Rot => self.corrupt_shelf(victims[0]),
            FaultKind::Partition => self.partition_and_heal(&victims),
            FaultKind::LinkCut | FaultKind::LyingLink | FaultKind::Hang | FaultKind::Full | FaultKind::NoPermission => {
                self.inject_shelf_fault(fault, victims[0])
            }
        }
    }

    /// Marks these nodes as down, so that nothing is expected of them.
    fn mark_down(&mut self, victims: &[u16]) {
        victims.iter().for_each(|node| self.world.mark_down(*node));
        self.witnesses.retain(|witness| !victims.contains(&witness.node()));
    }

    /// Checks that all other nodes serve while the victims are down, then restarts the victims.
    fn check_survivors_and_restart(&mut self, victims: &[u16]) -> Result<(), Violation> {
        self.check_witnesses()?;
        self.pause(0..DOWN_MS_MAX);
        let started = Instant::now();
        victims.iter().for_each(|node| self.cluster.start_node(*node));
        for node in victims {
            self.cluster.wait_until_up(*node);
            self.world.mark_up(*node);
        }
        self.cluster.wait_for_leaders();
        self.report.longest_restart = self.report.longest_restart.max(started.elapsed());
        self.open_witnesses(victims)
    }

    /// Opens witness sessions at nodes that are back.
    fn open_witnesses(&mut self, nodes: &[u16]) -> Result<(), Violation> {
        for node in nodes {
            self.witnesses
                .extend(Witness::of_node(self.world, *node, &mut self.rng)?);
        }
        Ok(())
    }

    /// Partitions nodes from all others in both directions, then reconnects them.
    fn partition_and_heal(&mut self, victims: &[u16]) -> Result<(), Violation> {
        let network = self.network.expect("the cluster is in a private network");
        self.mark_down(victims);
        for victim in victims {
            network.isolate(self.cluster.port(*victim, 900));
        }
        self.check_witnesses()?;
        self.pause(0..DOWN_MS_MAX);
        network.heal();
        let healed_at = Instant::now();
        for node in victims {
            verify::spot_check(
                self.world,
                NodeSession::at(self.world, *node),
                World::random_account(&mut self.rng),
            )?;
            self.world.mark_up(*node);
        }
        self.report.longest_recovery = self.report.longest_recovery.max(healed_at.elapsed());
        self.open_witnesses(victims)
    }

    /// Injects a fault into a shelf and checks that it causes no temporary failures for clients. Then ends the fault and checks
    /// that the shelf is used again. The node keeps running throughout.
    fn inject_shelf_fault(&mut self, kind: FaultKind, node: u16) -> Result<(), Violation> {
        let fault = choose_shelf_fault(kind, &mut self.rng);
        let number = self.rng.random_range(1..=SHELVES);
        let fault_id = self.cluster.shelf(node, number).inject(fault);
        self.check_witnesses()?;
        self.cluster.wait_for_leaders();
        self.spot_check_accounts()?;
        if matches!(fault, Fault::LinkCut(_) | Fault::ReadOnly) {
            // The shelf may not have received a request yet.
            self.cluster.wait_for_shelf(node, number, &["link-down"]);
        }
        self.pause(
            0..if kind == FaultKind::Hang {
                HANG_MS_MAX
            } else {
                DOWN_MS_MAX
            },
        );
        self.cluster.shelf(node, number).end(fault_id);
        let fault_ended_at = Instant::now();
        self.cluster.wait_for_shelf(node, number, &["suspect", "healthy"]);
        self.report.longest_recovery = self.report.longest_recovery.max(fault_ended_at.elapsed());
        self.check_witnesses()
    }

    /// Corrupts a file of a shelf while its node is down, or the shelf's writes while it is up. Checks that every group is
    /// complete in the end.
    fn corrupt_shelf(&mut self, node: u16) -> Result<(), Violation> {
        let kinds = [
            FileKind::Blob,
            FileKind::Sst,
            FileKind::Wal,
            FileKind::Manifest,
            FileKind::Current,
        ];
        let kind = *kinds.choose(&mut self.rng).expect("the list is not empty");
        let number = self.rng.random_range(1..=SHELVES);
        let corrupts_writes = self.rng.random();
        if corrupts_writes {
            let flipped = Fault::FlippedWrites {
                files: Files::All,
                one_in: WRITES_PER_FLIP,
            };
            self.cluster.shelf(node, number).inject(flipped);
            self.check_witnesses()?;
            self.pause(UP_MS_MIN..UP_MS_MAX);
        }
        self.mark_down(&[node]);
        self.cluster.kill(node);
        let shelf = self.cluster.shelf(node, number);
        if corrupts_writes {
            shelf.heal();
        } else {
            let corrupted = shelf.rot(Files::Of(kind), 1, self.rng.random());
            corrupted.map_err(|error| Violation(format!("failed to corrupt a file: {error}")))?;
        }
        self.check_survivors_and_restart(&[node])?;
        let started = Instant::now();
        self.cluster.wait_until_scrubbed(node, number);
        self.cluster.wait_until_fully_replicated();
        self.report.longest_repair = self.report.longest_repair.max(started.elapsed());
        Ok(())
    }

    /// Checks that existing sessions are still served.
    fn check_witnesses(&mut self) -> Result<(), Violation> {
        for witness in &mut self.witnesses {
            let waited = witness.probe(self.world, &mut self.rng)?;
            self.longest_pause = self.longest_pause.max(waited);
        }
        if self.load == Load::AroundFaults {
            self.world.reduce_load();
        }
        Ok(())
    }

    /// Checks a few accounts at random nodes.
    fn spot_check_accounts(&mut self) -> Result<(), Violation> {
        let last_node = self.cluster.nodes().last().expect("a cluster has nodes");
        for _ in 0..SPOT_CHECKS_PER_ROUND {
            let visit = NodeSession::at(self.world, self.rng.random_range(1..=last_node));
            verify::spot_check(self.world, visit, self.rng.random_range(1..=ACCOUNTS))?;
        }
        self.world.verdict()
    }

    /// Sleeps for a duration drawn from the seed, as part of the schedule.
    fn pause(&mut self, ms: std::ops::Range<u64>) {
        thread::sleep(Duration::from_millis(self.rng.random_range(ms)));
    }
}

/// Chooses the file system fault for this round.
fn choose_shelf_fault(kind: FaultKind, rng: &mut StdRng) -> Fault {
    let errors = [LinkError::NotConnected, LinkError::Io, LinkError::Stale];
    let error = *errors.choose(rng).expect("the list is not empty");
    let flipped = |one_in| Fault::FlippedReads {
        files: Files::All,
        one_in,
    };
    let unreliable_link_faults = [
        flipped(2),
        flipped(20),
        Fault::ShortReads { one_in: 2 },
        Fault::Missing { one_in: 3 },
        Fault::Listings(Listing::Garbled),
        Fault::Listings(Listing::Empty),
        Fault::Flapping {
            up: Duration::from_millis(300),
            down: Duration::from_millis(200),
            error,
        },
    ];
    let hang = |calls| Fault::Hang { calls, duration: None };
    let slow = |calls, ms| Fault::Slow {
        calls,
        delay: Duration::from_millis(ms),
    };
    let kinds: &[Fault] = match kind {
        FaultKind::LyingLink => &unreliable_link_faults,
        FaultKind::Full => &[Fault::Full],
        FaultKind::Hang => &[
            hang(Calls::All),
            hang(Calls::Syncs),
            slow(Calls::All, 20),
            slow(Calls::Syncs, 200),
            slow(Calls::Syncs, 1_500),
        ],
        FaultKind::NoPermission => &[Fault::ReadOnly, Fault::NoPermission],
        _ => &[Fault::LinkCut(error)],
    };
    *kinds.choose(rng).expect("the list is not empty")
}
