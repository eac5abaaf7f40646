//! Tests of the module `mail_model::dsn`.

use mail_model::{original_address, typed_address};

#[test]
fn original_recipient_encodes_as_ascii_and_round_trips() {
    for (address, original) in [
        ("Ann+x@a.org", "rfc822;Ann+x@a.org"),
        ("j\u{f6}rg+x@a.org", r"utf-8;j\x{F6}rg\x{2B}x@a.org"),
    ] {
        let (kind, text) = typed_address(address);
        assert_eq!(format!("{kind};{text}"), original);
        assert_eq!(original_address(original).as_deref(), Some(address));
    }
    for invalid in [
        "ann@a.org",
        "x400;c=de",
        r"utf-8;\x{D}",
        r"utf-8;\x{110000}",
        r"utf-8;\x{F6",
    ] {
        assert_eq!(original_address(invalid), None, "{invalid}");
    }
}
