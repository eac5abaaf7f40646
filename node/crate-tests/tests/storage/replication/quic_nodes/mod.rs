//! Nodes for transport tests: certificates, a scripted handler, and peers that violate the protocol.

use std::collections::HashSet;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use mail_model::NodeId;
use parking_lot::Mutex;
use quinn::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use quinn::{Connection, Endpoint};
use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair, date_time_ymd};
use replication::quic::limits::{CONNECTION_ID_BYTES, HANDSHAKES_MAX, VOTE};
use replication::quic::{PeerTable, QuicConfig, QuicTimeouts, QuicTransport, server_name};
use replication::{BoxFuture, Class, Handler, Transport, TransportError};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, version::TLS13};
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinHandle;

/// The timeout for calls that must not time out.
pub(crate) const LONG_TIMEOUT: Duration = Duration::from_secs(40);

/// Long timeouts for nodes whose peers always answer. A machine that stalls for seconds then loses no connection.
pub(crate) const LONG_TIMEOUTS: QuicTimeouts = QuicTimeouts {
    dial: Duration::from_secs(30),
    handshake: Duration::from_secs(30),
    idle: Duration::from_secs(30),
};

/// Timeouts for nodes that dial an address that does not answer.
pub(crate) const SHORT_DIAL: QuicTimeouts = QuicTimeouts {
    dial: Duration::from_secs(5),
    ..LONG_TIMEOUTS
};

const ANY_PORT: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 0);

pub(crate) fn node_id(number: u8) -> NodeId {
    NodeId([number; 16])
}

/// Waits until `condition` returns true.
pub(crate) async fn eventually(description: &str, condition: impl Fn() -> bool) {
    let start = Instant::now();
    while !condition() {
        assert!(start.elapsed() < LONG_TIMEOUT, "it never came that {description}");
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
}

/// A certificate with its key.
pub(crate) type Credentials = (CertificateDer<'static>, PrivateKeyDer<'static>);

/// A cluster's CA.
pub(crate) struct Authority {
    issuer: Issuer<'static, KeyPair>,
    certificate: CertificateDer<'static>,
}

impl Authority {
    pub(crate) fn new() -> Self {
        let key = KeyPair::generate().expect("a key");
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let certificate = params.self_signed(&key).expect("a certificate").der().clone();
        Self {
            issuer: Issuer::new(params, key),
            certificate,
        }
    }

    /// A certificate for these nodes, or for `localhost` if there is none.
    pub(crate) fn credentials(&self, nodes: &[u8]) -> Credentials {
        self.sign(Self::params(nodes))
    }

    pub(crate) fn expired(&self, node: u8) -> Credentials {
        let mut params = Self::params(&[node]);
        params.not_before = date_time_ymd(2001, 1, 1);
        params.not_after = date_time_ymd(2002, 1, 1);
        self.sign(params)
    }

    fn params(nodes: &[u8]) -> CertificateParams {
        let mut names: Vec<String> = nodes.iter().map(|node| server_name(node_id(*node))).collect();
        if names.is_empty() {
            names.push("localhost".to_owned());
        }
        CertificateParams::new(names).expect("names")
    }

    fn sign(&self, params: CertificateParams) -> Credentials {
        let key = KeyPair::generate().expect("a key");
        let certificate = params.signed_by(&key, &self.issuer).expect("a certificate");
        (
            certificate.der().clone(),
            PrivateKeyDer::Pkcs8(key.serialize_der().into()),
        )
    }

    fn roots(&self) -> Arc<RootCertStore> {
        let mut roots = RootCertStore::empty();
        roots.add(self.certificate.clone()).expect("a CA certificate");
        Arc::new(roots)
    }

    /// A server TLS configuration that accepts clients signed by this CA.
    fn server(&self, credentials: &Credentials) -> rustls::ServerConfig {
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let verifier = WebPkiClientVerifier::builder_with_provider(self.roots(), provider.clone())
            .build()
            .expect("a verifier");
        rustls::ServerConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])
            .expect("TLS 1.3")
            .with_client_cert_verifier(verifier)
            .with_single_cert(vec![credentials.0.clone()], credentials.1.clone_key())
            .expect("a key that fits")
    }

    /// A client TLS configuration that trusts servers signed by this CA.
    fn client(&self, credentials: &Credentials) -> rustls::ClientConfig {
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        rustls::ClientConfig::builder_with_provider(provider)
            .with_protocol_versions(&[&TLS13])
            .expect("TLS 1.3")
            .with_root_certificates(self.roots())
            .with_client_auth_cert(vec![credentials.0.clone()], credentials.1.clone_key())
            .expect("a key that fits")
    }
}

