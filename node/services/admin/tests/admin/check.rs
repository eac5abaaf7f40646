//! Who sees the details of a damaged message.

use admin::internals::check::content_for;
use admin::testing::certificate;
use admin::{Caller, Identity};

#[test]
fn only_a_certificate_sees_the_sender_and_subject_of_a_damaged_message() {
    let person = Caller {
        identity: Identity::Person { account: 1 },
        ..certificate()
    };
    assert_eq!(content_for(&person, "ann@a.org", "Plan"), "");
    assert_eq!(
        content_for(&certificate(), "ann@a.org", "Plan"),
        ", from ann@a.org: Plan"
    );
}
