//! Sessions that stay idle at one node until a fault hits another node. They must then still be served, at worst after a pause
//! (DESIGN P5).

use std::time::{Duration, Instant};

use rand::rngs::StdRng;

use super::Violation;
use super::ledger::Folder;
use super::message;
use super::verify;
use super::verify::retry_temporary_failures;
use super::world::{Fault, NodeSession, World, user};
use crate::process::client::Imap;

/// A mailbox that only witnesses use.
const QUIET: &str = "Drafts";

/// A long-lived session that checks that its node keeps serving.
pub(super) struct Witness {
    visit: NodeSession,
    account: u32,
    session: Imap,
    task: Task,
}

enum Task {
    /// Has the INBOX open.
    Selected,
    /// In IDLE on the witness mailbox, which had this many messages.
    Idles(u32),
}

impl Witness {
    /// Opens the two witness sessions of one node. The session in IDLE has an account to itself.
    pub(super) fn of_node(world: &World, node: u16, rng: &mut StdRng) -> Result<[Self; 2], Violation> {
        let visit = NodeSession::at(world, node);
        let open = |account: u32, idles: bool| {
            retry_temporary_failures(visit, &format!("opening a session of {}", user(account)), || {
                let mut session = visit.imap(world, account)?;
                let task = if idles {
                    let exists = session.select(QUIET)?.exists;
                    session.idle()?;
                    Task::Idles(exists)
                } else {
                    session.select(Folder::Inbox.name())?;
                    Task::Selected
                };
                Ok(Self {
                    visit,
                    account,
                    session,
                    task,
                })
            })
        };
        Ok([open(World::any_account(rng), false)?, open(u32::from(node), true)?])
    }

    pub(super) fn node(&self) -> u16 {
        self.visit.node
    }

    /// Uses the session after a fault. Returns how long that took.
    pub(super) fn probe(&mut self, world: &World, rng: &mut StdRng) -> Result<Duration, Violation> {
        let started = Instant::now();
        let outcome = match self.task {
            Task::Selected => self.read(world).map_err(Fault::from),
            Task::Idles(exists) => self.expect_notification(world, exists, rng),
        };
        match outcome {
            Ok(()) => Ok(started.elapsed()),
            Err(Fault::Violation(violation)) => Err(violation),
            Err(Fault::Client(trouble)) => Err(Violation(format!(
                "the session of {} at n{}, which had no fault injected: {trouble}",
                user(self.account),
                self.visit.node
            ))),
        }
    }

    fn read(&mut self, world: &World) -> Result<(), Violation> {
        let (session, account) = (&mut self.session, self.account);
        retry_temporary_failures(
            self.visit,
            &format!("resuming a session of {}", user(account)),
            || {
                session.noop()?;
                verify::open(world, session, account, Folder::Inbox, message::SECTION, 0)?;
                Ok(())
            },
        )
    }

    /// Appends a message at any node and checks that this node notifies the session in IDLE.
    fn expect_notification(&mut self, world: &World, exists: u32, rng: &mut StdRng) -> Result<(), Fault> {
        let elsewhere = world.choose(None, rng).unwrap_or(self.visit);
        retry_temporary_failures(elsewhere, "appending the message that a witness waits for", || {
            let mut session = elsewhere.imap(world, self.account)?;
            session.append(QUIET, "", b"Subject: news\r\n\r\n", true)?;
            Ok(session.log_out()?)
        })?;
        self.session.wait_for_exists(exists + 1)?;
        self.session.done()?;
        retry_temporary_failures(self.visit, "idling again", || Ok(self.session.idle()?))?;
        self.task = Task::Idles(exists + 1);
        Ok(())
    }
}
