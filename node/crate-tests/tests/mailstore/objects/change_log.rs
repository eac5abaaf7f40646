//! What the change log lists, and when it cannot.

use mail_model::{Level, MailboxId, SystemFlags};
use mailstore::command::{
    AnyCommand, Reopen, RestoreMailbox, RestoredFolderOptions, ResumeAfterRecovery, Retaining, SetQuota,
    StartChangeLog, StoreMode,
};
use mailstore::limits::{CHANGE_LOG_ENTRIES, LOGGED_MAILBOX_MESSAGES_MAX};
use mailstore::record::{ChangeKind, DataKind, LogEntry, LogState};
use mailstore::state::INBOX;
use mailstore::tables::AccountTable;
use mailstore::testing::{ANN, ARCHIVE, BOB, TRASH, name, uids};
use mailstore::{AccountEvent, Rejection, Snapshot, UidSet, codec, key};

use super::Group;
use super::builders::{change, file, set_identity};
use crate::golden::builders::{
    copy, create, delete, deliver, ensure, inline, move_to, rename, store, stored, subscribe, to,
};

const KINDS: [DataKind; 7] = [
    DataKind::Email,
    DataKind::Thread,
    DataKind::Mailbox,
    DataKind::MailboxProperties,
    DataKind::Delivery,
    DataKind::Identity,
    DataKind::Submission,
];

impl Group {
    /// The events that a command publishes.
    fn events_of(&mut self, command: impl Into<AnyCommand>) -> Vec<AccountEvent> {
        let command: AnyCommand = command.into();
        let events = self.replica.apply_payload(codec::encode(&command).into(), None).events;
        Vec::from_iter(
            events
                .iter()
                .map(|event| AccountEvent::from_bytes(&event.event).unwrap()),
        )
    }

    /// The kinds of data whose state a command changes.
    fn kinds_changed_by(&mut self, command: impl mailstore::command::GroupCommand) -> Vec<DataKind> {
        let before = self.head();
        self.run(command);
        Vec::from_iter(
            KINDS
                .into_iter()
                .filter(|kind| before.state(*kind) != self.head().state(*kind)),
        )
    }
}

fn first() -> UidSet {
    uids(&[1]).into_iter().collect()
}

#[test]
fn each_state_changes_only_with_its_own_data() {
    use DataKind::{Delivery, Email, Identity, Mailbox, MailboxProperties, Thread};
    let mut group = Group::new();
    let add = |flag| store(INBOX, &[1], StoreMode::Add, flag, &[]);
    assert_eq!(
        group.kinds_changed_by(deliver(1, inline("text"), vec![to(ANN, None)])),
        [Email, Thread, Mailbox, Delivery]
    );
    let body = stored(group.replica.applied);
    assert_eq!(
        group.kinds_changed_by(deliver(2, body, vec![to(ANN, None)])),
        [Email, Thread, Mailbox, Delivery]
    );
    assert_eq!(group.kinds_changed_by(add(SystemFlags::FLAGGED)), [Email]);
    assert_eq!(group.kinds_changed_by(add(SystemFlags::SEEN)), [Email, Mailbox]);
    assert_eq!(group.kinds_changed_by(add(SystemFlags::SEEN)), []);
    assert_eq!(
        group.kinds_changed_by(copy(INBOX, first(), ARCHIVE)),
        [Email, Thread, Mailbox]
    );
    assert_eq!(
        group.kinds_changed_by(move_to(INBOX, first(), TRASH)),
        [Email, Thread, Mailbox]
    );
    assert_eq!(group.kinds_changed_by(create("a")), [Mailbox, MailboxProperties]);
    assert_eq!(
        group.kinds_changed_by(change([set_identity("J1", None, Some("Ann"))])),
        [Identity]
    );
    group.check();
}

