//! What sessions and deliveries see while their account moves to another group.

use std::sync::Arc;
use std::time::Duration;

use mail_model::{FlagSet, GroupId, Rights, SystemFlags};
use mailstore::command::{CalendarOperation, ListMessage, ListStep, MoveStep, StoreMode};
use mailstore::front::{
    Accepted, AccountCopy, Body, DeliveryCloser, Expunges, FeedNotification, Freshness, NewMessage, SelectMode,
};
use mailstore::limits::{DEDUP_WINDOW_MS, MOVE_PAUSE_MS_MAX};
use mailstore::record::{AuthorProof, ListFolder, MoveCursor};
use mailstore::state::INBOX;
use mailstore::testing::{ANN, BOB, Cluster, DATE, ONE, TWO, flags, incompressible_bytes, message, uid};
use mailstore::{Account, Rejection, StoreError};
use replication::PIECE_BYTES;

use super::calendars::builders as events;
use super::deliveries::{bytes_of, one_shot_delivery, recipient_in_group, retryable_delivery};
use super::objects::builders::{SNOOZED, create_snoozed, snooze};
use super::sharing::{bob_with, grant_to_bob};

/// Ann is in group 1 and Bob in group 2. The first message of each has the same body id.
async fn two_accounts(first_message: &[u8]) -> (Cluster, Account) {
    let cluster = Cluster::new(&[ONE, TWO]);
    let [ann, bob] = [(ANN, ONE), (BOB, TWO)].map(|(id, group)| cluster.mailstore().account(id, group));
    for (account, bytes) in [(&ann, first_message), (&bob, b"Subject: for Bob only\r\n\r\n")] {
        account.ensure(None).await.unwrap();
        let body = cluster.body(&[account.group()], bytes).await;
        account.append(INBOX, new_message(body)).await.unwrap();
    }
    (cluster, ann)
}

fn new_message(body: Body) -> NewMessage {
    NewMessage {
        body,
        flags: FlagSet::default(),
        date: DATE,
        pop3: None,
    }
}

async fn step(cluster: &Cluster, group: GroupId, step: MoveStep) -> Result<bool, StoreError> {
    let store = cluster.mailstore();
    let seen = store.holding(ANN, group).await?.version();
    store.change_move(ANN, (group, seen), step).await
}

/// Copies Ann to group 2, without switching.
async fn copied(cluster: &Cluster) -> AccountCopy<'_> {
    step(cluster, ONE, MoveStep::Send(1, TWO)).await.unwrap();
    step(cluster, TWO, MoveStep::Receive(1, ONE)).await.unwrap();
    let store = cluster.mailstore();
    let mut copy = AccountCopy {
        store,
        account: ANN,
        source: (ONE, store.holding(ANN, ONE).await.unwrap().version()),
        target: (TWO, store.holding(ANN, TWO).await.unwrap().version()),
        cursor: MoveCursor::default(),
    };
    while !copy.copy_page().await.unwrap() {}
    copy
}

async fn switch(cluster: &Cluster, mut copy: AccountCopy<'_>) {
    while !copy.copy_page().await.unwrap() {}
    assert!(copy.leave().await.unwrap());
    step(cluster, TWO, MoveStep::Arrive(copy.cursor)).await.unwrap();
}

async fn clear_source(cluster: &Cluster) {
    step(cluster, ONE, MoveStep::Discard(TWO)).await.unwrap();
    for group in [ONE, TWO] {
        while step(cluster, group, MoveStep::Clean).await.unwrap() {}
    }
    cluster.check(TWO, &[ANN, BOB]);
}

fn rejection<T: std::fmt::Debug>(result: Result<T, StoreError>) -> Option<Rejection> {
    result.unwrap_err().rejection()
}

