//! Tests of the module `mail_model::list_address`.

use mail_model::{Address, ListAddress, ListRole};

#[test]
fn suffix_and_token_are_split_off() {
    for (local, expected) in [
        ("news", None),
        ("-owner", None),
        ("news+x", None),
        ("News-Owner", Some(("news", ListRole::Owner, None))),
        ("c++-bounces+a+b", Some(("c++", ListRole::Bounces, Some("a+b")))),
        (
            "a-join-leave+x-owner",
            Some(("a-join", ListRole::Leave, Some("x-owner"))),
        ),
    ] {
        let address = Address::new(&format!("{local}@example.org")).unwrap();
        let parts = ListAddress::split(&address);
        let found = parts.as_ref().map(|it| (it.list.local(), it.role, it.token.as_deref()));
        assert_eq!(found, expected, "{local}");
        assert!(parts.is_none_or(|parts| parts.join() == Some(address)), "{local}");
    }
}
