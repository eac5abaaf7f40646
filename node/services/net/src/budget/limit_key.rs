//! Determines who is charged for the resources that a client uses.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

use cluster_config::Networks;
use mail_model::AccountId;

use super::limits::{HOSTS_PER_PROVIDER, HOSTS_PER_SITE};
use crate::client_network::{ClientNetwork, NetworkSize};

/// A client, classified for limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Client {
    /// A client that has not logged in. Its networks are charged.
    Unauthenticated(IpAddr),
    /// A client that has logged in. Its account is charged, and its networks are not.
    Account(AccountId),
    /// The machine itself, or a host that the operator named. Only the limits of the node apply.
    Trusted,
}

/// The key of a budget share or a token bucket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LimitKey {
    /// The clients in this network that have not logged in.
    Network(ClientNetwork),
    /// The clients that are logged in to this account.
    Account(AccountId),
    /// The total of all untrusted clients that have not logged in.
    Unauthenticated,
    /// The total of all clients of this node, trusted ones included.
    Node,
}

impl Client {
    /// Classifies a client that has not logged in. Of the loopback addresses, only `127.0.0.1` and `::1` are trusted.
    pub fn from_address(address: IpAddr, trusted: &Networks) -> Self {
        let address = address.to_canonical();
        if address == Ipv4Addr::LOCALHOST || address == Ipv6Addr::LOCALHOST || trusted.contains(address) {
            Self::Trusted
        } else {
            Self::Unauthenticated(address)
        }
    }

    /// Returns the client's account, or its networks, smallest first. A loopback address belongs to no site and no provider.
    pub(crate) fn limit_keys(self) -> impl Iterator<Item = LimitKey> {
        let keys = match self {
            Self::Unauthenticated(address) => ClientNetwork::all_containing(address).map(|network| {
                (network.size() == NetworkSize::Host || !address.is_loopback()).then_some(LimitKey::Network(network))
            }),
            Self::Account(account) => [Some(LimitKey::Account(account)), None, None],
            Self::Trusted => [None; 3],
        };
        keys.into_iter().flatten()
    }

    /// Returns the limit keys, followed by the totals that the client counts toward.
    pub(crate) fn limit_keys_and_totals(self) -> impl Iterator<Item = LimitKey> {
        let unauthenticated = matches!(self, Self::Unauthenticated(_)).then_some(LimitKey::Unauthenticated);
        self.limit_keys().chain(unauthenticated).chain([LimitKey::Node])
    }
}

impl LimitKey {
    /// The multiple of one host's connection and rate limits that this key gets.
    pub fn host_multiplier(self) -> u32 {
        let Self::Network(network) = self else { return 1 };
        match network.size() {
            NetworkSize::Host => 1,
            NetworkSize::Site => HOSTS_PER_SITE,
            NetworkSize::Provider => HOSTS_PER_PROVIDER,
        }
    }
}

#[cfg(test)]
impl Client {
    /// An unauthenticated IPv6 client, given the numbers of its three networks.
    pub(super) fn numbered(provider: u16, site: u16, host: u16) -> Self {
        Self::Unauthenticated([0x3fff, provider, site, host, 0, 0, 0, 1].into())
    }
}
