//! Clients that flag, move and remove messages that they find, over IMAP and over POP3.

use std::thread::{self, Scope, ScopedJoinHandle};

use rand::RngExt;
use rand::seq::IndexedRandom;

use super::ledger::{Folder, Operation};
use super::limits::{ACTS_OF_A_VISIT, CURATORS, DELETIONS_MAX, NEWEST};
use super::message;
use super::verify;
use super::world::{Client, Fault, NodeSession, World};
use crate::process::client::Imap;
use crate::process::limits::LOOK_EVERY;

/// Starts all of these clients.
pub(super) fn start<'scope>(
    scope: &'scope Scope<'scope, '_>,
    world: &'scope World,
) -> Vec<ScopedJoinHandle<'scope, ()>> {
    let client = |number: u64| Client::new(world.seed ^ (number << 48));
    let mut popper = client(CURATORS + 1);
    let start = |mut client| scope.spawn(move || run_client_loop(world, "IMAP", &mut client, mutate_messages));
    let mut all: Vec<_> = (1..=CURATORS).map(client).map(start).collect();
    all.push(scope.spawn(move || run_client_loop(world, "POP3", &mut popper, delete)));
    all
}

/// The work of one session at one node, on one account.
type Work = fn(&World, NodeSession, u32, &mut Client) -> Result<(), Fault>;

fn run_client_loop(world: &World, what: &str, client: &mut Client, work: Work) {
    while world.is_running() {
        thread::sleep(LOOK_EVERY);
        let account = World::any_account(&mut client.rng);
        let Some(visit) = world.choose(None, &mut client.rng) else {
            client.reset_wait();
            continue;
        };
        let Some(_desk) = world.ledger.try_lock_account(account) else {
            continue;
        };
        let outcome = match work(world, visit, account, client) {
            Ok(()) => {
                client.reset_wait();
                Ok(())
            }
            Err(Fault::Violation(violation)) => Err(violation),
            Err(Fault::Client(trouble)) => world.tolerate_failure(client, visit, what, &trouble),
        };
        if let Err(violation) = outcome {
            return world.record_violation(violation);
        }
    }
}

/// Changes some of the newest messages of an account.
fn mutate_messages(world: &World, visit: NodeSession, account: u32, client: &mut Client) -> Result<(), Fault> {
    let mut session = visit.imap(world, account)?;
    let found = verify::open(world, &mut session, account, Folder::Inbox, message::SECTION, 0)?;
    for _ in 0..ACTS_OF_A_VISIT {
        let Some((seen, _)) = found.choose(&mut client.rng) else {
            break;
        };
        let (uid, number) = (seen.uid, seen.number);
        match client.rng.random_range(0..5) {
            0 => archive(world, &mut session, account, uid, number)?,
            1 => expunge(world, &mut session, account, uid, number)?,
            _ => flag(world, &mut session, account, uid, number)?,
        }
        client.reset_wait();
        thread::sleep(LOOK_EVERY);
    }
    Ok(session.log_out()?)
}

fn flag(world: &World, session: &mut Imap, account: u32, uid: u32, number: u32) -> Result<(), Fault> {
    if let Some(is_set) = world.ledger.begin_flag_change(account, number) {
        let sign = if is_set { '+' } else { '-' };
        session.store(uid, &format!("{sign}FLAGS (\\Flagged)"))?;
        world.ledger.record_flag(account, number, is_set);
        world.count(|counts| counts.flagged += 1);
    }
    Ok(())
}

fn archive(world: &World, session: &mut Imap, account: u32, uid: u32, number: u32) -> Result<(), Fault> {
    if world.ledger.claim(account, number, Operation::Move) {
        let put = session.move_to(uid, Folder::Archive.name())?;
        world
            .ledger
            .record_seen(account, Folder::Archive, put.uid_validity, put.uid, number)?;
        world.ledger.record_done(account, number);
        world.count(|counts| counts.moved += 1);
    }
    Ok(())
}

fn expunge(world: &World, session: &mut Imap, account: u32, uid: u32, number: u32) -> Result<(), Fault> {
    if world.ledger.claim(account, number, Operation::Remove) {
        session.expunge(uid)?;
        world.ledger.record_done(account, number);
        world.count(|counts| counts.expunged += 1);
    }
    Ok(())
}

/// Deletes some of the newest messages of an account.
fn delete(world: &World, visit: NodeSession, account: u32, client: &mut Client) -> Result<(), Fault> {
    let mut session = visit.pop3(world, account)?;
    let rows = session.uidl()?;
    let newest = &rows[rows.len().saturating_sub(NEWEST as usize)..];
    let mut deleted = Vec::new();
    for (row, _) in newest.sample(&mut client.rng, DELETIONS_MAX) {
        let number = message::number(&session.header(*row)?);
        let Some(number) = number.filter(|number| world.ledger.claim(account, *number, Operation::Remove)) else {
            continue;
        };
        session.delete(*row)?;
        deleted.push(number);
    }
    session.quit()?;
    for number in deleted {
        world.ledger.record_done(account, number);
        world.count(|counts| counts.deleted += 1);
    }
    Ok(())
}
