//! Keeps this node's search index up to date, behind delivery and at low priority (DESIGN D33). `docs/developer/index.md`
//! describes the design.
//!
//! Invariants
//! - Only the indexer writes index files, one at a time. It may be interrupted anywhere: it keeps no state but the files.
//! - What is erased leaves the files with the next pass over all accounts.
//!
//! Must not know: protocols, and what the files contain.

mod error;
pub mod jobs;
pub mod limits;
mod mailbox_update;
pub mod passes;
pub mod plan;
mod shelves;
pub mod throttle;
mod update;
mod worker;

pub use self::error::UpdateError;
pub use self::update::{Depth, Updater};
pub use self::worker::Indexer;
