//! Holds (DESIGN D49): what they keep, that the owner notices nothing, and how they end. `random` has the property test.

mod random;

use std::time::Duration;

use mail_model::{CollectionKind, FlagSet, HoldTerms, InternalDate, Level, LogIndex, MailboxId, SystemFlags};
use mailstore::command::{
    AnyCommand, ChangeCollections, ChangeMove, HoldUpdate, MoveStep, MovedRow, PurgeDeleted, Sweep,
};
use mailstore::front::{DeletedFilter, Freshness, NewMessage, RemovedMessage, RestoredHeld};
use mailstore::limits::{DETAILS_PER_QUERY, SENT_ENVELOPE_BYTES_MAX, SWEEP_ROWS};
use mailstore::query::{CheckAccount, GetDue, RemovedCursor};
use mailstore::record::{Amount, HeldTotal, MessageOrigin, MoveCursor, SentEnvelope};
use mailstore::state::INBOX;
use mailstore::tables::{AccountTable, DUE};
use mailstore::testing::{
    ANN, ARCHIVE, BOB, Cluster, DATE, MailReplica, ONE, TRASH, TWO, flags, incompressible_bytes, keyword, message,
    name, uid,
};
use mailstore::{Account, Rejection, codec, key};
use replication::PIECE_BYTES;

use super::calendars::builders as events;
use super::contacts::builders as cards;
use super::contacts::builders::DEFAULT;
use super::full_accounts::expunge;
use super::restore::FreeSpace;

const DAY: Duration = Duration::from_hours(24);

/// What a group does when the time for undelete has passed.
const PURGE_ALL: PurgeDeleted = PurgeDeleted {
    retention_ms: 0,
    target_bytes: None,
};

/// Ann has this hold, and no undelete.
async fn held_account(terms: HoldTerms) -> (Cluster, Account) {
    let (cluster, ann) = Cluster::without_undelete(ANN).await;
    assert_eq!(ann.set_hold(1, terms).await.unwrap().terms, terms);
    (cluster, ann)
}

async fn append(cluster: &Cluster, account: &Account, mailbox: MailboxId, bytes: &[u8], date: InternalDate) {
    let new_message = NewMessage {
        body: cluster.body(&[account.group()], bytes).await,
        flags: flags(SystemFlags::NONE, &["red"]),
        date,
        pop3: None,
    };
    account.append(mailbox, new_message).await.unwrap();
}

fn envelope() -> SentEnvelope {
    SentEnvelope {
        sender: "ann@test.example".to_owned(),
        recipients: vec!["cy@a.org".to_owned(), "hidden@b.org".to_owned()],
    }
}

async fn removed(account: &Account) -> Vec<RemovedMessage> {
    let (mut messages, mut next) = (Vec::new(), Some(RemovedCursor::default()));
    while let Some(from) = next {
        let (page, rest) = account.removed_messages(&from).await.unwrap();
        messages.extend(page);
        next = rest;
    }
    messages
}

/// The bytes of the removed messages, sorted.
async fn removed_bytes(account: &Account) -> Vec<Vec<u8>> {
    let mut all = Vec::new();
    for message in removed(account).await {
        let reader = account.read(&message.details, 0..u64::MAX);
        all.push(reader.read_head(usize::MAX).await.unwrap());
    }
    all.sort();
    all
}

/// The texts of the removed items, each with whether it was replaced, sorted.
async fn removed_texts(account: &Account, kind: CollectionKind) -> Vec<(String, bool)> {
    let (items, next) = account.removed_items(kind, &RemovedCursor::default()).await.unwrap();
    assert_eq!(next, None);
    let mut texts = Vec::from_iter(items.into_iter().map(|item| (item.text, item.is_replaced)));
    texts.sort();
    texts
}

async fn held_messages(account: &Account) -> u64 {
    let status = account.hold_status(Freshness::Latest).await.unwrap();
    status.messages.messages
}

async fn pass(cluster: &Cluster, time: Duration) {
    cluster.advance_time(ONE, time);
    cluster.sweep(ONE).await;
    cluster.check(ONE, &[ANN]);
}

