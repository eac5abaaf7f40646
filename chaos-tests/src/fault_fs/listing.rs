//! Directory listings, and how a faulty link corrupts them.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;

use fuser::FileType;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::fault::Listing;

/// A name in a directory.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub(super) number: u64,
    pub(super) file_type: FileType,
    pub(super) name: OsString,
}

/// Returns the corrupted form of a listing.
pub(super) fn corrupt_listing(entries: Vec<Entry>, listing: Listing, seed: u64) -> Vec<Entry> {
    let is_dot_entry = |entry: &Entry| entry.name == "." || entry.name == "..";
    match listing {
        Listing::Empty => entries.into_iter().filter(is_dot_entry).collect(),
        Listing::Without(index) => {
            let (mut dot_entries, mut others): (Vec<_>, Vec<_>) = entries.into_iter().partition(is_dot_entry);
            others.sort_by(|one, other| one.name.cmp(&other.name));
            if let Some(index) = index.checked_rem(others.len()) {
                others.remove(index);
            }
            dot_entries.append(&mut others);
            dot_entries
        }
        Listing::Garbled => {
            let mut rng = StdRng::seed_from_u64(seed);
            let garble = |mut entry: Entry| {
                if !is_dot_entry(&entry) {
                    entry.name = garbled(&entry.name, &mut rng);
                }
                entry
            };
            entries.into_iter().map(garble).collect()
        }
    }
}

/// Flips a bit in every other letter. The kernel rejects names that contain a slash or NUL.
fn garbled(name: &OsStr, rng: &mut StdRng) -> OsString {
    let mut bytes = name.as_bytes().to_vec();
    let first = rng.random_range(0..2_usize.min(bytes.len()));
    for byte in bytes.iter_mut().skip(first).step_by(2) {
        let flipped = *byte ^ (1 << rng.random_range(0..7));
        if !matches!(flipped, 0 | b'/') {
            *byte = flipped;
        }
    }
    OsStr::from_bytes(&bytes).to_owned()
}
