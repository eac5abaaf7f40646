//! The health state machine of a shelf; `docs/developer/shelves.md` has the table. It does no I/O: it takes an event and `now`,
//! and returns the next action.
//!
//! Invariants
//! - A shelf is reopened only after all handles to the previous open are released: [`Action::Examine`] follows only
//!   [`Event::Released`], or a state in which nothing was open.
//! - After a fault, a shelf leads no group until its probation expires or an administrator ends it. The probation grows with each
//!   relapse.
//! - Only the transitions in [`State::can_transition_to`] occur.
//! - A damaged shelf is reinitialized only after the cluster's directory has retired its replicas. That happens at most once a
//!   day, unless an administrator requests it.
//!
//! Must not know: disks, databases, other nodes.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::limits::{
    MISREADS_MAX, MISREADS_WINDOW, PROBATION_FACTOR_MAX, REINIT_WINDOW, RELAPSE_WINDOW, SHELF_RETRY_DELAY_MAX,
    SHELF_RETRY_DELAY_MIN,
};

/// The health state of a shelf.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum State {
    /// The shelf is being opened for the first time.
    Starting,
    /// The shelf is in use, and its replicas may lead.
    Healthy,
    /// The shelf is in use, but it misread, was slow, or has just recovered.
    Suspect,
    /// The shelf has failed and is being examined.
    Failed,
    /// I/O calls to the shelf have not returned.
    Stalled,
    /// The shelf is unreachable, or repeated reads return different data.
    LinkDown,
    /// The shelf has too little free space to operate.
    Full,
    /// The shelf's data is corrupt.
    Damaged,
}

impl State {
    /// Whether the shelf's replicas run in this state.
    pub fn is_in_use(self) -> bool {
        matches!(self, Self::Healthy | Self::Suspect)
    }

    /// Whether the transition to `next` is allowed.
    fn can_transition_to(self, next: Self) -> bool {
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

/// Why an examined shelf is not in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Finding {
    /// The shelf cannot be reached, read or written, or two reads differ.
    Unreachable,
    /// The shelf's file system has no free space.
    NoSpace,
    /// Every read returns corrupt data.
    Damage,
}

/// An input to the state machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Event {
    /// The shelf was examined and opened, and its replicas run.
    Opened,
    /// The shelf was opened, but may have lost acknowledged writes. Its replicas do not run.
    OpenedInDoubt,
    /// The shelf was examined, and is not in use.
    NotOpened(Finding),
    /// Opening has timed out. A late result is still accepted.
    OpenTimedOut,
    /// A read returned corrupt data, and the retry succeeded.
    Misread,
    /// The shelf is too slow or too unreliable to lead.
    Unfit,
    /// The shelf has failed.
    Failed {
        /// Whether the cause is an I/O call that has not returned.
        is_stalled: bool,
    },
    /// All handles to the shelf are released, and all calls have returned.
    Released,
    /// The directory has retired all replicas of the shelf.
    ReplicasRetired,
    /// The directory has refused to retire the replicas, or is unavailable.
    RetireRefused,
    /// An administrator requests an immediate examination.
    ExamineRequested,
    /// An administrator ends the shelf's probation.
    TrustRequested,
    /// Time passes.
    Tick,
}

/// The next action. Only one runs at a time, and its completion is an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// Close the failed shelf and wait until all handles are released. Ends with [`Event::Released`].
    Release,
    /// Examine the shelf, and open it if it is sound or if [`Health::may_reinitialize`]. Ends with [`Event::Opened`] or
    /// [`Event::NotOpened`].
    Examine,
    /// Ask the directory to retire the shelf's replicas. Ends with [`Event::ReplicasRetired`] or [`Event::RetireRefused`].
    RetireReplicas,
}

