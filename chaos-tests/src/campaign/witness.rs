//! Sessions that stay idle at one node until a fault hits another node. They must then still be served, at worst after a pause
//! (DESIGN P5).

use std::time::{Duration, Instant};

use rand::rngs::StdRng;

use super::Violation;
use super::ledger::Folder;
use super::message;
use super::verify;
use super::verify::retry_temporary_failures;
use super::world::{NodeSession, SessionError, World, user};
use crate::process::client::Imap;

/// A mailbox that only witnesses use.
const WITNESS_MAILBOX: &str = "Drafts";

/// A long-lived session that checks that its node keeps serving.
pub(super) struct Witness {
    node_session: NodeSession,
    account: u32,
    session: Imap,
    task: Task,
}

enum Task {
    /// Has the INBOX open.
    Selected,
    /// In IDLE on the witness mailbox, which had this many messages.
    Idling(u32),
}

impl Witness {
    /// Opens the two witness sessions of one node. The session in IDLE has an account to itself.
    pub(super) fn of_node(world: &World, node: u16, rng: &mut StdRng) -> Result<[Self; 2], Violation> {
        let node_session = NodeSession::at(world, node);
        let open = |account: u32, is_idling: bool| {
            retry_temporary_failures(node_session, &format!("opening a session of {}", user(account)), || {
                let mut session = node_session.imap(world, account)?;
                let task = if is_idling {
                    let exists = session.select(WITNESS_MAILBOX)?.exists;
                    session.idle()?;
                    Task::Idling(exists)
                } else {
                    session.select(Folder::Inbox.name())?;
                    Task::Selected
                };
                Ok(Self {
                    node_session,
                    account,
                    session,
                    task,
                })
            })
        };
        Ok([open(World::random_account(rng), false)?, open(u32::from(node), true)?])
    }

    pub(super) fn node(&self) -> u16 {
        self.node_session.node
    }

    /// Uses the session after a fault. Returns how long that took.
    pub(super) fn probe(&mut self, world: &World, rng: &mut StdRng) -> Result<Duration, Violation> {
        let started = Instant::now();
        let outcome = match self.task {
            Task::Selected => self.read(world).map_err(SessionError::from),
            Task::Idling(exists) => self.expect_notification(world, exists, rng),
        };
        match outcome {
            Ok(()) => Ok(started.elapsed()),
            Err(SessionError::Violation(violation)) => Err(violation),
            Err(SessionError::Client(error)) => Err(Violation(format!(
                "the session of {} at n{}, which had no fault injected: {error}",
                user(self.account),
                self.node_session.node
            ))),
        }
    }

    fn read(&mut self, world: &World) -> Result<(), Violation> {
        let (session, account) = (&mut self.session, self.account);
        retry_temporary_failures(
            self.node_session,
            &format!("resuming a session of {}", user(account)),
            || {
                session.noop()?;
                verify::select_and_fetch(world, session, account, Folder::Inbox, message::MESSAGE_ID_SECTION, 0)?;
                Ok(())
            },
        )
    }

    /// Appends a message at any node and checks that this node notifies the session in IDLE.
    fn expect_notification(&mut self, world: &World, exists: u32, rng: &mut StdRng) -> Result<(), SessionError> {
        let appending_session = world.choose_session(None, rng).unwrap_or(self.node_session);
        retry_temporary_failures(
            appending_session,
            "appending the message that a witness waits for",
            || {
                let mut session = appending_session.imap(world, self.account)?;
                session.append(WITNESS_MAILBOX, "", b"Subject: news\r\n\r\n", true)?;
                Ok(session.log_out()?)
            },
        )?;
        self.session.wait_for_exists(exists + 1)?;
        self.session.done()?;
        retry_temporary_failures(self.node_session, "idling again", || Ok(self.session.idle()?))?;
        self.task = Task::Idling(exists + 1);
        Ok(())
    }
}
