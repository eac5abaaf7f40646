//! The move of an account to another mail group. From level 20 on. `docs/developer/account-move.md` has the states.

use mail_model::{GroupId, LogIndex};
use minicbor::{Decode, Encode};

/// How far a move is, as far as the directory knows. The row of a move that has ended without an error is deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum MoveStage {
    /// The account waits for its turn, or is being copied.
    #[n(0)]
    Copying,
    /// It stays in the source, unless that has already given it up. The partial copy is being deleted.
    #[n(1)]
    Stopping,
    /// Since this entry the directory names the target. The source still has its copy.
    #[n(2)]
    Switched(#[n(0)] LogIndex),
    /// The move was stopped by an error, and everything is cleaned up.
    #[n(3)]
    Failed,
}

/// One move.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AccountMove {
    /// At least the log time of its start in milliseconds, so it is higher than that of any earlier move, even after a recovery.
    #[n(0)]
    pub number: u64,
    /// The source.
    #[n(1)]
    pub from: GroupId,
    /// The target.
    #[n(2)]
    pub to: GroupId,
    /// How far it is.
    #[n(3)]
    pub stage: MoveStage,
    /// Why it was stopped, unless an administrator did that.
    #[n(4)]
    pub error: Option<String>,
}
