//! Temporary faults on one shelf of a running cluster. The shelf must return to use automatically, with the same replica ids and
//! without a restart of its node.

use std::fs;

use chaos_tests::fault_fs::{Calls, Fault, FileKind, Files, LinkError, may_mount};
use chaos_tests::process::client::Imap;
use chaos_tests::process::{Cluster, Shape, wait_until};
use chaos_tests::scenarios::serving::{DeliveredMessages, THREE_NODES, assert_serves_with, replicas};
use serde_json::Value;

const SEED: u64 = 1;
const SINGLE_NODE: Shape = Shape {
    nodes: 1,
    shelves: 3,
    groups: 3,
    accounts: 3,
};
/// For tests that corrupt many files of a kind: the number of files, and the maximum number of flipped bits in each.
const CORRUPT_FILES: usize = 4;
const CORRUPT_BITS_MAX: u64 = 8;
const IN_USE_STATES: &[&str] = &["suspect", "healthy"];

struct Rig {
    cluster: Cluster,
    delivered: u32,
    /// The body of each delivered message.
    body: String,
}

impl Rig {
    fn new() -> Self {
        Self::with_shape(THREE_NODES)
    }

    fn with_shape(shape: Shape) -> Self {
        let cluster = Cluster::start_on_mounts(shape, SEED);
        cluster.wait_for_leaders();
        Self {
            cluster,
            delivered: 0,
            body: "x".to_owned(),
        }
    }

    /// Delivers a message at a node, and reads all messages delivered so far at the same node.
    fn assert_serves(&mut self, node: u16) {
        assert_serves_with(&self.cluster, node, &mut self.delivered, &self.body);
    }

    /// A node that leads some group.
    fn leader(&self) -> u16 {
        let (status, _) = self.cluster.status();
        let leads = |node: &u16| status["nodes"][usize::from(*node) - 1]["leads"] != 0;
        self.cluster.nodes().find(leads).expect("somebody leads")
    }

    /// Waits until every group has its leader on another node. A node whose disk hangs may not know that yet, because it must
    /// write to the disk before it follows another leader.
    fn wait_for_leaders_elsewhere(&self, node: u16) {
        let node_prefix = format!("n{node}/");
        let is_elsewhere = |group: &Value| {
            group["leader"]
                .as_str()
                .is_some_and(|leader| !leader.starts_with(&node_prefix))
        };
        wait_until(&format!("n{node} leads no group"), || {
            let (status, _) = self.cluster.status();
            status["groups"].as_array().expect("a list").iter().all(is_elsewhere)
        });
    }

    /// Waits until the journal lists these events for a node's shelf, in this order.
    fn wait_for_events(&self, node: u16, expected: &[&str]) {
        let shelf = format!("n{node}/shelf1");
        self.cluster.wait_for_events(&["--shelf", &shelf], expected);
    }

    /// Checks that a shelf that is back in use can vote: with another node down, no commit is possible without this shelf.
    fn assert_votes(&mut self, node: u16) {
        let (other, last) = (1 + node % 3, 1 + (node + 1) % 3);
        self.cluster.kill(other);
        self.cluster.wait_for_leaders();
        self.assert_serves(last);
    }
}

#[test]
fn i03_a_link_that_returns_brings_its_shelf_back_without_a_restart() {
    if !may_mount() {
        return;
    }
    let mut rig = Rig::new();
    let node = rig.leader();
    let (before, pid) = (replicas(&rig.cluster, node), rig.cluster.pid(node));
    assert!(!before.is_empty());
    rig.assert_serves(node);
    let cut = rig.cluster.shelf(node, 1).inject(Fault::LinkCut(LinkError::Io));
    rig.assert_serves(node);
    rig.cluster.wait_for_shelf(node, 1, &["link-down"]);
    assert_eq!(replicas(&rig.cluster, node), [] as [Value; 0]);
    rig.assert_serves(node);
    rig.cluster.shelf(node, 1).end(cut);
    rig.cluster.wait_for_shelf(node, 1, IN_USE_STATES);
    assert_eq!((replicas(&rig.cluster, node), rig.cluster.pid(node)), (before, pid));
    rig.cluster.wait_for_shelf(node, 1, &["healthy"]);
    rig.wait_for_events(
        node,
        &["shelf-failed", "shelf-link-down", "shelf-back", "shelf-healthy"],
    );
    let events_output = rig.cluster.tool(&["events", "--shelf", &format!("n{node}/shelf1")]);
    let events_output = String::from_utf8_lossy(&events_output.stdout);
    assert!(events_output.contains("verdict: transient link"), "{events_output}");
    rig.assert_votes(node);
}

