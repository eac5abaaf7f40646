//! Decides what a node does about the floating addresses. Pure: maps its observations and the time to a step.
//!
//! Invariant: a term begins with `may_overlap` unless every earlier holder is known to have dropped the addresses.

use cluster_directory::FloatingTerm;
use mail_model::NodeId;
use tokio::time::Instant;

use crate::dns::limits::{ADDRESS_OVERLAP_DELAY, HOLDER_SILENCE_TIMEOUT, UNHEALTHY_CLAIM_DELAY};

/// Whether a node should hold the addresses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fitness {
    Preferred,
    /// The node is drained or has no shelf in use. It still serves clients, so it is better than no holder.
    LastResort,
    /// Clients could not reach the addresses on this node.
    Unable,
}

/// What a node observes right after a quorum has answered.
#[derive(Clone, Copy)]
pub(super) struct Observation {
    pub(super) term: FloatingTerm,
    pub(super) fitness: Fitness,
    pub(super) is_holder_silent: bool,
}

/// The node's next action. Except for `Hold`, the node first drops the addresses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Wait,
    Hold,
    /// Propose the next term.
    Propose(FloatingTerm),
}

/// One node's state for these decisions.
pub(super) struct TermTracker {
    node: NodeId,
    /// The last term, and when this node first saw it. The term began before that time.
    last_seen: Option<(FloatingTerm, Instant)>,
    silent_since: Option<Instant>,
    /// When this process started, if its node was already the holder.
    started_as_holder_at: Option<Instant>,
}

impl TermTracker {
    pub(super) fn new(node: NodeId) -> Self {
        Self {
            node,
            last_seen: None,
            silent_since: None,
            started_as_holder_at: None,
        }
    }

    pub(super) fn step(&mut self, observation: &Observation, now: Instant) -> Step {
        let (term, since) = (observation.term, self.observe(observation.term, now));
        self.silent_since = observation.is_holder_silent.then(|| self.silent_since.unwrap_or(now));
        let is_lost = self
            .silent_since
            .is_some_and(|since| now >= since + HOLDER_SILENCE_TIMEOUT);
        let is_holder = term.holder == Some(self.node);
        match (term.holder, observation.fitness) {
            (_, Fitness::Unable) if is_holder => self.leave(term, now).map_or(Step::Wait, Step::Propose),
            _ if is_holder && !may_overlap(term, since, now) => Step::Hold,
            (Some(_), _) if is_lost => Step::Propose(next_term(term, None, true)),
            (Some(_), _) | (None, Fitness::Unable) => Step::Wait,
            (None, Fitness::LastResort) if now < since + UNHEALTHY_CLAIM_DELAY => Step::Wait,
            (None, _) => Step::Propose(next_term(term, Some(self.node), may_overlap(term, since, now))),
        }
    }

    /// Returns the term that follows when this node has dropped the addresses, or `None` if this node is not the holder.
    pub(super) fn leave(&mut self, term: FloatingTerm, now: Instant) -> Option<FloatingTerm> {
        let since = self.observe(term, now);
        // A process that was killed a moment ago may have left the addresses on this machine.
        let is_unsure = may_overlap(term, since, now)
            || self
                .started_as_holder_at
                .is_some_and(|started_at| now < started_at + ADDRESS_OVERLAP_DELAY);
        (term.holder == Some(self.node)).then(|| next_term(term, None, is_unsure))
    }

    /// Records a term, and returns when this node first saw it.
    fn observe(&mut self, term: FloatingTerm, now: Instant) -> Instant {
        match self.last_seen {
            Some((last_term, since)) if last_term == term => return since,
            None if term.holder == Some(self.node) => self.started_as_holder_at = Some(now),
            _ => {}
        }
        (self.last_seen, self.silent_since) = (Some((term, now)), None);
        now
    }
}

/// Whether an earlier holder may still have the addresses.
fn may_overlap(term: FloatingTerm, since: Instant, now: Instant) -> bool {
    term.may_overlap && now < since + ADDRESS_OVERLAP_DELAY
}

