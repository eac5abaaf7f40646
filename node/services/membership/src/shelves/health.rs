//! How a shelf is, and what is done about it: the table of `docs/developer/shelves.md`. Pure: what happened and `now` in, what is
//! to be done next out.
//!
//! Invariants
//! - Nothing is opened before everything has let go of the opening before: [`Action::Look`] follows only on
//!   [`Event::Released`], or where nothing was open.
//! - A shelf that was in trouble leads nothing until it has been well for a while, longer each time, or until an administrator
//!   ends its probation.
//! - No state is left by another way than [`State::may_become`] says.
//! - A damaged shelf begins anew only after the cluster's directory has given its replicas up, and once a day at most;
//!   more often only when an administrator asks.
//!
//! Must not know: disks, databases, other nodes.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::limits::{
    LOOK_AGAIN_MAX, LOOK_AGAIN_MIN, MISREADS_FOR, MISREADS_MAX, PROBATION_TIMES_MAX, RELAPSE_WITHIN, RENEWED_WITHIN,
};

/// How a shelf is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// It is being opened for the first time.
    Starting,
    /// In use; it may lead.
    Healthy,
    /// In use; it misread, was slow, or has just come back.
    Suspect,
    /// It ended its work, and is being looked at.
    Failed,
    /// Calls into it have not returned.
    Stalled,
    /// It cannot be reached, or does not say the same twice.
    LinkDown,
    /// It has no room to work.
    Full,
    /// Its bytes are wrong.
    Damaged,
}

impl State {
    /// Whether its replicas run.
    pub fn is_in_use(self) -> bool {
        matches!(self, Self::Healthy | Self::Suspect)
    }

    /// The table: which state may follow on which.
    fn may_become(self, next: Self) -> bool {
        use State as S;
        match self {
            S::Starting => !matches!(next, S::Starting | S::Failed),
            S::Healthy => matches!(next, S::Suspect | S::Failed | S::Stalled),
            S::Suspect => matches!(next, S::Healthy | S::Failed | S::Stalled),
            S::Stalled => !matches!(next, S::Starting | S::Healthy),
            S::Failed | S::LinkDown | S::Full | S::Damaged => {
                matches!(next, S::Suspect | S::Stalled | S::LinkDown | S::Full | S::Damaged)
            }
        }
    }
}

/// Why a shelf that was looked at is not in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Finding {
    /// It cannot be reached, read or written, or two readings differ.
    Unreachable,
    /// There is no room on its file system.
    NoRoom,
    /// It is wrong every time.
    Damage,
}

/// What happened to a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Event {
    /// It was looked at and opened, and its replicas run.
    Opened,
    /// The same, but it has lost something that it had acknowledged, or may have: its replicas do not run.
    OpenedInDoubt,
    /// It was looked at, and is not in use.
    NotOpened(Finding),
    /// It is being opened, and that has taken too long. The outcome still counts when it comes.
    OpenTimedOut,
    /// It read wrong bytes, and the right ones when it read again.
    Misread,
    /// It works so slowly, or so badly, that nobody should wait for it.
    Unfit,
    /// It ended its work; `hangs` when that was because a call has not returned.
    Ended {
        /// See above.
        hangs: bool,
    },
    /// Everything has let go of what was open, and every call has returned.
    Released,
    /// The directory has given up all replicas of the shelf.
    GivenUp,
    /// It has not, or cannot be asked now.
    Kept,
    /// An administrator wants it looked at now.
    Asked,
    /// An administrator ends its probation.
    Trusted,
    /// Time passes.
    Tick,
}

/// What is to be done next. One thing at a time: its end is an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// Let go of the opening that failed, and wait until everybody has: [`Event::Released`].
    Release,
    /// Look at the shelf, and open it if it is sound, or if it [`Health::may_begin_anew`]: [`Event::Opened`] or
    /// [`Event::NotOpened`].
    Look,
    /// Have its replicas given up: [`Event::GivenUp`] or [`Event::Kept`].
    GiveUp,
}

