//! Tests of the key `language`.

use std::path::Path;

use cluster_config::{ClusterConfig, ConfigError, SyntaxChecks};

use crate::cluster_file::TWO_NODES;

const SYNTAX: SyntaxChecks = SyntaxChecks {
    language: |tag| {
        ["en", "de"]
            .contains(&tag)
            .then_some(())
            .ok_or_else(|| "en, de".to_owned())
    },
    ..SyntaxChecks::NONE
};

fn parse(line: &str) -> Result<ClusterConfig, ConfigError> {
    let text = TWO_NODES.replace("[service]", &format!("[service]\n{line}"));
    ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, SYNTAX)
}

#[test]
fn language_is_a_setting_only_if_the_file_has_it() {
    for (line, expected) in [("", None), ("language = 'de'", Some("de"))] {
        let config = parse(line).unwrap();
        let setting = config.settings.iter().find(|row| row.key == "service: language");
        assert_eq!(config.service.language.as_deref(), expected);
        assert_eq!(setting.map(|row| row.value.as_str()), expected);
    }
}

#[test]
fn unknown_language_is_refused_with_the_known_ones() {
    let error = parse("language = 'German'").unwrap_err().to_string();
    for expected in ["service: language", "\"German\"", "write one of en, de"] {
        assert!(error.contains(expected), "{error}");
    }
}
