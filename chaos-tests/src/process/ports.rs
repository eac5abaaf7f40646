//! Allocates ports for concurrent clusters, within one test or across tests.
//!
//! Invariant: a cluster keeps its ports while some of its nodes are down. A guard socket on an otherwise unused port reserves
//! each block of 1,000 ports, and is released when its process exits.

use std::net::{TcpListener, UdpSocket};
use std::thread;
use std::time::Instant;

use super::limits::{LOOK_EVERY, PATIENCE};

/// Ports of a node begin at a multiple of this.
const STEP: u16 = 1_000;
/// The lowest base port. Node ports lie above those of system services and below the ephemeral range.
const FIRST: u16 = 3 * STEP;
const LAST: u16 = 31 * STEP;
/// The offset of the guard port, which no service uses.
const GUARD: u16 = 899;
const QUIC: u16 = 900;
/// The TCP port offsets that a node may use.
const TCP: [u16; 15] = [24, 25, 53, 80, 90, 91, 110, 143, 190, 389, 443, 465, 587, 993, 995];

/// A base port with the ports of `nodes` nodes, held until dropped.
pub(super) struct Ports {
    pub(super) base: u16,
    _guards: Vec<UdpSocket>,
}

impl Ports {
    /// Reserves ports, waiting until enough are free.
    ///
    /// # Panics
    /// On a timeout.
    pub(super) fn reserve(nodes: u16) -> Self {
        let deadline = Instant::now() + PATIENCE;
        loop {
            let bases = (FIRST..=LAST - STEP * nodes).step_by(usize::from(STEP));
            if let Some(ports) = bases.into_iter().find_map(|base| Self::try_reserve(base, nodes)) {
                return ports;
            }
            assert!(
                Instant::now() < deadline,
                "no free block of 1,000 ports for each of {nodes} nodes"
            );
            thread::sleep(LOOK_EVERY);
        }
    }

    fn try_reserve(base: u16, nodes: u16) -> Option<Self> {
        let guard = |node: u16| {
            let at = |port: u16| ("127.0.0.1", base + STEP * node + port);
            let guard = UdpSocket::bind(at(GUARD)).ok()?;
            UdpSocket::bind(at(QUIC)).ok()?;
            TCP.iter()
                .try_for_each(|port| TcpListener::bind(at(*port)).map(drop))
                .ok()?;
            Some(guard)
        };
        let guards = (1..=nodes).map(guard).collect::<Option<_>>()?;
        Some(Self { base, _guards: guards })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_clusters_get_different_ports() {
        let (one, other) = (Ports::reserve(3), Ports::reserve(3));
        assert!(one.base.abs_diff(other.base) >= 3 * STEP);
        assert!(Ports::try_reserve(one.base + STEP, 3).is_none());
    }
}
