//! A careless administrator runs the tool on a real cluster, during one or two faults that hit the replicas of one group.
//!
//! The administrator gives random commands that give up copies, and follows the advice of `holdfast status`, but never accepts a
//! risk or a loss. The old disk of a replaced shelf is thrown away. When the faults have ended, every group must serve again.
//!
//! Invariant: the faults alone lose nothing but the lag of a standby. They destroy one disk or the primary site at most, and do so
//! before the first command.

#[doc(hidden)]
pub mod advice;
mod disaster;
mod disks;
mod scenario;
mod sites;

use std::collections::BTreeSet;
use std::thread;
use std::time::{Duration, Instant};

use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};
use serde_json::Value;

use self::disaster::Disaster;
use self::disks::Disk;
pub use self::scenario::{PrimaryLoss, Scenario};
use super::limits::{
    CARELESS_COMMANDS_MAX, CARELESS_COMMANDS_TIMEOUT, CARELESS_GROUPS, NODES, STANDBY_COMMAND_TIMEOUT, UP_MS_MAX,
};
use super::{Counts, FilledClusters, Violation, World, run_with_clients};
use crate::command_counts::CommandCounts;
use crate::process::client::retry_while_temporary;
use crate::process::tool::{is_fully_replicated, reports_lack_of_space};
use crate::process::{Cluster, PrivateNetwork};

/// Runs `rounds` rounds on a new cluster, and prints each fault, command and answer. Without a standby, the cluster comes from
/// `filled`, if that is given.
///
/// # Errors
/// The first violation. The cluster's directory is then preserved, and the text names it.
///
/// # Panics
/// When the cluster cannot be run at all.
pub fn run(
    network: &PrivateNetwork,
    scenario: Scenario,
    seed: u64,
    rounds: u32,
    filled: Option<&FilledClusters>,
) -> Result<(Counts, CommandCounts), Violation> {
    let (mut cluster, old_mail) = match filled.filter(|_| !scenario.has_standby()) {
        Some(filled) => {
            let (mut cluster, old_mail) = filled.copy(scenario.shape().nodes, scenario.sites());
            cluster.link_mounts_and_start(seed);
            old_mail.size_and_measure_shelves(&cluster);
            (cluster, Some(old_mail))
        }
        None => (Cluster::bootstrap_at_sites(scenario.shape(), scenario.sites()), None),
    };
    let disaster = match scenario {
        Scenario::Disaster(loss) => Some(Disaster::inject(&mut cluster, network, seed, loss)),
        _ => None,
    };
    let mut commands = CommandCounts::default();
    let counts = run_with_clients(&mut cluster, seed, true, |world, cluster| {
        let mut campaign = Campaign::new(world, scenario, cluster, network, &mut commands, seed);
        if let Some(disaster) = &disaster {
            return campaign.run_disaster(disaster);
        }
        for round in 1..=rounds {
            if let Some(old_mail) = &old_mail {
                println!("the shelves are {:?} % full", old_mail.size_shelves(campaign.cluster));
            }
            campaign.run_round(round)?;
        }
        (old_mail.iter()).try_for_each(|old_mail| old_mail.verify(campaign.cluster, &campaign.nodes, false))
    })?;
    Ok((counts, commands))
}

/// Runs one round on the cluster of a [soak test](super::soak). That cluster has to last, so the administrator leaves out the commands
/// that take a shelf, a node or a replica away permanently.
pub(super) fn run_soak_round(
    world: &World,
    cluster: &mut Cluster,
    network: &PrivateNetwork,
    commands: &mut CommandCounts,
    seed: u64,
    spared_node: u16,
) -> Result<(), Violation> {
    let mut campaign = Campaign::new(world, Scenario::OneSite(NODES), cluster, network, commands, seed);
    campaign.spared_node = Some(spared_node);
    campaign.omitted_commands = &[
        "shelf remove",
        "node remove",
        "node refuse",
        "node restart",
        "group resize",
    ];
    campaign.run_round(1)
}

fn has_leader(group: &Value) -> bool {
    group["leader"].is_string()
}

struct Campaign<'a> {
    world: &'a World,
    scenario: Scenario,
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
    /// A node that is never killed.
    spared_node: Option<u16>,
    /// The administrator gives no command that begins with one of these.
    omitted_commands: &'static [&'static str],
}

impl<'a> Campaign<'a> {
    fn new(
        world: &'a World,
        scenario: Scenario,
        cluster: &'a mut Cluster,
        network: &'a PrivateNetwork,
        commands: &'a mut CommandCounts,
        seed: u64,
    ) -> Self {
        Self {
            world,
            scenario,
            nodes: cluster.nodes().collect(),
            cluster,
            network,
            commands,
            rng: StdRng::seed_from_u64(seed),
            started_at: Instant::now(),
            unplugged: BTreeSet::new(),
            destroyed: None,
            nodes_with_new_disks: BTreeSet::new(),
            spared_node: None,
            omitted_commands: &[],
        }
    }

    fn run_round(&mut self, round: u32) -> Result<(), Violation> {
        self.world.begin_round(round);
        self.world.reduce_load();
        self.log(&format!("round {round}"));
        thread::sleep(Duration::from_millis(UP_MS_MAX));
        self.world.begin_outage();
        let victims = self.inject_faults(round);
        self.issue_commands(&victims);
        self.end_faults();
        self.wait_for_nodes();
        self.wait_until_healed()?;
        self.cluster.adopt_new_disks();
        self.end_round()
    }

