//! Call and byte counters of a mount.

use std::collections::BTreeMap;

use super::call::{Call, CallInfo};
use super::file_kind::FileKind;

/// Calls of one kind on files of one kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Count {
    /// Calls that were answered.
    pub calls: u64,
    /// The answered calls that failed.
    pub failed: u64,
    /// Bytes read or written.
    pub bytes: u64,
}

/// All calls since the mount was made.
#[derive(Clone, Debug, Default)]
pub struct Counts(BTreeMap<(Call, FileKind), Count>);

impl Counts {
    pub(super) fn record(&mut self, call_info: &CallInfo, outcome: Result<u64, ()>) {
        let count = self.0.entry((call_info.call, call_info.kind)).or_default();
        count.calls += 1;
        match outcome {
            Ok(bytes) => count.bytes += bytes,
            Err(()) => count.failed += 1,
        }
    }

    /// Calls of one kind on files of one kind.
    #[must_use]
    pub fn of(&self, call: Call, kind: FileKind) -> Count {
        self.0.get(&(call, kind)).copied().unwrap_or_default()
    }

    /// Calls of one kind on all files.
    #[must_use]
    pub fn of_call(&self, call: Call) -> Count {
        let mut sum = Count::default();
        for (_, count) in self.0.iter().filter(|((counted_call, _), _)| *counted_call == call) {
            sum.calls += count.calls;
            sum.failed += count.failed;
            sum.bytes += count.bytes;
        }
        sum
    }
}
