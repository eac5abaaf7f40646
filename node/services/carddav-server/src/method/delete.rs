//! DELETE of a card, or of a book with its cards (RFC 4918 9.6). DELETE of another's book only takes it out of the user's home.

use mail_model::BookId;
use mailstore::command::{ContactOperation, ContactOutcome, ContactRejection};
use mailstore::record::ReaderChoices;

use crate::account_books::AccountBooks;
use crate::book::place;
use crate::failure::{not_allowed, not_found, of_store, uncertain};
use crate::path::Target;
use crate::scope::Scope;
use crate::{Headers, Response, Result};

pub(super) async fn run(scope: &Scope, target: &Target, headers: &Headers) -> Result {
    let (Target::Book(name) | Target::Card(name, _)) = target else {
        return Err(not_allowed());
    };
    let book = scope.book(name).await?.ok_or_else(not_found)?;
    let (books, book) = book.to_change(scope, "unbind")?;
    if let Target::Card(_, name) = target {
        let operation = ContactOperation::DeleteCard(place(book, name), headers.card_condition());
        scope.change(&books, operation).await?;
        return Ok(Response::empty(204));
    }
    headers.check_for_collection()?;
    if books.is_shared() {
        let unsubscribed = (books.account).set_reader_choices(book.into(), ReaderChoices::subscription(false));
        unsubscribed.await.map_err(of_store)?;
    } else {
        let shares = scope.access.grant_shares(&books.account).await;
        delete_book(scope, &books, book).await?;
        scope.access.remove_emptied_shares(&books.account, shares).await;
    }
    Ok(Response::empty(204))
}

/// A large book takes several steps. A failure after the first has left it without some of its cards.
async fn delete_book(scope: &Scope, books: &AccountBooks, book: BookId) -> Result<()> {
    let operation = ContactOperation::DeleteBook(book, true);
    if scope.change(books, operation.clone()).await? != ContactOutcome::Unfinished {
        return Ok(());
    }
    match books.account.run_contact_operation(operation).await {
        Ok(ContactOutcome::Done | ContactOutcome::Rejected(ContactRejection::NoSuchBook)) => Ok(()),
        _ => Err(uncertain()),
    }
}
