//! The cluster's progress through the levels that its nodes support, and the next step. No I/O.
//!
//! Invariants
//! - A node that answers is judged by the release that it runs. Any other node is judged by its last announcement.
//! - Levels are sequential: no level is allowed before every group has adopted the previous level.

use admin_api::{NextLevelRow, NodeVersionRow, UpgradeReport};
use inspect::cluster_status::{ClusterStatus, NodeState, NodeStatus};
use mail_model::{Level, LevelMark};
use serde::Serialize;

use crate::limits::LISTED_GROUPS_MAX;

/// The cluster's current level, and the levels that its nodes support.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LevelStatus {
    /// The level that the cluster may use.
    pub level: u32,
    /// The oldest release that can run in the cluster; `None` while any release can.
    pub program: Option<String>,
    /// Every node of the cluster file, in the order of the file, followed by the nodes that are only in the directory.
    pub nodes: Vec<NodeLevel>,
    /// Groups that have not adopted the level yet.
    pub groups_behind: Vec<u32>,
    /// The next level, if any node supports it.
    pub next: Option<NextLevel>,
}

/// The version and highest level of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NodeLevel {
    /// The name of the node.
    pub name: String,
    /// Whether the node answers.
    pub state: NodeState,
    /// The release that the node runs.
    pub version: Option<String>,
    /// The highest level that the node supports; `None` for a release that predates levels.
    pub knows: Option<u32>,
}

/// A level that the cluster may not use yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NextLevel {
    /// The number of the level.
    pub level: u32,
    /// A release that supports the level: the earliest such release, if a node reports it.
    pub program: Option<String>,
    /// What the level changes, phrased as the end of a sentence that begins with "it brings".
    pub brings: Option<String>,
    /// The nodes that do not support the level.
    pub waits_for: Vec<String>,
}

/// The next step towards the highest level that all nodes support.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// The highest level that all nodes support has been reached.
    Done,
    /// Wait until all groups have adopted the allowed level.
    Wait,
    /// Allow this level.
    Raise(NextLevel),
    /// The administrator has to do something first.
    Blocked(String),
}

impl LevelStatus {
    /// Combines the nodes' own reports with their entries in the directory.
    #[must_use]
    pub fn new(cluster: &ClusterStatus, directory: UpgradeReport) -> Self {
        let level = directory.allowed.level;
        let announced = |name: &str| directory.nodes.iter().find(|row| row.node == name);
        let file_nodes = cluster
            .nodes
            .iter()
            .map(|node| NodeLevel::new(node, announced(&node.name)));
        let mut nodes: Vec<NodeLevel> = file_nodes.collect();
        for row in &directory.nodes {
            if nodes.iter().all(|node| node.name != row.node) {
                nodes.push(NodeLevel::from_announcement(row));
            }
        }
        let lagging = directory.groups.iter().filter(|row| row.level < level);
        Self {
            level,
            groups_behind: lagging.map(|row| row.group).collect(),
            next: NextLevel::new(level + 1, &nodes, directory.next),
            program: directory.allowed.program,
            nodes,
        }
    }

    /// Whether the highest level that any node supports is active.
    #[must_use]
    pub fn is_fully_upgraded(&self) -> bool {
        self.groups_behind.is_empty() && self.next.is_none()
    }

    /// Whether the next level is waiting for a node that does not support it.
    pub(crate) fn is_waiting(&self) -> bool {
        self.next.as_ref().is_some_and(|next| !next.waits_for.is_empty())
    }

    /// The current level and the remaining work, in one line.
    #[must_use]
    pub fn summary_line(&self) -> String {
        let level = self.level;
        if !self.groups_behind.is_empty() {
            return format!(
                "level {level} is allowed; {}",
                describe_lagging_groups(&self.groups_behind)
            );
        }
        let Some(next) = &self.next else {
            return format!("level {level} is in force; nothing is left to do");
        };
        let number = next.level;
        if !next.waits_for.is_empty() {
            return format!(
                "level {level} is in force; level {number} waits for {}",
                self.describe_remedies(next)
            );
        }
        format!(
            "level {level} is in force; every node knows level {number}: holdfast upgrade finish brings it. {}",
            next.irreversibility_warning()
        )
    }

