//! Tests of the keys `console_names`, `console_from` and `console_second_factor`.

use std::path::Path;

use cluster_config::demo::CONSOLE_LINE;
use cluster_config::{ClusterConfig, ConfigError};

const ON: &str = "web = true\nconsole_names = ['console.a.org']";

fn parse(lines: &str) -> Result<ClusterConfig, ConfigError> {
    let text = format!(
        "cluster.name = 'c'\nnode = [{{ name = 'n1', host = 'h', state_dir = 's', shelf = [{{ name = 'a', path = 'a' }}] }}]\n\
         [service]\nnames = ['mail.a.org']\n{lines}"
    );
    ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, cluster_config::SyntaxChecks::NONE)
}

fn has_settings(config: &ClusterConfig) -> bool {
    config.settings.iter().any(|row| row.key.contains("console"))
}

#[test]
fn console_is_off_until_the_file_names_it() {
    let config = parse("web = true").unwrap();
    assert_eq!(config.console_url(&config.nodes[0]), None);
    assert!(!has_settings(&config) && config.service.https_only_names().is_empty());

    let config = parse(ON).unwrap();
    assert_eq!(config.console_url(&config.nodes[0]).unwrap(), "https://console.a.org/");
    let console = &config.service.console;
    assert!(has_settings(&config) && console.needs_second_factor && console.admits([192, 0, 2, 1].into()));
    assert_eq!(config.service.https_only_names(), console.names);
}

#[test]
fn demo_names_its_console_without_a_key_that_older_tools_reject() {
    let config = parse(&format!("web = true\n{CONSOLE_LINE}")).unwrap();
    assert_eq!(
        config.console_url(&config.nodes[0]).unwrap(),
        "https://console.localhost/"
    );
    let console = &config.service.console;
    assert!(!has_settings(&config) && !console.needs_second_factor);
    assert!(console.admits([127, 0, 0, 1].into()) && !console.admits([192, 0, 2, 1].into()));
    // A site that has begun with a demo's file gets the usual defaults with its own name.
    let named = parse(&format!("{CONSOLE_LINE}{ON}")).unwrap();
    assert_eq!(named.service.console, parse(ON).unwrap().service.console);
}

#[test]
fn console_needs_https_a_name_of_its_own_and_somebody_who_may_use_it() {
    for (lines, expected) in [
        ("console_names = ['c.a.org']", "the listener https"),
        ("console_from = ['::1']", "the console is off"),
        ("console_second_factor = false", "the console is off"),
        (
            "web = true\nconsole_names = ['c.a.org']\nconsole_from = []",
            "nobody could",
        ),
        ("web = true\nconsole_names = ['mail.a.org']", "a name of the service"),
        (
            "web = true\njmap = true\nwebmail_names = ['w.a.org']\nconsole_names = ['w.a.org']",
            "a name of webmail",
        ),
    ] {
        let Err(ConfigError::Problems { problems, .. }) = parse(lines) else {
            panic!("no problem in {lines}");
        };
        assert!(
            problems.len() == 1 && problems[0].description.contains(expected),
            "{problems:?}"
        );
    }
}
