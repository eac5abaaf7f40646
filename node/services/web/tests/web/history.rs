//! The public history of incidents.

use cluster_directory::{Event, Subject};
use localization::Language;
use mail_model::{NodeId, ShelfId};
use web::history::summarize;

/// Summarizes events of three nodes. Each event is given as its time in seconds, the reporting node, its kind, and the node
/// or shelf that it is about.
fn history_texts(events: &[(u64, u8, &str, u8)]) -> Vec<String> {
    let event = |&(time_s, node, kind, about): &(u64, u8, &str, u8)| Event {
        time_ms: time_s * 1_000,
        node: NodeId([node; 16]),
        kind: kind.to_owned(),
        subject: if kind.starts_with("shelf") {
            Subject::Shelf(ShelfId([about; 16]))
        } else {
            Subject::Node(NodeId([about; 16]))
        },
        text: "ann@a.org".to_owned(),
        evidence: Vec::new(),
    };
    let items = summarize(events.iter().map(event).collect(), 3, |node| {
        (node.0[0] < 9).then(|| format!("n{}", node.0[0]))
    });
    items.into_iter().map(|one| one.text.plain(Language::English)).collect()
}

#[test]
fn i33_history_is_generated_with_one_item_per_incident() {
    let events = [
        (0, 2, "node-stops", 2),
        (2, 1, "node-silent", 2),
        (2, 3, "node-silent", 2),
        (170, 1, "node-back", 2),
        (175, 2, "node-started", 2),
        (200, 1, "password-guessing", 1),
        (300, 1, "shelf-failed", 7),
        (301, 1, "shelf-link-down", 7),
        (320, 1, "shelf-back", 7),
        (330, 1, "shelf-failed", 7),
        (400, 1, "shelf-damaged", 8),
        (11_100, 1, "shelf-back", 7),
    ];
    let expected = [
        "Server n2 was shut down in an orderly way. It was back after 3 minutes.",
        "A disk of server n1 went out of service. It was back after 3 hours.",
        "A disk of server n1 went out of service.",
    ];
    assert_eq!(history_texts(&events), expected);
}

#[test]
fn short_restarts_and_former_nodes_are_left_out_and_a_restore_is_shown() {
    let events = [
        (0, 9, "node-stops", 9),
        (100, 1, "cluster-restored", 1),
        (200, 2, "node-stops", 2),
        (210, 2, "node-started", 2),
    ];
    let texts = history_texts(&events);
    assert!(
        matches!(&texts[..], [text] if text.contains("restored from a backup")),
        "{texts:?}"
    );
}

#[test]
fn partitioned_node_reports_about_others_are_ignored() {
    let partitioned_pairs = [(1, 3), (2, 3), (3, 1), (3, 2)];
    let events =
        [(0, "node-silent"), (30, "node-back")].map(|(at, kind)| partitioned_pairs.map(|(by, of)| (at, by, kind, of)));
    assert_eq!(
        history_texts(&events.concat()),
        ["Server n3 stopped answering. It was back within a minute."]
    );
}

#[test]
fn restart_confirms_an_outage_reported_by_one_node() {
    let events = [
        (0, 1, "node-silent", 2),
        (0, 1, "node-silent", 3),
        (600, 2, "node-started", 2),
    ];
    assert_eq!(
        history_texts(&events),
        ["Server n2 stopped answering. It was back after 10 minutes."]
    );
}
