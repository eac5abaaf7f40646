//! AppendAudit and SetAuditRetention, and what an erasure and a recovery do to the audit log.
//!
//! Invariants
//! - Entries are deleted only from the old end, and only for their age or for the bound in bytes.
//! - A record or an outcome that is proposed twice is appended once.

use std::ops::ControlFlow;

use mail_model::{AccountId, Level};
use minicbor::{Decode, Encode};
use replication::{AppliedAt, KeyRange, ShelfError, StateTxn};

use super::{ChangeReply, require_cluster};
use crate::limits::{AUDIT_BATCH_MAX, AUDIT_BYTES_MIN, AUDIT_DELETIONS_PER_COMMAND};
use crate::record::{self, AuditArguments, AuditBody, AuditEntry, AuditHead, AuditKind, AuditLink, AuditRecord};
use crate::rejection::{CommandError, Rejection};
use crate::{key, rows};

/// A record or an outcome that is not in the chain yet.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AuditItem {
    /// What it says.
    #[n(0)]
    pub body: AuditBody,
    /// The arguments of a record.
    #[n(1)]
    pub arguments: Option<AuditArguments>,
}

impl AuditItem {
    /// Its size in a command.
    #[must_use]
    pub fn encoded_bytes(&self) -> usize {
        record::encode(self).len()
    }
}

/// Appends items in order, and deletes some of the entries that are due. An outcome without its record is skipped.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AppendAudit {
    /// The items; none if the command is only to delete.
    #[n(0)]
    pub items: Vec<AuditItem>,
}

impl AppendAudit {
    /// Encodes the items, so that a caller can store them until the directory accepts them.
    #[must_use]
    pub fn to_bytes(&self) -> Vec<u8> {
        record::encode(self)
    }

    /// Decodes the output of [`Self::to_bytes`].
    ///
    /// # Errors
    /// A description of the decoding error.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, String> {
        record::decode(bytes)
    }

    pub(super) fn apply(&self, txn: &mut StateTxn<'_>, applied: &AppliedAt) -> Result<ChangeReply, CommandError> {
        require_cluster(txn)?;
        if self.items.len() > AUDIT_BATCH_MAX {
            return Err(Rejection::too_many("audit records at once", AUDIT_BATCH_MAX).into());
        }
        let mut head = rows::audit_head(txn)?;
        for item in &self.items {
            append(txn, &mut head, item, applied.log_time_ms)?;
        }
        for _ in 0..AUDIT_DELETIONS_PER_COMMAND {
            if !head.needs_trimming(applied.log_time_ms) {
                break;
            }
            delete_oldest(txn, &mut head)?;
        }
        rows::write(txn, key::AUDIT_HEAD.to_vec(), &head);
        Ok(ChangeReply::Done)
    }
}

/// Sets how much of the audit log is retained. `None` keeps a value.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetAuditRetention {
    /// See [`AuditHead::days`].
    #[n(0)]
    pub days: Option<u32>,
    /// See [`AuditHead::bytes_max`].
    #[n(1)]
    pub bytes_max: Option<u64>,
}

impl SetAuditRetention {
    pub(super) fn apply(&self, txn: &mut StateTxn<'_>) -> Result<ChangeReply, CommandError> {
        let mut head = rows::audit_head(txn)?;
        head.days = self.days.unwrap_or(head.days);
        head.bytes_max = self.bytes_max.unwrap_or(head.bytes_max);
        if head.days == 0 || head.bytes_max < AUDIT_BYTES_MIN {
            return Err(Rejection::AuditRetentionTooShort.into());
        }
        rows::write(txn, key::AUDIT_HEAD.to_vec(), &head);
        Ok(ChangeReply::Done)
    }
}

