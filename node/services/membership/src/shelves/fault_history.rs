//! The error history of a shelf since it was last healthy. [`shelf::judge`] decides from it, and administrators can view it.

use std::time::SystemTime;

use shelf::{Incident, Judgement, Mismatch, RecoveryEvent, Reread, Shelf, ShelfError, Verdict, judge};

use crate::limits::{ATTEMPT_HISTORY_MAX, EVIDENCE_LINES_MAX, MISREADS_RETENTION};

/// The errors and recovery attempts of one shelf.
#[derive(Clone, Default)]
pub(super) struct FaultHistory {
    /// Misreads before this time are ignored.
    healthy_at: Option<SystemTime>,
    incidents: Vec<Incident>,
    recovery_events: Vec<RecoveryEvent>,
    /// Checksum mismatches that closed the shelf before it last became healthy. The next read of that block may come much later.
    earlier_mismatches: Vec<ShelfError>,
    /// Why the shelf was reinitialized; cleared when it fails again. For display only.
    reinitialized: Option<Reinitialization>,
}

#[derive(Clone)]
struct Reinitialization {
    verdict: Option<Verdict>,
    reason: String,
}

impl FaultHistory {
    /// Starts the history of a shelf that was healthy at time `healthy_at`.
    fn healthy_since(healthy_at: SystemTime) -> Self {
        let since = Some(healthy_at);
        Self {
            healthy_at: since,
            ..Self::default()
        }
    }

    /// Resets the history when the shelf becomes healthy. Retains only the checksum mismatches.
    pub(super) fn reset(&mut self, healthy_at: SystemTime) {
        let Self {
            earlier_mismatches: mut mismatches,
            recovery_events: trials,
            ..
        } = std::mem::replace(self, Self::healthy_since(healthy_at));
        mismatches.extend(trials.into_iter().filter_map(|event| match event {
            RecoveryEvent::Failed(error) if Mismatch::from_error(&error).is_some() => Some(error),
            _ => None,
        }));
        self.earlier_mismatches = mismatches.split_off(mismatches.len().saturating_sub(ATTEMPT_HISTORY_MAX));
    }

    /// Returns the history of a healthy shelf, which consists of the misreads of the last day.
    pub(super) fn recent_misreads(shelf: &Shelf) -> Self {
        let mut history = Self::healthy_since(SystemTime::now() - MISREADS_RETENTION);
        history.set_misreads(shelf.incidents());
        history
    }

    /// Starts the history of a reinitialized shelf. `verdict` is the verdict on its disk; a new disk has none.
    pub(super) fn after_reinitialization(verdict: Option<Verdict>, because: String) -> Self {
        Self {
            reinitialized: Some(Reinitialization {
                verdict,
                reason: because,
            }),
            ..Self::default()
        }
    }

    /// Records a failure or a recovery attempt, and returns the updated judgement.
    pub(super) fn record(&mut self, event: RecoveryEvent) -> Judgement {
        if let RecoveryEvent::Failed(error) = &event {
            let mismatch = Mismatch::from_error(error);
            // The mismatch has recurred. Restore all earlier mismatches, because differing ones indicate a link fault.
            if self
                .earlier_mismatches
                .iter()
                .any(|earlier| Mismatch::from_error(earlier) == mismatch)
            {
                self.recovery_events
                    .splice(..0, self.earlier_mismatches.drain(..).map(RecoveryEvent::Failed));
            }
        }
        if !matches!(event, RecoveryEvent::Opened(_)) {
            self.reinitialized = None;
        }
        self.recovery_events.push(event);
        self.recovery_events
            .drain(..self.recovery_events.len().saturating_sub(ATTEMPT_HISTORY_MAX));
        judge(&self.incidents, &self.recovery_events)
    }

    /// Records the misreads seen since the shelf was last opened.
    pub(super) fn set_misreads(&mut self, mut incidents: Vec<Incident>) {
        incidents.retain(|incident| self.healthy_at.is_none_or(|since| incident.time > since));
        self.incidents = incidents;
    }

    /// Whether any failure or recovery attempt is recorded.
    pub(super) fn has_recovery_events(&self) -> bool {
        !self.recovery_events.is_empty()
    }

    /// Returns the verdict on the current or most recent fault, or `None` if no error was seen.
    pub(super) fn verdict(&self) -> Option<Verdict> {
        let is_clean_open =
            |event: &RecoveryEvent| matches!(event, RecoveryEvent::Opened(open_verdict) if open_verdict.is_trusted());
        let misread_verdict = || (!self.incidents.is_empty()).then(|| judge(&self.incidents, &[]).verdict);
        match &self.reinitialized {
            Some(reinitialization) => reinitialization.verdict.or_else(misread_verdict),
            None if self.recovery_events.iter().all(is_clean_open) => misread_verdict(),
            None => Some(judge(&self.incidents, &self.recovery_events).verdict),
        }
    }

    /// Returns the verdict and the recent observations, one per line, oldest first. Empty if there was no problem.
    pub(super) fn evidence(&self) -> Vec<String> {
        let verdict = self.verdict().map(|verdict| format!("verdict: {verdict}"));
        let reinitialization = self
            .reinitialized
            .iter()
            .map(|reinitialization| format!("reinitialized: {}", reinitialization.reason));
        let skip_count = |count: usize| count.saturating_sub(EVIDENCE_LINES_MAX);
        let misreads = self
            .incidents
            .iter()
            .skip(skip_count(self.incidents.len()))
            .map(describe_misread);
        let trials = self
            .recovery_events
            .iter()
            .skip(skip_count(self.recovery_events.len()))
            .flat_map(describe_recovery_event);
        verdict
            .into_iter()
            .chain(reinitialization)
            .chain(misreads)
            .chain(trials)
            .collect()
    }
}

