//! Diagnoses a shelf that is not in use from its openings, examinations and incidents, and decides the next action.
//!
//! | verdict | evidence |
//! |---|---|
//! | transient link | an uncached reread was correct; also for a shelf in use |
//! | link down | not connected, no such device, timeout, stale handle, no shelf in the directory, or two reads differ; all calls fail alike |
//! | media damage | one of the three cases below |
//! | damaged in flight | the same after link faults, which may have corrupted the writes |
//! | newer program | the shelf's format or level is unknown to this program |
//!
//! The cases of media damage:
//! 1. A table block has the same bad checksum after a reopening, however much later. Either all rereads gave that checksum, or
//!    nothing else failed.
//! 2. Another error repeats three times, such repeats are most of the errors, and examinations in between found nothing else.
//! 3. Acknowledged writes are missing.
//!
//! Invariants
//! - A shelf is abandoned only for the same checksum mismatch in two openings, for other damage that was identical
//!   [`SAME_DAMAGE_MAX`] times, or for missing acknowledged writes. Errors that vary are attributed to the link.
//! - A shelf that only a newer release can read waits for that release, regardless of other symptoms.
//! - A shelf is opened only after an examination that found no problem.
//! - The same evidence gives the same verdict: this module uses no clock and no disk.

use std::collections::BTreeMap;
use std::fmt;

use crate::error::{ErrorClass, ShelfError};
use crate::examine::{Examination, Finding};
use crate::incident::{Incident, Reread};
use crate::limits::SAME_DAMAGE_MAX;
use crate::mismatch::Mismatch;
use crate::open::RestartVerdict;

/// The diagnosis of a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Verdict {
    /// The link corrupted a read or was down. The stored data is intact.
    TransientLink,
    /// The shelf is unreachable, or two reads differ. No data is known to be damaged.
    LinkDown,
    /// The same bytes are wrong at every read, or acknowledged writes are missing.
    MediaDamage,
    /// Like `MediaDamage`, but the link had failed before, so the data may have been corrupted while it was written.
    DamagedInFlight,
    /// Calls do not return.
    Hanging,
    /// The disk is full.
    NoSpace,
    /// The operating system denies access.
    NoPermission,
    /// Only a newer release can read the shelf. No data is known to be damaged.
    NewerProgram,
    /// No other verdict applies.
    Unknown,
}

impl Verdict {
    /// A short name for metrics, events and tables.
    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::TransientLink => "transient link",
            Self::LinkDown => "link down",
            Self::MediaDamage => "media damage",
            Self::DamagedInFlight => "damaged in flight",
            Self::Hanging => "hanging",
            Self::NoSpace => "no space",
            Self::NoPermission => "no permission",
            Self::NewerProgram => "newer program",
            Self::Unknown => "unknown",
        }
    }

    fn from_class(class: ErrorClass) -> Self {
        match class {
            ErrorClass::Link => Self::LinkDown,
            ErrorClass::Stalled => Self::Hanging,
            ErrorClass::Full => Self::NoSpace,
            ErrorClass::Permission => Self::NoPermission,
            ErrorClass::Newer => Self::NewerProgram,
            _ => Self::Unknown,
        }
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// An event in the history of a shelf's failure and recovery.
#[derive(Clone, Debug)]
pub enum RecoveryEvent {
    /// The shelf failed while it was open.
    Failed(ShelfError),
    /// The shelf was examined.
    Examined(Examination),
    /// The shelf could not be opened.
    OpenFailed(ShelfError),
    /// The shelf was opened.
    Opened(RestartVerdict),
}

/// The next action for a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NextAction {
    /// Examine the shelf, at increasing intervals.
    Examine,
    /// Open the shelf.
    Open,
    /// Use the shelf: it is open and has all acknowledged writes.
    Use,
    /// Abandon the shelf: it is damaged, and its replicas must be rebuilt from other copies.
    GiveUp,
}

