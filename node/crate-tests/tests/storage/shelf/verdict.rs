//! The verdict on real files that were overwritten.

use std::fs;

use bytes::Bytes;
use mail_model::{GroupId, LogIndex};
use shelf::{LogEntry, NextAction, RecoveryEvent, ScrubStep, Verdict, examine, judge};

use super::rig::{REPLICA, Rig, TIMEOUT};

#[test]
fn an_overwritten_table_is_damage_as_soon_as_it_fails_after_a_reopening() {
    let rig = Rig::new();
    let (shelf, _) = rig.open_trusted();
    let store = shelf.create_replica(REPLICA, GroupId(1)).expect("created");
    let noise = |index: u64| Bytes::copy_from_slice(blake3::hash(&index.to_be_bytes()).as_bytes());
    let entries = (0..5_000).map(|index| LogEntry::new(LogIndex(index), noise(index), None));
    store.append(entries.collect(), Box::new(|done| done.expect("durable")));
    drop(store);
    assert!(shelf.close(TIMEOUT) && rig.open_trusted().0.close(TIMEOUT));
    let files = fs::read_dir(rig.path("shelf/db")).expect("lists");
    let tables = files.map(|file| file.expect("listed").path());
    let tables = tables.filter(|path| path.extension().is_some_and(|end| end == "sst"));
    let table = tables.max_by_key(|path| fs::metadata(path).expect("there").len());
    let table = table.expect("written");
    let mut bytes = fs::read(&table).expect("reads");
    bytes[50_000..52_000].fill(0x55);
    fs::write(table, bytes).expect("written");

    let mut events = Vec::new();
    for expected in [
        (Verdict::Unknown, NextAction::Open),
        (Verdict::MediaDamage, NextAction::GiveUp),
    ] {
        let (shelf, opened) = rig.open_trusted();
        let mut scrub = shelf.scrub(u64::MAX).expect("begins");
        while matches!(scrub.step(), Ok(ScrubStep::Page(_))) {}
        drop(scrub);
        let (failure, incidents) = (shelf.failure().expect("it has failed"), shelf.incidents());
        assert!(shelf.close(TIMEOUT));
        let examined = RecoveryEvent::Examined(examine(&rig.config()));
        events.extend([RecoveryEvent::Opened(opened), RecoveryEvent::Failed(failure), examined]);
        let judgement = judge(&incidents, &events);
        assert_eq!((judgement.verdict, judgement.next_action), expected, "{events:?}");
    }
}
