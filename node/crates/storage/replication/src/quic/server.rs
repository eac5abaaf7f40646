//! The server side: accepts nodes, reads their requests and calls the handler.
//!
//! Invariants
//! - `from` comes from the connection's verified certificate.
//! - A failure before the handler is called is reported with a code that means "not handled". A later failure never gets such a
//!   code.
//! - Each peer has its own share of connections, requests and bytes, and cannot use another peer's.
//! - Unauthenticated clients cannot exhaust the handshakes that peers need, even with spoofed addresses.
//! - A request over a limit is refused immediately and not queued. The caller knows its deadline and can retry, and unread
//!   requests would fill the window that requests to healthy shelves need.

use std::collections::{HashMap, VecDeque};
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use mail_model::NodeId;
use parking_lot::Mutex;
use quinn::crypto::rustls::HandshakeData;
use quinn::{Connection, ConnectionError, Endpoint, Incoming, RecvStream, SendStream, VarInt};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, SemaphorePermit, watch};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout, timeout_at};

use super::frame::{Budget, Code, FrameError, VERSION, class_of, label, read_bytes, read_request_head, reply_head};
use super::identity::peer_of;
use super::limits::{
    CONNECTIONS_MAX, CONNECTIONS_PER_PEER_AND_CLASS, ClassLimits, FORMER_KEY_GRACE, HANDLER_TIMEOUT, HANDSHAKES_MAX,
    HANDSHAKES_RESERVED, INITIAL_STREAMS_MAX, REQUEST_HEAD_TIMEOUT, SERVER_CONCURRENCY_FACTOR, UNUSED_CHECK_INTERVAL,
};
use super::link::{Links, close_as_removed, close_for_former_key};
use crate::transport::{Class, Handler};

/// State shared by all inbound connections.
pub(super) struct Server {
    handler: Arc<dyn Handler>,
    links: Arc<Links>,
    limiters: Mutex<HashMap<(NodeId, Class), Weak<PeerLimiter>>>,
    connection_permits: Arc<Semaphore>,
    handshake_permits: Arc<Semaphore>,
    /// Handshake permits reserved for known peers.
    reserved_handshake_permits: Arc<Semaphore>,
    /// Each node's last source address. A multihomed machine may not use its listed address.
    source_addresses: Mutex<HashMap<NodeId, IpAddr>>,
    refused_count: Arc<AtomicU64>,
    closing: watch::Receiver<bool>,
    active_requests: watch::Sender<usize>,
    handshake_timeout: Duration,
}

impl Server {
    /// `closing` becomes true when the server must stop accepting requests. `active_requests` counts the requests in progress.
    pub(super) fn new(
        handler: Arc<dyn Handler>,
        links: Arc<Links>,
        refusal_counter: Arc<AtomicU64>,
        closing: watch::Receiver<bool>,
        active_requests: watch::Sender<usize>,
        handshake_timeout: Duration,
    ) -> Self {
        Self {
            handler,
            links,
            limiters: Mutex::default(),
            connection_permits: Arc::new(Semaphore::new(CONNECTIONS_MAX)),
            handshake_permits: Arc::new(Semaphore::new(HANDSHAKES_MAX)),
            reserved_handshake_permits: Arc::new(Semaphore::new(HANDSHAKES_RESERVED)),
            source_addresses: Mutex::default(),
            refused_count: refusal_counter,
            closing,
            active_requests,
            handshake_timeout,
        }
    }

