//! What each operation on books and cards needs if somebody other than the owner sends it.
//!
//! | operation | rights, besides `lr` |
//! |---|---|
//! | add a card | `i` |
//! | change a card, or its name | `w` |
//! | delete a card | `te` |
//! | move a card to another book | `te`, and `i` there |
//! | rename or delete a book | `x` |
//! | create a book | `k` on the whole account |

use mail_model::{BookId, Rights};

use super::{Abort, ContactOperation, ContactRejection, PutCard, ensure};
use crate::rows::Rows;
use crate::state::{Visitor, card_row};

impl ContactOperation {
    /// Checks that `visitor` may send the operation, and returns it without the parts that only the owner may set.
    pub(super) fn permitted_for(mut self, visitor: &Visitor<'_, impl Rows>) -> Result<Self, Abort> {
        match &mut self {
            Self::CreateBook(settings) => {
                let may_create = visitor.actor.rights.contains(Rights::PRESET_READ | Rights::CREATE);
                ensure(may_create, ContactRejection::Forbidden)?;
                (settings.is_subscribed, settings.sort_order, settings.properties) = (true, 0, None);
            }
            Self::UpdateBook(book, update) => {
                require(visitor, *book, Rights::DELETE_MAILBOX)?;
                (update.is_subscribed, update.sort_order, update.properties) = (None, None, None);
            }
            Self::DeleteBook(book, _) => require(visitor, *book, Rights::DELETE_MAILBOX)?,
            Self::PutCard(put) => permit_put(visitor, put)?,
            Self::DeleteCard(place, _) => require(visitor, place.book, Rights::REMOVE)?,
            Self::PurgeCard(_) | Self::UndoImport(..) => return Err(ContactRejection::Forbidden.into()),
        }
        Ok(self)
    }
}

fn require(visitor: &Visitor<'_, impl Rows>, book: BookId, needed: Rights) -> Result<(), Abort> {
    let rights = visitor.book_rights(book)?;
    ensure(!rights.is_empty(), ContactRejection::NoSuchBook)?;
    Ok(ensure(rights.contains(needed), ContactRejection::Forbidden)?)
}

fn permit_put(visitor: &Visitor<'_, impl Rows>, put: &mut PutCard) -> Result<(), Abort> {
    let book = put.place.book;
    require(visitor, book, Rights::NONE)?;
    let old_place = put.moved_from.as_ref().unwrap_or(&put.place);
    if old_place.book != book {
        require(visitor, old_place.book, Rights::REMOVE)?;
        require(visitor, book, Rights::INSERT)?;
    } else if card_row(visitor.rows, visitor.account, old_place)?.is_some() {
        require(visitor, book, Rights::WRITE)?;
    } else {
        require(visitor, book, Rights::INSERT)?;
    }
    (put.origins, put.ignores_quota) = (None, false);
    // A conflict would reveal a card of a hidden book.
    put.needs_unique_uid &= visitor.actor.reads_all();
    Ok(())
}
