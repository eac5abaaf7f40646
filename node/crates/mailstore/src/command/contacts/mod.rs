//! ChangeContacts: creates, changes and deletes address books and their cards.
//!
//! Invariants
//! - If the state differs from the command's condition, nothing changes.
//! - An operation makes all its checks before its first write. So it takes full effect or none, and a rejected one does not stop
//!   the others.
//! - The work of an entry is bounded by the weight of its operations.

mod book;
mod card;
mod permissions;

use mail_model::{AccountId, BookId, CardId, CardTag, Level};
use minicbor::{Decode, Encode};

pub use self::book::BookUpdate;
pub use self::card::{CardCondition, PutCard, Tags};
use crate::command::GroupCommand;
use crate::limits::{CARD_UPDATE_WEIGHT, CONTACT_NAME_BYTES_MAX, OPERATIONS_PER_COMMAND, SCANNING_OPERATION_WEIGHT};
use crate::record::{BookSettings, CardPlace, ContactsHead, DataKind, LogState};
use crate::rejection::Rejection;
use crate::rows::{Failure, WriteBuffer};
use crate::state::{ContactsTxn, Visitor};

/// Runs operations in order.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ChangeContacts {
    /// The account.
    #[n(0)]
    pub account: AccountId,
    /// The state that the books, or the cards, have to be in.
    #[n(1)]
    pub condition: Option<(DataKind, LogState)>,
    /// Whether deleted cards are retained for undelete.
    #[n(2)]
    pub retains_deleted: bool,
    /// They weigh at most [`OPERATIONS_PER_COMMAND`].
    #[n(3)]
    pub operations: Vec<ContactOperation>,
}

