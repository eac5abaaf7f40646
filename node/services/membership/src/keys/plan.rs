//! Decides the next step for the key of this node, and for a secret.
//!
//! Must not know: files, the network, the clock.

use std::collections::BTreeSet;
use std::time::Duration;

use cluster_config::Inventory;
use cluster_config::keys::{KeyEntry, Lineage};
use cluster_config::limits::KEY_RENEWALS_MAX;
use cluster_directory::{Envelope, Keyring, SealedSecret};
use mail_model::NodeId;

use super::seal::Recipients;
use crate::limits::{KEY_RENEWAL_INTERVAL, SECRET_LOSS_TIMEOUT, SECRET_SEAL_TIMEOUT};
use crate::machines::key_entry;

/// The next step for the key of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeyStep {
    /// No action is due.
    Wait,
    /// Register the key in the directory.
    Register,
    /// Delete the former key.
    DeleteFormer,
    /// Generate the next key.
    Renew,
    /// Warn that the key is no longer valid.
    Outdated,
    /// Warn that the key is due for renewal but has reached the renewal limit.
    Exhausted,
}

/// Decides the next step for this node's key. `former` is the encryption key that the node still has from before its last
/// renewal. `inventory_entry` is the node's entry in the inventory, which is newer than the directory's entry if the directory
/// was recovered from an old replica. `keyrings` has one keyring per secret, the most recently read first.
pub(crate) fn key_step(
    lineage: &Lineage<'_>,
    former: Option<[u8; 32]>,
    (keyrings, inventory_entry): (&[&Keyring], Option<&KeyEntry>),
    now_s: u64,
) -> KeyStep {
    let current = lineage.entry();
    let registered = keyrings.first().and_then(|keyring| keyring.keys.get(&current.node));
    let registered = registered.map(|key| key_entry(current.node, key));
    if registered
        .iter()
        .chain(inventory_entry)
        .any(|entry| !lineage.is_accepted(entry))
    {
        return KeyStep::Outdated;
    }
    if registered != Some(current) {
        return KeyStep::Register;
    }
    let secrets = keyrings.iter().flat_map(|keyring| &keyring.secret);
    let mut envelopes = secrets.flat_map(|secret| &secret.envelopes);
    match former {
        Some(former) if envelopes.any(|envelope| envelope.key == former) => KeyStep::Wait,
        Some(_) => KeyStep::DeleteFormer,
        // A creation time in the future comes from a wrong clock, and must not postpone the renewal until that time.
        None if now_s.abs_diff(lineage.key_created_s()) < KEY_RENEWAL_INTERVAL.as_secs() => KeyStep::Wait,
        None if current.renewals >= KEY_RENEWALS_MAX => KeyStep::Exhausted,
        None => KeyStep::Renew,
    }
}

/// Returns the nodes that receive secrets. A recovered directory may list a node or key that the inventory knows to be gone.
pub(crate) fn recipients(keyring: &Keyring, inventory: &Inventory) -> Recipients {
    let current = keyring.keys.iter().filter(|(node, key)| {
        let is_outranked = |inventory_entry: &KeyEntry| inventory_entry.rank() > key_entry(**node, key).rank();
        !inventory.has_removed(**node) && !inventory.key(**node).is_some_and(is_outranked)
    });
    current.map(|(node, key)| (*node, key.encryption)).collect()
}

/// Picks the node that maintains a secret: the reachable node that is most likely to be able to open it.
pub(crate) fn choose_sealer(
    secret: Option<&SealedSecret>,
    recipients: &Recipients,
    dead: &BTreeSet<NodeId>,
) -> Option<NodeId> {
    let rank = |node: &NodeId| {
        let mut envelopes = secret.iter().flat_map(|secret| &secret.envelopes);
        let node_envelope = envelopes.find(|envelope| envelope.node == *node);
        (
            node_envelope.is_none_or(|node_envelope| node_envelope.key != recipients[node]),
            node_envelope.is_none(),
            *node,
        )
    };
    recipients
        .keys()
        .copied()
        .filter(|node| !dead.contains(node))
        .min_by_key(rank)
}

/// The inputs to a node's decision about a secret.
#[derive(Clone, Copy)]
pub(crate) struct SecretContext<'a> {
    pub(crate) node_id: NodeId,
    pub(crate) can_open: bool,
    /// Whether anything is lost when a node replaces the secret without having opened it.
    pub(crate) is_irreplaceable: bool,
    pub(crate) dead: &'a BTreeSet<NodeId>,
    /// How long some node has lacked an envelope, or has had an envelope that it must not have.
    pub(crate) unsealed_for: Duration,
    /// For how much of `unsealed_for` no node has joined, left or registered a key.
    pub(crate) stable_for: Duration,
}

/// The next step for a secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum SecretStep {
    /// No action is due.
    Idle,
    /// Create the secret, or write the next version if one is due.
    Maintain,
    /// Wait for these nodes, which may be able to open the secret.
    Await(Vec<NodeId>),
    /// Replace the secret, which no node can open any more.
    Replace,
}

/// Decides the next step. An irreplaceable secret is replaced only when no other node can open it, however long that node is
/// down.
pub(crate) fn secret_step(keyring: &Keyring, recipients: &Recipients, context: SecretContext<'_>) -> SecretStep {
    let SecretContext {
        node_id: own,
        dead,
        unsealed_for: waited,
        ..
    } = context;
    let is_sealer = choose_sealer(keyring.secret.as_ref(), recipients, dead) == Some(own);
    let unopened_secret = keyring
        .secret
        .as_ref()
        .filter(|_| context.is_irreplaceable && !context.can_open);
    let Some(secret) = unopened_secret else {
        // The sealer may answer its peers and yet be unable to change the directory.
        let takes_over = context.can_open && waited >= SECRET_SEAL_TIMEOUT;
        return if is_sealer || takes_over {
            SecretStep::Maintain
        } else {
            SecretStep::Idle
        };
    };
    let may_open = |envelope: &&Envelope| {
        let node = envelope.node;
        // A renewal keeps the former key, but a new admission has no former key. A running node that can open the secret would
        // have taken over by now.
        let has_renewed = keyring.keys.get(&node).is_some_and(|key| key.renewals > 0);
        let may_have_former = has_renewed && (dead.contains(&node) || context.stable_for < SECRET_LOSS_TIMEOUT);
        node != own
            && recipients
                .get(&node)
                .is_some_and(|key| *key == envelope.key || may_have_former)
    };
    let holders = Vec::from_iter(secret.envelopes.iter().filter(may_open).map(|envelope| envelope.node));
    match (holders.is_empty(), is_sealer) {
        (false, _) => SecretStep::Await(holders),
        (true, true) => SecretStep::Replace,
        (true, false) => SecretStep::Idle,
    }
}

/// How the envelopes of a secret match its recipients.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SealStatus {
    /// Each recipient has an envelope for its current key.
    Complete,
    /// A recipient has joined or changed its key, so the secret must be resealed.
    Incomplete,
    /// A node that is no longer a recipient knows the secret, so it must be replaced.
    Leaked,
}

pub(crate) fn seal_status(secret: &SealedSecret, recipients: &Recipients) -> SealStatus {
    let sealed = secret.envelopes.iter().map(|envelope| (&envelope.node, &envelope.key));
    if sealed.clone().any(|(node, _)| !recipients.contains_key(node)) {
        SealStatus::Leaked
    } else if sealed.eq(recipients) {
        SealStatus::Complete
    } else {
        SealStatus::Incomplete
    }
}
