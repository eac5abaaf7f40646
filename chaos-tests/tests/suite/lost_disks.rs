//! Disks that are lost or seem to be, with or without their machine. Tests which cases recover automatically, and which need one
//! command.

use std::fs;

use chaos_tests::process::{Cluster, Shape, wait_until};
use chaos_tests::scenarios::serving::{assert_serves, tool};
use serde_json::Value;

const TWO_SHELVES: Shape = Shape {
    nodes: 3,
    shelves: 2,
    groups: 4,
    accounts: 2,
};
/// The shelf that n2 always keeps.
const SURVIVING_SHELF: &str = "shelf1";

/// Returns the ids of the replicas on the surviving shelf.
fn surviving_replicas(cluster: &Cluster) -> Vec<Value> {
    let (status, _) = cluster.status();
    let groups = status["groups"].as_array().expect("a list").iter();
    let replicas = groups.flat_map(|group| group["replicas"].as_array().expect("a list"));
    let survivors = replicas.filter(|replica| replica["node"] == "n2" && replica["shelf"] == SURVIVING_SHELF);
    survivors.map(|replica| replica["replica"].clone()).collect()
}

/// Removes all of a node's data except one shelf, as a new system disk and empty data disks would.
fn lose_all_but_one_shelf(cluster: &Cluster, node: u16) {
    for entry in fs::read_dir(cluster.node_dir(node)).expect("it has run") {
        let path = entry.expect("listed").path();
        match path.is_dir() {
            true if path.ends_with(SURVIVING_SHELF) => Ok(()),
            true => fs::remove_dir_all(path),
            false => fs::remove_file(path),
        }
        .expect("it can be removed");
    }
}

/// Removes all of n2's data except one shelf, and restores the node.
fn lose_and_restore(cluster: &mut Cluster) {
    lose_all_but_one_shelf(cluster, 2);
    restore(cluster, 2, &["--new-shelf", "shelf2"]);
    cluster.wait_until_fully_replicated();
}

/// Recreates a node's state directory, and starts the node.
fn restore(cluster: &mut Cluster, node: u16, new_shelves: &[&str]) {
    let key = cluster.recovery_key();
    let node_name = format!("n{node}");
    let arguments = [&["node", "restore", &node_name], new_shelves].concat();
    let restored = cluster.tool_with_stdin(key, &arguments);
    assert!(
        restored.status.success(),
        "{}",
        String::from_utf8_lossy(&restored.stderr)
    );
    cluster.start_node(node);
    cluster.wait_until_up(node);
}

/// Kills `node`, checks that `serving_node` serves, and restarts `node`. This shows that the other nodes have all data.
fn assert_serves_without(node: u16, serving_node: u16, cluster: &mut Cluster, delivered: &mut u32) {
    cluster.kill(node);
    cluster.wait_for_leaders();
    assert_serves(cluster, serving_node, delivered);
    cluster.start_node(node);
    cluster.wait_until_up(node);
    cluster.wait_until_fully_replicated();
    tool(cluster, &["check"], true);
}

#[test]
fn i04_one_command_restores_a_node_without_system_disk_and_one_shelf() {
    let mut cluster = Cluster::start(TWO_SHELVES);
    let mut delivered = 0;
    assert_serves(&cluster, 2, &mut delivered);
    let replicas_before = surviving_replicas(&cluster);
    assert!(!replicas_before.is_empty());

    // After a clean stop, the surviving shelf is known to be complete and continues unchanged.
    cluster.stop_node(2);
    assert_serves(&cluster, 1, &mut delivered);
    lose_and_restore(&mut cluster);
    let replicas_after = surviving_replicas(&cluster);
    assert!(
        replicas_before.iter().all(|replica| replicas_after.contains(replica)),
        "{replicas_after:?} after {replicas_before:?}"
    );
    assert_serves(&cluster, 2, &mut delivered);

    // After a kill, no record is left of what the shelf had acknowledged, so its replicas must not vote again.
    let replicas_before = surviving_replicas(&cluster);
    cluster.kill(2);
    assert_serves(&cluster, 3, &mut delivered);
    lose_and_restore(&mut cluster);
    let replicas_after = surviving_replicas(&cluster);
    assert!(
        replicas_after.iter().all(|replica| !replicas_before.contains(replica)),
        "{replicas_after:?} after {replicas_before:?}"
    );
    assert_serves_without(1, 2, &mut cluster, &mut delivered);
}

