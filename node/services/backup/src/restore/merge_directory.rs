//! Names the changes that only the old directory of a former primary site has. None is copied: the promoted directory may have
//! changed the same things since, so an administrator repeats them.

use std::collections::BTreeMap;

use cluster_config::admin::{DirectoryChanges, LeftOut, LostAccount};
use cluster_directory::{Account, AuditKind, AuditRecord, Directory, Fork, Read, Unavailable};
use mail_model::AccountId;

use super::job::format_exact_time;
use super::kept_replicas::KeptReplica;
use crate::limits::LEFT_OUT_NAMES_MAX;

const NEW_ACCOUNT: &str = "only the old directory has it; its mail goes to an account that you create with its address";
const NEW_CREDENTIALS: &str =
    "the password has changed or sessions were ended, and the earlier password is valid again";
const CHANGED_APP_PASSWORD: &str = "one that was revoked is valid again, and a new one does not work";
const LOST_CALL: &str = "the cluster may lack its effect; repeat it if it is still needed";

/// The names of app passwords, by their ids.
type AppPasswords = BTreeMap<u64, String>;

/// Compares a kept replica of the system group with the `live` directory, which has continued from `fork`.
///
/// # Errors
/// If one of the two cannot be read.
pub async fn directory_changes(kept: &KeptReplica, live: &Directory, fork: Fork) -> anyhow::Result<DirectoryChanges> {
    let client = kept.open().await?;
    let old = Directory::new(client);
    let (mut lost_accounts, mut new_credentials, mut after) = (Vec::new(), Vec::new(), None);
    let (live_app_passwords, mut app_passwords) = (app_passwords_at(live, fork).await?, Vec::new());
    loop {
        let page = old.account_records(after, Read::Fresh).await?;
        after = page.rows.last().map(|(id, _)| *id);
        for (id, account) in page.rows {
            let has_new_credentials = account.credential_version > fork.index.0;
            let changed = changed_app_passwords(&account, live_app_passwords.get(&id), fork);
            if account.created_ms < fork.time_ms && !has_new_credentials && changed.is_empty() {
                continue;
            }
            let place = live.account_place(id, Read::Fresh).await?;
            let address = account.primary().map(ToString::to_string).unwrap_or_default();
            match place.group {
                _ if place.is_erased => {}
                Some(_) => {
                    app_passwords.extend(changed.iter().map(|change| format!("{address}: {change}")));
                    new_credentials.extend(has_new_credentials.then_some(address));
                }
                None => lost_accounts.push(LostAccount {
                    account: id.0,
                    group: account.group.0,
                    address,
                }),
            }
        }
        if !page.has_more {
            break;
        }
    }
    add_removed_accounts((&old, live), fork, &mut lost_accounts).await?;
    let new_accounts = Vec::from_iter(lost_accounts.iter().map(|lost| lost.address.clone()));
    let calls = calls_after((&old, live), fork.time_ms).await?;
    let kinds = [
        ("account", NEW_ACCOUNT, new_accounts),
        ("password", NEW_CREDENTIALS, new_credentials),
        ("app password", CHANGED_APP_PASSWORD, app_passwords),
        ("administrative change", LOST_CALL, calls),
    ];
    let found = kinds.into_iter().filter(|(_, _, names)| !names.is_empty());
    let left_out = found.map(|(kind, reason, names)| LeftOut {
        kind: kind.to_owned(),
        count: names.len() as u64,
        names: names.into_iter().take(LEFT_OUT_NAMES_MAX).collect(),
        reason: reason.to_owned(),
        needs_attention: true,
    });
    Ok(DirectoryChanges {
        lost_accounts,
        left_out: left_out.collect(),
        is_complete: false,
    })
}

/// The ids and names of the app passwords from before the fork that each account still has.
async fn app_passwords_at(live: &Directory, fork: Fork) -> Result<BTreeMap<AccountId, AppPasswords>, Unavailable> {
    let (mut found, mut after) = (BTreeMap::<AccountId, AppPasswords>::new(), None);
    loop {
        let page = live.account_records(after, Read::Fresh).await?;
        after = page.rows.last().map(|(id, _)| *id);
        for (id, account) in page.rows {
            for password in account.app_passwords {
                if password.id <= fork.index.0 {
                    found.entry(id).or_default().insert(password.id, password.name);
                }
            }
        }
        if !page.has_more {
            return Ok(found);
        }
    }
}

/// Describes the app passwords that the `old` account has revoked or made since the fork. Their ids are log indexes.
fn changed_app_passwords(old: &Account, live: Option<&AppPasswords>, fork: Fork) -> Vec<String> {
    let mut changes = Vec::new();
    for (id, name) in live.into_iter().flatten() {
        if !old.app_passwords.iter().any(|password| password.id == *id) {
            changes.push(format!("{name:?} was revoked"));
        }
    }
    let made = old.app_passwords.iter().filter(|password| password.id > fork.index.0);
    changes.extend(made.map(|password| format!("{:?} was made", password.name)));
    changes
}

/// Adds the accounts that the old directory has both created and removed since the fork. An address stands for only one account.
async fn add_removed_accounts(
    (old, live): (&Directory, &Directory),
    fork: Fork,
    lost_accounts: &mut Vec<LostAccount>,
) -> Result<(), Unavailable> {
    let mut after = None;
    loop {
        let page = old.removed_accounts(after, Read::Fresh).await?;
        after = page.rows.last().map(|removed| removed.account);
        for removed in page.rows {
            let (id, record) = (removed.account, removed.record);
            let address = record.address.as_ref().map(ToString::to_string).unwrap_or_default();
            let is_new = record.created_ms.is_some_and(|created_ms| created_ms >= fork.time_ms);
            if !is_new || record.is_erased || lost_accounts.iter().any(|lost| lost.address == address) {
                continue;
            }
            let place = live.account_place(id, Read::Fresh).await?;
            if place.group.is_none() && !place.is_erased {
                lost_accounts.push(LostAccount {
                    account: id.0,
                    group: record.group.0,
                    address,
                });
            }
        }
        if !page.has_more {
            return Ok(());
        }
    }
}

/// Describes the calls in the audit log that may have changed something after a log time, the newest first.
async fn calls_after((old, live): (&Directory, &Directory), time_ms: u64) -> Result<Vec<String>, Unavailable> {
    let (mut calls, mut before) = (Vec::new(), None);
    loop {
        let page = old.audit_records(None, before).await?;
        for row in &page.rows {
            if row.logged_ms <= time_ms {
                return Ok(calls);
            }
            let may_have_effect = matches!(row.record.outcome.as_deref(), None | Some("done" | "outcome-unknown"));
            if row.record.kind == AuditKind::Change && may_have_effect {
                let mut text = describe_call(&row.record, row.logged_ms);
                // Only the first calls are shown, and the others are counted.
                if let [id] = row.record.accounts[..]
                    && calls.len() < LEFT_OUT_NAMES_MAX
                    && let Some(account) = live.account(id, Read::Fresh).await?
                    && let Some(address) = account.primary()
                {
                    text = format!("{text} ({address})");
                }
                calls.push(text);
            }
        }
        before = page.next;
        if before.is_none() {
            return Ok(calls);
        }
    }
}

/// The arguments of a call may be about an account that has been erased since, so this has only the ids of the accounts.
fn describe_call(record: &AuditRecord, logged_ms: u64) -> String {
    let accounts = Vec::from_iter(record.accounts.iter().map(|id| format!(", account {id}"))).concat();
    let (time, call, actor) = (format_exact_time(logged_ms), &record.call, &record.actor);
    format!("{time} {call} by {actor}{accounts}")
}
