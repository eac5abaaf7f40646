//! Adds, shows and releases holds, and sets the rules that delete old mail.
//!
//! Invariant: the directory is changed first, and then the groups. The reply names the accounts whose group lacks the change.

use std::collections::{BTreeMap, BTreeSet};

use accounts::bulk::concurrently;
use accounts::holds::{self, Sizes, Statuses};
use admin_api::{
    AddHold, Done, ExpiryRuleRow, FindRemoved, GetHold, HeldAccountRow, HoldChanged, HoldReport, HoldRow,
    ListExpiryRules, ListHolds, PendingHold, ReleaseHold, SetExpiryRule,
};
use cluster_directory::text::{checked_text, entry_name};
use cluster_directory::{
    AccountHolds, AddHold as AddInDirectory, ChangeError, ChangeHolds, Directory, ExpiryRule, ExpiryScope, Hold,
    HoldRejection, HoldScope, Read, Rejection, Unavailable,
};
use futures::FutureExt;
use mail_model::{AccountId, GroupId};
use mailstore::Mailstore;

use crate::failure::{ApiError, address, domain};
use crate::limits::{HOLD_ACCOUNTS_PER_CALL, HOLD_PENDING_SHOWN_MAX, HOLD_RELEASE_DELAY_MS};
use crate::{CallContext, removed, teams};

pub(super) async fn add(node: CallContext, call: AddHold) -> Result<HoldChanged, ApiError> {
    let (name, mut scopes) = (entry_name(&call.name)?, Vec::new());
    let reason = checked_text("reason", call.reason.trim())?;
    for text in &call.accounts {
        scopes.push(HoldScope::Account(Box::pin(find_account(&node, text)).await?));
    }
    for team in &call.teams {
        scopes.push(HoldScope::Team(teams::find(&node.directory, team).await?.team.name));
    }
    for text in &call.domains {
        scopes.push(HoldScope::Domain(domain(text)?));
    }
    let command = AddInDirectory {
        name: name.clone(),
        reason,
        days: call.days,
        scopes,
        created_by: node.caller.name.clone(),
    };
    node.directory.change(command).await?;
    let holds = Vec::from_iter(node.directory.hold(&name, Read::Fresh).await.map_err(unfinished)?);
    let held = Box::pin(node.directory.held_accounts(&holds, Read::Fresh)).await;
    Ok(update_groups(&node, held.map_err(unfinished)?).await)
}

pub(super) async fn release(node: CallContext, call: ReleaseHold) -> Result<HoldChanged, ApiError> {
    let (hold, mut texts) = (find(&node.directory, &call.name).await?, BTreeMap::new());
    for text in &call.accounts {
        texts.insert(Box::pin(find_account(&node, text)).await?, text.clone());
    }
    let named = Vec::from_iter(texts.keys().copied());
    let ids = if named.is_empty() {
        let held = Box::pin(node.directory.held_accounts(std::slice::from_ref(&hold), Read::Fresh)).await?;
        Vec::from_iter(held.iter().map(|found| found.account))
    } else {
        named.clone()
    };
    if !call.now {
        let command = ChangeHolds::ScheduleRelease(hold.name, named, HOLD_RELEASE_DELAY_MS);
        let outcome = node.directory.change(command).await;
        outcome.map_err(|error| with_address(error, &texts))?;
        return Ok(HoldChanged {
            account_count: ids.len() as u64,
            ..HoldChanged::default()
        });
    }
    let outcome = node.directory.change(ChangeHolds::Release(hold.name, named)).await;
    outcome.map_err(|error| with_address(error, &texts))?;
    let released = node.directory.account_holds(&ids, Read::Fresh).await;
    Ok(update_groups(&node, released.map_err(unfinished)?).await)
}

/// The directory's rejection has only the id of an account. This names it by the address that the caller gave, if any.
fn with_address(error: ChangeError, texts: &BTreeMap<AccountId, String>) -> ApiError {
    if let ChangeError::Rejected(Rejection::Hold(rejection)) = &error
        && let HoldRejection::NotHeld { account, .. } | HoldRejection::StillInScope { account, .. } = rejection
        && let Some(text) = texts.get(account)
        && text.parse::<u64>().is_err()
    {
        return ApiError::refused(rejection.to_string().replacen(&format!("account {account}"), text, 1));
    }
    error.into()
}

fn unfinished(error: Unavailable) -> ApiError {
    ApiError::uncertain(format_args!(
        "the directory has the change, but the groups get it only later: {error}"
    ))
}

async fn update_groups(node: &CallContext, accounts: Vec<AccountHolds>) -> HoldChanged {
    let errors = holds::apply(&node.directory, &node.store, accounts.clone())
        .await
        .pending;
    let pending = accounts.iter().filter_map(|found| {
        let error = errors.get(&found.account)?.to_string();
        Some(PendingHold {
            address: name_of(found),
            group: found.group.0,
            error,
        })
    });
    HoldChanged {
        account_count: accounts.len() as u64,
        pending_count: errors.len() as u64,
        pending: pending.take(HOLD_PENDING_SHOWN_MAX).collect(),
    }
}

fn name_of(found: &AccountHolds) -> String {
    let address = found.address.as_ref();
    address.map_or_else(|| format!("account {}", found.account), ToString::to_string)
}

