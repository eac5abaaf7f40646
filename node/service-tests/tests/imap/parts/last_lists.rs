//! The mailbox lists that are remembered for an outage.

use std::collections::BTreeSet;
use std::time::Duration;

use imap_server::last_lists::{Entries, Entry, Key};
use imap_server::limits::{LAST_LIST_TTL, LAST_LISTS_MAILBOXES_MAX};
use mail_model::{AccountId, Rights};
use mailstore::query::MailboxList;
use tokio::time::Instant;

fn key(owner: u64) -> Key {
    (AccountId(owner), BTreeSet::new(), Rights::NONE)
}

fn entry(checked_at: Instant) -> Entry {
    let list = MailboxList {
        mailboxes: Vec::new(),
        subscriptions: Vec::new(),
        parents: BTreeSet::new(),
        special_use_mailboxes: None,
    };
    Entry { list, checked_at }
}

#[test]
fn list_lasts_through_an_outage_while_it_is_used() {
    let (mut entries, start) = (Entries::default(), Instant::now());
    entries.insert(key(1), entry(start));
    let is_found = [1, 2, 4].map(|periods| entries.get(&key(1), start + LAST_LIST_TTL * periods).is_some());
    assert_eq!(is_found, [true, true, false]);
}

#[test]
fn older_half_is_evicted_beyond_the_limit() {
    let (mut entries, start) = (Entries::default(), Instant::now());
    let last = LAST_LISTS_MAILBOXES_MAX as u64;
    for owner in 0..=last {
        entries.insert(key(owner), entry(start + Duration::from_millis(owner)));
    }
    assert_eq!(entries.size, LAST_LISTS_MAILBOXES_MAX / 2);
    assert!(entries.by_key.contains_key(&key(last)) && !entries.by_key.contains_key(&key(0)));
}
