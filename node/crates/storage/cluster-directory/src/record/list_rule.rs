//! The rules of the allow and deny lists, from level 8 on. The directory stores a pattern as text and does not interpret it.

use mail_model::AccountId;
use minicbor::{Decode, Encode};

/// The counters for all lists together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub(crate) struct ListsHead {
    /// How often a rule was set or removed. Hits do not count. The counter only increases.
    #[n(0)]
    pub(crate) changes: u64,
    /// How many rules there are.
    #[n(1)]
    pub(crate) rules: u64,
}

/// Identifies a rule. A list has one rule for each pattern.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct RuleName {
    /// The account that owns the list; `None` for the site's list.
    #[n(0)]
    pub owner: Option<AccountId>,
    /// The pattern that the rule matches.
    #[n(1)]
    pub pattern: String,
}

/// What a rule does with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum RuleEffect {
    /// The message is not treated as spam.
    #[n(0)]
    Allow,
    /// The message is delivered to Junk.
    #[n(1)]
    Junk,
    /// The message is rejected.
    #[n(2)]
    Deny,
}

/// The fields of a rule that its author sets.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RuleTerms {
    /// The rule's effect.
    #[n(0)]
    pub effect: RuleEffect,
    /// The reason for the rule; may be empty.
    #[n(1)]
    pub comment: String,
    /// Who set the rule.
    #[n(2)]
    pub author: String,
    /// When the rule stops matching, in milliseconds since 1970. The row stays until somebody removes the rule.
    #[n(3)]
    pub expires_ms: Option<u64>,
}

/// One rule.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListRule {
    /// The fields that the rule's author set.
    #[n(0)]
    pub terms: RuleTerms,
    /// The log timestamp at which the rule's effect was set, in milliseconds.
    #[n(1)]
    pub created_ms: u64,
    /// Messages whose verdict this rule has decided since then, as far as the nodes have reported them.
    #[n(2)]
    pub hits: u64,
    /// The log timestamp at which the last hit was reported, in milliseconds.
    #[n(3)]
    pub last_hit_ms: Option<u64>,
}
