//! Tests of the module `pop3_wire::maildrop`.

use pop3_wire::maildrop::BadNumber;
use pop3_wire::{InvalidUidl, Maildrop, check_uidl};

#[test]
fn deletion_marks_change_totals_but_not_message_numbers() {
    let mut maildrop = Maildrop::new();
    for (octets, uidl) in [(10, "a"), (20, "bb"), (30, "c")] {
        maildrop.push(octets, uidl).unwrap();
    }
    maildrop.delete(1);
    maildrop.delete(1);
    assert_eq!((maildrop.count(), maildrop.octets()), (2, 40));
    assert_eq!(maildrop.find(4), Err(BadNumber::Absent));
    assert_eq!(maildrop.find(2), Err(BadNumber::Deleted));
    assert_eq!(maildrop.find(3), Ok(2));
    assert_eq!(maildrop.uidl_of(2), Some("c"));
    assert_eq!((maildrop.uidl_of(1), maildrop.octets_of(1)), (None, None));
    assert_eq!(maildrop.deleted_indexes(), [1]);
    maildrop.reset();
    assert_eq!((maildrop.count(), maildrop.octets()), (3, 60));
    assert_eq!(maildrop.uidl_of(1), Some("bb"));
    assert_eq!(maildrop.find(0), Err(BadNumber::Absent));
    assert_eq!(maildrop.find(4), Err(BadNumber::Absent));
    assert_eq!(maildrop.find(u64::MAX), Err(BadNumber::Absent));
}

#[test]
fn only_printable_ids_of_seventy_octets_are_legal() {
    assert_eq!(check_uidl("!~"), Ok(()));
    assert_eq!(check_uidl(&"x".repeat(70)), Ok(()));
    for invalid_uidl in ["", "a b", "a\u{7f}", "\u{e4}", &"x".repeat(71)] {
        assert_eq!(check_uidl(invalid_uidl), Err(InvalidUidl), "{invalid_uidl:?}");
        assert_eq!(Maildrop::new().push(1, invalid_uidl), Err(InvalidUidl));
    }
}
