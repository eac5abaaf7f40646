//! Disaster recovery: all machines are lost, and the cluster is rebuilt on others from its backup (DESIGN D31).

use std::fs::{self, File};
use std::path::Path;
use std::process::{Child, Command};

use chaos_tests::clients::{Endpoint, Python};
use chaos_tests::process::client::Imap;
use chaos_tests::process::{Cluster, directory, wait_until};
use chaos_tests::released::{assert_success, back_up, raise_level, released_dir};
use chaos_tests::sending::{Receiver, relay_to, send};
use cluster_config::BootstrapPlan;
use cluster_config::restored::SOURCE_FILE;
use serde_json::{Value, json};

use super::recorded::Recorded;
use super::{PASSWORD, assert_mail_intact, assert_still_queued, assert_tool_output, reinstate_accounts};
use crate::restore_point::restore_point;

fn path_str(path: &Path) -> &str {
    path.to_str().expect("UTF-8")
}

/// Returns the Message-IDs of outbound mail that is queued for this reason.
fn queued(cluster: &Cluster, reason: &str) -> Vec<Value> {
    let rows = cluster.queued().into_iter().filter(|row| row["reason"] == reason);
    let mut ids = Vec::from_iter(rows.map(|row| row["message_id"].clone()));
    ids.sort_by_key(Value::to_string);
    ids
}

/// Appends a message, and returns its UID.
fn append(cluster: &Cluster) -> u32 {
    let mut session = Imap::log_in(cluster.port(1, 143), "user1@demo.test", PASSWORD).expect("it lets in");
    let appended = session.append("INBOX", "", b"Subject: later\r\n\r\n", false);
    appended.expect("it is taken").uid
}

/// A running node of the former cluster. It is killed on drop.
struct FormerNode(Child);

impl Drop for FormerNode {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The former n3 starts, and finds nodes of the new cluster where its peers were.
fn assert_refused(former: &Path) {
    let log = former.join("again.log");
    let mut command = Command::new(directory().join("holdfast-node"));
    command.arg("--config").arg(former.join("cluster.toml"));
    command
        .args(["--node", "n3"])
        .stderr(File::create(&log).expect("a new file"));
    let _node = FormerNode(command.spawn().expect("it starts"));
    wait_until("the handshake fails", || {
        let log = fs::read_to_string(&log).expect("it is there");
        log.lines()
            .any(|line| line.contains("cannot connect") && line.contains("certificate"))
    });
}

#[test]
fn cluster_is_rebuilt_from_backup_and_recovery_key_without_resending() {
    let released = released_dir();
    let recorded = Recorded::read(&released.join("66f3db8.txt"));
    let (accounts, relay) = (recorded.accounts(), Receiver::start().expect("a port is free"));
    let mut cluster = Cluster::unpack(&released.join("66f3db8.tar.zst"));
    super::renew_certificates(&cluster, &recorded.recovery_key);
    relay_to(&cluster, relay.port);
    cluster.start_demo();
    assert_still_queued(&cluster, &recorded);
    reinstate_accounts(&cluster, &recorded);
    assert_success(&cluster.tool(&["shelf", "drain", "n3/shelf2", "--cancel"]));
    raise_level(&cluster);

    relay.defer(true);
    (1..=2).for_each(|number| send(&cluster, 1, number));
    let message_ids = [json!("1@demo.test"), json!("2@demo.test")];
    wait_until("both are deferred", || queued(&cluster, "deferred") == message_ids);
    let facts = Python::cacheable_facts(&Endpoint::new(&cluster, 1, cluster.dir()), &accounts);
    let dkim_keys = |cluster: &Cluster| cluster.tool_json(&["dkim", "show"])["keys"].clone();
    wait_until("there are DKIM keys", || dkim_keys(&cluster)[0].is_object());
    let keys = dkim_keys(&cluster);
    let destination = back_up(&cluster);
    let at = restore_point();
    let lost_uid = append(&cluster);
    relay.defer(false);
    assert_success(&cluster.tool(&["queue", "retry", "1@demo.test"]));
    assert_eq!(relay.wait_for_arrival(1), [(1, 1)]);

    let former = cluster.destroy_all_nodes(2, 2);
    relay_to(&cluster, relay.port);
    let restore = ["backup", "restore", &destination, "--cluster", "--at", &at];
    assert_success(&cluster.tool_with_stdin(&recorded.recovery_key, &restore));
    let refusal = cluster.run_failing_node(1, &cluster.file());
    assert!(refusal.contains("--init-shelves"), "{refusal}");
    cluster.start_demo();
    assert!(!cluster.node_dir(1).join(SOURCE_FILE).exists());
    let [old, new] = [former.join("n1"), cluster.node_dir(1)].map(|dir| BootstrapPlan::load(&dir).expect("a plan"));
    assert!(new.cluster != old.cluster && new.groups[0].replicas[0].id > old.next_replica);
    assert_refused(&former);
    assert_tool_output(&cluster, &recorded, &["queue", "account", "trace", "events"]);
    assert_mail_intact(&cluster, &accounts, &facts);
    // QRESYNC reports a lost message as vanished only if its UID is below UIDNEXT.
    let mut session = Imap::log_in(cluster.port(1, 143), "user1@demo.test", PASSWORD).expect("it lets in");
    assert!(session.select("INBOX").expect("it is there").uid_next > lost_uid);
    drop(session);
    assert!(append(&cluster) > lost_uid);

    assert_eq!(queued(&cluster, "restored"), message_ids);
    let held = json!([{"charged_to": "", "deliveries": 2, "is_restored": true}]);
    wait_until("the status tells of held mail", || cluster.status().0["held"] == held);
    drop(cluster.tool(&["queue", "retry", "--reason", "restored"]));
    send(&cluster, 2, 3);
    assert_eq!(relay.wait_for_arrival(3), [(1, 1), (3, 1)]);
    assert_success(&cluster.tool(&["queue", "remove", "1@demo.test"]));
    assert_success(&cluster.tool(&["queue", "release", "--reason", "restored"]));
    assert_eq!(relay.wait_for_arrival(2), [(1, 1), (2, 1), (3, 1)]);

    assert_eq!(dkim_keys(&cluster), keys);
    assert_success(&cluster.tool(&["check"]));
    // The same recovery key unlocks the new CA, and the new cluster can be backed up.
    super::renew_certificates(&cluster, &recorded.recovery_key);
    assert!(cluster.tool_json(&["backup", "status"])["place"].is_null());
    let next_destination = cluster.dir().with_file_name("next");
    fs::create_dir(&next_destination).expect("a directory can be made");
    assert_success(&cluster.tool(&["backup", "run", "--to", path_str(&next_destination)]));
}
