//! The byte range of a partial FETCH.

use std::num::NonZeroU64;

use imap_server::fetch::section::partial_range;
use imap_wire::command::Partial;

fn partial(first: u64, len: u64) -> Option<Partial> {
    let len = NonZeroU64::new(len).unwrap();
    Some(Partial { offset: first, len })
}

#[test]
fn partial_range_is_clamped_to_its_section() {
    assert_eq!(partial_range(&(10..20), None), 10..20);
    assert_eq!(partial_range(&(10..20), partial(0, 4)), 10..14);
    assert_eq!(partial_range(&(10..20), partial(8, 100)), 18..20);
    assert_eq!(partial_range(&(10..20), partial(10, 1)), 20..20);
    assert_eq!(partial_range(&(10..20), partial(u64::MAX, u64::MAX)), 20..20);
}
