//! A list behaves like a sorted map, and its versions share their memory.

use std::collections::BTreeMap;

use mail_model::{SystemFlags, Uid};
use mailstore::front::message_list::{Difference, Edit, ListBuilder, NO_KEYWORDS};
use mailstore::front::{MessageList, ViewEntry};
use mailstore::limits::{LIST_CHUNK_MESSAGES, MESSAGES_PER_MAILBOX};
use mailstore::record::KeywordBits;
use mailstore::testing::uid;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

fn entry(number: u32, flags: SystemFlags) -> ViewEntry<'static> {
    let (uid, keywords) = (uid(number), &NO_KEYWORDS);
    ViewEntry { uid, flags, keywords }
}

/// A list of `messages` messages without flags, from UID 1 on.
fn plain(messages: usize) -> MessageList {
    let mut builder = ListBuilder::default();
    for number in 1..=messages as u32 {
        builder.push(entry(number, SystemFlags::NONE));
    }
    builder.finish()
}

type Model<'a> = BTreeMap<Uid, ViewEntry<'a>>;

fn assert_matches_model(list: &MessageList, model: &Model<'_>) {
    assert!(list.iter().eq(model.values().copied()));
    assert_eq!((list.len(), list.get(model.len())), (model.len(), None));
    for (at, entry) in model.values().enumerate() {
        assert_eq!((list.get(at), list.position(entry.uid)), (Some(*entry), Some(at)));
        assert_eq!(list.count_below(entry.uid.get().into()), at);
    }
    let unseen = model.values().position(|entry| entry.flags == SystemFlags::NONE);
    assert_eq!(list.first_unseen(), unseen);
    let lens = list.chunk_lengths();
    assert!(lens.iter().all(|len| (1..=LIST_CHUNK_MESSAGES).contains(len)));
    assert!(lens.windows(2).all(|two| two[0] + two[1] > LIST_CHUNK_MESSAGES / 2));
}

fn random_edits<'a>(rng: &mut StdRng, keywords: &'a [KeywordBits]) -> Vec<Edit<'a>> {
    let chunk = LIST_CHUNK_MESSAGES as u32;
    let (first, count) = (
        rng.random_range(1..3 * chunk),
        [3, chunk, 3 * chunk][rng.random_range(0..3)],
    );
    let removal_probability = [0.0, 0.0, 0.5, 0.95, 1.0][rng.random_range(0..5)];
    let numbers = (first..first + count).step_by(rng.random_range(1..3));
    let edit = |number| {
        if rng.random_bool(removal_probability) {
            return Edit::Remove(uid(number));
        }
        let mut entry = entry(number, SystemFlags::SEEN);
        match rng.random_range(0..600) {
            0 => entry.flags = SystemFlags::NONE,
            1..60 => entry.keywords = &keywords[rng.random_range(0..keywords.len())],
            _ => {}
        }
        Edit::Put(entry)
    };
    numbers.map(edit).collect()
}

#[test]
fn list_matches_a_sorted_map_and_clones_are_unaffected() {
    let keywords = [&[1][..], &[2], &[0, 7]].map(KeywordBits::from_bytes);
    for seed in 0..6 {
        println!("seed {seed}");
        let mut rng = StdRng::seed_from_u64(seed);
        let (mut list, mut model) = (MessageList::default(), Model::new());
        for _ in 0..30 {
            let (old, old_model) = (list.clone(), model.clone());
            let edits = random_edits(&mut rng, &keywords);
            list = list.edited(edits.iter().copied());
            for edit in edits {
                match edit {
                    Edit::Put(entry) => model.insert(entry.uid, entry),
                    Edit::Remove(uid) => model.remove(&uid),
                };
            }
            assert_matches_model(&list, &model);
            assert!(old.iter().eq(old_model.values().copied()));
            let patched = old.edited(old.differences(&list).map(Difference::edit));
            assert!(patched.sharing_with(&old).iter().eq(list.iter()));
        }
    }
}

#[test]
fn change_to_the_largest_mailbox_copies_few_bytes() {
    let messages = MESSAGES_PER_MAILBOX as usize;
    let list = plain(messages);
    let single_list_bytes = MessageList::bytes_of([&list]);
    assert!(single_list_bytes < messages * 21 / 4, "{single_list_bytes}");
    let mark_seen = |number| Edit::Put(entry(number, SystemFlags::SEEN));
    for edit in [mark_seen(7), mark_seen(messages as u32 + 1), Edit::Remove(uid(7))] {
        let changed = list.edited([edit].into_iter());
        assert_eq!(list.differences(&changed).count(), 1);
        assert!(MessageList::bytes_of([&list, &changed]) < single_list_bytes + single_list_bytes / 200);
    }
    let in_every_chunk = list.edited((1..=messages as u32).step_by(LIST_CHUNK_MESSAGES).map(mark_seen));
    assert!(MessageList::bytes_of([&list, &in_every_chunk]) < single_list_bytes + single_list_bytes / 4);
}
