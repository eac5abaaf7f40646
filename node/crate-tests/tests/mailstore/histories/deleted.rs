//! The steps of a history that concern undelete, and their model.

use mail_model::{Level, ModSeq, SystemFlags, Uid};
use mailstore::LockId;
use mailstore::command::{
    CreateMailbox, DeleteCommand, DeleteMailbox, GroupCommand, Pop3Quit, PurgeDeleted, PurgeMessages, RenameMailbox,
    Retaining, Undelete,
};
use mailstore::query::{GetAccount, GetDeleted, GetMailbox};
use mailstore::record::DeletedItemId;
use mailstore::testing::{ANN, BOB, MailReplica, name};
use proptest::prelude::*;

use super::{MAILBOX_NAMES, Mailbox, Message, Run, uids_from_bits};

#[derive(Clone, Debug)]
pub(crate) enum Step {
    /// DELETE, and CREATE under the same name.
    Replace {
        mailbox: usize,
    },
    /// Picks from all messages that were ever retained, so some of them are no longer retained.
    Undelete {
        which: u16,
        to: usize,
    },
    Forget {
        which: u16,
    },
    Drop {
        minutes: u8,
    },
    /// The other account deletes some messages, or all of them with their mailbox.
    OtherDeletes {
        uids: Option<u16>,
    },
}

pub(super) fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        2 => (1..MAILBOX_NAMES.len()).prop_map(|mailbox| Step::Replace { mailbox }),
        4 => (any::<u16>(), 0..MAILBOX_NAMES.len()).prop_map(|(which, to)| Step::Undelete { which, to }),
        1 => any::<u16>().prop_map(|which| Step::Forget { which }),
        2 => (0_u8..60).prop_map(|minutes| Step::Drop { minutes }),
        2 => any::<Option<u16>>().prop_map(|uids| Step::OtherDeletes { uids }),
    ]
}

/// A message that was retained at some time.
pub(super) struct Deleted {
    name: DeletedItemId,
    deleted_ms: u64,
    /// `None` when it is no longer retained.
    message: Option<Message>,
}

impl Run {
    fn retains_deleted(&self) -> bool {
        self.replica.level >= Level::UNDELETE
    }

    /// Applies a command of Ann's that deletes these messages.
    pub(super) fn delete<C: DeleteCommand>(&mut self, command: C, removed_messages: Vec<(Uid, Message)>)
    where
        Retaining<C>: GroupCommand,
    {
        if !self.retains_deleted() {
            self.apply(command, None);
            return;
        }
        self.apply(Retaining(command), None);
        let deletion = self.replica.run_query(GetAccount { account: ANN }).unwrap().modseq;
        let deleted_ms = self.replica.now_ms;
        self.deleted
            .extend(removed_messages.into_iter().map(|(uid, message)| Deleted {
                name: DeletedItemId {
                    deletion,
                    uid: Some(uid),
                },
                deleted_ms,
                message: Some(message),
            }));
    }

    /// Takes some messages out of the model. Returns their ids, and the messages that were still retained.
    fn pick(&mut self, selection_bits: u16) -> (Vec<DeletedItemId>, Vec<Message>) {
        let picked = (0..)
            .zip(&mut self.deleted)
            .filter(|(at, _)| selection_bits & (1 << (at % 16)) != 0);
        let (names, messages): (_, Vec<_>) = picked
            .map(|(_, deleted_item)| (deleted_item.name, deleted_item.message.take()))
            .unzip();
        (names, messages.into_iter().flatten().collect())
    }

    pub(super) fn step_with_deleted(&mut self, step: &Step) {
        let account = ANN;
        match *step {
            Step::Replace { mailbox } => {
                let removed_messages = std::mem::take(&mut self.boxes[mailbox].messages);
                let name = || name(MAILBOX_NAMES[mailbox]);
                self.delete(
                    DeleteMailbox { account, name: name() },
                    removed_messages.into_iter().collect(),
                );
                self.boxes[mailbox] = Mailbox {
                    id: self.apply(CreateMailbox { account, name: name() }, None),
                    next: 1,
                    messages: Default::default(),
                };
            }
            _ if !self.retains_deleted() => {}
            Step::Undelete { which, to } => {
                let (names, recovered) = self.pick(which);
                let amount = self.apply(
                    Undelete {
                        account,
                        ids: names,
                        to: name(MAILBOX_NAMES[to]),
                    },
                    None,
                );
                assert_eq!(amount.messages, recovered.len() as u64);
                for message in recovered {
                    let flags = message.flags.without(SystemFlags::DELETED);
                    self.boxes[to].add(Message { flags, ..message });
                }
            }
            Step::Forget { which } => {
                let (names, _) = self.pick(which);
                self.apply(PurgeMessages { account, ids: names }, None);
            }
            Step::Drop { minutes } => {
                let (kept_ms, enough_bytes) = (u64::from(minutes) * 60_000, None);
                assert!(
                    !self
                        .apply(
                            PurgeDeleted {
                                retention_ms: kept_ms,
                                target_bytes: enough_bytes
                            },
                            None
                        )
                        .has_more
                );
                let by_ms = self.replica.now_ms - kept_ms;
                let expired = self
                    .deleted
                    .iter_mut()
                    .filter(|deleted_item| deleted_item.deleted_ms <= by_ms);
                expired.for_each(|deleted_item| deleted_item.message = None);
            }
            Step::OtherDeletes { .. } if self.erasing => {}
            Step::OtherDeletes { uids } => self.other_deletes(uids),
        }
    }

    fn other_deletes(&mut self, uids: Option<u16>) {
        let (account, from, to) = (BOB, name("INBOX"), name("all"));
        let Some(uids) = uids else {
            let name = to.clone();
            self.apply(RenameMailbox { account, from, to }, None);
            return self.apply(Retaining(DeleteMailbox { account, name }), None);
        };
        let mailbox = from.into();
        let inbox = self.replica.run_query(GetMailbox { account, mailbox }).unwrap().info;
        let quit = Pop3Quit {
            account,
            mailbox: inbox.id,
            uid_validity: inbox.uid_validity,
            uids: uids_from_bits(uids).into_iter().collect(),
            holder: LockId([2; 16]),
        };
        self.apply(Retaining(quit), None);
    }

    pub(super) fn compare_deleted(&self) {
        let (account, from) = (ANN, (ModSeq(0), 0));
        let mut actual = Vec::new();
        for part in self.replica.run_query(GetDeleted { account, from }).unwrap().parts {
            actual.extend(part.messages.iter().map(|message| (part.deletion, Some(message.uid))));
        }
        let retained = self
            .deleted
            .iter()
            .filter(|deleted_item| deleted_item.message.is_some());
        assert_eq!(
            actual,
            Vec::from_iter(retained.map(|deleted_item| (deleted_item.name.deletion, deleted_item.name.uid)))
        );
    }
}
