//! The DKIM status report for administrators.

use std::collections::BTreeMap;

use cluster_config::admin::{DkimDomainRow, DkimKeyRow, DkimReport};
use cluster_config::sending::{Algorithm, Signatures};
use cluster_directory::{DkimDomain, DkimKeys, DkimPair};
use mail_model::Domain;

use super::{Dkim, KeyState, key};

/// Reports on all keys and on these domains. Only a `wanted` signature can be reported as missing.
pub fn report(
    wanted: Signatures,
    keys: &DkimKeys,
    records: &BTreeMap<Domain, DkimDomain>,
    domains: &[Domain],
) -> DkimReport {
    let newest = keys.pairs.last().map(|pair| pair.number);
    let key_rows = keys.pairs.iter().flat_map(|pair| {
        let is_newest = Some(pair.number) == newest;
        Algorithm::ALL.map(|algorithm| DkimKeyRow {
            selector: algorithm.selector(pair.number),
            algorithm,
            record: key::record(pair, algorithm),
            is_newest,
            made_ms: pair.created_ms,
            domains: pair.domain_counts[algorithm as usize],
            end_ms: pair.withdrawable_at_ms().filter(|_| !is_newest),
        })
    });
    let domain_row = |domain: &Domain| {
        let record = records.get(domain).cloned().unwrap_or_default();
        let lacks_newest_key = Algorithm::ALL.into_iter().any(|algorithm| {
            wanted.includes(algorithm) && (newest.is_none() || record.pairs[algorithm as usize] != newest)
        });
        let default_reason = || "the cluster has not seen the records of the newest keys yet".to_owned();
        DkimDomainRow {
            domain: domain.to_string(),
            selectors: selectors(keys, &record),
            lack: lacks_newest_key.then(|| record.unused_key_reason.unwrap_or_else(default_reason)),
        }
    };
    DkimReport {
        keys: key_rows.collect(),
        is_asked: keys.is_rotation_requested,
        domains: domains.iter().map(domain_row).collect(),
    }
}

/// The keys that sign for a domain.
pub(super) fn selectors(keys: &DkimKeys, domain: &DkimDomain) -> Vec<String> {
    let pair_exists = |number: &u64| keys.pairs.iter().any(|pair| pair.number == *number);
    let pair_numbers = domain.pairs.into_iter().zip(Algorithm::ALL);
    let selectors =
        pair_numbers.filter_map(|(number, algorithm)| Some(algorithm.selector(number.filter(pair_exists)?)));
    selectors.collect()
}

impl Dkim {
    /// Returns a problem that needs an administrator, as far as this node knows. A domain without records is no problem: it may
    /// send no mail.
    pub fn problem(&self) -> Option<String> {
        let state = self.0.borrow().clone()?;
        let mut in_use = state.keys.pairs.iter().filter(|pair| pair.domain_counts != [0; 2]);
        let is_lost = |pair: &DkimPair| !state.signers.contains_key(&(pair.number, Algorithm::Rsa));
        if in_use.clone().any(is_lost) {
            return Some("a DKIM key cannot be opened, so mail leaves unsigned: see holdfast dkim show".to_owned());
        }
        let is_exposed = in_use.any(|pair| !state.is_secret(pair));
        is_exposed.then(|| "a removed node knows a DKIM key that still signs: see holdfast dkim show".to_owned())
    }
}

impl KeyState {
    /// Whether this node can unwrap the pair, and no removed node knows it.
    pub(super) fn is_secret(&self, pair: &DkimPair) -> bool {
        let wrapping_keys = self.wrapping_keys.as_ref();
        wrapping_keys
            .is_some_and(|wrapping_keys| wrapping_keys.is_wrapped_by_current(&pair.keys[0].wrapped_private_key))
    }
}
