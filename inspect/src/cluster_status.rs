//! The state of a cluster, put together from what each of its nodes says of itself. Pure.
//!
//! Invariants
//! - What no node says is not guessed: a node that does not answer is down as far as this tool can tell, with all its
//!   replicas; a group that nobody tells of has no leader.
//! - A group is led only while it takes changes: a leader without a majority does not count.
//! - A node that answers, and that most of the others do not hear, is no use to its groups: its replicas are down.

use std::collections::{BTreeMap, BTreeSet};

use cluster_config::admin::{
    CertificateRow, FilterRow, HeldRow, MemberRow, NodeReport, ReplicaRow, ShelfRow, ShelfState, WorkerRow,
    WorkerState, group_list,
};
use mail_model::{Votes, is_majority};
use placement::crowded_nodes;
use serde::Serialize;

use crate::resizing::Resizing;
use crate::survival::{Survival, Voter};

/// Whether a node answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum NodeState {
    /// It does.
    Up,
    /// It does, and most of the other nodes that answer do not hear it.
    Isolated,
    /// It does not.
    Down,
}

/// How a replica is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ReplicaState {
    /// It leads its group.
    Leader,
    /// It follows, with a vote.
    Follower,
    /// It follows, without a vote.
    Learner,
    /// It does not run, or nobody can tell.
    Down,
}

/// See the module.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ClusterStatus {
    /// Every node of the cluster file, in its order.
    pub nodes: Vec<NodeStatus>,
    /// Every group, the system group first.
    pub groups: Vec<GroupStatus>,
    /// What follows "survives now:", which is about service.
    pub survives_now: String,
    /// The same in numbers and names, and what is survived without losing mail.
    pub survival: Survival,
    /// Why the places of the replicas let the cluster survive less than its nodes allow. Empty if they do not.
    pub weakened: Vec<Weakness>,
    /// What is left to do after `holdfast group resize`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub resizing: Option<Resizing>,
    /// Names whose certificates the cluster fails to order. They hold up no restart, which may be the remedy.
    pub certificates: Vec<CertificateRow>,
    /// What is wrong with sender addresses and DKIM keys. It holds up no restart either.
    pub sending: BTreeSet<String>,
    /// The hosts of the filters, as each node reaches them. Their trouble holds up no restart either.
    pub filters: Vec<FilterRow>,
    /// What else is wrong with the screening of mail. It holds up no restart either.
    pub screening: BTreeSet<String>,
    /// Mail that allowances hold. It holds up no restart either.
    pub held: Vec<HeldRow>,
}

/// A node with several voters of groups of which another node has none.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Weakness {
    /// Its name.
    pub node: String,
    /// The groups.
    pub groups: BTreeSet<u32>,
    /// The same in a sentence.
    pub reason: String,
}

/// One node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NodeStatus {
    /// Its name.
    pub name: String,
    /// Whether it answers.
    pub state: NodeState,
    /// What is wrong with it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Version of its program.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version: Option<String>,
    /// The highest level that its program knows; absent for one of before there were levels.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub knows: Option<u32>,
    /// Its process.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub pid: Option<u32>,
    /// For how long it has been running, in seconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub uptime_s: Option<u64>,
    /// Its shelves, as far as it tells.
    pub shelves: Vec<ShelfRow>,
    /// Replicas that run on it.
    pub replicas: usize,
    /// Groups that it leads.
    pub leads: usize,
    /// Its background workers.
    pub workers: Vec<WorkerRow>,
}

/// One group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GroupStatus {
    /// Its number.
    pub group: u32,
    /// Where its leader is, as `node/shelf`.
    pub leader: Option<String>,
    /// Whether its voters are being replaced by others: until that is done, it needs a majority of both.
    pub is_changing: bool,
    /// Its replicas, by their ids.
    pub replicas: Vec<ReplicaStatus>,
}

/// One replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ReplicaStatus {
    /// Its id.
    pub replica: u64,
    /// Name of its node.
    pub node: String,
    /// Name of its shelf there.
    pub shelf: String,
    /// How it is.
    pub state: ReplicaState,
    /// Committed log entries that it has not applied, as far as that is known.
    pub lag: Option<u64>,
    #[serde(skip)]
    votes: Votes,
    #[serde(skip)]
    is_given_up: bool,
}

