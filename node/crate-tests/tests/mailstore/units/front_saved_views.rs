//! Tests of the module `mailstore::front::saved_views`.

use std::fs;
use std::sync::Arc;

use mail_model::{AccountId, MailboxId, ModSeq, SystemFlags, Uid};
use mailstore::front::ViewEntry;
use mailstore::front::message_list::ListBuilder;
use mailstore::front::saved_views::{HASH_BYTES, HEADER_BYTES, SavedViews, VERSION, decode, encode, write};
use mailstore::front::shared_list::ListVersion;
use mailstore::limits::{SAVED_VIEW_MESSAGES_MIN, SAVED_VIEWS_MAX};
use mailstore::query::Position;
use mailstore::record::KeywordBits;
use proptest::prelude::*;

fn view(messages: Vec<(u32, u8, Vec<u8>)>, modseq: u64) -> ListVersion {
    let (mut entries, mut uid) = (ListBuilder::default(), 0);
    for (uid_delta, flags, keywords) in messages {
        uid += uid_delta;
        entries.push(ViewEntry {
            uid: Uid::new(uid).unwrap(),
            flags: SystemFlags::from_bits(flags),
            keywords: &KeywordBits::from_bytes(&keywords),
        });
    }
    ListVersion {
        entries: entries.finish(),
        position: Position::after(ModSeq(modseq)),
    }
}

proptest! {
    #[test]
    fn view_round_trips_through_its_encoding(
        messages in prop::collection::vec(
            (1_u32..100_000, any::<u8>(), prop::collection::vec(1_u8..255, 0..125)),
            0..40,
        ),
        known in any::<u64>(),
        broken in any::<prop::sample::Index>(),
    ) {
        let view = view(messages, known);
        let mut bytes = encode(&view);
        let read = decode(&bytes).unwrap();
        prop_assert!(read.entries.iter().eq(view.entries.iter()) && read.position == view.position);
        prop_assert!(decode(&bytes[..broken.index(bytes.len())]).is_none());
        let at = broken.index(bytes.len());
        bytes[at] ^= 4;
        prop_assert!(decode(&bytes).is_none());
    }
}

#[test]
fn a_message_takes_few_bytes() {
    let messages = vec![(2, 1, Vec::new()); 1_000];
    assert!(encode(&view(messages, 1)).len() < 4 * 1_000 + 100);
}

#[test]
fn a_message_in_a_run_takes_one_byte() {
    let chunk = mailstore::limits::LIST_CHUNK_MESSAGES;
    for len in [2, chunk - 1, chunk, chunk + 1, 3 * chunk + 7] {
        // A run ends where the keywords change, at a gap in the UIDs, and at the highest UID.
        let gap = u32::MAX - 5 * len as u32 + 1;
        let mut messages = Vec::new();
        for (uid_delta, flags, keywords) in [(1, 0, &[][..]), (1, 1, &[]), (1, 1, &[5]), (1, 1, &[]), (gap, 1, &[])] {
            messages.push((uid_delta, flags, keywords.to_vec()));
            messages.extend((1..len).map(|at| (1, (at % 31) as u8, keywords.to_vec())));
        }
        let view = view(messages, 1);
        let bytes = encode(&view);
        assert!(bytes.len() <= HEADER_BYTES + 5 * len + 30 + HASH_BYTES);
        let decoded = decode(&bytes).unwrap().entries;
        assert!(decoded.iter().eq(view.entries.iter()));
        assert!((0..=5 * len).all(|at| decoded.get(at) == view.entries.get(at)));
    }
}

#[test]
fn version_1_is_decoded_and_unknown_versions_are_rejected() {
    let file = |version| {
        let mut bytes = vec![version, 99, 0, 0, 0, 0, 0, 0, 0, 255, 255, 255, 255, 2, 0, 0, 0];
        bytes.extend([3, 1, 14, 0, 1, 2, 0x80, 1, 1, 5]);
        bytes.extend(*blake3::hash(&bytes).as_bytes());
        bytes
    };
    let (read, view) = (
        decode(&file(1)).unwrap(),
        view(vec![(3, 1, vec![]), (1, 2, vec![5])], 99),
    );
    assert!(read.entries.iter().eq(view.entries.iter()) && read.position == view.position);
    assert!(decode(&file(VERSION + 1)).is_none());
}

#[tokio::test]
async fn saved_views_survive_a_restart_and_the_oldest_are_evicted() {
    let dir = tempfile::tempdir().unwrap();
    let messages = |count| vec![(1, 0, Vec::new()); count];
    let large = view(messages(SAVED_VIEW_MESSAGES_MIN), 7);
    let views = Arc::new(SavedViews::new(dir.path().join("views")));
    views.save(AccountId(1), MailboxId(1), &view(messages(3), 7));
    views.save(AccountId(1), MailboxId(2), &large);
    let restarted_views = SavedViews::new(dir.path().join("views"));
    let found = loop {
        if let Some(found) = restarted_views.load(AccountId(1), MailboxId(2)).await {
            break found;
        }
        tokio::task::yield_now().await;
    };
    assert!(found.entries.iter().eq(large.entries.iter()) && found.position == large.position);
    assert!(restarted_views.load(AccountId(1), MailboxId(1)).await.is_none());
    for mailbox in 0..=SAVED_VIEWS_MAX {
        write(
            &dir.path().join("views"),
            &views.file(AccountId(2), MailboxId(mailbox as u64)),
            b"",
        )
        .unwrap();
    }
    assert_eq!(fs::read_dir(dir.path().join("views")).unwrap().count(), SAVED_VIEWS_MAX);
}
