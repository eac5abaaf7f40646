//! Sets of client addresses for allow rules.
//!
//! Invariants: a [`Networks`] never covers a whole address family, even as a union, because such a rule would allow everyone.
//! IPv4-mapped IPv6 addresses are treated as IPv4 addresses.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::str::FromStr;

/// Addresses that share a prefix.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Network {
    first_address: IpAddr,
    prefix: u8,
}

/// The error for an invalid network or list of networks.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidNetwork {
    /// Neither an address nor address/prefix.
    #[error("{0:?} is not a network")]
    Syntax(String),
    /// Bits after the prefix are set, so it is unclear whether the host or the network was meant.
    #[error("{0} has bits beyond its prefix, the network is {1}")]
    HostBits(String, Network),
    /// It would match every client of a family.
    #[error("together these networks match everyone")]
    MatchesAll,
}

impl Network {
    fn new(text: &str, address: IpAddr, prefix: u8) -> Result<Self, InvalidNetwork> {
        let network = Self::masked(address, prefix);
        if network.first_address == address {
            Ok(network)
        } else {
            Err(InvalidNetwork::HostBits(text.to_owned(), network))
        }
    }

    fn masked(address: IpAddr, prefix: u8) -> Self {
        let first = match address {
            IpAddr::V4(v4) => IpAddr::V4(Ipv4Addr::from(u32::from(v4) & mask_v4(prefix))),
            IpAddr::V6(v6) => IpAddr::V6(Ipv6Addr::from(u128::from(v6) & mask_v6(prefix))),
        };
        Self {
            first_address: first,
            prefix,
        }
    }

    /// Every network that contains `address`.
    pub fn all_containing(address: IpAddr) -> impl Iterator<Item = Self> {
        let address = address.to_canonical();
        let bits = if address.is_ipv4() { 32 } else { 128 };
        (0..=bits).map(move |prefix| Self::masked(address, prefix))
    }

    /// The network's first address and its prefix length in bits.
    #[must_use]
    pub fn parts(&self) -> (IpAddr, u8) {
        (self.first_address, self.prefix)
    }

    /// Whether the network contains `address`.
    #[must_use]
    pub fn contains(&self, address: IpAddr) -> bool {
        match (self.first_address, address.to_canonical()) {
            (IpAddr::V4(first), IpAddr::V4(v4)) => u32::from(v4) & mask_v4(self.prefix) == u32::from(first),
            (IpAddr::V6(first), IpAddr::V6(v6)) => u128::from(v6) & mask_v6(self.prefix) == u128::from(first),
            _ => false,
        }
    }

    fn bits(&self) -> u8 {
        if self.first_address.is_ipv4() { 32 } else { 128 }
    }

    fn covers(&self, other: &Self) -> bool {
        self.bits() == other.bits() && self.prefix <= other.prefix && self.contains(other.first_address)
    }
}

fn mask_v4(prefix: u8) -> u32 {
    u32::MAX.checked_shl(32 - u32::from(prefix)).unwrap_or(0)
}

fn mask_v6(prefix: u8) -> u128 {
    u128::MAX.checked_shl(128 - u32::from(prefix)).unwrap_or(0)
}

impl FromStr for Network {
    type Err = InvalidNetwork;

    fn from_str(text: &str) -> Result<Self, InvalidNetwork> {
        let syntax_error = || InvalidNetwork::Syntax(text.to_owned());
        let (address, prefix) = match text.split_once('/') {
            Some((address, prefix)) => (address, Some(prefix)),
            None => (text, None),
        };
        let address: IpAddr = address.parse().map_err(|_| syntax_error())?;
        let bits = if address.is_ipv4() { 32 } else { 128 };
        let prefix = prefix.map_or(Ok(bits), |prefix| prefix.parse().map_err(|_| syntax_error()))?;
        // A mapped network would match nothing, since clients are looked up by their canonical address.
        let is_mapped = matches!(address, IpAddr::V6(v6) if v6.to_ipv4_mapped().is_some());
        if prefix > bits || is_mapped {
            return Err(syntax_error());
        }
        Self::new(text, address, prefix)
    }
}

impl fmt::Display for Network {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.first_address, self.prefix)
    }
}

/// A list of networks that does not match everyone.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Networks(Vec<Network>);

impl fmt::Display for Networks {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let networks: Vec<String> = self.0.iter().map(Network::to_string).collect();
        f.write_str(&networks.join(", "))
    }
}

