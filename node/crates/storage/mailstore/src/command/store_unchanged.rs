//! StoreUnchanged: STORE with UNCHANGEDSINCE (RFC 7162, section 3.1.3).
//!
//! Invariant: one entry compares and stores. If several sessions change a message on the same condition, only one succeeds.

use mail_model::{Level, ModSeq};
use minicbor::{Decode, Encode};

use crate::command::{GroupCommand, StoreFlags};
use crate::rows::{Failure, WriteBuffer};
use crate::uid_set::UidSet;

/// A conditional STORE.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct StoreUnchanged {
    /// What to store.
    #[n(0)]
    pub store: StoreFlags,
    /// A message with a higher modseq stays as it is.
    #[n(1)]
    pub since: ModSeq,
}

impl GroupCommand for StoreUnchanged {
    /// The messages with a higher modseq.
    type Reply = UidSet;

    fn level(&self) -> Level {
        Level::SCREENING
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<UidSet, Failure> {
        let found = self.store.find(buffer)?.into_iter();
        let (unchanged, modified): (Vec<_>, Vec<_>) = found.partition(|(_, hot)| hot.modseq <= self.since);
        self.store.apply_to(buffer, &unchanged)?;
        Ok(modified.into_iter().map(|(uid, _)| uid).collect())
    }
}
