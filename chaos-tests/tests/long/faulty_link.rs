//! The link of a shelf is cut or corrupts data, and then recovers. Nothing may be lost, and all clients must be served
//! throughout.

use std::time::{Duration, Instant};

use chaos_tests::campaign::FaultKind;
use chaos_tests::fault_fs::{Fault, Files, LinkError, may_mount};
use chaos_tests::process::limits::WAIT_TIMEOUT;
use chaos_tests::process::{Cluster, Shape};
use chaos_tests::scenarios::campaign::{SEED, run_campaign};
use chaos_tests::scenarios::serving::{DeliveredMessages, replicas};

const ROUNDS: u32 = 4;

const THREE_NODES: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 2,
    accounts: 2,
};

/// What `holdfast shelf explain` prints for a shelf whose link is at fault.
const LINK_VERDICTS: [&str; 2] = ["verdict: transient link", "verdict: link down"];

/// Makes a link faulty for `duration` in a running cluster. The shelf behind the link must be diagnosed correctly, keep its
/// replicas, and lead again after it has been healthy for a while. Every message must be readable at every node throughout.
fn assert_survives_bad_link(fault: Fault, duration: Duration) {
    if !may_mount() {
        return;
    }
    let mut cluster = Cluster::start_on_mounts(THREE_NODES, SEED);
    cluster.wait_for_leaders();
    let mut messages = DeliveredMessages::default();
    messages.deliver(&cluster, 1, 40);
    // Recent writes are cached. After a restart they are read from the disk.
    cluster.kill(2);
    cluster.start_node(2);
    cluster.wait_until_up(2);
    cluster.wait_for_leaders();
    cluster.wait_for_shelf(2, 1, &["healthy"]);
    let replicas_before = replicas(&cluster, 2);
    let injected_fault = cluster.shelf(2, 1).inject(fault);
    let (started_at, mut is_diagnosed) = (Instant::now(), false);
    while !is_diagnosed || started_at.elapsed() < duration {
        // A scrub reads data that no client reads. The scrub is refused while the shelf is not in use.
        let _refused = cluster.tool(&["shelf", "scrub", "n2/shelf1"]);
        messages.deliver(&cluster, 2, 1);
        messages.assert_intact(&cluster);
        let explanation = cluster.tool(&["shelf", "explain", "n2/shelf1"]);
        let explanation = String::from_utf8_lossy(&explanation.stdout).into_owned();
        is_diagnosed |= LINK_VERDICTS.iter().any(|words| explanation.contains(words));
        assert!(
            is_diagnosed || started_at.elapsed() < WAIT_TIMEOUT,
            "the link is not said to be bad: {explanation}"
        );
    }
    cluster.shelf(2, 1).end(injected_fault);
    cluster.wait_for_shelf(2, 1, &["healthy"]);
    messages.assert_intact(&cluster);
    assert_eq!(replicas(&cluster, 2), replicas_before, "nothing is rebuilt");
    let events = cluster.events(&[]);
    assert!(!events.iter().any(|kind| kind == "shelf-damaged"), "{events:?}");
}

/// Short form: `campaign::cut_link_and_full_shelf_lose_and_duplicate_no_acknowledged_mail`.
#[test]
fn shelf_link_cut_causes_no_loss_and_no_temporary_failures() {
    run_campaign(FaultKind::LinkCut, ROUNDS);
}

/// Short form: `campaign::i06_corrupting_link_serves_no_bad_data_and_causes_no_rebuild`.
#[test]
fn repeatedly_corrupting_link_serves_no_bad_data_and_causes_no_rebuild() {
    run_campaign(FaultKind::LyingLink, ROUNDS);
}

/// Short form: `lying_links::damage_is_distinguished_from_a_faulty_link`.
#[test]
fn corrupting_link_is_not_diagnosed_as_disk_damage() {
    let (files, one_in) = (Files::All, 10);
    assert_survives_bad_link(Fault::FlippedReads { files, one_in }, Duration::from_secs(60));
}

/// Short form: `lying_links::verdicts_name_the_fault`.
#[test]
fn flapping_link_is_not_diagnosed_as_disk_damage() {
    let fault = Fault::Flapping {
        up: Duration::from_secs(4),
        down: Duration::from_secs(2),
        error: LinkError::Io,
    };
    assert_survives_bad_link(fault, Duration::from_secs(30));
}
