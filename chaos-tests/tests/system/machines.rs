//! Nodes and shelves are added and removed while one client delivers mail and another keeps its session open.

mod certificates;
mod keys;
mod resize;

use std::collections::BTreeSet;
use std::fs;
use std::process::{Command, Output};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::thread;

use chaos_tests::process::client::{ClientError, Imap, Smtp, SmtpProtocol, retry_while_temporary};
use chaos_tests::process::limits::POLL_INTERVAL;
use chaos_tests::process::{Cluster, Shape, directory, wait_until};
use cluster_config::{INVENTORY_FILE, Inventory};

const USER: &str = "user1@demo.test";

#[test]
fn node_and_shelf_changes_work_under_client_load() {
    let shape = Shape {
        nodes: 3,
        shelves: 1,
        groups: 1,
        accounts: 1,
    };
    let mut cluster = Cluster::start_with_spare_ports(shape, 1);
    let mut reader = Imap::log_in(cluster.port(1, 143), USER, "demo").expect("it is served");
    let (port, (stop, stopped)) = (cluster.port(1, 24), mpsc::channel::<()>());
    let sender = thread::spawn(move || {
        let mut accepted = 0;
        while stopped.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
            deliver(port, accepted);
            accepted += 1;
        }
        accepted
    });

    add_a_node_while_another_is_down(&mut cluster);
    wait_for_nodes_in_zone(&cluster, &[1, 2, 3, 4]);
    exchange_a_shelf(&cluster);
    drain_and_remove_a_node(&cluster);
    replace_a_lost_disk(&cluster);
    replace_a_lost_node(&mut cluster);
    refuse_a_running_node(&cluster);

    drop(stop);
    let accepted = sender.join().expect("every message is taken");
    cluster.wait_until_delivered();
    let mut newest = Imap::log_in(cluster.port(3, 143), USER, "demo").expect("it is served");
    for session in [&mut reader, &mut newest] {
        assert_eq!(session.select("INBOX").expect("it is shown").exists, accepted);
    }
    assert_refusal_survives_restarts(&mut cluster);
}

fn add_a_node_while_another_is_down(cluster: &mut Cluster) {
    expect(cluster, "node drain n2", 1, "Add a node or shelf first");
    cluster.stop_node(3);
    let old_config = fs::read_to_string(cluster.file()).expect("the demo wrote it");
    let new = format!(
        "{old_config}\n[[node]]\nname = 'n4'\nhost = '127.0.0.1'\nbind = ['127.0.0.1']\nbase_port = {}\nstate_dir = 'n4'\n\
         shelf = [{{ name = 'a', path = 'n4/a' }}]\n",
        cluster.port(4, 0)
    );
    fs::write(cluster.file(), &new).expect("it can be written");
    // Simulate the leftovers of an interrupted command.
    fs::create_dir(cluster.node_dir(4)).expect("it is new");
    for file in [INVENTORY_FILE, "node.key.new"] {
        fs::write(cluster.node_dir(4).join(file), "").expect("it can be written");
    }
    join(cluster, "add", 4);
    expect(cluster, "node add n4 --here", 0, "in the cluster already");

    // Neither n3 nor this administrator knows of n4.
    fs::write(cluster.file(), old_config).expect("it can be written");
    fs::remove_file(cluster.dir().join("admin").join(INVENTORY_FILE)).expect("the tool wrote it");
    cluster.start_node(3);
    eventually(cluster, "status", 0, "is missing from the cluster file");
    assert_eq!(cluster.status().0["nodes"][3]["name"], "n4");
    wait_until("n3 knows n4", || {
        Inventory::load(&cluster.node_dir(3))
            .expect("it is whole")
            .is_some_and(|known| known.node("n4").is_some())
    });
    fs::write(cluster.file(), new).expect("it can be written");
}

