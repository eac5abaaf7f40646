//! The allow and deny lists: site rules, per-account rules and subscribed lists.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::Call;

/// What a rule does with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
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

/// Adds a rule, or replaces the rule with the same pattern. The reply is the normalized pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
call!(change SetRule, "list/set", String);

/// Removes a rule. The reply is the normalized pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoveRule {
    /// As in [`SetRule`].
    pub account: Option<String>,
    /// As in [`SetRule`].
    pub pattern: String,
}
call!(change RemoveRule, "list/remove", String);

/// Lists rules, sorted by account and pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ListRules {
    /// The site's rules.
    OfSite,
    /// The rules of the account with this address.
    OfAccount(String),
    /// The site's rules, followed by those of all accounts that are not removed.
    All,
}
call!(ListRules, "list/rules", Vec<RuleRow>);

/// One rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListSubscriptions {}
call!(ListSubscriptions, "list/subscriptions", Vec<SubscriptionRow>);

/// One subscribed list at one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
