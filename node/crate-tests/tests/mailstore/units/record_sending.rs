//! Tests of the module `mailstore::record::sending`.

use std::ops::Range;

use mailstore::limits::SENDING_WINDOW_MS;
use mailstore::record::{RecipientHash, SendingActivity, SendingReset, SuspicionReason};

fn hashes(numbers: Range<u64>) -> Vec<RecipientHash> {
    numbers.map(RecipientHash).collect()
}

#[test]
fn first_time_recipients_count_for_exactly_one_day() {
    let suspicion_at = |now_ms| {
        let mut activity = SendingActivity::default();
        activity.count_first_time(&hashes(0..1), 0);
        activity.count_first_time(&hashes(1..200), SENDING_WINDOW_MS - 1);
        activity.count_first_time(&hashes(200..202), now_ms);
        activity.suspicion
    };
    let reason = Some(SuspicionReason::FirstTimeRecipients);
    assert_eq!(suspicion_at(SENDING_WINDOW_MS), reason);
    assert_eq!(suspicion_at(2 * SENDING_WINDOW_MS - 2), reason);
    assert_eq!(suspicion_at(2 * SENDING_WINDOW_MS - 1), None);
}

#[test]
fn refusals_need_a_third_of_thirty_first_time_recipients() {
    let is_suspected = |addressed, refused: Range<u64>| {
        let mut activity = SendingActivity::default();
        activity.count_first_time(&hashes(0..addressed), 0);
        activity.count_refused(&hashes(refused.clone()), 1);
        activity.count_refused(&hashes(refused), 2);
        activity.suspicion == Some(SuspicionReason::Refusals)
    };
    assert!(is_suspected(30, 0..10));
    assert!(!is_suspected(30, 0..9) && !is_suspected(29, 0..29) && !is_suspected(30, 30..500));
}

#[test]
fn spam_needs_three_messages_and_ten_recipients_in_a_day() {
    let is_suspected = |messages: &[Range<u64>], interval_ms: u64| {
        let mut activity = SendingActivity::default();
        for (number, to) in (0..).zip(messages) {
            activity.count_spam(&hashes(to.clone()), number * interval_ms);
        }
        activity.suspicion == Some(SuspicionReason::Spam)
    };
    assert!(is_suspected(&[0..8, 8..9, 9..10], 1));
    assert!(!is_suspected(&[0..50, 50..100], 1) && !is_suspected(&vec![0..2; 40], 1));
    assert!(!is_suspected(&[0..20, 20..40, 40..60], SENDING_WINDOW_MS / 2));
}

#[test]
fn only_a_later_reset_ends_a_suspicion_and_trust_expires() {
    let reset = SendingReset {
        at_ms: 5,
        trusted_until_ms: 10,
    };
    let mut activity = SendingActivity::default();
    activity.count_first_time(&hashes(0..201), 0);
    activity.apply_reset(reset);
    activity.count_first_time(&hashes(0..201), 9);
    assert!(activity.is_empty());
    activity.count_first_time(&hashes(0..201), 10);
    activity.apply_reset(reset);
    activity.count_first_time(&[], 9 * SENDING_WINDOW_MS);
    assert!(activity.suspicion.is_some());
}