#[test]
fn a_delivery_writes_no_row_for_a_recipient_without_a_log() {
    let mut group = Group::new();
    group.run(ensure(BOB, None));
    group.run(deliver(1, inline("text"), vec![to(BOB, None), to(ANN, None)]));
    for table in [AccountTable::EmailCopy, AccountTable::ChangeLog] {
        let rows = group
            .replica
            .rows()
            .into_iter()
            .filter(|(key, _)| key::is_in(table, key));
        assert_eq!(Vec::from_iter(rows.map(|(key, _)| key::account_of(&key))), [Some(ANN)]);
    }
    let (account, quota_bytes) = (BOB, Some(1));
    assert_eq!(
        group.try_run(mailstore::command::ChangeObjects { account, ..change([]) }),
        Err(Rejection::ChangesUnknown)
    );
    group.run(SetQuota { account, quota_bytes });
    assert_eq!(group.count(AccountTable::ChangeLog), 1);
}

#[test]
fn a_move_lists_the_new_copy_before_the_old_one_goes() {
    let mut group = Group::new();
    group.email(ARCHIVE);
    let since = group.head().last;
    group.run(move_to(ARCHIVE, first(), TRASH));
    group.run(move_to(TRASH, first(), INBOX));
    let describe = |entry: LogEntry| match entry {
        LogEntry::Copy(id, _, after) => (id.mailbox, after.is_some()),
        other => panic!("{other:?}"),
    };
    let entries = Vec::from_iter(group.entries_since(since).unwrap().into_iter().map(describe));
    assert_eq!(
        entries,
        [(TRASH, true), (ARCHIVE, false), (INBOX, true), (TRASH, false)]
    );
}

#[test]
fn a_rename_onto_a_subscribed_name_lists_the_child() {
    let mut group = Group::new();
    let child = group.run(create("a/b"));
    group.run(subscribe("d/b", true));
    let since = group.head().last;
    group.run(rename("a", "d"));
    let updated = [MailboxId(child.0 - 1), child].map(|id| LogEntry::Mailbox(id, ChangeKind::Updated));
    assert_eq!(group.entries_since(since).unwrap(), updated);
}

#[test]
fn each_entry_beyond_the_limit_removes_the_oldest_and_raises_the_floor() {
    let mut group = Group::new();
    group.fill(INBOX, 3);
    group.forge_account_row(|row| row.change_log.as_mut().unwrap().last.position = CHANGE_LOG_ENTRIES - 1);
    let has_entry = |group: &Group, position| {
        let rows = group.replica.rows();
        rows.iter().any(|(key, _)| *key == key::log_entry(ANN, position))
    };
    for floor in [0, 1, 2] {
        group.email(INBOX);
        assert_eq!(group.head().floor, floor);
        assert!(!has_entry(&group, floor) && has_entry(&group, floor + 1));
    }
    let at = |position| LogState {
        position,
        ..group.head().last
    };
    assert_eq!(group.entries_since(at(1)), Err(Rejection::ChangesUnknown));
    assert_eq!(group.entries_since(at(CHANGE_LOG_ENTRIES - 1)).unwrap().len(), 3);
    assert_eq!(
        group.entries_since(at(CHANGE_LOG_ENTRIES + 3)),
        Err(Rejection::ChangesUnknown)
    );
}

#[test]
fn deleting_a_large_mailbox_leaves_a_gap() {
    let limit = LOGGED_MAILBOX_MESSAGES_MAX as usize;
    for (count, expected) in [(limit, Ok(limit + 1)), (limit + 1, Err(Rejection::ChangesUnknown))] {
        let mut group = Group::new();
        group.fill(ARCHIVE, count);
        group.operate(set_identity("J1", None, Some("Ann")));
        let before = group.head();
        group.run(delete("Archive"));
        assert_eq!(group.entries_since(before.last).map(|entries| entries.len()), expected);
        assert_ne!(group.head().state(DataKind::Email), before.state(DataKind::Email));
        assert_eq!(group.head().state(DataKind::Identity), before.state(DataKind::Identity));
        let after = group.head().last;
        group.sweep_after(0);
        group.check();
        assert_eq!((group.head().last, group.count(AccountTable::EmailCopy)), (after, 0));
        group.email(INBOX);
        assert_eq!(group.entries_since(after).unwrap().len(), 1);
    }
}