/// Waits until the DNS zone of n1 directs clients to exactly these nodes (incident i17). The nodes share an address, so they are
/// identified by port.
fn wait_for_nodes_in_zone(cluster: &Cluster, nodes: &[u16]) {
    let expected_ports = nodes
        .iter()
        .map(|node| format!("0 1 {} mail.demo.test.", cluster.port(*node, 993)));
    let expected_ports = BTreeSet::from_iter(expected_ports);
    let port = cluster.port(1, 53).to_string();
    let question = ["+short", "@127.0.0.1", "-p", &port, "_imaps._tcp.mail.demo.test", "SRV"];
    wait_until(&format!("the zone names {nodes:?}"), || {
        let dig_output = Command::new("dig").args(question).output();
        let answer = dig_output.expect("dig is there, as .ci/packages wants it").stdout;
        BTreeSet::from_iter(String::from_utf8_lossy(&answer).lines().map(str::to_owned)) == expected_ports
    });
}

fn exchange_a_shelf(cluster: &Cluster) {
    expect(cluster, "shelf add n1/b", 1, "add it to the shelves of the node");
    let text = fs::read_to_string(cluster.file()).expect("it was read before");
    let table = "[[node.shelf]]\nname = 'b'\npath = 'n1/b'\nweight = 200\n\n[[node.shelf]]";
    fs::write(cluster.file(), text.replacen("[[node.shelf]]", table, 1)).expect("it can be written");
    expect(cluster, "shelf add n1/b --accept-risk", 0, "weight 200");
    expect(cluster, "shelf add n1/b", 0, "weight 200");
    expect(cluster, "shelf remove n1/shelf1", 1, "still holds replicas");
    eventually(cluster, "shelf drain n1/shelf1", 0, "n1/shelf1: it is empty");
    expect(cluster, "shelf remove n1/shelf1", 0, "is removed");
    eventually(cluster, "shelf show n1/shelf1", 1, "has no shelf");
    expect(cluster, "shelf add n1/shelf1", 1, "empty the directory first");
}

/// The lost disk is the only shelf of the node that serves the clients.
fn replace_a_lost_disk(cluster: &Cluster) {
    let replicas = || {
        let shelf_info = cluster.tool_json(&["shelf", "show", "n1/b"]);
        let replicas = shelf_info["replicas"].as_array().expect("a list").iter();
        Vec::from_iter(replicas.map(|replica| replica["replica"].clone()))
    };
    cluster.wait_until_fully_replicated();
    let (dir, old) = (cluster.node_dir(1).join("b"), replicas());
    expect(cluster, "shelf replace n1/b", 1, "is in use");
    fs::rename(&dir, cluster.dir().join("lost-disk")).expect("it is on the same disk");
    cluster.wait_for_shelf(1, 1, &["link-down"]);
    fs::create_dir(&dir).expect("it is new");
    eventually(cluster, "shelf replace n1/b", 0, "n1/b");
    wait_until("the new disk has new replicas", || {
        let new = replicas();
        !new.is_empty() && new.iter().all(|replica| !old.contains(replica))
    });
    cluster.wait_until_fully_replicated();
}

fn drain_and_remove_a_node(cluster: &Cluster) {
    expect(cluster, "shelf remove n2/shelf1", 1, "would have no shelf");
    expect(cluster, "node remove n2", 1, "still holds replicas");
    eventually(cluster, "node drain n2", 0, "n2: it is empty");
    wait_for_nodes_in_zone(cluster, &[1, 3, 4]);
    for _ in 0..2 {
        expect(cluster, "node remove n2", 0, "is removed");
    }
    wait_until("n2 stops", || !cluster.is_running(2));
    eventually(cluster, "status", 0, "node n2 was removed");
}

fn replace_a_lost_node(cluster: &mut Cluster) {
    // The directory counts a new replica a moment after its group does.
    eventually(cluster, "node replace n3", 1, "still runs");
    cluster.kill(3);
    eventually(cluster, "node remove n4", 1, "no majority that runs");
    expect(cluster, "node remove n4 --accept-risk", 1, "no majority that runs");
    expect(cluster, "node replace n3 --here", 1, "files of an earlier node");
    fs::rename(cluster.node_dir(3), cluster.dir().join("lost")).expect("it is on the same disk");
    join(cluster, "replace", 3);
    cluster.wait_until_fully_replicated();
}

