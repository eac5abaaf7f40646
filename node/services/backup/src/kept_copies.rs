//! Replays a mail group so that it keeps copies of accounts that a move has deleted.
//!
//! Invariants
//! - Only steps of the moves of these accounts are left out. A copy that has left takes no other command, so it stays as it was
//!   when the group gave it up.
//! - The replay has to begin before the first entry that is left out.

use std::collections::BTreeMap;

use cluster_config::restored::Relocation;
use mail_model::{AccountId, GroupId, Level, LogIndex};
use mailstore::MailMachine;
use mailstore::command::{ChangeMove, MoveStep};
use replication::{AppliedAt, ShelfError, StateMachine, StateTxn, StateView};

/// For each account, the entry from which the steps of its moves are left out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct KeptCopies(pub(super) BTreeMap<AccountId, LogIndex>);

impl KeptCopies {
    /// The deleted copies that `group` has to serve again.
    pub(super) fn of(group: GroupId, relocations: &[Relocation]) -> Self {
        let own = relocations.iter().filter(|relocation| relocation.home == group);
        let discards = own.filter_map(|relocation| Some((relocation.account, LogIndex(relocation.discard_index?))));
        Self(discards.collect())
    }

    pub(super) fn first_index(&self) -> Option<LogIndex> {
        self.0.values().min().copied()
    }

    /// Those that a replay can keep if it begins with the state after this entry.
    pub(super) fn after(mut self, index: LogIndex) -> Self {
        self.0.retain(|_, from| *from > index);
        self
    }
}

impl StateMachine for KeptCopies {
    fn apply(&self, txn: &mut StateTxn<'_>, applied_at: &AppliedAt, payload: &[u8]) -> Result<Vec<u8>, ShelfError> {
        // `Resume` is among the first entries of the new cluster.
        let change = ChangeMove::from_payload(payload).filter(|change| change.step != MoveStep::Resume);
        let from = change.and_then(|change| self.0.get(&change.account));
        let is_left_out = from.is_some_and(|from| *from <= applied_at.index);
        // An empty command is rejected, and that frees the blob of its entry.
        MailMachine.apply(txn, applied_at, if is_left_out { &[] } else { payload })
    }

    fn increases_disk_usage(&self, payload: &[u8]) -> bool {
        MailMachine.increases_disk_usage(payload)
    }

    fn query(&self, view: &StateView, level: Level, request: &[u8]) -> Result<Vec<u8>, ShelfError> {
        MailMachine.query(view, level, request)
    }

    fn live_blobs(&self, view: &StateView, from: LogIndex, limit: usize) -> Result<Vec<LogIndex>, ShelfError> {
        MailMachine.live_blobs(view, from, limit)
    }
}
