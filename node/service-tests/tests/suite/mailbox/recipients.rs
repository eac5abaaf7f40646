//! Eviction from the cache of recipients.

use std::collections::BTreeSet;

use mail_model::AccountId;
use mailbox::limits::{RECIPIENT_CACHE_BYTES_MAX, RECIPIENT_CACHE_ENTRY_BYTES_MIN};
use mailbox::recipients::Slots;

#[test]
fn a_full_cache_evicts_the_account_that_was_used_least_recently() {
    let (mut slots, half) = (Slots::default(), RECIPIENT_CACHE_BYTES_MAX / 2);
    let [first, second, third] = [1, 2, 3].map(AccountId);
    for account in [first, second, first] {
        slots.open(account);
        slots.record_use(account, half);
    }
    slots.open(third);
    let cached = BTreeSet::from_iter(slots.by_account.keys().copied());
    assert_eq!(cached, BTreeSet::from([first, third]));
    assert_eq!(slots.bytes, half + RECIPIENT_CACHE_ENTRY_BYTES_MIN);
}
