//! The rules of the allow and deny lists, from level 8 on. The directory keeps a pattern as text and does not know what it matches.

use mail_model::AccountId;
use minicbor::{Decode, Encode};

/// What holds for all lists together.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub(crate) struct ListsHead {
    /// How often a rule was set or removed. Hits do not count. It only grows.
    #[n(0)]
    pub(crate) changes: u64,
    /// How many rules there are.
    #[n(1)]
    pub(crate) rules: u64,
}

/// Which rule. A list has one for each pattern.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub struct RuleName {
    /// Whose list it is in; `None` for that of the site.
    #[n(0)]
    pub owner: Option<AccountId>,
    /// What it matches.
    #[n(1)]
    pub pattern: String,
}

/// What a rule does with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum RuleEffect {
    /// It does not count as spam.
    #[n(0)]
    Allow,
    /// It goes to Junk.
    #[n(1)]
    Junk,
    /// It is refused.
    #[n(2)]
    Deny,
}

/// What the author of a rule says.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RuleTerms {
    /// What it does.
    #[n(0)]
    pub effect: RuleEffect,
    /// Why it is there; may be empty.
    #[n(1)]
    pub comment: String,
    /// Who set it.
    #[n(2)]
    pub author: String,
    /// When it stops matching, in milliseconds since 1970. Its row stays until somebody removes it.
    #[n(3)]
    pub expires_ms: Option<u64>,
}

/// One rule.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ListRule {
    /// What its author says.
    #[n(0)]
    pub terms: RuleTerms,
    /// When it got its effect, in milliseconds of log time.
    #[n(1)]
    pub made_ms: u64,
    /// Messages that it has decided since then, as far as the nodes have reported them.
    #[n(2)]
    pub hits: u64,
    /// When the last of them was reported, in milliseconds of log time.
    #[n(3)]
    pub last_hit_ms: Option<u64>,
}
