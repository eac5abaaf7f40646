//! The state machine of a mail group, as replication runs it.

use std::ops::ControlFlow;

use bytes::Bytes;
use mail_model::{Level, LogIndex, ReplicaId};
use replication::{AppliedAt, KeyRange, ShelfError, StateMachine, StateTxn, StateView};

use crate::codec;
use crate::command::{Answer, AnyCommand, ResumeAfterRecovery, commands_around_reopen};
use crate::key;
use crate::query::AnyQuery;
use crate::record::BodyRow;
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{check_readable, check_writable, logged_step};

/// Applies the log of a mail group. Has no state of its own.
#[derive(Clone, Copy, Debug, Default)]
pub struct MailMachine;

impl StateMachine for MailMachine {
    fn apply(&self, txn: &mut StateTxn<'_>, applied_at: &AppliedAt, payload: &[u8]) -> Result<Vec<u8>, ShelfError> {
        let mut buffer = WriteBuffer::new(txn, *applied_at);
        let outcome = match codec::decode::<AnyCommand>("command", payload) {
            // A move copies the rows of the change log like any others.
            Ok(command @ AnyCommand::ChangeMove(_)) if command.level() <= applied_at.level => {
                buffer.step(|buffer| command.apply(buffer))
            }
            Ok(command) if command.level() <= applied_at.level => logged_step(&mut buffer, |buffer| {
                if let Some(account) = command.account() {
                    check_writable(buffer, account)?;
                }
                command.apply(buffer)
            }),
            // No leader accepts a command above its group's level.
            Ok(_) | Err(_) => Err(Rejection::Malformed.into()),
        };
        buffer.finish();
        match outcome {
            Ok(reply) => Ok(reply),
            Err(Failure::Rejected(rejection)) => Ok(rejected(rejection)),
            Err(Failure::Shelf(error)) => Err(error),
        }
    }

    /// An undecodable command counts as growth: `apply` rejects it, but its entry still takes space.
    fn increases_disk_usage(&self, payload: &[u8]) -> bool {
        codec::decode::<AnyCommand>("command", payload).map_or(true, |command| command.uses_more_space())
    }

    fn query(&self, view: &StateView, level: Level, request: &[u8]) -> Result<Vec<u8>, ShelfError> {
        let outcome = match codec::decode::<AnyQuery>("query", request) {
            Ok(query) => (query.account())
                .map_or(Ok(()), |account| check_readable(view, level, account))
                .and_then(|()| query.run(view, level)),
            Err(_) => Err(Rejection::Malformed.into()),
        };
        match outcome {
            Ok(reply) => Ok(reply),
            Err(Failure::Rejected(rejection)) => Ok(rejected(rejection)),
            Err(Failure::Shelf(error)) => Err(error),
        }
    }

    /// The first pieces of all bodies and all other pieces, merged in order.
    fn live_blobs(&self, view: &StateView, from: LogIndex, limit: usize) -> Result<Vec<LogIndex>, ShelfError> {
        let mut live = Vec::new();
        for range in [key::bodies_from(from), key::pieces_from(from)] {
            let rows = view.rows(&range, limit)?;
            live.extend(rows.iter().filter_map(|(key, _)| key::index_of(key)));
        }
        live.sort_unstable();
        live.truncate(limit);
        Ok(live)
    }

    /// Only the row of a body has the checksums, so the pieces of an unfinished upload have none.
    fn blob_checksum(&self, view: &StateView, index: LogIndex) -> Result<Option<[u8; 32]>, ShelfError> {
        if self.live_blobs(view, index, 1)? != [index] {
            return Ok(None);
        }
        // A body is named by its first piece, which is usually a little earlier in the log than its other pieces.
        let next = LogIndex(index.0 + 1);
        let earlier_bodies = KeyRange::new(key::body(LogIndex(0)), key::body(next));
        let mut checksum = None;
        view.scan_reverse(&earlier_bodies, &mut |_, row| find_checksum(row, index, &mut checksum))?;
        if checksum.is_none() {
            view.scan(&key::bodies_from(next), &mut |_, row| {
                find_checksum(row, index, &mut checksum)
            })?;
        }
        Ok(checksum)
    }

    fn commands_around(
        &self,
        view: &StateView,
        level: Level,
        time_ms: u64,
        first: &[u8],
    ) -> Result<[Vec<Bytes>; 2], ShelfError> {
        if !matches!(codec::decode::<AnyCommand>("command", first), Ok(AnyCommand::Reopen(_))) {
            return Ok([Vec::new(), Vec::new()]);
        }
        match commands_around_reopen(view, level, time_ms) {
            Ok(payloads) => Ok(payloads),
            Err(Failure::Rejected(_)) => Ok([Vec::new(), Vec::new()]),
            Err(Failure::Shelf(error)) => Err(error),
        }
    }

    fn first_command_after_recovery(&self, _: ReplicaId) -> Option<Bytes> {
        Some(codec::encode(&AnyCommand::from(ResumeAfterRecovery)).into())
    }
}

/// Ends a scan of bodies at the one that has the piece `index`, and stores the checksum of that piece.
fn find_checksum(row: &[u8], index: LogIndex, checksum: &mut Option<[u8; 32]>) -> ControlFlow<()> {
    if let Ok(body) = codec::decode::<BodyRow>("body", row)
        && let Some(piece) = body.pieces.iter().find(|piece| piece.blob == index)
    {
        *checksum = Some(piece.checksum);
        return ControlFlow::Break(());
    }
    ControlFlow::Continue(())
}

fn rejected(rejection: Rejection) -> Vec<u8> {
    codec::encode(&Answer::<()>::Rejected(rejection))
}
