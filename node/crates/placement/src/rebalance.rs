//! The rebalance record in the directory: state, pace and progress, but no moves. The CBOR field indices never change.
//!
//! Invariant: the directory's `apply` calls [`Rebalance::after_command`], so its results may change only with a new level.

use minicbor::{Decode, Encode};
use serde::{Deserialize, Serialize};

use crate::pace::Pace;

/// The current or last rebalance. The default value means that the cluster never had one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Rebalance {
    /// Whether it runs.
    #[n(0)]
    pub state: RebalanceState,
    /// The pace that an administrator has set. `None` if the cluster balances by itself.
    #[n(1)]
    pub pace: Option<Pace>,
    /// Successors that became members while it ran. Those during a pause are excluded because they would distort the rate.
    #[n(2)]
    pub moved: u64,
    /// Log time of the last change of state or pace, in milliseconds since 1970.
    #[n(3)]
    pub since_ms: u64,
    /// How long it had run before that, without pauses.
    #[n(4)]
    pub ran_ms: u64,
}

/// The state of a [`Rebalance`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, Serialize, Deserialize)]
#[cbor(index_only)]
#[serde(rename_all = "lowercase")]
pub enum RebalanceState {
    /// The last one is finished, or there was none.
    #[default]
    #[n(0)]
    Idle,
    /// Moves begin as the pace allows.
    #[n(1)]
    Running,
    /// No balancing move starts.
    #[n(2)]
    Paused,
    /// An administrator has ended the last one.
    #[n(3)]
    Stopped,
}

/// A change to a [`Rebalance`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Steer {
    /// An administrator starts a rebalance or changes the pace of the current one. `None` keeps the pace that was set.
    #[n(0)]
    Start(#[n(0)] Option<Pace>),
    /// An administrator pauses all balancing moves, including automatic ones.
    #[n(1)]
    Pause,
    /// An administrator ends a pause.
    #[n(2)]
    Resume,
    /// An administrator ends the rebalance.
    #[n(3)]
    Stop,
    /// The planner starts an automatic rebalance.
    #[n(4)]
    StartAutomatic,
    /// The planner has found nothing more to move.
    #[n(5)]
    Finish {
        /// The [`Rebalance::since_ms`] that the planner saw. A later start may have a cause that the planner has not seen.
        #[n(0)]
        since_ms: u64,
    },
}

impl Rebalance {
    /// Whether it has begun and not ended.
    pub(crate) fn is_open(&self) -> bool {
        matches!(self.state, RebalanceState::Running | RebalanceState::Paused)
    }

    /// How long it has run, without pauses.
    #[must_use]
    pub fn running_ms(&self, now_ms: u64) -> u64 {
        match self.state {
            RebalanceState::Running => self.ran_ms.saturating_add(now_ms.saturating_sub(self.since_ms)),
            _ => self.ran_ms,
        }
    }

    /// Returns the state after a change. A change that is invalid in the current state has no effect, so each may be retried.
    #[must_use]
    pub fn steered(self, steer: Steer, now_ms: u64) -> Self {
        use RebalanceState::{Idle, Paused, Running, Stopped};
        let open = if self.is_open() { self } else { Self::default() };
        let (state, pace) = match (steer, self.state) {
            (Steer::Start(pace), _) => (Running, pace.or(open.pace).or(Some(Pace::Normal))),
            // The planner restarts an automatic rebalance when it is due.
            (Steer::Resume, Paused) if self.pace.is_none() => (Idle, None),
            (Steer::StartAutomatic, Idle | Stopped) | (Steer::Resume, Paused) => (Running, open.pace),
            (Steer::Pause, Idle | Running | Stopped) => (Paused, open.pace),
            (Steer::Stop, Running | Paused) => (Stopped, open.pace),
            (Steer::Finish { since_ms }, Running) if since_ms == self.since_ms => (Idle, open.pace),
            _ => return self,
        };
        Self {
            state,
            pace,
            moved: open.moved,
            since_ms: now_ms,
            ran_ms: open.running_ms(now_ms),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pace_and_progress_last_until_the_end_and_pauses_do_not_count() {
        let mut run = Rebalance::default().steered(Steer::Start(Some(Pace::Fast)), 100);
        run.moved = 7;
        let run = run.steered(Steer::Pause, 130).steered(Steer::Start(None), 500);
        assert_eq!((run.pace, run.moved, run.running_ms(510)), (Some(Pace::Fast), 7, 40));
        let next = run.steered(Steer::Stop, 600).steered(Steer::Start(None), 700);
        assert_eq!(
            (next.pace, next.moved, next.running_ms(705)),
            (Some(Pace::Normal), 0, 5)
        );
    }

    #[test]
    fn resume_starts_nothing_that_no_administrator_has_started() {
        let resumed = |run: Rebalance| run.steered(Steer::Pause, 2).steered(Steer::Resume, 3).state;
        let runs = [
            Rebalance::default(),
            Rebalance::default().steered(Steer::Start(None), 1),
        ];
        assert_eq!(runs.map(resumed), [RebalanceState::Idle, RebalanceState::Running]);
    }

    #[test]
    fn a_planner_that_is_late_overrules_no_administrator() {
        let run = Rebalance::default().steered(Steer::StartAutomatic, 100);
        let finish = Steer::Finish { since_ms: 100 };
        assert_eq!(run.steered(finish, 300).state, RebalanceState::Idle);
        for order in [Steer::Pause, Steer::Start(None)] {
            let ordered = run.steered(order, 200);
            assert_eq!(
                ordered.steered(finish, 300).steered(Steer::StartAutomatic, 300),
                ordered
            );
        }
    }
}
