//! The active faults and their effect on a call. Takes values and an instant, and returns a decision.
//!
//! Invariant: all randomness comes from the mount's seed.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;
use std::time::{Duration, Instant};

use nix::errno::Errno;
use rand::rngs::StdRng;
use rand::{Rng, RngExt, SeedableRng};

use super::call::{Call, CallInfo};
use super::fault::{Fault, FaultId, Links, Listing};
use super::single_fault::Trace;

struct ActiveFault {
    id: FaultId,
    fault: Fault,
    injected_at: Instant,
}

/// The active faults of a mount.
pub struct Faults {
    seed: u64,
    rng: StdRng,
    last_id: u64,
    active: Vec<ActiveFault>,
    /// Present while calls are traced.
    pub(super) trace: Option<Trace>,
}

/// The decision on a call.
#[derive(Debug, PartialEq, Eq)]
pub enum Decision {
    /// The call is performed, possibly with corruption.
    Perform(Corruption),
    Fail(Errno),
    /// The call waits until the given time, or until the fault is ended.
    Waits(Wait),
}

/// The corruption to apply to a call.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Corruption {
    /// Selects the bit to flip.
    pub flip: Option<u64>,
    pub(super) is_short: bool,
    pub(super) is_empty: bool,
    pub(super) is_zeroed: bool,
    /// The listing fault and its seed.
    pub(super) listing: Option<(Listing, u64)>,
    pub(super) is_full: bool,
    pub(super) skips_sync: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Wait {
    pub fault: FaultId,
    pub until: Option<Instant>,
}

impl Faults {
    pub fn new(seed: u64) -> Self {
        Self {
            seed,
            rng: StdRng::seed_from_u64(seed),
            last_id: 0,
            active: Vec::new(),
            trace: None,
        }
    }

    pub fn inject(&mut self, fault: Fault, now: Instant) -> FaultId {
        self.last_id += 1;
        let id = FaultId(self.last_id);
        let since = now;
        self.active.push(ActiveFault {
            id,
            fault,
            injected_at: since,
        });
        id
    }

    pub(super) fn end(&mut self, id: FaultId) {
        self.active.retain(|active| active.id != id);
    }

    pub(super) fn end_all(&mut self) {
        self.active.clear();
    }

    pub(super) fn is_active(&self, id: FaultId) -> bool {
        self.active.iter().any(|active| active.id == id)
    }

    /// Decides on a call that has already waited for the faults in `waited`.
    pub fn decide(&mut self, call_info: &CallInfo, now: Instant, waited: &[FaultId]) -> Decision {
        if let Some(decision) = self.trace.as_mut().and_then(|trace| trace.decide(call_info)) {
            return decision;
        }
        let Self { seed, rng, active, .. } = self;
        let mut waits = active.iter().filter(|active| !waited.contains(&active.id));
        if let Some(wait) = waits.find_map(|active| active.wait(call_info, now)) {
            return Decision::Waits(wait);
        }
        if let Some(errno) = active.iter().find_map(|active| active.errno(call_info, now, *seed)) {
            return Decision::Fail(errno);
        }
        let mut corruption = Corruption::default();
        for active in active {
            active.fault.add_corruption(call_info, rng, &mut corruption);
        }
        Decision::Perform(corruption)
    }
}

impl ActiveFault {
    fn wait(&self, call_info: &CallInfo, now: Instant) -> Option<Wait> {
        let fault = self.id;
        match self.fault {
            Fault::Hang {
                calls,
                duration: lasting,
            } if calls.include(call_info.call) => {
                let until = lasting.map(|lasting| self.injected_at + lasting);
                let is_over = until.is_some_and(|until| until <= now);
                (!is_over).then_some(Wait { fault, until })
            }
            Fault::Slow { calls, delay: by } if calls.include(call_info.call) => {
                let until = Some(now + by);
                Some(Wait { fault, until })
            }
            _ => None,
        }
    }

    fn errno(&self, call_info: &CallInfo, now: Instant, seed: u64) -> Option<Errno> {
        let call = call_info.call;
        match self.fault {
            Fault::LinkCut(error) => Some(error.errno()),
            Fault::Flapping { up, down, error } => {
                is_down(now.duration_since(self.injected_at), up, down).then(|| error.errno())
            }
            Fault::Missing { one_in } => {
                let is_hidden = call == Call::Lookup && is_hidden(&call_info.path, one_in, seed);
                is_hidden.then_some(Errno::ENOENT)
            }
            Fault::NoLinks(Links::Any) => call_info.link.map(|_| Errno::EPERM),
            Fault::NoLinks(links) => (call_info.link == Some(links)).then_some(Errno::EPERM),
            Fault::Full => call.consumes_space().then_some(Errno::ENOSPC),
            Fault::ReadOnly => call.is_mutating().then_some(Errno::EROFS),
            Fault::NoPermission => call.is_by_name().then_some(Errno::EACCES),
            _ => None,
        }
    }
}

impl Fault {
    fn add_corruption(self, call_info: &CallInfo, rng: &mut StdRng, corruption: &mut Corruption) {
        match (self, call_info.call) {
            (Self::FlippedReads { files, one_in }, Call::Read)
            | (Self::FlippedWrites { files, one_in }, Call::Write)
                if files.include(call_info.kind) && happens(rng, one_in) =>
            {
                corruption.flip = Some(rng.next_u64());
            }
            (Self::ShortReads { one_in }, Call::Read) if happens(rng, one_in) => corruption.is_short = true,
            (Self::Listings(listing), Call::List) => corruption.listing = Some((listing, rng.next_u64())),
            (Self::Full, Call::Space) => corruption.is_full = true,
            (Self::LyingSyncs, Call::Sync) => corruption.skips_sync = true,
            _ => {}
        }
    }
}

fn happens(rng: &mut StdRng, one_in: u32) -> bool {
    rng.random_range(0..one_in.max(1)) == 0
}

fn is_down(elapsed: Duration, up: Duration, down: Duration) -> bool {
    let period = (up + down).as_nanos().max(1);
    elapsed.as_nanos() % period >= up.as_nanos()
}

fn is_hidden(path: &Path, one_in: u32, seed: u64) -> bool {
    let mut hasher = DefaultHasher::new();
    (seed, path).hash(&mut hasher);
    hasher.finish().is_multiple_of(u64::from(one_in.max(1)))
}
