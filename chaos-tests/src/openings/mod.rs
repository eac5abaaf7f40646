//! One fault at a time in the opening of a shelf (DESIGN D35).
//!
//! The shelf has tables from several openings, blobs that went past the write-ahead log, and two live logs. It was stopped in order,
//! or its power was cut in the middle of a write. `cases.rs` lists the faults. Each case opens a fresh copy, as a node would:
//!
//! | fault | must end with |
//! |---|---|
//! | one call goes wrong once; the file system has no links | a sound shelf with all rows equal |
//! | the power is cut at a call | the same at the next opening, but for what was being written |
//! | a file is damaged | the same, or a refusal that has lost no file |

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

use self::rig::{Outcome, Rig, Stop};

/// Which cases to run.
#[derive(Clone, Copy, Debug)]
pub struct Sample {
    /// Decides the order of the cases.
    pub seed: u64,
    /// How many of each kind, for each way of stopping.
    pub per_kind: usize,
}

/// How the cases of each kind have ended.
#[derive(Debug, Default)]
pub struct Report {
    kinds: BTreeMap<&'static str, Tally>,
    /// The cases that ended otherwise than they must.
    pub failures: Vec<String>,
}

#[derive(Debug, Default)]
struct Tally {
    equal: usize,
    refused: usize,
    /// The call did not come in that run: compactions begin when they like.
    missed: usize,
}

impl Report {
    /// The number of cases whose fault has struck, and that ended as they must.
    #[must_use]
    pub fn passed(&self) -> usize {
        self.kinds.values().map(|tally| tally.equal + tally.refused).sum()
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "{:<32}{:>12}{:>10}{:>12}",
            "fault", "rows equal", "refused", "not struck"
        )?;
        for (kind, Tally { equal, refused, missed }) in &self.kinds {
            writeln!(f, "{kind:<32}{equal:>12}{refused:>10}{missed:>12}")?;
        }
        self.failures
            .iter()
            .try_for_each(|failure| writeln!(f, "FAILED {failure}"))?;
        write!(f, "{} cases passed, {} failed", self.passed(), self.failures.len())
    }
}

/// Runs the cases. `program` is `chaos`, which uses the shelf: the process that serves a mount must not.
///
/// # Panics
/// When nothing can be mounted, or the shelf cannot be written without any fault.
#[must_use]
pub fn run(program: &Path, sample: Sample) -> Report {
    let mut report = Report::default();
    for stop in [Stop::InOrder, Stop::PowerCut] {
        let rig = Rig::new(program, stop);
        let mut all = cases::all(&rig);
        all.shuffle(&mut StdRng::seed_from_u64(sample.seed));
        let mut begun = BTreeMap::<_, usize>::new();
        for case in all {
            let count = begun.entry(case.kind).or_default();
            *count += 1;
            if *count > sample.per_kind {
                continue;
            }
            let tally = report.kinds.entry(case.kind).or_default();
            match rig.run(&case.fault) {
                Ok(Outcome::RowsEqual) => tally.equal += 1,
                Ok(Outcome::Refused) => tally.refused += 1,
                Ok(Outcome::NotStruck) => tally.missed += 1,
                Err(what) => report.failures.push(format!("{stop:?}, {}: {what}", case.fault)),
            }
        }
    }
    report
}
