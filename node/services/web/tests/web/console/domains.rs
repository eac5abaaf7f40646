//! How international domains are shown.

use web::console::domains::readable;

#[test]
fn international_domain_is_shown_in_both_forms() {
    assert_eq!(
        readable("xn--bcher-kva.example"),
        "bücher.example (xn--bcher-kva.example)"
    );
    assert_eq!(readable("example.org"), "example.org");
}
