//! After random commands of all kinds, a reader who follows the change log has what IMAP shows.

use std::collections::{BTreeMap, BTreeSet};

use mail_model::{MailboxId, SpecialUse, Uid};
use mailstore::command::{EraseAccount, StartChangeLog};
use mailstore::limits::{MESSAGES_PER_COMMAND, TOMBSTONE_TTL_MS};
use mailstore::query::{GetCopies, GetLogHead, ListIdentities, ListMailboxes, ListSubmissions, MailboxProperties};
use mailstore::record::{ChangeKind, CopyId, CopyRow, DataKind, LogEntry, LogHead};
use mailstore::state::{INBOX, cold_row, hot_rows};
use mailstore::tables::{AccountTable, PENDING_REPLY};
use mailstore::testing::{ANN, ARCHIVE, DRAFTS, MailReplica};
use mailstore::{Rejection, UidSet};

use super::Group;
use super::random::RandomClient;

/// What a client can see at one position of the log.
struct Visible {
    head: LogHead,
    copies: BTreeMap<CopyId, CopyRow>,
    mailboxes: BTreeMap<MailboxId, MailboxProperties>,
    /// Identities and submissions by id, each in its debug form.
    objects: BTreeMap<String, String>,
}

impl Visible {
    /// Reads the messages from the rows of IMAP, and asserts that the queries by EMAILID agree.
    fn read(group: &Group) -> Self {
        let (replica, account) = (&group.replica, ANN);
        let (view, all) = (replica.view(), UidSet::from_ranges([(Uid::MIN, Uid::MAX)]));
        let query = GetLogHead {
            account,
            with_mailboxes: true,
            known_mailboxes: None,
            with_versions: false,
        };
        let (states, list) = (
            replica.run_query(query).unwrap(),
            replica.run_query(ListMailboxes { account }).unwrap(),
        );
        let mailboxes = BTreeMap::from_iter(states.mailboxes.unwrap().into_iter().map(|one| (one.id, one)));
        let mut shown = list.mailboxes.clone();
        shown.retain(|info| {
            if states.has_restored_to_show {
                list.restored_top(&info.name).is_none()
            } else {
                list.hidden_top(&info.name).is_none()
            }
        });
        assert_eq!(mailboxes.len(), shown.len());
        let mut copies = BTreeMap::new();
        for info in &shown {
            let (mailbox, properties) = (info.id, &mailboxes[&info.id]);
            assert_eq!(properties.is_restored, list.restored_top(&info.name).is_some());
            let special_use: Option<SpecialUse> = list.uses_of(info).min();
            assert_eq!(
                (properties.special_use, properties.is_subscribed),
                (special_use, list.is_subscribed(&info.name))
            );
            for (uid, hot) in hot_rows(&view, account, mailbox, &all, 10_000).unwrap() {
                let cold = cold_row(&view, account, mailbox, uid).unwrap();
                copies.insert(
                    CopyId {
                        email: cold.email,
                        mailbox,
                        uid,
                    },
                    CopyRow::new(&hot, cold.thread, cold.snooze),
                );
            }
        }
        copies.retain(|_, row| row.is_visible());
        let (mut indexed, _) = replica.run_query(GetCopies { account, after: None }).unwrap();
        indexed.retain(|(id, _)| mailboxes.contains_key(&id.mailbox));
        assert_eq!(BTreeMap::from_iter(indexed), copies);
        let identities = replica.run_query(ListIdentities { account, after: None }).unwrap();
        let mut objects = BTreeMap::from_iter(identities.into_iter().map(|(id, value)| (id, format!("{value:?}"))));
        let submissions = replica.run_query(ListSubmissions { account, after: None }).unwrap();
        let listed = submissions.iter().filter(|(_, row)| !row.is_hidden);
        objects.extend(listed.map(|(id, row)| (id.to_string(), format!("{row:?}"))));
        Self {
            head: states.log,
            copies,
            mailboxes,
            objects,
        }
    }

    /// Asserts that the log leads from this state to `now`, or says that it cannot. Returns the number of entries.
    fn replay(&self, group: &Group, now: &Self) -> usize {
        let (since, entries) = (self.head.last, group.entries_since(self.head.last));
        if since.epoch != now.head.last.epoch || since.position < now.head.floor {
            assert_eq!(entries, Err(Rejection::ChangesUnknown));
            return 0;
        }
        let (entries, mut copies) = (entries.unwrap(), self.copies.clone());
        let (mut mailboxes, mut objects) = (Followed::new(&self.mailboxes), Followed::new(&self.objects));
        for entry in &entries {
            match entry {
                LogEntry::Copy(id, before, after) => {
                    assert!(before != after && mailboxes.present.contains(&id.mailbox), "{entry:?}");
                    assert_eq!(copies.remove(id), *before);
                    copies.extend(after.clone().map(|row| (*id, row)));
                }
                LogEntry::Mailbox(id, kind) => mailboxes.apply(*id, *kind),
                LogEntry::Object(_, id, kind) => objects.apply(id.clone(), *kind),
                LogEntry::Hidden => panic!("the owner sees every entry"),
                LogEntry::Gap => panic!("a gap above the floor"),
            }
        }
        assert_eq!(copies, now.copies);
        mailboxes.assert_leads_to(&now.mailboxes);
        objects.assert_leads_to(&now.objects);
        let has_same = |kind| self.head.state(kind) == now.head.state(kind);
        assert!(!has_same(DataKind::Email) || self.copies == now.copies);
        assert!(!has_same(DataKind::Thread) || self.copies.keys().eq(now.copies.keys()));
        assert!(!has_same(DataKind::MailboxProperties) || self.mailboxes == now.mailboxes);
        assert!(!has_same(DataKind::Identity) || !has_same(DataKind::Submission) || self.objects == now.objects);
        entries.len()
    }
}

