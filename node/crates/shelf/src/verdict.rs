//! Diagnoses a shelf that is not in use from its openings, examinations and incidents, and decides the next action.
//! `docs/developer/shelves.md` has the table.
//!
//! Invariants
//! - A shelf is abandoned only for the same checksum mismatch in two openings, for other damage that was identical
//!   [`SAME_DAMAGE_MAX`] times, or for missing acknowledged writes. Errors that vary are attributed to the link.
//! - A shelf that only a newer program can read waits for that program, regardless of other symptoms.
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
    /// Only a newer program can read what is there. Nothing is known to be wrong with it.
    NewerProgram,
    /// None of these.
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

    fn of(class: ErrorClass) -> Self {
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
pub enum Trial {
    /// The shelf failed while it was open.
    Failed(ShelfError),
    /// It was examined.
    Looked(Examination),
    /// It could not be opened.
    NotOpened(ShelfError),
    /// It was opened.
    Opened(RestartVerdict),
}

/// The next action for a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// Examine it, at increasing intervals.
    Look,
    /// Open it.
    Open,
    /// It is open and has what it acknowledged: use it.
    Use,
    /// It is damaged: its replicas must be rebuilt from other copies.
    GiveUp,
}

/// A verdict, with the next action and the reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgement {
    /// The diagnosis.
    pub verdict: Verdict,
    /// The next action.
    pub next: Next,
    /// The evidence that decided, for an administrator.
    pub because: String,
}

/// Judges a shelf by the incidents of its last openings, and by all events since it was last healthy, in order.
#[must_use]
pub fn judge(incidents: &[Incident], trials: &[Trial]) -> Judgement {
    let case = Evidence { incidents, trials };
    match trials.last() {
        // In use, and it misreads.
        None if !incidents.is_empty() => case.misreading(),
        None => judged(Verdict::Unknown, Next::Look, "nothing was tried yet"),
        Some(Trial::Failed(error)) => judged(Verdict::of(error.class()), Next::Look, error.to_string()),
        Some(Trial::Looked(found)) => case.looked(found),
        Some(Trial::NotOpened(error)) => case.not_opened(error),
        Some(Trial::Opened(found)) if found.is_sound() => {
            let because = case
                .last_trouble()
                .unwrap_or_else(|| "it has what it acknowledged".to_owned());
            judged(case.passing(), Next::Use, because)
        }
        Some(Trial::Opened(found)) => judged(case.damage(), Next::GiveUp, found.to_string()),
    }
}

