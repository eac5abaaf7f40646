//! Limits the concurrency of heavy commands: a SEARCH that reads messages, and SORT, THREAD, COPY or MOVE of many messages.
//!
//! FETCH and STORE take no permit. They run as fast as the client reads, so a slow connection would hold the permit for long.

use std::pin::pin;

use imap_wire::Command;
use imap_wire::response::{Code, Status, write_untagged};
use net::budget::{Reached, Turn};
use tokio::time::{Instant, timeout};

use super::error::Failure;
use super::limits::{LIGHT_MESSAGES_MAX, SEARCH_PROGRESS, TURN_CHECKED_EVERY, TURN_WITHIN};
use super::selection::positions;
use super::session::Session;

impl Session {
    /// Whether the command copies or moves many messages.
    pub(super) fn is_bulk(&self, command: &Command) -> bool {
        let (Command::Copy(copy) | Command::Move(copy), Some(selected)) = (command, &self.selected) else {
            return false;
        };
        positions(selected, copy.numbering, &copy.set).is_ok_and(|named| named.len() > LIGHT_MESSAGES_MAX)
    }

    /// Waits for a permit if the command is heavy. Sends periodic progress lines, so that the client does not time out.
    pub(super) async fn permit_if(&mut self, is_heavy: bool) -> Result<Option<Turn>, Failure> {
        if !is_heavy {
            return Ok(None);
        }
        let mut turn = pin!(self.context.budgets.turns.take(self.account()?.id()));
        let begun = Instant::now();
        let mut spoken = begun;
        while begun.elapsed() < TURN_WITHIN {
            if let Ok(turn) = timeout(TURN_CHECKED_EVERY, &mut turn).await {
                return Ok(Some(turn));
            }
            self.channel.check()?;
            if spoken.elapsed() >= SEARCH_PROGRESS {
                spoken = Instant::now();
                write_untagged(&mut self.channel.out, Status::Ok, None, "waiting for other commands");
                self.channel.flush().await?;
            }
        }
        Err(self.refusal(
            Reached::HeavyCommands,
            "too many long commands are running, try again later",
        ))
    }

    /// Reports a limit, and gives the temporary refusal for it.
    pub(super) fn refusal(&self, limit: Reached, text: &'static str) -> Failure {
        self.context
            .session
            .refusals
            .report(limit, self.channel.connection.peer().ip());
        Failure::no(Code::Unavailable, text)
    }
}
