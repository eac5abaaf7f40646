//! Calendars in the consistency check, in an erasure, in undelete and in a restore.

use std::collections::BTreeSet;

use mail_model::CollectionKind::{Books, Calendars};
use mailstore::command::CalendarOperation::SetScheduling;
use mailstore::command::CollectionOperation::{DeleteCollection, UpdateCollection};
use mailstore::command::{CalendarWorker, CollectionUpdate, EraseAccount, PurgeDeleted};
use mailstore::front::{Freshness, RestoreFilter};
use mailstore::limits::CALENDAR_TIME_ZONE_BYTES_MAX;
use mailstore::query::{CheckAccount, GetOldestDeletedItem};
use mailstore::record::{CalendarSettings, Collection, FetchState};
use mailstore::tables::{self, AccountTable};
use mailstore::testing::{ANN, Cluster, MailReplica, ONE};
use mailstore::{Account, key};

use super::builders::{
    DEFAULT, FACTS, ROOM, add_link, announced, cancel, create, create_with, delete, event, invitation, invited,
    subscribe,
};
use super::{add_calendar, deliver, new_group, run};
use crate::contacts::{Group, builders as cards};
use crate::restore::{FreeSpace, IN_PLACE};
use crate::sharing::grant_to_bob;

const PURGE_ALL: PurgeDeleted = PurgeDeleted {
    retention_ms: 0,
    target_bytes: None,
};

/// Has rows in every table of calendars.
fn filled_group() -> Group {
    let mut group = new_group();
    let work = group.create("work");
    group.operate(subscribe("feed"));
    group.operate(announced(event(work, "a", "one")));
    group.operate(cards::imported("old.ics", event(work, "b", "two")));
    group.operate(cancel(work, "b"));
    deliver(&mut group, invitation(1, invited(None)));
    group.check();
    group
}

#[test]
fn every_missing_row_is_found() {
    let group = filled_group();
    let own = AccountTable::Calendar.prefix()..=AccountTable::Scheduling.prefix();
    let mut rows = group.replica.rows();
    rows.retain(|(key, _)| own.contains(&key[0]) || key[0] == tables::DELETED_EVENT_AGE);
    assert_eq!(BTreeSet::from_iter(rows.iter().map(|(key, _)| key[0])).len(), 15);
    // No other row has to agree with the checksums.
    rows.retain(|(key, _)| key[0] != AccountTable::DeletedEventEntries.prefix());
    for (key, value) in rows {
        group.replica.damage(key.clone(), None);
        let report = group.replica.run_query(CheckAccount { account: ANN }).unwrap();
        assert!(!report.findings.is_empty(), "{key:02x?}");
        group.replica.damage(key, Some(value));
    }
}

#[test]
fn erasure_leaves_no_row_and_no_body() {
    for purges in [false, true] {
        let mut group = filled_group();
        while !group.run(EraseAccount { account: ANN, rows: 3 }) {
            if purges {
                group.run(PURGE_ALL);
            }
        }
        let keys = Vec::from_iter(group.replica.rows().into_iter().map(|(key, _)| key));
        assert_eq!((keys, group.replica.live_blobs().len()), (vec![key::erased(ANN)], 0));
    }
}

#[test]
fn age_purges_deleted_events() {
    let mut group = filled_group();
    let now_ms = group.replica.now_ms;
    assert_eq!(group.replica.run_query(GetOldestDeletedItem {}), Ok(Some(now_ms)));
    group.run(PURGE_ALL);
    assert_eq!(
        (group.deleted_names().len(), group.count(AccountTable::EventData)),
        (0, 1)
    );
    group.check();
}

/// Each event as `TITLE/UID=TEXT`, sorted.
async fn contents(account: &Account) -> Vec<String> {
    let list = account.calendars().list(Freshness::Latest).await.unwrap();
    let items = account.calendars().list_items(None, None, true).await.unwrap();
    let lines = items.into_iter().map(|item| {
        assert_eq!(item.row.event, Some(FACTS));
        let title = &list.get(item.row.place.collection).unwrap().settings.title;
        format!("{title}/{}={}", item.row.uid, item.data.unwrap().text)
    });
    BTreeSet::from_iter(lines).into_iter().collect()
}

/// Returns the number of events that are back.
async fn restore(ann: &Account, past: &Account, filter: &RestoreFilter) -> u64 {
    let selection = ann.select_to_restore(past, filter, &IN_PLACE).await.unwrap();
    let mut space = FreeSpace(u64::MAX);
    let restored = ann.calendars().restore(past, &selection, "Restored", &mut space).await;
    restored.unwrap().added
}

