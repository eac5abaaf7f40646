//! The description of a delivery's outcome.

use admin::internals::trace::{Names, describe_outcome};
use delivery::log::LoggedOutcome;

#[test]
fn trace_row_shows_the_mailbox_or_the_smtp_reply() {
    let accepted = LoggedOutcome::Accepted {
        account: 7,
        mailbox: Some(3),
        uid: Some(12),
        email: None,
        queued: false,
        first: Some("abc".to_owned()),
    };
    assert_eq!(
        (accepted.name(), describe_outcome(&accepted, &Names::new())),
        ("accepted", "account 7 mailbox 3 uid 12, the same as abc".to_owned())
    );
    let refused = LoggedOutcome::Refused {
        code: 550,
        enhanced: Some("5.1.1".to_owned()),
        text: "no such user".to_owned(),
    };
    assert_eq!(
        (refused.name(), describe_outcome(&refused, &Names::new())),
        ("refused", "550 5.1.1 no such user".to_owned())
    );
}
