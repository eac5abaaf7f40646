//! The client side: one connection per peer and class, opened on first use and reopened when lost.
//!
//! States of a link
//!
//! | state   | a call                                                         | left by                             |
//! |---------|----------------------------------------------------------------|-------------------------------------|
//! | Down    | starts a dial; during backoff it fails immediately          | the first call after backoff      |
//! | Dialing | waits for the end of the dial, which ends the call if it fails | the dial's end: Up or Down          |
//! | Up      | opens a stream                                                 | loss, silence, disuse, or an address no longer listed |
//!
//! During backoff a call fails immediately and is not queued, so that the caller can try another node.
//!
//! A dial fails if the peer does not answer in time, but its handshake stays open as a *late handshake*. If that completes, the link
//! goes from Down or Dialing to Up. Otherwise an overloaded node would work only on handshakes that their callers have given up.
//! A longer dial would delay the return of a peer, because QUIC doubles the pause between its retransmissions.
//!
//! Invariants
//! - A late handshake delays no dial and no call. A link has at most one, because the peer keeps only two connections.
//! - One dial runs at a time, in its own task, so a caller that gives up does not cancel the dial for the other callers.
//! - `Unreachable` is returned only if the request's last byte was not passed to QUIC, or the peer reported that it refused the
//!   request before handling it.
//! - A call never waits past its deadline, and at most `CALLS_WAITING_MAX` calls wait for a permit.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};
use std::time::Duration;

use bytes::Bytes;
use futures::FutureExt;
use mail_model::NodeId;
use parking_lot::{Mutex, MutexGuard};
use quinn::{Connecting, Connection, Endpoint, ReadError, RecvStream, SendStream, WriteError};
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, SemaphorePermit, mpsc, watch};
use tokio::task::AbortHandle;
use tokio::time::{Instant, timeout, timeout_at};

use super::frame::{Budget, Code, FrameError, VERSION, label, read_reply, request_head, total_len};
use super::identity::{peer_of, server_name};
use super::limits::{
    ATTEMPTS_PER_CALL_MAX, BACKOFF_MAX, BACKOFF_MIN, CALLS_WAITING_MAX, ClassLimits, HANDSHAKE_TIMEOUT,
    LATE_HANDSHAKE_TIMEOUT, UNUSED_INTERVALS,
};
use super::peers::{PeerTable, Refusal};
use super::silence::Silence;
use crate::transport::{Class, TransportError};

/// Links to every peer that was called.
pub(super) struct Links {
    endpoint: Endpoint,
    /// The endpoint's runtime. It also drives the connections, whichever runtime makes the call.
    runtime: Handle,
    configs: HashMap<Class, quinn::ClientConfig>,
    pub(super) peers: PeerTable,
    /// Timeout for the first answer from an address.
    dial_timeout: Duration,
    /// How long a vote connection may receive nothing after a call has timed out.
    silence_timeout: Duration,
    links: Mutex<HashMap<(NodeId, Class), Arc<Link>>>,
}

impl Links {
    /// Call this inside the runtime that the endpoint runs on.
    pub(super) fn new(
        endpoint: Endpoint,
        configs: HashMap<Class, quinn::ClientConfig>,
        peers: PeerTable,
        dial_timeout: Duration,
        silence_timeout: Duration,
    ) -> Self {
        Self {
            endpoint,
            runtime: Handle::current(),
            configs,
            peers,
            dial_timeout,
            silence_timeout,
            links: Mutex::default(),
        }
    }

    /// The link to `node`, if the peer table lists the node.
    pub(super) fn link_to(&self, node: NodeId, class: Class) -> Option<Arc<Link>> {
        let mut links = self.links.lock();
        let is_listed = self.peers.contains_node(node);
        if let Some(link) = links.get(&(node, class)).filter(|_| is_listed) {
            return Some(link.clone());
        }
        // Rare: a node was added or removed.
        links.retain(|(node, _), link| {
            let is_known = self.peers.contains_node(*node);
            link.close_if_barred(&self.peers);
            is_known
        });
        if !is_listed {
            self.peers.request_lookup(node);
            return None;
        }
        let link = Arc::new(Link::new(node, class, self.configs.get(&class)?.clone()));
        links.insert((node, class), link.clone());
        Some(link)
    }

