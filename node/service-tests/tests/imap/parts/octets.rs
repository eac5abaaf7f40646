//! Slices of a message's bytes.

use imap_server::octets::slice;

#[test]
fn slice_accounts_for_the_start_offset() {
    assert_eq!(slice(b"abcd", 10, &(0..100)), b"abcd");
    assert_eq!(slice(b"abcd", 10, &(11..13)), b"bc");
    assert_eq!(slice(b"abcd", 10, &(0..10)), b"");
    assert_eq!(slice(b"abcd", 10, &(14..20)), b"");
}