/// The objects of one kind, as a reader of the log knows them.
struct Followed<'a, K, V> {
    start: &'a BTreeMap<K, V>,
    present: BTreeSet<K>,
    named: BTreeSet<K>,
}

impl<'a, K: Clone + Ord + std::fmt::Debug, V: PartialEq> Followed<'a, K, V> {
    fn new(start: &'a BTreeMap<K, V>) -> Self {
        Self {
            start,
            present: start.keys().cloned().collect(),
            named: BTreeSet::new(),
        }
    }

    fn apply(&mut self, id: K, kind: ChangeKind) {
        let is_possible = match kind {
            ChangeKind::Created => self.present.insert(id.clone()),
            ChangeKind::Updated => self.present.contains(&id),
            ChangeKind::Destroyed => self.present.remove(&id),
        };
        assert!(is_possible, "{id:?} is {kind:?}");
        self.named.insert(id);
    }

    fn assert_leads_to(&self, end: &BTreeMap<K, V>) {
        assert_eq!(Vec::from_iter(&self.present), Vec::from_iter(end.keys()));
        for (id, value) in end {
            assert!(
                self.named.contains(id) || self.start.get(id) == Some(value),
                "{id:?} has changed without an entry"
            );
        }
    }
}

/// Runs `steps` commands, and a step of `StartChangeLog` before each of `starts`. Returns how many entries were replayed.
fn run_history(mut client: RandomClient, steps: usize, starts: &[usize]) -> usize {
    let (mut states, mut is_complete, mut replayed) = (Vec::<Visible>::new(), false, 0);
    for step in 0..steps {
        if starts.contains(&step) {
            assert!(!is_complete, "the log was to be half built until step {step}");
            is_complete = client.group.run(StartChangeLog { account: ANN });
        }
        client.step();
        if is_complete && step % 8 == 0 {
            client.group.run(StartChangeLog { account: ANN });
        }
        let group = &client.group;
        group.check();
        if step < starts[0] {
            assert_eq!(group.account_row().change_log, None);
            assert_eq!(
                group.count(AccountTable::ChangeLog) + group.count(AccountTable::EmailCopy),
                0
            );
        } else if is_complete {
            let now = Visible::read(group);
            replayed += states.last().map_or(0, |previous| previous.replay(group, &now));
            states.push(now);
        }
    }
    let mut group = client.group;
    let last = states.last().expect("the log is complete");
    for state in &states {
        state.replay(&group, last);
    }
    while !group.run(EraseAccount {
        account: ANN,
        rows: 100,
    }) {
        group.sweep_after(TOMBSTONE_TTL_MS / 8);
    }
    group.sweep_after(2 * TOMBSTONE_TTL_MS);
    let mut keys = Vec::from_iter(group.replica.rows().into_iter().map(|(key, _)| key));
    // The notes of filters wait for their worker.
    keys.retain(|key| key[0] != PENDING_REPLY);
    assert_eq!(
        (keys, group.replica.live_blobs()),
        (vec![mailstore::key::erased(ANN)], Vec::new())
    );
    replayed
}

#[test]
fn the_log_replays_a_random_history_from_every_position() {
    let mut replayed = 0;
    for seed in 0..20 {
        println!("seed {seed}");
        let mut client = RandomClient::new(Group::without_log(), seed);
        let start = client.below(30);
        replayed += run_history(client, 120, &[start]);
    }
    assert!(replayed > 1_000, "{replayed}");
}

#[test]
fn commands_between_the_steps_of_indexing_keep_the_copies_right() {
    let mut replayed = 0;
    for seed in 0..2 {
        println!("seed {seed}");
        let mut group = Group::without_log();
        for (mailbox, count) in [(INBOX, 10), (DRAFTS, MESSAGES_PER_COMMAND), (ARCHIVE, 10)] {
            group.fill(mailbox, count);
        }
        replayed += run_history(RandomClient::new(group, seed), 20, &[0, 15]);
    }
    assert!(replayed > 0);
}