    /// Closes the connections to barred nodes.
    pub(super) fn close_barred(&self) {
        let links = self.links.lock();
        links.values().for_each(|link| link.close_if_barred(&self.peers));
    }

    /// Stops using the matching connections for new calls. Each closes after its last call.
    pub(super) fn retire(&self, predicate: impl Fn(&Connection) -> bool) {
        let links = self.links.lock();
        for link in links.values() {
            link.retire(&predicate);
        }
    }

    /// Closes the connections that have had no calls for a while. Call it at every `UNUSED_CHECK_INTERVAL`.
    pub(super) fn close_unused(&self) {
        let links = self.links.lock();
        links.values().for_each(|link| link.close_if_unused());
    }

    /// Clears the backoff for `node`, which is alive because it has just connected to this node.
    pub(super) fn clear_backoff(&self, node: NodeId) {
        let links = self.links.lock();
        for (_, link) in links.iter().filter(|((peer, _), _)| *peer == node) {
            let mut state = link.state();
            if matches!(*state, State::Down { .. }) {
                *state = State::initial();
            }
        }
    }
}

/// The state of a link. The module documentation has the transitions.
enum State {
    Down {
        failures: u32,
        not_before: Instant,
    },
    Dialing {
        ended: watch::Receiver<()>,
        /// Ends the dial with the connection of a late handshake.
        late_connection: mpsc::Sender<Connection>,
    },
    Up(Connection),
}

impl State {
    fn initial() -> Self {
        Self::Down {
            failures: 0,
            not_before: Instant::now(),
        }
    }
}

/// The result of looking up a link's connection.
enum ConnectionLookup {
    Connection(Connection),
    Dial(watch::Receiver<()>),
    BackingOff,
}

/// The connection of one class to one peer.
pub(super) struct Link {
    node: NodeId,
    class: Class,
    config: quinn::ClientConfig,
    limits: ClassLimits,
    call_permits: Semaphore,
    queue_permits: Semaphore,
    reply_budget: Budget,
    state: Mutex<State>,
    /// The number of checks for unused connections since the last call.
    unused_checks: AtomicU32,
    silence: Mutex<Silence>,
    /// The task of the last late handshake.
    late_handshake: Mutex<Option<AbortHandle>>,
}