#[tokio::test(start_paused = true)]
async fn open_folder_of_a_reader_follows_its_owner_with_its_grants() {
    let (cluster, ann) = two_accounts(&message(1)).await;
    let bob = cluster.mailstore().account(BOB, TWO);
    ann.store_grants(INBOX.into(), grant_to_bob("lr")).await.unwrap();
    let reader = ann.acting_as(&bob, Arc::new(bob_with(Rights::NONE)));
    let mut view = reader.select(INBOX, SelectMode::ReadOnly).await.unwrap();
    let copy = copied(&cluster).await;
    switch(&cluster, copy).await;
    clear_source(&cluster).await;
    let body = cluster.body(&[TWO], &message(2)).await;
    ann.append(INBOX, new_message(body)).await.unwrap();
    view.sync(Freshness::Latest, Expunges::Report).await.unwrap();
    assert_eq!(view.exists(), 2);
    assert_eq!(reader.list(Freshness::Latest).await.unwrap().mailboxes.len(), 1);
    let expunged = reader.expunge(INBOX, &[uid(1)]).await;
    assert_eq!(rejection(expunged), Some(Rejection::Forbidden));
}

#[tokio::test(start_paused = true)]
async fn source_leaves_only_when_the_target_has_every_change() {
    let (cluster, ann) = two_accounts(&message(1)).await;
    let mut copy = copied(&cluster).await;
    let early = step(&cluster, ONE, MoveStep::Leave(MoveCursor::default())).await;
    assert_eq!(rejection(early), Some(Rejection::StateMismatch));
    let seen = flags(SystemFlags::SEEN, &[]);
    ann.store_flags(INBOX, &[uid(1)], StoreMode::Add, &seen).await.unwrap();
    assert!(!copy.leave().await.unwrap());
    let outdated = copy.cursor.clone();
    assert!(copy.copy_page().await.unwrap() && copy.leave().await.unwrap());
    let arrival = step(&cluster, TWO, MoveStep::Arrive(outdated)).await;
    assert_eq!(rejection(arrival), Some(Rejection::MoveChanged));
    assert_eq!(
        rejection(step(&cluster, ONE, MoveStep::Abort).await),
        Some(Rejection::MoveChanged)
    );
    step(&cluster, TWO, MoveStep::Arrive(copy.cursor.clone()))
        .await
        .unwrap();
    assert_eq!(ann.mailbox(INBOX, Freshness::Seen).await.unwrap().info.unseen, 0);
    assert_eq!(ann.group(), TWO);

    let discard = step(&cluster, TWO, MoveStep::Discard(ONE)).await;
    assert_eq!(
        rejection(discard),
        Some(Rejection::MoveChanged),
        "a live account is never deleted"
    );
    let late = cluster
        .mailstore()
        .change_move(ANN, copy.source, MoveStep::Resume)
        .await;
    assert_eq!(rejection(late), Some(Rejection::MoveChanged));
}

#[tokio::test(start_paused = true)]
async fn id_of_a_body_is_never_used_in_another_group() {
    let (cluster, ann) = two_accounts(&message(1)).await;
    let body = ann.summaries(INBOX, &[uid(1)], false).await.unwrap().0[0].hot.body;
    let bob = cluster.mailstore().account(BOB, TWO);
    assert_eq!(
        bob.summaries(INBOX, &[uid(1)], false).await.unwrap().0[0].hot.body,
        body
    );
    let copy = copied(&cluster).await;
    switch(&cluster, copy).await;
    let file_body = || {
        let message = ListMessage {
            folder: ListFolder::Archive,
            body: Some(body),
            prefix: Vec::new(),
            date: DATE,
            task: None,
        };
        let added = vec![message];
        ann.change_list(
            ListStep {
                added,
                ..ListStep::default()
            },
            None,
        )
    };
    assert!(matches!(file_body().await, Err(StoreError::Unavailable(_))));
    // Another session of the node finds the new group first.
    cluster
        .mailstore()
        .account(ANN, ONE)
        .quota(Freshness::Seen)
        .await
        .unwrap();
    assert_eq!(ann.group(), TWO);
    let bytes = ann.read_by_id(body).await.unwrap().read_head(usize::MAX).await;
    assert_eq!(bytes.unwrap(), message(1));
    assert_eq!(ann.quota(Freshness::Seen).await.unwrap().messages, 1);
    assert!(matches!(ann.read_by_id(body).await, Err(StoreError::Unavailable(_))));
    assert!(matches!(file_body().await, Err(StoreError::Unavailable(_))));
}

