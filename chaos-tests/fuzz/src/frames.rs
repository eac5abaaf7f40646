//! Fuzzes the frames from other nodes: requests with their entries, payloads and blobs, and replies.

use mailstore::fuzzing::replication;

pub(crate) fn run(frame: &[u8]) {
    replication::request(frame);
    replication::reply(frame);
}