fn judged(verdict: Verdict, next: Next, because: impl Into<String>) -> Judgement {
    Judgement {
        verdict,
        next,
        because: because.into(),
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
    trials: &'c [Trial],
}

impl Evidence<'_> {
    /// Judges a shelf that misreads but is still in use.
    fn misreading(&self) -> Judgement {
        let lasting = |incident: &&Incident| incident.outcome == Reread::WrongEachTime;
        let worst = self.incidents.iter().rev().find(lasting);
        let verdict = worst.map_or(Verdict::TransientLink, |_| self.damage());
        let because = worst
            .or(self.incidents.last())
            .map(|incident| incident.error.to_string());
        judged(verdict, Next::Use, because.unwrap_or_default())
    }

    /// Returns the damage that has failed one opening after another. A failing link may give the same error text, so a failure
    /// counts only if the next examination found no problem.
    fn settled_damage(&self) -> Option<String> {
        let is_fine_next = |at: usize| {
            let mut later = self.trials.iter().skip(at + 1);
            let next = later.find_map(|trial| match trial {
                Trial::Looked(found) => Some(found.is_fine()),
                _ => None,
            });
            next == Some(true)
        };
        let failures = self.trials.iter().enumerate().filter_map(|(at, trial)| match trial {
            Trial::Failed(error) => Some((error, is_fine_next(at))),
            _ => None,
        });
        let (last, _) = failures.clone().next_back()?;
        if self.is_confirmed(last) {
            return Some(last.to_string());
        }
        let is_damage = |(error, is_fine): &(&ShelfError, bool)| *is_fine && error.class() == ErrorClass::Medium;
        let damage = failures.clone().filter(is_damage).map(|(error, _)| error);
        is_recurring(last, damage, failures.count()).then(|| last.to_string())
    }

    /// Whether the checksum mismatch of `error` has recurred after a reopen.
    ///
    /// A link that flips bits for long enough repeats an error by chance. So one of two conditions must hold. Either every
    /// uncached read gave this mismatch. Or it failed two openings in use and nothing else was ever wrong, which covers
    /// compactions, since they read only once.
    fn is_confirmed(&self, error: &ShelfError) -> bool {
        let Some(mismatch) = Mismatch::of(error) else {
            return false;
        };
        let (mut same, mut is_all) = (0, !self.has_misread());
        for trial in self.trials {
            match trial {
                Trial::Failed(other) | Trial::NotOpened(other) if Mismatch::of(other).as_ref() == Some(&mismatch) => {
                    same += 1;
                    is_all &= matches!(trial, Trial::Failed(_));
                }
                Trial::Failed(_) | Trial::NotOpened(_) => is_all = false,
                Trial::Looked(found) => is_all &= found.is_fine(),
                Trial::Opened(_) => {}
            }
        }
        same > 1 && (is_all || self.was_wrong_each_time(error))
    }

    /// Whether `error` is a checksum mismatch that every uncached read gave.
    fn was_wrong_each_time(&self, error: &ShelfError) -> bool {
        let mismatch = Mismatch::of(error);
        let is_same = |incident: &Incident| {
            incident.outcome == Reread::WrongEachTime && Mismatch::of(&incident.error) == mismatch
        };
        mismatch.is_some() && self.incidents.iter().any(is_same)
    }

    fn looked(&self, found: &Examination) -> Judgement {
        use ErrorClass as E;
        if found.is_fine() {
            // An examination reads only some files, and the damage may be elsewhere.
            if let Some(text) = self.settled_damage() {
                return judged(self.damage(), Next::GiveUp, text);
            }
            let because = self
                .last_trouble()
                .unwrap_or_else(|| "the examination found no problem".to_owned());
            return judged(self.passing(), Next::Open, because);
        }
        // A class that can explain the others comes first.
        let telling = [
            E::Newer,
            E::Stalled,
            E::Link,
            E::Permission,
            E::Full,
            E::Medium,
            E::Refused,
        ];
        let finding = telling.into_iter().find_map(|class| found.first_of(class));
        let because = finding.map_or_else(|| "the examination failed".to_owned(), Finding::to_string);
        match finding.and_then(Finding::class) {
            // A dead link may give the same error as a bad disk. But then every step fails, whereas a bad disk has readable
            // parts.
            Some(E::Medium) if found.nothing_works() => judged(Verdict::LinkDown, Next::Look, because),
            Some(E::Medium) if self.has_settled(found) => judged(self.damage(), Next::GiveUp, because),
            class => judged(class.map_or(Verdict::Unknown, Verdict::of), Next::Look, because),
        }
    }

    /// Whether the last consecutive examinations found exactly this result, and outnumber those that found other problems. An
    /// intermittent link fails a different step each time.
    fn has_settled(&self, found: &Examination) -> bool {
        let is_alike = |trial: &&Trial| matches!(trial, Trial::Looked(look) if look.troubled().eq(found.troubled()));
        let alike = self.trials.iter().rev().take_while(is_alike).count();
        let troubled = |trial: &&Trial| matches!(trial, Trial::Looked(look) if !look.is_fine());
        let others = self.trials.iter().filter(troubled).count() - alike;
        alike >= SAME_DAMAGE_MAX && alike > others
    }

    fn not_opened(&self, error: &ShelfError) -> Judgement {
        let text = error.to_string();
        if !matches!(error.class(), ErrorClass::Medium | ErrorClass::Bug) {
            return judged(Verdict::of(error.class()), Next::Look, text);
        }
        // The series may include clean examinations between opens that fail alike. Any other event ends it.
        let series = self.trials.iter().rev().take_while(|trial| match trial {
            Trial::NotOpened(other) => other.class() == error.class(),
            Trial::Looked(found) => found.is_fine(),
            Trial::Failed(_) | Trial::Opened(_) => false,
        });
        let errors = series.filter_map(|trial| match trial {
            Trial::NotOpened(error) => Some(error),
            _ => None,
        });
        // The last few are enough if they are all the same.
        let settles = |count| is_recurring(error, errors.clone().take(count), count);
        if self.is_confirmed(error) || settles(SAME_DAMAGE_MAX) || settles(errors.clone().count()) {
            return judged(self.damage(), Next::GiveUp, text);
        }
        judged(Verdict::Unknown, Next::Look, text)
    }

    /// Whether a failed read was right when it was repeated.
    fn has_misread(&self) -> bool {
        let mut outcomes = self.incidents.iter().map(|incident| incident.outcome);
        outcomes.any(|outcome| matches!(outcome, Reread::RightAt(_)))
    }

    /// Attributes permanent damage to the link or to the disk.
    fn damage(&self) -> Verdict {
        if self.has_misread() || self.link_was_bad() {
            Verdict::DamagedInFlight
        } else {
            Verdict::MediaDamage
        }
    }

    /// The verdict for a problem that has passed.
    fn passing(&self) -> Verdict {
        let last = self.trials.iter().rev().find_map(|trial| match trial {
            Trial::Failed(error) | Trial::NotOpened(error) => Some(error),
            Trial::Looked(_) | Trial::Opened(_) => None,
        });
        // An examination reads no table, so nothing has shown that block to be right.
        if last.is_some_and(|error| self.was_wrong_each_time(error)) {
            return Verdict::Unknown;
        }
        if self.link_was_bad() {
            return Verdict::TransientLink;
        }
        match last.map(ShelfError::class) {
            // The read failed once, and now succeeds.
            Some(ErrorClass::Medium) | None => Verdict::TransientLink,
            Some(class) => Verdict::of(class),
        }
    }

    fn link_was_bad(&self) -> bool {
        self.trials.iter().any(|trial| match trial {
            Trial::Failed(error) | Trial::NotOpened(error) => error.class() == ErrorClass::Link,
            Trial::Looked(found) => {
                let is_cut_off = found.nothing_works() && found.first_of(ErrorClass::Permission).is_none();
                is_cut_off || found.first_of(ErrorClass::Link).is_some()
            }
            Trial::Opened(_) => false,
        })
    }

    fn last_trouble(&self) -> Option<String> {
        self.trials.iter().rev().find_map(|trial| match trial {
            Trial::Failed(error) | Trial::NotOpened(error) => Some(error.to_string()),
            Trial::Looked(found) => found
                .findings
                .iter()
                .find(|finding| finding.class().is_some())
                .map(Finding::to_string),
            Trial::Opened(_) => None,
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
    fn look(class: ErrorClass, text: &str) -> Trial {
        let finding = |trouble| Finding {
            step: "read a file".to_owned(),
            trouble,
        };
        Trial::Looked(Examination {
            findings: vec![finding(None), finding(Some((class, text.to_owned())))],
        })
    }

    fn fine() -> Trial {
        let finding = Finding {
            step: "read a file".to_owned(),
            trouble: None,
        };
        Trial::Looked(Examination {
            findings: vec![finding],
        })
    }

    fn outcome(trials: &[Trial]) -> (Verdict, Next) {
        let judgement = judge(&[], trials);
        (judgement.verdict, judgement.next)
    }

    #[test]
    fn a_link_that_comes_back_is_transient_and_the_shelf_is_used_again() {
        let cut = || error(ErrorClass::Link, "transport endpoint is not connected");
        let mut trials = vec![Trial::Failed(cut())];
        assert_eq!(outcome(&trials), (Verdict::LinkDown, Next::Look));
        trials.push(look(ErrorClass::Link, "two readings differ"));
        assert_eq!(outcome(&trials), (Verdict::LinkDown, Next::Look));
        trials.push(fine());
        assert_eq!(outcome(&trials), (Verdict::TransientLink, Next::Open));
        trials.push(Trial::Opened(RestartVerdict::Intact { mark: 3, recovered: 4 }));
        assert_eq!(outcome(&trials), (Verdict::TransientLink, Next::Use));
    }

    #[test]
    fn misreads_of_a_shelf_in_use_are_the_links_unless_something_is_wrong_each_time() {
        let incident = |outcome| Incident {
            number: 1,
            at: std::time::SystemTime::now(),
            column: Column::Blob,
            error: error(ErrorClass::Medium, "checksum mismatch"),
            outcome,
        };
        let (passing, lasting) = (incident(Reread::RightAt(2)), incident(Reread::WrongEachTime));
        let verdict = |incidents: &[Incident]| {
            let judged = judge(incidents, &[]);
            assert_eq!(judged.next, Next::Use);
            judged.verdict
        };
        assert_eq!(verdict(std::slice::from_ref(&passing)), Verdict::TransientLink);
        assert_eq!(verdict(std::slice::from_ref(&lasting)), Verdict::MediaDamage);
        assert_eq!(verdict(&[lasting, passing]), Verdict::DamagedInFlight);
    }

    #[test]
    fn damage_that_is_the_same_each_time_is_the_mediums() {
        let mismatch = || Trial::NotOpened(error(ErrorClass::Medium, "checksum mismatch in 000012.sst"));
        let mut trials = vec![fine(), mismatch(), fine(), mismatch(), fine()];
        assert_eq!(outcome(&trials).1, Next::Open);
        trials.push(mismatch());
        assert_eq!(outcome(&trials), (Verdict::MediaDamage, Next::GiveUp));
        // After an earlier link error, the data may have been corrupted while it was written.
        trials.insert(0, look(ErrorClass::Link, "other bytes came back than were written"));
        assert_eq!(outcome(&trials), (Verdict::DamagedInFlight, Next::GiveUp));
    }

    #[test]
    fn several_damaged_places_that_take_turns_are_the_mediums() {
        let opened = || Trial::Opened(RestartVerdict::CleanStop);
        let at_opening = |error| vec![fine(), Trial::NotOpened(error)];
        let in_use = |error| vec![opened(), Trial::Failed(error), fine()];
        for round in [&at_opening as &dyn Fn(_) -> _, &in_use] {
            let next_after = |rounds: usize| {
                let errors = (0..rounds).map(|at| error(ErrorClass::Medium, &format!("mismatch in {}.sst", at % 3)));
                outcome(&errors.flat_map(round).collect::<Vec<_>>()).1
            };
            assert_eq!((1..30).find(|rounds| next_after(*rounds) == Next::GiveUp), Some(8));
        }
    }

    #[test]
    fn damage_that_changes_is_not_believed() {
        let trials: Vec<_> = (0..20)
            .flat_map(|number| {
                [
                    fine(),
                    Trial::NotOpened(error(ErrorClass::Medium, &format!("mismatch {number}"))),
                ]
            })
            .collect();
        assert_eq!(outcome(&trials).1, Next::Look);
    }

    #[test]
    fn an_error_on_everything_is_the_links_and_on_one_file_the_mediums() {
        let one = || look(ErrorClass::Medium, "input/output error");
        assert_eq!(outcome(&[one(), one()]), (Verdict::Unknown, Next::Look));
        assert_eq!(outcome(&[one(), one(), one()]), (Verdict::MediaDamage, Next::GiveUp));
        let Trial::Looked(mut all) = one() else { unreachable!() };
        all.findings.remove(0);
        let all = vec![Trial::Looked(all); 9];
        assert_eq!(outcome(&all), (Verdict::LinkDown, Next::Look));
    }

    #[test]
    fn a_row_that_ends_opening_after_opening_is_damage() {
        let failed = || Trial::Failed(error(ErrorClass::Medium, "checksum mismatch in 000012.sst"));
        let opened = || Trial::Opened(RestartVerdict::CleanStop);
        let mut trials = vec![failed(), fine(), opened(), failed(), fine(), opened()];
        assert_eq!(outcome(&trials).1, Next::Use);
        trials.push(failed());
        assert_eq!(outcome(&trials).1, Next::Look);
        trials.push(fine());
        assert_eq!(outcome(&trials), (Verdict::MediaDamage, Next::GiveUp));
    }

    fn mismatch(operation: &'static str, computed: u32, offset: u32) -> ShelfError {
        let detail = format!(
            "Corruption: block checksum mismatch: stored = 7, computed = {computed}, type = 4  in /s/db/000012.sst \
             offset {offset} size 4000"
        );
        ShelfError::damage(&ShelfLabel::new("s", 1), operation, detail)
    }

    /// The outcome if every reading has given the error `steady`.
    fn outcome_after(steady: &ShelfError, trials: &[Trial]) -> (Verdict, Next) {
        let incidents = crate::incident::Incidents::default();
        incidents.note(Column::State, steady.clone(), Reread::WrongEachTime);
        let judgement = judge(&incidents.after(0), trials);
        (judgement.verdict, judgement.next)
    }

    #[test]
    fn the_same_checksum_at_the_same_place_after_a_reopening_is_damage() {
        let (first, again) = (mismatch("scan", 8, 0), mismatch("read", 8, 0));
        let opened = Trial::Opened(RestartVerdict::CleanStop);
        let back = [Trial::Failed(first.clone()), fine(), opened];
        assert_eq!(outcome_after(&first, &back), (Verdict::Unknown, Next::Use));
        let ends_with = |error: &ShelfError| [&back[..], &[Trial::Failed(error.clone()), fine()]].concat();
        let damage = (Verdict::MediaDamage, Next::GiveUp);
        assert_eq!(outcome_after(&again, &ends_with(&again)), damage);
        let not_opened = [&back[..2], &[Trial::NotOpened(again.clone())]].concat();
        assert_eq!(outcome_after(&first, &not_opened), damage);

        for other in [mismatch("scan", 9, 0), mismatch("scan", 8, 4096)] {
            assert_eq!(outcome_after(&other, &ends_with(&other)).1, Next::Open, "{other}");
        }
        assert_eq!(outcome(&ends_with(&again)), damage, "as two compactions report it");
    }

    #[test]
    fn a_link_that_flips_the_same_bit_twice_by_chance_is_not_damage() {
        let opened = || Trial::Opened(RestartVerdict::CleanStop);
        let in_use = |computed| [opened(), Trial::Failed(mismatch("write batch", computed, 0)), fine()];
        assert_eq!(outcome(&[8, 9, 8].map(in_use).concat()).1, Next::Open);
        let at_opening = |computed| [fine(), Trial::NotOpened(mismatch("open database", computed, 0))];
        assert_eq!(outcome(&[8, 8].map(at_opening).concat()).1, Next::Look);
    }

    #[test]
    fn a_link_that_fails_in_the_words_of_a_damage_is_told_by_the_next_look() {
        let failed = || Trial::Failed(error(ErrorClass::Medium, "input/output error in 000012.sst"));
        let mut all = look(ErrorClass::Medium, "input/output error");
        let Trial::Looked(found) = &mut all else { unreachable!() };
        found.findings.remove(0);
        let round = || [failed(), all.clone(), fine(), Trial::Opened(RestartVerdict::CleanStop)];
        let mut trials: Vec<_> = (0..9).flat_map(|_| round()).collect();
        assert_eq!(outcome(&trials), (Verdict::TransientLink, Next::Use));
        trials.extend([failed(), fine()]);
        assert_eq!(outcome(&trials), (Verdict::TransientLink, Next::Open));
    }

    #[test]
    fn a_shelf_of_a_newer_program_waits_for_it_whatever_else_is_wrong() {
        let text = "the shelf is at level 2, which needs holdfast 0.3.0 or later";
        let damage = || Trial::NotOpened(error(ErrorClass::Medium, "checksum mismatch"));
        let Trial::Looked(mut found) = look(ErrorClass::Medium, "mismatch") else {
            unreachable!()
        };
        let Trial::Looked(newer) = look(ErrorClass::Newer, text) else {
            unreachable!()
        };
        found.findings.extend(newer.findings);
        for last in [Trial::NotOpened(error(ErrorClass::Newer, text)), Trial::Looked(found)] {
            let trials: Vec<_> = (0..9).flat_map(|_| [damage(), last.clone()]).collect();
            let judgement = judge(&[], &trials);
            assert_eq!((judgement.verdict, judgement.next), (Verdict::NewerProgram, Next::Look));
            assert!(judgement.because.ends_with(text), "{}", judgement.because);
        }
    }

    #[test]
    fn what_the_system_says_is_said_on() {
        for (class, verdict) in [
            (ErrorClass::Full, Verdict::NoSpace),
            (ErrorClass::Permission, Verdict::NoPermission),
            (ErrorClass::Stalled, Verdict::Hanging),
        ] {
            assert_eq!(
                outcome(&[Trial::Failed(error(class, "as it is"))]),
                (verdict, Next::Look)
            );
            assert_eq!(outcome(&[look(class, "as it is")]), (verdict, Next::Look));
        }
        assert_eq!(outcome(&[Trial::Looked(Examination::hanging())]).0, Verdict::Hanging);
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

    fn trial() -> impl Strategy<Value = Trial> {
        let text = proptest::sample::select(vec!["one", "two"]);
        prop_oneof![
            (class(), text.clone()).prop_map(|(class, text)| Trial::Failed(error(class, text))),
            (class(), text.clone()).prop_map(|(class, text)| look(class, text)),
            (class(), text).prop_map(|(class, text)| Trial::NotOpened(error(class, text))),
            Just(fine()),
            Just(Trial::Opened(RestartVerdict::CleanStop)),
            Just(Trial::Opened(RestartVerdict::NoMark { recovered: 1 })),
        ]
    }

    /// How many trials had the same result as the last one, including itself.
    fn same_as_last(trials: &[Trial]) -> usize {
        let said = |trial: &Trial| match trial {
            Trial::Failed(error) | Trial::NotOpened(error) => Some(error.to_string()),
            Trial::Looked(found) => found.findings.last().map(Finding::to_string),
            Trial::Opened(_) => None,
        };
        let last = trials.last().and_then(said);
        trials.iter().filter(|trial| said(trial) == last).count()
    }

    proptest! {
        #[test]
        fn a_shelf_is_given_up_for_the_same_damage_again_and_again_or_for_lost_writes(
            trials in proptest::collection::vec(trial(), 0..16),
        ) {
            let judgement = judge(&[], &trials);
            prop_assert!(!judgement.because.is_empty());
            let lost = matches!(trials.last(), Some(Trial::Opened(found)) if !found.is_sound());
            match judgement.next {
                Next::GiveUp => prop_assert!(lost || same_as_last(&trials) >= SAME_DAMAGE_MAX),
                Next::Open => prop_assert!(matches!(trials.last(), Some(Trial::Looked(found)) if found.is_fine())),
                Next::Use => prop_assert!(matches!(trials.last(), Some(Trial::Opened(found)) if found.is_sound())),
                Next::Look => prop_assert!(!lost),
            }
        }

        #[test]
        fn a_shelf_that_only_its_link_troubles_is_never_given_up(
            texts in proptest::collection::vec((0_u8..3, "[a-c]"), 1..32),
        ) {
            let trials: Vec<_> = texts.iter().map(|(kind, text)| match kind {
                0 => Trial::Failed(error(ErrorClass::Link, text)),
                1 => look(ErrorClass::Link, text),
                _ => Trial::NotOpened(error(ErrorClass::Link, text)),
            }).collect();
            let judgement = judge(&[], &trials);
            prop_assert_eq!((judgement.verdict, judgement.next), (Verdict::LinkDown, Next::Look));
        }
    }

    #[test]
    fn misreads_before_the_damage_point_at_the_link() {
        let incidents = crate::incident::Incidents::default();
        incidents.note(Column::State, error(ErrorClass::Medium, "mismatch"), Reread::RightAt(2));
        let lost = Trial::Opened(RestartVerdict::LostAcknowledged { mark: 9, recovered: 5 });
        let judgement = judge(&incidents.after(0), std::slice::from_ref(&lost));
        assert_eq!(
            (judgement.verdict, judgement.next),
            (Verdict::DamagedInFlight, Next::GiveUp)
        );
        assert_eq!(judge(&[], &[lost]).verdict, Verdict::MediaDamage);
    }
}
