//! Records in the journal which other nodes stop responding, and the state of this node's clock.
//!
//! Invariant: only a lasting state causes an event, so a single late response causes no event. Leader failover does not wait for
//! this worker.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster_directory::Subject;
use mail_model::NodeId;
use membership::context::NodeContext;
use node_base::events::EventKind;
use node_base::worker::Worker;
use tokio::time::sleep;

use crate::limits::{EVENTS_SETTLE, OTHERS_EVERY};

/// The state of the other nodes and of the local clock.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Snapshot {
    silent: BTreeSet<NodeId>,
    clock: Option<String>,
}

/// The last reported state, and the state at the previous check.
#[derive(Default)]
struct ReportedState {
    reported: Snapshot,
    previous: Snapshot,
}

impl ReportedState {
    /// Returns the changes to report: those seen in two consecutive checks.
    fn update(&mut self, now: Snapshot) -> (Vec<(NodeId, bool)>, Option<Option<String>>) {
        let is_stable = |node: &&NodeId| self.previous.silent.contains(*node) == now.silent.contains(*node);
        let changed = self.reported.silent.symmetric_difference(&now.silent).filter(is_stable);
        let changed: Vec<_> = changed.map(|node| (*node, now.silent.contains(node))).collect();
        for (node, is_silent) in &changed {
            if *is_silent {
                self.reported.silent.insert(*node);
            } else {
                self.reported.silent.remove(node);
            }
        }
        // The clock message includes the offset, which always varies, so compare only its presence.
        let clock = (self.reported.clock.is_some() != now.clock.is_some()
            && self.previous.clock.is_some() == now.clock.is_some())
        .then(|| now.clock.clone());
        if let Some(clock) = &clock {
            self.reported.clock.clone_from(clock);
        }
        self.previous = now;
        (changed, clock)
    }
}

/// The worker that emits events about other nodes and the clock.
pub(super) struct PeerWatch(pub(super) Arc<NodeContext>);

impl Worker for PeerWatch {
    const NAME: &'static str = "node-events";

    async fn work(&self) {
        let (local, journal) = (&self.0, &self.0.journal);
        // Nodes that start together cannot reach each other at first.
        sleep(EVENTS_SETTLE).await;
        let mut state = ReportedState::default();
        loop {
            let now = Snapshot {
                silent: local.replicator.health().dead,
                clock: local.clock_warning(),
            };
            let (nodes, clock) = state.update(now);
            for (node, is_silent) in nodes {
                if local.machines.current().has_removed(node) {
                    continue;
                }
                let (name, own) = (local.names.node(node), &local.name);
                let (kind, text) = if is_silent {
                    (EventKind::NodeSilent, format!("node {name} does not answer {own}"))
                } else {
                    (EventKind::NodeBack, format!("node {name} answers {own} again"))
                };
                journal.record(kind, Subject::Node(node), text);
            }
            if let Some(clock) = clock {
                let (name, subject) = (&local.name, Subject::Node(local.id));
                match clock {
                    Some(problem) => journal.record(EventKind::ClockOff, subject, format!("node {name}: {problem}")),
                    None => {
                        let text = format!("the clock of node {name} is right again");
                        journal.record(EventKind::ClockRight, subject, text);
                    }
                }
            }
            sleep(OTHERS_EVERY).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_lasting_changes_are_reported_and_only_once() {
        let node = NodeId([1; 16]);
        let silent = || Snapshot {
            silent: BTreeSet::from([node]),
            clock: None,
        };
        let mut told = ReportedState::default();
        let mut nodes = |now: Snapshot| told.update(now).0;
        assert_eq!(nodes(silent()), []);
        assert_eq!(nodes(Snapshot::default()), []);
        assert_eq!(nodes(silent()), []);
        assert_eq!(nodes(silent()), [(node, true)]);
        assert_eq!(nodes(silent()), []);
        assert_eq!(nodes(Snapshot::default()), []);
        assert_eq!(nodes(Snapshot::default()), [(node, false)]);
        assert_eq!(nodes(Snapshot::default()), []);
    }

    #[test]
    fn clock_drift_and_recovery_are_reported() {
        let wrong = |by: &str| Snapshot {
            clock: Some(by.to_owned()),
            ..Snapshot::default()
        };
        let mut told = ReportedState::default();
        let mut clock = |now: Snapshot| told.update(now).1;
        assert_eq!(clock(wrong("7 s")), None);
        assert_eq!(clock(wrong("8 s")), Some(Some("8 s".to_owned())));
        assert_eq!(clock(wrong("9 s")), None);
        assert_eq!(clock(Snapshot::default()), None);
        assert_eq!(clock(Snapshot::default()), Some(None));
    }
}
