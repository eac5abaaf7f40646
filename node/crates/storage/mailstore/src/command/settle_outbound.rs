//! SettleOutbound: records the results of claims and ends them. It schedules the next attempt, and decides when a recipient
//! expires and which DSNs are owed (RFC 3461, section 5.2).
//!
//! Invariants
//! - For a lost claim only two results are recorded: that the remote server accepted the message, and that a DSN was queued or
//!   delivered. So the command is safe to retry.
//! - A journal report stays pending until it is sent. It never expires, and a refusal holds it.

use mail_model::{DOMAIN_BYTES_MAX, Level, LogIndex, NodeId};
use minicbor::{Decode, Encode};

use crate::command::GroupCommand;
use crate::limits::{
    DELAY_NOTIFICATION_AGE_MS, DSN_RETRY_DELAY_MS, OUTBOUND_RETRY_MS_MAX, OUTBOUND_RETRY_MS_MIN,
    OUTBOUND_ROWS_PER_COMMAND, REMOTE_REPLY_BYTES_MAX,
};
use crate::record::{ClaimPurpose, Hold, LocalCopy, Originator, OutboundRow, OutboundRowId, Progress, RemoteOutcome};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{OutboundTxn, outbound_message, outbound_row};

/// Records delivery results for claimed outbound rows.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SettleOutbound {
    /// At most [`OUTBOUND_ROWS_PER_COMMAND`]. Rows that are gone are skipped.
    #[n(0)]
    pub settlements: Vec<Settlement>,
}

/// The result of one claim.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Settlement {
    /// The row.
    #[n(0)]
    pub id: OutboundRowId,
    /// The entry that granted the claim.
    #[n(1)]
    pub claim: LogIndex,
    /// The node that sends the row from now on; `None` allows any sending node.
    #[n(2)]
    pub node: Option<NodeId>,
    /// The numbers of the DSNs that were queued or delivered.
    #[n(3)]
    pub completed_dsns: Vec<u32>,
    /// How the attempt ended. Empty if none was made.
    #[n(4)]
    pub results: Vec<RecipientResult>,
    /// If no attempt was made: the minimum delay until the next one, in milliseconds.
    #[n(5)]
    pub retry_delay_ms: u32,
}

/// How an attempt ended for one recipient.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct RecipientResult {
    /// Its index in the row.
    #[n(0)]
    pub recipient: u16,
    /// The outcome.
    #[n(1)]
    pub verdict: Verdict,
    /// The reason for the outcome.
    #[n(2)]
    pub outcome: RemoteOutcome,
}

/// The outcome of an attempt for one recipient.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Verdict {
    /// The remote server accepted the message.
    #[n(0)]
    Sent {
        /// Whether the remote server supports DSN, and so sends the success notification itself.
        #[n(0)]
        remote_sends_dsn: bool,
    },
    /// Try again later.
    #[n(1)]
    Deferred,
    /// Permanent failure.
    #[n(2)]
    Failed,
}

impl GroupCommand for SettleOutbound {
    type Reply = ();

    fn level(&self) -> Level {
        Level::OUTBOUND_MAIL
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<(), Failure> {
        let fits = |RecipientResult { outcome, .. }: &RecipientResult| {
            outcome.text.len() <= REMOTE_REPLY_BYTES_MAX
                && outcome
                    .remote
                    .as_ref()
                    .is_none_or(|name| name.len() <= DOMAIN_BYTES_MAX)
        };
        let mut results = self.settlements.iter().flat_map(|settlement| &settlement.results);
        if self.settlements.len() > OUTBOUND_ROWS_PER_COMMAND || !results.all(fits) {
            return Err(Rejection::Malformed.into());
        }
        let now_ms = buffer.now_ms();
        let mut queue = OutboundTxn::begin(buffer)?;
        for settlement in &self.settlements {
            let must_stay = settlement.is_unsent_journal_report(queue.buffer)?;
            queue.change(settlement.id, |row| settlement.settle(row, must_stay, now_ms))?;
        }
        queue.finish().map(drop)
    }
}

impl Settlement {
    fn is_unsent_journal_report(&self, buffer: &WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        let is_sent = |result: &RecipientResult| matches!(result.verdict, Verdict::Sent { .. });
        if buffer.level() < Level::HOLDS || self.results.iter().all(is_sent) {
            return Ok(false);
        }
        Ok(outbound_row(buffer, self.id)?.is_some()
            && outbound_message(buffer, self.id)?.envelope.originator == Originator::Journal)
    }