fn describe_misread(incident: &Incident) -> String {
    match incident.outcome {
        Reread::RightAt(reading) => format!("misread, right at reading {reading}: {}", incident.error),
        Reread::WrongEachTime => format!("wrong at every reading: {}", incident.error),
    }
}

fn describe_recovery_event(event: &RecoveryEvent) -> Vec<String> {
    match event {
        RecoveryEvent::Failed(error) => vec![format!("ended its work: {error}")],
        RecoveryEvent::OpenFailed(error) => vec![format!("not opened: {error}")],
        RecoveryEvent::Opened(verdict) => vec![format!("opened: {verdict}")],
        RecoveryEvent::Examined(examination) if examination.all_passed() => vec!["looked at: all fine".to_owned()],
        RecoveryEvent::Examined(examination) => {
            let failed_steps = examination.findings.iter().filter(|finding| finding.error.is_some());
            failed_steps.map(|finding| format!("looked at: {finding}")).collect()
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
            time: at,
            column: Column::State,
            error: ShelfError::damage(&ShelfLabel::new("a", 1), "read", "checksum mismatch"),
            outcome: Reread::RightAt(2),
        };
        let (long_ago, healthy_at) = (SystemTime::UNIX_EPOCH, SystemTime::now());
        let mut history = FaultHistory::default();
        assert!(history.evidence().is_empty());
        history.set_misreads(vec![misread(long_ago)]);
        let expected = [
            "verdict: transient link",
            "misread, right at reading 2: read on shelf a: checksum mismatch",
        ];
        assert_eq!(history.evidence(), expected);
        let mut history = FaultHistory::healthy_since(healthy_at);
        history.set_misreads(vec![misread(long_ago)]);
        assert!(history.evidence().is_empty());
    }

    #[test]
    fn mismatch_repeated_after_probation_is_damage() {
        let record_mismatch = |history: &mut FaultHistory, offset: u32| {
            let detail = format!("block checksum mismatch: stored = 1, computed = 2 in 9.sst offset {offset} size 9");
            let error = ShelfError::damage(&ShelfLabel::new("a", 1), "scan", detail);
            history.set_misreads(vec![Incident {
                number: 1,
                time: SystemTime::now(),
                column: Column::State,
                error: error.clone(),
                outcome: Reread::WrongEachTime,
            }]);
            history.record(RecoveryEvent::Failed(error));
            let judgement = history.record(RecoveryEvent::Examined(Examination::default()));
            (judgement.verdict, judgement.next_action)
        };
        let mut history = FaultHistory::default();
        for offset in [0, 9] {
            assert_eq!(
                record_mismatch(&mut history, offset),
                (Verdict::Unknown, NextAction::Open)
            );
            history.record(RecoveryEvent::Opened(RestartVerdict::CleanStop));
            history.reset(SystemTime::UNIX_EPOCH);
            assert!(!history.has_recovery_events() && history.evidence().is_empty());
        }
        assert_eq!(
            record_mismatch(&mut history, 0),
            (Verdict::MediaDamage, NextAction::GiveUp)
        );
    }

    #[test]
    fn history_is_bounded_and_shows_the_latest_evidence() {
        let mut history = FaultHistory::default();
        assert!(!history.has_recovery_events());
        for number in 0..3 * ATTEMPT_HISTORY_MAX {
            let error = ShelfError::new(&ShelfLabel::new("a", 1), ErrorClass::Link, "sync log", number);
            let judgement = history.record(RecoveryEvent::Failed(error));
            assert_eq!(
                (judgement.verdict, judgement.next_action),
                (Verdict::LinkDown, NextAction::Examine)
            );
        }
        assert_eq!(history.recovery_events.len(), ATTEMPT_HISTORY_MAX);
        let evidence = history.evidence();
        assert_eq!(
            (evidence.len(), evidence[0].as_str()),
            (1 + EVIDENCE_LINES_MAX, "verdict: link down")
        );
        let last = format!("ended its work: sync log on shelf a: {}", 3 * ATTEMPT_HISTORY_MAX - 1);
        assert_eq!(evidence.last(), Some(&last));
    }

    #[test]
    fn recovered_shelf_retains_its_verdict() {
        let recover = |mut history: FaultHistory, fault: Option<ErrorClass>| {
            if let Some(class) = fault {
                history.record(RecoveryEvent::Failed(ShelfError::new(
                    &ShelfLabel::new("a", 1),
                    class,
                    "use",
                    "no",
                )));
                let (step, fault) = ("read".to_owned(), Some((class, "no".to_owned())));
                let findings = vec![Finding { step, error: fault }];
                history.record(RecoveryEvent::Examined(Examination { findings }));
            }
            history.record(RecoveryEvent::Opened(RestartVerdict::CleanStop));
            history.verdict()
        };
        let rebuilt = || FaultHistory::after_reinitialization(Some(Verdict::MediaDamage), "a damaged table".to_owned());
        assert_eq!(recover(FaultHistory::default(), None), None);
        assert_eq!(recover(rebuilt(), None), Some(Verdict::MediaDamage));
        assert_eq!(recover(rebuilt(), Some(ErrorClass::Link)), Some(Verdict::TransientLink));
        assert_eq!(
            recover(FaultHistory::default(), Some(ErrorClass::Permission)),
            Some(Verdict::NoPermission)
        );
    }
}