    /// Returns the next step. `is_healthy` is the verdict of `holdfast status` on the cluster.
    pub(crate) fn next_step(&self, is_healthy: bool) -> Step {
        match &self.next {
            _ if !self.groups_behind.is_empty() => Step::Wait,
            None => Step::Done,
            Some(_) if !is_healthy => Step::Blocked("first fix what holdfast status reports".to_owned()),
            Some(next) if !next.waits_for.is_empty() => Step::Blocked(self.blocked_reason(next)),
            Some(next) => Step::Raise(next.clone()),
        }
    }

    /// Explains which nodes block the next level.
    fn blocked_reason(&self, next: &NextLevel) -> String {
        let blockers: Vec<&NodeLevel> = self.blocking_nodes(next).collect();
        let level = next.level;
        match blockers[..] {
            [node] if node.state != NodeState::Down => format!(
                "{} runs holdfast {}, which does not know level {level}: {}",
                node.name,
                node.version.as_deref().unwrap_or_default(),
                next.install_instructions(&blockers)
            ),
            _ => format!("level {level} waits for {}", self.describe_remedies(next)),
        }
    }

    fn blocking_nodes<'s>(&'s self, next: &'s NextLevel) -> impl Iterator<Item = &'s NodeLevel> {
        self.nodes.iter().filter(|node| next.waits_for.contains(&node.name))
    }

    /// Lists the nodes that a level is waiting for, with the remedy for each.
    fn describe_remedies(&self, next: &NextLevel) -> String {
        let (down, up): (Vec<_>, Vec<_>) = self
            .blocking_nodes(next)
            .partition(|node| node.state == NodeState::Down);
        let mut parts = Vec::new();
        if !up.is_empty() {
            parts.push(format!("{}: {}", join_names(&up, ", "), next.install_instructions(&up)));
        }
        for node in down {
            let name = &node.name;
            let program = next.program.as_deref();
            let requirement =
                program.map_or_else(String::new, |program| format!("; it needs holdfast {program} or later"));
            parts.push(format!(
                "{name}, which is down: start it, or bring it back with holdfast node restore {name}{requirement}"
            ));
        }
        parts.join("; and for ")
    }
}

impl NodeLevel {
    fn new(node: &NodeStatus, announced: Option<&NodeVersionRow>) -> Self {
        let (name, state) = (node.name.clone(), node.state);
        match (&node.version, announced) {
            (None, Some(row)) => Self {
                name,
                state,
                ..Self::from_announcement(row)
            },
            (version, _) => Self {
                name,
                state,
                version: version.clone(),
                knows: node.knows,
            },
        }
    }

    /// The entry of a node that does not answer.
    fn from_announcement(row: &NodeVersionRow) -> Self {
        Self {
            name: row.node.clone(),
            state: NodeState::Down,
            version: row.program.clone(),
            knows: row.knows,
        }
    }

    fn supports(&self, level: u32) -> bool {
        self.knows.is_some_and(|knows| knows >= level)
    }
}

impl NextLevel {
    /// Describes `level`. Returns `None` if no node supports the level.
    fn new(level: u32, nodes: &[NodeLevel], reported: Option<NextLevelRow>) -> Option<Self> {
        let supporting = nodes.iter().find(|node| node.supports(level))?;
        let (program, brings) = match reported.filter(|reported| reported.level == level) {
            Some(reported) => (Some(reported.program), Some(reported.brings)),
            None => (supporting.version.clone(), None),
        };
        let waits_for = nodes.iter().filter(|node| !node.supports(level));
        Some(Self {
            level,
            program,
            brings,
            waits_for: waits_for.map(|node| node.name.clone()).collect(),
        })
    }

