//! Pages, batches and undelete, as a service sees them.

use std::collections::BTreeSet;

use mail_model::limits::CARD_BYTES_MAX;
use mail_model::{CollectionId, ItemId};
use mailstore::Account;
use mailstore::command::{CollectionOperation, CollectionOutcome};
use mailstore::front::{AddedItems, Freshness};
use mailstore::limits::{ITEM_ORIGINS_BYTES_MAX, ITEMS_PER_QUERY, OPERATIONS_PER_COMMAND};
use mailstore::query::ItemRef;
use mailstore::record::LogState;
use mailstore::testing::{ANN, Cluster, ONE};
use replication::testing::Fault;

use super::builders::{DEFAULT, create_book, delete, imported, numbered, place, put, with_uid};

/// Runs operations that have to succeed.
pub(super) async fn run(account: &Account, operations: impl IntoIterator<Item = impl Into<CollectionOperation>>) {
    let operations = operations.into_iter().map(Into::into).collect();
    for outcome in account.books().run_all(operations).await.unwrap() {
        assert!(!matches!(outcome, CollectionOutcome::Rejected(_)), "{outcome:?}");
    }
}

pub(super) async fn add_book(account: &Account, name: &str) -> CollectionId {
    run(account, [create_book(name)]).await;
    let contacts = account.books().list(Freshness::Seen).await.unwrap();
    contacts.named(name).unwrap().id
}

/// Each card as `BOOK/UID=VCARD`, sorted.
pub(super) async fn contents(account: &Account) -> Vec<String> {
    let contacts = account.books().list(Freshness::Latest).await.unwrap();
    let lines = account
        .books()
        .list_items(None, None, true)
        .await
        .unwrap()
        .into_iter()
        .map(|card| {
            let book = &contacts.get(card.row.place.collection).unwrap().settings.name;
            format!("{book}/{}={}", card.row.uid, card.data.unwrap().text)
        });
    BTreeSet::from_iter(lines).into_iter().collect()
}

/// The positions of the retained cards that nothing has superseded.
async fn recoverable(account: &Account) -> BTreeSet<u64> {
    let cards = account.books().deleted_items(|_| ()).await.unwrap().into_iter();
    cards
        .filter(|card| !card.is_superseded)
        .map(|card| card.row.position)
        .collect()
}

#[tokio::test]
async fn the_largest_cards_take_an_entry_and_a_page_each() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let (vcard, file) = ("v".repeat(CARD_BYTES_MAX), "f".repeat(ITEM_ORIGINS_BYTES_MAX - 100));
    run(&ann, ["a", "b"].map(|name| imported(&file, put(DEFAULT, name, &vcard)))).await;
    let largest_payload = cluster.replica(ONE, |replica| replica.log.iter().map(|entry| entry.payload.len()).max());
    assert!(largest_payload <= Some(replication::limits::PAYLOAD_BYTES_MAX));
    for (after, expected) in [(None, vec!["a"]), (Some("a"), vec!["b"]), (Some("b"), vec![])] {
        let page = ann
            .books()
            .list_items(Some(DEFAULT), after.map(|name| place(DEFAULT, name)), true)
            .await
            .unwrap();
        assert_eq!(Vec::from_iter(page.iter().map(|card| card.row.uid.as_str())), expected);
    }
    let both = ["a", "b"].map(|name| ItemRef::Place(place(DEFAULT, name)));
    assert_eq!(ann.books().get_items(&both, true).await.unwrap().len(), 1);
    assert_eq!(ann.books().get_items(&both, false).await.unwrap().len(), 2);

    run(&ann, [delete(DEFAULT, "a"), delete(DEFAULT, "b")]).await;
    assert_eq!(ann.books().undelete(recoverable(&ann).await).await.unwrap().added, 2);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn many_cards_take_several_entries_and_queries() {
    let (_, ann) = Cluster::with_account(ANN).await;
    let (work, count) = (add_book(&ann, "work").await, OPERATIONS_PER_COMMAND + 1);
    run(&ann, numbered(work, 0..count)).await;
    let rows = ann.books().item_rows().await.unwrap();
    let mut cards = vec![
        ItemRef::Id(ItemId([7; 16])),
        ItemRef::Place(place(work, &"x".repeat(2 << 20))),
    ];
    cards.extend(rows.iter().map(|row| ItemRef::Id(row.id)));
    let page = ann.books().get_items(&cards, false).await.unwrap();
    assert_eq!((rows.len(), page.len()), (count, ITEMS_PER_QUERY));
    assert_eq!([0, 1, 2].map(|index| page[index].is_some()), [false, false, true]);
    let deleted = ann.books().run(CollectionOperation::DeleteCollection(work, true)).await;
    assert_eq!(deleted.unwrap(), CollectionOutcome::Done);
}

