//! The search index. Each node builds its own, and knows only that one.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The state of one node's search index.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IndexReport {
    /// The setting `search_index` that the node runs with.
    pub is_enabled: bool,
    /// Whether a pass over all accounts is due or running.
    pub is_checking: bool,
    /// Accounts that wait for the indexer.
    pub waiting_accounts: u64,
    /// Messages that are not indexed yet, in the waiting accounts that were examined so far.
    pub waiting_messages: u64,
    /// The indexer's last error, if any.
    pub last_error: Option<String>,
    /// The index on each shelf of the node.
    pub shelves: Vec<IndexShelfRow>,
}

/// The search index on one shelf.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct IndexShelfRow {
    /// The shelf's name on its node.
    pub shelf: String,
    /// The state of the index on the shelf.
    pub state: IndexShelfState,
    /// Accounts that have index files on the shelf.
    pub accounts: u64,
    /// Size of the index files in bytes. It is complete once [`IndexReport::is_checking`] is false.
    pub bytes: u64,
}

/// The state of the search index on a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum IndexShelfState {
    /// The index is in use.
    Ready,
    /// The index no longer grows, because the shelf is close to its first free space watermark.
    LowSpace,
    /// The index was deleted, because the shelf is filling up.
    Dropped,
    /// An index file does not answer.
    Stalled,
}