    /// Gives random commands, and follows the advice once.
    fn issue_commands(&mut self, victims: &[Disk]) {
        let deadline = Instant::now() + CARELESS_COMMANDS_TIMEOUT;
        let advice_turn = self.rng.random_range(0..3);
        for turn in 0..CARELESS_COMMANDS_MAX {
            if turn == advice_turn {
                self.follow_advice();
            }
            let command = self.random_command(victims);
            if Instant::now() < deadline {
                self.issue(&command);
            }
        }
    }

    fn end_round(&self) -> Result<(), Violation> {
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
            0 if self.cluster.is_running(disk.node) && Some(disk.node) != self.spared_node => {
                self.log(&format!("n{} is killed", disk.node));
                self.world.mark_down(disk.node);
                self.cluster.kill(disk.node);
            }
            1 => {
                self.log(&format!("n{} is isolated", disk.node));
                self.world.mark_down(disk.node);
                self.network.isolate(self.cluster.port(disk.node, 900));
            }
            2 | 3 if round == 1 && self.destroyed.is_none() => self.destroy(disk),
            _ => self.unplug(disk),
        }
    }

    fn destroy(&mut self, disk: Disk) {
        self.log(&format!("{disk} is destroyed"));
        disk.unplug(self.cluster);
        disk.destroy(self.cluster);
        self.destroyed = Some(disk);
    }

    fn unplug(&mut self, disk: Disk) {
        self.log(&format!("{disk} is unplugged"));
        disk.unplug(self.cluster);
        self.unplugged.insert(disk);
    }

    fn random_command(&mut self, victims: &[Disk]) -> String {
        if self.scenario.has_standby() && self.rng.random_ratio(2, 5) {
            return self.random_site_command();
        }
        let any_disk = Disk {
            node: *self.nodes.choose(&mut self.rng).expect("a node is left"),
            shelf: self.rng.random_range(1..=self.scenario.shape().shelves),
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
                let command = self.with_site_names(&command);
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
        let words = Vec::from_iter(command.split(' '));
        let output = if command.starts_with("site standby") {
            self.cluster.tool_with_timeout(STANDBY_COMMAND_TIMEOUT, &words)
        } else {
            self.cluster.tool(&words)
        };
        let bytes = [output.stdout, output.stderr].concat();
        let answer = Vec::from_iter(String::from_utf8_lossy(&bytes).split_whitespace()).join(" ");
        self.log(&format!("holdfast {command}: {}: {answer}", output.status));
        (output.status.success(), answer)
    }

    /// Runs and counts a careless command. Returns its output.
    fn issue(&mut self, command: &str) -> String {
        if self.omitted_commands.iter().any(|start| command.starts_with(start)) {
            return String::new();
        }
        let (is_success, answer) = self.tool(command);
        // `node refuse` ends with 3 if another node has not confirmed it.
        let is_accepted = is_success || answer.contains("is refused; it also had");
        let words = Vec::from_iter(command.split(' '));
        let mut name = words[..2].to_vec();
        name.extend(words.iter().copied().filter(|word| advice::accepts_risk(word)));
        self.commands.record(&name.join(" "), is_accepted);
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
    }

    fn wait_for_nodes(&mut self) {
        for &node in &self.nodes {
            self.cluster.wait_until_up(node);
            self.world.mark_up(node);
        }
    }

    /// Replaces the destroyed disk, cancels the drains, and waits for the new replicas.
    fn wait_until_healed(&mut self) -> Result<(), Violation> {
        self.wait_for_groups("has a leader", has_leader)?;
        if let Some(disk) = self.destroyed.take() {
            self.wait(&format!("{disk} is replaced"), |this| {
                disk.is_replaced(this.cluster) || this.tool(&format!("shelf replace {disk}")).0
            })?;
            self.nodes_with_new_disks.insert(disk.node);
        }
        for node in self.nodes.clone() {
            let command = format!("node drain n{node} --cancel");
            self.wait("the drains are cancelled", |this| this.tool(&command).0)?;
        }
        let nodes = self.nodes.len();
        if self.nodes_with_new_disks.len() > 1 || nodes < self.cluster.nodes().count() || self.scenario.has_standby() {
            // After losses at two nodes, the planner may make no replica for ten minutes. A removed node has no substitute, nor
            // has a removed shelf of a node with all voters.
            self.world.allow_missing_replicas();
            return Ok(());
        }
        self.wait(
            "every group has all its replicas, or status says how much space that lacks",
            |this| {
                let (status, _) = this.cluster.status();
                if reports_lack_of_space(&status) {
                    // A removed shelf has no substitute, and a drain can start a copy that turns out not to fit.
                    this.log(&format!("status reports {}", status["problems"]));
                    this.world.allow_missing_replicas();
                    return true;
                }
                this.groups().iter().all(|group| is_fully_replicated(group, nodes))
            },
        )
    }

    fn groups(&self) -> Vec<Value> {
        let (status, _) = self.cluster.status();
        status["groups"].as_array().expect("a list").clone()
    }

    fn wait_for_groups(&mut self, condition: &str, is_met: impl Fn(&Value) -> bool) -> Result<(), Violation> {
        self.wait(&format!("every group {condition}"), |this| {
            this.groups().iter().all(&is_met)
        })
    }

    fn wait(&mut self, condition: &str, is_met: impl Fn(&mut Self) -> bool) -> Result<(), Violation> {
        let outcome = retry_while_temporary(|_| true, || is_met(self).then_some(()).ok_or(()));
        outcome.map_err(|()| {
            self.tool("plan show");
            let (status, _) = self.cluster.status();
            let (problems, groups) = (&status["problems"], &status["groups"]);
            Violation(format!("timed out waiting until {condition}: {problems} {groups}"))
        })
    }
}