    /// Instructions for upgrading running nodes that do not support the level.
    fn install_instructions(&self, nodes: &[&NodeLevel]) -> String {
        let program = self.program.as_deref();
        let program = program.map_or_else(
            || "a newer holdfast".to_owned(),
            |program| format!("holdfast {program}"),
        );
        format!(
            "install {program} there, then holdfast node restart {}",
            join_names(nodes, " ")
        )
    }

    /// The warning to show before the level is allowed.
    pub(crate) fn irreversibility_warning(&self) -> String {
        let older_releases = self.program.as_deref().map_or_else(
            || "older programs".to_owned(),
            |program| format!("programs before {program}"),
        );
        let brings = self
            .brings
            .as_deref()
            .map_or_else(String::new, |brings| format!(". Level {} brings {brings}", self.level));
        let warning = format!("There is no way back to {older_releases} then{brings}");
        let mark = LevelMark {
            level: Level(self.level),
            release: self.program.clone().unwrap_or_default(),
        };
        if !mark.is_draft() {
            return warning;
        }
        format!(
            "{warning}. Level {} is a draft and may still change: only holdfast {} will read this cluster and its new backups",
            mark.level, mark.release
        )
    }
}

fn join_names(nodes: &[&NodeLevel], separator: &str) -> String {
    let names: Vec<&str> = nodes.iter().map(|node| node.name.as_str()).collect();
    names.join(separator)
}

