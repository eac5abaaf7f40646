//! A careless administrator runs the tool on a real cluster, during one or two faults that hit the replicas of one group.
//!
//! The administrator gives random commands that give up copies, and follows the advice of `holdfast status`, but never accepts a
//! risk or a loss. The old disk of a replaced shelf is thrown away. When the faults have ended, every group must serve again.
//!
//! Invariant: the faults alone lose nothing. They destroy at most one disk in a run, before the first command.

#[doc(hidden)]
pub mod advice;
mod disks;

use std::collections::BTreeSet;
use std::thread;
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};

use self::disks::Disk;
use super::limits::{CARELESS_COMMANDS_MAX, CARELESS_COMMANDS_TIMEOUT, CARELESS_GROUPS, SHELVES, UP_MS_MAX};
use super::{Counts, Violation, World, run_with_clients, shape_of};
use crate::command_counts::CommandCounts;
use crate::process::client::retry_while_temporary;
use crate::process::tool::is_fully_replicated;
use crate::process::{Cluster, PrivateNetwork, Shape};

/// Runs `rounds` rounds on a new cluster of `nodes` nodes, and prints each fault, command and answer.
///
/// # Errors
/// The first violation. The cluster's directory is then preserved, and the text names it.
///
/// # Panics
/// When the cluster cannot be run at all.
pub fn run(network: &PrivateNetwork, nodes: u16, seed: u64, rounds: u32) -> Result<(Counts, CommandCounts), Violation> {
    let mut cluster = Cluster::bootstrap(Shape {
        groups: CARELESS_GROUPS,
        ..shape_of(nodes)
    });
    let mut commands = CommandCounts::default();
    let counts = run_with_clients(&mut cluster, seed, true, |world, cluster| {
        let mut campaign = Campaign {
            world,
            nodes: cluster.nodes().collect(),
            cluster,
            network,
            commands: &mut commands,
            rng: StdRng::seed_from_u64(seed),
            started_at: Instant::now(),
            unplugged: BTreeSet::new(),
            destroyed: None,
            nodes_with_new_disks: BTreeSet::new(),
        };
        (1..=rounds).try_for_each(|round| campaign.run_round(round))
    })?;
    Ok((counts, commands))
}

struct Campaign<'a> {
    world: &'a World,
    cluster: &'a mut Cluster,
    network: &'a PrivateNetwork,
    commands: &'a mut CommandCounts,
    rng: StdRng,
    started_at: Instant,
    /// The nodes that have not been removed.
    nodes: Vec<u16>,
    /// The intact disks that are absent.
    unplugged: BTreeSet<Disk>,
    destroyed: Option<Disk>,
    nodes_with_new_disks: BTreeSet<u16>,
}

