//! Tests of transient and permanent read failures, and of how a shelf reports them.

use std::ops::ControlFlow;

use bytes::Bytes;
use mail_model::{GroupId, LogIndex, ReplicaId};
use shelf::{Column, ErrorClass, KeyRange, LogEntry, MemDisk, MemFaults, ReplicaStore, Reread, Shelf, StateTxn, piece};

const ROWS: u64 = 1_000;

/// A shelf with a replica that has one entry with a blob, and state.
fn populated_shelf() -> (MemDisk, Shelf, ReplicaStore) {
    let disk = MemDisk::new("m");
    let shelf = Shelf::simulated(disk.open()).expect("opens");
    let store = shelf.create_replica(ReplicaId(1), GroupId(1)).expect("created");
    let entry = LogEntry::new(
        LogIndex(0),
        Bytes::from_static(b"head"),
        Some(Bytes::from_static(b"blob")),
    );
    store.append(vec![entry], Box::new(|result| result.expect("durable")));
    shelf.pump();
    let view = store.state_view().expect("opens");
    let mut txn = StateTxn::new(&view, LogIndex(0));
    (0..ROWS).for_each(|row| txn.put(row.to_be_bytes(), row.to_string()));
    store.write_state(LogIndex(0), &txn.finish().batch).expect("written");
    drop((store, shelf));
    // Reopen, so that nothing is cached.
    let shelf = Shelf::simulated(disk.open()).expect("opens");
    let store = shelf.replica(ReplicaId(1)).expect("opens");
    (disk, shelf, store)
}

fn misread(disk: &MemDisk, misreads: u32) {
    disk.set_faults(MemFaults {
        misreads,
        ..MemFaults::default()
    });
}

#[test]
fn misread_records_an_incident_but_returns_no_error() {
    let (disk, shelf, store) = populated_shelf();
    let view = store.state_view().expect("opens");
    misread(&disk, 2);
    let value = view.get(&7_u64.to_be_bytes()).expect("right at the third reading");
    assert_eq!(value, Some(Bytes::from_static(b"7")));
    misread(&disk, 1);
    assert_eq!(
        store.blob(LogIndex(0)).expect("reads"),
        Some(Bytes::from_static(b"blob"))
    );
    let outcomes: Vec<_> = shelf
        .incidents()
        .iter()
        .map(|incident| (incident.column, incident.outcome))
        .collect();
    assert_eq!(
        outcomes,
        [(Column::State, Reread::RightAt(3)), (Column::Blob, Reread::RightAt(2))]
    );
    assert!(shelf.failure().is_none());
}

#[test]
fn scan_resumes_after_the_last_row_on_a_misread() {
    let (disk, shelf, store) = populated_shelf();
    let view = store.state_view().expect("opens");
    for reverse in [false, true] {
        let mut rows = Vec::new();
        let mut visit = |key: &[u8], _: &[u8]| {
            rows.push(u64::from_be_bytes(key.try_into().expect("eight bytes")));
            ControlFlow::Continue(())
        };
        // There are more failures than the retry limit for one position, but the scan advances each time.
        misread(&disk, 8);
        let scanned = if reverse {
            view.scan_reverse(&KeyRange::all(), &mut visit)
        } else {
            view.scan(&KeyRange::all(), &mut visit)
        };
        scanned.expect("reads all");
        if reverse {
            rows.reverse();
        }
        assert!(rows.into_iter().eq(0..ROWS), "each row once, reverse: {reverse}");
    }
    assert_eq!(shelf.incidents().len(), 16);
}

#[test]
fn scan_does_not_resume_after_break() {
    let (disk, _shelf, store) = populated_shelf();
    misread(&disk, 1);
    let mut visited_rows = 0;
    let mut visit = |_: &[u8], _: &[u8]| {
        visited_rows += 1;
        ControlFlow::Break(())
    };
    let view = store.state_view().expect("opens");
    view.scan(&KeyRange::all(), &mut visit).expect("reads");
    assert_eq!(visited_rows, 1);
}

#[test]
fn unreadable_state_fails_the_shelf_but_an_unreadable_blob_does_not() {
    let (disk, shelf, store) = populated_shelf();
    for key in disk.keys(Column::Blob) {
        disk.corrupt(Column::Blob, &key);
    }
    let error = store.blob(LogIndex(0)).expect_err("damaged");
    assert_eq!(error.class(), ErrorClass::Medium);
    assert!(shelf.failure().is_none(), "another replica has it");
    let good = Bytes::from_static(b"blob");
    store.restore_blob(LogIndex(0), good.clone()).expect("written");
    assert_eq!(store.blob(LogIndex(0)).expect("reads"), Some(good.clone()));
    assert_eq!(shelf.repaired_recently(), 1);
    // A blob that arrived marked as lost does not count against this disk.
    store.restore_blob(LogIndex(0), piece::lost()).expect("written");
    let repaired = shelf.repaired_recently();
    store.restore_blob(LogIndex(0), good).expect("written");
    assert_eq!(shelf.repaired_recently(), repaired);

    let key = disk.keys(Column::State).remove(3);
    disk.corrupt(Column::State, &key);
    let view = store.state_view().expect("opens");
    assert!(view.get(&3_u64.to_be_bytes()).is_err());
    assert_eq!(shelf.failure().map(|error| error.class()), Some(ErrorClass::Medium));
    let outcomes: Vec<_> = shelf.incidents().iter().map(|incident| incident.outcome).collect();
    // Only the blob's checksum was wrong, so restoring the blob read it once more.
    assert_eq!(outcomes, [Reread::WrongEachTime; 3]);
}

#[test]
fn persistent_link_error_fails_the_shelf_for_any_column() {
    let (disk, shelf, store) = populated_shelf();
    disk.set_faults(MemFaults {
        fail_reads: Some(ErrorClass::Link),
        ..MemFaults::default()
    });
    assert!(store.blob(LogIndex(0)).is_err());
    assert_eq!(shelf.failure().map(|error| error.class()), Some(ErrorClass::Link));
}

#[test]
fn failure_while_opening_a_replica_does_not_deadlock() {
    let (disk, shelf, store) = populated_shelf();
    drop((store, shelf));
    let shelf = Shelf::simulated(disk.open()).expect("opens");
    for key in disk.keys(Column::Log) {
        disk.corrupt(Column::Log, &key);
    }
    let error = shelf.replica(ReplicaId(1)).err().expect("damaged");
    assert_eq!(error.class(), ErrorClass::Medium);
    assert!(shelf.failure().is_some());
}
