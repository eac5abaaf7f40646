//! What a reader sees of calendars, besides the rights that `table.rs` lists.

use mail_model::{CollectionId, Level, Rights};
use mailstore::command::CalendarOperation::{FinishOutbox, SetScheduling};
use mailstore::command::CollectionOperation::UpdateCollection;
use mailstore::command::{CalendarWorker, CollectionOutcome, CollectionRejection, CollectionUpdate, PutItem};
use mailstore::front::Freshness;
use mailstore::query::ItemRef;
use mailstore::record::{Collection, CollectionChange, LogState, ReaderChoices, Span};
use mailstore::testing::{BOB, MailReplica, ONE};
use mailstore::{Account, Rejection, StoreError};

use super::{Scene, assert_rejected, bob_with, grant_to_bob};
use crate::calendars::builders::{
    DEFAULT, FACTS, ROOM, add_link, announced, create, event, invitation, invited, place, private, subscribe, task,
};
use crate::calendars::{add_calendar, run};

const INBOX: CollectionId = CollectionId::SCHEDULE_INBOX;

async fn busy_texts(account: &Account, calendar: Option<CollectionId>) -> Result<Vec<String>, StoreError> {
    let (mut texts, mut after) = (Vec::new(), None);
    while let Some(page) = account.busy_events(calendar, Span::ALL, after).await? {
        after = Some(page.cursor);
        texts.extend(page.texts);
    }
    Ok(texts)
}

#[tokio::test]
async fn a_reader_gets_a_version_of_the_calendars_only_from_their_level_on() {
    let scene = Scene::new().await;
    for level in [Level(Level::CALENDARS.0 - 1), Level::CALENDARS] {
        scene.cluster.set_level(ONE, level);
        let states = scene.reader.states_and_versions(Freshness::Latest).await.unwrap();
        assert_eq!(states.versions.unwrap().calendars > 0, level == Level::CALENDARS);
    }
}

#[tokio::test]
async fn busy_times_follow_the_audience_and_show_no_event() {
    let scene = Scene::new().await;
    let (ann, reader) = (&scene.ann, &scene.reader);
    let work = add_calendar(ann, create("work")).await;
    let birthdays = add_calendar(ann, create("birthdays")).await;
    let transparent = CollectionUpdate {
        is_transparent: Some(true),
        ..CollectionUpdate::default()
    };
    run(ann, [UpdateCollection(birthdays, transparent)]).await;
    let events = [(DEFAULT, "home"), (work, "work"), (birthdays, "birthday")];
    run(ann, events.map(|(calendar, name)| event(calendar, name, name))).await;
    run(ann, [task(event(work, "task", "task"))]).await;
    assert_eq!(busy_texts(reader, None).await.unwrap(), ["home", "work"]);
    assert_rejected(busy_texts(reader, Some(work)).await, Rejection::Forbidden);

    run(ann, [SetScheduling(ROOM)]).await;
    assert_rejected(busy_texts(reader, None).await, Rejection::Forbidden);
    scene.grant(Collection::Calendar(work), "l").await;
    assert_eq!(busy_texts(reader, None).await.unwrap(), ["work"]);
    assert_eq!(
        reader.calendars().list(Freshness::Latest).await.unwrap().collections,
        []
    );
    assert_eq!(reader.events_in_span(work, Span::ALL, None, true).await.unwrap(), []);
    scene.check();
}

#[tokio::test]
async fn private_events_links_and_source_urls_need_the_right_to_administer() {
    let scene = Scene::new().await;
    let (ann, calendars) = (&scene.ann, scene.reader.calendars());
    let feed = add_calendar(ann, subscribe("feed")).await;
    run(ann, [private(event(DEFAULT, "a", "doctor"))]).await;
    run(ann, [add_link(DEFAULT, 1)]).await;
    for (letters, sees_all) in [("lrwite", false), ("lra", true)] {
        for id in [DEFAULT, feed] {
            scene.grant(Collection::Calendar(id), letters).await;
        }
        let list = calendars.list(Freshness::Latest).await.unwrap();
        let url = list.collections[1]
            .settings
            .calendar
            .clone()
            .unwrap()
            .source_url
            .unwrap();
        let is_empty = [
            list.collections[0].links.is_empty(),
            url.is_empty(),
            list.fetch_states.is_empty(),
        ];
        assert_eq!(is_empty, [!sees_all; 3]);
        assert!(!list.rights(feed).contains(Rights::INSERT));
        let by_place = calendars.get_items(&[ItemRef::Place(place(DEFAULT, "a"))], true).await;
        for item in [
            by_place.unwrap().remove(0).unwrap(),
            calendars.list_items(None, None, true).await.unwrap().remove(0),
            (scene.reader.events_in_span(DEFAULT, Span::ALL, None, true).await)
                .unwrap()
                .remove(0),
        ] {
            assert_eq!(
                (item.data.is_some(), item.private_text.is_some()),
                (sees_all, !sees_all)
            );
        }
    }
}

