//! A fault that hits a single call, and the trace from which a test picks that call.

use std::ops::Range;
use std::path::PathBuf;

use nix::errno::Errno;

use super::call::{Call, CallInfo};
use super::fault::Listing;
use super::faults::{Corruption, Decision};

/// Identifies one call of a program, regardless of how its threads interleave.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TracedCall {
    /// The kind of call.
    pub call: Call,
    /// Relative to the mount point.
    pub path: PathBuf,
    /// How many calls of that kind on that path came before it.
    pub occurrence: usize,
    /// The offsets that a read asks for.
    pub range: Option<Range<u64>>,
}

/// What goes wrong with the call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallFault {
    /// A read or a write has one flipped bit. The value is the bit's index, modulo the number of bits.
    Bit(u64),
    /// A read or a write has only zeros.
    Zeros,
    /// A read returns nothing, as at the end of the file.
    End,
    /// A listing is wrong.
    Listing(Listing),
    /// The call fails with EIO.
    Error,
    /// The call and all later calls fail without effect, as if the power were cut.
    PowerCut,
}

/// The calls since tracing began, and the pending fault for one of them.
#[derive(Default)]
pub(super) struct Trace {
    pub(super) calls: Vec<TracedCall>,
    pub(super) fault: Option<(TracedCall, CallFault)>,
    pub(super) is_triggered: bool,
}

impl Trace {
    /// Records a call. Returns a decision if the fault applies to it.
    pub(super) fn decide(&mut self, call_info: &CallInfo) -> Option<Decision> {
        if self.is_triggered && matches!(self.fault, Some((_, CallFault::PowerCut))) {
            return Some(Decision::Fail(Errno::EIO));
        }
        // Only the first page of a listing reads the directory.
        if call_info.call == Call::List && call_info.range.as_ref().is_none_or(|range| range.start > 0) {
            return None;
        }
        let is_same_call = |other: &TracedCall| other.call == call_info.call && other.path == call_info.path;
        let occurrence = self.calls.iter().rfind(|other| is_same_call(other));
        let occurrence = occurrence.map_or(0, |last| last.occurrence + 1);
        self.calls.push(TracedCall {
            call: call_info.call,
            path: call_info.path.clone(),
            occurrence,
            range: call_info.range.clone(),
        });
        let (target, call_fault) = self.fault.as_ref()?;
        if !is_same_call(target) || target.occurrence != occurrence {
            return None;
        }
        self.is_triggered = true;
        let mut corruption = Corruption::default();
        match *call_fault {
            CallFault::Bit(bit) => corruption.flip = Some(bit),
            CallFault::Zeros => corruption.is_zeroed = true,
            CallFault::End => corruption.is_empty = true,
            CallFault::Listing(listing) => corruption.listing = Some((listing, occurrence as u64)),
            CallFault::Error | CallFault::PowerCut => return Some(Decision::Fail(Errno::EIO)),
        }
        Some(Decision::Perform(corruption))
    }
}
