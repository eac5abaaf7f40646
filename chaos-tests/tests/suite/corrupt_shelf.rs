//! One corrupt piece in old mail affects only that piece, whether garbage collection or a reader finds it first.

use std::fs;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::time::Instant;

use chaos_tests::process::limits::WAIT_TIMEOUT;
use chaos_tests::process::{Cluster, Shape};
use chaos_tests::scenarios::serving::{DeliveredMessages, assert_serves, replicas};
use shelf::limits::UNPACKED_BYTES_MAX;
use shelf::{Batch, Column, Engine, KeyRange, RocksEngine, SharedPool, ShelfLabel};

const THREE_NODES: Shape = Shape {
    nodes: 3,
    shelves: 1,
    groups: 1,
    accounts: 3,
};

/// Puts all pieces of a closed database into one file, together with `deleted_bytes` of deleted mail. Deletions over IMAP would
/// take an hour to reach the disk. Then flips a bit in the first piece, and returns the file.
fn compact_and_corrupt(db: &Path, deleted_bytes: usize) -> PathBuf {
    let pool = SharedPool::new(1, 1 << 20).expect("pool");
    let engine = RocksEngine::open(&ShelfLabel::new("aged", 1), db, &pool).expect("opens");
    let (mut written, mut deleted, mut first) = (Batch::new(), Batch::new(), None);
    let scanned = engine.scan_uncached(Column::Blob, &KeyRange::all(), &mut |key, piece| {
        written.put(Column::Blob, key, piece.to_vec());
        first.get_or_insert_with(|| piece.to_vec());
        ControlFlow::Continue(())
    });
    scanned.expect("reads");
    written.put(Column::Blob, [0xFF; 20], vec![0; deleted_bytes]);
    deleted.delete(Column::Blob, [0xFF; 20]);
    for batch in [written, deleted] {
        engine.write(&batch).expect("written");
        engine.reclaim_range(&KeyRange::all());
    }
    drop(engine);
    let files = fs::read_dir(db)
        .expect("lists")
        .map(|file| file.expect("listed").path());
    let file = files
        .filter(|path| path.extension().is_some_and(|end| end == "blob"))
        .max();
    let (file, first) = (file.expect("a file of bodies"), first.expect("a piece"));
    let mut bytes = fs::read(&file).expect("reads");
    let offset = bytes.windows(first.len()).position(|part| part == first);
    bytes[offset.expect("it is there") + first.len() / 2] ^= 1;
    fs::write(&file, bytes).expect("written");
    file
}

fn restart_with_corrupt_piece(cluster: &mut Cluster, node: u16, deleted_bytes: usize) -> PathBuf {
    cluster.stop_node(node);
    let file = compact_and_corrupt(&cluster.node_dir(node).join("shelf1/db"), deleted_bytes);
    cluster.start_node(node);
    cluster.wait_until_up(node);
    file
}

/// The events of a shelf, without those that a busy machine causes.
fn events(cluster: &Cluster, shelf: &str) -> Vec<String> {
    let mut events = cluster.events(&["--shelf", shelf]);
    events.retain(|kind| kind != "shelf-suspect" && kind != "shelf-healthy");
    events
}

#[test]
fn corrupt_piece_is_replaced_with_one_event_and_shelf_stays_in_use() {
    let mut cluster = Cluster::start(THREE_NODES);
    cluster.wait_until_fully_replicated();
    let mut messages = DeliveredMessages::default();
    messages.deliver(&cluster, 1, 10);
    messages.assert_intact(&cluster);
    let replicas_before = replicas(&cluster, 2);

    // Garbage collection finds the damage, while new mail arrives and no client reads the old mail.
    let file = restart_with_corrupt_piece(&mut cluster, 2, UNPACKED_BYTES_MAX.try_into().expect("a few MiB"));
    let (deadline, mut delivered) = (Instant::now() + WAIT_TIMEOUT, 0);
    while file.exists() || delivered < 10 {
        assert!(
            Instant::now() < deadline,
            "the file stays: {:?}",
            events(&cluster, "n2/shelf1")
        );
        assert_serves(&cluster, 2, &mut delivered);
    }
    assert_eq!(
        replicas(&cluster, 2),
        replicas_before,
        "{:?}",
        events(&cluster, "n2/shelf1")
    );
    cluster.wait_for_events(&["--shelf", "n2/shelf1"], &["shelf-mended"]);

    // A reader finds the damage.
    restart_with_corrupt_piece(&mut cluster, 3, 0);
    cluster.wait_until_fully_replicated();
    messages.assert_intact(&cluster);

    for (node, shelf) in [(2, "n2/shelf1"), (3, "n3/shelf1")] {
        cluster.wait_for_events(&["--shelf", shelf], &["shelf-mended"]);
        cluster.wait_until_scrubbed(node, 1);
        cluster.wait_for_events(&["--shelf", shelf], &["shelf-scrubbed"]);
        let mut event_kinds = events(&cluster, shelf);
        event_kinds.retain(|kind| kind != "shelf-scrubbed");
        assert_eq!(event_kinds, ["shelf-mended"], "{shelf}");
        let explanation = cluster.tool_json(&["shelf", "explain", shelf]).to_string();
        assert!(
            explanation.contains("smartctl") && !explanation.contains("nothing is known"),
            "{explanation}"
        );
    }
}