    /// Accepts connections until the endpoint is closed.
    pub(super) async fn run(self: Arc<Self>, endpoint: Endpoint) {
        let mut barred = self.links.peers.barred.subscribe();
        let mut keys = self.links.peers.key_check.subscribe();
        let mut own_key = self.links.peers.own_key_changes.subscribe();
        let mut unused_checks = interval(UNUSED_CHECK_INTERVAL);
        unused_checks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                incoming = endpoint.accept() => match incoming {
                    Some(incoming) => self.accept_connection(incoming),
                    None => return,
                },
                Ok(()) = barred.changed() => self.close_barred(),
                Ok(()) = keys.changed() => self.close_former_keys(),
                Ok(()) = own_key.changed() => self.links.retire(|_| true),
                _ = unused_checks.tick() => self.links.close_unused(),
            }
        }
    }

    /// Closes the connections from and to barred nodes.
    fn close_barred(&self) {
        self.links.close_barred();
        let is_barred = |node: &NodeId| self.links.peers.is_barred(*node);
        self.source_addresses.lock().retain(|node, _| !is_barred(node));
        let limiters = self.limiters.lock();
        let barred = limiters.iter().filter(|((node, _), _)| is_barred(node));
        for limiter in barred.filter_map(|(_, limiter)| limiter.upgrade()) {
            let connections = limiter.connections.lock();
            connections.iter().for_each(close_as_removed);
        }
    }

    /// Closes the connections from and to peers whose keys are no longer accepted.
    fn close_former_keys(&self) {
        let is_former = |connection: &Connection| !self.links.peers.accepts_key(connection);
        self.links.retire(is_former);
        let mut former_key_connections = Vec::new();
        let limiters = self.limiters.lock();
        for limiter in limiters.values().filter_map(Weak::upgrade) {
            let connections = limiter.connections.lock();
            former_key_connections.extend(connections.iter().filter(|connection| is_former(connection)).cloned());
        }
        tokio::spawn(async move {
            sleep(FORMER_KEY_GRACE).await;
            former_key_connections.iter().for_each(close_for_former_key);
        });
    }

    fn accept_connection(self: &Arc<Self>, incoming: Incoming) {
        let is_busy = self.handshake_permits.available_permits() <= HANDSHAKES_MAX / 2;
        if is_busy && incoming.may_retry() {
            // A QUIC retry costs nothing here, and a sender with a spoofed address never receives it.
            let _ = incoming.retry();
            return;
        }
        let from = incoming.remote_address();
        let is_peer = incoming.remote_address_validated() && self.is_peer(from.ip());
        let handshakes = if is_peer {
            &self.reserved_handshake_permits
        } else {
            &self.handshake_permits
        };
        let connection = self.connection_permits.clone().try_acquire_owned();
        let (Ok(connection), Ok(handshake)) = (connection, handshakes.clone().try_acquire_owned()) else {
            self.refuse(from, "too many connections or handshakes");
            incoming.refuse();
            return;
        };
        let server = self.clone();
        tokio::spawn(async move {
            match timeout(server.handshake_timeout, incoming).await {
                Ok(Ok(accepted)) => {
                    drop(handshake);
                    server.serve(accepted).await;
                }
                Ok(Err(e)) => server.refuse(from, &e.to_string()),
                Err(_) => server.refuse(from, "the handshake took too long"),
            }
            drop(connection);
        });
    }

    fn is_peer(&self, address: IpAddr) -> bool {
        let sources = self.source_addresses.lock();
        sources.values().any(|source| *source == address) || self.links.peers.contains_address(address)
    }

    fn record_source(&self, node: NodeId, address: IpAddr) {
        let mut sources = self.source_addresses.lock();
        sources.insert(node, address);
    }

    fn refuse(&self, from: SocketAddr, reason: &str) {
        metrics::counter!("holdfast_transport_refused_handshakes_total").increment(1);
        let count = self.refused_count.fetch_add(1, Ordering::Relaxed) + 1;
        // Warn at powers of two, so that a flood cannot fill the log.
        if count.is_power_of_two() {
            tracing::warn!(%from, reason, count, "refused a connection between nodes");
        } else {
            tracing::debug!(%from, reason, count, "refused a connection between nodes");
        }
    }

    /// Serves one connection until it ends.
    async fn serve(self: &Arc<Self>, connection: Connection) {
        let Some((from, class)) = peer_of(connection.peer_identity()).zip(class(&connection)) else {
            self.refuse(connection.remote_address(), "the certificate names no node");
            connection.close(Code::NotServed.number(), b"the certificate names no node");
            return;
        };
        let limiter = self.limiter(from, class);
        limiter.register(&connection);
        // Check after registering the connection, so that `close_barred` finds it if the node is barred later.
        if self.links.peers.is_barred(from) {
            self.refuse(connection.remote_address(), "the cluster has removed this node");
            close_as_removed(&connection);
            return limiter.unregister(&connection);
        }
        if !self.links.peers.accepts_key(&connection) {
            self.refuse(connection.remote_address(), "the peer's key is no longer accepted");
            close_for_former_key(&connection);
            return limiter.unregister(&connection);
        }
        self.record_source(from, connection.remote_address().ip());
        self.links.peers.learn_address(from, connection.remote_address());
        tracing::debug!(%from, class = label(class), at = %connection.remote_address(), "peer connected");
        if greet(&connection, class).await.is_ok() {
            self.links.clear_backoff(from);
            self.accept_requests(&connection, &limiter, from, class).await;
        }
        limiter.unregister(&connection);
    }

    async fn accept_requests(
        self: &Arc<Self>,
        connection: &Connection,
        limiter: &Arc<PeerLimiter>,
        from: NodeId,
        class: Class,
    ) {
        let mut closing = self.closing.clone();
        let closed = async move {
            let _ = closing.wait_for(|closing| *closing).await;
        };
        tokio::pin!(closed);
        for number in 1_u64.. {
            let stream = tokio::select! {
                stream = connection.accept_bi() => stream,
                () = &mut closed => return,
            };
            let Ok((send, recv)) = stream else { return };
            if number == u64::from(INITIAL_STREAMS_MAX / 2) {
                raise_stream_limit(connection, class);
            }
            let server = self.clone();
            let limiter = limiter.clone();
            let guard = RequestGuard::begin(self.active_requests.clone());
            // The number of tasks is bounded by the streams that the peer may open.
            tokio::spawn(async move {
                let _guard = guard;
                server.handle_request(&limiter, from, class, send, recv).await;
            });
        }
    }

    /// Answers one request, or resets its stream with a code.
    async fn handle_request(
        &self,
        limiter: &PeerLimiter,
        from: NodeId,
        class: Class,
        send: SendStream,
        mut recv: RecvStream,
    ) {
        let limits = ClassLimits::of(class);
        let mut answer = ReplyStream {
            send,
            is_finished: false,
        };
        let admitted = match limiter.admit(&mut recv, limits).await {
            Ok(admitted) => admitted,
            Err(code) => {
                tracing::debug!(%from, class = label(class), ?code, "request refused");
                metrics::counter!("holdfast_transport_refused_requests_total", "class" => label(class)).increment(1);
                let _ = recv.stop(code.number());
                answer.reset_stream(code);
                return;
            }
        };
        let handler_future = self.handler.handle(from, admitted.request);
        let Ok(reply) = timeout_at(admitted.deadline, handler_future).await else {
            answer.reset_stream(Code::TimedOut);
            return;
        };
        if reply.len() > limits.reply_bytes_max {
            tracing::warn!(to = %from, class = label(class), bytes = reply.len(), "reply over the limit");
            answer.reset_stream(Code::ReplyTooLarge);
            return;
        }
        let deadline = admitted.deadline;
        if timeout_at(deadline, answer.write(reply)).await.is_err() {
            answer.reset_stream(Code::TimedOut);
            return;
        }
        drop(admitted.permits);
        // The request stays in progress until the peer has the reply, because closing the connection earlier would discard it.
        let _ = timeout_at(deadline, answer.send.stopped()).await;
    }

    fn limiter(&self, from: NodeId, class: Class) -> Arc<PeerLimiter> {
        let mut limiters = self.limiters.lock();
        if let Some(limiter) = limiters.get(&(from, class)).and_then(Weak::upgrade) {
            return limiter;
        }
        limiters.retain(|_, limiter| limiter.strong_count() > 0);
        let limiter = Arc::new(PeerLimiter::new(ClassLimits::of(class)));
        limiters.insert((from, class), Arc::downgrade(&limiter));
        limiter
    }
}

