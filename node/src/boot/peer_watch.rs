//! Records in the journal which other nodes stop responding, and the state of this node's clock.
//!
//! Invariant: only a lasting state causes an event, so a single late response causes no event. Leader failover does not wait for
//! this worker.

use std::collections::BTreeSet;
use std::sync::Arc;

use cluster_directory::{Directory, Read, Subject};
use futures::future::BoxFuture;
use mail_model::NodeId;
use membership::context::NodeContext;
use node_base::events::EventKind;
use node_base::poll::next_poll;
use node_base::worker::Worker;
use tokio::time::sleep;

use crate::limits::{PEER_EVENTS_STARTUP_DELAY, PEER_WATCH_INTERVAL};

/// The state of the other nodes and of the local clock.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Snapshot {
    silent_nodes: BTreeSet<NodeId>,
    clock_warning: Option<String>,
}

/// The last reported state, and the state at the previous check.
#[derive(Default)]
struct ReportedState {
    reported: Snapshot,
    previous: Snapshot,
}

impl ReportedState {
    /// Returns the changes to report: those seen in two consecutive checks.
    fn update(&mut self, current: Snapshot) -> (Vec<(NodeId, bool)>, Option<Option<String>>) {
        let is_stable =
            |node: &&NodeId| self.previous.silent_nodes.contains(*node) == current.silent_nodes.contains(*node);
        let changed = self
            .reported
            .silent_nodes
            .symmetric_difference(&current.silent_nodes)
            .filter(is_stable);
        let changed: Vec<_> = changed
            .map(|node| (*node, current.silent_nodes.contains(node)))
            .collect();
        for (node, is_silent) in &changed {
            if *is_silent {
                self.reported.silent_nodes.insert(*node);
            } else {
                self.reported.silent_nodes.remove(node);
            }
        }
        // The clock message includes the offset, which always varies, so compare only its presence.
        let clock = (self.reported.clock_warning.is_some() != current.clock_warning.is_some()
            && self.previous.clock_warning.is_some() == current.clock_warning.is_some())
        .then(|| current.clock_warning.clone());
        if let Some(clock) = &clock {
            self.reported.clock_warning.clone_from(clock);
        }
        self.previous = current;
        (changed, clock)
    }
}

/// The worker that emits events about other nodes and the clock.
pub(super) struct PeerWatch(pub(super) Arc<NodeContext>, pub(super) Directory);

impl PeerWatch {
    /// Leaves out nodes that were added and have not started yet.
    async fn silent_nodes(&self) -> BTreeSet<NodeId> {
        let mut silent = self.0.replicator.health().dead;
        if !silent.is_empty()
            && let Ok(Some(topology)) = self.1.shared_topology(Read::Local).await
        {
            let unstarted = topology
                .nodes
                .iter()
                .filter(|info| info.record.address.is_some() && info.record.release.is_none());
            unstarted.for_each(|info| _ = silent.remove(&info.id));
        }
        silent
    }
}

impl Worker for PeerWatch {
    const NAME: &'static str = "node-events";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let (local, journal) = (&self.0, &self.0.journal);
            // Nodes that start together cannot reach each other at first.
            sleep(PEER_EVENTS_STARTUP_DELAY).await;
            let mut state = ReportedState::default();
            loop {
                let current = Snapshot {
                    silent_nodes: self.silent_nodes().await,
                    clock_warning: local.clock_warning(),
                };
                let (nodes, clock) = state.update(current);
                for (node, is_silent) in nodes {
                    if local.machines.current().has_removed(node) {
                        continue;
                    }
                    let (name, local_name) = (local.names.node(node), &local.name);
                    let (kind, text) = if is_silent {
                        (
                            EventKind::NodeSilent,
                            format!("node {name} does not answer {local_name}"),
                        )
                    } else {
                        (EventKind::NodeBack, format!("node {name} answers {local_name} again"))
                    };
                    journal.record(kind, Subject::Node(node), text);
                }
                if let Some(clock) = clock {
                    let (name, subject) = (&local.name, Subject::Node(local.id));
                    match clock {
                        Some(problem) => {
                            journal.record(EventKind::ClockOff, subject, format!("node {name}: {problem}"))
                        }
                        None => {
                            let text = format!("the clock of node {name} is right again");
                            journal.record(EventKind::ClockRight, subject, text);
                        }
                    }
                }
                next_poll(PEER_WATCH_INTERVAL).await;
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_lasting_changes_are_reported_and_only_once() {
        let node = NodeId([1; 16]);
        let silent = || Snapshot {
            silent_nodes: BTreeSet::from([node]),
            clock_warning: None,
        };
        let mut state = ReportedState::default();
        let mut nodes = |snapshot: Snapshot| state.update(snapshot).0;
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
        let drifting = |offset: &str| Snapshot {
            clock_warning: Some(offset.to_owned()),
            ..Snapshot::default()
        };
        let mut state = ReportedState::default();
        let mut clock = |snapshot: Snapshot| state.update(snapshot).1;
        assert_eq!(clock(drifting("7 s")), None);
        assert_eq!(clock(drifting("8 s")), Some(Some("8 s".to_owned())));
        assert_eq!(clock(drifting("9 s")), None);
        assert_eq!(clock(Snapshot::default()), None);
        assert_eq!(clock(Snapshot::default()), Some(None));
    }
}
