//! Runs mailing lists (DESIGN D39). `docs/developer/mailing-lists.md` has the states.
//!
//! [`Lists`] finds a [`List`], whose methods are what owners, moderators and members do: `members`, `joining`, `moderation`,
//! `sign_in` and `archive`. The [`ListWorker`] on a group's leader does the rest, in `worker`.
//!
//! Invariant: each change is one `txn::Txn`, which is one log entry with the records that it has read as its conditions. Mail
//! leaves only by such an entry. So any node may repeat any step.
//!
//! Must not know: HTTP, the admin API, and how mail is sent.

mod archive;
mod error;
mod joining;
pub mod limits;
mod lists;
mod members;
mod moderation;
mod notifying;
mod post_reader;
mod records;
mod removal;
mod sign_in;
#[cfg(feature = "testing")]
mod test_tokens;
mod txn;
mod worker;

pub use archive::{OldUrl, ThreadSummary};
pub use error::{ListError, Missing, RefusalReason};
pub use joining::{JoinOutcome, JoinRequest};
pub use lists::{FoundRoles, Health, List, ListStatus, Lists, PersonRoles, Principal, Role};
pub use members::AddOutcome;
pub use moderation::{Decision, HeldPost};
pub use post_reader::PostReader;
pub use worker::ListWorker;