#[tokio::test]
async fn a_current_state_has_no_changes_unless_it_is_of_another_history() {
    let (_, ann) = Cluster::with_account(ANN).await;
    let first = LogState::default();
    assert_eq!(ann.books().changes(first, first).await.unwrap(), []);
    run(&ann, numbered(DEFAULT, 0..2)).await;
    let last = ann.books().list(Freshness::Seen).await.unwrap().head.last;
    assert_eq!(ann.books().changes(first, last).await.unwrap().len(), 2);
    assert_eq!(ann.books().changes(last, last).await.unwrap(), []);
    let (epoch, position) = (last.epoch - 1, last.position + 1);
    for unknown in [LogState { epoch, ..last }, LogState { position, ..last }] {
        ann.books().changes(unknown, last).await.unwrap_err();
    }
}

#[tokio::test]
async fn undelete_returns_books_and_origins_despite_the_quota_and_a_taken_name() {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let work = add_book(&ann, "work").await;
    run(&ann, [imported("old.csv", put(work, "a", "1")), put(DEFAULT, "b", "2")]).await;
    run(
        &ann,
        [CollectionOperation::DeleteCollection(work, true), delete(DEFAULT, "b")],
    )
    .await;
    run(&ann, [with_uid("c", put(DEFAULT, "b", "3"))]).await;
    ann.set_quota(Some(1)).await.unwrap();
    let positions = recoverable(&ann).await;
    for added in [2, 0] {
        let expected = AddedItems { added, refused: 0 };
        assert_eq!(ann.books().undelete(positions.clone()).await.unwrap(), expected);
        assert_eq!(contents(&ann).await, ["contacts/b=2", "contacts/c=3", "work/a=1"]);
    }
    let cards = ann.books().list_items(None, None, true).await.unwrap();
    assert_eq!(cards[2].data.as_ref().unwrap().origins[0].file, "old.csv");
    assert_eq!(ann.books().deleted_items(|_| ()).await.unwrap(), []);
    cluster.check(ONE, &[ANN]);
}

#[tokio::test]
async fn a_moved_or_twice_deleted_card_is_superseded_and_can_be_purged() {
    let (_, ann) = Cluster::with_account(ANN).await;
    let work = add_book(&ann, "work").await;
    for (name, vcard) in [("a", "moved"), ("b", "older"), ("b", "newer")] {
        run(&ann, [put(DEFAULT, name, vcard).into(), delete(DEFAULT, name)]).await;
    }
    run(&ann, [put(work, "a", "moved")]).await;
    let cards = ann.books().deleted_items(|data| data.text.clone()).await.unwrap();
    let found = Vec::from_iter(cards.iter().map(|card| (card.summary.as_str(), card.is_superseded)));
    assert_eq!(found, [("moved", true), ("older", true), ("newer", false)]);
    let positions = BTreeSet::from([0, cards[1].row.position, u64::MAX]);
    assert_eq!(ann.books().purge(positions.clone()).await.unwrap(), 1);
    assert_eq!(ann.books().undelete(positions).await.unwrap(), AddedItems::default());
}

#[tokio::test(start_paused = true)]
async fn an_interrupted_undelete_can_be_repeated() {
    // The entries create the book, store at the old names, store at a new name, and purge.
    for (fault, entries_before) in [Fault::NotDone, Fault::LostAnswer]
        .into_iter()
        .flat_map(|fault| (0..4).map(move |n| (fault, n)))
    {
        let (cluster, ann) = Cluster::with_account(ANN).await;
        let work = add_book(&ann, "work").await;
        run(&ann, [put(work, "a", "1"), put(DEFAULT, "b", "2")]).await;
        run(
            &ann,
            [CollectionOperation::DeleteCollection(work, true), delete(DEFAULT, "b")],
        )
        .await;
        run(&ann, [with_uid("c", put(DEFAULT, "b", "3"))]).await;
        let positions = recoverable(&ann).await;
        cluster
            .groups
            .queue_faults(ONE, vec![None; entries_before].into_iter().chain([Some(fault)]));
        ann.books().undelete(positions.clone()).await.unwrap_err();
        assert_eq!(ann.books().undelete(positions).await.unwrap().refused, 0);
        assert_eq!(contents(&ann).await, ["contacts/b=2", "contacts/c=3", "work/a=1"]);
        assert_eq!(recoverable(&ann).await, BTreeSet::new());
        cluster.check(ONE, &[ANN]);
    }
}
