//! The reply for each error of the store.

use imap_server::error::{End, Failure};
use imap_wire::response::{Code, Status};
use mailstore::{LimitKind, Rejection, StoreError};

fn reply(error: StoreError) -> Result<(Status, Option<Code<'static>>), End> {
    Failure::from(error)
        .into_reply()
        .map(|(status, code, _)| (status, code))
}

#[test]
fn each_error_class_maps_to_its_reply() {
    let cases = [
        (Rejection::NoSuchMailbox.into(), Code::NonExistent),
        (Rejection::MailboxExists.into(), Code::AlreadyExists),
        (Rejection::InboxStays.into(), Code::Cannot),
        (Rejection::HasChildren.into(), Code::HasChildren),
        (Rejection::OverQuota.into(), Code::OverQuota),
        (Rejection::Forbidden.into(), Code::NoPerm),
        (Rejection::Limit(LimitKind::Messages).into(), Code::Limit),
        (Rejection::UploadGone.into(), Code::Unavailable),
        (Rejection::Malformed.into(), Code::ServerBug),
        (StoreError::Expunged, Code::ExpungeIssued),
        (StoreError::Unavailable("cause".to_owned()), Code::Unavailable),
        (StoreError::Inconsistent("cause".to_owned()), Code::ServerBug),
        (StoreError::Damaged("cause".to_owned()), Code::Corruption),
    ];
    for (error, code) in cases {
        assert_eq!(reply(error), Ok((Status::No, Some(code))));
    }
}

#[test]
fn uncertain_outcome_gets_no_tagged_reply() {
    let Err(End::Bye(code, text)) = reply(StoreError::Uncertain("cause".to_owned())) else {
        panic!("a tagged reply")
    };
    assert_eq!(code, Some(Code::Unavailable));
    assert!(!text.contains("cause"), "{text}");
}

#[test]
fn missing_mailbox_reply_depends_on_its_role() {
    let missing = || StoreError::from(Rejection::NoSuchMailbox);
    assert!(matches!(
        Failure::from_target_error(missing()),
        Failure::No(Some(Code::TryCreate), _)
    ));
    assert!(matches!(
        Failure::from_selected_error(missing()),
        Failure::End(End::Bye(None, _))
    ));
    let quota = Failure::from_target_error(Rejection::OverQuota.into());
    assert!(matches!(quota, Failure::Store(_)));
}
