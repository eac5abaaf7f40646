//! An account's list as its owner reads and changes it, on the account page and by JMAP.

use cluster_directory::{
    ChangeError, Directory, ListSelector, Read, RemoveListRule, RuleEffect, RuleName, RuleTerms, Unavailable,
};
use mail_model::{AccountId, Address};
use net::budget::{Client, RateLimiter};
use node_base::clock::now_ms;
use node_base::lock;
use parking_lot::Mutex;

use super::limits::{OWNER_CHANGE_BURST_MAX, OWNER_CHANGE_REFILL_PERIOD};
use super::{Lists, Pattern, SetRuleError, set_rule};

/// The changes that each owner has made at this node.
pub(super) struct OwnerChanges(Mutex<RateLimiter>);

impl Default for OwnerChanges {
    fn default() -> Self {
        let limiter = RateLimiter::new(OWNER_CHANGE_BURST_MAX, OWNER_CHANGE_REFILL_PERIOD);
        Self(Mutex::new(limiter))
    }
}

/// The list of one account.
pub struct PersonalList<'a> {
    directory: &'a Directory,
    changes: &'a OwnerChanges,
    owner: AccountId,
}

impl Lists {
    /// The list of an account, for its owner.
    pub fn personal<'a>(&'a self, directory: &'a Directory, owner: AccountId) -> PersonalList<'a> {
        PersonalList {
            directory,
            changes: &self.owner_changes,
            owner,
        }
    }
}

impl PersonalList<'_> {
    /// The pattern and the effect of each rule that has not expired, ordered by pattern.
    pub async fn rules(&self, read: Read) -> Result<Vec<(String, RuleEffect)>, Unavailable> {
        let selector = ListSelector::Owner(Some(self.owner));
        let rules = self.directory.list_rules(selector, read).await?.rules.into_iter();
        let rules = rules.filter(|(_, rule)| rule.terms.expires_ms.is_none_or(|end_ms| end_ms > now_ms()));
        Ok(rules.map(|(name, rule)| (name.pattern, rule.terms.effect)).collect())
    }

    /// Counts a change that the owner is about to make, or returns false if they have to wait. Each change makes every node read
    /// all rules again, so an account gets few.
    #[must_use]
    pub fn admit_change(&self) -> bool {
        let (mut limiter, account) = (lock(&self.changes.0), Client::Account(self.owner));
        let is_admitted = limiter.wait_time(account).is_zero();
        if is_admitted {
            limiter.charge(account, 1);
        }
        is_admitted
    }

    /// Adds a rule, or replaces the rule with the same pattern. `author` is the address of the owner.
    pub async fn set(&self, pattern: &Pattern, effect: RuleEffect, author: &Address) -> Result<(), SetRuleError> {
        let terms = RuleTerms {
            effect,
            comment: String::new(),
            author: author.to_string(),
            expires_ms: None,
        };
        Box::pin(set_rule(self.directory, Some(self.owner), pattern, terms)).await
    }

    /// Removes the rule with a pattern, as [`Self::rules`] spells it.
    pub async fn remove(&self, pattern: &str) -> Result<(), ChangeError> {
        let name = RuleName {
            owner: Some(self.owner),
            pattern: pattern.to_owned(),
        };
        Box::pin(self.directory.change(RemoveListRule { name })).await?;
        Ok(())
    }
}
