//! The IMAP server returns real messages unchanged, and its index finds the same in them as a scan.

#[path = "../imap/index/commands.rs"]
mod commands;
#[path = "../imap/index/equivalence.rs"]
mod equivalence;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../imap/index/fixture.rs"]
mod fixture;
#[allow(dead_code, reason = "other tiers use the rest")]
#[path = "../imap/index/mail.rs"]
mod mail;
#[path = "../imap/index/steps.rs"]
mod steps;

use std::path::PathBuf;
use std::{env, fs};

use rand::seq::SliceRandom;

use self::equivalence::{check_equivalence, seeded_rng};
use crate::harness::{assert_store_consistent, node_and_client, round_trip};

const ROUND_TRIP_MESSAGES: usize = 200;
const INDEXED_MESSAGES: usize = 300;

/// Reads a message, unless it is empty or has a NUL. APPEND refuses those.
fn read_appendable(path: PathBuf) -> Option<Vec<u8>> {
    let message = fs::read(path).unwrap();
    (!message.is_empty() && !message.contains(&0)).then_some(message)
}

#[tokio::test]
async fn messages_of_the_corpus_round_trip_byte_for_byte() {
    let paths = test_data::message_files("corpus");
    let step = (paths.len() / ROUND_TRIP_MESSAGES).max(1);
    let messages = Vec::from_iter(paths.into_iter().step_by(step).filter_map(read_appendable));
    let (node, mut client) = node_and_client().await;
    round_trip(&mut client, &messages).await;
    assert_store_consistent(&node).await;
}

/// With `HOLDFAST_WHOLE_CORPUS`, the test takes all messages instead of a sample.
#[tokio::test]
async fn index_and_scan_agree_on_the_corpus() {
    let (count, rounds) = match env::var_os("HOLDFAST_WHOLE_CORPUS") {
        Some(_) => (usize::MAX, 150),
        None => (INDEXED_MESSAGES, 20),
    };
    let mut rng = seeded_rng();
    let mut paths = test_data::message_files("corpus");
    paths.shuffle(&mut rng);
    let messages = Vec::from_iter(paths.into_iter().filter_map(read_appendable).take(count));
    Box::pin(check_equivalence(rng, &messages, rounds)).await;
}