impl ClusterStatus {
    /// From the answers of all nodes, in the order of the cluster file, with the number of mail groups that it founds.
    #[must_use]
    pub fn of(answers: Vec<(String, Result<NodeReport, String>)>, mail_groups: u32) -> Self {
        let reports = || answers.iter().filter_map(|(_, answer)| answer.as_ref().ok());
        // The cluster file may have been changed since the founding.
        let founded = reports().find_map(|report| report.last_group).unwrap_or(mail_groups);
        let mut numbers: BTreeSet<u32> = (0..=founded).collect();
        numbers.extend(reports().flat_map(|report| &report.replicas).map(|row| row.group));
        let seats = reports()
            .filter_map(|report| report.seats.as_ref())
            .max_by_key(|seats| seats.as_of);
        numbers.extend(seats.iter().flat_map(|seats| &seats.groups));
        let isolated = isolated(&reports().collect::<Vec<_>>());
        let allowed = reports().filter_map(|report| report.allowed.as_ref());
        let allowed = allowed.max_by_key(|allowed| allowed.level);
        let needed = allowed.and_then(|allowed| allowed.program.clone());
        let tell = |number| group(number, reports(), &isolated);
        let groups: Vec<GroupStatus> = numbers.into_iter().map(tell).collect();
        let survival = Survival::of(&groups.iter().flat_map(GroupStatus::voters).collect::<Vec<_>>());
        let resizing = seats.and_then(|seats| Resizing::of(seats.goal, &groups));
        let weakened = weaknesses(&groups, reports(), answers.len());
        let mut certificates = Vec::from_iter(reports().flat_map(|report| report.certificates.clone()));
        certificates.sort_by(|one, other| one.name.cmp(&other.name));
        certificates.dedup_by(|one, other| one.name == other.name);
        let sending = reports().flat_map(|report| report.sending.clone()).collect();
        let filters = reports().flat_map(|report| report.filters.clone()).collect();
        let screening = reports().flat_map(|report| report.screening.clone()).collect();
        let held = Vec::from_iter(reports().flat_map(|report| report.held.clone()));
        let nodes = answers
            .into_iter()
            .map(|(name, answer)| {
                let unheard = isolated.get(&name).map(Vec::as_slice).unwrap_or_default();
                // An older program does not start there any more, and only its own machine says so.
                let answer = answer.map_err(|reason| match &needed {
                    Some(program) => format!("{reason}; if its holdfast is older than {program}, it cannot start"),
                    None => reason,
                });
                let replicas = groups.iter().flat_map(|group| &group.replicas);
                let leads = replicas
                    .filter(|replica| replica.state == ReplicaState::Leader && replica.node == name)
                    .count();
                NodeStatus::of(name, answer, unheard, leads)
            })
            .collect();
        Self {
            nodes,
            groups,
            survives_now: survival.service.to_string(),
            survival,
            weakened,
            resizing,
            certificates,
            sending,
            filters,
            screening,
            held,
        }
    }

    /// Whether every group takes changes.
    #[must_use]
    pub fn is_led(&self) -> bool {
        self.groups.iter().all(|group| group.leader.is_some())
    }

    /// Whether nothing is down, and every group has a leader and its replicas, as far apart as the nodes allow.
    #[must_use]
    pub fn is_in_order(&self) -> bool {
        let replicas = self.groups.iter().flat_map(|group| &group.replicas);
        self.is_led()
            && self.weakened.is_empty()
            && self.resizing.is_none()
            && self.nodes.iter().all(NodeStatus::is_in_order)
            && replicas.clone().all(|replica| replica.state != ReplicaState::Down)
            && !self.groups.iter().any(GroupStatus::lacks_copies)
    }

    /// Whether it is in order, and nobody has to look at certificates, sending or screening.
    #[must_use]
    pub fn is_well(&self) -> bool {
        let is_screened = self.screening.is_empty() && self.filters.iter().all(|row| row.trouble.is_none());
        self.is_in_order()
            && is_screened
            && self.certificates.is_empty()
            && self.sending.is_empty()
            && self.held.is_empty()
    }

    /// Whether a node may stop now without anybody having to wait: all is in order, and every group goes on without it. Where
    /// no group has a second replica, all in order is as good as it gets.
    #[must_use]
    pub fn can_spare(&self, node: &str) -> bool {
        let voters = |group: &GroupStatus| group.replicas.iter().filter(|replica| replica.votes.any()).count();
        let is_single = self.groups.iter().all(|group| voters(group) <= 1);
        let is_needed = self.survival.service.nodes_not.iter().any(|needed| needed == node);
        self.is_in_order() && (is_single || !is_needed)
    }
}

