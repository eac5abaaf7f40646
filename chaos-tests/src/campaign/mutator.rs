//! Clients that flag, move and remove messages that they find, over IMAP and over POP3.

use std::thread::{Scope, ScopedJoinHandle};

use rand::RngExt;
use rand::seq::IndexedRandom;

use super::ledger::{Folder, Operation};
use super::limits::{
    DELETIONS_MAX, IMAP_MUTATORS, NEWEST_MESSAGES_WINDOW, OPERATIONS_PER_SESSION, SOAK_FOLDER_MESSAGES,
};
use super::message;
use super::verify;
use super::world::{Client, NodeSession, SessionError, World};
use crate::process::client::Imap;

/// Starts all of these clients.
pub(super) fn start<'scope>(
    scope: &'scope Scope<'scope, '_>,
    world: &'scope World,
) -> Vec<ScopedJoinHandle<'scope, ()>> {
    let client = |number: u64| Client::new(world.seed ^ (number << 48));
    let mut pop3_client = client(IMAP_MUTATORS + 1);
    let start = |mut client| scope.spawn(move || run_client_loop(world, "IMAP", &mut client, mutate_messages));
    let mut handles: Vec<_> = (1..=IMAP_MUTATORS).map(client).map(start).collect();
    handles.push(scope.spawn(move || run_client_loop(world, "POP3", &mut pop3_client, delete)));
    handles
}

/// Starts a client that expunges the oldest messages, so that the amount of mail stays the same.
pub(super) fn start_trimming<'scope>(scope: &'scope Scope<'scope, '_>, world: &'scope World) {
    let mut client = Client::new(!world.seed);
    scope.spawn(move || run_client_loop(world, "IMAP", &mut client, trim_folders));
}

/// The work of one session at one node, on one account.
type SessionFn = fn(&World, NodeSession, u32, &mut Client) -> Result<(), SessionError>;

fn run_client_loop(world: &World, protocol: &str, client: &mut Client, run_session: SessionFn) {
    while world.is_running() {
        world.pace_changes(&mut client.rng);
        let account = World::random_account(&mut client.rng);
        let Some(node_session) = world.choose_session(None, &mut client.rng) else {
            client.reset_wait();
            continue;
        };
        let Some(_account_lock) = world.ledger.try_lock_account(account) else {
            continue;
        };
        let outcome = match run_session(world, node_session, account, client) {
            Ok(()) => {
                client.reset_wait();
                Ok(())
            }
            Err(SessionError::Violation(violation)) => Err(violation),
            Err(SessionError::Client(error)) => world.tolerate_failure(client, node_session, protocol, &error),
        };
        if let Err(violation) = outcome {
            return world.record_violation(violation);
        }
    }
}

/// Changes some of the newest messages of an account.
fn mutate_messages(
    world: &World,
    node_session: NodeSession,
    account: u32,
    client: &mut Client,
) -> Result<(), SessionError> {
    let mut session = node_session.imap(world, account)?;
    let found = verify::select_and_fetch(
        world,
        &mut session,
        account,
        Folder::Inbox,
        message::MESSAGE_ID_SECTION,
        0,
    )?;
    for _ in 0..OPERATIONS_PER_SESSION {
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
        world.pace_changes(&mut client.rng);
    }
    Ok(session.log_out()?)
}

fn flag(world: &World, session: &mut Imap, account: u32, uid: u32, number: u32) -> Result<(), SessionError> {
    if let Some(is_set) = world.ledger.begin_flag_change(account, number) {
        let sign = if is_set { '+' } else { '-' };
        session.store(uid, &format!("{sign}FLAGS (\\Flagged)"))?;
        world.ledger.record_flag(account, number, is_set);
        world.count(|counts| counts.flagged += 1);
    }
    Ok(())
}

fn archive(world: &World, session: &mut Imap, account: u32, uid: u32, number: u32) -> Result<(), SessionError> {
    if world.ledger.claim(account, number, Operation::Move) {
        let target = session.move_to(uid, Folder::Archive.name())?;
        world
            .ledger
            .record_seen(account, Folder::Archive, target.uid_validity, target.uid, number)?;
        world.ledger.record_done(account, number);
        world.count(|counts| counts.moved += 1);
    }
    Ok(())
}

fn expunge(world: &World, session: &mut Imap, account: u32, uid: u32, number: u32) -> Result<(), SessionError> {
    if world.ledger.claim(account, number, Operation::Remove) {
        session.expunge(uid)?;
        world.ledger.record_done(account, number);
        world.count(|counts| counts.expunged += 1);
    }
    Ok(())
}

/// Expunges all but the newest messages of each folder of an account.
fn trim_folders(
    world: &World,
    node_session: NodeSession,
    account: u32,
    client: &mut Client,
) -> Result<(), SessionError> {
    let mut session = node_session.imap(world, account)?;
    for (folder, operation) in [
        (Folder::Inbox, Operation::Remove),
        (Folder::Archive, Operation::RemoveArchived),
    ] {
        let found = verify::select_and_fetch(world, &mut session, account, folder, message::MESSAGE_ID_SECTION, 1)?;
        let oldest = found.iter().rev().skip(SOAK_FOLDER_MESSAGES).map(|(seen, _)| seen);
        let claimed = Vec::from_iter(oldest.filter(|seen| world.ledger.claim(account, seen.number, operation)));
        if claimed.is_empty() {
            continue;
        }
        // One command for each message would not keep up with the senders.
        let uids = Vec::from_iter(claimed.iter().map(|seen| seen.uid.to_string())).join(",");
        session.untagged(&format!("UID STORE {uids} +FLAGS.SILENT (\\Deleted)"))?;
        session.untagged(&format!("UID EXPUNGE {uids}"))?;
        for seen in claimed {
            world.ledger.record_done(account, seen.number);
            world.count(|counts| counts.expunged += 1);
        }
        client.reset_wait();
    }
    Ok(session.log_out()?)
}

/// Deletes some of the newest messages of an account.
fn delete(world: &World, node_session: NodeSession, account: u32, client: &mut Client) -> Result<(), SessionError> {
    let mut session = node_session.pop3(world, account)?;
    let rows = session.uidl()?;
    let newest = &rows[rows.len().saturating_sub(NEWEST_MESSAGES_WINDOW as usize)..];
    let mut deleted = Vec::new();
    for (row, _) in newest.sample(&mut client.rng, DELETIONS_MAX) {
        let number = message::parse_number(&session.header(*row)?);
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