impl Link {
    fn new(node: NodeId, class: Class, config: quinn::ClientConfig) -> Self {
        let limits = ClassLimits::of(class);
        Self {
            node,
            class,
            config,
            limits,
            call_permits: Semaphore::new(limits.calls_max),
            queue_permits: Semaphore::new(CALLS_WAITING_MAX),
            reply_budget: Budget::new(limits.bytes_max),
            state: Mutex::new(State::initial()),
            unused_checks: AtomicU32::new(0),
            silence: Mutex::default(),
            late_handshake: Mutex::default(),
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    fn late_handshake(&self) -> MutexGuard<'_, Option<AbortHandle>> {
        self.late_handshake.lock()
    }

    /// Gives up a new connection if its peer was barred, or its key revoked, during the handshake.
    fn recheck_peer(&self, peers: &PeerTable) {
        self.close_if_barred(peers);
        self.retire(|connection| !peers.accepts_key(connection));
    }

    fn close_if_barred(&self, peers: &PeerTable) {
        if peers.is_barred(self.node)
            && let State::Up(connection) = &*self.state()
        {
            close_as_removed(connection);
        }
    }

    /// Stops using a matching connection for new calls. Returns whether there was one.
    fn retire(&self, predicate: impl Fn(&Connection) -> bool) -> bool {
        let mut state = self.state();
        let is_match = matches!(&*state, State::Up(connection) if predicate(connection));
        if is_match {
            *state = State::initial();
        }
        is_match
    }

    fn current_connection(&self) -> Option<Connection> {
        match &*self.state() {
            State::Up(connection) => Some(connection.clone()),
            State::Down { .. } | State::Dialing { .. } => None,
        }
    }

    /// Stops using the connection, because the peer has restarted, and sends a packet on it. If the peer does not know the
    /// connection, its stateless reset ends the calls in flight, which would otherwise wait for the next keep-alive.
    fn retire_after_restart(&self) {
        let Some(connection) = self.current_connection() else {
            return;
        };
        self.discard_connection(&connection);
        if let Some(Ok((mut stream, _))) = connection.open_bi().now_or_never() {
            let _ = stream.reset(Code::GivenUp.number());
        }
    }

    fn close_if_unused(&self) {
        let intervals = match self.class {
            Class::Vote | Class::Log => UNUSED_INTERVALS,
            Class::Bulk => 1,
        };
        if self.call_permits.available_permits() < self.limits.calls_max {
            self.unused_checks.store(0, Ordering::Relaxed);
        } else if self.unused_checks.fetch_add(1, Ordering::Relaxed) >= intervals {
            self.retire(|_| true);
        }
    }

    /// Gives up a connection that has gone silent, and returns whether it did. Call it when a call that began at `began_at` has
    /// timed out.
    fn close_if_silent(&self, began_at: Instant, silence_timeout: Duration) -> bool {
        self.retire(|connection| {
            let received = (connection.stable_id(), connection.stats().udp_rx.datagrams);
            let mut silence = self.silence.lock();
            silence.record_timeout(received, began_at, Instant::now(), silence_timeout)
        })
    }

    /// Performs one call. The request is the concatenation of its parts.
    pub(super) async fn call(
        self: &Arc<Self>,
        links: &Links,
        request: &[Bytes],
        deadline: Instant,
    ) -> Result<Bytes, TransportError> {
        let (is_sent, began_at) = (AtomicBool::new(false), Instant::now());
        self.unused_checks.store(0, Ordering::Relaxed);
        let vote_connection = match self.class {
            Class::Vote => self.current_connection(),
            Class::Log | Class::Bulk => None,
        };
        let outcome = timeout_at(deadline, self.exchange(links, request, deadline, &is_sent)).await;
        let close_reason = vote_connection.and_then(|connection| connection.close_reason());
        if matches!(close_reason, Some(quinn::ConnectionError::Reset))
            && let Some(log_link) = links.link_to(self.node, Class::Log)
        {
            log_link.retire_after_restart();
        }
        if outcome.is_err()
            && self.class == Class::Vote
            && self.close_if_silent(began_at, links.silence_timeout)
            && let Some(log_link) = links.link_to(self.node, Class::Log)
        {
            // After a partition, the old connection would wait for its retransmission timer, which has grown meanwhile.
            log_link.retire(|_| true);
        }
        match outcome {
            Ok(reply) => reply,
            Err(_) if is_sent.load(Ordering::Relaxed) => Err(self.no_reply("the deadline passed")),
            Err(_) => Err(self.unreachable("the deadline passed")),
        }
    }

    async fn exchange(
        self: &Arc<Self>,
        links: &Links,
        request: &[Bytes],
        deadline: Instant,
        is_sent: &AtomicBool,
    ) -> Result<Bytes, TransportError> {
        let bytes = total_len(request);
        if bytes > self.limits.request_bytes_max {
            tracing::warn!(to = %self.node, class = label(self.class), bytes, "request over the limit");
            return Err(self.unreachable("the request is over the limit"));
        }
        let _permit = self.acquire_permit().await?;
        let (connection, mut reply) = self.send(links, request, deadline, is_sent).await?;
        match read_reply(&mut reply, self.limits.reply_bytes_max, &self.reply_budget).await {
            Ok(reply) => Ok(reply),
            Err(FrameError::Stream(ReadError::Reset(code))) if Code::is_refusal(code) => {
                Err(self.unreachable(&format!("refused with code {code}")))
            }
            Err(FrameError::Stream(ReadError::ConnectionLost(cause))) => {
                self.discard_connection(&connection);
                Err(self.no_reply(&cause.to_string()))
            }
            Err(e) => Err(self.no_reply(&e.to_string())),
        }
    }

    /// Acquires a permit for a call in flight. A burst waits, which applies backpressure. If the queue is full, the call fails.
    async fn acquire_permit(&self) -> Result<SemaphorePermit<'_>, TransportError> {
        if let Ok(permit) = self.call_permits.try_acquire() {
            return Ok(permit);
        }
        let _waiting = self
            .queue_permits
            .try_acquire()
            .map_err(|_| self.unreachable("too many calls are queued"))?;
        self.call_permits
            .acquire()
            .await
            .map_err(|_| self.unreachable("closed"))
    }

