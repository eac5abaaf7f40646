//! One node of three starts on a shelf with one fault, while clients deliver and read. No client may see less than was
//! acknowledged, and the tool must name the cause. `make openings` runs every fault here; the suite runs the first two.

use std::fs;
use std::path::{Path, PathBuf};

use chaos_tests::fault_fs::{Call, CallFault, Listing, Loss, TracedCall, may_mount};
use chaos_tests::process::Cluster;
use chaos_tests::scenarios::serving::{DeliveredMessages, THREE_NODES};

const SUITE_FAULT_COUNT: usize = 2;
/// The bit of a record header that makes its length point past the end of the file.
const LENGTH_BIT: (usize, u8) = (5, 6);

#[derive(Clone, Copy, Debug)]
enum Fault {
    /// The manifest read that the database is opened from has `LENGTH_BIT` flipped in its first record.
    MisreadManifest,
    /// The third directory listing, which the database is opened from, is empty.
    EmptyListing,
    /// The largest file with this text in its name is changed.
    Damage(&'static str, fn(&mut Vec<u8>)),
    /// All files with this text in their names are deleted. A single file could be obsolete, because a power cut undoes recent
    /// deletions.
    Missing(&'static str),
}

/// Each fault with its possible causes. The tool must name one of the causes. Which check fails first depends on recent flushes
/// and compactions.
const FAULTS: &[(Fault, &[&str])] = &[
    (Fault::MisreadManifest, &["two reads of MANIFEST"]),
    (
        Fault::Damage("MANIFEST", |log| flip_from_end(log, 3)),
        &["a flipped bit"],
    ),
    (Fault::EmptyListing, &["two listings differ"]),
    (Fault::Damage(".log", |log| flip_from_end(log, 1)), &["a flipped bit"]),
    (
        Fault::Damage("MANIFEST", |log| log.truncate(start_from_end(log, 3))),
        &["were synced", "is missing"],
    ),
    (Fault::Damage(".log", Vec::clear), &["had acknowledged"]),
    (Fault::Missing(".log"), &["had acknowledged", "log is missing"]),
    (Fault::Missing(".sst"), &[".sst is missing"]),
    (Fault::Damage(".blob", |file| file.truncate(9)), &[".blob has 9 bytes"]),
];

/// Returns the offset of the record that is `count` records from the end of the first block.
fn start_from_end(log: &[u8], count: usize) -> usize {
    let next =
        |offset: &usize| Some(offset + 7 + usize::from(u16::from_le_bytes(*log.get(offset + 4..)?.first_chunk()?)));
    let starts = std::iter::successors(Some(0), next).take_while(|offset| offset + 7 < log.len().min(32 << 10));
    let starts: Vec<_> = starts.collect();
    starts[starts.len() - count]
}

fn flip_from_end(log: &mut [u8], count: usize) {
    log[start_from_end(log, count) + LENGTH_BIT.0] ^= 1 << LENGTH_BIT.1;
}

fn files_with(database: &Path, text: &str) -> Vec<PathBuf> {
    let files = fs::read_dir(database)
        .expect("listed")
        .map(|file| file.expect("listed"));
    let files = files.filter(|file| file.file_name().to_string_lossy().contains(text));
    files.map(|file| file.path()).collect()
}

fn largest(database: &Path, text: &str) -> PathBuf {
    let files = files_with(database, text).into_iter();
    files
        .max_by_key(|file| file.metadata().expect("there").len())
        .expect("there is one")
}

fn inject(cluster: &Cluster, fault: Fault) {
    let mount = cluster.shelf(1, 1);
    let database = mount.backing_dir().join("db");
    // The first two calls come from the examination of the shelf.
    let third = |call, path: &Path| TracedCall {
        call,
        path: path.strip_prefix(mount.backing_dir()).expect("below").to_owned(),
        occurrence: if call == Call::Read { 4 } else { 2 },
        range: None,
    };
    match fault {
        Fault::MisreadManifest => {
            let bit = CallFault::Bit(8 * LENGTH_BIT.0 as u64 + u64::from(LENGTH_BIT.1));
            mount.trace(Some((third(Call::Read, &largest(&database, "MANIFEST")), bit)));
        }
        Fault::EmptyListing => mount.trace(Some((third(Call::List, &database), CallFault::Listing(Listing::Empty)))),
        Fault::Damage(text, change) => {
            let path = largest(&database, text);
            let mut bytes = fs::read(&path).expect("read");
            change(&mut bytes);
            fs::write(path, bytes).expect("written");
        }
        Fault::Missing(text) => {
            for file in files_with(&database, text) {
                fs::remove_file(file).expect("removed");
            }
        }
    }
}

#[test]
fn fault_while_opening_a_shelf_is_diagnosed_and_hidden_from_clients() {
    if !may_mount() {
        return;
    }
    let runs_all_faults = std::env::var_os("OPENING_FAULTS_ALL").is_some();
    let rounds = FAULTS.iter().enumerate().map(|(round, fault)| (fault, round % 2 == 1));
    let inverted_rounds = rounds.clone().map(|(fault, is_cut)| (fault, !is_cut));
    let mut cluster = Cluster::start_on_mounts(THREE_NODES, 1);
    // The status shows the cause for as long as the shelf is suspect.
    let text = fs::read_to_string(cluster.file()).expect("read");
    fs::write(
        cluster.file(),
        text.replace("shelf_probation_s = 2", "shelf_probation_s = 600"),
    )
    .expect("written");
    let mut messages = DeliveredMessages::default();
    for (&(fault, causes), is_cut) in
        rounds
            .chain(inverted_rounds)
            .take(if runs_all_faults { usize::MAX } else { SUITE_FAULT_COUNT })
    {
        // The newest tables then date from the last time the database was opened, and the write-ahead log holds later writes.
        messages.deliver(&cluster, 1, 5);
        cluster.stop_node(1);
        cluster.start_node(1);
        cluster.wait_until_up(1);
        messages.deliver(&cluster, 1, 5);
        cluster.wait_until_fully_replicated();
        // The other two nodes can acknowledge mail alone. A replica comparison makes this node catch up, so its log has records
        // to damage.
        assert!(cluster.tool(&["check"]).status.success(), "replicas differ");
        if is_cut {
            cluster.cut_power(&[1], Loss::Everything);
        } else {
            cluster.stop_node(1);
        }
        inject(&cluster, fault);
        cluster.start_node(1);
        messages.deliver(&cluster, 2, 2);
        cluster.wait_until_up(1);
        messages.assert_intact(&cluster);
        let status = cluster.wait_for_shelf(1, 1, &["suspect"]).to_string();
        let explanation = cluster.tool_json(&["shelf", "explain", "n1/shelf1"]).to_string();
        for output in [status, explanation] {
            let names_cause = causes.iter().any(|cause| output.contains(cause));
            assert!(names_cause, "{fault:?}, power cut: {is_cut}: {output}");
        }
        cluster.shelf(1, 1).end_trace();
        cluster.wait_until_fully_replicated();
        messages.assert_intact(&cluster);
    }
    assert!(cluster.tool(&["check"]).status.success(), "replicas differ");
}
