//! The mail of a whole account by EMAILID, for protocols that have no selected mailbox.
//!
//! An *email* is all visible messages with one EMAILID. A [`Catalog`] has the emails of an account at one position of its change
//! log. Threads, counts, queries and changes are all computed from it, so they agree with each other and at every node.
//! For somebody who may read only some mailboxes, the catalog has only those, and only the copies in them. Its threads
//! come from `header_threads`.

pub mod cache;
mod catalog;
mod counts;
mod filter;
mod header_threads;
mod history;
mod keywords;
mod query;
mod query_changes;
mod snooze_order;

pub use self::cache::Catalogs;
pub use self::catalog::{Catalog, Email, EmailCopy, Label};
pub use self::counts::Counts;
pub use self::filter::EmailFilter;
pub use self::history::{Changes, History};
pub use self::keywords::KeywordCounts;
pub use self::query::{EmailOrder, EmailQuery, QueryResults};
pub use self::query_changes::QueryChanges;
