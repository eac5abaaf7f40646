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
    pub earlier: usize,
    /// The offsets that a read asks for.
    pub range: Option<Range<u64>>,
}

/// What goes wrong with the call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallFault {
    /// A read returns data with one flipped bit. The value is the bit's index, modulo the number of bits.
    Bit(u64),
    /// A read returns zeros.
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
    pub(super) has_struck: bool,
}

impl Trace {
    /// Records a call. Returns a decision if the fault applies to it.
    pub(super) fn decide(&mut self, subject: &CallInfo) -> Option<Decision> {
        if self.has_struck && matches!(self.fault, Some((_, CallFault::PowerCut))) {
            return Some(Decision::Fails(Errno::EIO));
        }
        // Only the first page of a listing reads the directory.
        if subject.call == Call::List && subject.range.as_ref().is_none_or(|range| range.start > 0) {
            return None;
        }
        let is_alike = |other: &TracedCall| other.call == subject.call && other.path == subject.path;
        let earlier = self.calls.iter().rfind(|other| is_alike(other));
        let earlier = earlier.map_or(0, |last| last.earlier + 1);
        self.calls.push(TracedCall {
            call: subject.call,
            path: subject.path.clone(),
            earlier,
            range: subject.range.clone(),
        });
        let (target, wrong) = self.fault.as_ref()?;
        if !is_alike(target) || target.earlier != earlier {
            return None;
        }
        self.has_struck = true;
        let mut twist = Corruption::default();
        match *wrong {
            CallFault::Bit(bit) => twist.flip = Some(bit),
            CallFault::Zeros => twist.is_zeroed = true,
            CallFault::End => twist.is_empty = true,
            CallFault::Listing(listing) => twist.listing = Some((listing, earlier as u64)),
            CallFault::Error | CallFault::PowerCut => return Some(Decision::Fails(Errno::EIO)),
        }
        Some(Decision::Done(twist))
    }
}
