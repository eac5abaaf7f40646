//! Fuzzes the decoding of on-disk records of shelves, replicas, mail groups and the directory, and of saved views.
//! Checks for no panic, and that a view survives being saved.

use mailstore::front::saved_views;
use mailstore::fuzzing::{self, replication};

pub(crate) fn run(input: &[u8]) {
    let [layer, kind, bytes @ ..] = input else { return };
    match layer % 5 {
        0 => replication::shelf::record(*kind, bytes),
        1 => replication::record(*kind, bytes),
        2 => fuzzing::record(*kind, bytes),
        3 => cluster_directory::fuzzing::record(*kind, bytes),
        _ => check_saved_view(&input[1..]),
    }
}

fn check_saved_view(content: &[u8]) {
    // The fuzzer could not find the hash.
    let file = [content, blake3::hash(content).as_bytes()].concat();
    let Some(view) = saved_views::decode(&file) else { return };
    let saved = saved_views::encode(&view);
    let again = saved_views::decode(&saved).unwrap();
    assert_eq!(again.entries.len(), view.entries.len());
    assert_eq!(saved_views::encode(&again), saved);
}
