//! Allocates ports for concurrent clusters, within one test or across tests.
//!
//! Invariant: a cluster keeps its ports while some of its nodes are down. A guard socket on an otherwise unused port reserves
//! each block of 1,000 ports, and is released when its process exits.

use std::net::{TcpListener, UdpSocket};
use std::thread;
use std::time::Instant;

use super::limits::{POLL_INTERVAL, PORTS_TIMEOUT};

/// Ports of a node begin at a multiple of this.
pub const PORTS_PER_NODE: u16 = 1_000;
/// The lowest base port. Node ports lie above those of system services and below the ephemeral range.
const BASE_PORT_MIN: u16 = 3 * PORTS_PER_NODE;
const BASE_PORT_MAX: u16 = 31 * PORTS_PER_NODE;
/// The offset of the guard port, which no service uses.
const GUARD_OFFSET: u16 = 899;
const QUIC_OFFSET: u16 = 900;
/// Added to the base port of a template. No service has the resulting offsets for QUIC and for the admin API.
const TEMPLATE_SHIFT: u16 = 2;
/// The TCP port offsets that a node may use.
const TCP_OFFSETS: [u16; 16] = [24, 25, 53, 80, 90, 91, 110, 143, 190, 389, 443, 465, 587, 636, 993, 995];

/// A base port with the ports of `nodes` nodes, held until dropped.
pub struct Ports {
    pub base: u16,
    _guards: Vec<UdpSocket>,
}

impl Ports {
    /// Reserves ports, waiting until enough are free.
    ///
    /// # Panics
    /// On a timeout.
    pub fn reserve(nodes: u16) -> Self {
        Self::reserve_shifted(nodes, 0)
    }

    /// Reserves ports that no copy of a template ever has. The nodes of a copy also try the template's addresses until they have
    /// registered their own, and would accept a node of another copy there, because it has the same key.
    pub(super) fn reserve_for_template(nodes: u16) -> Self {
        Self::reserve_shifted(nodes, TEMPLATE_SHIFT)
    }

    fn reserve_shifted(nodes: u16, shift: u16) -> Self {
        let deadline = Instant::now() + PORTS_TIMEOUT;
        loop {
            // The largest clusters only fit if they begin lower.
            let last = BASE_PORT_MAX - PORTS_PER_NODE * nodes;
            let bases = (BASE_PORT_MIN.min(last)..=last).step_by(usize::from(PORTS_PER_NODE));
            if let Some(ports) = bases.into_iter().find_map(|base| Self::try_reserve(base, nodes, shift)) {
                return ports;
            }
            assert!(
                Instant::now() < deadline,
                "no free block of 1,000 ports for each of {nodes} nodes"
            );
            thread::sleep(POLL_INTERVAL);
        }
    }

    pub fn try_reserve(base: u16, nodes: u16, shift: u16) -> Option<Self> {
        let guard = |node: u16| {
            let address = |port: u16| ("127.0.0.1", base + PORTS_PER_NODE * node + port);
            let guard = UdpSocket::bind(address(GUARD_OFFSET)).ok()?;
            UdpSocket::bind(address(QUIC_OFFSET + shift)).ok()?;
            TCP_OFFSETS
                .iter()
                .try_for_each(|port| TcpListener::bind(address(port + shift)).map(drop))
                .ok()?;
            Some(guard)
        };
        let guards = (1..=nodes).map(guard).collect::<Option<_>>()?;
        Some(Self {
            base: base + shift,
            _guards: guards,
        })
    }
}
