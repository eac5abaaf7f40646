//! Moves accounts between mail groups while they are in use (DESIGN D40). `docs/developer/account-move.md` has the states.
//!
//! The directory and both groups each record their part. [`Mover`] reads them, asks `plan` for the next step, and runs it. The same
//! loop repairs what a restore or a recovery has left.
//!
//! Invariants
//! - Nothing is kept in memory that another node would need to continue.
//! - Every step names the state that it was planned for, so it is safe for several nodes to work on one move.

mod audit;
pub mod limits;
mod mover;
mod plan;
mod worker;

pub use self::mover::{MoveError, Mover, Outcome, Report};
pub use self::worker::MoveWorker;
