//! The link of a shelf is cut or corrupts data, and then recovers. Nothing may be lost, and all clients must be served
//! throughout.

use std::time::{Duration, Instant};

use chaos_tests::campaign::{self, FaultKind};
use chaos_tests::fault_fs::{Fault, Files, LinkError, may_mount};
use chaos_tests::process::limits::PATIENCE;
use chaos_tests::process::{Cluster, Shape};

use super::support::{DeliveredMessages, replicas};

const SEED: u64 = 1;
const ROUNDS: u32 = 4;
const THREE: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 2,
    accounts: 2,
};
/// What `holdfast shelf explain` prints for a shelf whose link is at fault.
const LINK_VERDICTS: [&str; 2] = ["verdict: transient link", "verdict: link down"];

fn rounds(harm: FaultKind) {
    if !may_mount() {
        return;
    }
    let report = campaign::run_in_suite(SEED, ROUNDS, &[harm]);
    let counts = &report.counts;
    report.assert_did_work(&[counts.smtp, counts.lmtp, counts.appended, counts.flagged]);
}

#[test]
fn shelf_link_cut_causes_no_loss_and_no_temporary_failures() {
    rounds(FaultKind::LinkCut);
}

#[test]
fn i06_corrupting_link_serves_no_bad_data_and_causes_no_rebuild() {
    rounds(FaultKind::LyingLink);
}

/// Makes a link faulty for `duration` in a running cluster. The shelf behind the link must be diagnosed correctly, keep its
/// replicas, and lead again after it has been healthy for a while. Every message must be readable at every node throughout.
fn assert_survives_bad_link(fault: Fault, lasting: Duration) {
    if !may_mount() {
        return;
    }
    let mut cluster = Cluster::start_on_mounts(THREE, SEED);
    cluster.wait_for_leaders();
    let mut letters = DeliveredMessages::default();
    letters.deliver(&cluster, 1, 40);
    // Recent writes are cached. After a restart they are read from the disk.
    cluster.kill(2);
    cluster.start_node(2);
    cluster.wait_until_up(2);
    cluster.wait_for_leaders();
    cluster.wait_for_shelf(2, 1, &["healthy"]);
    let before = replicas(&cluster, 2);
    let bad = cluster.shelf(2, 1).inject(fault);
    let (began, mut is_told) = (Instant::now(), false);
    while !is_told || began.elapsed() < lasting {
        // A scrub reads data that no client reads. The scrub is refused while the shelf is not in use.
        let _refused = cluster.tool(&["shelf", "scrub", "n2/shelf1"]);
        letters.deliver(&cluster, 2, 1);
        letters.assert_intact(&cluster);
        let explained = cluster.tool(&["shelf", "explain", "n2/shelf1"]);
        let explained = String::from_utf8_lossy(&explained.stdout).into_owned();
        is_told |= LINK_VERDICTS.iter().any(|words| explained.contains(words));
        assert!(
            is_told || began.elapsed() < PATIENCE,
            "the link is not said to be bad: {explained}"
        );
    }
    cluster.shelf(2, 1).end(bad);
    cluster.wait_for_shelf(2, 1, &["healthy"]);
    letters.assert_intact(&cluster);
    assert_eq!(replicas(&cluster, 2), before, "nothing is rebuilt");
    let events = cluster.events(&[]);
    assert!(!events.iter().any(|kind| kind == "shelf-damaged"), "{events:?}");
}

#[test]
fn corrupting_link_is_not_diagnosed_as_disk_damage() {
    let (files, one_in) = (Files::All, 10);
    assert_survives_bad_link(Fault::FlippedReads { files, one_in }, Duration::from_secs(60));
}

#[test]
fn flapping_link_is_not_diagnosed_as_disk_damage() {
    let fault = Fault::Flapping {
        up: Duration::from_secs(4),
        down: Duration::from_secs(2),
        error: LinkError::Io,
    };
    assert_survives_bad_link(fault, Duration::from_secs(30));
}
