//! The directory: the journal of cluster events.

use cluster_directory::limits::{
    EVENT_DEDUP_WINDOW, EVENT_EVIDENCE_MAX, EVENT_KIND_BYTES_MAX, EVENT_LINE_BYTES_MAX, EVENTS_BATCH_MAX,
    JOURNAL_EVENTS_MAX,
};
use cluster_directory::testing::bootstrap_command;
use cluster_directory::{AppendEvents, Event, Subject};
use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};

use crate::golden::recorder::{EncodedCommand, Recorder};

fn event(time_ms: u64) -> Event {
    Event {
        time_ms,
        node: NodeId([1; 16]),
        kind: "shelf-failed".to_owned(),
        subject: Subject::Group(GroupId(1)),
        text: "something happened".to_owned(),
        evidence: Vec::new(),
    }
}

pub(super) fn script(log: &mut Recorder) {
    log.describe("there is no cluster yet");
    let single_event = AppendEvents { events: vec![event(0)] };
    log.expect_unchanged(single_event.clone());
    log.expect_changed(bootstrap_command());
    log.describe("events are noted once, whatever they are about");
    log.expect_changed(single_event.clone());
    log.expect_changed(single_event);
    let subjects = [
        Subject::Node(NodeId([1; 16])),
        Subject::Shelf(ShelfId([0x11; 16])),
        Subject::Group(GroupId(2)),
        Subject::Replica(ReplicaId(3)),
    ];
    let event_about = |subject| Event { subject, ..event(1) };
    let events = subjects.into_iter().chain([subjects[0]]).map(event_about).collect();
    log.expect_changed(AppendEvents { events });
    log.expect_changed(AppendEvents { events: Vec::new() });
    log.describe("what is too long is cut between letters");
    let long_event = Event {
        kind: "k".repeat(EVENT_KIND_BYTES_MAX + 1),
        text: format!("x{}", "\u{fc}".repeat(EVENT_LINE_BYTES_MAX)),
        evidence: vec!["\u{1f4ec}".repeat(EVENT_LINE_BYTES_MAX); EVENT_EVIDENCE_MAX + 1],
        ..event(2)
    };
    log.expect_changed(AppendEvents {
        events: vec![long_event.clone()],
    });
    log.expect_changed(AppendEvents {
        events: vec![long_event],
    });
    log.describe("so many at once and no more");
    let batch_max = EVENTS_BATCH_MAX as u64;
    let event_batch = |from: u64, count| AppendEvents {
        events: (from..from + count).map(event).collect(),
    };
    log.expect_unchanged(event_batch(100, batch_max + 1));
    log.expect_changed(event_batch(100, batch_max));
    log.describe("a repetition is known among the latest");
    for number in 0..EVENT_DEDUP_WINDOW / batch_max {
        log.expect_changed(event_batch(1_000 + number * batch_max, batch_max));
    }
    log.expect_changed(event_batch(100, batch_max));
    log.describe("the oldest events go when there are too many");
    let notes: Vec<_> = (0..JOURNAL_EVENTS_MAX / batch_max)
        .map(|number| EncodedCommand::directory(event_batch(10_000 + number * batch_max, batch_max)))
        .collect();
    notes
        .chunks(125)
        .for_each(|event_batch| drop(log.apply_batch(event_batch.iter().cloned())));
    log.expect_changed(event_batch(100_000, 3));
}
