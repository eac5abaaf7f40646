//! Which data a simulated power cut loses.

use std::collections::BTreeSet;
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::sync::Arc;

use chaos_tests::fault_fs::unsynced::Unsynced;
use chaos_tests::fault_fs::{Loss, LostData};

const FILE: u64 = 7;

struct Rig {
    unsynced: Unsynced,
    file: Arc<File>,
}

impl Rig {
    fn with(content: &[u8]) -> Self {
        let file = Arc::new(tempfile::tempfile().unwrap());
        file.write_all_at(content, 0).unwrap();
        let unsynced = Unsynced::default();
        Self { unsynced, file }
    }

    fn write(&mut self, offset: u64, bytes: &[u8]) {
        self.unsynced
            .record_write(FILE, &self.file, offset, bytes.len() as u64)
            .unwrap();
        self.file.write_all_at(bytes, offset).unwrap();
    }

    fn resize(&mut self, len: u64) {
        self.unsynced.record_resize(FILE, &self.file, len).unwrap();
        self.file.set_len(len).unwrap();
    }

    fn content(&self) -> Vec<u8> {
        let len = self.file.metadata().unwrap().len();
        let mut content = vec![0; usize::try_from(len).unwrap()];
        self.file.read_exact_at(&mut content, 0).unwrap();
        content
    }
}

#[test]
fn power_cut_loses_only_unsynced_data() {
    let mut rig = Rig::with(&[1; 10_000]);
    rig.write(9_000, &[2; 3_000]);
    let sync = rig.unsynced.begin_sync(FILE);
    rig.unsynced.end_sync(&sync);
    let durable = rig.content();
    rig.write(0, &[3; 5_000]);
    rig.resize(100);
    rig.write(50, &[4; 9_000]);
    rig.write(20_000, &[5; 100]);
    assert!(rig.unsynced.discard(Loss::Everything).unwrap().blocks > 0);
    assert_eq!(rig.content(), durable);
    assert_eq!(rig.unsynced.discard(Loss::Everything).unwrap(), LostData::default());
}

#[test]
fn a_sync_covers_what_was_written_before_it_began() {
    for (is_done, kept) in [(false, 1), (true, 2)] {
        let mut rig = Rig::with(&[1; 100]);
        rig.write(0, &[2; 100]);
        let sync = rig.unsynced.begin_sync(FILE);
        rig.write(50, &[3; 100]);
        if is_done {
            rig.unsynced.end_sync(&sync);
        }
        rig.unsynced.discard(Loss::Everything).unwrap();
        assert_eq!(rig.content(), [kept; 100]);
    }
}

#[test]
fn partial_loss_keeps_durable_bytes_and_adds_none() {
    let mut outcomes = BTreeSet::new();
    for seed in 0..50 {
        let mut rig = Rig::with(&[1; 10_000]);
        rig.write(10_000, &[2; 30_000]);
        rig.write(4_096, &[3; 100]);
        rig.unsynced.discard(Loss::Some { seed }).unwrap();
        let content = rig.content();
        assert!((10_000..=40_000).contains(&content.len()));
        let is_unchanged = |(at, byte): (usize, &u8)| match at {
            4_096..4_196 => matches!(byte, 1 | 3),
            0..10_000 => *byte == 1,
            _ => matches!(byte, 0 | 2),
        };
        assert!(content.iter().enumerate().all(is_unchanged), "seed {seed}");
        outcomes.insert(content);
    }
    assert!(outcomes.len() > 40, "{} ways", outcomes.len());
}
