//! The oracle of a run: records what was sent to each account, what clients did to it, and what they saw.
//!
//! Checked properties
//! - A message that was acknowledged or seen once exists exactly once, at every node, byte for byte. A queued message may arrive
//!   later, and must exist once the queues are empty.
//! - Any other message exists at most once.
//! - After an acknowledged move or removal, the message is at its destination or gone. Without a reply, the operation took effect
//!   completely or not at all.
//! - A UID always refers to the same message, and a message has one UID in a mailbox. UIDVALIDITY does not change. UIDNEXT never
//!   decreases and is above every UID.
//! - A flag has the value of the last acknowledged STORE.
//!
//! Invariants: an operation is recorded before it is sent, and the server's reply after it arrives. A client that changes
//! existing messages holds the account's lock, so that no two clients work on one message. After an operation without a reply,
//! the message is left alone, since the operation may take effect late.

use std::collections::BTreeMap;

use parking_lot::{Mutex, MutexGuard};

use super::Violation;
use super::world::user;
use crate::process::client::Selected;

/// A mailbox of an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Folder {
    Inbox,
    Archive,
}

impl Folder {
    pub(super) const ALL: [Self; 2] = [Self::Inbox, Self::Archive];

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Inbox => "INBOX",
            Self::Archive => "Archive",
        }
    }
}

/// How a message came in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrival {
    /// With trace headers prepended.
    Delivered,
    /// Unchanged, with its own flags.
    Appended,
}

/// An operation that is applied to a message at most once. Only `RemoveArchived` can follow another one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    /// To the archive.
    Move,
    Remove,
    /// After an acknowledged move.
    RemoveArchived,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    Untouched,
    /// Requested. It may have taken effect, or may still do so.
    Begun(Operation),
    Done(Operation),
}

/// Whether a message has `\Flagged`; `None` if that is unknown.
type Flagged = Option<bool>;

#[derive(Clone, Copy, Debug)]
struct MessageState {
    arrival: Arrival,
    /// The server has acknowledged the message, or has shown it to a client.
    is_certain: bool,
    /// The server has acknowledged the message as queued for delivery.
    is_queued: bool,
    progress: Progress,
    flagged: Flagged,
}

/// What is known of a mailbox.
#[derive(Debug, Default)]
struct MailboxUids {
    uid_validity: Option<u32>,
    /// Lowest UIDNEXT that may still be shown.
    uid_next_floor: u32,
    number_by_uid: BTreeMap<u32, u32>,
    uid_by_number: BTreeMap<u32, u32>,
}

#[derive(Debug, Default)]
struct AccountLedger {
    messages: BTreeMap<u32, MessageState>,
    mailboxes: BTreeMap<Folder, MailboxUids>,
    /// The final view of the first node that was checked. The other nodes must show the same.
    final_view: Option<View>,
}

/// A message as a node shows it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SeenMessage {
    pub uid: u32,
    pub number: u32,
    /// Sorted, without `\Recent`.
    pub flags: Vec<String>,
}

/// What a node shows of an account, ascending by UID.
pub type View = BTreeMap<Folder, Vec<SeenMessage>>;

/// A snapshot of the messages whose location is certain. `None` means that the message is certainly gone.
pub struct KnownLocations(BTreeMap<u32, Option<Folder>>);

/// The expected state of all accounts. Accounts are numbered from 1.
pub struct Ledger {
    accounts: Vec<Mutex<AccountLedger>>,
    account_locks: Vec<Mutex<()>>,
}

impl Ledger {
    pub fn new(accounts: u32) -> Self {
        Self {
            accounts: (0..accounts).map(|_| Mutex::default()).collect(),
            account_locks: (0..accounts).map(|_| Mutex::default()).collect(),
        }
    }

