//! Backups of the groups, and restores from them (DESIGN D31). `docs/developer/backup.md` has the design.

mod copy;
pub mod limits;
mod past;

pub use self::copy::{CopyError, archive_base, archive_entries};
pub use self::past::{Past, PastError, PastGroup};
