//! The error history of a shelf since it was last healthy. [`shelf::judge`] decides from it, and administrators can view it.

use std::time::SystemTime;

use shelf::{Incident, Judgement, Mismatch, RecoveryEvent, Reread, Shelf, ShelfError, Verdict, judge};

use crate::limits::{EVIDENCE_SHOWN, MISREADS_SHOWN_FOR, TRIALS_MAX};

/// The errors and recovery attempts of one shelf.
#[derive(Clone, Default)]
pub(super) struct FaultHistory {
    /// Misreads before this time are ignored.
    since: Option<SystemTime>,
    incidents: Vec<Incident>,
    trials: Vec<RecoveryEvent>,
    /// Checksum mismatches that closed the shelf before it last became healthy. The next read of that block may come much later.
    earlier_mismatches: Vec<ShelfError>,
    /// Why the shelf was reinitialized; cleared when it fails again. For display only.
    reinitialized: Option<Reinitialization>,
}

#[derive(Clone)]
struct Reinitialization {
    verdict: Option<Verdict>,
    because: String,
}

impl FaultHistory {
    /// Starts the history of a shelf that was healthy at time `healthy_at`.
    fn since(healthy_at: SystemTime) -> Self {
        let since = Some(healthy_at);
        Self {
            since,
            ..Self::default()
        }
    }

    /// Resets the history when the shelf becomes healthy. Retains only the checksum mismatches.
    pub(super) fn reset(&mut self, healthy_at: SystemTime) {
        let Self {
            earlier_mismatches: mut earlier,
            trials,
            ..
        } = std::mem::replace(self, Self::since(healthy_at));
        earlier.extend(trials.into_iter().filter_map(|trial| match trial {
            RecoveryEvent::Failed(error) if Mismatch::from_error(&error).is_some() => Some(error),
            _ => None,
        }));
        self.earlier_mismatches = earlier.split_off(earlier.len().saturating_sub(TRIALS_MAX));
    }

    /// Returns the history of a healthy shelf, which consists of the misreads of the last day.
    pub(super) fn recent_misreads(shelf: &Shelf) -> Self {
        let mut case = Self::since(SystemTime::now() - MISREADS_SHOWN_FOR);
        case.set_misread(shelf.incidents());
        case
    }

    /// Starts the history of a reinitialized shelf. `verdict` is the verdict on its disk; a new disk has none.
    pub(super) fn after_reinitialization(verdict: Option<Verdict>, because: String) -> Self {
        Self {
            reinitialized: Some(Reinitialization { verdict, because }),
            ..Self::default()
        }
    }

    /// Records a failure or a recovery attempt, and returns the updated judgement.
    pub(super) fn record(&mut self, trial: RecoveryEvent) -> Judgement {
        if let RecoveryEvent::Failed(error) = &trial {
            let mismatch = Mismatch::from_error(error);
            // The mismatch has recurred. Restore all earlier mismatches, because differing ones indicate a link fault.
            if self
                .earlier_mismatches
                .iter()
                .any(|earlier| Mismatch::from_error(earlier) == mismatch)
            {
                self.trials
                    .splice(..0, self.earlier_mismatches.drain(..).map(RecoveryEvent::Failed));
            }
        }
        if !matches!(trial, RecoveryEvent::Opened(_)) {
            self.reinitialized = None;
        }
        self.trials.push(trial);
        self.trials.drain(..self.trials.len().saturating_sub(TRIALS_MAX));
        judge(&self.incidents, &self.trials)
    }

    /// Records the misreads seen since the shelf was last opened.
    pub(super) fn set_misread(&mut self, mut incidents: Vec<Incident>) {
        incidents.retain(|incident| self.since.is_none_or(|since| incident.at > since));
        self.incidents = incidents;
    }

    /// Whether any failure or recovery attempt is recorded.
    pub(super) fn has_trials(&self) -> bool {
        !self.trials.is_empty()
    }

    /// Returns the verdict on the current or most recent fault, or `None` if no error was seen.
    pub(super) fn verdict(&self) -> Option<Verdict> {
        let is_fine = |trial: &RecoveryEvent| matches!(trial, RecoveryEvent::Opened(found) if found.is_trusted());
        let of_misreads = || (!self.incidents.is_empty()).then(|| judge(&self.incidents, &[]).verdict);
        match &self.reinitialized {
            Some(anew) => anew.verdict.or_else(of_misreads),
            None if self.trials.iter().all(is_fine) => of_misreads(),
            None => Some(judge(&self.incidents, &self.trials).verdict),
        }
    }

    /// Returns the verdict and the recent observations, one per line, oldest first. Empty if there was no problem.
    pub(super) fn evidence(&self) -> Vec<String> {
        let verdict = self.verdict().map(|verdict| format!("verdict: {verdict}"));
        let anew = self
            .reinitialized
            .iter()
            .map(|anew| format!("began anew: {}", anew.because));
        let last = |count: usize| count.saturating_sub(EVIDENCE_SHOWN);
        let misreads = self
            .incidents
            .iter()
            .skip(last(self.incidents.len()))
            .map(describe_misread);
        let trials = self
            .trials
            .iter()
            .skip(last(self.trials.len()))
            .flat_map(describe_trial);
        verdict.into_iter().chain(anew).chain(misreads).chain(trials).collect()
    }
}

