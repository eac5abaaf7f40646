//! Threads that are too large for a transcript, and references that no mail client writes.

use std::ops::Range;

use mail_model::{ThreadToken, Threading};
use mailbox::thread::arrange;
use mailbox::thread::forest::Mail;
use mailbox::thread::links::Links;
use mailstore::ThreadKey;
use proptest::prelude::*;

fn id(number: u32) -> ThreadKey {
    ThreadKey(u128::from(number).to_be_bytes())
}

/// Each message is its id and its references.
fn threads(messages: impl IntoIterator<Item = (u32, Vec<u32>)>, algorithm: Threading) -> Vec<ThreadToken> {
    let mut links = Links::default();
    for (position, (message_id, references)) in (0..).zip(messages) {
        let mail = Mail {
            position,
            subject: message_id.is_multiple_of(2).then(|| id(message_id % 3)),
            is_reply: message_id.is_multiple_of(5),
            ..Mail::default()
        };
        links.add(mail, Some(id(message_id)), references.into_iter().map(id));
    }
    arrange(links, algorithm)
}

fn has_each_once(tokens: &[ThreadToken], positions: Range<u32>) -> bool {
    let mut shown = Vec::new();
    let mut depth = 0_usize;
    for token in tokens {
        match token {
            ThreadToken::Open => depth += 1,
            ThreadToken::Message(position) => shown.push(*position),
            ThreadToken::Close => depth -= 1,
        }
    }
    shown.sort_unstable();
    depth == 0 && shown.into_iter().eq(positions)
}

#[test]
fn thread_of_100_000_replies_is_one_chain_in_either_order() {
    let chain = || (0..100_000).map(|index| (index + 1, vec![index]));
    let forwards = threads(chain(), Threading::References);
    assert!(
        forwards[1..=100_000]
            .iter()
            .copied()
            .eq((0..100_000).map(ThreadToken::Message))
    );
    let backwards = threads(chain().rev(), Threading::Refs);
    assert!(
        backwards[1..=100_000]
            .iter()
            .copied()
            .eq((0..100_000).rev().map(ThreadToken::Message))
    );
}

#[test]
fn thread_branching_at_every_reply_does_not_overflow_the_stack() {
    let comb = (0..100_000).map(|index| (index + 2, vec![index & !1]));
    assert!(has_each_once(&threads(comb, Threading::References), 0..100_000));
}

#[test]
fn loop_detection_is_bounded_for_forged_references() {
    // Each of the later messages has a child already, so its link walks up the whole chain.
    let chain = (0..10_000).map(|index| (index + 1, vec![index]));
    let costly = (0..10_000).flat_map(|index| [(20_000 + index, vec![30_000 + index]), (30_000 + index, vec![10_000])]);
    let tokens = threads(chain.chain(costly), Threading::Refs);
    assert!(has_each_once(&tokens, 0..30_000));
    let unlinked = [
        ThreadToken::Open,
        ThreadToken::Message(29_999),
        ThreadToken::Message(29_998),
        ThreadToken::Close,
    ];
    assert!(tokens.ends_with(&unlinked));
}

proptest! {
    #[test]
    fn loops_and_repeated_ids_lose_no_message(
        messages in prop::collection::vec((0..12_u32, prop::collection::vec(0..16_u32, 0..4)), 0..20),
    ) {
        for algorithm in [Threading::References, Threading::Refs] {
            prop_assert!(has_each_once(&threads(messages.clone(), algorithm), 0..messages.len() as u32));
        }
    }
}
