//! Summarizes the cluster's journal for end users. Does no I/O.
//!
//! Invariants
//! - Event texts are never shown, because they may name accounts, addresses and paths.
//! - All events of one incident form one item, however many nodes report the incident and however often the state flaps.
//! - A node counts as down if it reports its own shutdown, if most other nodes report it, or if it restarts. One reporter is not
//!   enough, because a partitioned node wrongly reports all other nodes as down.
//! - A short planned restart is left out, because users do not notice it.

use std::collections::BTreeSet;

use cluster_directory::{Event, Subject};
use mail_model::NodeId;
use node_base::events::EventKind;

use super::limits::{HISTORY_ITEMS_MAX, INCIDENT_MERGE_WINDOW, PLANNED_RESTART_DURATION_MAX};
use super::translation::Text;

/// One history item.
pub struct HistoryItem {
    /// When the incident began, in milliseconds since 1970.
    pub(super) time_ms: u64,
    /// What happened.
    pub text: Text,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Topic {
    NodeDown(NodeId),
    Disk(NodeId, Subject),
    Started(NodeId),
    Recovered,
    Restored,
    Upgraded,
}

impl Topic {
    fn node(self) -> Option<NodeId> {
        match self {
            Self::NodeDown(node) | Self::Disk(node, _) | Self::Started(node) => Some(node),
            Self::Recovered | Self::Restored | Self::Upgraded => None,
        }
    }
}

struct Incident {
    topic: Topic,
    began_ms: u64,
    ended_ms: Option<u64>,
    /// Whether the shutdown was requested.
    is_planned: bool,
    /// The nodes that report the incident, while they are too few to confirm it.
    unconfirmed_reporters: Option<BTreeSet<NodeId>>,
}

#[derive(Default)]
struct Incidents(Vec<Incident>);

/// Summarizes `events` for the users of a cluster with `node_count` nodes, oldest first. Leaves out nodes without a name.
pub fn summarize(
    mut events: Vec<Event>,
    node_count: usize,
    name_of: impl Fn(NodeId) -> Option<String>,
) -> Vec<HistoryItem> {
    events.sort_by_key(|event| event.time_ms);
    let mut incidents = Incidents::default();
    events.iter().for_each(|event| incidents.record(event, node_count));
    incidents.0.retain(|incident| {
        let is_named = incident.topic.node().is_none_or(|node| name_of(node).is_some());
        is_named && incident.unconfirmed_reporters.is_none() && !(node_count > 1 && incident.is_short_restart())
    });
    let newest = &incidents.0[incidents.0.len().saturating_sub(HISTORY_ITEMS_MAX)..];
    let name_of = |node| {
        name_of(node)
            .unwrap_or_default()
            .trim_start_matches("former:")
            .to_owned()
    };
    let to_item = |incident: &Incident| HistoryItem {
        time_ms: incident.began_ms,
        text: incident.text(name_of),
    };
    newest.iter().map(to_item).collect()
}

impl Incidents {
    fn record(&mut self, event: &Event, node_count: usize) {
        use EventKind::{
            ClusterRestored, GroupRecovered, LevelRaised, NodeBack, NodeSilent, NodeStarted, NodeStops, ShelfBack,
            ShelfDamaged, ShelfFailed, ShelfHealthy, ShelfLinkDown, ShelfStalled,
        };
        let Some(kind) = EventKind::from_name(&event.kind) else {
            return;
        };
        let (now_ms, disk) = (event.time_ms, Topic::Disk(event.node, event.subject));
        match (kind, event.subject) {
            (NodeStops, Subject::Node(node)) => {
                self.0.retain(|incident| {
                    incident.topic != Topic::NodeDown(node) || incident.unconfirmed_reporters.is_none()
                });
                let outage = self.begin(Topic::NodeDown(node), now_ms, None);
                outage.is_planned |= outage.began_ms == now_ms;
            }
            (NodeSilent, Subject::Node(node)) => {
                let outage = self.begin(Topic::NodeDown(node), now_ms, Some(BTreeSet::new()));
                outage.unconfirmed_reporters.take_if(|reporters| {
                    reporters.insert(event.node);
                    2 * reporters.len() >= node_count
                });
            }
            (NodeBack, Subject::Node(node)) => self.end(Topic::NodeDown(node), now_ms),
            (NodeStarted, Subject::Node(node)) => self.record_start(node, now_ms),
            (ShelfFailed | ShelfStalled | ShelfLinkDown | ShelfDamaged, _) => drop(self.begin(disk, now_ms, None)),
            (ShelfBack | ShelfHealthy, _) => self.end(disk, now_ms),
            (GroupRecovered, _) => self.begin(Topic::Recovered, now_ms, None).ended_ms = Some(now_ms),
            (ClusterRestored, _) => self.begin(Topic::Restored, now_ms, None).ended_ms = Some(now_ms),
            (LevelRaised, _) => self.begin(Topic::Upgraded, now_ms, None).ended_ms = Some(now_ms),
            _ => {}
        }
    }