async fn purge(cluster: &Cluster, goal: PurgeDeleted) -> u64 {
    let (outcome, result) = cluster.mailstore().purge_deleted(ONE, goal).await;
    result.unwrap();
    outcome.freed_bytes
}

async fn erase(cluster: &Cluster) -> Result<(), Option<Rejection>> {
    let store = cluster.mailstore();
    while !store.erase_batch(ANN, ONE).await.map_err(|error| error.rejection())? {}
    Ok(())
}

#[tokio::test]
async fn mail_that_is_deleted_without_undelete_is_held_until_the_release() {
    let (cluster, ann) = held_account(HoldTerms::INDEFINITE).await;
    append(&cluster, &ann, INBOX, &message(1), DATE).await;
    append(&cluster, &ann, ARCHIVE, &message(2), DATE).await;
    expunge(&ann, INBOX, &[uid(1)]).await;
    ann.delete(name("Archive")).await.unwrap();
    pass(&cluster, 10_000 * DAY).await;
    assert_eq!(removed_bytes(&ann).await, [message(1), message(2)]);
    let mut folders = Vec::new();
    for held in removed(&ann).await {
        assert_eq!(held.keywords, [keyword("red")]);
        let MessageOrigin::Deleted { folder, .. } = held.origin else {
            panic!("{held:?}")
        };
        folders.push(folder);
    }
    folders.sort();
    assert_eq!(folders, ["Archive", "INBOX"]);
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().used_bytes, 0);
    let selection = ann.select_deleted(&DeletedFilter::default()).await.unwrap();
    assert!(selection.folders.is_empty());
    assert_eq!(erase(&cluster).await, Err(Some(Rejection::OnHold)));

    ann.set_hold(2, HoldTerms::NONE).await.unwrap();
    pass(&cluster, Duration::ZERO).await;
    assert_eq!((held_messages(&ann).await, cluster.live_blobs(ONE)), (0, 0));
    assert_eq!(erase(&cluster).await, Ok(()));
}

#[tokio::test]
async fn a_full_shelf_frees_nothing_that_is_held_and_does_not_read_it_again() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let bob = cluster.mailstore().account(BOB, ONE);
    bob.ensure(None).await.unwrap();
    for account in [&ann, &bob] {
        append(&cluster, account, INBOX, &message(1), DATE).await;
        expunge(account, INBOX, &[uid(1)]).await;
    }
    // The hold also covers what undelete had before.
    ann.set_hold(1, HoldTerms::INDEFINITE).await.unwrap();
    let for_space = PurgeDeleted {
        retention_ms: 0,
        target_bytes: Some(1 << 30),
    };
    assert_eq!(purge(&cluster, for_space).await, message(1).len() as u64);
    assert_eq!(removed_bytes(&ann).await, [message(1)]);
    assert!(removed(&bob).await.is_empty());
    assert_eq!(cluster.mailstore().oldest_deleted_ms(ONE).await.unwrap(), None);
    cluster.advance_time(ONE, 100 * DAY);
    cluster.sweep(ONE).await;
    let due = cluster.replica(ONE, |replica| {
        replica.run_query(GetDue {
            due_by_ms: u64::MAX - 1,
        })
    });
    assert_eq!(due, Ok(false));
    let sizes = cluster.mailstore().account_sizes(ONE).await.unwrap();
    assert_eq!(sizes, [(ANN, message(1).len() as u64), (BOB, 0)]);
    cluster.check(ONE, &[ANN, BOB]);
}

#[tokio::test]
async fn retention_counts_from_the_arrival_whatever_the_date_and_the_later_moves_are() {
    let (cluster, ann) = held_account(HoldTerms::for_days(10)).await;
    append(&cluster, &ann, INBOX, &message(1), InternalDate::default()).await;
    append(&cluster, &ann, INBOX, &message(2), DATE).await;
    pass(&cluster, 4 * DAY).await;
    ann.move_messages(INBOX, &[uid(1)], TRASH).await.unwrap();
    append(&cluster, &ann, TRASH, &message(3), DATE).await;
    expunge(&ann, TRASH, &[uid(1), uid(2)]).await;
    pass(&cluster, 6 * DAY - Duration::from_millis(1)).await;
    assert_eq!(removed_bytes(&ann).await, [message(1), message(3)]);
    pass(&cluster, Duration::from_millis(1)).await;
    expunge(&ann, INBOX, &[uid(2)]).await;
    assert_eq!(removed_bytes(&ann).await, [message(3)]);
    assert_eq!(erase(&cluster).await, Err(Some(Rejection::OnHold)));

    // Longer terms apply to what is held already.
    ann.set_hold(2, HoldTerms::for_days(20)).await.unwrap();
    pass(&cluster, 13 * DAY).await;
    assert_eq!(held_messages(&ann).await, 1);
    cluster.advance_time(ONE, DAY);
    assert_eq!(erase(&cluster).await, Ok(()));
    assert_eq!(cluster.live_blobs(ONE), 0);
}

