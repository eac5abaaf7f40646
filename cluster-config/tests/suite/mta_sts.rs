//! Tests of the table `[mta_sts]`: the resulting policy, and the names that certificates must then cover.

use cluster_config::ServiceConfig;
use mail_model::Domain;

use crate::cluster_file::{TWO_NODES, parse, problems};

fn file(service: &str, table: &str) -> String {
    let text = TWO_NODES.replacen("[service]", &format!("[service]\n{service}"), 1);
    format!("{text}[mta_sts]\n{table}")
}

fn service(service: &str, table: &str) -> ServiceConfig {
    let text = file(
        &format!("web = true\n{service}"),
        &format!("domains = ['Example.org']\n{table}"),
    );
    parse(&text).unwrap().service
}

fn join_names(names: Vec<Domain>) -> String {
    Vec::from_iter(names.iter().map(Domain::as_str)).join(" ")
}

#[test]
fn no_table_means_no_policy_and_no_extra_certificate_names() {
    let text = TWO_NODES.replacen("[service]", "[service]\nzone = 'mail.example.org'", 1);
    let service = parse(&text).unwrap().service;
    assert_eq!(service.certificate_names(), service.all_names());
    assert!(service.mta_sts.is_none() && service.policy_hosts().is_empty());
}

#[test]
fn default_policy_is_testing_mode_with_only_certified_hosts() {
    let service = service("zone = 'mail.example.org'", "");
    assert_eq!(
        service.mta_sts.as_ref().unwrap().text(),
        "version: STSv1\r\nmode: testing\r\nmx: imap.example.org\r\nmx: mail.example.org\r\nmx: mx.mail.example.org\r\n\
         max_age: 604800\r\n"
    );
    assert_eq!(
        join_names(service.certificate_names()),
        "mail.example.org imap.example.org mx.mail.example.org"
    );
    assert_eq!(join_names(service.policy_hosts()), "mta-sts.example.org");
}

#[test]
fn gateway_policy_allows_only_the_gateway() {
    let service = service("zone = 'mail.example.org'", "mx = ['*.Gateway.example.']");
    assert_eq!(service.certificate_names(), service.all_names());
    let allows = |host| service.mta_sts.as_ref().unwrap().allows(host);
    let hosts = [
        "a.gateway.example",
        "gateway.example",
        "a.b.gateway.example",
        "mail.example.org",
    ];
    assert_eq!(hosts.map(allows), [true, false, false, false]);
}

#[test]
fn policy_id_changes_exactly_when_the_policy_changes() {
    let id = |table| service("", table).mta_sts.unwrap().id();
    assert_eq!(id(""), id("mode = 'testing'"));
    assert!(id("").len() == 16 && id("").bytes().all(|byte| byte.is_ascii_alphanumeric()));
    for table in ["mode = 'enforce'", "max_age_s = 60", "mx = ['a.example']"] {
        assert_ne!(id(table), id(""), "{table}");
    }
}

#[test]
fn invalid_policy_is_rejected() {
    for (service, table, expected) in [
        ("", "domains = ['a.org']", "no node has the listener https"),
        ("web = true", "", "missing field `domains`"),
        ("web = true", "domains = []", "there is none"),
        ("web = true", "domains = ['a.org', 'A.org']", "listed twice"),
        ("web = true", "domains = ['a.org']\nmode = 'on'", "unknown variant `on`"),
        ("web = true", "domains = ['a.org']\nmx = []", "there are 0 hosts"),
        (
            "web = true",
            "domains = ['a.org']\nmx = ['a.*.org']",
            "is not a host name",
        ),
        (
            "web = true",
            "domains = ['a.org']\nmax_age_s = 31557601",
            "out of bounds",
        ),
    ] {
        let problems = problems(&file(service, table));
        assert!(
            matches!(&problems[..], [problem] if problem.description.contains(expected)),
            "{table}: {problems:?}"
        );
    }
}