impl NodeStatus {
    fn of(name: String, answer: Result<NodeReport, String>, unheard_by: &[String], leads: usize) -> Self {
        match answer {
            Ok(report) => Self {
                name,
                state: if unheard_by.is_empty() {
                    NodeState::Up
                } else {
                    NodeState::Isolated
                },
                reason: if unheard_by.is_empty() {
                    let troubles = [report.clock, report.inventory, report.key, failing(&report.workers)];
                    troubles
                        .into_iter()
                        .flatten()
                        .reduce(|all, next| format!("{all}; {next}"))
                } else {
                    Some(unheard(unheard_by))
                },
                version: Some(report.version),
                knows: report.knows,
                pid: Some(report.pid),
                uptime_s: Some(report.uptime_s),
                replicas: report.replicas.len(),
                leads,
                shelves: report.shelves,
                workers: report.workers,
            },
            Err(reason) => Self {
                name,
                state: NodeState::Down,
                reason: Some(reason),
                version: None,
                knows: None,
                pid: None,
                uptime_s: None,
                shelves: Vec::new(),
                replicas: 0,
                leads: 0,
                workers: Vec::new(),
            },
        }
    }

    fn is_in_order(&self) -> bool {
        self.state == NodeState::Up
            && self.reason.is_none()
            && self
                .shelves
                .iter()
                .all(|shelf| shelf.state == ShelfState::Healthy && shelf.reason.is_none())
    }
}

impl GroupStatus {
    /// Whether it makes do with one or two replicas until others are complete, as after `group recover`. Of the system group each node
    /// has one that never votes, where there are more nodes than voters.
    fn lacks_copies(&self) -> bool {
        let voters = self.replicas.iter().filter(|replica| replica.votes.any()).count();
        self.group != 0 && voters <= 2 && voters < self.replicas.len()
    }

    /// How many old and new voters it has.
    pub(crate) fn voter_counts(&self) -> [usize; 2] {
        self.voters().map(|(_, voters)| voters.len())
    }

    /// Its old and its new voters, which mostly are the same.
    fn voters(&self) -> [(u32, Vec<Voter>); 2] {
        let voter = |replica: &ReplicaStatus| Voter {
            node: replica.node.clone(),
            shelf: replica.shelf.clone(),
            is_live: replica.state != ReplicaState::Down,
            is_given_up: replica.is_given_up,
        };
        [|votes: Votes| votes.old, |votes: Votes| votes.new].map(|has_vote| {
            let voters = self.replicas.iter().filter(|replica| has_vote(replica.votes));
            (self.group, voters.map(voter).collect())
        })
    }
}

/// Counts voters where they are now, and where the moves that are under way will leave them.
fn weaknesses<'a>(
    groups: &[GroupStatus],
    reports: impl Iterator<Item = &'a NodeReport>,
    nodes: usize,
) -> Vec<Weakness> {
    let now = groups.iter().flat_map(GroupStatus::voters).flat_map(|(group, voters)| {
        let crowded = crowded_nodes(voters.into_iter().map(|voter| voter.node), nodes);
        crowded.into_iter().map(move |node| (group, node))
    });
    let mut by_node: BTreeMap<String, BTreeSet<u32>> = BTreeMap::new();
    for (group, node) in now.chain(reports.flat_map(|report| report.crowding.clone())) {
        by_node.entry(node).or_default().insert(group);
    }
    let weakness = |(node, groups): (String, BTreeSet<u32>)| Weakness {
        reason: format!(
            "{node} has or gets several replicas of {}, and another node has none",
            group_list(groups.iter().copied())
        ),
        node,
        groups,
    };
    by_node.into_iter().map(weakness).collect()
}

/// Nodes that most of the others that answer do not hear, each with those that do not.
fn isolated(reports: &[&NodeReport]) -> BTreeMap<String, Vec<String>> {
    let of = |node: &NodeReport| {
        let deaf = reports
            .iter()
            .filter(|other| other.dead_nodes.contains(&node.node) && other.node != node.node);
        let deaf: Vec<String> = deaf.map(|other| other.node.clone()).collect();
        let others = reports.len() - 1;
        (deaf.len() * 2 > others).then(|| (node.node.clone(), deaf))
    };
    reports.iter().filter_map(|node| of(node)).collect()
}

