//! The consistency checks of one account, of the bodies of a group, and of its replicas.

use std::time::Instant;

use admin_api::{CheckAccount, CheckGroup, CheckMail, CheckRow, CompareGroup, CopiesRow, GroupCheckRow, MailCheckRow};
use backup::one_line;
use inspect::amounts;
use mail_model::{GroupId, MailboxId};
use mailstore::front::Retained;
use mailstore::query::BodyHolder;
use mailstore::{Account, Rejection, StoreError};

use super::accounts::find;
use super::failure::ApiError;
use super::{CallContext, groups};
use crate::Caller;
use crate::limits::COMPARISON_TIMEOUT;

pub(super) async fn check(node: CallContext, call: CheckAccount) -> Result<CheckRow, ApiError> {
    let (id, account) = find(&node, &call.address).await?;
    let report = node.store.account(id, account.group).check().await?;
    if !report.findings.is_empty() {
        tracing::error!(account = %id, findings = ?report.findings, "account consistency check failed");
    }
    Ok(CheckRow {
        account: id.0,
        mailboxes: report.mailboxes,
        messages: report.messages,
        findings: report.findings,
    })
}

pub(super) async fn check_mail(node: CallContext, call: CheckMail) -> Result<MailCheckRow, ApiError> {
    let (id, account) = find(&node, &call.address).await?;
    let account = node.store.account(id, account.group);
    if let Some(cursor) = &call.retained {
        return Box::pin(check_retained(&node.caller, &account, &call.address, cursor)).await;
    }
    let unreadable = Box::pin(account.find_unreadable((MailboxId(call.from.0), call.from.1))).await?;
    let mut findings = Vec::new();
    for (folder, message) in unreadable.messages {
        let headline = account.headline_if_known(message.hot.body).await;
        let (uid, content) = (
            message.uid,
            content_for(&node.caller, &headline.from, &headline.subject),
        );
        findings.push(format!("UID {uid} in {folder} cannot be read{content}"));
    }
    let next = unreadable.next.map(|(mailbox, uid)| (mailbox.0, uid));
    let next_retained = next.is_none().then(Vec::new);
    Ok(MailCheckRow {
        findings,
        next,
        next_retained,
    })
}

/// The end of a finding. The audit log does not record checks, so only a certificate gets the sender and the subject.
pub fn content_for(caller: &Caller, from: &str, subject: &str) -> String {
    if !caller.is_certificate() {
        return String::new();
    }
    format!(", from {}: {}", one_line(from), one_line(subject))
}

/// Each finding says what ends it, because the owner cannot delete these messages.
async fn check_retained(
    caller: &Caller,
    account: &Account,
    address: &str,
    cursor: &[u8],
) -> Result<MailCheckRow, ApiError> {
    let unreadable = match account.find_unreadable_retained(cursor).await {
        Err(StoreError::Rejected(Rejection::Malformed)) => {
            return Err(ApiError::invalid("the cursor is not that of a previous reply"));
        }
        outcome => outcome?,
    };
    let mut findings = Vec::new();
    for (retained, body) in unreadable.bodies {
        let (what, remedy) = match retained {
            Retained::Deleted { folder, deleted_ms } => (
                format!(
                    "a message that was deleted from {} at {}",
                    one_line(&folder),
                    amounts::time(deleted_ms)
                ),
                format!("holdfast mailbox forget {address} drops it: select it with --subject or --since"),
            ),
            Retained::Held(BodyHolder::Tombstone) => (
                "a message that was just moved or deleted".to_owned(),
                "its former folder releases it within an hour".to_owned(),
            ),
            Retained::Held(BodyHolder::Upload) => ("a JMAP upload".to_owned(), "it expires within a day".to_owned()),
            Retained::Held(BodyHolder::Submission) => (
                "a message that waits to be sent".to_owned(),
                "its sender has to cancel it".to_owned(),
            ),
            Retained::Held(BodyHolder::Hold) => (
                "a deleted or sent message that a hold keeps".to_owned(),
                "it stays until the hold ends".to_owned(),
            ),
            Retained::Held(BodyHolder::Invitation) => (
                "an invitation that waits to be applied".to_owned(),
                "its copy in a folder may be damaged too".to_owned(),
            ),
        };
        let headline = account.headline_if_known(body).await;
        let content = content_for(caller, &headline.from, &headline.subject);
        findings.push(format!("{what} cannot be read ({remedy}){content}"));
    }
    Ok(MailCheckRow {
        findings,
        next: None,
        next_retained: unreadable.next,
    })
}

pub(super) async fn check_group(node: CallContext, call: CheckGroup) -> Result<GroupCheckRow, ApiError> {
    groups::ensure_exists(&node, call.group).await?;
    let group = GroupId(call.group);
    if group == GroupId::SYSTEM {
        return Err(ApiError::refused("the system group holds no mail"));
    }
    let report = node.store.check_bodies(group).await?;
    if !report.findings.is_empty() {
        tracing::error!(%group, findings = ?report.findings, "the bodies of a group are not consistent");
    }
    Ok(GroupCheckRow {
        group: group.0,
        bodies: report.bodies,
        references: report.references,
        findings: report.findings,
    })
}

pub(super) async fn compare_group(node: CallContext, call: CompareGroup) -> Result<CopiesRow, ApiError> {
    groups::ensure_exists(&node, call.group).await?;
    let group = GroupId(call.group);
    let began = Instant::now();
    let comparison = loop {
        let result = node
            .local
            .replicator
            .compare(group)
            .await
            .map_err(ApiError::unavailable)?;
        let comparison = result.ok_or_else(|| ApiError::unavailable("another node leads the group"))?;
        if comparison.is_finished() {
            break comparison;
        }
        if began.elapsed() > COMPARISON_TIMEOUT {
            return Err(ApiError::unavailable("its replicas are still being read; retry later"));
        }
    };
    let findings = match comparison.divergent_replicas() {
        _ if comparison.is_equal() => Vec::new(),
        None => vec!["its replicas differ, and no majority agrees".to_owned()],
        Some(divergent) => {
            let places = divergent
                .into_iter()
                .map(|(_, place)| node.local.names.qualified_shelf(place.shelf));
            places
                .map(|place| format!("its replica on {place} differs from the others"))
                .collect()
        }
    };
    if !findings.is_empty() {
        tracing::error!(%group, ?comparison, "replicas of a group differ");
    }
    Ok(CopiesRow {
        copies: comparison.digests.len() as u64,
        copies_of: comparison.members.len() as u64,
        findings,
    })
}
