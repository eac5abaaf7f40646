//! Snoozed mail returns once, at its time or with a reply, and only if nobody has moved or deleted it.

use std::collections::BTreeMap;
use std::time::Duration;

use mail_model::{EmailId, FlagSet, Level, MailboxId, Rights, SpecialUse, SystemFlags};
use mailstore::command::{
    AssignSpecialUse, CreateWithUses, EraseAccount, GroupCommand, MailboxSettings, Operation, Outcome, Retaining,
    SetMetadata, SetQuota, StoreMode, Sweep, Undelete,
};
use mailstore::front::{Freshness, Sweeper};
use mailstore::limits::{CHARGED_BYTES_MIN, SNOOZE_RETRY_MS, SNOOZED_PER_ACCOUNT};
use mailstore::query::ListSnoozed;
use mailstore::record::{DataKind, DeletedItemId, Pop3Identity};
use mailstore::state::{INBOX, cold_row, hot_row, mailbox_row};
use mailstore::tables::{AccountTable, DUE};
use mailstore::testing::{ANN, ARCHIVE, Cluster, MailReplica, ONE, TRASH, flags, name, uid};
use mailstore::{Rejection, UidSet, codec, key};
use replication::testing::Fault;

use super::Group;
use super::builders::{SNOOZED, change, clear_snooze, create_snoozed, file, filter_into, named, reply, snooze};
use crate::golden::builders::{copy, create, delete, expunge, move_to, rename, store};
use crate::sharing::bob_with;

const HOUR_MS: u64 = 3_600_000;

impl Group {
    fn with_snoozed_mailbox() -> Self {
        let mut group = Self::new();
        assert_eq!(group.operate(create_snoozed()), Outcome::Mailbox(SNOOZED));
        group
    }

    fn snooze_for(&self, email: EmailId, ms: u64, target: Option<MailboxId>) -> Operation {
        snooze(email, SNOOZED, self.replica.now_ms + ms, target)
    }

    /// Receives a message of the thread `topic`, and snoozes it for an hour.
    fn snoozed_email(&mut self, topic: &str, target: Option<MailboxId>) -> EmailId {
        let (_, email) = self.receive(topic);
        let outcome = self.operate(self.snooze_for(email, HOUR_MS, target));
        assert!(matches!(outcome, Outcome::Moved(..)), "{outcome:?}");
        email
    }

    fn mailboxes_of(&self, email: EmailId) -> Vec<MailboxId> {
        Vec::from_iter(self.copies_of(email).into_iter().map(|(mailbox, _)| mailbox))
    }

    fn waiting(&self) -> usize {
        self.replica.run_query(ListSnoozed { account: ANN }).unwrap().len()
    }

    /// Lets time pass, and returns how many messages the next sweep wakes.
    fn woken_after(&mut self, ms: u64) -> u32 {
        self.replica.now_ms += ms;
        let woken = self.run(Sweep).woken.unwrap_or(0);
        self.check();
        woken
    }
}

fn only(number: u32) -> UidSet {
    [uid(number)].into_iter().collect()
}

fn woken_flags() -> FlagSet {
    flags(SystemFlags::NONE, &["$new"])
}

#[test]
fn snoozed_mail_returns_once_at_its_time_unread_and_marked_also_to_a_full_account() {
    let mut group = Group::with_snoozed_mailbox();
    let email = group.snoozed_email("a", None);
    let seen_and_flagged = SystemFlags::SEEN | SystemFlags::FLAGGED;
    group.run(store(SNOOZED, &[1], StoreMode::Add, seen_and_flagged, &["red"]));
    group.run(SetQuota {
        account: ANN,
        quota_bytes: Some(1),
    });
    let last_arrival = group.head().state(DataKind::Delivery);
    assert_eq!(group.woken_after(HOUR_MS - 2_000), 0);
    assert_eq!(group.mailboxes_of(email), [SNOOZED]);

    assert_eq!([group.woken_after(2_000), group.woken_after(0)], [1, 0]);
    let expected = flags(SystemFlags::FLAGGED, &["red", "$new"]);
    assert_eq!(group.copies_of(email), [(INBOX, expected)]);
    let arrival = group.head().state(DataKind::Delivery);
    assert_ne!(arrival, last_arrival);
    assert_eq!((group.waiting(), group.account_row().snoozed), (0, None));

    group.operate(file(email, &[ARCHIVE]));
    assert_eq!(group.head().state(DataKind::Delivery), arrival);
    assert_eq!(group.woken_after(HOUR_MS), 0);
}

