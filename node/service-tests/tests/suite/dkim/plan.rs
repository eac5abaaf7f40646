//! When keys are generated, used and withdrawn.

use cluster_config::sending::Signatures;
use cluster_directory::limits::DKIM_KEY_RETENTION_MS;
use cluster_directory::{DkimDomain, DkimKey, DkimKeys, DkimPair};
use dkim::limits::DKIM_ROTATION_INTERVAL;
use dkim::plan::{KeyAction, Presence, next_action, select_keys};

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