/// The health state machine of one shelf.
#[derive(Debug)]
pub(super) struct Health {
    state: State,
    /// The action in progress.
    current_action: Option<Action>,
    /// The times of the most recent misreads.
    misreads: VecDeque<Instant>,
    /// The start of the probation: the last incident, or the reopening of the shelf.
    probation_start: Instant,
    /// The length of the current probation.
    probation: Duration,
    /// The length of a first probation.
    probation_min: Duration,
    /// When the shelf last became suspect.
    last_suspected: Option<Instant>,
    /// When to retry a shelf that is not in use, and the next backoff delay. The delay for a flapping link grows until the shelf
    /// completes a probation.
    retry: (Instant, Duration),
    /// Whether the shelf's replicas are retired while the shelf is not yet reinitialized.
    replicas_retired: bool,
    /// When the shelf was last reinitialized.
    last_reinitialized: Option<Instant>,
}

impl Health {
    /// Returns the state of an unopened shelf, and the first action.
    pub(super) fn new(probation: Duration, now: Instant) -> (Self, Action) {
        let health = Self {
            state: State::Starting,
            current_action: Some(Action::Examine),
            misreads: VecDeque::new(),
            probation_start: now,
            probation,
            probation_min: probation,
            last_suspected: None,
            retry: (now, SHELF_RETRY_DELAY_MIN),
            replicas_retired: false,
            last_reinitialized: None,
        };
        (health, Action::Examine)
    }

    /// Whether the shelf may be reinitialized if it is damaged, because none of its data is needed any more.
    pub(crate) fn may_reinitialize(&self) -> bool {
        self.replicas_retired
    }

    pub(super) fn state(&self) -> State {
        self.state
    }

    /// Whether the shelf is being examined or opened.
    pub(crate) fn is_opening(&self) -> bool {
        self.current_action == Some(Action::Examine)
    }

    /// When the probation of a suspect shelf ends, if there is no further incident.
    pub(crate) fn probation_end(&self) -> Option<Instant> {
        (self.state == State::Suspect).then(|| self.probation_start + self.probation)
    }

    /// Applies an event, and returns the action to start, if any.
    pub(super) fn step(&mut self, event: Event, now: Instant) -> Option<Action> {
        match event {
            Event::Opened | Event::OpenedInDoubt => {
                self.current_action = None;
                if std::mem::take(&mut self.replicas_retired) {
                    self.last_reinitialized = Some(now);
                }
                match (self.state, event) {
                    (State::Starting, Event::Opened) => self.enter(State::Healthy),
                    _ => self.make_suspect(now),
                }
            }
            Event::NotOpened(finding) => {
                self.current_action = None;
                self.retry = (now + self.retry.1, (2 * self.retry.1).min(SHELF_RETRY_DELAY_MAX));
                self.enter(match finding {
                    Finding::Unreachable => State::LinkDown,
                    Finding::NoSpace => State::Full,
                    Finding::Damage => State::Damaged,
                });
                return self.advance_reinitialization(now);
            }
            Event::ReplicasRetired if self.current_action == Some(Action::RetireReplicas) => {
                (self.current_action, self.replicas_retired) = (None, true);
                return self.start_action(Action::Examine);
            }
            Event::RetireRefused if self.current_action == Some(Action::RetireReplicas) => {
                self.current_action = None;
                self.retry = (now + self.retry.1, (2 * self.retry.1).min(SHELF_RETRY_DELAY_MAX));
            }
            Event::OpenTimedOut if self.is_opening() => self.enter(State::Stalled),
            Event::Misread if self.state.is_in_use() => self.record_misread(now),
            Event::Unfit if self.state.is_in_use() => self.record_incident(now),
            Event::Failed { is_stalled: hangs } if self.state.is_in_use() => {
                self.enter(if hangs { State::Stalled } else { State::Failed });
                return self.start_action(Action::Release);
            }
            Event::Released if self.current_action == Some(Action::Release) => {
                if self.state == State::Stalled {
                    self.enter(State::Failed);
                }
                self.current_action = None;
                return self.start_action(Action::Examine);
            }
            Event::ExamineRequested if !self.state.is_in_use() => {
                self.last_reinitialized = None;
                return self.start_action(Action::Examine);
            }
            Event::TrustRequested if self.state == State::Suspect => {
                // The next fault counts as a first one.
                self.last_suspected = None;
                self.misreads.clear();
                self.end_probation();
            }
            Event::Tick => return self.tick(now),
            // Ignore stale events about a shelf that is already closed.
            Event::Misread | Event::Unfit | Event::Failed { .. } | Event::Released | Event::ExamineRequested => {}
            Event::ReplicasRetired | Event::RetireRefused | Event::OpenTimedOut | Event::TrustRequested => {}
        }
        None
    }

