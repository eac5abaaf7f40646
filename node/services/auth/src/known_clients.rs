//! The addresses that each account has recently logged in from. The node persists them as lines of account, address and day.
//!
//! Invariant: an account has at most [`KNOWN_NETWORKS_PER_ACCOUNT_MAX`] entries, and never evicts the entries of another account.

use std::collections::HashMap;
use std::net::IpAddr;

use mail_model::AccountId;
use net::client_network::{ClientNetwork, NetworkSize};

use super::limits::{KNOWN_NETWORK_RETENTION_DAYS, KNOWN_NETWORKS_PER_ACCOUNT_MAX};

/// Days since 1970.
pub(super) type Day = u64;

/// The recent client addresses of each account.
#[derive(Clone, Default)]
pub(super) struct KnownClients {
    /// Each account's addresses, with the most recent address last.
    accounts: HashMap<AccountId, Vec<(IpAddr, Day)>>,
    /// Whether there are unsaved changes.
    pub(super) is_changed: bool,
}

impl KnownClients {
    pub(super) fn contains(&self, account: AccountId, peer: IpAddr, today: Day) -> bool {
        self.last_day(account, peer).is_some_and(|day| is_recent(day, today))
    }

    pub(super) fn record(&mut self, account: AccountId, peer: IpAddr, day: Day) {
        if self.last_day(account, peer) == Some(day) {
            return;
        }
        let clients = self.accounts.entry(account).or_default();
        clients.retain(|(known_address, _)| {
            ClientNetwork::containing(*known_address, NetworkSize::Host)
                != ClientNetwork::containing(peer, NetworkSize::Host)
        });
        if clients.len() >= KNOWN_NETWORKS_PER_ACCOUNT_MAX {
            clients.remove(0);
        }
        clients.push((peer, day));
        self.is_changed = true;
    }

    fn last_day(&self, account: AccountId, peer: IpAddr) -> Option<Day> {
        let mut clients = self.accounts.get(&account)?.iter();
        Some(
            clients
                .find(|(known_address, _)| {
                    ClientNetwork::containing(*known_address, NetworkSize::Host)
                        == ClientNetwork::containing(peer, NetworkSize::Host)
                })?
                .1,
        )
    }

    pub(super) fn to_text(&self, today: Day) -> String {
        let lines = self.accounts.iter().flat_map(|(AccountId(account), clients)| {
            let recent = clients.iter().filter(|(_, day)| is_recent(*day, today));
            recent.map(move |(peer, day)| format!("{account} {peer} {day}\n"))
        });
        lines.collect()
    }

    /// Parses the persisted form. Skips malformed lines.
    pub(super) fn from_text(text: &str) -> Self {
        let parse_line = |line: &str| {
            let mut fields = line.split(' ');
            Some((
                fields.next()?.parse().ok()?,
                fields.next()?.parse().ok()?,
                fields.next()?.parse().ok()?,
            ))
        };
        let mut clients = Self::default();
        for (account, peer, day) in text.lines().filter_map(parse_line) {
            clients.record(AccountId(account), peer, day);
        }
        clients
    }
}

fn is_recent(day: Day, today: Day) -> bool {
    today.abs_diff(day) < KNOWN_NETWORK_RETENTION_DAYS
}

#[cfg(test)]
mod tests {
    use super::super::testing::HOME_IP;
    use super::*;

    #[test]
    fn account_evicts_only_its_own_addresses_and_entries_expire() {
        let (mut clients, ann, bob) = (KnownClients::default(), AccountId(1), AccountId(2));
        clients.record(ann, HOME_IP, 100);
        (0..=255).for_each(|host| clients.record(bob, IpAddr::from([192, 0, 2, host]), 100));
        let text = clients.to_text(100);
        assert_eq!(text.lines().count(), 1 + KNOWN_NETWORKS_PER_ACCOUNT_MAX);
        let clients = KnownClients::from_text(&(text + "2 192.0"));
        assert!(clients.contains(ann, HOME_IP, 101) && !clients.contains(bob, HOME_IP, 101));
        assert!(!clients.contains(ann, HOME_IP, 100 + KNOWN_NETWORK_RETENTION_DAYS));
        assert_eq!(clients.to_text(100 + KNOWN_NETWORK_RETENTION_DAYS), "");
    }
}
