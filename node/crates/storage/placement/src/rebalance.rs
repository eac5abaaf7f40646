//! The rebalance record in the directory: state, pace and progress, but no moves. The CBOR field indices never change.
//!
//! Invariant: the directory's `apply` calls [`Rebalance::after_command`], so its results may change only with a new level.

use minicbor::{Decode, Encode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::pace::Pace;

/// The current or last rebalance. The default value means that the cluster never had one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Rebalance {
    /// Whether the rebalance is running.
    #[n(0)]
    pub state: RebalanceState,
    /// The pace that an administrator has set. `None` for an automatic rebalance.
    #[n(1)]
    pub pace: Option<Pace>,
    /// The number of successors that became members while the rebalance ran. Those completed during a pause are excluded because
    /// they would distort the rate.
    #[n(2)]
    pub moved: u64,
    /// Timestamp of the log entry that last changed the state or pace, in milliseconds since 1970.
    #[n(3)]
    pub since_ms: u64,
    /// How long the rebalance had run before `since_ms`, without pauses.
    #[n(4)]
    pub ran_ms: u64,
}

/// The state of a [`Rebalance`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Encode, Decode, Serialize, Deserialize, JsonSchema)]
#[cbor(index_only)]
#[serde(rename_all = "lowercase")]
pub enum RebalanceState {
    /// The last rebalance is finished, or there never was one.
    #[default]
    #[n(0)]
    Idle,
    /// Moves begin as the pace allows.
    #[n(1)]
    Running,
    /// No balancing move starts.
    #[n(2)]
    Paused,
    /// An administrator has stopped the last rebalance.
    #[n(3)]
    Stopped,
}

/// A change to a [`Rebalance`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub enum RebalanceCommand {
    /// An administrator starts a rebalance or changes the pace of the current rebalance. `None` keeps the pace that was set.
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
    /// Whether the rebalance has begun and not ended.
    pub fn is_active(&self) -> bool {
        matches!(self.state, RebalanceState::Running | RebalanceState::Paused)
    }

    /// How long the rebalance has run, without pauses.
    #[must_use]
    pub fn running_ms(&self, now_ms: u64) -> u64 {
        match self.state {
            RebalanceState::Running => self.ran_ms.saturating_add(now_ms.saturating_sub(self.since_ms)),
            _ => self.ran_ms,
        }
    }

    /// Returns the state after a command. A command that is invalid in the current state has no effect, so every command may be
    /// retried.
    #[must_use]
    pub fn after_command(self, command: RebalanceCommand, now_ms: u64) -> Self {
        use RebalanceState::{Idle, Paused, Running, Stopped};
        let current = if self.is_active() { self } else { Self::default() };
        let (state, pace) = match (command, self.state) {
            (RebalanceCommand::Start(pace), _) => (Running, pace.or(current.pace).or(Some(Pace::Normal))),
            // The planner restarts an automatic rebalance when it is due.
            (RebalanceCommand::Resume, Paused) if self.pace.is_none() => (Idle, None),
            (RebalanceCommand::StartAutomatic, Idle | Stopped) | (RebalanceCommand::Resume, Paused) => {
                (Running, current.pace)
            }
            (RebalanceCommand::Pause, Idle | Running | Stopped) => (Paused, current.pace),
            (RebalanceCommand::Stop, Running | Paused) => (Stopped, current.pace),
            (RebalanceCommand::Finish { since_ms }, Running) if since_ms == self.since_ms => (Idle, current.pace),
            _ => return self,
        };
        Self {
            state,
            pace,
            moved: current.moved,
            since_ms: now_ms,
            ran_ms: current.running_ms(now_ms),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pace_and_progress_persist_and_running_time_excludes_pauses() {
        let mut run = Rebalance::default().after_command(RebalanceCommand::Start(Some(Pace::Fast)), 100);
        run.moved = 7;
        let run = run
            .after_command(RebalanceCommand::Pause, 130)
            .after_command(RebalanceCommand::Start(None), 500);
        assert_eq!((run.pace, run.moved, run.running_ms(510)), (Some(Pace::Fast), 7, 40));
        let next = run
            .after_command(RebalanceCommand::Stop, 600)
            .after_command(RebalanceCommand::Start(None), 700);
        assert_eq!(
            (next.pace, next.moved, next.running_ms(705)),
            (Some(Pace::Normal), 0, 5)
        );
    }

    #[test]
    fn resume_does_not_restart_an_automatic_rebalance() {
        let resumed = |run: Rebalance| {
            run.after_command(RebalanceCommand::Pause, 2)
                .after_command(RebalanceCommand::Resume, 3)
                .state
        };
        let runs = [
            Rebalance::default(),
            Rebalance::default().after_command(RebalanceCommand::Start(None), 1),
        ];
        assert_eq!(runs.map(resumed), [RebalanceState::Idle, RebalanceState::Running]);
    }

    #[test]
    fn stale_planner_command_does_not_override_an_administrator() {
        let run = Rebalance::default().after_command(RebalanceCommand::StartAutomatic, 100);
        let finish = RebalanceCommand::Finish { since_ms: 100 };
        assert_eq!(run.after_command(finish, 300).state, RebalanceState::Idle);
        for admin_command in [RebalanceCommand::Pause, RebalanceCommand::Start(None)] {
            let after_admin = run.after_command(admin_command, 200);
            assert_eq!(
                after_admin
                    .after_command(finish, 300)
                    .after_command(RebalanceCommand::StartAutomatic, 300),
                after_admin
            );
        }
    }
}