fn refuse_a_running_node(cluster: &Cluster) {
    let file = cluster.node_dir(4).join(INVENTORY_FILE);
    let saved_inventory = fs::read(&file).expect("it has one");
    eventually(cluster, "node refuse n4", 1, "at once, add --accept-risk");
    expect(cluster, "node refuse n4 --accept-risk", 0, "are abandoned");
    wait_until("n4 stops", || !cluster.is_running(4));
    wait_until("status does not count on the mail of n4", || {
        cluster.status().0["survival"]["mail"]["nodes_any"] == 0
    });
    // Restore the inventory, as a backup of that machine from before the refusal would.
    fs::write(file, saved_inventory).expect("it can be written");
    fs::remove_dir_all(cluster.node_dir(4).join("a")).expect("it was there");
}

/// The directory is unavailable in this state, so only the inventory files record the refusal.
fn assert_refusal_survives_restarts(cluster: &mut Cluster) {
    cluster.kill_all(&[1, 3]);
    cluster.start_node(4);
    cluster.wait_until_up(4);
    // The tool mistakes n4 for n3.
    let text = fs::read_to_string(cluster.file()).expect("it was read before");
    let (without_n4, _) = text.rsplit_once("[[node]]").expect("it is the last one");
    let [n3, n4] = [3, 4].map(|node| format!("base_port = {}", cluster.port(node, 0)));
    fs::write(cluster.file(), without_n4.replace(&n3, &n4)).expect("it can be written");
    expect(cluster, "shelf show n3/shelf1", 1, "a removed node");
    fs::write(cluster.file(), &text).expect("it can be written");

    fs::remove_dir_all(cluster.node_dir(3).join("shelf1")).expect("it was there");
    cluster.start_node(3);
    wait_until("n4 is told", || !cluster.is_running(4));
    check_output(
        &run_node_binary(cluster, 4, &[]),
        78,
        "says node n3, and no other node answers it. Its data is not deleted. If no administrator has removed, replaced",
    )
    .unwrap();
}

/// Follows the steps that the tool prints.
fn join(cluster: &mut Cluster, verb: &str, node: u16) {
    let key = cluster.recovery_key();
    let arguments = ["node", verb, &format!("n{node}"), "--here"];
    check_output(&cluster.tool_with_stdin(key, &arguments), 0, "as that user").unwrap();
    check_output(&cluster.tool(&arguments), 0, "was already registered").unwrap();
    check_output(&run_node_binary(cluster, node, &["--init-shelves"]), 0, "shelf made").unwrap();
    cluster.start_node(node);
    cluster.wait_until_up(node);
}

fn run_node_binary(cluster: &Cluster, node: u16, extra_args: &[&str]) -> Output {
    let mut command = Command::new(directory().join("holdfast-node"));
    command
        .arg("--config")
        .arg(cluster.file())
        .args(["--node", &format!("n{node}")]);
    command.args(extra_args).output().expect("it runs")
}

fn check_output(output: &Output, status: i32, expected_text: &str) -> Result<(), String> {
    let output_text = String::from_utf8_lossy(&output.stdout) + String::from_utf8_lossy(&output.stderr);
    let is_expected = output.status.code() == Some(status) && output_text.contains(expected_text);
    is_expected
        .then_some(())
        .ok_or_else(|| format!("{}: {output_text}", output.status))
}

#[track_caller]
fn expect(cluster: &Cluster, line: &str, status: i32, expected_text: &str) {
    check_output(&cluster.tool(&Vec::from_iter(line.split(' '))), status, expected_text).expect(line);
}

#[track_caller]
fn eventually(cluster: &Cluster, line: &str, status: i32, expected_text: &str) {
    retry_while_temporary(
        |_| true,
        || check_output(&cluster.tool(&Vec::from_iter(line.split(' '))), status, expected_text),
    )
    .expect(line);
}

fn deliver(port: u16, number: u32) {
    let message = format!("Message-ID: <{number}@client.example>\r\n\r\nx\r\n");
    let delivery = retry_while_temporary(ClientError::is_temporary, || {
        let mut lmtp = Smtp::connect(port, SmtpProtocol::Lmtp)?;
        let delivery = lmtp.deliver("a@client.example", &[USER.to_owned()], message.as_bytes());
        delivery.into_iter().collect::<Result<Vec<_>, _>>()
    });
    delivery.expect("it is taken");
}
