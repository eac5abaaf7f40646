//! Tests of the keys `webmail_names` and `webmail_dir`.

use std::path::Path;

use cluster_config::compare::table_digests;
use cluster_config::{ClusterConfig, ConfigError};

const ON: &str = "web = true\njmap = true\nwebmail_names = ['webmail.a.org', 'web.b.org']";

fn parse(lines: &str) -> Result<ClusterConfig, ConfigError> {
    let text = format!(
        "cluster.name = 'c'\nnode = [{{ name = 'n1', host = 'h', state_dir = 's', shelf = [{{ name = 'a', path = 'a' }}] }}]\n\
         [service]\nnames = ['mail.a.org']\nimap_names = ['imap.a.org']\n{lines}"
    );
    ClusterConfig::parse(Path::new("/d/cluster.toml"), &text, cluster_config::SyntaxChecks::NONE)
}

/// The key and description of the only problem.
fn problem(lines: &str) -> String {
    let Err(ConfigError::Problems { problems, .. }) = parse(lines) else {
        panic!("no problem in {lines}");
    };
    assert_eq!(problems.len(), 1, "{problems:?}");
    format!("{}: {}", problems[0].key, problems[0].description)
}

fn webmail_settings(config: &ClusterConfig) -> Vec<&str> {
    let rows = config.settings.iter().filter(|row| row.key.contains("webmail"));
    rows.map(|row| row.value.as_str()).collect()
}

#[test]
fn webmail_without_names_has_no_url_and_no_setting() {
    for lines in ["web = true\njmap = true", "webmail_names = []"] {
        let config = parse(lines).unwrap();
        assert_eq!(config.webmail_url(&config.nodes[0]), None);
        assert!(webmail_settings(&config).is_empty() && config.service.https_only_names().is_empty());
    }
}

#[test]
fn url_has_the_first_name_and_the_directory_is_relative_to_the_file() {
    let config = parse(&format!("{ON}\nwebmail_dir = 'dist'")).unwrap();
    assert_eq!(config.webmail_url(&config.nodes[0]).unwrap(), "https://webmail.a.org/");
    assert_eq!(webmail_settings(&config), ["webmail.a.org, web.b.org", "/d/dist"]);
}

#[test]
fn nodes_must_agree_on_the_names_but_not_on_the_directory() {
    let digests = |lines: &str| table_digests(&parse(lines).unwrap().settings);
    assert_eq!(digests(ON), digests(&format!("{ON}\nwebmail_dir = 'dist'")));
    assert_ne!(digests(ON), digests("web = true\njmap = true"));
}

#[test]
fn certificate_for_mail_does_not_depend_on_the_names_of_webmail() {
    let service = parse(ON).unwrap().service;
    assert_eq!(service.certificate_names(), parse("").unwrap().service.all_names());
    assert_eq!(service.https_only_names(), service.webmail_names);
}

#[test]
fn webmail_needs_names_jmap_and_https() {
    for (lines, expected) in [
        ("webmail_dir = 'dist'", "service: webmail_dir: webmail is off"),
        ("web = true\nwebmail_names = ['w.a.org']", "over JMAP, which is off"),
        ("jmap = true\nwebmail_names = ['w.a.org']", "the listener https"),
    ] {
        assert!(problem(lines).contains(expected), "{}", problem(lines));
    }
}

#[test]
fn name_that_is_invalid_or_has_another_purpose_is_rejected() {
    for (name, expected) in [
        ("MAIL.a.org", "already a name of the service"),
        ("imap.a.org", "already a name of the service"),
        ("z.a.org", "the name of the zone"),
        ("mx.z.a.org", "the MX host"),
        ("mta-sts.a.org", "MTA-STS"),
        ("autoconfig.a.org", "their settings"),
        ("webmail.a.org", "listed twice"),
        ("https://w.a.org", "not a host name"),
    ] {
        let found = problem(&format!("zone = 'z.a.org'\n{}", ON.replace("web.b.org", name)));
        assert!(found.starts_with("service: webmail_names: "), "{found}");
        assert!(found.contains(expected), "{found}");
    }
}