    /// Passes the whole request to QUIC and sets `is_sent` in the same step. Replaces a connection that turns out to be dead
    /// before the request is written.
    async fn send(
        self: &Arc<Self>,
        links: &Links,
        request: &[Bytes],
        deadline: Instant,
        is_sent: &AtomicBool,
    ) -> Result<(Connection, RecvStream), TransportError> {
        for _ in 0..ATTEMPTS_PER_CALL_MAX {
            let Some(connection) = self.connection(links).await else {
                return Err(self.unreachable("no connection"));
            };
            let Ok((stream, reply)) = connection.open_bi().await else {
                self.discard_connection(&connection);
                continue;
            };
            let mut outgoing = Outgoing {
                stream,
                is_complete: false,
            };
            let time_left = deadline.saturating_duration_since(Instant::now());
            let mut frame = [&[request_head(time_left, total_len(request))], request].concat();
            match outgoing.stream.write_all_chunks(&mut frame).await {
                Ok(()) => {
                    is_sent.store(true, Ordering::Relaxed);
                    outgoing.finish();
                    return Ok((connection, reply));
                }
                Err(WriteError::ConnectionLost(_)) => self.discard_connection(&connection),
                Err(e) => return Err(self.unreachable(&e.to_string())),
            }
        }
        Err(self.unreachable("every connection was lost"))
    }

    /// Returns the connection, dialing if necessary.
    async fn connection(self: &Arc<Self>, links: &Links) -> Option<Connection> {
        let mut dial_ended = match self.lookup_or_dial(links) {
            ConnectionLookup::Connection(connection) => return Some(connection),
            ConnectionLookup::BackingOff => return None,
            ConnectionLookup::Dial(dial_ended) => dial_ended,
        };
        // The dial task sends nothing. It drops its sender once the state is set.
        let _ = dial_ended.changed().await;
        self.current_connection()
    }

    fn lookup_or_dial(self: &Arc<Self>, links: &Links) -> ConnectionLookup {
        let addresses = links.peers.addresses(self.node);
        let mut state = self.state();
        let failures = match &*state {
            State::Up(connection) if is_usable(connection, &addresses) => {
                return ConnectionLookup::Connection(connection.clone());
            }
            State::Up(_) => 0,
            State::Dialing { ended, .. } => return ConnectionLookup::Dial(ended.clone()),
            State::Down { not_before, .. } if Instant::now() < *not_before => return ConnectionLookup::BackingOff,
            State::Down { failures, .. } => *failures,
        };
        let (dial_guard, dial_ended) = watch::channel(());
        let (late_connection, mut late_connections) = mpsc::channel(1);
        // A connection that is replaced here stays open until its calls in flight end.
        *state = State::Dialing {
            ended: dial_ended.clone(),
            late_connection,
        };
        drop(state);
        let (link, peers) = (self.clone(), links.peers.clone());
        let (endpoint, dial_timeout) = (links.endpoint.clone(), links.dial_timeout);
        links.runtime.spawn(async move {
            tokio::select! {
                biased;
                Some(connection) = late_connections.recv() => *link.state() = State::Up(connection),
                () = link.dial(&endpoint, &peers, &addresses, dial_timeout, failures) => {}
            }
            link.recheck_peer(&peers);
            drop(dial_guard);
        });
        ConnectionLookup::Dial(dial_ended)
    }