#[tokio::test]
async fn not_even_a_manager_sees_the_inbox_or_acts_as_a_worker() {
    let scene = Scene::new().await;
    scene.set_actor(bob_with(Rights::ALL));
    let (ann, calendars) = (&scene.ann, scene.reader.calendars());
    let command = invitation(1, invited(None));
    let delivered = scene
        .cluster
        .replica(ONE, |replica| replica.apply(command, Some("blob".into())));
    delivered.unwrap();
    let number = ann.scheduling_work().await.unwrap().incoming[0].number;
    let (worker, message) = (
        CalendarWorker::Incoming(number),
        PutItem::for_schedule_inbox(number, FACTS, "text".to_owned()),
    );
    let by_reader = calendars
        .as_worker(worker)
        .run(event(DEFAULT, "a", "text").into())
        .await;
    assert_rejected(by_reader, Rejection::Forbidden);
    ann.calendars()
        .as_worker(worker)
        .run(message.clone().into())
        .await
        .unwrap();

    let list = calendars.list(Freshness::Latest).await.unwrap();
    assert_eq!(list.schedule_inbox, None);
    assert_eq!(calendars.list_items(Some(INBOX), None, true).await.unwrap(), []);
    assert_eq!(
        calendars
            .get_items(&[ItemRef::Place(message.place)], true)
            .await
            .unwrap(),
        [None]
    );
    let changes = calendars.changes(LogState::default(), list.head.last).await;
    assert_eq!(changes.unwrap(), [CollectionChange::Hidden]);
    let granted = ann.store_grants(Collection::Calendar(INBOX), grant_to_bob("lr")).await;
    assert_rejected(granted, Rejection::NoSuchObject);

    run(&scene.reader, [announced(event(DEFAULT, "a", "text"))]).await;
    let row = ann.scheduling_work().await.unwrap().outbox.remove(0);
    assert_eq!(row.changed_by, Some(BOB));
    let finished = calendars.run(FinishOutbox(row.number).into()).await;
    assert_eq!(
        finished.unwrap(),
        CollectionOutcome::Rejected(CollectionRejection::Forbidden)
    );
}

#[tokio::test]
async fn a_reader_has_a_name_a_colour_and_a_visibility_of_their_own() {
    let scene = Scene::new().await;
    let collection = Collection::Calendar(DEFAULT);
    let of_ann = CollectionUpdate {
        color: Some("red".to_owned()),
        is_hidden: Some(true),
        ..CollectionUpdate::default()
    };
    run(&scene.ann, [UpdateCollection(DEFAULT, of_ann)]).await;
    scene.grant(collection, "lr").await;
    let seen = async || {
        let mut list = scene.reader.calendars().list(Freshness::Latest).await.unwrap();
        let of_reader = scene.reader.reader_settings(Freshness::Latest).await.unwrap();
        let settings = of_reader.settings_of(collection, list.collections.remove(0).settings);
        let calendar = settings.calendar.unwrap();
        format!("{} {} {}", settings.title, calendar.color, calendar.is_hidden)
    };
    assert_eq!(seen().await, "Calendar red false");
    let choices = ReaderChoices {
        title: Some("Ann".to_owned()),
        color: Some("blue".to_owned()),
        is_hidden: Some(true),
        ..ReaderChoices::default()
    };
    scene.reader.set_reader_choices(collection, choices).await.unwrap();
    assert_eq!(seen().await, "Ann blue true");
    assert_eq!(
        scene.reader.books().list(Freshness::Latest).await.unwrap().collections,
        []
    );
    assert_eq!(
        scene
            .ann
            .remove_grants_of(mail_model::Grantee::Account(BOB))
            .await
            .unwrap(),
        1
    );
    scene.check();
}
