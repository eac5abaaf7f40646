//! Random histories of every command that can delete, with moves, restores, recoveries and full shelves: no sequence removes what a
//! hold covers.
//!
//! The model knows when each text has arrived and which hold was set last, and nothing of where the store keeps a text. After each
//! step, every text that the account had before, and that the model's hold covers, has to be somewhere in the account.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use bytes::Bytes;
use mail_model::{CollectionKind, EmailId, GroupId, HoldTerms, InternalDate, ModSeq, SystemFlags, Uid};
use mailstore::command::{
    AppendItem, ChangeCollections, ChangeList, ChangeObjects, CollectionOperation, EraseAccount, FilterActions,
    Filtering, GroupCommand, ListStep, MoveStep, Operation, Pop3Quit, PurgeDeleted, PurgeMessages, PutItem,
    RemoveMessages, ResumeAfterRecovery, Retaining, SetQuota, StartChangeLog, StoreMode, Undelete, UpdateImported,
};
use mailstore::front::{AccountCopy, Freshness, RestoreFilter, RestoreMode};
use mailstore::key::collections::Home;
use mailstore::query::{
    GetBody, GetDeleted, GetHotPage, GroupQuery, ListMailboxes, ListRemovedItems, ListRemovedMessages, MailboxInfo,
    RemovedCursor,
};
use mailstore::record::{DeletedItemId, DeletedItemRow, ItemRow, MoveCursor};
use mailstore::rows::Rows;
use mailstore::state::{account_row, all_collections, cold_row};
use mailstore::testing::{ANN, Cluster, MailReplica, ONE, TWO, message, name};
use mailstore::{Account, IdSeed, LockId, Rejection, UidSet, codec};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use replication::PIECE_BYTES;

use super::{PURGE_ALL, envelope, removed_bytes};
use crate::calendars::builders as events;
use crate::contacts::builders as cards;
use crate::golden::builders::{
    append, copy, create, delete, deliver, ensure, expunge, item, move_to, rename, store, to,
};
use crate::objects::builders as objects;
use crate::objects::builders::SNOOZED;
use crate::restore::{FreeSpace, IN_PLACE};

const HOUR_MS: u64 = 3_600_000;

/// The hash of a body, or the tag of an item.
type Text = Vec<u8>;

#[derive(Default)]
struct Model {
    arrivals: BTreeMap<Text, u64>,
    /// The texts that the account had after the last step, and those that this step has added.
    present: BTreeSet<Text>,
    version: u64,
    is_indefinite: bool,
    days: Option<u32>,
}

impl Model {
    fn covered(&self, now_ms: u64) -> impl Iterator<Item = &Text> {
        self.present.iter().filter(move |text| {
            let age_hours = (now_ms - self.arrivals[*text]) / HOUR_MS;
            self.is_indefinite || self.days.is_some_and(|days| age_hours < 24 * u64::from(days))
        })
    }
}

/// One live message.
struct Place {
    mailbox: MailboxInfo,
    uid: Uid,
    email: EmailId,
}

struct History {
    rng: StdRng,
    cluster: Cluster,
    group: GroupId,
    backup: Option<Account>,
    model: Model,
    /// The last number given to a text, a folder or a move.
    serial: u64,
}

impl History {
    fn new(seed: u64) -> Self {
        let history = Self {
            rng: StdRng::seed_from_u64(seed),
            cluster: Cluster::new(&[ONE, TWO]),
            group: ONE,
            backup: None,
            model: Model::default(),
            serial: 0,
        };
        history.apply(ensure(ANN, None), None).unwrap();
        while !history.apply(StartChangeLog { account: ANN }, None).unwrap() {}
        history.attempt(objects::change([objects::create_snoozed()]));
        history
    }

    fn ann(&self) -> Account {
        self.cluster.mailstore().account(ANN, self.group)
    }

    fn now_ms(&self) -> u64 {
        self.cluster.now_ms(self.group)
    }

    fn apply<C: GroupCommand>(&self, command: C, blob: Option<Bytes>) -> Result<C::Reply, Rejection> {
        self.cluster.replica(self.group, |replica| replica.apply(command, blob))
    }