/// Names the workers that have panicked lately, if there are any.
fn failing(workers: &[WorkerRow]) -> Option<String> {
    let failing = workers.iter().filter(|worker| worker.state == WorkerState::Failing);
    let told = failing.map(|worker| {
        let why = worker.last_panic.as_deref().unwrap_or_default();
        format!("worker {} is failing: {why}", worker.name)
    });
    told.reduce(|all, next| format!("{all}; {next}"))
}

fn unheard(by: &[String]) -> String {
    let verb = if by.len() == 1 { "does" } else { "do" };
    format!(
        "{} {verb} not hear it: is its QUIC port (UDP) open in the firewall?",
        by.join(", ")
    )
}

/// A group as the replica sees it that knows most.
fn group<'a>(
    number: u32,
    reports: impl Iterator<Item = &'a NodeReport>,
    isolated: &BTreeMap<String, Vec<String>>,
) -> GroupStatus {
    let rows = reports.flat_map(|report| {
        let is_heard = !isolated.contains_key(&report.node);
        let of_group = report.replicas.iter().filter(|row| row.group == number);
        of_group.map(move |row| (is_heard && row.stopped.is_none(), row))
    });
    let rows: Vec<(bool, &ReplicaRow)> = rows.collect();
    let live = rows.iter().filter(|(is_live, _)| *is_live);
    let live: BTreeMap<u64, &ReplicaRow> = live.map(|(_, row)| (row.replica, *row)).collect();
    let best = rows
        .iter()
        .max_by_key(|(is_live, row)| (*is_live, row.term, row.applied_index));
    let mut members = best.map(|(_, row)| row.members.clone()).unwrap_or_default();
    members.sort();
    let votes = |member: &MemberRow| Votes {
        old: member.voted,
        new: member.votes,
    };
    let has_majority = is_majority(
        members
            .iter()
            .map(|member| (votes(member), live.contains_key(&member.replica))),
    );
    let leader = live
        .values()
        .filter(|row| row.leads && has_majority)
        .max_by_key(|row| row.term)
        .map(|row| row.replica);
    let committed = live.values().map(|row| row.committed_index).max();
    let replica = |member: &MemberRow| {
        let row = live.get(&member.replica);
        let state = match row {
            None => ReplicaState::Down,
            Some(_) if leader == Some(member.replica) => ReplicaState::Leader,
            Some(_) if votes(member).any() => ReplicaState::Follower,
            Some(_) => ReplicaState::Learner,
        };
        let lag = row
            .zip(committed)
            .map(|(row, committed)| committed.saturating_sub(row.applied_index));
        ReplicaStatus {
            replica: member.replica,
            node: member.node.clone(),
            shelf: member.shelf.clone(),
            state,
            lag,
            votes: votes(member),
            is_given_up: member.given_up,
        }
    };
    let replicas: Vec<ReplicaStatus> = members.iter().map(replica).collect();
    let at = replicas.iter().find(|replica| Some(replica.replica) == leader);
    GroupStatus {
        group: number,
        leader: at.map(|replica| format!("{}/{}", replica.node, replica.shelf)),
        is_changing: members.iter().any(|member| member.voted != member.votes),
        replicas,
    }
}

#[cfg(test)]
mod tests {
    use cluster_config::admin::{LevelRow, SeatGoalRow, SeatsReport};

    use super::*;

    /// Two replicas say who the three members are; `leads` is the one that leads, in that term.
    fn report(node: &str, replica: u64, leads: bool, term: u64, applied_index: u64) -> NodeReport {
        let member = |replica: u64, node: &str| MemberRow {
            replica,
            node: node.to_owned(),
            shelf: "a".to_owned(),
            votes: true,
            voted: true,
            given_up: false,
        };
        NodeReport {
            cluster: "c".to_owned(),
            node: node.to_owned(),
            version: "1".to_owned(),
            pid: 1,
            uptime_s: 1,
            shelves: vec![ShelfRow {
                name: "a".to_owned(),
                state: ShelfState::Healthy,
                reason: None,
                free_bytes: Some(1),
                total_bytes: Some(2),
                scrubbed_ms: None,
            }],
            replicas: vec![ReplicaRow {
                replica,
                group: 0,
                leads,
                term,
                committed_index: applied_index,
                applied_index,
                members: vec![member(1, "n1"), member(2, "n2"), member(3, "n3")],
                stopped: None,
            }],
            dead_nodes: Vec::new(),
            last_group: None,
            seats: None,
            clock: None,
            key: None,
            inventory: None,
            workers: Vec::new(),
            crowding: Vec::new(),
            certificates: Vec::new(),
            sending: Vec::new(),
            filters: Vec::new(),
            screening: Vec::new(),
            held: Vec::new(),
            knows: None,
            allowed: None,
        }
    }

