//! Decides when key pairs are created and withdrawn, and which keys sign for a domain.
//!
//! Must not know: the network, the clock.

use cluster_config::sending::{Algorithm, Signatures};
use cluster_directory::{DkimDomain, DkimKeys, DkimPair};

use super::limits::{DKIM_REASON_BYTES_MAX, DKIM_ROTATION_INTERVAL};

/// The next change to the key pairs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyAction {
    /// Generate a new pair.
    Generate,
    /// Withdraw the pair with this number.
    Withdraw(u64),
}

/// `is_secret` tells whether a pair is unknown to all removed nodes. Without a zone an administrator must publish each new pair,
/// so age alone does not trigger rotation.
pub fn next_action(
    keys: &DkimKeys,
    is_secret: impl Fn(&DkimPair) -> bool,
    has_zone: bool,
    now_ms: u64,
) -> Option<KeyAction> {
    let is_old = |pair: &DkimPair| now_ms.saturating_sub(pair.created_ms) / 1_000 >= DKIM_ROTATION_INTERVAL.as_secs();
    let is_due = |pair| keys.is_rotation_requested || !is_secret(pair) || has_zone && is_old(pair);
    match &keys.pairs[..] {
        [] => Some(KeyAction::Generate),
        [only] if is_due(only) => Some(KeyAction::Generate),
        [former, _] if former.is_withdrawable(now_ms) => Some(KeyAction::Withdraw(former.number)),
        [_, newest] if is_due(newest) && newest.is_withdrawable(now_ms) => Some(KeyAction::Withdraw(newest.number)),
        _ => None,
    }
}

/// Which authoritative servers have the record of a key. The string says what is wrong, and on which server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Presence {
    /// Every server has the record.
    Everywhere,
    /// Only some servers have the record, or some servers do not answer.
    Unsure(String),
    /// All servers have answered, and none has the record.
    Nowhere(String),
}

/// Selects the signing keys of a domain. For each `wanted` algorithm it takes the newest key whose record is on all servers. A
/// key in use stays until a newer one replaces it, or no server has its record. `presence` has one entry per pair.
pub fn select_keys(wanted: Signatures, pairs: &[DkimPair], old: &DkimDomain, presence: &[[Presence; 2]]) -> DkimDomain {
    let mut new = DkimDomain::default();
    for algorithm in Algorithm::ALL
        .into_iter()
        .filter(|algorithm| wanted.includes(*algorithm))
    {
        let index = algorithm as usize;
        for (pair, presence) in pairs.iter().zip(presence).rev() {
            match &presence[index] {
                Presence::Everywhere => {}
                Presence::Unsure(_) if old.pairs[index] == Some(pair.number) => {}
                Presence::Unsure(reason) | Presence::Nowhere(reason) => {
                    let truncated_reason = || reason[..reason.floor_char_boundary(DKIM_REASON_BYTES_MAX)].to_owned();
                    new.unused_key_reason.get_or_insert_with(truncated_reason);
                    continue;
                }
            }
            new.pairs[index] = Some(pair.number);
            break;
        }
    }
    new
}