#[test]
fn i07_empty_directory_is_not_used_as_a_shelf_until_shelf_replace() {
    let mut cluster = Cluster::start(TWO_SHELVES);
    let mut delivered = 0;
    assert_serves(&cluster, 2, &mut delivered);
    let (shelf, unmounted_dir) = (cluster.node_dir(2).join("shelf2"), cluster.dir().join("not-mounted"));

    // The disk did not mount.
    cluster.kill(2);
    fs::rename(&shelf, &unmounted_dir).expect("it can be moved");
    fs::create_dir(&shelf).expect("it can be made");
    cluster.start_node(2);
    cluster.wait_until_up(2);
    let shelf_status = cluster.wait_for_shelf(2, 2, &["link-down"]);
    assert!(
        shelf_status["reason"]
            .as_str()
            .is_some_and(|reason| reason.contains("is its disk mounted?")),
        "{shelf_status}"
    );
    assert_serves(&cluster, 2, &mut delivered);
    let probe_output = tool(&cluster, &["shelf", "probe", "n2/shelf2"], false);
    assert!(
        probe_output.starts_with("read the identity twice\t") && !probe_output.contains("fine"),
        "{probe_output}"
    );
    assert_eq!(
        fs::read_dir(&shelf).expect("it is there").count(),
        0,
        "something was written into a mount point"
    );
    fs::remove_dir(&shelf).expect("it is empty");
    fs::rename(&unmounted_dir, &shelf).expect("it can be moved");
    tool(&cluster, &["shelf", "reopen", "n2/shelf2"], true);
    cluster.wait_for_shelf(2, 2, &["suspect", "healthy"]);
    cluster.wait_until_fully_replicated();

    // The disk is lost.
    let refusal = tool(&cluster, &["shelf", "replace", "n2/shelf2"], false);
    assert!(refusal.contains("shelf shelf2 is in use"), "{refusal}");
    cluster.kill(2);
    fs::rename(&shelf, &unmounted_dir).expect("it can be moved");
    fs::create_dir(&shelf).expect("it can be made");
    fs::write(shelf.join("thesis.txt"), "somebody's").expect("it can be written");
    cluster.start_node(2);
    cluster.wait_until_up(2);
    cluster.wait_for_shelf(2, 2, &["link-down"]);
    let refusal = tool(&cluster, &["shelf", "replace", "n2/shelf2"], false);
    assert!(refusal.contains("is not empty: it has thesis.txt"), "{refusal}");
    fs::remove_file(shelf.join("thesis.txt")).expect("it is there");
    // The node remembers that the old disk was mounted at the shelf's directory.
    let mount_record = cluster.node_dir(2).join("mount-of-shelf2");
    assert!(shelf.starts_with(fs::read_to_string(&mount_record).expect("the mount point is noted")));
    fs::write(mount_record, shelf.as_os_str().as_encoded_bytes()).expect("it can be written");
    let refusal = tool(&cluster, &["shelf", "replace", "n2/shelf2"], false);
    assert!(refusal.contains("is its disk mounted?"), "{refusal}");
    // Without a quorum, the command leaves nothing behind that could take effect later.
    let replace = ["shelf", "replace", "n2/shelf2", "--accept-risk"];
    cluster.kill_all(&[1, 3]);
    assert_eq!(cluster.status().1, Some(4));
    assert_eq!(cluster.tool(&replace).status.code(), Some(1));
    assert_eq!(fs::read_dir(&shelf).expect("it is there").count(), 0);
    [1, 3].into_iter().for_each(|node| cluster.start_node(node));
    [1, 3].into_iter().for_each(|node| cluster.wait_until_up(node));
    cluster.wait_for_leaders();
    tool(&cluster, &replace, true);
    // A second command is accepted or rejected, depending on the progress of the first. Either is harmless.
    assert!(matches!(cluster.tool(&replace).status.code(), Some(0 | 1)));
    cluster.wait_for_shelf(2, 2, &["suspect", "healthy"]);
    cluster.wait_until_fully_replicated();
    assert_serves(&cluster, 2, &mut delivered);
    let probe_output = tool(&cluster, &["shelf", "probe", "n2/shelf2"], true);
    assert!(
        probe_output.lines().count() == 2 && probe_output.lines().all(|line| line.ends_with("\tfine")),
        "{probe_output}"
    );
    tool(&cluster, &["check"], true);
}