/// See the module.
#[derive(Debug)]
pub(super) struct Health {
    state: State,
    /// What is being done.
    doing: Option<Action>,
    /// The last times of misreads.
    misreads: VecDeque<Instant>,
    /// The last incident, or the return, of a suspect shelf.
    well_since: Instant,
    /// How long it has to be well from then on.
    probation: Duration,
    /// The shortest of those.
    probation_min: Duration,
    /// When it last became suspect.
    suspected: Option<Instant>,
    /// When a shelf that is not in use is looked at again, and after how long the next time. A link that flaps is tried
    /// less and less often, until it has been well for a while.
    again: (Instant, Duration),
    /// Its replicas are given up, and it has not begun anew yet.
    is_given_up: bool,
    /// When it last began anew.
    renewed: Option<Instant>,
}

impl Health {
    /// A shelf that nobody has opened yet, and the first thing to do.
    pub(super) fn new(probation: Duration, now: Instant) -> (Self, Action) {
        let health = Self {
            state: State::Starting,
            doing: Some(Action::Look),
            misreads: VecDeque::new(),
            well_since: now,
            probation,
            probation_min: probation,
            suspected: None,
            again: (now, LOOK_AGAIN_MIN),
            is_given_up: false,
            renewed: None,
        };
        (health, Action::Look)
    }

    /// Whether nothing that is on the shelf is needed any more, so that it may begin anew if it is damaged.
    pub(crate) fn may_begin_anew(&self) -> bool {
        self.is_given_up
    }

    pub(super) fn state(&self) -> State {
        self.state
    }

    /// Whether it is being examined or opened.
    pub(crate) fn is_opening(&self) -> bool {
        self.doing == Some(Action::Look)
    }

    /// When a suspect shelf is trusted again, if nothing happens until then.
    pub(crate) fn trusted_at(&self) -> Option<Instant> {
        (self.state == State::Suspect).then(|| self.well_since + self.probation)
    }

    /// Takes note of what happened, and says what is to be done about it.
    pub(super) fn step(&mut self, event: Event, now: Instant) -> Option<Action> {
        match event {
            Event::Opened | Event::OpenedInDoubt => {
                self.doing = None;
                if std::mem::take(&mut self.is_given_up) {
                    self.renewed = Some(now);
                }
                match (self.state, event) {
                    (State::Starting, Event::Opened) => self.enter(State::Healthy),
                    _ => self.suspect(now),
                }
            }
            Event::NotOpened(finding) => {
                self.doing = None;
                self.again = (now + self.again.1, (2 * self.again.1).min(LOOK_AGAIN_MAX));
                self.enter(match finding {
                    Finding::Unreachable => State::LinkDown,
                    Finding::NoRoom => State::Full,
                    Finding::Damage => State::Damaged,
                });
                return self.give_up(now);
            }
            Event::GivenUp if self.doing == Some(Action::GiveUp) => {
                (self.doing, self.is_given_up) = (None, true);
                return self.begin(Action::Look);
            }
            Event::Kept if self.doing == Some(Action::GiveUp) => {
                self.doing = None;
                self.again = (now + self.again.1, (2 * self.again.1).min(LOOK_AGAIN_MAX));
            }
            Event::OpenTimedOut if self.is_opening() => self.enter(State::Stalled),
            Event::Misread if self.state.is_in_use() => self.misread(now),
            Event::Unfit if self.state.is_in_use() => self.incident(now),
            Event::Ended { hangs } if self.state.is_in_use() => {
                self.enter(if hangs { State::Stalled } else { State::Failed });
                return self.begin(Action::Release);
            }
            Event::Released if self.doing == Some(Action::Release) => {
                if self.state == State::Stalled {
                    self.enter(State::Failed);
                }
                self.doing = None;
                return self.begin(Action::Look);
            }
            Event::Asked if !self.state.is_in_use() => {
                self.renewed = None;
                return self.begin(Action::Look);
            }
            Event::Trusted if self.state == State::Suspect => {
                // The next trouble counts as the first.
                self.suspected = None;
                self.misreads.clear();
                self.end_probation();
            }
            Event::Tick => return self.tick(now),
            // What is said of an opening that has ended already.
            Event::Misread | Event::Unfit | Event::Ended { .. } | Event::Released | Event::Asked => {}
            Event::GivenUp | Event::Kept | Event::OpenTimedOut | Event::Trusted => {}
        }
        None
    }

