//! Deals with the deleted data and the ended access that the recovery of a mail group from an older copy may have brought back.
//!
//! Only the lost entries say what the owners had ended. So all web sessions end, and all other access that the group's rows give is
//! named. The calls of administrators are named and not repeated, because their filters may select other mail in the older state.

use std::collections::BTreeSet;

use cluster_directory::{AuditSummary, Directory, Read, Stage};
use mail_model::{AccountId, GroupId};
use mailstore::command::WebSessionChange;
use mailstore::front::Freshness;
use mailstore::{Account, Mailstore};

use super::ended_access::{redirects, settings_of};
use super::merge_directory::calls_after;
use crate::limits::RECOVERY_AUDIT_MARGIN_MS;
use crate::one_line;

/// The admin calls that delete data of a mail group, or end access that its rows give.
const ENDING_CALLS: [&str; 17] = [
    "account/identity/clear",
    "account/leave",
    "account/secure",
    "calendar/change",
    "calendar/forget",
    "calendar/unpublish",
    "contacts/change",
    "contacts/forget",
    "mailbox/forget",
    "mailing-list/member/remove",
    "mailing-list/remove-post",
    "mailing-list/set",
    "message/remove",
    "shared/revoke",
    "sieve/activate",
    "sieve/delete",
    "sieve/stop-forwarding",
];

/// Ends the web sessions of a group that has continued from its state at `written_ms`. Adds a sentence to `findings` for each thing
/// that an administrator has to review. Returns whether any is more than access that an owner may have ended.
///
/// # Errors
/// When the group or the directory cannot be read. `findings` is then incomplete.
pub async fn review_recovery(
    directory: &Directory,
    store: &Mailstore,
    group: GroupId,
    written_ms: u64,
    findings: &mut Vec<String>,
) -> anyhow::Result<bool> {
    let earlier_count = findings.len();
    findings.extend(unprotected_migrations(directory, group).await?);
    let ids = BTreeSet::from_iter(store.account_sizes(group).await?.into_iter().map(|(id, _)| id));
    if !ids.is_empty() {
        findings.extend(Box::pin(lost_calls(directory, &ids, written_ms)).await?);
    }
    let mut needs_attention = findings.len() > earlier_count;
    for id in ids {
        let record = directory.account(id, Read::Local).await?;
        let Some(record) = record.filter(|record| record.group == group) else {
            continue;
        };
        let address = record.primary().map(ToString::to_string).unwrap_or_default();
        if record.kind.is_list() {
            findings.push(format!("{address}: its members and moderators"));
        }
        match Box::pin(review_account(directory, store, &store.account(id, group))).await {
            Ok(access) => findings.extend(access.iter().map(|text| format!("{address}: {text}"))),
            Err(error) => {
                needs_attention = true;
                findings.push(format!(
                    "{address}: all sessions and rights, which were not checked: {error}"
                ));
            }
        }
    }
    Ok(needs_attention)
}

/// Below level 30 a migration cannot notice that its account has lost mail, and takes that mail for deleted by the owner.
async fn unprotected_migrations(directory: &Directory, group: GroupId) -> anyhow::Result<Vec<String>> {
    let (mut findings, mut after) = (Vec::new(), None);
    loop {
        let page = directory.transfers(after, Read::Fresh).await?;
        after = page.rows.last().map(|row| row.account);
        for row in page.rows {
            let lacks_step = row.transfer.copy.is_some_and(|(copy, _)| copy.import_step.is_none());
            if row.group == group && row.transfer.stage == Stage::Switched && lacks_step {
                findings.push(format!(
                    "{}: its migrated mail; run holdfast mailbox merge from the old server before you erase that",
                    row.address
                ));
            }
        }
        if !page.has_more {
            return Ok(findings);
        }
    }
}

async fn lost_calls(directory: &Directory, ids: &BTreeSet<AccountId>, written_ms: u64) -> anyhow::Result<Vec<String>> {
    let Some(head) = directory.audit_head().await? else {
        return Ok(vec![
            "all commands since the last write, because the cluster has no audit log yet".to_owned(),
        ]);
    };
    let since_ms = written_ms.saturating_sub(RECOVERY_AUDIT_MARGIN_MS);
    let is_wanted = |row: &AuditSummary| {
        ENDING_CALLS.contains(&row.record.call.as_str()) && row.record.accounts.iter().any(|id| ids.contains(id))
    };
    let calls = calls_after((directory, directory), since_ms, &is_wanted).await?;
    let described = calls.iter().filter(|text| !text.is_empty());
    let mut findings = Vec::from_iter(described.map(|text| format!("the command of {text}")));
    if findings.len() < calls.len() {
        let count = calls.len() - findings.len();
        findings.push(format!("{count} earlier commands, which holdfast audit shows"));
    }
    if head.deleted > 0 && head.oldest_ms.is_none_or(|oldest_ms| oldest_ms > since_ms) {
        findings.push("the commands that the audit log no longer has".to_owned());
    }
    Ok(findings)
}

/// Ends the web sessions of an account, and describes the access that remains.
async fn review_account(directory: &Directory, store: &Mailstore, account: &Account) -> anyhow::Result<Vec<String>> {
    if store.supports_web_sessions(account.group()) && !account.web_sessions().await?.is_empty() {
        account.change_web_sessions(WebSessionChange::EndAll(None)).await?;
    }
    let (grants, mut access) = (account.all_stored_grants(Freshness::Latest).await?, Vec::new());
    if !grants.is_empty() {
        // A grant counts only while the directory has a share for its grantee.
        for share in directory.given_shares(account.id(), Read::Fresh).await? {
            if grants.values().any(|grants| grants.contains_key(&share.grantee)) {
                let name = if share.grantee_name.is_empty() {
                    "everyone"
                } else {
                    share.grantee_name.as_str()
                };
                access.push(format!("the rights of {name} on folders, address books or calendars"));
            }
        }
    }
    if account.calendars().is_supported() {
        for row in account.calendars().list(Freshness::Seen).await?.collections {
            if !row.links.is_empty() {
                access.push(format!(
                    "the public links to the calendar {}",
                    one_line(&row.settings.title)
                ));
            }
        }
    }
    let scripts = account.scripts(Freshness::Seen).await?;
    let mut targets = redirects(account, &scripts).await?;
    targets.extend(settings_of(&scripts).forward.map(|forward| forward.to));
    access.extend(targets.iter().map(|to| format!("the forwarding to {}", one_line(to))));
    Ok(access)
}
