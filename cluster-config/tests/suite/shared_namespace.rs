//! Tests of the key `shared_namespace`.

use cluster_config::demo::SHARED_NAMESPACE_LINE;
use cluster_config::limits::SHARED_NAMESPACE_CHARS_MAX;

use crate::cluster_file::{TWO_NODES, parse, problems};

const KEY: &str = "service: shared_namespace";

fn file_with(lines: &str) -> String {
    TWO_NODES.replace("[service]", &format!("[service]\n{lines}"))
}

#[test]
fn key_overrides_the_line_of_a_demo_and_only_the_key_is_a_setting() {
    let both = format!("{SHARED_NAMESPACE_LINE}shared_namespace = '#Users'");
    for (lines, name, is_setting) in [
        ("", None, false),
        (SHARED_NAMESPACE_LINE, Some("Shared"), false),
        ("shared_namespace = 'Other Users'", Some("Other Users"), true),
        (both.as_str(), Some("#Users"), true),
    ] {
        let config = parse(&file_with(lines)).unwrap();
        assert_eq!(config.service.shared_namespace.as_deref(), name);
        assert_eq!(config.settings.iter().any(|row| row.key == KEY), is_setting, "{lines}");
    }
}

#[test]
fn shared_namespace_is_the_name_of_one_folder() {
    let long = "a".repeat(SHARED_NAMESPACE_CHARS_MAX + 1);
    for (name, expected) in [
        ("", "is empty"),
        ("#", "is empty"),
        ("Shared ", "a space"),
        ("Shared/", "a single level"),
        ("Shared*", "a single level"),
        ("a\\nb", "control characters"),
        ("inbox", "INBOX"),
        (long.as_str(), "more than"),
    ] {
        let found = problems(&file_with(&format!("shared_namespace = \"{name}\"")));
        assert!(found.len() == 1 && found[0].key == KEY, "{name}");
        assert!(found[0].description.contains(expected), "{}", found[0].description);
    }
}
