//! All faults that one shelf is opened under.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};

use super::files::Files;
use super::rig::{Layout, Rig};
use crate::fault_fs::{Call, CallFault, FileKind, Links, Listing, TracedCall};

const LOG_BLOCK_BYTES: usize = 32 << 10;
const RECORD_HEADER_BYTES: usize = 7;
const WRONG_BITS_PER_WRITE: u64 = 8;

pub(super) struct Case {
    /// The case's row in the report.
    pub(super) kind: &'static str,
    pub(super) fault: Fault,
}

pub(super) enum Fault {
    SingleCall(TracedCall, CallFault),
    NoLinks(Links),
    /// The file has different contents or is missing. The string describes the damage.
    Damage(PathBuf, Option<Vec<u8>>, String),
    /// The shelf also has these files of a rollback directory. The string describes them.
    OldRollback(Files, String),
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::SingleCall(call, call_fault) => write!(f, "{call_fault:?} at {call:?}"),
            Self::NoLinks(links) => write!(f, "without {links:?} links"),
            Self::Damage(path, _, description) => write!(f, "{} {description}", path.display()),
            Self::OldRollback(_, description) => write!(f, "db.before {description}"),
        }
    }
}

/// Every case for the shelf of `rig`.
pub(super) fn all(rig: &Rig) -> Vec<Case> {
    let mut cases = Vec::new();
    let mut add = |kind, fault| cases.push(Case { kind, fault });
    faulty_calls(rig, &mut add);
    wrong_writes(rig, &mut add);
    for call in &rig.writer_calls {
        let is_mutating = matches!(
            call.call,
            Call::Write | Call::Create | Call::Remove | Call::Rename | Call::Sync
        );
        if is_mutating && !is_text_log(&call.path) {
            add(
                "power cut at a call",
                Fault::SingleCall(call.clone(), CallFault::PowerCut),
            );
        }
    }
    for links in [Links::Symbolic, Links::Any] {
        add("no links", Fault::NoLinks(links));
    }
    // A move copies damaged files as they are, and the opening then meets them as on the other shelves.
    if rig.layout == Layout::Moving {
        return cases;
    }
    old_rollbacks(rig, &mut add);
    for (path, bytes) in &rig.files {
        flipped_headers(rig, path, bytes, &mut add);
        damaged_file(rig, path, bytes, &mut add);
    }
    cases
}

