//! Deletes, truncates or flips a bit in each file of an archive, one at a time.

use super::memory::Files;
use super::*;
use crate::limits::VERIFY_RUNS;

/// The last entry of the archive.
const END: u64 = 36;
/// Distance between the offsets at which a file is truncated or flipped. It is less than the length of a hash.
const STRIDE: usize = 29;

#[derive(Clone, Copy, Debug)]
enum Damage {
    Missing,
    Cut(usize),
    Flipped(usize),
}

/// Three base snapshots that share packs, with the log between and after them.
async fn populated_archive() -> (TestArchive, Arc<MemoryDestination>) {
    let (rig, destination) = TestArchive::in_memory().await;
    for (index, log) in [(10, [15, 20]), (20, [25, 30]), (30, [33, END])] {
        let (base, _) = rig.fill(TestArchive::start(index), &state_at(index)).await;
        base.finish().await.unwrap();
        rig.write_segment(index, log[0]).await;
        rig.write_segment(log[0], log[1]).await;
    }
    assert_eq!(rig.faults().await, [""; 0]);
    assert!(restore(&rig, END, state_at).await);
    // Two labels, three packs, and nine base snapshots and segments with their receipts.
    assert_eq!(destination.files().len(), 23);
    (rig, destination)
}

fn state_at(at: u64) -> State {
    State::of((1..=at).filter(|index| index % 5 == 0))
}

/// Every kind of damage to every file, at every `stride`th byte and the last one.
fn cases(files: &Files, stride: usize) -> Vec<(String, Damage)> {
    let cases_for_file = |(name, bytes): (&String, &Bytes)| {
        let offsets = (0..bytes.len()).step_by(stride).chain([bytes.len() - 1]);
        let damages = offsets.flat_map(|at| [Damage::Cut(at), Damage::Flipped(at)]);
        Vec::from_iter(damages.chain([Damage::Missing]).map(|harm| (name.clone(), harm)))
    };
    files.iter().flat_map(cases_for_file).collect()
}

fn apply(destination: &MemoryDestination, intact_files: &Files, (name, damage): &(String, Damage)) {
    destination.files().clone_from(intact_files);
    match *damage {
        Damage::Missing => drop(destination.files().remove(name)),
        Damage::Cut(len) => destination.files().get_mut(name).unwrap().truncate(len),
        Damage::Flipped(at) => destination.flip(name, at),
    }
}

/// Reads the latest state as a new cluster does. Returns false if the reader reports any loss. Otherwise the state must be
/// complete.
async fn restore(rig: &TestArchive, end: u64, state_at: impl Fn(u64) -> State) -> bool {
    let Ok((route, base)) = rig.route(u64::MAX).await else {
        return false;
    };
    let (mut at, mut state) = (route.base.entry.index.0, State::default());
    let expected = state_at(at);
    for page in 0..base.page_count() {
        let Ok(rows) = base.rows(page).await else { return false };
        state.rows.extend(rows);
    }
    let indexes = Vec::from_iter(expected.blobs.keys().copied());
    let records = base.blobs(&indexes).await.ok();
    let Some(records) = records.and_then(|records| records.into_iter().collect::<Option<Vec<_>>>()) else {
        return false;
    };
    state.blobs.extend(indexes.into_iter().zip(records));
    assert!(state == expected);
    for step in route.steps {
        let Ok(entries) = rig.reader.segment(GROUP, step.segment).await else {
            return false;
        };
        assert!(
            entries
                .iter()
                .map(|(entry, _)| entry.clone())
                .eq((at + 1..=step.last_index.0).map(|index| noise(index, 20)))
        );
        at = step.last_index.0;
    }
    assert!(route.gap.is_some() || at == end, "it ends silently at {at}");
    route.gap.is_none()
}

#[tokio::test(start_paused = true)]
async fn check_finds_all_damage_and_restore_is_complete_or_reports_loss() {
    let (rig, destination) = populated_archive().await;
    let intact_files = destination.files().clone();
    let (cases, mut restored) = (cases(&intact_files, STRIDE), 0);
    for case in &cases {
        apply(&destination, &intact_files, case);
        let archive = Archive::open(destination.clone()).await.unwrap();
        let report = crate::check(&archive, None, &|_| ()).await.unwrap();
        let is_named = report.faults.iter().any(|fault| fault.file == case.0);
        assert!(
            is_named || matches!(case.1, Damage::Missing) && !report.faults.is_empty(),
            "{case:?}"
        );
        restored += usize::from(restore(&rig, END, state_at).await);
    }
    assert!(0 < restored && restored < cases.len(), "{restored} of {}", cases.len());
}

#[tokio::test(start_paused = true)]
async fn latest_state_is_repaired_within_the_documented_number_of_runs() {
    let (rig, destination) = populated_archive().await;
    let intact_files = destination.files().clone();
    for case in &cases(&intact_files, 20 * STRIDE) {
        apply(&destination, &intact_files, case);
        for index in END + 1..=END + VERIFY_RUNS {
            rig.run(index, &state_at(END)).await.unwrap();
        }
        let last = END + VERIFY_RUNS;
        assert_eq!(rig.route(u64::MAX).await.unwrap().0.base, position(last));
        assert!(restore(&rig, last, |_| state_at(END)).await, "{case:?}");
        // Files are never overwritten, so a damaged label cannot be repaired and has to be reported.
        let is_label = crate::destination::LABELS.contains(&case.0.as_str());
        assert_eq!(rig.writer.verify_base(GROUP, position(last)).await.is_err(), is_label);
    }
}