    /// Applies a command that the state may not allow.
    fn attempt(&self, command: impl GroupCommand) {
        assert_ne!(self.apply(command, None).err(), Some(Rejection::Malformed));
    }

    fn query<Q: GroupQuery>(&self, query: Q) -> Q::Reply {
        let reply = self.cluster.replica(self.group, |replica| replica.run_query(query));
        reply.unwrap()
    }

    fn below(&mut self, bound: u32) -> u32 {
        self.rng.random_range(0..bound)
    }

    fn toss(&mut self) -> bool {
        self.below(2) == 0
    }

    fn pick<T>(&mut self, mut choices: Vec<T>) -> Option<T> {
        let count = u32::try_from(choices.len()).unwrap();
        (count > 0).then(|| choices.swap_remove(self.below(count) as usize))
    }

    fn next_serial(&mut self) -> u64 {
        self.serial += 1;
        self.serial
    }

    fn arrive(&mut self, text: &[u8]) {
        let now_ms = self.now_ms();
        self.model.arrivals.insert(text.to_vec(), now_ms);
        self.model.present.insert(text.to_vec());
    }

    fn mailboxes(&self) -> Vec<MailboxInfo> {
        let mut mailboxes = self.query(ListMailboxes { account: ANN }).mailboxes;
        mailboxes.retain(|info| !info.no_select);
        mailboxes
    }

    fn any_mailbox(&mut self) -> MailboxInfo {
        let mailboxes = self.mailboxes();
        self.pick(mailboxes).expect("INBOX")
    }

    /// Each live message, with the hash of its body.
    fn live_messages(&self) -> Vec<(MailboxInfo, Uid, Text)> {
        let mut messages = Vec::new();
        for info in self.mailboxes().into_iter().filter(|info| info.messages > 0) {
            let page = self.query(GetHotPage {
                account: ANN,
                mailbox: info.id,
                from: 1,
                to: u32::MAX,
            });
            for (uid, hot) in page.messages().map(Result::unwrap) {
                let root = self.query(GetBody { body: hot.body }).facts.root;
                messages.push((info.clone(), uid, root.to_vec()));
            }
        }
        messages
    }

    fn any_message(&mut self) -> Option<Place> {
        let messages = self.live_messages();
        let (mailbox, uid, _) = self.pick(messages)?;
        let cold = (self.cluster).replica(self.group, |replica| cold_row(&replica.view(), ANN, mailbox.id, uid));
        let email = cold.unwrap().email;
        Some(Place { mailbox, uid, email })
    }

    fn rows_in<T: for<'b> minicbor::Decode<'b, ()>>(&self, range: &replication::KeyRange) -> Vec<T> {
        let rows = (self.cluster).replica(self.group, |replica| replica.view().rows(range, usize::MAX));
        let decode = |(_, row): (Vec<u8>, Bytes)| codec::decode("row", &row).unwrap();
        rows.unwrap().into_iter().map(decode).collect()
    }

    /// All texts that the account has, in any place.
    fn observe(&self) -> BTreeSet<Text> {
        let mut texts = BTreeSet::from_iter(self.live_messages().into_iter().map(|(_, _, text)| text));
        let (account, mut next) = (ANN, Some(RemovedCursor::default()));
        while let Some(from) = next {
            let (page, rest) = self.query(ListRemovedMessages { account, from });
            texts.extend(page.iter().map(|rows| rows.body.row.facts.root.to_vec()));
            next = rest;
        }
        for kind in CollectionKind::ALL {
            let live: Vec<ItemRow> = self.rows_in(&Home::new(ANN, kind).items(None));
            texts.extend(live.iter().map(|row| row.tag.0.to_vec()));
            next = Some(RemovedCursor::default());
            while let Some(from) = next {
                let (page, rest) = self.query(ListRemovedItems { account, kind, from });
                texts.extend(page.iter().map(|removed| PutItem::tag_of(&removed.text).0.to_vec()));
                next = rest;
            }
        }
        texts.retain(|text| self.model.arrivals.contains_key(text));
        texts
    }

    #[track_caller]
    fn assert_nothing_covered_is_lost(&mut self, context: &str) {
        let found = self.observe();
        let lost = self.model.covered(self.now_ms()).filter(|text| !found.contains(*text));
        assert_eq!(lost.count(), 0, "held data is lost: {context}");
        self.model.present = found;
    }

