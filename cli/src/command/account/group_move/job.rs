//! Follows one account through the command, from the replies of the nodes. No I/O and no clock.

use admin_api::{AccountMoveRow, AccountMoveState as State, MoveStart};
use serde::Serialize;

/// What the command waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// The request has to be sent.
    Unrequested,
    /// An earlier move has to end.
    Blocked,
    Moving,
    Stopping,
    Ended,
}

/// What was done to an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Outcome {
    Moved,
    Requested,
    Stopped,
    Unchanged,
}

/// One account of the command. Once it has ended, it has either `done` or `error`.
#[derive(Debug, Serialize)]
pub(super) struct Job {
    pub(super) address: String,
    from_group: u32,
    /// `None` if the account has no move.
    to_group: Option<u32>,
    done: Option<Outcome>,
    pub(super) error: Option<String>,
    #[serde(skip)]
    stage: Stage,
}

impl Job {
    pub(super) fn for_start(address: String, row: &AccountMoveRow) -> Self {
        Self {
            address,
            from_group: row.from_group,
            to_group: None,
            done: None,
            error: None,
            stage: Stage::Unrequested,
        }
    }

    pub(super) fn for_stop(address: String, row: &AccountMoveRow) -> Self {
        let mut job = Self::for_start(address, row);
        match row.state {
            State::Settled | State::Unavailable => job.end(Outcome::Unchanged),
            _ => job.to_group = Some(row.to_group),
        }
        job
    }

    /// Whether the request can be sent now.
    pub(super) fn is_ready(&self) -> bool {
        self.stage == Stage::Unrequested
    }

    pub(super) fn is_blocked(&self) -> bool {
        self.stage == Stage::Blocked
    }

    pub(super) fn lacks_request(&self) -> bool {
        self.is_ready() || self.is_blocked()
    }

    pub(super) fn has_ended(&self) -> bool {
        self.stage == Stage::Ended
    }

    pub(super) fn has_failed(&self) -> bool {
        self.error.is_some()
    }

    pub(super) fn has_move(&self) -> bool {
        self.to_group.is_some()
    }

    pub(super) fn fail(&mut self, error: impl Into<String>) {
        (self.stage, self.error) = (Stage::Ended, Some(error.into()));
    }

    fn end(&mut self, outcome: Outcome) {
        (self.stage, self.done) = (Stage::Ended, Some(outcome));
    }

    /// Takes the reply to a request to start.
    pub(super) fn started(&mut self, reply: MoveStart, waits: bool) {
        match reply {
            MoveStart::Accepted { from_group, to_group } => {
                (self.from_group, self.to_group) = (from_group, (to_group != from_group).then_some(to_group));
                match (waits, self.has_move()) {
                    (true, _) => self.stage = Stage::Moving,
                    (false, true) => self.end(Outcome::Requested),
                    (false, false) => self.end(Outcome::Unchanged),
                }
            }
            MoveStart::Busy if waits => self.stage = Stage::Blocked,
            MoveStart::Busy => {
                self.fail("its previous move has not ended; without --no-wait, the command waits for that")
            }
            MoveStart::Refused(reason) => self.fail(reason),
        }
    }

    pub(super) fn stop_requested(&mut self) {
        self.stage = Stage::Stopping;
    }

    /// Takes the account's current state; `None` if its address has no account any more.
    pub(super) fn update(&mut self, row: Option<&AccountMoveRow>) {
        let Some(row) = row else {
            return self.fail("the account or its address was removed meanwhile");
        };
        match self.stage {
            Stage::Blocked if !ends_by_itself(row.state) => self.stage = Stage::Unrequested,
            Stage::Moving => self.update_move(row),
            Stage::Stopping => self.update_stop(row),
            Stage::Unrequested | Stage::Blocked | Stage::Ended => {}
        }
    }

    fn update_move(&mut self, row: &AccountMoveRow) {
        let target = self.to_group.unwrap_or(self.from_group);
        let group = match row.state {
            State::Settled | State::WaitingForBackup | State::DeletingOldCopy => row.to_group,
            State::Stopped | State::Failed => row.from_group,
            // Somebody has requested another move since this one ended.
            State::Waiting | State::Copying if row.to_group != target => row.from_group,
            State::Waiting | State::Copying | State::Switching | State::Stopping | State::Unavailable => return,
        };
        match &row.error {
            _ if group == target && self.has_move() => self.end(Outcome::Moved),
            _ if group == target => self.end(Outcome::Unchanged),
            Some(error) => self.fail(format!(
                "the move has failed, and the account is in group {group}: {error}"
            )),
            None => self.fail(format!("the move was stopped, and the account is in group {group}")),
        }
    }

