//! Moves every account of the golden logs to another group while the log is applied. The logs fill every table, so no kind of row
//! can be left out.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use mail_model::{AccountId, Level, LogIndex};
use mailstore::command::{AnyCommand, ChangeMove, MoveStep, UploadPiece};
use mailstore::query::{CheckAccount, CheckBodies, GetBody, GetHolding, GetMissingBodies, GetMovePage, MovedBody};
use mailstore::record::{MoveCursor, MoveRow, MoveState, SubmissionRow, SubmissionStage};
use mailstore::state::{body_of, owner_of, with_body};
use mailstore::tables::AccountTable;
use mailstore::testing::{MailReplica, ONE, Replica, TWO};
use mailstore::{BodySource, Rejection, UploadId, codec, key};

use super::catalog::{levels_of, logs};
use super::log::{Entry, Log, Machine, Rows};

struct Groups {
    source: Replica,
    target: Replica,
    /// The accounts that are being copied, with their cursors.
    cursors: BTreeMap<AccountId, MoveCursor>,
}

fn step(replica: &mut Replica, account: AccountId, step: MoveStep) -> bool {
    let seen = replica.run_query(GetHolding(account)).unwrap().version();
    let blob = matches!(step, MoveStep::AddBody(_, BodySource::Inline { .. })).then(Bytes::new);
    replica.apply(ChangeMove { account, seen, step }, blob).unwrap()
}

impl Groups {
    fn apply(&mut self, entry: &Entry) {
        (self.source.applied, self.source.now_ms) = (entry.index - 1, entry.log_time_ms);
        let blob = entry.blob_len.map(|_| Bytes::new());
        self.source.apply_payload(entry.payload.clone().into(), blob);
    }

    /// Writes the source's markers directly, because the entries of the log refer to each other by index.
    fn begin(&mut self) {
        self.source.level = Level::MAX_SUPPORTED;
        let rows = self.source.rows().into_iter();
        let accounts = rows.filter(|(row_key, _)| key::is_in(AccountTable::Account, row_key));
        for account in accounts.filter_map(|(row_key, _)| key::account_of(&row_key)) {
            let state = MoveState::Sending {
                to: TWO,
                paused_until_ms: 0,
            };
            let marker = codec::encode(&MoveRow {
                state,
                ..MoveRow::default()
            });
            self.source.damage(key::moves::marker(account), Some(marker));
            step(&mut self.target, account, MoveStep::Receive(1, ONE));
            self.cursors.insert(account, MoveCursor::default());
        }
    }

    /// Copies one page of each account. Returns whether all have caught up.
    fn copy_pages(&mut self) -> bool {
        let mut has_caught_up = true;
        for (account, cursor) in self.cursors.clone() {
            let query = GetMovePage {
                account,
                seen: LogIndex(0),
                cursor: cursor.clone(),
            };
            let mut page = self.source.run_query(query).unwrap();
            let bodies = page.bodies.keys().copied().collect();
            for id in self.target.run_query(GetMissingBodies { account, bodies }).unwrap() {
                let source = self.upload(page.bodies.remove(&id).unwrap());
                step(&mut self.target, account, MoveStep::AddBody(id, source));
            }
            step(
                &mut self.target,
                account,
                MoveStep::AddRows(cursor, page.rows, page.cursor.clone()),
            );
            self.cursors.insert(account, page.cursor);
            has_caught_up &= page.is_last;
        }
        has_caught_up
    }

    /// The logs have no bytes of bodies, and `apply` reads none.
    fn upload(&mut self, MovedBody { row, structure }: MovedBody) -> BodySource {
        let (upload, facts) = (UploadId::random(), row.facts);
        if row.pieces.len() == 1 {
            return BodySource::Inline { facts, structure };
        }
        for (index, piece) in (0..).zip(&row.pieces) {
            let command = UploadPiece {
                upload,
                index,
                plain_len: piece.plain_len,
                checksum: piece.checksum,
            };
            self.target.apply(command, Some(Bytes::new())).unwrap();
        }
        BodySource::Upload {
            upload,
            pieces: u32::try_from(row.pieces.len()).unwrap(),
            facts,
            structure,
        }
    }

    /// The rows of the moving accounts, with the hash of each body in place of its id.
    fn digest(&self, replica: &Replica) -> BTreeMap<Vec<u8>, Vec<u8>> {
        let is_moving = |row_key: &[u8]| owner_of(row_key).is_some_and(|account| self.cursors.contains_key(&account));
        let rows = replica.rows().into_iter().filter(|(row_key, _)| is_moving(row_key));
        let without_id = |(row_key, row): (Vec<u8>, Vec<u8>)| {
            let Some(body) = body_of(&row_key, &row).unwrap() else {
                return (row_key, row);
            };
            let root = replica.run_query(GetBody { body }).unwrap().facts.root;
            let row = with_body(&row_key, &row, LogIndex(0)).unwrap();
            (row_key, [&row[..], &root].concat())
        };
        rows.map(without_id).collect()
    }

