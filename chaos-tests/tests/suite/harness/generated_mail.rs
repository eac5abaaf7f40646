//! The generated messages are reproducible and varied.

use std::collections::BTreeSet;

use chaos_tests::mail::{Refusal, generated, smtp_refusal};

#[test]
fn seed_determines_the_messages() {
    let messages = generated(3, 100);
    assert_eq!(messages, generated(3, 100));
    assert_ne!(messages, generated(4, 100));
}

#[test]
fn no_two_messages_are_alike() {
    let messages = generated(1, 200);
    assert!(messages.len() > 300, "{}", messages.len());
    let names: BTreeSet<_> = messages.iter().map(|message| &message.name).collect();
    let bytes: BTreeSet<_> = messages.iter().map(|message| &message.bytes).collect();
    assert_eq!((names.len(), bytes.len()), (messages.len(), messages.len()));
}

#[test]
fn most_messages_are_valid_for_smtp_and_every_refusal_occurs() {
    let messages = generated(1, 200);
    let refusals: Vec<_> = messages
        .iter()
        .filter_map(|message| smtp_refusal(&message.bytes))
        .collect();
    assert!(refusals.len() * 5 < messages.len(), "{}", refusals.len());
    for refusal in [Refusal::Nul, Refusal::Loop] {
        assert!(refusals.contains(&refusal), "{refusal:?}");
    }
}