fn next_term(term: FloatingTerm, holder: Option<NodeId>, may_overlap: bool) -> FloatingTerm {
    FloatingTerm {
        number: term.number + 1,
        holder,
        may_overlap,
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use membership::contact::limits::CONTACT_TTL;
    use proptest::prelude::*;

    use super::*;
    use crate::dns::limits::FAILOVER_TIME_MAX;

    const SECOND: Duration = Duration::from_secs(1);

    /// Three machines and their directory.
    struct Fixture {
        now: Instant,
        turn: FloatingTerm,
        machines: [Machine; 3],
    }

    struct Machine {
        turns: TermTracker,
        /// The process has added the addresses, and would remove them.
        has_added: bool,
        /// When the kernel drops them.
        expires_at: Instant,
    }

    fn id(node: usize) -> NodeId {
        NodeId([u8::try_from(node).unwrap(); 16])
    }

    impl Fixture {
        fn new() -> Self {
            let now = Instant::now();
            let machines = [0, 1, 2].map(|node| Machine {
                turns: TermTracker::new(id(node)),
                has_added: false,
                expires_at: now,
            });
            let turn = FloatingTerm::default();
            Self { now, turn, machines }
        }

        fn poll(&mut self, node: usize, fitness: Fitness, is_holder_silent: bool) {
            let (turn, machine) = (self.turn, &mut self.machines[node]);
            let is_holder_silent = is_holder_silent && turn.holder.is_some_and(|holder| holder != id(node));
            let observation = Observation {
                term: turn,
                fitness,
                is_holder_silent,
            };
            match machine.turns.step(&observation, self.now) {
                Step::Hold => (machine.has_added, machine.expires_at) = (true, self.now + CONTACT_TTL + SECOND),
                step => {
                    if std::mem::take(&mut machine.has_added) {
                        machine.expires_at = self.now;
                    }
                    if let Step::Propose(next) = step {
                        self.turn = next;
                    }
                }
            }
        }

        fn holders(&self) -> Vec<usize> {
            (0..3)
                .filter(|node| self.now < self.machines[*node].expires_at)
                .collect()
        }

        /// Seconds until `node` holds the addresses, if it checks once a second.
        fn seconds_until_held(&mut self, node: usize, fitness: Fitness, is_holder_silent: bool) -> u64 {
            let found = (0..FAILOVER_TIME_MAX.as_secs()).find(|_| {
                self.now += SECOND;
                self.poll(node, fitness, is_holder_silent);
                self.holders() == [node]
            });
            found.expect("it takes over in time")
        }
    }

    #[test]
    fn i17_takeover_waits_after_a_silent_holder_but_not_a_clean_handover() {
        let mut fixture = Fixture::new();
        assert_eq!(fixture.seconds_until_held(0, Fitness::Preferred, false), 1);
        assert_eq!(fixture.seconds_until_held(1, Fitness::Preferred, true), 14);
        fixture.poll(1, Fitness::Unable, false);
        assert_eq!(fixture.seconds_until_held(2, Fitness::Preferred, false), 1);
    }

    #[test]
    fn drained_node_claims_last_but_keeps_addresses_it_holds() {
        let mut fixture = Fixture::new();
        assert_eq!(fixture.seconds_until_held(0, Fitness::LastResort, false), 4);
        for _ in 0..60 {
            fixture.now += SECOND;
            fixture.poll(0, Fitness::LastResort, false);
            fixture.poll(1, Fitness::Preferred, false);
        }
        assert_eq!((fixture.holders(), fixture.turn.number), (vec![0], 1));
    }

    proptest! {
        /// Nodes check at random times, misjudge each other, lose their links, and are killed and restarted.
        #[test]
        fn no_two_machines_have_the_addresses_at_once(
            looks in prop::collection::vec((0..3_usize, 0..8_u8, prop::bool::weighted(0.8), 0..1_500_u64), 0..400),
        ) {
            let mut site = Fixture::new();
            for (node, luck, is_holder_silent, pause_ms) in looks {
                site.now += Duration::from_millis(pause_ms);
                if luck == 0 {
                    (site.machines[node].turns, site.machines[node].has_added) = (TermTracker::new(id(node)), false);
                    continue;
                }
                site.poll(node, if luck == 1 { Fitness::Unable } else { Fitness::Preferred }, is_holder_silent);
                prop_assert!(site.holders().len() <= 1, "{:?} in {:?}", site.holders(), site.turn);
            }
        }
    }
}