/// Takes an id, the address of an account, or else the former address of one removed account.
async fn find_account(node: &CallContext, text: &str) -> Result<AccountId, ApiError> {
    if let Ok(id) = text.parse::<u64>() {
        return Ok(AccountId(id));
    }
    let address = address(text)?;
    if let Some(id) = node.directory.account_of(&address, Read::Fresh).await? {
        return Ok(id);
    }
    let account = address.to_string();
    match removed::find(node.clone(), FindRemoved { account }).await {
        Ok(row) => Ok(AccountId(row.account)),
        Err(error) => Err(ApiError::new(
            error.code(),
            format_args!("no account has the address {address}, and {error}"),
        )),
    }
}

pub(super) async fn find(directory: &Directory, name: &str) -> Result<Hold, ApiError> {
    let name = entry_name(name)?;
    let hold = directory.hold(&name, Read::Fresh).await?;
    hold.ok_or_else(|| ApiError::not_found(HoldRejection::NoSuchHold { name }))
}

fn row(hold: Hold) -> HoldRow {
    HoldRow {
        name: hold.name,
        reason: hold.reason,
        days: hold.days,
        teams: hold.teams.into_iter().collect(),
        domains: hold.domains.iter().map(ToString::to_string).collect(),
        created_ms: hold.created_ms,
        created_by: hold.created_by,
        ends_ms: hold.ends_ms,
    }
}

pub(super) async fn list(node: CallContext, call: ListHolds) -> Result<Vec<HoldRow>, ApiError> {
    let holds = match &call.account {
        Some(text) => {
            let account = Box::pin(find_account(&node, text)).await?;
            node.directory.holds_of(account, Read::Fresh).await?
        }
        None => node.directory.holds(Read::Fresh).await?,
    };
    Ok(holds.into_iter().map(row).collect())
}

pub(super) async fn show(node: CallContext, call: GetHold) -> Result<HoldReport, ApiError> {
    let hold = find(&node.directory, &call.name).await?;
    // The read above was fresh, so the local ones are too.
    let mut held = Box::pin(node.directory.held_accounts(std::slice::from_ref(&hold), Read::Local)).await?;
    let account_count = held.len() as u64;
    let limit = (call.limit).map_or(HOLD_ACCOUNTS_PER_CALL, |limit| {
        (limit as usize).clamp(1, HOLD_ACCOUNTS_PER_CALL)
    });
    held.retain(|found| Some(found.account.0) > call.after);
    let more = held.len() > limit;
    held.truncate(limit);
    let (store, mut reads) = (&node.store, Vec::new());
    for (group, accounts) in holds::by_group(held.clone()) {
        reads.push(async move { (group, read_group(store, group, &accounts).await) }.boxed());
    }
    let groups = BTreeMap::from_iter(concurrently(reads).await);
    let reply_for = |found: &AccountHolds| groups.get(&found.group).and_then(Option::as_ref);
    let accounts = Vec::from_iter(held.iter().map(|found| account_row(&hold, found, reply_for(found))));
    Ok(HoldReport {
        hold: row(hold),
        account_count,
        accounts,
        more,
    })
}

/// `None` if the group did not answer.
async fn read_group(store: &Mailstore, group: GroupId, accounts: &[AccountHolds]) -> Option<(Statuses, Sizes)> {
    let ids = BTreeSet::from_iter(accounts.iter().map(|found| found.account));
    let mut statuses = holds::statuses(store, group, accounts).await.ok()?;
    statuses.retain(|account, _| ids.contains(account));
    let sizes = holds::covered_bytes(store, group, &statuses).await.ok()?;
    Some((statuses, sizes))
}

/// `reply` is `None` if the account's group did not answer.
fn account_row(hold: &Hold, found: &AccountHolds, reply: Option<&(Statuses, Sizes)>) -> HeldAccountRow {
    let status = reply.map(|(statuses, _)| statuses.get(&found.account).copied().unwrap_or_default());
    let wanted = found.applied.terms();
    HeldAccountRow {
        account: found.account.0,
        address: name_of(found),
        group: found.group.0,
        is_removed: found.state.is_none(),
        is_in_force: status.is_some_and(|status| status.hold.terms.union(wanted) == status.hold.terms),
        held_bytes: reply.map(|(_, sizes)| sizes.get(&found.account).copied().unwrap_or_default()),
        ends_ms: hold.account_ends_ms.get(&found.account).copied(),
    }
}

pub(super) async fn set_expiry(node: CallContext, call: SetExpiryRule) -> Result<Done, ApiError> {
    let scope = match (&call.team, &call.domain) {
        (Some(name), None) => ExpiryScope::Team(teams::find(&node.directory, name).await?.team.name),
        (None, Some(name)) => ExpiryScope::Domain(domain(name)?),
        _ => return Err(ApiError::invalid("name either a team or a domain")),
    };
    node.directory.change(ChangeHolds::SetExpiry(scope, call.days)).await?;
    Ok(Done {})
}

pub(super) async fn list_expiry(node: CallContext, _: ListExpiryRules) -> Result<Vec<ExpiryRuleRow>, ApiError> {
    let rules = node.directory.expiry_rules(Read::Fresh).await?;
    let to_row = |ExpiryRule { scope, days }| {
        let (team, domain) = match scope {
            ExpiryScope::Team(name) => (Some(name), None),
            ExpiryScope::Domain(name) => (None, Some(name.to_string())),
        };
        ExpiryRuleRow { team, domain, days }
    };
    Ok(rules.into_iter().map(to_row).collect())
}
