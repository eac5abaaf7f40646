//! Removed accounts: lists those that still have mail, restores them, or erases them early.

use accounts::holds::blocks_erasure;
use admin_api::{
    AccountCreated, EraseAccount, EventReport, FindRemoved, ListRemoved, Page, Permission, RemovedRow, RestoreAccount,
    Scope,
};
use cluster_directory::{BeginErasure, HoldRejection, Read, RemovedSummary, RestoreAccount as RestoreInDirectory};
use mail_model::{AccountId, Secret};
use mailstore::Rejection;
use mailstore::front::Freshness;
use node_base::clock::now_ms;

use super::accounts::set_store_quota;
use super::failure::ApiError;
use super::view::View;
use super::{CallContext, account_items, domain_limits, weak_passwords};

pub(super) async fn list(node: CallContext, call: ListRemoved) -> Result<Page<RemovedRow>, ApiError> {
    let after = call.after.map(AccountId);
    let read = |after| node.directory.removed_accounts(after, Read::Fresh);
    let id = |row: &RemovedSummary| row.account;
    let is_shown =
        |view: &View, row: &RemovedSummary| view.has_addresses(&Vec::from_iter(row.record.addresses().cloned()));
    let page = node.view.filtered_page(after, read, id, is_shown).await?;
    let retention = node.local.config.limits.removed_mail_retention();
    let retention_ms = u64::try_from(retention.as_millis()).unwrap_or(u64::MAX);
    let row = |removed: &RemovedSummary| {
        let record = &removed.record;
        let kept_until_ms = record.removed_ms.saturating_add(retention_ms);
        RemovedRow {
            account: removed.account.0,
            addresses: record.addresses().map(ToString::to_string).collect(),
            removed_ms: record.removed_ms,
            kept_until_ms: (!record.is_erased).then_some(kept_until_ms),
            is_list: record.kind.is_list(),
            is_shared: record.kind.is_shared(),
        }
    };
    Ok(Page {
        rows: page.rows.iter().map(row).collect(),
        more: page.has_more,
    })
}

pub(super) async fn find(node: CallContext, call: FindRemoved) -> Result<RemovedRow, ApiError> {
    if let Ok(id) = call.account.parse::<u64>() {
        let after = id.checked_sub(1);
        let page = list(node, ListRemoved { after }).await?;
        return call.select(page.rows).map_err(ApiError::refused);
    }
    let mut rows: Vec<RemovedRow> = Vec::new();
    loop {
        let after = rows.last().map(|last| last.account);
        let page = list(node.clone(), ListRemoved { after }).await?;
        rows.extend(page.rows);
        if !page.more {
            return call.select(rows).map_err(ApiError::refused);
        }
    }
}

pub(super) async fn restore(node: CallContext, call: RestoreAccount) -> Result<AccountCreated, ApiError> {
    let account = AccountId(call.account);
    let not_removed = || ApiError::refused(format_args!("account {account} is not removed, or is erased"));
    let record = node.directory.removed_account(account, Read::Fresh).await?;
    let record = record.ok_or_else(not_removed)?.record;
    let (group, kind) = (record.group, record.kind);
    // An account whose creation never finished has no mailboxes to restore.
    let lookup = node.store.account(account, group).quota(Freshness::Latest).await;
    if let Err(error) = lookup {
        return Err(match error.rejection() {
            Some(Rejection::NoSuchAccount) => ApiError::refused(format_args!("account {account} has no mail any more")),
            _ => error.into(),
        });
    }
    let credentials = if kind.is_person() {
        let address = record.addresses().next().map(ToString::to_string).unwrap_or_default();
        weak_passwords::check(&node.local.config, &call.password, &address).await?;
        node.auth.make_credentials(&Secret::new(call.password.0)).await?
    } else {
        Vec::new()
    };
    let addresses = Vec::from_iter(record.addresses().cloned());
    let _reservation = domain_limits::reserve(&node, &[], &addresses).await?;
    let command = RestoreInDirectory { account, credentials };
    node.directory.change(command).await?;
    if kind.is_list() {
        super::mailing_lists::wake(&node, account, group).await;
    }
    // The policy may have changed since the account was removed.
    let outcome = set_store_quota(&node.directory, &node.store, account).await;
    outcome.map_err(|error| {
        ApiError::uncertain(format_args!(
            "the account is restored, but may have its former quota; holdfast account quota sets it: {error}"
        ))
    })?;
    tracing::info!(%account, "account restored");
    Ok(AccountCreated {
        account: account.0,
        group: group.0,
        warnings: Vec::new(),
    })
}

/// If the group does not answer, the directory decides alone, and the group still refuses to erase held data.
async fn ensure_not_held(node: &CallContext, removed: &RemovedSummary) -> Result<(), ApiError> {
    let is_held = blocks_erasure(&node.directory, &node.store, removed, now_ms()).await;
    if !is_held.unwrap_or(false) {
        return Ok(());
    }
    if node.privileges.scope(Permission::Holds) != Some(&Scope::Cluster) {
        return Err(ApiError::refused(
            "the account cannot be erased yet: ask an administrator",
        ));
    }
    let (account, holds) = (
        removed.account,
        node.directory.holds_of(removed.account, Read::Fresh).await?,
    );
    // A legal hold comes before any retention, and a longer retention before a shorter one.
    let strictest = holds.into_iter().max_by_key(|hold| hold.days.unwrap_or(u32::MAX));
    Err(match strictest {
        Some(hold) => ApiError::refused(HoldRejection::AccountHeld {
            account,
            name: hold.name,
        }),
        None => ApiError::unavailable(format_args!(
            "the group of account {account} still has a hold: retry in a minute"
        )),
    })
}

pub(super) async fn erase(node: CallContext, call: EraseAccount) -> Result<EventReport, ApiError> {
    let account = AccountId(call.account);
    if let Some(removed) = node.directory.removed_account(account, Read::Fresh).await? {
        ensure_not_held(&node, &removed).await?;
        return account_items::calls::erase(&node, &removed).await;
    }
    // The directory accepts this for an account that is erased already, and otherwise says what is wrong.
    let command = BeginErasure {
        account,
        retention_ms: 0,
    };
    node.directory.change(command).await?;
    Ok(EventReport::default())
}