/// A verdict, with the next action and the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgement {
    /// The diagnosis.
    pub verdict: Verdict,
    /// The next action.
    pub next_action: NextAction,
    /// The deciding evidence, as text for an administrator.
    pub reason: String,
}

/// Judges a shelf by the incidents of its last openings, and by all events since it was last healthy, in order.
#[must_use]
pub fn judge(incidents: &[Incident], events: &[RecoveryEvent]) -> Judgement {
    let evidence = Evidence { incidents, events };
    match events.last() {
        // The shelf is in use, but has misreads.
        None if !incidents.is_empty() => evidence.judge_misreads(),
        None => new_judgement(Verdict::Unknown, NextAction::Examine, "nothing was tried yet"),
        Some(RecoveryEvent::Failed(error)) => new_judgement(
            Verdict::from_class(error.class()),
            NextAction::Examine,
            error.to_string(),
        ),
        Some(RecoveryEvent::Examined(found)) => evidence.judge_examination(found),
        Some(RecoveryEvent::OpenFailed(error)) => evidence.judge_failed_open(error),
        Some(RecoveryEvent::Opened(found)) if found.is_trusted() => {
            let reason = evidence
                .last_problem()
                .unwrap_or_else(|| "it has what it acknowledged".to_owned());
            new_judgement(evidence.transient_verdict(), NextAction::Use, reason)
        }
        Some(RecoveryEvent::Opened(found)) => {
            new_judgement(evidence.damage_verdict(), NextAction::GiveUp, found.to_string())
        }
    }
}

fn new_judgement(verdict: Verdict, next: NextAction, reason: impl Into<String>) -> Judgement {
    Judgement {
        verdict,
        next_action: next,
        reason: reason.into(),
    }
}

/// Whether `last` occurs at least [`SAME_DAMAGE_MAX`] times among `errors`, and such recurring errors are the majority of all
/// `failures`. A disk with several damaged areas reports whichever is read first.
fn is_recurring<'e>(last: &ShelfError, errors: impl Iterator<Item = &'e ShelfError>, failures: usize) -> bool {
    let mut counts = BTreeMap::<String, usize>::new();
    for error in errors {
        *counts.entry(error.to_string()).or_default() += 1;
    }
    counts.retain(|_, count| *count >= SAME_DAMAGE_MAX);
    counts.contains_key(&last.to_string()) && 2 * counts.values().sum::<usize>() > failures
}

struct Evidence<'c> {
    incidents: &'c [Incident],
    events: &'c [RecoveryEvent],
}

