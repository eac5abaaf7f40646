//! The incoming row of a delivered invitation, and CalDAV's scheduling inbox.

use mail_model::{CollectionId, Level, SpecialUse};
use mailstore::command::CollectionRejection::{ConditionFailed, ReadOnly};
use mailstore::command::{CalendarWorker, CollectionOutcome, DeliverTo, ItemCondition, PutItem, Reopen};
use mailstore::front::{Accepted, Delivery, QueueBatch};
use mailstore::limits::{INCOMING_ROWS_PER_ACCOUNT, SCHEDULE_INBOX_MESSAGES_MAX};
use mailstore::query::{GetAccount, ItemRef, ListItems};
use mailstore::record::{AuthorProof, DataKind, SchedulingRow};
use mailstore::tables::AccountTable;
use mailstore::testing::{ANN, BOB, Cluster, MailReplica, ONE, TWO, message};
use mailstore::{Rejection, codec, key};

use super::builders::{
    DEFAULT, FACTS, announced, atomic, by_worker, change, delete, event, filed, invitation, invited,
};
use super::{deliver, new_group, work};
use crate::contacts::Group;
use crate::deliveries::{recipient_in_group, retryable_delivery};

const INBOX: CollectionId = CollectionId::SCHEDULE_INBOX;
const INVITATION: &[u8] = b"Content-Type: multipart/alternative; boundary=b\r\n\r\n--b\r\n\r\nCome.\r\n--b\r\n\
    Content-Type: Text/Calendar; method=REQUEST\r\n\r\nBEGIN:VCALENDAR\r\n--b--\r\n";

/// Delivers an invitation, and returns the worker that applies it.
fn receive(group: &mut Group, number: u64) -> CalendarWorker {
    deliver(group, invitation(number, invited(None)));
    CalendarWorker::Incoming(work(group).incoming.pop().unwrap().number)
}

fn from_bob() -> Delivery {
    Delivery {
        author: Some(AuthorProof::LoggedIn(BOB)),
        may_queue: true,
        ..retryable_delivery("bob@test.example")
    }
}

#[test]
fn a_message_is_applied_once() {
    let mut group = new_group();
    for attempt in [1, 2] {
        deliver(&mut group, invitation(attempt, invited(Some(7))));
    }
    let rows = work(&group).incoming;
    assert!(
        matches!(rows[..], [row] if row.author == AuthorProof::Confirmed),
        "{rows:?}"
    );
    group.check();
    let worker = CalendarWorker::Incoming(rows[0].number);
    let apply = |condition| {
        let put = PutItem {
            condition,
            ..event(DEFAULT, "a", "text")
        };
        by_worker(worker, change([put]))
    };
    group.run(apply(ItemCondition::unchanged(PutItem::tag_of("other"))));
    assert_eq!(work(&group).incoming, rows, "the worker has to try again");
    group.run(apply(ItemCondition::absent()));
    assert_eq!(work(&group).incoming, []);
    group.operate(delete(DEFAULT, "a"));
    let repeated = group.replica.apply(apply(ItemCondition::absent()), None);
    assert_eq!(repeated, Err(Rejection::NoSuchObject));
    group.check();
}

#[test]
fn an_atomic_command_changes_nothing_if_an_operation_is_rejected() {
    let mut group = new_group();
    let worker = receive(&mut group, 1);
    let apply = |condition: ItemCondition| {
        let last = PutItem {
            condition,
            ..event(DEFAULT, "b", "text")
        };
        let for_inbox = PutItem::for_schedule_inbox(1, FACTS, "text".to_owned());
        let operations = [announced(event(DEFAULT, "a", "text")), for_inbox, last];
        atomic(by_worker(worker, change(operations)))
    };
    let rows = group.replica.rows();
    let changed = group.run(apply(ItemCondition::unchanged(PutItem::tag_of("other"))));
    assert_eq!(changed.outcomes, vec![CollectionOutcome::Rejected(ConditionFailed); 3]);
    assert!(changed.after == changed.before && group.replica.rows() == rows);
    group.run(apply(ItemCondition::absent()));
    assert_eq!((group.items().len(), work(&group).incoming.len()), (2, 0));
    group.check();
}

#[test]
fn junk_and_discarded_mail_changes_no_calendar() {
    let junk = DeliverTo {
        is_junk: true,
        ..filed(Some(SpecialUse::Archive))
    };
    for (recipient, expected) in [
        (junk, 0),
        (filed(Some(SpecialUse::Junk)), 0),
        (filed(None), 0),
        (filed(Some(SpecialUse::Archive)), 1),
    ] {
        let mut group = new_group();
        deliver(&mut group, invitation(1, recipient.clone()));
        assert_eq!(work(&group).incoming.len(), expected, "{recipient:?}");
        group.check();
    }
}

