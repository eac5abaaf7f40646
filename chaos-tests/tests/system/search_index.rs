//! The search index on real nodes: each node builds its own, and answers stay the same when files or nodes are lost.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::process::Command;

use chaos_tests::process::client::{ClientError, Imap, retry_while_temporary};
use chaos_tests::process::limits::WAIT_TIMEOUT;
use chaos_tests::process::{Cluster, Shape, directory, wait_until};

/// Every node has a replica of the only mail group.
const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 1,
    accounts: 1,
};
const USER: &str = "user1@demo.test";
const MESSAGES: u64 = 100;
/// A folder is indexed once this many messages wait.
const INDEX_THRESHOLD: u64 = 32;
const INDEXED: &str = "holdfast_index_messages_total";
const GOOD_READS: &str = "holdfast_index_reads_total{result=\"ok\"}";

fn has_needle(number: &u64) -> bool {
    number % 10 == 7
}

/// Appends messages whose subjects descend.
fn append_messages(cluster: &Cluster) {
    let mut session = Imap::log_in(cluster.port(1, 143), USER, "demo").expect("it lets in");
    for number in 1..=MESSAGES {
        let word = if has_needle(&number) { "needles" } else { "hay" };
        let message = format!(
            "Subject: s{:03}\r\n\r\nsome {word} in stack {number}\r\n",
            MESSAGES - number
        );
        let append = || session.append("INBOX", "", message.as_bytes(), false);
        retry_while_temporary(ClientError::is_temporary, append).expect("it is taken");
    }
}

fn assert_right_answers(cluster: &Cluster, node: u16) {
    let numbers = |command: &str, start: &str| -> Vec<u64> {
        let responses = retry_while_temporary(ClientError::is_temporary, || {
            let mut session = Imap::log_in(cluster.port(node, 143), USER, "demo")?;
            session.select("INBOX")?;
            session.untagged(command)
        });
        let responses = responses.unwrap_or_else(|error| panic!("{command} at n{node}: {error}"));
        let line = responses.lines().find_map(|line| line.strip_prefix(start));
        let words = line.expect("there is a result").split_whitespace();
        words.map(|word| word.parse().expect("a number")).collect()
    };
    let with_needle = Vec::from_iter((1..=MESSAGES).filter(has_needle));
    assert_eq!(numbers("SEARCH TEXT eedle", "* SEARCH"), with_needle, "n{node}");
    let by_subject = Vec::from_iter((1..=MESSAGES).rev());
    assert_eq!(numbers("SORT (SUBJECT) UTF-8 ALL", "* SORT"), by_subject, "n{node}");
}

/// Runs `holdfast index status --wait`, which has no timeout of its own.
fn wait_for_indexers(cluster: &Cluster) {
    let mut command = Command::new("timeout");
    command.arg(WAIT_TIMEOUT.as_secs().to_string());
    command
        .arg(directory().join("holdfast"))
        .arg("--dir")
        .arg(cluster.dir());
    let output = command.args(["index", "status", "--wait"]).output();
    let output = output.expect("the tool runs");
    // On a busy machine a node may miss a poll, which gives 3.
    assert!(matches!(output.status.code(), Some(0 | 3)), "{output:?}");
}

fn counter(cluster: &Cluster, node: u16, series: &str) -> u64 {
    let url = format!("http://127.0.0.1:{}/metrics", cluster.port(node, 91));
    let output = Command::new("curl").args(["-sSf", "--max-time", "60", &url]).output();
    let page = String::from_utf8(output.expect("curl runs").stdout).expect("text");
    let value = page.lines().find_map(|line| line.strip_prefix(series));
    let value = value.unwrap_or_else(|| panic!("n{node} does not show {series}"));
    value.trim().parse().expect("a whole number")
}

/// Reads a node's index files. Skips those that the node deletes meanwhile.
fn index_files(cluster: &Cluster, node: u16) -> BTreeMap<PathBuf, Vec<u8>> {
    let (mut files, mut pending_dirs) = (BTreeMap::new(), vec![cluster.node_dir(node).join("shelf1/index")]);
    while let Some(dir) = pending_dirs.pop() {
        for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
            let path = entry.path();
            if path.is_dir() {
                pending_dirs.push(path);
            } else if let Ok(bytes) = fs::read(&path) {
                files.insert(path, bytes);
            }
        }
    }
    files
}

fn largest_index_file(cluster: &Cluster, node: u16) -> (PathBuf, Vec<u8>) {
    let files = index_files(cluster, node).into_iter();
    files
        .max_by_key(|(_, bytes)| bytes.len())
        .expect("the node has index files")
}

/// Checks the answers of a node that has lost an index file, and waits until the node has indexed messages again.
fn search_and_wait_for_repair(cluster: &Cluster, node: u16, indexed_before: u64) {
    assert_right_answers(cluster, node);
    wait_until("the lost file is rebuilt", || {
        counter(cluster, node, INDEXED) > indexed_before
    });
    wait_for_indexers(cluster);
    assert!(!index_files(cluster, node).is_empty());
    assert_right_answers(cluster, node);
}

/// Damages a file at n1 and deletes one at n2. Neither node has searched yet, so neither has cached the file.
fn lose_files(cluster: &Cluster) {
    let indexed = counter(cluster, 1, INDEXED);
    let (path, bytes) = largest_index_file(cluster, 1);
    let damaged = Vec::from_iter(bytes.iter().map(|byte| !byte));
    fs::write(path, &damaged).expect("the file can be written");
    search_and_wait_for_repair(cluster, 1, indexed);
    wait_until("the damaged file is gone", || {
        index_files(cluster, 1).values().all(|bytes| *bytes != damaged)
    });

    let indexed = counter(cluster, 2, INDEXED);
    fs::remove_file(largest_index_file(cluster, 2).0).expect("the file can be deleted");
    search_and_wait_for_repair(cluster, 2, indexed);
}

fn rebuild_on_request(cluster: &Cluster) {
    let indexed = Vec::from_iter(cluster.nodes().map(|node| (node, counter(cluster, node, INDEXED))));
    let output = cluster.tool(&["index", "rebuild", USER]);
    assert!(output.status.success(), "{output:?}");
    for (node, before) in indexed {
        wait_until("the account is indexed again", || {
            counter(cluster, node, INDEXED) >= before + MESSAGES
        });
    }
    wait_for_indexers(cluster);

    let output = cluster.tool(&["index", "rebuild", "nobody@demo.test"]);
    let error = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(1), "{error}");
    assert!(error.contains("no account has the address nobody@demo.test"), "{error}");
}

#[test]
fn searches_give_the_same_answers_when_index_files_or_nodes_are_lost() {
    let mut cluster = Cluster::start(SHAPE);
    append_messages(&cluster);
    // A node queues a change shortly after applying it, so `--wait` alone could return too early.
    for node in cluster.nodes() {
        wait_until("the messages are indexed", || {
            counter(&cluster, node, INDEXED) > MESSAGES - INDEX_THRESHOLD
        });
    }
    wait_for_indexers(&cluster);
    for node in cluster.nodes() {
        assert!(!index_files(&cluster, node).is_empty(), "n{node} has no index files");
    }
    assert_right_answers(&cluster, 3);

    lose_files(&cluster);
    rebuild_on_request(&cluster);

    cluster.kill(1);
    cluster.wait_for_leaders();
    let reads = counter(&cluster, 2, GOOD_READS);
    assert_right_answers(&cluster, 2);
    assert!(counter(&cluster, 2, GOOD_READS) > reads, "n2 did not use its index");
}