    /// Takes one step, and returns its number.
    async fn step(&mut self) -> u32 {
        let number = self.below(40);
        match number {
            0..=9 => self.add_message().await,
            10..=18 => self.change_message(),
            19..=21 => self.change_mailbox(),
            22..=26 => self.change_item(),
            27..=30 => self.change_deleted().await,
            31..=32 => self.set_hold().await,
            33..=34 => {
                let time = Duration::from_hours(self.below(40).into());
                for group in [ONE, TWO] {
                    self.cluster.advance_time(group, time);
                    self.cluster.sweep(group).await;
                }
            }
            35 => Box::pin(self.move_account()).await,
            36..=37 => Box::pin(self.back_up_or_restore()).await,
            38 => self.attempt(ResumeAfterRecovery),
            _ => {
                if self.model.covered(self.now_ms()).next().is_some() {
                    let erased = self.apply(EraseAccount { account: ANN, rows: 1 }, None);
                    assert_eq!(erased, Err(Rejection::OnHold));
                }
            }
        }
        number
    }

    async fn set_hold(&mut self) {
        let terms = HoldTerms {
            is_indefinite: self.below(3) == 0,
            retention_days: Some(self.below(5)).filter(|days| *days > 0),
        };
        let version = self.model.version + 2;
        self.ann().set_hold(version, terms).await.unwrap();
        (self.model.version, self.model.is_indefinite, self.model.days) =
            (version, terms.is_indefinite, terms.retention_days);
        // A slow worker follows with a release.
        self.ann().set_hold(version - 1, HoldTerms::NONE).await.unwrap();
    }

    async fn add_message(&mut self) {
        let serial = self.next_serial();
        let body = self.cluster.body(&[self.group], &message(serial)).await;
        self.arrive(&body.facts().root);
        let (source, blob) = body.source(self.group).unwrap();
        match self.below(6) {
            0 => {
                self.ann().keep_sent(&body, b"", envelope()).await.unwrap();
            }
            kind @ (1 | 2) => {
                let mut recipient = to(ANN, None);
                // A script discards it.
                let actions = FilterActions {
                    retains_deleted: self.toss(),
                    ..FilterActions::default()
                };
                recipient.filtering = (kind == 2).then(|| Filtering {
                    scripts_version: 0,
                    actions: Some(Box::new(actions)),
                });
                self.apply(deliver(serial, source, vec![recipient]), blob).unwrap();
            }
            _ => {
                // The client says that it has arrived in 1970.
                let forged = AppendItem {
                    date: InternalDate::default(),
                    ..item(source)
                };
                let mailbox = self.any_mailbox().id;
                // A restored folder takes nothing new.
                if self.apply(append(mailbox, serial, vec![forged]), blob).is_err() {
                    self.model.present.remove(body.facts().root.as_slice());
                }
            }
        }
    }

    fn change_message(&mut self) {
        let Some(Place {
            mailbox: info,
            uid,
            email,
        }) = self.any_message()
        else {
            return;
        };
        let (account, mailbox, uids) = (ANN, info.id, UidSet::from_iter([uid]));
        let (target, retains_deleted) = (self.any_mailbox().id, self.toss());
        let jmap = |operation: Operation| ChangeObjects {
            retains_deleted,
            ..objects::change([operation])
        };
        match self.below(11) {
            0 | 1 => {
                self.attempt(store(
                    mailbox,
                    &[uid.get()],
                    StoreMode::Add,
                    SystemFlags::DELETED,
                    &["red"],
                ));
                if retains_deleted {
                    self.attempt(Retaining(expunge(mailbox, uids)));
                } else {
                    self.attempt(expunge(mailbox, uids));
                }
            }
            2 => {
                let quit = Pop3Quit {
                    account,
                    mailbox,
                    uid_validity: info.uid_validity,
                    uids,
                    holder: LockId([1; 16]),
                };
                if retains_deleted {
                    self.attempt(Retaining(quit));
                } else {
                    self.attempt(quit);
                }
            }
            3 => self.attempt(RemoveMessages {
                account,
                mailbox,
                uids,
                retains_deleted,
            }),
            4 => {
                let row = (self.cluster).replica(self.group, |replica| account_row(&replica.view(), ANN));
                self.attempt(UpdateImported {
                    account,
                    step: row.unwrap().import_steps.unwrap_or(0),
                    mailbox,
                    messages: vec![(uid, None)],
                    retains_deleted,
                });
            }
            5 => self.attempt(ChangeList {
                account,
                seed: IdSeed([1; 16]),
                new_body: None,
                step: ListStep {
                    removed: vec![(mailbox, uid)],
                    retains_removed: retains_deleted,
                    ..ListStep::default()
                },
            }),
            6 => self.attempt(jmap(Operation::DestroyEmail(email))),
            7 => self.attempt(jmap(objects::file(email, &[target]))),
            8 => self.attempt(jmap(objects::snooze(email, SNOOZED, self.now_ms() + HOUR_MS, None))),
            9 => self.attempt(copy(mailbox, uids, target)),
            _ => self.attempt(move_to(mailbox, uids, target)),
        }
    }

