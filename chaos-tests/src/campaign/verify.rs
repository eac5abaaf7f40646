//! Checks of an account: spot checks during the run, and a full scan at the end.

use std::collections::BTreeMap;

use super::Violation;
use super::ledger::{Arrival, Folder, SeenMessage, View};
use super::message;
use super::world::{NodeSession, SessionError, World, user};
use crate::process::client::{self, Fetched, Imap};

/// Checks, while clients work on an account, that it has every message that was certain beforehand.
pub(super) fn spot_check(world: &World, node_session: NodeSession, account: u32) -> Result<(), Violation> {
    retry_temporary_failures(node_session, &format!("spot-checking {}", user(account)), || {
        let before = world.ledger.known_locations(account);
        let mut session = node_session.imap(world, account)?;
        let view = read_view(world, &mut session, account, message::MESSAGE_ID_SECTION, |_, _| Ok(()))?;
        world.ledger.compare(account, &before, &view)?;
        Ok(session.log_out()?)
    })
    .map_err(|violation| at_node(node_session, &violation))
}

/// Checks every byte of an account after all clients have stopped.
pub(super) fn scan(world: &World, node_session: NodeSession, account: u32) -> Result<(), Violation> {
    retry_temporary_failures(node_session, &format!("reading all of {}", user(account)), || {
        let mut session = node_session.imap(world, account)?;
        let view = read_view(world, &mut session, account, "BODY.PEEK[]", |number, stored| {
            check_intact(world, account, number, stored)
        })?;
        session.log_out()?;
        let unique_ids = count_unique_ids(world, node_session, account)?;
        let inbox_count = view.get(&Folder::Inbox).map_or(0, Vec::len);
        if unique_ids != inbox_count {
            let user = user(account);
            return Err(Violation(format!("{user}: POP3 has {unique_ids} messages, IMAP {inbox_count}")).into());
        }
        Ok(world.ledger.check_final_view(account, view)?)
    })
    .map_err(|violation| at_node(node_session, &violation))
}

fn at_node(node_session: NodeSession, violation: &Violation) -> Violation {
    Violation(format!("at n{}: {violation}", node_session.node))
}

/// Retries while the server answers with temporary failures. No fault is injected into the node meanwhile.
pub(super) fn retry_temporary_failures<T>(
    node_session: NodeSession,
    operation: &str,
    attempt: impl FnMut() -> Result<T, SessionError>,
) -> Result<T, Violation> {
    let is_temporary = |fault: &SessionError| matches!(fault, SessionError::Client(error) if error.is_temporary());
    client::retry_while_temporary(is_temporary, attempt).map_err(|fault| match fault {
        SessionError::Violation(violation) => violation,
        SessionError::Client(error) => {
            Violation(format!("{operation} at n{}, which is up: {error}", node_session.node))
        }
    })
}

/// Everything that a session shows of an account; `inspect` gets each message's number and section.
fn read_view(
    world: &World,
    session: &mut Imap,
    account: u32,
    section: &str,
    inspect: impl Fn(u32, &[u8]) -> Result<(), Violation>,
) -> Result<View, SessionError> {
    let mut view = BTreeMap::new();
    for folder in Folder::ALL {
        let rows = select_and_fetch(world, session, account, folder, section, 1)?;
        for (seen, row) in &rows {
            inspect(seen.number, &row.octets)?;
        }
        view.insert(folder, rows.into_iter().map(|(seen, _)| seen).collect());
    }
    Ok(view)
}

/// Selects a mailbox, fetches a section of its messages from UID `first_uid` on, and checks the results against the ledger. A
/// `first_uid` of 0 means the newest few messages.
pub(super) fn select_and_fetch(
    world: &World,
    session: &mut Imap,
    account: u32,
    folder: Folder,
    section: &str,
    first_uid: u32,
) -> Result<Vec<(SeenMessage, Fetched)>, SessionError> {
    let floor = world.ledger.uid_next_floor(account, folder);
    let selected = session.select(folder.name())?;
    world.ledger.record_select(account, folder, floor, selected)?;
    let first_uid = match first_uid {
        0 => selected
            .uid_next
            .saturating_sub(super::limits::NEWEST_MESSAGES_WINDOW)
            .max(1),
        first_uid => first_uid,
    };
    let rows = session.fetch(&format!("{first_uid}:*"), section)?;
    let violation = |description: String| Violation(format!("{} {}: {description}", user(account), folder.name()));
    if let Some(pair) = rows.windows(2).find(|pair| pair[0].uid >= pair[1].uid) {
        let (uid, next) = (pair[0].uid, pair[1].uid);
        return Err(violation(format!("UID {next} comes after UID {uid}")).into());
    }
    let mut seen = Vec::new();
    for mut row in rows {
        let uid = row.uid;
        let Some(number) = message::parse_number(&row.octets) else {
            return Err(violation(format!("UID {uid} has no number")).into());
        };
        world
            .ledger
            .record_seen(account, folder, selected.uid_validity, uid, number)?;
        row.flags.retain(|flag| flag != "\\Recent");
        let flags = row.flags.clone();
        seen.push((SeenMessage { uid, number, flags }, row));
    }
    Ok(seen)
}

/// Fails unless a message is stored as it was sent.
fn check_intact(world: &World, account: u32, number: u32, stored: &[u8]) -> Result<(), Violation> {
    let sent = message::generate(world.seed, number);
    let user = user(account);
    let delivered_to = match world.ledger.arrival(account, number) {
        Some(Arrival::Delivered) => Some(user.as_str()),
        _ => None,
    };
    match message::describe_mismatch(stored, &sent, delivered_to) {
        None => Ok(()),
        Some(fault) => Err(Violation(format!("{user}: message {number}: {fault}"))),
    }
}

/// Returns the number of messages that POP3 lists, and checks that their ids are unique.
fn count_unique_ids(world: &World, node_session: NodeSession, account: u32) -> Result<usize, SessionError> {
    let mut session = node_session.pop3(world, account)?;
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
