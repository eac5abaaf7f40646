//! SetListRule, RemoveListRule and CountListHits: the allow and deny lists of the site and of each account.
//!
//! Invariants
//! - The rows of the lists exist only from [`Level::SCREENING`] on.
//! - The head row counts the rules and every change to them, so a node can detect a stale cache by reading one row.
//! - A rule is set only if the lists are unchanged since the sender read them. Two senders therefore cannot add rules that
//!   together match everyone.
//! - The rules of a removed account stay until its mail is erased, since the account may be restored.

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, StateTxn};

use super::{ChangeReply, existing_account, require_cluster};
use crate::limits::{LIST_HITS_BATCH_MAX, LIST_RULES_MAX, LIST_TEXT_BYTES_MAX, PERSONAL_RULES_UP_TO};
use crate::record::{ListRule, ListsHead, RuleName, RuleTerms};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// Adds a rule, or replaces the rule with the same name. The hit count is preserved if the effect is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetListRule {
    /// The rule's name.
    #[n(0)]
    pub name: RuleName,
    /// The rule's content.
    #[n(1)]
    pub terms: RuleTerms,
    /// The number of changes that the sender has read.
    #[n(2)]
    pub expected_changes: u64,
}

/// Removes a rule.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RemoveListRule {
    /// The rule's name.
    #[n(0)]
    pub name: RuleName,
}

/// Adds the hits that a node has gathered.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CountListHits {
    /// Rules with their new hits. Rules that no longer exist are skipped.
    #[n(0)]
    pub hits: Vec<(RuleName, u64)>,
}

impl SetListRule {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let mut head = load_head(txn, applied)?;
        let texts = [&self.name.pattern, &self.terms.comment, &self.terms.author];
        if texts.iter().any(|text| text.len() > LIST_TEXT_BYTES_MAX) {
            return Err(Rejection::too_many("octets of a pattern, a comment or an author", LIST_TEXT_BYTES_MAX).into());
        }
        if let Some(account) = self.name.owner {
            existing_account(txn, account)?;
        }
        if head.changes != self.expected_changes {
            return Err(Rejection::ListsChanged.into());
        }
        let key = key::list_rule(&self.name);
        let old: Option<ListRule> = rows::read(txn, &key)?;
        head.rules += u64::from(old.is_none());
        if head.rules > LIST_RULES_MAX as u64 {
            return Err(Rejection::too_many("rules of all lists", LIST_RULES_MAX).into());
        }
        // Owners add personal rules themselves, and must not take the room of the site's rules.
        let is_new_personal_rule = old.is_none() && self.name.owner.is_some();
        if applied.level >= Level::SIGN_IN && is_new_personal_rule && head.rules > PERSONAL_RULES_UP_TO as u64 {
            return Err(Rejection::too_many("rules of all lists", PERSONAL_RULES_UP_TO).into());
        }
        let terms = self.terms.clone();
        let rule = match old {
            Some(old) if old.terms.effect == terms.effect => ListRule { terms, ..old },
            _ => ListRule {
                terms,
                created_ms: applied.log_time_ms,
                hits: 0,
                last_hit_ms: None,
            },
        };
        rows::write(txn, key, &rule);
        record_change(txn, head);
        Ok(ChangeReply::Done)
    }
}

impl RemoveListRule {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        let (mut head, key) = (load_head(txn, applied)?, key::list_rule(&self.name));
        if txn.get(&key)?.is_none() {
            let pattern = self.name.pattern.clone();
            return Err(Rejection::NoSuchListRule { pattern }.into());
        }
        txn.delete(key);
        head.rules = head.rules.saturating_sub(1);
        record_change(txn, head);
        Ok(ChangeReply::Done)
    }
}

impl CountListHits {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        load_head(txn, applied)?;
        if self.hits.len() > LIST_HITS_BATCH_MAX {
            return Err(Rejection::too_many("rules with new hits", LIST_HITS_BATCH_MAX).into());
        }
        for (name, hits) in &self.hits {
            let key = key::list_rule(name);
            if let Some(mut rule) = rows::read::<ListRule>(txn, &key)? {
                rule.hits = rule.hits.saturating_add(*hits);
                rule.last_hit_ms = Some(applied.log_time_ms);
                rows::write(txn, key, &rule);
            }
        }
        Ok(ChangeReply::Done)
    }
}

/// Deletes the list of an erased account.
pub(super) fn delete_account_rules(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), CommandError> {
    let rules = rows::list::<ListRule>(txn, &KeyRange::prefix(&key::list(Some(account))), usize::MAX)?;
    if rules.is_empty() {
        return Ok(());
    }
    let mut head = rows::lists_head(txn)?;
    head.rules = head.rules.saturating_sub(rules.len() as u64);
    for (key, _) in rules {
        txn.delete(key);
    }
    record_change(txn, head);
    Ok(())
}

fn load_head(txn: &StateTxn<'_>, applied: &AppliedAt) -> Result<ListsHead, CommandError> {
    if applied.level < Level::SCREENING {
        let reason = format!("it needs level {}", Level::SCREENING);
        return Err(Rejection::Unreadable { reason }.into());
    }
    require_cluster(txn)?;
    Ok(rows::lists_head(txn)?)
}

fn record_change(txn: &mut StateTxn<'_>, mut head: ListsHead) {
    head.changes += 1;
    rows::write(txn, key::LISTS_HEAD.to_vec(), &head);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{self, RuleEffect};
    use crate::testing::Replica;

    #[test]
    fn new_personal_rules_leave_room_for_the_rules_of_the_site() {
        let mut replica = Replica::with_domain("a.org");
        let ann = Some(replica.add_active_account("ann@a.org"));
        replica.memory.level = Level::SIGN_IN;
        // The limit looks only at this counter, so the rules themselves need not exist.
        let head = ListsHead {
            changes: 0,
            rules: PERSONAL_RULES_UP_TO as u64 - 1,
        };
        replica
            .memory
            .damage(key::LISTS_HEAD.to_vec(), Some(record::encode(&head)));
        let set = |owner, pattern: &str, expected_changes| SetListRule {
            name: RuleName {
                owner,
                pattern: pattern.to_owned(),
            },
            terms: RuleTerms {
                effect: RuleEffect::Deny,
                comment: String::new(),
                author: String::new(),
                expires_ms: None,
            },
            expected_changes,
        };
        replica.apply_ok(set(ann, "b.org", 0));
        let too_many = Rejection::too_many("rules of all lists", PERSONAL_RULES_UP_TO);
        assert_eq!(replica.apply_rejected(set(ann, "c.org", 1)), too_many);
        // The site can still add a rule, and an owner can still replace one.
        replica.apply_ok(set(None, "c.org", 1));
        replica.apply_ok(set(ann, "b.org", 2));
        // Older entries are applied as before the limit.
        replica.memory.level = Level::SCREENING;
        replica.apply_ok(set(ann, "c.org", 3));
    }
}
