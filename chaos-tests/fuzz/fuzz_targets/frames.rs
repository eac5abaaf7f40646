//! Fuzzes the frames from other nodes: requests with their entries, payloads and blobs, and replies.
#![no_main]

use libfuzzer_sys::fuzz_target;
use mailstore::fuzzing::replication;

fuzz_target!(|frame: &[u8]| {
    replication::request(frame);
    replication::reply(frame);
});
