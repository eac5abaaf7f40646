//! CheckBodies: checks that each body's reference count matches the rows that refer to it across all accounts, that each piece
//! has a body, and that each message has an account. It finds leaks that no per-account check can see. The conditions hold at all
//! times, even while an account is being erased.
//!
//! Reads all rows of the group in one view, table by table, a page at a time. Uses eight bytes of memory for each reference and
//! each piece.

use mail_model::{AccountId, Level, LogIndex};
use minicbor::{Decode, Encode};
use replication::KeyRange;

use crate::limits::{CHECK_BATCH_ROWS, FINDINGS_MAX};
use crate::query::GroupQuery;
use crate::record::{
    Amount, BlobRow, BodyRow, Due, ErasedRow, HotRow, IncomingRow, OutboundMessage, OutboundRow, OutboundSummary,
    QueuedRow, StoredSenderRow, SubmissionRow, TombstoneRow, Undeliverable, UploadPieceRow,
};
use crate::rows::{Failure, Row, Rows, missing};
use crate::state::{body_of, deleted_hot_row, due_row, is_partial, outbound_summary, undeliverable_total};
use crate::tables::AccountTable;
use crate::{codec, key};

/// Checks the consistency of all bodies of a group.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct CheckBodies {}

/// What the check found.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct BodiesReport {
    /// Bodies checked.
    #[n(0)]
    pub bodies: u64,
    /// Rows that refer to them.
    #[n(1)]
    pub references: u64,
    /// Descriptions of the inconsistencies; empty if there are none.
    #[n(2)]
    pub findings: Vec<String>,
}

impl GroupQuery for CheckBodies {
    type Reply = BodiesReport;

    fn run(&self, rows: &impl Rows, _: Level) -> Result<BodiesReport, Failure> {
        let mut references = BodyReferences::default();
        let mut report = BodiesReport::default();
        add_messages(rows, &mut references, &mut report)?;
        add_tombstones(rows, &mut references)?;
        add_deleted(rows, &mut references, &mut report)?;
        add_blobs_and_submissions(rows, &mut references)?;
        add_incoming(rows, &mut references)?;
        add_moved(rows, &mut references)?;
        add_held(rows, &mut references)?;
        add_queued(rows, &mut references, &mut report)?;
        add_outbound(rows, &mut references, &mut report)?;
        add_undeliverable(rows, &mut references, &mut report)?;
        check_stored_senders(rows, &mut report)?;
        report.references = references.0.len() as u64;
        let mut pieces = compare_bodies(rows, &references.into_sorted(), &mut report)?;
        add_uploaded(rows, &mut pieces)?;
        pieces.sort_unstable();
        compare_pieces(rows, pieces, &mut report)?;
        Ok(report)
    }
}

/// The bodies that rows refer to, one entry per reference. Every table with such references needs a function below and a line in
/// [`CheckBodies::run`].
#[derive(Default)]
struct BodyReferences(Vec<LogIndex>);

impl BodyReferences {
    fn add(&mut self, body: LogIndex) {
        self.0.push(body);
    }

    fn into_sorted(mut self) -> Vec<LogIndex> {
        self.0.sort_unstable();
        self.0
    }
}

/// A message's account must exist or be in the process of erasure.
fn add_messages(rows: &impl Rows, references: &mut BodyReferences, report: &mut BodiesReport) -> Result<(), Failure> {
    let mut previous_account = None;
    for_each_row(rows, key::all_hot_rows(), |row_key, row| {
        references.add(HotRow::from_bytes(row)?.body);
        let account = key::account_of(row_key).ok_or_else(|| missing("account of a hot row"))?;
        if previous_account.replace(account) != Some(account) && !account_exists(rows, account)? {
            report.add_finding(|| format!("messages exist for the unknown account {account}"));
        }
        Ok(())
    })
}

fn account_exists(rows: &impl Rows, account: AccountId) -> Result<bool, Failure> {
    Ok(rows.bytes(&key::account(account))?.is_some() || is_incomplete(rows, account)?)
}

