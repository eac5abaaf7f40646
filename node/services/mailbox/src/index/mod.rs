//! This node's search index: files on its shelves with the words, sort keys, headers and previews of messages (DESIGN D33). This
//! module reads them, and [`crate::indexing`] defines their content. The crate `indexer` keeps them up to date.
//!
//! Invariants
//! - An answer is the same with and without the index. A message that the index lacks is read from the store.
//! - No error of a file reaches a client. A hanging file delays a command by [`INDEX_READ_TIMEOUT`] at most (P4).
//! - Nothing needs invalidation, because a UID never gets another message under the same UIDVALIDITY (P2).
//!
//! [`INDEX_READ_TIMEOUT`]: crate::limits::INDEX_READ_TIMEOUT

mod files;
mod names;
mod pages;
mod reader;
mod shelf;

use std::collections::BTreeSet;
use std::sync::Arc;

use node_base::lock;
use parking_lot::Mutex;

pub use mail_index::Column;

pub use self::files::{Files, SegmentFile};
pub use self::names::{AccountKey, MailboxKey, UidSpan};
pub use self::pages::{RecordPage, RecordPages};
pub(crate) use self::reader::MailboxIndex;
pub use self::shelf::{FileError, IndexShelf, IndexedAccount};

/// A handle to the index of a node. It is empty until it gets shelves.
#[derive(Clone, Default)]
pub struct Index(Arc<Shared>);

#[derive(Default)]
struct Shared {
    shelves: Mutex<Vec<Arc<IndexShelf>>>,
    requests: Mutex<BTreeSet<AccountKey>>,
}

impl Index {
    /// Sets the shelves whose files may be read.
    pub fn set_shelves(&self, shelves: Vec<Arc<IndexShelf>>) {
        *lock(&self.0.shelves) = shelves;
    }

    /// The shelf that has the files of an account.
    #[must_use]
    pub fn shelf_of(&self, account: AccountKey) -> Option<Arc<IndexShelf>> {
        let shelves = lock(&self.0.shelves);
        shelves.iter().find(|shelf| shelf.account(account).is_some()).cloned()
    }

    /// Returns the accounts in which a command has missed the index since the last call.
    #[must_use]
    pub fn take_requests(&self) -> BTreeSet<AccountKey> {
        std::mem::take(&mut lock(&self.0.requests))
    }

    fn request(&self, account: AccountKey) {
        lock(&self.0.requests).insert(account);
    }
}
