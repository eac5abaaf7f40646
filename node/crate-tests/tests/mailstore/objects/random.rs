//! Random commands of all kinds for one account. Many of them are rejected.

use mail_model::{EmailId, FlagSet, MailboxId, SpecialUse, SystemFlags, Uid};
use mailstore::command::{
    AssignSpecialUse, ChangeList, ChangeObjects, DeliverTo, EmailUpdate, Filing, FilterActions, Filtering,
    GroupCommand, ImportMessages, ListMessage, ListStep, MailboxSettings, Operation, Pop3Quit, PurgeDeleted, Reopen,
    RestoreMailbox, RestoreMessages, RestoredFolderOptions, RestoredItem, ResumeAfterRecovery, Retaining, SetQuota,
    StoreFlags, StoreMode, SubmissionStep, Undelete, UpdateImported,
};
use mailstore::query::{GetDeleted, ListMailboxes, MailboxInfo};
use mailstore::record::{DeletedItemId, ListFolder, SubmissionResult};
use mailstore::state::{TOP, cold_row, hot_rows};
use mailstore::testing::{ANN, DATE, MailReplica, flags, name};
use mailstore::{IdSeed, LockId, RestoreStep, Snapshot, UidSet};

use super::Group;
use super::builders::{
    change, clear_snooze, create_email, create_snoozed, file, named, set_identity, snooze, submission_id, submit,
    update,
};
use crate::golden::builders::{
    append, copy, create, delete, deliver, ensure, expunge, inline, item, move_to, rename, subscribe, to,
};

const NAMES: [&str; 11] = [
    "INBOX",
    "a",
    "a/b",
    "a/b/c",
    "d",
    "d/b",
    "Trash",
    "Deleted Items",
    "Sent",
    "R",
    "R/a",
];
const HOUR_MS: u64 = 3_600_000;

/// Chooses and applies commands. The same seed gives the same history.
pub(super) struct RandomClient {
    pub(super) group: Group,
    state: u64,
    /// Emails that the account has or has had.
    emails: Vec<EmailId>,
}

impl RandomClient {
    pub(super) fn new(group: Group, seed: u64) -> Self {
        Self {
            group,
            state: seed,
            emails: vec![EmailId::default()],
        }
    }