fn faulty_calls(rig: &Rig, add: &mut impl FnMut(&'static str, Fault)) {
    for (number, call) in (1_u64..).zip(&rig.reader_calls) {
        let fault_on_call = |call_fault| Fault::SingleCall(call.clone(), call_fault);
        match call.call {
            Call::Read => {
                let any_bit = CallFault::Bit(scatter(number));
                for call_fault in [any_bit, CallFault::Zeros, CallFault::End, CallFault::Error] {
                    add("a read wrong once", fault_on_call(call_fault));
                }
            }
            Call::List => {
                let names = rig
                    .files
                    .keys()
                    .filter(|path| path.parent().is_some_and(|dir| dir.ends_with("db")))
                    .count();
                let incomplete_listings = (0..names).map(Listing::Without);
                for listing in incomplete_listings.chain([Listing::Empty, Listing::Garbled]) {
                    add("a listing wrong once", fault_on_call(CallFault::Listing(listing)));
                }
            }
            _ => {}
        }
    }
}

/// Each write of a process that opens and closes the shelf, except those of compactions. RocksDB starts them after it has written
/// its options.
fn wrong_writes(rig: &Rig, add: &mut impl FnMut(&'static str, Fault)) {
    let mut is_open = false;
    let writes = rig.reader_calls.iter().filter(|call| call.call == Call::Write);
    for (number, call) in (1_u64..).zip(writes.filter(|call| !is_text_log(&call.path))) {
        // A move copies the old options. RocksDB writes new ones under a temporary name.
        is_open |= call.path.to_string_lossy().contains("OPTIONS") && call.path.extension().is_some();
        let kind = match FileKind::of(&call.path) {
            FileKind::Sst | FileKind::Manifest if is_open => continue,
            FileKind::Sst => "a write of a table wrong",
            FileKind::Blob => "a write of a blob file wrong",
            _ => "another write wrong",
        };
        let bits = (0..WRONG_BITS_PER_WRITE).map(|bit| CallFault::Bit(scatter(number * WRONG_BITS_PER_WRITE + bit)));
        for call_fault in bits.chain([CallFault::Zeros]) {
            add(kind, Fault::SingleCall(call.clone(), call_fault));
        }
    }
}

/// The database of each earlier opening as `db.before`, whole and without each of its files. A copy of a shelf has that if it was
/// made during an opening, and refreshed without deleting.
fn old_rollbacks(rig: &Rig, add: &mut impl FnMut(&'static str, Fault)) {
    for (opening, earlier) in rig.earlier_files.iter().enumerate() {
        let linked = earlier.iter().filter_map(|(path, bytes)| {
            let name = path.strip_prefix(rig.database()).ok()?;
            Some((rig.database().with_extension("before").join(name), bytes.clone()))
        });
        let whole: Files = linked.collect();
        for missing in whole.keys() {
            let mut partial = whole.clone();
            partial.remove(missing);
            let description = format!("of opening {opening}, without {}", missing.display());
            add("part of an old db.before", Fault::OldRollback(partial, description));
        }
        add(
            "an old db.before",
            Fault::OldRollback(whole, format!("of opening {opening}")),
        );
    }
}

/// Spreads consecutive numbers over all bit positions.
fn scatter(number: u64) -> u64 {
    number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 8
}

/// Flips each bit of each record header, once on disk and once in the last read of that header.
fn flipped_headers(rig: &Rig, path: &Path, bytes: &[u8], add: &mut impl FnMut(&'static str, Fault)) {
    let headers = header_offsets(path, bytes);
    for position in headers.iter().flat_map(|start| *start..start + RECORD_HEADER_BYTES) {
        let offset = |call: &TracedCall| {
            Some(
                position as u64
                    - call
                        .range
                        .as_ref()
                        .filter(|range| range.contains(&(position as u64)))?
                        .start,
            )
        };
        let reads = rig
            .reader_calls
            .iter()
            .filter(|call| call.call == Call::Read && call.path == path);
        let last_read = reads.filter_map(|call| Some((call, offset(call)?))).next_back();
        for bit in 0..8_u8 {
            let mut flipped = bytes.to_vec();
            flipped[position] ^= 1 << bit;
            let description = format!("with bit {bit} of byte {position} flipped");
            add(
                "a header bit on the disk",
                Fault::Damage(path.to_owned(), Some(flipped), description),
            );
            if let Some((call, offset)) = last_read {
                let call_fault = CallFault::Bit(8 * offset + u64::from(bit));
                add("a header bit in one read", Fault::SingleCall(call.clone(), call_fault));
            }
        }
    }
}

fn damaged_file(rig: &Rig, path: &Path, bytes: &[u8], add: &mut impl FnMut(&'static str, Fault)) {
    let mut damage = |kind, content: Option<&[u8]>, description: String| {
        add(
            kind,
            Fault::Damage(path.to_owned(), content.map(<[u8]>::to_vec), description),
        );
    };
    damage("a file missing", None, "missing".to_owned());
    if !bytes.is_empty() {
        damage("a file empty", Some(&[]), "empty".to_owned());
    }
    let cuts = header_offsets(path, bytes).into_iter();
    let cuts: BTreeSet<_> = cuts.chain([bytes.len() / 2, bytes.len().saturating_sub(1)]).collect();
    for cut in cuts.range(1..) {
        damage("a file cut short", Some(&bytes[..*cut]), format!("cut at {cut}"));
    }
    // Each opening gives its manifest and its logs new names.
    let kind = FileKind::of(path);
    let is_version = |other: &Path| other == path || is_log(path) && FileKind::of(other) == kind;
    let older = rig
        .earlier_files
        .iter()
        .flatten()
        .filter(|(other, _)| is_version(other));
    let older: BTreeSet<_> = older.map(|(_, older)| older).filter(|older| *older != bytes).collect();
    for older in older {
        let description = format!("replaced by an older one of {} bytes", older.len());
        damage("a file in an older version", Some(older), description);
    }
}

fn is_log(path: &Path) -> bool {
    matches!(FileKind::of(path), FileKind::Manifest | FileKind::Wal)
}

fn is_text_log(path: &Path) -> bool {
    path.file_name()
        .is_some_and(|name| name.to_string_lossy().starts_with("LOG"))
}

/// Where the record headers of a manifest or write-ahead log begin.
fn header_offsets(path: &Path, bytes: &[u8]) -> Vec<usize> {
    let (mut starts, mut offset) = (Vec::new(), 0);
    while let Some(&[.., low, high, kind]) = bytes.get(offset..offset + RECORD_HEADER_BYTES)
        && kind != 0
        && is_log(path)
    {
        starts.push(offset);
        offset += RECORD_HEADER_BYTES + usize::from(u16::from_le_bytes([low, high]));
        if LOG_BLOCK_BYTES - offset % LOG_BLOCK_BYTES < RECORD_HEADER_BYTES {
            offset = offset.next_multiple_of(LOG_BLOCK_BYTES);
        }
    }
    starts
}
