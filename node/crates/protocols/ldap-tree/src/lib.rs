//! The LDAP tree of a site's persons, teams and applications, and its search. A [`Tree`] never changes. An update makes another.
//!
//! Invariants
//! - No entry has a password or a hash.
//! - What a [`Viewer`] may not see has no effect on the entries, values and comparisons that it gets, except on a team's
//!   `modifyTimestamp`.
//! - A search does a bounded amount of work, whatever its filter.
//! - A paging cookie names a position in the order of the result, so it is valid for any tree with the same [`Layout`].
//!
//! Must not know: sockets, clocks, and where persons are stored.

mod budget;
mod build;
pub mod column;
mod dn;
mod entry;
mod filter_kind;
pub mod fold;
mod id_set;
mod input;
mod layered_column;
pub mod limits;
mod links;
mod matching;
mod numbering;
mod order;
mod overlay;
mod plan;
mod planner;
pub mod schema;
mod search;
mod section;
mod tree;
mod trigrams;

pub use self::budget::Effort;
pub use self::dn::{Dn, InvalidDn, escape_dn_value};
pub use self::entry::EntryEncoder;
pub use self::filter_kind::asks_for_changes;
pub use self::input::{Application, Contents, Layout, Person, PosixAccount, Team};
pub use self::search::Found;
pub use self::tree::{BindName, EntryId, Tree, Viewer};