fn class(connection: &Connection) -> Option<Class> {
    let handshake = connection.handshake_data()?.downcast::<HandshakeData>().ok()?;
    class_of(&handshake.protocol?)
}

/// Lets the peer open as many streams as its class allows. quinn allocates an entry for each of them at once, so this is done only
/// for a connection that is really used.
fn raise_stream_limit(connection: &Connection, class: Class) {
    let streams = ClassLimits::of(class).calls_max * SERVER_CONCURRENCY_FACTOR;
    connection.set_max_concurrent_bi_streams(VarInt::from_u32(u32::try_from(streams).unwrap_or(u32::MAX)));
}

/// Raises the connection's windows for its class, and sends the greeting.
async fn greet(connection: &Connection, class: Class) -> Result<(), ConnectionError> {
    let limits = ClassLimits::of(class);
    connection.set_receive_window(VarInt::from_u32(limits.receive_window_bytes));
    connection.set_send_window(u64::from(limits.send_window_bytes));
    let mut greeting = connection.open_uni().await?;
    // A write failure surfaces later, when requests are accepted.
    if greeting.write_all(&[VERSION]).await.is_ok() {
        let _ = greeting.finish();
    }
    Ok(())
}

/// The resource limits of one peer and class, across all its connections.
struct PeerLimiter {
    request_permits: Semaphore,
    byte_budget: Budget,
    /// Oldest first.
    connections: Mutex<VecDeque<Connection>>,
}

