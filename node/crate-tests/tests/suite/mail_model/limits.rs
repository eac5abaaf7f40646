//! Tests of the module `mail_model::limits`.

use std::time::Duration;

use mail_model::Limit;
use mail_model::limits::{Bound, documentation, limit_rows, table, with_public_names};

#[test]
fn a_limit_is_shown_with_its_value_unit_and_reason() {
    let domain = table().into_iter().find(|limit| limit.name == "DOMAIN_BYTES_MAX");
    let expected = Limit {
        part: "mail-model",
        name: "DOMAIN_BYTES_MAX".to_owned(),
        constant: "DOMAIN_BYTES_MAX",
        value: 255,
        unit: "bytes",
        protects: "Longest domain in octets (RFC 5321 4.5.3.1.2).".to_owned(),
    };
    assert_eq!(domain, Some(expected));
    assert!(table().iter().all(|limit| !limit.protects.is_empty()));
}

#[test]
fn documentation_is_joined_and_follows_see_references() {
    let source = "/// Not this.\n\n/// How long, past [`B_MS`],\n/// a `thing` may take (DESIGN D1).\n\
                  pub const A_MS: u64 = 1;\n/// See [`A_MS`].\npub(crate) const B_MS: u64 = 2;\n";
    assert_eq!(documentation(source, "A_MS"), "How long, past B_MS, a thing may take.");
    assert_eq!(documentation(source, "B_MS"), documentation(source, "A_MS"));
    assert_eq!(documentation(source, "C_MS"), "");
}

#[test]
fn a_renamed_constant_is_shown_and_mentioned_by_its_public_name() {
    let source = "/// Waits.\npub const A_TIMEOUT: u64 = 1;\n/// Less than [`A_TIMEOUT`].\npub const B: u64 = 0;\n";
    let rows =
        [("A_TIMEOUT", "A_WITHIN"), ("B", "B")].map(|(constant, name)| limit_rows("p", source, constant, name, &1_u64));
    let rows = with_public_names(rows.concat());
    assert_eq!((&*rows[0].name, &*rows[0].protects), ("A_WITHIN", "Waits."));
    assert_eq!(rows[1].protects, "Less than A_WITHIN.");
}

#[test]
fn units_are_those_of_the_name_or_the_type() {
    let unit = |name: &str, bound: &dyn Bound| limit_rows("p", "", "", name, bound)[0].unit;
    assert_eq!(unit("A_BYTES_MAX", &1_usize), "bytes");
    assert_eq!(unit("RETRY_MS_MAX", &1_u64), "ms");
    assert_eq!(unit("MEMORY_KIB", &1_u32), "KiB");
    assert_eq!(unit("WITHIN", &Duration::from_secs(1)), "ms");
    assert_eq!(unit("ITEMS_MAX", &1_u64), "count");
    let range = limit_rows("p", "", "", "A_BYTES", &(1..=9));
    assert_eq!((range[0].name.as_str(), range[1].value), ("A_BYTES.start", 9));
}