    fn account_ledger(&self, account: u32) -> MutexGuard<'_, AccountLedger> {
        self.accounts[account as usize - 1].lock()
    }

    /// Takes the lock for changing an account's messages. Returns `None` if another client holds it.
    pub(super) fn try_lock_account(&self, account: u32) -> Option<MutexGuard<'_, ()>> {
        self.account_locks[account as usize - 1].try_lock()
    }

    /// Records that a message is about to be sent to an account.
    pub fn record_send(&self, account: u32, number: u32, arrival: Arrival) {
        let state = MessageState {
            arrival,
            is_certain: false,
            is_queued: false,
            progress: Progress::Untouched,
            flagged: Some(false),
        };
        self.account_ledger(account).messages.insert(number, state);
    }

    /// Records that the server has acknowledged the message.
    pub fn record_acknowledged(&self, account: u32, number: u32) {
        self.update_message(account, number, |state| state.is_certain = true);
    }

    /// Records that the server has queued the message for delivery.
    pub fn record_queued(&self, account: u32, number: u32) {
        self.update_message(account, number, |state| state.is_queued = true);
    }

    /// Records that all queues are empty.
    pub fn record_all_delivered(&self) {
        for ledger in &self.accounts {
            for state in ledger.lock().messages.values_mut() {
                state.is_certain |= state.is_queued;
            }
        }
    }

    fn update_message<T>(&self, account: u32, number: u32, change: impl FnOnce(&mut MessageState) -> T) -> T {
        let mut ledger = self.account_ledger(account);
        change(
            ledger
                .messages
                .get_mut(&number)
                .expect("the message was recorded as sent"),
        )
    }

    /// Claims a message for an operation, excluding other clients from then on. Returns whether that succeeded. Requires the
    /// account's lock.
    pub fn claim(&self, account: u32, number: u32, operation: Operation) -> bool {
        self.update_message(account, number, |state| {
            let is_free = match operation {
                Operation::Move | Operation::Remove => state.progress == Progress::Untouched,
                Operation::RemoveArchived => state.progress == Progress::Done(Operation::Move),
            };
            if is_free {
                state.progress = Progress::Begun(operation);
            }
            is_free
        })
    }

    /// Records that the server has acknowledged the claimed operation.
    pub fn record_done(&self, account: u32, number: u32) {
        self.update_message(account, number, |state| {
            if let Progress::Begun(operation) = state.progress {
                state.progress = Progress::Done(operation);
            }
        });
    }

    /// Returns the new value for a message's flag, if it may be changed. The flag is unknown until [`Self::record_flag`] is
    /// called. Requires the account's lock.
    pub fn begin_flag_change(&self, account: u32, number: u32) -> Option<bool> {
        self.update_message(account, number, |state| match state.progress {
            Progress::Untouched => state.flagged.take().map(|is_set| !is_set),
            _ => None,
        })
    }

    /// Records that the server has acknowledged the flag change.
    pub fn record_flag(&self, account: u32, number: u32, is_set: bool) {
        self.update_message(account, number, |state| state.flagged = Some(is_set));
    }

    /// Returns the lowest UIDNEXT that a SELECT started after this call may report.
    pub fn uid_next_floor(&self, account: u32, folder: Folder) -> u32 {
        self.account_ledger(account)
            .mailboxes
            .entry(folder)
            .or_default()
            .uid_next_floor
    }

    /// Checks and records a SELECT result. `floor` must have been read before the SELECT.
    pub fn record_select(&self, account: u32, folder: Folder, floor: u32, selected: Selected) -> Result<(), Violation> {
        let mut ledger = self.account_ledger(account);
        let uids = ledger.mailboxes.entry(folder).or_default();
        uids.check_uid_validity(account, folder, selected.uid_validity)?;
        if selected.uid_next < floor {
            let (shown, user) = (selected.uid_next, user(account));
            return Err(Violation(format!(
                "{user} {}: UIDNEXT is {shown} after {floor}",
                folder.name()
            )));
        }
        uids.uid_next_floor = uids.uid_next_floor.max(selected.uid_next);
        Ok(())
    }

    /// Records that a message was seen in a mailbox.
    pub fn record_seen(
        &self,
        account: u32,
        folder: Folder,
        uid_validity: u32,
        uid: u32,
        number: u32,
    ) -> Result<(), Violation> {
        let mut ledger = self.account_ledger(account);
        let violation = |description: String| Violation(format!("{} {}: {description}", user(account), folder.name()));
        let Some(state) = ledger.messages.get_mut(&number) else {
            return Err(violation(format!("nobody sent message {number}")));
        };
        state.is_certain = true;
        let uids = ledger.mailboxes.entry(folder).or_default();
        uids.check_uid_validity(account, folder, uid_validity)?;
        let recorded = *uids.number_by_uid.entry(uid).or_insert(number);
        if recorded != number {
            return Err(violation(format!(
                "UID {uid} was message {recorded} and is message {number}"
            )));
        }
        let recorded = *uids.uid_by_number.entry(number).or_insert(uid);
        if recorded != uid {
            return Err(violation(format!("message {number} has UID {uid} and UID {recorded}")));
        }
        uids.uid_next_floor = uids.uid_next_floor.max(uid + 1);
        Ok(())
    }

    /// Returns the messages whose location is certain.
    pub fn known_locations(&self, account: u32) -> KnownLocations {
        let ledger = self.account_ledger(account);
        let locations = ledger
            .messages
            .iter()
            .filter_map(|(number, state)| Some((*number, state.known_location()?)));
        KnownLocations(locations.collect())
    }

    /// Checks a view against what was certain before it was read, except for messages that have changed since.
    pub fn compare(&self, account: u32, before: &KnownLocations, view: &View) -> Result<(), Violation> {
        let now = self.known_locations(account);
        for (number, location) in &before.0 {
            if now.0.get(number) == Some(location) {
                check_location(account, *number, view, &[*location])?;
            }
        }
        Ok(())
    }

    /// Checks a node's final view, after all changes have stopped, against the whole ledger.
    pub fn check_final_view(&self, account: u32, view: View) -> Result<(), Violation> {
        let mut ledger = self.account_ledger(account);
        for (number, state) in &ledger.messages {
            check_location(account, *number, &view, state.possible_locations())?;
            let seen = view.values().flatten().find(|seen| seen.number == *number);
            if let Some(fault) = seen.and_then(|seen| state.flag_mismatch(*number, &seen.flags)) {
                return Err(Violation(format!("{}: message {number}: {fault}", user(account))));
            }
        }
        match &ledger.final_view {
            Some(last) if *last != view => Err(Violation(format!(
                "{}: two nodes show different things: {last:?}, {view:?}",
                user(account)
            ))),
            _ => {
                ledger.final_view = Some(view);
                Ok(())
            }
        }
    }

    /// Returns how a message arrived.
    pub(super) fn arrival(&self, account: u32, number: u32) -> Option<Arrival> {
        self.account_ledger(account)
            .messages
            .get(&number)
            .map(|state| state.arrival)
    }
}