#[tokio::test(start_paused = true)]
async fn download_and_upload_continue_after_the_source_is_cleared() {
    let large = incompressible_bytes(8 * PIECE_BYTES);
    let (cluster, ann) = two_accounts(&large).await;
    let details = ann.details(INBOX, &[uid(1)], false).await.unwrap().0.remove(0);
    let mut reader = ann.read(&details, 0..u64::MAX);
    let head = reader.next().await.unwrap().unwrap();
    let mut append = ann.begin_append(INBOX);
    append
        .push(new_message(cluster.body(&[ONE], &message(2)).await))
        .await
        .unwrap();
    let mut writer = append.writer();
    writer.push(&large[..3 * PIECE_BYTES]).await.unwrap();

    let copy = copied(&cluster).await;
    switch(&cluster, copy).await;
    clear_source(&cluster).await;

    let rest = reader.read_head(usize::MAX).await.unwrap();
    assert!([&head[..], &rest].concat() == large);
    writer.push(&large[3 * PIECE_BYTES..]).await.unwrap();
    append
        .finish(new_message(writer.finish().await.unwrap()))
        .await
        .unwrap();
    assert_eq!(bytes_of(&ann, INBOX, uid(2)).await, message(2));
    assert!(bytes_of(&ann, INBOX, uid(3)).await == large);
    cluster.assert_uploads_expire().await;
    assert_eq!(cluster.live_blobs(ONE), 0);
}

#[tokio::test(start_paused = true)]
async fn feed_follows_the_account() {
    let (cluster, ann) = two_accounts(&message(1)).await;
    let mut feed = ann.subscribe_changes();
    let copy = copied(&cluster).await;
    switch(&cluster, copy).await;
    assert_eq!(feed.try_next(), Some(FeedNotification::Lagged));
    let (waiting, _) = tokio::join!(feed.next(), ann.quota(Freshness::Seen));
    assert_eq!(waiting, Some(FeedNotification::Lagged));
    let elsewhere = cluster.other_node().account(ANN, TWO);
    elsewhere.create(mailstore::testing::name("New")).await.unwrap();
    assert!(matches!(feed.try_next(), Some(FeedNotification::Changed(_))));
}

#[tokio::test(start_paused = true)]
async fn pause_delays_commands_but_not_queries_and_ends_by_itself() {
    let (cluster, ann) = two_accounts(&message(1)).await;
    copied(&cluster).await;
    step(&cluster, ONE, MoveStep::Pause(u64::MAX)).await.unwrap();
    let wait = async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        assert_eq!(ann.quota(Freshness::Latest).await.unwrap().quota_bytes, None);
        cluster.advance_time(ONE, Duration::from_millis(MOVE_PAUSE_MS_MAX));
    };
    tokio::join!(ann.set_quota(Some(1 << 20)), wait).0.unwrap();
}

/// Delivers to Ann by way of `group`, and returns whether the message was new.
async fn deliver(cluster: &Cluster, group: GroupId, bytes: &[u8], is_confirmed: bool) -> bool {
    let (body, delivery) = (
        cluster.body(&[group], bytes).await,
        retryable_delivery("carl@test.example"),
    );
    let recipients = [recipient_in_group(ANN, group)];
    let deliveries = cluster.mailstore().deliver(body, &delivery, &recipients).await;
    let Ok(Accepted::Stored(stored)) = deliveries.results[0] else {
        panic!("{:?}", deliveries.results);
    };
    if is_confirmed {
        deliveries.open.close();
    }
    stored.delivery == delivery.id
}