/// Whether the account is being erased, copied or deleted, so that some of its rows may be missing.
fn is_incomplete(rows: &impl Rows, account: AccountId) -> Result<bool, Failure> {
    let marker: Option<ErasedRow> = rows.row("mark of an erased account", &key::erased(account))?;
    Ok(marker.is_some_and(|marker| marker.last_removed_key.is_some()) || is_partial(rows, account)?)
}

fn add_blobs_and_submissions(rows: &impl Rows, references: &mut BodyReferences) -> Result<(), Failure> {
    for_each_row(rows, key::whole_table(AccountTable::Blob), |_, row| {
        references.add(codec::decode::<BlobRow>("blob row", row)?.body);
        Ok(())
    })?;
    for_each_row(rows, key::whole_table(AccountTable::Submission), |_, row| {
        references
            .0
            .extend(codec::decode::<SubmissionRow>("submission row", row)?.body());
        Ok(())
    })
}

/// A message with a calendar part is held until it is applied.
fn add_incoming(rows: &impl Rows, references: &mut BodyReferences) -> Result<(), Failure> {
    for_each_row(rows, key::whole_table(AccountTable::ScheduleIncoming), |_, row| {
        references.add(codec::decode::<IncomingRow>("incoming row", row)?.body);
        Ok(())
    })
}

/// A move holds each body that it has copied, until it cleans up.
fn add_moved(rows: &impl Rows, references: &mut BodyReferences) -> Result<(), Failure> {
    for_each_row(rows, key::whole_table(AccountTable::MovedBody), |_, row| {
        references.add(codec::decode("moved body", row)?);
        Ok(())
    })
}

/// A message that a hold keeps has a reference of its own.
fn add_held(rows: &impl Rows, references: &mut BodyReferences) -> Result<(), Failure> {
    for_each_row(rows, key::whole_table(AccountTable::Held), |row_key, row| {
        references.0.extend(body_of(row_key, row)?);
        Ok(())
    })
}

/// A tombstone holds its body as long as it keeps the rows of its message.
fn add_tombstones(rows: &impl Rows, references: &mut BodyReferences) -> Result<(), Failure> {
    for_each_row(rows, key::all_tombstones(), |_, row| {
        let tombstone: TombstoneRow = codec::decode("tombstone", row)?;
        if tombstone.retained.is_some() {
            references.add(tombstone.body);
        }
        Ok(())
    })
}

/// An expunged message that is retained for undelete holds its body. The message must belong to a deletion, and so must each row
/// of the age index.
fn add_deleted(rows: &impl Rows, references: &mut BodyReferences, report: &mut BodiesReport) -> Result<(), Failure> {
    let mut previous_deletion = None;
    for_each_row(rows, key::undelete::all_deleted_messages(), |row_key, row| {
        references.add(deleted_hot_row(row)?.body);
        let (account, modseq) =
            key::undelete::deleted_message_of(row_key).ok_or_else(|| missing("name of a deleted message"))?;
        if previous_deletion.replace((account, modseq)) != Some((account, modseq))
            && rows.bytes(&key::undelete::deletion(account, modseq))?.is_none()
            && !is_incomplete(rows, account)?
        {
            report.add_finding(|| format!("messages of deletion {modseq} of account {account} would never be purged"));
        }
        Ok(())
    })?;
    for ages in [
        key::undelete::deletions_by(u64::MAX),
        key::undelete::deleted_drafts_by(u64::MAX),
    ] {
        for_each_row(rows, ages, |row_key, _| {
            let (_, account, modseq) =
                key::undelete::deletion_age_of(row_key).ok_or_else(|| missing("name in an age row"))?;
            if rows.bytes(&key::undelete::deletion(account, modseq))?.is_none() && !is_partial(rows, account)? {
                report.add_finding(|| {
                    format!("deletion {modseq} of account {account} is in the age index, but its row is missing")
                });
            }
            Ok(())
        })?;
    }
    Ok(())
}

