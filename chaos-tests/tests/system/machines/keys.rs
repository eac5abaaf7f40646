//! Node keys renew automatically, old and stolen keys grant no access, and mail clients resume their TLS sessions at any node.

use std::ffi::OsStr;
use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::Command;
use std::sync::Arc;

use chaos_tests::process::client::retry_while_temporary;
use chaos_tests::process::{Cluster, Shape, directory, wait_until};
use cluster_config::tls::{self, CertificateFiles, Credentials};
use cluster_config::{INVENTORY_FILE, Inventory};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{ClientConfig, ClientConnection, HandshakeKind, RootCertStore, StreamOwned};

use super::{check_output, deliver, eventually, expect, run_node_binary};

const RENEWED_KEY_FILE: &str = "renewed.key";
const SHAPE: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 1,
    accounts: 1,
};

#[test]
fn keys_renew_with_a_node_down_and_old_or_stolen_keys_are_rejected() {
    let mut cluster = Cluster::start(SHAPE);
    wait_for_renewals(&cluster, &[0, 0, 0]);
    let client = MailClient::wait_for_resumption(&cluster, 1, 3);

    renew_while_a_node_is_down(&mut cluster);
    MailClient::wait_for_resumption(&cluster, 1, 2);
    assert!(client.resumes(&cluster, 2), "the secret is only sealed again");
    former_key_is_rejected(&mut cluster);
    a_new_certificate_replaces_the_key(&mut cluster);

    keys_of_refused_node_are_rejected(&cluster);
}

#[test]
fn single_node_renews_its_key_and_can_be_restored() {
    let mut cluster = Cluster::start(Shape { nodes: 1, ..SHAPE });
    wait_for_renewals(&cluster, &[0]);
    cluster.stop_node(1);
    start_a_month_later(&mut cluster, 1);
    wait_for_renewals(&cluster, &[1]);
    cluster.stop_node(1);
    lose_system_disk(&cluster, 1);
    with_recovery_key(&cluster, &["node", "restore", "n1"]);
    cluster.start_node(1);
    cluster.wait_until_up(1);
    // The shelf cannot prove that it holds all acknowledged writes.
    wait_until("it serves", || {
        let _ = cluster.tool(&["group", "recover", "--accept-data-loss"]);
        cluster.status().0["groups"][0]["leader"].is_string()
    });
    wait_for_renewals(&cluster, &[0]);
    cluster.wait_for_events(&[], &["secrets-lost"]);
}

#[test]
fn restore_under_wrong_name_is_harmless_and_nodes_wait_for_secrets() {
    let mut cluster = Cluster::start(SHAPE);
    wait_for_renewals(&cluster, &[0, 0, 0]);
    let archive = cluster.dir().with_file_name("archive");
    eventually(&cluster, &format!("backup run --to {}", archive.display()), 0, "");
    cluster.stop_node(2);
    lose_system_disk(&cluster, 2);
    restore_n3_on_the_machine_of_n2(&cluster);
    eventually(&cluster, "shelf show n3/shelf1", 0, "shelf1");

    // Only n3 can decrypt the secrets now, and n3 is down.
    cluster.stop_node(3);
    cluster.stop_node(1);
    lose_system_disk(&cluster, 1);
    for node in [1, 2] {
        with_recovery_key(&cluster, &["node", "restore", &format!("n{node}")]);
        cluster.start_node(node);
    }
    eventually(&cluster, "status", 3, "which only n3 can pass on");
    cluster.start_node(3);
    eventually(&cluster, "status", 0, "");
    cluster.stop_node(3);
    eventually(&cluster, "backup run", 0, "");
}

/// Restores n3 on the machine of n2 by mistake, and then deletes the files that the tool names.
fn restore_n3_on_the_machine_of_n2(cluster: &Cluster) {
    // Real machines all have the same paths.
    let text = fs::read_to_string(cluster.file()).expect("the demo wrote it");
    let swapped = ["state_dir = \"n", "path = \"n"].iter().fold(text, |text, key| {
        let swap = |text: String, (from, to)| text.replace(&format!("{key}{from}"), &format!("{key}{to}"));
        [("2", "X"), ("3", "2"), ("X", "3")].into_iter().fold(text, swap)
    });
    let (file, dir) = (cluster.dir().join("swapped.toml"), cluster.node_dir(2));
    fs::write(&file, swapped).expect("it can be written");
    let mut tool = Command::new(directory().join("holdfast"));
    let refusal = tool.arg("--config").arg(&file).args(["node", "restore", "n3"]).output();
    check_output(&refusal.expect("it runs"), 1, "run holdfast node restore n2").unwrap();

    let mut restore_args = vec!["node", "restore", "n3", "--out", dir.to_str().expect("UTF-8")];
    check_output(&cluster.tool(&restore_args), 1, "node n3 still answers").unwrap();
    restore_args.push("--accept-risk");
    with_recovery_key(cluster, &restore_args);
    // The misplaced node has the same ports as the real n3, so it must have exited before opening any port.
    let mut node = Command::new(directory().join("holdfast-node"));
    let node_output = node.arg("--config").arg(&file).args(["--node", "n3"]).output();
    check_output(&node_output.expect("it runs"), 1, "shelf1 belongs to node n2").unwrap();

    let refusal = String::from_utf8(cluster.tool(&["node", "restore", "n2"]).stderr).expect("UTF-8");
    assert!(refusal.contains("has the files of n3, not of n2"), "{refusal}");
    let (_, files) = refusal.rsplit_once(": ").expect("a list");
    for file in files.split_whitespace() {
        fs::remove_file(file).expect("it is there");
    }
}

