//! Grows a one-shelf cluster to three nodes, with its mail in place.

use std::fmt::Write as _;
use std::fs;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;

use chaos_tests::process::client::{ClientError, Imap, retry_while_temporary};
use chaos_tests::process::limits::POLL_INTERVAL;
use chaos_tests::process::{Cluster, Shape, wait_until};
use serde_json::Value;

use super::{USER, check_output, deliver, eventually, expect, join};

const NEW_USER: &str = "new@demo.test";

#[test]
fn one_shelf_grows_to_three_nodes_and_five_voters_and_back_under_clients() {
    let shape = Shape {
        nodes: 1,
        shelves: 1,
        groups: 1,
        accounts: 1,
    };
    let mut cluster = Cluster::start_with_spare_ports(shape, 2);
    let mut reader = Imap::log_in(cluster.port(1, 143), USER, "demo").expect("it is served");
    let (port, (stop, stopped)) = (cluster.port(1, 24), mpsc::channel::<()>());
    deliver(port, 0);
    let sender = thread::spawn(move || {
        let mut accepted = 1;
        while stopped.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
            deliver(port, accepted);
            accepted += 1;
        }
        accepted
    });

    expect(&cluster, "group resize --replicas 2", 2, "1, 3, 5");
    expect(&cluster, "group resize --replicas 3", 1, "need 3 shelves");
    expect(&cluster, "node drain n1", 1, "it has the only replica");
    add_nodes(&mut cluster);
    // No change can finish without n3, so the status does not change.
    cluster.kill(3);
    expect(&cluster, "group resize --replicas 3", 0, "voters of the directory: 3");
    eventually(&cluster, "status", 3, "resizing: 0 of 1 mail groups have 3 replicas");
    expect(&cluster, "status", 3, "survives now: no loss");
    cluster.start_node(3);
    wait_for_voters(&cluster, &[3, 3]);
    eventually(&cluster, "status", 0, "any one node");

    expect(&cluster, "group resize --groups 4097", 1, "at most 4096");
    expect(&cluster, "group resize --groups 1025", 1, "would run 1025 replicas");
    expect(&cluster, "group resize --replicas 5 --groups 2", 0, "mail groups: 2");
    wait_for_voters(&cluster, &[5, 5, 5]);
    let added = cluster.tool_with_stdin(
        "a-long-password",
        &["account", "add", NEW_USER, "--password-stdin", "--json"],
    );
    check_output(&added, 0, "\"group\": 2").unwrap();
    expect(&cluster, "group resize --directory 3", 1, "--accept-risk");
    expect(
        &cluster,
        "group resize --replicas 3 --directory 3 --accept-risk",
        0,
        "group: 3",
    );
    wait_for_voters(&cluster, &[3, 3, 3]);

    drop(stop);
    let accepted = sender.join().expect("every message is taken");
    cluster.wait_until_delivered();
    assert_eq!(reader.select("INBOX").expect("its session goes on").exists, accepted);

    // The first machine dies, and the groups shrink to the remaining nodes.
    cluster.kill(1);
    eventually(&cluster, "group resize --replicas 1 --accept-risk", 0, "group: 1");
    wait_until("each mail group has one replica", || {
        group_sizes(&cluster.status().0)[1..] == [1, 1]
    });
    for (node, user, password, count) in [(2, USER, "demo", accepted), (3, NEW_USER, "a-long-password", 0)] {
        let selection = retry_while_temporary(ClientError::is_temporary, || {
            Imap::log_in(cluster.port(node, 143), user, password)?.select("INBOX")
        });
        assert_eq!(selection.expect("it is served").exists, count);
    }
}

/// Adds two nodes with two shelves each.
fn add_nodes(cluster: &mut Cluster) {
    let mut text = fs::read_to_string(cluster.file()).expect("the demo wrote it");
    for n in [2, 3] {
        write!(
            text,
            "\n[[node]]\nname = 'n{n}'\nhost = '127.0.0.1'\nbind = ['127.0.0.1']\nbase_port = {}\nstate_dir = 'n{n}'\n\
             shelf = [{{ name = 'a', path = 'n{n}/a' }}, {{ name = 'b', path = 'n{n}/b' }}]\n",
            cluster.port(n, 0)
        )
        .expect("a string takes it");
        fs::write(cluster.file(), &text).expect("it can be written");
        join(cluster, "add", n);
    }
}

fn group_sizes(status: &Value) -> Vec<usize> {
    let groups = status["groups"].as_array().expect("a list").iter();
    groups
        .map(|group| group["replicas"].as_array().expect("a list").len())
        .collect()
}

/// Waits until the cluster is healthy, and the groups have the given number of voters and no learners.
#[track_caller]
fn wait_for_voters(cluster: &Cluster, voters: &[usize]) {
    let poll = || {
        let (status, code) = cluster.status();
        let groups = status["groups"].to_string();
        let is_reached = code == Some(0) && group_sizes(&status) == voters && !groups.contains("learner");
        is_reached.then_some(()).ok_or(groups)
    };
    retry_while_temporary(|_| true, poll).expect("the goal is reached");
}
