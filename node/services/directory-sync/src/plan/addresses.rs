//! Decides who gets which address. An address stays with its owner, unless it is copied and the source no longer lists it there.

use std::collections::{HashMap, HashSet};

use mail_model::{Address, Domain};

use crate::state::State;

/// The addresses of one account or team.
pub(super) struct Claim<'a> {
    /// Those that the source lists; after [`AddressBook::grant`], only those that it gets.
    pub(super) wanted: Vec<Address>,
    pub(super) current: &'a [Address],
    /// Those of `current` that come from the source.
    pub(super) copied: Vec<Address>,
}

pub(super) struct AddressBook<'a> {
    domains: &'a HashMap<Domain, Domain>,
    /// The addresses that have an owner after the copy, as far as it is planned.
    taken: HashSet<Address>,
    /// The addresses that their present owner gives up.
    released: HashSet<Address>,
}

impl<'a> AddressBook<'a> {
    pub(super) fn new(state: &'a State) -> Self {
        let accounts = state.accounts.iter().chain(&state.other_accounts);
        let of_accounts = accounts.flat_map(|account| &account.addresses);
        Self {
            domains: &state.domains,
            taken: of_accounts.chain(&state.aliases).cloned().collect(),
            released: HashSet::new(),
        }
    }

    /// Those of `listed` that are in a domain of the cluster, each once, and with domain aliases resolved.
    pub(super) fn own(&self, listed: &[Address]) -> Vec<Address> {
        let resolve =
            |address: &Address| Address::of(address.local(), self.domains.get(address.domain())?.clone()).ok();
        let mut seen = HashSet::new();
        let own = listed.iter().filter_map(resolve);
        own.filter(|address| seen.insert(address.clone())).collect()
    }

    /// Frees the addresses of the `link` that are no longer wanted.
    pub(super) fn claim(&mut self, wanted: Vec<Address>, current: &'a [Address], link: &[Address]) -> Claim<'a> {
        let copied = Vec::from_iter(link.iter().filter(|address| current.contains(address)).cloned());
        for address in copied.iter().filter(|address| !wanted.contains(address)) {
            self.taken.remove(address);
            self.released.insert(address.clone());
        }
        Claim {
            wanted,
            current,
            copied,
        }
    }

    /// Reserves up to `count_max` of the wanted addresses. Returns why the others are left out.
    pub(super) fn grant(&mut self, claim: &mut Claim<'_>, count_max: usize) -> Vec<String> {
        let mut reasons = Vec::new();
        if claim.wanted.len() > count_max {
            reasons.push(format!("only the first {count_max} addresses are copied"));
            claim.wanted.truncate(count_max);
        }
        let current = claim.current;
        claim.wanted.retain(|address| {
            let is_granted = current.contains(address) || self.taken.insert(address.clone());
            reasons.extend((!is_granted).then(|| format!("{address} belongs to another account, alias or team")));
            is_granted
        });
        reasons
    }

    pub(super) fn is_taken(&self, address: &Address) -> bool {
        self.taken.contains(address)
    }

    /// The copied addresses that go to another account or team.
    pub(super) fn moving(&self, claim: &Claim<'_>) -> Vec<Address> {
        self.released_by(claim, true)
    }

    /// The copied addresses that nobody wants.
    pub(super) fn dropped(&self, claim: &Claim<'_>) -> Vec<Address> {
        self.released_by(claim, false)
    }

    fn released_by(&self, claim: &Claim<'_>, is_taken: bool) -> Vec<Address> {
        let released = claim.copied.iter().filter(|address| self.released.contains(*address));
        released
            .filter(|address| self.is_taken(address) == is_taken)
            .cloned()
            .collect()
    }
}