#[test]
fn single_node_with_three_shelves_survives_the_loss_of_any_one() {
    if !may_mount() {
        return;
    }
    let mut rig = Rig::with_shape(SINGLE_NODE);
    let reader = Imap::log_in(rig.cluster.port(1, 143), "user2@demo.test", "demo");
    let mut reader = reader.expect("it lets in");
    reader.select("INBOX").expect("it is there");
    for shelf in 1..=SINGLE_NODE.shelves {
        rig.assert_serves(1);
        let cut = rig
            .cluster
            .shelf(1, shelf)
            .inject(Fault::LinkCut(LinkError::NotConnected));
        rig.assert_serves(1);
        rig.cluster.wait_for_shelf(1, shelf, &["link-down"]);
        rig.assert_serves(1);
        reader.noop().expect("its session goes on");
        rig.cluster.shelf(1, shelf).end(cut);
        rig.cluster.wait_for_shelf(1, shelf, IN_USE_STATES);
    }
}

#[test]
fn corruption_on_a_single_node_is_repaired_in_place_and_set_aside() {
    if !may_mount() {
        return;
    }
    let mut rig = Rig::with_shape(SINGLE_NODE);
    // The body is so large and incompressible that corruption in the middle of the file must hit it.
    let noise = (0..4_000_u64).map(|line| {
        format!(
            "{:032x}\r\n",
            u128::from(line + 1)
                .pow(3)
                .wrapping_mul(0x9E37_79B9_7F4A_7C15_F39C_C060_5CED_C835)
        )
    });
    rig.body = noise.collect();
    rig.assert_serves(1);
    let restart = |rig: &mut Rig| {
        rig.cluster.start_node(1);
        rig.cluster.wait_until_up(1);
        rig.cluster.wait_for_leaders();
    };
    // Bodies get a file of their own at the first restart.
    rig.cluster.kill(1);
    restart(&mut rig);
    for shelf in 1..=SINGLE_NODE.shelves {
        rig.cluster.kill(1);
        let files = rig.cluster.shelf(1, shelf).backing_dir().join("db");
        let bodies = fs::read_dir(files)
            .expect("it is there")
            .map(|entry| entry.expect("listed").path());
        let bodies = bodies.filter(|path| path.extension().is_some_and(|kind| kind == "blob"));
        let largest = bodies.max_by_key(|path| fs::metadata(path).map_or(0, |file| file.len()));
        let largest = largest.expect("a file of bodies");
        let mut bytes = fs::read(&largest).expect("it can be read");
        let middle = bytes.len() / 2;
        bytes[middle] ^= 1;
        fs::write(&largest, bytes).expect("it can be written");
        restart(&mut rig);

        let shelf_name = format!("n1/shelf{shelf}");
        let scrubs = |rig: &Rig| {
            rig.cluster.wait_until_scrubbed(1, shelf);
            let events = rig.cluster.events(&["--shelf", &shelf_name]).into_iter();
            let kinds = ["shelf-scrubbed", "shelf-mended", "shelf-unmended"];
            events.filter(|kind| kinds.contains(&kind.as_str())).collect::<Vec<_>>()
        };
        // A replica that lacks this body may have requested it first, and so triggered the repair.
        assert_ne!(scrubs(&rig)[0], "shelf-unmended", "{shelf_name}");
        let damaged_dir = rig.cluster.shelf(1, shelf).backing_dir().join("damaged");
        assert_eq!(fs::read_dir(damaged_dir).expect("it is there").count(), 1);
        assert!(
            scrubs(&rig)[1..].iter().all(|kind| kind == "shelf-scrubbed"),
            "{shelf_name}"
        );
    }
}