impl Networks {
    /// The loopback networks.
    #[must_use]
    pub fn loopback() -> Self {
        let v4 = Network {
            first_address: IpAddr::V4(Ipv4Addr::new(127, 0, 0, 0)),
            prefix: 8,
        };
        let v6 = Network {
            first_address: IpAddr::V6(Ipv6Addr::LOCALHOST),
            prefix: 128,
        };
        Self(vec![v4, v6])
    }

    /// Builds the list. An empty list matches no address.
    ///
    /// # Errors
    /// [`InvalidNetwork::MatchesAll`] when it covers all of IPv4 or all of IPv6.
    pub fn new(list: Vec<Network>) -> Result<Self, InvalidNetwork> {
        if covers_all(&list, 32) || covers_all(&list, 128) {
            return Err(InvalidNetwork::MatchesAll);
        }
        Ok(Self(list))
    }

    /// Whether any of the networks contains `address`.
    #[must_use]
    pub fn contains(&self, address: IpAddr) -> bool {
        self.0.iter().any(|network| network.contains(address))
    }

    /// Iterates over the networks.
    pub fn iter(&self) -> impl Iterator<Item = &Network> {
        self.0.iter()
    }
}

/// Whether the networks cover the whole address family whose addresses have `bits` bits. Two networks overlap only if one
/// contains the other. The outermost networks are therefore disjoint, and cover the family if their sizes add up to its size.
fn covers_all(list: &[Network], bits: u8) -> bool {
    let mut family: Vec<&Network> = list.iter().filter(|network| network.bits() == bits).collect();
    family.sort();
    family.dedup();
    let outermost = family
        .iter()
        .filter(|network| !family.iter().any(|other| other != *network && other.covers(network)));
    let family_size = 1_u128.checked_shl(u32::from(bits)).unwrap_or(0);
    let mut sum = 0_u128;
    for network in outermost {
        let size = 1_u128.checked_shl(u32::from(bits - network.prefix)).unwrap_or(0);
        sum = sum.wrapping_add(size);
        // 2^128 wraps to 0, which is the value of `family_size` for IPv6. Only /0 has a size of 0.
        if sum == family_size {
            return true;
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    fn networks(texts: &[&str]) -> Result<Networks, InvalidNetwork> {
        Networks::new(texts.iter().map(|text| text.parse().unwrap()).collect())
    }

    #[test]
    fn network_contains_addresses_with_its_prefix() {
        let listed = networks(&["10.1.0.0/16", "2001:db8::/32", "192.0.2.7"]).unwrap();
        for inside in ["10.1.255.255", "::ffff:10.1.2.3", "2001:db8:ffff::1", "192.0.2.7"] {
            assert!(listed.contains(inside.parse().unwrap()), "{inside}");
        }
        for outside in ["10.2.0.0", "2001:db9::", "192.0.2.8", "::1"] {
            assert!(!listed.contains(outside.parse().unwrap()), "{outside}");
        }
    }

    #[test]
    fn networks_that_together_cover_a_whole_family_are_rejected() {
        for everyone in [
            &["0.0.0.0/0"][..],
            &["::/0"],
            &["0.0.0.0/1", "128.0.0.0/1"],
            &["::/1", "8000::/1"],
            &["10.0.0.0/8", "0.0.0.0/2", "64.0.0.0/2", "128.0.0.0/1", "64.0.0.0/2"],
        ] {
            assert_eq!(networks(everyone), Err(InvalidNetwork::MatchesAll), "{everyone:?}");
        }
        for some in [
            &["0.0.0.0/1", "8000::/1"][..],
            &["0.0.0.0/1", "0.0.0.0/1"],
            &["0.0.0.0/1", "128.0.0.0/2"],
            &[],
        ] {
            assert!(networks(some).is_ok(), "{some:?}");
        }
    }

    #[test]
    fn malformed_networks_are_rejected() {
        for text in [
            "",
            "localhost",
            "10.0.0.0/33",
            "10.0.0.0/-1",
            "::/129",
            "10/8",
            "::ffff:10.0.0.0/104",
        ] {
            assert_eq!(text.parse::<Network>(), Err(InvalidNetwork::Syntax(text.to_owned())));
        }
        let error = "10.1.2.3/8".parse::<Network>().unwrap_err();
        assert_eq!(
            error.to_string(),
            "10.1.2.3/8 has bits beyond its prefix, the network is 10.0.0.0/8"
        );
    }
}
