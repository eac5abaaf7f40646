//! Finds the accounts through which the mail for an address is forwarded to each of its destinations.
//!
//! Invariant: an account counts as a forwarder for a destination only if every path to that destination leads through the
//! account. So one person's rules never affect a destination that also gets the mail in another way.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{AccountId, GroupId};
use minicbor::{Decode, Encode};

use crate::record::Target;

/// An account that forwards mail.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct Forwarder {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The mail group that holds the account.
    #[n(1)]
    pub group: GroupId,
}

/// The graph that the expansion of one address has visited.
#[derive(Default)]
pub(super) struct Paths {
    /// The direct successors of each target.
    pub(super) successors: BTreeMap<Target, Vec<Target>>,
    /// The accounts that forward, each with its group.
    pub(super) forwarding: BTreeMap<AccountId, GroupId>,
}

impl Paths {
    /// The forwarders of each target that `start` leads to. Empty if no account forwards.
    pub(super) fn forwarders<'p>(&'p self, start: &'p Target) -> BTreeMap<&'p Target, BTreeSet<Forwarder>> {
        if self.forwarding.is_empty() {
            return BTreeMap::new();
        }
        let (mut forwarder_sets, mut worklist) = (BTreeMap::from([(start, BTreeSet::new())]), vec![start]);
        // A target's set only shrinks once it exists, so this loop terminates.
        while let Some(from) = worklist.pop() {
            let mut path_forwarders = forwarder_sets[from].clone();
            if let &Target::Account(account) = from {
                path_forwarders.extend(self.forwarding.get(&account).map(|&group| Forwarder { account, group }));
            }
            for to in self.successors.get(from).into_iter().flatten() {
                let common = forwarder_sets
                    .get(to)
                    .map_or_else(|| path_forwarders.clone(), |existing| existing & &path_forwarders);
                if forwarder_sets.get(to) != Some(&common) {
                    forwarder_sets.insert(to, common);
                    worklist.push(to);
                }
            }
        }
        forwarder_sets
    }
}
