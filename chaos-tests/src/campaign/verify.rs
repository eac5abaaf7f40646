//! Checks of an account: spot checks during the run, and a full scan at the end.

use std::collections::BTreeMap;

use super::Violation;
use super::ledger::{Arrival, Folder, SeenMessage, View};
use super::message;
use super::world::{Fault, NodeSession, World, user};
use crate::process::client::{self, Fetched, Imap};

/// Checks, while clients work on an account, that it has every message that was certain beforehand.
pub(super) fn spot_check(world: &World, visit: NodeSession, account: u32) -> Result<(), Violation> {
    retry_temporary_failures(visit, &format!("spot-checking {}", user(account)), || {
        let before = world.ledger.known_locations(account);
        let mut session = visit.imap(world, account)?;
        let view = view(world, &mut session, account, message::SECTION, |_, _| Ok(()))?;
        world.ledger.compare(account, &before, &view)?;
        Ok(session.log_out()?)
    })
    .map_err(|violation| at_node(visit, &violation))
}

/// Checks every byte of an account after all clients have stopped.
pub(super) fn scan(world: &World, visit: NodeSession, account: u32) -> Result<(), Violation> {
    retry_temporary_failures(visit, &format!("reading all of {}", user(account)), || {
        let mut session = visit.imap(world, account)?;
        let view = view(world, &mut session, account, "BODY.PEEK[]", |number, stored| {
            check_intact(world, account, number, stored)
        })?;
        session.log_out()?;
        let unique_ids = unique_ids(world, visit, account)?;
        let inbox = view.get(&Folder::Inbox).map_or(0, Vec::len);
        if unique_ids != inbox {
            let user = user(account);
            return Err(Violation(format!("{user}: POP3 has {unique_ids} messages, IMAP {inbox}")).into());
        }
        Ok(world.ledger.check_final_view(account, view)?)
    })
    .map_err(|violation| at_node(visit, &violation))
}

fn at_node(visit: NodeSession, violation: &Violation) -> Violation {
    Violation(format!("at n{}: {violation}", visit.node))
}

/// Retries while the server answers with temporary failures. No fault is injected into the node meanwhile.
pub(super) fn retry_temporary_failures<T>(
    visit: NodeSession,
    what: &str,
    attempt: impl FnMut() -> Result<T, Fault>,
) -> Result<T, Violation> {
    let is_for_now = |fault: &Fault| matches!(fault, Fault::Client(trouble) if trouble.is_temporary());
    client::retry_while_temporary(is_for_now, attempt).map_err(|fault| match fault {
        Fault::Violation(violation) => violation,
        Fault::Client(trouble) => Violation(format!("{what} at n{}, which is up: {trouble}", visit.node)),
    })
}

/// Everything that a session shows of an account; `inspect` gets each message's number and section.
fn view(
    world: &World,
    session: &mut Imap,
    account: u32,
    section: &str,
    inspect: impl Fn(u32, &[u8]) -> Result<(), Violation>,
) -> Result<View, Fault> {
    let mut view = BTreeMap::new();
    for place in Folder::ALL {
        let rows = open(world, session, account, place, section, 1)?;
        for (seen, row) in &rows {
            inspect(seen.number, &row.octets)?;
        }
        view.insert(place, rows.into_iter().map(|(seen, _)| seen).collect());
    }
    Ok(view)
}

/// Selects a mailbox, fetches a section of its messages from UID `first_uid` on, and checks the results against the ledger. A
/// `first_uid` of 0 means the newest few messages.
pub(super) fn open(
    world: &World,
    session: &mut Imap,
    account: u32,
    place: Folder,
    section: &str,
    first: u32,
) -> Result<Vec<(SeenMessage, Fetched)>, Fault> {
    let floor = world.ledger.uid_next_floor(account, place);
    let selected = session.select(place.name())?;
    world.ledger.record_select(account, place, floor, selected)?;
    let first = match first {
        0 => selected.uid_next.saturating_sub(super::limits::NEWEST).max(1),
        first => first,
    };
    let rows = session.fetch(&format!("{first}:*"), section)?;
    let wrong = |what: String| Violation(format!("{} {}: {what}", user(account), place.name()));
    if let Some(pair) = rows.windows(2).find(|pair| pair[0].uid >= pair[1].uid) {
        let (uid, next) = (pair[0].uid, pair[1].uid);
        return Err(wrong(format!("UID {next} comes after UID {uid}")).into());
    }
    let mut seen = Vec::new();
    for mut row in rows {
        let uid = row.uid;
        let Some(number) = message::number(&row.octets) else {
            return Err(wrong(format!("UID {uid} has no number")).into());
        };
        world
            .ledger
            .record_seen(account, place, selected.uid_validity, uid, number)?;
        row.flags.retain(|flag| flag != "\\Recent");
        let flags = row.flags.clone();
        seen.push((SeenMessage { uid, number, flags }, row));
    }
    Ok(seen)
}

/// Fails unless a message is stored as it was sent.
fn check_intact(world: &World, account: u32, number: u32, stored: &[u8]) -> Result<(), Violation> {
    let sent = message::bytes(world.seed, number);
    let user = user(account);
    let delivered_to = match world.ledger.form(account, number) {
        Some(Arrival::Delivered) => Some(user.as_str()),
        _ => None,
    };
    match message::fault(stored, &sent, delivered_to) {
        None => Ok(()),
        Some(fault) => Err(Violation(format!("{user}: message {number}: {fault}"))),
    }
}

/// Returns the number of messages that POP3 lists, and checks that their ids are unique.
fn unique_ids(world: &World, visit: NodeSession, account: u32) -> Result<usize, Fault> {
    let mut session = visit.pop3(world, account)?;
    let rows = session.uidl()?;
    session.quit()?;
    let mut ids: Vec<&String> = rows.iter().map(|(_, id)| id).collect();
    ids.sort();
    ids.dedup();
    if ids.len() != rows.len() {
        let user = user(account);
        return Err(Violation(format!("{user}: two messages have one UIDL: {rows:?}")).into());
    }
    Ok(ids.len())
}
