//! Tests of the module `mail_transfer::source::state`.

use mail_model::{Uid, UidValidity};
use mail_transfer::protocol::Numbers;
use mail_transfer::source::SourceState;

/// Each folder has a name, UIDVALIDITY, UIDNEXT and message count.
fn state(folders: &[(&str, u32, u32, u32)]) -> SourceState {
    let folder = |&(name, uid_validity, uid_next, count): &(&str, u32, u32, u32)| {
        let numbers = Numbers {
            uid_validity: UidValidity::new(uid_validity).unwrap(),
            uid_next: Uid::new(uid_next).unwrap(),
            highest_modseq: None,
        };
        (vec![name.to_owned()], Some((numbers, count)))
    };
    SourceState(folders.iter().map(folder).collect())
}

#[test]
fn only_new_mail_counts_as_growth() {
    let earlier = state(&[("a", 1, 5, 3), ("b", 1, 5, 3)]);
    assert!(state(&[("a", 1, 7, 5), ("b", 1, 5, 3)]).has_only_grown_since(&earlier));
    assert!(state(&[("a", 2, 1, 0)]).has_only_grown_since(&state(&[("a", 1, 1, 0)])));
    for other in [
        state(&[("a", 1, 6, 4), ("b", 1, 5, 2)]),
        state(&[("a", 1, 6, 3), ("b", 1, 5, 3)]),
        state(&[("a", 1, 4, 2), ("b", 1, 5, 3)]),
        state(&[("a", 2, 5, 3), ("b", 1, 5, 3)]),
        state(&[("a", 1, 5, 3), ("c", 1, 5, 3)]),
    ] {
        assert!(!other.has_only_grown_since(&earlier), "{other:?}");
    }
}
