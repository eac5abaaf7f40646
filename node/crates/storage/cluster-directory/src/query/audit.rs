//! Reads and verifies the audit log.

use std::ops::ControlFlow;

use mail_model::AccountId;
use minicbor::{Decode, Encode};
use replication::{KeyRange, ShelfError, StateView};

use crate::limits::{AUDIT_PAGE_BYTES_MAX, AUDIT_PAGE_ENTRIES_MAX};
use crate::record::{self, AuditArguments, AuditBody, AuditEntry, AuditHash, AuditKind, AuditRecord};
use crate::rows::Rows;
use crate::{key, rows};

/// A record together with its outcome.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AuditSummary {
    /// See [`AuditEntry::number`].
    #[n(0)]
    pub number: u64,
    /// See [`AuditEntry::logged_ms`].
    #[n(1)]
    pub logged_ms: u64,
    /// See [`AuditEntry::hash`].
    #[n(2)]
    pub hash: AuditHash,
    /// The record. Its outcome is filled in if known, and its accounts include those that the call has created.
    #[n(3)]
    pub record: AuditRecord,
    /// Its arguments as JSON, unless they are erased.
    #[n(4)]
    pub arguments: Option<String>,
}

/// The result of verifying consecutive entries.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AuditCheck {
    /// The number of the entry before them.
    #[n(0)]
    pub after: u64,
    /// Its stored hash.
    #[n(1)]
    pub previous_hash: AuditHash,
    /// The number of the last of them.
    #[n(2)]
    pub last: u64,
    /// Its stored hash.
    #[n(3)]
    pub hash: AuditHash,
    /// What is wrong.
    #[n(4)]
    pub faults: Vec<String>,
    /// The numbers of the records of gaps.
    #[n(5)]
    pub gaps: Vec<u64>,
    /// Whether more entries follow.
    #[n(6)]
    pub has_more: bool,
}

/// A part of the records, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct AuditRecords {
    /// The records. There may be none although more follow.
    #[n(0)]
    pub rows: Vec<AuditSummary>,
    /// The number below which more may follow.
    #[n(1)]
    pub next: Option<u64>,
}

/// The records with numbers below `before`.
pub(crate) fn records(
    view: &StateView,
    account: Option<AccountId>,
    before: Option<u64>,
) -> Result<AuditRecords, ShelfError> {
    let before = before.unwrap_or(u64::MAX);
    let range = match account {
        Some(account) => KeyRange::new(key::audit_of(account), key::audit_of_account(account, before)),
        None => KeyRange::new(key::AUDIT_ENTRIES, key::audit_entry(before)),
    };
    let mut numbers = Vec::new();
    view.scan_rows_reverse(&range, &mut |row, _| {
        numbers.extend(key::last_u64(row));
        if numbers.len() > AUDIT_PAGE_ENTRIES_MAX {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        }
    })?;
    let (mut rows, mut bytes) = (Vec::new(), 0);
    for (index, number) in numbers.into_iter().enumerate() {
        if index == AUDIT_PAGE_ENTRIES_MAX || bytes >= AUDIT_PAGE_BYTES_MAX {
            let next = Some(number + 1);
            return Ok(AuditRecords { rows, next });
        }
        if let Some(row) = summary(view, number)? {
            bytes += record::encode(&row).len();
            rows.push(row);
        }
    }
    Ok(AuditRecords { rows, next: None })
}

fn summary(view: &StateView, number: u64) -> Result<Option<AuditSummary>, ShelfError> {
    let Some(entry) = rows::audit_entry(view, number)? else {
        return Ok(None);
    };
    let AuditBody::Record(mut record) = entry.body else {
        return Ok(None);
    };
    if let Some(outcome) = rows::audit_outcome(view, record.id)? {
        record.outcome = Some(outcome.code);
        record.accounts.extend(outcome.created);
    }
    Ok(Some(AuditSummary {
        number,
        logged_ms: entry.logged_ms,
        hash: entry.hash,
        record: *record,
        arguments: entry.arguments.map(|arguments| arguments.json),
    }))
}

/// The next entries after this number, oldest first.
pub(super) fn entries(view: &StateView, after: u64) -> Result<Vec<AuditEntry>, ShelfError> {
    let head = rows::audit_head(view)?;
    let (mut entries, mut bytes) = (Vec::new(), 0);
    for previous in (after.max(head.deleted)..head.last).take(AUDIT_PAGE_ENTRIES_MAX) {
        if let Some(entry) = rows::audit_entry(view, previous + 1)? {
            bytes += entry.stored_bytes();
            entries.push(entry);
        }
        if bytes >= AUDIT_PAGE_BYTES_MAX as u64 {
            break;
        }
    }
    Ok(entries)
}

/// Verifies the next entries after this number, or the oldest.
pub(crate) fn verify(view: &StateView, after: Option<u64>) -> Result<AuditCheck, ShelfError> {
    let head = rows::audit_head(view)?;
    let after = after.unwrap_or(0).max(head.deleted).min(head.last);
    let previous_hash = rows::audit_entry(view, after)?.map_or(head.deleted_hash, |entry| entry.hash);
    let last = head.last.min(after + AUDIT_PAGE_ENTRIES_MAX as u64);
    let (mut hash, mut faults, mut gaps) = (previous_hash, Vec::new(), Vec::new());
    for number in after + 1..=last {
        let Some(entry) = rows::audit_entry(view, number)? else {
            faults.push(format!("entry {number} is missing"));
            continue;
        };
        let fault = if entry.number != number || entry.hash != entry.hash_after(hash) {
            Some("does not match its hash, or the entry before it")
        } else {
            fault_outside_the_hash(view, &entry)?
        };
        faults.extend(fault.map(|fault| format!("entry {number} {fault}")));
        if matches!(&entry.body, AuditBody::Record(record) if record.kind == AuditKind::Gap) {
            gaps.push(number);
        }
        hash = entry.hash;
    }
    let has_more = last < head.last;
    if !has_more && hash != head.hash {
        faults.push(format!(
            "the chain does not end in the hash that is stored for entry {last}"
        ));
    }
    Ok(AuditCheck {
        after,
        previous_hash,
        last,
        hash,
        faults,
        gaps,
        has_more,
    })
}

/// Checks the arguments and the indexes.
fn fault_outside_the_hash(view: &StateView, entry: &AuditEntry) -> Result<Option<&'static str>, ShelfError> {
    let record = match &entry.body {
        AuditBody::Record(record) => record,
        // The record of an outcome may be deleted already.
        AuditBody::Outcome(outcome) => {
            let is_unlinked =
                rows::audit_link(view, outcome.id)?.is_some_and(|link| link.outcome != Some(entry.number));
            return Ok(is_unlinked.then_some("is not linked to its record"));
        }
    };
    if rows::audit_link(view, record.id)?.is_none_or(|link| link.record != entry.number) {
        return Ok(Some("is missing from the index of records"));
    }
    let created = rows::audit_outcome(view, record.id)?.map(|outcome| outcome.created);
    let mut is_erased = false;
    for account in record.accounts.iter().chain(created.iter().flatten()) {
        if view.row(&key::audit_of_account(*account, entry.number))?.is_none() {
            return Ok(Some("is missing from the index of accounts"));
        }
        is_erased |= entry.arguments.is_none() && rows::is_erased(view, *account)?;
    }
    let is_intact = is_erased || entry.arguments.as_ref().map(AuditArguments::hash) == entry.arguments_hash;
    Ok((!is_intact).then_some("has arguments that were changed or deleted"))
}