fn describe_misread(incident: &Incident) -> String {
    match incident.outcome {
        Reread::RightAt(reading) => format!("misread, right at reading {reading}: {}", incident.error),
        Reread::WrongEachTime => format!("wrong at every reading: {}", incident.error),
    }
}

fn describe_trial(trial: &RecoveryEvent) -> Vec<String> {
    match trial {
        RecoveryEvent::Failed(error) => vec![format!("ended its work: {error}")],
        RecoveryEvent::OpenFailed(error) => vec![format!("not opened: {error}")],
        RecoveryEvent::Opened(verdict) => vec![format!("opened: {verdict}")],
        RecoveryEvent::Examined(look) if look.all_passed() => vec!["looked at: all fine".to_owned()],
        RecoveryEvent::Examined(look) => {
            let troubled = look.findings.iter().filter(|finding| finding.error.is_some());
            troubled.map(|finding| format!("looked at: {finding}")).collect()
        }
    }
}

#[cfg(test)]
mod tests {
    use shelf::{Column, ErrorClass, Examination, Finding, NextAction, RestartVerdict, ShelfError, ShelfLabel};

    use super::*;

    #[test]
    fn misreads_are_evidence_until_the_shelf_is_healthy_again() {
        let misread = |at| Incident {
            number: 1,
            at,
            column: Column::State,
            error: ShelfError::damage(&ShelfLabel::new("a", 1), "read", "checksum mismatch"),
            outcome: Reread::RightAt(2),
        };
        let (before, well) = (SystemTime::UNIX_EPOCH, SystemTime::now());
        let mut case = FaultHistory::default();
        assert!(case.evidence().is_empty());
        case.set_misread(vec![misread(before)]);
        let told = [
            "verdict: transient link",
            "misread, right at reading 2: read on shelf a: checksum mismatch",
        ];
        assert_eq!(case.evidence(), told);
        let mut case = FaultHistory::since(well);
        case.set_misread(vec![misread(before)]);
        assert!(case.evidence().is_empty());
    }

    #[test]
    fn mismatch_repeated_after_probation_is_damage() {
        let fails = |case: &mut FaultHistory, offset: u32| {
            let detail = format!("block checksum mismatch: stored = 1, computed = 2 in 9.sst offset {offset} size 9");
            let error = ShelfError::damage(&ShelfLabel::new("a", 1), "scan", detail);
            case.set_misread(vec![Incident {
                number: 1,
                at: SystemTime::now(),
                column: Column::State,
                error: error.clone(),
                outcome: Reread::WrongEachTime,
            }]);
            case.record(RecoveryEvent::Failed(error));
            let judged = case.record(RecoveryEvent::Examined(Examination::default()));
            (judged.verdict, judged.next)
        };
        let mut case = FaultHistory::default();
        for offset in [0, 9] {
            assert_eq!(fails(&mut case, offset), (Verdict::Unknown, NextAction::Open));
            case.record(RecoveryEvent::Opened(RestartVerdict::CleanStop));
            case.reset(SystemTime::UNIX_EPOCH);
            assert!(!case.has_trials() && case.evidence().is_empty());
        }
        assert_eq!(fails(&mut case, 0), (Verdict::MediaDamage, NextAction::GiveUp));
    }

    #[test]
    fn history_is_bounded_and_shows_the_latest_evidence() {
        let mut case = FaultHistory::default();
        assert!(!case.has_trials());
        for number in 0..3 * TRIALS_MAX {
            let error = ShelfError::new(&ShelfLabel::new("a", 1), ErrorClass::Link, "sync log", number);
            let judged = case.record(RecoveryEvent::Failed(error));
            assert_eq!((judged.verdict, judged.next), (Verdict::LinkDown, NextAction::Examine));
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
    fn recovered_shelf_retains_its_verdict() {
        let back = |mut case: FaultHistory, trouble: Option<ErrorClass>| {
            if let Some(class) = trouble {
                case.record(RecoveryEvent::Failed(ShelfError::new(
                    &ShelfLabel::new("a", 1),
                    class,
                    "use",
                    "no",
                )));
                let (step, trouble) = ("read".to_owned(), Some((class, "no".to_owned())));
                let findings = vec![Finding { step, error: trouble }];
                case.record(RecoveryEvent::Examined(Examination { findings }));
            }
            case.record(RecoveryEvent::Opened(RestartVerdict::CleanStop));
            case.verdict()
        };
        let rebuilt = || FaultHistory::after_reinitialization(Some(Verdict::MediaDamage), "a damaged table".to_owned());
        assert_eq!(back(FaultHistory::default(), None), None);
        assert_eq!(back(rebuilt(), None), Some(Verdict::MediaDamage));
        assert_eq!(back(rebuilt(), Some(ErrorClass::Link)), Some(Verdict::TransientLink));
        assert_eq!(
            back(FaultHistory::default(), Some(ErrorClass::Permission)),
            Some(Verdict::NoPermission)
        );
    }
}