    fn tick(&mut self, now: Instant) -> Option<Action> {
        match self.state {
            State::Suspect if self.probation_end().is_some_and(|at| now >= at) => self.end_probation(),
            State::LinkDown | State::Full if now >= self.retry.0 => return self.start_action(Action::Examine),
            State::Damaged if now >= self.retry.0 => return self.advance_reinitialization(now),
            _ => {}
        }
        None
    }

    fn end_probation(&mut self) {
        self.retry.1 = SHELF_RETRY_DELAY_MIN;
        self.enter(State::Healthy);
    }

    /// Starts the next step toward reinitializing a damaged shelf. A shelf that was reinitialized recently is left to an
    /// administrator.
    fn advance_reinitialization(&mut self, now: Instant) -> Option<Action> {
        let was_recently_reinitialized = self
            .last_reinitialized
            .is_some_and(|reinitialized_at| now.saturating_duration_since(reinitialized_at) < REINIT_WINDOW);
        match self.state {
            State::Damaged if self.replicas_retired => self.start_action(Action::Examine),
            State::Damaged if !was_recently_reinitialized => self.start_action(Action::RetireReplicas),
            _ => None,
        }
    }

    fn record_misread(&mut self, now: Instant) {
        self.misreads.push_back(now);
        if self.misreads.len() > MISREADS_MAX {
            self.misreads.pop_front();
        }
        let oldest = self.misreads.front().filter(|_| self.misreads.len() == MISREADS_MAX);
        let is_frequent = oldest.is_some_and(|oldest| now.saturating_duration_since(*oldest) <= MISREADS_WINDOW);
        if is_frequent || self.state == State::Suspect {
            self.record_incident(now);
        }
    }

    /// Starts or restarts the probation after a fault.
    fn record_incident(&mut self, now: Instant) {
        match self.state {
            State::Suspect => self.probation_start = now,
            _ => self.make_suspect(now),
        }
    }

    /// Makes the shelf suspect. The probation doubles with each relapse.
    fn make_suspect(&mut self, now: Instant) {
        let relapsed = self
            .last_suspected
            .is_some_and(|suspected_at| now.saturating_duration_since(suspected_at) < RELAPSE_WINDOW);
        self.probation = if relapsed {
            (2 * self.probation).min(PROBATION_FACTOR_MAX * self.probation_min)
        } else {
            self.probation_min
        };
        self.last_suspected = Some(now);
        self.probation_start = now;
        self.misreads.clear();
        self.enter(State::Suspect);
    }

    fn start_action(&mut self, action: Action) -> Option<Action> {
        if self.current_action.is_some() {
            return None;
        }
        self.current_action = Some(action);
        Some(action)
    }

