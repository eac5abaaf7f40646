//! Tests of errors: each error names the file or the node, the key with its line, and the remedy. Each exit status matches the
//! documentation.

use std::fs;
use std::path::Path;
use std::process::Command;

use super::site::{Site, ToolOutput, tool};

/// Runs the tool on a cluster file with this text.
fn run_with_cluster_file(text: &str) -> ToolOutput {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("cluster.toml"), text).unwrap();
    run_in_dir(dir.path(), &["config", "check"])
}

fn run_in_dir(dir: &Path, arguments: &[&str]) -> ToolOutput {
    ToolOutput::from_output(Command::new(tool()).current_dir(dir).args(arguments).output().unwrap())
}

#[test]
fn missing_or_unreadable_cluster_file_is_reported_with_advice() {
    let dir = tempfile::tempdir().unwrap();
    run_in_dir(dir.path(), &["status"]).assert_result(
        1,
        &["no cluster.toml here", "--config FILE or --dir DIR", "holdfast demo"],
    );
    run_in_dir(dir.path(), &["--config", "x.toml", "status"])
        .assert_result(1, &["/x.toml: No such file", "docs/admin/cluster-file.md"]);
    run_in_dir(dir.path(), &["--config", ".", "status"])
        .assert_result(1, &["Is a directory", "specify the file, not its directory"]);
    fs::write(dir.path().join("noise"), [0xff, 0xfe, 0]).unwrap();
    run_in_dir(dir.path(), &["--config", "noise", "status"])
        .assert_result(1, &["/noise: ", "UTF-8", "is it another file?"]);
    fs::write(dir.path().join("large"), vec![b'#'; 5 << 20]).unwrap();
    run_in_dir(dir.path(), &["--config", "large", "status"])
        .assert_result(1, &["/large: it has more than 4194304 bytes"]);
}

#[test]
fn cluster_file_errors_show_line_key_and_remedy() {
    run_with_cluster_file("[cluster\n").assert_result(1, &["cluster.toml:1: ", "unclosed table"]);
    let groups = "[cluster]\nname = \"a\"\ngroups = \"many\"\n";
    run_with_cluster_file(groups).assert_result(
        1,
        &[
            "cluster.toml:3: cluster: groups: ",
            "expected a whole number",
            "docs/admin/cluster-file.md",
        ],
    );
    let misspelled = "[cluster]\nname = \"a\"\n[service]\nnames = [\"x.org\"]\n[[node]]\nname = \"n1\"\nhots = \"a\"\n";
    run_with_cluster_file(misspelled).assert_result(1, &["cluster.toml:7: node: hots: unknown field `hots`", "`host`"]);
    let several_errors = "[cluster]\nname = \"a\"\nreplication = 2\n[service]\nnames = []\nkey = \"a\"\n";
    run_with_cluster_file(several_errors).assert_result(
        1,
        &[
            "problems in the cluster file:\n",
            "cluster.toml:3: cluster: replication: two replicas survive no loss",
            "choose 3, or 1",
            "cluster.toml:5: service: names: there is none",
            "cluster.toml:6: service: key: there is a key but no certificate; add service.certificate",
        ],
    );
}

#[test]
fn usage_error_exits_2_and_shows_correct_usage() {
    let site = Site::new();
    site.run(&["stauts"])
        .assert_result(2, &["similar subcommand", "'status'"]);
    site.run(&["account", "quota", "a@b.c", "5X"])
        .assert_result(2, &["as in 500M or 5G"]);
    site.run(&["ca", "issue", "--admin", "Ann", "--out", "x"])
        .assert_result(2, &["\"Ann\" is not a name; use 1 to 32 of a-z"]);
}

#[test]
fn missing_or_wrong_certificate_is_reported_with_advice() {
    let mut site = Site::new();
    site.node(0, Some((200, "{}")));
    fs::copy(site.path("n1/node.pem"), site.path("admin/admin.pem")).unwrap();
    let other_key = site.run(&["domain", "list"]);
    other_key.assert_result(1, &["admin/admin.pem with ", "admin/admin.key", "KeyMismatch"]);
    fs::copy(site.path("n1/node.key"), site.path("admin/admin.key")).unwrap();
    let node_certificate = site.run(&["domain", "add", "a.b"]);
    node_certificate.assert_result(
        1,
        &[
            "admin/admin.pem is not an administrator's certificate",
            "holdfast ca issue",
        ],
    );
    fs::write(site.path("admin/admin.pem"), "nothing").unwrap();
    site.run(&["domain", "list"])
        .assert_result(1, &["admin/admin.pem: there is none in it"]);
    fs::remove_dir_all(site.path("admin")).unwrap();
    let missing = site.run(&["domain", "list"]);
    missing.assert_result(
        1,
        &[
            "admin/admin.pem: No such file",
            "this needs the administrator's certificate",
            "where the cluster was created",
            "admin_dir",
        ],
    );
}

