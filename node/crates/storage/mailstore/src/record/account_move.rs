//! What a group has of an account that has taken part in a move. From level 20 on. `docs/developer/account-move.md` has the
//! states.
//!
//! Invariants
//! - An account without this row is live if it has an account row.
//! - Only a live account answers queries and takes commands. Sweeps and purges skip the rows of any other.
//! - Every change of [`MoveState`] sets `changed`, and every step of a move names the value that its sender has read.

use mail_model::{GroupId, LogIndex};
use minicbor::{Decode, Encode};

use super::Amount;

/// The last key that a scan of an account's rows has passed; empty before the first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct MoveCursor(#[cbor(n(0), with = "minicbor::bytes")] pub Vec<u8>);

/// The move that has brought an account to its group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Arrival {
    /// The number of the move.
    #[n(0)]
    pub number: u64,
    /// The other group of the move.
    #[n(1)]
    pub from: GroupId,
}

/// The state of one group's copy of an account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub enum MoveState {
    /// Live.
    #[n(0)]
    #[default]
    Resident,
    /// Live, and being copied. The group records which keys change.
    #[n(1)]
    Sending {
        /// The target.
        #[n(0)]
        to: GroupId,
        /// Until this log time, commands wait so that the copy can catch up.
        #[n(1)]
        paused_until_ms: u64,
    },
    /// A partial copy.
    #[n(2)]
    Receiving {
        /// The source.
        #[n(0)]
        from: GroupId,
        /// How far the source's rows have been copied.
        #[n(1)]
        cursor: MoveCursor,
        /// The bodies that have arrived.
        #[n(2)]
        copied: Amount,
    },
    /// Complete, but no longer live. It is deleted once the backup has its successor.
    #[n(3)]
    Left {
        /// The target.
        #[n(0)]
        to: GroupId,
        /// The cursor of a target that has everything.
        #[n(1)]
        cursor: MoveCursor,
        /// The log time at which it was last live.
        #[n(2)]
        left_ms: u64,
    },
    /// Complete, with changes that the live copy in another group lacks. Only a restore or a recovery causes this. It is kept (DESIGN P7).
    #[n(4)]
    Superseded {
        /// The group with the live copy.
        #[n(0)]
        to: GroupId,
    },
    /// Deleted, or being deleted.
    #[n(5)]
    Gone {
        /// Where to ask instead.
        #[n(0)]
        to: GroupId,
    },
}

/// The marker of an account that has taken part in a move.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct MoveRow {
    /// The state.
    #[n(0)]
    pub state: MoveState,
    /// The entry that has set the state.
    #[n(1)]
    pub changed: LogIndex,
    /// The number of the last move that this group has taken part in. Later moves have higher numbers.
    #[n(2)]
    pub number: u64,
    /// `None` in the group in which the account was created.
    #[n(3)]
    pub arrival: Option<Arrival>,
    /// Set while rows wait to be deleted: all of a `Gone` account, or else those of the move itself.
    #[n(4)]
    pub cleanup: Option<MoveCursor>,
}

impl MoveRow {
    /// The group to ask instead; `None` if the account is live here.
    #[must_use]
    pub fn redirect(&self) -> Option<GroupId> {
        match self.state {
            MoveState::Resident | MoveState::Sending { .. } => None,
            MoveState::Receiving { from, .. } => Some(from),
            MoveState::Left { to, .. } | MoveState::Superseded { to } | MoveState::Gone { to } => Some(to),
        }
    }

    /// Whether some of the account's rows may be missing.
    pub(crate) fn is_partial(&self) -> bool {
        matches!(self.state, MoveState::Receiving { .. } | MoveState::Gone { .. })
    }
}
