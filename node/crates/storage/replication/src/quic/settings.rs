//! QUIC configuration: sockets, windows, timeouts, and the TLS settings that the transport controls.
//!
//! Invariants
//! - Every connection verifies both certificates in its own handshake. Resumption is off, and so is early data, which could also
//!   be replayed.
//! - A peer may open request streams only on inbound connections, and one greeting stream only on outbound connections.

use std::io;
use std::net::{SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::hmac;
use quinn::congestion::CubicConfig;
use quinn::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use quinn::udp::UdpSocketState;
use quinn::{
    AckFrequencyConfig, ConnectionId, ConnectionIdGenerator, EndpointConfig, MtuDiscoveryConfig, TransportConfig,
    VarInt,
};
use rustls::client::Resumption;
use rustls::server::NoServerSessionStorage;

use super::QuicError;
use super::frame::{CLASSES, protocol};
use super::limits::{
    ATTEMPT_BYTES_MAX, ATTEMPTS_BYTES_MAX, CONNECTION_ID_BYTES, ClassLimits, DATAGRAM_BYTES_MAX, HANDSHAKE_BYTES_MAX,
    HANDSHAKES_MAX, INITIAL_RTT, INITIAL_STREAMS_MAX, KEEP_ALIVE_INTERVAL, LOG_IDLE_TIMEOUT, LOG_INITIAL_WINDOW_BYTES,
    LOG_KEEP_ALIVE_INTERVAL, LOG_PACKETS_PER_ACK, SOCKET_BUFFER_BYTES, STREAM_WINDOW_BYTES, VOTE_IDLE_TIMEOUT,
};
use crate::transport::Class;

/// A socket with buffers as large as the kernel grants.
pub(super) fn socket(bind: SocketAddr) -> io::Result<UdpSocket> {
    let socket = UdpSocket::bind(bind)?;
    let state = UdpSocketState::new((&socket).into())?;
    // A smaller buffer is not an error. Packets are just dropped earlier and retransmitted.
    let _ = state.set_recv_buffer_size((&socket).into(), SOCKET_BUFFER_BYTES);
    let _ = state.set_send_buffer_size((&socket).into(), SOCKET_BUFFER_BYTES);
    let granted = state.recv_buffer_size((&socket).into()).unwrap_or_default();
    if granted < SOCKET_BUFFER_BYTES {
        tracing::info!(
            granted,
            wanted = SOCKET_BUFFER_BYTES,
            "small UDP receive buffer: raise net.core.rmem_max"
        );
    }
    Ok(socket)
}

/// The endpoint configuration. `reset_key` survives restarts, so a restarted node can end its peers' dead connections with a
/// stateless reset (RFC 9000 section 10.3).
pub(super) fn endpoint(reset_key: &[u8; 32]) -> EndpointConfig {
    let mut config = EndpointConfig::new(Arc::new(hmac::Key::new(hmac::HMAC_SHA256, reset_key)));
    config.cid_generator(|| Box::new(RandomIds));
    let is_valid = config.max_udp_payload_size(DATAGRAM_BYTES_MAX).is_ok();
    assert!(is_valid, "`limits.rs` asserts that the datagram size is in range");
    config
}

/// Random connection ids. quinn's default ids are signed with a per-process key, so after a restart it would silently drop
/// packets of old connections and send no reset.
struct RandomIds;

impl ConnectionIdGenerator for RandomIds {
    fn generate_cid(&mut self) -> ConnectionId {
        ConnectionId::new(&rand::random::<[u8; CONNECTION_ID_BYTES]>())
    }

    fn cid_len(&self) -> usize {
        CONNECTION_ID_BYTES
    }

    fn cid_lifetime(&self) -> Option<Duration> {
        None
    }
}

/// The server configuration. Windows and stream limits are raised later, for the connection's class. The shorter
/// idle timeout of the two ends applies, so the caller sets it.
pub(super) fn server(mut tls: rustls::ServerConfig, idle_timeout: Duration) -> Result<quinn::ServerConfig, QuicError> {
    tls.alpn_protocols = CLASSES.map(|class| protocol(class).to_vec()).to_vec();
    tls.session_storage = Arc::new(NoServerSessionStorage {});
    tls.send_tls13_tickets = 0;
    tls.max_early_data_size = 0;
    let tls = QuicServerConfig::try_from(tls).map_err(|e| QuicError::Tls(e.to_string()))?;
    let mut transport = transport(ClassLimits::of(Class::Vote), idle_timeout.max(VOTE_IDLE_TIMEOUT));
    transport.max_concurrent_bidi_streams(VarInt::from_u32(INITIAL_STREAMS_MAX));
    transport.max_concurrent_uni_streams(VarInt::from_u32(0));
    let mut config = quinn::ServerConfig::with_crypto(Arc::new(tls));
    config.transport_config(Arc::new(transport));
    config.max_incoming(HANDSHAKES_MAX);
    config.incoming_buffer_size(ATTEMPT_BYTES_MAX);
    config.incoming_buffer_size_total(ATTEMPTS_BYTES_MAX);
    Ok(config)
}

/// The client configuration for one class.
pub(super) fn client(
    mut tls: rustls::ClientConfig,
    class: Class,
    idle_timeout: Duration,
) -> Result<quinn::ClientConfig, QuicError> {
    tls.alpn_protocols = vec![protocol(class).to_vec()];
    tls.resumption = Resumption::disabled();
    tls.enable_early_data = false;
    let tls = QuicClientConfig::try_from(tls).map_err(|e| QuicError::Tls(e.to_string()))?;
    let (idle_timeout, keep_alive_interval) = match class {
        Class::Vote => (idle_timeout.max(VOTE_IDLE_TIMEOUT), None),
        Class::Log => (idle_timeout.max(LOG_IDLE_TIMEOUT), Some(LOG_KEEP_ALIVE_INTERVAL)),
        Class::Bulk => (idle_timeout, Some(KEEP_ALIVE_INTERVAL)),
    };
    let mut transport = transport(ClassLimits::of(class), idle_timeout);
    transport.keep_alive_interval(keep_alive_interval);
    transport.max_concurrent_bidi_streams(VarInt::from_u32(0));
    transport.max_concurrent_uni_streams(VarInt::from_u32(1));
    if class == Class::Log {
        reduce_acks(&mut transport);
    }
    let mut config = quinn::ClientConfig::new(Arc::new(tls));
    config.transport_config(Arc::new(transport));
    Ok(config)
}

/// Asks the peer to send fewer packets that only acknowledge. Its reply to a small request then carries the acknowledgement.
fn reduce_acks(transport: &mut TransportConfig) {
    let mut acks = AckFrequencyConfig::default();
    acks.ack_eliciting_threshold(VarInt::from_u32(LOG_PACKETS_PER_ACK - 1));
    transport.ack_frequency_config(Some(acks));
    let mut congestion = CubicConfig::default();
    congestion.initial_window(LOG_INITIAL_WINDOW_BYTES);
    transport.congestion_controller_factory(Arc::new(congestion));
}

/// The settings that all connections share. Segmentation offload keeps quinn's default.
fn transport(limits: ClassLimits, idle_timeout: Duration) -> TransportConfig {
    let mut config = TransportConfig::default();
    config.receive_window(VarInt::from_u32(limits.receive_window_bytes));
    config.send_window(u64::from(limits.send_window_bytes));
    config.stream_receive_window(VarInt::from_u32(STREAM_WINDOW_BYTES));
    let idle_ms = u32::try_from(idle_timeout.as_millis()).unwrap_or(u32::MAX);
    config.max_idle_timeout(Some(VarInt::from_u32(idle_ms).into()));
    config.initial_rtt(INITIAL_RTT);
    config.crypto_buffer_size(HANDSHAKE_BYTES_MAX);
    config.datagram_receive_buffer_size(None);
    let mut discovery = MtuDiscoveryConfig::default();
    discovery.upper_bound(DATAGRAM_BYTES_MAX);
    config.mtu_discovery_config(Some(discovery));
    config
}
