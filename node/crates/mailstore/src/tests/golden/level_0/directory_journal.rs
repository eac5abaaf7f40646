//! The directory: the journal of cluster events.

use cluster_directory::limits::{
    EVENT_EVIDENCE_MAX, EVENT_KIND_BYTES_MAX, EVENT_LINE_BYTES_MAX, EVENTS_AT_ONCE_MAX, EVENTS_KEPT, EVENTS_LOOKED_BACK,
};
use cluster_directory::testing::bootstrap_command;
use cluster_directory::{AppendEvents, Event, Subject};
use mail_model::{GroupId, NodeId, ReplicaId, ShelfId};

use crate::tests::golden::recorder::{EncodedCommand, Recorder};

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
    log.about("there is no cluster yet");
    let one = AppendEvents { events: vec![event(0)] };
    log.unchanged(one.clone());
    log.changed(bootstrap_command());
    log.about("events are noted once, whatever they are about");
    log.changed(one.clone());
    log.changed(one);
    let subjects = [
        Subject::Node(NodeId([1; 16])),
        Subject::Shelf(ShelfId([0x11; 16])),
        Subject::Group(GroupId(2)),
        Subject::Replica(ReplicaId(3)),
    ];
    let of = |subject| Event { subject, ..event(1) };
    let events = subjects.into_iter().chain([subjects[0]]).map(of).collect();
    log.changed(AppendEvents { events });
    log.changed(AppendEvents { events: Vec::new() });
    log.about("what is too long is cut between letters");
    let long = Event {
        kind: "k".repeat(EVENT_KIND_BYTES_MAX + 1),
        text: format!("x{}", "\u{fc}".repeat(EVENT_LINE_BYTES_MAX)),
        evidence: vec!["\u{1f4ec}".repeat(EVENT_LINE_BYTES_MAX); EVENT_EVIDENCE_MAX + 1],
        ..event(2)
    };
    log.changed(AppendEvents {
        events: vec![long.clone()],
    });
    log.changed(AppendEvents { events: vec![long] });
    log.about("so many at once and no more");
    let most = EVENTS_AT_ONCE_MAX as u64;
    let some = |from: u64, count| AppendEvents {
        events: (from..from + count).map(event).collect(),
    };
    log.unchanged(some(100, most + 1));
    log.changed(some(100, most));
    log.about("a repetition is known among the latest");
    for number in 0..EVENTS_LOOKED_BACK / most {
        log.changed(some(1_000 + number * most, most));
    }
    log.changed(some(100, most));
    log.about("the oldest events go when there are too many");
    let notes: Vec<_> = (0..EVENTS_KEPT / most)
        .map(|number| EncodedCommand::directory(some(10_000 + number * most, most)))
        .collect();
    notes
        .chunks(125)
        .for_each(|some| drop(log.apply_batch(some.iter().cloned())));
    log.changed(some(100_000, 3));
}