/// A handler whose behavior is selected by the first byte of the request.
struct ScriptedHandler {
    seen: HandledNumbers,
    arrived: watch::Sender<usize>,
    running: Arc<AtomicUsize>,
    releases: Semaphore,
}

/// Numbers of requests that a handler has seen.
pub(crate) type HandledNumbers = Arc<Mutex<HashSet<u32>>>;

struct RunningGuard(Arc<AtomicUsize>);

impl Drop for RunningGuard {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::SeqCst);
    }
}

impl Handler for ScriptedHandler {
    fn handle(&self, from: NodeId, request: Bytes) -> BoxFuture<'_, Bytes> {
        self.running.fetch_add(1, Ordering::SeqCst);
        let running = RunningGuard(self.running.clone());
        Box::pin(async move {
            let _running = running;
            self.arrived.send_modify(|count| *count += 1);
            match request.first() {
                // Reply with the caller's id.
                Some(b'w') => Bytes::copy_from_slice(&from.0),
                // Stop until released.
                Some(b's') => {
                    self.releases.acquire().await.expect("never closed").forget();
                    request
                }
                // Record the number that follows.
                Some(b'n') => {
                    let number: [u8; 4] = request[1..5].try_into().expect("a number");
                    self.seen.lock().insert(u32::from_be_bytes(number));
                    request
                }
                // Hang.
                Some(b'h') => std::future::pending().await,
                Some(b'p') => panic!("as the test asked for"),
                // Too large a reply.
                Some(b'L') => Bytes::from(vec![0; VOTE.reply_bytes_max + 1]),
                _ => request,
            }
        })
    }
}

/// A node on loopback.
pub(crate) struct Node {
    number: u8,
    pub(crate) transport: Arc<QuicTransport>,
    pub(crate) peers: PeerTable,
    handler: Arc<ScriptedHandler>,
}

impl Node {
    pub(crate) fn start(ca: &Authority, number: u8) -> Self {
        Self::with_timeouts(ca, number, LONG_TIMEOUTS)
    }

    pub(crate) fn with_timeouts(ca: &Authority, number: u8, timeouts: QuicTimeouts) -> Self {
        Self::bind_at(ANY_PORT, number, &ca.credentials(&[number]), (ca, ca), timeouts).expect("a free port")
    }

    /// A node that trusts servers signed by `server_ca` and accepts clients signed by `client_ca`.
    pub(crate) fn with_credentials(
        number: u8,
        credentials: Credentials,
        server_ca: &Authority,
        client_ca: &Authority,
    ) -> Self {
        Self::bind_at(ANY_PORT, number, &credentials, (server_ca, client_ca), LONG_TIMEOUTS).expect("a free port")
    }

    fn bind_at(
        bind: SocketAddr,
        number: u8,
        credentials: &Credentials,
        (calls, lets_in): (&Authority, &Authority),
        waits: QuicTimeouts,
    ) -> Option<Self> {
        let handler = Arc::new(ScriptedHandler {
            seen: HandledNumbers::default(),
            arrived: watch::channel(0).0,
            running: Arc::default(),
            releases: Semaphore::new(0),
        });
        let peers = PeerTable::new();
        let config = QuicConfig {
            node: node_id(number),
            bind,
            peers: peers.clone(),
            server: lets_in.server(credentials),
            client: calls.client(credentials),
            reset_key: [number; 32],
            timeouts: waits,
        };
        let transport = QuicTransport::bind(config, handler.clone()).ok()?;
        Some(Self {
            number,
            transport: Arc::new(transport),
            peers,
            handler,
        })
    }

