//! Binds ports and sockets, with errors that say what to do.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use cluster_config::{Listener, ListenerBinding};
use ingress::dns::DnsUdpSocket;
use net::limits::BACKLOG;
use nix::sys::socket::{setsockopt, sockopt};
use tokio::net::{TcpListener, TcpSocket};

use crate::limits::{KEEPALIVE_IDLE_TIME, KEEPALIVE_INTERVAL, KEEPALIVE_PROBES};

/// A port that is bound but not listening yet.
pub(crate) struct BoundPort {
    pub(crate) listener: Listener,
    address: SocketAddr,
    socket: TcpSocket,
}

/// Why a port cannot be bound.
#[derive(Debug, thiserror::Error)]
#[error("take the {} port {address}: {error}{}", listener.name(), advice(*listener, error))]
pub(crate) struct BindError {
    listener: Listener,
    address: SocketAddr,
    error: io::Error,
}

fn advice(listener: Listener, error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::AddrInUse if listener == Listener::Dns => {
            "; if a local resolver has it, bind this listener to the node's public address only, as in \
             listeners.dns.bind = [\"192.0.2.11\"]"
        }
        io::ErrorKind::AddrInUse => "; stop the program that has it, or give this listener another port",
        io::ErrorKind::PermissionDenied => "; ports below 1024 need CAP_NET_BIND_SERVICE",
        io::ErrorKind::AddrNotAvailable => "; this machine has no such address",
        _ => "",
    }
}

impl BoundPort {
    /// Binds a port.
    pub(crate) fn bind(listener: Listener, address: SocketAddr) -> Result<Self, BindError> {
        let bind_error = |error| BindError {
            listener,
            address,
            error,
        };
        let socket = socket(address).map_err(bind_error)?;
        socket.bind(address).map_err(bind_error)?;
        Ok(Self {
            listener,
            address,
            socket,
        })
    }

    /// Starts listening.
    pub(crate) fn listen(self) -> Result<TcpListener, BindError> {
        let Self {
            listener,
            address,
            socket,
        } = self;
        socket.listen(BACKLOG).map_err(|error| BindError {
            listener,
            address,
            error,
        })
    }
}

/// Binds the UDP ports of the listener `dns`.
pub(super) fn dns_udp_sockets(binding: &ListenerBinding) -> Result<Vec<DnsUdpSocket>, BindError> {
    let bind_udp = |address| {
        DnsUdpSocket::bind(address).map_err(|error| BindError {
            listener: Listener::Dns,
            address,
            error,
        })
    };
    binding
        .bind
        .iter()
        .map(|address| bind_udp((*address, binding.port).into()))
        .collect()
}

fn socket(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = if address.is_ipv4() {
        TcpSocket::new_v4()?
    } else {
        TcpSocket::new_v6()?
    };
    socket.set_reuseaddr(true)?;
    if address.is_ipv6() {
        // `::` means IPv6 only; IPv4 needs 0.0.0.0.
        setsockopt(&socket, sockopt::Ipv6V6Only, &true)?;
    }
    // Connections inherit these options. Without keepalive, a vanished client would keep holding its resources, such as a
    // maildrop lock.
    setsockopt(&socket, sockopt::KeepAlive, &true)?;
    setsockopt(&socket, sockopt::TcpKeepIdle, &seconds(KEEPALIVE_IDLE_TIME))?;
    setsockopt(&socket, sockopt::TcpKeepInterval, &seconds(KEEPALIVE_INTERVAL))?;
    setsockopt(&socket, sockopt::TcpKeepCount, &KEEPALIVE_PROBES)?;
    // Keepalive does not detect a client that vanishes with data in flight: the kernel would retransmit for 15 minutes.
    let user_timeout = KEEPALIVE_IDLE_TIME + KEEPALIVE_INTERVAL * KEEPALIVE_PROBES;
    setsockopt(&socket, sockopt::TcpUserTimeout, &(seconds(user_timeout) * 1_000))?;
    Ok(socket)
}

fn seconds(time: Duration) -> u32 {
    u32::try_from(time.as_secs()).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use nix::sys::socket::getsockopt;

    use super::*;

    #[tokio::test]
    async fn port_in_use_error_names_the_listener() {
        let other = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let address = other.local_addr().unwrap();
        let error = BoundPort::bind(Listener::Imap, address).and_then(|bound| bound.listen().map(drop));
        let text = error.unwrap_err().to_string();
        assert!(text.starts_with(&format!("take the imap port {address}: ")), "{text}");
        assert!(text.contains("another port"), "{text}");
    }

    #[tokio::test]
    async fn bound_port_accepts_no_connections_before_listen() {
        let bound = BoundPort::bind(Listener::Imap, "127.0.0.1:0".parse().unwrap()).unwrap();
        let address = bound.socket.local_addr().unwrap();
        assert!(tokio::net::TcpStream::connect(address).await.is_err());
        let listening = bound.listen().unwrap();
        let _client = tokio::net::TcpStream::connect(address).await.unwrap();
        let (accepted, _) = listening.accept().await.unwrap();
        assert!(getsockopt(&accepted, sockopt::KeepAlive).unwrap());
        let idle = getsockopt(&accepted, sockopt::TcpKeepIdle).unwrap();
        assert_eq!(idle, seconds(KEEPALIVE_IDLE_TIME));
        assert_eq!(getsockopt(&accepted, sockopt::TcpUserTimeout).unwrap(), 180_000);
    }
}
