//! The allow and deny lists.

use admin_api::{Effect, ListRules, ListSubscriptions, RemoveRule, RuleRow, SetRule, SubscriptionRow};
use cluster_directory::{Directory, ListSelector, Read, RemoveListRule, RuleEffect, RuleName, RuleTerms, Unavailable};
use mail_model::AccountId;
use node_base::clock::now_ms;
use screening::lists::{Pattern, SetRuleError, set_rule, to_admin_effect};

use super::CallContext;
use super::accounts::find;
use super::failure::ApiError;

pub(super) async fn set(node: CallContext, call: SetRule) -> Result<String, ApiError> {
    let owner = owner(&node, call.account.as_deref()).await?;
    let pattern: Pattern = call.pattern.parse().map_err(ApiError::refused)?;
    if call.comment.contains(char::is_control) {
        return Err(ApiError::refused(
            "the comment has a control character: write one line of plain text",
        ));
    }
    let terms = RuleTerms {
        effect: match call.effect {
            Effect::Allow => RuleEffect::Allow,
            Effect::Junk => RuleEffect::Junk,
            Effect::Deny => RuleEffect::Deny,
        },
        comment: call.comment.trim().to_owned(),
        author: node.caller.name.clone(),
        expires_ms: call
            .lasts_s
            .map(|lasts_s| now_ms().saturating_add(lasts_s.saturating_mul(1_000))),
    };
    match set_rule(&node.directory, owner, &pattern, terms).await {
        Ok(()) => Ok(pattern.to_string()),
        Err(SetRuleError::Unavailable(error)) => Err(error.into()),
        Err(SetRuleError::Change(error)) => Err(error.into()),
        Err(error @ (SetRuleError::TooBroad(_) | SetRuleError::Full(..))) => Err(ApiError::refused(error)),
    }
}

pub(super) async fn remove(node: CallContext, call: RemoveRule) -> Result<String, ApiError> {
    let owner = owner(&node, call.account.as_deref()).await?;
    // A rule that this release cannot parse can be removed, too.
    let pattern = call
        .pattern
        .parse()
        .map_or(call.pattern, |parsed: Pattern| parsed.to_string());
    let name = RuleName {
        owner,
        pattern: pattern.clone(),
    };
    node.directory.change(RemoveListRule { name }).await?;
    Ok(pattern)
}

pub(super) async fn rules(node: CallContext, call: ListRules) -> Result<Vec<RuleRow>, ApiError> {
    let selector = match call {
        ListRules::OfSite => ListSelector::Owner(owner(&node, None).await?),
        ListRules::OfAccount(address) => ListSelector::Owner(owner(&node, Some(&address)).await?),
        ListRules::All => ListSelector::All,
    };
    let all = rule_rows(&node.directory, selector, Read::Fresh).await?;
    let mut rows = Vec::with_capacity(all.len());
    for row in all {
        // The rules of the site belong to no domain.
        let owner = row.account.as_deref().unwrap_or_default();
        if node.view.has_owner(&node.directory, owner).await? {
            rows.push(row);
        }
    }
    Ok(rows)
}

pub(super) async fn subscriptions(node: CallContext, _: ListSubscriptions) -> Result<Vec<SubscriptionRow>, ApiError> {
    Ok(node.delivery.screening.lists().subscriptions(&node.local.name))
}

/// Resolves the owner of a list.
async fn owner(node: &CallContext, account: Option<&str>) -> Result<Option<AccountId>, ApiError> {
    match account {
        Some(address) => Ok(Some(find(node, address).await?.0)),
        None => Ok(None),
    }
}

/// Returns the rules of the selected lists, except the rules of removed accounts. Needs [`mail_model::Level::SCREENING`].
pub async fn rule_rows(directory: &Directory, selector: ListSelector, read: Read) -> Result<Vec<RuleRow>, Unavailable> {
    let (all, now_ms) = (directory.list_rules(selector, read).await?.rules, now_ms());
    let mut rows = Vec::new();
    for list in all.chunk_by(|(one, _), (other, _)| one.owner == other.owner) {
        let account = match list[0].0.owner {
            None => None,
            Some(id) => match directory.account(id, Read::Local).await? {
                Some(account) => account.primary().map(ToString::to_string),
                None => continue,
            },
        };
        rows.extend(list.iter().cloned().map(|(name, rule)| RuleRow {
            account: account.clone(),
            pattern: name.pattern,
            effect: to_admin_effect(rule.terms.effect),
            comment: rule.terms.comment,
            author: rule.terms.author,
            made_ms: rule.created_ms,
            expires_ms: rule.terms.expires_ms,
            is_expired: rule.terms.expires_ms.is_some_and(|end_ms| end_ms <= now_ms),
            hits: rule.hits,
            last_hit_ms: rule.last_hit_ms,
        }));
    }
    Ok(rows)
}