    /// Changes the state. No other function does.
    fn enter(&mut self, next: State) {
        if self.state == next {
            return;
        }
        if !self.state.can_transition_to(next) {
            // This is a bug in the caller. Leave the state unchanged.
            tracing::error!(from = ?self.state, to = ?next, "invalid shelf state transition");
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
        let (mut health, first_action) = Health::new(MINUTE, now);
        assert_eq!(first_action, Action::Examine);
        assert_eq!(health.step(Event::Opened, now), None);
        assert_eq!(health.state(), State::Healthy);
        health
    }

    /// Simulates a failure followed by an immediate recovery.
    fn relapse(health: &mut Health, now: Instant) {
        assert_eq!(
            health.step(Event::Failed { is_stalled: false }, now),
            Some(Action::Release)
        );
        assert_eq!(health.step(Event::Released, now), Some(Action::Examine));
        assert_eq!(health.step(Event::Opened, now), None);
        assert_eq!(health.state(), State::Suspect);
    }

    #[test]
    fn restored_link_is_used_at_once_and_trusted_after_probation() {
        let start = Instant::now();
        let mut health = opened(start);
        assert_eq!(
            health.step(Event::Failed { is_stalled: false }, start),
            Some(Action::Release)
        );
        assert_eq!(health.state(), State::Failed);
        assert_eq!(
            health.step(Event::Tick, start + MINUTE),
            None,
            "nothing is opened before all have let go"
        );
        assert_eq!(health.step(Event::Released, start), Some(Action::Examine));
        assert_eq!(health.step(Event::NotOpened(Finding::Unreachable), start), None);
        assert_eq!(health.state(), State::LinkDown);
        assert_eq!(health.step(Event::Tick, start), None);
        let later = start + SHELF_RETRY_DELAY_MIN;
        assert_eq!(health.step(Event::Tick, later), Some(Action::Examine));
        health.step(Event::Opened, later);
        assert_eq!(health.state(), State::Suspect);
        health.step(Event::Tick, later + MINUTE - Duration::from_millis(1));
        assert_eq!(health.state(), State::Suspect);
        health.step(Event::Tick, later + MINUTE);
        assert_eq!(health.state(), State::Healthy);
    }

    #[test]
    fn shelf_opened_in_doubt_is_used_but_suspect() {
        let now = Instant::now();
        let (mut health, _) = Health::new(MINUTE, now);
        assert_eq!(health.step(Event::OpenedInDoubt, now), None);
        assert_eq!(
            (health.state(), health.probation_end()),
            (State::Suspect, Some(now + MINUTE))
        );
    }

    #[test]
    fn probation_grows_with_each_relapse() {
        let mut now = Instant::now();
        let mut health = opened(now);
        for minutes in [1, 2, 4, 8, 16, 16] {
            relapse(&mut health, now);
            assert_eq!(health.probation_end(), Some(now + minutes * MINUTE));
            now += MINUTE;
        }
        now += RELAPSE_WINDOW;
        relapse(&mut health, now);
        assert_eq!(health.probation_end(), Some(now + MINUTE));
    }

    #[test]
    fn trust_command_only_ends_a_probation() {
        let now = Instant::now();
        let mut health = opened(now);
        (0..5).for_each(|_| relapse(&mut health, now));
        assert_eq!(health.step(Event::TrustRequested, now), None);
        assert_eq!(health.state(), State::Healthy);
        relapse(&mut health, now);
        assert_eq!(health.probation_end(), Some(now + MINUTE));
        health.step(Event::Failed { is_stalled: false }, now);
        assert_eq!(health.step(Event::TrustRequested, now), None);
        assert_eq!(health.state(), State::Failed);
    }

    #[test]
    fn misreads_start_probation_if_frequent_or_already_suspect() {
        let start = Instant::now();
        let mut health = opened(start);
        let spacing = MISREADS_WINDOW / 5;
        for number in 0..20 {
            health.step(Event::Misread, start + number * spacing);
        }
        assert_eq!(health.state(), State::Healthy);
        let later = start + 30 * spacing;
        for _ in 0..MISREADS_MAX {
            health.step(Event::Misread, later);
        }
        assert_eq!(health.probation_end(), Some(later + MINUTE));
        health.step(Event::Misread, later + MINUTE / 2);
        assert_eq!(health.probation_end(), Some(later + MINUTE / 2 + MINUTE));
    }

    #[test]
    fn damaged_shelf_is_reinitialized_after_retirement_at_most_daily() {
        let start = Instant::now();
        let mut health = opened(start);
        let is_damaged = |health: &mut Health, now| {
            health.step(Event::Failed { is_stalled: false }, now);
            health.step(Event::Released, now);
            health.step(Event::NotOpened(Finding::Damage), now)
        };
        assert_eq!(is_damaged(&mut health, start), Some(Action::RetireReplicas));
        assert_eq!(health.step(Event::RetireRefused, start), None);
        assert_eq!((health.state(), health.may_reinitialize()), (State::Damaged, false));
        let later = start + MINUTE;
        assert_eq!(health.step(Event::Tick, later), Some(Action::RetireReplicas));
        assert_eq!(health.step(Event::ReplicasRetired, later), Some(Action::Examine));
        assert!(health.may_reinitialize());
        health.step(Event::Opened, later);
        assert_eq!((health.state(), health.may_reinitialize()), (State::Suspect, false));
        assert_eq!(is_damaged(&mut health, later), None, "somebody has to look");
        assert_eq!(health.step(Event::Tick, later + 60 * MINUTE), None);
        assert_eq!(health.step(Event::ExamineRequested, later), Some(Action::Examine));
        assert_eq!(
            health.step(Event::NotOpened(Finding::Damage), later),
            Some(Action::RetireReplicas)
        );
    }

    #[test]
    fn timed_out_open_is_stalled_until_it_returns_and_not_restarted() {
        let now = Instant::now();
        let (mut health, _) = Health::new(MINUTE, now);
        for event in [Event::OpenTimedOut, Event::ExamineRequested, Event::Tick] {
            assert_eq!((health.step(event, now), health.state()), (None, State::Stalled));
        }
        health.step(Event::Opened, now);
        health.step(Event::OpenTimedOut, now);
        assert_eq!(health.state(), State::Suspect);
    }

    #[derive(Clone, Copy, Debug)]
    enum Input {
        /// An event that originates in the shelf.
        Event(Event),
        /// The action in progress completes; an examination has this finding.
        Done(Option<Finding>),
    }

    fn any_input() -> impl Strategy<Value = Input> {
        let finding = prop::sample::select(vec![
            None,
            Some(Finding::Unreachable),
            Some(Finding::NoSpace),
            Some(Finding::Damage),
        ]);
        let events = prop::sample::select(vec![
            Event::Misread,
            Event::Unfit,
            Event::OpenTimedOut,
            Event::Failed { is_stalled: false },
            Event::Failed { is_stalled: true },
            Event::ExamineRequested,
            Event::TrustRequested,
            Event::Tick,
        ]);
        prop_oneof![events.prop_map(Input::Event), finding.prop_map(Input::Done)]
    }

    /// A model of the supervisor: what is open, and the action in progress.
    struct SupervisorModel {
        health: Health,
        doing: Option<Action>,
        is_open: bool,
        now: Instant,
    }

    impl SupervisorModel {
        fn step(&mut self, event: Event) {
            if let Some(action) = self.health.step(event, self.now) {
                assert_eq!(self.doing, None, "two things at once");
                assert_eq!(self.is_open, action == Action::Release, "{action:?} at the wrong time");
                self.doing = Some(action);
            }
        }

        fn apply(&mut self, input: Input) {
            match input {
                Input::Event(event) => self.step(event),
                Input::Done(found) => match (self.doing.take(), found) {
                    (Some(Action::Release), _) => {
                        self.is_open = false;
                        self.step(Event::Released);
                    }
                    (Some(Action::Examine), Some(finding)) => self.step(Event::NotOpened(finding)),
                    (Some(Action::Examine), None) => {
                        self.is_open = true;
                        self.step(Event::Opened);
                    }
                    (Some(Action::RetireReplicas), Some(_)) => self.step(Event::RetireRefused),
                    (Some(Action::RetireReplicas), None) => self.step(Event::ReplicasRetired),
                    (None, _) => {}
                },
            }
            let state = self.health.state();
            assert_eq!(state.is_in_use(), self.is_open && self.doing.is_none(), "{state:?}");
        }
    }

    proptest! {
        #[test]
        fn shelf_is_used_only_when_intact_and_recovers_once_faults_end(
            history in prop::collection::vec((any_input(), 0..100_000u64), 0..200),
        ) {
            let now = Instant::now();
            let (health, first) = Health::new(MINUTE, now);
            let mut kept = SupervisorModel { health, doing: Some(first), is_open: false, now };
            for (what, ms) in history {
                kept.now += Duration::from_millis(ms);
                kept.apply(what);
            }
            // No more faults occur, and an administrator reopens a damaged shelf.
            kept.apply(Input::Event(Event::ExamineRequested));
            for _ in 0..100 {
                kept.now += MINUTE;
                kept.apply(Input::Done(None));
                kept.apply(Input::Event(Event::Tick));
            }
            prop_assert_eq!(kept.health.state(), State::Healthy);
        }
    }
}
