//! Starts a node with unusable inputs. It must report the file, key and remedy, and exit, while the other nodes serve.

use std::ffi::OsStr;
use std::fs;
use std::net::{TcpListener, UdpSocket};
use std::path::Path;

use chaos_tests::process::{Cluster, Shape, wait_for_ok};
use rcgen::{CertificateParams, KeyPair, date_time_ymd};

use super::support::BackgroundClient;

const THREE_NODES: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 1,
    accounts: 3,
};
/// Runs a program with the directory in `$0` read-only, regardless of the user's permissions.
const READ_ONLY_WRAPPER: &str = r#"mount --bind "$0" "$0" && mount -o remount,ro,bind "$0" && exec "$@""#;

/// A cluster of which the third node is down.
struct Rig {
    cluster: Cluster,
}

impl Rig {
    fn assert_start_fails(&mut self, file: &str, parts: &[&str]) {
        let file = self.cluster.dir().join(file);
        let output = self.cluster.run_failing_node(3, &file);
        for part in parts {
            assert!(output.contains(part), "{part:?} is not said:\n{output}");
        }
    }

    /// Waits until the operator's tool says that the third node's shelf cannot be used, and why.
    fn wait_until_shelf_is_unusable(&self, expected_reason: &str) {
        wait_for_ok(&format!("the reason is {expected_reason:?}"), || {
            let shelf = self.cluster.wait_for_shelf(3, 1, &["link-down"]);
            let reason = shelf["reason"].as_str().unwrap_or_default();
            if reason.contains(expected_reason) {
                Ok(())
            } else {
                Err(shelf)
            }
        });
    }

    /// Replaces one of the third node's files while `test` runs.
    fn with_file(&mut self, name: &str, contents: &[u8], test: impl FnOnce(&mut Self)) {
        let path = self.cluster.node_dir(3).join(name);
        let original = fs::read(&path).expect("the bootstrap created the file");
        fs::write(&path, contents).expect("writes");
        test(self);
        fs::write(&path, original).expect("writes");
    }

    fn file_of(&self, node: u16, name: &str) -> Vec<u8> {
        fs::read(self.cluster.node_dir(node).join(name)).expect("it was founded")
    }
}

#[test]
fn startup_failure_reports_its_cause_and_other_nodes_keep_serving() {
    let mut rig = Rig {
        cluster: Cluster::start(THREE_NODES),
    };
    rig.cluster.kill(3);
    let background = BackgroundClient::start(&rig.cluster, 1);
    cluster_files(&mut rig);
    ports_in_use(&mut rig);
    shelves(&mut rig);
    certificates(&mut rig);
    rig.cluster.start_node(3);
    rig.cluster.wait_until_up(3);
    background.stop_and_assert_served();
}

fn cluster_files(rig: &mut Rig) {
    rig.assert_start_fails("none.toml", &["none.toml", "No such file"]);
    let invalid_file = rig.cluster.dir().join("odd.toml");
    fs::write(&invalid_file, "[[node]\nname =").expect("writes");
    rig.assert_start_fails("odd.toml", &["odd.toml:1", "docs/admin/cluster-file.md"]);
    fs::write(&invalid_file, b"[cluster]\nname = \"\xff\"").expect("writes");
    rig.assert_start_fails("odd.toml", &["odd.toml"]);
    let file = fs::read_to_string(rig.cluster.dir().join("cluster.toml")).expect("the cluster file exists");
    let (base, other) = (rig.cluster.port(3, 0), rig.cluster.port(2, 0));
    let clash = file.replace(&format!("base_port = {base}"), &format!("base_port = {other}"));
    fs::write(&invalid_file, clash).expect("writes");
    rig.assert_start_fails("odd.toml", &["node n2 is on 127.0.0.1 too", "its own base_port"]);
}

fn ports_in_use(rig: &mut Rig) {
    let address = ("127.0.0.1", rig.cluster.port(3, 143));
    let other = TcpListener::bind(address).expect("n3 is down");
    let expected_error = format!("take the imap port 127.0.0.1:{}", address.1);
    rig.assert_start_fails("cluster.toml", &[&expected_error, "another port"]);
    drop(other);
    let other = UdpSocket::bind(("127.0.0.1", rig.cluster.port(3, 900))).expect("n3 is down");
    let port = rig.cluster.port(3, 900).to_string();
    rig.assert_start_fails("cluster.toml", &[&port, "in use"]);
    drop(other);
}

