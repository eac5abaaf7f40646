//! Which queued messages are reported to the administrator.

use admin::internals::queue::held::is_reported;
use admin::limits::JOURNAL_REPORT_LATE_MS;
use admin_api::{QueueReason, QueueRow};
use node_base::clock::now_ms;

#[test]
fn journal_reports_are_reported_once_they_are_held_or_late() {
    let (now, late) = (now_ms(), now_ms() - 2 * JOURNAL_REPORT_LATE_MS);
    for (name, reason, queued_ms, expected) in [
        (QueueRow::JOURNAL, QueueReason::Held, now, true),
        (QueueRow::JOURNAL, QueueReason::Deferred, now, false),
        (QueueRow::JOURNAL, QueueReason::Deferred, late, true),
        ("ann@a.org", QueueReason::Held, late, false),
        ("ann@a.org", QueueReason::Deferred, late, false),
        ("ann@a.org", QueueReason::Allowance, now, true),
    ] {
        let row = QueueRow {
            charged_to: Some(name.to_owned()),
            reason: Some(reason),
            queued_ms,
            ..QueueRow::default()
        };
        assert_eq!(is_reported(&row), expected, "{row:?}");
    }
}