/// Describes the groups that have not adopted the allowed level.
fn describe_lagging_groups(groups: &[u32]) -> String {
    let numbers: Vec<String> = groups.iter().map(u32::to_string).collect();
    match groups {
        [group] => format!("group {group} has not taken it up yet"),
        _ if groups.len() > LISTED_GROUPS_MAX => format!("{} groups have not taken it up yet", groups.len()),
        _ => format!("groups {} have not taken it up yet", numbers.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use admin_api::{GroupLevelRow, LevelRow};
    use inspect::survival::Survival;

    use super::*;

    #[test]
    fn warning_says_when_a_level_is_a_draft() {
        for (release, is_draft) in [("1.0.0-alpha.1", true), ("1.0.0", false)] {
            let next = NextLevel {
                level: 30,
                program: Some(release.to_owned()),
                brings: None,
                waits_for: Vec::new(),
            };
            assert_eq!(next.irreversibility_warning().contains("Level 30 is a draft"), is_draft);
        }
    }

    /// A node as `holdfast status` shows it: up with the given release, or down.
    fn node(name: &str, running: Option<(&str, u32)>) -> NodeStatus {
        NodeStatus {
            workers: Vec::new(),
            name: name.to_owned(),
            state: if running.is_some() {
                NodeState::Up
            } else {
                NodeState::Down
            },
            reason: None,
            version: running.map(|(version, _)| version.to_owned()),
            knows: running.map(|(_, knows)| knows),
            pid: None,
            uptime_s: None,
            shelves: Vec::new(),
            state_dir_encrypted: admin_api::Encrypted::Unknown,
            replicas: 0,
            leads: 0,
            needs_restart: false,
            index_backlog: 0,
            alerts_since_ms: None,
            has_failing_routes: false,
        }
    }

    /// The directory of a cluster at level 1, in which each node has announced its highest level. The answering node supports
    /// level 2.
    fn directory(nodes: [(&str, u32); 3], groups: &[u32]) -> UpgradeReport {
        let names = ["n1", "n2", "n3"].into_iter();
        let announced = names.zip(nodes).map(|(node, (program, knows))| NodeVersionRow {
            node: node.to_owned(),
            knows: Some(knows),
            program: Some(program.to_owned()),
        });
        UpgradeReport {
            allowed: LevelRow {
                level: 1,
                program: Some("0.2.0".to_owned()),
            },
            nodes: announced.collect(),
            groups: (0..)
                .zip(groups)
                .map(|(group, level)| GroupLevelRow { group, level: *level })
                .collect(),
            next: Some(NextLevelRow {
                level: 2,
                program: "0.3.0".to_owned(),
                brings: "faster searches".to_owned(),
            }),
        }
    }

    /// The level status for the releases that run on n1, n2 and n3. A node that is down has announced the old release.
    fn status(running: [Option<(&str, u32)>; 3]) -> LevelStatus {
        let announced = running.map(|running| running.unwrap_or(OLD_RELEASE));
        LevelStatus::new(&cluster(running), directory(announced, &[1, 1]))
    }

    fn cluster(running: [Option<(&str, u32)>; 3]) -> ClusterStatus {
        let names = ["n1", "n2", "n3"].into_iter();
        ClusterStatus {
            problems: Vec::new(),
            backup_summary: None,
            resizing: None,
            weakened: Vec::new(),
            certificates: Vec::new(),
            audit: Default::default(),
            unchecked_accounts: Default::default(),
            sending: Default::default(),
            filters: Vec::new(),
            screening: Default::default(),
            backup: Default::default(),
            held: Vec::new(),
            undeliverable: Default::default(),
            nodes: names.zip(running).map(|(name, running)| node(name, running)).collect(),
            groups: Vec::new(),
            survives_now: String::new(),
            survival: Survival::default(),
            failure_domains: Default::default(),
            sites: Vec::new(),
            standby: None,
            failure_facts: Default::default(),
        }
    }

    const OLD_RELEASE: (&str, u32) = ("0.2.0", 1);
    const NEW_RELEASE: (&str, u32) = ("0.3.0", 2);

    #[test]
    fn upgrade_is_done_when_no_node_supports_a_higher_level() {
        let status = status([Some(OLD_RELEASE); 3]);
        assert!(status.is_fully_upgraded());
        assert_eq!(status.summary_line(), "level 1 is in force; nothing is left to do");
        // Even with nodes down, there is no level to activate.
        assert_eq!(status.next_step(false), Step::Done);
    }

    #[test]
    fn level_supported_by_all_nodes_is_offered_with_its_effects() {
        let status = status([Some(NEW_RELEASE); 3]);
        assert!(!status.is_fully_upgraded());
        assert_eq!(
            status.summary_line(),
            "level 1 is in force; every node knows level 2: holdfast upgrade finish brings it. There is no way back to \
             programs before 0.3.0 then. Level 2 brings faster searches"
        );
        assert!(matches!(status.next_step(true), Step::Raise(next) if next.level == 2));
        let blocked = Step::Blocked("first fix what holdfast status reports".to_owned());
        assert_eq!(status.next_step(false), blocked);
    }

    #[test]
    fn older_node_blocks_the_level_with_upgrade_advice() {
        let status = status([Some(NEW_RELEASE), Some(NEW_RELEASE), Some(OLD_RELEASE)]);
        assert!(!status.is_fully_upgraded());
        assert_eq!(
            status.summary_line(),
            "level 1 is in force; level 2 waits for n3: install holdfast 0.3.0 there, then holdfast node restart n3"
        );
        let Step::Blocked(reason) = status.next_step(true) else {
            panic!("an older program cannot follow");
        };
        assert_eq!(
            reason,
            "n3 runs holdfast 0.2.0, which does not know level 2: install holdfast 0.3.0 there, then holdfast node restart n3"
        );
    }

    #[test]
    fn running_version_overrides_the_announced_version() {
        let rolled_back = LevelStatus::new(
            &cluster([Some(NEW_RELEASE), Some(NEW_RELEASE), Some(OLD_RELEASE)]),
            directory([NEW_RELEASE, NEW_RELEASE, NEW_RELEASE], &[1, 1]),
        );
        assert_eq!(rolled_back.next.unwrap().waits_for, ["n3"]);
    }

    #[test]
    fn down_node_is_judged_by_its_last_announcement() {
        let announced_old = status([Some(NEW_RELEASE), Some(NEW_RELEASE), None]);
        assert_eq!(
            announced_old.summary_line(),
            "level 1 is in force; level 2 waits for n3, which is down: start it, or bring it back with holdfast node \
             restore n3; it needs holdfast 0.3.0 or later"
        );
        assert_eq!(announced_old.nodes[2].version.as_deref(), Some("0.2.0"));
        let announced_new = LevelStatus::new(
            &cluster([Some(NEW_RELEASE), Some(NEW_RELEASE), None]),
            directory([NEW_RELEASE; 3], &[1, 1]),
        );
        assert!(announced_new.next.unwrap().waits_for.is_empty());
    }

    #[test]
    fn down_and_running_nodes_get_different_advice() {
        let line = status([Some(NEW_RELEASE), Some(OLD_RELEASE), None]).summary_line();
        let (up, down) = line.split_once("; and for ").unwrap();
        assert!(
            up.ends_with("waits for n2: install holdfast 0.3.0 there, then holdfast node restart n2"),
            "{line}"
        );
        assert!(down.starts_with("n3, which is down: start it"), "{line}");
        let line = status([Some(NEW_RELEASE), Some(OLD_RELEASE), Some(OLD_RELEASE)]).summary_line();
        assert!(
            line.ends_with("waits for n2, n3: install holdfast 0.3.0 there, then holdfast node restart n2 n3"),
            "{line}"
        );
    }

    #[test]
    fn next_level_waits_until_all_groups_adopt_the_current_one() {
        let status_with_groups =
            |groups: &[u32]| LevelStatus::new(&cluster([Some(NEW_RELEASE); 3]), directory([NEW_RELEASE; 3], groups));
        let lagging = status_with_groups(&[1, 1, 1, 0, 1, 1, 1, 0]);
        assert_eq!(lagging.groups_behind, [3, 7]);
        assert!(!lagging.is_fully_upgraded());
        assert_eq!(
            lagging.summary_line(),
            "level 1 is allowed; groups 3, 7 have not taken it up yet"
        );
        assert_eq!(lagging.next_step(true), Step::Wait);
        assert_eq!(
            status_with_groups(&[1, 0]).summary_line(),
            "level 1 is allowed; group 1 has not taken it up yet"
        );
        let many = vec![0; LISTED_GROUPS_MAX + 1];
        let expected = format!("level 1 is allowed; {} groups have not taken it up yet", many.len());
        assert_eq!(status_with_groups(&many).summary_line(), expected);
    }

    #[test]
    fn release_that_predates_levels_supports_none() {
        let mut cluster = cluster([Some(NEW_RELEASE), Some(NEW_RELEASE), Some(OLD_RELEASE)]);
        cluster.nodes[2].knows = None;
        let status = LevelStatus::new(&cluster, directory([NEW_RELEASE; 3], &[1]));
        assert_eq!(status.next.unwrap().waits_for, ["n3"]);
    }

    #[test]
    fn node_known_only_to_the_directory_is_included() {
        let mut cluster = cluster([Some(NEW_RELEASE), Some(NEW_RELEASE), Some(NEW_RELEASE)]);
        cluster.nodes.pop();
        let status = LevelStatus::new(&cluster, directory([NEW_RELEASE, NEW_RELEASE, OLD_RELEASE], &[1]));
        assert_eq!(
            (status.nodes[2].name.as_str(), status.nodes[2].state),
            ("n3", NodeState::Down)
        );
        assert_eq!(status.next.unwrap().waits_for, ["n3"]);
    }

    #[test]
    fn undescribed_level_uses_the_version_of_a_supporting_node() {
        // Only n3 supports the next level, and n3 is down.
        let mut report = directory([OLD_RELEASE, OLD_RELEASE, NEW_RELEASE], &[1]);
        report.next = None;
        let status = LevelStatus::new(&cluster([Some(OLD_RELEASE), Some(OLD_RELEASE), None]), report);
        let line = status.summary_line();
        assert!(
            line.contains("waits for n1, n2: install holdfast 0.3.0 there"),
            "{line}"
        );
    }
}