impl Campaign<'_> {
    fn run_round(&mut self, round: u32) -> Result<(), Violation> {
        self.world.begin_round(round);
        self.world.reduce_load();
        self.log(&format!("round {round}"));
        thread::sleep(Duration::from_millis(UP_MS_MAX));
        self.world.begin_outage();
        let victims = self.inject_faults(round);
        let deadline = Instant::now() + CARELESS_COMMANDS_TIMEOUT;
        let advice_turn = self.rng.random_range(0..3);
        for turn in 0..CARELESS_COMMANDS_MAX {
            if turn == advice_turn {
                self.follow_advice();
            }
            let command = self.random_command(&victims);
            if Instant::now() < deadline {
                self.issue(&command);
            }
        }
        self.end_faults();
        self.wait_until_healed()?;
        self.world.end_outage();
        self.tool("queue retry");
        self.world.verdict()
    }

    fn log(&self, text: &str) {
        println!("{:6.1} s  {text}", self.started_at.elapsed().as_secs_f64());
    }

    /// Returns the disks that were hit, by themselves or with their nodes.
    fn inject_faults(&mut self, round: u32) -> Vec<Disk> {
        let group = self.rng.random_range(1..=CARELESS_GROUPS) as usize;
        let (status, _) = self.cluster.status();
        let replicas = status["groups"][group]["replicas"].as_array().expect("a list").iter();
        let running = replicas.filter(|replica| replica["state"] != "down");
        let mut victims = Vec::from_iter(BTreeSet::from_iter(running.filter_map(Disk::of_replica)));
        victims.shuffle(&mut self.rng);
        let spared = victims.pop().expect("a group has replicas");
        victims.truncate(if self.rng.random_ratio(1, 3) { 1 } else { 2 });
        let is_behind = self.rng.random();
        if is_behind {
            self.log(&format!("{spared} misses the last writes before the faults"));
            spared.unplug(self.cluster);
            thread::sleep(Duration::from_millis(UP_MS_MAX));
        }
        for disk in &victims {
            self.inject_fault(*disk, round);
        }
        if is_behind {
            spared.plug_in(self.cluster);
        }
        victims
    }

    fn inject_fault(&mut self, disk: Disk, round: u32) {
        match self.rng.random_range(0..7) {
            0 if self.cluster.is_running(disk.node) => {
                self.log(&format!("n{} is killed", disk.node));
                self.world.mark_down(disk.node);
                self.cluster.kill(disk.node);
            }
            1 => {
                self.log(&format!("n{} is isolated", disk.node));
                self.world.mark_down(disk.node);
                self.network.isolate(self.cluster.port(disk.node, 900));
            }
            2 | 3 if round == 1 && self.destroyed.is_none() => {
                self.log(&format!("{disk} is destroyed"));
                disk.unplug(self.cluster);
                disk.destroy(self.cluster);
                self.destroyed = Some(disk);
            }
            _ => {
                self.log(&format!("{disk} is unplugged"));
                disk.unplug(self.cluster);
                self.unplugged.insert(disk);
            }
        }
    }

    fn random_command(&mut self, victims: &[Disk]) -> String {
        let any_disk = Disk {
            node: *self.nodes.choose(&mut self.rng).expect("a node is left"),
            shelf: self.rng.random_range(1..=SHELVES),
        };
        let disks = [victims, &[any_disk]].concat();
        let disk = disks.choose(&mut self.rng).expect("the list is not empty");
        match self.rng.random_range(0..13) {
            0 | 1 => format!("shelf replace {disk}"),
            2 | 3 => format!("shelf drain {disk}"),
            4 | 5 => format!("shelf remove {disk}"),
            6 => format!("node drain n{}", disk.node),
            7 => format!("node remove n{}", disk.node),
            8 => "group resize --replicas 1".to_owned(),
            9 => "group resize --directory 1".to_owned(),
            10 | 11 => format!("node refuse n{}", disk.node),
            _ => "group recover".to_owned(),
        }
    }

    /// Runs each command that `holdfast status` advises, and those that the advised `shelf explain` advises.
    fn follow_advice(&mut self) {
        let (status, _) = self.cluster.status();
        let mut problems = status["problems"].as_array().expect("a list").clone();
        problems.shuffle(&mut StdRng::seed_from_u64(self.rng.random()));
        for problem in problems {
            self.log(&format!("status reports {problem}"));
            let [text, subject] = ["advice", "subject"].map(|field| problem[field].as_str().expect("a text"));
            for command in advice::commands_in(text, subject) {
                let answer = self.issue(&command);
                if command.starts_with("shelf explain") {
                    for next in advice::commands_in(&answer, subject) {
                        self.issue(&next);
                    }
                }
            }
        }
    }

    /// Returns whether the command ended with 0, and its output on one line.
    fn tool(&self, command: &str) -> (bool, String) {
        let output = self.cluster.tool(&Vec::from_iter(command.split(' ')));
        let bytes = [output.stdout, output.stderr].concat();
        let answer = Vec::from_iter(String::from_utf8_lossy(&bytes).split_whitespace()).join(" ");
        self.log(&format!("holdfast {command}: {}: {answer}", output.status));
        (output.status.success(), answer)
    }

    /// Runs and counts a careless command. Returns its output.
    fn issue(&mut self, command: &str) -> String {
        let (is_success, answer) = self.tool(command);
        // `node refuse` ends with 3 if another node has not confirmed it.
        let is_accepted = is_success || answer.contains("is refused; it also had");
        let words = Vec::from_iter(command.split(' '));
        self.commands.record(&words[..2].join(" "), is_accepted);
        match words[..] {
            ["shelf", "remove", name] if is_accepted && Disk::named(name) == self.destroyed => self.destroyed = None,
            ["node", "remove" | "refuse", name] if is_accepted => {
                let node: u16 = name[1..].parse().expect("the name of a demo's node");
                self.world.mark_down(node);
                self.nodes.retain(|other| *other != node);
                self.destroyed.take_if(|disk| disk.node == node);
            }
            _ => {}
        }
        answer
    }

    fn end_faults(&mut self) {
        self.log("the faults end");
        self.network.heal();
        for disk in std::mem::take(&mut self.unplugged) {
            if disk.is_replaced(self.cluster) {
                disk.destroy(self.cluster);
                self.nodes_with_new_disks.insert(disk.node);
            } else {
                disk.plug_in(self.cluster);
                self.tool(&format!("shelf reopen {disk}"));
            }
        }
        for &node in &self.nodes {
            if !self.cluster.is_running(node) {
                self.cluster.start_node(node);
            }
        }
        for &node in &self.nodes {
            self.cluster.wait_until_up(node);
            self.world.mark_up(node);
        }
    }

    /// Replaces the destroyed disk, cancels the drains, and waits for the new replicas.
    fn wait_until_healed(&mut self) -> Result<(), Violation> {
        self.wait_for_groups("has a leader", |group| group["leader"].is_string())?;
        if let Some(disk) = self.destroyed.take() {
            self.wait(&format!("{disk} is replaced"), || {
                disk.is_replaced(self.cluster) || self.tool(&format!("shelf replace {disk}")).0
            })?;
            self.nodes_with_new_disks.insert(disk.node);
        }
        for node in &self.nodes {
            let command = format!("node drain n{node} --cancel");
            self.wait("the drains are cancelled", || self.tool(&command).0)?;
        }
        if self.nodes_with_new_disks.len() > 1 || self.nodes.len() < self.cluster.nodes().count() {
            // After losses at two nodes, the planner may make no replica for ten minutes. A removed node has no substitute.
            self.world.allow_missing_replicas();
            return Ok(());
        }
        self.wait_for_groups("has all its replicas", |group| {
            is_fully_replicated(group, self.nodes.len())
        })
    }

    fn wait_for_groups(&self, condition: &str, is_met: impl Fn(&serde_json::Value) -> bool) -> Result<(), Violation> {
        self.wait(&format!("every group {condition}"), || {
            let (status, _) = self.cluster.status();
            status["groups"].as_array().expect("a list").iter().all(&is_met)
        })
    }

    fn wait(&self, condition: &str, is_met: impl Fn() -> bool) -> Result<(), Violation> {
        retry_while_temporary(|_| true, || is_met().then_some(()).ok_or(())).map_err(|()| {
            self.tool("plan show");
            let (status, _) = self.cluster.status();
            let (problems, groups) = (&status["problems"], &status["groups"]);
            Violation(format!("timed out waiting until {condition}: {problems} {groups}"))
        })
    }
}
