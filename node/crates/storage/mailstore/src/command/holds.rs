//! SetHolds, HoldMessage and HoldItem: set the holds of accounts, and add data that is in no mailbox or collection to what a hold
//! keeps (DESIGN D49). From level 29 on.
//!
//! Invariant: an update with a lower version than the account's hold changes nothing, so a slow sender cannot undo a newer hold.

use mail_model::{AccountId, HoldTerms, Level};
use minicbor::{Decode, Encode};

use crate::command::{GroupCommand, PutItem};
use crate::key;
use crate::limits::HOLDS_PER_COMMAND;
use crate::record::{AccountHold, AccountRow, HeldItem, HeldMessage, MoveState};
use crate::rejection::Rejection;
use crate::rows::{Failure, Rows, WriteBuffer};
use crate::state::{AccountTxn, BodySource, Keeper, add_body_reference, adopt_body, check_writable, move_row, release};

/// The hold that one account is to have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode)]
pub struct HoldUpdate {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// See [`AccountHold::version`].
    #[n(1)]
    pub version: u64,
    /// [`HoldTerms::NONE`] releases the account.
    #[n(2)]
    pub terms: HoldTerms,
}

/// Sets the holds of accounts. Replies for each with the hold that it has afterwards, or why it takes no command here.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct SetHolds {
    /// At most [`HOLDS_PER_COMMAND`].
    #[n(0)]
    pub updates: Vec<HoldUpdate>,
}

impl GroupCommand for SetHolds {
    type Reply = Vec<Result<AccountHold, Rejection>>;

    fn level(&self) -> Level {
        Level::HOLDS
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Self::Reply, Failure> {
        if self.updates.len() > HOLDS_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        self.updates.iter().map(|update| update.apply(buffer)).collect()
    }
}

impl HoldUpdate {
    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Result<AccountHold, Rejection>, Failure> {
        match check_writable(buffer, self.account) {
            Ok(()) => Ok(self.store(buffer)?.ok_or(Rejection::NoSuchAccount)),
            Err(Failure::Rejected(rejection)) => {
                // A superseded copy cannot be discarded under a hold, so a release has to reach it.
                let marker = move_row(buffer, self.account)?;
                if marker.is_some_and(|marker| matches!(marker.state, MoveState::Superseded { .. })) {
                    self.store(buffer)?;
                }
                Ok(Err(rejection))
            }
            Err(failure) => Err(failure),
        }
    }

    /// Returns the hold that the account has afterwards, if it has a row.
    fn store(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<Option<AccountHold>, Failure> {
        let row_key = key::account(self.account);
        let Some(mut row) = buffer.row::<AccountRow>("account row", &row_key)? else {
            return Ok(None);
        };
        let old = row.hold.unwrap_or_default();
        if self.version < old.version {
            return Ok(Some(old));
        }
        // Nothing has recorded the arrivals before a hold.
        let last_arrival_ms = if old.terms.is_active() {
            old.last_arrival_ms
        } else {
            buffer.now_ms()
        };
        row.hold = Some(AccountHold {
            terms: self.terms,
            version: self.version,
            last_arrival_ms,
        });
        buffer.put(row_key, &row);
        Keeper::new(self.account, &row).reschedule(buffer)?;
        Ok(row.hold)
    }
}

/// Holds a sent message, or one from a backup. Ignores the quota. Replies whether the account's hold covers the message; if not,
/// nothing is stored.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct HoldMessage {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The body.
    #[n(1)]
    pub source: BodySource,
    /// The rest of the message.
    #[n(2)]
    pub message: Box<HeldMessage>,
    /// Whether the message keeps its two times. Otherwise it gets the log time for both.
    #[n(3)]
    pub is_restored: bool,
}

impl GroupCommand for HoldMessage {
    type Reply = bool;

    fn level(&self) -> Level {
        Level::HOLDS
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        let mut message = HeldMessage::clone(&self.message);
        if !self.is_restored {
            (message.arrived_ms, message.removed_ms) = (buffer.now_ms(), buffer.now_ms());
        }
        add_held(buffer, self.account, message.arrived_ms, |keeper, buffer| {
            let body = adopt_body(buffer, &self.source)?.id;
            // This reference frees a new body if no held row takes one.
            add_body_reference(buffer, body)?;
            keeper.hold_message(buffer, body, message)?;
            release(buffer, body).map(drop)
        })
    }
}

/// Like [`HoldMessage`], for a card or an event from a backup.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct HoldItem {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The item.
    #[n(1)]
    pub item: Box<HeldItem>,
    /// Its text.
    #[n(2)]
    pub text: String,
}

impl GroupCommand for HoldItem {
    type Reply = bool;

    fn level(&self) -> Level {
        Level::HOLDS
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<bool, Failure> {
        let row = &self.item.item;
        if (row.tag, row.bytes as usize) != (PutItem::tag_of(&self.text), self.text.len()) {
            return Err(Rejection::Malformed.into());
        }
        add_held(buffer, self.account, row.modified_ms, |keeper, buffer| {
            keeper.hold_item_text(buffer, HeldItem::clone(&self.item), self.text.clone())
        })
    }
}

/// Runs `add`, and returns whether the account's hold covers data that has arrived at `arrived_ms`.
fn add_held(
    buffer: &mut WriteBuffer<'_, '_>,
    account: AccountId,
    arrived_ms: u64,
    add: impl FnOnce(Keeper, &mut WriteBuffer<'_, '_>) -> Result<(), Failure>,
) -> Result<bool, Failure> {
    let mut txn = AccountTxn::begin(buffer, account)?;
    let keeper = Keeper::new(account, &txn.row);
    add(keeper, &mut *txn.buffer)?;
    let is_covered = keeper.covers(txn.buffer, arrived_ms);
    if is_covered {
        txn.row.record_arrival(arrived_ms);
        // After a recovery, a move sees by the modseq that this copy of the account has acknowledged something.
        txn.finish();
    }
    Ok(is_covered)
}
