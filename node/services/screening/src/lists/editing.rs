//! Sets a rule, if its list stays within its limits and does not match everybody.

use cluster_directory::{
    ChangeError, Directory, ListRule, ListSelector, Read, Rejection, RuleName, RuleTerms, SetListRule, Unavailable,
};
use mail_model::AccountId;

use super::Pattern;
use super::breadth::{TooBroad, check_combined_networks, check_pattern};
use super::limits::{ACCOUNT_RULES_MAX, FIELD_RULES_MAX, RULE_ATTEMPTS_MAX, SITE_RULES_MAX};

/// Why a rule was not set, or may not have been set.
#[derive(Debug, thiserror::Error)]
pub enum SetRuleError {
    /// The pattern would match too much.
    #[error(transparent)]
    TooBroad(#[from] TooBroad),
    /// The list is at a limit: the maximum count, and the kind of rules that it applies to.
    #[error("the list has {0} {1} already: remove some")]
    Full(usize, &'static str),
    /// The directory could not be read.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
    /// The change to the directory failed.
    #[error(transparent)]
    Change(#[from] ChangeError),
}

/// Adds a rule to the list of an account or of the site, or replaces the existing rule with the same pattern.
pub async fn set_rule(
    directory: &Directory,
    owner: Option<AccountId>,
    pattern: &Pattern,
    terms: RuleTerms,
) -> Result<(), SetRuleError> {
    let own_domains = match pattern {
        Pattern::Field { .. } => directory.domain_names(Read::Fresh).await?,
        _ => Vec::new(),
    };
    check_pattern(pattern, terms.effect, &own_domains)?;
    let name = RuleName {
        owner,
        pattern: pattern.to_string(),
    };
    for _ in 0..RULE_ATTEMPTS_MAX {
        let mut list = directory.list_rules(ListSelector::Owner(owner), Read::Fresh).await?;
        list.rules.retain(|(other, _)| *other != name);
        check_with_others(&list.rules, owner, pattern, &terms)?;
        let command = SetListRule {
            name: name.clone(),
            terms: terms.clone(),
            expected_changes: list.changes,
        };
        match directory.change(command).await {
            Err(ChangeError::Rejected(Rejection::ListsChanged)) => {}
            outcome => return Ok(outcome.map(drop)?),
        }
    }
    Err(ChangeError::Rejected(Rejection::ListsChanged).into())
}

/// Checks a new rule together with the other rules of its list.
fn check_with_others(
    others: &[(RuleName, ListRule)],
    owner: Option<AccountId>,
    pattern: &Pattern,
    terms: &RuleTerms,
) -> Result<(), SetRuleError> {
    let rules_max = owner.map_or(SITE_RULES_MAX, |_| ACCOUNT_RULES_MAX);
    if others.len() >= rules_max {
        return Err(SetRuleError::Full(rules_max, "rules"));
    }
    let parse_rule = |(name, rule): &(RuleName, ListRule)| Some((name.pattern.parse().ok()?, rule.terms.effect));
    let others: Vec<(Pattern, _)> = others.iter().filter_map(parse_rule).collect();
    let is_field = |pattern: &Pattern| matches!(pattern, Pattern::Field { .. });
    if is_field(pattern) && others.iter().filter(|(other, _)| is_field(other)).count() >= FIELD_RULES_MAX {
        return Err(SetRuleError::Full(FIELD_RULES_MAX, "rules for header fields"));
    }
    let same_effect = others.iter().filter(|(_, effect)| *effect == terms.effect);
    Ok(check_combined_networks(
        same_effect.map(|(other, _)| other).chain([pattern]),
    )?)
}
