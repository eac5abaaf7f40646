//! The error history of a shelf since it was last healthy. [`shelf::judge`] decides from it, and administrators can view it.

use std::time::SystemTime;

use shelf::{Incident, Judgement, Mismatch, Reread, Shelf, ShelfError, Trial, Verdict, judge};

use crate::limits::{EVIDENCE_SHOWN, MISREADS_SHOWN_FOR, TRIALS_MAX};

/// The errors and recovery attempts of one shelf.
#[derive(Clone, Default)]
pub(super) struct Case {
    /// Misreads before this time are ignored.
    since: Option<SystemTime>,
    incidents: Vec<Incident>,
    trials: Vec<Trial>,
    /// Checksum mismatches that closed the shelf before it last became healthy. The next read of that block may come much later.
    earlier: Vec<ShelfError>,
    /// Why the shelf was reinitialized; cleared when it fails again. For display only.
    anew: Option<Anew>,
}

#[derive(Clone)]
struct Anew {
    verdict: Option<Verdict>,
    because: String,
}

impl Case {
    /// Starts the history of a shelf that was healthy at time `healthy_at`.
    fn since(well: SystemTime) -> Self {
        let since = Some(well);
        Self {
            since,
            ..Self::default()
        }
    }

    /// Resets the history when the shelf becomes healthy. Retains only the checksum mismatches.
    pub(super) fn close(&mut self, well: SystemTime) {
        let Self {
            mut earlier, trials, ..
        } = std::mem::replace(self, Self::since(well));
        earlier.extend(trials.into_iter().filter_map(|trial| match trial {
            Trial::Failed(error) if Mismatch::of(&error).is_some() => Some(error),
            _ => None,
        }));
        self.earlier = earlier.split_off(earlier.len().saturating_sub(TRIALS_MAX));
    }

    /// Returns the history of a healthy shelf: its misreads of the last day.
    pub(super) fn lately(shelf: &Shelf) -> Self {
        let mut case = Self::since(SystemTime::now() - MISREADS_SHOWN_FOR);
        case.set_misread(shelf.incidents());
        case
    }

    /// Starts the history of a reinitialized shelf. `verdict` is the verdict on its disk; a new disk has none.
    pub(super) fn anew(verdict: Option<Verdict>, because: String) -> Self {
        Self {
            anew: Some(Anew { verdict, because }),
            ..Self::default()
        }
    }

    /// Records a failure or a recovery attempt, and returns the updated judgement.
    pub(super) fn note(&mut self, trial: Trial) -> Judgement {
        if let Trial::Failed(error) = &trial {
            let mismatch = Mismatch::of(error);
            // Restore all earlier mismatches: differing ones indicate a link fault.
            if self.earlier.iter().any(|earlier| Mismatch::of(earlier) == mismatch) {
                self.trials.splice(..0, self.earlier.drain(..).map(Trial::Failed));
            }
        }
        if !matches!(trial, Trial::Opened(_)) {
            self.anew = None;
        }
        self.trials.push(trial);
        self.trials.drain(..self.trials.len().saturating_sub(TRIALS_MAX));
        judge(&self.incidents, &self.trials)
    }

    /// Records the misreads of the most recent open.
    pub(super) fn set_misread(&mut self, mut incidents: Vec<Incident>) {
        incidents.retain(|incident| self.since.is_none_or(|since| incident.at > since));
        self.incidents = incidents;
    }

    /// Whether any failure or recovery attempt is recorded.
    pub(super) fn is_known(&self) -> bool {
        !self.trials.is_empty()
    }

    /// What is or was wrong; `None` when no error was seen.
    pub(super) fn verdict(&self) -> Option<Verdict> {
        let is_fine = |trial: &Trial| matches!(trial, Trial::Opened(found) if found.is_sound());
        let of_misreads = || (!self.incidents.is_empty()).then(|| judge(&self.incidents, &[]).verdict);
        match &self.anew {
            Some(anew) => anew.verdict.or_else(of_misreads),
            None if self.trials.iter().all(is_fine) => of_misreads(),
            None => Some(judge(&self.incidents, &self.trials).verdict),
        }
    }

    /// Returns the verdict and the recent observations, one per line, oldest first. Empty if there was no problem.
    pub(super) fn evidence(&self) -> Vec<String> {
        let verdict = self.verdict().map(|verdict| format!("verdict: {verdict}"));
        let anew = self.anew.iter().map(|anew| format!("began anew: {}", anew.because));
        let last = |count: usize| count.saturating_sub(EVIDENCE_SHOWN);
        let misreads = self.incidents.iter().skip(last(self.incidents.len())).map(of_misread);
        let trials = self.trials.iter().skip(last(self.trials.len())).flat_map(of_trial);
        verdict.into_iter().chain(anew).chain(misreads).chain(trials).collect()
    }
}

fn of_misread(incident: &Incident) -> String {
    match incident.outcome {
        Reread::RightAt(reading) => format!("misread, right at reading {reading}: {}", incident.error),
        Reread::WrongEachTime => format!("wrong at every reading: {}", incident.error),
    }
}