    fn status(third: Result<NodeReport, String>) -> ClusterStatus {
        let answers = vec![
            ("n1".to_owned(), Ok(report("n1", 1, true, 4, 9))),
            ("n2".to_owned(), Ok(report("n2", 2, false, 4, 7))),
            ("n3".to_owned(), third),
        ];
        ClusterStatus::of(answers, 0)
    }

    #[test]
    fn the_latest_goal_counts_until_it_is_reached_and_an_added_group_is_missed() {
        let told = |latest, groups: &[u32]| {
            let answers = [("n1", 1, 1), ("n2", 3, latest), ("n3", 2, 1)].into_iter().zip(1..);
            let answers = answers.map(|((node, as_of, voters), replica)| {
                let goal = SeatGoalRow {
                    directory: Some(voters),
                    ..SeatGoalRow::default()
                };
                let seats = Some(SeatsReport {
                    goal,
                    groups: groups.to_vec(),
                    as_of,
                });
                (
                    node.to_owned(),
                    Ok(NodeReport {
                        seats,
                        ..report(node, replica, replica == 1, 4, 9)
                    }),
                )
            });
            ClusterStatus::of(answers.collect(), 0)
        };
        assert!(told(3, &[0]).is_in_order() && !told(5, &[0]).is_in_order());
        assert_eq!(
            told(5, &[0]).resizing.unwrap().pending,
            ["the voters of the directory go from 3 to 5"]
        );
        assert_eq!(told(3, &[0, 7]).survival.service.without_majority, [7]);
    }

    #[test]
    fn all_up_is_in_order_and_lag_is_told() {
        let status = status(Ok(report("n3", 3, false, 4, 9)));
        assert!(status.is_in_order() && status.is_led());
        assert_eq!(status.groups[0].leader.as_deref(), Some("n1/a"));
        let lags: Vec<_> = status.groups[0].replicas.iter().map(|replica| replica.lag).collect();
        assert_eq!(lags, [Some(0), Some(2), Some(0)]);
        assert_eq!(status.survives_now, "the loss of any one node with all its shelves");
    }

    #[test]
    fn a_node_that_does_not_answer_takes_its_replicas_down() {
        let status = status(Err("refused".to_owned()));
        assert!(status.is_led() && !status.is_in_order());
        assert_eq!(status.groups[0].replicas[2].state, ReplicaState::Down);
        assert_eq!(status.survives_now, "no loss of a node or shelf");
    }

    #[test]
    fn a_group_that_changes_its_members_needs_the_old_and_the_new_voters() {
        let changing = |node: &str, replica, leads, votes: [(bool, bool); 3]| {
            let mut report = report(node, replica, leads, 4, 9);
            let members = report.replicas[0].members.iter_mut();
            members
                .zip(votes)
                .for_each(|(member, votes)| (member.voted, member.votes) = votes);
            report
        };
        let of = |votes: [(bool, bool); 3], third_is_up: bool| {
            let third = changing("n3", 3, false, votes);
            let answers = vec![
                ("n1".to_owned(), Ok(changing("n1", 1, true, votes))),
                ("n2".to_owned(), Ok(changing("n2", 2, false, votes))),
                (
                    "n3".to_owned(),
                    third_is_up.then_some(third).ok_or("refused".to_owned()),
                ),
            ];
            ClusterStatus::of(answers, 0)
        };
        let stays = (true, true);
        let joins = of([stays, stays, (false, true)], true);
        assert!(joins.groups[0].is_changing && joins.is_led());
        assert_eq!(
            joins.survives_now,
            "the loss of one node of n3 (not n1, n2), or of one shelf of n3/a (not n1/a, n2/a)"
        );
        // Two of the new ones run, and one of the old ones.
        let stuck = of([stays, (false, true), stays], false);
        assert!(!stuck.is_led());
        assert_eq!(stuck.survives_now, "nothing; without a majority already: group 0");
        // One that is still learning is nobody's loss.
        let learns = of([stays, stays, (false, false)], false);
        assert!(!learns.groups[0].is_changing && learns.is_led());
        assert_eq!(learns.survives_now, "no loss of a node or shelf");
        // Of the directory it is there to stay. Another group lacks a replica until it has learned all, though nothing is down.
        let mut learns = of([stays, stays, (false, false)], true);
        assert!(learns.is_in_order());
        learns.groups[0].group = 1;
        assert!(!learns.is_in_order());
    }

