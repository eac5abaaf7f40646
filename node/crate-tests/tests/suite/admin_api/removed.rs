//! Tests of the module `admin_api::removed`.

use admin_api::{FindRemoved, RemovedRow};

#[test]
fn ambiguous_removed_address_requires_the_account_number() {
    let removed = |account, address: &str, kept_until_ms| RemovedRow {
        account,
        addresses: vec![address.to_owned()],
        removed_ms: 1,
        kept_until_ms,
        is_list: false,
        is_shared: false,
    };
    let all = || {
        vec![
            removed(7, "ann@a.org", Some(2)),
            removed(8, "bob@a.org", None),
            removed(9, "ann@a.org", Some(3)),
            removed(10, "bob@a.org", Some(3)),
        ]
    };
    let found = |account: &str| {
        FindRemoved {
            account: account.to_owned(),
        }
        .select(all())
        .map(|removed| removed.account)
    };
    assert_eq!(found("7").unwrap(), 7);
    assert_eq!(found("Bob@a.org").unwrap(), 10, "the other one cannot be had any more");
    assert!(found("ann@a.org").unwrap_err().starts_with("2 removed accounts"));
    assert!(found("8").is_err() && found("eve@a.org").is_err());
}
