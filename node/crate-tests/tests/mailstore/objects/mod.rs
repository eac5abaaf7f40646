//! The change log, and the operations on objects by their ids (level 18).

mod blobs;
pub(super) mod builders;
mod change_log;
mod history;
mod mutes;
mod operations;
mod random;
mod snoozes;
mod submissions;

use bytes::Bytes;
use mail_model::{EmailId, Level, MailboxId};
use mailstore::command::{Answer, Deliver, GroupCommand, Operation, Outcome, RecipientOutcome, StartChangeLog, Sweep};
use mailstore::query::GetLogEntries;
use mailstore::record::{AccountRow, LogEntry, LogHead, LogState};
use mailstore::state::account_row;
use mailstore::tables::AccountTable;
use mailstore::testing::{ANN, MailReplica, ONE, Replica};
use mailstore::{Actor, Rejection, codec, key};

use self::builders::{change, reply};
use super::golden::builders::{append, ensure, inline, item, stored};
use super::sharing::acting;

/// A group with Ann's account.
struct Group {
    replica: Replica,
}

impl Group {
    fn without_log() -> Self {
        let mut replica = Replica::new(ONE);
        replica.level = Level::MAX_SUPPORTED;
        let mut group = Self { replica };
        group.run(ensure(ANN, None));
        group
    }

    fn new() -> Self {
        let mut group = Self::without_log();
        assert!(group.run(StartChangeLog { account: ANN }));
        group
    }

    /// Applies a command with a blob, which an inline body may adopt.
    fn try_run<C: GroupCommand>(&mut self, command: C) -> Result<C::Reply, Rejection> {
        self.replica.apply(command, Some(Bytes::from_static(b"blob")))
    }

    #[track_caller]
    fn run<C: GroupCommand>(&mut self, command: C) -> C::Reply {
        self.try_run(command).unwrap()
    }

    /// Like `run`, for a command that somebody other than Ann sends.
    #[track_caller]
    fn run_as<C: GroupCommand>(&mut self, actor: &Actor, command: C) -> C::Reply {
        let (payload, blob) = (codec::encode(&acting(actor, command)), Bytes::from_static(b"blob"));
        let reply = self.replica.apply_payload(payload.into(), Some(blob)).reply;
        match codec::decode("reply", &reply).unwrap() {
            Answer::Done(reply) => reply,
            Answer::Rejected(rejection) => panic!("{rejection}"),
        }
    }

    #[track_caller]
    fn operate(&mut self, operation: Operation) -> Outcome {
        self.run(change([operation])).outcomes.remove(0)
    }

    /// Asserts that an operation is rejected, and changes no row.
    #[track_caller]
    fn assert_rejected(&mut self, rejection: Rejection, operation: Operation) {
        let rows = self.replica.rows();
        assert_eq!(self.operate(operation), Outcome::Rejected(rejection));
        assert!(self.replica.rows() == rows, "the operation has changed rows");
    }

    /// Appends messages that share a body.
    fn fill(&mut self, mailbox: MailboxId, count: usize) -> Vec<EmailId> {
        let index = self.replica.applied + 1;
        let mut messages = vec![item(inline("text"))];
        messages.resize(count, item(stored(index)));
        self.run(append(mailbox, index, messages)).emails
    }

    fn email(&mut self, mailbox: MailboxId) -> EmailId {
        self.fill(mailbox, 1)[0]
    }

    /// Delivers a message of the thread `topic`, after `adjust` has changed the command. Returns where its first copy is.
    fn receive_with(&mut self, topic: &str, adjust: impl FnOnce(&mut Deliver)) -> (MailboxId, EmailId) {
        let mut command = reply(self.replica.applied + 1, topic);
        adjust(&mut command);
        match self.run(command).outcomes.remove(0) {
            RecipientOutcome::Stored { mailbox, email, .. } => (mailbox, email),
            other => panic!("{other:?}"),
        }
    }

    fn receive(&mut self, topic: &str) -> (MailboxId, EmailId) {
        self.receive_with(topic, |_| {})
    }

    fn sweep_after(&mut self, ms: u64) {
        self.replica.now_ms += ms;
        while self.run(Sweep).has_more {}
    }

    fn account_row(&self) -> AccountRow {
        account_row(&self.replica.view(), ANN).unwrap()
    }

    /// Changes the account row directly, to get near a limit quickly.
    fn forge_account_row(&self, forge: impl FnOnce(&mut AccountRow)) {
        let mut row = self.account_row();
        forge(&mut row);
        self.replica.damage(key::account(ANN), Some(codec::encode(&row)));
    }

    fn head(&self) -> LogHead {
        self.account_row().change_log.unwrap()
    }

    fn entries_since(&self, mut since: LogState) -> Result<Vec<LogEntry>, Rejection> {
        let (account, last, mut entries) = (ANN, self.head().last, Vec::new());
        while since != last {
            let until = last.position;
            let page = self.replica.run_query(GetLogEntries { account, since, until })?;
            since.position += page.len() as u64;
            entries.extend(page);
        }
        Ok(entries)
    }

    fn count(&self, table: AccountTable) -> usize {
        self.replica.count_rows(table.prefix())
    }

    fn check(&self) {
        self.replica.check(&[ANN]);
    }
}
