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
async fn populated_archive() -> (Rig, Arc<Memory>) {
    let (rig, place) = Rig::in_memory().await;
    for (at, log) in [(10, [15, 20]), (20, [25, 30]), (30, [33, END])] {
        let (base, _) = rig.fill(Rig::start(at), &state_at(at)).await;
        base.finish().await.unwrap();
        rig.log(at, log[0]).await;
        rig.log(log[0], log[1]).await;
    }
    assert_eq!(rig.faults().await, [""; 0]);
    assert!(restore(&rig, END, state_at).await);
    // Two labels, three packs, and nine base snapshots and segments with their receipts.
    assert_eq!(place.files().len(), 23);
    (rig, place)
}

fn state_at(at: u64) -> State {
    State::of((1..=at).filter(|index| index % 5 == 0))
}

/// Every kind of damage to every file, at every `stride`th byte and the last one.
fn cases(files: &Files, stride: usize) -> Vec<(String, Damage)> {
    let of_file = |(name, bytes): (&String, &Bytes)| {
        let places = (0..bytes.len()).step_by(stride).chain([bytes.len() - 1]);
        let harms = places.flat_map(|at| [Damage::Cut(at), Damage::Flipped(at)]);
        Vec::from_iter(harms.chain([Damage::Missing]).map(|harm| (name.clone(), harm)))
    };
    files.iter().flat_map(of_file).collect()
}

fn apply(place: &Memory, whole: &Files, (name, harm): &(String, Damage)) {
    place.files().clone_from(whole);
    match *harm {
        Damage::Missing => drop(place.files().remove(name)),
        Damage::Cut(len) => place.files().get_mut(name).unwrap().truncate(len),
        Damage::Flipped(at) => place.flip(name, at),
    }
}

/// Reads the latest state as a new cluster does. Returns false if the reader reports any loss. Otherwise the state must be
/// complete.
async fn restore(rig: &Rig, end: u64, state_at: impl Fn(u64) -> State) -> bool {
    let Ok((route, base)) = rig.reader.route(GROUP, u64::MAX).await else {
        return false;
    };
    let (mut at, mut state) = (route.base.entry.index.0, State::default());
    let expected = state_at(at);
    for page in 0..base.pages() {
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
                .eq((at + 1..=step.upto.0).map(|index| noise(index, 20)))
        );
        at = step.upto.0;
    }
    assert!(route.gap.is_some() || at == end, "it ends silently at {at}");
    route.gap.is_none()
}

#[tokio::test(start_paused = true)]
async fn check_finds_all_damage_and_restore_is_complete_or_reports_loss() {
    let (rig, place) = populated_archive().await;
    let whole = place.files().clone();
    let (cases, mut restored) = (cases(&whole, STRIDE), 0);
    for case in &cases {
        apply(&place, &whole, case);
        let archive = Archive::open(place.clone()).await.unwrap();
        let found = crate::check(&archive, None, &|_| ()).await.unwrap();
        let is_named = found.faults.iter().any(|fault| fault.file == case.0);
        assert!(
            is_named || matches!(case.1, Damage::Missing) && !found.faults.is_empty(),
            "{case:?}"
        );
        restored += usize::from(restore(&rig, END, state_at).await);
    }
    assert!(0 < restored && restored < cases.len(), "{restored} of {}", cases.len());
}

#[tokio::test(start_paused = true)]
async fn latest_state_is_repaired_within_the_documented_number_of_runs() {
    let (rig, place) = populated_archive().await;
    let whole = place.files().clone();
    for case in &cases(&whole, 20 * STRIDE) {
        apply(&place, &whole, case);
        for at in END + 1..=END + VERIFY_RUNS {
            rig.run(at, &state_at(END)).await.unwrap();
        }
        let last = END + VERIFY_RUNS;
        assert_eq!(rig.reader.route(GROUP, u64::MAX).await.unwrap().0.base, position(last));
        assert!(restore(&rig, last, |_| state_at(END)).await, "{case:?}");
        // Files are never overwritten, so a damaged label cannot be repaired and has to be reported.
        let is_label = crate::place::LABELS.contains(&case.0.as_str());
        assert_eq!(rig.writer.verify_base(GROUP, position(last)).await.is_err(), is_label);
    }
}
