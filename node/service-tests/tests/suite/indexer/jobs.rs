//! The order in which accounts are indexed.

use std::collections::BTreeSet;

use indexer::Depth;
use indexer::jobs::Jobs;
use mail_model::{AccountId, GroupId};
use mailbox::index::AccountKey;

fn key(group: u32, account: u64) -> AccountKey {
    AccountKey {
        group: GroupId(group),
        account: AccountId(account),
    }
}

#[test]
fn a_request_goes_first_and_an_account_waits_until_its_last_changes_are_examined() {
    let (mut jobs, one, two) = (Jobs::default(), key(1, 1), key(1, 2));
    for (account, depth) in [
        (one, Depth::Purge),
        (one, Depth::Changes),
        (two, Depth::Changes),
        (two, Depth::Gaps),
    ] {
        jobs.add(account, depth);
    }
    assert_eq!(jobs.next_examination(), Some((two, Depth::Gaps)));
    jobs.end_examination(two, 50);
    assert_eq!(jobs.next_examination(), Some((one, Depth::Purge)));
    assert_eq!((jobs.waiting(), jobs.has_purges()), ((2, 50), true));
    jobs.end_examination(one, 0);
    assert_eq!((jobs.next_examination(), jobs.has_purges()), (None, false));
    assert_eq!((jobs.next_build(), jobs.waiting()), (Some(two), (1, 50)));
    jobs.end_build(two, 0);
    assert_eq!(jobs.next_examination(), Some((two, Depth::Changes)));
    jobs.end_examination(two, 0);
    assert_eq!(jobs.waiting(), (0, 0));
}

#[test]
fn only_examinations_of_changes_can_wait() {
    for depth in [Depth::Changes, Depth::Gaps, Depth::Purge, Depth::Rebuild] {
        let mut jobs = Jobs::default();
        jobs.add(key(1, 1), Depth::Changes);
        jobs.add(key(1, 2), depth);
        assert_eq!(jobs.can_wait(), depth == Depth::Changes, "{depth:?}");
    }
}

#[test]
fn new_mail_does_not_wait_for_a_pass_and_a_later_pass_keeps_the_order() {
    let (mut jobs, one, two) = (Jobs::default(), key(1, 1), key(1, 2));
    jobs.add_to_pass(one);
    jobs.add_to_pass(two);
    jobs.add(two, Depth::Changes);
    assert_eq!(jobs.waiting(), (2, 0));
    assert_eq!(jobs.next_examination(), Some((two, Depth::Changes)));
    jobs.end_examination(two, 0);
    assert_eq!(jobs.next_examination(), None);
    assert!(jobs.has_purges() && !jobs.has_backlog());
    assert!(jobs.advance_pass());
    assert_eq!(jobs.next_examination(), Some((one, Depth::Purge)));
    jobs.end_examination(one, 0);
    jobs.add_to_pass(one);
    jobs.add_to_pass(two);
    for account in [two, one] {
        assert!(jobs.advance_pass());
        assert_eq!(jobs.next_examination(), Some((account, Depth::Purge)));
        jobs.end_examination(account, 0);
    }
    assert!(!jobs.advance_pass() && !jobs.has_purges());
}

#[test]
fn a_failed_purge_is_retried_and_its_group_does_not_delay_others() {
    let mut jobs = Jobs::default();
    [key(1, 1), key(1, 2), key(2, 3)]
        .into_iter()
        .for_each(|account| jobs.add(account, Depth::Purge));
    jobs.next_examination();
    jobs.fail("no leader".to_owned(), true);
    assert_eq!(jobs.next_examination(), Some((key(2, 3), Depth::Purge)));
    jobs.end_examination(key(2, 3), 0);
    assert_eq!((jobs.waiting().0, jobs.last_error().as_deref()), (2, Some("no leader")));
    assert_eq!(jobs.purge_error().as_deref(), Some("no leader"));
    jobs.retry();
    let retried = BTreeSet::from_iter(std::iter::from_fn(|| jobs.next_examination()));
    assert_eq!(retried, [1, 2].map(|account| (key(1, account), Depth::Purge)).into());
}
