//! The list of what administrators have changed or read in the account.

use cluster_directory::{AuditKind, AuditRecord};

use super::owner::Owner;
use crate::limits::ACCOUNT_ACTIVITY_SHOWN_MAX;

/// What calls are about, by the beginning of their names. The first match counts.
const TOPICS: &[(&str, &str)] = &[
    ("account/password", "your password"),
    ("account/secure", "your password and devices"),
    ("account/sign-out", "your sessions"),
    ("account/forward", "your forwarding"),
    ("account/vacation", "your vacation reply"),
    ("account/quota", "your quota"),
    ("account/address", "your addresses"),
    ("account/rename", "your addresses"),
    ("account/report", "your personal data"),
    ("app-password", "your app passwords"),
    ("second-factor", "your second factor"),
    ("session", "your sessions"),
    ("sieve", "your filters"),
    ("send-as", "your sender addresses"),
    ("shared", "who has access"),
    ("role", "your roles"),
    ("token", "your API tokens"),
    ("contacts", "your contacts"),
    ("mailbox/list", "your list of folders"),
    ("mailbox/deleted", "your list of deleted mail"),
    ("mail", "your mail"),
    ("message", "your mail"),
    ("backup", "your mail, from the backup"),
];

/// One action on the page.
pub(super) struct ActivityRow {
    pub(super) time: String,
    pub(super) actor: String,
    pub(super) action: String,
    /// The name of the call, for a question to the help desk.
    pub(super) call: String,
}

impl Owner {
    /// The latest actions. Returns `None` if the audit log cannot be read.
    pub(super) async fn activity_rows(&self) -> Option<Vec<ActivityRow>> {
        let directory = &self.state.context.directory;
        directory.audit_head().await.ok()??;
        let (mut rows, mut before) = (Vec::new(), None);
        loop {
            let page = directory.audit_records(Some(self.user.account), before).await.ok()?;
            let records = page.rows.into_iter().map(|summary| summary.record);
            rows.extend(records.filter_map(|record| {
                Some(ActivityRow {
                    action: describe(&record)?,
                    time: self.state.minute(record.time_ms),
                    actor: record.actor,
                    call: record.call,
                })
            }));
            before = page.next;
            if before.is_none() || rows.len() >= ACCOUNT_ACTIVITY_SHOWN_MAX {
                rows.truncate(ACCOUNT_ACTIVITY_SHOWN_MAX);
                return Some(rows);
            }
        }
    }
}

/// Returns `None` for a call that has certainly had no effect.
fn describe(record: &AuditRecord) -> Option<String> {
    let verb = match (record.kind, record.outcome.as_deref()) {
        (AuditKind::Change, Some("done")) if record.call == "account/add" => "Created",
        (AuditKind::Change, Some("done")) => "Changed",
        (AuditKind::Change, None | Some("outcome-unknown")) => "May have changed",
        (AuditKind::Read, None | Some("done" | "outcome-unknown")) => "Looked at",
        _ => return None,
    };
    let topic = TOPICS.iter().find(|(start, _)| record.call.starts_with(start));
    Some(format!("{verb} {}", topic.map_or("your account", |(_, topic)| *topic)))
}