fn append(txn: &mut StateTxn<'_>, head: &mut AuditHead, item: &AuditItem, now_ms: u64) -> Result<(), ShelfError> {
    let number = head.last + 1;
    let id = match &item.body {
        AuditBody::Record(record) => record.id,
        AuditBody::Outcome(outcome) => outcome.id,
    };
    let link = match (&item.body, rows::audit_link(txn, id)?) {
        (AuditBody::Record(_), None) => AuditLink {
            record: number,
            outcome: None,
        },
        (AuditBody::Outcome(_), Some(AuditLink { record, outcome: None })) => AuditLink {
            record,
            outcome: Some(number),
        },
        _ => return Ok(()),
    };
    let mut entry = AuditEntry {
        number,
        logged_ms: now_ms,
        body: item.body.clone(),
        hash: head.hash,
        arguments_hash: item.arguments.as_ref().map(AuditArguments::hash),
        arguments: item.arguments.clone(),
    };
    entry.hash = entry.hash_after(head.hash);
    for account in item.body.accounts() {
        // A record can arrive after the erasure that it has asked for.
        if rows::is_erased(txn, *account)? {
            entry.arguments = None;
        }
        rows::write(txn, key::audit_of_account(*account, link.record), &());
    }
    rows::write(txn, key::audit_link(&id), &link);
    rows::write(txn, key::audit_entry(number), &entry);
    (head.last, head.hash) = (number, entry.hash);
    head.bytes = head.bytes.saturating_add(entry.stored_bytes());
    head.oldest_ms = head.oldest_ms.or(Some(now_ms));
    Ok(())
}

fn delete_oldest(txn: &mut StateTxn<'_>, head: &mut AuditHead) -> Result<(), ShelfError> {
    head.deleted += 1;
    head.oldest_ms = rows::audit_entry(txn, head.deleted + 1)?.map(|next| next.logged_ms);
    let Some(entry) = rows::audit_entry(txn, head.deleted)? else {
        return Ok(());
    };
    if let AuditBody::Record(record) = &entry.body {
        let created = rows::audit_outcome(txn, record.id)?.map(|outcome| outcome.created);
        for account in record.accounts.iter().chain(created.iter().flatten()) {
            txn.delete(key::audit_of_account(*account, entry.number));
        }
        txn.delete(key::audit_link(&record.id));
    }
    txn.delete(key::audit_entry(entry.number));
    head.deleted_hash = entry.hash;
    head.bytes = head.bytes.saturating_sub(entry.stored_bytes());
    Ok(())
}

/// Deletes the arguments of all records about an account. Who made which call, and when, stays.
pub(super) fn erase_arguments(txn: &mut StateTxn<'_>, account: AccountId) -> Result<(), ShelfError> {
    let mut numbers = Vec::new();
    txn.scan(&KeyRange::prefix(&key::audit_of(account)), &mut |row, _| {
        numbers.extend(key::last_u64(row));
        ControlFlow::Continue(())
    })?;
    if numbers.is_empty() {
        return Ok(());
    }
    let mut head = rows::audit_head(txn)?;
    for number in numbers {
        if let Some(mut entry) = rows::audit_entry(txn, number)? {
            head.bytes = head.bytes.saturating_sub(entry.stored_bytes());
            entry.arguments = None;
            head.bytes = head.bytes.saturating_add(entry.stored_bytes());
            rows::write(txn, key::audit_entry(number), &entry);
        }
    }
    rows::write(txn, key::AUDIT_HEAD.to_vec(), &head);
    Ok(())
}

/// Records that the entries after the last one may be lost. `call` is the command that has caused it.
pub(super) fn record_gap(txn: &mut StateTxn<'_>, applied: &AppliedAt, call: &str) -> Result<(), ShelfError> {
    if applied.level < Level::AUDIT_LOG {
        return Ok(());
    }
    let mut head = rows::audit_head(txn)?;
    let record = AuditRecord {
        id: u128::from(head.last).to_be_bytes().into(),
        time_ms: applied.log_time_ms,
        node: String::new(),
        kind: AuditKind::Gap,
        actor: String::new(),
        via: "cluster".to_owned(),
        client: None,
        call: call.to_owned(),
        accounts: Vec::new(),
        domains: Vec::new(),
        outcome: Some("done".to_owned()),
    };
    let (body, arguments) = (AuditBody::Record(Box::new(record)), None);
    append(txn, &mut head, &AuditItem { body, arguments }, applied.log_time_ms)?;
    rows::write(txn, key::AUDIT_HEAD.to_vec(), &head);
    Ok(())
}

#[cfg(test)]
mod tests;