#[test]
fn i08_restored_permissions_bring_a_shelf_back_without_a_restart() {
    if !may_mount() {
        return;
    }
    let mut rig = Rig::new();
    let before = replicas(&rig.cluster, 2);
    // Remove the permissions twice: while the node starts, and while it runs.
    rig.cluster.kill(2);
    let permission_fault = rig.cluster.shelf(2, 1).inject(Fault::NoPermission);
    rig.cluster.start_node(2);
    rig.cluster.wait_until_up(2);
    let shelf = rig.cluster.wait_for_shelf(2, 1, &["link-down"]);
    let reason = shelf["reason"].as_str().unwrap_or_default();
    assert!(reason.contains("Permission denied"), "{shelf}");
    rig.assert_serves(2);
    rig.cluster.shelf(2, 1).end(permission_fault);
    rig.cluster.wait_for_shelf(2, 1, IN_USE_STATES);
    // The shelf's open files keep working, so no write fails.
    let permission_fault = rig.cluster.shelf(2, 1).inject(Fault::NoPermission);
    rig.cluster.wait_for_shelf(2, 1, &["link-down"]);
    let explanation = rig.cluster.tool_json(&["shelf", "explain", "n2/shelf1"]).to_string();
    assert!(explanation.contains("verdict: no permission"), "{explanation}");
    rig.cluster.shelf(2, 1).end(permission_fault);
    rig.cluster.wait_for_shelf(2, 1, IN_USE_STATES);
    let read_only = rig.cluster.shelf(2, 1).inject(Fault::ReadOnly);
    rig.assert_serves(2);
    rig.cluster.wait_for_shelf(2, 1, &["link-down"]);
    rig.assert_serves(2);
    rig.cluster.shelf(2, 1).end(read_only);
    rig.cluster.wait_for_shelf(2, 1, IN_USE_STATES);
    assert_eq!(replicas(&rig.cluster, 2), before);
    rig.assert_votes(2);
}

#[test]
fn hung_disk_loses_leadership_and_is_reused_when_it_recovers() {
    if !may_mount() {
        return;
    }
    let mut rig = Rig::new();
    let node = rig.leader();
    let before = replicas(&rig.cluster, node);
    let hang = Fault::Hang {
        calls: Calls::All,
        duration: None,
    };
    // A short hang: the shelf keeps its replicas, and other shelves take over leadership.
    let injected_hang = rig.cluster.shelf(node, 1).inject(hang);
    rig.assert_serves(node);
    rig.wait_for_leaders_elsewhere(node);
    // On a busy machine the hang may already have lasted long enough to time out.
    rig.cluster.wait_for_shelf(node, 1, &["suspect", "stalled"]);
    rig.assert_serves(node);
    rig.cluster.shelf(node, 1).end(injected_hang);
    rig.cluster.wait_for_shelf(node, 1, &["healthy"]);
    assert_eq!(replicas(&rig.cluster, node), before);
    rig.wait_for_events(node, &["shelf-suspect", "shelf-healthy"]);
    // A long hang: operations that wait for the shelf time out.
    let injected_hang = rig.cluster.shelf(node, 1).inject(hang);
    rig.assert_serves(node);
    rig.cluster.wait_for_shelf(node, 1, &["stalled"]);
    rig.assert_serves(node);
    rig.cluster.shelf(node, 1).end(injected_hang);
    rig.cluster.wait_for_shelf(node, 1, IN_USE_STATES);
    assert_eq!(replicas(&rig.cluster, node), before);
    rig.assert_votes(node);
}