#[test]
fn the_place_that_woken_mail_leaves_counts_against_the_retention_allowance() {
    let mut group = Group::with_snoozed_mailbox();
    let (_, email) = group.receive("a");
    group.operate(snooze(email, SNOOZED, 0, None));
    let retained = |group: &Group| {
        let bytes = group.account_row().retained.map_or(0, |total| total.bytes);
        (group.count(AccountTable::RetainedBody), bytes)
    };
    let (rows, bytes) = retained(&group);
    assert_eq!(group.woken_after(0), 1);
    assert_eq!(retained(&group), (rows + 1, bytes + CHARGED_BYTES_MIN));
}

#[test]
fn woken_mail_has_no_imported_uidl() {
    let mut group = Group::with_snoozed_mailbox();
    group.snoozed_email("a", None);
    // Snoozing drops such a UIDL already, so no command writes these rows.
    let mut hot = hot_row(&group.replica.view(), ANN, SNOOZED, uid(1)).unwrap().unwrap();
    let mut cold = cold_row(&group.replica.view(), ANN, SNOOZED, uid(1)).unwrap();
    hot.has_pop3_identity = true;
    cold.pop3 = Some(Pop3Identity {
        uidl: "old".to_owned(),
        order: None,
    });
    for (row_key, row) in [
        (key::hot(ANN, SNOOZED, uid(1)), hot.to_bytes()),
        (key::cold(ANN, SNOOZED, uid(1)), codec::encode(&cold)),
        (key::uidl(ANN, SNOOZED, "old"), codec::encode(&uid(1))),
    ] {
        group.replica.damage(row_key, Some(row));
    }
    assert_eq!(group.woken_after(HOUR_MS), 1);
    let hot = hot_row(&group.replica.view(), ANN, INBOX, uid(2)).unwrap().unwrap();
    let cold = cold_row(&group.replica.view(), ANN, INBOX, uid(2)).unwrap();
    assert_eq!((hot.has_pop3_identity, cold.pop3), (false, None));
    assert_eq!(group.count(AccountTable::Uidl), 0);
}

#[test]
fn the_last_snooze_counts_and_a_repeated_one_changes_nothing() {
    let mut group = Group::with_snoozed_mailbox();
    let email = group.snoozed_email("a", None);
    let later = group.snooze_for(email, 3 * HOUR_MS, Some(ARCHIVE));
    assert_eq!(group.operate(later.clone()), Outcome::Done);
    let rows = group.replica.rows();
    assert_eq!(group.operate(later), Outcome::Done);
    assert!(group.replica.rows() == rows);
    assert_eq!([group.woken_after(2 * HOUR_MS), group.woken_after(HOUR_MS)], [0, 1]);
    assert_eq!(group.copies_of(email), [(ARCHIVE, woken_flags())]);
}

#[test]
fn mail_that_is_moved_deleted_or_cleared_does_not_wake() {
    let mut group = Group::with_snoozed_mailbox();
    let emails = ["a", "b", "c", "d", "e"].map(|topic| group.snoozed_email(topic, None));
    group.run(move_to(SNOOZED, only(1), ARCHIVE));
    group.operate(file(emails[1], &[TRASH]));
    group.operate(Operation::DestroyEmail(emails[2]));
    group.operate(clear_snooze(emails[3]));
    group.run(copy(SNOOZED, only(5), TRASH));
    group.run(store(SNOOZED, &[5], StoreMode::Add, SystemFlags::DELETED, &[]));
    assert_eq!((group.woken_after(HOUR_MS), group.waiting()), (0, 1));
    let places = [0, 1, 3, 4].map(|index| group.mailboxes_of(emails[index]));
    assert_eq!(places, [[ARCHIVE], [TRASH], [SNOOZED], [TRASH]]);

    group.run(store(SNOOZED, &[5], StoreMode::Remove, SystemFlags::DELETED, &[]));
    assert_eq!(group.woken_after(SNOOZE_RETRY_MS), 1);
}

#[test]
fn undeleted_mail_waits_again() {
    let mut group = Group::with_snoozed_mailbox();
    let email = group.snoozed_email("a", None);
    group.run(store(SNOOZED, &[1], StoreMode::Add, SystemFlags::DELETED, &[]));
    group.run(Retaining(expunge(SNOOZED, only(1))));
    let deletion = group.account_row().modseq;
    assert_eq!(group.waiting(), 0);
    group.run(Undelete {
        account: ANN,
        ids: vec![DeletedItemId {
            deletion,
            uid: Some(uid(1)),
        }],
        to: name("Snoozed"),
    });
    assert_eq!(group.woken_after(HOUR_MS), 1);
    assert_eq!(group.mailboxes_of(email), [INBOX]);
}

#[test]
fn mail_whose_target_is_deleted_or_in_trash_returns_to_the_inbox() {
    let mut group = Group::with_snoozed_mailbox();
    let targets = ["deleted", "trashed", "renamed"].map(|folder| group.run(create(folder)));
    let emails = targets.map(|target| group.snoozed_email(&format!("to {target}"), Some(target)));
    group.run(delete("deleted"));
    group.run(rename("trashed", "Trash/trashed"));
    group.run(rename("renamed", "other"));
    assert_eq!(group.woken_after(HOUR_MS), 3);
    let places = emails.map(|email| group.mailboxes_of(email));
    assert_eq!(places, [[INBOX], [INBOX], [targets[2]]]);
}