    fn tick(&mut self, now: Instant) -> Option<Action> {
        match self.state {
            State::Suspect if self.trusted_at().is_some_and(|at| now >= at) => self.end_probation(),
            State::LinkDown | State::Full if now >= self.again.0 => return self.begin(Action::Look),
            State::Damaged if now >= self.again.0 => return self.give_up(now),
            _ => {}
        }
        None
    }

    fn end_probation(&mut self) {
        self.again.1 = LOOK_AGAIN_MIN;
        self.enter(State::Healthy);
    }

    /// What a damaged shelf needs before it may begin anew, unless it did so lately: then somebody has to look.
    fn give_up(&mut self, now: Instant) -> Option<Action> {
        let was_renewed = self
            .renewed
            .is_some_and(|before| now.saturating_duration_since(before) < RENEWED_WITHIN);
        match self.state {
            State::Damaged if self.is_given_up => self.begin(Action::Look),
            State::Damaged if !was_renewed => self.begin(Action::GiveUp),
            _ => None,
        }
    }

    fn misread(&mut self, now: Instant) {
        self.misreads.push_back(now);
        if self.misreads.len() > MISREADS_MAX {
            self.misreads.pop_front();
        }
        let first = self.misreads.front().filter(|_| self.misreads.len() == MISREADS_MAX);
        let is_often = first.is_some_and(|first| now.saturating_duration_since(*first) <= MISREADS_FOR);
        if is_often || self.state == State::Suspect {
            self.incident(now);
        }
    }

    /// Something that a shelf that leads must not do.
    fn incident(&mut self, now: Instant) {
        match self.state {
            State::Suspect => self.well_since = now,
            _ => self.suspect(now),
        }
    }

    /// The time that it has to be well doubles with each relapse.
    fn suspect(&mut self, now: Instant) {
        let relapsed = self
            .suspected
            .is_some_and(|before| now.saturating_duration_since(before) < RELAPSE_WITHIN);
        self.probation = match relapsed {
            true => (2 * self.probation).min(PROBATION_TIMES_MAX * self.probation_min),
            false => self.probation_min,
        };
        self.suspected = Some(now);
        self.well_since = now;
        self.misreads.clear();
        self.enter(State::Suspect);
    }

    fn begin(&mut self, action: Action) -> Option<Action> {
        if self.doing.is_some() {
            return None;
        }
        self.doing = Some(action);
        Some(action)
    }