impl Evidence<'_> {
    /// Judges a shelf that misreads but is still in use.
    fn judge_misreads(&self) -> Judgement {
        let is_persistent = |incident: &&Incident| incident.outcome == Reread::WrongEachTime;
        let worst = self.incidents.iter().rev().find(is_persistent);
        let verdict = worst.map_or(Verdict::TransientLink, |_| self.damage_verdict());
        let reason = worst
            .or(self.incidents.last())
            .map(|incident| incident.error.to_string());
        new_judgement(verdict, NextAction::Use, reason.unwrap_or_default())
    }

    /// Returns the damage that has failed several consecutive openings. A failing link may give the same error text, so a failure
    /// counts only if the next examination found no problem.
    fn recurring_damage(&self) -> Option<String> {
        let next_examination_passed = |index: usize| {
            let mut later = self.events.iter().skip(index + 1);
            let next = later.find_map(|event| match event {
                RecoveryEvent::Examined(examination) => Some(examination.all_passed()),
                _ => None,
            });
            next == Some(true)
        };
        let failures = self.events.iter().enumerate().filter_map(|(index, event)| match event {
            RecoveryEvent::Failed(error) => Some((error, next_examination_passed(index))),
            _ => None,
        });
        let (last, _) = failures.clone().next_back()?;
        if self.is_confirmed(last) {
            return Some(last.to_string());
        }
        let is_damage = |(error, has_passed): &(&ShelfError, bool)| *has_passed && error.class() == ErrorClass::Medium;
        let damage = failures.clone().filter(is_damage).map(|(error, _)| error);
        is_recurring(last, damage, failures.count()).then(|| last.to_string())
    }

    /// Whether the checksum mismatch of `error` has recurred after a reopen.
    ///
    /// A link that flips bits for long enough repeats an error by chance. So one of two conditions must hold. Either every
    /// uncached read gave this mismatch, or the mismatch failed the shelf in two openings and no other problem was ever seen. The
    /// second condition covers compactions, which read only once.
    fn is_confirmed(&self, error: &ShelfError) -> bool {
        let Some(mismatch) = Mismatch::from_error(error) else {
            return false;
        };
        let (mut occurrences, mut is_only_problem) = (0, !self.has_misread());
        for event in self.events {
            match event {
                RecoveryEvent::Failed(other) | RecoveryEvent::OpenFailed(other)
                    if Mismatch::from_error(other).as_ref() == Some(&mismatch) =>
                {
                    occurrences += 1;
                    is_only_problem &= matches!(event, RecoveryEvent::Failed(_));
                }
                RecoveryEvent::Failed(_) | RecoveryEvent::OpenFailed(_) => is_only_problem = false,
                RecoveryEvent::Examined(examination) => is_only_problem &= examination.all_passed(),
                RecoveryEvent::Opened(_) => {}
            }
        }
        occurrences > 1 && (is_only_problem || self.was_wrong_each_time(error))
    }

    /// Whether `error` is a checksum mismatch that every uncached read gave.
    fn was_wrong_each_time(&self, error: &ShelfError) -> bool {
        let mismatch = Mismatch::from_error(error);
        let is_same = |incident: &Incident| {
            incident.outcome == Reread::WrongEachTime && Mismatch::from_error(&incident.error) == mismatch
        };
        mismatch.is_some() && self.incidents.iter().any(is_same)
    }

    fn judge_examination(&self, examination: &Examination) -> Judgement {
        use ErrorClass as E;
        if examination.all_passed() {
            // An examination reads only some files, and the damage may be elsewhere.
            if let Some(text) = self.recurring_damage() {
                return new_judgement(self.damage_verdict(), NextAction::GiveUp, text);
            }
            let reason = self
                .last_problem()
                .unwrap_or_else(|| "the examination found no problem".to_owned());
            return new_judgement(self.transient_verdict(), NextAction::Open, reason);
        }
        // A class that can explain the others comes first.
        let by_priority = [
            E::Newer,
            E::Stalled,
            E::Link,
            E::Permission,
            E::Full,
            E::Medium,
            E::Refused,
        ];
        let finding = by_priority
            .into_iter()
            .find_map(|class| examination.first_failure_of_class(class));
        let reason = finding.map_or_else(|| "the examination failed".to_owned(), Finding::to_string);
        match finding.and_then(Finding::class) {
            // A dead link may give the same error as a bad disk. But then every step fails, whereas a bad disk has readable
            // parts.
            Some(E::Medium) if examination.all_failed() => {
                new_judgement(Verdict::LinkDown, NextAction::Examine, reason)
            }
            Some(E::Medium) if self.is_stable_result(examination) => {
                new_judgement(self.damage_verdict(), NextAction::GiveUp, reason)
            }
            class => new_judgement(
                class.map_or(Verdict::Unknown, Verdict::from_class),
                NextAction::Examine,
                reason,
            ),
        }
    }

    /// Whether the last consecutive examinations found exactly this result, and outnumber those that found other problems. An
    /// intermittent link fails a different step each time.
    fn is_stable_result(&self, examination: &Examination) -> bool {
        let is_alike = |event: &&RecoveryEvent| matches!(event, RecoveryEvent::Examined(earlier) if earlier.failed_steps().eq(examination.failed_steps()));
        let identical_count = self.events.iter().rev().take_while(is_alike).count();
        let has_failures =
            |event: &&RecoveryEvent| matches!(event, RecoveryEvent::Examined(earlier) if !earlier.all_passed());
        let different_count = self.events.iter().filter(has_failures).count() - identical_count;
        identical_count >= SAME_DAMAGE_MAX && identical_count > different_count
    }

    fn judge_failed_open(&self, error: &ShelfError) -> Judgement {
        let text = error.to_string();
        if !matches!(error.class(), ErrorClass::Medium | ErrorClass::Bug) {
            return new_judgement(Verdict::from_class(error.class()), NextAction::Examine, text);
        }
        // The series may include clean examinations between opens that fail with the same error class. Any other event ends the
        // series.
        let series = self.events.iter().rev().take_while(|event| match event {
            RecoveryEvent::OpenFailed(other) => other.class() == error.class(),
            RecoveryEvent::Examined(examination) => examination.all_passed(),
            RecoveryEvent::Failed(_) | RecoveryEvent::Opened(_) => false,
        });
        let errors = series.filter_map(|event| match event {
            RecoveryEvent::OpenFailed(error) => Some(error),
            _ => None,
        });
        // The last few errors are enough if they are all the same.
        let recurs = |count| is_recurring(error, errors.clone().take(count), count);
        if self.is_confirmed(error) || recurs(SAME_DAMAGE_MAX) || recurs(errors.clone().count()) {
            return new_judgement(self.damage_verdict(), NextAction::GiveUp, text);
        }
        new_judgement(Verdict::Unknown, NextAction::Examine, text)
    }

    /// Whether any failed read succeeded on retry.
    fn has_misread(&self) -> bool {
        let mut outcomes = self.incidents.iter().map(|incident| incident.outcome);
        outcomes.any(|outcome| matches!(outcome, Reread::RightAt(_)))
    }

    /// Attributes permanent damage to the link or to the disk.
    fn damage_verdict(&self) -> Verdict {
        if self.has_misread() || self.link_was_bad() {
            Verdict::DamagedInFlight
        } else {
            Verdict::MediaDamage
        }
    }

    /// The verdict for a problem that has passed.
    fn transient_verdict(&self) -> Verdict {
        let last = self.events.iter().rev().find_map(|event| match event {
            RecoveryEvent::Failed(error) | RecoveryEvent::OpenFailed(error) => Some(error),
            RecoveryEvent::Examined(_) | RecoveryEvent::Opened(_) => None,
        });
        // An examination reads no table, so nothing has shown that the mismatching block is intact.
        if last.is_some_and(|error| self.was_wrong_each_time(error)) {
            return Verdict::Unknown;
        }
        if self.link_was_bad() {
            return Verdict::TransientLink;
        }
        match last.map(ShelfError::class) {
            // The read failed once, and now succeeds.
            Some(ErrorClass::Medium) | None => Verdict::TransientLink,
            Some(class) => Verdict::from_class(class),
        }
    }

    fn link_was_bad(&self) -> bool {
        self.events.iter().any(|event| match event {
            RecoveryEvent::Failed(error) | RecoveryEvent::OpenFailed(error) => error.class() == ErrorClass::Link,
            RecoveryEvent::Examined(examination) => {
                let is_disconnected =
                    examination.all_failed() && examination.first_failure_of_class(ErrorClass::Permission).is_none();
                is_disconnected || examination.first_failure_of_class(ErrorClass::Link).is_some()
            }
            RecoveryEvent::Opened(_) => false,
        })
    }

    fn last_problem(&self) -> Option<String> {
        self.events.iter().rev().find_map(|event| match event {
            RecoveryEvent::Failed(error) | RecoveryEvent::OpenFailed(error) => Some(error.to_string()),
            RecoveryEvent::Examined(examination) => examination
                .findings
                .iter()
                .find(|finding| finding.class().is_some())
                .map(Finding::to_string),
            RecoveryEvent::Opened(_) => None,
        })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::engine::Column;
    use crate::error::ShelfLabel;

    fn error(class: ErrorClass, text: &str) -> ShelfError {
        ShelfError::new(&ShelfLabel::new("s", 1), class, "read", text)
    }

    /// An examination in which only the last step failed, with this error.
    fn failed_examination(class: ErrorClass, text: &str) -> RecoveryEvent {
        let finding = |step_error| Finding {
            step: "read a file".to_owned(),
            error: step_error,
        };
        RecoveryEvent::Examined(Examination {
            findings: vec![finding(None), finding(Some((class, text.to_owned())))],
        })
    }

    fn clean_examination() -> RecoveryEvent {
        let finding = Finding {
            step: "read a file".to_owned(),
            error: None,
        };
        RecoveryEvent::Examined(Examination {
            findings: vec![finding],
        })
    }

    fn outcome(events: &[RecoveryEvent]) -> (Verdict, NextAction) {
        let judgement = judge(&[], events);
        (judgement.verdict, judgement.next_action)
    }

    #[test]
    fn recovered_link_is_transient_and_the_shelf_is_reused() {
        let link_error = || error(ErrorClass::Link, "transport endpoint is not connected");
        let mut events = vec![RecoveryEvent::Failed(link_error())];
        assert_eq!(outcome(&events), (Verdict::LinkDown, NextAction::Examine));
        events.push(failed_examination(ErrorClass::Link, "two readings differ"));
        assert_eq!(outcome(&events), (Verdict::LinkDown, NextAction::Examine));
        events.push(clean_examination());
        assert_eq!(outcome(&events), (Verdict::TransientLink, NextAction::Open));
        events.push(RecoveryEvent::Opened(RestartVerdict::Intact { mark: 3, recovered: 4 }));
        assert_eq!(outcome(&events), (Verdict::TransientLink, NextAction::Use));
    }

    #[test]
    fn misreads_in_use_blame_the_link_unless_every_retry_fails() {
        let incident = |outcome| Incident {
            number: 1,
            time: std::time::SystemTime::now(),
            column: Column::Blob,
            error: error(ErrorClass::Medium, "checksum mismatch"),
            outcome,
        };
        let (transient, persistent) = (incident(Reread::RightAt(2)), incident(Reread::WrongEachTime));
        let verdict = |incidents: &[Incident]| {
            let judged = judge(incidents, &[]);
            assert_eq!(judged.next_action, NextAction::Use);
            judged.verdict
        };
        assert_eq!(verdict(std::slice::from_ref(&transient)), Verdict::TransientLink);
        assert_eq!(verdict(std::slice::from_ref(&persistent)), Verdict::MediaDamage);
        assert_eq!(verdict(&[persistent, transient]), Verdict::DamagedInFlight);
    }

    #[test]
    fn identical_recurring_damage_is_media_damage() {
        let mismatch = || RecoveryEvent::OpenFailed(error(ErrorClass::Medium, "checksum mismatch in 000012.sst"));
        let mut events = vec![
            clean_examination(),
            mismatch(),
            clean_examination(),
            mismatch(),
            clean_examination(),
        ];
        assert_eq!(outcome(&events).1, NextAction::Open);
        events.push(mismatch());
        assert_eq!(outcome(&events), (Verdict::MediaDamage, NextAction::GiveUp));
        // After an earlier link error, the data may have been corrupted while it was written.
        events.insert(
            0,
            failed_examination(ErrorClass::Link, "the bytes read back differ from those written"),
        );
        assert_eq!(outcome(&events), (Verdict::DamagedInFlight, NextAction::GiveUp));
    }

    #[test]
    fn alternating_damaged_areas_are_media_damage() {
        let opened = || RecoveryEvent::Opened(RestartVerdict::CleanStop);
        let at_opening = |error| vec![clean_examination(), RecoveryEvent::OpenFailed(error)];
        let in_use = |error| vec![opened(), RecoveryEvent::Failed(error), clean_examination()];
        for round in [&at_opening as &dyn Fn(_) -> _, &in_use] {
            let next_after = |rounds: usize| {
                let errors = (0..rounds).map(|at| error(ErrorClass::Medium, &format!("mismatch in {}.sst", at % 3)));
                outcome(&errors.flat_map(round).collect::<Vec<_>>()).1
            };
            assert_eq!(
                (1..30).find(|rounds| next_after(*rounds) == NextAction::GiveUp),
                Some(8)
            );
        }
    }

    #[test]
    fn varying_errors_are_not_treated_as_damage() {
        let events: Vec<_> = (0..20)
            .flat_map(|number| {
                [
                    clean_examination(),
                    RecoveryEvent::OpenFailed(error(ErrorClass::Medium, &format!("mismatch {number}"))),
                ]
            })
            .collect();
        assert_eq!(outcome(&events).1, NextAction::Examine);
    }

    #[test]
    fn errors_on_all_steps_blame_the_link_and_on_one_file_the_medium() {
        let one = || failed_examination(ErrorClass::Medium, "input/output error");
        assert_eq!(outcome(&[one(), one()]), (Verdict::Unknown, NextAction::Examine));
        assert_eq!(
            outcome(&[one(), one(), one()]),
            (Verdict::MediaDamage, NextAction::GiveUp)
        );
        let RecoveryEvent::Examined(mut all) = one() else {
            unreachable!()
        };
        all.findings.remove(0);
        let all = vec![RecoveryEvent::Examined(all); 9];
        assert_eq!(outcome(&all), (Verdict::LinkDown, NextAction::Examine));
    }

    #[test]
    fn row_that_fails_successive_openings_is_damage() {
        let failed = || RecoveryEvent::Failed(error(ErrorClass::Medium, "checksum mismatch in 000012.sst"));
        let opened = || RecoveryEvent::Opened(RestartVerdict::CleanStop);
        let mut events = vec![
            failed(),
            clean_examination(),
            opened(),
            failed(),
            clean_examination(),
            opened(),
        ];
        assert_eq!(outcome(&events).1, NextAction::Use);
        events.push(failed());
        assert_eq!(outcome(&events).1, NextAction::Examine);
        events.push(clean_examination());
        assert_eq!(outcome(&events), (Verdict::MediaDamage, NextAction::GiveUp));
    }

    fn mismatch(operation: &'static str, computed: u32, offset: u32) -> ShelfError {
        let detail = format!(
            "Corruption: block checksum mismatch: stored = 7, computed = {computed}, type = 4  in /s/db/000012.sst \
             offset {offset} size 4000"
        );
        ShelfError::damage(&ShelfLabel::new("s", 1), operation, detail)
    }

    /// The outcome if every read attempt has returned `persistent_error`.
    fn outcome_after(persistent_error: &ShelfError, events: &[RecoveryEvent]) -> (Verdict, NextAction) {
        let incidents = crate::incident::Incidents::default();
        incidents.record(Column::State, persistent_error.clone(), Reread::WrongEachTime);
        let judgement = judge(&incidents.after(0), events);
        (judgement.verdict, judgement.next_action)
    }

    #[test]
    fn same_checksum_mismatch_after_reopening_is_damage() {
        let (first, again) = (mismatch("scan", 8, 0), mismatch("read", 8, 0));
        let opened = RecoveryEvent::Opened(RestartVerdict::CleanStop);
        let reopened = [RecoveryEvent::Failed(first.clone()), clean_examination(), opened];
        assert_eq!(outcome_after(&first, &reopened), (Verdict::Unknown, NextAction::Use));
        let ends_with = |error: &ShelfError| {
            [
                &reopened[..],
                &[RecoveryEvent::Failed(error.clone()), clean_examination()],
            ]
            .concat()
        };
        let damage = (Verdict::MediaDamage, NextAction::GiveUp);
        assert_eq!(outcome_after(&again, &ends_with(&again)), damage);
        let not_opened = [&reopened[..2], &[RecoveryEvent::OpenFailed(again.clone())]].concat();
        assert_eq!(outcome_after(&first, &not_opened), damage);

        for other in [mismatch("scan", 9, 0), mismatch("scan", 8, 4096)] {
            assert_eq!(outcome_after(&other, &ends_with(&other)).1, NextAction::Open, "{other}");
        }
        assert_eq!(outcome(&ends_with(&again)), damage, "as two compactions report it");
    }

    #[test]
    fn a_link_that_flips_the_same_bit_twice_by_chance_is_not_damage() {
        let opened = || RecoveryEvent::Opened(RestartVerdict::CleanStop);
        let in_use = |computed| {
            [
                opened(),
                RecoveryEvent::Failed(mismatch("write batch", computed, 0)),
                clean_examination(),
            ]
        };
        assert_eq!(outcome(&[8, 9, 8].map(in_use).concat()).1, NextAction::Open);
        let at_opening = |computed| {
            [
                clean_examination(),
                RecoveryEvent::OpenFailed(mismatch("open database", computed, 0)),
            ]
        };
        assert_eq!(outcome(&[8, 8].map(at_opening).concat()).1, NextAction::Examine);
    }

    #[test]
    fn next_examination_exposes_a_link_failure_that_resembles_damage() {
        let failed = || RecoveryEvent::Failed(error(ErrorClass::Medium, "input/output error in 000012.sst"));
        let mut all = failed_examination(ErrorClass::Medium, "input/output error");
        let RecoveryEvent::Examined(found) = &mut all else {
            unreachable!()
        };
        found.findings.remove(0);
        let round = || {
            [
                failed(),
                all.clone(),
                clean_examination(),
                RecoveryEvent::Opened(RestartVerdict::CleanStop),
            ]
        };
        let mut events: Vec<_> = (0..9).flat_map(|_| round()).collect();
        assert_eq!(outcome(&events), (Verdict::TransientLink, NextAction::Use));
        events.extend([failed(), clean_examination()]);
        assert_eq!(outcome(&events), (Verdict::TransientLink, NextAction::Open));
    }

    #[test]
    fn newer_release_verdict_overrides_other_symptoms() {
        let text = "the shelf is at level 2, which needs holdfast 0.3.0 or later";
        let damage = || RecoveryEvent::OpenFailed(error(ErrorClass::Medium, "checksum mismatch"));
        let RecoveryEvent::Examined(mut found) = failed_examination(ErrorClass::Medium, "mismatch") else {
            unreachable!()
        };
        let RecoveryEvent::Examined(newer) = failed_examination(ErrorClass::Newer, text) else {
            unreachable!()
        };
        found.findings.extend(newer.findings);
        for last in [
            RecoveryEvent::OpenFailed(error(ErrorClass::Newer, text)),
            RecoveryEvent::Examined(found),
        ] {
            let trials: Vec<_> = (0..9).flat_map(|_| [damage(), last.clone()]).collect();
            let judgement = judge(&[], &trials);
            assert_eq!(
                (judgement.verdict, judgement.next_action),
                (Verdict::NewerProgram, NextAction::Examine)
            );
            assert!(judgement.reason.ends_with(text), "{}", judgement.reason);
        }
    }

    #[test]
    fn operating_system_errors_are_reflected_in_the_verdict() {
        for (class, verdict) in [
            (ErrorClass::Full, Verdict::NoSpace),
            (ErrorClass::Permission, Verdict::NoPermission),
            (ErrorClass::Stalled, Verdict::Hanging),
        ] {
            assert_eq!(
                outcome(&[RecoveryEvent::Failed(error(class, "as it is"))]),
                (verdict, NextAction::Examine)
            );
            assert_eq!(
                outcome(&[failed_examination(class, "as it is")]),
                (verdict, NextAction::Examine)
            );
        }
        assert_eq!(
            outcome(&[RecoveryEvent::Examined(Examination::timed_out())]).0,
            Verdict::Hanging
        );
    }

    fn class() -> impl Strategy<Value = ErrorClass> {
        use ErrorClass as E;
        let all = [
            E::Link,
            E::Medium,
            E::Full,
            E::Permission,
            E::Stalled,
            E::Refused,
            E::Newer,
            E::Closed,
            E::Bug,
        ];
        proptest::sample::select(all.to_vec())
    }

    fn any_event() -> impl Strategy<Value = RecoveryEvent> {
        let text = proptest::sample::select(vec!["one", "two"]);
        prop_oneof![
            (class(), text.clone()).prop_map(|(class, text)| RecoveryEvent::Failed(error(class, text))),
            (class(), text.clone()).prop_map(|(class, text)| failed_examination(class, text)),
            (class(), text).prop_map(|(class, text)| RecoveryEvent::OpenFailed(error(class, text))),
            Just(clean_examination()),
            Just(RecoveryEvent::Opened(RestartVerdict::CleanStop)),
            Just(RecoveryEvent::Opened(RestartVerdict::NoMark { recovered: 1 })),
        ]
    }

    /// Counts the events that had the same result as the last event, including the last event.
    fn same_as_last(events: &[RecoveryEvent]) -> usize {
        let result_of = |trial: &RecoveryEvent| match trial {
            RecoveryEvent::Failed(error) | RecoveryEvent::OpenFailed(error) => Some(error.to_string()),
            RecoveryEvent::Examined(found) => found.findings.last().map(Finding::to_string),
            RecoveryEvent::Opened(_) => None,
        };
        let last = events.last().and_then(result_of);
        events.iter().filter(|trial| result_of(trial) == last).count()
    }

    proptest! {
        #[test]
        fn shelf_is_given_up_only_for_recurring_damage_or_lost_writes(
            trials in proptest::collection::vec(any_event(), 0..16),
        ) {
            let judgement = judge(&[], &trials);
            prop_assert!(!judgement.reason.is_empty());
            let lost = matches!(trials.last(), Some(RecoveryEvent::Opened(found)) if !found.is_trusted());
            match judgement.next_action {
                NextAction::GiveUp => prop_assert!(lost || same_as_last(&trials) >= SAME_DAMAGE_MAX),
                NextAction::Open => prop_assert!(matches!(trials.last(), Some(RecoveryEvent::Examined(found)) if found.all_passed())),
                NextAction::Use => prop_assert!(matches!(trials.last(), Some(RecoveryEvent::Opened(found)) if found.is_trusted())),
                NextAction::Examine => prop_assert!(!lost),
            }
        }

        #[test]
        fn link_errors_alone_never_give_up_a_shelf(
            texts in proptest::collection::vec((0_u8..3, "[a-c]"), 1..32),
        ) {
            let trials: Vec<_> = texts.iter().map(|(kind, text)| match kind {
                0 => RecoveryEvent::Failed(error(ErrorClass::Link, text)),
                1 => failed_examination(ErrorClass::Link, text),
                _ => RecoveryEvent::OpenFailed(error(ErrorClass::Link, text)),
            }).collect();
            let judgement = judge(&[], &trials);
            prop_assert_eq!((judgement.verdict, judgement.next_action), (Verdict::LinkDown, NextAction::Examine));
        }
    }

    #[test]
    fn misreads_before_the_damage_point_at_the_link() {
        let incidents = crate::incident::Incidents::default();
        incidents.record(Column::State, error(ErrorClass::Medium, "mismatch"), Reread::RightAt(2));
        let lost = RecoveryEvent::Opened(RestartVerdict::LostAcknowledged { mark: 9, recovered: 5 });
        let judgement = judge(&incidents.after(0), std::slice::from_ref(&lost));
        assert_eq!(
            (judgement.verdict, judgement.next_action),
            (Verdict::DamagedInFlight, NextAction::GiveUp)
        );
        assert_eq!(judge(&[], &[lost]).verdict, Verdict::MediaDamage);
    }
}