/// A node without its only shelf serves from the other nodes, reports the reason, and uses the shelf as soon as it is back.
fn shelves(rig: &mut Rig) {
    let shelf = rig.cluster.node_dir(3).join("shelf1");
    let aside = shelf.with_extension("aside");
    fs::rename(&shelf, &aside).expect("moves");
    rig.cluster.start_node(3);
    rig.cluster.wait_until_up(3);
    rig.wait_until_shelf_is_unusable("is its disk mounted?");
    BackgroundClient::start(&rig.cluster, 3).stop_and_assert_served();
    fs::create_dir(&shelf).expect("makes");
    rig.wait_until_shelf_is_unusable("is empty: is its disk mounted?");
    assert_eq!(
        fs::read_dir(&shelf).expect("lists").count(),
        0,
        "nothing is written there"
    );
    let identity = fs::read_dir(rig.cluster.node_dir(2).join("shelf1")).expect("lists");
    for entry in identity.filter_map(Result::ok).filter(|entry| entry.path().is_file()) {
        fs::copy(entry.path(), shelf.join(entry.file_name())).expect("copies");
    }
    rig.wait_until_shelf_is_unusable("belongs to another node");
    let trust = ["shelf", "trust", "n3/shelf1"];
    assert_eq!(rig.cluster.tool(&trust).status.code(), Some(1), "it is not in use");
    fs::remove_dir_all(&shelf).expect("removes");
    fs::rename(&aside, &shelf).expect("moves");
    rig.cluster.wait_for_shelf(3, 1, &["suspect"]);
    assert_eq!(rig.cluster.tool_json(&trust)["done"], "trusted");
    rig.cluster
        .wait_for_events(&["--shelf", "n3/shelf1"], &["shelf-back", "shelf-healthy"]);
    let events = rig.cluster.tool_json(&["events", "--shelf", "n3/shelf1"]).to_string();
    assert!(events.contains("an administrator has ended its probation"), "{events}");
    rig.cluster.kill(3);
    let wrapper = ["unshare", "--mount", "--map-root-user", "sh", "-c", READ_ONLY_WRAPPER].map(OsStr::new);
    let wrapper = [&wrapper[..], &[shelf.as_os_str()]].concat();
    rig.cluster.start_node_under(3, &wrapper);
    rig.cluster.wait_until_up(3);
    rig.wait_until_shelf_is_unusable("Read-only file system");
    rig.cluster.kill(3);
}

fn certificates(rig: &mut Rig) {
    let (other_node, authority) = (rig.file_of(2, "node.pem"), rig.file_of(3, "ca.pem"));
    rig.with_file("node.pem", &other_node, |rig| {
        rig.assert_start_fails("cluster.toml", &["the certificate of node n3 is for node"]);
    });
    rig.with_file("service.pem", &authority, |rig| {
        let parts = ["service.key", "does not match the certificate", "service.pem"];
        rig.assert_start_fails("cluster.toml", &parts);
    });
    rig.with_file("service.pem", b"garbage", |rig| {
        rig.assert_start_fails("cluster.toml", &["service.pem", "there is none in it"]);
    });
    // Users see a warning, and mail keeps flowing.
    let key = KeyPair::generate().expect("random bytes");
    let mut expired = CertificateParams::new(["localhost".to_owned()]).expect("a name");
    expired.not_before = date_time_ymd(2020, 1, 1);
    expired.not_after = date_time_ymd(2021, 1, 1);
    let expired = expired.self_signed(&key).expect("signs").pem();
    rig.with_file("service.pem", expired.as_bytes(), |rig| {
        rig.with_file("service.key", key.serialize_pem().as_bytes(), |rig| {
            rig.cluster.start_node(3);
            rig.cluster.wait_until_up(3);
            BackgroundClient::start(&rig.cluster, 3).stop_and_assert_served();
            rig.cluster.kill(3);
        });
    });
    assert_logged(
        &rig.cluster.node_dir(3).join("log"),
        &["will not trust this node", "expired"],
    );
}

fn assert_logged(log: &Path, parts: &[&str]) {
    let log = fs::read_to_string(log).expect("there is a log");
    let is_logged = log.lines().any(|line| parts.iter().all(|part| line.contains(part)));
    assert!(is_logged, "{parts:?} is not said:\n{log}");
}
