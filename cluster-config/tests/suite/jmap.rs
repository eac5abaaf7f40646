//! Tests of the key `jmap`.

use crate::cluster_file::{TWO_NODES, parse, problems};

fn file_with(lines: &str) -> String {
    TWO_NODES.replace("[service]", &format!("[service]\n{lines}"))
}

#[test]
fn jmap_has_a_setting_a_url_and_an_srv_record_only_if_it_is_on() {
    for (lines, is_on) in [("web = true", false), ("web = true\njmap = true", true)] {
        let config = parse(&file_with(lines)).unwrap();
        assert_eq!(config.settings.iter().any(|row| row.key == "service: jmap"), is_on);
        assert_eq!(
            config.service.srv_services().any(|(name, ..)| name == "_jmap._tcp"),
            is_on
        );
        assert_eq!(config.jmap_url(&config.nodes[0]).is_some(), is_on);
    }
}

#[test]
fn jmap_needs_https() {
    let keys = problems(&file_with("jmap = true"))
        .into_iter()
        .map(|problem| problem.key);
    assert!(keys.eq(["service: jmap"]));
}