#[test]
fn too_many_waiting_rows_delay_no_mail_and_a_restored_cluster_keeps_them() {
    let mut group = new_group();
    let totals = SchedulingRow {
        incoming: INCOMING_ROWS_PER_ACCOUNT - 1,
        ..SchedulingRow::default()
    };
    (group.replica).damage(key::calendars::scheduling(ANN), Some(codec::encode(&totals)));
    for number in [1, 2] {
        deliver(&mut group, invitation(number, invited(None)));
    }
    group.run(Reopen {
        skip_count: 10,
        accounts: Vec::new(),
    });
    assert_eq!((group.count(AccountTable::Hot), work(&group).incoming.len()), (2, 1));
}

#[test]
fn the_inbox_is_outside_the_quota_and_the_states_and_keeps_the_newest_messages() {
    let mut group = new_group();
    let message = |number: usize| PutItem::for_schedule_inbox(number as u64, FACTS, "text".to_owned());
    group.assert_rejected(ReadOnly, message(0));
    let numbers = Vec::from_iter(0..=SCHEDULE_INBOX_MESSAGES_MAX);
    for (delivery, numbers) in (1..).zip(numbers.chunks(20)) {
        group.replica.now_ms += 1;
        let worker = receive(&mut group, delivery);
        let used_bytes = |group: &Group| group.replica.run_query(GetAccount { account: ANN }).unwrap().used_bytes;
        let before = used_bytes(&group);
        group.run(by_worker(worker, change(numbers.iter().copied().map(message))));
        assert_eq!(used_bytes(&group), before);
    }
    let query = ListItems {
        account: ANN,
        collection: Some(INBOX),
        after: None,
        with_data: false,
        kind: group.kind,
    };
    let listed = group.replica.run_query(query).unwrap();
    assert_eq!(
        (listed.len(), &listed[0].row.place),
        (SCHEDULE_INBOX_MESSAGES_MAX, &message(1).place)
    );
    assert_eq!(
        (group.items(), group.item(ItemRef::Id(listed[0].row.id))),
        (Vec::new(), None)
    );
    group.operate(delete(INBOX, &message(1).place.name));
    assert_eq!(group.deleted_names(), Vec::<String>::new());
    assert_eq!(group.head().state(DataKind::CalendarEvent).position, 0);
    group.check();
}

#[tokio::test]
async fn only_a_calendar_part_with_a_known_author_gives_a_row() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let (store, recipients) = (cluster.mailstore(), [recipient_in_group(ANN, ONE)]);
    let plain = message(1);
    for (level, author, bytes) in [
        (Level(Level::CALENDARS.0 - 1), from_bob().author, INVITATION),
        (Level::CALENDARS, None, INVITATION),
        (Level::CALENDARS, from_bob().author, &plain[..]),
        (Level::CALENDARS, from_bob().author, INVITATION),
    ] {
        cluster.set_level(ONE, level);
        let delivery = Delivery {
            author,
            sender: None,
            may_queue: false,
            ..from_bob()
        };
        let body = cluster.body(&[ONE], bytes).await;
        store
            .deliver(body, &delivery, &recipients)
            .await
            .results
            .remove(0)
            .unwrap();
    }
    let rows = ann.scheduling_work().await.unwrap().incoming;
    assert!(
        matches!(rows[..], [row] if row.author == AuthorProof::LoggedIn(BOB)),
        "{rows:?}"
    );
    let reader = ann.read_by_id(rows[0].body).await.unwrap();
    assert_eq!(reader.read_head(1_000).await.unwrap(), INVITATION);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn a_queued_invitation_keeps_its_author() {
    let cluster = Cluster::new(&[ONE, TWO]);
    let store = cluster.mailstore();
    let (ann, bob) = (store.account(ANN, TWO), store.account(BOB, ONE));
    for account in [&ann, &bob] {
        account.ensure(None).await.unwrap();
    }
    let mut recipients = [recipient_in_group(ANN, TWO), recipient_in_group(BOB, ONE)];
    recipients[0].has_free_quota = false;
    let body = cluster.body(&[ONE, TWO], INVITATION).await;
    let results = store.deliver(body, &from_bob(), &recipients).await.results;
    assert!(matches!(results[0], Ok(Accepted::Queued(_))), "{results:?}");
    let queue = store.queue(ONE);
    let page = queue.page(None).await.unwrap();
    for _ in 0..2 {
        queue.deliver(&QueueBatch::split_page(&page)[0]).await.unwrap();
    }
    let rows = ann.scheduling_work().await.unwrap().incoming;
    assert!(
        matches!(rows[..], [row] if row.author == AuthorProof::LoggedIn(BOB)),
        "{rows:?}"
    );
    cluster.check(TWO, &[ANN]);
}
