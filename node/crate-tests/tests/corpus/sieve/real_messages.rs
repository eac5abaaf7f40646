//! Real messages get the same actions as from Dovecot. With `HOLDFAST_SIEVE_CORPUS=all`, the test takes every message instead of
//! a sample.

use std::fs;
use std::path::Path;

use sieve::{Content, Message};

use crate::sieve::dovecot::{Dovecot, differences};

/// Messages of the corpus that a kind of test leaves out: the test, a directory, and numbers.
const EXCEPTIONS: &str = include_str!("dovecot_exceptions.txt");

/// The kinds of test that are known to differ on a message of the corpus.
fn exceptions(path: &Path, message: &[u8]) -> Vec<&'static str> {
    let [number, dir] = [path, path.parent().unwrap()].map(|path| path.file_stem().unwrap().to_str().unwrap());
    let rows = EXCEPTIONS.lines().filter_map(|line| line.split_once(" | "));
    let rows = rows.filter(|(_, names)| names.split(' ').next() == Some(dir) && names.contains(number));
    let mut kinds = Vec::from_iter(rows.map(|(kind, _)| kind));
    let content = Content::from_bytes(message);
    let message = Message::new(b"", &content);
    let mut lists = ["From", "To", "Cc", "Sender", "Reply-To"]
        .into_iter()
        .flat_map(|name| message.values(name));
    kinds.extend(lists.any(|list| !list.contains('@')).then_some("address "));
    let has_text_after_type = |value: &str| value.split(';').next().is_some_and(|start| start.trim().contains(' '));
    kinds.extend(
        message
            .values("Content-Type")
            .any(has_text_after_type)
            .then_some(":mime"),
    );
    // `sieve-test` lists a notification before it decides whether to send it.
    kinds.extend(message.values("Auto-Submitted").next().map(|_| "notify "));
    kinds
}

/// Reads a message as a server gets it: with CR LF, and without the `From ` line of an mbox.
fn read_message(path: &Path) -> Vec<u8> {
    let bytes = fs::read(path).unwrap();
    let lines = bytes.split_inclusive(|byte| *byte == b'\n');
    let lines = lines.skip(usize::from(bytes.starts_with(b"From "))).map(|line| {
        let line = line.strip_suffix(b"\n").unwrap_or(line);
        [line.strip_suffix(b"\r").unwrap_or(line), b"\r\n"].concat()
    });
    lines.flatten().collect()
}

#[test]
fn messages_of_the_corpus_get_the_same_actions() {
    let dovecot = Dovecot::new();
    let is_all = std::env::var("HOLDFAST_SIEVE_CORPUS").is_ok_and(|value| value == "all");
    let mut lines = Vec::new();
    for path in test_data::message_files("corpus") {
        let name = path.strip_prefix(path.ancestors().nth(2).unwrap()).unwrap().display();
        // Neither the choice of a message nor its script depends on the other messages.
        let seed = path.metadata().unwrap().len();
        if !is_all && !seed.is_multiple_of(17) {
            continue;
        }
        let message = read_message(&path);
        let found = differences(&dovecot, seed, &message, &exceptions(&path, &message));
        lines.extend(found.iter().map(|line| format!("{name}: {line}")));
    }
    assert!(lines.is_empty(), "{}", lines.join("\n"));
}
