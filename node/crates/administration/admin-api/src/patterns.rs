//! Selects accounts by a pattern of addresses, such as `*@example.org`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Lists a page of the accounts whose primary address matches a pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MatchAccounts {
    /// See [`matches_pattern`].
    pub pattern: String,
    /// Whether mailing lists match too.
    pub includes_lists: bool,
    /// Lists only accounts with higher ids.
    pub after: Option<u64>,
}

/// An account that matches a pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MatchRow {
    /// The account's id.
    pub account: u64,
    /// The account's primary address.
    pub address: String,
}

/// Whether a stored address matches a pattern in which `*` stands for anything. The pattern's case does not matter.
#[must_use]
pub fn matches_pattern(pattern: &str, address: &str) -> bool {
    let pattern = pattern.to_lowercase();
    let Some((first, pattern)) = pattern.split_once('*') else {
        return pattern == address;
    };
    let (middle, last) = pattern.rsplit_once('*').unwrap_or(("", pattern));
    let between = address.strip_prefix(first).and_then(|rest| rest.strip_suffix(last));
    between.is_some_and(|between| {
        let mut parts = middle.split('*');
        parts
            .try_fold(between, |rest, part| Some(rest.split_once(part)?.1))
            .is_some()
    })
}