    /// With `must_stay`, no recipient fails or expires.
    fn settle(&self, row: &mut OutboundRow, must_stay: bool, now_ms: u64) {
        for recipient in &mut row.recipients {
            recipient.pending_dsn = recipient
                .pending_dsn
                .filter(|number| !self.completed_dsns.contains(number));
        }
        let Some(claim) = row.claim.take_if(|claim| claim.entry == self.claim) else {
            let is_sent = |result: &&RecipientResult| matches!(result.verdict, Verdict::Sent { .. });
            return record_results(row, self.results.iter().filter(is_sent), false, now_ms);
        };
        row.node = self.node;
        if row.has_pending_dsn() {
            row.dsn_due_ms = now_ms.saturating_add(DSN_RETRY_DELAY_MS);
        }
        if self.results.is_empty() {
            row.next_attempt_ms = row
                .next_attempt_ms
                .max(now_ms.saturating_add(self.retry_delay_ms.into()));
            return;
        }
        let is_last_attempt = claim.purpose == ClaimPurpose::LastAttempt && row.hold.is_none();
        if must_stay {
            let mut results = self.results.clone();
            for result in results.iter_mut().filter(|result| result.verdict == Verdict::Failed) {
                result.verdict = Verdict::Deferred;
                row.hold = row.hold.or(Some(Hold::Refused));
            }
            record_results(row, results.iter(), false, now_ms);
        } else {
            record_results(row, self.results.iter(), is_last_attempt, now_ms);
        }
        row.next_attempt_ms = now_ms.saturating_add(retry_delay_ms(row.attempts));
        row.attempts = row.attempts.saturating_add(1);
    }
}

/// Updates the recipients' progress. One new DSN covers all recipients for whom the sender requested a notification.
fn record_results<'r>(
    row: &mut OutboundRow,
    results: impl Iterator<Item = &'r RecipientResult>,
    is_last_attempt: bool,
    now_ms: u64,
) {
    let (age_ms, dsn_number) = (now_ms.saturating_sub(row.lifetime_start_ms), row.dsn_count);
    for result in results {
        let recipient = row.recipients.get_mut(usize::from(result.recipient));
        let Some(recipient) = recipient.filter(|recipient| recipient.progress.is_pending()) else {
            continue;
        };
        let notify = recipient.dsn.effective_notify();
        // The row must stay until a node has saved the message as undeliverable, even if the sender wants no bounce.
        let needs_failure_dsn = notify.failure || recipient.copy() == Some(LocalCopy::Missing);
        let (progress, needs_dsn) = match result.verdict {
            Verdict::Sent { remote_sends_dsn } => (Progress::Sent, notify.success && !remote_sends_dsn),
            Verdict::Failed => (Progress::Refused, needs_failure_dsn),
            Verdict::Deferred if is_last_attempt => (Progress::Expired, needs_failure_dsn),
            Verdict::Deferred if age_ms >= DELAY_NOTIFICATION_AGE_MS => (Progress::Delayed, notify.delay),
            Verdict::Deferred => (recipient.progress, false),
        };
        recipient.last_outcome = Some(result.outcome.clone());
        if progress != recipient.progress {
            (recipient.progress, recipient.pending_dsn) = (progress, needs_dsn.then_some(dsn_number));
            if needs_dsn {
                (row.dsn_count, row.dsn_due_ms) = (dsn_number.saturating_add(1), now_ms);
            }
        }
    }
}

/// The retry delay in milliseconds. `attempts` excludes the attempt that just failed.
fn retry_delay_ms(attempts: u32) -> u64 {
    let doubled = OUTBOUND_RETRY_MS_MIN.saturating_mul(2_u64.saturating_pow(attempts));
    doubled.min(OUTBOUND_RETRY_MS_MAX)
}