    /// The one place where the state changes.
    fn enter(&mut self, next: State) {
        if self.state == next {
            return;
        }
        if !self.state.may_become(next) {
            // Whoever called it has a mistake; the table counts.
            tracing::error!(from = ?self.state, to = ?next, "a shelf must not change its state like that");
            if cfg!(test) {
                panic!("{:?} to {next:?}", self.state);
            }
            return;
        }
        self.state = next;
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const MINUTE: Duration = Duration::from_secs(60);

    fn opened(now: Instant) -> Health {
        let (mut health, first) = Health::new(MINUTE, now);
        assert_eq!(first, Action::Look);
        assert_eq!(health.step(Event::Opened, now), None);
        assert_eq!(health.state(), State::Healthy);
        health
    }

    /// Fails and comes back at once.
    fn relapse(health: &mut Health, now: Instant) {
        assert_eq!(health.step(Event::Ended { hangs: false }, now), Some(Action::Release));
        assert_eq!(health.step(Event::Released, now), Some(Action::Look));
        assert_eq!(health.step(Event::Opened, now), None);
        assert_eq!(health.state(), State::Suspect);
    }

    #[test]
    fn a_link_that_returns_is_used_at_once_and_trusted_after_a_while() {
        let start = Instant::now();
        let mut health = opened(start);
        assert_eq!(health.step(Event::Ended { hangs: false }, start), Some(Action::Release));
        assert_eq!(health.state(), State::Failed);
        assert_eq!(
            health.step(Event::Tick, start + MINUTE),
            None,
            "nothing is opened before all have let go"
        );
        assert_eq!(health.step(Event::Released, start), Some(Action::Look));
        assert_eq!(health.step(Event::NotOpened(Finding::Unreachable), start), None);
        assert_eq!(health.state(), State::LinkDown);
        assert_eq!(health.step(Event::Tick, start), None);
        let later = start + LOOK_AGAIN_MIN;
        assert_eq!(health.step(Event::Tick, later), Some(Action::Look));
        health.step(Event::Opened, later);
        assert_eq!(health.state(), State::Suspect);
        health.step(Event::Tick, later + MINUTE - Duration::from_millis(1));
        assert_eq!(health.state(), State::Suspect);
        health.step(Event::Tick, later + MINUTE);
        assert_eq!(health.state(), State::Healthy);
    }

    #[test]
    fn a_shelf_that_has_lost_something_is_used_and_not_trusted_yet() {
        let now = Instant::now();
        let (mut health, _) = Health::new(MINUTE, now);
        assert_eq!(health.step(Event::OpenedInDoubt, now), None);
        assert_eq!(
            (health.state(), health.trusted_at()),
            (State::Suspect, Some(now + MINUTE))
        );
    }

    #[test]
    fn it_has_to_be_well_for_longer_after_each_relapse() {
        let mut now = Instant::now();
        let mut health = opened(now);
        for minutes in [1, 2, 4, 8, 16, 16] {
            relapse(&mut health, now);
            assert_eq!(health.trusted_at(), Some(now + minutes * MINUTE));
            now += MINUTE;
        }
        now += RELAPSE_WITHIN;
        relapse(&mut health, now);
        assert_eq!(health.trusted_at(), Some(now + MINUTE));
    }

    #[test]
    fn an_administrator_ends_a_probation_and_nothing_else() {
        let now = Instant::now();
        let mut health = opened(now);
        (0..5).for_each(|_| relapse(&mut health, now));
        assert_eq!(health.step(Event::Trusted, now), None);
        assert_eq!(health.state(), State::Healthy);
        relapse(&mut health, now);
        assert_eq!(health.trusted_at(), Some(now + MINUTE));
        health.step(Event::Ended { hangs: false }, now);
        assert_eq!(health.step(Event::Trusted, now), None);
        assert_eq!(health.state(), State::Failed);
    }

    #[test]
    fn misreads_count_when_there_are_many_or_it_is_suspect_already() {
        let start = Instant::now();
        let mut health = opened(start);
        let apart = MISREADS_FOR / 5;
        for number in 0..20 {
            health.step(Event::Misread, start + number * apart);
        }
        assert_eq!(health.state(), State::Healthy);
        let later = start + 30 * apart;
        for _ in 0..MISREADS_MAX {
            health.step(Event::Misread, later);
        }
        assert_eq!(health.trusted_at(), Some(later + MINUTE));
        health.step(Event::Misread, later + MINUTE / 2);
        assert_eq!(health.trusted_at(), Some(later + MINUTE / 2 + MINUTE));
    }

    #[test]
    fn a_damaged_shelf_begins_anew_once_its_replicas_are_given_up_and_not_twice_a_day() {
        let start = Instant::now();
        let mut health = opened(start);
        let is_damaged = |health: &mut Health, now| {
            health.step(Event::Ended { hangs: false }, now);
            health.step(Event::Released, now);
            health.step(Event::NotOpened(Finding::Damage), now)
        };
        assert_eq!(is_damaged(&mut health, start), Some(Action::GiveUp));
        assert_eq!(health.step(Event::Kept, start), None);
        assert_eq!((health.state(), health.may_begin_anew()), (State::Damaged, false));
        let later = start + MINUTE;
        assert_eq!(health.step(Event::Tick, later), Some(Action::GiveUp));
        assert_eq!(health.step(Event::GivenUp, later), Some(Action::Look));
        assert!(health.may_begin_anew());
        health.step(Event::Opened, later);
        assert_eq!((health.state(), health.may_begin_anew()), (State::Suspect, false));
        assert_eq!(is_damaged(&mut health, later), None, "somebody has to look");
        assert_eq!(health.step(Event::Tick, later + 60 * MINUTE), None);
        assert_eq!(health.step(Event::Asked, later), Some(Action::Look));
        assert_eq!(
            health.step(Event::NotOpened(Finding::Damage), later),
            Some(Action::GiveUp)
        );
    }

    #[test]
    fn an_opening_that_times_out_is_stalled_until_it_returns_and_is_not_begun_twice() {
        let now = Instant::now();
        let (mut health, _) = Health::new(MINUTE, now);
        for event in [Event::OpenTimedOut, Event::Asked, Event::Tick] {
            assert_eq!((health.step(event, now), health.state()), (None, State::Stalled));
        }
        health.step(Event::Opened, now);
        health.step(Event::OpenTimedOut, now);
        assert_eq!(health.state(), State::Suspect);
    }

    #[derive(Clone, Copy, Debug)]
    enum Happens {
        /// Something that the shelf does by itself.
        Event(Event),
        /// What is being done comes to its end; a look finds this.
        Done(Option<Finding>),
    }

    fn happens() -> impl Strategy<Value = Happens> {
        let finding = prop::sample::select(vec![
            None,
            Some(Finding::Unreachable),
            Some(Finding::NoRoom),
            Some(Finding::Damage),
        ]);
        let events = prop::sample::select(vec![
            Event::Misread,
            Event::Unfit,
            Event::OpenTimedOut,
            Event::Ended { hangs: false },
            Event::Ended { hangs: true },
            Event::Asked,
            Event::Trusted,
            Event::Tick,
        ]);
        prop_oneof![events.prop_map(Happens::Event), finding.prop_map(Happens::Done)]
    }

    /// A shelf as its keeper has it: what is open, and what is being done.
    struct Kept {
        health: Health,
        doing: Option<Action>,
        is_open: bool,
        now: Instant,
    }

    impl Kept {
        fn step(&mut self, event: Event) {
            if let Some(action) = self.health.step(event, self.now) {
                assert_eq!(self.doing, None, "two things at once");
                assert_eq!(self.is_open, action == Action::Release, "{action:?} at the wrong time");
                self.doing = Some(action);
            }
        }

        fn happens(&mut self, what: Happens) {
            match what {
                Happens::Event(event) => self.step(event),
                Happens::Done(found) => match (self.doing.take(), found) {
                    (Some(Action::Release), _) => {
                        self.is_open = false;
                        self.step(Event::Released);
                    }
                    (Some(Action::Look), Some(finding)) => self.step(Event::NotOpened(finding)),
                    (Some(Action::Look), None) => {
                        self.is_open = true;
                        self.step(Event::Opened);
                    }
                    (Some(Action::GiveUp), Some(_)) => self.step(Event::Kept),
                    (Some(Action::GiveUp), None) => self.step(Event::GivenUp),
                    (None, _) => {}
                },
            }
            let state = self.health.state();
            assert_eq!(state.is_in_use(), self.is_open && self.doing.is_none(), "{state:?}");
        }
    }

    proptest! {
        #[test]
        fn whatever_happens_a_shelf_is_used_only_when_sound_and_comes_back_when_all_is_well(
            history in prop::collection::vec((happens(), 0..100_000u64), 0..200),
        ) {
            let now = Instant::now();
            let (health, first) = Health::new(MINUTE, now);
            let mut kept = Kept { health, doing: Some(first), is_open: false, now };
            for (what, ms) in history {
                kept.now += Duration::from_millis(ms);
                kept.happens(what);
            }
            // From now on nothing goes wrong, and an administrator looks at what is damaged.
            kept.happens(Happens::Event(Event::Asked));
            for _ in 0..100 {
                kept.now += MINUTE;
                kept.happens(Happens::Done(None));
                kept.happens(Happens::Event(Event::Tick));
            }
            prop_assert_eq!(kept.health.state(), State::Healthy);
        }
    }
}