#[tokio::test]
async fn undelete_returns_a_calendar_and_invites_nobody() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let work = add_calendar(&ann, create("work")).await;
    run(&ann, [event(work, "a", "one").into(), DeleteCollection(work, true)]).await;
    assert_eq!(ann.books().deleted_items(|_| ()).await.unwrap(), []);
    let deleted = ann.calendars().deleted_items(|_| ()).await.unwrap();
    let positions = deleted.iter().map(|item| item.row.position).collect();
    assert_eq!(ann.calendars().undelete(positions).await.unwrap().added, 1);
    assert_eq!(contents(&ann).await, ["Title/a=one"]);
    assert_eq!(ann.scheduling_work().await.unwrap().outbox, []);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn undelete_returns_the_settings_of_a_calendar_without_the_rules_of_its_zone() {
    let settings = |time_zone: &str| CalendarSettings {
        color: "red".to_owned(),
        time_zone: time_zone.to_owned(),
        is_transparent: true,
        ..CalendarSettings::default()
    };
    let rules = "x".repeat(CALENDAR_TIME_ZONE_BYTES_MAX);
    for (time_zone, expected) in [("Europe/Vienna", "Europe/Vienna"), (rules.as_str(), "")] {
        let (_, ann) = Cluster::with_account(ANN).await;
        let work = add_calendar(&ann, create_with("work", settings(time_zone))).await;
        run(&ann, [event(work, "a", "one").into(), DeleteCollection(work, true)]).await;
        let deleted = ann.calendars().deleted_items(|_| ()).await.unwrap();
        let positions = BTreeSet::from([deleted[0].row.position]);
        ann.calendars().undelete(positions).await.unwrap();
        let list = ann.calendars().list(Freshness::Latest).await.unwrap();
        assert_eq!(list.named("work").unwrap().settings.calendar, Some(settings(expected)));
    }
}

#[tokio::test]
async fn a_restore_returns_events_and_settings_and_no_link_grant_or_invitation() {
    let (_, past) = Cluster::with_account(ANN).await;
    let work = add_calendar(&past, create("work")).await;
    let feed = add_calendar(&past, subscribe("feed")).await;
    let fetcher = past.calendars().as_worker(CalendarWorker::Fetch);
    fetcher.run(event(feed, "holiday", "text").into()).await.unwrap();
    let color = CollectionUpdate {
        color: Some("red".to_owned()),
        ..CollectionUpdate::default()
    };
    run(
        &past,
        [
            announced(event(work, "a", "one")).into(),
            UpdateCollection(DEFAULT, color),
        ],
    )
    .await;
    run(&past, [add_link(work, 1), SetScheduling(ROOM)]).await;
    let granted = past.store_grants(Collection::Calendar(work), grant_to_bob("lr"));
    granted.await.unwrap();

    let (cluster, ann) = Cluster::with_account(ANN).await;
    for expected in [1, 0] {
        assert_eq!(restore(&ann, &past, &RestoreFilter::default()).await, expected);
    }
    assert_eq!(contents(&ann).await, ["Title/a=one"]);
    let list = ann.calendars().list(Freshness::Latest).await.unwrap();
    assert_eq!(list.collections[0].settings.calendar.as_ref().unwrap().color, "red");
    assert_eq!((list.scheduling, list.named("work").unwrap().links.len()), (ROOM, 0));
    assert_eq!(
        list.fetch_states[&list.named("feed").unwrap().id],
        FetchState::default()
    );
    assert!(ann.all_stored_grants(Freshness::Latest).await.unwrap().is_empty());
    assert_eq!(ann.scheduling_work().await.unwrap().outbox, []);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn a_former_version_returns_beside_its_event_and_takes_no_part_in_scheduling() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    run(&ann, [event(DEFAULT, "a", "old")]).await;
    ann.books().run(cards::put(DEFAULT, "a", "card").into()).await.unwrap();
    let past = cluster.fork(ONE).mailstore().account(ANN, ONE);
    run(&ann, [event(DEFAULT, "a", "new")]).await;
    ann.books().run(delete(DEFAULT, "a")).await.unwrap();
    let only_calendars = RestoreFilter {
        only_calendars: Some(vec!["CALENDAR".to_owned()]),
        ..RestoreFilter::default()
    };
    let selection = ann.select_to_restore(&past, &only_calendars, &IN_PLACE).await.unwrap();
    assert_eq!([Books, Calendars].map(|kind| selection.items(kind).count()), [0, 1]);
    assert_eq!(restore(&ann, &past, &only_calendars).await, 1);
    assert_eq!(contents(&ann).await, ["Calendar/a=new", "Restored (Calendar)/a=old"]);

    let restored = ann
        .calendars()
        .list(Freshness::Seen)
        .await
        .unwrap()
        .collections
        .remove(1);
    assert!(restored.settings.calendar.unwrap().is_transparent);
    run(&ann, [cancel(restored.id, "a")]).await;
    assert_eq!(ann.scheduling_work().await.unwrap().outbox, []);
    cluster.check(ONE, &[ANN]);
}
