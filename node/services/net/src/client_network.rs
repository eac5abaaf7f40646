//! The networks by which limits count a client. One subscriber can have many addresses, so limits count at three sizes.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// How large a network is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum NetworkSize {
    /// One IPv4 address, or an IPv6 /64.
    Host,
    /// An IPv4 /26, or an IPv6 /48.
    Site,
    /// An IPv4 /21, or an IPv6 /32.
    Provider,
}

impl NetworkSize {
    fn prefix_bits(self, address: IpAddr) -> u32 {
        let (v4, v6) = match self {
            Self::Host => (32, 64),
            Self::Site => (26, 48),
            Self::Provider => (21, 32),
        };
        if address.is_ipv4() { v4 } else { v6 }
    }
}

/// A network that contains a client. It is displayed as `192.0.2.0/26`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ClientNetwork {
    base_address: IpAddr,
    size: NetworkSize,
}

impl ClientNetwork {
    /// Returns the network of this size that contains `client`. An IPv4-mapped IPv6 address counts as IPv4.
    pub fn containing(client: IpAddr, size: NetworkSize) -> Self {
        let client = client.to_canonical();
        let bits = size.prefix_bits(client);
        let first = match client {
            IpAddr::V4(v4) => Ipv4Addr::from_bits(v4.to_bits() & (u32::MAX << (32 - bits))).into(),
            IpAddr::V6(v6) => Ipv6Addr::from_bits(v6.to_bits() & (u128::MAX << (128 - bits))).into(),
        };
        Self {
            base_address: first,
            size,
        }
    }

    /// Returns the three networks that contain `client`, the smallest first.
    pub fn all_containing(client: IpAddr) -> [Self; 3] {
        [NetworkSize::Host, NetworkSize::Site, NetworkSize::Provider].map(|size| Self::containing(client, size))
    }

    /// Whether this is the network of a host, a site or a provider.
    pub fn size(self) -> NetworkSize {
        self.size
    }
}

impl fmt::Display for ClientNetwork {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            formatter,
            "{}/{}",
            self.base_address,
            self.size.prefix_bits(self.base_address)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_client_is_in_three_networks() {
        let networks =
            |client: &str| ClientNetwork::all_containing(client.parse().unwrap()).map(|network| network.to_string());
        let v4 = ["198.51.100.77/32", "198.51.100.64/26", "198.51.96.0/21"];
        assert_eq!(networks("198.51.100.77"), v4);
        assert_eq!(networks("::ffff:198.51.100.77"), v4);
        let v6 = ["2001:db8:1:2::/64", "2001:db8:1::/48", "2001:db8::/32"];
        assert_eq!(networks("2001:db8:1:2:3::4"), v6);
    }
}
