//! The allow and deny lists: the rules of the site and of its people, and the lists that it subscribes to.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::Call;

/// What a rule does with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Effect {
    /// It does not count as spam.
    Allow,
    /// It goes to Junk.
    Junk,
    /// It is refused.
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

/// Adds a rule, or replaces the one with this pattern. The reply is the pattern as the list writes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SetRule {
    /// An address of the account whose list it is; `None` for the list of the site.
    pub account: Option<String>,
    /// An address, a domain, a network, or `Field: text`.
    pub pattern: String,
    /// What it does.
    pub effect: Effect,
    /// Why it is there; may be empty.
    pub comment: String,
    /// For how many seconds from now it matches; `None` for ever.
    pub lasts_s: Option<u64>,
}
call!(change SetRule, "list/set", String);

/// Takes a rule away. The reply is the pattern as the list wrote it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RemoveRule {
    /// As in [`SetRule`].
    pub account: Option<String>,
    /// As in [`SetRule`].
    pub pattern: String,
}
call!(change RemoveRule, "list/remove", String);

/// Rules, by account and pattern.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum ListRules {
    /// Those of the site.
    OfSite,
    /// Those of the account with this address.
    OfAccount(String),
    /// Those of the site, and then those of all accounts that are not removed.
    All,
}
call!(ListRules, "list/rules", Vec<RuleRow>);

/// One rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleRow {
    /// The first address of the account whose list it is in; `None` for that of the site.
    pub account: Option<String>,
    /// What it matches.
    pub pattern: String,
    /// What it does.
    pub effect: Effect,
    /// Why it is there.
    pub comment: String,
    /// The administrator who set it.
    pub author: String,
    /// When it got its effect, in milliseconds since 1970.
    pub made_ms: u64,
    /// When it stops matching, in milliseconds since 1970.
    pub expires_ms: Option<u64>,
    /// Whether that time has come.
    pub is_expired: bool,
    /// Messages that it has decided, at all nodes together.
    pub hits: u64,
    /// When a node last reported one, in milliseconds since 1970.
    pub last_hit_ms: Option<u64>,
}

/// The subscribed lists, as the node that is asked has them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ListSubscriptions {}
call!(ListSubscriptions, "list/subscriptions", Vec<SubscriptionRow>);

/// One subscribed list at one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SubscriptionRow {
    /// The name of the node.
    pub node: String,
    /// Its name in the cluster file.
    pub name: String,
    /// What its entries do.
    pub effect: Effect,
    /// How many entries are in use.
    pub entries: u64,
    /// Seconds since its publisher changed it; `None` if the node has never read it.
    pub age_s: Option<u64>,
    /// Messages that it has decided since the node started.
    pub hits: u64,
    /// How many lines were left out, and what is wrong with the first of them.
    pub skipped: Option<String>,
    /// Why somebody has to look at it.
    pub warning: Option<String>,
}