    #[test]
    fn a_node_that_the_others_do_not_hear_is_no_use_to_its_groups() {
        let deaf = |node: &str, replica, dead: &[&str]| NodeReport {
            dead_nodes: dead.iter().map(|node| (*node).to_owned()).collect(),
            ..report(node, replica, false, 4, 9)
        };
        let leader = NodeReport {
            dead_nodes: vec!["n3".to_owned()],
            ..report("n1", 1, true, 4, 9)
        };
        let of = |reports: Vec<NodeReport>| {
            let answers = reports.into_iter().map(|report| (report.node.clone(), Ok(report)));
            ClusterStatus::of(answers.collect(), 0)
        };
        let one = of(vec![
            leader.clone(),
            deaf("n2", 2, &["n3"]),
            deaf("n3", 3, &["n1", "n2"]),
        ]);
        assert!(one.is_led() && !one.is_in_order());
        assert_eq!(one.nodes[2].state, NodeState::Isolated);
        assert!(
            one.nodes[2]
                .reason
                .as_ref()
                .unwrap()
                .starts_with("n1, n2 do not hear it")
        );
        assert_eq!(one.groups[0].replicas[2].state, ReplicaState::Down);
        assert_eq!(one.survives_now, "no loss of a node or shelf");
        // One bad path between two of three stops nobody.
        let path = of(vec![leader, deaf("n2", 2, &[]), deaf("n3", 3, &["n1"])]);
        assert!(path.nodes.iter().all(|node| node.state == NodeState::Up));
        // Nobody hears anybody: every group is told with its places, and without a leader.
        let nobody = of(vec![
            deaf("n1", 1, &["n2", "n3"]),
            deaf("n2", 2, &["n1", "n3"]),
            deaf("n3", 3, &["n1", "n2"]),
        ]);
        assert!(!nobody.is_led());
        assert_eq!(nobody.groups[0].replicas.len(), 3);
        assert_eq!(nobody.survives_now, "nothing; without a majority already: group 0");
    }

    #[test]
    fn a_failing_worker_is_told_and_is_not_in_order() {
        let with = |state| {
            let mut third = report("n3", 3, false, 4, 9);
            third.workers.push(WorkerRow {
                name: "queue".to_owned(),
                state,
                panics: 1,
                last_panic: Some("no row".to_owned()),
            });
            status(Ok(third))
        };
        assert!(with(WorkerState::Running).is_in_order());
        let failing = with(WorkerState::Failing);
        assert!(!failing.is_in_order());
        assert_eq!(
            failing.nodes[2].reason.as_deref(),
            Some("worker queue is failing: no row")
        );
    }

    #[test]
    fn a_leader_without_a_majority_does_not_lead() {
        let alone = ClusterStatus::of(vec![("n1".to_owned(), Ok(report("n1", 1, true, 4, 9)))], 0);
        assert_eq!((alone.is_led(), alone.nodes[0].leads), (false, 0));
    }

    #[test]
    fn a_move_that_will_weaken_a_group_is_not_in_order() {
        let mut third = report("n3", 3, false, 4, 9);
        third.crowding.push((0, "n2".to_owned()));
        let status = status(Ok(third));
        assert!(!status.is_in_order() && status.weakened[0].node == "n2");
    }

    #[test]
    fn a_wrong_clock_is_told_and_is_not_in_order() {
        let wrong = NodeReport {
            clock: Some("its clock is 9 s ahead".to_owned()),
            ..report("n3", 3, false, 4, 9)
        };
        let status = status(Ok(wrong));
        assert!(status.is_led() && !status.is_in_order());
        assert_eq!(status.nodes[2].reason.as_deref(), Some("its clock is 9 s ahead"));
    }