    pub(super) fn below(&mut self, bound: usize) -> usize {
        self.state = self
            .state
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.state >> 33) as usize % bound
    }

    fn coin(&mut self) -> bool {
        self.below(2) == 0
    }

    fn pick<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len())].clone()
    }

    fn flags(&mut self) -> FlagSet {
        let system = self.pick(&[
            SystemFlags::NONE,
            SystemFlags::SEEN,
            SystemFlags::DRAFT,
            SystemFlags::DELETED,
        ]);
        flags(system, self.pick::<&[&str]>(&[&[], &["red"], &["$muted", "red"]]))
    }

    /// A mailbox, preferably one with messages.
    fn mailbox(&mut self) -> MailboxInfo {
        let mut all = self
            .group
            .replica
            .run_query(ListMailboxes { account: ANN })
            .unwrap()
            .mailboxes;
        if self.coin() && all.iter().any(|info| info.messages > 0) {
            all.retain(|info| info.messages > 0);
        }
        self.pick(&all)
    }

    /// A few messages of a mailbox. Notes their EMAILIDs.
    fn uids(&mut self, mailbox: MailboxId) -> Vec<Uid> {
        let (view, all) = (self.group.replica.view(), UidSet::from_ranges([(Uid::MIN, Uid::MAX)]));
        let (messages, mut uids) = (hot_rows(&view, ANN, mailbox, &all, 10_000).unwrap(), Vec::new());
        for _ in 0..messages.len().min(3) {
            let (uid, _) = self.pick(&messages);
            self.emails.push(cold_row(&view, ANN, mailbox, uid).unwrap().email);
            uids.push(uid);
        }
        uids.sort_unstable();
        uids.dedup();
        uids
    }

    fn email(&mut self) -> EmailId {
        let back = self.below(self.emails.len().min(6));
        self.emails[self.emails.len() - 1 - back]
    }

    /// A number that no earlier command had.
    fn number(&self) -> u64 {
        self.group.replica.applied + 1
    }

    fn run(&mut self, command: impl GroupCommand) {
        drop(self.group.try_run(command));
    }

    pub(super) fn step(&mut self) {
        let mailbox = self.mailbox();
        let uids = self.uids(mailbox.id);
        match self.below(10) {
            0 | 1 => self.add_messages(mailbox.id),
            2..=4 => self.change_messages(&mailbox, uids),
            5 | 6 => self.change_mailboxes(&mailbox),
            7 => self.administer(),
            _ => {
                let operations = Vec::from_iter((0..3).map(|_| self.operation()));
                let retains_deleted = self.coin();
                self.run(ChangeObjects {
                    retains_deleted,
                    ..change(operations)
                });
            }
        }
    }

    fn add_messages(&mut self, mailbox: MailboxId) {
        let (account, number, mut message) = (ANN, self.number(), item(inline("text")));
        let seed = IdSeed(u128::from(number).to_be_bytes());
        message.flags = self.flags();
        match self.below(10) {
            0 | 1 => self.run(deliver(number, inline("text"), vec![to(ANN, Some(number))])),
            2 | 3 => {
                let filing = |_| Filing {
                    names: vec![name(self.pick(&NAMES))],
                    creates: true,
                    ..Filing::default()
                };
                let actions = FilterActions {
                    copies: (0..number % 3).map(filing).collect(),
                    retains_deleted: self.coin(),
                    ..FilterActions::default()
                };
                let filtering = Some(Filtering {
                    scripts_version: 0,
                    actions: Some(Box::new(actions)),
                });
                self.run(deliver(
                    number,
                    inline("text"),
                    vec![DeliverTo {
                        filtering,
                        ..to(ANN, None)
                    }],
                ));
            }
            4 => {
                let (step, messages) = (self.import_step(), vec![(None, message)]);
                self.run(ImportMessages {
                    account,
                    step,
                    mailbox,
                    seed,
                    messages,
                });
            }
            5 => {
                let post = ListMessage {
                    folder: ListFolder::Archive,
                    body: None,
                    prefix: Vec::new(),
                    date: DATE,
                    task: None,
                };
                let step = ListStep {
                    added: vec![post],
                    ..ListStep::default()
                };
                self.run(ChangeList {
                    account,
                    seed,
                    new_body: Some(inline("post")),
                    step,
                });
            }
            6 | 7 => self.restore(),
            _ => self.run(append(mailbox, number, vec![message])),
        }
    }

    fn import_step(&self) -> u64 {
        self.group.account_row().import_steps.unwrap_or(0)
    }

    fn restore(&mut self) {
        let options = RestoredFolderOptions {
            snapshot: Snapshot([1; 16]),
            lifetime_ms: 30 * HOUR_MS,
            is_visible: self.below(3) > 0,
        };
        let (folder, restored_folder) = self.pick(&[("R/a", Some(options)), ("R/a/b", Some(options)), ("d", None)]);
        let create = RestoreMailbox {
            account: ANN,
            name: name(folder),
            subscribes: true,
            restored_folder,
        };
        let Ok(mailbox) = self.group.try_run(create) else {
            return;
        };
        let message = RestoredItem {
            source: inline("old"),
            prefix: Vec::new(),
            flags: self.flags(),
            date: DATE,
            email: self.email(),
            thread: mail_model::ThreadId::default(),
            downgraded_size: None,
            snooze: None,
        };
        self.run(RestoreMessages {
            account: ANN,
            mailbox,
            previous_step: self
                .group
                .account_row()
                .restores
                .and_then(|restores| restores.last_step),
            step: RestoreStep(u128::from(self.number()).to_be_bytes()),
            messages: vec![message],
        });
    }

    fn change_messages(&mut self, info: &MailboxInfo, numbers: Vec<Uid>) {
        let (account, mailbox, other, flags) = (ANN, info.id, self.mailbox().id, self.flags());
        let uids = UidSet::from_iter(numbers.iter().copied());
        match self.below(9) {
            0 => self.run(expunge(mailbox, uids)),
            1 => self.run(Retaining(expunge(mailbox, uids))),
            2 | 3 => self.run(copy(mailbox, uids, other)),
            4 => self.run(move_to(mailbox, uids, other)),
            5 => {
                let (uid_validity, holder) = (info.uid_validity, LockId([1; 16]));
                self.run(Retaining(Pop3Quit {
                    account,
                    mailbox,
                    uid_validity,
                    uids,
                    holder,
                }));
            }
            6 => {
                let messages = Vec::from_iter(numbers.into_iter().map(|uid| (uid, self.coin().then(|| flags.clone()))));
                let (step, retains_deleted) = (self.import_step(), self.coin());
                self.run(UpdateImported {
                    account,
                    step,
                    mailbox,
                    messages,
                    retains_deleted,
                });
            }
            _ => {
                let mode = self.pick(&[StoreMode::Add, StoreMode::Remove, StoreMode::Replace]);
                self.run(StoreFlags {
                    account,
                    mailbox,
                    uids,
                    mode,
                    flags,
                });
            }
        }
    }

    fn change_mailboxes(&mut self, existing: &MailboxInfo) {
        let (any, coin) = (self.pick(&NAMES), self.coin());
        match self.below(9) {
            0 | 1 => self.run(create(any)),
            2 => self.run(delete(&existing.name)),
            3 => self.run(Retaining(delete(&existing.name))),
            4 => self.run(rename(&existing.name, any)),
            5 => {
                let from = self.pick(&["a", "d", "R"]);
                self.run(rename(from, if coin { "a" } else { "d" }));
            }
            6 | 7 => self.run(subscribe(any, coin)),
            _ => {
                let special_use = self.pick(&SpecialUse::DEFAULTS);
                self.run(AssignSpecialUse {
                    account: ANN,
                    special_use,
                    mailbox: coin.then(|| name(&existing.name)),
                });
            }
        }
    }

    fn administer(&mut self) {
        let account = ANN;
        match self.below(12) {
            0 => self.run(ResumeAfterRecovery),
            1 => self.run(Reopen {
                skip_count: 10,
                accounts: vec![ensure(ANN, None)],
            }),
            2 => self.run(PurgeDeleted {
                retention_ms: 0,
                target_bytes: None,
            }),
            3 => {
                let quota_bytes = self.pick(&[None, None, Some(1)]);
                self.run(SetQuota { account, quota_bytes });
            }
            4..=7 => {
                let from = (mail_model::ModSeq(0), 0);
                let mut ids = Vec::new();
                for part in self
                    .group
                    .replica
                    .run_query(GetDeleted { account, from })
                    .unwrap()
                    .parts
                {
                    let (deletion, messages) = (part.deletion, part.messages.iter().take(2));
                    ids.extend(messages.map(|message| DeletedItemId {
                        deletion,
                        uid: Some(message.uid),
                    }));
                }
                let to = name(self.pick(&NAMES));
                self.run(Undelete { account, ids, to });
            }
            _ => {
                let hours = self.pick(&[0, 2, 25, 80]);
                self.group.sweep_after(hours * HOUR_MS);
            }
        }
    }

    /// Snoozes an email, or creates the mailbox for that.
    fn snooze_operation(&mut self, email: EmailId, target: Option<MailboxId>) -> Operation {
        let until_ms = self.group.replica.now_ms + self.pick(&[0, HOUR_MS, 50 * HOUR_MS]);
        let uses = self.group.account_row().change_log.unwrap_or_default().special_uses;
        match uses.get(&SpecialUse::Snoozed) {
            Some(mailbox) => snooze(email, *mailbox, until_ms, target),
            None => create_snoozed(),
        }
    }

    fn operation(&mut self) -> Operation {
        let (email, mailboxes) = (self.email(), [self.mailbox().id, self.mailbox().id]);
        let (some_mailboxes, coin) = (&mailboxes[self.below(2)..], self.coin());
        let submission = submission_id(self.pick(&[1, 2]), 0);
        let settings = MailboxSettings {
            sort_order: self.pick(&[None, Some(0), Some(7)]),
            is_subscribed: self.pick(&[None, Some(false), Some(true)]),
            uses: self.pick(&[None, None, Some([].into()), Some([SpecialUse::Trash].into())]),
            takes_uses: coin,
            ..named(self.pick(&[TOP, mailboxes[1]]), self.pick(&["a", "b", "d"]))
        };
        match self.below(18) {
            0 => create_email(self.number(), some_mailboxes),
            1 | 2 => file(email, some_mailboxes),
            3 | 4 => Operation::UpdateEmail(EmailUpdate {
                added_flags: self.flags(),
                removed_flags: self.flags(),
                replaces_flags: coin,
                added_mailboxes: mailboxes[..self.below(2)].iter().copied().collect(),
                removed_mailboxes: [mailboxes[1]].into(),
                ..update(email)
            }),
            5 => Operation::DestroyEmail(email),
            6 => Operation::CreateMailbox(settings),
            7 => Operation::UpdateMailbox(mailboxes[0], settings),
            8 => Operation::DestroyMailbox(mailboxes[0], coin),
            9 => Operation::StoreBlob(inline(if coin { "one" } else { "two" })),
            10 => set_identity("J1", coin.then_some("name"), (!coin).then_some("name")),
            11 => submit(submission, email, coin.then_some(self.group.replica.now_ms + HOUR_MS)),
            12..=14 => self.snooze_operation(email, coin.then_some(mailboxes[0])),
            15 => clear_snooze(email),
            _ => {
                use SubmissionStep::{Cancel, Claim, Finish, Hide, Withdraw};
                let step = self.pick(&[Cancel, Claim, Hide, Withdraw, Finish(SubmissionResult::default())]);
                Operation::AdvanceSubmission(submission, step)
            }
        }
    }
}
