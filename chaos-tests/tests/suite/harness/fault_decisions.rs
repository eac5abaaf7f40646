//! Which calls each fault of the file system affects.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use chaos_tests::fault_fs::call::CallInfo;
use chaos_tests::fault_fs::faults::{Corruption, Decision, Faults, Wait};
use chaos_tests::fault_fs::{Call, Calls, Fault, FileKind, Files, LinkError};
use nix::errno::Errno;

fn call_info(call: Call, path: &str) -> CallInfo {
    CallInfo::new(call, PathBuf::from(path))
}

fn decision_for(fault: Fault, after: Duration, call: Call, path: &str) -> Decision {
    let (mut faults, begin) = (Faults::new(1), Instant::now());
    faults.inject(fault, begin);
    faults.decide(&call_info(call, path), begin + after, &[])
}

const SECOND: Duration = Duration::from_secs(1);

#[test]
fn flapping_link_starts_up_and_alternates() {
    let flapping = Fault::Flapping {
        up: SECOND,
        down: SECOND * 2,
        error: LinkError::Io,
    };
    for (seconds, is_up) in [(0, true), (1, false), (2, false), (3, true), (4, false)] {
        let decision = decision_for(flapping, SECOND * seconds, Call::Read, "x");
        assert_eq!(decision != Decision::Fail(Errno::EIO), is_up, "{seconds} s");
    }
}

#[test]
fn hang_expires_and_affects_only_selected_calls() {
    let hang = |lasting| Fault::Hang {
        calls: Calls::Syncs,
        duration: lasting,
    };
    let waits = |fault, after, call| matches!(decision_for(fault, after, call, "x"), Decision::Waits(_));
    assert!(waits(hang(None), SECOND * 999, Call::Sync) && !waits(hang(None), SECOND, Call::Write));
    assert!(waits(hang(Some(SECOND)), SECOND / 2, Call::Sync) && !waits(hang(Some(SECOND)), SECOND, Call::Sync));
}

#[test]
fn a_call_is_slowed_down_once() {
    let (mut faults, now) = (Faults::new(1), Instant::now());
    let calls = Calls::All;
    let id = faults.inject(Fault::Slow { calls, delay: SECOND }, now);
    let read = call_info(Call::Read, "x");
    let wait = Wait {
        fault: id,
        until: Some(now + SECOND),
    };
    assert_eq!(faults.decide(&read, now, &[]), Decision::Waits(wait));
    assert_eq!(
        faults.decide(&read, now, &[id]),
        Decision::Perform(Corruption::default())
    );
}

#[test]
fn missing_fault_hides_a_stable_subset_of_names() {
    let missing = Fault::Missing { one_in: 2 };
    let hidden = || -> Vec<bool> {
        let decide_lookup = |n: u32| decision_for(missing, SECOND, Call::Lookup, &format!("{n}.sst"));
        (0..40)
            .map(|n| decide_lookup(n) == Decision::Fail(Errno::ENOENT))
            .collect()
    };
    assert_eq!(hidden(), hidden());
    assert!(hidden().contains(&true) && hidden().contains(&false));
}

#[test]
fn bit_flips_hit_selected_files_at_the_configured_rate() {
    let (mut faults, now) = (Faults::new(1), Instant::now());
    let files = Files::Of(FileKind::Sst);
    faults.inject(Fault::FlippedReads { files, one_in: 4 }, now);
    let mut flips = |path: &str, call: Call| {
        let is_flipped = |_: &u32| matches!(faults.decide(&call_info(call, path), now, &[]), Decision::Perform(t) if t.flip.is_some());
        (0..400).filter(is_flipped).count()
    };
    assert!((50..150).contains(&flips("1.sst", Call::Read)));
    assert_eq!(flips("1.log", Call::Read) + flips("1.sst", Call::Write), 0);
}
