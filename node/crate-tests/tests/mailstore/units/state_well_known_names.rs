//! Tests of the module `mailstore::state::well_known_names`.

use mailstore::state::well_known_names::{NAMES, use_of};
use mailstore::testing::name;

#[test]
fn well_known_names_resolve_and_their_lists_are_unchanged() {
    for (special, names) in NAMES {
        for text in names.split(", ") {
            assert_eq!(use_of(name(text.trim()).as_str()), Some(special), "{text}");
        }
    }
    let all = NAMES.map(|(special, names)| format!("{} {names}", special.attribute()));
    assert_eq!(
        &blake3::hash(all.concat().as_bytes()).to_hex()[..16],
        "171c392d5f8fb5ed"
    );
}
