//! The transport between nodes: QUIC with mutual TLS under the cluster's own CA (DESIGN D13, D22). The only module that
//! knows quinn.
//!
//! # Three connections to a peer, one for each class
//! Streams of one QUIC connection share its congestion window, flow control window and loss recovery. Priorities order only
//! unsent data. A vote sent while 8 MiB of a snapshot are in flight would wait for the congestion window, and a slow bulk reader
//! would close the flow control window for the vote too. With one connection per class, the classes share only the socket, whose
//! queue is a few milliseconds long.
//!
//! Each class is a separate ALPN protocol (`holdfast-vote/2`, …), so a connection's class, windows and limits are fixed before
//! the first stream. Each node dials for its own calls and the other direction has separate connections, so simultaneous dials
//! need no tie-break.
//!
//! # Time
//! A call ends at its deadline whatever the network does. The layer above detects dead nodes with liveness frames.
//! The transport drops a connection to a silent peer after about two seconds, so that a later call dials again. A restarted node
//! answers packets of old connections with stateless resets, so its peers redial within a round trip.
//!
//! Callers close connections that they no longer use. Calls of the log and bulk classes may take long, so their callers send
//! keep-alives until then. Calls of the vote class are short, and their connections have no keep-alives (`silence.rs`).
//!
//! Invariants
//! - The peer is the node it claims to be: a call reaches only the holder of a certificate for the id that was called,
//!   and `from` is read from the caller's verified certificate. Every handshake verifies both certificates; no TLS session is resumed.
//! - Both ends ask the [`PeerTable`] whether the other's key is accepted: after each handshake, and whenever keys change.
//! - `Unreachable` means that no handler saw the request, and no handler ever will.
//! - No class waits for a less urgent class, whether for a slot, a window or a lock.
//! - Every queue has a bound, in [`limits`].
//!
//! Must not know: what requests mean.

mod frame;
mod identity;
pub mod limits;
mod link;
mod peers;
mod server;
mod settings;
mod silence;

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use mail_model::NodeId;
use quinn::{Endpoint, TokioRuntime};
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

use self::frame::{CLASSES, Code, label, total_len};
use self::limits::{CLOSE_NOTIFY_TIMEOUT, DIAL_TIMEOUT, HANDLER_TIMEOUT, HANDSHAKE_TIMEOUT, IDLE_TIMEOUT};
use self::link::Links;
use self::server::Server;
use crate::api::BoxFuture;
use crate::transport::{Class, Handler, Transport, TransportError};

pub use self::identity::server_name;
pub use self::peers::{PeerTable, Refusal};

/// The configuration of a transport.
pub struct QuicConfig {
    /// This node.
    pub node: NodeId,
    /// The address for listening and for outgoing calls. Port 0 picks a free port.
    pub bind: SocketAddr,
    /// The addresses of the other nodes. Update it through a clone.
    pub peers: PeerTable,
    /// TLS 1.3 with this node's certificate for [`server_name`] of `node`. It must require a client certificate from the
    /// cluster's CA. The transport sets ALPN, tickets and early data.
    pub server: rustls::ServerConfig,
    /// TLS 1.3 with the cluster's CA as the only root, and this node's certificate for client authentication. The transport sets
    /// ALPN, resumption and early data.
    pub client: rustls::ClientConfig,
    /// A secret that survives restarts, derived from the node's private key. A restarted node uses it for stateless resets of its
    /// old connections.
    pub reset_key: [u8; 32],
    /// The timeouts.
    pub timeouts: QuicTimeouts,
}

/// The timeouts of a transport. The defaults are the production values.
#[derive(Clone, Copy, Debug)]
pub struct QuicTimeouts {
    /// See [`limits::DIAL_TIMEOUT`].
    pub dial: Duration,
    /// See [`limits::HANDSHAKE_TIMEOUT`].
    pub handshake: Duration,
    /// See [`limits::IDLE_TIMEOUT`].
    pub idle: Duration,
}

impl Default for QuicTimeouts {
    fn default() -> Self {
        Self {
            dial: DIAL_TIMEOUT,
            handshake: HANDSHAKE_TIMEOUT,
            idle: IDLE_TIMEOUT,
        }
    }
}

/// Why a transport could not be set up.
#[derive(Debug, thiserror::Error)]
pub enum QuicError {
    /// The socket could not be bound.
    #[error("failed to open the node port {bind}: {error}")]
    Bind {
        /// The requested address.
        bind: SocketAddr,
        /// The operating system's error.
        error: io::Error,
    },
    /// The TLS configuration does not support QUIC.
    #[error("failed to set up TLS between nodes: {0}")]
    Tls(String),
    /// There is no tokio runtime to run on.
    #[error("failed to set up the transport between nodes: not inside a tokio runtime")]
    NoRuntime,
}

/// Calls other nodes over QUIC, and hands their requests to a handler. Dropping it ends every connection at once.
pub struct QuicTransport {
    node: NodeId,
    endpoint: Endpoint,
    address: SocketAddr,
    links: Arc<Links>,
    refused_count: Arc<AtomicU64>,
    closing: watch::Sender<bool>,
    active_requests: watch::Receiver<usize>,
    /// For each class, the counters of answered calls and of their bytes. They are looked up once, at the first reply.
    reply_counters: [OnceLock<(metrics::Counter, metrics::Counter)>; CLASSES.len()],
}