#[test]
fn a_copy_in_the_target_is_not_doubled() {
    let mut group = Group::with_snoozed_mailbox();
    let email = group.snoozed_email("a", None);
    group.run(copy(SNOOZED, only(1), INBOX));
    group.run(store(INBOX, &[2], StoreMode::Add, SystemFlags::SEEN, &["red"]));
    assert_eq!((group.waiting(), group.woken_after(HOUR_MS)), (1, 1));
    let expected = flags(SystemFlags::NONE, &["red", "$new"]);
    assert_eq!(group.copies_of(email), [(INBOX, expected)]);
}

#[test]
fn a_renamed_mailbox_keeps_its_times_and_a_deleted_one_wakes_its_mail() {
    for is_moved_to_trash in [false, true] {
        let mut group = Group::with_snoozed_mailbox();
        let (first, second) = (group.snoozed_email("a", None), group.snoozed_email("b", None));
        group.operate(group.snooze_for(second, 9 * HOUR_MS, Some(ARCHIVE)));
        group.run(rename("Snoozed", "Later"));
        assert_eq!((group.waiting(), group.woken_after(HOUR_MS)), (2, 1));
        if is_moved_to_trash {
            group.run(rename("Later", "Trash/Later"));
        } else {
            group.run(Retaining(delete("Later")));
        }
        assert_eq!(group.copies_of(first), [(INBOX, woken_flags())]);
        assert_eq!(group.copies_of(second), [(ARCHIVE, woken_flags())]);
        assert_eq!((group.waiting(), group.woken_after(9 * HOUR_MS)), (0, 0));
    }
}

#[test]
fn a_reply_wakes_its_thread_unless_it_is_spam_or_filed_elsewhere() {
    let mut group = Group::with_snoozed_mailbox();
    let [plain, filed, other] =
        [("a", None), ("b", Some(ARCHIVE)), ("c", None)].map(|(topic, target)| group.snoozed_email(topic, target));
    group.receive_with("a", |command| command.recipients[0].is_junk = true);
    group.receive_with("a", |command| filter_into(command, Some("Sent")));
    assert_eq!(group.waiting(), 3);
    group.receive("a");
    group.receive_with("b", |command| filter_into(command, Some("Archive")));
    let places = [plain, filed, other].map(|email| group.mailboxes_of(email));
    assert_eq!(places, [[INBOX], [ARCHIVE], [SNOOZED]]);
    assert_eq!(group.woken_after(HOUR_MS), 1);
}

#[test]
fn a_snooze_needs_its_mailbox_a_target_room_and_its_level() {
    let mut group = Group::with_snoozed_mailbox();
    let (waiting, email) = (group.snoozed_email("a", None), group.email(INBOX));
    group.assert_rejected(Rejection::NotInSnoozed, snooze(email, ARCHIVE, 0, None));
    for target in [SNOOZED, TRASH, MailboxId(99)] {
        group.assert_rejected(Rejection::BadSnoozeTarget, snooze(email, SNOOZED, 0, Some(target)));
    }
    group.forge_account_row(|row| row.snoozed = Some(SNOOZED_PER_ACCOUNT));
    group.assert_rejected(Rejection::TooManySnoozed, snooze(email, SNOOZED, 0, None));
    assert_eq!(group.operate(snooze(waiting, SNOOZED, 0, None)), Outcome::Done);

    group.replica.level = Level::SHARING;
    for operation in [create_snoozed(), clear_snooze(email)] {
        assert_eq!(group.try_run(change([operation])), Err(Rejection::Malformed));
    }
}

#[test]
fn another_person_needs_the_rights_to_move_on_the_whole_account() {
    let mut group = Group::new();
    let email = group.email(INBOX);
    let mut outcomes_with = |rights: Rights| {
        let operations = [create_snoozed(), snooze(email, SNOOZED, 0, None)];
        group.run_as(&bob_with(rights), change(operations)).outcomes
    };
    let forbidden = Outcome::Rejected(Rejection::Forbidden);
    let refused = outcomes_with(Rights::PRESET_WRITE.without(Rights::SEEN));
    assert_eq!(refused, [forbidden.clone(), forbidden]);
    let done = outcomes_with(Rights::PRESET_WRITE);
    assert!(
        matches!(done[..], [Outcome::Mailbox(SNOOZED), Outcome::Moved(..)]),
        "{done:?}"
    );
    assert_eq!(group.woken_after(0), 1);
}

