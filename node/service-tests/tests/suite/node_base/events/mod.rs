//! The queue of events that the directory has not stored yet.

mod kind;
mod level;

use cluster_directory::Subject;
use mail_model::{GroupId, NodeId};
use node_base::events::{EventKind, Journal, PENDING_EVENTS_FILE};
use node_base::limits::EVENTS_PENDING_MAX;

fn texts(journal: &Journal) -> Vec<String> {
    journal.pending().into_iter().map(|event| event.text).collect()
}

fn record_event(journal: &Journal, text: &str) {
    journal.record(EventKind::NodeStarted, Subject::Group(GroupId(1)), text);
}

#[tokio::test]
async fn pending_events_survive_a_restart_in_order() {
    let dir = tempfile::tempdir().unwrap();
    let open = || Journal::open(dir.path(), NodeId([1; 16]));
    let first = open();
    record_event(&first, "one");
    record_event(&first, "two");
    first.save(&mut None).await;
    let second = open();
    assert_eq!(texts(&second), ["one", "two"]);
    second.remove_sent(1);
    second.save(&mut None).await;
    assert_eq!(texts(&open()), ["two"]);
    second.remove_sent(1);
    second.save(&mut None).await;
    second.flushed().await;
    assert!(!dir.path().join(PENDING_EVENTS_FILE).exists() && texts(&open()).is_empty());
}

#[test]
fn truncated_pending_file_is_ignored() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join(PENDING_EVENTS_FILE);
    std::fs::write(&file, [1, 0x81, 0x82]).unwrap();
    assert!(Journal::open(dir.path(), NodeId([1; 16])).pending().is_empty());
}

#[test]
fn full_queue_keeps_the_oldest_events() {
    let dir = tempfile::tempdir().unwrap();
    let journal = Journal::open(dir.path(), NodeId([1; 16]));
    (0..EVENTS_PENDING_MAX + 5).for_each(|number| record_event(&journal, &number.to_string()));
    let texts = texts(&journal);
    assert_eq!((texts.len(), texts[0].as_str()), (EVENTS_PENDING_MAX, "0"));
}