    fn change_mailbox(&mut self) {
        let (info, new_name) = (self.any_mailbox(), format!("Folder {}", self.next_serial()));
        match self.below(6) {
            0 => self.attempt(create(&new_name)),
            1 => self.attempt(rename("INBOX", &new_name)),
            2 | 3 => self.attempt(delete(&info.name)),
            4 => self.attempt(Retaining(delete(&info.name))),
            _ => {
                let retains_deleted = self.toss();
                self.attempt(ChangeObjects {
                    retains_deleted,
                    ..objects::change([Operation::DestroyMailbox(info.id, true)])
                });
            }
        }
    }

    fn change_item(&mut self) {
        let kind = CollectionKind::ALL[self.below(2) as usize];
        let (home, item_name) = (Home::new(ANN, kind), self.below(2).to_string());
        let rows = (self.cluster).replica(self.group, |replica| all_collections(&replica.view(), home));
        let collection = self.pick(rows.unwrap()).expect("the default collection").id;
        let operation: CollectionOperation = match self.below(9) {
            0..=3 => {
                let text = format!("text {}", self.next_serial());
                self.arrive(&PutItem::tag_of(&text).0);
                match kind {
                    CollectionKind::Books => cards::put(collection, &item_name, &text).into(),
                    CollectionKind::Calendars => events::event(collection, &item_name, &text).into(),
                }
            }
            4 | 5 => cards::delete(collection, &item_name),
            6 => cards::create_book("other"),
            7 => CollectionOperation::DeleteCollection(collection, true),
            _ => {
                let deleted: Vec<DeletedItemRow> = self.rows_in(&home.deleted_items_from(0));
                CollectionOperation::PurgeItem(self.pick(deleted).map_or(0, |row| row.position))
            }
        };
        let retains_deleted = self.toss();
        self.attempt(ChangeCollections {
            kind,
            retains_deleted,
            ..cards::change([operation])
        });
    }

    async fn change_deleted(&mut self) {
        let (account, from) = (ANN, (ModSeq(0), 0));
        let parts = self.query(GetDeleted { account, from }).parts;
        let mut ids = Vec::new();
        if let Some(part) = self.pick(parts) {
            ids.extend(part.messages.iter().map(|message| DeletedItemId {
                deletion: part.deletion,
                uid: Some(message.uid),
            }));
        }
        match self.below(16) {
            0..=4 => self.attempt(Undelete {
                account,
                ids,
                to: name("Recovered"),
            }),
            5..=8 => self.attempt(PurgeMessages { account, ids }),
            9..=11 => self.attempt(PURGE_ALL),
            // The shelves are full.
            12..=14 => self.attempt(PurgeDeleted {
                retention_ms: 0,
                target_bytes: Some(100),
            }),
            _ => self.exceed_the_bound().await,
        }
    }

    /// Deletes so much under a small quota that all older mail leaves undelete.
    async fn exceed_the_bound(&mut self) {
        let flood = self.apply(create("Flood"), None).unwrap();
        self.cluster.fill(&self.ann(), flood, 520, PIECE_BYTES);
        for quota_bytes in [Some(1), None] {
            self.attempt(SetQuota {
                account: ANN,
                quota_bytes,
            });
            self.attempt(Retaining(delete("Flood")));
            self.cluster.sweep(self.group).await;
        }
        self.assert_nothing_covered_is_lost("over the bound");
        while self.apply(PURGE_ALL, None).unwrap().has_more {}
    }

