//! Fuzzes a domain's SPF record and further lines of its zone. Checks for no panic and a bounded number of DNS queries, and that
//! an invalid term makes any record a permanent error.

use spf::Sender;
use spf::limits::{SPF_HOSTS_MAX, SPF_TERMS_MAX};

// The zone of the crate's own tests.
#[path = "../../../node/crate-tests/tests/suite/spf/zone.rs"]
mod zone;

pub(crate) fn run(input: &[u8]) {
    let [kind, bytes @ ..] = input else { return };
    let text = String::from_utf8_lossy(bytes);
    let (terms, others) = text.split_once('\n').unwrap_or((&text, ""));
    let sender = Sender {
        local: ["ann", "a.b-c+d@e", "\u{e9}..", ""][usize::from(kind & 3)],
        ..zone::ann(if kind & 4 == 0 { "192.0.2.1" } else { "2001:db8::1" })
    };
    let check = |more: &str| zone::check(&format!("bank.test TXT v=spf1 {terms}{more}\n{others}"), sender);
    let (result, asked) = check("");
    assert_ne!(result, "none");
    assert!(asked.len() <= 1 + SPF_TERMS_MAX * (1 + SPF_HOSTS_MAX));
    // Skip this check if the other lines make the lookup of the record fail.
    if (result, asked.len()) != ("temperror", 1) {
        assert_eq!(check(" ip4:192.0.2.1/").0, "permerror");
    }
}