    #[test]
    fn a_node_that_is_down_is_told_with_the_release_that_it_needs() {
        let at = |level, program: Option<&str>| LevelRow {
            level,
            program: program.map(str::to_owned),
        };
        let of = |levels: [LevelRow; 2]| {
            let [first, second] = levels.map(|allowed| NodeReport {
                allowed: Some(allowed),
                ..report("n1", 1, true, 4, 9)
            });
            let second = NodeReport {
                node: "n2".to_owned(),
                ..second
            };
            let answers = [Ok(first), Ok(second), Err("no answer".to_owned())];
            let names = ["n1", "n2", "n3"].map(str::to_owned).into_iter();
            ClusterStatus::of(names.zip(answers).collect(), 0).nodes[2]
                .reason
                .clone()
        };
        assert_eq!(of([at(0, None), at(0, None)]).as_deref(), Some("no answer"));
        // One of them has not heard of it yet.
        let told = of([at(2, Some("0.3.0")), at(1, Some("0.2.0"))]);
        assert_eq!(
            told.as_deref(),
            Some("no answer; if its holdfast is older than 0.3.0, it cannot start")
        );
    }

    #[test]
    fn a_node_can_be_spared_when_all_is_in_order_and_its_groups_go_on() {
        let spared = |status: &ClusterStatus| ["n1", "n2", "n3"].map(|node| status.can_spare(node));
        assert_eq!(spared(&status(Ok(report("n3", 3, false, 4, 9)))), [true; 3]);
        assert_eq!(spared(&status(Err("refused".to_owned()))), [false; 3]);
        // Two of three replicas are on one node.
        let crowded = |node: &str, replica, leads| {
            let mut report = report(node, replica, leads, 4, 9);
            let members = report.replicas[0].members.iter_mut();
            members
                .zip(["n1", "n2", "n1"])
                .for_each(|(member, node)| member.node = node.to_owned());
            report
        };
        let mut first = crowded("n1", 1, true);
        let third = crowded("n1", 3, false).replicas.remove(0);
        first.replicas.push(third);
        let answers = vec![
            ("n1".to_owned(), Ok(first)),
            ("n2".to_owned(), Ok(crowded("n2", 2, false))),
        ];
        // A third node could hold one of them.
        let mut idle = report("n3", 3, false, 4, 9);
        idle.replicas.clear();
        let of_three = ClusterStatus::of([answers.clone(), vec![("n3".to_owned(), Ok(idle))]].concat(), 0);
        assert!(of_three.is_led() && !of_three.is_in_order());
        assert_eq!(
            of_three.weakened[0].reason,
            "n1 has or gets several replicas of group 0, and another node has none"
        );
        let crowded = ClusterStatus::of(answers, 0);
        assert!(crowded.is_in_order());
        assert_eq!(["n1", "n2"].map(|node| crowded.can_spare(node)), [false, true]);
    }

    #[test]
    fn the_only_node_can_be_spared_while_it_is_in_order() {
        let alone = |stopped: Option<&str>| {
            let mut report = report("n1", 1, true, 4, 9);
            report.replicas[0].members.truncate(1);
            report.replicas[0].stopped = stopped.map(str::to_owned);
            ClusterStatus::of(vec![("n1".to_owned(), Ok(report))], 0)
        };
        assert!(alone(None).can_spare("n1"));
        assert!(!alone(Some("its disk is gone")).can_spare("n1"));
    }

    #[test]
    fn of_two_that_claim_to_lead_the_later_term_counts() {
        let status = status(Ok(report("n3", 3, true, 5, 9)));
        assert_eq!(status.groups[0].leader.as_deref(), Some("n3/a"));
    }

    #[test]
    fn a_group_that_nobody_tells_of_has_no_leader() {
        let answers = vec![("n1".to_owned(), Ok(report("n1", 1, true, 4, 9)))];
        let status = ClusterStatus::of(answers, 1);
        assert_eq!((status.groups[1].group, &status.groups[1].leader), (1, &None));
        assert!(!status.is_led());
    }

    #[test]
    fn groups_are_counted_as_the_nodes_were_founded_and_not_as_the_file_says() {
        let founded = NodeReport {
            last_group: Some(0),
            ..report("n1", 1, true, 4, 9)
        };
        let status = ClusterStatus::of(vec![("n1".to_owned(), Ok(founded))], 32);
        assert_eq!(status.groups.len(), 1);
    }
}