#[tokio::test]
async fn an_update_with_an_older_version_changes_nothing() {
    let (cluster, ann) = held_account(HoldTerms::for_days(1)).await;
    let hold = ann.set_hold(9, HoldTerms::INDEFINITE).await.unwrap();
    let release = |account| HoldUpdate {
        account,
        version: 8,
        terms: HoldTerms::NONE,
    };
    let store = cluster.mailstore();
    let holds = store.set_holds(ONE, &[release(BOB), release(ANN)]).await.unwrap();
    assert_eq!(holds, [None, Some(hold)]);
    let listed = store.list_holds(ONE).await.unwrap();
    assert_eq!((listed.len(), listed[&ANN].hold), (1, hold));
}

#[tokio::test]
async fn a_large_discarded_folder_is_listed_while_it_is_swept_and_released_in_steps() {
    let (cluster, ann) = held_account(HoldTerms::INDEFINITE).await;
    cluster.fill(&ann, ARCHIVE, SWEEP_ROWS - 1, 10);
    let count = DETAILS_PER_QUERY as u64 + 2;
    for number in 0..count {
        append(&cluster, &ann, ARCHIVE, &message(number), DATE).await;
    }
    ann.delete(name("Archive")).await.unwrap();
    // Equal copies are held once.
    assert_eq!(held_messages(&ann).await, 2);
    let before_sweeps = removed_bytes(&ann).await;
    assert_eq!(before_sweeps.len() as u64, count + 1);
    pass(&cluster, Duration::ZERO).await;
    assert_eq!(held_messages(&ann).await, count + 1);
    assert_eq!(removed_bytes(&ann).await, before_sweeps);

    for number in count..2 * count {
        assert!(ann.keep_sent_bytes(&message(number), envelope()).await.unwrap());
    }
    ann.set_hold(2, HoldTerms::NONE).await.unwrap();
    // Each message has a row and a piece.
    assert!(
        cluster
            .replica(ONE, |replica| replica.apply(Sweep, None))
            .unwrap()
            .has_more
    );
    assert_eq!(held_messages(&ann).await, 2 * count + 1 - SWEEP_ROWS as u64 / 2);
    pass(&cluster, Duration::ZERO).await;
    assert_eq!(cluster.live_blobs(ONE), 0);
}

