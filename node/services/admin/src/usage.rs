//! Storage usage of accounts. Administrators see counts and mailbox names, but no messages.

use std::collections::BTreeSet;

use admin_api::{AccountRow, FindAccount, GetUsage, ListMailboxes, MailboxRow, UsageRow};
use mail_model::{AccountId, GroupId};
use mailstore::front::{Freshness, Usage};
use mailstore::{Mailstore, Rejection, StoreError};

use super::failure::ApiError;
use super::queue::mail_group;
use super::{CallContext, accounts, groups};

pub(super) async fn find(node: CallContext, call: FindAccount) -> Result<AccountRow, ApiError> {
    let (id, _) = accounts::find(&node, &call.address).await?;
    Ok(accounts::row(&node, &accounts::summary(&node, id).await?))
}

pub(super) async fn get(node: CallContext, call: GetUsage) -> Result<Vec<(u64, UsageRow)>, ApiError> {
    groups::ensure_exists(&node, call.group).await?;
    let accounts = call.accounts.into_iter().map(AccountId).collect();
    let usage = read(&node.store, mail_group(call.group)?, accounts).await?;
    let lacks_space = node.local.is_group_full(GroupId(call.group));
    let rows = usage.into_iter().map(|(account, Usage { quota, deleted })| {
        let row = UsageRow {
            used_bytes: quota.used_bytes,
            messages: quota.messages,
            limit_bytes: quota.quota_bytes,
            deleted_bytes: deleted.map(|amount| amount.bytes),
            deleted_messages: deleted.map(|amount| amount.messages),
            lacks_space,
        };
        (account.0, row)
    });
    Ok(rows.collect())
}

/// Like [`Mailstore::usage`], but follows the accounts that have moved out of `group` since the caller looked them up.
pub async fn read(
    store: &Mailstore,
    group: GroupId,
    accounts: Vec<AccountId>,
) -> Result<Vec<(AccountId, Usage)>, StoreError> {
    let mut usage = store.usage(group, accounts.clone()).await?;
    let found = BTreeSet::from_iter(usage.iter().map(|(account, _)| *account));
    for id in accounts {
        if found.contains(&id) {
            continue;
        }
        let account = store.account(id, group);
        match account.quota(Freshness::Latest).await {
            Ok(_) => {}
            Err(StoreError::Rejected(Rejection::NoSuchAccount)) => continue,
            Err(error) => return Err(error),
        }
        usage.extend(store.usage(account.group(), vec![id]).await?);
    }
    Ok(usage)
}

pub(super) async fn mailboxes(node: CallContext, call: ListMailboxes) -> Result<Vec<MailboxRow>, ApiError> {
    let (id, account) = accounts::find(&node, &call.address).await?;
    let account = node.store.account(id, account.group);
    let list = account.list(Freshness::Latest).await?;
    let subscribed = BTreeSet::from_iter(&list.subscriptions);
    let uses = |info| list.uses_of(info).map(|special| special.attribute().to_owned());
    let rows = list.mailboxes.iter().map(|info| MailboxRow {
        mailbox: info.id.0,
        is_subscribed: subscribed.contains(&info.name),
        name: info.name.clone(),
        special_use: uses(info).next(),
        special_uses: uses(info).collect(),
        messages: info.messages,
        unseen: info.unseen,
        deleted: info.deleted,
        bytes: info.bytes,
        expires_ms: list
            .restored_top(&info.name)
            .and_then(|top| Some(top.restored?.expires_ms)),
    });
    Ok(rows.collect())
}