#[test]
fn group_recover_restores_service_after_losing_two_of_three_nodes() {
    let mut cluster = Cluster::start(Shape {
        shelves: 1,
        ..TWO_SHELVES
    });
    let mut delivered = 0;
    (0..5).for_each(|_| assert_serves(&cluster, 3, &mut delivered));
    // Every group has a quorum. Standard error may name a group that is changing its leader.
    let noop_recovery = cluster.tool(&["group", "recover", "--accept-data-loss"]);
    assert!(
        noop_recovery.status.success() && noop_recovery.stdout.is_empty(),
        "{noop_recovery:?}"
    );
    cluster.kill_all(&[1, 2]);
    for node in [1, 2] {
        fs::remove_dir_all(cluster.node_dir(node)).expect("it can be removed");
    }

    // The first call only reports, and changes nothing.
    let report = tool(&cluster, &["group", "recover"], false);
    let system_group_line = report.lines().next().unwrap_or_default();
    assert!(
        system_group_line.starts_with("0\tn3/shelf1\t") && system_group_line.ends_with("\tn1/shelf1 n2/shelf1"),
        "{report}"
    );
    assert!(report.contains("nothing was changed"), "{report}");

    // The journal accepts no events now, but the events that the last node knows are still shown.
    let is_reported = |events: &str| {
        events
            .lines()
            .any(|line| line.starts_with("-\t") && line.contains("\tnode-silent\t"))
    };
    wait_until("the silent nodes are reported", || {
        is_reported(&tool(&cluster, &["events"], true))
    });

    let recovered = tool(&cluster, &["group", "recover", "--accept-data-loss"], true);
    assert_eq!(recovered.lines().next(), Some(system_group_line));
    cluster.wait_for_leaders();
    assert_serves(&cluster, 3, &mut delivered);
    for node in [1, 2] {
        fs::create_dir(cluster.node_dir(node)).expect("a new disk");
        restore(&mut cluster, node, &["--new-shelf", "shelf1"]);
        assert_serves(&cluster, node, &mut delivered);
    }
    cluster.wait_until_fully_replicated();
    assert_serves_without(3, 1, &mut cluster, &mut delivered);
}

/// Destroys n1 and n2, and recovers the cluster from n3 as an administrator would.
fn recover_from_n3(delivered: &mut u32) -> Cluster {
    let mut cluster = Cluster::start(Shape {
        shelves: 1,
        ..TWO_SHELVES
    });
    assert_serves(&cluster, 1, delivered);
    cluster.kill_all(&[1, 2]);
    tool(&cluster, &["group", "recover", "--accept-data-loss"], true);
    cluster.wait_for_leaders();
    assert_serves(&cluster, 3, delivered);
    cluster
}

#[test]
fn given_up_nodes_returning_with_old_disks_cause_no_split_brain() {
    let mut delivered = 0;
    let mut cluster = recover_from_n3(&mut delivered);
    for node in [1, 2] {
        cluster.start_node(node);
    }
    for node in [1, 2, 3] {
        cluster.wait_until_up(node);
        assert_serves(&cluster, node, &mut delivered);
    }
    cluster.wait_until_fully_replicated();
    // The other nodes now have the new state, including the directory's.
    assert_serves_without(3, 1, &mut cluster, &mut delivered);
}

#[test]
fn given_up_nodes_follow_the_recovery_once_they_learn_of_it() {
    let mut delivered = 0;
    let mut cluster = recover_from_n3(&mut delivered);
    cluster.kill(3);
    // From the view of these two nodes, the cluster has merely lost one machine.
    for node in [1, 2] {
        cluster.start_node(node);
    }
    cluster.wait_until_up(1);
    cluster.wait_for_leaders();
    assert_serves(&cluster, 1, &mut 1);
    cluster.start_node(3);
    cluster.wait_until_up(3);
    cluster.wait_until_fully_replicated();
    // The two nodes keep what they have accepted meanwhile, until an administrator decides.
    let has_newer_replicas = || cluster.status().0.to_string().contains("newer-replica");
    wait_until("the newer replicas are reported", has_newer_replicas);
    let discard = ["group", "merge", "--discard", "--accept-data-loss"];
    wait_until("they are given up", || {
        cluster.tool(&discard).status.success() && !has_newer_replicas()
    });
    for node in [1, 2, 3] {
        assert_serves(&cluster, node, &mut delivered);
    }
    tool(&cluster, &["check"], true);
}

#[test]
fn single_shelf_without_acknowledgement_record_serves_its_data() {
    let mut cluster = Cluster::bootstrap(Shape {
        nodes: 1,
        shelves: 1,
        ..TWO_SHELVES
    });
    let mut delivered = 0;
    (0..3).for_each(|_| assert_serves(&cluster, 1, &mut delivered));
    cluster.kill(1);
    let refusal = tool(&cluster, &["group", "recover", "--accept-data-loss"], false);
    assert!(refusal.contains("backup restore PLACE --cluster"), "{refusal}");
    lose_all_but_one_shelf(&cluster, 1);
    restore(&mut cluster, 1, &[]);

    let report = tool(&cluster, &["group", "recover"], false);
    assert!(report.starts_with("0\tn1/shelf1\t"), "{report}");
    let unknown = "no high-water mark records how many it acknowledged";
    assert!(
        report.contains(unknown) && report.contains("nothing was changed"),
        "{report}"
    );
    tool(&cluster, &["group", "recover", "--accept-data-loss"], true);
    cluster.wait_for_leaders();
    assert_serves(&cluster, 1, &mut delivered);

    cluster.kill(1);
    cluster.start_node(1);
    cluster.wait_until_up(1);
    cluster.wait_for_leaders();
    assert_serves(&cluster, 1, &mut delivered);
    tool(&cluster, &["check"], true);
}