    /// Completes the moves, and returns the tables that had rows.
    fn finish(mut self, name: &str) -> BTreeSet<u8> {
        while !self.copy_pages() {}
        let expected = self.digest(&self.source);
        // An early level has leaked references to queued bodies.
        let leaks = self.source.run_query(CheckBodies {}).unwrap().findings.len();
        assert!(self.digest(&self.target) == expected, "{name}: the copy differs");
        for (account, cursor) in self.cursors.clone() {
            let findings = |replica: &Replica| replica.run_query(CheckAccount { account }).unwrap().findings;
            let before = findings(&self.source);
            let (seen, leave) = (LogIndex(0), MoveStep::Leave(cursor.clone()));
            let left = self.source.apply(
                ChangeMove {
                    account,
                    seen,
                    step: leave,
                },
                None,
            );
            let is_sending = |(row_key, row): (&Vec<u8>, &Vec<u8>)| {
                (key::account_table_of(row_key), key::account_of(row_key))
                    == (Some(AccountTable::Submission), Some(account))
                    && matches!(
                        codec::decode::<SubmissionRow>("", row).unwrap().stage,
                        SubmissionStage::Sending(_)
                    )
            };
            if expected.iter().any(is_sending) {
                assert_eq!(left, Err(Rejection::WrongStage), "{name}");
                return BTreeSet::new();
            }
            left.unwrap();
            step(&mut self.target, account, MoveStep::Arrive(cursor));
            step(&mut self.source, account, MoveStep::Discard(TWO));
            while step(&mut self.source, account, MoveStep::Clean) {}
            while step(&mut self.target, account, MoveStep::Clean) {}
            assert_eq!(findings(&self.target), before, "{name}");
        }
        assert!(self.digest(&self.source).is_empty(), "{name}: the source has rows left");
        for (replica, leaks) in [(&self.source, leaks), (&self.target, 0)] {
            let findings = replica.run_query(CheckBodies {}).unwrap().findings;
            assert_eq!(findings.len(), leaks, "{name}: {findings:?}");
            let of_move = [AccountTable::MovedBody, AccountTable::ChangedKey];
            assert_eq!(
                of_move.map(|table| replica.count_rows(table.prefix())),
                [0, 0],
                "{name}"
            );
        }
        expected.keys().map(|row_key| row_key[0]).collect()
    }
}

/// Whether the entry ends a move, or is part of one.
fn interferes(entry: &Entry) -> bool {
    use AnyCommand::{ChangeMove, EraseAccount, Reopen, ResumeAfterRecovery};
    let command = codec::decode("command", &entry.payload);
    matches!(
        command,
        Ok(ChangeMove(_) | EraseAccount(_) | Reopen(_) | ResumeAfterRecovery(_))
    )
}

/// Applies the first third of `entries` at the log's level, and copies while the rest is applied.
fn move_during(name: &str, entries: &[&Entry]) -> BTreeSet<u8> {
    let mut groups = Groups {
        source: Replica::new(ONE),
        target: Replica::new(TWO),
        cursors: BTreeMap::new(),
    };
    groups.source.level = levels_of(name)[0];
    (groups.target.level, groups.target.applied) = (Level::MAX_SUPPORTED, 1 << 32);
    let (before, during) = entries.split_at(entries.len().div_ceil(3));
    before.iter().for_each(|entry| groups.apply(entry));
    groups.begin();
    for entries in during.chunks(1 + during.len() / 10) {
        groups.copy_pages();
        entries.iter().for_each(|entry| groups.apply(entry));
    }
    groups.finish(name)
}

/// Whether the large steps of a log change over 20,000 rows. Such logs take most of the time, and fill no table of their own.
pub(super) fn is_bulk(log: &Log) -> bool {
    let large_steps = log.steps.iter().filter_map(|step| match step.changes.rows {
        Rows::Many { count, .. } => Some(count),
        Rows::Few(_) => None,
    });
    large_steps.sum::<u64>() > 20_000
}

/// Moves the accounts of the selected mail logs, and returns the tables that had rows.
pub(super) fn move_during_logs(is_selected: impl Fn(&Log) -> bool) -> BTreeSet<u8> {
    let mut moved_tables = BTreeSet::new();
    for (name, log) in logs().filter(|(_, log)| matches!(log.machine, Machine::Mail) && is_selected(log)) {
        let entries = log.steps.iter().flat_map(|step| &step.entries);
        let entries = Vec::from_iter(entries.take_while(|entry| !interferes(entry)).take(300));
        // Most logs delete at their end what they have added.
        let lengths = if name.ends_with("/mail-submissions") {
            Vec::from_iter(1..entries.len().min(20))
        } else {
            vec![entries.len() / 2, entries.len()]
        };
        for length in lengths {
            moved_tables.extend(move_during(name, &entries[..length]));
        }
    }
    moved_tables
}
