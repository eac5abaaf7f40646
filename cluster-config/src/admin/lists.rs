//! The effect of allow and deny rules, and the state of subscribed lists.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What a rule does with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Effect {
    /// The message is not treated as spam.
    Allow,
    /// The message is delivered to Junk.
    Junk,
    /// The message is rejected.
    Deny,
}

impl fmt::Display for Effect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Allow => "allow",
            Self::Junk => "junk",
            Self::Deny => "deny",
        })
    }
}

/// One subscribed list at one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SubscriptionRow {
    /// The name of the node.
    pub node: String,
    /// The list's name in the cluster file.
    pub name: String,
    /// The effect of the list's entries.
    pub effect: Effect,
    /// How many entries are in use.
    pub entries: u64,
    /// Seconds since the publisher changed the list; `None` if the node has never read the list.
    pub age_s: Option<u64>,
    /// Messages whose verdict this list decided since the node started.
    pub hits: u64,
    /// How many lines were skipped, and the error in the first skipped line.
    pub skipped: Option<String>,
    /// A problem that needs an administrator's attention.
    pub warning: Option<String>,
}