#[tokio::test]
async fn a_sent_copy_has_its_envelope_and_leaves_the_body_usable() {
    let cluster = Cluster::new(&[ONE, TWO]);
    let ann = cluster.mailstore().account(ANN, ONE);
    ann.ensure(Some(1)).await.unwrap();
    let bytes = incompressible_bytes(2 * PIECE_BYTES + 1);
    let body = cluster.body(&[TWO], &bytes).await;
    assert!(!ann.keep_sent(&body, b"", envelope()).await.unwrap());
    assert_eq!(cluster.live_blobs(ONE), 0);

    ann.set_hold(1, HoldTerms::for_days(1)).await.unwrap();
    assert!(ann.keep_sent(&body, b"Received: x\r\n", envelope()).await.unwrap());
    assert_eq!(removed_bytes(&ann).await, [[&b"Received: x\r\n"[..], &bytes].concat()]);
    assert_eq!(removed(&ann).await[0].origin, MessageOrigin::Sent(envelope()));
    assert_eq!(ann.quota(Freshness::Latest).await.unwrap().used_bytes, 0);
    ann.set_quota(None).await.unwrap();
    let new_message = NewMessage {
        body,
        flags: FlagSet::default(),
        date: DATE,
        pop3: None,
    };
    ann.append(INBOX, new_message).await.unwrap();
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn a_long_envelope_is_kept_in_parts() {
    let (_cluster, ann) = held_account(HoldTerms::INDEFINITE).await;
    let numbers = 0..SENT_ENVELOPE_BYTES_MAX / 100;
    let recipients = Vec::from_iter(numbers.map(|number| format!("{number:0200}@a.org")));
    let long = SentEnvelope {
        recipients: recipients.clone(),
        ..envelope()
    };
    assert!(ann.keep_sent_bytes(&message(1), long).await.unwrap());
    let (copies, mut kept) = (removed(&ann).await, Vec::new());
    assert_eq!(copies.len(), 3);
    for copy in copies {
        if let MessageOrigin::Sent(part) = copy.origin {
            kept.extend(part.recipients);
        }
    }
    kept.sort();
    assert_eq!(kept, recipients);
}

#[tokio::test]
async fn every_version_of_a_card_or_an_event_is_held() {
    let (cluster, ann) = held_account(HoldTerms::INDEFINITE).await;
    let run = |command: ChangeCollections| cluster.replica(ONE, |replica| replica.apply(command, None)).unwrap();
    for text in ["one", "two", "two"] {
        run(cards::change([cards::put(DEFAULT, "a", text)]));
    }
    run(cards::change([cards::delete(DEFAULT, "a")]));
    run(events::change([events::event(DEFAULT, "a", "lunch")]));
    let mut without_undelete = events::change([cards::delete(DEFAULT, "a")]);
    without_undelete.retains_deleted = false;
    run(without_undelete);
    let versions = [("one".to_owned(), true), ("two".to_owned(), false)];
    assert_eq!(removed_texts(&ann, CollectionKind::Books).await, versions);
    purge(&cluster, PURGE_ALL).await;
    assert_eq!(removed_texts(&ann, CollectionKind::Books).await, versions);
    let event = [("lunch".to_owned(), false)];
    assert_eq!(removed_texts(&ann, CollectionKind::Calendars).await, event);
    let status = ann.hold_status(Freshness::Latest).await.unwrap();
    assert_eq!(status.items, Amount { messages: 3, bytes: 11 });
    cluster.check(ONE, &[ANN]);

    // The erasure removes what no sweep has removed yet, and the due row.
    ann.set_hold(2, HoldTerms::NONE).await.unwrap();
    assert_eq!(erase(&cluster).await, Ok(()));
    cluster.assert_erased(ONE, &[ANN]);
}

#[tokio::test]
async fn a_restore_brings_back_held_data_with_its_times_and_only_once() {
    let (old_cluster, past) = held_account(HoldTerms::INDEFINITE).await;
    append(&old_cluster, &past, INBOX, &message(1), DATE).await;
    expunge(&past, INBOX, &[uid(1)]).await;
    for text in ["one", "two"] {
        past.books().run(cards::put(DEFAULT, "a", text).into()).await.unwrap();
    }
    old_cluster.advance_time(ONE, DAY);
    past.keep_sent_bytes(&message(2), envelope()).await.unwrap();

    let (cluster, ann) = Cluster::with_account(ANN).await;
    cluster.advance_time(ONE, 2 * DAY);
    let restore = async || ann.restore_held(&past, &mut FreeSpace(u64::MAX)).await.unwrap();
    assert_eq!(restore().await, RestoredHeld::default());
    assert_eq!(ann.count_missing_held(&past).await.unwrap(), 3);
    ann.set_hold(1, HoldTerms::for_days(3)).await.unwrap();
    assert_eq!(restore().await.restored, 3);
    assert_eq!(ann.count_missing_held(&past).await.unwrap(), 0);
    assert_eq!(restore().await, RestoredHeld::default());
    assert_eq!(removed_bytes(&ann).await, [message(1), message(2)]);
    assert_eq!(
        removed_texts(&ann, CollectionKind::Books).await,
        [("one".to_owned(), true)]
    );
    pass(&cluster, DAY).await;
    assert_eq!(removed_bytes(&ann).await, [message(2)]);
    assert!(removed_texts(&ann, CollectionKind::Books).await.is_empty());
    // The present hold is shorter than that of the backup.
    assert_eq!(ann.count_missing_held(&past).await.unwrap(), 2);
}

#[tokio::test]
async fn a_superseded_copy_is_discarded_only_after_its_release() {
    let (cluster, _ann) = held_account(HoldTerms::INDEFINITE).await;
    let store = cluster.mailstore();
    let step = async |step: MoveStep| {
        let seen = store.holding(ANN, ONE).await.unwrap().version();
        let changed = store.change_move(ANN, (ONE, seen), step).await;
        changed.map(drop).map_err(|error| error.rejection())
    };
    assert_eq!(step(MoveStep::Supersede(TWO)).await, Ok(()));
    assert_eq!(step(MoveStep::Discard(TWO)).await, Err(Some(Rejection::OnHold)));
    let release = HoldUpdate {
        account: ANN,
        version: 2,
        terms: HoldTerms::NONE,
    };
    assert_eq!(store.set_holds(ONE, &[release]).await.unwrap(), [None]);
    assert!(store.list_holds(ONE).await.unwrap().is_empty());
    assert_eq!(step(MoveStep::Discard(TWO)).await, Ok(()));
}

#[tokio::test]
async fn the_target_of_a_move_needs_the_level_of_holds() {
    let (cluster, ann) = held_account(HoldTerms::for_days(1)).await;
    ann.keep_sent_bytes(&message(1), envelope()).await.unwrap();
    let mut tables = Vec::new();
    for (row_key, value) in cluster.replica(ONE, |replica| replica.rows()) {
        let table = row_key[0];
        let row = MovedRow {
            key: row_key,
            value: Some(value),
        };
        let command = AnyCommand::from(ChangeMove {
            account: ANN,
            seen: LogIndex(0),
            step: MoveStep::AddRows(MoveCursor::default(), vec![row], MoveCursor::default()),
        });
        tables.extend((command.level() == Level::HOLDS).then_some(table));
    }
    let [account, held, total] =
        [AccountTable::Account, AccountTable::Held, AccountTable::HeldTotal].map(AccountTable::prefix);
    assert_eq!(tables, [account, DUE, held, total]);
}

#[tokio::test]
async fn the_check_finds_a_wrong_total() {
    let (cluster, ann) = held_account(HoldTerms::INDEFINITE).await;
    ann.keep_sent_bytes(&message(1), envelope()).await.unwrap();
    let report = cluster.replica(ONE, |replica| {
        let total = codec::encode(&HeldTotal::default());
        replica.damage(key::held::total(ANN), Some(total));
        replica.run_query(CheckAccount { account: ANN }).unwrap()
    });
    assert!(matches!(&report.findings[..], [finding] if finding.contains("as held")));
}

#[tokio::test]
async fn lost_hold_keeps_what_was_deleted_or_replaced_without_it() {
    let (cluster, ann) = Cluster::without_undelete(ANN).await;
    for number in 1..=2 {
        append(&cluster, &ann, INBOX, &message(number), DATE).await;
    }
    for (card, text) in [("a", "replaced"), ("b", "unchanged")] {
        ann.books().run(cards::put(DEFAULT, card, text).into()).await.unwrap();
    }
    let former = cluster.fork(ONE);
    let past = former.mailstore().account(ANN, ONE);
    past.set_hold(1, HoldTerms::INDEFINITE).await.unwrap();
    expunge(&ann, INBOX, &[uid(1)]).await;
    ann.books().run(cards::put(DEFAULT, "a", "new").into()).await.unwrap();
    ann.set_hold(1, HoldTerms::INDEFINITE).await.unwrap();

    for expected in [2, 0] {
        let held = ann.hold_vanished(&past, &mut FreeSpace(u64::MAX)).await.unwrap();
        assert_eq!(held.restored, expected);
    }
    assert_eq!(removed_bytes(&ann).await, [message(1)]);
    assert_eq!(
        removed_texts(&ann, CollectionKind::Books).await,
        [("replaced".to_owned(), true)]
    );
    cluster.check(ONE, &[ANN]);
}
