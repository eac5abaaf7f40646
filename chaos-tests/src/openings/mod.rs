//! Opens a shelf under one fault at a time (DESIGN D35).
//!
//! The shelf has tables from several openings, blobs that bypassed the write-ahead log, and two live logs. It was shut down
//! cleanly, or lost power in the middle of a write. Other shelves also have a pack, and their database is on a fast disk, or moves
//! there at the opening. `cases.rs` lists the faults. Each case opens a fresh copy, as a node would:
//!
//! | fault | must end with |
//! |---|---|
//! | one call goes wrong once; the file system has no links; there is an old rollback directory | a healthy shelf with all rows equal |
//! | the power is cut at a call | the same at the next opening, except for what was being written |
//! | a file is damaged | the same, or a refusal to open that loses no file. A damaged pack may also make its bodies unreadable |

mod cases;
mod files;
mod rig;
pub mod user;

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;

use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;

use self::rig::{Layout, Outcome, Rig, Stop};

/// Cases between two lines of progress.
const PROGRESS_INTERVAL: usize = 500;

/// Which cases to run.
#[derive(Clone, Copy, Debug)]
pub struct Sample {
    /// Seed for the order of the cases.
    pub seed: u64,
    /// Number of cases of each kind, for each shelf.
    pub per_kind: usize,
}

/// The outcomes of the cases, by kind.
#[derive(Debug, Default)]
pub struct Report {
    kinds: BTreeMap<&'static str, Tally>,
    /// The cases with an unexpected outcome.
    pub failures: Vec<String>,
}

#[derive(Debug, Default)]
struct Tally {
    rows_equal: usize,
    refused: usize,
    /// The targeted call did not occur in that run, because compaction timing varies.
    not_triggered: usize,
}

impl Report {
    /// Returns the number of cases whose fault was triggered and whose outcome was correct.
    #[must_use]
    pub fn passed(&self) -> usize {
        self.kinds.values().map(|tally| tally.rows_equal + tally.refused).sum()
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "{:<32}{:>12}{:>10}{:>12}",
            "fault", "rows equal", "refused", "not struck"
        )?;
        for (
            kind,
            Tally {
                rows_equal: equal,
                refused,
                not_triggered: missed,
            },
        ) in &self.kinds
        {
            writeln!(f, "{kind:<32}{equal:>12}{refused:>10}{missed:>12}")?;
        }
        self.failures
            .iter()
            .try_for_each(|failure| writeln!(f, "FAILED {failure}"))?;
        write!(f, "{} cases passed, {} failed", self.passed(), self.failures.len())
    }
}

/// Runs the cases. `program` is the `chaos` binary, which accesses the shelf because the process that serves a mount must not.
///
/// # Panics
/// When nothing can be mounted, or the shelf cannot be written without any fault.
#[must_use]
pub fn run(program: &Path, sample: Sample) -> Report {
    let mut report = Report::default();
    for (layout, stop) in [
        (Layout::BlobFiles, Stop::InOrder),
        (Layout::BlobFiles, Stop::PowerCut),
        (Layout::FastDisk, Stop::PowerCut),
        (Layout::Moving, Stop::InOrder),
    ] {
        let rig = Rig::new(program, layout, stop);
        let mut all_cases = cases::all(&rig);
        all_cases.shuffle(&mut StdRng::seed_from_u64(sample.seed));
        let mut seen_per_kind = BTreeMap::<_, usize>::new();
        all_cases.retain(|case| {
            let count = seen_per_kind.entry(case.kind).or_default();
            *count += 1;
            *count <= sample.per_kind
        });
        for (index, case) in all_cases.iter().enumerate() {
            if index.is_multiple_of(PROGRESS_INTERVAL) {
                let (total, failed) = (all_cases.len(), report.failures.len());
                println!("{layout:?}, {stop:?}: {index} of {total} cases done, {failed} failed so far");
            }
            let tally = report.kinds.entry(case.kind).or_default();
            match rig.run(&case.fault) {
                Ok(Outcome::RowsEqual) => tally.rows_equal += 1,
                Ok(Outcome::Refused) => tally.refused += 1,
                Ok(Outcome::NotTriggered) => tally.not_triggered += 1,
                Err(violation) => report
                    .failures
                    .push(format!("{layout:?}, {stop:?}, {}: {violation}", case.fault)),
            }
        }
    }
    report
}
