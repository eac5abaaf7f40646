//! Checks that nodes export every metric that the dashboard or an alert queries, that gauges are current, and that every alert says
//! what to do.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;
use std::time::Instant;

use chaos_tests::process::client::{ClientError, Smtp, SmtpProtocol, retry_while_temporary};
use chaos_tests::process::limits::{SLOW_POLL_INTERVAL, WAIT_TIMEOUT};
use chaos_tests::process::{Cluster, Shape};
use chaos_tests::sending::start_relaying_cluster;
use serde_json::Value;

/// The prefixes of our metrics.
const METRIC_PREFIXES: [&str; 2] = ["holdfast_", "shelf_"];

fn file(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(name)
}

fn read(name: &str) -> String {
    std::fs::read_to_string(file(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// Returns the metric names in a query, excluding label names and strings.
fn metrics_in(query: &str) -> BTreeSet<String> {
    // Braces contain labels, and quotes contain their values.
    let mut unlabeled_query = String::new();
    let mut depth = 0_usize;
    for character in query.chars() {
        match character {
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            _ if depth == 0 => unlabeled_query.push(character),
            _ => {}
        }
    }
    let words = unlabeled_query.split(|character: char| !character.is_ascii_alphanumeric() && character != '_');
    words
        .filter(|word| METRIC_PREFIXES.iter().any(|start| word.starts_with(start)))
        .map(str::to_owned)
        .collect()
}

/// The queries of the dashboard.
fn dashboard_queries(dashboard: &Value, queries: &mut Vec<String>) {
    match dashboard {
        Value::Object(fields) => {
            for (name, value) in fields {
                match value {
                    Value::String(query) if name == "expr" => queries.push(query.clone()),
                    value => dashboard_queries(value, queries),
                }
            }
        }
        Value::Array(items) => items.iter().for_each(|item| dashboard_queries(item, queries)),
        _ => {}
    }
}

/// The queries of the rules: what follows `expr:`, on its line or indented below it.
fn rule_queries(rules: &str) -> Vec<String> {
    let mut queries: Vec<String> = Vec::new();
    let mut is_block = false;
    for line in rules.lines() {
        if let Some(query) = line.trim_start().strip_prefix("expr:") {
            is_block = query.trim() == "|";
            queries.push(query.to_owned());
        } else if is_block && line.starts_with("          ") {
            queries.last_mut().expect("a block follows its key").push_str(line);
        } else {
            is_block = false;
        }
    }
    queries
}

fn alerts(rules: &str) -> Vec<&str> {
    rules
        .lines()
        .filter_map(|line| line.trim_start().strip_prefix("- alert: "))
        .collect()
}

/// Returns the page of metrics of a node.
fn scrape(cluster: &Cluster, node: u16) -> String {
    let url = format!("http://127.0.0.1:{}/metrics", cluster.port(node, 91));
    let output = Command::new("curl").args(["-sSf", "--max-time", "60", &url]).output();
    let output = output.expect("curl is there, as .ci/packages wants it");
    assert!(
        output.status.success(),
        "{url}: {}",
        String::from_utf8_lossy(&output.stderr)
    );
    String::from_utf8(output.stdout).expect("text")
}

/// Returns the metrics that the nodes currently export.
fn exported_metrics(cluster: &Cluster) -> BTreeSet<String> {
    let name = |line: &str| line.split(['{', ' ']).next().unwrap_or_default().to_owned();
    cluster
        .nodes()
        .flat_map(|node| scrape(cluster, node).lines().map(name).collect::<Vec<_>>())
        .collect()
}

#[test]
fn nodes_export_every_metric_used_by_dashboard_and_alerts() {
    let mut queries = rule_queries(&read("node/packaging/holdfast.rules.yml"));
    let dashboard: Value =
        serde_json::from_str(&read("node/packaging/holdfast-dashboard.json")).expect("the dashboard is JSON");
    dashboard_queries(&dashboard, &mut queries);
    let queried: BTreeSet<String> = queries.iter().flat_map(|query| metrics_in(query)).collect();
    assert!(queries.len() > 30 && queried.len() > 20, "{queried:?} in {queries:?}");

    // Only a cluster with outbound mail enabled exports the outbound metrics. No mail goes to this port.
    let cluster = start_relaying_cluster(Shape::SMALL, 9);
    let delivery = retry_while_temporary(ClientError::is_temporary, || {
        let mut session = Smtp::connect(cluster.port(1, 25), SmtpProtocol::Smtp)?;
        let to = ["user1@demo.test".to_owned()];
        session
            .deliver("sender@example.org", &to, b"Subject: a\r\n\r\na\r\n")
            .remove(0)
    });
    delivery.expect("it is taken");
    let deadline = Instant::now() + WAIT_TIMEOUT;
    loop {
        let exported = exported_metrics(&cluster);
        let missing: Vec<&String> = queried.difference(&exported).collect();
        if missing.is_empty() {
            return;
        }
        assert!(Instant::now() < deadline, "no node shows {missing:?}, but {exported:?}");
        thread::sleep(SLOW_POLL_INTERVAL);
    }
}

#[test]
fn each_scrape_updates_the_gauges() {
    let cluster = Cluster::start(Shape {
        nodes: 1,
        ..Shape::SMALL
    });
    let uptimes: [f64; 3] = std::array::from_fn(|_| {
        let page = scrape(&cluster, 1);
        let value = page
            .lines()
            .find_map(|line| line.strip_prefix("holdfast_uptime_seconds "));
        value.expect("the gauge is set").parse().expect("a number")
    });
    assert!(uptimes[0] < uptimes[1] && uptimes[1] < uptimes[2], "{uptimes:?}");
}

#[test]
fn every_alert_says_what_to_do() {
    let rules = read("node/packaging/holdfast.rules.yml");
    let alerts = alerts(&rules);
    assert!(!alerts.is_empty());
    let definitions = rules.split("- alert: ").skip(1);
    let undocumented: Vec<&str> = alerts
        .into_iter()
        .zip(definitions)
        .filter_map(|(alert, definition)| (!definition.contains(" description: ")).then_some(alert))
        .collect();
    assert!(undocumented.is_empty(), "{undocumented:?}");
}

#[test]
fn only_metric_names_are_extracted_from_queries() {
    let found =
        metrics_in(r#"sum by (shelf) (rate(shelf_sync_seconds_sum{a="holdfast_x"}[5m])) / max(holdfast_groups)"#);
    assert_eq!(
        found.into_iter().collect::<Vec<_>>(),
        ["holdfast_groups", "shelf_sync_seconds_sum"]
    );
}