#[tokio::test(start_paused = true)]
async fn deliveries_and_their_closes_follow_the_account() {
    let (cluster, ann) = two_accounts(&message(1)).await;
    let large = incompressible_bytes(2 * PIECE_BYTES);
    assert!(deliver(&cluster, ONE, &message(2), false).await);
    assert!(deliver(&cluster, ONE, &message(3), true).await);
    let copy = copied(&cluster).await;
    switch(&cluster, copy).await;
    assert!(
        !deliver(&cluster, ONE, &message(2), true).await,
        "a retry is stored once"
    );
    assert!(
        deliver(&cluster, TWO, &message(3), true).await,
        "its client had the reply"
    );
    assert!(deliver(&cluster, ONE, &large, true).await);
    DeliveryCloser::new(cluster.mailstore().clone()).run_once().await;
    assert!(bytes_of(&ann, INBOX, uid(5)).await.ends_with(&large));
    clear_source(&cluster).await;
    assert_eq!(cluster.live_blobs(ONE), 0);
}

#[tokio::test(start_paused = true)]
async fn delivery_is_queued_while_neither_group_serves_the_account() {
    let (cluster, _) = two_accounts(&message(1)).await;
    assert!(copied(&cluster).await.leave().await.unwrap());
    let body = cluster.body(&[ONE], &incompressible_bytes(2 * PIECE_BYTES)).await;
    let (delivery, recipients) = (retryable_delivery(""), [recipient_in_group(ANN, ONE)]);
    let deliveries = cluster.mailstore().deliver(body, &delivery, &recipients).await;
    assert!(matches!(deliveries.results[..], [Ok(Accepted::Queued(_))]));
}

#[tokio::test(start_paused = true)]
async fn sweeps_change_only_the_live_copy() {
    let (cluster, _) = two_accounts(&message(1)).await;
    deliver(&cluster, ONE, &message(2), false).await;
    let open_deliveries = async |group| {
        cluster.advance_time(group, Duration::from_millis(2 * DEDUP_WINDOW_MS));
        cluster.sweep(group).await;
        cluster.replica(group, |replica| replica.count_rows(0x13))
    };
    let copy = copied(&cluster).await;
    assert_eq!(open_deliveries(TWO).await, 1);
    switch(&cluster, copy).await;
    assert_eq!((open_deliveries(ONE).await, open_deliveries(TWO).await), (1, 0));
}

#[tokio::test(start_paused = true)]
async fn snoozed_mail_wakes_once_in_the_group_that_has_the_account() {
    let (cluster, ann) = two_accounts(&message(1)).await;
    ann.states(Freshness::Latest).await.unwrap();
    let email = ann.details(INBOX, &[uid(1)], false).await.unwrap().0[0].cold.email;
    let operations = vec![create_snoozed(), snooze(email, SNOOZED, 0, None)];
    ann.change_objects(None, operations).await.unwrap();
    let copy = copied(&cluster).await;
    cluster.sweep(TWO).await;
    switch(&cluster, copy).await;
    assert_eq!(ann.snoozed().await.unwrap().len(), 1);
    for group in [ONE, TWO, TWO] {
        cluster.sweep(group).await;
    }
    let inbox = ann.mailbox(INBOX, Freshness::Latest).await.unwrap().info;
    assert_eq!((inbox.messages, inbox.uid_next), (1, 3));
    clear_source(&cluster).await;
}

#[tokio::test(start_paused = true)]
async fn handles_for_an_outdated_group_share_what_the_node_knows() {
    let (cluster, ann) = two_accounts(&message(1)).await;
    let mut feed = ann.subscribe_changes();
    let copy = copied(&cluster).await;
    cluster.groups.inner().freeze_local_replica(ONE);
    switch(&cluster, copy).await;
    let after_login = cluster.mailstore().account(ANN, TWO);
    after_login.set_quota(Some(1 << 20)).await.unwrap();
    assert_eq!(ann.group(), TWO);
    let outdated = cluster.mailstore().account(ANN, ONE);
    let quota = outdated.quota(Freshness::Seen).await.unwrap();
    assert_eq!((quota.quota_bytes, ann.group()), (Some(1 << 20), TWO));
    while feed.try_next().is_some() {}
    outdated.create(mailstore::testing::name("New")).await.unwrap();
    assert!(matches!(feed.try_next(), Some(FeedNotification::Changed(_))));
}