#[test]
fn a_writer_cannot_create_the_mailbox_where_it_would_inherit_grants() {
    let mut group = Group::new();
    let below_archive = Operation::CreateMailbox(MailboxSettings {
        uses: Some([SpecialUse::Snoozed].into()),
        ..named(ARCHIVE, "Snoozed")
    });
    for (rights, expected) in [
        (Rights::PRESET_WRITE, Outcome::Rejected(Rejection::Forbidden)),
        (Rights::PRESET_MANAGE, Outcome::Mailbox(SNOOZED)),
    ] {
        let changed = group.run_as(&bob_with(rights), change([below_archive.clone()]));
        assert_eq!(changed.outcomes, [expected]);
    }
}

#[test]
fn woken_mail_that_is_only_moved_back_does_not_seem_to_wait() {
    let mut group = Group::with_snoozed_mailbox();
    let email = group.snoozed_email("a", None);
    assert_eq!(group.woken_after(HOUR_MS), 1);
    for (mailbox, has_snooze) in [(ARCHIVE, true), (SNOOZED, false)] {
        let Outcome::Moved(_, (_, new_uid)) = group.operate(file(email, &[mailbox])) else {
            panic!("not moved")
        };
        let cold = cold_row(&group.replica.view(), ANN, mailbox, new_uid).unwrap();
        assert_eq!(cold.snooze.is_some(), has_snooze);
    }
}

#[test]
fn every_command_that_names_the_use_needs_its_level() {
    let (account, special_use) = (ANN, SpecialUse::Snoozed);
    let assigning = AssignSpecialUse {
        account,
        special_use,
        mailbox: None,
    };
    let creating = CreateWithUses {
        create: create("Later"),
        uses: [special_use].into(),
    };
    let setting = SetMetadata {
        account,
        mailbox: Some(name("Archive")),
        entries: BTreeMap::new(),
        uses: Some([special_use].into()),
        expected_version: None,
    };
    let mut filing = reply(1, "a");
    filter_into(&mut filing, Some("Later"));
    let filtering = filing.recipients[0].filtering.as_mut().unwrap();
    filtering.actions.as_mut().unwrap().copies[0].special_use = Some(special_use);
    let levels = [assigning.level(), creating.level(), setting.level(), filing.level()];
    assert_eq!(levels, [Level::SNOOZE; 4]);
}

/// A fork has applied the log, and has nothing else of the old leader.
#[tokio::test(start_paused = true)]
async fn mail_wakes_once_although_leaders_fail_before_and_while_it_wakes() {
    let (mut leader, ann) = Cluster::with_account(ANN).await;
    leader.fill(&ann, INBOX, 1, 10);
    ann.states(Freshness::Latest).await.unwrap();
    let email = ann.details(INBOX, &[uid(1)], false).await.unwrap().0[0].cold.email;
    let snoozing = snooze(email, SNOOZED, leader.now_ms(ONE) + HOUR_MS, None);
    let changed = ann.change_objects(None, vec![create_snoozed(), snoozing]).await;
    assert!(matches!(changed.unwrap().outcomes[1], Outcome::Moved(..)));

    for (fault, expected) in [
        (Some(Fault::NoLeader), (0, 2)),
        (Some(Fault::LostAnswer), (1, 3)),
        (None, (1, 3)),
    ] {
        leader = leader.fork(ONE);
        leader.advance_time(ONE, Duration::from_hours(2));
        leader.groups.set(ONE, fault);
        let sweeper = Sweeper::new(leader.mailstore().clone());
        let swept = sweeper.sweep(ONE, leader.now_ms(ONE)).await;
        assert!(fault.is_some() || matches!(swept, Ok(0)));
        let inbox = leader.replica(ONE, |replica| mailbox_row(&replica.view(), ANN, INBOX).unwrap());
        assert_eq!((inbox.messages, inbox.uid_next), expected, "{fault:?}");
        leader.check(ONE, &[ANN]);
    }
}

#[test]
fn an_erased_account_leaves_no_time_behind() {
    let mut group = Group::with_snoozed_mailbox();
    let (_, email) = group.receive("a");
    group.operate(group.snooze_for(email, 1_000 * HOUR_MS, None));
    group.snoozed_email("b", None);
    assert!(!group.run(EraseAccount { account: ANN, rows: 1 }));
    group.sweep_after(2 * HOUR_MS);
    while !group.run(EraseAccount {
        account: ANN,
        rows: 100,
    }) {}
    let is_snooze = |row_key: &[u8]| {
        let due = codec::decode("due row", key::due_of(row_key));
        row_key[0] == DUE && matches!(due, Ok(mailstore::record::Due::Snoozed(..)))
    };
    assert!(!group.replica.rows().iter().any(|(row_key, _)| is_snooze(row_key)));
    assert_eq!(group.count(AccountTable::Snoozed), 0);
}
