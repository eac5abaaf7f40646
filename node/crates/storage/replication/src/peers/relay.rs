//! Sends frames through a third site while the link between two sites is cut. Without that, each of the two would depose the
//! other's leaders again and again, and its clients could not reach them.
//!
//! | route to a node at another site | a probe goes | next route |
//! |---|---|---|
//! | direct | directly; after half of its timeout also through a relay | that of the first reply; direct if there is none |
//! | through a relay | both ways at once | the same |
//!
//! Invariants
//! - A relay delays no verdict: a node is dead when neither way answers within the usual timeout.
//! - A frame passes at most one relay, which is at neither of the two sites. So two sites never relay.
//! - A call fails when its route changes, so that its caller need not wait for the timeout.
//! - A relayed call ends as unreachable only if its request cannot have arrived.

use std::pin::pin;
use std::time::Duration;

use bytes::Bytes;
use mail_model::NodeId;
use openraft::type_config::TypeConfigExt;

use super::Peers;
use crate::rpc::{self, ReplyRow, RequestRow};
use crate::transport::{Class, TransportError};
use crate::types::GroupTypes;

impl<C: GroupTypes> Peers<C> {
    /// The node through which frames to `node` go, unless they go directly.
    pub(super) fn relay_to(&self, node: NodeId) -> Option<NodeId> {
        self.relays.borrow().get(&node).copied()
    }

    fn set_relay(&self, node: NodeId, relay: Option<NodeId>) {
        let has_changed = self.relays.modify(|relays| {
            let previous = match relay {
                Some(relay) => relays.insert(node, relay),
                None => relays.remove(&node),
            };
            previous != relay
        });
        if !has_changed {
            return;
        }
        match relay {
            Some(relay) => tracing::warn!(%node, %relay, "node answers only through a third site"),
            None => tracing::info!(%node, "node is no longer reached through a third site"),
        }
        let count = u32::try_from(self.relays.borrow().len()).unwrap_or(u32::MAX);
        metrics::gauge!("holdfast_relayed_nodes").set(f64::from(count));
    }

    /// Forgets the route to a node that has left the cluster.
    pub(super) fn clear_relay(&self, node: NodeId) {
        self.set_relay(node, None);
    }

    /// A live node at a third site that this node reaches directly. `turn` chooses among several.
    fn choose_relay(&self, node: NodeId, turn: usize) -> Option<NodeId> {
        let sites = self.sites();
        if !sites.is_remote(node) {
            return None;
        }
        let is_usable = |relay: &NodeId| {
            sites.is_remote(*relay)
                && sites.are_apart(*relay, node)
                && !self.is_dead(*relay)
                && self.relay_to(*relay).is_none()
        };
        let relays: Vec<NodeId> = sites.nodes().filter(is_usable).collect();
        relays.get(turn.checked_rem(relays.len())?).copied()
    }

    /// Sends a probe, and sets the route to `node` from its reply. `turn` must differ from one probe to the next.
    pub(super) async fn send_probe(
        &self,
        node: NodeId,
        frame: Bytes,
        timeout: Duration,
        turn: usize,
    ) -> Result<Bytes, TransportError> {
        let current = self.relay_to(node);
        let Some(relay) = current.or_else(|| self.choose_relay(node, turn)) else {
            return self.send_directly(node, Class::Vote, frame, timeout).await;
        };
        let delay = if current.is_some() { Duration::ZERO } else { timeout / 2 };
        let mut direct = pin!(self.send_directly(node, Class::Vote, frame.clone(), timeout));
        let mut relayed = pin!(async {
            C::sleep(delay).await;
            self.send_through(relay, node, Class::Vote, frame, timeout.saturating_sub(delay))
                .await
        });
        let (reply, is_relayed) = tokio::select! {
            biased;
            reply = direct.as_mut() => (reply, false),
            reply = relayed.as_mut() => (reply, true),
        };
        let (reply, is_relayed) = match (reply, is_relayed) {
            (Err(_), false) => (relayed.await, true),
            (Err(_), true) => (direct.await, false),
            answered => answered,
        };
        self.set_relay(node, (is_relayed && reply.is_ok()).then_some(relay));
        reply
    }

    /// Sends a request to a node at another site, by the current route.
    pub(super) async fn send_to_site(
        &self,
        to: NodeId,
        class: Class,
        frame: Bytes,
        timeout: Duration,
    ) -> Result<Bytes, TransportError> {
        let route = self.relay_to(to);
        let call = async move {
            match route {
                Some(relay) => self.send_through(relay, to, class, frame, timeout).await,
                None => self.send_directly(to, class, frame, timeout).await,
            }
        };
        tokio::select! {
            biased;
            reply = call => reply,
            () = self.relays.wait_for(move |relays| relays.get(&to).copied() != route) => {
                Err(TransportError::NoReply(to, "the route has changed".to_owned()))
            }
        }
    }

    async fn send_through(
        &self,
        relay: NodeId,
        to: NodeId,
        class: Class,
        frame: Bytes,
        timeout: Duration,
    ) -> Result<Bytes, TransportError> {
        let row = RequestRow::Relay {
            to,
            class,
            timeout_ms: u64::try_from(timeout.as_millis()).unwrap_or(u64::MAX),
        };
        let frame = rpc::write_request(&row, &frame);
        let reply = match self.send_directly(relay, class, frame, timeout).await {
            Ok(reply) => reply,
            Err(TransportError::Unreachable(_)) => return Err(TransportError::Unreachable(to)),
            Err(error) => return Err(TransportError::NoReply(to, error.to_string())),
        };
        match rpc::read_reply(&reply) {
            Ok((ReplyRow::Relayed, reply)) => Ok(reply),
            Ok((ReplyRow::Refused { .. } | ReplyRow::Newer { .. }, _)) => Err(TransportError::Unreachable(to)),
            _ => Err(TransportError::NoReply(to, format!("node {relay} got none either"))),
        }
    }

    /// Passes a frame of node `from` on to node `to`, and returns its reply.
    pub(crate) async fn answer_relay(
        &self,
        from: NodeId,
        to: NodeId,
        class: Class,
        frame: Bytes,
        timeout: Duration,
    ) -> Bytes {
        let frame = rpc::write_request(&RequestRow::Relayed { from }, &frame);
        match self.send_directly(to, class, frame, timeout).await {
            Ok(reply) => rpc::write_reply(&ReplyRow::Relayed, &reply),
            Err(error @ TransportError::Unreachable(_)) => rpc::refused(error),
            Err(TransportError::NoReply(_, reason)) => rpc::write_reply(&ReplyRow::Unsettled { reason }, &[]),
        }
    }
}
