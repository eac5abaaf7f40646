//! Fuzzes the decoding of on-disk records of shelves, replicas, mail groups and the directory.

use mailstore::fuzzing::{self, replication};

pub(crate) fn run(input: &[u8]) {
    let [layer, kind, bytes @ ..] = input else { return };
    match layer % 4 {
        0 => replication::shelf::record(*kind, bytes),
        1 => replication::record(*kind, bytes),
        2 => fuzzing::record(*kind, bytes),
        _ => cluster_directory::fuzzing::record(*kind, bytes),
    }
}
