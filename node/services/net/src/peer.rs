//! The remote end of a connection.

use std::net::IpAddr;

/// The remote end of a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Peer {
    /// A client over TCP.
    Ip(IpAddr),
    /// A process of this machine, over a unix socket.
    Local,
}

impl Peer {
    /// Returns the address by which limits count the client. A unix socket counts as loopback.
    #[must_use]
    pub fn ip(self) -> IpAddr {
        match self {
            Self::Ip(ip) => ip.to_canonical(),
            Self::Local => IpAddr::from([127, 0, 0, 1]),
        }
    }
}
