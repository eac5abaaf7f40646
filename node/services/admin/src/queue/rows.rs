//! Lists outbound and scheduled mail for administrators: one row per pending recipient.

use std::collections::BTreeMap;

use admin_api::{QueueReason, QueueRow};
use cluster_directory::{Directory, Read};
use delivery::undeliverable::Retention;
use mail_model::{AccountId, GroupId, Mailbox, SubmissionId, original_address};
use mailstore::query::{OutboundEntry, UndeliverableEntry};
use mailstore::record::{
    DsnTarget, Hold, Originator, OutboundRecipient, RemoteOutcome, SubmissionHoldReason, SubmissionRow,
    UndeliverableRecipient,
};

/// Builds the rows, and caches the addresses of their accounts.
pub(super) struct RowBuilder<'d> {
    directory: &'d Directory,
    group: GroupId,
    names: BTreeMap<AccountId, String>,
}

impl<'d> RowBuilder<'d> {
    pub(super) fn new(directory: &'d Directory, group: GroupId) -> Self {
        let names = BTreeMap::new();
        Self {
            directory,
            group,
            names,
        }
    }

    pub(super) async fn build_rows(&mut self, entry: &OutboundEntry) -> Vec<QueueRow> {
        let OutboundEntry { id: name, message, row } = entry;
        let charged_to = self.charged_to(&message.envelope.originator).await;
        let to_row = |to: &OutboundRecipient| QueueRow {
            id: name.delivery.to_string(),
            sender: original_sender(&message.envelope.dsn_target),
            recipient: to.mailbox.to_string(),
            message_id: message.message_id.clone(),
            group: self.group.0,
            target: 0,
            queued_ms: name.queued_ms,
            attempts: row.attempts,
            next_ms: if row.hold.is_some() { 0 } else { row.next_attempt_ms },
            is_full: false,
            reason: Some(match (row.hold, &to.last_outcome) {
                // Older tools reject a reason that they do not know.
                (Some(Hold::Administrator | Hold::Suspected | Hold::Refused), _) => QueueReason::Held,
                (Some(Hold::HourlyAllowance | Hold::DailyAllowance), _) => QueueReason::Allowance,
                (Some(Hold::Restored), _) => QueueReason::Restored,
                (None, Some(_)) => QueueReason::Deferred,
                (None, None) => QueueReason::New,
            }),
            charged_to: charged_to.clone(),
            last: match row.hold {
                Some(Hold::Suspected) => Some("held because the account was suspected of being stolen".to_owned()),
                _ => to.last_outcome.as_ref().map(describe_last_attempt),
            },
            original_recipient: forwarded_from(to.dsn.original.as_deref(), &to.mailbox),
            expires_ms: None,
            send_at_ms: None,
        };
        row.listed_recipients().map(to_row).collect()
    }

    /// Returns one row per recipient of the message, in order.
    pub(super) async fn build_undeliverable_rows(&mut self, entry: &UndeliverableEntry) -> Vec<QueueRow> {
        let UndeliverableEntry { id: name, message } = entry;
        let charged_to = self.charged_to(&message.envelope.originator).await;
        let policy = self.directory.policy(Read::Local).await.ok();
        let to_row = |to: &UndeliverableRecipient| QueueRow {
            id: name.delivery.to_string(),
            sender: original_sender(&message.envelope.dsn_target),
            recipient: to.mailbox.to_string(),
            message_id: message.message_id.clone(),
            group: self.group.0,
            queued_ms: message.queued_as.queued_ms,
            attempts: message.attempts,
            reason: Some(QueueReason::Undeliverable),
            charged_to: charged_to.clone(),
            last: to.last_outcome.as_ref().map(describe_last_attempt),
            original_recipient: forwarded_from(to.original.as_deref(), &to.mailbox),
            expires_ms: policy
                .as_ref()
                .map(|policy| name.queued_ms + Retention::from_policy(policy).duration_ms()),
            ..QueueRow::default()
        };
        message.recipients.iter().map(to_row).collect()
    }

    /// Returns one row per recipient of an unfinished submission.
    pub(super) async fn build_scheduled_rows(
        &mut self,
        account: AccountId,
        id: SubmissionId,
        submission: &SubmissionRow,
    ) -> Vec<QueueRow> {
        let hold = submission.hold().map(|hold| hold.reason);
        let common = QueueRow {
            id: id.to_string(),
            sender: submission.request.sender.clone(),
            group: self.group.0,
            queued_ms: submission.created_ms,
            next_ms: if hold.is_some() { 0 } else { submission.send_at_ms },
            reason: Some(match hold {
                None => QueueReason::Scheduled,
                Some(SubmissionHoldReason::Administrator) => QueueReason::Held,
                Some(SubmissionHoldReason::NewPassword) => QueueReason::Password,
                Some(SubmissionHoldReason::Restored) => QueueReason::Restored,
            }),
            charged_to: self.charged_to(&Originator::Account(account)).await,
            send_at_ms: Some(submission.send_at_ms),
            ..QueueRow::default()
        };
        let to_row = |recipient: &String| QueueRow {
            recipient: recipient.clone(),
            ..common.clone()
        };
        submission.request.recipients.iter().map(to_row).collect()
    }

    async fn charged_to(&mut self, originator: &Originator) -> Option<String> {
        let id = match originator {
            Originator::Account(id) | Originator::List(id) => *id,
            Originator::Host(address) => return Some(address.to_string()),
            Originator::Forwarding(name) => return Some(format!("via:{name}")),
            Originator::Cluster => return None,
            Originator::Journal => return Some(QueueRow::JOURNAL.to_owned()),
        };
        if !self.names.contains_key(&id) {
            let account = self.directory.account(id, Read::Local).await.ok().flatten();
            let address = account.and_then(|account| Some(account.primary()?.quoted()));
            self.names
                .insert(id, address.unwrap_or_else(|| format!("account:{id}")));
        }
        self.names.get(&id).cloned()
    }
}

/// Forwarded mail is listed under its original sender, not the rewritten sender.
fn original_sender(dsn_target: &DsnTarget) -> String {
    match dsn_target {
        DsnTarget::Trusted(sender) | DsnTarget::Unverified(sender) => sender.to_string(),
        DsnTarget::Nobody => String::new(),
    }
}

fn forwarded_from(original: Option<&str>, recipient: &Mailbox) -> Option<String> {
    original_address(original?).filter(|original| !original.eq_ignore_ascii_case(&recipient.to_string()))
}

fn describe_last_attempt(last: &RemoteOutcome) -> String {
    match (&last.remote, last.is_reply) {
        (Some(remote), true) => format!("{remote} said: {}", last.text),
        _ => format!("{} {}", last.status, last.text),
    }
}
