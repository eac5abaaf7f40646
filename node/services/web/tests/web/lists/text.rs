//! Addresses and links in the text of a post.

use web::lists::text::{hide_addresses, spans};

#[test]
fn addresses_are_hidden_and_other_signs_stay() {
    for (text, shown) in [
        (
            "Ann <ann@a.org>, bob+x@b.org.",
            "Ann <[address hidden]>, [address hidden].",
        ),
        ("https://a.org/?u=ann%40a.org&x", "https://a.org/?u=[address hidden]&x"),
        ("@ann: 3 @ 5, @@ -1 +1 @@", "@ann: 3 @ 5, @@ -1 +1 @@"),
    ] {
        assert_eq!(hide_addresses(text, "address hidden"), shown);
    }
}

#[test]
fn only_web_urls_become_links() {
    let spans = spans("(https://a.org/x), javascript:y http:// <http://b.org/A_(b)>.");
    let links = spans.iter().filter(|span| span.is_link).map(|span| span.text.as_str());
    assert_eq!(Vec::from_iter(links), ["https://a.org/x", "http://b.org/A_(b)"]);
}