/// One change of a book or a card.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ContactOperation {
    /// Adds a book. An empty name stands for the id that it gets.
    #[n(0)]
    CreateBook(#[n(0)] BookSettings),
    /// Changes the settings of a book.
    #[n(1)]
    UpdateBook(#[n(0)] BookId, #[n(1)] BookUpdate),
    /// Deletes a book. If the flag is set, it first deletes up to [`OPERATIONS_PER_COMMAND`] of its cards.
    #[n(2)]
    DeleteBook(#[n(0)] BookId, #[n(1)] bool),
    /// Adds, replaces or moves a card.
    #[n(3)]
    PutCard(#[n(0)] Box<PutCard>),
    /// Deletes a card. From level 24 on, the account remembers the checksums in its origins.
    #[n(4)]
    DeleteCard(#[n(0)] CardPlace, #[n(1)] CardCondition),
    /// Purges the retained card that was deleted at this position.
    #[n(5)]
    PurgeCard(#[n(0)] u64),
    /// Deletes a card to undo its import, so that it can be imported again. From level 24 on.
    #[n(450)]
    UndoImport(#[n(0)] CardPlace, #[n(1)] CardCondition),
}

impl ContactOperation {
    /// Its share of [`OPERATIONS_PER_COMMAND`].
    pub(crate) fn weight(&self) -> usize {
        match self {
            Self::DeleteBook(_, true) => OPERATIONS_PER_COMMAND,
            Self::CreateBook(_) | Self::DeleteBook(_, false) => SCANNING_OPERATION_WEIGHT,
            // It reads the card that it replaces, which may be large.
            Self::PutCard(put) if put.condition != CardCondition::absent() => CARD_UPDATE_WEIGHT,
            Self::UpdateBook(..)
            | Self::PutCard(_)
            | Self::DeleteCard(..)
            | Self::PurgeCard(_)
            | Self::UndoImport(..) => 1,
        }
    }

    fn needs_contact_history(&self) -> bool {
        match self {
            Self::CreateBook(settings) => settings.properties.is_some(),
            Self::UpdateBook(_, update) => update.properties.is_some(),
            Self::PutCard(put) => put.origins.iter().flatten().any(|origin| origin.identities.is_some()),
            Self::UndoImport(..) => true,
            Self::DeleteBook(..) | Self::DeleteCard(..) | Self::PurgeCard(_) => false,
        }
    }

    /// Leaves out what a group below [`Level::CONTACT_HISTORY`] cannot store. The properties of an update stay, since they are its
    /// purpose.
    pub(crate) fn drop_contact_history(&mut self) {
        match self {
            Self::CreateBook(settings) => settings.properties = None,
            Self::PutCard(put) => put
                .origins
                .iter_mut()
                .flatten()
                .for_each(|origin| origin.identities = None),
            Self::UndoImport(place, condition) => *self = Self::DeleteCard(place.clone(), condition.clone()),
            Self::UpdateBook(..) | Self::DeleteBook(..) | Self::DeleteCard(..) | Self::PurgeCard(_) => {}
        }
    }
}

/// The result of one operation.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum ContactOutcome {
    /// Nothing has changed.
    #[n(0)]
    Rejected(#[n(0)] ContactRejection),
    /// It has taken effect.
    #[n(1)]
    Done,
    /// The new book.
    #[n(2)]
    Book(#[n(0)] BookId),
    /// The card with its tag, and whether it is new.
    #[n(3)]
    Card(#[n(0)] CardId, #[n(1)] CardTag, #[n(2)] bool),
    /// Some cards of the book were deleted, and others are left. The operation has to be repeated.
    #[n(4)]
    Unfinished,
}

/// Why an operation has changed nothing.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
pub enum ContactRejection {
    /// No book has this id.
    #[n(0)]
    #[error("there is no such address book")]
    NoSuchBook,
    /// The name is taken.
    #[n(1)]
    #[error("the address book exists already")]
    BookExists,
    /// The book was to be deleted only if it is empty.
    #[n(2)]
    #[error("the address book is not empty")]
    BookNotEmpty,
    /// Every account has its default book.
    #[n(3)]
    #[error("the default address book cannot be deleted")]
    DefaultBook,
    /// No card is at this place.
    #[n(4)]
    #[error("there is no such card")]
    NoSuchCard,
    /// The card is not as its [`CardCondition`] says, or another card is where it was to move.
    #[n(5)]
    #[error("the card has changed meanwhile")]
    ConditionFailed,
    /// The card at this place has the UID already, or would get another one.
    #[n(6)]
    #[error("another card has this UID, or the card had a different one")]
    UidConflict(#[n(0)] CardPlace),
    /// A name or a UID is empty or too long, or a name does not fit into a URL.
    #[n(7)]
    #[error("a name or the UID is empty, too long, or has a slash or a control character")]
    InvalidName,
    /// A vCard, the origins of a card, or the description or the properties of a book.
    #[n(8)]
    #[error("the card or the description is too large")]
    TooLarge,
    /// The limit for books, for cards, or for their total size.
    #[n(9)]
    #[error("the account has no room for more address books or cards")]
    TooMany,
    /// The account's quota is used up.
    #[n(10)]
    #[error("the quota is used up")]
    OverQuota,
    /// The asker may read the book, but lacks another right. From level 25 on.
    #[n(500)]
    #[error("you do not have the right to do this")]
    Forbidden,
}

/// The reply to [`ChangeContacts`].
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct ContactsChanged {
    /// The account before the first operation.
    #[n(0)]
    pub before: ContactsHead,
    /// The account after the last one.
    #[n(1)]
    pub after: ContactsHead,
    /// One for each operation.
    #[n(2)]
    pub outcomes: Vec<ContactOutcome>,
}

/// Why an operation has ended early.
enum Abort {
    Operation(ContactRejection),
    Command(Failure),
}

impl From<ContactRejection> for Abort {
    fn from(rejection: ContactRejection) -> Self {
        Self::Operation(rejection)
    }
}

impl<E: Into<Failure>> From<E> for Abort {
    fn from(error: E) -> Self {
        Self::Command(error.into())
    }
}

fn ensure(condition: bool, rejection: ContactRejection) -> Result<(), ContactRejection> {
    condition.then_some(()).ok_or(rejection)
}

/// Checks the last segment of a URL.
fn check_name(name: &str) -> Result<(), ContactRejection> {
    let is_segment = !matches!(name, "" | "." | "..") && !name.contains(|c: char| c == '/' || c.is_control());
    ensure(
        is_segment && name.len() <= CONTACT_NAME_BYTES_MAX,
        ContactRejection::InvalidName,
    )
}

impl GroupCommand for ChangeContacts {
    type Reply = ContactsChanged;

    fn level(&self) -> Level {
        match self.operations.iter().any(ContactOperation::needs_contact_history) {
            true => Level::CONTACT_HISTORY,
            false => Level::CONTACTS,
        }
    }

    fn apply(&self, buffer: &mut WriteBuffer<'_, '_>) -> Result<ContactsChanged, Failure> {
        if self.operations.iter().map(ContactOperation::weight).sum::<usize>() > OPERATIONS_PER_COMMAND {
            return Err(Rejection::Malformed.into());
        }
        let mut txn = ContactsTxn::begin(buffer, self.account)?;
        let before = txn.head;
        if self.condition.is_some_and(|(kind, state)| before.state(kind) != state) {
            return Err(Rejection::StateMismatch.into());
        }
        let mut outcomes = Vec::with_capacity(self.operations.len());
        for operation in &self.operations {
            outcomes.push(match self.run(&mut txn, operation) {
                Ok(outcome) => outcome,
                Err(Abort::Operation(rejection)) => ContactOutcome::Rejected(rejection),
                Err(Abort::Command(failure)) => return Err(failure),
            });
        }
        txn.trim_deleted()?;
        txn.write_deleted_entries()?;
        let after = txn.head;
        txn.finish();
        let actor = buffer.actor();
        let shown = |head: ContactsHead| actor.as_ref().map_or(head, |actor| head.as_seen_by(actor.reads_all()));
        Ok(ContactsChanged {
            before: shown(before),
            after: shown(after),
            outcomes,
        })
    }
}

impl ChangeContacts {
    /// See [`super::AnyCommand::uses_more_space`].
    pub(super) fn adds_data(&self) -> bool {
        let adds = |operation| {
            matches!(
                operation,
                &ContactOperation::CreateBook(_) | &ContactOperation::PutCard(_)
            )
        };
        self.operations.iter().any(adds)
    }

    fn run(&self, txn: &mut ContactsTxn<'_, '_, '_>, operation: &ContactOperation) -> Result<ContactOutcome, Abort> {
        let permitted = (txn.buffer.actor())
            .map(|actor| {
                operation
                    .clone()
                    .permitted_for(&Visitor::new(&*txn.buffer, self.account, &actor))
            })
            .transpose()?;
        match permitted.as_ref().unwrap_or(operation) {
            ContactOperation::CreateBook(settings) => book::create(txn, settings),
            ContactOperation::UpdateBook(id, update) => update.apply(txn, *id),
            ContactOperation::DeleteBook(id, with_cards) => book::delete(txn, *id, *with_cards, self.retains_deleted),
            ContactOperation::PutCard(put) => put.apply(txn),
            ContactOperation::DeleteCard(place, condition) | ContactOperation::UndoImport(place, condition) => {
                let card = card::to_delete(txn, place, condition)?;
                if matches!(operation, ContactOperation::DeleteCard(..)) {
                    txn.remember_entries_of(card.id)?;
                }
                txn.delete_card(card, self.retains_deleted)?;
                Ok(ContactOutcome::Done)
            }
            ContactOperation::PurgeCard(position) => {
                let deleted = txn.deleted_card(*position)?.ok_or(ContactRejection::NoSuchCard)?;
                txn.purge(&deleted);
                Ok(ContactOutcome::Done)
            }
        }
    }
}