fn of_trial(trial: &Trial) -> Vec<String> {
    match trial {
        Trial::Failed(error) => vec![format!("ended its work: {error}")],
        Trial::NotOpened(error) => vec![format!("not opened: {error}")],
        Trial::Opened(verdict) => vec![format!("opened: {verdict}")],
        Trial::Looked(look) if look.is_fine() => vec!["looked at: all fine".to_owned()],
        Trial::Looked(look) => {
            let troubled = look.findings.iter().filter(|finding| finding.trouble.is_some());
            troubled.map(|finding| format!("looked at: {finding}")).collect()
        }
    }
}

#[cfg(test)]
mod tests {
    use shelf::{Column, ErrorClass, Examination, Finding, Next, RestartVerdict, ShelfError, ShelfLabel};

    use super::*;

    #[test]
    fn misreads_alone_are_evidence_until_the_shelf_has_been_well() {
        let misread = |at| Incident {
            number: 1,
            at,
            column: Column::State,
            error: ShelfError::damage(&ShelfLabel::new("a", 1), "read", "checksum mismatch"),
            outcome: Reread::RightAt(2),
        };
        let (before, well) = (SystemTime::UNIX_EPOCH, SystemTime::now());
        let mut case = Case::default();
        assert!(case.evidence().is_empty());
        case.set_misread(vec![misread(before)]);
        let told = [
            "verdict: transient link",
            "misread, right at reading 2: read on shelf a: checksum mismatch",
        ];
        assert_eq!(case.evidence(), told);
        let mut case = Case::since(well);
        case.set_misread(vec![misread(before)]);
        assert!(case.evidence().is_empty());
    }

    #[test]
    fn a_mismatch_that_comes_again_after_the_probation_is_damage() {
        let fails = |case: &mut Case, offset: u32| {
            let detail = format!("block checksum mismatch: stored = 1, computed = 2 in 9.sst offset {offset} size 9");
            let error = ShelfError::damage(&ShelfLabel::new("a", 1), "scan", detail);
            case.set_misread(vec![Incident {
                number: 1,
                at: SystemTime::now(),
                column: Column::State,
                error: error.clone(),
                outcome: Reread::WrongEachTime,
            }]);
            case.note(Trial::Failed(error));
            let judged = case.note(Trial::Looked(Examination::default()));
            (judged.verdict, judged.next)
        };
        let mut case = Case::default();
        for offset in [0, 9] {
            assert_eq!(fails(&mut case, offset), (Verdict::Unknown, Next::Open));
            case.note(Trial::Opened(RestartVerdict::CleanStop));
            case.close(SystemTime::UNIX_EPOCH);
            assert!(!case.is_known() && case.evidence().is_empty());
        }
        assert_eq!(fails(&mut case, 0), (Verdict::MediaDamage, Next::GiveUp));
    }

    #[test]
    fn a_case_is_bounded_and_its_evidence_is_the_latest() {
        let mut case = Case::default();
        assert!(!case.is_known());
        for number in 0..3 * TRIALS_MAX {
            let error = ShelfError::new(&ShelfLabel::new("a", 1), ErrorClass::Link, "sync log", number);
            let judged = case.note(Trial::Failed(error));
            assert_eq!((judged.verdict, judged.next), (Verdict::LinkDown, Next::Look));
        }
        assert_eq!(case.trials.len(), TRIALS_MAX);
        let evidence = case.evidence();
        assert_eq!(
            (evidence.len(), evidence[0].as_str()),
            (1 + EVIDENCE_SHOWN, "verdict: link down")
        );
        let last = format!("ended its work: sync log on shelf a: {}", 3 * TRIALS_MAX - 1);
        assert_eq!(evidence.last(), Some(&last));
    }

    #[test]
    fn a_shelf_that_is_back_keeps_the_verdict_on_what_happened() {
        let back = |mut case: Case, trouble: Option<ErrorClass>| {
            if let Some(class) = trouble {
                case.note(Trial::Failed(ShelfError::new(
                    &ShelfLabel::new("a", 1),
                    class,
                    "use",
                    "no",
                )));
                let (step, trouble) = ("read".to_owned(), Some((class, "no".to_owned())));
                let findings = vec![Finding { step, trouble }];
                case.note(Trial::Looked(Examination { findings }));
            }
            case.note(Trial::Opened(RestartVerdict::CleanStop));
            case.verdict()
        };
        let rebuilt = || Case::anew(Some(Verdict::MediaDamage), "a damaged table".to_owned());
        assert_eq!(back(Case::default(), None), None);
        assert_eq!(back(rebuilt(), None), Some(Verdict::MediaDamage));
        assert_eq!(back(rebuilt(), Some(ErrorClass::Link)), Some(Verdict::TransientLink));
        assert_eq!(
            back(Case::default(), Some(ErrorClass::Permission)),
            Some(Verdict::NoPermission)
        );
    }
}
