//! The outbox row is written with its event, and stays until its messages are sent.

use std::time::Duration;

use mail_model::{Level, Rights};
use mailstore::command::CalendarOperation::{AdvanceOutbox, FinishOutbox};
use mailstore::command::CollectionOperation::DeleteCollection;
use mailstore::command::CollectionRejection::{ConditionFailed, NoSuchItem, OutboxFull, OverQuota};
use mailstore::command::{Announcement, ItemCondition, PutItem, Reopen, ResumeAfterRecovery};
use mailstore::limits::{OUTBOX_BYTES_PER_ACCOUNT, OUTBOX_ROWS_PER_ACCOUNT};
use mailstore::query::GetOutboxChange;
use mailstore::record::{Amount, SchedulingRow, ScriptLine};
use mailstore::tables::{AccountTable, PENDING_REPLY};
use mailstore::testing::{ANN, BOB, Cluster, MailReplica, ONE};
use mailstore::{MailMachine, codec, key};
use replication::StateMachine;

use super::builders::{DEFAULT, announced, cancel, change, decline_unstored, delete, event, filed, invitation};
use super::{deliver, new_group, run, work};
use crate::contacts::Group;
use crate::sharing::{acting, bob_with};

/// Each waiting change as `BEFORE>AFTER`.
fn waiting(group: &Group) -> Vec<String> {
    let texts = work(group).outbox.into_iter().map(|row| {
        let (account, number) = (ANN, row.number);
        let change = group.replica.run_query(GetOutboxChange { account, number });
        let change = change.unwrap().unwrap();
        format!(
            "{}>{}",
            change.before.unwrap_or_default(),
            change.after.unwrap_or_default()
        )
    });
    texts.collect()
}

#[test]
fn each_announced_change_has_a_row_with_both_texts() {
    let mut group = new_group();
    for text in ["one", "two", "two"] {
        group.operate(announced(event(DEFAULT, "a", text)));
    }
    group.operate(event(DEFAULT, "a", "silent"));
    let resend_to = vec!["bob@test.example".to_owned()];
    group.operate(PutItem {
        announcement: Some(Announcement { resend_to }),
        ..event(DEFAULT, "a", "silent")
    });
    group.operate(cancel(DEFAULT, "a"));
    group.operate(decline_unstored("b"));
    assert_eq!(
        waiting(&group),
        [">one", "one>two", "silent>silent", "silent>", "invited>"]
    );
    assert_eq!(work(&group).outbox[2].resend_to, ["bob@test.example"]);
    group.check();
}

#[test]
fn a_rejected_change_and_a_deleted_calendar_announce_nothing() {
    let mut group = new_group();
    let work_calendar = group.create("work");
    group.operate(event(work_calendar, "a", "one"));
    let conditional = PutItem {
        condition: ItemCondition::absent(),
        ..announced(event(work_calendar, "a", "two"))
    };
    group.assert_rejected(ConditionFailed, conditional);
    group.set_quota(1);
    group.assert_rejected(OverQuota, announced(event(DEFAULT, "b", "one")));
    group.operate(DeleteCollection(work_calendar, true));
    assert_eq!(work(&group).outbox, []);
}

#[test]
fn an_event_is_not_stored_without_its_row() {
    for (messages, bytes) in [(OUTBOX_ROWS_PER_ACCOUNT, 0), (0, OUTBOX_BYTES_PER_ACCOUNT)] {
        let mut group = new_group();
        group.operate(event(DEFAULT, "a", "one"));
        let totals = SchedulingRow {
            outbox: Amount { messages, bytes },
            ..SchedulingRow::default()
        };
        (group.replica).damage(key::calendars::scheduling(ANN), Some(codec::encode(&totals)));
        group.assert_rejected(OutboxFull, announced(event(DEFAULT, "a", "two")));
        group.assert_rejected(OutboxFull, cancel(DEFAULT, "a"));
        group.operate(delete(DEFAULT, "a"));
    }
}