/// A queued delivery holds its body, and must have a due row.
fn add_queued(rows: &impl Rows, references: &mut BodyReferences, report: &mut BodiesReport) -> Result<(), Failure> {
    let (mut deliveries, mut due) = (0_u64, 0_u64);
    for_each_row(rows, key::all_queued(), |row_key, row| {
        let (key, delivery) = key::queued_of(row_key).ok_or_else(|| missing("name in a queue row"))?;
        let row: QueuedRow = codec::decode("queue row", row)?;
        references.add(row.body);
        deliveries += 1;
        if rows
            .bytes(&key::queue_due(row.next_attempt_ms, key, delivery))?
            .is_none()
        {
            report.add_finding(|| format!("queued delivery {delivery} is never due"));
        }
        Ok(())
    })?;
    for_each_row(rows, key::queue_due_by(u64::MAX, None), |_, _| {
        due += 1;
        Ok(())
    })?;
    if due != deliveries {
        report.add_finding(|| format!("{due} due rows for {deliveries} queued deliveries"));
    }
    Ok(())
}

/// An outbound message holds its body. Its rows must be in their sub-queues and counted in the summary.
fn add_outbound(rows: &impl Rows, references: &mut BodyReferences, report: &mut BodiesReport) -> Result<(), Failure> {
    let (mut rows_in_messages, mut in_sub_queues, mut found) = (0, 0, OutboundSummary::default());
    for_each_row(rows, key::outbound_messages(), |_, message| {
        let message: OutboundMessage = codec::decode("outbound message", message)?;
        references.add(message.body);
        message.bounced.iter().for_each(|bounced| references.add(bounced.body));
        rows_in_messages += u64::from(message.rows);
        Ok(())
    })?;
    for_each_row(rows, key::outbound_rows_from(0), |row_key, row| {
        let id = key::outbound_id_of(row_key).ok_or_else(|| missing("name of an outbound row"))?;
        let row: OutboundRow = codec::decode("outbound row", row)?;
        found.rows += 1;
        found.held += u64::from(row.hold.is_some());
        found.oldest_ms.get_or_insert(id.queued_ms);
        if rows.bytes(&key::outbound_message(id))?.is_none() {
            report.add_finding(|| format!("outbound message {} is missing", id.delivery));
        }
        if let Some((sub_queue, due_ms)) = row.queue_position() {
            found.add_row(sub_queue, due_ms);
            if rows.bytes(&key::sub_queue_entry(sub_queue, due_ms, id))?.is_none() {
                report.add_finding(|| format!("outbound message {} is never due", id.delivery));
            }
        }
        Ok(())
    })?;
    for_each_row(rows, key::sub_queues(), |_, _| {
        in_sub_queues += 1;
        Ok(())
    })?;
    if rows_in_messages != found.rows
        || in_sub_queues != found.sub_queues.iter().map(|sub_queue| sub_queue.rows).sum::<u64>()
    {
        report.add_finding(|| {
            format!(
                "{} outbound rows; messages count {rows_in_messages}, sub-queues have {in_sub_queues}",
                found.rows
            )
        });
    }
    if !outbound_summary(rows)?.is_consistent_with(&found) {
        report.add_finding(|| "the summary of the outbound queue differs from its rows".to_owned());
    }
    Ok(())
}

/// An undeliverable message holds its body, and the total counts it.
fn add_undeliverable(
    rows: &impl Rows,
    references: &mut BodyReferences,
    report: &mut BodiesReport,
) -> Result<(), Failure> {
    let mut found = Amount::default();
    for_each_row(rows, key::all_undeliverable(), |_, row| {
        let message: Undeliverable = codec::decode("undeliverable message", row)?;
        references.add(message.body);
        found = found.plus(message.amount());
        Ok(())
    })?;
    if undeliverable_total(rows)? != found {
        report.add_finding(|| "the total of undeliverable mail differs from its rows".to_owned());
    }
    Ok(())
}

/// The sender behind a short SRS address must have an expiry.
fn check_stored_senders(rows: &impl Rows, report: &mut BodiesReport) -> Result<(), Failure> {
    for_each_row(rows, key::stored_senders(), |row_key, row| {
        let token = key::stored_sender_of(row_key).ok_or_else(|| missing("token of a stored sender"))?;
        let row: StoredSenderRow = codec::decode("stored sender", row)?;
        if rows.bytes(&due_row(row.due_ms, &Due::StoredSender(token)))?.is_none() {
            report.add_finding(|| "the sender behind an SRS address never expires".to_owned());
        }
        Ok(())
    })
}

