//! Tests of the module `mail_model::address`.

use mail_model::{Address, LOCAL_BYTES_MAX};

#[test]
fn case_and_idn_form_are_normalized() {
    assert_eq!(
        Address::new("Ann@Example.ORG").unwrap(),
        Address::new("ann@example.org.").unwrap()
    );
    assert_eq!(
        Address::new("a@b\u{fc}cher.example").unwrap().domain().as_str(),
        "xn--bcher-kva.example"
    );
}

#[test]
fn quoted_local_part_equals_its_unquoted_form() {
    for (quoted, local) in [("\"a..b\"", "a..b"), ("\"a\\\"b\"", "a\"b"), ("\"a@b\"", "a@b")] {
        let address = Address::new(&format!("{quoted}@example.org")).unwrap();
        assert_eq!(address.local(), local);
        assert_eq!(address.quoted(), format!("{quoted}@example.org"));
    }
    assert_eq!(Address::new("\"a.b\"@example.org").unwrap().quoted(), "a.b@example.org");
    assert!(Address::new("\"\"@example.org").is_err());
}

#[test]
fn invalid_addresses_are_rejected() {
    for text in [
        "",
        "ann",
        "@example.org",
        "ann@",
        "ann@a..b",
        "ann@-a.b",
        "a\r@b.c",
        "ann@exa mple.org",
    ] {
        assert!(Address::new(text).is_err(), "{text}");
    }
    assert!(Address::new(&format!("{}@b.c", "x".repeat(LOCAL_BYTES_MAX + 1))).is_err());
}

#[test]
fn detail_is_split_at_the_first_plus() {
    let address = Address::new("ann+lists+x@example.org").unwrap();
    let (base, detail) = address.split_detail().unwrap();
    assert_eq!((base.to_string().as_str(), detail), ("ann@example.org", "lists+x"));
    assert_eq!(Address::new("+x@example.org").unwrap().split_detail(), None);
}
