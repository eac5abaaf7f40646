//! Clients that deliver and append messages.
//!
//! Invariants
//! - Over SMTP and LMTP, a message without a reply is resent with the same envelope until it is accepted. Over LMTP it is resent
//!   only to the recipients that have not accepted it.
//! - An APPEND without a reply is never retried.

use std::thread::{self, Scope, ScopedJoinHandle};

use rand::RngExt;
use rand::rngs::StdRng;

use super::Violation;
use super::ledger::{Arrival, Folder, is_answered};
use super::limits::{ACCOUNTS, MESSAGES_PER_SESSION, RECIPIENTS_MAX, SENDERS};
use super::message;
use super::world::{Client, NodeSession, SessionError, World, user};
use crate::process::client::{ClientError, SmtpProtocol};
use crate::process::limits::POLL_INTERVAL;

/// The reply to a duplicate message (docs/developer/delivery.md).
const DUPLICATE_REPLY: &str = "delivered before as";
/// The reply to a message that is queued for some recipients because their groups are unreachable.
const QUEUED_REPLY: &str = "queued as";
const SMTP_NODE: u16 = 1;
const LMTP_NODE: u16 = 2;
const APPEND_NODE: u16 = 3;

/// Starts all of these clients.
pub(super) fn start<'scope>(
    scope: &'scope Scope<'scope, '_>,
    world: &'scope World,
) -> Vec<ScopedJoinHandle<'scope, ()>> {
    let client = |number: u64| Client::new(world.seed ^ (number << 32));
    let spawn_senders = |number: u64| {
        let number = number * 3;
        let (mut smtp_client, mut lmtp_client, mut append_client) =
            (client(number), client(number + 1), client(number + 2));
        [
            scope.spawn(move || deliver(world, SmtpProtocol::Smtp, SMTP_NODE, &mut smtp_client)),
            scope.spawn(move || deliver(world, SmtpProtocol::Lmtp, LMTP_NODE, &mut lmtp_client)),
            scope.spawn(move || append(world, &mut append_client)),
        ]
    };
    (1..=SENDERS).flat_map(spawn_senders).collect()
}

/// A message in flight.
struct Outgoing {
    number: u32,
    /// The recipients that have not accepted it yet.
    accounts: Vec<u32>,
}

impl Outgoing {
    fn new(world: &World, rng: &mut StdRng) -> Self {
        let number = world.next_number();
        let count = rng.random_range(1..=RECIPIENTS_MAX);
        let chosen = rand::seq::index::sample(rng, ACCOUNTS as usize, count);
        let accounts: Vec<u32> = (1..=ACCOUNTS)
            .filter(|account| chosen.iter().any(|at| at + 1 == *account as usize))
            .collect();
        for account in &accounts {
            world.ledger.record_send(*account, number, Arrival::Delivered);
        }
        Self { number, accounts }
    }
}

/// The main loop of a delivering client.
fn deliver(world: &World, protocol: SmtpProtocol, preferred_node: u16, client: &mut Client) {
    let mut outgoing = None;
    while world.has_time() && (world.is_running() || outgoing.is_some()) {
        let Some(node_session) = world.choose_session(Some(preferred_node), &mut client.rng) else {
            client.reset_wait();
            thread::sleep(POLL_INTERVAL);
            continue;
        };
        match run_delivery_session(world, node_session, protocol, &mut outgoing, client) {
            Ok(()) => {}
            Err(error) => {
                if let Err(violation) = world.tolerate_failure(client, node_session, &format!("{protocol:?}"), &error) {
                    return world.record_violation(violation);
                }
                thread::sleep(POLL_INTERVAL);
            }
        }
    }
    if let Some(Outgoing { number, accounts }) = outgoing {
        let text = format!("message {number} was never accepted for accounts {accounts:?}");
        world.record_violation(Violation(text));
    }
}

/// Delivers messages in one session at one node.
fn run_delivery_session(
    world: &World,
    node_session: NodeSession,
    protocol: SmtpProtocol,
    outgoing: &mut Option<Outgoing>,
    client: &mut Client,
) -> Result<(), ClientError> {
    let mut session = node_session.smtp(world, protocol)?;
    for _ in 0..MESSAGES_PER_SESSION {
        if outgoing.is_none() && !world.is_running() {
            break;
        }
        let Outgoing { number, accounts } = outgoing.take().unwrap_or_else(|| Outgoing::new(world, &mut client.rng));
        let recipients: Vec<String> = accounts.iter().map(|account| user(*account)).collect();
        let bytes = message::generate(world.seed, number);
        let outcomes = session.deliver("sender@campaign.example", &recipients, &bytes);
        let (mut pending_accounts, mut first_error) = (Vec::new(), None);
        for (account, outcome) in accounts.into_iter().zip(outcomes) {
            match outcome {
                Ok(reply_text) => {
                    client.reset_wait();
                    record_accepted(world, protocol, account, number, &reply_text);
                }
                Err(error) => {
                    pending_accounts.push(account);
                    first_error.get_or_insert(error);
                }
            }
        }
        if let Some(first_error) = first_error {
            *outgoing = Some(Outgoing {
                number,
                accounts: pending_accounts,
            });
            return Err(first_error);
        }
        world.pace(&mut client.rng);
    }
    session.quit()
}

fn record_accepted(world: &World, protocol: SmtpProtocol, account: u32, number: u32, reply_text: &str) {
    if reply_text.contains(QUEUED_REPLY) {
        world.ledger.record_queued(account, number)
    } else {
        world.ledger.record_acknowledged(account, number)
    }
    world.count(|counts| {
        match protocol {
            SmtpProtocol::Smtp => counts.smtp += 1,
            SmtpProtocol::Lmtp => counts.lmtp += 1,
        }
        counts.suppressed += u32::from(reply_text.contains(DUPLICATE_REPLY));
    });
}

/// The main loop of an appending client.
fn append(world: &World, client: &mut Client) {
    while world.is_running() {
        let Some(node_session) = world.choose_session(Some(APPEND_NODE), &mut client.rng) else {
            client.reset_wait();
            thread::sleep(POLL_INTERVAL);
            continue;
        };
        let outcome = match run_append_session(world, node_session, client) {
            Ok(()) => Ok(()),
            Err(SessionError::Violation(violation)) => Err(violation),
            Err(SessionError::Client(error)) => world.tolerate_failure(client, node_session, "APPEND", &error),
        };
        if let Err(violation) = outcome {
            return world.record_violation(violation);
        }
    }
}

/// Appends messages to one account in one session at one node.
fn run_append_session(world: &World, node_session: NodeSession, client: &mut Client) -> Result<(), SessionError> {
    let account = World::random_account(&mut client.rng);
    let mut session = node_session.imap(world, account)?;
    for _ in 0..MESSAGES_PER_SESSION {
        if !world.is_running() {
            break;
        }
        let number = world.next_number();
        let flags = if is_answered(number) { "\\Answered" } else { "" };
        world.ledger.record_send(account, number, Arrival::Appended);
        let bytes = message::generate(world.seed, number);
        let appended = session.append(Folder::Inbox.name(), flags, &bytes, client.rng.random())?;
        world
            .ledger
            .record_seen(account, Folder::Inbox, appended.uid_validity, appended.uid, number)?;
        client.reset_wait();
        world.count(|counts| counts.appended += 1);
        world.pace(&mut client.rng);
    }
    Ok(session.log_out()?)
}