impl QuicTransport {
    /// Opens the socket and starts serving. The handler is dropped when the transport is closed or dropped.
    ///
    /// # Errors
    /// The address cannot be bound, the TLS configurations do not allow TLS 1.3 with AES-128-GCM, or the caller is not
    /// inside a tokio runtime.
    pub fn bind(config: QuicConfig, handler: Arc<dyn Handler>) -> Result<Self, QuicError> {
        let bind = config.bind;
        let bind_error = |error| QuicError::Bind { bind, error };
        let runtime = tokio::runtime::Handle::try_current().map_err(|_| QuicError::NoRuntime)?;
        let mut clients = HashMap::new();
        for class in CLASSES {
            clients.insert(
                class,
                settings::client(config.client.clone(), class, config.timeouts.idle)?,
            );
        }
        let server = settings::server(config.server, config.timeouts.idle)?;
        let socket = settings::socket(bind).map_err(bind_error)?;
        let endpoint_config = settings::endpoint(&config.reset_key);
        let endpoint =
            Endpoint::new(endpoint_config, Some(server), socket, Arc::new(TokioRuntime)).map_err(bind_error)?;
        let address = endpoint.local_addr().map_err(bind_error)?;

        let links = Arc::new(Links::new(
            endpoint.clone(),
            clients,
            config.peers,
            config.timeouts.dial,
            config.timeouts.idle / 2,
        ));
        let refusal_counter = Arc::new(AtomicU64::new(0));
        let (closing, is_closing) = watch::channel(false);
        let (count, active_requests) = watch::channel(0);
        let server = Server::new(
            handler,
            links.clone(),
            refusal_counter.clone(),
            is_closing,
            count,
            config.timeouts.handshake,
        );
        runtime.spawn(Arc::new(server).run(endpoint.clone()));
        Ok(Self {
            node: config.node,
            endpoint,
            address,
            links,
            refused_count: refusal_counter,
            closing,
            active_requests,
            reply_counters: Default::default(),
        })
    }

    /// This node.
    #[must_use]
    pub fn node(&self) -> NodeId {
        self.node
    }

    /// The address on which the transport listens.
    #[must_use]
    pub fn local_addr(&self) -> SocketAddr {
        self.address
    }

    /// The number of connections refused since the start: foreign, expired or nameless certificates, other protocols, and
    /// handshake timeouts.
    #[must_use]
    pub fn refused_handshakes(&self) -> u64 {
        self.refused_count.load(Ordering::Relaxed)
    }

    /// Shuts down gracefully: stops accepting requests and making calls, waits up to `grace_period` for running requests, and
    /// notifies the peers. Later calls return `Unreachable`.
    pub async fn close(&self, grace_period: Duration) {
        self.closing.send_replace(true);
        self.endpoint.set_server_config(None);
        let mut active_requests = self.active_requests.clone();
        // After the timeout, peers see the connection close and report `NoReply`.
        let _ = timeout(grace_period, active_requests.wait_for(|count| *count == 0)).await;
        self.endpoint.close(Code::Closing.number(), b"closing");
        let _ = timeout(CLOSE_NOTIFY_TIMEOUT, self.endpoint.wait_idle()).await;
    }

    async fn call_once(
        &self,
        to: NodeId,
        class: Class,
        parts: &[Bytes],
        deadline: Instant,
    ) -> Result<Bytes, TransportError> {
        if *self.closing.borrow() {
            return Err(TransportError::Unreachable(to));
        }
        let link = self.links.link_to(to, class).ok_or(TransportError::Unreachable(to))?;
        link.call(&self.links, parts, deadline).await
    }

    fn record_call_metrics(&self, class: Class, sent_bytes: usize, reply: &Result<Bytes, TransportError>) {
        let calls = |outcome: &'static str| metrics::counter!("holdfast_transport_calls_total", "class" => label(class), "outcome" => outcome);
        match reply {
            Ok(reply) => {
                let (replies, bytes) = self.reply_counters[class as usize].get_or_init(|| {
                    let bytes = metrics::counter!("holdfast_transport_bytes_total", "class" => label(class));
                    (calls("reply"), bytes)
                });
                replies.increment(1);
                bytes.increment(u64::try_from(sent_bytes + reply.len()).unwrap_or(u64::MAX));
            }
            Err(TransportError::Unreachable(_)) => calls("unreachable").increment(1),
            Err(TransportError::NoReply(..)) => calls("no_reply").increment(1),
        }
    }
}

impl Transport for QuicTransport {
    /// `call_timeout` is capped at [`HANDLER_TIMEOUT`], after which no node processes a request.
    fn call(
        &self,
        to: NodeId,
        class: Class,
        request: Bytes,
        call_timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        self.call_parts(to, class, vec![request], call_timeout)
    }

    fn call_parts(
        &self,
        to: NodeId,
        class: Class,
        parts: Vec<Bytes>,
        call_timeout: Duration,
    ) -> BoxFuture<'_, Result<Bytes, TransportError>> {
        let deadline = Instant::now() + call_timeout.min(HANDLER_TIMEOUT);
        Box::pin(async move {
            let reply = self.call_once(to, class, &parts, deadline).await;
            self.record_call_metrics(class, total_len(&parts), &reply);
            reply
        })
    }
}

impl Drop for QuicTransport {
    fn drop(&mut self) {
        self.endpoint.close(Code::Closing.number(), b"closing");
    }
}