impl MailboxUids {
    fn check_uid_validity(&mut self, account: u32, folder: Folder, shown: u32) -> Result<(), Violation> {
        let recorded = *self.uid_validity.get_or_insert(shown);
        if recorded == shown {
            return Ok(());
        }
        let (user, folder) = (user(account), folder.name());
        Err(Violation(format!(
            "{user} {folder}: UIDVALIDITY was {recorded} and is {shown}"
        )))
    }
}

impl MessageState {
    /// Where the message may be.
    fn possible_locations(&self) -> &'static [Option<Folder>] {
        const NOWHERE: Option<Folder> = None;
        const INBOX: Option<Folder> = Some(Folder::Inbox);
        const ARCHIVE: Option<Folder> = Some(Folder::Archive);
        match (self.progress, self.is_certain) {
            (Progress::Untouched, true) => &[INBOX],
            (Progress::Untouched, false) | (Progress::Begun(Operation::Remove), _) => &[INBOX, NOWHERE],
            (Progress::Begun(Operation::Move), _) => &[INBOX, ARCHIVE],
            (Progress::Done(Operation::Move), _) => &[ARCHIVE],
            (Progress::Begun(Operation::RemoveArchived), _) => &[ARCHIVE, NOWHERE],
            (Progress::Done(Operation::Remove | Operation::RemoveArchived), _) => &[NOWHERE],
        }
    }

    /// Returns the location, if only one is possible.
    fn known_location(&self) -> Option<Option<Folder>> {
        match self.possible_locations() {
            [place] => Some(*place),
            _ => None,
        }
    }

    fn flag_mismatch(&self, number: u32, flags: &[String]) -> Option<String> {
        let has = |flag: &str| flags.iter().any(|each| each == flag);
        let answered = self.arrival == Arrival::Appended && is_answered(number);
        let may_be_deleted = matches!(
            self.progress,
            Progress::Begun(Operation::Remove | Operation::RemoveArchived)
        );
        let is_wrong = self.flagged.is_some_and(|is_set| is_set != has("\\Flagged"))
            || has("\\Answered") != answered
            || (has("\\Deleted") && !may_be_deleted);
        is_wrong.then(|| {
            format!(
                "flags {flags:?}, \\Flagged should be {:?}, \\Answered {answered}",
                self.flagged
            )
        })
    }
}

/// Whether a message is appended with `\Answered`.
pub(super) fn is_answered(number: u32) -> bool {
    number % 2 == 1
}

/// Fails unless `view` shows the message exactly once, in one of the `allowed` locations.
fn check_location(account: u32, number: u32, view: &View, allowed: &[Option<Folder>]) -> Result<(), Violation> {
    let locations_in = |(folder, seen): (&Folder, &Vec<SeenMessage>)| {
        let count = seen.iter().filter(|seen| seen.number == number).count();
        std::iter::repeat_n(Some(*folder), count).collect::<Vec<_>>()
    };
    let mut found: Vec<Option<Folder>> = view.iter().flat_map(locations_in).collect();
    if found.is_empty() {
        found.push(None);
    }
    if found.len() == 1 && allowed.contains(&found[0]) {
        return Ok(());
    }
    let names = |allowed: &[Option<Folder>]| {
        let name = |folder: &Option<Folder>| folder.map_or("nowhere", Folder::name);
        allowed.iter().map(name).collect::<Vec<_>>()
    };
    Err(Violation(format!(
        "{}: message {number} was found: {}; it should be: {}",
        user(account),
        names(&found).join(" and "),
        names(allowed).join(" or ")
    )))
}