    /// Tries each address, and sets the resulting state. An address that answers within `dial_timeout` gets more time: when many
    /// nodes start together, handshakes that are given up and repeated would keep all of them from finishing. Cancel safe.
    async fn dial(
        self: &Arc<Self>,
        endpoint: &Endpoint,
        peers: &PeerTable,
        addresses: &[SocketAddr],
        dial_timeout: Duration,
        failures: u32,
    ) {
        let key_changes_at_start = *peers.own_key_changes.borrow();
        for address in addresses {
            let connect = self.connect(endpoint, peers, *address, dial_timeout);
            let error = match timeout(dial_timeout + HANDSHAKE_TIMEOUT, connect).await {
                Ok(Ok(connection)) => {
                    tracing::debug!(to = %self.node, class = label(self.class), %address, "connected");
                    if let Some(task) = self.late_handshake().take() {
                        task.abort();
                    }
                    *self.state() = State::Up(connection);
                    return;
                }
                // Ignore a refusal if this node's key has changed since the dial began.
                Ok(Err(DialError::Refused(refusal)))
                    if !peers.is_barred(self.node) && key_changes_at_start == *peers.own_key_changes.borrow() =>
                {
                    peers.barred_by.send_replace(Some((self.node, refusal)));
                    break;
                }
                Ok(Err(e)) => e.to_string(),
                Err(_) => "the handshake took too long".to_owned(),
            };
            peers.request_lookup(self.node);
            // Warn only once per outage of a peer.
            if failures == 0 {
                tracing::warn!(to = %self.node, class = label(self.class), %address, error, "cannot connect");
            } else {
                tracing::debug!(to = %self.node, class = label(self.class), %address, error, "cannot connect");
            }
        }
        *self.state() = State::Down {
            failures: failures.saturating_add(1),
            not_before: Instant::now() + backoff(failures, rand::random_range(0.5..=1.0)),
        };
    }

    /// Connects to one address.
    async fn connect(
        self: &Arc<Self>,
        endpoint: &Endpoint,
        peers: &PeerTable,
        address: SocketAddr,
        answer_timeout: Duration,
    ) -> Result<Connection, DialError> {
        let mut connecting = endpoint.connect_with(self.config.clone(), address, &server_name(self.node))?;
        // If the handshake has failed, awaiting the connection returns the error.
        if timeout(answer_timeout, connecting.handshake_data()).await.is_err() {
            self.spawn_late_handshake(connecting, peers);
            return Err(DialError::NoAnswer);
        }
        self.finish_handshake(connecting, peers).await
    }

    /// Keeps an unanswered handshake open, unless an earlier one still is. Its errors are ignored: the next dial reports them.
    fn spawn_late_handshake(self: &Arc<Self>, connecting: Connecting, peers: &PeerTable) {
        let mut running = self.late_handshake();
        if running.as_ref().is_some_and(|task| !task.is_finished()) {
            return;
        }
        let (link, peers) = (self.clone(), peers.clone());
        let task = tokio::spawn(async move {
            let handshake = link.finish_handshake(connecting, &peers);
            if let Ok(Ok(connection)) = timeout(LATE_HANDSHAKE_TIMEOUT, handshake).await
                && is_usable(&connection, &peers.addresses(link.node))
            {
                link.use_late_connection(connection);
                link.recheck_peer(&peers);
            }
        });
        *running = Some(task.abort_handle());
    }

    fn use_late_connection(&self, connection: Connection) {
        tracing::debug!(to = %self.node, class = label(self.class), "connected late");
        let mut state = self.state();
        match &*state {
            State::Down { .. } => *state = State::Up(connection),
            State::Dialing { late_connection, .. } => {
                // If the dial is just ending, this connection is closed and the dial's result stands.
                let _ = late_connection.try_send(connection);
            }
            State::Up(_) => {}
        }
    }

    /// Waits for the handshake and for the greeting, which confirms that the peer has verified this node too. In TLS 1.3 a client
    /// finishes before its certificate is checked.
    async fn finish_handshake(&self, connecting: Connecting, peers: &PeerTable) -> Result<Connection, DialError> {
        let connection = connecting.await?;
        if peer_of(connection.peer_identity()) != Some(self.node) {
            connection.close(Code::NotServed.number(), b"another node");
            return Err(DialError::OtherNode);
        }
        if !peers.accepts_key(&connection) {
            close_for_former_key(&connection);
            return Err(DialError::FormerKey);
        }
        let mut version = [0];
        let mut greeting = connection.accept_uni().await.map_err(|error| match error {
            quinn::ConnectionError::ApplicationClosed(close) if close.error_code == Code::Removed.number() => {
                DialError::Refused(Refusal::Removed)
            }
            quinn::ConnectionError::ApplicationClosed(close) if close.error_code == Code::FormerKey.number() => {
                DialError::Refused(Refusal::FormerKey)
            }
            other => other.into(),
        })?;
        greeting.read_exact(&mut version).await?;
        if version != [VERSION] {
            connection.close(Code::Version.number(), b"frame version");
            return Err(DialError::Version(version[0]));
        }
        Ok(connection)
    }

