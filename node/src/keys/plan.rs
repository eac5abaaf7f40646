//! Decides the next step for the key of this node, and for a secret.
//!
//! Must not know: files, the network, the clock.

use std::collections::BTreeSet;

use cluster_config::Inventory;
use cluster_config::keys::{KeyEntry, Lineage};
use cluster_config::limits::KEY_RENEWALS_MAX;
use directory::{Keyring, SealedSecret};
use mail_model::NodeId;

use super::seal::Recipients;
use crate::limits::KEY_RENEWED_AFTER;
use crate::machines::key_entry;

/// What a node does with its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum KeyStep {
    /// Nothing.
    Wait,
    /// It has the directory enter the key.
    Enter,
    /// It deletes the former key.
    Forget,
    /// It makes the next key.
    Renew,
    /// It warns: the key no longer counts.
    Outdated,
    /// It warns: the key is due, and cannot be renewed once more.
    Exhausted,
}

/// `former` is the encryption key that the node still has from before its last renewal. `known` is its entry in the inventory,
/// which is later than that of the directory if the directory has continued from an old replica. `keyrings` has one for each
/// secret, the latest read first.
pub(super) fn key_step(
    own: &Lineage<'_>,
    former: Option<[u8; 32]>,
    (keyrings, known): (&[&Keyring], Option<&KeyEntry>),
    now_s: u64,
) -> KeyStep {
    let present = own.entry();
    let entered = keyrings.first().and_then(|keyring| keyring.keys.get(&present.node));
    let entered = entered.map(|key| key_entry(present.node, key));
    if entered.iter().chain(known).any(|entry| !own.counts(entry)) {
        return KeyStep::Outdated;
    }
    if entered != Some(present) {
        return KeyStep::Enter;
    }
    let secrets = keyrings.iter().flat_map(|keyring| &keyring.secret);
    let mut envelopes = secrets.flat_map(|secret| &secret.envelopes);
    match former {
        Some(former) if envelopes.any(|envelope| envelope.key == former) => KeyStep::Wait,
        Some(_) => KeyStep::Forget,
        // A key from the future comes from a wrong clock, and must not last until then.
        None if now_s.abs_diff(own.made_s()) < KEY_RENEWED_AFTER.as_secs() => KeyStep::Wait,
        None if present.renewals >= KEY_RENEWALS_MAX => KeyStep::Exhausted,
        None => KeyStep::Renew,
    }
}

/// Who is to get secrets. A recovered directory may list a node or a key that the inventory knows to be gone.
pub(super) fn recipients(keyring: &Keyring, inventory: &Inventory) -> Recipients {
    let present = keyring.keys.iter().filter(|(node, key)| {
        let is_outranked = |known: &KeyEntry| known.rank() > key_entry(**node, key).rank();
        !inventory.has_removed(**node) && !inventory.key(**node).is_some_and(is_outranked)
    });
    present.map(|(node, key)| (*node, key.encryption)).collect()
}

/// The one node that looks after a secret: of those that answer, the one that is most likely to open it.
pub(super) fn sealer(secret: Option<&SealedSecret>, to: &Recipients, dead: &BTreeSet<NodeId>) -> Option<NodeId> {
    let rank = |node: &NodeId| {
        let mut envelopes = secret.iter().flat_map(|secret| &secret.envelopes);
        let own = envelopes.find(|envelope| envelope.node == *node);
        (own.is_none_or(|own| own.key != to[node]), own.is_none(), *node)
    };
    to.keys().copied().filter(|node| !dead.contains(node)).min_by_key(rank)
}

/// How the envelopes of a secret fit its recipients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fit {
    /// Each has one for its present key.
    Whole,
    /// One has joined, or has another key: the secret is sealed anew.
    Lacking,
    /// A node knows it that must not: the secret is replaced.
    Leaked,
}

pub(super) fn fit(secret: &SealedSecret, to: &Recipients) -> Fit {
    let sealed = secret.envelopes.iter().map(|envelope| (&envelope.node, &envelope.key));
    if sealed.clone().any(|(node, _)| !to.contains_key(node)) {
        Fit::Leaked
    } else if sealed.eq(to) {
        Fit::Whole
    } else {
        Fit::Lacking
    }
}