    /// Tells this node where `other` is.
    pub(crate) fn add_peer(&self, other: &Self) {
        let address = other.transport.local_addr();
        self.peers.set(node_id(other.number), vec![address]);
    }

    pub(crate) async fn call(&self, to: u8, class: Class, request: Bytes) -> Result<Bytes, TransportError> {
        self.transport.call(node_id(to), class, request, LONG_TIMEOUT).await
    }

    pub(crate) fn spawn(&self, to: u8, class: Class, request: Bytes) -> JoinHandle<Result<Bytes, TransportError>> {
        let transport = self.transport.clone();
        tokio::spawn(async move { transport.call(node_id(to), class, request, LONG_TIMEOUT).await })
    }

    /// The number of requests that have reached the handler.
    pub(crate) fn request_count(&self) -> usize {
        *self.handler.arrived.borrow()
    }

    pub(crate) async fn wait_for_requests(&self, count: usize) {
        let mut arrived = self.handler.arrived.subscribe();
        let arrival = tokio::time::timeout(LONG_TIMEOUT, arrived.wait_for(|arrived| *arrived >= count));
        assert!(arrival.await.is_ok(), "{count} requests never arrived");
    }

    /// Numbers of the requests that the handler has seen.
    pub(crate) fn handled_numbers(&self) -> HandledNumbers {
        self.handler.seen.clone()
    }

    /// Requests that the handler is working on.
    pub(crate) fn running_count(&self) -> usize {
        self.handler.running.load(Ordering::SeqCst)
    }

    pub(crate) fn release(&self, count: usize) {
        self.handler.releases.add_permits(count);
    }
}

/// A node with its own runtime, so that it can be killed: its packets stop without a graceful close.
pub(crate) struct KillableNode {
    pub(crate) node: Node,
    runtime: tokio::runtime::Runtime,
}

impl KillableNode {
    /// Tests that start a node again on its port give it an address of their own (127.0.0.x), so that no other test
    /// takes the port meanwhile.
    pub(crate) fn start(ca: &Authority, number: u8, bind: SocketAddr) -> Self {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build()
            .expect("a runtime");
        let runtime_guard = runtime.enter();
        let node =
            Node::bind_at(bind, number, &ca.credentials(&[number]), (ca, ca), LONG_TIMEOUTS).expect("a free port");
        drop(runtime_guard);
        Self { node, runtime }
    }

    /// Returns once the port is free again.
    pub(crate) async fn kill(self) {
        let Self { node, runtime } = self;
        // Stop the tasks first. A transport that is dropped while they run closes gracefully.
        tokio::task::spawn_blocking(move || runtime.shutdown_timeout(LONG_TIMEOUT))
            .await
            .expect("no panic");
        drop(node);
    }
}

fn raw_config(ca: &Authority, number: u8, protocol: &[u8]) -> quinn::ClientConfig {
    let mut tls = ca.client(&ca.credentials(&[number]));
    tls.alpn_protocols = vec![protocol.to_vec()];
    quinn::ClientConfig::new(Arc::new(QuicClientConfig::try_from(tls).expect("TLS 1.3")))
}

/// A raw connection with the certificate of node `number` that ignores the transport's rules. It has read the greeting.
pub(crate) async fn try_raw_client(
    ca: &Authority,
    number: u8,
    protocol: &[u8],
    to: &Node,
) -> Result<(Endpoint, Connection), Box<dyn std::error::Error>> {
    let endpoint = Endpoint::client("127.0.0.1:0".parse()?)?;
    let config = raw_config(ca, number, protocol);
    let name = server_name(node_id(to.number));
    let connection = endpoint.connect_with(config, to.transport.local_addr(), &name)?.await?;
    connection.accept_uni().await?.read_to_end(1).await?;
    Ok((endpoint, connection))
}