#[test]
fn i06_groups_regain_all_replicas_after_any_shelf_file_is_corrupted() {
    if !may_mount() {
        return;
    }
    let mut rig = Rig::new();
    (0..10).for_each(|_| rig.assert_serves(1));
    for (kind, is_rebuilt) in [
        (FileKind::Identity, false),
        // No blob file exists before the first restart.
        (FileKind::Blob, false),
        (FileKind::Manifest, true),
    ] {
        let before = replicas(&rig.cluster, 2);
        rig.cluster.kill(2);
        // Corrupt the file while nothing reads it: the same byte is wrong from now on.
        let corrupted = rig.cluster.shelf(2, 1).rot(Files::Of(kind), 1, SEED);
        assert_eq!(corrupted.expect("a file can be changed").len(), 1, "{kind:?}");
        rig.assert_serves(3);
        rig.cluster.start_node(2);
        rig.cluster.wait_until_up(2);
        rig.assert_serves(2);
        rig.cluster.wait_until_scrubbed(2, 1);
        rig.cluster.wait_until_fully_replicated();
        let after = replicas(&rig.cluster, 2);
        assert_eq!(after.len(), before.len(), "{kind:?}");
        let is_kept = |replica| before.contains(replica);
        assert_eq!(
            after.iter().any(is_kept),
            !is_rebuilt,
            "{kind:?}: {after:?} after {before:?}"
        );
    }
    rig.wait_for_events(2, &["shelf-damaged", "shelf-back"]);
    let damaged_files = fs::read_dir(rig.cluster.shelf(2, 1).backing_dir().join("damaged")).expect("it is there");
    let mut damaged_files =
        damaged_files.map(|entry| entry.expect("listed").file_name().to_string_lossy().into_owned());
    assert!(
        damaged_files.any(|name| name.starts_with("db-")),
        "the damaged database is kept"
    );
    rig.assert_votes(2);
    rig.cluster.start_node(3);
    rig.cluster.wait_until_up(3);
    rig.cluster.wait_for_leaders();
    let check = rig.cluster.tool(&["check"]);
    assert!(check.status.success(), "{}", String::from_utf8_lossy(&check.stdout));
}

#[test]
fn heavily_corrupted_shelf_is_rebuilt_without_serving_bad_data() {
    if !may_mount() {
        return;
    }
    let mut cluster = Cluster::start_on_mounts(THREE_NODES, SEED);
    cluster.wait_for_leaders();
    let mut messages = DeliveredMessages::default();
    // Each start flushes everything written since the previous start into new files.
    for _ in 0..3 {
        messages.deliver(&cluster, 1, 20);
        cluster.kill(2);
        cluster.start_node(2);
        cluster.wait_until_up(2);
        cluster.wait_for_leaders();
    }
    let before = replicas(&cluster, 2);
    cluster.kill(2);
    for (kind, seed) in [FileKind::Sst, FileKind::Blob]
        .into_iter()
        .flat_map(|kind| (0..CORRUPT_BITS_MAX).map(move |seed| (kind, seed)))
    {
        let corrupted = cluster.shelf(2, 1).rot(Files::Of(kind), CORRUPT_FILES, seed);
        assert!(
            !corrupted.expect("files can be changed").is_empty(),
            "there is no {kind:?}"
        );
    }
    cluster.start_node(2);
    cluster.wait_until_up(2);
    messages.assert_intact(&cluster);
    cluster.wait_until_scrubbed(2, 1);
    cluster.wait_until_fully_replicated();
    messages.assert_intact(&cluster);
    let after = replicas(&cluster, 2);
    assert_eq!(after.len(), before.len(), "{after:?} after {before:?}");
    let is_new = |replica: &Value| !before.contains(replica);
    assert!(after.iter().all(is_new), "{after:?} after {before:?}");
    cluster.wait_for_events(&["--shelf", "n2/shelf1"], &["shelf-damaged", "shelf-back"]);
    let events_output = cluster.tool(&["events", "--shelf", "n2/shelf1"]);
    let events_output = String::from_utf8_lossy(&events_output.stdout).into_owned();
    assert!(events_output.contains("media damage"), "{events_output}");
    let (_, rebuilt) = events_output.rsplit_once("is in use again").expect("it is back");
    assert!(rebuilt.contains("verdict: media damage"), "{events_output}");
    let damaged_files = std::fs::read_dir(cluster.shelf(2, 1).backing_dir().join("damaged")).expect("it is there");
    let mut damaged_files =
        damaged_files.map(|entry| entry.expect("listed").file_name().to_string_lossy().into_owned());
    assert!(
        damaged_files.any(|name| name.starts_with("db-")),
        "the damaged database is kept"
    );
    let check = cluster.tool(&["check"]);
    assert!(check.status.success(), "{}", String::from_utf8_lossy(&check.stdout));
}
