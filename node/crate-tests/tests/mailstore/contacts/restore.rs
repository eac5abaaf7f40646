//! A restore adds the books and cards that an account lacks, and nothing else.

use mail_model::CollectionKind::Books;
use mail_model::Level;
use mailstore::command::CollectionOperation::DeleteCollection;
use mailstore::front::{AddedItems, Freshness, RestoreFilter, RestoreSelection};
use mailstore::limits::{ITEMS_PER_ACCOUNT, RESTORED_ROW_BYTES};
use mailstore::state::account_row;
use mailstore::testing::{ANN, Cluster, ONE};
use mailstore::{Account, StoreError, codec, key};
use replication::testing::Fault;

use super::builders::{DEFAULT, delete, move_card, place, put};
use super::front::{add_book, contents, run};
use crate::restore::{FreeSpace, IN_PLACE, folder_filter};

const PAST: [&str; 4] = ["contacts/a=1", "contacts/b=2", "work/b=3", "work/c=4"];

/// An account with the cards of [`PAST`] and an empty book.
async fn with_cards() -> (Cluster, Account) {
    let (cluster, ann) = Cluster::with_account(ANN).await;
    let work = add_book(&ann, "work").await;
    add_book(&ann, "empty").await;
    run(
        &ann,
        [
            put(DEFAULT, "a", "1"),
            put(DEFAULT, "b", "2"),
            put(work, "b", "3"),
            put(work, "c", "4"),
        ],
    )
    .await;
    (cluster, ann)
}

async fn select(ann: &Account, past: &Account) -> RestoreSelection {
    ann.select_to_restore(past, &RestoreFilter::default(), &IN_PLACE)
        .await
        .unwrap()
}

async fn restore(ann: &Account, past: &Account) -> AddedItems {
    let selection = select(ann, past).await;
    ann.books()
        .restore(past, &selection, "Restored", &mut FreeSpace(u64::MAX))
        .await
        .unwrap()
}

#[tokio::test]
async fn changed_and_moved_cards_stay_and_their_former_versions_return_beside_them() {
    let (cluster, ann) = with_cards().await;
    let past = cluster.fork(ONE).mailstore().account(ANN, ONE);
    let work = ann
        .books()
        .list(Freshness::Seen)
        .await
        .unwrap()
        .named("work")
        .unwrap()
        .id;
    run(
        &ann,
        [
            move_card(place(work, "c"), place(DEFAULT, "d"), "moved"),
            put(DEFAULT, "b", "new"),
        ],
    )
    .await;
    run(&ann, [delete(DEFAULT, "a"), DeleteCollection(work, true)]).await;

    let of_inbox = ann.select_to_restore(&past, &folder_filter("INBOX"), &IN_PLACE).await;
    assert!(of_inbox.unwrap().items(Books).is_empty());
    assert_eq!(select(&ann, &past).await.items(Books).overwritten(), 2);
    assert_eq!(restore(&ann, &past).await, AddedItems { added: 4, refused: 0 });
    let mut cards = contents(&ann).await;
    for book in ann.books().list(Freshness::Seen).await.unwrap().collections {
        if book.settings.name.starts_with("restored-") {
            cards = Vec::from_iter(
                cards
                    .iter()
                    .map(|card| card.replace(&book.settings.name, &book.settings.title)),
            );
        }
    }
    cards.sort();
    let restored = ["Restored (Contacts)/b=2", "Restored (Title)/c=4"];
    let present = ["contacts/a=1", "contacts/b=new", "contacts/c=moved", "work/b=3"];
    assert_eq!(cards, [&restored[..], &present].concat());
    assert!(select(&ann, &past).await.items(Books).is_empty());
    cluster.check(ONE, &[ANN]);
}

#[tokio::test(start_paused = true)]
async fn a_lost_answer_adds_nothing_twice() {
    let (_, past) = with_cards().await;
    // The entries create two books, and store the cards.
    for entries_before in 0..3 {
        let (cluster, ann) = Cluster::with_account(ANN).await;
        let faults = vec![None; entries_before].into_iter().chain([Some(Fault::LostAnswer)]);
        cluster.groups.queue_faults(ONE, faults);
        assert_eq!(restore(&ann, &past).await.refused, 0);
        assert_eq!(contents(&ann).await, PAST);
        assert_eq!(ann.books().list(Freshness::Seen).await.unwrap().collections.len(), 3);
        cluster.check(ONE, &[ANN]);
    }
}

#[tokio::test]
async fn cards_need_space_on_the_shelves() {
    let ((_, past), (_, ann)) = (with_cards().await, Cluster::with_account(ANN).await);
    let selection = select(&ann, &past).await;
    let bytes = ann.bytes_to_restore(&past, &selection).await.unwrap();
    assert_eq!((selection.items(Books).bytes(), bytes), (4, 4 + 4 * RESTORED_ROW_BYTES));
    let refused = ann
        .books()
        .restore(&past, &selection, "Restored", &mut FreeSpace(bytes - 1))
        .await;
    assert!(matches!(refused, Err(StoreError::NoSpace(_))), "{refused:?}");
    let restored = ann
        .books()
        .restore(&past, &selection, "Restored", &mut FreeSpace(bytes))
        .await;
    assert_eq!(restored.unwrap().added, 4);
}

#[tokio::test]
async fn a_second_restore_adds_the_cards_that_had_no_room() {
    let (_, past) = with_cards().await;
    for room in 1..4 {
        let (cluster, ann) = Cluster::with_account(ANN).await;
        let forge_count = |cards| {
            cluster.replica(ONE, |replica| {
                let mut row = account_row(&replica.view(), ANN).unwrap();
                row.contacts.get_or_insert_default().items = cards;
                replica.damage(key::account(ANN), Some(codec::encode(&row)));
            });
        };
        forge_count(ITEMS_PER_ACCOUNT - room);
        let (added, refused) = (room, 4 - room);
        assert_eq!(restore(&ann, &past).await, AddedItems { added, refused });
        forge_count(room);
        assert_eq!(restore(&ann, &past).await.added, refused);
        assert_eq!(contents(&ann).await, PAST);
    }
}

#[tokio::test]
async fn a_backup_of_an_older_level_has_no_cards() {
    let ((old_cluster, past), (_, ann)) = (Cluster::with_account(ANN).await, with_cards().await);
    old_cluster.set_level(ONE, Level::JMAP);
    assert!(select(&ann, &past).await.items(Books).is_empty());
}
