//! All disks of a node lose writes that they had reported as synced.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs;

use chaos_tests::fault_fs::{Fault, Loss, may_mount};
use chaos_tests::process::{Cluster, Shape};
use chaos_tests::scenarios::serving::{assert_serves, tool};

/// Returns the high-water marks that a node's system disk holds for its shelves, by file name.
fn high_water_marks(cluster: &Cluster, node: u16) -> BTreeMap<OsString, Vec<u8>> {
    let marks = fs::read_dir(cluster.node_dir(node).join("marks")).expect("it keeps marks");
    let marks = marks.map(|mark| mark.expect("listed"));
    marks
        .filter_map(|mark| Some((mark.file_name(), fs::read(mark.path()).ok()?)))
        .collect()
}

#[test]
fn node_serves_remaining_data_after_all_disks_lose_synced_writes() {
    if !may_mount() {
        return;
    }
    let shape = Shape {
        nodes: 1,
        shelves: 3,
        groups: 4,
        accounts: 2,
    };
    let mut cluster = Cluster::start_on_mounts(shape, 7);
    let mut delivered = 0;
    (0..3).for_each(|_| assert_serves(&cluster, 1, &mut delivered));
    let sync_faults: Vec<_> = (1..=3)
        .map(|shelf| cluster.shelf(1, shelf).inject(Fault::LyingSyncs))
        .collect();
    // Wait until each disk has recorded its high-water mark on another disk twice: the first mark may reflect an earlier state.
    let mut acknowledged = delivered;
    let (mut last, mut changes) = (high_water_marks(&cluster, 1), BTreeMap::new());
    while changes.len() < 3 || changes.values().any(|times| *times < 2) {
        assert_serves(&cluster, 1, &mut acknowledged);
        let current_marks = high_water_marks(&cluster, 1);
        for (name, _) in current_marks
            .iter()
            .filter(|(name, bytes)| last.get(*name) != Some(bytes))
        {
            *changes.entry(name.clone()).or_insert(0) += 1;
        }
        last = current_marks;
    }
    cluster.cut_power(&[1], Loss::Everything);
    for (shelf, lie) in (1..).zip(sync_faults) {
        cluster.shelf(1, shelf).end(lie);
    }
    cluster.start_node(1);
    cluster.wait_until_up(1);

    let report = tool(&cluster, &["group", "recover"], false);
    assert!(report.contains("batches only, and had acknowledged"), "{report}");
    tool(&cluster, &["group", "recover", "--accept-data-loss"], true);
    cluster.wait_for_leaders();
    assert_serves(&cluster, 1, &mut delivered);
    cluster.wait_until_fully_replicated();
    assert_serves(&cluster, 1, &mut delivered);
    tool(&cluster, &["check"], true);
}