#[test]
fn the_cursor_only_grows_and_no_number_is_used_again() {
    let mut group = new_group();
    group.operate(announced(event(DEFAULT, "a", "one")));
    let number = work(&group).outbox[0].number;
    for cursor in [3, 2] {
        group.operate(AdvanceOutbox(number, cursor));
    }
    assert_eq!(work(&group).outbox[0].cursor, 3);
    group.operate(FinishOutbox(number));
    group.assert_rejected(NoSuchItem, AdvanceOutbox(number, 4));
    group.assert_rejected(NoSuchItem, FinishOutbox(number));
    assert_eq!(group.count(AccountTable::ScheduleOutboxText), 0);
    group.operate(cancel(DEFAULT, "a"));
    assert!(work(&group).outbox[0].number > number);
    group.check();
}

#[test]
fn a_recovery_and_a_restored_cluster_keep_the_outbox() {
    let mut group = new_group();
    group.operate(announced(event(DEFAULT, "a", "one")));
    let seen = group.head().last;
    group.run(ResumeAfterRecovery);
    assert_eq!(waiting(&group), [">one"]);
    assert!(!group.head().has_had(seen), "a new history begins");
    group.replica.now_ms += 1_000_000_000;
    let restored_ms = group.replica.now_ms;
    reopen(&mut group);
    assert_eq!(waiting(&group), [">one"]);
    assert!(work(&group).outbox[0].changed_ms >= restored_ms, "it has not aged");
    group.check();
}

/// Applies what a restore, a promotion or a recovery from an older copy applies.
fn reopen(group: &mut Group) {
    let (skip_count, accounts, replica) = (10, Vec::new(), &mut group.replica);
    let first = Reopen { skip_count, accounts }.into_payload();
    let around = MailMachine.commands_around(&replica.view(), replica.level, replica.now_ms, &first);
    let [earlier, later] = around.unwrap();
    for payload in earlier.into_iter().chain([first]).chain(later) {
        replica.apply_payload(payload, None);
    }
}

#[test]
fn a_restore_keeps_the_replies_of_filters_from_level_30_on() {
    for (level, is_kept) in [(Level(29), false), (Level::ONE_ZERO, true)] {
        let (mut group, mut recipient) = (new_group(), filed(None));
        group.replica.level = level;
        let actions = recipient.filtering.as_mut().unwrap().actions.as_mut().unwrap();
        actions.failure = Some((ScriptLine::default(), "failed".to_owned()));
        deliver(&mut group, invitation(1, recipient));
        reopen(&mut group);
        let has_reply = group.replica.rows().into_iter().any(|(row, _)| row[0] == PENDING_REPLY);
        assert_eq!(has_reply, is_kept);
    }
}

#[test]
fn below_level_30_a_restore_adds_waiting_invitations_again_with_their_authors() {
    let mut group = new_group();
    group.replica.level = Level(29);
    group.operate(announced(event(DEFAULT, "a", "one")));
    let by_bob = acting(&bob_with(Rights::PRESET_MANAGE), change([cancel(DEFAULT, "a")]));
    group.replica.apply_payload(codec::encode(&by_bob).into(), None);
    reopen(&mut group);
    assert_eq!(waiting(&group), [">one", "one>"]);
    let authors = Vec::from_iter(work(&group).outbox.iter().map(|row| row.changed_by));
    assert_eq!(authors, [None, Some(BOB)]);
    group.check();
}

#[tokio::test(start_paused = true)]
async fn the_feed_names_accounts_with_work_and_costs_an_idle_group_nothing() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let bob = cluster.mailstore().account(BOB, ONE);
    bob.ensure(None).await.unwrap();
    run(&ann, ["a", "b"].map(|name| announced(event(DEFAULT, name, "one")))).await;
    let mut feed = cluster.mailstore().scheduling_feed(ONE);
    assert_eq!(feed.next().await.unwrap(), Some(vec![ANN]));

    run(&bob, [event(DEFAULT, "a", "one")]).await;
    let queries = cluster.groups.total().queries;
    tokio::time::timeout(Duration::from_hours(1), feed.next())
        .await
        .unwrap_err();
    assert_eq!(cluster.groups.total().queries, queries);
    run(&bob, [cancel(DEFAULT, "a")]).await;
    assert_eq!(feed.next().await.unwrap(), Some(vec![BOB]));
    let listed = cluster.mailstore().scheduling_feed(ONE).next().await;
    assert_eq!(listed.unwrap(), Some(vec![ANN, BOB]));
}
