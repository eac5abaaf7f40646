//! Random operations, many of them rejected. A client that follows the log has what a fresh list gives.

use std::collections::BTreeMap;

use mail_model::CollectionId;
use mailstore::Rejection;
use mailstore::command::{
    ChangeCollections, CollectionOperation, CollectionOutcome, ItemCondition, PurgeDeleted, PutItem,
    ResumeAfterRecovery,
};
use mailstore::query::{Item, ItemRef};
use mailstore::record::{CollectionChange, CollectionSettings, ItemPlace, LogState};
use mailstore::testing::{ONE, Replica};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::Group;
use super::builders::{UNKNOWN, change, create_book, delete, place, put, set_title, with_uid};

/// What a client has synchronised.
#[derive(Debug, PartialEq)]
struct Client {
    state: LogState,
    books: BTreeMap<CollectionId, CollectionSettings>,
    cards: BTreeMap<ItemPlace, Item>,
}

impl Client {
    fn list(group: &Group) -> Self {
        let (contacts, cards) = (group.list(), group.items().into_iter());
        Self {
            state: contacts.head.last,
            books: contacts
                .collections
                .into_iter()
                .map(|book| (book.id, book.settings))
                .collect(),
            cards: cards.map(|card| (card.row.place.clone(), card)).collect(),
        }
    }

    /// Fetches only what the log names.
    fn follow(&mut self, group: &Group) -> Result<(), Rejection> {
        let contacts = group.list();
        if self.state == contacts.head.last {
            return Ok(());
        }
        for change in group.changes_since(self.state)? {
            match change {
                CollectionChange::Hidden => panic!("the owner sees every change"),
                CollectionChange::Collection(id, _) => {
                    self.books.remove(&id);
                    self.books
                        .extend(contacts.get(id).map(|book| (id, book.settings.clone())));
                }
                CollectionChange::Item(_, before, after) => {
                    for place in before.into_iter().chain(after) {
                        self.cards.remove(&place);
                        self.cards
                            .extend(group.item(ItemRef::Place(place.clone())).map(|card| (place, card)));
                    }
                }
            }
        }
        self.state = contacts.head.last;
        Ok(())
    }
}

fn pick<T: Clone>(rng: &mut StdRng, choices: &[T]) -> T {
    choices[rng.random_range(0..choices.len())].clone()
}

fn random_operation(rng: &mut StdRng, group: &Group) -> CollectionOperation {
    let contacts = group.list();
    let books = Vec::from_iter(contacts.collections.iter().map(|book| book.id).chain([UNKNOWN]));
    let [book, other_book] = [(); 2].map(|()| pick(rng, &books));
    let [name, other_name, text] = [(); 3].map(|()| pick(rng, &["a", "b", "c"]));
    let unchanged = ItemCondition::unchanged(PutItem::tag_of(other_name));
    match rng.random_range(0..16) {
        0 => create_book(name),
        1 => set_title(book, text),
        2 => CollectionOperation::DeleteCollection(book, false),
        3 => CollectionOperation::PurgeItem(rng.random_range(0..=contacts.head.last.position)),
        4 | 5 => delete(book, name),
        6..=8 => CollectionOperation::from(PutItem {
            moved_from: Some(place(other_book, other_name)),
            ..with_uid(other_name, put(book, name, text))
        }),
        9 | 10 => CollectionOperation::from(PutItem {
            condition: pick(rng, &[ItemCondition::absent(), unchanged]),
            needs_unique_uid: rng.random(),
            ..with_uid(other_name, put(book, name, text))
        }),
        _ => put(book, name, text).into(),
    }
}

/// Returns the number of operations that took effect.
fn random_step(rng: &mut StdRng, group: &mut Group) -> usize {
    group.replica.now_ms += 1;
    let operations = match rng.random_range(0..20) {
        0 => {
            let (retention_ms, target_bytes) = (10, None);
            group.run(PurgeDeleted {
                retention_ms,
                target_bytes,
            });
            return 0;
        }
        1 => vec![CollectionOperation::DeleteCollection(
            pick(rng, &group.list().collections).id,
            true,
        )],
        _ => (0..3).map(|_| random_operation(rng, group)).collect(),
    };
    let changed = group.run(ChangeCollections {
        retains_deleted: rng.random_ratio(3, 4),
        ..change(operations)
    });
    let has_effect = |outcome: &&CollectionOutcome| !matches!(outcome, CollectionOutcome::Rejected(_));
    changed.outcomes.iter().filter(has_effect).count()
}

#[test]
fn a_client_that_follows_the_log_has_what_a_fresh_list_gives() {
    for seed in 0..4 {
        let (mut rng, mut group, mut effects) = (StdRng::seed_from_u64(seed), Group::new(), 0);
        let mut client = Client::list(&group);
        for step in 1..=120 {
            effects += random_step(&mut rng, &mut group);
            if step == 60 {
                client = Client::list(&group);
                group.run(ResumeAfterRecovery);
                assert_eq!(client.follow(&group), Err(Rejection::ChangesUnknown));
                client = Client::list(&group);
            } else if rng.random_ratio(1, 3) {
                client.follow(&group).unwrap();
                assert_eq!(client, Client::list(&group), "seed {seed}, step {step}");
                group.check();
            }
        }
        assert!(effects > 60, "seed {seed} has only {effects} effects");

        let mut follower = Replica::new(ONE);
        follower.level = group.replica.level;
        follower.apply_entries(group.replica.log.clone());
        assert!(follower.rows() == group.replica.rows(), "one batch gives other rows");
    }
}