#[test]
fn the_copies_of_a_retained_mailbox_cannot_be_changed() {
    let mut group = Group::new();
    let email = group.email(ARCHIVE);
    group.run(Retaining(delete("Archive")));
    assert_eq!(group.count(AccountTable::EmailCopy), 1);
    group.assert_rejected(Rejection::NoSuchObject, file(email, &[INBOX]));
}

fn restore_mailbox(path: &str, is_visible: bool) -> RestoreMailbox {
    RestoreMailbox {
        account: ANN,
        name: name(path),
        subscribes: false,
        restored_folder: Some(RestoredFolderOptions {
            snapshot: Snapshot([1; 16]),
            lifetime_ms: 1_000,
            is_visible,
        }),
    }
}

#[test]
fn a_hidden_restored_folder_is_not_logged_until_it_is_renamed_or_shown() {
    for command in [
        AnyCommand::from(rename("R", "mine")),
        restore_mailbox("R/a", true).into(),
    ] {
        let mut group = Group::new();
        let since = group.head().last;
        group.run(restore_mailbox("R/a", false));
        group.run(StartChangeLog { account: ANN });
        assert_eq!(group.head().last, since);
        group.events_of(command);
        assert_eq!(group.entries_since(since), Err(Rejection::ChangesUnknown));
    }
}

#[test]
fn a_folder_that_was_restored_below_level_22_appears_with_a_gap_and_expires_with_entries() {
    let mut group = Group::new();
    group.replica.level = Level(21);
    let since = group.head().last;
    let id = group.run(restore_mailbox("R/a", true));
    group.run(StartChangeLog { account: ANN });
    assert_eq!(group.head().last, since);

    group.replica.level = Level::RESTORED_FOLDERS_IN_JMAP;
    group.run(StartChangeLog { account: ANN });
    assert_eq!(group.entries_since(since), Err(Rejection::ChangesUnknown));
    let since = group.head().last;
    group.sweep_after(2_000);
    let entries = group.entries_since(since).unwrap();
    assert!(
        entries.contains(&LogEntry::Mailbox(id, ChangeKind::Destroyed)),
        "{entries:?}"
    );
    group.check();
}

#[test]
fn recovery_and_reopening_begin_a_new_epoch_even_in_the_same_millisecond() {
    let mut group = Group::new();
    let reopen = Reopen {
        skip_count: 10,
        accounts: vec![ensure(ANN, None)],
    };
    for command in [AnyCommand::from(ResumeAfterRecovery), reopen.into()] {
        let old = group.head();
        group.events_of(command);
        let new = group.head().last;
        assert!(new.epoch > old.last.epoch);
        assert!(KINDS.iter().all(|kind| group.head().state(*kind) != old.state(*kind)));
        group.email(INBOX);
        assert_eq!(group.entries_since(old.last), Err(Rejection::ChangesUnknown));
        assert_eq!(group.entries_since(new).unwrap().len(), 1);
    }
    let head = group.head();
    assert!(group.run(StartChangeLog { account: ANN }));
    assert_eq!(group.head(), head, "a repeated start changes nothing");
}

#[test]
fn each_operation_has_an_event_and_only_mail_advances_the_modseq() {
    let mut group = Group::new();
    let (email, modseq) = (group.email(INBOX), group.account_row().modseq.0);
    let operations = [
        file(email, &[ARCHIVE]),
        set_identity("J1", None, Some("Ann")),
        file(email, &[ARCHIVE]),
        file(email, &[TRASH]),
    ];
    let events = group.events_of(change(operations)).into_iter();
    let events = Vec::from_iter(events.map(|event| (event.modseq.0 - modseq, event.mailboxes)));
    assert_eq!(
        events,
        [(1, vec![ARCHIVE, INBOX]), (1, vec![]), (2, vec![TRASH, ARCHIVE])]
    );
    assert_eq!(
        group
            .events_of(SetQuota {
                account: ANN,
                quota_bytes: Some(1)
            })
            .len(),
        1
    );
}