    /// Discards `connection` unless it was already replaced. There is no backoff, because the peer was reachable just now.
    fn discard_connection(&self, connection: &Connection) {
        let mut state = self.state();
        if matches!(&*state, State::Up(current) if current.stable_id() == connection.stable_id()) {
            *state = State::initial();
        }
    }

    fn unreachable(&self, reason: &str) -> TransportError {
        tracing::debug!(to = %self.node, class = label(self.class), reason, "request not sent");
        TransportError::Unreachable(self.node)
    }

    fn no_reply(&self, reason: &str) -> TransportError {
        TransportError::NoReply(self.node, reason.to_owned())
    }
}

/// A request being written. Dropping it before it is complete resets the stream, so that no part stays in QUIC's buffers.
struct Outgoing {
    stream: SendStream,
    is_complete: bool,
}

impl Outgoing {
    fn finish(&mut self) {
        self.is_complete = true;
        // Fails only on a stream that was reset. Reading the reply reports that.
        let _ = self.stream.finish();
    }
}

impl Drop for Outgoing {
    fn drop(&mut self) {
        if !self.is_complete {
            let _ = self.stream.reset(Code::GivenUp.number());
        }
    }
}

/// Why dialing an address failed.
#[derive(Debug, thiserror::Error)]
enum DialError {
    #[error(transparent)]
    Connect(#[from] quinn::ConnectError),
    #[error(transparent)]
    Connection(#[from] quinn::ConnectionError),
    #[error("no answer")]
    NoAnswer,
    #[error("no greeting: {0}")]
    Greeting(#[from] quinn::ReadExactError),
    #[error("the certificate belongs to another node")]
    OtherNode,
    #[error("the peer's key is no longer accepted")]
    FormerKey,
    #[error("the peer refuses this node: {0:?}")]
    Refused(Refusal),
    #[error("unknown frame version {0}")]
    Version(u8),
}

/// Closes a connection with a barred node, and sends the reason.
pub(super) fn close_as_removed(connection: &Connection) {
    connection.close(Code::Removed.number(), b"removed from the cluster");
}

/// Closes a connection with a peer whose key is no longer accepted, and sends the reason.
pub(super) fn close_for_former_key(connection: &Connection) {
    connection.close(Code::FormerKey.number(), b"the key no longer counts");
}

fn is_usable(connection: &Connection, addresses: &[SocketAddr]) -> bool {
    let remote = connection.remote_address();
    let is_remote = |address: &SocketAddr| address.port() == remote.port() && canonical(address) == canonical(&remote);
    connection.close_reason().is_none() && addresses.iter().any(is_remote)
}

/// A dual-stack socket reports IPv4 addresses as IPv6-mapped ones.
fn canonical(address: &SocketAddr) -> std::net::IpAddr {
    address.ip().to_canonical()
}

/// The backoff after `failures` earlier failures and one more, scaled by the jitter factor `jitter`.
fn backoff(failures: u32, jitter: f64) -> Duration {
    let uncapped = BACKOFF_MIN.saturating_mul(2_u32.saturating_pow(failures));
    uncapped.min(BACKOFF_MAX).mul_f64(jitter)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backoff_doubles_up_to_its_cap_and_never_overflows() {
        assert_eq!(backoff(0, 1.0), BACKOFF_MIN);
        assert_eq!(backoff(1, 1.0), BACKOFF_MIN * 2);
        assert_eq!(backoff(1, 0.5), BACKOFF_MIN);
        assert_eq!(backoff(31, 1.0), BACKOFF_MAX);
        assert_eq!(backoff(u32::MAX, 1.0), BACKOFF_MAX);
    }
}