/// A request that may be handled.
struct AdmittedRequest<'g> {
    request: Bytes,
    deadline: Instant,
    /// The request permit and bytes held from the peer's share until this is dropped.
    permits: (SemaphorePermit<'g>, OwnedSemaphorePermit),
}

impl PeerLimiter {
    fn new(limits: ClassLimits) -> Self {
        Self {
            request_permits: Semaphore::new(limits.calls_max * SERVER_CONCURRENCY_FACTOR),
            byte_budget: Budget::new(limits.bytes_max),
            connections: Mutex::default(),
        }
    }

    /// Registers a connection. Closes the peer's oldest connection if there are too many.
    fn register(&self, connection: &Connection) {
        let mut connections = self.connections.lock();
        connections.push_back(connection.clone());
        while connections.len() > CONNECTIONS_PER_PEER_AND_CLASS {
            if let Some(oldest) = connections.pop_front() {
                oldest.close(Code::Replaced.number(), b"newer connections");
            }
        }
    }

    fn unregister(&self, connection: &Connection) {
        let mut connections = self.connections.lock();
        connections.retain(|other| other.stable_id() != connection.stable_id());
    }

    /// Reads a request if the peer's limits allow it.
    async fn admit(&self, stream: &mut RecvStream, limits: ClassLimits) -> Result<AdmittedRequest<'_>, Code> {
        let permit = self.request_permits.try_acquire().map_err(|_| Code::Busy)?;
        let head = timeout(
            REQUEST_HEAD_TIMEOUT,
            read_request_head(stream, limits.request_bytes_max),
        );
        let head = head.await.map_err(|_| Code::Incomplete)?.map_err(reset_code)?;
        let deadline = Instant::now() + head.timeout.min(HANDLER_TIMEOUT);
        let read = timeout_at(deadline, read_bytes(stream, head.len, &self.byte_budget));
        let (request, bytes) = read.await.map_err(|_| Code::Incomplete)?.map_err(reset_code)?;
        Ok(AdmittedRequest {
            request,
            deadline,
            permits: (permit, bytes),
        })
    }
}

fn reset_code(error: FrameError) -> Code {
    match error {
        FrameError::Stream(_) | FrameError::Short => Code::Incomplete,
        FrameError::Version(_) => Code::Version,
        FrameError::TooLarge { .. } => Code::TooLarge,
        FrameError::Busy => Code::Busy,
    }
}

/// The reply stream. If it is dropped before the reply is written, for example after a handler panic, it notifies the caller.
struct ReplyStream {
    send: SendStream,
    is_finished: bool,
}

impl ReplyStream {
    /// Ignores write errors, which mean that the caller is gone or has given up.
    async fn write(&mut self, reply: Bytes) {
        let mut frame = [reply_head(reply.len()), reply];
        let _ = self.send.write_all_chunks(&mut frame).await;
        self.is_finished = true;
        let _ = self.send.finish();
    }

    fn reset_stream(&mut self, code: Code) {
        self.is_finished = true;
        let _ = self.send.reset(code.number());
    }
}

impl Drop for ReplyStream {
    fn drop(&mut self) {
        if !self.is_finished {
            self.reset_stream(Code::Failed);
        }
    }
}

/// A guard that counts one request as in progress.
struct RequestGuard {
    count: watch::Sender<usize>,
}

impl RequestGuard {
    fn begin(count: watch::Sender<usize>) -> Self {
        count.send_modify(|count| *count += 1);
        Self { count }
    }
}

impl Drop for RequestGuard {
    fn drop(&mut self) {
        self.count.send_modify(|count| *count = count.saturating_sub(1));
    }
}