#[tokio::test]
async fn only_a_superseded_copy_can_be_read_beside_the_live_account() {
    let (cluster, _) = two_accounts(&message(1)).await;
    let copy = || cluster.mailstore().superseded_copy(ANN, ONE);
    let refusal = copy().list(Freshness::Latest).await.unwrap_err();
    assert_eq!(refusal.rejection(), Some(Rejection::NoSuchAccount));
    step(&cluster, ONE, MoveStep::Supersede(TWO)).await.unwrap();
    let live = cluster.mailstore().account(ANN, TWO);
    live.ensure(None).await.unwrap();

    let copy = copy();
    let details = copy.details(INBOX, &[uid(1)], false).await.unwrap().0.remove(0);
    let bytes = copy.read(&details, 0..u64::MAX).read_head(usize::MAX).await.unwrap();
    assert_eq!(bytes, message(1));
    assert!(copy.set_quota(Some(1)).await.is_err());
    let quota = live.quota(Freshness::Latest).await.unwrap();
    assert_eq!((quota.messages, quota.quota_bytes, live.group()), (0, None, TWO));
}

#[tokio::test(start_paused = true)]
async fn the_workers_of_the_target_learn_of_waiting_invitations_and_subscriptions() {
    let (cluster, ann) = two_accounts(&message(1)).await;
    let calendar = super::calendars::add_calendar(&ann, events::subscribe("feed")).await;
    super::calendars::run(&ann, [events::announced(events::event(events::DEFAULT, "a", "text"))]).await;
    let (copy, store) = (copied(&cluster).await, cluster.mailstore());
    let (mut work, mut subscriptions) = (store.scheduling_feed(TWO), store.subscription_feed(TWO));
    assert_eq!(work.next().await.unwrap(), Some(Vec::new()));
    assert_eq!(subscriptions.next().await.unwrap(), Some(Vec::new()));
    switch(&cluster, copy).await;
    let both = tokio::time::timeout(Duration::from_mins(1), async {
        (work.next().await, subscriptions.next().await)
    });
    let (accounts, calendars) = both.await.unwrap();
    assert_eq!(
        (accounts.unwrap(), calendars.unwrap()),
        (Some(vec![ANN]), Some(vec![(ANN, calendar)]))
    );
    assert_eq!(store.scheduling_feed(ONE).next().await.unwrap(), Some(Vec::new()));
}

#[tokio::test(start_paused = true)]
async fn waiting_invitations_move_with_their_cursors_and_bodies() {
    const INVITATION: &[u8] = b"Content-Type: text/calendar\r\n\r\nBEGIN:VCALENDAR\r\n";
    let (cluster, ann) = two_accounts(&message(1)).await;
    super::calendars::run(&ann, [events::announced(events::event(events::DEFAULT, "a", "text"))]).await;
    let number = ann.scheduling_work().await.unwrap().outbox[0].number;
    let (copy, store) = (copied(&cluster).await, cluster.mailstore());
    // With only one entry here, the body would get the same id in both groups.
    for cursor in 1..=3 {
        super::calendars::run(&ann, [CalendarOperation::AdvanceOutbox(number, cursor)]).await;
    }
    let (mut delivery, recipients) = (one_shot_delivery(), [recipient_in_group(ANN, ONE)]);
    delivery.author = Some(AuthorProof::Confirmed);
    let body = cluster.body(&[ONE], INVITATION).await;
    let mut results = store.deliver(body, &delivery, &recipients).await.results;
    results.remove(0).unwrap();
    let former_id = ann.scheduling_work().await.unwrap().incoming[0].body;
    switch(&cluster, copy).await;
    clear_source(&cluster).await;

    let ann = store.account(ANN, TWO);
    let incoming = ann.scheduling_work().await.unwrap().incoming;
    assert_ne!(incoming[0].body, former_id);
    let change = ann.outbox_change(number).await.unwrap().unwrap();
    assert_eq!((change.row.cursor, change.after.as_deref()), (3, Some("text")));
    let bytes = ann.read_by_id(incoming[0].body).await.unwrap().read_head(1_000).await;
    assert_eq!(bytes.unwrap(), INVITATION);
}
