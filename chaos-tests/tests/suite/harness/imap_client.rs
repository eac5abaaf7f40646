//! The IMAP client reads numbers from responses.

use chaos_tests::process::client::Appended;
use chaos_tests::process::client::imap::{exists, number_after, parse_uid_code};

#[test]
fn numbers_are_found_in_responses() {
    assert_eq!(number_after("* OK [UIDNEXT 7] next", "[UIDNEXT "), Some(7));
    assert_eq!(exists("* 12 EXISTS"), Some(12));
    assert_eq!(exists("* 12 EXPUNGE"), None);
    let appended = Appended {
        uid_validity: 3,
        uid: 9,
    };
    assert_eq!(parse_uid_code("[APPENDUID 3 9] done", "[APPENDUID "), Some(appended));
    assert_eq!(parse_uid_code("[APPENDUID 3 9:10] done", "[APPENDUID "), None);
}