/// Removes the files in the state directory of a node. The shelf is in the same directory.
fn lose_system_disk(cluster: &Cluster, node: u16) {
    for file in fs::read_dir(cluster.node_dir(node)).expect("it is there").flatten() {
        if file.path().is_file() {
            fs::remove_file(file.path()).expect("it can be removed");
        }
    }
}

fn renew_while_a_node_is_down(cluster: &mut Cluster) {
    let tool_inventory = cluster.dir().join("admin").join(INVENTORY_FILE);
    let old_inventory = fs::read(&tool_inventory).expect("the tool wrote it");
    cluster.stop_node(3);
    cluster.stop_node(2);
    let obstacle = cluster.node_dir(2).join(format!("{RENEWED_KEY_FILE}.tmp"));
    fs::create_dir(&obstacle).expect("it is new");
    start_a_month_later(cluster, 2);
    eventually(cluster, "status", 3, "it cannot renew its key");
    fs::remove_dir(obstacle).expect("it is empty");
    cluster.wait_for_events(&[], &["key-failed", "key-renewed"]);
    cluster.stop_node(1);
    start_a_month_later(cluster, 1);
    wait_for_renewals(cluster, &[1, 1, 0]);

    // Neither n3 nor this tool knows of the new keys.
    fs::write(tool_inventory, old_inventory).expect("it can be written");
    expect(cluster, "shelf show n1/shelf1", 0, "shelf1");
    cluster.start_node(3);
    cluster.wait_until_up(3);
    deliver(cluster.port(3, 24), 0);
    wait_for_renewals(cluster, &[1, 1, 0]);
}

/// The directory is unavailable in this state, so only the inventory files record the keys.
fn former_key_is_rejected(cluster: &mut Cluster) {
    cluster.kill_all(&[1, 2, 3]);
    let (renewed, moved_key) = (
        cluster.node_dir(2).join(RENEWED_KEY_FILE),
        cluster.dir().join(RENEWED_KEY_FILE),
    );
    fs::rename(&renewed, &moved_key).expect("it is on the same disk");
    cluster.start_node(2);
    eventually(
        cluster,
        "shelf show n2/shelf1",
        1,
        "presented a key that is no longer valid",
    );
    cluster.start_node(3);
    wait_until("n2 is told", || !cluster.is_running(2));
    let log = fs::read_to_string(cluster.node_dir(2).join("log")).expect("it has one");
    let expected_log_text = "says node n3, and no other node answers it. This state directory is an old copy";
    assert!(
        log.contains(expected_log_text) && log.contains("holdfast ca issue --node n2"),
        "{log}"
    );
    fs::rename(moved_key, renewed).expect("it is on the same disk");
    // By the real clock, the node's key was created in the future, so the node would renew the key.
    start_a_month_later(cluster, 1);
}

fn a_new_certificate_replaces_the_key(cluster: &mut Cluster) {
    let (state_dir, new) = (cluster.node_dir(2), cluster.dir().join("new"));
    let [from, out] = [&state_dir, &new].map(|dir| dir.to_str().expect("UTF-8"));
    with_recovery_key(cluster, &["ca", "issue", "--node", "n2", "--from", from, "--out", out]);
    let swap = || {
        for [current_path, new_path] in ["node.pem", "node.key"].map(|file| [state_dir.join(file), new.join(file)]) {
            let [ours, theirs] = [&current_path, &new_path].map(|file| fs::read(file).expect("it is there"));
            fs::write(current_path, theirs).expect("it can be written");
            fs::write(new_path, ours).expect("it can be written");
        }
    };
    swap();
    cluster.start_node(2);
    wait_for_renewals(cluster, &[1, 0, 0]);
    cluster.stop_node(2);
    swap();
    check_output(
        &run_node_binary(cluster, 2, &[]),
        78,
        "the key of node n2 no longer counts",
    )
    .unwrap();
    swap();
    cluster.start_node(2);
    cluster.wait_until_up(2);
    cluster.wait_until_fully_replicated();
}