    /// Returns the index of the topic's incident that is ongoing or has just ended.
    fn current(&self, topic: Topic, now_ms: u64) -> Option<usize> {
        let is_recent = |ended_ms| u128::from(now_ms - ended_ms) < INCIDENT_MERGE_WINDOW.as_millis();
        let last = self.0.iter().rposition(|incident| incident.topic == topic);
        last.filter(|index| self.0[*index].ended_ms.is_none_or(is_recent))
    }

    fn begin(&mut self, topic: Topic, now_ms: u64, unconfirmed_reporters: Option<BTreeSet<NodeId>>) -> &mut Incident {
        let index = self.current(topic, now_ms).unwrap_or_else(|| {
            self.0.push(Incident {
                topic,
                began_ms: now_ms,
                ended_ms: None,
                is_planned: false,
                unconfirmed_reporters,
            });
            self.0.len() - 1
        });
        self.0[index].ended_ms = None;
        &mut self.0[index]
    }

    fn end(&mut self, topic: Topic, now_ms: u64) {
        if let Some(index) = self.current(topic, now_ms) {
            self.0[index].ended_ms.get_or_insert(now_ms);
        }
    }

    fn record_start(&mut self, node: NodeId, now_ms: u64) {
        // A restarted node never retracts what its previous process reported about other nodes.
        let is_sole_reporter = |reporters: &BTreeSet<NodeId>| reporters.iter().eq([&node]);
        self.0
            .retain(|old| !old.unconfirmed_reporters.as_ref().is_some_and(is_sole_reporter));
        let topic = match self.current(Topic::NodeDown(node), now_ms) {
            Some(_) => Topic::NodeDown(node),
            None => Topic::Started(node),
        };
        let incident = self.begin(topic, now_ms, None);
        (incident.ended_ms, incident.unconfirmed_reporters) = (Some(now_ms), None);
    }
}

impl Incident {
    fn is_short_restart(&self) -> bool {
        let is_short = |ended_ms| u128::from(ended_ms - self.began_ms) < PLANNED_RESTART_DURATION_MAX.as_millis();
        self.is_planned && self.ended_ms.is_some_and(is_short)
    }

    fn text(&self, name_of: impl Fn(NodeId) -> String) -> Text {
        let about = |id: &'static str, node: NodeId| Text::new(id).with("server", name_of(node));
        let description = match self.topic {
            Topic::NodeDown(node) if self.is_planned => about("account-history-shut-down", node),
            Topic::NodeDown(node) => about("account-history-silent", node),
            Topic::Disk(node, _) => about("account-history-disk", node),
            Topic::Started(node) => return about("account-history-started", node),
            Topic::Upgraded => return Text::new("account-history-upgraded"),
            Topic::Restored => return Text::new("account-history-restored"),
            Topic::Recovered => return Text::new("account-history-recovered"),
        };
        description.then(self.ended_ms.map(|ended_ms| describe_return(ended_ms - self.began_ms)))
    }
}

fn describe_return(after_ms: u64) -> Text {
    match after_ms.div_ceil(60_000) {
        0..=1 => Text::new("account-history-back-at-once"),
        minutes @ 2..120 => Text::new("account-history-back-minutes").count("count", minutes),
        minutes @ 120..2_880 => Text::new("account-history-back-hours").count("count", minutes / 60),
        minutes => Text::new("account-history-back-days").count("count", minutes / 1_440),
    }
}
