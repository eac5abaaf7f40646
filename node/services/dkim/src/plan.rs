//! Decides when key pairs are created and withdrawn, and which keys sign for a domain.
//!
//! Must not know: the network, the clock.

use cluster_config::sending::{Algorithm, Signatures};
use cluster_directory::{DkimDomain, DkimKeys, DkimPair};

use super::limits::{DKIM_REASON_BYTES_MAX, DKIM_ROTATION_INTERVAL};

/// The next change to the key pairs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum KeyAction {
    Generate,
    Withdraw(u64),
}

/// `is_secret` tells whether a pair is unknown to all removed nodes. Without a zone an administrator must publish each new pair,
/// so age alone does not trigger rotation.
pub(super) fn next_action(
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
pub(super) enum Presence {
    Everywhere,
    /// Only some servers have the record, or some servers do not answer.
    Unsure(String),
    /// All servers have answered, and none has the record.
    Nowhere(String),
}

/// Selects the signing keys of a domain. For each `wanted` algorithm it takes the newest key whose record is on all servers. A
/// key in use stays until a newer one replaces it, or no server has its record. `presence` has one entry per pair.
pub(super) fn select_keys(
    wanted: Signatures,
    pairs: &[DkimPair],
    old: &DkimDomain,
    presence: &[[Presence; 2]],
) -> DkimDomain {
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

#[cfg(test)]
mod tests {
    use cluster_directory::DkimKey;
    use cluster_directory::limits::DKIM_KEY_RETENTION_MS;

    use super::*;

    fn pair(number: u64, domains: u64, last_unused_ms: Option<u64>) -> DkimPair {
        let (public, wrapped) = (Vec::new(), Vec::new());
        let key = DkimKey {
            public,
            wrapped_private_key: wrapped,
        };
        DkimPair {
            number,
            created_ms: 0,
            keys: [key.clone(), key],
            domain_counts: [domains; 2],
            last_unused_ms,
        }
    }

    fn keys(pairs: &[DkimPair], is_rotation_requested: bool) -> DkimKeys {
        DkimKeys {
            pairs: pairs.to_vec(),
            is_rotation_requested,
            ..DkimKeys::default()
        }
    }

    #[test]
    fn a_pair_is_replaced_on_request_after_a_removal_and_by_age_only_with_a_zone() {
        let (one, old_ms) = ([pair(1, 1, None)], DKIM_ROTATION_INTERVAL.as_secs() * 1_000);
        assert_eq!(
            next_action(&keys(&[], false), |_| true, false, 0),
            Some(KeyAction::Generate)
        );
        assert_eq!(
            next_action(&keys(&one, true), |_| true, false, 0),
            Some(KeyAction::Generate)
        );
        assert_eq!(
            next_action(&keys(&one, false), |_| false, false, 0),
            Some(KeyAction::Generate)
        );
        assert_eq!(
            next_action(&keys(&one, false), |_| true, true, old_ms),
            Some(KeyAction::Generate)
        );
        assert_eq!(next_action(&keys(&one, false), |_| true, true, old_ms - 1), None);
        assert_eq!(next_action(&keys(&one, false), |_| true, false, old_ms), None);
    }

    #[test]
    fn third_pair_waits_until_an_older_one_is_unused() {
        let next = |pairs: [DkimPair; 2], is_rotation_requested, now_ms| {
            next_action(&keys(&pairs, is_rotation_requested), |_| true, false, now_ms)
        };
        let switched = || [pair(1, 0, Some(5)), pair(2, 1, None)];
        assert_eq!(next(switched(), true, DKIM_KEY_RETENTION_MS + 4), None);
        assert_eq!(
            next(switched(), false, DKIM_KEY_RETENTION_MS + 5),
            Some(KeyAction::Withdraw(1))
        );
        let unpublished = || [pair(1, 1, None), pair(2, 0, None)];
        assert_eq!(next(unpublished(), false, 0), None);
        assert_eq!(next(unpublished(), true, 0), Some(KeyAction::Withdraw(2)));
    }

    #[test]
    fn unwanted_key_neither_signs_nor_is_reported_missing() {
        let before = DkimDomain {
            pairs: [Some(1); 2],
            unused_key_reason: None,
        };
        let found = [[Presence::Everywhere, Presence::Unsure("unsure".to_owned())]];
        for (wanted, pairs) in [(Signatures::Rsa, [Some(1), None]), (Signatures::None, [None; 2])] {
            let after = select_keys(wanted, &[pair(1, 1, None)], &before, &found);
            assert_eq!((after.pairs, after.unused_key_reason), (pairs, None));
        }
    }

    #[test]
    fn a_key_begins_to_sign_when_every_server_has_it_and_stops_when_none_has() {
        let presence = |letter| match letter {
            'e' => Presence::Everywhere,
            'u' => Presence::Unsure("unsure".to_owned()),
            _ => Presence::Nowhere("nowhere".to_owned()),
        };
        // The previous signing key, the presence of the former and the newest key, the new signing key, and what is reported
        // missing.
        for (old, found, new, missing_reason) in [
            (None, "nu", None, Some("unsure")),
            (None, "ee", Some(2), None),
            (None, "en", Some(1), Some("nowhere")),
            (None, "un", None, Some("nowhere")),
            (Some(1), "uu", Some(1), Some("unsure")),
            (Some(1), "ue", Some(2), None),
            (Some(1), "nn", None, Some("nowhere")),
            (Some(2), "eu", Some(2), None),
            (Some(2), "en", Some(1), Some("nowhere")),
            (Some(9), "uu", None, Some("unsure")),
        ] {
            let before = DkimDomain {
                pairs: [old, None],
                unused_key_reason: None,
            };
            let found = Vec::from_iter(found.chars().map(|letter| [presence(letter), Presence::Everywhere]));
            let after = select_keys(Signatures::Both, &[pair(1, 0, None), pair(2, 0, None)], &before, &found);
            assert_eq!(
                (after.pairs, after.unused_key_reason.as_deref()),
                ([new, Some(2)], missing_reason),
                "{old:?} {found:?}"
            );
        }
    }
}