/// Compares the bodies with the references to them, both in order; returns the pieces that have rows of their own.
fn compare_bodies(
    rows: &impl Rows,
    references: &[LogIndex],
    report: &mut BodiesReport,
) -> Result<Vec<LogIndex>, Failure> {
    let mut pieces = Vec::new();
    let mut remaining = references;
    for_each_row(rows, key::bodies_from(LogIndex(0)), |row_key, row| {
        let body = key::index_of(row_key).ok_or_else(|| missing("number of a body"))?;
        let row: BodyRow = codec::decode("body row", row)?;
        report.bodies += 1;
        remaining = report.report_dangling(remaining, body);
        let count = remaining.iter().take_while(|reference| **reference == body).count();
        remaining = &remaining[count..];
        if count == 0 {
            report.add_finding(|| format!("body {body} is stored, but no message refers to it"));
        } else if row.references as usize != count {
            report.add_finding(|| {
                let counted = row.references;
                format!("body {body} counts {counted} references, there are {count}")
            });
        }
        pieces.extend(row.pieces.iter().skip(1).map(|piece| piece.blob));
        Ok(())
    })?;
    report.report_dangling(remaining, LogIndex(u64::MAX));
    Ok(pieces)
}

/// Every piece of an upload has its own row, because the upload is not yet a body with a first piece.
fn add_uploaded(rows: &impl Rows, pieces: &mut Vec<LogIndex>) -> Result<(), Failure> {
    for_each_row(rows, key::all_upload_pieces(), |_, row| {
        let uploaded: UploadPieceRow = codec::decode("upload piece row", row)?;
        pieces.push(uploaded.piece.blob);
        Ok(())
    })
}

fn compare_pieces(rows: &impl Rows, pieces: Vec<LogIndex>, report: &mut BodiesReport) -> Result<(), Failure> {
    let mut remaining = pieces.into_iter().peekable();
    for_each_row(rows, key::pieces_from(LogIndex(0)), |row_key, _| {
        let piece = key::index_of(row_key).ok_or_else(|| missing("number of a piece"))?;
        while let Some(lost) = remaining.next_if(|expected| *expected < piece) {
            report.add_finding(|| format!("piece {lost} of a body or upload is missing"));
        }
        if remaining.next_if_eq(&piece).is_none() {
            report.add_finding(|| format!("piece {piece} is stored, but belongs to no body or upload"));
        }
        Ok(())
    })?;
    for lost in remaining {
        report.add_finding(|| format!("piece {lost} of a body or upload is missing"));
    }
    Ok(())
}

impl BodiesReport {
    /// Reports the references below `body` as dangling, and returns the remaining ones.
    fn report_dangling<'h>(&mut self, references: &'h [LogIndex], body: LogIndex) -> &'h [LogIndex] {
        let (dangling, remaining) = references.split_at(references.partition_point(|reference| *reference < body));
        for same in dangling.chunk_by(|one, other| one == other) {
            self.add_finding(|| format!("body {} is missing, but {} rows refer to it", same[0], same.len()));
        }
        remaining
    }

    fn add_finding(&mut self, finding: impl FnOnce() -> String) {
        if self.findings.len() < FINDINGS_MAX {
            self.findings.push(finding());
        }
    }
}

/// Visits all rows of a range, a page at a time.
fn for_each_row<R: Rows>(
    rows: &R,
    mut range: KeyRange,
    mut visit: impl FnMut(&[u8], &[u8]) -> Result<(), Failure>,
) -> Result<(), Failure> {
    loop {
        let page: Vec<Row> = rows.rows(&range, CHECK_BATCH_ROWS)?;
        for (key, row) in &page {
            visit(key, row)?;
        }
        match page.into_iter().next_back() {
            Some((mut last, _)) => {
                last.push(0);
                range.from = last;
            }
            None => return Ok(()),
        }
    }
}
