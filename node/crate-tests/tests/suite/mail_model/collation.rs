//! Tests of the module `mail_model::collation`.

use mail_model::collation_key;

#[test]
fn collation_ignores_case_and_composition() {
    assert_eq!(collation_key("\u{e4}rger"), collation_key("A\u{308}RGER"));
    let ascending = ["a", "Az", "\u{e4}", "B", "_", "\u{df}"].map(collation_key);
    assert!(ascending.is_sorted(), "{ascending:?}");
}