    fn update_stop(&mut self, row: &AccountMoveRow) {
        let group = match row.state {
            State::Settled | State::Switching | State::WaitingForBackup | State::DeletingOldCopy => row.to_group,
            State::Stopped | State::Failed => row.from_group,
            State::Waiting | State::Copying => return self.fail("somebody has requested a new move meanwhile"),
            State::Stopping | State::Unavailable => return,
        };
        if group == self.from_group {
            self.end(Outcome::Stopped)
        } else {
            self.fail(format!("too late to stop: the account has switched to group {group}"))
        }
    }

    /// The line for a job that has succeeded.
    pub(super) fn result_text(&self) -> Option<String> {
        let (address, from) = (&self.address, self.from_group);
        let to = self.to_group.unwrap_or(from);
        Some(match self.done? {
            Outcome::Moved => format!("{address} has moved from group {from} to group {to}"),
            Outcome::Requested => format!("{address} is going to move from group {from} to group {to}"),
            Outcome::Stopped => format!("{address} stays in group {from}; its move is stopped"),
            Outcome::Unchanged => format!("{address} is in group {from}, and is not moving"),
        })
    }
}

/// Whether a move in this state only has to switch or clean up.
fn ends_by_itself(state: State) -> bool {
    matches!(
        state,
        State::Switching | State::WaitingForBackup | State::DeletingOldCopy | State::Stopping | State::Stopped
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(state: State, from_group: u32, to_group: u32) -> AccountMoveRow {
        AccountMoveRow {
            from_group,
            to_group,
            state,
            ..AccountMoveRow::default()
        }
    }

    fn started(reply: MoveStart, waits: bool) -> Job {
        let mut job = Job::for_start("ann@a.org".to_owned(), &row(State::Settled, 1, 1));
        job.started(reply, waits);
        job
    }

    fn accepted(from_group: u32, to_group: u32) -> MoveStart {
        MoveStart::Accepted { from_group, to_group }
    }

    /// The result or the error of a job after it has seen `row`; empty while it waits.
    fn text_after(mut job: Job, row: &AccountMoveRow) -> String {
        job.update(Some(row));
        job.result_text().or(job.error).unwrap_or_default()
    }

    #[test]
    fn a_move_succeeds_only_when_the_target_serves_the_account() {
        let after = |row: AccountMoveRow| text_after(started(accepted(1, 2), true), &row);
        for state in [State::Waiting, State::Copying, State::Switching, State::Stopping] {
            assert_eq!(after(row(state, 1, 2)), "");
        }
        assert_eq!(after(row(State::Unavailable, 2, 2)), "");
        for moved in [
            row(State::WaitingForBackup, 1, 2),
            row(State::DeletingOldCopy, 1, 2),
            row(State::Settled, 2, 2),
            row(State::Copying, 2, 3),
        ] {
            assert_eq!(after(moved), "ann@a.org has moved from group 1 to group 2");
        }
        for stopped in [
            row(State::Stopped, 1, 2),
            row(State::Settled, 1, 1),
            row(State::Copying, 1, 3),
        ] {
            assert_eq!(after(stopped), "the move was stopped, and the account is in group 1");
        }
        let failed = AccountMoveRow {
            error: Some("no space".to_owned()),
            ..row(State::Failed, 1, 2)
        };
        assert!(after(failed).ends_with("is in group 1: no space"));
    }

    #[test]
    fn a_blocked_move_is_requested_again_when_the_previous_one_has_ended() {
        let mut job = started(MoveStart::Busy, true);
        job.update(Some(&row(State::DeletingOldCopy, 1, 2)));
        assert!(job.is_blocked());
        job.update(Some(&row(State::Settled, 2, 2)));
        assert!(job.is_ready());
    }

    #[test]
    fn without_waiting_every_reply_ends_the_job() {
        assert_eq!(started(accepted(1, 2), false).done, Some(Outcome::Requested));
        assert_eq!(started(accepted(1, 1), false).done, Some(Outcome::Unchanged));
        let busy = started(MoveStart::Busy, false);
        assert!(busy.has_ended() && busy.has_failed() && !busy.has_move());
    }

    #[test]
    fn a_stop_waits_until_it_is_known_whether_it_was_in_time() {
        let after = |next: AccountMoveRow| {
            let mut job = Job::for_stop("ann@a.org".to_owned(), &row(State::Copying, 1, 2));
            job.stop_requested();
            text_after(job, &next)
        };
        assert_eq!(after(row(State::Stopping, 1, 2)), "");
        for stopped in [row(State::Stopped, 1, 2), row(State::Settled, 1, 1)] {
            assert_eq!(after(stopped), "ann@a.org stays in group 1; its move is stopped");
        }
        for late in [row(State::Switching, 1, 2), row(State::Settled, 2, 2)] {
            assert_eq!(after(late), "too late to stop: the account has switched to group 2");
        }
    }

    #[test]
    fn a_removed_account_ends_its_job() {
        let mut job = started(accepted(1, 2), true);
        job.update(None);
        assert!(job.has_ended() && job.has_failed());
    }
}