    /// Moves the account to the other group. It changes while it is being copied.
    async fn move_account(&mut self) {
        let (number, cluster) = (self.next_serial(), self.cluster.clone());
        let (from, target) = (self.group, if self.group == ONE { TWO } else { ONE });
        let store = cluster.mailstore();
        let version = async |group: GroupId| (group, store.holding(ANN, group).await.unwrap().version());
        let step = async |group: GroupId, step: MoveStep| store.change_move(ANN, version(group).await, step).await;
        step(from, MoveStep::Send(number, target)).await.unwrap();
        step(target, MoveStep::Receive(number, from)).await.unwrap();
        let mut account_copy = AccountCopy {
            store,
            account: ANN,
            source: version(from).await,
            target: version(target).await,
            cursor: MoveCursor::default(),
        };
        while !account_copy.copy_page().await.unwrap() {}
        self.change_message();
        self.change_item();
        self.assert_nothing_covered_is_lost("during a move");
        self.set_hold().await;
        self.attempt(PURGE_ALL);
        self.assert_nothing_covered_is_lost("at the end of a move");
        while !account_copy.copy_page().await.unwrap() {}
        assert!(account_copy.leave().await.unwrap());
        step(target, MoveStep::Arrive(account_copy.cursor)).await.unwrap();
        step(from, MoveStep::Discard(target)).await.unwrap();
        for group in [from, target] {
            while step(group, MoveStep::Clean).await.unwrap() {}
        }
        self.group = target;
        cluster.check(from, &[]);
    }

    async fn back_up_or_restore(&mut self) {
        let Some(backup) = self.backup.take() else {
            self.backup = Some(self.cluster.fork(self.group).mailstore().account(ANN, self.group));
            return;
        };
        let beside = RestoreMode::Beside {
            top: "Restored".to_owned(),
            lifetime_ms: 10 * HOUR_MS,
            is_visible: true,
        };
        let mode = if self.toss() { beside } else { IN_PLACE };
        let (ann, filter, space) = (self.ann(), RestoreFilter::default(), &mut FreeSpace(u64::MAX));
        let selection = Box::pin(ann.select_to_restore(&backup, &filter, &mode)).await.unwrap();
        Box::pin(ann.restore(&backup, &selection, space, drop)).await.unwrap();
        ann.restore_held(&backup, space).await.unwrap();
    }

    /// Releases the account, and checks that the usual rules then remove all that was held.
    async fn release(&self) {
        let ann = self.ann();
        ann.set_hold(u64::MAX, HoldTerms::NONE).await.unwrap();
        self.attempt(PURGE_ALL);
        self.cluster.sweep(self.group).await;
        let status = ann.hold_status(Freshness::Latest).await.unwrap();
        assert_eq!((status.messages.messages, status.items.messages), (0, 0));
        self.cluster.check(self.group, &[ANN]);
        let erase = EraseAccount {
            account: ANN,
            rows: 500,
        };
        while !self.apply(erase.clone(), None).unwrap() {}
        assert_eq!(self.cluster.live_blobs(self.group), 0);
    }
}

#[tokio::test(start_paused = true)]
async fn no_sequence_of_commands_removes_held_data() {
    let (mut held_messages, mut held_items) = (0, 0);
    for seed in 0..12 {
        let mut history = History::new(seed);
        history.set_hold().await;
        for count in 1..=120 {
            let number = Box::pin(history.step()).await;
            history.assert_nothing_covered_is_lost(&format!("seed {seed}, step {count} of kind {number}"));
            if count % 20 == 0 {
                history.cluster.check(history.group, &[ANN]);
                let status = history.ann().hold_status(Freshness::Latest).await.unwrap();
                held_messages += status.messages.messages;
                held_items += status.items.messages;
            }
        }
        // Every piece is read and verified.
        removed_bytes(&history.ann()).await;
        history.release().await;
    }
    assert!(held_messages > 50 && held_items > 5, "{held_messages}, {held_items}");
}
