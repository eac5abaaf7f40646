//! The commands that surround [`super::Reopen`] below level 30, where it cancels overdue submissions and empties the outboxes of
//! calendars.
//!
//! Those before it hold the submissions as an administrator would, so their owners get a notice. No command of these levels holds a
//! submission that is being sent, so such a one is withdrawn and scheduled again under its id. That needs its email to exist.
//!
//! Those after it add the outbox rows again, in their order and with their authors.

use bytes::Bytes;
use mail_model::limits::CARD_BYTES_MAX;
use mail_model::{AccountId, CollectionKind, Level, Rights, SubmissionId};

use super::{
    Acting, AnyCommand, CalendarOperation, ChangeCollections, ChangeObjects, CollectionOperation, NewSubmission,
    Operation, SubmissionStep, UnstoredChange,
};
use crate::actor::Actor;
use crate::codec;
use crate::limits::SUBMISSION_LEASE_MS;
use crate::query::{GroupQuery, ListUnfinishedSubmissions};
use crate::record::{OutboxRow, SubmissionHoldReason, SubmissionRow};
use crate::rows::{Failure, Rows};
use crate::state::{all_outbox_rows, outbox_texts};

/// The payloads before and after a `Reopen` of the state `rows` at the log time `reopen_ms`.
pub(crate) fn commands_around_reopen(
    rows: &impl Rows,
    level: Level,
    reopen_ms: u64,
) -> Result<[Vec<Bytes>; 2], Failure> {
    let (mut before, mut after) = (Vec::new(), Vec::new());
    if !(Level::SCHEDULED_MAIL_HOLDS..Level::ONE_ZERO).contains(&level) {
        return Ok([before, after]);
    }
    let mut query = ListUnfinishedSubmissions { after: None };
    loop {
        let page = query.run(rows, level)?;
        let Some((account, id, _)) = page.last() else { break };
        query.after = Some((*account, *id));
        for (account, id, row) in page {
            if row.hold().is_none() && row.send_at_ms <= reopen_ms {
                before.push(Bytes::from(codec::encode(&hold(account, id, row, reopen_ms))));
            }
        }
    }
    for (account, row) in all_outbox_rows(rows)? {
        let [former, new] = outbox_texts(rows, account, row.number)?;
        let is_too_large = row.bytes > CARD_BYTES_MAX as u64;
        if !is_too_large {
            after.push(announce(account, &row, former, new.clone()));
        }
        // The command takes neither two large texts nor single addresses, so all attendees get the event as if it were new.
        if is_too_large || !row.resend_to.is_empty() {
            after.push(announce(account, &row, None, new));
        }
    }
    Ok([before, after])
}

fn hold(account: AccountId, id: SubmissionId, row: SubmissionRow, reopen_ms: u64) -> AnyCommand {
    let again = NewSubmission {
        id,
        request: row.request,
        hold_until_ms: Some(reopen_ms + SUBMISSION_LEASE_MS),
        password_version: row.password_version,
    };
    AnyCommand::from(ChangeObjects {
        account,
        condition: None,
        retains_deleted: false,
        // The first two change nothing if the submission is still scheduled.
        operations: vec![
            Operation::AdvanceSubmission(id, SubmissionStep::Withdraw),
            Operation::Submit(again),
            Operation::AdvanceSubmission(id, SubmissionStep::Hold(SubmissionHoldReason::Administrator)),
        ],
    })
}

fn announce(account: AccountId, row: &OutboxRow, before: Option<String>, after: Option<String>) -> Bytes {
    let uid = row.uid.clone();
    let operation = CalendarOperation::Announce(UnstoredChange { uid, before, after });
    let command = codec::encode(&AnyCommand::from(ChangeCollections {
        account,
        condition: None,
        retains_deleted: false,
        operations: vec![CollectionOperation::Calendar(operation)],
        kind: CollectionKind::Calendars,
        worker: None,
        is_atomic: false,
    }));
    let Some(author) = row.changed_by else {
        return command.into();
    };
    // The change was permitted when it was made. The worker checks that its author may still send.
    let actor = Actor {
        rights: Rights::PRESET_MANAGE,
        ..Actor::stranger(author)
    };
    codec::encode(&AnyCommand::Acting(Acting {
        account,
        actor,
        command,
    }))
    .into()
}
