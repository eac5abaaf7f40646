//! Tests of the module `ldap_tree::column`.

use ldap_tree::column::{Column, SEPARATOR};
use ldap_tree::schema::Syntax;
use memchr::memmem::Finder;

#[test]
fn substring_search_finds_what_a_scan_finds() {
    // Every fifth entry has no value, and every seventh a second one.
    let column = Column::build(Syntax::Uuid, false, |push| {
        for id in (3..2_000_u32).filter(|id| id % 5 != 0) {
            push(id, &(id * 7_919).to_string());
            push(id, if id % 7 == 0 { "a rather long second value" } else { "" });
        }
    });
    let needles: [&[u8]; 7] = [
        b"7",
        b"42",
        b"123",
        b"\xff15",
        b"19\xff",
        b"15830081",
        b"rather long second val",
    ];
    for (needle, ids) in needles
        .iter()
        .flat_map(|needle| [0..2_500, 509..1_027, 9..9].map(|ids| (needle, ids)))
    {
        let is_match =
            |value: &[u8]| memchr::memmem::find(&[&[SEPARATOR], value, &[SEPARATOR]].concat(), needle).is_some();
        let expected = Vec::from_iter(ids.clone().filter(|id| column.folded(*id).any(is_match)));
        assert!(ids.start > 0 || !expected.is_empty(), "{needle:?}");
        assert_eq!(
            Vec::from_iter(column.containing(&Finder::new(needle), ids)),
            expected,
            "{needle:?}"
        );
    }
}
