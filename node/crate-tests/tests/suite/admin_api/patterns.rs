//! Tests of the module `admin_api::patterns`.

use admin_api::matches_pattern;

#[test]
fn patterns_match_whole_addresses() {
    let matching = ["*", "*@A.org", "a*n@*.org", "ann@a.org*"].map(|pattern| matches_pattern(pattern, "ann@a.org"));
    let others = ["*@a.or", "nn*", "ann@*@a.org", "*b*"].map(|pattern| matches_pattern(pattern, "ann@a.org"));
    assert_eq!((matching, others), ([true; 4], [false; 4]));
}
