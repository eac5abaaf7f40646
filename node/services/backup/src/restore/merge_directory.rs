//! Names the changes that only the old directory of a former primary site has. Apart from those that ended access, none is made
//! again: the promoted directory may have changed the same things since, so an administrator repeats them.

use std::sync::Arc;

use cluster_config::admin::{DirectoryChanges, LeftOut, LostAccount};
use cluster_directory::{AuditKind, AuditSummary, Directory, Fork, Read, Unavailable};
use serde_json::Value;

use super::ended_access::{DirectoryAccess, MergeMode};
use super::job::format_exact_time;
use super::kept_replicas::KeptReplica;
use crate::limits::LEFT_OUT_NAMES_MAX;

/// The kind of the changes that are named by their records in the audit log.
pub const LOST_CALL_KIND: &str = "administrative change";

const NEW_ACCOUNT: &str = "only the old directory has it; its mail goes to an account that you create with its address";
const REMAINING_ACCESS: &str = "the cluster may still give access that the old site had ended";
const NEW_CREDENTIALS: &str = "the old site had changed the password or ended the sessions; tell the owner";
const CHANGED_APP_PASSWORD: &str =
    "a new one does not work; one that was revoked is valid until the merge revokes it again";
const LOST_CALL: &str = "the cluster may lack its effect; repeat it if it is still needed";

/// Compares a kept replica of the system group with the `live` directory, which has continued from `fork`, and ends the access
/// that the replica had ended.
///
/// # Errors
/// If one of the two cannot be read, or the live one cannot be changed.
pub async fn directory_changes(
    kept: &KeptReplica,
    live: &Directory,
    fork: Fork,
    mode: MergeMode,
) -> anyhow::Result<DirectoryChanges> {
    let old = Directory::new(Arc::new(kept.open().await?));
    let access = Box::pin(DirectoryAccess::run(kept, (&old, live), fork, mode)).await?;
    let (mut lost_accounts, mut app_passwords, mut after) = (Vec::new(), access.app_passwords, None);
    // Scripts and older tools read lost passwords from `left_out`, so they are listed there even if the merge has set them.
    let mut new_credentials = Vec::new();
    loop {
        let page = old.account_records(after, Read::Fresh).await?;
        after = page.rows.last().map(|(id, _)| *id);
        for (id, account) in page.rows {
            // The id of an app password is a log index.
            let made = Vec::from_iter(account.app_passwords.iter().filter(|it| it.id > fork.index.0));
            let has_new_credentials = account.credential_version > fork.index.0;
            if account.created_ms < fork.time_ms && !has_new_credentials && made.is_empty() {
                continue;
            }
            let place = live.account_place(id, Read::Fresh).await?;
            let address = account.primary().map(ToString::to_string).unwrap_or_default();
            match place.group {
                _ if place.is_erased => {}
                Some(_) => {
                    app_passwords.extend(made.iter().map(|it| format!("{address}: {:?} was made", it.name)));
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
    let calls = calls_after((&old, live), fork.time_ms, &|_| true).await?;
    let kinds = [
        ("account", NEW_ACCOUNT, new_accounts),
        ("password", NEW_CREDENTIALS, new_credentials),
        ("access change", REMAINING_ACCESS, access.remaining),
        ("app password", CHANGED_APP_PASSWORD, app_passwords),
        (LOST_CALL_KIND, LOST_CALL, calls),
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
        ended_access: access.ended,
        left_out: left_out.collect(),
        is_complete: false,
    })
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
pub(super) async fn calls_after(
    (old, live): (&Directory, &Directory),
    time_ms: u64,
    is_wanted: &(dyn Fn(&AuditSummary) -> bool + Sync),
) -> Result<Vec<String>, Unavailable> {
    let (mut calls, mut before) = (Vec::new(), None);
    loop {
        let page = old.audit_records(None, before).await?;
        for row in &page.rows {
            if row.logged_ms <= time_ms {
                return Ok(calls);
            }
            let may_have_effect = matches!(row.record.outcome.as_deref(), None | Some("done" | "outcome-unknown"));
            if row.record.kind == AuditKind::Change && may_have_effect && is_wanted(row) {
                // Only the first calls are shown, and the others are counted.
                let text = if calls.len() < LEFT_OUT_NAMES_MAX {
                    describe_call(row, live).await?
                } else {
                    String::new()
                };
                calls.push(text);
            }
        }
        before = page.next;
        if before.is_none() {
            return Ok(calls);
        }
    }
}

/// Leaves out the arguments if one of the call's accounts has been erased since, as the audit log does.
async fn describe_call(row: &AuditSummary, live: &Directory) -> Result<String, Unavailable> {
    let (record, mut arguments) = (&row.record, row.arguments.as_deref());
    let mut text = format!(
        "{} {} by {}",
        format_exact_time(row.logged_ms),
        record.call,
        record.actor
    );
    for id in &record.accounts {
        text += &format!(", account {id}");
        if live.account_place(*id, Read::Fresh).await?.is_erased {
            arguments = None;
        }
    }
    if let [id] = record.accounts[..]
        && let Some(account) = live.account(id, Read::Fresh).await?
        && let Some(address) = account.primary()
    {
        text += &format!(" ({address})");
    }
    if let Some(arguments) = arguments {
        text += &format!(": {}", without_nulls(arguments));
    }
    Ok(text)
}

/// A request has a null for each setting that it leaves unchanged.
fn without_nulls(json: &str) -> String {
    fn prune(value: &mut Value) {
        if let Value::Object(fields) = value {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(prune);
        }
    }
    let Ok(mut value) = serde_json::from_str::<Value>(json) else {
        return json.to_owned();
    };
    prune(&mut value);
    value.to_string()
}