fn keys_of_refused_node_are_rejected(cluster: &Cluster) {
    // A handshake that overlaps the rotation resumes with the old key and gets a ticket under the new one. That can happen to only
    // one of two clients.
    let clients = [(); 2].map(|()| MailClient::wait_for_resumption(cluster, 3, 1));
    eventually(cluster, "node refuse n3 --accept-risk", 0, "is refused");
    wait_until("n3 stops", || !cluster.is_running(3));
    assert!(is_accepted_by_admin_port(
        cluster,
        &cluster.dir().join("admin"),
        "admin"
    ));
    assert!(!is_accepted_by_admin_port(cluster, &cluster.node_dir(3), "node"));
    wait_until("n1 has other ticket keys", || {
        !clients.iter().all(|client| client.resumes(cluster, 1))
    });
    MailClient::wait_for_resumption(cluster, 1, 2);
}

fn start_a_month_later(cluster: &mut Cluster, node: u16) {
    let wrapper = ["sh", "-c", r#"exec "$0" "$@" --key-clock-ahead 31"#];
    cluster.start_node_under(node, &wrapper.map(OsStr::new));
    cluster.wait_until_up(node);
}

/// Waits until the tool and all running nodes have saved keys with this renewal count.
#[track_caller]
fn wait_for_renewals(cluster: &Cluster, expected: &[u32]) {
    let renewals = |dir: &Path| {
        let inventory = Inventory::load(dir).expect("it is whole")?;
        let keys = inventory
            .nodes
            .iter()
            .map(|node| Some(inventory.key(node.id)?.renewals));
        keys.collect::<Option<Vec<_>>>()
    };
    wait_until(&format!("keys are renewed {expected:?} times"), || {
        let _ = cluster.status();
        let running = cluster.nodes().filter(|node| cluster.is_running(*node));
        let mut dirs = running
            .map(|node| cluster.node_dir(node))
            .chain([cluster.dir().join("admin")]);
        dirs.all(|dir| renewals(&dir).is_some_and(|found| found == expected))
    });
}

fn with_recovery_key(cluster: &Cluster, arguments: &[&str]) {
    let key = cluster.recovery_key();
    check_output(&cluster.tool_with_stdin(key, arguments), 0, "").unwrap();
}

fn connect(config: Arc<ClientConfig>, port: u16) -> StreamOwned<ClientConnection, TcpStream> {
    let connection = ClientConnection::new(config, "127.0.0.1".try_into().expect("a name"));
    let socket = TcpStream::connect(("127.0.0.1", port)).expect("the node listens");
    StreamOwned::new(connection.expect("it is set up"), socket)
}

/// Whether the admin port of n1 answers a client that presents these certificate files.
fn is_accepted_by_admin_port(cluster: &Cluster, dir: &Path, name: &str) -> bool {
    let credentials = Credentials::load(&CertificateFiles::named(dir, name), &dir.join(tls::AUTHORITY_FILE));
    let config = tls::admin_client_config(&credentials.expect("they can be read")).expect("they fit");
    let mut stream = connect(Arc::new(config), cluster.port(1, 90));
    stream.write_all(b"GET / HTTP/1.1\r\nhost: n1\r\n\r\n").is_ok() && stream.read_exact(&mut [0]).is_ok()
}

/// A client of IMAP over TLS that keeps its latest tickets.
struct MailClient(Arc<ClientConfig>);

impl MailClient {
    /// Waits until a TLS session with one node can be resumed at the other node, and returns the client that resumed it.
    #[track_caller]
    fn wait_for_resumption(cluster: &Cluster, first: u16, second: u16) -> Self {
        let mut roots = RootCertStore::empty();
        let authority = CertificateDer::from_pem_file(cluster.node_dir(1).join(tls::AUTHORITY_FILE));
        roots.add(authority.expect("it can be read")).expect("it is a CA");
        let attempt = || {
            let config = ClientConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into())
                .with_safe_default_protocol_versions()
                .unwrap()
                .with_root_certificates(roots.clone());
            let client = Self(Arc::new(config.with_no_client_auth()));
            (!client.resumes(cluster, first) && client.resumes(cluster, second))
                .then_some(client)
                .ok_or(())
        };
        retry_while_temporary(|()| true, attempt).expect("both nodes have the same ticket keys")
    }

    fn resumes(&self, cluster: &Cluster, node: u16) -> bool {
        let mut stream = connect(self.0.clone(), cluster.port(node, 993));
        // New tickets come before the greeting.
        stream.read_exact(&mut [0]).expect("it is greeted");
        stream.conn.handshake_kind() == Some(HandshakeKind::Resumed)
    }
}
