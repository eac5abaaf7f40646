//! The names of events, and their page in the manual.

use cluster_directory::limits::EVENT_KIND_BYTES_MAX;
use node_base::events::EventKind;

#[test]
fn documented_event_kinds_match_the_enum() {
    let page = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/admin/events.md");
    let page = std::fs::read_to_string(page).unwrap();
    let documented = page
        .lines()
        .filter_map(|line| line.strip_prefix("### `")?.strip_suffix('`'));
    let documented: std::collections::BTreeSet<_> = documented.collect();
    assert_eq!(documented, EventKind::ALL.iter().map(|kind| kind.as_str()).collect());
}

#[test]
fn event_names_are_short_and_unique() {
    let names: std::collections::BTreeSet<_> = EventKind::ALL.iter().map(|kind| kind.as_str()).collect();
    assert_eq!(names.len(), EventKind::ALL.len());
    assert!(names.iter().all(|name| name.len() <= EVENT_KIND_BYTES_MAX));
}