pub(crate) async fn raw_client(ca: &Authority, number: u8, protocol: &[u8], to: &Node) -> (Endpoint, Connection) {
    try_raw_client(ca, number, protocol, to).await.expect("a connection")
}

/// A node `number` that greets and answers the first request of its first connection with `reply`.
pub(crate) fn raw_server(ca: &Authority, number: u8, protocol: &[u8], reply: Vec<u8>) -> (Endpoint, SocketAddr) {
    let mut tls = ca.server(&ca.credentials(&[number]));
    tls.alpn_protocols = vec![protocol.to_vec()];
    let config = quinn::ServerConfig::with_crypto(Arc::new(QuicServerConfig::try_from(tls).expect("TLS 1.3")));
    let endpoint = Endpoint::server(config, "127.0.0.1:0".parse().expect("an address")).expect("a port");
    let address = endpoint.local_addr().expect("bound");
    let accepting = endpoint.clone();
    tokio::spawn(async move {
        let connection = accepting.accept().await.expect("a call").await.expect("a handshake");
        let mut greeting = connection.open_uni().await.expect("a stream");
        greeting.write_all(&[1]).await.expect("room");
        greeting.finish().expect("open");
        let (mut send, _recv) = connection.accept_bi().await.expect("a request");
        send.write_all(&reply).await.expect("room");
        connection.closed().await;
    });
    (endpoint, address)
}

/// Starts handshakes with `to` from a non-node address and never finishes them, until `to` accepts no more.
pub(crate) async fn stall_handshakes(ca: &Authority, to: &Node) {
    const RETRY_PACKET: u8 = 0b1011_0000;
    let relay = tokio::net::UdpSocket::bind("127.0.0.77:0").await.expect("a port");
    let endpoint = Endpoint::client(ANY_PORT).expect("a port");
    let (caller, callee) = (endpoint.local_addr().expect("bound"), to.transport.local_addr());
    let (config, name) = (raw_config(ca, 9, b"holdfast-vote/2"), server_name(node_id(to.number)));
    let connect = |_| endpoint.connect_with(config.clone(), relay.local_addr().expect("bound"), &name);
    let _attempts: Vec<_> = (0..2 * HANDSHAKES_MAX).map(connect).collect();
    let mut packet = vec![0; 2_000];
    // The caller validates its address and receives nothing else.
    let forward = async {
        loop {
            let (len, from) = relay.recv_from(&mut packet).await.expect("a packet");
            if from == caller || packet[0] & RETRY_PACKET == RETRY_PACKET {
                let target = if from == caller { callee } else { caller };
                relay.send_to(&packet[..len], target).await.expect("it is sent");
            }
        }
    };
    tokio::select! {
        () = forward => {}
        () = eventually("a handshake is refused", || to.transport.refused_handshakes() > 0) => {}
    }
}

/// Forwards datagrams between a caller and `callee`, including those that already wait at `relay`. Of the caller's handshakes, only
/// the first gets through.
pub(crate) async fn relay_first_handshake(relay: tokio::net::UdpSocket, callee: SocketAddr) {
    const LONG_HEADER: u8 = 0b1000_0000;
    // RFC 9000 section 17.2: the source id follows the destination id and its own length.
    let source_id = |packet: &[u8]| packet[7 + usize::from(packet[5])..][..CONNECTION_ID_BYTES].to_vec();
    let mut buffer = vec![0; 1 << 16];
    let (_, caller) = relay.peek_from(&mut buffer).await.expect("a packet");
    let first_id = source_id(&buffer);
    loop {
        let (len, from) = relay.recv_from(&mut buffer).await.expect("a packet");
        let packet = &buffer[..len];
        if from == callee {
            relay.send_to(packet, caller).await.expect("it is sent");
        } else if packet[0] & LONG_HEADER == 0 || source_id(packet) == first_id {
            relay.send_to(packet, callee).await.expect("it is sent");
        }
    }
}
