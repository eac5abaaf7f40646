//! Tests of the module `mailstore::front::list_cache`.

use std::sync::Arc;

use mail_model::{AccountId, MailboxId};
use mailstore::front::list_cache::ListCache;
use mailstore::limits::{LIST_CACHE_ENTRY_MESSAGES_MIN, LIST_CACHE_MESSAGES_MAX};

const ANN: AccountId = AccountId(1);

#[test]
fn least_recently_used_list_is_evicted() {
    let views = ListCache::default();
    let half = LIST_CACHE_MESSAGES_MAX / 2;
    let cache = |mailbox, messages| views.insert(ANN, &views.get(ANN, MailboxId(mailbox)), messages);
    let is_cached = |mailbox| Arc::strong_count(&views.get(ANN, MailboxId(mailbox))) > 1;
    cache(1, half);
    cache(2, half);
    cache(1, half);
    cache(3, LIST_CACHE_ENTRY_MESSAGES_MIN);
    assert_eq!([1, 2, 3].map(is_cached), [true, false, true]);
    cache(4, LIST_CACHE_MESSAGES_MAX + 1);
    cache(3, 1);
    assert_eq!([1, 3, 4].map(is_cached), [true, true, false]);
    assert_eq!(views.cached_messages(), half + LIST_CACHE_ENTRY_MESSAGES_MIN);
}

#[test]
fn list_in_use_is_found_even_if_not_cached() {
    let views = ListCache::default();
    let list = views.get(ANN, MailboxId(1));
    views.insert(ANN, &list, LIST_CACHE_MESSAGES_MAX + 1);
    (2..1_000).for_each(|mailbox| drop(views.get(ANN, MailboxId(mailbox))));
    assert!(Arc::ptr_eq(&list, &views.get(ANN, MailboxId(1))));
    assert!(views.tracked_lists() < 20);
}
