//! Fuzzes the decoding of on-disk records of shelves, replicas, mail groups and the directory.
#![no_main]

use libfuzzer_sys::fuzz_target;
use mailstore::fuzzing::{self, replication};

fuzz_target!(|input: &[u8]| {
    let [layer, kind, bytes @ ..] = input else { return };
    match layer % 4 {
        0 => replication::shelf::record(*kind, bytes),
        1 => replication::record(*kind, bytes),
        2 => fuzzing::record(*kind, bytes),
        _ => cluster_directory::fuzzing::record(*kind, bytes),
    }
});
