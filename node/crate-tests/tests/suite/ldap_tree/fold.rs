//! Tests of the module `ldap_tree::fold`.

use ldap_tree::fold::{spell_time, time};

#[test]
fn times_are_folded_to_utc() {
    assert_eq!(spell_time(1_700_000_000_999), "20231114221320Z");
    assert_eq!(time("2024010100+0130").unwrap(), "20231231223000Z");
    assert_eq!(time("2024010100,5-01").unwrap(), "20240101013000Z");
    assert_eq!(time("20240101000000.0Z").unwrap(), "20240101000000Z");
    assert_eq!(time("20240101000000.25Z").unwrap(), "20240101000000Z250000000");
    for text in [
        "2024010100",
        "20240230000000Z",
        "20240101Z",
        "2024010100.Z",
        "2024010100Z1",
        "2024010100+24",
    ] {
        assert_eq!(time(text), None, "{text}");
    }
}