#[test]
fn certificate_of_another_cluster_reports_the_mismatch() {
    let (mut ours, theirs) = (Site::new(), Site::new());
    ours.node(0, Some((200, "{}")));
    ours.node(1, Some((200, "{}")));
    // First use the certificate of another cluster's administrator. Then also trust that cluster's CA.
    for file in ["admin.pem", "admin.key"] {
        fs::copy(theirs.path("admin").join(file), ours.path("admin").join(file)).unwrap();
    }
    let refused = ours.run(&["domain", "add", "a.b"]);
    refused.assert_result(
        1,
        &[
            "node n1 (127.0.0.1 port ",
            " refuses ",
            "admin/admin.pem",
            "holdfast ca issue --admin NAME",
        ],
    );
    fs::copy(theirs.path("admin/ca.pem"), ours.path("admin/ca.pem")).unwrap();
    let distrusted = ours.run(&["status"]);
    distrusted.assert_result(1, &["admin/ca.pem does not trust", "same cluster, is the clock right"]);
}

#[test]
fn nodes_that_do_not_answer_are_named_with_their_address() {
    let mut site = Site::new();
    let ports = [site.close(0), site.close(1)];
    let list = site.run(&["domain", "list"]);
    let expected_addresses = ports.map(|port| format!("(127.0.0.1 port {port}) is not running, or listens elsewhere"));
    list.assert_result(
        1,
        &[
            "no node could handle the request:\n  node n1 ",
            &expected_addresses[0],
            &expected_addresses[1],
        ],
    );
    let unreachable_message =
        "no node can be reached from here: all are down, or this machine is cut off\n  node n1: at ";
    site.run(&["status"])
        .assert_result(1, &[unreachable_message, "connection refused"]);
    // An invalid address fails before any node is called or a password is requested.
    site.run(&["account", "add", "ann"])
        .assert_result(1, &["ann has no domain", "ann@example.org"]);
}

#[test]
fn unavailable_node_fails_over_to_the_next() {
    let mut site = Site::new();
    site.node(0, Some((503, "{\"kind\":\"unavailable\",\"error\":\"no leader\"}")));
    site.node(1, Some((200, "{}")));
    assert_eq!(site.run(&["domain", "add", "a.b"]).status, 0);
}

#[test]
fn refusal_is_not_retried_and_includes_advice() {
    let mut site = Site::new();
    site.node(
        0,
        Some((
            409,
            "{\"kind\":\"refused\",\"error\":\"no account has the address a@b.c\"}",
        )),
    );
    site.node(1, Some((200, "{}")));
    let refused = site.run(&["account", "disable", "a@b.c"]);
    refused.assert_result(
        1,
        &["no account has the address a@b.c; holdfast account list shows all accounts"],
    );
}

#[test]
fn list_of_accounts_is_advised_only_for_a_missing_account() {
    let mut site = Site::new();
    let refusal = "{\"kind\":\"refused\",\"error\":\"the account has no calendar x\"}";
    site.node(0, Some((409, refusal)));
    let refused = site.run(&["calendar", "publish", "a@b.c", "--calendar", "x"]);
    refused.assert_result(1, &["the account has no calendar x\n"]);
}

#[test]
fn rejected_administrator_is_not_reported_as_all_nodes_down() {
    let mut site = Site::new();
    let refused = "{\"kind\":\"refused\",\"error\":\"the certificate is not taken any more\"}";
    site.node(0, Some((409, refused)));
    site.node(1, Some((409, refused)));
    site.run(&["status"])
        .assert_result(1, &["the certificate is not taken any more"]);
}

#[test]
fn unanswered_change_exits_5_without_failover() {
    let mut site = Site::new();
    site.node(0, None);
    site.node(1, Some((200, "{}")));
    let unanswered = site.run(&["domain", "add", "a.b"]);
    unanswered.assert_result(
        5,
        &[
            "node n1 gave no answer",
            "may have taken effect or not",
            "check before you retry",
        ],
    );
    assert!(!unanswered.said.contains("http"), "{}", unanswered.said);
    // A query changes nothing, so it may be retried on another node.
    let mut query_site = Site::new();
    query_site.node(0, None);
    query_site.node(1, Some((200, "{\"rows\":[],\"more\":false}")));
    assert_eq!(query_site.run(&["domain", "list"]).status, 0);
}

#[test]
fn uncertain_failure_from_a_node_exits_5() {
    let mut site = Site::new();
    site.node(
        0,
        Some((504, "{\"kind\":\"uncertain\",\"error\":\"the leader did not say\"}")),
    );
    site.run(&["domain", "remove", "a.b"])
        .assert_result(5, &["it may have taken effect or not: the leader did not say"]);
}

#[test]
fn second_init_lists_existing_files_and_changes_nothing() {
    let site = Site::new();
    let before = fs::read(site.path("n1/founding.toml")).unwrap();
    let second_init = site.run(&["init"]);
    second_init.assert_result(
        1,
        &[
            "the cluster was not created",
            "are not overwritten",
            "admin/ca.pem",
            " more; ",
            "holdfast status shows that",
        ],
    );
    assert!(
        second_init.said.len() < 1_500,
        "not every file is listed: {}",
        second_init.said
    );
    assert_eq!(fs::read(site.path("n1/founding.toml")).unwrap(), before);
}

#[test]
fn demo_explains_why_it_cannot_start() {
    let site = Site::new();
    fs::remove_file(site.path("cluster.toml")).unwrap();
    site.run(&["demo", "--json"])
        .assert_result(1, &["writes no JSON", "status --json"]);
    let config = ToolOutput::from_output(Command::new(tool()).args(["demo", "--config", "x"]).output().unwrap());
    config.assert_result(1, &["name its directory with --dir DIR"]);
}
