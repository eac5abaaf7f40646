//! Fuzzes what the servers that a node uses send: the frames of a backup over SSH, a bucket's list of versions, and an entry of
//! an LDAP source. Checks for no panic, that frames and listings survive being written, that a file's original is its oldest
//! version, and that a DN has no control characters.

use backup_archive::destination::{fuzz_ssh_frames, fuzz_version_listing};
use cluster_directory::text::is_control;
use ldap3::asn1::parse_tag;

use self::entry::Entry;

// The source files are included, because their crate does not export the parser.
#[path = "../../../node/services/directory-sync/src/entry.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod entry;
#[path = "../../../node/services/directory-sync/src/text.rs"]
pub(crate) mod text;

/// The limits that the included files read.
pub(crate) mod limits {
    pub(crate) const SOURCE_RANGE_VALUES: usize = 1_000;
    pub(crate) const SYNC_LINE_BYTES_MAX: usize = 20;
}

/// The start of the year 2020.
const VERSIONS_SINCE_MS: u64 = 1_577_836_800_000;

pub(crate) fn run(input: &[u8]) {
    futures::executor::block_on(fuzz_ssh_frames(input));
    let page = String::from_utf8_lossy(input);
    fuzz_version_listing(&page, VERSIONS_SINCE_MS);
    let line = text::line(&page);
    assert!(line.len() <= limits::SYNC_LINE_BYTES_MAX && !line.contains(is_control));
    if let Some(entry) = parse_tag(input).ok().and_then(|(_, message)| Entry::decode(message)) {
        assert!(!entry.dn.contains(is_control));
        for (name, first_missing) in &entry.incomplete {
            assert!(*first_missing > 0 && entry::range_of(name, *first_missing).starts_with(name));
        }
    }
}
