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
use super::limits::{ACCOUNTS, MESSAGES_OF_A_VISIT, RECIPIENTS_MAX, SENDERS};
use super::message;
use super::world::{Client, Fault, NodeSession, World, user};
use crate::process::client::{ClientError, SmtpProtocol};
use crate::process::limits::LOOK_EVERY;

/// The reply to a duplicate message (docs/developer/delivery.md).
const SUPPRESSED: &str = "delivered before as";
/// The reply to a message that is queued for some recipients because their groups are unreachable.
const QUEUED: &str = "queued as";
const SMTP_NODE: u16 = 1;
const LMTP_NODE: u16 = 2;
const APPEND_NODE: u16 = 3;

/// Starts all of these clients.
pub(super) fn start<'scope>(
    scope: &'scope Scope<'scope, '_>,
    world: &'scope World,
) -> Vec<ScopedJoinHandle<'scope, ()>> {
    let client = |number: u64| Client::new(world.seed ^ (number << 32));
    let of_one = |number: u64| {
        let number = number * 3;
        let (mut one, mut two, mut three) = (client(number), client(number + 1), client(number + 2));
        [
            scope.spawn(move || deliver(world, SmtpProtocol::Smtp, SMTP_NODE, &mut one)),
            scope.spawn(move || deliver(world, SmtpProtocol::Lmtp, LMTP_NODE, &mut two)),
            scope.spawn(move || append(world, &mut three)),
        ]
    };
    (1..=SENDERS).flat_map(of_one).collect()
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
fn deliver(world: &World, dialect: SmtpProtocol, preferred: u16, client: &mut Client) {
    let mut outgoing = None;
    while world.has_time() && (world.is_running() || outgoing.is_some()) {
        let Some(visit) = world.choose(Some(preferred), &mut client.rng) else {
            client.reset_wait();
            thread::sleep(LOOK_EVERY);
            continue;
        };
        match deliver_some(world, visit, dialect, &mut outgoing, client) {
            Ok(()) => {}
            Err(trouble) => {
                if let Err(violation) = world.tolerate_failure(client, visit, &format!("{dialect:?}"), &trouble) {
                    return world.record_violation(violation);
                }
                thread::sleep(LOOK_EVERY);
            }
        }
    }
    if let Some(Outgoing { number, accounts }) = outgoing {
        let text = format!("message {number} was never accepted for accounts {accounts:?}");
        world.record_violation(Violation(text));
    }
}

/// Delivers messages in one session at one node.
fn deliver_some(
    world: &World,
    visit: NodeSession,
    dialect: SmtpProtocol,
    outgoing: &mut Option<Outgoing>,
    client: &mut Client,
) -> Result<(), ClientError> {
    let mut session = visit.smtp(world, dialect)?;
    for _ in 0..MESSAGES_OF_A_VISIT {
        if outgoing.is_none() && !world.is_running() {
            break;
        }
        let Outgoing { number, accounts } = outgoing.take().unwrap_or_else(|| Outgoing::new(world, &mut client.rng));
        let recipients: Vec<String> = accounts.iter().map(|account| user(*account)).collect();
        let bytes = message::bytes(world.seed, number);
        let outcomes = session.deliver("sender@campaign.example", &recipients, &bytes);
        let (mut left, mut trouble) = (Vec::new(), None);
        for (account, outcome) in accounts.into_iter().zip(outcomes) {
            match outcome {
                Ok(words) => {
                    client.reset_wait();
                    record_accepted(world, dialect, account, number, &words);
                }
                Err(why) => {
                    left.push(account);
                    trouble.get_or_insert(why);
                }
            }
        }
        if let Some(trouble) = trouble {
            *outgoing = Some(Outgoing { number, accounts: left });
            return Err(trouble);
        }
        world.pace(&mut client.rng);
    }
    session.quit()
}

fn record_accepted(world: &World, dialect: SmtpProtocol, account: u32, number: u32, reply_text: &str) {
    match reply_text.contains(QUEUED) {
        true => world.ledger.record_queued(account, number),
        false => world.ledger.record_acknowledged(account, number),
    }
    world.count(|counts| {
        match dialect {
            SmtpProtocol::Smtp => counts.smtp += 1,
            SmtpProtocol::Lmtp => counts.lmtp += 1,
        }
        counts.suppressed += u32::from(reply_text.contains(SUPPRESSED));
    });
}

/// The main loop of an appending client.
fn append(world: &World, client: &mut Client) {
    while world.is_running() {
        let Some(visit) = world.choose(Some(APPEND_NODE), &mut client.rng) else {
            client.reset_wait();
            thread::sleep(LOOK_EVERY);
            continue;
        };
        let outcome = match append_some(world, visit, client) {
            Ok(()) => Ok(()),
            Err(Fault::Violation(violation)) => Err(violation),
            Err(Fault::Client(trouble)) => world.tolerate_failure(client, visit, "APPEND", &trouble),
        };
        if let Err(violation) = outcome {
            return world.record_violation(violation);
        }
    }
}

/// Appends messages to one account in one session at one node.
fn append_some(world: &World, visit: NodeSession, client: &mut Client) -> Result<(), Fault> {
    let account = World::any_account(&mut client.rng);
    let mut session = visit.imap(world, account)?;
    for _ in 0..MESSAGES_OF_A_VISIT {
        if !world.is_running() {
            break;
        }
        let number = world.next_number();
        let flags = if is_answered(number) { "\\Answered" } else { "" };
        world.ledger.record_send(account, number, Arrival::Appended);
        let bytes = message::bytes(world.seed, number);
        let put = session.append(Folder::Inbox.name(), flags, &bytes, client.rng.random())?;
        world
            .ledger
            .record_seen(account, Folder::Inbox, put.uid_validity, put.uid, number)?;
        client.reset_wait();
        world.count(|counts| counts.appended += 1);
        world.pace(&mut client.rng);
    }
    Ok(session.log_out()?)
}
