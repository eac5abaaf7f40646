//! Tests of the module `mail_model::mailbox_name`.

use mail_model::{DEPTH_MAX, InvalidName, MailboxName, NAME_BYTES_MAX};

#[test]
fn only_inbox_is_case_insensitive() {
    assert!(MailboxName::new("iNbOx").unwrap().is_inbox());
    assert_eq!(MailboxName::new("inbox/Work").unwrap().as_str(), "INBOX/Work");
    assert_eq!(MailboxName::new("Work/inbox").unwrap().as_str(), "Work/inbox");
    assert_eq!(MailboxName::new("inboxes").unwrap().as_str(), "inboxes");
}

#[test]
fn names_are_normalized_to_nfc() {
    assert_eq!(
        MailboxName::new("Caf\u{65}\u{301}").unwrap(),
        MailboxName::new("Caf\u{e9}").unwrap()
    );
}

#[test]
fn invalid_names_are_rejected() {
    let deep = vec!["a"; DEPTH_MAX + 1].join("/");
    let long = "x".repeat(NAME_BYTES_MAX + 1);
    let cases = [
        ("", InvalidName::Empty),
        ("/", InvalidName::Empty),
        ("a//b", InvalidName::Empty),
        ("a\0b", InvalidName::Character),
        ("a\u{2028}", InvalidName::Character),
        ("#news/x", InvalidName::Reserved),
        (&deep, InvalidName::TooDeep),
        (&long, InvalidName::TooLong),
    ];
    for (text, expected) in cases {
        assert_eq!(MailboxName::new(text), Err(expected), "{text}");
    }
}

#[test]
fn hierarchy_operations_follow_the_separator() {
    let name = MailboxName::new("a/b c/d/").unwrap();
    assert_eq!(name.leaf(), "d");
    let parent = name.parent().unwrap();
    assert_eq!(parent.as_str(), "a/b c");
    assert!(name.is_below(&parent) && !parent.is_below(&name) && !name.is_below(&name));
    assert!(!MailboxName::new("a/b cd").unwrap().is_below(&parent));
    assert_eq!(parent.join("d").unwrap(), name);
}
