//! Tests of the module `mailstore::event`.

use mail_model::{AccountId, ModSeq};
use mailstore::event::{FETCH_TOPIC, OUTBOUND_TOPIC, PUSH_TOPIC, RELOCATED_EVENT, SCHEDULE_TOPIC};
use mailstore::{AccountEvent, changed_account};

#[test]
fn creation_is_no_change_of_mail() {
    let account = AccountId(7);
    for (modseq, expected) in [(1, None), (2, Some(account))] {
        let event = AccountEvent {
            account,
            modseq: ModSeq(modseq),
            mailboxes: Vec::new(),
            metadata: None,
        };
        assert_eq!(changed_account(account.0, &event.to_bytes()), expected);
    }
    assert_eq!(changed_account(account.0, RELOCATED_EVENT), Some(account));
    for topic in [OUTBOUND_TOPIC, PUSH_TOPIC, SCHEDULE_TOPIC, FETCH_TOPIC] {
        assert_eq!(changed_account(topic, &[]), None);
    }
}
