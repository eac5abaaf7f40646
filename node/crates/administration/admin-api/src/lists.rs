//! The allow and deny lists: site rules, per-account rules and subscribed lists.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Effect;

/// Adds a rule, or replaces the rule with the same pattern. The reply is the normalized pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SetRule {
    /// An address of the account that owns the list; `None` for the site's list.
    pub account: Option<String>,
    /// An address, a domain, a network, or `Field: text`.
    pub pattern: String,
    /// The rule's effect.
    pub effect: Effect,
    /// The reason for the rule; may be empty.
    pub comment: String,
    /// The rule's lifetime in seconds from now; `None` if the rule never expires.
    pub lasts_s: Option<u64>,
}

/// Removes a rule. The reply is the normalized pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RemoveRule {
    /// As in [`SetRule`].
    pub account: Option<String>,
    /// As in [`SetRule`].
    pub pattern: String,
}

/// Lists rules, sorted by account and pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ListRules {
    /// The site's rules.
    OfSite,
    /// The rules of the account with this address.
    OfAccount(String),
    /// The site's rules, followed by those of all accounts that are not removed.
    All,
}

/// One rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct RuleRow {
    /// The first address of the account that owns the list; `None` for the site's list.
    pub account: Option<String>,
    /// The rule's pattern.
    pub pattern: String,
    /// The rule's effect.
    pub effect: Effect,
    /// The reason for the rule.
    pub comment: String,
    /// The administrator who set the rule.
    pub author: String,
    /// When the rule's effect was set, in milliseconds since 1970.
    pub made_ms: u64,
    /// When the rule expires, in milliseconds since 1970.
    pub expires_ms: Option<u64>,
    /// Whether the rule has expired.
    pub is_expired: bool,
    /// Messages whose verdict this rule decided, summed over all nodes.
    pub hits: u64,
    /// When a node last reported a hit, in milliseconds since 1970.
    pub last_hit_ms: Option<u64>,
}

/// Lists the subscribed lists on the called node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ListSubscriptions {}
